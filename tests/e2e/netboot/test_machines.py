# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines in QEMU boot from a boot server that setup_control_server.yml has made on a real Debian.

`make test-e2e` installs one with BIOS; the other tests are long. test_firmware.py covers how firmware finds the server.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import subprocess
from collections.abc import Iterator

import pytest
from boot_lab import ADDRESS, BootLab

from tests.lab.machines.instance import cache_dir

pytestmark = pytest.mark.lab
INSTALLER = "slipway: the installer has started"
OFFERED = "slipway: installing"
LOCAL = "slipway: nothing to install, starting from the disk"


@pytest.fixture(scope="module")
def lab() -> Iterator[BootLab]:
    found = BootLab(f"test-netboot-{os.getpid()}")
    try:
        found.up()
        found.bare = found.traces()
        found.set_up("--check")
        assert found.traces() == found.bare, "check mode writes nothing"
        found.set_up()
        yield found
    finally:
        found.down()


def test_a_second_run_changes_nothing(lab: BootLab) -> None:
    recap = lab.set_up().rpartition("PLAY RECAP")[2]
    assert not re.search(r"\b(changed|failed)=[1-9]", recap) and "changed=0" in recap, recap


def test_bios_from_power_on_to_verified_ssh(lab: BootLab) -> None:
    machine = lab.machine("metal1", "02:00:00:00:00:51")
    other = machine.folder / "other.raw"
    machine.folder.mkdir(parents=True)
    other.write_bytes(os.urandom(32 << 20))
    before = hashlib.sha256(other.read_bytes()).hexdigest()
    machine.more_disks = [other]
    lab.arm(machine, "192.0.2.51", disk={"serial": machine.serial_number})
    machine.start()
    found = lab.wait(machine, "done", 600)
    assert found["hostname"] == "metal1"
    said = lab.ssh("192.0.2.51", found["host_keys"], "hostname; sudo blockdev --getsize64 /dev/vda3")
    name, size = said.splitlines()
    assert name == "metal1" and int(size) > 3 << 30, "the system has grown to the disk's size"
    assert hashlib.sha256(other.read_bytes()).hexdigest() == before, "another disk is somebody's"
    stages = found["stages"]
    print({stage: round(at - stages["script"], 1) for stage, at in sorted(stages.items(), key=lambda each: each[1])})


@pytest.mark.long
def test_a_released_machine_of_the_pool_has_nothing_but_zeros(lab: BootLab) -> None:
    machine = lab.machine("rack1", "02:00:00:00:00:61")
    machine.folder.mkdir(parents=True)
    machine.more_disks = [machine.folder / "second.raw"]
    disks = [machine.disk, *machine.more_disks]
    for disk in disks:
        disk.write_bytes(os.urandom(48 << 20))
    pool = json.dumps({"slipway_pool": {"rack1": {"mac": machine.mac}}})
    wish = ("-e", pool, "-e", "slipway_target_hosts=rack1", "-e", "slipway_confirm=rack1")
    assert "at its next boot from the network" in lab.ansible("ansible-playbook", "playbooks/release.yml", *wish)
    machine.start()
    assert not lab.wait(machine, "done", 600)["pool"]["dirty"]
    assert machine.process.wait(60) == 0, "it switches itself off"
    assert [disk.read_bytes() == bytes(48 << 20) for disk in disks] == [True, True]


@pytest.mark.long
def test_uefi_as_far_as_the_installer(lab: BootLab) -> None:
    """Killed before it may touch the disk; within ten minutes it gets another chance."""
    machine = lab.machine("metal2", "02:00:00:00:00:52", uefi=True)
    lab.arm(machine, "192.0.2.52")
    machine.start()
    news = lab.module("pxe_entry_info", macs=[machine.mac], seen="metal2: armed", timeout=300)
    assert news["summary"] == "metal2: armed, dhcp"
    machine.wait_for(INSTALLER, 600)
    machine.stop()
    assert lab.entry(machine)["state"] in ("offered", "installing")


@pytest.mark.long
def test_uefi_from_power_on_to_verified_ssh_and_again_from_the_disk(lab: BootLab) -> None:
    machine = lab.machine("metal3", "02:00:00:00:00:53", uefi=True)
    lab.arm(machine, "192.0.2.53")
    machine.start()
    found = lab.wait(machine, "done", 1800)
    look = "cat /proc/sys/kernel/random/boot_id; ls -d /sys/firmware/efi"
    boot = lab.ssh("192.0.2.53", found["host_keys"], look)
    machine.stop()
    machine.start()
    machine.wait_for(LOCAL, 600)
    again = lab.ssh("192.0.2.53", found["host_keys"], look, 600)
    assert boot.split()[0] != again.split()[0] and again.split()[1] == "/sys/firmware/efi"
    assert lab.entry(machine) == found


@pytest.mark.long
def test_secure_boot_from_power_on_to_verified_ssh(lab: BootLab) -> None:
    lab.set_up(pxe_server_secure_boot=True)
    machine = lab.machine("metal5", "02:00:00:00:00:55", uefi=True, secure_boot=True)
    lab.arm(machine, "192.0.2.55")
    machine.start()
    found = lab.wait(machine, "done", 1800)
    said = lab.ssh("192.0.2.55", found["host_keys"], "sudo dmesg | grep -i 'secure boot'")
    assert "Secure boot enabled" in said
    machine.stop()
    lab.set_up()


@pytest.mark.long
def test_arm64_from_power_on_to_a_written_disk(lab: BootLab) -> None:
    """The lab has no system for it, so the image is noise in a partition."""
    raw = cache_dir() / "netboot-noise.raw"
    raw.write_bytes(bytes(1 << 20) + os.urandom(4 << 20) + bytes(1 << 20))
    subprocess.run(["sfdisk", "-q", str(raw)], input="label: gpt\nstart=2048\n", text=True, check=True)
    wish = {"pxe_server_arm64": True, "pxe_server_profiles": {"noise": lab.file(raw)}}
    lab.set_up(**wish)
    assert not re.search(r"\bchanged=[1-9]", lab.set_up(**wish))
    machine = lab.machine("arm1", "02:00:00:00:00:56", arm64=True, disk_gib=1)
    lab.arm(machine, "192.0.2.56", "noise")
    machine.start()
    machine.wait_for("slipway: starting the new system", 600)
    machine.wait_for(LOCAL, 300)
    machine.stop()
    with machine.disk.open("rb") as disk:
        assert disk.read(5 << 20)[1 << 20 :] == raw.read_bytes()[1 << 20 : 5 << 20]
    raw.unlink()


@pytest.mark.long
def test_an_unknown_machine_starts_from_its_disk(lab: BootLab) -> None:
    machine = lab.machine("stranger", "02:00:00:00:00:99", uefi=True)
    machine.start()
    machine.wait_for(LOCAL, 600)
    machine.stop()


@pytest.mark.long
def test_killed_before_and_after_go(lab: BootLab) -> None:
    """Before, it gets its installer again. After, it starts from the disk, which nobody writes to any more."""
    machine = lab.machine("metal4", "02:00:00:00:00:54", uefi=True)
    lab.arm(machine, "192.0.2.54")
    machine.start()
    machine.wait_for(OFFERED, 600)
    machine.stop()
    assert lab.entry(machine)["state"] == "offered"
    machine.start()
    lab.wait(machine, "installing", 600)
    machine.stop()
    before = machine.disk.read_bytes()[: 2 << 20]
    machine.start()
    machine.wait_for(LOCAL, 600)
    machine.stop()
    assert machine.disk.read_bytes()[: 2 << 20] == before


@pytest.mark.long
def test_the_sites_own_dhcp_server(lab: BootLab) -> None:
    with lab.other_dhcp():
        assert "two DHCP servers" in lab.set_up(code=2)
        lab.set_up(pxe_server_mode="proxy")
    assert f"next server {ADDRESS}, file undionly.kpxe" in lab.set_up(pxe_server_mode="external")
    lab.set_up()


@pytest.mark.long
def test_absent_removes_every_trace(lab: BootLab) -> None:
    """Last, since nothing boots from it afterwards."""
    lab.set_up(pxe_server_state="absent")
    assert lab.traces() == lab.bare
    assert not re.search(r"\bchanged=[1-9]", lab.set_up(pxe_server_state="absent"))
