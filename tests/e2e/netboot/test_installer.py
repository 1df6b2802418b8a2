# SPDX-License-Identifier: GPL-3.0-or-later
"""The real installer with the real boot service, on disks that are files: what it takes, what it refuses, what is left.

Everything but firmware, kernel and network card; those come with the machines in QEMU (test_machines).
"""

from __future__ import annotations

import contextlib
import functools
import hashlib
import http.server
import json
import os
import shutil
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import fat
from boot_server import MAC, PROFILES, TOP, BootServer

pytestmark = pytest.mark.lab
MIB = 1 << 20
# A kernel that finds a network card on USB after a while.
LATE_CARD = f"""
times=0
modprobe() {{
    echo "$@" >>/tmp/loaded
    times=$((times + 1))
    [ $times != 6 ] || {{ mkdir /sys/devices/usb1; echo usb:card >/sys/devices/usb1/modalias; }}
    case "$*" in *usb:card*) mkdir /sys/class/net/eth1; echo {MAC.lower()} >/sys/class/net/eth1/address ;; esac
}}
"""
PROGRAMS = ("zstd", "blkid", "sfdisk")
IMAGE_MIB = 24


class Files(http.server.SimpleHTTPRequestHandler):
    """As nginx serves them; `cuts` downloads break off in the middle."""

    cuts = 0

    def copyfile(self, source, outputfile) -> None:
        data = source.read()
        if type(self).cuts > 0:
            type(self).cuts -= 1
            data = data[: len(data) // 2]
        # Whoever only asks whether the file is there hangs up.
        with contextlib.suppress(ConnectionError):
            outputfile.write(data)

    def log_message(self, format: str, *args: object) -> None: ...


class Machine:
    """A machine that boots the install environment."""

    def __init__(self, server: BootServer, folder: Path) -> None:
        self.server, self.folder = server, folder
        for name in ("bin", "dev", "sys/block", "sys/class/net/eth0"):
            (folder / name).mkdir(parents=True)
        (folder / "sys/class/net/eth0/address").write_text(MAC.lower() + "\n")
        (folder / "cmdline").touch()
        for applet in subprocess.run(["busybox", "--list"], capture_output=True, text=True, check=True).stdout.split():
            (folder / "bin" / applet).symlink_to("busybox")
        (folder / "bin/busybox").unlink()
        shutil.copy(shutil.which("busybox") or "", folder / "bin/busybox")
        for name in PROGRAMS:
            (folder / "bin" / name).unlink(missing_ok=True)
            (folder / "bin" / name).symlink_to(shutil.which(name) or "")
        (folder / "bin/install").unlink(missing_ok=True)
        for name in ("drivers", "install"):
            shutil.copy(TOP / "roles/pxe_server/files/installer" / name, folder / "bin" / name)
        for name, device in {"null": (1, 3), "zero": (1, 5), "urandom": (1, 9)}.items():
            os.mknod(folder / "dev" / name, 0o20666, os.makedev(*device))

    def disk(self, name: str, mib: int, removable: int = 0, read_only: int = 0, serial: str = "") -> Path:
        block = self.folder / "sys/block" / name
        block.mkdir()
        for key, value in {"size": mib * 2048, "removable": removable, "ro": read_only, "serial": serial}.items():
            (block / key).write_text(f"{value}\n")
        (block / "queue").mkdir()
        (block / "queue/logical_block_size").write_text("512\n")
        disk = self.folder / "dev" / name
        with open(disk, "wb") as data:
            data.truncate(mib * MIB)
        return disk

    def boot(self, first: str = "") -> tuple[int, str]:
        """From the script that iPXE gets to the installer's end; `first` is done before."""
        script = self.server.ask("/boot/" + MAC.lower().replace(":", "-"))[1]
        kernel = next((line for line in script.splitlines() if line.startswith("kernel ")), None)
        if kernel is None:
            return -1, script
        (self.folder / "cmdline").write_text(kernel.split(" ", 2)[2] + "\n")
        shutil.rmtree(self.folder / "tmp", ignore_errors=True)
        return self.run(f"{first}. /mnt/bin/install")

    def run(self, command: str) -> tuple[int, str]:
        done = subprocess.run(
            ["unshare", "--mount", str(TOP / "tests/e2e/netboot/sandbox.sh"), str(self.folder), command],
            capture_output=True, text=True, timeout=60,
        )  # fmt: skip
        return done.returncode, done.stdout + done.stderr


@pytest.fixture
def image(tmp_path: Path) -> Path:
    """A whole disk: a partition table and one partition full of noise."""
    raw = tmp_path / "files/image.raw"
    raw.parent.mkdir()
    raw.write_bytes(os.urandom(IMAGE_MIB * MIB))
    with open(raw, "r+b") as data:
        data.write(bytes(MIB))
        data.seek(-MIB, os.SEEK_END)
        data.write(bytes(MIB))
    subprocess.run(["sfdisk", "-q", str(raw)], input="label: gpt\nstart=2048\n", text=True, check=True)
    subprocess.run(["zstd", "-q", "-1", str(raw)], check=True)
    return raw


@pytest.fixture
def machine(tmp_path: Path, image: Path, server: BootServer) -> Iterator[Machine]:
    packed = image.with_name("image.raw.zst")
    files = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Files, directory=str(image.parent)))
    Files.cuts = 0
    threading.Thread(target=files.serve_forever, daemon=True).start()
    profile = {
        **PROFILES["debian12"], "image": packed.name, "sha256": hashlib.sha256(packed.read_bytes()).hexdigest(),
        "size": packed.stat().st_size, "raw_size": image.stat().st_size,
    }  # fmt: skip
    server.write_config(
        boot_url=f"http://127.0.0.1:{server.port}",
        files_url=f"http://127.0.0.1:{files.server_address[1]}",
        profiles={
            **PROFILES,
            "debian12": profile,
            "wrong": {**profile, "sha256": "0" * 64},
            "microos": {**profile, "answers": "combustion"},
        },
    )
    server.kill()
    server.start()
    try:
        yield Machine(server, tmp_path / "machine")
    finally:
        files.shutdown()
        files.server_close()


def partitions(disk: Path) -> list[tuple[int, int]]:
    """(start, size) in sectors."""
    lines = subprocess.run(["sfdisk", "--dump", str(disk)], capture_output=True, text=True).stdout.splitlines()
    fields = [line.split(":", 1)[1].split(",") for line in lines if "start=" in line]
    return [tuple(int(each.split("=")[1]) for each in found[:2]) for found in fields]  # type: ignore[misc]


def blank(disk: Path) -> bool:
    """Nothing on it could start: neither a boot sector nor a partition table at either end."""
    data = disk.read_bytes()
    return data[510:512] != b"\x55\xaa" and b"EFI PART" not in data[: 2 * MIB] + data[-MIB:]


def test_drivers_of_what_comes_late_or_has_no_name(machine: Machine) -> None:
    (machine.folder / "sys/class/net/eth0/address").write_text("02:00:00:00:00:99\n")
    (machine.folder / "sys/devices/pci0").mkdir(parents=True)
    (machine.folder / "sys/devices/pci0/modalias").write_text("pci:usb\n")
    (machine.folder / "cmdline").write_text(f"quiet slipway.mac={MAC.lower()}\n")
    code, said = machine.run(f"{LATE_CARD}. /mnt/bin/drivers")
    assert code == 0, said
    *buses, disks = (machine.folder / "tmp/loaded").read_text().splitlines()
    assert buses == ["-a -q -b pci:usb"] * 6 + ["-a -q -b pci:usb usb:card"]
    assert "mmc_block" in disks


def test_a_machine_of_the_pool_is_taken_only_with_all_disks_empty(machine: Machine) -> None:
    """It would be wiped whole when it is given back."""
    disk, other = machine.disk("vda", 64), machine.disk("vdb", 32, removable=1)
    subprocess.run(["mkfs.ext4", "-q", other], check=True)
    tags = {"cluster": "prod"}
    claim = {"name": "metal1", "labels": {}, "profile": "debian12", "address": "", "tags": tags}
    machine.server.run("pxe_pool", machines={"rack1": {"mac": MAC, "labels": {}}}, claims=[claim])
    machine.server.arm(tags=tags)
    code, said = machine.boot()
    assert (code, blank(disk)) == (1, True) and "/dev/vdb is not empty" in said, said
    other.write_bytes(bytes(32 * MIB))
    machine.server.arm(tags=tags, again=True)
    assert machine.boot()[0] == 0


def test_installs_the_image_and_the_seed(machine: Machine, image: Path) -> None:
    disk, other = machine.disk("vda", 64), machine.disk("vdb", 32)
    subprocess.run(["mkfs.ext4", "-q", other], check=True)
    before = hashlib.sha256(other.read_bytes()).hexdigest()
    machine.server.arm(address="192.0.2.51/24", disk={"pick": "largest"})
    code, said = machine.boot()
    assert code == 0, said
    assert hashlib.sha256(other.read_bytes()).hexdigest() == before, "another disk is somebody's"
    wanted, found = image.read_bytes(), disk.read_bytes()
    # All but the partition tables, whose backup has moved to the disk's end.
    assert found[MIB : (IMAGE_MIB - 1) * MIB] == wanted[MIB : (IMAGE_MIB - 1) * MIB]
    (system, _size), (seed, seed_size) = partitions(disk)
    assert (system, seed_size) == (2048, 8192)
    seed_file = machine.folder / "seed.img"
    seed_file.write_bytes(found[seed * 512 : (seed + seed_size) * 512])
    label = subprocess.run(["blkid", "-p", "-s", "LABEL", "-o", "value", seed_file], capture_output=True, text=True)
    assert label.stdout.strip() == "CIDATA"
    for name in ("user-data", "meta-data", "vendor-data", "network-config"):
        text = subprocess.run(["mtype", "-i", seed_file, f"::{name}"], capture_output=True, text=True, check=True)
        assert text.stdout == machine.server.entry()["answers"][name]
    assert machine.server.run("pxe_entry_info")["summary"] == "metal1: installing, written"
    assert machine.boot()[0] == -1, "the second boot goes to the disk"


def test_combustion_sets_up_the_first_boot(machine: Machine) -> None:
    """What openSUSE MicroOS finds on its disk, run on a copy of this Debian."""
    disk = machine.disk("vda", 64)
    machine.server.arm(profile="microos", address="192.0.2.51/24", ssh_keys=["ssh-ed25519 AAAA me"])
    assert machine.boot()[0] == 0
    seed = machine.folder / "seed.img"
    start, size = partitions(disk)[1]
    seed.write_bytes(disk.read_bytes()[start * 512 : (start + size) * 512])
    label = subprocess.run(["blkid", "-p", "-s", "LABEL", "-o", "value", seed], capture_output=True, text=True)
    assert label.stdout.strip() == "COMBUSTION"
    script = machine.folder / "script"
    subprocess.run(["mcopy", "-i", seed, "::combustion/script", script], check=True)
    done = subprocess.run(
        ["unshare", "--mount", TOP / "tests/e2e/netboot/first_boot.sh", script], capture_output=True, text=True
    )
    assert done.stdout.splitlines()[-2:] == ["ssh-ed25519 AAAA me", "metal1"], done.stdout + done.stderr
    entry = machine.server.entry()
    assert entry["state"] == "done" and entry["host_keys"]["ed25519"].startswith("ssh-ed25519 "), entry


def test_a_raw_partition_for_storage(machine: Machine) -> None:
    disk = machine.disk("vda", 2048)
    machine.server.arm(system_size=1)
    assert machine.boot()[0] == 0
    starts = [start for start, _size in partitions(disk)]
    assert len(starts) == 3 and starts[1] == 1 << 21


def test_the_storage_holds_nothing_of_earlier_days(machine: Machine) -> None:
    disk, old = machine.disk("vda", 2048), machine.folder / "old"
    with open(old, "wb") as data:
        data.truncate(900 * MIB)
    subprocess.run(["mkfs.ext4", "-q", old], check=True)
    with open(disk, "r+b") as data:
        data.seek(1024 * MIB)
        data.write(old.read_bytes()[: 8 * MIB])
    machine.server.arm(system_size=1)
    assert machine.boot()[0] == 0
    found = subprocess.run(["blkid", "-p", "-O", str(1024 * MIB), disk], capture_output=True, text=True)
    assert (found.returncode, found.stdout) == (2, "")
    assert "CIDATA" in str(disk.read_bytes()[partitions(disk)[2][0] * 512 :][:512]), "the settings are still there"


def test_an_image_that_is_gone_costs_no_disk(machine: Machine, image: Path) -> None:
    disk = machine.disk("vda", 64)
    machine.server.arm()
    image.with_name("image.raw.zst").unlink()
    before = disk.read_bytes()
    code, said = machine.boot()
    assert code == 1 and "doesn't give out http" in said and disk.read_bytes() == before


def test_a_disk_that_breaks_is_not_taken_for_the_network(machine: Machine) -> None:
    """It takes the beginning, and then no more."""
    disk = machine.disk("vda", 64)
    machine.server.arm()
    code, said = machine.boot(f"ulimit -f {10 * MIB // 512}; trap '' XFSZ; ")
    assert code == 2 and "unable to write to /dev/vda" in said and "broke off" not in said
    assert blank(disk)


def test_wrong_checksum(machine: Machine) -> None:
    disk = machine.disk("vda", 64)
    machine.server.arm(profile="wrong")
    code, said = machine.boot()
    assert code == 2 and "checksum" in said
    assert blank(disk)
    assert "not " + "0" * 64 in machine.server.run("pxe_entry_info")["entries"][0]["why"]


def test_a_cut_download_is_tried_again(machine: Machine) -> None:
    disk = machine.disk("vda", 64)
    Files.cuts = 2  # the first is that of the question whether the image is there
    machine.server.arm()
    code, said = machine.boot()
    assert code == 0 and "once more" in said
    assert len(partitions(disk)) == 2


def test_killed_after_go_then_armed_again(machine: Machine) -> None:
    """What is left can't start, isn't touched by another boot, and needs no wipe to be installed."""
    disk = machine.disk("vda", 64)
    Files.cuts = 99
    machine.server.arm()
    assert machine.boot()[0] == 2
    assert blank(disk)
    before = disk.read_bytes()
    assert machine.boot()[0] == -1
    assert disk.read_bytes() == before
    Files.cuts = 0
    machine.server.arm(again=True)
    assert machine.boot()[0] == 0


@pytest.mark.parametrize("content", ["ext4", "partitions", "luks"])
def test_a_disk_that_holds_something(machine: Machine, content: str) -> None:
    disk = machine.disk("vda", 64)
    if content == "ext4":
        subprocess.run(["mkfs.ext4", "-q", str(disk)], check=True)
    elif content == "partitions":
        subprocess.run(["sfdisk", "-q", str(disk)], input="label: dos\n2048\n", text=True, check=True)
    else:
        with open(disk, "r+b") as data:
            data.write(b"LUKS\xba\xbe\0\1")
    before = disk.read_bytes()
    machine.server.arm()
    code, said = machine.boot()
    assert (code, "run reinstall_host" in said) == (1, True) and disk.read_bytes() == before, said
    assert "is not empty" in machine.server.run("pxe_entry_info")["entries"][0]["why"]
    machine.server.arm(again=True, wipe=True)
    assert machine.boot()[0] == 0


def test_the_other_disks_stay_as_they_are(machine: Machine) -> None:
    disks = {
        "sda": machine.disk("sda", 128, serial="BIG"),
        "sdb": machine.disk("sdb", 32, removable=1),
        "sdc": machine.disk("sdc", 40, read_only=1),
        "loop0": machine.disk("loop0", 48),
        "vda": machine.disk("vda", 64, serial="SMALL"),
    }
    machine.server.arm()
    code, said = machine.boot()
    assert code == 1 and "several disks fit" in said and "it is removable" in said
    machine.server.arm(again=True, disk={"pick": "smallest"})
    assert machine.boot()[0] == 0
    assert [name for name, disk in disks.items() if partitions(disk)] == ["vda"]
    machine.server.arm(again=True, disk={"serial": "BIG"})
    assert machine.boot()[0] == 0
    assert len(partitions(disks["sda"])) == 2
    machine.server.arm(again=True, disk={"serial": "NONE"})
    assert machine.boot()[0] == 1


def test_what_is_no_disk_of_its_own(machine: Machine) -> None:
    machine.disk("vda", 64)
    way, card, phantom = machine.disk("nvme0c0n1", 64), machine.disk("mmcblk0", 64), machine.disk("nvme1n1", 64)
    blocks = machine.folder / "sys/block"
    (blocks / way.name / "hidden").write_text("1\n")
    (blocks / card.name / "device").mkdir()
    (blocks / card.name / "device/type").write_text("SD\n")
    phantom.unlink()
    machine.server.arm()
    assert machine.boot()[0] == 0
    assert not partitions(way) and not partitions(card)


def test_the_serial_number_of_a_sata_disk(machine: Machine) -> None:
    """Its file has the size 0, as this one of the kernel has, which says Linux."""
    machine.disk("sda", 64)
    disk = machine.disk("sdb", 64)
    block = machine.folder / "sys/block/sdb"
    (block / "serial").unlink()
    (block / "device").mkdir()
    (block / "device/vpd_pg80").symlink_to("/proc/sys/kernel/ostype")
    machine.server.arm(disk={"serial": "x"})
    code, said = machine.boot()
    assert code == 0 and partitions(disk), said


def test_the_settings_of_an_old_system_are_not_taken_for_the_new_ones(machine: Machine) -> None:
    disk, old = machine.disk("vda", 64), machine.disk("sda", 32, removable=1)
    (machine.folder / "sys/block/sda/sda3").mkdir()
    (machine.folder / "dev/sda3").write_bytes(fat.image({"user-data": ""}))
    machine.server.arm()
    before = old.read_bytes()
    code, said = machine.boot()
    assert code == 1 and "/dev/sda3 holds settings for a first boot" in said, said
    assert blank(disk) and old.read_bytes() == before
    (machine.folder / "dev/sda3").write_bytes(fat.image({"user-data": ""}, "OLD"))
    machine.server.arm(again=True)
    assert machine.boot()[0] == 0


def test_large_sectors(machine: Machine) -> None:
    """An image counts sectors of 512 bytes. No other disk is taken in place of the one that is meant."""
    disk, data = machine.disk("vda", 64), machine.disk("vdb", 128)
    (machine.folder / "sys/block/vda/queue/logical_block_size").write_text("4096\n")
    machine.server.arm(disk={"pick": "smallest"}, wipe=True)
    code, said = machine.boot()
    assert code == 1 and "/dev/vda has sectors of 4096 bytes" in said and blank(disk) and blank(data), said


def test_too_small(machine: Machine) -> None:
    disk = machine.disk("vda", 25)
    machine.server.arm()
    code, said = machine.boot()
    assert code == 1 and "too small" in said and blank(disk)


def test_a_disk_that_was_sent_is_written_to_another_machine(machine: Machine, image: Path) -> None:
    server, baked = machine.server, image.parent / "baked"
    baked.mkdir()
    server.write_config(**{**json.loads(server.config.read_text()), "baked": str(baked)})
    server.kill()
    server.start()
    builder = machine.disk("sda", 150)
    server.arm()
    assert machine.boot()[0] == 0
    with builder.open("r+b") as data:
        data.seek(100 * MIB)
        data.write(b"in the second part")
    server.arm(capture="prod.node", again=True)
    code, said = machine.boot()
    assert (code, server.state()) == (5, "done"), said
    sent = builder.read_bytes()
    assert len(partitions(builder)) == 1 and b"instance-id" not in sent, "the builder's first-boot data is gone"
    copy = machine.disk("sdb", 200)
    server.arm(profile="prod.node", again=True, disk={"name": "sdb"})
    code, said = machine.boot()
    assert code == 0, said
    assert copy.read_bytes()[MIB : 140 * MIB] == sent[MIB : 140 * MIB] and len(partitions(copy)) == 2


def test_each_boot_overwrites_its_own_disk_and_no_other(machine: Machine) -> None:
    server = machine.server
    machine.disk("sda", 64)
    data = machine.disk("sdb", 128)
    subprocess.run(["sfdisk", "-q", str(data)], input="start=2048\n", text=True, check=True)
    before = data.read_bytes()
    server.arm(each_boot=True, disk={"pick": "smallest"})
    for _boot in range(2):
        code, said = machine.boot()
        assert code == 0, said
        assert server.ask(f"/n/{server.entry()['nonce']}/home", {"pub_key_ed25519": "ssh-ed25519 AAAA"})[0] == 200
    shutil.rmtree(machine.folder / "sys/block/sda")
    code, said = machine.boot()
    assert code == 1 and "/dev/sdb is not empty" in said and data.read_bytes() == before
