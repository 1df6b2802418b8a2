# SPDX-License-Identifier: GPL-3.0-or-later
"""The instance's network: one namespace with a bridge, joined to nothing."""

from __future__ import annotations

import subprocess

from tests.lab.machines.host import LabError
from tests.lab.machines.instance import BRIDGE, GATEWAY, PREFIX, PVE_ADDRESSES, Instance


def ip(*arguments: str, netns: str | None = None, batch: str | None = None) -> str:
    command = ["ip", *(["-n", netns] if netns else []), *arguments]
    result = subprocess.run(command, input=batch, text=True, capture_output=True, timeout=30)
    if result.returncode != 0:
        raise LabError(f"{' '.join(command)}: {result.stderr.strip() or result.stdout.strip()}")
    return result.stdout


def exists(instance: Instance) -> bool:
    return instance.netns in {line.split()[0] for line in ip("netns", "list").splitlines() if line.strip()}


def bridges(instance: Instance) -> set[str]:
    lines = ip("-o", "link", "show", "type", "bridge", netns=instance.netns).splitlines()
    return {line.split(":")[1].strip() for line in lines}


def add_bridge(instance: Instance, name: str) -> None:
    """Without spanning tree: a port forwards as soon as its cable is in."""
    if name not in bridges(instance):
        # Without an address of its own it takes that of a port, and is lost to all machines when that one goes.
        batch = f"link add {name} address 02:00:00:00:00:01 type bridge\nlink set {name} up\n"
        ip("-batch", "-", netns=instance.netns, batch=batch)


def create(instance: Instance) -> None:
    if not exists(instance):
        ip("netns", "add", instance.netns)
    ip("link", "set", "lo", "up", netns=instance.netns)
    add_bridge(instance, BRIDGE)
    for address in (GATEWAY, *PVE_ADDRESSES):
        ip("address", "replace", f"{address}/{PREFIX}", "dev", BRIDGE, netns=instance.netns)


def delete(instance: Instance) -> None:
    if exists(instance):
        ip("netns", "delete", instance.netns)
