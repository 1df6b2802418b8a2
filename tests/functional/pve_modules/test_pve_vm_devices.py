# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that take more than rights on the VM: check mode says what the server would refuse."""

from __future__ import annotations

import pytest

from tests.functional.pve_host.helpers import ROOT
from tests.functional.pve_modules.helpers import machine
from tests.functional.pve_modules.test_pve_vm_clone import make_source, wish

PROD = {"cluster": "prod", "vmid_start": 4000}
LEFT_TO_ROOT = {
    "usb0": "host=1234:5678",
    "hostpci0": "0000:01:00.0,pcie=1",
    "hostpci1": "mapping=gpu0,romfile=x.rom",
    "serial1": "/dev/ttyS0",
    "parallel0": "/dev/parport0",
    "args": "-device x",
    "affinity": "0-3",
    "hugepages": "1024",
    "scsi5": "/dev/disk/by-id/x",
}
MAPPED = {
    "usb0": ("mapping=key", "usb/key"),
    "hostpci0": ("mapping=gpu0,pcie=1", "pci/gpu0"),
    "virtiofs0": ("media", "dir/media"),
    "rng0": ("source=/dev/hwrng", "hwrng"),
}


@pytest.mark.parametrize("option", LEFT_TO_ROOT)
def test_what_only_root_may_set(lab, option):
    config = {option: LEFT_TO_ROOT[option]}
    lab.ok("proxmox_vm", **PROD, **machine("there", state="present"))
    for check in (True, False):
        with lab.only_reads():
            for name in ("there", "new"):
                result = lab.fails(
                    "proxmox_vm", f"set {option}", "root@pam", check=check, **PROD, **machine(name, config=config)
                )
                assert result["error"]["kind"] == "permission_denied"


def test_what_root_has_set_stays(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    lab.ok("proxmox_vm", **PROD, **ROOT, name="prod-agent1", config={"usb0": "host=1234:5678", "affinity": "0"})
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **machine(state="present"))["changed"]
        for config in ({"usb0": "spice"}, {"usb0": None}, {"affinity": None}):
            lab.fails("proxmox_vm", "root@pam", **PROD, name="prod-agent1", config=config)


@pytest.mark.parametrize("option", MAPPED)
def test_mapped_devices(lab, option):
    value, mapping = MAPPED[option]
    lab.ok("proxmox_vm", **PROD, **machine("there", state="present"))
    for check in (True, False):
        with lab.only_reads():
            for name in ("there", "new"):
                words = (f"Mapping.Use on /mapping/{mapping}", "setup_proxmox")
                lab.fails("proxmox_vm", *words, check=check, **PROD, **machine(name, config={option: value}))
    for kind, who in (("user", "slipway@pve"), ("token", "slipway@pve!ci")):
        lab.sim.cluster.users.grant(f"/mapping/{mapping}", kind, who, "PVEMappingUser")
    for name in ("there", "new"):
        lab.ok("proxmox_vm", **PROD, **machine(name, state="present", config={option: value}))
        with lab.only_reads():
            assert not lab.ok("proxmox_vm", **PROD, **machine(name, state="present", config={option: value}))["changed"]


def test_a_clone_has_the_devices_of_its_source(lab):
    make_source(lab)
    lab.vm(3000).conf["hostpci0"] = "mapping=gpu0"
    for check in (True, False):
        with lab.only_reads():
            lab.fails("proxmox_vm", "Mapping.Use on /mapping/pci/gpu0", check=check, **PROD, **wish())
