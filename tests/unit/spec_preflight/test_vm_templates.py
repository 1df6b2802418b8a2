# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates as images, and what differs by PVE node: playbooks against the simulated Proxmox, with the least token."""

from __future__ import annotations

from copy import deepcopy

import pytest

from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Vm, Volume
from tests.play import run_play
from tests.unit.spec_check.example import changed
from tests.unit.spec_preflight.test_preflight import SECRET, TOP, failures, recap


@pytest.fixture
def proxmox():
    with Simulator(scenario="lab", pve="9.2") as simulator:
        yield simulator


@pytest.fixture
def provision(tmp_path, proxmox):
    api = {"api_host": proxmox.host, "api_port": proxmox.port, "ca_path": proxmox.ca_path}
    api |= {"api_user": "slipway@pve", "api_token_id": "ci", "api_token_secret": SECRET}

    def play(images, *arguments, **classes):
        """The first class is that of the server; each class has the image of its name."""
        made = {
            name: {"role": "agent" if i else "server", "count": 1, "ip_offset": 11 + 10 * i, "image": name, **each}
            for i, (name, each) in enumerate(classes.items())
        }
        spec = changed(classes=made, images=images, hosts={}, endpoint={"mode": "none"}, release_check=False)
        spec |= {"slipway_proxmox_api": api, "slipway_report_file": str(tmp_path / "report.json")}
        playbook = TOP / "playbooks/provision.yml"
        return run_play(tmp_path, playbook, *arguments, env={"HOME": str(tmp_path)}, timeout=300, **spec)

    return play


def add_template(proxmox, vmid, name, node, storage="local-lvm", slot="scsi0", pool=True, **conf):
    cluster = proxmox.cluster
    drives = {slot: (10 << 30, "size=10G")}
    if conf.get("bios") == "ovmf":
        drives["efidisk0"] = (4 << 20, "efitype=4m,size=4M")
    for number, (key, (size, options)) in enumerate(drives.items()):
        file = f"base-{vmid}-disk-{number}"
        volume = f"{storage}:{vmid}/{file}.raw" if storage == "shared" else f"{storage}:{file}"
        cluster.storages[storage].on(node)[volume] = Volume(volume, "images", "raw", size, vmid=vmid, base=str(vmid))
        conf[key] = f"{volume},{options}"
    cluster.vms[vmid] = Vm(vmid, node, {"name": name, "template": 1, "boot": f"order={slot}", **conf})
    if pool:
        cluster.pools["prod"]["vms"].add(vmid)
        cluster.users.pools_changed()


def find_vm(proxmox, name):
    return next(vm for vm in proxmox.cluster.vms.values() if vm.conf.get("name") == name)


def find_origin(proxmox, name, slot="scsi0"):
    """(PVE node, storage, VMID of the template) of a machine whose disk is a whole copy."""
    vm = find_vm(proxmox, name)
    volume = vm.conf[slot].partition(",")[0]
    found = proxmox.cluster.storages[volume.partition(":")[0]].on(vm.node)[volume]
    assert found.parent is None and found.size == 32 << 30
    return vm.node, volume.partition(":")[0], int(found.base)


def assert_ended_well(result):
    assert result.returncode == 0, result.stdout + result.stderr


def test_machines_are_made_of_templates_and_need_them_no_more(provision, proxmox):
    card = "virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=99"
    uefi = {"bios": "ovmf", "machine": "q35", "sockets": 2, "net0": card, "tags": "packer"}
    add_template(proxmox, 9000, "uefi", "pve3", "shared", "virtio0", ide0="none,media=cdrom", **uefi)
    add_template(proxmox, 9001, "golden", "pve1")
    add_template(proxmox, 9002, "golden", "pve2")
    add_template(proxmox, 9003, "golden", "pve2", template=0)
    templates = {vmid: deepcopy(vm.conf) for vmid, vm in proxmox.cluster.vms.items()}
    images = {
        "one": {"template": 9000},
        "named": {"template": "golden", "user_data": "#cloud-config\n"},
        "mapped": {"template": {"pve2": 9002}},
    }
    by_node = {"storage": {"pve1": "local-lvm", "pve2": "shared"}, "bridge": {"pve1": "vmbr0", "pve2": "vmbr1"}}
    classes = {"one": {"storage": "shared"}, "named": {"count": 2, **by_node}, "mapped": {"nodes": ["pve2"]}}

    assert_ended_well(provision(images, "--check", **classes))
    assert set(proxmox.cluster.vms) == set(templates)
    assert_ended_well(provision(images, **classes))
    assert find_origin(proxmox, "prod-one1", "virtio0") == ("pve1", "shared", 9000)
    assert find_origin(proxmox, "prod-named1") == ("pve1", "local-lvm", 9001)
    assert find_origin(proxmox, "prod-named2") == ("pve2", "shared", 9002)
    assert find_origin(proxmox, "prod-mapped1") == ("pve2", "local-lvm", 9002)
    assert "bridge=vmbr0" in find_vm(proxmox, "prod-named1").conf["net0"]
    assert "bridge=vmbr1" in find_vm(proxmox, "prod-named2").conf["net0"]
    assert any("iso/slipway-prod-prod-named1" in str(each) for each in find_vm(proxmox, "prod-named1").conf.values())
    one = find_vm(proxmox, "prod-one1")
    assert one.running and one.conf["bios"] == "ovmf" and f"vm-{one.vmid}-disk" in one.conf["efidisk0"]
    assert one.conf["boot"].startswith("order=virtio0") and "scsi0" not in one.conf
    assert (int(one.conf["sockets"]), one.conf["cpu"]) == (1, "x86-64-v2-AES") and "tag=" not in one.conf["net0"]
    assert {"cluster.prod", "class.one", f"vmid.{one.vmid}"} <= set(one.conf["tags"].split(";"))
    assert {vmid: proxmox.cluster.vms[vmid].conf for vmid in templates} == templates

    for vmid in templates:
        del proxmox.cluster.vms[vmid]
    # One moves to a PVE node with another bridge and storage, one to a PVE node that no map names.
    for name, node in (("prod-named2", "pve1"), ("prod-mapped1", "pve3"), ("prod-named1", "pve3")):
        find_vm(proxmox, name).node = node
    before = {vmid: deepcopy(vm.conf) for vmid, vm in proxmox.cluster.vms.items() if not vm.conf.get("template")}
    result = provision(images, **classes)
    assert_ended_well(result)
    assert {vmid: proxmox.cluster.vms[vmid].conf for vmid in before} == before
    assert recap(result)["changed"] == 0


@pytest.mark.parametrize("left", ["without tags", "without settings"])
def test_a_clone_that_was_left_unfinished_is_completed(provision, proxmox, left):
    cdrom = {"ide2": "none,media=cdrom", "sata0": "none,media=cdrom"}
    add_template(proxmox, 9000, "golden", "pve1", slot="ide0", **cdrom)
    images = {"golden": {"template": 9000, "user_data": "#cloud-config\n"}}
    step = "config" if left == "without tags" else "resize"
    proxmox.faults({"method": "PUT", "path_regex": f".*/qemu/4001/{step}", "status": 500, "times": -1})
    assert provision(images, golden={}).returncode != 0
    proxmox.faults()
    assert_ended_well(provision(images, golden={}))
    assert set(proxmox.cluster.vms) == {4000, 4001, 9000}
    assert find_origin(proxmox, "prod-golden1", "ide0") == ("pve1", "local-lvm", 9000)
    conf = proxmox.cluster.vms[4001].conf
    assert "192.0.2.11/24" in conf["ipconfig0"] and "bridge=vmbr0" in conf["net0"]
    assert any("iso/slipway-prod-prod-golden1" in str(each) for each in conf.values())


def test_all_that_is_wrong_is_told_at_once(provision, proxmox):
    add_template(proxmox, 9000, "hidden", "pve1", pool=False)
    add_template(proxmox, 9001, "plain", "pve1", template=0)
    add_template(proxmox, 9002, "twin", "pve1")
    add_template(proxmox, 9003, "twin", "pve1")
    add_template(proxmox, 9004, "far", "pve2")
    add_template(proxmox, 9005, "common", "pve2", "shared")
    add_template(proxmox, 9006, "good", "pve1")
    add_template(proxmox, 9007, "odd", "pve1", slot="scsi3")
    add_template(proxmox, 9008, "wired", "pve1", net0="virtio=BC:24:11:00:00:01,bridge=vmbr7")
    images = {name: {"template": name} for name in ("plain", "twin", "far", "common", "good", "odd", "wired")}
    images |= {"hidden": {"template": 9000}, "gap": {"template": {"pve2": 9004, "pve9": 9004}}}
    images["both"] = {"template": 9006, "preset": "debian13"}
    classes = {name: {} for name in images}
    classes["good"] = {"disk": 8, "storage": {"pve2": "local-lvm"}, "bridge": {"pve2": "vmbr0", "pev1": "vmbr0"}}
    classes["odd"] = {"storage": {"pve1": "no such"}}
    text = failures(provision(images, **classes))
    for wanted in (
        "slipway_images.hidden.template: there is no template 9000 for PVE node pve1, or the token may not see it",
        "slipway_images.plain.template: VM 9001 is no template",
        "slipway_images.twin.template: several templates are called twin, and none is the one of PVE node pve1: 9002",
        "slipway_images.far.template: template 9004 of pve2 can't be copied to PVE node pve1: storage local-lvm is",
        "slipway_images.common.template: template 9005 of pve2 can't be copied to PVE node pve1: storage local-lvm is",
        "slipway_images.odd.template: template 9007 has no disk",
        "slipway_images.wired.template: template 9008 has a card on bridge vmbr7",
        "slipway_images.gap.template: it names nothing for PVE node pve1",
        "slipway_images.gap.template.pve9: there is no PVE node pve9",
        "slipway_images.both.template: preset and template are all sources",
        "slipway_classes.good.disk: 8 GiB are less than the 10 GiB of template 9006",
        "slipway_classes.good.storage: it names nothing for PVE node pve1",
        "slipway_classes.good.bridge: it names nothing for PVE node pve1",
        "slipway_classes.good.bridge.pev1: there is no PVE node pev1",
        "slipway_classes.odd.storage.pve1: ",
    ):
        assert wanted in text
    assert "None" not in text
    assert all(vmid >= 9000 for vmid in proxmox.cluster.vms)
