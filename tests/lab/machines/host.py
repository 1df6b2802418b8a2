# SPDX-License-Identifier: GPL-3.0-or-later
"""The few kernel interfaces that the lab uses: namespaces, cgroups, process identity, bounded waits."""

from __future__ import annotations

import contextlib
import ctypes
import errno
import os
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

CLONE_NEWNS = 0x00020000
CLONE_NEWNET = 0x40000000
MS_RDONLY, MS_BIND, MS_REC, MS_PRIVATE = 0x1, 0x1000, 0x4000, 0x40000
# The same number on all architectures.
SYS_PIDFD_OPEN = 434

_libc = ctypes.CDLL(None, use_errno=True)


class LabError(Exception):
    """Something the lab needs is missing or did not happen in time; the text says what."""


def _check(result: int, what: str) -> None:
    if result != 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")


def unshare(flags: int) -> None:
    _check(_libc.unshare(flags), "unshare")


def pidfd_open(pid: int) -> int:
    """Return a file descriptor for a process, like os.pidfd_open, which conda-forge's Python is built without."""
    descriptor = _libc.syscall(SYS_PIDFD_OPEN, pid, 0)
    _check(min(descriptor, 0), "pidfd_open")
    return descriptor


def enter_netns(path: Path) -> None:
    """Only the network: the mounts stay, so that /sys (and the cgroup files in it) remain the host's."""
    fd = os.open(path, os.O_RDONLY | os.O_CLOEXEC)
    try:
        _check(_libc.setns(fd, CLONE_NEWNET), f"entering {path}")
    finally:
        os.close(fd)


def die_with_parent() -> None:
    """SIGKILL for this process when its parent ends, however that ends; holds across exec."""
    _check(_libc.prctl(1, 9, 0, 0, 0), "prctl")


def bound(command: Sequence[str]) -> list[str]:
    """The command so that it ends with its caller, however that ends, and all that it has started with it."""
    # Processes can't leave their process namespace, whose end comes with that of its first one.
    return ["setpriv", "--pdeathsig", "KILL", "unshare", "--pid", "--fork", "--kill-child", "--mount-proc", *command]


def inotify_left(wanted: int) -> bool:
    """Can this user still make so many inotify instances?  systemd doesn't boot without them and doesn't say why."""
    fds = []
    try:
        for _ in range(wanted):
            fd = _libc.inotify_init1(os.O_CLOEXEC)
            if fd < 0:
                return False
            fds.append(fd)
    finally:
        for fd in fds:
            os.close(fd)
    return True


def mount(source: str, target: str, kind: str | None, flags: int = 0, data: str | None = None) -> None:
    def text(value: str | None) -> bytes | None:
        return None if value is None else value.encode()

    _check(_libc.mount(text(source), text(target), text(kind), flags, text(data)), f"mounting {target}")


def wait_for(condition: Callable[[], object], seconds: float, what: str, step: float = 0.01) -> object:
    """Return the first true value of `condition`; its look-ups cost microseconds, so a short step is cheap."""
    end = time.monotonic() + seconds
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() >= end:
            raise LabError(f"{what} did not happen within {seconds:g} s")
        time.sleep(step)


# --- processes -------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Process:
    """A PID is reused; a PID with its start time is not."""

    pid: int
    started: int

    @classmethod
    def of(cls, pid: int) -> Process:
        return cls(pid, _start_time(pid))

    @classmethod
    def read(cls, path: Path) -> Process | None:
        try:
            pid, started = path.read_text().split()
        except (FileNotFoundError, ValueError):
            return None
        return cls(int(pid), int(started))

    def write(self, path: Path) -> None:
        write_atomic(path, f"{self.pid} {self.started}\n")

    def alive(self) -> bool:
        try:
            return _start_time(self.pid) == self.started and _state(self.pid) not in "ZX"
        except (FileNotFoundError, ProcessLookupError):
            return False


def _stat_fields(pid: int) -> list[str]:
    # The command may hold blanks and parentheses: everything after the last one is regular.
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()


def _start_time(pid: int) -> int:
    return int(_stat_fields(pid)[19])


def _state(pid: int) -> str:
    return _stat_fields(pid)[0]


def children(pid: int) -> list[int]:
    try:
        return [int(p) for p in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    except (FileNotFoundError, ProcessLookupError):
        return []


def write_atomic(path: Path, text: str, mode: int = 0o644) -> None:
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "w") as handle:
        handle.write(text)
    temporary.replace(path)


# --- cgroups ---------------------------------------------------------------------------------------------------------


def _hierarchies() -> tuple[Path, Path | None]:
    """The version 2 hierarchy, and systemd's own version 1 hierarchy on hosts that mix both."""
    unified = named = None
    for line in Path("/proc/self/mounts").read_text().splitlines():
        _source, target, kind, options = line.split()[:4]
        if kind == "cgroup2" and unified is None:
            unified = Path(target)
        elif kind == "cgroup" and "name=systemd" in options.split(",") and named is None:
            named = Path(target)
    if unified is None:
        raise LabError("no cgroup version 2 hierarchy is mounted here: the lab needs one to freeze and stop machines")
    return unified, named


def _removed(group: Path) -> bool:
    try:
        group.rmdir()
    except FileNotFoundError:
        pass
    except OSError as error:
        # The kernel still counts a process that has just ended, the longer the more memory it had.
        if error.errno != errno.EBUSY:
            raise
        return False
    return True


@dataclass(frozen=True)
class Cgroup:
    """One group; `name` is relative to the hierarchy's root.  Everything started by the lab lives in one."""

    name: str

    @property
    def path(self) -> Path:
        return _hierarchies()[0] / self.name

    def create(self) -> None:
        for root in _hierarchies():
            if root is not None:
                (root / self.name).mkdir(parents=True, exist_ok=True)

    def give(self, controllers: Sequence[str]) -> None:
        """To this group, by each one above it; cgroup version 2 only."""
        root = _hierarchies()[0]
        for folder in reversed([each for each in self.path.parents if each.is_relative_to(root)]):
            (folder / "cgroup.subtree_control").write_text(" ".join(f"+{name}" for name in controllers))

    def join(self) -> None:
        for root in _hierarchies():
            if root is not None:
                (root / self.name / "cgroup.procs").write_text("0\n")

    def _tree(self) -> Iterator[Path]:
        # Bottom up; the kernel's directories vanish under our feet while guests end.
        for folder, _dirs, _files in os.walk(self.path, topdown=False):
            yield Path(folder)

    def pids(self) -> list[int]:
        found: list[int] = []
        for folder in self._tree():
            with contextlib.suppress(FileNotFoundError, OSError):
                found += [int(p) for p in (folder / "cgroup.procs").read_text().split()]
        return found

    def kill(self, seconds: float = 10) -> None:
        """SIGKILL for every process in it, frozen ones too, and wait until the group is empty."""
        try:
            (self.path / "cgroup.kill").write_text("1")
        except OSError as error:
            # Removed by somebody else, a moment ago or while the file was open: nothing left to kill.
            if error.errno not in (errno.ENOENT, errno.ENODEV):
                raise
            return
        wait_for(lambda: not self.pids(), seconds, f"the end of the processes in cgroup {self.name}")

    def freeze(self, frozen: bool, seconds: float = 10) -> None:
        (self.path / "cgroup.freeze").write_text("1" if frozen else "0")
        wanted = f"frozen {int(frozen)}"
        wait_for(
            lambda: wanted in (self.path / "cgroup.events").read_text().splitlines(),
            seconds,
            f"{'freezing' if frozen else 'thawing'} cgroup {self.name}",
        )

    @property
    def frozen(self) -> bool:
        try:
            return (self.path / "cgroup.freeze").read_text().strip() == "1"
        except FileNotFoundError:
            return False

    def remove(self, seconds: float = 10) -> None:
        """Remove the (empty) group and what guests have made below it."""
        for root in _hierarchies():
            if root is None:
                continue
            for folder, _dirs, _files in os.walk(root / self.name, topdown=False):
                wait_for(lambda folder=folder: _removed(Path(folder)), seconds, f"the removal of cgroup {folder}")

    def exists(self) -> bool:
        return any(root is not None and (root / self.name).exists() for root in _hierarchies())
