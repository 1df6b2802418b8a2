# SPDX-License-Identifier: GPL-3.0-or-later
"""On, off, off and on again, gone."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import locate

from tests.functional.pve_modules.helpers import machine
from tests.lab.pve.clone import _move_node

PROD = {"cluster": "prod", "vmid_start": 4000}
# An empty disk: nobody is there who could shut down.
DEAF = {"name": "prod-agent1", "node": "pve1", "pool": "prod", "storage": "local-lvm", "disk": 1}


def writes(seen):
    return [(entry["method"], entry["path"].rsplit("/", 1)[-1]) for entry in seen if entry["method"] != "GET"]


def test_restarted(lab):
    made = lab.ok("proxmox_vm", **PROD, **machine(state="restarted"))
    assert made["action"] == "created" and made["vm"]["status"] == "running"
    with lab.only_reads():
        assert lab.ok("proxmox_vm", check=True, **PROD, **machine(state="restarted"))["action"] == "restarted"
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **machine(state="restarted"))
    assert result["action"] == "restarted" and result["vm"]["status"] == "running"
    assert writes(seen) == [("POST", "shutdown"), ("POST", "start")]
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")
    with lab.watch() as seen:
        assert lab.ok("proxmox_vm", **PROD, **machine(state="restarted"))["action"] == "started"
    assert writes(seen) == [("POST", "start")]


def test_a_restart_applies_what_waits(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **machine(memory=4096, state="restarted", allow_restart=True))
    assert result["pending"] == [] and result["action"] == "updated"
    assert writes(seen) == [("PUT", "config"), ("POST", "shutdown"), ("POST", "start")]


def test_stopping_applies_what_waits(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    assert lab.ok("proxmox_vm", **PROD, **machine(memory=4096))["pending"] == ["memory"]
    result = lab.ok("proxmox_vm", **PROD, **machine(memory=4096, state="stopped"))
    assert result["pending"] == [] and result["vm"]["config"]["memory"] == 4096


@pytest.mark.parametrize("state", ["stopped", "restarted", "absent"])
def test_the_plug_is_pulled_after_the_deadline(lab, state):
    lab.ok("proxmox_vm", **PROD, **DEAF, state="started")
    with lab.watch() as seen:
        lab.ok("proxmox_vm", **PROD, **{**DEAF, "state": state}, shutdown_timeout=1)
    asked = next(entry for entry in seen if entry["path"].endswith("/shutdown"))
    assert str(asked["params"]["timeout"]) == "1" and str(asked["params"]["forceStop"]) in ("1", "True")
    assert (lab.vm(4000) is None) == (state == "absent")


@pytest.mark.parametrize("state", ["stopped", "restarted", "absent"])
def test_the_plug_is_not_pulled_when_that_is_forbidden(lab, state):
    lab.ok("proxmox_vm", **PROD, **DEAF, state="started")
    result = lab.fails(
        "proxmox_vm",
        "the guest prod-agent1 (4000) did not shut down within 1 s",
        "force",
        **PROD,
        **{**DEAF, "state": state},
        shutdown_timeout=1,
        force=False,
    )
    assert result["error"]["kind"] == "refused" and lab.vm(4000).running
    lab.fails("proxmox_vm", "did not shut down", **PROD, **{**DEAF, "state": state}, shutdown_timeout=0, force=False)
    assert lab.vm(4000).running


def test_without_a_deadline_the_plug_is_pulled_at_once(lab):
    lab.ok("proxmox_vm", **PROD, **DEAF, state="started")
    with lab.watch() as seen:
        lab.ok("proxmox_vm", **PROD, **DEAF, state="stopped", shutdown_timeout=0)
    assert writes(seen) == [("POST", "stop")]


def test_a_guest_that_obeys_is_not_forced(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    result = lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped", force=False)
    assert result["action"] == "stopped"


def test_a_paused_vm(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    lab.sim.machines.pause(4000)
    lab.vm(4000).paused = True
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **machine())
    assert result["action"] == "started" and writes(seen) == [("POST", "resume")] and not lab.vm(4000).paused
    lab.vm(4000).paused = True
    lab.fails("proxmox_vm", "did not shut down", **PROD, name="prod-agent1", state="stopped", force=False)
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")["action"] == "stopped"


def test_of_several_on_a_node_a_paused_one_is_noticed(lab):
    vms = [machine(f"prod-agent{index}", nics=[{"bridge": "vmbr0"}]) for index in (1, 2)]
    lab.ok("proxmox_vms", **PROD, vms=vms)
    lab.sim.machines.pause(4001)
    lab.vm(4001).paused = True
    result = lab.ok("proxmox_vms", **PROD, vms=vms)
    assert [each["action"] for each in result["results"]] == ["unchanged", "started"] and not lab.vm(4001).paused


def test_a_running_vm_is_deleted(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    with lab.only_reads():
        assert lab.ok("proxmox_vm", check=True, **PROD, name="prod-agent1", state="absent")["action"] == "deleted"
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")
    assert lab.sim.cluster.vms == {}
    left = [v.volid for s in lab.sim.cluster.storages.values() for v in s.on("pve1").values() if v.vmid == 4000]
    assert left == []
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["changed"]


def test_protection_is_lifted_on_purpose_only(lab):
    lab.ok("proxmox_vm", **PROD, **machine(protection=True))
    with lab.only_reads():
        lab.fails("proxmox_vm", "protected", "protection: false", **PROD, name="prod-agent1", state="absent")
        on_purpose = {"name": "prod-agent1", "state": "absent", "protection": False}
        assert lab.ok("proxmox_vm", check=True, **PROD, **on_purpose)["action"] == "deleted"
    with lab.watch() as seen:
        lab.ok("proxmox_vm", **PROD, **on_purpose)
    assert writes(seen) == [("PUT", "config"), ("POST", "shutdown"), ("DELETE", "4000")]
    assert lab.sim.cluster.vms == {}


def test_a_start_that_takes_too_long(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    lab.sim.set_speed(20)
    try:
        result = lab.fails("proxmox_vm", "still running after 1 s", **PROD, **machine(), wait_timeout=1)
    finally:
        lab.sim.set_speed(0.0)
    assert result["error"]["kind"] == "task_timeout"


def test_a_start_that_fails_is_said_at_once(lab):
    """Not after a time-out, and with what the task said."""
    lab.sim.machines.fail_start[4000] = "no bridge"
    try:
        result = lab.fails("proxmox_vm", "start VM prod-agent1 (4000) on pve1", "no bridge", **PROD, **machine())
    finally:
        lab.sim.machines.fail_start.clear()
    assert result["error"]["kind"] == "task_failed"
    assert lab.ok("proxmox_vm", **PROD, **machine())["action"] == "started"


def test_deleting_that_fails(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    lab.sim.faults({"method": "DELETE", "path_regex": "/qemu/4000$", "task_error": "storage offline", "times": 1})
    lab.fails("proxmox_vm", "delete VM prod-agent1 (4000): storage offline", **PROD, **machine(state="absent"))
    assert lab.ok("proxmox_vm", **PROD, **machine(state="absent"))["action"] == "deleted"


@pytest.mark.parametrize("moment", ["listed", "read"])
def test_a_vm_that_moves_meanwhile_is_found_and_deleted(lab, monkeypatch, moment):
    """HA or an administrator takes it to another PVE node, after it was listed or after its configuration was read."""
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    seen = {"listed": "read_snapshot", "read": "read_vm"}[moment]
    original = getattr(locate, seen)

    def then_it_moves(*arguments):
        found = original(*arguments)
        if lab.vm(4000).node == "pve1":
            _move_node(lab.sim.cluster, None, lab.vm(4000), "pve2")
        return found

    monkeypatch.setattr(locate, seen, then_it_moves)
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["action"] == "deleted"
    assert lab.sim.cluster.vms == {}
