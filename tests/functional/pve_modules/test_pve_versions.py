# SPDX-License-Identifier: GPL-3.0-or-later
"""The same on every supported release, and with a resource list that lags behind as the real one does."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import Lab, machine
from tests.lab.pve.server import Simulator

PROD = {"cluster": "prod", "vmid_start": 4000}


@pytest.fixture(params=["8.4", "9.1", "9.2"])
def release(request):
    with Simulator(scenario="lab", pve=request.param) as sim:
        yield Lab(sim)


def test_a_life_on_every_release(release):
    lab = release
    vms = [
        machine("prod-agent1", tags=["role.agent", "class.agent", "state.installing", "Mine"]),
        machine("prod-agent2", node="pve2", nics=[{"bridge": "vmbr0", "vlan": 7}], config={"bios": "seabios"}),
    ]
    created = lab.ok("proxmox_vms", **PROD, vms=vms)
    assert [entry["action"] for entry in created["results"]] == ["created", "created"]
    assert "mine" in created["vms"][0]["tags"]
    with lab.only_reads():
        again = lab.ok("proxmox_vms", **PROD, vms=vms)
    assert not again["changed"] and [entry["pending"] for entry in again["results"]] == [[], []]
    states = {"prod-agent1": "ready", "prod-agent2": "ready"}
    assert lab.ok("proxmox_vm_tags", cluster="prod", states=states)["changed"]
    changed = lab.ok("proxmox_vms", **PROD, vms=[{**vm, "memory": 4096, "allow_restart": True} for vm in vms])
    assert [entry["action"] for entry in changed["results"]] == ["updated", "updated"]
    assert all(vm["config"]["memory"] == 4096 and vm["config"]["pending"] == [] for vm in changed["vms"])
    keys = lab.ok("proxmox_host_keys", cluster="prod", names=list(states), timeout=20)
    assert all(host["keys"] for host in keys["hosts"].values())
    taken = lab.ok("cluster_record", **PROD, nodes=["pve1"], pool="prod", lock="acquired")
    assert lab.ok("cluster_record", cluster="prod", lock="released", lock_nonce=taken["nonce"])["changed"]
    assert lab.ok("cluster_record", cluster="prod", state="absent")["changed"]
    facts = lab.ok("proxmox_cluster_info", vmids=[4000])
    assert facts["used_vmids"] == [4000, 4001] and facts["volumes"]
    gone = lab.ok("proxmox_vms", **PROD, vms=[{"name": vm["name"], "state": "absent"} for vm in vms])
    assert [entry["action"] for entry in gone["results"]] == ["deleted", "deleted"] and lab.sim.cluster.vms == {}


@pytest.fixture
def lagging():
    """Names and statuses in the list come from statistics that are renewed every ten seconds."""
    with Simulator(scenario="lab", pve="9.2", stats_interval=10) as sim:
        yield Lab(sim)


def test_the_list_lags_behind(lagging):
    lab = lagging
    result = lab.ok("proxmox_vms", **PROD, vms=[machine()])
    assert result["vms"][0]["status"] == "running"
    with lab.only_reads():
        again = lab.ok("proxmox_vms", **PROD, vms=[machine()])
    assert not again["changed"] and again["vms"][0]["vmid"] == 4000
    info = lab.ok("proxmox_vm_info", cluster="prod")["vms"]
    assert [(vm["name"], vm["role"]) for vm in info] == [("prod-agent1", "agent")]
    assert lab.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "ready"})["changed"]
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")["action"] == "stopped"
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="started")["action"] == "started"
    taken = lab.ok("cluster_record", **PROD, nodes=["pve1"], pool="prod", lock="acquired")
    lab.fails("cluster_record", "held by", **PROD, nodes=["pve1"], pool="prod", lock="acquired")
    assert taken["vmid"] == 4001 and sorted(lab.sim.cluster.vms) == [4000, 4001]
    assert lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["action"] == "deleted"
