# SPDX-License-Identifier: GPL-3.0-or-later
"""What the token of setup_proxmox can do, and what it can't: the modules as they are, run with nothing but its file."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.nocloud import nocloud
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.errors import PermissionDenied
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import seed

from tests.functional.pve_modules.helpers import ADMIN, machine
from tests.functional.pve_modules.test_pve_image import Mirror
from tests.lab.pve.state import Vm

TOP = Path(__file__).resolve().parents[3]
PROD = {"cluster": "prod", "vmid_start": 4000}
OTHER = {
    "name": "other",
    "memory": "512",
    "tags": "slipway;cluster.prod;role.agent;vmid.4000",
    "net0": "virtio,bridge=vmbr0",
}


@pytest.fixture
def token(host):
    """A storage for images, a token, and a VM of somebody else that even carries our tags and our first VMID."""
    host.ok("proxmox_storage", storage="local", content=["import", "iso"])
    host.ok("proxmox_access", **host.access(node_status=False))
    host.add_image()
    host.sim.cluster.vms[4000] = Vm(4000, "pve1", dict(OTHER))
    return host.token()


@pytest.fixture
def client(token):
    return Client(Connection.from_options(token.connection()))


@pytest.fixture
def mirror(monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with contextlib.closing(Mirror()) as found:
        found.publish(b"QFI\xfb" + bytes(60))
        yield found


def test_a_machines_life(token):
    made = token.ok("proxmox_vms", **PROD, vms=[machine("prod-agent1"), machine("prod-agent2", node="pve2")])
    assert sorted(vm["vmid"] for vm in made["vms"]) == [4001, 4002], "4000 is taken by a VM that the token can't see"
    with token.only_reads():
        again = [machine("prod-agent1"), machine("prod-agent2", node="pve2")]
        assert not token.ok("proxmox_vms", **PROD, vms=again)["changed"]
    keys = token.ok("proxmox_host_keys", cluster="prod", names=["prod-agent1"], timeout=20)
    assert keys["hosts"]["prod-agent1"]["keys"]
    assert token.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "joined"})["changed"]
    bigger = machine("prod-agent2", node="pve2", disk=20, memory=4096, allow_restart=True)
    assert token.ok("proxmox_vms", **PROD, vms=[bigger])["changed"]
    gone = token.ok("proxmox_vms", **PROD, vms=[{"name": f"prod-agent{n}", "state": "absent"} for n in (1, 2)])
    assert [each["action"] for each in gone["results"]] == ["deleted", "deleted"]
    assert set(token.sim.cluster.vms) == {4000}


def test_record_and_lock(token):
    taken = token.ok("cluster_record", **PROD, nodes=["pve1"], pool="prod", lock="acquired")
    assert taken["vmid"] == 4001
    token.fails("cluster_record", "held by", **PROD, nodes=["pve1"], pool="prod", lock="acquired")
    token.ok("cluster_record", cluster="prod", lock="renewed", lock_nonce=taken["nonce"])
    token.ok("cluster_record", cluster="prod", lock="released", lock_nonce=taken["nonce"])
    assert token.ok("cluster_record_info", cluster="prod")["exists"]
    assert token.ok("cluster_record", cluster="prod", state="absent")["changed"]


def test_seeds(token, client):
    files = nocloud("prod-agent1", "example.com", "admin", user_data="#cloud-config\n")
    volume = seed.volume("local", "prod", "prod-agent1", files)
    assert seed.ensure(client, "pve1", volume, files)
    assert not seed.ensure(client, "pve1", volume, files)


def test_images(token, mirror):
    options = {
        "name": "golden",
        "storage": "local",
        "nodes": ["pve1", "pve2"],
        "checksum_url": f"{mirror.url}/SHA256SUMS",
    }
    made = token.ok("proxmox_image", url=f"{mirror.url}/golden.qcow2", **options)
    assert made["fetched"] == {"pve1": "node", "pve2": "node"} and made["warnings"] == []
    vm = machine("prod-agent1", image=made["volume"])
    assert token.ok("proxmox_vms", **PROD, vms=[vm])["changed"]


def test_the_inventory_plugin(token, tmp_path):
    token.ok("proxmox_vms", **PROD, vms=[machine("prod-agent1")])
    source = tmp_path / "prod.proxmox.yml"
    source.write_text("plugin: slipway.cluster.proxmox\n")
    environment = {
        f"PROXMOX_{name}": str(value)
        for name, value in zip(
            ("HOST", "PORT", "USER", "TOKEN_ID", "TOKEN_SECRET", "CA_PATH"),
            (
                token.connection()[key]
                for key in ("api_host", "api_port", "api_user", "api_token_id", "api_token_secret", "ca_path")
            ),
        )
    }
    out = subprocess.run(
        [str(Path(sys.executable).parent / "ansible-inventory"), "-i", str(source), "--list"],
        check=True,
        capture_output=True,
        text=True,
        cwd=TOP,
        env={**os.environ, **environment, "ANSIBLE_CONFIG": str(TOP / "ansible.cfg")},
    )
    assert list(json.loads(out.stdout)["_meta"]["hostvars"]) == ["prod-agent1"]


def test_vms_outside_the_pool_are_not_seen(token):
    facts = token.ok("proxmox_cluster_info", vmids=[4000])
    assert facts["hidden_vmids"] == [4000] and facts["pools"] == ["prod"]
    info = token.ok("proxmox_vm_info", cluster="prod")
    assert info["vms"] == [] and info["foreign"] == []


@pytest.mark.parametrize(
    ("method", "path", "params"),
    [
        ("GET", "/nodes/pve1/qemu/4000/config", {}),
        ("PUT", "/nodes/pve1/qemu/4000/config", {"memory": 1024}),
        ("POST", "/nodes/pve1/qemu/4000/config", {"description": "x"}),
        ("POST", "/nodes/pve1/qemu/4000/status/start", {}),
        ("POST", "/nodes/pve1/qemu/4000/clone", {"newid": 4009, "pool": "prod"}),
        ("DELETE", "/nodes/pve1/qemu/4000", {"purge": 1}),
        ("POST", "/nodes/pve1/qemu", {"vmid": 4009}),
        ("PUT", "/pools", {"poolid": "prod", "vms": "4000", "allow-move": 1}),
        ("PUT", "/access/acl", {"path": "/vms/4000", "roles": "SlipwayVM", "tokens": "slipway@pve!prod"}),
        ("PUT", "/storage/local", {"content": "iso"}),
        ("POST", "/nodes/pve1/network", {"iface": "vmbr9", "type": "bridge"}),
        ("PUT", "/cluster/options", {"console": "html5"}),
        ("DELETE", "/nodes/pve1/storage/local/content/local:import/debian13.qcow2", {}),
    ],
)
def test_nothing_outside_can_be_changed(token, client, method, path, params):
    before = dict(token.sim.cluster.vms[4000].conf)
    with pytest.raises(PermissionDenied):
        client.request(method, path, params)
    assert set(token.sim.cluster.vms) == {4000} and token.sim.cluster.vms[4000].conf == before
    assert token.sim.cluster.users.vm_pools == {}


def test_by_the_modules_neither(token):
    taken = {"name": "prod-agent1", "vmid": 4000, "node": "pve1", "pool": "prod"}
    token.fails("proxmox_vm", **{**PROD, **taken})
    assert token.ok("proxmox_vm", **PROD, name="other", state="absent")["action"] in ("absent", "unchanged")
    assert token.sim.cluster.vms[4000].conf == OTHER


def test_bridges_and_storages_that_were_not_named(token):
    token.fails("proxmox_vms", "SDN.Use", **PROD, vms=[machine(nics=[{"bridge": "vmbr1"}])])
    token.ok("proxmox_cluster_info")
    admin = token.ok("proxmox_cluster_info", **ADMIN)
    assert "vmbr1" in admin["nodes"]["pve1"]["bridges"]
    assert token.ok("proxmox_cluster_info")["nodes"]["pve1"]["bridges"] == ["vmbr0"]
