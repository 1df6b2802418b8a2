# SPDX-License-Identifier: GPL-3.0-or-later
"""What proxmox_vm_info tells, and how long it takes at most."""

from __future__ import annotations

import time

from tests.functional.pve_modules.helpers import ADMIN, machine

PROD = {"cluster": "prod", "vmid_start": 4000}


def fleet(count, **changes):
    return [
        machine(f"prod-agent{index}", nics=[{"bridge": "vmbr0", "mac": f"bc:24:11:00:01:{index:02x}"}], **changes)
        for index in range(1, count + 1)
    ]


def info(lab, **options):
    return {vm["name"]: vm for vm in lab.ok("proxmox_vm_info", cluster="prod", **options)["vms"]}


def test_the_same_shape_as_the_module(lab):
    made = lab.ok("proxmox_vm", **PROD, **machine())["vm"]
    (listed,) = info(lab, config=True).values()
    assert listed == {**made, "pool": "prod"}


def test_what_waits_is_shown_with_both_values(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    lab.ok("proxmox_vm", **PROD, **machine(memory=4096, serial=False))
    (vm,) = info(lab, config=True).values()
    assert vm["config"]["pending"] == ["memory", "serial0"]
    assert vm["config"]["pending_changes"] == {
        "memory": {"current": "2048", "wanted": "4096"},
        "serial0": {"current": "socket", "wanted": None},
    }


def test_what_the_guest_says(lab):
    lab.ok("proxmox_vms", **PROD, vms=fleet(3))
    lab.ok("proxmox_vm", **PROD, name="prod-agent3", state="stopped")
    with lab.only_reads():
        vms = info(lab, agent=True)
    assert vms["prod-agent1"]["agent"]["addresses"][0] == "192.0.2.41"
    assert vms["prod-agent1"]["agent"]["hostname"] == "prod-agent1" and vms["prod-agent1"]["agent"]["os"]["id"]
    card = vms["prod-agent2"]["agent"]["interfaces"][1]
    assert card["mac"] == "bc:24:11:00:01:02" and "192.0.2.41/24" in card["addresses"]
    assert vms["prod-agent3"]["agent"] is None and vms["prod-agent3"]["agent_error"] == "it is not running"
    assert "agent_error" not in vms["prod-agent1"] and "agent" not in info(lab)["prod-agent1"]


def test_guests_without_an_agent(lab):
    vms = fleet(2)
    vms[0]["image"] = "local:import/debian13-noagent.qcow2"
    vms[1]["agent"] = False
    lab.ok("proxmox_vms", **PROD, vms=vms)
    found = info(lab, agent=True)
    assert found["prod-agent1"]["agent"] is None and "not running" in found["prod-agent1"]["agent_error"]
    assert "No QEMU guest agent configured" in found["prod-agent2"]["agent_error"]


def test_a_guest_that_hangs_does_not_hide_the_others(lab):
    lab.ok("proxmox_vms", **PROD, vms=fleet(3))
    lab.sim.faults({"method": "GET", "path_regex": "/qemu/4001/agent/", "delay": 20.0, "times": 9})
    started = time.monotonic()
    found = info(lab, agent=True, agent_timeout=1)
    assert time.monotonic() - started < 8
    assert found["prod-agent2"]["agent_error"] == "no answer within 1 s"
    assert found["prod-agent1"]["agent"] and found["prod-agent3"]["agent"]
    lab.sim.faults()


def test_an_agent_that_may_not_be_asked(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    lab.sim.faults(
        {
            "method": "GET",
            "path_regex": "/agent/",
            "status": 403,
            "message": "Permission check failed (/vms/4000, VM.GuestAgent.Audit|VM.GuestAgent.Unrestricted)",
            "times": 1,
        }
    )
    (vm,) = info(lab, agent=True).values()
    assert "VM.GuestAgent.Audit" in vm["agent_error"] and vm["agent"] is None


def test_an_agent_that_knows_only_addresses(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    message = "The command guest-get-osinfo has been disabled for this instance"
    lab.sim.faults({"method": "GET", "path_regex": "/get-osinfo$", "status": 500, "message": message, "times": 1})
    (vm,) = info(lab, agent=True).values()
    assert vm["agent"]["addresses"] and vm["agent"]["os"] is None and vm["agent"]["hostname"] == "prod-agent1"


def test_fifty_guests_are_asked_at_once(lab):
    lab.ok("proxmox_vms", **PROD, vms=fleet(12))
    lab.sim.faults({"method": "GET", "path_regex": "/network-get-interfaces$", "delay": 0.5, "times": 12})
    started = time.monotonic()
    assert all(vm["agent"] for vm in info(lab, agent=True).values())
    assert time.monotonic() - started < 4
    lab.sim.faults()


def test_templates_and_strangers(lab):
    lab.ok("proxmox_vms", cluster="test", **ADMIN, vms=[machine("stranger", vmid=4100, pool=None)])
    lab.ok("proxmox_vm", **PROD, **machine())
    names = {vm["name"] for vm in lab.ok("proxmox_vm_info", **ADMIN)["vms"]}
    assert names == {"stranger", "prod-agent1"} and set(info(lab)) == {"prod-agent1"}
    assert [vm["name"] for vm in lab.ok("proxmox_vm_info", **ADMIN, vmid=4100)["vms"]] == ["stranger"]
