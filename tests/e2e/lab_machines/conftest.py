# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab instance of the tests' own, with machines only."""

from __future__ import annotations

import os
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

import pytest

from tests.lab.machines import host, seed
from tests.lab.machines.api import MachineSpec, Nic
from tests.lab.machines.instance import GATEWAY, PREFIX, TOP, Instance
from tests.lab.machines.nspawn import NspawnMachines
from tests.lab.machines.seed import WAIT_FOR_CLOUD_INIT

LAB = TOP / "tests/lab/lab"
NAME = f"test-machines-{os.getpid()}"


def lab_command(*arguments: str, seconds: float = 600, check: bool = True) -> subprocess.CompletedProcess[str]:
    result = subprocess.run(
        [str(LAB), *arguments], env={**os.environ, "SLIPWAY_LAB": NAME}, capture_output=True, text=True, timeout=seconds
    )
    if check:
        assert result.returncode == 0, result.stderr + result.stdout
    return result


@dataclass
class Lab:
    instance: Instance
    machines: NspawnMachines
    exits: list[int] = field(default_factory=list)

    def spec(self, vmid: int, address: str, image: str | None = "debian13", **changes: object) -> MachineSpec:
        name = f"m{vmid}"
        mac = seed.mac_for(name)
        key = self.instance.ssh_key.with_suffix(".pub").read_text().strip()
        files = seed.nocloud(name, mac, address, PREFIX, GATEWAY, "admin", key)
        spec = MachineSpec(vmid, name, "pve1", image, (Nic(0, mac, "vmbr0"),), cloud_init=files)
        return replace(spec, **changes)  # type: ignore[arg-type]

    def inside(self, *command: str, seconds: float = 30) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["nsenter", f"--net={self.instance.netns_path}", *command], capture_output=True, text=True, timeout=seconds
        )

    def ssh(self, address: str, command: str, seconds: float = 60) -> subprocess.CompletedProcess[str]:
        return self.inside(
            "ssh", "-q", "-i", str(self.instance.ssh_key), "-o", "StrictHostKeyChecking=no", "-o", "ConnectTimeout=2",
            "-o", "UserKnownHostsFile=/dev/null", "-o", "BatchMode=yes", f"admin@{address}", command, seconds=seconds,
        )  # fmt: skip

    def run(self, address: str, command: str, seconds: float = 60) -> str:
        result = self.ssh(address, command, seconds)
        assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
        return result.stdout.strip()

    def cloud_init(self, address: str) -> str:
        """How the first boot ended; the command prints a dot for each moment that it waited."""
        return self.run(address, WAIT_FOR_CLOUD_INIT, 120).lstrip(".\n")

    def wait_ssh(self, address: str, seconds: float = 60) -> float:
        started = time.monotonic()
        wait(lambda: self.ssh(address, "true").returncode == 0, seconds, f"SSH on {address}")
        return time.monotonic() - started

    def root(self, vmid: int, command: str, seconds: float = 60) -> str:
        """Inside the machine, without its network."""
        result = subprocess.run(
            self.machines.enter(vmid, ["sh", "-c", command]), capture_output=True, text=True, timeout=seconds
        )
        assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
        return result.stdout.strip()

    def up(self, vmid: int, address: str, image: str | None = "debian13", **changes: object) -> MachineSpec:
        """A fresh machine, reachable."""
        self.machines.destroy(vmid)
        spec = self.spec(vmid, address, image, **changes)
        self.machines.start(spec)
        self.wait_ssh(address)
        return spec

    def boot_id(self, vmid: int) -> str:
        return self.root(vmid, "cat /proc/sys/kernel/random/boot_id")


def wait(condition: Callable[[], object], seconds: float, what: str) -> None:
    host.wait_for(condition, seconds, what, 0.05)


def sysctls() -> dict[str, str]:
    """The host's settings that a machine could have changed; counters and clocks move by themselves."""
    moving = ("random", "ns_last_pid", "nr", "state", "file-nr", "pty", "tainted", "count", "dentry", "inode", "sched_")
    found = {}
    for area in ("vm", "kernel", "fs", "net/ipv4", "net/ipv6/conf", "net/bridge", "net/netfilter", "net/core"):
        for path in Path("/proc/sys", area).rglob("*"):
            name = str(path.relative_to("/proc/sys"))
            if path.is_file() and path.stat().st_mode & 0o200 and not any(part in name for part in moving):
                try:
                    found[name] = path.read_text()
                except OSError:  # some can be written only
                    continue
    return found


def traces() -> dict[str, list[str]]:
    """All that an instance has on this host."""
    mounts = Path("/proc/self/mounts").read_text().splitlines()
    processes = []
    for folder in Path("/proc").iterdir():
        if folder.name.isdigit():
            try:
                line = shlex.join((folder / "cmdline").read_bytes().decode(errors="replace").split("\0"))
                group = (folder / "cgroup").read_text()
                state = (folder / "stat").read_text().rpartition(")")[2].split()[0]
            except (FileNotFoundError, ProcessLookupError):
                continue
            # A zombie has ended; when init takes note of it is init's affair.
            if state in "ZX":
                continue
            if f"slipway-{NAME}" in group or f"lab/{NAME}/" in line:
                processes.append(line)
    cgroups = [str(p) for p in Path("/sys/fs/cgroup").rglob(f"slipway-{NAME}*")]
    return {
        "netns": [str(p) for p in Path("/run/netns").glob(f"slipway-{NAME}*")],
        "mounts": [line for line in mounts if NAME in line],
        "processes": processes,
        "cgroups": cgroups,
        "files": [str(p) for p in (TOP / "build/lab").glob(NAME)],
        "nspawn": [str(p) for p in Path("/run/systemd").glob(f"nspawn/**/slipway-{NAME}*")],
    }


@pytest.fixture(scope="session")
def lab() -> Iterator[Lab]:
    os.environ["SLIPWAY_LAB"] = NAME
    lab_command("up", "--no-k8s", "--no-pve", seconds=1800)
    instance = Instance(NAME)
    machines = NspawnMachines(instance)
    the_lab = Lab(instance, machines)
    machines.on_exit(the_lab.exits.append)
    try:
        yield the_lab
    finally:
        machines.close()
        lab_command("down")
        assert not any(traces().values()), traces()
