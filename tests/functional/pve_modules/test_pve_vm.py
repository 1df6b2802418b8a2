# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import ADMIN, KEY, machine

PROD = {"cluster": "prod", "vmid_start": 4000}


def writes(seen):
    return [(entry["method"], entry["path"].rsplit("/", 1)[-1]) for entry in seen if entry["method"] != "GET"]


def test_create_then_unchanged(lab):
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **machine())
    assert result["changed"] and result["action"] == "created"
    assert writes(seen) == [("POST", "qemu"), ("PUT", "config"), ("PUT", "resize"), ("POST", "start")]
    vm = result["vm"]
    assert (vm["vmid"], vm["status"], vm["address"]) == (4000, "running", "192.0.2.41")
    assert vm["tags"] == ["class.agent", "cluster.prod", "role.agent", "slipway", "state.installing", "vmid.4000"]
    assert vm["config"]["disks"]["scsi0"]["size"] == 10 and vm["config"]["cloud_init"]["ssh_keys"] == [KEY]
    assert result["diff"]["before"] == {} or "status" in result["diff"]["before"]

    with lab.watch() as seen:
        again = lab.ok("proxmox_vm", **PROD, **machine())
    assert not again["changed"] and again["action"] == "unchanged" and again["pending"] == []
    assert writes(seen) == [] and len(seen) == 3  # list, configuration, status
    assert again["vm"] == {**vm, "pool": "prod"}


def test_check_mode_predicts_and_does_not_write(lab):
    with lab.only_reads():
        result = lab.ok("proxmox_vm", check=True, **PROD, **machine())
    assert result["changed"] and result["action"] == "created" and result["vm"]["vmid"] == 4000
    lab.ok("proxmox_vm", **PROD, **machine())
    with lab.only_reads():
        result = lab.ok("proxmox_vm", check=True, **PROD, **machine(memory=4096, disk=20))
    assert result["action"] == "updated" and result["pending"] == ["memory"]
    assert result["diff"]["before"]["memory"] == "2048" and result["diff"]["after"]["memory"] == 4096
    assert "size=20G" in result["diff"]["after"]["scsi0"]
    with lab.only_reads():
        result = lab.ok("proxmox_vm", check=True, **PROD, name="prod-agent1", state="absent")
    assert result["action"] == "deleted"
    assert lab.vm(4000) is not None


def test_change_what_applies_at_once(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, name="prod-agent1", description="hello", onboot=True)
    assert result["action"] == "updated" and result["pending"] == []
    assert writes(seen) == [("PUT", "config")]
    assert result["diff"] == {"before": {}, "after": {"description": "hello", "onboot": 1}}
    assert not lab.ok("proxmox_vm", **PROD, name="prod-agent1", description="hello", onboot=True)["changed"]


def test_what_needs_a_restart_is_pending_until_it_is_allowed(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    result = lab.ok("proxmox_vm", **PROD, **machine(memory=4096))
    assert result["action"] == "updated" and result["pending"] == ["memory"]
    again = lab.ok("proxmox_vm", **PROD, **machine(memory=4096))
    assert not again["changed"] and again["pending"] == ["memory"]
    with lab.watch() as seen:
        done = lab.ok("proxmox_vm", **PROD, **machine(memory=4096, allow_restart=True))
    assert done["action"] == "restarted" and done["pending"] == [] and done["vm"]["status"] == "running"
    assert writes(seen) == [("POST", "shutdown"), ("POST", "start")]
    assert not lab.ok("proxmox_vm", **PROD, **machine(memory=4096, allow_restart=True))["changed"]


def test_a_stopped_vm_takes_changes_at_once(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    result = lab.ok("proxmox_vm", **PROD, **machine(state="present", cores=4))
    assert result["pending"] == [] and result["vm"]["config"]["cores"] == 4 and result["vm"]["status"] == "stopped"


def test_disks_grow_and_never_shrink(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    result = lab.ok("proxmox_vm", **PROD, **machine(disk=12))
    assert result["action"] == "updated" and result["vm"]["config"]["disks"]["scsi0"]["size"] == 12
    with lab.only_reads():
        lab.fails("proxmox_vm", "has 12 GiB, 11 GiB is wanted", "at least 12", **PROD, **machine(disk=11))


def test_an_image_larger_than_the_disk(lab):
    for check in (True, False):
        with lab.only_reads():
            lab.fails("proxmox_vm", "has 2 GiB, and disk scsi0", "least 2", check=check, **PROD, **machine(disk=1))


def test_the_nic_keeps_its_mac(lab):
    lab.ok("proxmox_vm", **PROD, **machine(nics=[{"bridge": "vmbr0"}]))
    mac = lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"][0]["macs"][0]
    result = lab.ok("proxmox_vm", **PROD, **machine(nics=[{"bridge": "vmbr1", "firewall": True}]))
    assert result["vm"]["macs"] == [mac] and result["vm"]["config"]["nics"][0]["bridge"] == "vmbr1"
    assert not lab.ok("proxmox_vm", **PROD, **machine(nics=[{"bridge": "vmbr1"}]))["changed"]


def test_cloud_init_acts_at_creation(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    other = {**machine()["cloud_init"], "user": "other"}
    with lab.only_reads():
        result = lab.ok("proxmox_vm", **PROD, **machine(cloud_init=other))
    assert not result["changed"] and result["pending"] == ["ciuser"]
    result = lab.ok("proxmox_vm", **PROD, **machine(cloud_init=other, cloud_init_update=True))
    assert result["action"] == "updated" and result["vm"]["config"]["cloud_init"]["user"] == "other"
    again = lab.ok("proxmox_vm", **PROD, **machine(cloud_init=other, cloud_init_update=True))
    assert not again["changed"]


def test_the_users_tags_and_the_state_stay(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    lab.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "joined"})
    result = lab.ok("proxmox_vm", **PROD, **machine(tags=["role.agent", "class.agent", "state.installing", "mine"]))
    assert "mine" in result["vm"]["tags"] and "state.joined" in result["vm"]["tags"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **machine())["changed"]


def test_stop_and_delete(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    result = lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")
    assert result["action"] == "stopped" and result["vm"]["status"] == "stopped"
    assert not lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")["changed"]
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="started")["action"] == "started"
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")
    assert result["action"] == "deleted" and lab.vm(4000) is None
    assert writes(seen) == [("POST", "shutdown"), ("DELETE", "4000")]
    delete = next(entry for entry in seen if entry["method"] == "DELETE")
    assert {key: str(value) for key, value in delete["params"].items()} == {
        "purge": "1",
    }
    again = lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")
    assert not again["changed"] and again["vm"] is None


def test_a_protected_vm_stays(lab):
    lab.ok("proxmox_vm", **PROD, **machine(config={"protection": 1}))
    with lab.only_reads():
        lab.fails("proxmox_vm", "protected", "protection", **PROD, name="prod-agent1", state="absent")


@pytest.fixture
def strangers(lab):
    """A VM of somebody else with our machine's name, and a clone of a machine of ours."""
    lab.ok("proxmox_vm", **PROD, **machine("prod-agent9", vmid=4009))
    conf = {"name": "prod-agent1", "memory": "512", "digest": None}
    sim_vm = lab.vm(4009)
    sim_vm.conf["tags"] = sim_vm.conf["tags"].replace("vmid.4009", "vmid.4008")
    sim_vm.conf["name"] = conf["name"]
    sim_vm.touch()
    return lab


def test_a_copy_is_never_touched(strangers):
    lab = strangers
    with lab.only_reads():
        lab.fails("proxmox_vm", "copy of VM 4008", **PROD, name="prod-agent1", vmid=4009, memory=4096)
        lab.fails("proxmox_vm", "copy of VM 4008", **PROD, name="prod-agent1", vmid=4009, state="absent")
        result = lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")
    assert not result["changed"] and "copy of VM 4008" in str(result["warnings"])
    listed = lab.ok("proxmox_vm_info", cluster="prod")
    assert listed["vms"] == [] and [vm["vmid"] for vm in listed["foreign"]] == [4009]


def test_another_cluster_is_not_touched(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    with lab.only_reads():
        lab.fails(
            "proxmox_vm", "not a machine of cluster test", cluster="test", name="prod-agent1", vmid=4000, state="absent"
        )
        assert not lab.ok("proxmox_vm", cluster="test", name="prod-agent1", state="absent")["changed"]


def test_an_explicit_vmid_that_is_taken_by_somebody_we_cannot_see(lab):
    lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine("x", vmid=4001, pool=None))
    result = lab.fails("proxmox_vm", "VMID 4001 is taken", "vmid_start", **PROD, **machine(vmid=4001))
    assert result["error"]["kind"] == "refused"
    # Without a number of its own it takes the next one.
    lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine("y", vmid=4000, pool=None))
    assert lab.ok("proxmox_vm", **PROD, **machine())["vm"]["vmid"] == 4002


def test_api_errors_carry_words_and_structure(lab):
    result = lab.fails("proxmox_vm", "Unable to create VM prod-agent1 (4000)", **PROD, **machine(cpu="nonsense"))
    assert result["error"]["status"] == 400 and "cpu" in result["error"]["errors"]
    result = lab.fails("proxmox_vm", "Unable to create VM prod-agent1 (4000)", **PROD, **machine(storage="nowhere"))
    assert "nowhere" in result["msg"] or "Permission" in result["msg"]
    lab.fails("proxmox_vm", "there is no PVE node pve9", "pve1, pve2, pve3", **PROD, **machine(node="pve9"))
    lab.fails("proxmox_vm", "pool", **PROD, **machine(pool="nopool"))
    result = lab.fails("proxmox_vm", "privilege", **PROD, **machine(pool=None))
    assert result["error"]["kind"] == "permission_denied"
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "name: 'Bad_Name'", **PROD, **machine("Bad_Name"))
    assert seen == []


def test_a_task_that_fails_shows_its_log(lab):
    lab.sim.faults({"method": "POST", "path_regex": "/status/start$", "task_error": "no bridge vmbr7", "times": 1})
    result = lab.fails(
        "proxmox_vm", "Unable to start VM prod-agent1 (4000) on pve1: no bridge vmbr7", **PROD, **machine()
    )
    assert result["error"]["kind"] == "task_failed" and result["error"]["upid"].startswith("UPID:pve1:")
    # The next run goes on from there.
    result = lab.ok("proxmox_vm", **PROD, **machine())
    assert result["action"] == "started" and result["vm"]["status"] == "running"


def test_killed_before_the_tags_were_set(lab):
    """On Proxmox VE 9.2 rights on a pool don't suffice to create a VM with tags, so they follow."""
    lab.ok("proxmox_vm", **PROD, **machine("prod-agent2"))
    lab.sim.faults({"method": "PUT", "path_regex": "/config$", "status": 500, "message": "killed", "times": 1})
    lab.fails("proxmox_vm", "killed", **PROD, **machine())
    assert "tags" not in lab.vm(4001).conf
    # Whoever lists the cluster's machines sees it, and so does destroy.
    found = {vm["name"]: vm for vm in lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"]}
    assert (found["prod-agent1"]["role"], found["prod-agent1"]["state"]) == ("agent", "installing")
    # Its first boot is still to come, and keeps what it was made with.
    made = lab.vm(4001).conf["ide2"]
    assert lab.ok("proxmox_vm", **PROD, **machine())["action"] == "updated"
    assert lab.vm(4001).conf["ide2"] == made
    assert "vmid.4001" in lab.vm(4001).conf["tags"] and "description" not in lab.vm(4001).conf
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **machine())["changed"]


def test_a_half_made_vm_is_taken_away(lab):
    lab.sim.faults({"method": "PUT", "path_regex": "/config$", "status": 500, "message": "killed", "times": 1})
    lab.fails("proxmox_vm", "killed", **PROD, **machine())
    assert lab.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "leaving"})["changed"]
    (found,) = lab.ok("proxmox_vm_info", cluster="prod")["vms"]
    assert (found["state"], found["owned"]) == ("leaving", True)
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["action"] == "deleted"
    assert not lab.sim.cluster.vms


def test_restricted_tags(lab):
    lab.sim.cluster.options["user-tag-access"] = "user-allow=existing"
    try:
        lab.fails("proxmox_vm", "Sys.Modify for modifying tag", "User Tag Access", **PROD, **machine())
    finally:
        del lab.sim.cluster.options["user-tag-access"]
