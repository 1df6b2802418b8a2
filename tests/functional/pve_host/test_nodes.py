# SPDX-License-Identifier: GPL-3.0-or-later
"""proxmox_storage and proxmox_repositories."""

from __future__ import annotations

import pytest

from tests.functional.pve_host.helpers import ROOT
from tests.lab.pve import apt

ENTERPRISE = "enterprise"


def enabled(host, node="pve1"):
    """Handles of the repositories that are on, by the server's own table."""
    cluster = host.sim.cluster
    files = apt.files_of(cluster, cluster.nodes[node])
    return {
        handle for handle, (_path, wanted) in apt.standard(cluster).items() if apt._status(files, wanted).get("status")
    }


# -- repositories


def test_repositories(host):
    ceph = f"ceph-{apt.CEPH_INSTALLED[host.sim.cluster.version[0]]}-enterprise"
    assert enabled(host) == {"enterprise", ceph}
    with host.only_reads():
        foretold = host.ok("proxmox_repositories", check=True)
    made = host.ok("proxmox_repositories")
    assert made["changed"] and {key: made[key] for key in ("changes", "nodes", "diff")} == {
        key: foretold[key] for key in ("changes", "nodes", "diff")
    }
    assert len(made["changes"]) == 9 and made["errors"] == []
    for node in ("pve1", "pve2", "pve3"):
        assert enabled(host, node) == {"no-subscription"}
        assert made["nodes"][node] == {ceph: False, "enterprise": False, "no-subscription": True}
    with host.only_reads():
        again = host.ok("proxmox_repositories")
    assert not again["changed"] and again["diff"]["before"] == again["diff"]["after"] == made["diff"]["after"]
    back = host.ok("proxmox_repositories", enterprise=True, no_subscription=False, nodes=["pve2"])
    assert back["changed"] and enabled(host, "pve2") == {"enterprise"} and enabled(host) == {"no-subscription"}


def test_the_format_is_that_of_the_release(host):
    host.ok("proxmox_repositories", nodes=["pve1"])
    files = apt.files_of(host.sim.cluster, host.sim.cluster.nodes["pve1"])
    kinds = {entry["FileType"] for entries in files.values() for entry in entries}
    assert kinds == ({"sources"} if host.sim.cluster.version >= (9,) else {"list"})
    # Nothing was lost, the subscription may be bought next week.
    assert any(entry["Components"] == ["pve-enterprise"] for entries in files.values() for entry in entries)


def test_nodes_with_ceph(host):
    release = apt.CEPH_INSTALLED[host.sim.cluster.version[0]]
    host.ok("proxmox_repositories", ceph=True)
    assert enabled(host) == {"no-subscription", f"ceph-{release}-no-subscription"}
    host.ok("proxmox_repositories")
    assert enabled(host) == {"no-subscription", f"ceph-{release}-no-subscription"}, "in use, perhaps"


def test_somebody_else_writes_meanwhile(host):
    """A digest that no longer fits ends the run, the next one begins anew."""
    host.sim.faults(
        {
            "method": "POST",
            "path_regex": "/apt/repositories",
            "status": 500,
            "message": "detected modified configuration - file changed by other user? Try again.",
        }
    )
    failed = host.fails("proxmox_repositories", "run again", nodes=["pve1"])
    assert failed["error"]["kind"] == "digest_mismatch"
    assert host.ok("proxmox_repositories", nodes=["pve1"])["changed"]


def test_repositories_need_an_administrator(host):
    host.ok("proxmox_access", **host.access(node_status=False))
    host.token().fails("proxmox_repositories", "administrator", nodes=["pve1"])


def test_a_node_that_is_not_there(host):
    host.fails("proxmox_repositories", "APT repositories of node nope", nodes=["nope"])


# -- storages


def test_storage(host):
    options = {"storage": "local", "content": ["import", "iso"]}
    with host.only_reads():
        foretold = host.ok("proxmox_storage", check=True, **options)
    made = host.ok("proxmox_storage", **options)
    assert made["changes"] == foretold["changes"] == ["allow import on storage local"]
    assert made["content"] == foretold["content"] == ["backup", "import", "iso", "vztmpl"]
    assert set(host.sim.cluster.storages["local"].content) == set(made["content"])
    with host.only_reads():
        assert not host.ok("proxmox_storage", **options)["changed"]


def test_storage_errors(host):
    host.fails("proxmox_storage", "read the configuration of storage nope", storage="nope", content=["iso"])
    host.ok("proxmox_access", **host.access())
    host.token().fails("proxmox_storage", "administrator", storage="local", content=["snippets"])


@pytest.mark.parametrize("status", [596, 500])
def test_a_storage_write_that_fails(host, status):
    host.sim.faults({"method": "PUT", "path_regex": "/storage/local", "status": status, "message": "broken"})
    failed = host.fails(
        "proxmox_storage", "Unable to allow import on storage local", storage="local", content=["import"]
    )
    assert failed["error"]["way_out"]
    assert host.ok("proxmox_storage", storage="local", content=["import"])["changed"]


def test_a_server_that_does_not_answer(host):
    gone = {**ROOT, "api_host": "127.0.0.1", "api_port": 1}
    for module, options in (
        ("proxmox_storage", {"storage": "local", "content": ["iso"]}),
        ("proxmox_repositories", {}),
    ):
        assert host.fails(module, "127.0.0.1", **gone, **options)["error"]["kind"] == "unreachable"
    assert host.fails("proxmox_access", **gone, **host.access())["error"]["kind"] == "unreachable"
