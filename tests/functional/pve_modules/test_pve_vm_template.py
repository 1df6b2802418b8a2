# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates: made as the last step, never started, cloned."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}


def golden(**changes):
    return machine("golden", **{"state": "present", "template": True, "nics": [{"bridge": "vmbr0"}], **changes})


def test_made_grown_and_again_unchanged(lab):
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **golden())
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **golden())
    for answer in (foretold, result):
        assert answer["action"] == "created" and answer["vm"]["template"] and answer["diff"]["after"]["template"] == 1
    posts = [entry["path"].rsplit("/", 1)[-1] for entry in seen if entry["method"] != "GET"]
    assert posts == ["qemu", "config", "resize", "template"]
    conf = lab.vm(4000).conf
    assert conf["template"] == 1 and ":base-4000-disk-0" in conf["scsi0"] and "size=10G" in conf["scsi0"]
    with lab.only_reads():
        for check in (True, False):
            again = lab.ok("proxmox_vm", check=check, **PROD, **golden())
            assert not again["changed"] and again["vm"]["template"]
        # Not said, not compared.
        assert not lab.ok("proxmox_vm", **PROD, **golden(template=None))["changed"]


def test_linked_clones_of_it(lab):
    made = lab.ok("proxmox_vms", **PROD, vms=[golden()])
    assert made["results"][0]["action"] == "created" and made["vms"][0]["template"]
    one = machine(image=None, clone={"source": "golden"}, disk=12)
    result = lab.ok("proxmox_vm", **PROD, **one)
    assert result["vm"]["status"] == "running" and not result["vm"]["template"]
    volumes = lab.sim.cluster.storages["local-lvm"].on("pve1").values()
    assert any(volume.parent and "base-4000" in volume.parent for volume in volumes if volume.vmid == 4001)
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **one)["changed"]
    lab.fails("proxmox_vm", "still in use", **PROD, name="golden", state="absent")
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")
    assert lab.ok("proxmox_vm", **PROD, name="golden", state="absent")["action"] == "deleted"


def test_a_machine_becomes_a_template(lab):
    lab.ok("proxmox_vm", **PROD, **golden(template=False, state="started"))
    with lab.only_reads():
        for check in (True, False):
            lab.fails("proxmox_vm", "running", "state: stopped", check=check, **PROD, name="golden", template=True)
        foretold = lab.ok("proxmox_vm", check=True, **PROD, name="golden", template=True, state="stopped")
    result = lab.ok("proxmox_vm", **PROD, name="golden", template=True, state="stopped")
    assert result["action"] == foretold["action"] == "updated" and result["vm"]["template"]
    assert lab.vm(4000).conf["template"] == 1 and not lab.vm(4000).running


@pytest.mark.parametrize("check", [True, False])
def test_there_is_no_way_back(lab, check):
    lab.ok("proxmox_vm", **PROD, **golden())
    with lab.only_reads():
        lab.fails("proxmox_vm", "template", "clone it", check=check, **PROD, name="golden", template=False)
        for state in ("started", "restarted"):
            lab.fails("proxmox_vm", "never", "clone it", check=check, **PROD, name="golden", state=state)


def test_wishes_that_make_no_sense(lab):
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "never runs", **PROD, **golden(state="started"))
        lab.fails("proxmox_vm", "config.template", "use template", **PROD, **golden(config={"template": True}))
    assert seen == []


def test_killed_before_the_last_step(lab):
    lab.sim.faults({"method": "POST", "path_regex": "/template$", "status": 500, "message": "the run was killed"})
    lab.fails("proxmox_vm", "the run was killed", **PROD, **golden())
    result = lab.ok("proxmox_vm", **PROD, **golden())
    assert result["action"] == "updated" and lab.vm(4000).conf["template"] == 1


@pytest.mark.parametrize("after", [True, False])
def test_a_lost_answer(lab, after):
    lab.sim.faults({"method": "POST", "path_regex": "/template$", "status": 596, "times": 1, "after": after})
    assert lab.ok("proxmox_vm", **PROD, **golden())["vm"]["template"]


def test_a_clone_becomes_a_template(lab):
    lab.ok("proxmox_vm", **PROD, **golden())
    copy = machine("silver", image=None, clone={"source": "golden", "full": True}, state="present", template=True)
    assert lab.ok("proxmox_vm", **PROD, **copy)["vm"]["template"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **copy)["changed"]
