# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines made as copies of others."""

from __future__ import annotations

import threading

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import tasks
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import changes
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import desired as w

from tests.functional.pve_modules.helpers import ADMIN, KEY, machine

PROD = {"cluster": "prod", "vmid_start": 4000}
NOTES = "golden image\nsecond line"


def writes(seen):
    return [(entry["method"], entry["path"].rsplit("/", 1)[-1]) for entry in seen if entry["method"] != "GET"]


def client(lab, **credentials):
    return Client(Connection.from_options({**lab.connection(), **credentials}))


def make_source(lab, vmid=3000, node="pve1", storage="local-lvm", template=True, name="golden", **more):
    """A VM of somebody else in our pool, so that our token may clone it."""
    admin = client(lab, **ADMIN)
    params = {
        "vmid": vmid,
        "name": name,
        "pool": "prod",
        "scsi0": f"{storage}:0,import-from=local:import/debian13.qcow2",
        "ide2": f"{storage}:cloudinit",
        "net0": "virtio=BC:24:11:00:30:00,bridge=vmbr0,firewall=1",
        "memory": 512,
        "agent": "1",
        "serial0": "socket",
        "ciuser": "old",
        "description": NOTES,
        "tags": "golden;role.agent;state.joined",
        **more,
    }
    tasks.run(admin, "POST", f"/nodes/{node}/qemu", params, action="make the source", timeout=20)
    if template:
        tasks.run(admin, "POST", f"/nodes/{node}/qemu/{vmid}/template", None, action="make it a template", timeout=20)


def wish(**changes):
    """As a machine, but cloned."""
    return machine(**{"image": None, "clone": {"source": "golden", "full": True}, **changes})


def test_everything_in_one_call(lab):
    make_source(lab)
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **wish())
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **wish())
    assert (
        result["action"] == foretold["action"] == "created" and result["vm"]["vmid"] == foretold["vm"]["vmid"] == 4000
    )
    assert writes(seen) == [
        ("POST", "clone"),
        ("PUT", "config"),
        ("PUT", "resize"),
        ("PUT", "config"),
        ("PUT", "cloudinit"),
        ("POST", "start"),
    ]
    view = result["vm"]["config"]
    assert (view["cores"], view["memory"], view["disks"]["scsi0"]["size"]) == (2, 2048, 10)
    assert view["cloud_init"]["user"] == "admin" and view["cloud_init"]["ssh_keys"] == [KEY]
    assert view["description"] == NOTES and result["vm"]["macs"] == ["bc:24:11:00:00:41"]
    assert view["nics"][0]["firewall"] and view["agent"] and result["vm"]["status"] == "running"
    assert result["vm"]["tags"] == [
        "class.agent",
        "cluster.prod",
        "golden",
        "role.agent",
        "slipway",
        "state.installing",
        "vmid.4000",
    ]
    for key in ("memory", "cores", "description", "tags", "ciuser"):
        assert foretold["diff"]["after"][key] == result["diff"]["after"][key] or str(
            foretold["diff"]["after"][key]
        ) == str(result["diff"]["after"][key])
    with lab.only_reads():
        again = lab.ok("proxmox_vm", **PROD, **wish())
    assert not again["changed"] and again["pending"] == []
    assert lab.ok("proxmox_vm", **PROD, **wish(cores=4, state="stopped"))["changed"]
    assert lab.ok("proxmox_vm", **PROD, **wish(state="absent"))["action"] == "deleted"
    assert sorted(lab.sim.cluster.vms) == [3000]


def test_a_name_that_exists_is_not_cloned_again(lab):
    make_source(lab)
    lab.ok("proxmox_vm", **PROD, **wish())
    with lab.only_reads():
        lab.ok("proxmox_vm", **PROD, **wish(clone={"source": "no-longer-there"}))
    assert len(lab.sim.cluster.vms) == 2


def test_a_linked_clone_is_what_a_template_gives(lab):
    make_source(lab)
    lab.ok("proxmox_vm", **PROD, **wish(clone={"source": "3000"}))
    volumes = lab.sim.cluster.storages["local-lvm"].on("pve1")
    assert [volume.parent for volume in volumes.values() if volume.vmid == 4000 and "disk" in volume.volid][0]
    lab.fails("proxmox_vm", "full: true", **PROD, **wish(name="prod-agent2", clone={"source": "3000", "format": "raw"}))
    lab.ok(
        "proxmox_vm", **PROD, **wish(name="prod-agent3", clone={"source": "3000", "full": True, "storage": "shared"})
    )
    conf = next(vm.conf for vm in lab.sim.cluster.vms.values() if vm.conf["name"] == "prod-agent3")
    assert conf["scsi0"].startswith("shared:")


def test_a_vm_that_is_no_template(lab):
    make_source(lab, template=False)
    with lab.only_reads():
        lab.fails("proxmox_vm", "no template", "linked", **PROD, **wish(clone={"source": "golden", "full": False}))
    lab.ok("proxmox_vm", **PROD, **wish(clone={"source": "golden"}))


def test_a_snapshot_is_cloned(lab):
    make_source(
        lab, template=False, storage="shared", scsi0="shared:0,import-from=local:import/debian13.qcow2,format=qcow2"
    )
    admin = client(lab, **ADMIN)
    path = "/nodes/pve1/qemu/3000"
    tasks.run(admin, "POST", f"{path}/snapshot", {"snapname": "clean"}, action="snapshot", timeout=20)
    admin.put(f"{path}/config", {"vga": "qxl"})
    result = lab.ok("proxmox_vm", **PROD, **wish(clone={"source": "golden", "snapshot": "clean", "full": True}))
    assert result["vm"]["config"]["vga"] is None
    lab.fails("proxmox_vm", "dirty", **PROD, **wish(name="x", clone={"source": "golden", "snapshot": "dirty"}))


def test_another_node(lab):
    make_source(lab, storage="shared", scsi0="shared:0,import-from=local:import/debian13.qcow2,format=qcow2")
    result = lab.ok("proxmox_vm", **PROD, **wish(node="pve2", storage="shared"))
    assert result["vm"]["node"] == "pve2" and lab.vm(4000).node == "pve2"
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish(node="pve2", storage="shared"))["changed"]


def test_without_a_node_it_stays_beside_its_source(lab):
    make_source(lab, node="pve3")
    assert lab.ok("proxmox_vm", **PROD, **wish(node=None))["vm"]["node"] == "pve3"


def test_local_disks_do_not_leave_their_node(lab):
    make_source(lab)
    lab.fails("proxmox_vm", "local storage", "of the same name on node pve2", **PROD, **wish(node="pve2"))
    make_source(lab, vmid=3001, node="pve2")
    assert lab.ok("proxmox_vm", **PROD, **wish(node="pve2"))["vm"]["node"] == "pve2"
    # By name there are two now, and none on the third node; by number there is no doubt.
    lab.fails("proxmox_vm", "3000 on pve1, 3001 on pve2", **PROD, **wish(name="a", node="pve3"))
    lab.fails("proxmox_vm", "no such VM", **PROD, **wish(name="a", clone={"source": "copper"}))
    lab.ok("proxmox_vm", **PROD, **wish(name="a", node=None, clone={"source": "3001"}))


def test_check_mode_knows_that_local_disks_stay(lab):
    make_source(lab)
    with lab.only_reads():
        result = lab.fails("proxmox_vm", "scsi0", "local storage", check=True, **PROD, **wish(node="pve2"))
        assert result["error"]["kind"] == "refused"
        lab.fails("proxmox_vm", "local storage", **PROD, **wish(node="pve2"))


def test_what_does_not_fit_the_source_is_said_before_it_is_cloned(lab):
    """Its boot disk is not where the short option `disk` looks for it."""
    make_source(lab, scsi0=None, virtio0="local-lvm:0,import-from=local:import/debian13.qcow2")
    for check in (True, False):
        with lab.only_reads():
            lab.fails("proxmox_vm", "no disk scsi0", "disks", check=check, **PROD, **wish(disk=20))
            smaller = wish(disk=None, disks={"virtio0": {"size": 1}})
            lab.fails("proxmox_vm", "only grow", check=check, **PROD, **smaller)
    assert sorted(lab.sim.cluster.vms) == [3000]
    lab.ok("proxmox_vm", **PROD, **wish(disk=None, disks={"virtio0": {"size": 20}}))


def test_what_waits_for_a_start_of_the_source_is_not_cloned(lab):
    make_source(lab, template=False)
    admin = client(lab, **ADMIN)
    tasks.run(admin, "POST", "/nodes/pve1/qemu/3000/status/start", None, action="start", timeout=20)
    tasks.run(admin, "POST", "/nodes/pve1/qemu/3000/config", {"sata1": "local-lvm:3"}, action="change", timeout=20)
    assert "sata1" in lab.vm(3000).pending
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **wish())
    assert "sata1" not in foretold["diff"]["after"]
    assert "sata1" not in lab.ok("proxmox_vm", **PROD, **wish())["vm"]["config"]["disks"]


def test_the_tags_are_exact_when_that_is_said(lab):
    make_source(lab)
    result = lab.ok("proxmox_vm", **PROD, **wish(tags_exact=True, declared=True))
    assert "golden" not in result["vm"]["tags"] and "declared" in result["vm"]["tags"]


def test_a_template_without_cloud_init(lab):
    make_source(lab, ide2=None)
    lab.ok("proxmox_vm", **PROD, **wish())
    assert "cloudinit" in lab.vm(4000).conf["ide2"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish())["changed"]


def test_a_copy_of_a_machine_of_ours_becomes_one_of_its_own(lab):
    lab.ok("proxmox_vm", **PROD, **machine("prod-agent1", vmid=4000, state="present"))
    two = machine("prod-agent2", image=None, clone={"source": "prod-agent1"}, nics=[{"bridge": "vmbr0"}])
    tags = lab.ok("proxmox_vm", **PROD, **two)["vm"]["tags"]
    assert "vmid.4001" in tags and "vmid.4000" not in tags
    assert {vm["name"] for vm in lab.ok("proxmox_vm_info", cluster="prod")["vms"]} == {"prod-agent1", "prod-agent2"}


# -- killed, lost, taken


def half_made(lab, name="prod-agent1", vmid=4000, **more):
    """What a run leaves that is killed right after its clone."""
    wanted = w.wanted_from(wish(name=name))
    source = {"vmid": 3000, "node": "pve1", "template": True, "tags": []}
    params = changes.clone_params(wanted, "prod", vmid, source, NOTES)
    tasks.run(client(lab), "POST", "/nodes/pve1/qemu/3000/clone", {**params, **more}, action="clone", timeout=20)


@pytest.mark.parametrize("vmid", [None, 4000])
def test_a_run_that_was_killed_is_continued(lab, vmid):
    make_source(lab)
    half_made(lab)
    (found,) = lab.ok("proxmox_vm_info", cluster="prod")["vms"]
    assert (found["name"], found["vmid"]) == ("prod-agent1", 4000)
    with lab.only_reads():
        assert lab.ok("proxmox_vm", check=True, **PROD, **wish(vmid=vmid))["action"] == "updated"
    result = lab.ok("proxmox_vm", **PROD, **wish(vmid=vmid))
    assert result["vm"]["vmid"] == 4000 and result["vm"]["status"] == "running" and len(lab.sim.cluster.vms) == 2
    view = result["vm"]["config"]
    # What acts at the first boot only is still written: it has not booted.
    assert view["cloud_init"]["user"] == "admin" and view["description"] == NOTES and view["cores"] == 2
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish(vmid=vmid))["changed"]


@pytest.mark.parametrize(
    ("method", "path", "skip"),
    [("PUT", "/config$", 0), ("PUT", "/config$", 1), ("PUT", "/resize$", 0), ("POST", "/status/start$", 0)],
    ids=["tags", "configuration", "resize", "start"],
)
def test_killed_at_any_write(lab, method, path, skip):
    make_source(lab)
    fault = {"method": method, "path_regex": path, "status": 500, "message": "the run was killed", "times": 1}
    passed = {"method": method, "path_regex": path, "delay": 0.0, "times": skip}
    lab.sim.faults(*([passed] if skip else []), fault)
    lab.fails("proxmox_vm", "the run was killed", **PROD, **wish())
    result = lab.ok("proxmox_vm", **PROD, **wish())
    assert result["vm"]["config"]["cloud_init"]["user"] == "admin" and result["vm"]["status"] == "running"
    assert result["vm"]["config"]["description"] == NOTES
    assert len(lab.sim.cluster.vms) == 2


def test_a_half_made_clone_can_be_deleted(lab):
    make_source(lab)
    half_made(lab)
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["action"] == "deleted"
    assert sorted(lab.sim.cluster.vms) == [3000]


def test_a_copy_of_a_half_made_clone_is_not_ours(lab):
    make_source(lab)
    half_made(lab)
    vm = lab.vm(4000)
    lab.sim.cluster.vms[4009] = lab.sim.cluster.vms.pop(4000)
    vm.vmid = 4009
    lab.sim.cluster.pools["prod"]["vms"].add(4009)
    lab.sim.cluster.users.pools_changed()
    vm.touch()
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["changed"]
    assert lab.ok("proxmox_vm", **PROD, **wish(vmid=4001))["action"] == "created"
    assert lab.vm(4009).conf["description"].startswith("slipway: unfinished clone 4000: ")


def test_a_clone_that_is_still_being_made_is_awaited(lab):
    """The killed run's task goes on; its VM has neither name nor tags until it ends."""
    make_source(lab)
    lab.sim.set_speed(0.3)
    try:
        wanted = w.wanted_from(wish())
        source = {"vmid": 3000, "node": "pve1", "template": True, "tags": []}
        client(lab).post("/nodes/pve1/qemu/3000/clone", changes.clone_params(wanted, "prod", 4000, source, NOTES))
        result = lab.ok("proxmox_vm", **PROD, **wish())
    finally:
        lab.sim.set_speed(0.0)
    assert result["vm"]["vmid"] == 4000 and sorted(lab.sim.cluster.vms) == [3000, 4000]


@pytest.mark.parametrize("after", [True, False])
@pytest.mark.parametrize("node", ["pve1", "pve2"])
def test_a_lost_answer(lab, after, node):
    make_source(lab, storage="shared", scsi0="shared:0,import-from=local:import/debian13.qcow2,format=qcow2")
    lab.sim.faults({"method": "POST", "path_regex": "/clone$", "status": 596, "times": 1, "after": after})
    result = lab.ok("proxmox_vm", **PROD, **wish(node=node, storage="shared"))
    assert result["vm"]["vmid"] == 4000 and result["vm"]["node"] == node and sorted(lab.sim.cluster.vms) == [3000, 4000]


def test_locks_are_waited_out_and_failures_said(lab):
    make_source(lab)
    lab.sim.faults({"method": "POST", "path_regex": "/clone$", "lock_timeout": True, "times": 2})
    lab.ok("proxmox_vm", **PROD, **wish())
    lab.sim.faults({"method": "POST", "path_regex": "/clone$", "task_error": "disk full", "times": 1})
    lab.fails("proxmox_vm", "Unable to create VM a (4001): clone failed: disk full", **PROD, **wish(name="a"))
    lab.vm(3000).conf["lock"] = "backup"
    lab.vm(3000).touch()
    result = lab.fails("proxmox_vm", "VM is locked (backup)", **PROD, **wish(name="a"))
    assert result["error"]["kind"] == "locked"


def test_a_clone_that_takes_too_long(lab):
    make_source(lab)
    lab.sim.set_speed(3)
    try:
        result = lab.fails("proxmox_vm", "still running after 1 s", **PROD, **wish(), wait_timeout=1)
    finally:
        lab.sim.set_speed(0.0)
    assert result["error"]["kind"] == "task_timeout"


def test_many_clones_at_once(lab):
    make_source(lab)
    vms = [
        machine(
            f"prod-agent{number}",
            image=None,
            clone={"source": "golden"},
            nics=[{"bridge": "vmbr0", "mac": f"bc:24:11:00:01:{number:02x}"}],
        )
        for number in range(1, 9)
    ]
    result = lab.ok("proxmox_vms", **PROD, vms=vms)
    assert [vm["vmid"] for vm in result["vms"]] == list(range(4000, 4008))
    with lab.only_reads():
        assert not lab.ok("proxmox_vms", **PROD, vms=vms)["changed"]


def test_two_callers_race_for_numbers(lab):
    make_source(lab)
    found = {}

    def caller(cluster):
        vms = [machine(f"{cluster}-a{number}", image=None, clone={"source": "golden"}) for number in range(4)]
        found[cluster] = run(cluster, vms)

    def run(cluster, vms):
        from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm.reconcile import Engine

        return Engine(client(lab), cluster, vmid_start=4000).run([w.wanted_from(vm) for vm in vms])

    threads = [threading.Thread(target=caller, args=(cluster,)) for cluster in ("prod", "test")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    outcomes = found["prod"] + found["test"]
    assert [outcome.error for outcome in outcomes] == [None] * 8
    assert sorted(outcome.vmid for outcome in outcomes) == list(range(4000, 4008))
    for outcome in outcomes:
        assert lab.vm(outcome.vmid).conf["name"] == outcome.name
