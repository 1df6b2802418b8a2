# SPDX-License-Identifier: GPL-3.0-or-later
"""First-boot data: by Proxmox's own drive, or by a seed of ours."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import ADMIN, KEY, machine
from tests.functional.pve_modules.test_pve_vm_clone import make_source
from tests.lab.pve.seed import read_seed

PROD = {"cluster": "prod", "vmid_start": 4000}
OTHER = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIK3l8i7c0mCkBYmJcFq5h8X0w3m0T7x1c2v3b4n5m6q8 you@example.com"
USER_DATA = "#cloud-config\npackages: [qemu-guest-agent]\n"
CARDS = [{"bridge": "vmbr0"}, {"bridge": "vmbr1"}]


def wish(cloud_init, **changes):
    return machine(cloud_init=cloud_init, **changes)


def writes(seen):
    return [(entry["method"], entry["path"].rsplit("/", 1)[-1]) for entry in seen if entry["method"] != "GET"]


def test_addresses_of_every_card(lab):
    ipconfigs = [
        {"ip": "192.0.2.41/24", "gw": "192.0.2.1", "ip6": "2001:db8::41/64", "gw6": "2001:db8::1"},
        {},
        {"ip": "dhcp", "ip6": "auto"},
    ]
    vm = wish({"user": "admin", "ipconfigs": ipconfigs}, nics=[*CARDS, {"bridge": "vmbr0"}])
    result = lab.ok("proxmox_vm", **PROD, **vm)
    conf = lab.vm(4000).conf
    assert conf["ipconfig0"] == "ip=192.0.2.41/24,gw=192.0.2.1,ip6=2001:db8::41/64,gw6=2001:db8::1"
    assert conf["ipconfig2"] == "ip=dhcp,ip6=auto" and "ipconfig1" not in conf
    assert (result["vm"]["address"], result["vm"]["address6"]) == ("192.0.2.41", "2001:db8::41")
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **vm)["changed"]
        changed = wish({"ipconfigs": [{}, {"ip": "198.51.100.2/24"}]}, nics=[*CARDS, {"bridge": "vmbr0"}])
        result = lab.ok("proxmox_vm", **PROD, **changed)
    assert result["pending"] == ["ipconfig1"] and not result["changed"]
    result = lab.ok("proxmox_vm", **PROD, **changed, cloud_init_update=True)
    assert result["changed"] and result["pending"] == ["ipconfig1"]  # the guest reads it when it boots
    assert lab.ok("proxmox_vm", **PROD, **changed, cloud_init_update=True)["pending"] == []


def test_keys_compare_decoded(lab):
    vm = wish({"user": "admin", "ssh_keys": [KEY, OTHER]})
    lab.ok("proxmox_vm", **PROD, **vm)
    with lab.only_reads():
        again = wish({"user": "admin", "ssh_keys": [OTHER, f"{KEY}\n"]})
        assert lab.ok("proxmox_vm", **PROD, **again)["pending"] == []
        result = lab.ok("proxmox_vm", **PROD, **wish({"ssh_keys": [KEY]}))
    assert result["pending_changes"] == {"sshkeys": {"current": [KEY, OTHER], "wanted": [KEY]}}


def test_a_password_is_never_seen_and_never_a_difference(lab):
    secret = "correct horse battery"
    result = lab.ok("proxmox_vm", **PROD, **wish({"user": "admin", "password": secret}))
    assert lab.vm(4000).conf["cipassword"] and secret not in str(result)
    with lab.only_reads():
        again = lab.ok("proxmox_vm", **PROD, **wish({"user": "admin", "password": "another one"}))
    assert not again["changed"] and again["pending"] == []
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **wish({"password": "another one"}), cloud_init_update=True)
    assert result["changed"] and writes(seen) == [("PUT", "config"), ("PUT", "cloudinit")]
    assert "another one" not in str(result)
    lab.ok("proxmox_vm", **PROD, **wish({"user": "admin"}))
    assert "**********" not in str(lab.vm(4000).conf["cipassword"])


def test_both_ways_to_say_the_first_addresses(lab):
    both = {"ipconfig": {"ip": "dhcp"}, "ipconfigs": [{"ip": "dhcp"}]}
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "only one of them", **PROD, **wish(both))
        bad = {"ipconfigs": [{}, {"ip": "192.0.2.1"}, {"gw6": "2001:db8::1"}, {"ip": "2001:db8::1/64"}]}
        lab.fails("proxmox_vm", "ipconfigs[1].ip", "ipconfigs[2].gw6", "ipconfigs[3].ip:", **PROD, **wish(bad))
    assert seen == []


def test_a_drive_for_a_vm_that_has_none(lab):
    lab.ok("proxmox_vm", **PROD, **machine(cloud_init=None))
    with lab.only_reads():
        assert lab.ok("proxmox_vm", **PROD, **wish({"user": "admin"}))["pending"] == []
    lab.ok("proxmox_vm", **PROD, **wish({"user": "admin"}, state="stopped"), cloud_init_update=True)
    assert "cloudinit" in lab.vm(4000).conf["ide2"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wish({"user": "admin"}, state="stopped"), cloud_init_update=True)[
            "changed"
        ]


# -- seeds


def seeds(lab):
    volumes = lab.sim.cluster.storages["local"].on("pve1")
    return {volid: volume for volid, volume in volumes.items() if volid.startswith("local:iso/slipway-")}


def seeded(**more):
    return {**machine()["cloud_init"], "searchdomain": "example.com", "user_data": USER_DATA, **more}


def test_user_data_travels_on_a_seed(lab):
    vm = wish(seeded(), nics=CARDS)
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **vm)
    with lab.watch() as seen:
        result = lab.ok("proxmox_vm", **PROD, **vm)
    assert ("POST", "upload") in writes(seen) and foretold["vm"]["macs"] == result["vm"]["macs"]
    (volid,) = seeds(lab)
    conf = lab.vm(4000).conf
    assert conf["ide2"].startswith(f"{volid},media=cdrom") and "ciuser" not in conf
    assert result["vm"]["address"] == "192.0.2.41"  # lists and inventories read it there
    assert foretold["diff"]["after"]["ide2"] == f"{volid},media=cdrom"
    files = read_seed(seeds(lab)[volid].data)
    assert "qemu-guest-agent" in files["user-data"] and KEY in files["user-data"]
    assert result["vm"]["macs"][0] in files["network-config"] and "192.0.2.41/24" in files["network-config"]
    with lab.only_reads():
        again = lab.ok("proxmox_vm", **PROD, **vm)
    assert not again["changed"] and again["pending"] == []


@pytest.mark.parametrize("firmware", [{"machine": "q35"}, {"efi_disk": {}}, {"config": {"machine": "q35"}}])
def test_small_kernels_see_no_ide_drive_of_new_firmware(lab, firmware):
    vm = wish(seeded(), **firmware)
    lab.ok("proxmox_vm", **PROD, **vm)
    (volid,) = seeds(lab)
    assert lab.vm(4000).conf["scsi30"].startswith(f"{volid},media=cdrom") and "ide2" not in lab.vm(4000).conf
    with lab.only_reads():
        again = lab.ok("proxmox_vm", **PROD, **vm)
    assert not again["changed"] and again["pending"] == []
    lab.ok("proxmox_seed", cluster="prod", booted=True)
    assert lab.vm(4000).conf["scsi30"].startswith("none")
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **vm)["changed"]


def test_a_seed_that_was_used_up_is_no_difference(lab):
    lab.ok("proxmox_vm", **PROD, **wish(seeded()))
    lab.ok("proxmox_seed", cluster="prod", booted=True)
    with lab.only_reads():
        assert lab.ok("proxmox_vm", **PROD, **machine())["pending"] == []
        again = lab.ok("proxmox_vm", **PROD, **wish(seeded(user_data="#cloud-config\nruncmd: []\n")))
    assert not again["changed"] and again["pending"] == []


def test_other_data_before_the_first_boot_is_over(lab):
    lab.ok("proxmox_vm", **PROD, **wish(seeded(), state="present"))
    old = lab.vm(4000).conf["ide2"]
    other = wish(seeded(user_data="#cloud-config\nruncmd: []\n"), state="present")
    with lab.only_reads():
        result = lab.ok("proxmox_vm", **PROD, **other)
    assert not result["changed"] and result["pending"] == ["ide2"]
    assert lab.ok("proxmox_vm", **PROD, **other, cloud_init_update=True)["changed"]
    assert lab.vm(4000).conf["ide2"] != old
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **other, cloud_init_update=True)["changed"]


@pytest.mark.parametrize("state", ["present", "started"])
def test_a_seed_that_was_replaced_is_gone(lab, state):
    """And nothing else of the VM has changed: Proxmox would boot from the new CD, too."""
    lab.ok("proxmox_vm", **PROD, **ADMIN, **wish(seeded(), state=state))
    (old,) = seeds(lab)
    boot = lab.vm(4000).conf["boot"]
    other = wish(seeded(user_data="#cloud-config\nruncmd: []\n"), state=state, cloud_init_update=True)
    result = lab.ok("proxmox_vm", **PROD, **ADMIN, **other)
    assert result["changed"] and result["pending"] == [] and list(result["diff"]["after"]) == ["ide2"]
    (new,) = seeds(lab)
    assert new != old and lab.vm(4000).conf["ide2"].startswith(new) and lab.vm(4000).conf["boot"] == boot
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **ADMIN, **other)["changed"]


def test_the_seed_goes_with_its_vm(lab):
    lab.ok("proxmox_vm", **PROD, **wish(seeded()))
    (volume,) = seeds(lab).values()
    full = volume.data
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")
    # The token may not delete it, so it is overwritten.
    assert all(KEY.encode() not in (volume.data or b"") for volume in seeds(lab).values()) and KEY.encode() in full


def test_no_secret_on_a_seed(lab):
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "cloud_init.password", **PROD, **wish(seeded(password="geheim")))
        lab.fails("proxmox_vm", "package_upgrade", **PROD, **wish(seeded(upgrade=True)))
    assert seen == []


def test_a_clone_with_a_seed(lab):
    make_source(lab)
    vm = wish(seeded(vendor_data="#cloud-config\n"), image=None, clone={"source": "golden"}, nics=CARDS)
    result = lab.ok("proxmox_vm", **PROD, **vm)
    (volid,) = seeds(lab)
    assert lab.vm(4000).conf["ide2"].startswith(volid) and result["vm"]["status"] == "running"
    assert result["vm"]["macs"][0] in read_seed(seeds(lab)[volid].data)["network-config"]
    assert result["vm"]["address"] == "192.0.2.41"
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **vm)["changed"]


@pytest.mark.parametrize("storage", [None, "shared"])
def test_where_the_seed_is_kept(lab, storage):
    lab.ok("proxmox_vm", **PROD, **wish(seeded(seed_storage=storage)))
    assert lab.vm(4000).conf["ide2"].startswith(f"{storage or 'local'}:iso/slipway-prod-prod-agent1-")


def test_an_upload_that_fails_leaves_no_vm(lab):
    lab.sim.faults({"method": "POST", "path_regex": "/upload$", "status": 500, "message": "no space left", "times": 1})
    lab.fails("proxmox_vm", "no space left", **PROD, **wish(seeded()))
    assert lab.sim.cluster.vms == {}
    lab.ok("proxmox_vm", **PROD, **wish(seeded()))
