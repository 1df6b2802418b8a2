# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests that are refused before any host is changed."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.hosts import ON_SERVERS
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.baking import BAKED
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs import choice
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.convergence import convergence_plan

from tests.unit.spec_check.example import changed

VERSION = "v1.35.7+rke2r1"
SERVERS = ["prod-server1", "prod-server2", "prod-server3"]


def spec(**changes) -> dict:
    return normalise(changed(**changes))


def hosts(**changes: dict) -> list[dict]:
    """Return the joined hosts of the example cluster. Changes are given by name, without the prefix."""
    joined = {"exists": True, "state": "joined"}
    return [{**host, **joined, **changes.get(host["name"][5:], {})} for host in plan_machines(changed())]


@pytest.mark.parametrize(
    ("playbook", "variables", "hint"),
    [
        ("delete_host", {}, "slipway_target_hosts"),
        ("delete_host", {"target_hosts": "a,b", "confirm": "a"}, "slipway_confirm=a,b"),
        ("reinstall_host", {"target_hosts": "a,b", "confirm": "a,b"}, "slipway_target_hosts"),
        ("reinstall_host", {"target_hosts": "a", "confirm": "prod"}, "slipway_confirm=a"),
        ("restore", {"confirm": "prod"}, "slipway_restore_from"),
        ("restore", {"restore_from": "backup.tar", "confirm": "test"}, "slipway_confirm=prod"),
    ],
)
def test_a_destructive_request_needs_its_target_and_a_matching_confirmation(playbook, variables, hint):
    assert hint in choice.request_refusal(playbook, spec(**variables))


def test_confirmed_hosts_may_be_in_any_order():
    assert choice.request_refusal("delete_host", spec(target_hosts="a,b", confirm="b,a")) == ""


@pytest.mark.parametrize(
    ("choose", "variables", "agent", "hint"),
    [
        (choice.no_builders, {}, {}, "slipway_images"),
        (choice.shown_hosts, {"target_hosts": "typo"}, {}, "typo"),
        (choice.added_hosts, {}, {}, "state joined"),
        (choice.added_hosts, {}, {"state": "quarantined"}, "delete_host"),
        (choice.joining_hosts, {"target_hosts": []}, {}, "add_host"),
        (choice.reinstalled_host, {}, {}, "add_host"),
        (choice.reinstalled_host, {}, {"boot": "pxe"}, "state joined"),
        (choice.destroyed_hosts, {}, {}, "slipway_confirm=prod"),
        (choice.destroyed_hosts, {"confirm": "prod"}, {"name": None}, "PVE node"),
        (choice.destroyed_hosts, {"confirm": "prod"}, {"config": {"protection": 1}}, "protection"),
        (choice.deleted_hosts, {}, {"config": {"protection": 1}}, "protection"),
    ],
)
def test_a_host_in_the_wrong_state_is_refused(choose, variables, agent, hint):
    cluster = hosts(agent1=agent)
    assert hint in choose(cluster, cluster, spec(**{"target_hosts": "prod-agent1", **variables})).refusal


@pytest.mark.parametrize("choose", [choice.reinstalled_host, choice.added_hosts, choice.shown_hosts])
def test_a_netbooted_host_that_has_not_joined_is_accepted(choose):
    cluster = hosts(agent1={"boot": "pxe", "state": "ready"})
    assert choose(cluster, cluster, spec(target_hosts="prod-agent1")) == choice.Choice(["prod-agent1"])


def test_the_record_vm_cannot_be_deleted_as_a_host():
    existing = [*hosts(), {"name": "prod-record", "role": "record"}]
    assert "destroy" in choice.deleted_hosts(hosts(), existing, spec(target_hosts="prod-record")).refusal


def test_bake_may_run_only_to_delete_old_images():
    assert choice.no_builders([], [{"role": "image"}], spec()).refusal == ""


def test_a_vip_drill_needs_two_load_balancers():
    assert choice.vip_holders(hosts(), [], spec()).names == ["prod-lb1", "prod-lb2"]
    assert choice.vip_holders([host for host in hosts() if host["name"] != "prod-lb2"], [], spec()).refusal


def test_add_host_finishes_an_interrupted_spare_first():
    existing = [{"name": "prod-agent7", "role": "spare", "state": "installing", "class": "agent"}]
    assert choice.requested_hosts("add_host", spec(**{"class": "agent"}), existing)[0]["name"] == "prod-agent7"


def converge(cluster: list[dict], variables: dict | None = None, installs: dict | None = None, **state) -> dict:
    """Plan `site` for a cluster whose only node is prod-server1."""
    nodes = [{"name": "prod-server1", "etcd": True, "voter": True, "version": VERSION, "ready": True}]
    state = {"hosts": cluster, "connected": SERVERS, "targets": SERVERS, "record": {}, "version": VERSION, **state}
    members = {"prod-server1": {"available": True, "nodes": nodes}}
    return convergence_plan(state, spec(**(variables or {})), {}, members, installs or {}, {})


@pytest.mark.parametrize(
    ("baked", "refused"),
    [(VERSION, False), ("v1.32.9+rke2r1", False), ("v1.31.9+rke2r1", True), ("v1.35.8+rke2r1", True)],
)
def test_a_self_joining_agent_needs_an_image_within_the_version_skew(baked, refused):
    state = {"self_joining": ["prod-agent1"], "boot_server": "boot", BAKED: {"node": {"version": baked}}}
    plan = converge(hosts(agent1={"state": "installing", "image": "node"}), **state)
    assert ("bake" in plan["refusal"]) is refused
    assert plan["told"]["prod-agent1"]["variables"] == {"slipway_is_new": True, "slipway_has_node": False}


def test_a_limit_must_include_a_server_whose_certificate_lacks_a_name():
    installs = {"prod-server1": {"lacking_names": ["api.example.com"]}}
    plan = converge(hosts(), {"limit": "prod-agent1"}, installs, targets=["prod-agent1"])
    assert "prod-server1 is not for api.example.com" in plan["refusal"]


def test_servers_release_the_vip_after_a_change_to_load_balancers():
    plan = converge(hosts(), record={ON_SERVERS: True})
    assert [name for name, host in plan["told"].items() if "slipway_retiring" in host["groups"]] == SERVERS
