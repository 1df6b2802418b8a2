# SPDX-License-Identifier: GPL-3.0-or-later
"""What site and its sisters decide once the hosts were looked at."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.hosts import helper_of
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.convergence import convergence_plan

from tests.unit.spec_check.example import changed

VERSION = "v1.35.7+rke2r1"
SERVERS = ["prod-server1", "prod-server2", "prod-server3"]


def node(name: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "etcd": True, "voter": True, "version": VERSION, "maintenance": "", **more}


def plan(nodes: list[dict], targets: list[str] = SERVERS, record: dict | None = None, **looks: Any) -> dict[str, Any]:
    spec = changed(hosts={}, **looks.pop("spec", {}))
    state = {
        "hosts": plan_machines(spec),
        "connected": SERVERS,
        "targets": targets,
        "record": record or {},
        "version": VERSION,
    }
    lock = looks.pop("lock", [])
    members = {"prod-server1": {"available": bool(nodes), "nodes": nodes, "reboot_lock": lock}}
    looks = {"preflight": {}, "installs": {}, "configs": {}, **looks}
    return convergence_plan(state, normalise(spec), members=members, **looks)


def test_a_new_cluster_gets_the_resolved_version():
    found = plan([])
    assert (found["refusal"], found["install_version"], found["kubectl_host"]) == ("", VERSION, "")
    assert found["values"] == {"rke2_version": VERSION, "rke2_channel": "", "vrrp_router_id": 10}


def test_a_channel_is_resolved_once():
    kept = {"rke2_version": "v1.34.2+rke2r1", "rke2_channel": "stable"}
    assert plan([], record=kept, spec={"rke2": {"channel": "stable"}})["install_version"] == "v1.34.2+rke2r1"
    assert plan([], record=kept, spec={"rke2": {"channel": "latest"}})["install_version"] == VERSION


def test_only_upgrade_changes_the_version_of_a_cluster():
    old = "v1.34.2+rke2r1"
    found = plan([node("prod-server1", version=old), node("prod-server2")])
    assert found["install_version"] == old
    assert (
        found["version_note"] == f"the desired version is {VERSION}, the cluster runs {old} and {VERSION}: run upgrade"
    )


@pytest.mark.parametrize(("name", "holds"), [("prod-server1", False), ("prod-server2", True), ("prod-server3", True)])
def test_kured_waits_while_a_server_joins(name, holds):
    found = plan([node("prod-server1"), node("prod-server2", voter=False)])
    assert found["told"][name]["variables"]["slipway_holds_kured"] is holds
    assert "slipway_reboot_lock" in found["told"]["prod-server1"]["groups"]
    assert not any(each["variables"]["slipway_holds_kured"] for each in plan([])["told"].values())


@pytest.mark.parametrize(("joining", "refused"), [(["prod-server1"], False), (SERVERS, True)])
def test_a_new_server_must_be_like_the_others(joining, refused):
    """Only who joins can be unlike; that upgrade is due is told otherwise."""
    configs = {"prod-server1": {"node-name": "s1", "ingress-controller": "ingress-nginx"}}
    spec = {"rke2": {"config": {"ingress-controller": "traefik"}}}
    found = plan([node("prod-server1")], joining, configs=configs, spec=spec)
    assert (
        "No server can join prod-server1" in found["refusal"] and "Run upgrade first" in found["refusal"]
    ) is refused


def test_the_certificate_gets_the_names_of_the_end_point():
    installs = {"prod-server1": {"lacking_names": ["192.0.2.10"]}, "prod-server2": {"lacking_names": []}}
    nodes = [node("prod-server1"), node("prod-server2", maintenance="new certificate"), node("prod-server3")]
    found = plan(nodes, installs=installs)
    assert found["notes"] == [
        "prod-server1: RKE2 restarts for a certificate that is for 192.0.2.10",
        "prod-server2: RKE2 restarts for a certificate that is for 192.0.2.10, api.k8s.example.com",
    ]
    told = found["told"]
    outdated = [name for name, each in told.items() if "slipway_certificate_outdated" in each["groups"]]
    assert outdated == ["prod-server1", "prod-server2"]
    found = plan(nodes, ["prod-server3"], installs=installs, spec={"limit": ["prod-server3"]})
    assert "slipway_limit leaves it out" in found["refusal"]


def test_a_server_that_has_no_cluster_yet_looks_after_no_other():
    """While one server grows to three, only the first can be asked."""
    members = {"s1": {"available": True}, "new": {"available": False}}
    assert [helper_of(name, members) for name in ("s1", "new")] == ["s1", "s1"]
    assert helper_of("s1", {**members, "s2": {"available": True}}) == "s2"


def test_a_host_that_can_not_be_reached_ends_the_run_before_anything_changes():
    gone = {"prod-server2": {"unreachable": True, "msg": "Connection timed out"}}
    assert plan([], installs=gone)["refusal"].startswith("prod-server2 can't be reached by SSH: Connection timed out.")
    assert plan([], targets=["prod-server1"], installs=gone)["refusal"] == ""


def look(version: str, running: bool = True) -> dict[str, Any]:
    """What rke2_install_info tells of a server."""
    unit = {"enabled": True, "running": running, "active": "active" if running else "inactive"}
    host = {"version": version, "complete": True, "config": {"exists": True}, "services": {"rke2-server": unit}}
    return {"host": {**host, "distribution": "rke2", "arch": "amd64", "prefix": "/usr/local", "etcd_data": True}}


@pytest.mark.parametrize(
    ("found", "installed"),
    [(look(VERSION), True), (look("v1.34.2+rke2r1"), False), (look(VERSION, running=False), False), ({}, False)],
)
def test_only_hosts_without_the_release_are_installed(found, installed):
    """One that was stopped is due as well: servers start together, or the first would wait for its quorum for ever."""
    told = plan([node("prod-server1")], installs={"prod-server2": found})["told"]
    assert told["prod-server2"]["variables"]["slipway_installed"] is installed


def test_kured_gets_its_lock_back_from_a_killed_run():
    members = [node(name) for name in SERVERS]
    assert "slipway_reboot_lock" not in plan(members)["told"]["prod-server1"]["groups"]
    left = plan(members, lock=["slipway.cluster"])["told"]
    assert "slipway_reboot_lock" in left["prod-server1"]["groups"]
