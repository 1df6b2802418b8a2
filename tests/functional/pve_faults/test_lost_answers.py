# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections that break under a write while somebody else acts: all is made once, and nothing of others is touched."""

from __future__ import annotations

import pytest

from tests.functional.pve_faults.cases import ours
from tests.functional.pve_modules.helpers import ADMIN, Lab, machine
from tests.functional.pve_modules.test_pve_vm_clone import make_source, wish
from tests.functional.pve_modules.test_pve_vm_template import golden
from tests.lab.pve.state import Vm, Volume

PROD = {"cluster": "prod", "vmid_start": 4000}
RECORD = {**PROD, "nodes": ["pve1"], "pool": "prod", "values": {"a": 1}}
# Whether the thief's VM can be seen: an administrator sees all, the token only its pool.
EYES = {"administrator": ADMIN, "token": {}}


def thief(vmid: int, node: str = "pve1", pool: str | None = None):
    """Somebody else makes a VM with this number, at the moment when the connection breaks."""

    def act(sim) -> None:
        sim.cluster.vms[vmid] = Vm(vmid, node, {"name": "theirs", "memory": "512", "smbios1": "uuid=1"})
        if pool:
            sim.cluster.pools[pool]["vms"].add(vmid)
            sim.cluster.users.pools_changed()

    return act


def vmids(lab: Lab) -> list[int]:
    return [vm.vmid for vm in ours(lab)]


def lose(lab: Lab, method: str, path: str, times: int = 1, **fault) -> None:
    lab.sim.faults(*({"method": method, "path_regex": path, "drop": True, **fault} for _time in range(times)))


@pytest.mark.parametrize("who", EYES)
@pytest.mark.parametrize("node", ["pve1", "pve3"])
@pytest.mark.parametrize("kind", ["image", "clone"])
def test_somebody_takes_the_vmid_of_a_lost_creation(lab: Lab, kind: str, node: str, who: str) -> None:
    make_source(lab)
    lose(lab, "POST", "/(qemu|clone)$", meanwhile=thief(4000, node))
    wanted = wish() if kind == "clone" else machine()
    made = lab.ok("proxmox_vm", **PROD, **EYES[who], **wanted)
    assert made["action"] == "created" and made["vm"]["vmid"] == 4001
    assert lab.vm(4000).conf["name"] == "theirs" and vmids(lab) == [3000, 4000, 4001]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EYES[who], **wanted)["changed"]


@pytest.mark.parametrize("who", EYES)
def test_a_vmid_that_was_asked_for_is_said_to_be_taken(lab: Lab, who: str) -> None:
    lose(lab, "POST", "/qemu$", meanwhile=thief(4000))
    lab.fails("proxmox_vm", "VMID 4000 is taken", "Choose another vmid", **PROD, **EYES[who], **machine(vmid=4000))
    assert vmids(lab) == [4000]


@pytest.mark.parametrize("who", EYES)
def test_somebody_takes_the_vmid_of_a_lost_record(lab: Lab, who: str) -> None:
    lose(lab, "POST", "/qemu$", meanwhile=thief(4000))
    assert lab.ok("cluster_record", **RECORD, **EYES[who])["vmid"] == 4001
    assert vmids(lab) == [4000, 4001]


@pytest.mark.parametrize("after", [False, True])
@pytest.mark.parametrize(
    ("path", "call"),
    [
        ("/qemu$", lambda lab: lab.ok("proxmox_vm", **PROD, **machine())),
        ("/clone$", lambda lab: lab.ok("proxmox_vm", **PROD, **wish())),
        ("/template$", lambda lab: lab.ok("proxmox_vm", **PROD, **golden())),
        ("/status/start$", lambda lab: lab.ok("proxmox_vm", **PROD, **machine())),
        ("/qemu$", lambda lab: lab.ok("cluster_record", **RECORD)),
    ],
    ids=["image", "clone", "template", "start", "record"],
)
def test_answers_that_are_lost_twice(lab: Lab, path: str, call, after: bool) -> None:
    make_source(lab)
    lose(lab, "POST", path, times=2, after=after)
    call(lab)
    assert len(vmids(lab)) == 2
    with lab.only_reads():
        assert not call(lab)["changed"]


@pytest.mark.parametrize("slow", [False, True])
@pytest.mark.parametrize("after", [False, True])
def test_a_disk_is_imported_once(lab: Lab, after: bool, slow: bool) -> None:
    """The task whose number got lost may still be at it when the VM is looked at again."""
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    disks = {"scsi1": {"image": "local:import/debian13.qcow2", "size": 5}}
    lose(lab, "POST", "/config$", times=2, after=after)
    lab.sim.set_speed(0.3 if slow else 0)
    try:
        lab.ok("proxmox_vm", **PROD, **machine(state="present", disks=disks))
    finally:
        lab.sim.set_speed(0)
    assert not [key for key in lab.vm(4000).conf if key.startswith("unused")]
    volumes = [volid for volid in lab.sim.cluster.storages["local-lvm"].on("pve1") if "disk" in volid]
    assert len(volumes) == 2


@pytest.mark.parametrize("who", EYES)
@pytest.mark.parametrize("node", ["pve1", "pve2"])
def test_somebody_takes_the_vmid_of_a_lost_deletion(lab: Lab, node: str, who: str) -> None:
    """Ours is gone, and the new one is none of our business."""
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    lose(lab, "DELETE", "/qemu/4000$", after=True, meanwhile=lambda sim: (settle(sim), thief(4000, node)(sim)))
    assert lab.ok("proxmox_vm", **PROD, **EYES[who], name="prod-agent1", state="absent")["action"] == "deleted"
    assert lab.vm(4000).conf["name"] == "theirs"


def settle(sim) -> None:
    for upid in list(sim.cluster.tasks.all):
        sim.cluster.tasks.wait(upid)


@pytest.mark.parametrize("after", [False, True])
@pytest.mark.parametrize("who", EYES)
@pytest.mark.parametrize(("method", "path"), [("PUT", "/config$"), ("DELETE", "/content/"), ("POST", "/upload$")])
def test_seeds_are_taken_away(lab: Lab, method: str, path: str, who: str, after: bool) -> None:
    """The token may not delete them, and overwrites them instead."""
    wanted = machine(cloud_init={**machine()["cloud_init"], "upgrade": None, "user_data": "#cloud-config\n"})
    lab.ok("proxmox_vm", **PROD, **wanted)
    lose(lab, method, path, times=2, after=after)
    result = lab.ok("proxmox_seed", cluster="prod", booted=True, **EYES[who])
    assert result["changed"] and "slipway-prod" not in str(lab.vm(4000).conf)
    with lab.only_reads():
        assert not lab.ok("proxmox_seed", cluster="prod", booted=True, **EYES[who])["changed"]


@pytest.mark.parametrize("after", [False, True])
def test_images_are_deleted(lab: Lab, after: bool) -> None:
    volumes = lab.sim.cluster.storages["local"].on("pve1")
    volid = "local:import/slipway-own-01234567.qcow2"
    volumes[volid] = Volume(volid, "import", "qcow2", 1 << 30)
    options = {"storage": "local", "nodes": ["pve1"], "name": "own", "state": "absent", **ADMIN}
    lose(lab, "DELETE", "/content/", times=2, after=after)
    assert lab.ok("proxmox_image", **options)["changed"] and volid not in volumes
    with lab.only_reads():
        assert not lab.ok("proxmox_image", **options)["changed"]


@pytest.mark.parametrize("after", [False, True])
def test_seeds_travel_once(lab: Lab, after: bool) -> None:
    wanted = machine(cloud_init={**machine()["cloud_init"], "upgrade": None, "user_data": "#cloud-config\n"})
    lose(lab, "POST", "/upload$", times=2, after=after)
    lab.ok("proxmox_vm", **PROD, **wanted)
    seeds = [volid for volid in lab.sim.cluster.storages["local"].on("pve1") if ":iso/" in volid]
    assert len(seeds) == 1 and seeds[0] in str(lab.vm(4000).conf)
