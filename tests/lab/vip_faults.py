#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long is the virtual address away when something breaks, and who holds it afterwards?

Two machines of the laboratory get role loadbalancer; a client in the laboratory's network asks for a TLS answer
through the virtual address every 10 ms, while each fault hits the machine that holds the address. The outage is the
longest gap between the starts of two good polls. Who holds the address is read every 10 ms out of the machines' own
routing tables, which works for frozen machines too.

--quick is the part for CI: the machine that has the address freezes five times, and the best outage is judged by a
generous multiple of the budget, because a busy machine stretches the gaps. Without it each fault is tried --trials
times and the 95th percentile is judged by the budget itself. Either way the address must be on exactly one machine in
the end. --others then measures the main faults with keepalived set up as others do, on the same machines.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import json
import os
import signal
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TOP), str(TOP / "collections")]

from ansible_collections.slipway.cluster.plugins.module_utils._node import outage  # noqa: E402

from tests.lab.machines import host  # noqa: E402
from tests.lab.machines.instance import GATEWAY, PREFIX, Instance  # noqa: E402
from tests.lab.machines.nspawn import NspawnMachines  # noqa: E402

VIP = "192.0.2.100"
ADDRESSES = {"vip-lb1": "192.0.2.101", "vip-lb2": "192.0.2.102"}
API, SUPERVISOR = 6443, 9345
POLL = 0.01
SETTLE_BUDGET = 1.5
QUICK_FACTOR = 3.0
QUICK_TRIALS = 5
# How long the holders and the answers must stay the same before they count as settled.
QUIET = 1.5
# A longer gap is no quiet. Shorter ones still count in the outage; a busy machine alone makes some of 0.2 s.
HOLE = 0.4
PATIENCE = 20.0


# --- in the laboratory's network: server and client ------------------------------------------------------------------


async def serve(folder: Path) -> None:
    """Answers like an RKE2 server: 401 on the API's port, pong on the supervisor's."""
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
         "-subj", "/CN=vip.example.com", "-keyout", str(folder / "key"), "-out", str(folder / "crt")],
        check=True, capture_output=True,
    )  # fmt: skip
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "crt", folder / "key")

    def answer(status: str, body: str) -> Callable:
        async def handle(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with contextlib.suppress(OSError, asyncio.IncompleteReadError):
                await reader.readuntil(b"\r\n\r\n")
                writer.write(f"HTTP/1.1 {status}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
                await writer.drain()
            writer.close()

        return handle

    # Half-open handshakes of the polls are the rule here, not worth a traceback each.
    asyncio.get_running_loop().set_exception_handler(lambda loop, details: None)
    for port, handler in ((API, answer("401 Unauthorized", "{}")), (SUPERVISOR, answer("200 OK", "pong"))):
        await asyncio.start_server(handler, GATEWAY, port, ssl=context, backlog=512)
    print("serving", flush=True)
    await asyncio.Event().wait()


async def poll(vip: str) -> None:
    """One line per good poll: the monotonic time at which it began."""
    await outage.ask(vip, API, POLL, lambda: True, lambda begun: print(f"{begun:.4f}", flush=True))


# --- outside: machines, faults, measurement --------------------------------------------------------------------------


@dataclass(frozen=True)
class Machine:
    name: str
    vmid: int
    leader: int


class Lab:
    """The two load balancers, and what can be done to them."""

    def __init__(self) -> None:
        self.instance = Instance.current()
        self.machines = NspawnMachines(self.instance)

    def cli(self, *arguments: str) -> str:
        done = subprocess.run([str(TOP / "tests/lab/lab"), *arguments], capture_output=True, text=True, timeout=600)
        if done.returncode != 0:
            raise SystemExit(f"lab {' '.join(arguments)}: {done.stderr.strip() or done.stdout.strip()}")
        return done.stdout

    def find(self, name: str) -> Machine:
        for vmid in self.machines.vmids():
            leader = self.machines.leader(vmid)
            if self.machines.config(vmid).get("name") == name and leader is not None:
                return Machine(name, vmid, leader)
        raise SystemExit(f"machine {name} isn't running: start this with --setup")

    def run(self, machine: Machine, *command: str) -> str:
        done = subprocess.run(
            self.machines.enter(machine.vmid, command), capture_output=True, text=True, timeout=60, check=False
        )
        return done.stdout.strip()

    def holds(self, machine: Machine) -> bool:
        """Without help from the machine, which may be frozen."""
        table = Path(f"/proc/{machine.leader}/net/fib_trie").read_text()
        return any(
            "/32 host LOCAL" in following
            for line, following in zip(table.splitlines(), table.splitlines()[1:])
            if line.endswith(f"|-- {VIP}")
        )

    def ready(self, machine: Machine) -> bool:
        """May have the address, or has it, and its haproxy has found the server."""
        state = self.run(
            machine, "sh", "-c",
            "systemctl is-active --quiet haproxy keepalived && cat /run/slipway-vip/haproxy && "
            "curl -fso /dev/null http://127.0.0.1:8404/healthz && "
            'journalctl -qo cat "_SYSTEMD_INVOCATION_ID=$(systemctl show -p InvocationID --value keepalived)" '
            "| grep -o 'Entering [A-Z]* STATE' | tail -n 1",
        ).split("\n")  # fmt: skip
        return state[0] == "0" and state[-1].split()[1:2] in (["BACKUP"], ["MASTER"])


@dataclass
class Fault:
    name: str
    budget: float
    inject: Callable[[Lab, Machine], object]
    restore: Callable[[Lab, Machine], object] | None = None
    # While it lasts, the broken machine may think that it holds the address: it is judged when it is back.
    both_until_restored: bool = False
    # One of those that are measured with other settings as well.
    main: bool = False
    settle: float = SETTLE_BUDGET


def command(*words: str) -> Callable[[Lab, Machine], object]:
    return lambda lab, machine: lab.run(machine, *words)


FAULTS = [
    Fault("haproxy stopped", 0.3, command("systemctl", "stop", "haproxy"), command("systemctl", "start", "haproxy"),
          main=True),
    Fault("haproxy killed", 0.3, command("systemctl", "kill", "-s", "KILL", "haproxy")),
    Fault("keepalived stopped (planned)", 0.25, command("systemctl", "stop", "keepalived"),
          command("systemctl", "start", "keepalived"), main=True),
    Fault("keepalived restarted (planned)", 0.25, command("systemctl", "restart", "keepalived")),
    Fault("keepalived killed", 0.2, command("systemctl", "kill", "-s", "KILL", "keepalived"), main=True),
    Fault("keepalived main process killed", 0.25,
          command("sh", "-c", 'kill -9 "$(systemctl show -p MainPID --value keepalived)"')),
    Fault("keepalived child killed", 0.2,
          command("sh", "-c", 'kill -9 $(cat /proc/$(systemctl show -p MainPID --value keepalived)/task/*/children)')),
    Fault("machine frozen", 0.8, lambda lab, m: lab.machines.pause(m.vmid), lambda lab, m: lab.machines.resume(m.vmid),
          both_until_restored=True, main=True),
    Fault("cable cut", 0.85, lambda lab, m: lab.machines.set_link(m.vmid, 0, False),
          lambda lab, m: lab.machines.set_link(m.vmid, 0, True), main=True),
    # Two checks of 2 s each have to fail.
    Fault("haproxy hangs", 7.0, command("systemctl", "kill", "-s", "STOP", "haproxy"),
          command("systemctl", "kill", "-s", "CONT", "haproxy"), settle=7.0),
    Fault("haproxy reloaded", 0.1, command("systemctl", "reload", "haproxy")),
    Fault("keepalived reloaded", 0.1, command("systemctl", "reload", "keepalived")),
]  # fmt: skip
QUICK = "machine frozen"


@dataclass(frozen=True)
class Settings:
    """Another way to set up keepalived: the first machine takes the address back whenever it can."""

    about: str
    priorities: tuple[int, int]
    check: str
    # How often the check runs, and what comes of it.
    pace: str
    unicast: bool


OTHERS = [
    Settings("adverts each 1 s, looks for haproxy's process every 2 s, fails after 2", (150, 100),
             "/usr/bin/pgrep -x haproxy", "interval 2\n timeout 2\n fall 2\n rise 2", unicast=False),
    Settings("adverts each 1 s, asks the API every 2 s, fails after 3", (150, 149),
             f"/usr/bin/curl -sk --max-time 2 -o /dev/null https://127.0.0.1:{API}/healthz",
             "interval 2\n fall 3\n rise 2\n weight -5", unicast=True),
]  # fmt: skip
# An address that goes back, or over from a dead keepalived, does so within this time with adverts each 1 s.
OTHERS_QUIET = 4.0


def plain_config(settings: Settings, number: int, interface: str) -> str:
    """keepalived.conf of the machine with this number (0 or 1)."""
    own, other = (list(ADDRESSES.values())[index] for index in (number, 1 - number))
    peers = f" unicast_src_ip {own}\n unicast_peer {{\n  {other}\n }}\n" if settings.unicast else ""
    return (
        "global_defs {\n enable_script_security\n script_user root\n}\n"
        f'vrrp_script check {{\n script "{settings.check}"\n {settings.pace}\n}}\n'
        f"vrrp_instance other {{\n state {('MASTER', 'BACKUP')[number]}\n interface {interface}\n"
        f" virtual_router_id 51\n priority {settings.priorities[number]}\n advert_int 1\n{peers}"
        f" virtual_ipaddress {{\n  {VIP}/{PREFIX}\n }}\n track_script {{\n  check\n }}\n}}\n"
    )


def set_up_otherwise(lab: Lab, pair: list[Machine], settings: Settings) -> None:
    """keepalived as the distribution starts it, with this configuration. haproxy stays as the role has set it up."""
    for number, machine in enumerate(pair):
        route = lab.run(machine, "ip", "-o", "route", "get", GATEWAY).split()
        config = plain_config(settings, number, route[route.index("dev") + 1])
        lab.run(
            machine, "sh", "-c",
            "rm -f /etc/systemd/system/keepalived.service.d/slipway.conf; systemctl daemon-reload;"
            'printf %s "$1" >/etc/keepalived/keepalived.conf; systemctl restart keepalived', "sh", config,
        )  # fmt: skip


@dataclass
class Trial:
    fault: str
    holder: str
    outage: float = 0.0
    outage_restored: float = 0.0
    settled: float = 0.0
    both: float = 0.0
    holder_after: str = ""
    holders_at_end: list[str] = field(default_factory=list)


class Watch:
    """Reads the client's lines and the machines' tables all the time."""

    def __init__(self, lab: Lab, pair: list[Machine], client: subprocess.Popen) -> None:
        self.lab, self.pair, self.client = lab, pair, client
        self.enough = QUIET
        self.good: list[float] = []
        self.seen: list[tuple[float, frozenset[str]]] = []
        self.stop = threading.Event()
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self._answers, self._holders)]
        for thread in self.threads:
            thread.start()

    def _answers(self) -> None:
        assert self.client.stdout is not None
        for line in self.client.stdout:
            self.good.append(float(line))

    def _holders(self) -> None:
        while not self.stop.is_set():
            now = frozenset(machine.name for machine in self.pair if self.lab.holds(machine))
            if not self.seen or self.seen[-1][1] != now:
                self.seen.append((time.monotonic(), now))
            self.stop.wait(POLL)

    def close(self) -> None:
        self.stop.set()
        self.threads[1].join(5)

    @property
    def holders(self) -> frozenset[str]:
        return self.seen[-1][1] if self.seen else frozenset()

    def longest_gap(self, since: float, until: float) -> float:
        times = [t for t in sorted(self.good) if since - 0.2 <= t <= until]
        if len(times) < 2:
            return until - since
        return max(max(b - a for a, b in zip(times, times[1:])), until - outage.PATIENCE - times[-1])

    def quiet(self, seconds: float) -> bool:
        """Good answers without a hole, from one machine, for this long."""
        now = time.monotonic()
        recent = [t for t in self.good[-400:] if t >= now - seconds]
        return (
            len(recent) > seconds / POLL / 10
            and self.longest_gap(now - seconds, now) < HOLE
            and bool(self.seen)
            and self.seen[-1][0] <= now - seconds
        )

    def wait_quiet(self, what: str, since: float = 0.0) -> None:
        """Quiet counts from the given moment on: before a fault everything was quiet as well."""
        host.wait_for(
            lambda: time.monotonic() > since + self.enough and self.quiet(self.enough),
            PATIENCE, f"{what}: answers without a hole for {self.enough} s", 0.02,
        )  # fmt: skip

    def two_holders(self, since: float, until: float) -> float:
        ends = [t for t, _who in self.seen[1:]] + [until]
        return sum(
            max(0.0, min(end, until) - max(begin, since))
            for (begin, who), end in zip(self.seen, ends)
            if len(who) > 1
        )  # fmt: skip


def try_fault(lab: Lab, pair: list[Machine], watch: Watch, fault: Fault, first: bool = False) -> Trial:
    """first: the first machine takes the address back, and that has to be over before the next trial."""

    def calm() -> bool:
        holders = {pair[0].name} if first else watch.holders
        return (
            len(holders) == 1
            and watch.holders == holders
            and watch.quiet(0.5)
            and all(lab.ready(machine) for machine in pair)
        )

    host.wait_for(calm, PATIENCE, f"a calm start for '{fault.name}'", 0.05)
    # All answers of an hour would take longer to sort than an outage lasts.
    del watch.good[:-1000]
    holder = next(machine for machine in pair if machine.name in watch.holders)
    trial = Trial(fault.name, holder.name)
    begun = time.monotonic()
    fault.inject(lab, holder)
    try:
        watch.wait_quiet(f"after '{fault.name}'", begun)
        broken_until = time.monotonic()
        trial.outage = watch.longest_gap(begun, broken_until)
    finally:
        restored = time.monotonic()
        if fault.restore:
            fault.restore(lab, holder)
    if fault.restore:
        watch.wait_quiet(f"after the end of '{fault.name}'", restored)
        trial.outage_restored = watch.longest_gap(restored, time.monotonic())
    ended = time.monotonic()
    origin = restored if fault.both_until_restored else begun
    trial.settled = max(0.0, watch.seen[-1][0] - origin)
    trial.both = watch.two_holders(begun, restored) if not fault.both_until_restored else 0.0
    trial.both += watch.two_holders(restored, ended)
    trial.holders_at_end = sorted(watch.holders)
    trial.holder_after = ",".join(trial.holders_at_end)
    return trial


@dataclass
class Row:
    fault: str
    trials: int
    budget: float
    limit: float
    median: float
    p95: float
    worst: float
    settled: float
    both: float
    moved: int
    problems: list[str]


def judge(fault: Fault, trials: list[Trial], quick: bool) -> Row:
    outages = sorted(trial.outage for trial in trials)
    limit = fault.budget * (QUICK_FACTOR if quick else 1.0)
    settle_limit = fault.settle * (QUICK_FACTOR if quick else 1.0)
    # The smallest value that at least 95 % of the trials don't exceed.
    p95 = outages[max(0, -(-len(outages) * 95 // 100) - 1)]
    settled = max(trial.settled for trial in trials)
    problems = []
    # A busy machine is slow now and then, wrong settings are slow every time. Who holds the address is always right.
    if quick:
        settled = min(trial.settled for trial in trials)
    if (outages[0] if quick else p95) > limit:
        problems.append(f"outage {outages[0] if quick else p95:.2f} s > {limit:.2f} s")
    if settled > settle_limit:
        problems.append(f"settled after {settled:.2f} s > {settle_limit:.2f} s")
    problems += [f"in the end on {trial.holders_at_end or 'no machine'}" for trial in trials
                 if len(trial.holders_at_end) != 1]  # fmt: skip
    return Row(fault.name, len(trials), fault.budget, limit, outages[len(outages) // 2], p95, outages[-1], settled,
               max(trial.both for trial in trials), sum(trial.holder_after != trial.holder for trial in trials),
               problems)  # fmt: skip


def table(rows: list[Row]) -> str:
    titles = ("budget", "median", "p95", "worst")
    head = f"{'fault on the holder':32} {'n':>3} {' '.join(f'{title:>7}' for title in titles)}"
    head += f" {'settled':>8} {'two':>6} {'moved':>6}"
    lines = [head, "-" * len(head)]
    for row in rows:
        lines.append(
            f"{row.fault:32} {row.trials:3d} {row.budget:7.2f} {row.median:7.3f} {row.p95:7.3f} {row.worst:7.3f} "
            f"{row.settled:8.2f} {row.both:6.2f} {row.moved:3d}/{row.trials:<2d} {'; '.join(row.problems) or 'ok'}"
        )
    return "\n".join(lines)


def beside(columns: dict[str, list[Row]]) -> str:
    """The main faults with each of the settings, as a table for docs/high_availability.md."""
    faults = [fault.name for fault in FAULTS if fault.main]
    lines = [["fault on the holder", *columns], ["---"] * (len(columns) + 1)]
    for name in faults:
        rows = [next((row for row in rows if row.fault == name), None) for rows in columns.values()]
        lines.append([name, *(f"{row.median:.2f} / {row.p95:.2f} s (n={row.trials})" if row else "" for row in rows)])
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


# --- set-up ----------------------------------------------------------------------------------------------------------


def set_up(lab: Lab, profile: str) -> None:
    """Starts the two machines and gives them the role, as a user would."""
    lab.cli("up", "--no-k8s", "--no-pve")
    for name, address in ADDRESSES.items():
        lab.cli("direct", name, "--image", "debian13", "--address", address)
    folder = lab.instance.dir / "vip_faults"
    folder.mkdir(exist_ok=True)
    hosts = {name: {"ansible_host": address} for name, address in ADDRESSES.items()}
    common = {
        "ansible_user": "admin",
        "ansible_python_interpreter": "/usr/bin/python3",
        "ansible_ssh_private_key_file": str(lab.instance.ssh_key),
        "ansible_ssh_common_args": "-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR",
        "loadbalancer_vip": VIP,
        "loadbalancer_vip_prefix": PREFIX,
        "loadbalancer_profile": profile,
        "loadbalancer_peers": [{"name": name, "address": address} for name, address in ADDRESSES.items()],
        "loadbalancer_backends": [{"name": "fake", "address": GATEWAY}],
    }
    (folder / "inventory.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": common}}))
    play = [{"name": "Make load balancers", "hosts": "all", "become": True, "gather_facts": False,
             "roles": ["slipway.cluster.loadbalancer"]}]  # fmt: skip
    (folder / "play.json").write_text(json.dumps(play))
    environment = os.environ | {"ANSIBLE_CONFIG": str(TOP / "ansible.cfg")}
    done = subprocess.run(
        [str(TOP / "tests/lab/lab"), "exec", str(TOP / ".venv/bin/ansible-playbook"), "-i",
         str(folder / "inventory.json"), str(folder / "play.json")],
        cwd=TOP, env=environment, capture_output=True, text=True, timeout=300, check=False,
    )  # fmt: skip
    if done.returncode != 0:
        raise SystemExit(f"the role failed on the load balancers:\n{done.stdout[-4000:]}\n{done.stderr[-2000:]}")


@contextlib.contextmanager
def inside(lab: Lab, *arguments: str) -> Iterator[subprocess.Popen]:
    """This program in the laboratory's network."""

    def enter() -> None:
        host.enter_netns(lab.instance.netns_path)

    process = subprocess.Popen(
        [sys.executable, str(Path(__file__).resolve()), *arguments],
        stdout=subprocess.PIPE, text=True, preexec_fn=enter,
    )  # fmt: skip
    try:
        yield process
    finally:
        process.send_signal(signal.SIGTERM)
        process.wait(10)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--quick", action="store_true", help="five failovers with generous limits (CI)")
    parser.add_argument("--trials", type=int, default=50, help="trials of each fault without --quick (default 50)")
    parser.add_argument("--faults", help="only faults whose names contain one of these words, separated by commas")
    parser.add_argument("--others", type=int, default=0, help="trials of each main fault with others' settings")
    parser.add_argument("--setup", action="store_true", help="start the machines and run the role first")
    parser.add_argument("--profile", default="lan", choices=["lan", "relaxed"], help="for --setup")
    parser.add_argument("--down", action="store_true", help="remove the laboratory at the end")
    parser.add_argument("--json", type=Path, help="write all trials and the verdict to this file")
    parser.add_argument("--serve", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--poll", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.serve or args.poll:
        with contextlib.suppress(BrokenPipeError):
            asyncio.run(serve(args.serve) if args.serve else poll(args.poll))
        return 0

    begun = time.monotonic()
    lab = Lab()
    faults = [fault for fault in FAULTS if fault.name == QUICK or not args.quick]
    if args.faults:
        faults = [fault for fault in FAULTS if any(word.strip() in fault.name for word in args.faults.split(","))]
    with contextlib.ExitStack() as stack:
        if args.down:
            stack.callback(lab.cli, "down")
        if args.setup:
            set_up(lab, args.profile)
            print(f"set up in {time.monotonic() - begun:.0f} s", flush=True)
        pair = [lab.find(name) for name in ADDRESSES]
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        server = stack.enter_context(inside(lab, "--serve", folder))
        assert server.stdout is not None
        if server.stdout.readline().strip() != "serving":
            raise SystemExit("the fake server doesn't start")
        client = stack.enter_context(inside(lab, "--poll", VIP))
        watch = Watch(lab, pair, client)
        stack.callback(watch.close)
        watch.wait_quiet("at the start")

        def measure(faults: list[Fault], count: int, first: bool = False) -> dict[str, list[Trial]]:
            trials: dict[str, list[Trial]] = {fault.name: [] for fault in faults}
            for number in range(count):
                for fault in faults:
                    trial = try_fault(lab, pair, watch, fault, first)
                    trials[fault.name].append(trial)
                    print(f"{number + 1:3d} {fault.name:32} {trial.holder} -> {trial.holder_after or 'nobody'}  outage "
                          f"{trial.outage * 1000:4.0f} ms, back {trial.outage_restored * 1000:4.0f} ms, settled "
                          f"{trial.settled:.2f} s, two holders {trial.both:.2f} s", flush=True)  # fmt: skip
            return trials

        trials = measure(faults, QUICK_TRIALS if args.quick else args.trials)
        rows = [judge(fault, trials[fault.name], args.quick) for fault in faults]
        columns = {f"role loadbalancer, profile {args.profile}": rows}
        # Nobody else starts a keepalived that was killed.
        start = command("systemctl", "start", "keepalived")
        main_faults = [replace(fault, restore=fault.restore or start) for fault in FAULTS if fault.main]
        for settings in OTHERS if args.others else []:
            print(f"\n{settings.about}", flush=True)
            set_up_otherwise(lab, pair, settings)
            watch.enough = OTHERS_QUIET
            measured = measure(main_faults, args.others, first=True)
            columns[settings.about] = [judge(fault, measured[fault.name], False) for fault in main_faults]
    ok = all(not row.problems for row in rows)
    print("\n" + table(rows))
    if args.others:
        print(f"\nmedian / 95th percentile of the outage\n{beside(columns)}")
    seconds = time.monotonic() - begun
    print(f"\n{'ok' if ok else 'FAILED'} in {seconds:.0f} s")
    if args.json:
        everything = [asdict(trial) for fault in faults for trial in trials[fault.name]]
        report = {"ok": ok, "seconds": round(seconds, 1), "quick": args.quick, "profile": args.profile,
                  "rows": [asdict(row) for row in rows], "trials": everything,
                  "beside": {about: [asdict(row) for row in found] for about, found in columns.items()}}  # fmt: skip
        args.json.parent.mkdir(parents=True, exist_ok=True)
        args.json.write_text(json.dumps(report, indent=1) + "\n")
    return 0 if ok else 1


if __name__ == "__main__":
    sys.exit(main())
