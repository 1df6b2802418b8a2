# SPDX-License-Identifier: GPL-3.0-or-later
"""VMs that the HA manager looks after: Proxmox only notes what is asked of them, the manager carries it out later."""

from __future__ import annotations

import threading
import time

import pytest

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}
DEAF = {"name": "prod-agent1", "node": "pve1", "pool": "prod", "storage": "local-lvm", "disk": 1}


def managed(lab, **options):
    """A running VM that was given to the HA manager."""
    lab.ok("proxmox_vm", **PROD, **options)
    lab.manage(4000)


def posts(seen):
    return [entry["path"].rsplit("/", 1)[-1] for entry in seen if entry["method"] not in ("GET", "PUT")]


def test_stopped_and_started(lab):
    managed(lab, **machine())
    with lab.watch() as seen:
        assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")["action"] == "stopped"
    assert posts(seen) == ["shutdown"] and not lab.vm(4000).running
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")["changed"]
    assert lab.ok("proxmox_vm", **PROD, **machine())["action"] == "started"
    assert lab.vm(4000).running
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **machine())["changed"]


def test_restarted(lab):
    managed(lab, **machine())
    before = lab.vm(4000).started
    result = lab.ok("proxmox_vm", **PROD, **machine(memory=4096, allow_restart=True))
    assert result["pending"] == [] and result["vm"]["config"]["memory"] == 4096
    assert lab.vm(4000).running and lab.vm(4000).started > before


def test_deleted(lab):
    managed(lab, **machine())
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["action"] == "deleted"
    assert lab.sim.cluster.vms == {} and lab.sim.cluster.ha_resources == {}


@pytest.mark.parametrize("grace", [0, 1])
def test_the_manager_pulls_the_plug_itself(lab, grace):
    """Asked once: the guest's time begins when the manager takes notice, not when it was asked to."""
    managed(lab, **DEAF, state="started")
    with lab.watch() as seen:
        lab.ok("proxmox_vm", **PROD, **DEAF, state="stopped", shutdown_timeout=grace)
    assert posts(seen) == ["shutdown" if grace else "stop"] and not lab.vm(4000).running


def test_what_the_manager_can_not_promise(lab):
    """It always pulls the plug in the end."""
    managed(lab, **machine())
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "HA", "force", **PROD, name="prod-agent1", state="stopped", force=False)
    assert posts(seen) == [] and lab.vm(4000).running


def test_a_start_that_the_manager_gives_up(lab):
    managed(lab, **machine())
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")
    lab.sim.machines.fail_start[4000] = "no bridge"
    started = time.monotonic()
    try:
        lab.fails("proxmox_vm", "HA manager has given it up", "disabled", **PROD, **machine())
    finally:
        lab.sim.machines.fail_start.clear()
    assert time.monotonic() - started < 60


def test_a_start_on_another_node(lab):
    """What ha-rebalance-on-start does, or a node that has no room."""
    managed(lab, **machine(storage="shared"))
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")

    def relocate():
        while "start" not in posts(lab.log()[before:]):
            time.sleep(0.001)
        lab.vm(4000).node = "pve2"
        lab.vm(4000).touch()

    before = len(lab.log())
    manager = threading.Thread(target=relocate)
    manager.start()
    result = lab.ok("proxmox_vm", **PROD, **machine(storage="shared"))
    manager.join(10)
    assert result["vm"]["node"] == "pve2" and lab.vm(4000).running


def test_an_ignored_vm_is_like_any_other(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    lab.manage(4000, state="ignored")
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped", force=False)["action"] == "stopped"
