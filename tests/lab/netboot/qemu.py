# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines in QEMU on a lab's bridge, with firmware that tries the network first, or the disk.

Always emulated: where a /dev/kvm exists inside of a container or a small VM, it often doesn't run ordinary kernels.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from tests.lab.machines import host
from tests.lab.machines.instance import BRIDGE, Instance
from tests.lab.net import namespace

OVMF = Path("/usr/share/OVMF")
AARCH64 = "/usr/share/qemu-efi-aarch64/QEMU_EFI.fd"
CONSOLE = re.compile(rb"\x1b\[[0-9;?]*[A-Za-z]|\r")


@dataclass
class Machine:
    """A machine with disks that outlive its being switched off."""

    instance: Instance
    name: str
    mac: str
    uefi: bool = False
    # With the keys of Microsoft, as machines are sold. Needs uefi.
    secure_boot: bool = False
    # Another architecture than this host's; with UEFI.
    arm64: bool = False
    # As the collection sets up its VMs. Bare metal tries the network first.
    disk_first: bool = False
    disk_gib: int = 4
    memory_mib: int = 1024
    # Beside the first disk, vda: files used as they are.
    more_disks: Sequence[Path] = ()
    serial_number: str = "disk0"
    # More options of QEMU.
    options: Sequence[str] = ()
    process: subprocess.Popen[bytes] | None = field(default=None, repr=False)

    @property
    def folder(self) -> Path:
        return self.instance.dir / "qemu" / self.name

    @property
    def disk(self) -> Path:
        return self.folder / "disk.raw"

    @property
    def console(self) -> str:
        """What the machine has said on its serial line since it was switched on."""
        path = self.folder / "console.log"
        return CONSOLE.sub(b"", path.read_bytes()).decode(errors="replace") if path.exists() else ""

    @property
    def tap(self) -> str:
        return "q" + self.mac.replace(":", "")[-8:]

    def start(self) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        if not self.disk.exists():
            with open(self.disk, "wb") as disk:
                disk.truncate(self.disk_gib << 30)
        variables = self.folder / "variables.fd"
        if self.uefi and not variables.exists():
            shutil.copyfile(OVMF / f"OVMF_VARS_4M{'.ms' if self.secure_boot else ''}.fd", variables)
        (self.folder / "console.log").unlink(missing_ok=True)
        self._plug_in()
        with open(self.folder / "qemu.log", "ab") as log:
            self.process = subprocess.Popen(
                self._command(variables), stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
                preexec_fn=lambda: host.enter_netns(self.instance.netns_path),
            )  # fmt: skip

    def stop(self) -> None:
        """Pull the plug."""
        if self.process is not None:
            self.process.kill()
            self.process.wait(30)
            self.process = None
        if self.instance.netns_path.exists():
            subprocess.run(["ip", "-n", self.instance.netns, "link", "delete", self.tap], stderr=subprocess.DEVNULL)

    def remove(self) -> None:
        self.stop()
        shutil.rmtree(self.folder, ignore_errors=True)

    def off(self) -> bool:
        return self.process is None or self.process.poll() is not None

    def wait_for(self, words: str, seconds: float) -> float:
        """Until the console says so; the seconds it took."""
        started = time.monotonic()
        while words not in self.console:
            assert not self.off(), f"{self.name} is off without {words!r}:\n{self.console[-3000:]}"
            assert time.monotonic() - started < seconds, (
                f"{self.name} has not said {words!r} in {seconds:g} s:\n{self.console[-3000:]}"
            )
            time.sleep(0.2)
        return time.monotonic() - started

    def _plug_in(self) -> None:
        lines = f"tuntap add {self.tap} mode tap\nlink set {self.tap} master {BRIDGE}\nlink set {self.tap} up\n"
        namespace.ip("-batch", "-", netns=self.instance.netns, batch=lines)

    def _command(self, variables: Path) -> list[str]:
        command = [
            "qemu-system-x86_64", "-name", self.name, "-machine", "q35,smm=on", "-accel", "tcg,thread=multi",
            "-cpu", "max", "-smp", "2", "-m", str(self.memory_mib), "-display", "none", "-monitor", "none",
            "-serial", f"file:{self.folder / 'console.log'}",
            "-netdev", f"tap,id=net0,ifname={self.tap},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=net0,mac={self.mac},bootindex={9 if self.disk_first else 1}"
            + (",romfile=" if self.uefi else ""),
        ]  # fmt: skip
        for number, path in enumerate((self.disk, *self.more_disks)):
            serial = self.serial_number if number == 0 else f"more{number}"
            command += [
                "-drive", f"file={path},if=none,id=disk{number},format=raw,cache=unsafe,discard=unmap",
                "-device", f"virtio-blk-pci,drive=disk{number},serial={serial},bootindex={number + 2}",
            ]  # fmt: skip
        if self.arm64:
            own = {"qemu-system-x86_64": "qemu-system-aarch64", "q35,smm=on": "virt", "max": "cortex-a72"}
            card = next(each for each in command if each.startswith("virtio-net"))
            return [
                *(own.get(each, f"{each},romfile=" if each == card else each) for each in command),
                "-bios",
                AARCH64,
            ]
        if self.secure_boot:
            command += ["-global", "driver=cfi.pflash01,property=secure,value=on"]
        if self.uefi:
            firmware = f"OVMF_CODE_4M{'.secboot' if self.secure_boot else ''}.fd"
            command += [
                "-drive", f"if=pflash,format=raw,readonly=on,file={OVMF / firmware}",
                "-drive", f"if=pflash,format=raw,file={variables}",
                # Without random numbers OVMF doesn't boot from the network.
                "-object", "rng-random,filename=/dev/urandom,id=rng0", "-device", "virtio-rng-pci,rng=rng0",
            ]  # fmt: skip
        return [*command, *self.options]
