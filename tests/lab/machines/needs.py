# SPDX-License-Identifier: GPL-3.0-or-later
"""What a lab needs of its host, asked before anything is downloaded or built: each lack with its way out."""

from __future__ import annotations

import os
import platform
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from tests.lab.machines import host
from tests.lab.machines.instance import TOP, Instance, cache_dir

GIB = 1 << 30
# A freshly booted Debian has not loaded them yet. Machines are told which of them there are.
MODULES = ("overlay", "vxlan", "br_netfilter", "nf_conntrack")
# RKE2 itself refuses to start without them.
CONTROLLERS = ("cpu", "cpuset", "memory", "pids")


@dataclass(frozen=True)
class Wish:
    # Debian's base, Python and Kubernetes, and what building them takes meanwhile.
    cache: int = 4 * GIB
    # What seven machines write.
    machines: int = 3 * GIB
    memory: int = 3 * GIB
    controllers: tuple[str, ...] = ()


STAND_IN = Wish()
# Its images, and what five nodes unpack of them.
REAL = Wish(6 * GIB, 21 * GIB, 6 * GIB, CONTROLLERS)


@dataclass(frozen=True)
class Host:
    """What there is."""

    user: int
    architecture: str
    # Free bytes for what is wanted there, by folder.
    disks: Mapping[Path, tuple[int, int]]
    memory: int
    filesystems: str
    vxlan: bool
    # None: no hierarchy of version 2 at all.
    controllers: str | None


def existing(path: Path) -> Path:
    return path if path.exists() else existing(path.parent)


def free_memory(text: str) -> int:
    """Of /proc/meminfo, in bytes."""
    fields = dict(line.split(":") for line in text.splitlines())
    return int(fields["MemAvailable"].split()[0]) * 1024


def free_disk() -> int:
    return shutil.disk_usage(existing(cache_dir())).free


def load_modules() -> None:
    if shutil.which("modprobe"):
        # Most kernels of containers have them built in, and some lack one: what counts is looked at afterwards.
        subprocess.run(["modprobe", "--all", "--quiet", *MODULES], capture_output=True, timeout=60, check=False)


def has_vxlan() -> bool:
    """Where `ip` is still to be installed, nobody can tell yet; the lab asks again."""
    if not shutil.which("ip"):
        return True
    link = ["ip", "link", "add", "probe", "type", "vxlan", "id", "1", "dstport", "8472"]
    return subprocess.run(["unshare", "--net", *link], capture_output=True, timeout=30, check=False).returncode == 0


def controllers() -> str | None:
    try:
        return (host.Cgroup(".").path / "cgroup.controllers").read_text()
    except host.LabError:
        return None


def disks(wish: Wish) -> dict[Path, tuple[int, int]]:
    """The cache and the machines may share one."""
    found: dict[Path, tuple[int, int]] = {}
    by_device: dict[int, Path] = {}
    for folder, wanted in ((existing(cache_dir()), wish.cache), (TOP, wish.machines)):
        first = by_device.setdefault(folder.stat().st_dev, folder)
        found[first] = (shutil.disk_usage(folder).free, found.get(first, (0, 0))[1] + wanted)
    return found


def lacks(there: Host, wish: Wish) -> Iterator[str]:
    if there.user != 0:
        yield "the lab makes namespaces and mounts file systems: run it as root"
        return
    if there.architecture != "x86_64":
        yield f"this machine is {there.architecture}, and the lab's programs are for x86_64: take another machine"
    for folder, (free, wanted) in there.disks.items():
        if free < wanted:
            yield (
                f"{folder} has {free / GIB:.1f} GiB left, and a lab needs {wanted / GIB:.0f}: make room there, or name "
                "another folder for what is kept in SLIPWAY_CACHE"
            )
    if there.memory < wish.memory:
        yield (
            f"{there.memory / GIB:.1f} GiB of memory are free, and a small cluster needs {wish.memory // GIB}: end "
            "what uses it"
        )
    if "overlay" not in there.filesystems.split():
        yield "this kernel has no overlayfs, where the machines' disks lie: boot one that has it, such as Debian's own"
    if not there.vxlan:
        yield "this kernel has no VXLAN, by which pods reach each other: boot one that has it, such as Debian's own"
    if there.controllers is None:
        yield "no control groups of version 2 are mounted here, by which machines are stopped: mount -t cgroup2"
    elif missing := [name for name in wish.controllers if name not in there.controllers.split()]:
        yield (
            f"RKE2 itself doesn't start without the control groups {', '.join(missing)} of version 2, and this kernel "
            "has them in version 1 or not at all: boot it with systemd.unified_cgroup_hierarchy=1, or take the stand-in"
        )


def ask_host(real: bool = False) -> list[str]:
    wish = REAL if real else STAND_IN
    if any(cache_dir().glob("base-*/.complete")):
        wish = replace(wish, cache=wish.cache // 4)
    if any(Instance.current().machines.glob("*")):
        # They have taken theirs.
        wish = replace(wish, machines=0, memory=0)
    load_modules()
    there = Host(
        os.geteuid(),
        platform.machine(),
        disks(wish),
        free_memory(Path("/proc/meminfo").read_text()),
        Path("/proc/filesystems").read_text(),
        has_vxlan(),
        controllers(),
    )
    return list(lacks(there, wish))
