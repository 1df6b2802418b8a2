# SPDX-License-Identifier: GPL-3.0-or-later
"""Installing over the network: the whole way against the sum of its parts, and how fast files are given out.

The parts are measured on the same emulated machine: firmware until the installer runs, a plain copy of the same image,
and a plain first boot of what was copied.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

from tests.e2e.netboot.boot_lab import BootLab
from tests.lab.machines import seed
from tests.lab.machines.instance import GATEWAY
from tests.lab.netboot.qemu import Machine

from .measure import Report

MAX_RATIO, MAX_ENVIRONMENT, MIN_SHARE = 1.1, 60, 0.9
CLIENTS = 10
# In place of our installer, in its own environment.
COPY = """#!/bin/sh
set -o pipefail
ip link set eth0 up
udhcpc -q -n -t 30 -T 2 -i eth0 -s /bin/lease
begun=$(cut -d ' ' -f 1 /proc/uptime)
wget -q -O - {url} | zstd -dcq | dd of=/dev/vda bs=1M iflag=fullblock conv=fsync && sync &&
    echo "copied from $begun to $(cut -d ' ' -f 1 /proc/uptime)"
exit 2
"""


def bench(_venv: Path, work: Path, report: Report, quick: bool) -> None:
    lab = BootLab(f"bench-netboot-{os.getpid()}")
    try:
        print("a boot server", flush=True)
        lab.up()
        lab.set_up()
        settings = json.loads(output(lab, "ssh", "boot", "sudo cat /etc/slipway-pxe/config.json"))
        image = f"{settings['files_url']}/{settings['profiles']['debian12']['image']}"
        files = fetch_environment(lab, settings["files_url"], work, report)
        serve(lab, image, report)
        copied = copy(lab, image, files, report)
        for number, firmware in enumerate(["bios"] if quick else ["bios", "uefi"], 1):
            install(lab, firmware, number, copied, report)
    finally:
        lab.down()


def output(lab: BootLab, *arguments: str, seconds: float = 900) -> str:
    done = lab.lab(*arguments, seconds=seconds)
    assert done.returncode == 0, done.stderr
    return done.stdout


def tell(report: Report, what: str, seconds: float) -> None:
    report.rows.append({"what": what, "who": "netboot", "seconds": round(seconds, 1)})
    print(f"  {what:<44} {seconds:>8.1f} s", flush=True)


def fetch_environment(lab: BootLab, files_url: str, work: Path, report: Report) -> list[Path]:
    """Kernel and initrd of the installer, and their size in MiB."""
    files = [work / "vmlinuz", work / "initrd.img"]
    for path in files:
        output(lab, "exec", "curl", "-sSf", "-o", str(path), f"{files_url}/install/{path.name}")
    report.promise(
        "install environment", sum(path.stat().st_size for path in files) / (1 << 20), MAX_ENVIRONMENT, "MiB"
    )
    return files


def serve(lab: BootLab, url: str, report: Report) -> None:
    """The image to one client, and to ten at once."""

    def fetch(clients: int) -> float:
        each = f"curl -sSf -o /dev/null -w '%{{size_download}}\\n' {url}"
        begun = time.monotonic()
        sizes = output(lab, "exec", "sh", "-c", f"for _client in $(seq {clients}); do {each} & done; wait").split()
        assert len(sizes) == clients, sizes
        return sum(map(int, sizes)) / (1 << 20) / (time.monotonic() - begun)

    fetch(1)  # the first one reads it from the disk
    one, ten = fetch(1), fetch(CLIENTS)
    print(f"  {one:.0f} MiB/s to one client, {ten:.0f} MiB/s to {CLIENTS} at once", flush=True)
    report.promise("a single client's throughput against that of ten", one / ten, 1 / MIN_SHARE, "x")


def copy(lab: BootLab, image: str, files: list[Path], report: Report) -> tuple[Machine, float]:
    """The image, copied by the plain tools of the install environment; the machine that has it, and the seconds."""
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "bin").mkdir()
        script = Path(folder) / "bin/install"
        script.write_text(COPY.format(url=image))
        script.chmod(0o755)
        names = b"bin\nbin/install\n"
        archive = subprocess.run(["cpio", "-o", "-H", "newc"], cwd=folder, input=names, capture_output=True, check=True)
    kernel, initrd = files
    both = initrd.with_name("copy.img")
    both.write_bytes(initrd.read_bytes() + b"\0" * (-initrd.stat().st_size % 4) + archive.stdout)
    options = ["-kernel", str(kernel), "-initrd", str(both), "-append", "console=ttyS0 quiet"]
    machine = lab.machine("plain", "02:00:00:00:00:61", options=options)
    machine.start()
    machine.wait_for("copied from", 600)
    begun, ended = map(float, re.findall(r"copied from (\S+) to (\S+)", machine.console)[0])
    machine.stop()
    tell(report, "plain copy of the image", ended - begun)
    return machine, ended - begun


def install(lab: BootLab, firmware: str, number: int, copied: tuple[Machine, float], report: Report) -> None:
    """With the disk before the network, as VMs are set up.

    In the other order the installed system starts by way of the network's boot loader, once more.
    """
    uefi = firmware == "uefi"
    address = f"192.0.2.{50 + number}"
    machine = lab.machine(firmware, f"02:00:00:00:00:5{number}", uefi=uefi, disk_first=True)
    lab.arm(machine, address)
    begun = time.time()
    machine.start()
    found = lab.wait(machine, "done", 900)
    lab.ssh(address, found["host_keys"], "true")
    total = time.time() - begun
    machine.stop()
    stages = sorted(found["stages"].items(), key=lambda each: each[1])
    print("  " + ", ".join(f"{stage} {at - begun:.0f} s" for stage, at in stages), flush=True)
    tell(report, f"{firmware}: power-on to verified SSH", total)

    to_installer = found["stages"]["started"] - begun
    tell(report, f"{firmware}: power-on to the installer", to_installer)
    plain, seconds = copied
    first = first_boot(lab, plain, firmware, f"192.0.2.{60 + number}")
    tell(report, f"{firmware}: first boot of the copy", first)
    parts = to_installer + seconds + first
    report.promise(f"{firmware}: the whole against its parts", total / parts, MAX_RATIO, "x")


def first_boot(lab: BootLab, plain: Machine, firmware: str, address: str) -> float:
    """Of an untouched copy of the plain machine's disk, with a seed beside it.

    It lasts until cloud-init is done, which is when an installed machine has called back, and SSH lets us in.
    """
    key = lab.instance.ssh_key.with_suffix(".pub").read_text().strip()
    mac = f"02:00:00:00:01:{address.rpartition('.')[2]}"
    machine = lab.machine(f"first-{firmware}", mac, uefi=firmware == "uefi")
    machine.folder.mkdir(parents=True)
    subprocess.run(["cp", "--sparse=always", plain.disk, machine.disk], check=True)
    data = seed.nocloud("plain", mac, address, 24, GATEWAY, "admin", key)
    disk = machine.folder / "seed.img"
    subprocess.run(["mkfs.vfat", "-n", "CIDATA", "-C", disk, "1024"], capture_output=True, check=True)
    for name, text in data.items():
        subprocess.run(["mcopy", "-i", disk, "-", f"::{name}"], input=text.encode(), check=True)
    machine.more_disks = [disk]
    host_keys = ["-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null"]
    begun = time.monotonic()
    machine.start()
    machine.wait_for(" finished at ", 600)
    output(lab, "exec", "ssh", "-i", str(lab.instance.ssh_key), *host_keys, f"admin@{address}", "true")
    seconds = time.monotonic() - begun
    machine.stop()
    return seconds
