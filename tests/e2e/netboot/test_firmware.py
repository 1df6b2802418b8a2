# SPDX-License-Identifier: GPL-3.0-or-later
"""Real firmware finds its way to the boot service in each of the boot server's modes, and from there to its disk.

dnsmasq runs with the role's configuration and the boot service as it is. Installations are for test_machines.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import jinja2
import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import fat
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.layout import pxe_server_plan
from boot_server import OPTIONS

from tests.lab.machines import host
from tests.lab.machines.instance import BRIDGE, TOP, Instance
from tests.lab.net import namespace
from tests.lab.netboot import image
from tests.lab.netboot.image import run
from tests.lab.netboot.qemu import Machine

pytestmark = pytest.mark.lab
ADDRESS = "192.0.2.5"
BOOT, FILES = f"http://{ADDRESS}:8068", f"http://{ADDRESS}:8067"
# OVMF tries HTTP after PXE, which these settings switch off.
NO_PXE = [word for version in (4, 6) for word in ("-fw_cfg", f"name=opt/org.tianocore/IPv{version}PXESupport,string=n")]


def told(loader: str) -> list[str]:
    """What the play says in mode external, as dnsmasq takes it."""
    return [
        "dhcp-match=set:efi,option:client-arch,7",
        "dhcp-match=set:http,option:client-arch,16",
        "dhcp-userclass=set:ipxe,iPXE",
        f"dhcp-boot=tag:!ipxe,tag:!efi,tag:!http,undionly.kpxe,,{ADDRESS}",
        f"dhcp-boot=tag:!ipxe,tag:efi,{loader},,{ADDRESS}",
        f"dhcp-boot=tag:!ipxe,tag:http,{FILES}/install/snponly.efi",
        "dhcp-option-force=tag:!ipxe,tag:http,option:vendor-class,HTTPClient",
        f"dhcp-boot=tag:ipxe,{BOOT}/boot.ipxe",
    ]


def old_system(disk: Path) -> None:
    """A first disk whose loader comes first by its name as well, and leads nowhere."""
    loader = disk.with_name("old")
    loader.mkdir()
    shutil.copy(TOP / "roles/pxe_server/files/build_loader", loader)
    (loader / "local.cfg").write_text("echo 'this is the old system'\nsleep 9999\n")
    run(str(loader / "build_loader"), str(loader / "shimx64.efi"))
    with open(disk, "wb") as data:
        data.truncate(64 << 20)
    run("sfdisk", "-q", str(disk), stdin="label: gpt\nstart=2048, type=uefi\n")
    files = ["-i", f"{disk}@@1M"]
    run("mformat", *files, "-T", str(60 << 11), "::")
    run("mmd", *files, "::/EFI", "::/EFI/debian")
    run("mcopy", *files, str(loader / "shimx64.efi"), "::/EFI/debian/")


def add_seed(disk: Path) -> None:
    """The settings of the first boot, which the installer leaves on the disk."""
    start = disk.stat().st_size >> 9
    with open(disk, "r+b") as data:
        data.seek(start << 9)
        data.write(fat.image({"meta-data": "{}", "user-data": "#cloud-config\n"}) + bytes(1 << 20))
    run("sfdisk", "-q", "--relocate", "gpt-bak-std", str(disk))
    run("sfdisk", "-q", "--append", str(disk), stdin=f"start={start}, size={fat.SECTORS}\n")


class Site:
    """A network with a boot server's programs on one machine, and the site's own DHCP server on another."""

    def __init__(self, folder: Path, mode: str, firmware: str) -> None:
        self.instance = Instance(f"firmware-{os.getpid()}")
        self.netns = f"{self.instance.netns}-boot"
        self.folder, self.mode, self.firmware = folder, mode, firmware
        self.secure = firmware == "secure"
        # The same server with Secure Boot off.
        self.signed = self.secure or firmware == "signed"
        self.loader = "shimx64.efi" if self.signed else "snponly.efi"
        self.processes: list[subprocess.Popen[bytes]] = []
        self.machine: Machine | None = None

    def up(self) -> None:
        namespace.create(self.instance)
        namespace.ip("netns", "add", self.netns)
        lines = [f"link add boot type veth peer name eth0 netns {self.netns}", f"link set boot master {BRIDGE} up"]
        namespace.ip("-batch", "-", netns=self.instance.netns, batch="\n".join(lines) + "\n")
        lines = [f"address add {ADDRESS}/24 dev eth0", "link set eth0 up", "link set lo up"]
        namespace.ip("-batch", "-", netns=self.netns, batch="\n".join(lines) + "\n")
        for name in ("files/install", "dhcp", "entries"):
            (self.folder / name).mkdir(parents=True)
        for name in ("undionly.kpxe", "snponly.efi"):
            shutil.copy(f"/usr/lib/ipxe/{name}", self.folder / "files/install")
        run(str(TOP / "roles/pxe_server/files/build_loader"), f"{self.folder}/files/install/local.efi")
        if self.signed:
            self.signed_programs()
        (self.folder / "_netboot").symlink_to(TOP / "plugins/module_utils/_netboot")
        shutil.copy(TOP / "roles/pxe_server/files/boot_service.py", self.folder)
        config = {
            "listen": f"{ADDRESS}:8068",
            "boot_url": BOOT,
            "files_url": FILES,
            "entries": f"{self.folder}/entries",
        }
        (self.folder / "config.json").write_text(json.dumps(config))
        (self.folder / "ours.conf").write_text(self.configuration())
        python = [sys.executable, "-B"]
        self.start(self.netns, *python, f"{self.folder}/boot_service.py", f"{self.folder}/config.json")
        self.start(self.netns, *python, "-m", "http.server", "-b", ADDRESS, "-d", f"{self.folder}/files", "8067")
        self.start(self.netns, "dnsmasq", "-k", "--user=root", "--pid-file=", f"--conf-file={self.folder}/ours.conf")
        if self.mode != "server":
            lines = ["port=0", f"interface={BRIDGE}", "bind-interfaces", "dhcp-range=192.0.2.200,192.0.2.250,1h"]
            lines += told(self.loader) if self.mode == "external" else []
            (self.folder / "site.conf").write_text("\n".join([*lines, f"dhcp-leasefile={self.folder}/site.leases\n"]))
            site = ["dnsmasq", "-k", "--user=root", "--pid-file=", f"--conf-file={self.folder}/site.conf"]
            self.start(self.instance.netns, *site)

    def signed_programs(self) -> None:
        """As build_environment and the role leave them."""
        install = self.folder / "files/install"
        (self.folder / "signed").mkdir()
        shim, grubs = image.signed_loaders(self.folder / "signed")
        shutil.copy(shim, install / "shimx64.efi")
        shutil.copy(grubs / "grubnetx64.efi.signed", install / "grubx64.efi")
        shutil.copy(TOP / "roles/pxe_server/files/local.cfg", install)
        (install / "grub/armed").mkdir(parents=True)
        shutil.copy(TOP / "roles/pxe_server/files/grub.cfg", install / "grub")

    def configuration(self) -> str:
        """The role's template, filled as the role does."""
        options: dict[str, Any] = {
            **OPTIONS, "pxe_server_mode": self.mode, "pxe_server_address": ADDRESS,
            "pxe_server_range": {"first": "192.0.2.100", "last": "192.0.2.199"},
        }  # fmt: skip
        own = {"link": "eth0", "uefi": self.loader, "data": self.folder, "boot_url": BOOT, "files_url": FILES}
        environment = jinja2.Environment(trim_blocks=True, undefined=jinja2.StrictUndefined)
        template = environment.from_string((TOP / "roles/pxe_server/templates/dnsmasq.conf.j2").read_text())
        return template.render(ansible_managed="", **options, __pxe_server_plan={**pxe_server_plan(options), **own})

    def start(self, netns: str, *command: str) -> None:
        with open(self.folder / "log", "ab") as log:
            inside = ["ip", "netns", "exec", netns, *command]
            self.processes.append(subprocess.Popen(inside, stdout=log, stderr=log, preexec_fn=host.die_with_parent))

    def boot(self) -> Machine:
        self.machine = Machine(
            self.instance, "new", "02:00:00:00:00:51", uefi=self.firmware != "bios", secure_boot=self.secure,
            options=NO_PXE if self.firmware == "http" else [],
        )  # fmt: skip
        self.machine.folder.mkdir(parents=True)
        system = self.machine.disk
        if self.firmware in ("uefi", "bios"):
            # It was installed to the second disk.
            system = self.machine.folder / "system.raw"
            self.machine.more_disks = [system]
        run("zstd", "-dq", str(image.build()), "-o", str(system))
        if self.firmware == "uefi":
            old_system(self.machine.disk)
            add_seed(system)
        self.machine.start()
        return self.machine

    def asked(self, seconds: float) -> str:
        """What the boot service has said of the machine when it asked for its own script."""
        assert self.machine is not None
        deadline = time.monotonic() + seconds
        while True:
            said = (self.folder / "log").read_text(errors="replace")
            found = [line for line in said.splitlines() if line.startswith("02-00-00-00-00-51 at ")]
            if found:
                return found[0]
            assert time.monotonic() < deadline and not self.machine.off(), said[-6000:] + self.machine.console[-2000:]
            time.sleep(0.2)

    def down(self) -> None:
        if self.machine:
            self.machine.remove()
        for process in self.processes:
            process.kill()
            process.wait(10)
        namespace.ip("netns", "delete", self.netns)
        namespace.delete(self.instance)
        shutil.rmtree(self.instance.dir, ignore_errors=True)


@pytest.fixture
def site(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Site]:
    found = Site(tmp_path, *request.param.split())
    try:
        found.up()
        yield found
    finally:
        found.down()


@pytest.mark.parametrize(
    "site",
    [
        "proxy uefi",
        *(
            pytest.param(way, marks=pytest.mark.long)
            for way in (
                "proxy bios", "external uefi", "external bios", "external http", "server uefi", "server bios",
                "server http", "external secure", "server secure", "server signed",
            )
        ),
    ],
    indirect=True,
)  # fmt: skip
def test_from_power_on_to_the_system_on_the_disk(site: Site) -> None:
    machine = site.boot()
    if site.signed:
        machine.wait_for("slipway: nothing to install, starting from the disk", 300)
    else:
        said = site.asked(300)
        assert "starts from its disk: nobody has armed it" in said
        ours = said.split()[2].startswith("192.0.2.1")
        assert ours == (site.mode == "server"), "only in mode server the address is one of ours"
    machine.wait_for("Linux version", 200)
    if site.secure:
        machine.wait_for("Secure boot enabled", 60)
