# SPDX-License-Identifier: GPL-3.0-or-later
"""machine_power for VMs: found and owned as by proxmox_vm, and from the network for one start."""

from __future__ import annotations

import re

import pytest

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}
ONE = {"name": "prod-agent1", "cluster": "prod"}


@pytest.fixture
def vm(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    return lab.vm(4000)


def boot(vm):
    """(what the running VM was started with, what the next cold start will use)"""
    return vm.conf["boot"], vm.pending.get("boot", vm.conf["boot"])


def test_on_off_restarted(lab, vm):
    with lab.only_reads():
        assert lab.ok("machine_power", check=True, **ONE)["action"] == "started"
    assert lab.ok("machine_power", **ONE)["machine"] == {"name": "prod-agent1", "power": "on", "boot": None}
    with lab.only_reads():
        assert not lab.ok("machine_power", **ONE)["changed"]
    assert lab.ok("machine_power", state="restarted", **ONE)["action"] == "restarted" and vm.running
    assert lab.ok("machine_power", state="off", **ONE)["action"] == "stopped" and not vm.running
    with lab.only_reads():
        assert not lab.ok("machine_power", state="off", **ONE)["changed"]


def test_one_start_from_the_network(lab, vm):
    assert lab.ok("machine_power", boot="network", **ONE)["machine"]["boot"] == "network"
    assert boot(vm) == ("order=net0;scsi0", "order=scsi0;net0") and vm.running
    with lab.only_reads():
        assert not lab.ok("machine_power", boot="network", **ONE)["changed"]
    lab.ok("machine_power", state="restarted", **ONE)
    assert boot(vm) == ("order=scsi0;net0", "order=scsi0;net0")
    lab.ok("machine_power", state="restarted", boot="network", **ONE)
    assert boot(vm) == ("order=net0;scsi0", "order=scsi0;net0")


def test_a_run_that_was_killed_after_the_start_is_finished(lab, vm):
    lab.ok("proxmox_vm", **PROD, **machine(boot=["net0", "scsi0"]))
    assert boot(vm)[1] == "order=net0;scsi0" and vm.running
    with lab.only_reads():
        assert lab.ok("machine_power", check=True, boot="network", **ONE)["changed"]
    result = lab.ok("machine_power", boot="network", **ONE)
    assert result["changed"] and result["action"] == "unchanged"
    assert result["diff"] == {"before": {"power": "on"}, "after": {"power": "on", "boot": "disk"}}
    assert boot(vm) == ("order=net0;scsi0", "order=scsi0;net0")


def test_machines_of_others_are_left_alone(lab, vm):
    vm.conf["tags"] = "slipway;cluster.other;vmid.4000"
    with lab.only_reads():
        lab.fails("machine_power", "cluster prod has no machine prod-agent1", state="off", **ONE)
        lab.fails("machine_power", "cluster: the driver proxmox needs it", name="prod-agent1")


def test_the_plug_is_not_pulled_when_that_is_forbidden(lab):
    deaf = {"name": "prod-agent1", "node": "pve1", "pool": "prod", "storage": "local-lvm", "disk": 1}
    lab.ok("proxmox_vm", **PROD, **deaf, state="started")
    lab.fails("machine_power", "did not shut down within 1 s", state="off", shutdown_timeout=1, force=False, **ONE)
    lab.ok("machine_power", state="off", shutdown_timeout=1, **ONE)
    assert not lab.vm(4000).running


def test_without_a_connection(lab):
    lab.fails("machine_power", "no Proxmox API end point is given", "PROXMOX_HOST", api_host=None, **ONE)


def test_a_vm_of_the_pool_is_known_by_vmid_and_mac(lab, vm):
    mac = re.search(r"(\w\w:){5}\w\w", vm.conf["net0"])[0]
    pooled = {"name": "rack1", "mac": mac.replace(":", "-"), "power": {"driver": "proxmox", "vmid": 4000}}
    with lab.only_reads():
        lab.fails("machine_power", "it is prod-agent1 of cluster prod", **pooled)
        del vm.conf["tags"]
        lab.fails(
            "machine_power", f"with {mac.lower()}, not 02:00:00:00:00:51", **{**pooled, "mac": "02:00:00:00:00:51"}
        )
        lab.fails("machine_power", "mac: power.vmid needs it", **{**pooled, "mac": None})
        lab.fails("machine_power", "lists no such VM", **{**pooled, "power": {"driver": "proxmox", "vmid": 4001}})
    assert lab.ok("machine_power", boot="network", **pooled)["action"] == "started"
    assert boot(vm) == ("order=net0;scsi0", "order=scsi0;net0")
    assert lab.ok("machine_power", state="off", **pooled)["action"] == "stopped" and not vm.running
