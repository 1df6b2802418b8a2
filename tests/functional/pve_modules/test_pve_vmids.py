# SPDX-License-Identifier: GPL-3.0-or-later
"""VMIDs of new VMs, among those of other people's VMs that the token can't see."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import ADMIN, machine
from tests.functional.pve_modules.test_pve_vm_clone import make_source, wish
from tests.lab.pve.state import Vm, Volume

PROD = {"cluster": "prod", "vmid_start": 4000}


def strangers(lab, *vmids: int, **conf) -> None:
    for vmid in vmids:
        lab.sim.cluster.vms[vmid] = Vm(vmid, "pve3", {"name": f"theirs{vmid}", "memory": "512", **conf})


def refused(seen):
    return [(entry["method"], entry["path"], entry["status"]) for entry in seen if entry["status"] >= 400]


def posts(seen):
    return [entry for entry in seen if entry["method"] == "POST" and entry["path"].endswith(("/qemu", "/clone"))]


@pytest.mark.parametrize(
    ("start", "vmids"), [(100, range(100, 305)), (100, range(100, 2100)), (4000, range(4000, 4205))]
)
def test_hundreds_of_strangers(lab, start, vmids):
    strangers(lab, *vmids)
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, cluster="prod", vmid_start=start, **machine())
    with lab.watch() as seen:
        made = lab.ok("proxmox_vm", cluster="prod", vmid_start=start, **machine())
    assert made["vm"]["vmid"] == foretold["vm"]["vmid"] == vmids[-1] + 1
    assert len(posts(seen)) == 1
    # nextid says by an error that a VMID is in use.
    assert all("/cluster/nextid" in path for _method, path, _status in refused(seen))
    assert len(seen) < (350 if start == 4000 else 30)


def test_many_machines_between_strangers(lab):
    strangers(lab, 4000, 4002, 4003, 4007)
    names = [f"prod-agent{number}" for number in range(1, 6)]
    with lab.watch() as seen:
        made = lab.ok("proxmox_vms", **PROD, vms=[machine(name, nics=[]) for name in names])
    assert [vm["vmid"] for vm in made["vms"]] == [4001, 4004, 4005, 4006, 4008]
    assert len(posts(seen)) == 5


def test_a_dead_node_is_told_as_that(lab):
    """Whose numbers are being looked for, it spoils nothing for the others."""
    strangers(lab, 4000)
    lab.sim.cluster.nodes["pve2"].online = False
    vms = [machine("a", nics=[]), machine("b", node="pve2"), machine("c", node="pve9")]
    results = lab.fails("proxmox_vms", "pve2 is offline", "there is no PVE node pve9", **PROD, vms=vms)["results"]
    assert [result["error"] is None for result in results] == [True, False, False]


def test_one_that_is_deleted_between_two_looks_is_made_anew(lab):
    def delete(sim):
        sim.cluster.vms.clear()
        sim.cluster.storages["local-lvm"].on("pve1").clear()

    for wanted in (machine(), machine(vmid=4000)):
        lab.ok("proxmox_vm", **PROD, **machine(state="present"))
        lab.sim.faults({"method": "GET", "path_regex": "/qemu/4000/pending$", "meanwhile": delete})
        assert lab.ok("proxmox_vm", **PROD, **wanted)["action"] == "created"
        lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")


def test_what_is_no_vmid(lab):
    results = lab.fails("proxmox_vms", "vmid", **PROD, vms=[machine("a", vmid=50), machine("b", nics=[])])["results"]
    assert [result["error"] is None for result in results] == [False, True]


def test_clones_and_the_record_go_round_them_too(lab):
    make_source(lab)
    strangers(lab, 4000, 4001)
    with lab.watch() as seen:
        assert lab.ok("proxmox_vm", **PROD, **wish())["vm"]["vmid"] == 4002
        record = {**PROD, "nodes": ["pve1"], "pool": "prod", "values": {"a": 1}}
        foretold = lab.ok("cluster_record", check=True, **record)
        assert lab.ok("cluster_record", **record)["vmid"] == foretold["vmid"] == 4003
    assert len(posts(seen)) == 2


def test_a_vmid_that_was_asked_for(lab):
    """What can't be had is said before anything is written, also in check mode."""
    strangers(lab, 4001)
    for check in (True, False):
        with lab.only_reads():
            lab.fails("proxmox_vm", "VMID 4001 is taken", "vmid_start", check=check, **PROD, **machine(vmid=4001))
    # A plan's number is no more than a wish.
    for check in (True, False):
        with lab.watch() as seen:
            made = lab.ok("proxmox_vm", check=check, **PROD, **machine(vmid=4001, vmid_movable=True))
        assert made["vm"]["vmid"] == 4002 and len(posts(seen)) == (not check)


def test_a_plans_vmid_that_somebody_else_has_in_plain_sight(lab):
    lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine("x", vmid=4001, state="present"))
    for check in (True, False):
        with lab.watch() as seen:
            made = lab.ok("proxmox_vm", check=check, **PROD, **machine(vmid=4001, vmid_movable=True))
        assert made["vm"]["vmid"] == 4002 and len(posts(seen)) == (not check)


def test_the_range_of_the_datacenter(lab):
    """nextid keeps to the range that administrators chose; vmid_start says something else."""
    lab.sim.cluster.options["next-id"] = "lower=5000,upper=6000"
    strangers(lab, 4000, 4001)
    assert lab.ok("proxmox_vm", **PROD, **machine())["vm"]["vmid"] == 4002
    strangers(lab, 5000)
    assert lab.ok("proxmox_vm", cluster="prod", vmid_start=5000, **machine("b"))["vm"]["vmid"] == 5001


@pytest.mark.parametrize("who", [{}, ADMIN], ids=["token", "administrator"])
def test_what_a_dead_node_leaves_of_a_creation(lab, who):
    lab.sim.faults({"method": "POST", "path_regex": "/qemu$", "task_killed": "during", "times": 1})
    lab.fails("proxmox_vm", "the task was stopped", "run again", **PROD, **who, **machine())
    advice = "qm unlock 4000 && qm destroy 4000 --purge --destroy-unreferenced-disks 1"
    for check in (True, False):
        with lab.only_reads():
            lab.fails("proxmox_vm", advice, "pve1", check=check, **PROD, **who, **machine(vmid=4000))
    # Whoever doesn't insist on the number gets the machine, and hears of what is left.
    for wanted in (machine(), machine("b", vmid=4000, vmid_movable=True)):
        result = lab.ok("proxmox_vm", **PROD, **who, **wanted)
        assert result["vm"]["vmid"] in (4001, 4002) and advice in str(result["warnings"])
    with lab.only_reads():
        assert lab.ok("proxmox_vm", **PROD, **who, **machine())["warnings"] == []


@pytest.mark.parametrize("storage", ["local-lvm", "local"])
def test_a_disk_that_an_earlier_vm_has_left(lab, storage):
    """https://github.com/Telmate/terraform-provider-proxmox/issues/781"""
    name = "vm-4000-cloudinit"
    volid = f"{storage}:{name}" if storage == "local-lvm" else f"{storage}:4000/{name}.qcow2"
    place = lab.sim.cluster.storages[storage]
    place.content = (*place.content, "images")
    place.on("pve1")[volid] = Volume(volid, "images", "raw", 4194304, 4000)
    lab.fails("proxmox_vm", name, "choose another vmid", **PROD, **machine(vmid=4000, storage=storage))
    result = lab.ok("proxmox_vm", **PROD, **machine(storage=storage))
    assert result["vm"]["vmid"] == 4001 and name in str(result["warnings"])
    assert volid in place.on("pve1")


def test_a_vm_without_a_pool(lab):
    """The server doesn't say on which path something lacks."""
    for check in (True, False):
        with lab.watch() as seen:
            lab.fails("proxmox_vm", "Name the pool", "VM.Allocate", check=check, **PROD, **machine(pool=None))
        assert len(posts(seen)) == (not check)
    make_source(lab)
    for check in (True, False):
        lab.fails("proxmox_vm", "Name the pool", check=check, **PROD, **wish(pool=None))
    lab.fails("cluster_record", "Name the pool", **PROD, nodes=["pve1"], values={"a": 1})
    assert sorted(lab.sim.cluster.vms) == [3000]
