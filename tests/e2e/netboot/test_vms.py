# SPDX-License-Identifier: GPL-3.0-or-later
"""VMs on Proxmox VE that boot from the network, from an empty disk to a member of a cluster, and back to nothing.

The real boot service and the real verbs. The simulated VMs are containers of the lab, which ask the boot server what
firmware and installer ask, and whose first boot is that of a real system with the boot server's data.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from typing import Any

import pytest

from tests.e2e.netboot.verbs_lab import BOOT, VerbsLab

pytestmark = [pytest.mark.lab, pytest.mark.long]
NAME = "prod-agent1"


class Vms(VerbsLab):
    host: dict[str, Any] = {}

    def up(self) -> None:
        super().up()
        (self.lab.folder / "boot_url").write_text(BOOT)

    def hosts(self) -> dict[str, Any]:
        return {NAME: {"boot": "pxe", **self.host}}

    @property
    def vms(self) -> dict[str, dict[str, Any]]:
        """What Proxmox VE knows of the cluster's machines."""
        found = self.lab.admin("GET", "/state")["vms"].values()
        return {vm["conf"]["name"]: vm for vm in found if "role.record" not in vm["conf"]["tags"]}

    @property
    def tag(self) -> str:
        """The VM's state in the cluster."""
        return re.findall(r"state\.(\w+)", self.vms[NAME]["conf"]["tags"])[0]

    @property
    def boot_order(self) -> str:
        """That of the next start; a VM that was led to the network has another one until then."""
        return {**self.vms[NAME]["conf"], **self.vms[NAME]["pending"]}["boot"]

    @property
    def installations(self) -> int:
        """How often an installer was let at a disk."""
        return len(re.findall(f"{NAME} may write to its disk", self.lab.on("control1", "sudo journalctl -u boot")))

    @property
    def state(self) -> tuple[str, str]:
        """Of the entry, and of the VM."""
        (entry,) = self.entries
        return entry["state"], self.tag


@pytest.fixture(scope="module")
def lab() -> Iterator[Vms]:
    found = Vms(f"test-vms-{os.getpid()}")
    try:
        found.up()
        yield found
    finally:
        found.lab.call("down")


def test_preflight_and_check_mode(lab: Vms) -> None:
    """Both find out what would be, and make nothing."""
    lab.host = {"image": "debian21"}
    lab.refused("the boot server has no profile debian21", "add_host", target_hosts=NAME)
    lab.host = {}
    assert "would create" in lab.good("add_host", "--check", target_hosts=NAME).output
    assert (lab.vms, lab.entries) == ({}, [])


def test_a_run_that_ends_between_the_vm_and_its_entry_is_gone_on_with(lab: Vms) -> None:
    lab.host = {"install_system": {"locale": "no such"}}
    lab.refused("locale must be one word", "add_host", target_hosts=NAME)
    assert (lab.tag, lab.vms[NAME]["running"], lab.entries) == ("installing", False, [])
    lab.host = {}
    lab.good("add_host", target_hosts=NAME)
    assert (lab.state, lab.installations) == (("done", "ready"), 1)
    lab.good("add_host", target_hosts=NAME)
    assert (lab.state, lab.installations) == (("done", "ready"), 1), "it is left as it is"
    assert lab.boot_order == "order=scsi0;net0"


def test_installed_again_and_deleted(lab: Vms) -> None:
    before = lab.entries[0]["host_keys"]
    lab.good("reinstall_host", target_hosts=NAME, confirm=NAME)
    assert (lab.state, lab.installations) == (("done", "ready"), 2)
    assert lab.entries[0]["host_keys"] != before, "it is another system"
    assert lab.boot_order == "order=scsi0;net0"
    lab.good("delete_host", target_hosts=NAME, confirm=NAME)
    assert (lab.vms, lab.entries) == ({}, [])


def test_site_installs_and_joins_once(lab: Vms) -> None:
    # The lab's systems have the guest agent, by which a VM can be reached whose entry is lost.
    lab.host = {"vm": {"agent": True}}
    before = lab.installations
    lab.good("site")
    assert lab.nodes == {NAME: True, "prod-server1": True}
    assert (lab.state, lab.installations) == (("done", "joined"), before + 1)
    # The boot server has lost what it knew: no reason to install a member again.
    lab.lab.on("control1", "sudo sh -c 'rm /var/lib/slipway-pxe/entries/*.json'")
    started = lab.lab.start_times([NAME])
    lab.good("site")
    assert (lab.entries, lab.installations) == ([], before + 1)
    assert lab.lab.start_times([NAME]) == started
