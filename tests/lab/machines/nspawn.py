# SPDX-License-Identifier: GPL-3.0-or-later
"""Real machines: systemd-nspawn containers, each with the disk, the NICs and the power switch of a VM.

All state is on disk (`build/lab/INSTANCE/machines/VMID/`) and in the kernel, so several processes may look after the
same machines: the simulator that powered them on, and the command line that freezes one.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import platform
import select
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from tests.lab.kubernetes import store as kubernetes_store
from tests.lab.machines import base, host, inotify
from tests.lab.machines.agent import Channel
from tests.lab.machines.api import AgentSilent, MachineError, MachineSpec
from tests.lab.machines.host import Cgroup, LabError, Process
from tests.lab.machines.instance import TOP, Instance, cache_dir
from tests.lab.machines.supervisor import INIT_SECONDS, PLAIN, bridge_name, new_disk, outer_name, write_seed
from tests.lab.net import namespace

STORE_TARGET = "/opt/rke2-images"
_START_SECONDS = INIT_SECONDS + 30
_STOP_SECONDS = 20
# What systemd and Debian's daemons in one machine use.
_INOTIFY = 6


_modules_guard = threading.Lock()


def rke2_store() -> Path | None:
    """Where the RKE2 stand-in keeps what a registry would serve, once it is built."""
    found = kubernetes_store.store_path()
    return found if found.is_dir() else None


def kernel_modules() -> Path:
    """A /lib/modules for the machines that names as built in what this kernel really can do."""
    release = platform.release()
    able = {
        "kernel/fs/overlayfs/overlay.ko": "overlay" in Path("/proc/filesystems").read_text().split(),
        "kernel/net/bridge/br_netfilter.ko": Path("/proc/sys/net/bridge").exists(),
        "kernel/net/netfilter/nf_conntrack.ko": Path("/proc/sys/net/netfilter/nf_conntrack_max").exists(),
    }
    names = sorted(name for name, really in able.items() if really)
    root = cache_dir() / f"modules-{release}-{len(names)}"
    folder = root / "lib/modules" / release
    with _modules_guard:
        if not (root / ".complete").exists():
            folder.mkdir(parents=True, exist_ok=True)
            (folder / "modules.builtin").write_text("".join(f"{name}\n" for name in names))
            (folder / "modules.order").write_text("")
            subprocess.run(["depmod", "-b", str(root), release], check=True, timeout=60)
            (root / ".complete").touch()
    return folder


@dataclass
class _Watched:
    """One run of one machine, from power on to off."""

    vmid: int
    popen: subprocess.Popen
    # Somebody here switched it off, so the end is no news.
    expected: bool = False


class NspawnMachines:
    """See `tests.lab.machines.api.Machines`."""

    def __init__(self, instance: Instance | None = None) -> None:
        self.instance = instance or Instance.current()
        self._callbacks: list[Callable[[int], None]] = []
        self._guard = threading.Lock()
        self._locks: dict[int, threading.RLock] = {}
        self._watched: dict[int, _Watched] = {}
        self._watcher: threading.Thread | None = None
        self._wake: int | None = None
        self._epoll: select.epoll | None = None
        self._fds: dict[int, _Watched] = {}

    # --- places ------------------------------------------------------------------------------------------------------

    def folder(self, vmid: int) -> Path:
        return self.instance.machines / str(vmid)

    def _cgroup(self, vmid: int) -> Cgroup:
        return self.instance.machine_cgroup(vmid)

    @contextlib.contextmanager
    def _locked(self, vmid: int) -> Iterator[None]:
        with self._guard:
            lock = self._locks.setdefault(vmid, threading.RLock())
        with lock:
            yield

    def vmids(self) -> list[int]:
        if not self.instance.machines.is_dir():
            return []
        return sorted(int(p.name) for p in self.instance.machines.iterdir() if p.name.isdigit())

    def config(self, vmid: int) -> dict:
        """What the machine was last started with; empty when it never was."""
        try:
            return json.loads((self.folder(vmid) / "run.json").read_text())
        except FileNotFoundError:
            return {}

    def supervisor(self, vmid: int) -> Process | None:
        process = Process.read(self.folder(vmid) / "supervisor")
        return process if process and process.alive() else None

    def leader(self, vmid: int) -> int | None:
        process = Process.read(self.folder(vmid) / "leader")
        return process.pid if process and process.alive() else None

    # --- power -------------------------------------------------------------------------------------------------------

    def start(self, spec: MachineSpec) -> None:
        with self._locked(spec.vmid):
            if self.running(spec.vmid):
                raise MachineError(f"machine {spec.vmid} is running already")
            if not inotify.supported() and not host.inotify_left(_INOTIFY):
                limit = Path("/proc/sys/fs/inotify/max_user_instances").read_text().strip()
                raise MachineError(
                    f"no room for another machine: all of this host's {limit} inotify instances are in use "
                    "(fs.inotify.max_user_instances); stop machines or other labs, or raise it"
                )
            try:
                self._prepare(spec)
                self._launch(spec.vmid)
            except (LabError, OSError, subprocess.SubprocessError) as error:
                raise MachineError(str(error)) from error

    def _prepare(self, spec: MachineSpec) -> None:
        folder = self.folder(spec.vmid)
        folder.mkdir(parents=True, exist_ok=True)
        for name in ("exit", "leader", "supervisor", "links.json"):
            (folder / name).unlink(missing_ok=True)
        binds: list[str] = []
        disk = self._disk(spec)
        # Whom the boot server installs will have a disk by its second boot.
        boot_url = self._boot_url() if "network" in spec.boot else ""
        if disk or boot_url:
            modules = kernel_modules()
            binds.append(f"{modules}:/lib/modules/{modules.name}")
            store = rke2_store()
            if store:
                binds.append(f"{store}:{STORE_TARGET}")
        for nic in spec.nics:
            namespace.add_bridge(self.instance, bridge_name(nic.bridge, nic.tag))
        config = {
            "vmid": spec.vmid,
            "name": spec.name,
            "label": f"{self.instance.netns}-{spec.vmid}",
            "netns": self.instance.netns,
            "cgroup": self._cgroup(spec.vmid).name,
            "daemons": self.instance.daemons.name,
            "boot": spec.boot,
            "boot_url": boot_url,
            "bases": {name: [str(layer) for layer in base.layers(name)] for name in base.BASES} if boot_url else {},
            "nics": [asdict(nic) for nic in spec.nics],
            "binds": binds,
            "agent_enabled": spec.agent_enabled,
            "real_rke2": self.instance.real_rke2.exists(),
        }
        host.write_atomic(folder / "run.json", json.dumps(config, indent=1))

    def _disk(self, spec: MachineSpec) -> bool:
        """Whether there is a system on it; it keeps its base for life, whatever is built later."""
        folder = self.folder(spec.vmid)
        record = folder / "disk.json"
        if not record.exists():
            if spec.image is None:
                return False
            new_disk(folder, spec.image, [str(layer) for layer in base.layers(spec.image)])
        if not json.loads(record.read_text()).get("installed"):
            write_seed(folder, spec.seed or spec.cloud_init)
        return True

    def _boot_url(self) -> str:
        try:
            return self.instance.boot_url.read_text().strip()
        except FileNotFoundError:
            return ""

    def _launch(self, vmid: int) -> None:
        folder = self.folder(vmid)
        # Normally empty; a run that lost its supervisor must not go on beside the new one.
        self._cgroup(vmid).kill()
        self._cgroup(vmid).create()
        self.instance.daemons.create()
        ready_in, ready_out = os.pipe()
        with open(folder / "supervisor.log", "ab") as log:
            popen = subprocess.Popen(
                [sys.executable, "-I", "-S", "-c",
                 f"import sys; sys.path.insert(0, {str(TOP)!r}); "
                 "from tests.lab.machines import supervisor; sys.exit(supervisor.main())",
                 str(folder), str(ready_out)],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, pass_fds=(ready_out,), cwd="/",
            )  # fmt: skip
        os.close(ready_out)
        process = Process.of(popen.pid)
        process.write(folder / "supervisor")
        try:
            answer = json.loads(_read_line(ready_in, _START_SECONDS) or '{"error": "its supervisor ended at once"}')
        except TimeoutError:
            answer = {"error": f"PID 1 did not run within {_START_SECONDS} s"}
        finally:
            os.close(ready_in)
        if "error" in answer:
            self._cgroup(vmid).kill()
            popen.wait(_STOP_SECONDS)
            raise MachineError(f"machine {vmid}: {answer['error']}")
        self._watch(vmid, popen)

    def running(self, vmid: int) -> bool:
        return self.supervisor(vmid) is not None

    def stop(self, vmid: int) -> None:
        with self._locked(vmid):
            process = self.supervisor(vmid)
            if process is None:
                self._cgroup(vmid).kill()
                return
            self._expect(vmid, True)

            def off() -> bool:
                # Again and again: the supervisor may be in the middle of a guest's reboot.
                self._cgroup(vmid).kill()
                return not process.alive()

            host.wait_for(off, _STOP_SECONDS, f"switching off machine {vmid}")

    def shutdown(self, vmid: int, timeout: float) -> bool:
        process = self.supervisor(vmid)
        if process is None:
            return True
        leader = self.leader(vmid)
        if leader is not None:
            self._expect(vmid, True)
            with contextlib.suppress(ProcessLookupError):
                os.kill(leader, signal.SIGRTMIN + 4)
        try:
            host.wait_for(lambda: not process.alive(), timeout, f"power-off of machine {vmid}", 0.02)
        except LabError:
            # Whatever it does later, it does on its own.
            self._expect(vmid, False)
            return not process.alive()
        return True

    def reset(self, vmid: int) -> None:
        with self._locked(vmid):
            self.stop(vmid)
            for name in ("exit", "leader", "supervisor"):
                (self.folder(vmid) / name).unlink(missing_ok=True)
            self._launch(vmid)

    def pause(self, vmid: int) -> None:
        self._freeze(vmid, True)

    def resume(self, vmid: int) -> None:
        self._freeze(vmid, False)

    def _freeze(self, vmid: int, frozen: bool) -> None:
        if not self.running(vmid):
            raise MachineError(f"machine {vmid} is not running")
        try:
            self._cgroup(vmid).freeze(frozen)
        except (LabError, OSError) as error:
            raise MachineError(str(error)) from error

    def paused(self, vmid: int) -> bool:
        return self._cgroup(vmid).frozen

    # --- disk --------------------------------------------------------------------------------------------------------

    def destroy(self, vmid: int) -> None:
        with self._locked(vmid):
            self.stop(vmid)
            self._cgroup(vmid).remove()
            if self.folder(vmid).exists():
                shutil.rmtree(self.folder(vmid))

    def clone_disk(self, source: int, target: int) -> None:
        with self._locked(target):
            record = self.folder(source) / "disk.json"
            folder = self.folder(target)
            if not record.exists():
                # Never started, so its disk is still the image's, which start() finds by name.
                return
            if (folder / "disk.json").exists():
                raise MachineError(f"machine {target} has a disk already")
            folder.mkdir(parents=True, exist_ok=True)
            # Whiteouts and overlayfs's own attributes must come along, which shutil doesn't do.
            subprocess.run(
                ["cp", "--archive", "--reflink=auto", str(self.folder(source) / "disk"), str(folder / "disk")],
                check=True, timeout=300,
            )  # fmt: skip
            if (self.folder(source) / PLAIN).exists():
                shutil.copytree(self.folder(source) / PLAIN, folder / PLAIN, symlinks=True)
            (folder / "work").mkdir()
            shutil.copy(record, folder / "disk.json")

    # --- guest -------------------------------------------------------------------------------------------------------

    def agent(self, vmid: int, command: str, arguments: dict | None, timeout: float) -> object:
        leader = self.leader(vmid)
        if leader is None or not self.config(vmid).get("agent_enabled", True):
            raise AgentSilent("guest agent: nobody there")
        # One conversation at a time, as on a serial line.
        with open(self.folder(vmid) / "agent.lock", "w") as lock:
            try:
                _flock(lock.fileno(), timeout)
            except LabError as error:
                raise AgentSilent("guest agent: busy") from error
            with Channel(f"/proc/{leader}/root/run/slipway-lab-agent.sock", timeout) as channel:
                return channel.run(command, arguments)

    def enter(self, vmid: int, command: Sequence[str]) -> list[str]:
        """The command line that runs `command` inside the machine, without SSH."""
        leader = self.leader(vmid)
        if leader is None:
            raise MachineError(f"machine {vmid} is not running")
        return ["nsenter", "--target", str(leader), "--all", "--", *command]

    def set_link(self, vmid: int, slot: int, up: bool) -> None:
        with self._locked(vmid):
            nics = [nic["slot"] for nic in self.config(vmid).get("nics", [])]
            if not self.running(vmid) or slot not in nics:
                raise MachineError(f"machine {vmid} is not running or has no NIC in slot {slot}")
            path = self.folder(vmid) / "links.json"
            links = json.loads(path.read_text()) if path.exists() else {}
            links[str(slot)] = up
            host.write_atomic(path, json.dumps(links))
            try:
                namespace.ip("link", "set", outer_name(vmid, slot), "up" if up else "down", netns=self.instance.netns)
            except LabError as error:
                raise MachineError(str(error)) from error

    # --- watching ----------------------------------------------------------------------------------------------------

    def on_exit(self, callback: Callable[[int], None]) -> None:
        self._callbacks.append(callback)

    def _expect(self, vmid: int, expected: bool) -> None:
        with self._guard:
            if vmid in self._watched:
                self._watched[vmid].expected = expected

    def _watch(self, vmid: int, popen: subprocess.Popen) -> None:
        """One thread for all: a pidfd becomes readable when its process ends."""
        with self._guard:
            if self._epoll is None:
                self._epoll = select.epoll()
                self._wake = os.eventfd(0, os.EFD_CLOEXEC)
                self._epoll.register(self._wake, select.EPOLLIN)
                self._watcher = threading.Thread(target=self._watch_loop, name="machines", daemon=True)
                self._watcher.start()
            watched = self._watched[vmid] = _Watched(vmid, popen)
            fd = host.pidfd_open(popen.pid)
            self._fds[fd] = watched
            self._epoll.register(fd, select.EPOLLIN)

    def _watch_loop(self) -> None:
        assert self._epoll is not None
        while True:
            for fd, _ in self._epoll.poll():
                if fd == self._wake:
                    return
                with self._guard:
                    watched = self._fds.pop(fd)
                    self._epoll.unregister(fd)
                    if self._watched.get(watched.vmid) is watched:
                        del self._watched[watched.vmid]
                    unexpected = not watched.expected
                os.close(fd)
                watched.popen.wait()
                if unexpected:
                    for callback in self._callbacks:
                        callback(watched.vmid)

    def close(self) -> None:
        for vmid in list(self._watched):
            self.stop(vmid)
        if self._watcher is None or self._wake is None or self._epoll is None:
            return
        with contextlib.suppress(LabError):
            # Their ends are handled by the thread, so that none is left as a zombie.
            host.wait_for(lambda: not self._fds, _STOP_SECONDS, "the end of the machines")
        os.eventfd_write(self._wake, 1)
        self._watcher.join(10)
        self._epoll.close()
        os.close(self._wake)
        self._watcher = self._wake = self._epoll = None


def _read_line(fd: int, seconds: float) -> str:
    with open(fd, "rb", buffering=0, closefd=False) as pipe:
        if not select.select([pipe], [], [], seconds)[0]:
            raise TimeoutError
        return pipe.readline().decode()


def _flock(fd: int, seconds: float) -> None:
    def attempt() -> bool:
        try:
            fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    host.wait_for(attempt, seconds, "the guest agent being free")
