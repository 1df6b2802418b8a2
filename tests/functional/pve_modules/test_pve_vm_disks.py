# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks, CDs, EFI disk and TPM."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import machine
from tests.lab.pve.state import Volume

PROD = {"cluster": "prod", "vmid_start": 4000}
EMPTY = {"name": "prod-agent1", "node": "pve1", "pool": "prod", "storage": "local-lvm"}
ISO = "local:iso/installer.iso"


def writes(seen):
    return [(entry["method"], entry["path"].rsplit("/", 1)[-1]) for entry in seen if entry["method"] != "GET"]


def props(lab, slot):
    """The options of a disk as the server keeps them, without its volume and size."""
    found = dict(part.partition("=")[::2] for part in lab.vm(4000).conf[slot].split(",")[1:])
    found.pop("size")
    return found


def volumes(lab, storage="local-lvm", node="pve1"):
    return sorted(volid for volid, volume in lab.sim.cluster.storages[storage].on(node).items() if volume.vmid == 4000)


@pytest.fixture
def iso(lab):
    for name in (ISO, "local:iso/other.iso"):
        lab.sim.cluster.storages["local"].on("pve1")[name] = Volume(name, "iso", "iso", 1 << 20, None)
    return lab


@pytest.mark.parametrize("said", ["32", "32G", "32GiB", "32768M", "0.03125T", 32])
def test_sizes_are_compared_as_sizes(lab, said):
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi0": {"size": 32}, "virtio1": {"size": "32G"}})
    with lab.only_reads():
        same = {"scsi0": {"size": said}, "virtio1": {"size": said}}
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks=same)["changed"]
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disk=said)["changed"]


def test_what_a_storage_rounds_up_is_no_shrinking(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi0": {"size": "1G"}})
    vm = lab.vm(4000)
    vm.conf["scsi0"] = vm.conf["scsi0"].replace("size=1G", "size=1026M")
    vm.touch()
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi0": {"size": "1G"}})["changed"]


def test_many_disks_in_one_call(lab):
    disks = {
        "scsi0": {"size": 8, "iothread": True, "ssd": True},
        "scsi1": {"size": "512M", "discard": False, "cache": "writeback", "backup": False},
        "virtio3": {"size": 1, "aio": "threads", "iothread": True, "replicate": False},
        "sata2": {"size": 2, "storage": "shared", "format": "qcow2", "ssd": True},
    }
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **EMPTY, disks=disks)
    assert writes(seen) == [("POST", "qemu"), ("PUT", "config")]
    assert props(lab, "scsi0") == {"discard": "on", "iothread": "1", "ssd": "1"}
    assert props(lab, "scsi1") == {"discard": "ignore", "cache": "writeback", "backup": "0"} or props(lab, "scsi1") == {
        "cache": "writeback",
        "backup": "0",
    }
    assert props(lab, "virtio3") == {"aio": "threads", "discard": "on", "iothread": "1", "replicate": "0"}
    assert lab.vm(4000).conf["sata2"].startswith("shared:4000/vm-4000-disk-0.qcow2")
    assert {slot: disk["size"] for slot, disk in result["vm"]["config"]["disks"].items()} == {
        "scsi0": 8,
        "scsi1": 0.5,
        "virtio3": 1,
        "sata2": 2,
    }
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks=disks)["changed"]
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi0": {}})["changed"]


def test_a_disk_is_added_grown_and_changed(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi0": {"size": 4}})
    before = lab.vm(4000).conf["scsi0"].split(",")[0]
    wish = {"scsi0": {"size": 6, "ssd": True}, "scsi1": {"size": 1}}
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **EMPTY, disks=wish)
    assert foretold["action"] == "updated" and foretold["diff"]["before"].keys() == {"scsi0"}
    with lab.watch() as seen:
        lab.ok("proxmox_vm", **PROD, **EMPTY, disks=wish)
    assert writes(seen) == [("PUT", "resize"), ("POST", "config")]
    assert lab.vm(4000).conf["scsi0"] == f"{before},discard=on,size=6G,ssd=1"
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks=wish)["changed"]
        lab.fails("proxmox_vm", "scsi0 has 6 GiB, 5 GiB", "at least 6", **PROD, **EMPTY, disks={"scsi0": {"size": 5}})
    assert not [key for key in lab.vm(4000).conf if key.startswith("unused")]


def test_a_disk_made_from_an_image_on_an_existing_vm(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY)
    wish = {"virtio0": {"image": "local:import/debian13.qcow2", "size": 5}}
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks=wish)
    assert lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"][0]["config"]["disks"]["virtio0"]["size"] == 5
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks=wish)["changed"]


def test_a_disk_is_removed_only_when_that_is_allowed(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi0": {"size": 1}, "scsi1": {"size": 1}})
    assert len(volumes(lab)) == 2
    gone = {"scsi1": {"state": "absent"}}
    with lab.only_reads():
        lab.fails("proxmox_vm", "disks.scsi1", "allow_disk_removal", **PROD, **EMPTY, disks=gone)
        assert lab.ok("proxmox_vm", check=True, **PROD, **EMPTY, disks=gone, allow_disk_removal=True)["changed"]
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks=gone, allow_disk_removal=True)
    assert len(volumes(lab)) == 1 and not {"scsi1", "unused0"} & set(lab.vm(4000).conf)
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disks=gone, allow_disk_removal=True)["changed"]


def test_the_disk_of_a_protected_vm(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"scsi1": {"size": 1}}, protection=True)
    gone = {"disks": {"scsi1": {"state": "absent"}}, "allow_disk_removal": True}
    with lab.only_reads():
        lab.fails("proxmox_vm", "protected", "protection", **PROD, **EMPTY, **gone)
    lab.ok("proxmox_vm", **PROD, **EMPTY, **gone, protection=False)
    assert volumes(lab) == [] and not lab.vm(4000).conf.get("protection")


def test_disks_of_a_running_vm(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    wish = machine(disks={"scsi1": {"size": 1}, "sata0": {"size": 1}, "scsi0": {"cache": "unsafe", "backup": False}})
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **wish)
    result = lab.ok("proxmox_vm", **PROD, **wish)
    # Disks of SCSI are plugged in at once, SATA waits, and so does a change of how a disk is used.
    assert foretold["pending"] == result["pending"] == ["sata0", "scsi0"]
    assert "scsi1" in lab.vm(4000).conf and "sata0" not in lab.vm(4000).conf
    with lab.only_reads():
        again = lab.ok("proxmox_vm", **PROD, **wish)
    assert not again["changed"] and again["pending"] == ["sata0", "scsi0"]
    assert lab.ok("proxmox_vm", **PROD, **wish, allow_restart=True)["pending"] == []
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish)["changed"]


@pytest.mark.parametrize("steps", [[{"size": 4, "cache": "unsafe"}], [{"cache": "unsafe"}, {"size": 4}]])
def test_a_disk_grows_beside_a_change_that_waits(lab, steps):
    """Proxmox grows the volume in use at once; the change that waits may still name the old size."""
    lab.ok("proxmox_vm", **PROD, **machine(disks={"sata0": {"size": 1}}))
    for wish in steps:
        result = lab.ok("proxmox_vm", **PROD, **machine(disks={"sata0": wish}))
        assert result["changed"] and result["pending"] == ["sata0"]
        with lab.only_reads():
            again = lab.ok("proxmox_vm", **PROD, **machine(disks={"sata0": wish}))
        assert not again["changed"] and again["pending"] == ["sata0"]
    wish = machine(disks={"sata0": {"size": 4, "cache": "unsafe"}})
    assert lab.ok("proxmox_vm", **PROD, **wish, allow_restart=True)["pending"] == []
    lab.ok("proxmox_vm", **PROD, **wish)
    assert props(lab, "sata0") == {"cache": "unsafe", "discard": "on"} and "size=4G" in lab.vm(4000).conf["sata0"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish)["changed"]


def test_a_disk_that_the_vm_does_not_have_yet_grows_after_the_restart(lab):
    lab.ok("proxmox_vm", **PROD, **machine(disks={"sata5": {"size": 1}}, state="present"))
    lab.ok("proxmox_vm", **PROD, **machine())
    lab.ok("proxmox_vm", **PROD, **machine(disks={"sata4": {"size": 1}}))
    larger = machine(disks={"sata4": {"size": 3}, "sata5": {"size": 2}})
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **larger)
    result = lab.ok("proxmox_vm", **PROD, **larger)
    for answer in (foretold, result):
        assert answer["changed"] and answer["pending"] == ["sata4"]
        assert "size=3G" in answer["pending_changes"]["sata4"]["wanted"]
    assert "size=2G" in lab.vm(4000).conf["sata5"]
    with lab.only_reads():
        again = lab.ok("proxmox_vm", **PROD, **larger)
    assert not again["changed"] and again["pending"] == ["sata4"]
    assert lab.ok("proxmox_vm", **PROD, **larger, allow_restart=True)["pending"] == []
    assert "size=3G" in lab.vm(4000).conf["sata4"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **larger)["changed"]


def test_a_new_cd_leaves_the_boot_order_that_was_said(iso):
    lab = iso
    lab.ok("proxmox_vm", **PROD, **machine())
    wish = machine(iso=ISO, image=None, boot=["scsi0"])
    result = lab.ok("proxmox_vm", **PROD, **wish)
    assert result["vm"]["config"]["boot"] == ["scsi0"] and "boot" not in result["pending"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish)["changed"]


def test_the_short_form_never_adds_a_disk_to_a_vm_that_exists(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, disks={"virtio0": {"size": 1}})
    with lab.only_reads():
        lab.fails("proxmox_vm", "no disk scsi0", **PROD, **EMPTY, disk=1, image="local:import/debian13.qcow2")


def test_wishes_that_make_no_sense(lab):
    with lab.watch() as seen:
        lab.fails(
            "proxmox_vm",
            "'scsi99' is no place",
            "disks.virtio0.ssd",
            "disks.sata0.iothread",
            "disks.scsi1.size: 'big' is not a size",
            "value of cache must be one of",
            "colour",
            "disks.scsi5: must be a dictionary",
            "disks.scsi0.size: differs from disk",
            **PROD,
            **EMPTY,
            disk=5,
            disks={
                "scsi99": {"size": 1},
                "virtio0": {"size": 1, "ssd": True},
                "sata0": {"size": 1, "iothread": True},
                "scsi1": {"size": "big"},
                "scsi2": {"size": 1, "cache": "fast"},
                "scsi3": {"size": 1, "colour": "red"},
                "scsi4": {"size": 1, "state": "absent"},
                "scsi5": 3,
                "scsi0": {"size": 6},
            },
        )
        assert seen == []
        lab.fails("proxmox_vm", "disks.scsi1: a new disk needs a size", **PROD, **EMPTY, disks={"scsi1": {"ssd": True}})
    assert writes(seen) == []


def test_a_full_storage(lab):
    lab.fails("proxmox_vm", "insufficient free space", **PROD, **EMPTY, disks={"scsi0": {"size": "900T"}})
    assert lab.vm(4000) is None and volumes(lab) == []


# -- CDs


def test_a_vm_that_boots_from_a_cd(iso):
    lab = iso
    result = lab.ok("proxmox_vm", **PROD, **EMPTY, disk=4, iso=ISO)
    assert result["vm"]["config"]["boot"] == ["scsi0", "ide0"]
    assert lab.vm(4000).conf["ide0"].startswith(f"{ISO},media=cdrom")
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disk=4, iso=ISO)["changed"]
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, disk=4)["changed"]
    assert lab.ok("proxmox_vm", **PROD, **EMPTY, iso="local:iso/other.iso", state="started")["changed"]
    result = lab.ok("proxmox_vm", **PROD, **EMPTY, iso="none")
    assert result["changed"] and result["pending"] == [] and lab.vm(4000).conf["ide0"] == "none,media=cdrom"
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, iso="none")["changed"]


def test_no_cd_needs_no_drive(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, iso="none")
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, iso="none")["changed"]
    assert "ide0" not in lab.vm(4000).conf


def test_one_source_only(lab):
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "image, iso, clone", **PROD, **EMPTY, image="a:b", iso="a:c", clone={"source": "x"})
        lab.fails("proxmox_vm", "iso: 'x.iso'", **PROD, **EMPTY, iso="x.iso")
    assert seen == []
    lab.ok("proxmox_vm", **PROD, **EMPTY)
    lab.fails("proxmox_vm", "does not exist", **PROD, **EMPTY, iso="local:iso/missing.iso")


# -- firmware


def test_uefi_with_secure_boot_and_tpm(lab):
    wish = {"efi_disk": {"secure_boot": True}, "tpm": {}, "machine": "q35"}
    lab.ok("proxmox_vm", **PROD, **EMPTY, **wish)
    conf = lab.vm(4000).conf
    assert conf["bios"] == "ovmf" and "efitype=4m" in conf["efidisk0"] and "pre-enrolled-keys=1" in conf["efidisk0"]
    assert "version=v2.0" in conf["tpmstate0"]
    with lab.only_reads():
        for same in (wish, {"efi_disk": {}, "tpm": {"version": "v2.0"}}, {"efi_disk": {"type": "4m"}}):
            assert not lab.ok("proxmox_vm", **PROD, **EMPTY, **same)["changed"]
        lab.fails("proxmox_vm", "another secure_boot", "efidisk0", **PROD, **EMPTY, efi_disk={"secure_boot": False})
        lab.fails("proxmox_vm", "another version", "tpmstate0", **PROD, **EMPTY, tpm={"version": "v1.2"})


def test_uefi_for_a_vm_that_exists(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY)
    wish = {"bios": "ovmf", "efi_disk": {"storage": "shared"}, "tpm": {}}
    with lab.watch() as seen:
        lab.ok("proxmox_vm", **PROD, **EMPTY, **wish)
    assert writes(seen) == [("POST", "config")]
    assert lab.vm(4000).conf["efidisk0"].startswith("shared:")
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, **wish)["changed"]


def test_firmware_of_a_running_vm_waits(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    wish = machine(bios="ovmf", efi_disk={})
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **wish)
    result = lab.ok("proxmox_vm", **PROD, **wish)
    assert foretold["pending"] == result["pending"] == ["bios", "efidisk0"]


def test_firmware_needs_a_storage(lab):
    place = {"name": "prod-agent1", "node": "pve1", "pool": "prod"}
    lab.fails("proxmox_vm", "efi_disk needs one", "tpm needs one", **PROD, **place, efi_disk={}, tpm={})
    lab.ok("proxmox_vm", **PROD, **place)
    with lab.only_reads():
        lab.fails("proxmox_vm", "efi_disk needs one", **PROD, **place, efi_disk={})
