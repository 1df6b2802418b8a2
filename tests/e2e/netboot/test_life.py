# SPDX-License-Identifier: GPL-3.0-or-later
"""A bare-metal host in the life of a cluster: added, installed again, joined, deleted.

The real boot service and the real verbs. The machine is one of the lab's containers, which are quicker than QEMU; what
its firmware and its installer ask of the boot server, a script asks (firmware.sh). test_machines has the real ones.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from typing import Any

import pytest

from tests.e2e.netboot.verbs_lab import BOOT, SERVICE, VerbsLab
from tests.lab.cluster import TOP

pytestmark = pytest.mark.lab
HERE = "tests/e2e/netboot"
METAL = "192.0.2.51"


# What a machine does at each start, once it has a system that can be told to restart.
UNIT = f"""
[Service]
Type=oneshot
ExecStart=/bin/sh /home/admin/firmware.sh {BOOT}
Restart=on-failure
RestartSec=1
[Install]
WantedBy=multi-user.target
"""


class Metal(VerbsLab):
    """With a machine that isn't on Proxmox VE."""

    # In place of the commands.
    other_power: dict[str, Any] | None = None

    def up(self) -> None:
        super().up()
        self.power = self.lab.folder / "power"
        self.add("metal1", METAL)
        self.copy("metal1", HERE, "firmware.sh")
        self.mac = self.lab.on("metal1", "cat /sys/class/net/eth0/address").strip()
        # Switched on, the machine boots from the network. While it is off, nobody answers at its address.
        self.power.mkdir()
        (self.power / "status").write_text("off\n")
        lab = f"{TOP}/tests/lab/lab"
        (self.power / "on").write_text(
            f"{lab} plug metal1 && {lab} ssh metal1 sh firmware.sh {BOOT} >>{self.power}/log"
            f" && echo on >{self.power}/status\n"
        )
        (self.power / "off").write_text(f"{lab} cut metal1 && echo off >{self.power}/status\n")
        self.lab.call("cut", "metal1")

    def hosts(self) -> dict[str, Any]:
        commands = {f"{name}_command": f"sh {self.power}/{name}" for name in ("on", "off")}
        power = self.other_power or {"driver": "command", "status_command": f"cat {self.power}/status", **commands}
        return {"metal1": {"class": "agent", "boot": "pxe", "mac": self.mac, "address": METAL, "power": power}}

    @property
    def boots(self) -> list[str]:
        """Which way each boot has gone."""
        return (self.power / "log").read_text().split()

    @property
    def state(self) -> tuple[str, str]:
        """Of the entry, and of the machine in its cluster."""
        (entry,) = self.entries
        return entry["state"], entry["tags"]["state"]


@pytest.fixture(scope="module")
def metal() -> Iterator[Metal]:
    found = Metal(f"test-metal-{os.getpid()}")
    try:
        found.up()
        yield found
    finally:
        found.lab.call("down")


def test_added_and_installed_again(metal: Metal) -> None:
    """A spare for a cluster that has no server yet."""
    metal.good("add_host", target_hosts="metal1")
    assert (metal.state, metal.boots) == (("done", "ready"), ["installed"])
    metal.good("add_host", target_hosts="metal1")
    assert metal.boots == ["installed"], "it is left as it is"
    metal.refused("overwrites its disk", "reinstall_host", target_hosts="metal1")
    metal.good("reinstall_host", target_hosts="metal1", confirm="metal1")
    assert (metal.state, metal.boots) == (("done", "ready"), ["installed"] * 2)


@pytest.mark.long
def test_what_is_on_restarts_itself_to_be_installed_again(metal: Metal) -> None:
    """A magic packet only wakes."""
    metal.lab.on(
        "metal1", f"echo '{UNIT}' | sudo tee /etc/systemd/system/firmware.service && sudo systemctl enable firmware"
    )
    metal.other_power = {"driver": "wol", "address": "192.0.2.255"}
    try:
        run = metal.good("reinstall_host", target_hosts="metal1", confirm="metal1")
    finally:
        metal.other_power = None
    assert "Then restart it" not in run.output
    assert metal.state == ("done", "ready")
    assert "installed" in metal.lab.on("metal1", "sudo journalctl -o cat -u firmware")


@pytest.mark.long
def test_joined(metal: Metal) -> None:
    boots = metal.boots
    metal.good("site")
    metal.good("join_host", target_hosts="metal1")
    assert metal.nodes == {"metal1": True, "prod-server1": True}
    assert metal.state == ("done", "joined")
    metal.refused("is a member of prod", "reinstall_host", target_hosts="metal1", confirm="metal1")
    assert metal.boots == boots


@pytest.mark.long
def test_a_member_keeps_running_when_its_network_card_is_another_one(metal: Metal) -> None:
    boots, mac = metal.boots, metal.mac
    metal.mac = "02:00:00:00:00:99"
    try:
        metal.good("site")
    finally:
        metal.mac = mac
    assert (metal.boots, metal.state) == (boots, ("done", "joined"))
    assert metal.nodes == {"metal1": True, "prod-server1": True}


@pytest.mark.long
def test_a_member_keeps_running_when_the_boot_server_has_forgotten_it(metal: Metal) -> None:
    boots, entries = metal.boots, SERVICE["entries"]
    metal.lab.on("control1", f"sudo mv {entries} {entries}.lost && sudo mkdir {entries}")
    metal.refused("the boot server has no entry of", "site")
    assert (metal.boots, metal.entries) == (boots, [])
    assert metal.nodes == {"metal1": True, "prod-server1": True}
    metal.lab.on("control1", f"sudo rmdir {entries} && sudo mv {entries}.lost {entries}")
    metal.good("site")
    assert (metal.boots, metal.state) == (boots, ("done", "joined"))


@pytest.mark.long
def test_deleted(metal: Metal) -> None:
    metal.good("delete_host", target_hosts="metal1", confirm="metal1", replace=True)
    assert metal.nodes == {"prod-server1": True} and metal.entries == []
