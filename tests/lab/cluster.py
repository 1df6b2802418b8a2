# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the collection's playbooks in a lab and look at what came of it. Shared by the demo and the flow tests."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tests.lab.machines import host
from tests.lab.machines.nspawn import rke2_store
from tests.lab.rke2.pack import RELEASES

TOP = Path(__file__).resolve().parents[2]
# With another ansible-core, as tests/tools/core makes it.
BIN = Path(os.environ.get("SLIPWAY_CORE") or TOP / ".venv") / "bin"
UNITS = ("haproxy", "keepalived", "rke2-server", "rke2-agent", "k3s", "k3s-agent")
# The releases of RKE2 that the lab has.
OLD, NEW = RELEASES
RECORD = re.compile(r"/qemu/(\d+)/config$")


class LabError(Exception):
    """Something in the lab did not do what was asked; the text says what."""


@dataclass
class Run:
    """One playbook run."""

    code: int
    seconds: float
    output: str
    stats: dict[str, Any] = field(default_factory=dict)

    @property
    def changed(self) -> int:
        return sum(host["changed"] for host in self.stats["hosts"].values())

    @property
    def tasks_per_host(self) -> dict[str, int]:
        return {name: host["ok"] for name, host in self.stats["hosts"].items()}


class Lab:
    """One lab instance, by name, for one example and release; see tests/lab/README.md."""

    def __init__(self, name: str | None = None, example: str = "examples/ha", release: str | None = None) -> None:
        self.name = name or os.environ.get("SLIPWAY_LAB", "lab")
        self.folder = TOP / "build" / "lab" / self.name
        self.example = TOP / example
        self.release = release
        self.distribution = "rke2"
        # Of k3s: the rest of slipway_k3s, since the lab's variables replace the example's as a whole.
        self.settings: dict[str, Any] = {}
        self.work = TOP / "build" / "demo" if self.name == "lab" else self.folder
        self.kubeconfig = self.work / "prod.kubeconfig"

    # --- the lab itself

    def command(self, *arguments: str) -> list[str]:
        return [str(TOP / "tests/lab/lab"), *arguments]

    def environment(self, **more: str) -> dict[str, str]:
        env = dict(os.environ, SLIPWAY_LAB=self.name, PATH=f"{BIN}:{os.environ['PATH']}", **more)
        env.update(parse_env(self.folder / "env"))
        return env

    def call(self, *arguments: str, timeout: float | None = 900, quiet: bool = False) -> str:
        """Run the lab's command line."""
        done = subprocess.run(
            self.command(*arguments),
            cwd=TOP,
            env=dict(os.environ, SLIPWAY_LAB=self.name),
            stdout=subprocess.PIPE if quiet else None,
            stderr=subprocess.STDOUT if quiet else None,
            text=True,
            timeout=timeout,
            check=False,
        )
        if done.returncode:
            raise LabError(f"lab {' '.join(arguments)} ended with {done.returncode}:\n{done.stdout or ''}")
        return done.stdout or ""

    def inside(self, *arguments: str, timeout: float = 120) -> str:
        """Output of a command in the lab's network."""
        done = subprocess.run(
            self.command("exec", *arguments),
            cwd=TOP,
            env=self.environment(),
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )
        if done.returncode:
            raise LabError(f"{' '.join(arguments)} ended with {done.returncode}: {done.stderr.strip() or done.stdout}")
        return done.stdout

    def on(self, machine: str, command: str, timeout: float = 60, reads: str | None = None) -> str:
        """Output of a command on a machine, over SSH; reads is what it finds on its standard input."""
        done = subprocess.run(
            self.command("ssh", machine, command),
            cwd=TOP,
            env=self.environment(),
            input=reads,
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )
        if done.returncode:
            raise LabError(f"{command!r} on {machine} ended with {done.returncode}: {done.stderr.strip()}")
        return done.stdout

    # --- playbooks

    def version_of(self, release: str) -> str:
        """OLD or NEW, as this lab's distribution calls it."""
        return release.replace("+rke2r", "+k3s") if self.distribution == "k3s" else release

    def variables(self) -> dict[str, Any]:
        """What the lab adds to the example's variables."""
        found = json.loads((self.folder / "vars.yml").read_text())
        if self.release:
            found["slipway_rke2"]["version"] = self.release
        if self.distribution == "k3s":
            rke2 = found["slipway_rke2"]
            found |= {"slipway_distribution": "k3s", "slipway_rke2": {}}
            urls = {"artifact_url": ("/rke2/", "/k3s/"), "channel_url": ("/v1-release/", "/k3s/v1-release/")}
            found["slipway_k3s"] = {
                **{key: rke2[key].replace(*change) for key, change in urls.items()},
                "version": self.version_of(rke2["version"]),
                **self.settings,
            }
        return found

    def playbook_command(self, playbook: str, *arguments: str) -> list[str]:
        return self.command(
            "exec",
            str(BIN / "ansible-playbook"),
            "-i",
            str(self.example / "inventory.yml"),
            "-e",
            json.dumps(self.variables()),
            "-e",
            f"slipway_kubeconfig={self.kubeconfig}",
            *arguments,
            playbook,
        )

    def start(self, playbook: str, *arguments: str, log: Path, **env: str) -> tuple[subprocess.Popen, Path]:
        """Start a playbook in a session of its own; its output goes to the log."""
        self.work.mkdir(parents=True, exist_ok=True)
        stats = Path(tempfile.mkstemp(prefix="stats.", suffix=".json", dir=self.work)[1])
        stats.unlink()
        environment = self.environment(
            ANSIBLE_CALLBACK_PLUGINS=str(TOP / "tests/lab/callbacks"),
            ANSIBLE_CALLBACKS_ENABLED="run_stats,slipway.cluster.progress",
            SLIPWAY_RUN_STATS=str(stats),
            ANSIBLE_FORCE_COLOR="0",
            PYTHONUNBUFFERED="1",
            # Else a task's name is shown only when it has ended, and some tests wait for its beginning.
            **{"ANSIBLE_DISPLAY_SKIPPED_HOSTS": "true", **env},
        )
        with log.open("w") as out:
            process = subprocess.Popen(
                self.playbook_command(playbook, *arguments),
                cwd=TOP,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                preexec_fn=host.die_with_parent,
            )
        return process, stats

    def play(self, playbook: str, *arguments: str, log: Path | None = None, show: bool = False, **env: str) -> Run:
        """Run a playbook to its end."""
        self.work.mkdir(parents=True, exist_ok=True)
        log = log or self.work / f"{Path(playbook).stem}.log"
        begun = time.monotonic()
        process, stats = self.start(playbook, *arguments, log=log, **env)
        try:
            if show:
                follow(process, log)
            code = process.wait(1800)
        except BaseException:
            # Whatever ended the wait: nobody looks after the playbook any more.
            os.killpg(process.pid, signal.SIGTERM)
            process.wait(60)
            raise
        run = Run(code, time.monotonic() - begun, log.read_text(errors="replace"))
        if stats.exists():
            run.stats = json.loads(stats.read_text())
            stats.unlink()
        return run

    # --- looking at what came of it

    def kubectl(self, *arguments: str, timeout: float = 60) -> Any:
        return json.loads(self.kubectl_text(*arguments, "-o", "json", timeout=timeout))

    def kubectl_text(self, *arguments: str, timeout: float = 120) -> str:
        """Through the virtual address, like all of them."""
        return self.inside(str(self.kubectl_path()), "--kubeconfig", str(self.kubeconfig), *arguments, timeout=timeout)

    def kubectl_path(self) -> Path:
        store = rke2_store()
        assert store, "the lab's Kubernetes is not built: run `tests/lab/lab prepare`"
        return store / NEW / "bin/kubectl"

    def nodes(self) -> list[dict[str, Any]]:
        """The nodes through the virtual address: name, roles (sorted), ready, version."""
        found = []
        for item in self.kubectl("get", "nodes")["items"]:
            labels = item["metadata"]["labels"]
            prefix = "node-role.kubernetes.io/"
            conditions = {each["type"]: each["status"] for each in item["status"]["conditions"]}
            found.append(
                {
                    "name": item["metadata"]["name"],
                    "roles": sorted(key[len(prefix) :] for key in labels if key.startswith(prefix)),
                    "ready": conditions.get("Ready") == "True",
                    "version": item["status"]["nodeInfo"]["kubeletVersion"],
                }
            )
        return sorted(found, key=lambda node: node["name"])

    def etcd(self, server: str, question: str) -> dict[str, Any]:
        """What a server's own member of etcd answers."""
        tls = f"/var/lib/rancher/{self.distribution}/server/tls/etcd"
        keys = f"--cacert {tls}/server-ca.crt --cert {tls}/client.crt --key {tls}/client.key"
        return json.loads(self.on(server, f"sudo curl -sSf {keys} -d '{{}}' https://127.0.0.1:2382/v3/{question}"))

    def voters(self) -> int:
        """Members of etcd with a vote, by its own list: those that no node stands for any more count as well."""
        server = next(node["name"] for node in self.nodes() if node["ready"] and "etcd" in node["roles"])
        return sum(not member.get("isLearner") for member in self.etcd(server, "cluster/member/list")["members"])

    def vip_holders(self, names: list[str], vip: str, seconds: float = 6) -> list[str]:
        """Who holds the address, once its move (if it is just moving) has ended."""
        deadline = time.monotonic() + seconds
        while True:
            holders = [name for name in names if vip in self.on(name, f"ip -o address show to {vip}")]
            if len(holders) == 1 or time.monotonic() > deadline:
                return holders

    def start_times(self, names: list[str]) -> dict[str, str]:
        """When units were started and machines booted: equal before and after means that nothing was restarted."""
        show = "systemctl show -p Id,ActiveEnterTimestampMonotonic,ActiveState " + " ".join(UNITS)
        command = f"cat /proc/sys/kernel/random/boot_id; {show}"
        return {name: self.on(name, command) for name in names}

    def admin(self, method: str, path: str, body: Any = None) -> Any:
        """The simulator's side door."""
        return unix_http(self.folder / "admin.sock", method, path, body)

    def requests(self, since: int = 0) -> list[dict[str, Any]]:
        found = self.admin("GET", f"/requests?since={since}")
        return found["requests"] if isinstance(found, dict) else found

    def writes(self, since: int, record_vmid: int) -> tuple[list[str], int]:
        """(writes but for ticket and lock, number of lock writes) since a request number."""
        writes, locks = [], 0
        for each in self.requests(since):
            if each["method"] == "GET" or each["path"].endswith("/access/ticket"):
                continue
            match = RECORD.search(each["path"])
            if match and int(match[1]) == record_vmid:
                locks += 1
            else:
                writes.append(f"{each['method']} {each['path']}")
        return writes, locks

    def last_request(self) -> int:
        return max((each["n"] for each in self.requests()), default=0)

    def inventory(self) -> dict[str, dict[str, Any]]:
        """Host variables by host, from the inventory plugin."""
        source = self.work / "lab.slipway.yml"
        self.work.mkdir(parents=True, exist_ok=True)
        source.write_text("plugin: slipway.cluster.proxmox\naddresses: config\n")
        text = self.inside(str(BIN / "ansible-inventory"), "-i", str(source), "--list")
        return plain(json.loads(text)["_meta"]["hostvars"])

    def machines(self) -> list[dict[str, Any]]:
        """The cluster's machines as the Proxmox tags tell them, through the inventory plugin."""
        return [
            {
                "name": name,
                "role": each["slipway_role"],
                "pve_node": each["slipway_node"],
                "vmid": each["slipway_vmid"],
                "address": each.get("ansible_host"),  # none of one that is just being deleted
            }
            for name, each in sorted(self.inventory().items())
        ]


def plain(value: Any) -> Any:
    """Without the marks that ansible-inventory puts on strings that may not be templated."""
    if isinstance(value, dict):
        if set(value) == {"__ansible_unsafe"}:
            return value["__ansible_unsafe"]
        return {key: plain(each) for key, each in value.items()}
    return [plain(each) for each in value] if isinstance(value, list) else value


def parse_env(path: Path) -> dict[str, str]:
    """The export lines that `lab up` wrote."""
    found = {}
    for line in path.read_text().splitlines() if path.exists() else []:
        match = re.match(r"(?:export )?([A-Z_0-9]+)=(.*)$", line.strip())
        if match:
            found[match[1]] = match[2].strip("'\"")
    return found


def follow(process: subprocess.Popen, log: Path) -> None:
    """Show a log while it grows, until the process has ended."""
    with log.open(errors="replace") as text:
        while True:
            ended = process.poll() is not None
            chunk = text.read()
            if chunk:
                print(chunk, end="", flush=True)
            if ended:
                return
            time.sleep(0.2)


def unix_http(path: Path, method: str, target: str, body: Any = None) -> Any:
    """One HTTP request over a unix socket; JSON in and out."""
    payload = b"" if body is None else json.dumps(body).encode()
    lines = [f"{method} {target} HTTP/1.0", "Host: lab", "Content-Type: application/json"]
    head = "\r\n".join([*lines, f"Content-Length: {len(payload)}", "", ""])
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(30)
        connection.connect(str(path))
        connection.sendall(head.encode() + payload)
        answer = b"".join(iter(lambda: connection.recv(65536), b""))
    head_bytes, _separator, content = answer.partition(b"\r\n\r\n")
    status = int(head_bytes.split(b" ", 2)[1])
    if status >= 400:
        raise LabError(f"{method} {target}: {status} {content.decode(errors='replace')}")
    return json.loads(content) if content.strip() else None


def fresh_folder(path: Path) -> Path:
    shutil.rmtree(path, ignore_errors=True)
    path.mkdir(parents=True)
    return path
