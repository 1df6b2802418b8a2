# SPDX-License-Identifier: GPL-3.0-or-later
"""proxmox_cluster_info, asked by a token that sees little."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import ADMIN, Lab
from tests.lab.pve.state import GIB, Vm

NEEDS = {
    "pool": "prod",
    "storages": ["local-lvm"],
    "image_storages": ["local"],
    "bridges": ["vmbr0"],
    "nodes": ["pve1", "pve2", "pve3"],
    "download": True,
    "node_status": True,
}


@pytest.fixture
def token(host):
    host.ok("proxmox_access", **host.access())
    return host.token()


def foreign(lab: Lab, *vmids: int, memory: str = "2048", **conf) -> None:
    for vmid in vmids:
        lab.sim.cluster.vms[vmid] = Vm(vmid, "pve1", {"name": f"other{vmid}", "memory": memory, **conf})


def test_nothing_is_missing(token):
    with token.only_reads():
        assert token.ok("proxmox_cluster_info", needs=NEEDS)["missing_privileges"] == []
    assert "missing_privileges" not in token.ok("proxmox_cluster_info")


def test_cpu_types_by_the_processors_flags(token):
    old, older, hidden = (token.sim.cluster.nodes[name] for name in ("pve1", "pve2", "pve3"))
    old.cpu_flags = old.cpu_flags.replace(" avx2", "")
    older.cpu_flags = older.cpu_flags.replace(" aes", "")
    hidden.cpu_flags = ""
    nodes = token.ok("proxmox_cluster_info")["nodes"]
    assert [node["cpu_types"] for node in nodes.values()] == [["x86-64-v2", "x86-64-v2-AES"], ["x86-64-v2"], None]


def test_each_missing_privilege_is_named(token):
    users = token.sim.cluster.users
    users.roles["SlipwayImage"] -= {"Datastore.AllocateTemplate"}
    users.changed()
    users.forget(path="/sdn/zones/localnetwork/vmbr0", who="slipway@pve")
    users.forget(path="/nodes/pve2", who="slipway@pve!prod", role="SlipwayDownload")
    missing = token.ok("proxmox_cluster_info", needs=NEEDS)["missing_privileges"]
    assert [(each["path"], each["privilege"]) for each in missing] == [
        ("/storage/local", "Datastore.AllocateTemplate"),
        ("/sdn/zones/localnetwork/vmbr0", "SDN.Use"),
        ("/nodes/pve2", "Sys.AccessNetwork"),
    ]
    assert all("setup_proxmox" in each["way_out"] and each["needed_for"] for each in missing)


def test_administrators_lack_nothing(host):
    assert host.ok("proxmox_cluster_info", needs=NEEDS)["missing_privileges"] == []
    assert host.ok("proxmox_cluster_info", **ADMIN, api_password=None, needs=NEEDS)["missing_privileges"] == []


def test_vmids_of_guests_that_are_not_seen(token):
    foreign(token, 4000, 4001, 4003, 4100)
    facts = token.ok("proxmox_cluster_info", vmid_range={"start": 4000, "count": 3}, vmids=[4100, 4101])
    assert facts["hidden_vmids"] == facts["used_vmids"] == [4000, 4001, 4003, 4100]
    assert token.ok("proxmox_cluster_info")["used_vmids"] == []


def test_a_range_that_is_full(token):
    foreign(token, 999999999)
    token.fails("proxmox_cluster_info", "not enough free VMIDs", vmid_range={"start": 999999998, "count": 2})


def test_the_memory_of_nodes_and_guests(host):
    """A guest that is off counts apart, but for a cluster's machine, which is soon started again."""
    foreign(host, 100, 101, 103)
    foreign(host, 102, template=1)
    host.vm(100).running = True
    host.vm(101).conf["tags"] = "slipway;cluster.test"
    nodes = host.ok("proxmox_cluster_info")["nodes"]
    assert nodes["pve1"]["memory_guests"] == 4 * GIB and "memory_guests" not in nodes["pve2"]
    assert nodes["pve1"]["memory_off"] == 2 * GIB
    assert nodes["pve1"]["memory"] == 256 * GIB and nodes["pve1"]["memory_used"] <= nodes["pve1"]["memory"]
