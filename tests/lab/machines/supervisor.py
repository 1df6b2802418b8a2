# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that plays one machine's mainboard: disk, NICs, power, and a new start when the guest reboots.

`python -m tests.lab.machines.supervisor FOLDER READY_FD` runs until the machine is off.  It outlives whoever started
it; its own mount namespace holds the machine's disk, so nothing of it is left on the host when it ends in any way.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import struct
import subprocess
import sys
import time
from collections.abc import Mapping
from pathlib import Path

from tests.lab.machines import host, inotify
from tests.lab.machines.host import Cgroup, LabError, Process
from tests.lab.machines.instance import TOP
from tests.lab.machines.needs import CONTROLLERS
from tests.tools import measure

REBOOT = 133
# The firmware has found nothing on the network.
NOTHING = 3
# From exec to PID 1: half a second idle; long only where many start on few cores.
INIT_SECONDS = 60
INIT = "/usr/lib/slipway-lab/init"
SEED = "var/lib/cloud/seed/nocloud"
# Below it are the folders of a machine's disk whose own overlays of containers can't lie on an overlay.
PLAIN = "plain"
POD_FOLDERS = ("/var/lib/rancher", "/var/lib/kubelet", "/var/log/pods")
# What containers in a machine need beyond what systemd needs; the kernel's clock and modules stay the host's.
POD_OPTIONS = ("--capability=all", "--drop-capability=CAP_SYS_TIME,CAP_SYS_MODULE", "--system-call-filter=@known")
# Where /sys can be written udev runs, and looks at all of the host's devices unless it is told otherwise.
UDEV_TARGET = "/etc/systemd/system/systemd-udev-trigger.service.d/lab.conf"


def outer_name(vmid: int, slot: int) -> str:
    """As Proxmox names its end of a VM's NIC."""
    return f"tap{vmid}i{slot}"


def bridge_name(bridge: str, tag: int | None) -> str:
    """A VLAN of a bridge is a bridge of its own, as on Proxmox bridges that are not VLAN aware."""
    return bridge if tag is None else f"{bridge}v{tag}"


def new_disk(folder: Path, image: str, layers: list[str], installed: bool = False) -> None:
    """An empty layer over a base; `installed` over the network, so nobody else writes its first-boot data."""
    for name in ("disk", "work", PLAIN):
        shutil.rmtree(folder / name, ignore_errors=True)
        (folder / name).mkdir()
    host.write_atomic(folder / "disk.json", json.dumps({"image": image, "layers": layers, "installed": installed}))


def write_seed(folder: Path, files: Mapping[str, str]) -> None:
    """First-boot data; none takes away what is there."""
    target = folder / "disk" / SEED
    shutil.rmtree(target, ignore_errors=True)
    if files:
        target.mkdir(parents=True)
        target.chmod(0o700)
        for name, text in files.items():
            (target / name).write_text(text)


class Machine:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.plugged = False
        config = json.loads((folder / "run.json").read_text())
        self.vmid: int = config["vmid"]
        self.label: str = config["label"]
        self.netns: str = config["netns"]
        self.boot: list[str] = config["boot"]
        self.boot_url: str = config["boot_url"]
        self.nics: list[dict] = config["nics"]
        self.binds: list[str] = config["binds"]
        self.real_rke2: bool = config["real_rke2"]
        self.cgroup = Cgroup(config["cgroup"])
        self.daemons = Cgroup(config["daemons"])

    @property
    def layers(self) -> list[str]:
        """Of its disk, which an installer may have written since the last boot; none when it is empty."""
        try:
            return json.loads((self.folder / "disk.json").read_text())["layers"]
        except FileNotFoundError:
            return []

    def asks_network(self) -> bool:
        """Whether the network comes before anything else that boots."""
        if not self.boot_url or not self.nics or "network" not in self.boot:
            return False
        return not self.layers or "disk" not in self.boot[: self.boot.index("network")]

    def unplug_disk(self) -> None:
        """An installer works on the disk itself."""
        if self.plugged:
            subprocess.run(["umount", str(self.folder / "root")], check=True, timeout=30)
            self.plugged = False

    def plug_disk(self) -> None:
        if self.plugged:
            return
        self.plugged = True
        host.unshare(host.CLONE_NEWNS)
        host.mount("none", "/", None, host.MS_REC | host.MS_PRIVATE)
        root = self.folder / "root"
        root.mkdir(exist_ok=True)
        upper, work = self.folder / "disk", self.folder / "work"
        options = f"lowerdir={':'.join(self.layers)},upperdir={upper},workdir={work}"
        host.mount("overlay", str(root), "overlay", 0, options)
        # nspawn keeps a folder per container there and leaves it behind where /run is not a tmpfs.
        Path("/run/systemd/nspawn").mkdir(parents=True, exist_ok=True)
        host.mount("tmpfs", "/run/systemd/nspawn", "tmpfs", 0, "mode=755")

    def command(self, network: bool) -> list[str]:
        if network:
            program = (
                f"import sys; sys.path.insert(0, {str(TOP)!r}); "
                "from tests.lab.machines import firmware; sys.exit(firmware.main())"
            )
            return [sys.executable, "-I", "-S", "-c", program, str(self.folder)]
        if not self.layers:
            # Powered on with nothing to boot from: it just sits there.
            return ["sleep", "infinity"]
        return [
            "systemd-nspawn", "--quiet", f"--directory={self.folder / 'root'}", f"--machine={self.label}",
            "--hostname=debian", "--network-namespace-path=/proc/self/ns/net", "--capability=CAP_NET_ADMIN",
            "--register=no", "--keep-unit", "--kill-signal=SIGRTMIN+3", "--resolv-conf=off", "--timezone=off",
            "--link-journal=no", *[f"--bind-ro={bind}" for bind in self.binds], *self.pod_options(), INIT,
        ]  # fmt: skip

    def pod_options(self) -> list[str]:
        binds = []
        for target in POD_FOLDERS:
            source = self.folder / PLAIN / target.replace("/", "-")[1:]
            source.mkdir(parents=True, exist_ok=True)
            binds.append(f"--bind={source}:{target}")
        if self.real_rke2:
            binds.append(f"--bind-ro={TOP / 'tests/lab/machines/udev.conf'}:{UDEV_TARGET}")
        return [*POD_OPTIONS, *binds, *measure.nspawn_options()]

    def power_on(self, network: bool) -> int:
        """Start the container in namespaces and a cgroup of its own; its NICs are there before it runs."""
        self.cgroup.create()
        if self.real_rke2:
            self.cgroup.give(CONTROLLERS)
        made_in, made_out = os.pipe()
        go_in, go_out = os.pipe()
        pid = os.fork()
        if pid == 0:
            try:
                os.close(made_in)
                os.close(go_out)
                host.die_with_parent()
                self.cgroup.join()
                host.unshare(host.CLONE_NEWNET)
                # Nobody else can have its addresses; waiting a second to find that out would slow down each boot.
                for scope in ("all", "default"):
                    with contextlib.suppress(FileNotFoundError):
                        Path(f"/proc/sys/net/ipv6/conf/{scope}/accept_dad").write_text("0")
                listener = inotify.catch() if inotify.supported() else -1
                os.write(made_out, struct.pack("i", listener))
                if os.read(go_in, 1) != b"1":
                    os._exit(1)
                console = os.open(self.folder / "console.log", os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
                for fd, target in ((os.open(os.devnull, os.O_RDONLY), 0), (console, 1), (console, 2)):
                    os.dup2(fd, target)
                os.setsid()
                for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
                    signal.signal(number, signal.SIG_DFL)
                command = self.command(network)
                settings = {"SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"}
                if self.real_rke2:
                    # Its kubelet and kube-proxy write to /sys and /proc/sys.
                    settings["SYSTEMD_NSPAWN_API_VFS_WRITABLE"] = "1"
                os.execvpe(command[0], command, {**os.environ, **settings})
            except BaseException as error:
                os.write(2, f"starting machine {self.vmid}: {error}\n".encode())
            os._exit(1)
        os.close(made_out)
        os.close(go_in)
        try:
            answer = os.read(made_in, 4)
            if len(answer) != 4:
                raise LabError(f"machine {self.vmid} could not be given its namespaces; see supervisor.log")
            (listener,) = struct.unpack("i", answer)
            if listener >= 0:
                inotify.answer(inotify.take(pid, listener), self.label)
            self.plug_nics(pid)
            os.write(go_out, b"1")
        finally:
            # On an error the child reads end of file and leaves.
            os.close(made_in)
            os.close(go_out)
        return pid

    def plug_nics(self, pid: int) -> None:
        links = {}
        with contextlib.suppress(FileNotFoundError):
            links = json.loads((self.folder / "links.json").read_text())
        lines = []
        for nic in self.nics:
            slot = nic["slot"]
            outer, bridge = outer_name(self.vmid, slot), bridge_name(nic["bridge"], nic["tag"])
            up = links.get(str(slot), not nic["link_down"])
            lines += [
                f"link add {outer} type veth peer name eth{slot} address {nic['mac'].lower()} netns {pid}",
                f"link set {outer} master {bridge}",
                f"link set {outer} {'up' if up else 'down'}",
            ]
        self.unplug_nics()
        if lines:
            batch = "\n".join(lines) + "\n"
            result = subprocess.run(
                ["ip", "-n", self.netns, "-batch", "-"], input=batch, text=True, capture_output=True, timeout=30
            )
            if result.returncode != 0:
                raise LabError(f"NICs of machine {self.vmid}: {result.stderr.strip()}")

    def unplug_nics(self) -> None:
        """Also those of a run that was killed, or of a machine with the same VMID that was destroyed a moment ago.

        They would go with their namespace, but a socket with unsent data keeps that for minutes.
        """

        def gone() -> bool:
            left = self._taps()
            for tap in left:
                # The kernel may have been faster.
                subprocess.run(["ip", "-n", self.netns, "link", "delete", tap], capture_output=True, timeout=30)
            return not left

        host.wait_for(gone, 10, f"the old NICs of machine {self.vmid} going away")

    def _taps(self) -> list[str]:
        names = subprocess.run(
            ["ip", "-n", self.netns, "-o", "link"], check=True, capture_output=True, text=True, timeout=30
        ).stdout
        ours = (outer_name(self.vmid, nic["slot"]) for nic in self.nics)
        return [name for name in ours if f" {name}@" in names]

    def wait_for_init(self, pid: int) -> int:
        """PID 1 of the machine, once systemd has taken over from the init script."""

        def leader() -> int | None:
            if os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
                tail = (self.folder / "console.log").read_text(errors="replace").splitlines()[-5:]
                raise LabError(f"machine {self.vmid} ended at once: {' / '.join(tail) or 'no message'}")
            for child in host.children(pid):
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    inner = next(
                        line.split()[-1]
                        for line in Path(f"/proc/{child}/status").read_text().splitlines()
                        if line.startswith("NSpid:")
                    )
                    if inner == "1" and Path(f"/proc/{child}/comm").read_text().strip() == "systemd":
                        return child
            return None

        return int(host.wait_for(leader, INIT_SECONDS, f"PID 1 of machine {self.vmid}"))  # type: ignore[call-overload]


def run(folder: Path, ready: int) -> int:
    machine = Machine(folder)
    leader_file = folder / "leader"
    told = False

    def tell(message: dict) -> None:
        nonlocal told
        if not told:
            os.write(ready, json.dumps(message).encode() + b"\n")
            os.close(ready)
            told = True

    code = 1
    try:
        # Not in the caller's: `lab down` ends what is in the instance's cgroups.
        machine.daemons.join()
        boots = 0
        while True:
            started = time.monotonic()
            network = code != NOTHING and machine.asks_network()
            system = bool(machine.layers) and not network
            if system:
                machine.plug_disk()
            else:
                machine.unplug_disk()
            pid = machine.power_on(network)
            leader = machine.wait_for_init(pid) if system else pid
            Process.of(leader).write(leader_file)
            boots += 1
            print(f"boot {boots}: PID 1 is {leader} after {time.monotonic() - started:.2f} s", flush=True)
            tell({"leader": leader})
            _, status = os.waitpid(pid, 0)
            leader_file.unlink(missing_ok=True)
            code = os.waitstatus_to_exitcode(status)
            print(f"boot {boots}: ended with {code}", flush=True)
            machine.cgroup.kill()
            machine.unplug_nics()
            if code not in (REBOOT, NOTHING):
                break
    except Exception as error:
        print(f"error: {error}", flush=True)
        tell({"error": str(error)})
        machine.cgroup.kill()
    finally:
        leader_file.unlink(missing_ok=True)
        machine.cgroup.remove()
    host.write_atomic(folder / "exit", f"{code}\n")
    return 0


def main() -> int:
    folder, ready = Path(sys.argv[1]), int(sys.argv[2])
    os.setsid()
    # It ends with its machine (whose cgroup gets the kill), not by a terminal's hang-up or an interrupt.
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    return run(folder, ready)


if __name__ == "__main__":
    sys.exit(main())
