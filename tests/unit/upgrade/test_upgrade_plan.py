# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom an upgrade touches, in which order, and what it refuses."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs import upgrade
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.upgrade import upgrade_plan, version_key
from ansible_collections.slipway.cluster.plugins.module_utils._node import quorum

OLD, NEW, NEXT = "v1.34.10+rke2r1", "v1.35.7+rke2r1", "v1.36.3+rke2r1"


def node(name: str, version: str = OLD, ready: bool = True, maintenance: str = "") -> dict:
    server = name.startswith("s")
    return {
        "name": name, "version": version, "ready": ready, "maintenance": maintenance, "etcd": server,
        "unschedulable": False,
        "voter": True if server else None, "etcd_error": "", "roles": ["control-plane", "etcd"] if server else [],
    }  # fmt: skip


def look(installed: str = OLD, config_differs: bool = False, restart_due: bool = False, cgroup1: bool = False) -> dict:
    return {
        "installed": installed, "config_differs": config_differs, "restart_due": restart_due, "cgroup1": cgroup1,
    }  # fmt: skip


def cluster(**changes: dict) -> list[dict]:
    """Three servers, two agents; changes by name."""
    return [node(name, **changes.get(name, {})) for name in ("s1", "s2", "s3", "a1", "a10")]


def plan(nodes: list[dict], target: str = NEW, only: tuple = (), rebooting: tuple = (), **looks: dict) -> dict:
    hosts = {n["name"]: look(n["version"]) | looks.get(n["name"], {}) for n in nodes if not only or n["name"] in only}
    return upgrade_plan(nodes, hosts, target, rebooting)


def names(found: dict) -> list[str]:
    return [step["name"] for step in found["steps"]]


def test_servers_come_first_and_each_says_why():
    found = plan(cluster())
    assert names(found) == ["s1", "s2", "s3", "a1", "a10"]
    assert found["steps"][0]["text"] == f"s1: {OLD} -> {NEW}"
    assert found["refusals"] == []


def test_nothing_to_do():
    same = {name: {"version": NEW} for name in ("s1", "s2", "s3", "a1", "a10")}
    assert plan(cluster(**same)) == {"steps": [], "refusals": []}


def test_mixed_versions_are_repaired_and_a_half_done_node_is_finished_first():
    found = plan(cluster(s1={"version": NEW}, s3={"ready": False, "maintenance": "upgrade"}))
    assert names(found) == ["s3", "s2", "a1", "a10"]
    assert "an earlier upgrade was not finished" in found["steps"][0]["text"]
    assert found["refusals"] == []


def test_a_changed_configuration_is_rolled_in_the_same_way():
    same = {name: {"version": NEW} for name in ("s1", "s2", "s3", "a1", "a10")}
    found = plan(cluster(**same), a1={"config_differs": True}, s2={"restart_due": True}, s3={"installed": None})
    assert names(found) == ["s2", "s3", "a1"]


REFUSED = {
    "a minor left out": (cluster(), NEXT, "v1.35 first"),
    "back": (cluster(s2={"version": NEW}), OLD, "s2 would go back"),
    "a server down": (cluster(s2={"ready": False}), NEW, "s2 is not Ready"),
    "an agent down": (cluster(a1={"ready": False}), NEW, "slipway_limit"),
    "nobody there": ([], NEW, "no server answers"),
}


@pytest.mark.parametrize("nodes, target, words", REFUSED.values(), ids=REFUSED)
def test_refusals(nodes, target, words):
    assert words in " ".join(plan(nodes, target)["refusals"])


def all_at(version: str, **others: str) -> list[dict]:
    return cluster(**{name: {"version": others.get(name, version)} for name in ("s1", "s2", "s3", "a1", "a10")})


ETCD = {
    "not cleaned": (all_at("v1.33.7+rke2r1"), "v1.34.10+rke2r1", "slipway_rke2.version=v1.33.9+rke2r1"),
    "one not cleaned": (
        all_at("v1.33.10+rke2r1", s2="v1.33.5+rke2r1"),
        "v1.34.10+rke2r1",
        "etcd on s2 has to clean up before that of v1.34.10+rke2r1 comes, or members that left long ago may return and "
        "cost the quorum. Go to v1.33.10+rke2r1 first, which does it: slipway_rke2.version=v1.33.10+rke2r1",
    ),
    "within 1.33": (all_at("v1.33.7+rke2r1"), "v1.33.13+rke2r1", "slipway_rke2.version=v1.33.9+rke2r1"),
    "from 1.32": (all_at("v1.32.11+rke2r1"), "v1.33.13+rke2r2", "slipway_rke2.version=v1.33.9+rke2r1"),
    "a minor left out": (all_at("v1.32.13+rke2r1"), "v1.34.10+rke2r1", "slipway_rke2.version=v1.33.9+rke2r1"),
    "two left out": (all_at("v1.31.14+rke2r1"), "v1.34.10+rke2r1", "slipway_rke2.channel=v1.32"),
}


@pytest.mark.parametrize("nodes, target, words", ETCD.values(), ids=ETCD)
def test_etcd_cleans_up_before_its_next_minor(nodes, target, words):
    (refusal,) = plan(nodes, target)["refusals"]
    assert words in refusal and "channel=v1.33" not in refusal


@pytest.mark.parametrize(
    "nodes, target",
    [
        (all_at("v1.33.7+rke2r3"), "v1.34.10+rke2r1"),
        (all_at("v1.32.11+rke2r3"), "v1.33.13+rke2r1"),
        (all_at("v1.32.5+rke2r1"), "v1.33.9+rke2r1"),
        # Nothing leads back from here.
        (all_at("v1.33.5+rke2r1", s1="v1.34.10+rke2r1"), "v1.34.10+rke2r1"),
    ],
)
def test_a_clean_etcd_may_go_on(nodes, target):
    assert plan(nodes, target)["refusals"] == []


def test_old_control_groups_are_refused_before_the_kubelet_does():
    (refusal,) = plan(cluster(), a1={"cgroup1": True})["refusals"]
    assert "a1 uses cgroup v1" in refusal and "unified_cgroup_hierarchy" in refusal
    assert plan(all_at("v1.33.9+rke2r1"), OLD, a1={"cgroup1": True})["refusals"] == []
    assert plan(cluster(), only=("s1", "s2", "s3"), a1={"cgroup1": True})["refusals"] == []
    assert plan(all_at("v1.35.6+rke2r1"), a1={"cgroup1": True})["refusals"] == [], "it runs with them already"


def drained(found: dict) -> list[str]:
    return [step["name"] for step in found["steps"] if step["drain"]]


def test_pods_leave_before_a_new_minor_restarts_them():
    assert drained(plan(cluster())) == ["s1", "s2", "s3", "a1", "a10"]
    assert drained(plan(all_at("v1.35.6+rke2r1"))) == ["a1", "a10"]
    assert drained(plan([node("s1")])) == [], "nobody could take them"
    assert drained(plan([node("s1"), {**node("a1"), "unschedulable": True}])) == ["a1"]


def test_agents_alone_wait_for_the_servers():
    assert "Servers come first" in plan(cluster(), only=("a1",))["refusals"][0]
    done = {name: {"version": NEW} for name in ("s1", "s2", "s3")}
    assert plan(cluster(**done), only=("a1",))["refusals"] == []


def test_whom_kured_reboots_is_waited_for():
    assert plan(cluster(s2={"ready": False}), rebooting=("s2",))["refusals"] == []


def test_an_agent_that_is_down_can_be_left_out():
    assert plan(cluster(a1={"ready": False}), only=("s1", "s2", "s3", "a10"))["refusals"] == []


def test_releases_are_sorted():
    wanted = [
        "v1.9.9+rke2r1",
        OLD,
        "v1.35.7-rc2+rke2r1",
        "v1.35.7-rc10+rke2r1",
        NEW,
        "v1.35.7+rke2r2",
        "v1.35.10+rke2r1",
    ]
    assert sorted(wanted, key=version_key) == wanted


@pytest.mark.parametrize("count", range(1, 8))
def test_a_server_may_pause_only_while_the_others_are_a_quorum(count):
    for health in itertools.product((True, False), repeat=count):
        members = [quorum.Member(f"s{index}", healthy) for index, healthy in enumerate(health)]
        others = sum(health[1:])
        # One or two servers can't spare any; they are upgraded all the same as long as nothing else is missing.
        allowed = others >= count // 2 + 1 or (count <= 2 and others == count - 1)
        assert quorum.pause(members, "s0").allowed is allowed


def test_what_can_not_change_in_a_cluster_that_runs():
    """RKE2 compares these when a server joins, and then never again."""
    told = {"config_differs": True, "lasting": {"cni": "multus,canal"}}
    same = {"cni": ["multus", "canal"], "service-cidr": "10.43.0.0/16"}
    assert plan(all_at(NEW), s1={**told, "declared": same})["refusals"] == []
    (words,) = plan(all_at(NEW), s1={**told, "declared": {"cni": "cilium"}})["refusals"]
    assert "cni would change from multus,canal to cilium" in words


@pytest.mark.parametrize(
    ("running", "wanted", "words"),
    [
        ({"ingress-controller": "ingress-nginx"}, {"ingress-controller": ["traefik"]}, "-> traefik). Run upgrade"),
        ({}, {"disable-kube-proxy": True}, "disable-kube-proxy (unset -> true)"),
        ({"cluster-dns": "10.43.0.10"}, {"cluster-dns": "10.43.0.11"}, "cluster-dns"),
        ({"kube-apiserver-arg": ["a=b"]}, {"kube-apiserver-arg": ["a=secret"]}, "with: kube-apiserver-arg. Run"),
        ({}, {"profile": "cis"}, "profile (unset -> cis)"),
        ({"cni": "canal"}, {"cni": "cilium"}, "can't change in a cluster that runs. Set it back"),
    ],
)  # fmt: skip
def test_a_new_server_is_like_the_others(running, wanted, words):
    assert words in upgrade.unlike(running, wanted)


def test_differences_that_nobody_minds():
    running = {"node-name": "s1", "token-file": "/x", "cni": "canal", "disable": ["a", "b"], "tls-san": ["a"]}
    wanted = {"disable": "a,b", "disable-kube-proxy": "false", "etcd-snapshot-retention": 9, "tls-san": ["b"]}
    assert upgrade.unlike(running, {**wanted, "kubelet-arg": ["max-pods=200"]}) == ""


def test_ingress_nginx_does_not_end_without_a_word():
    nodes, target = all_at("v1.36.3+rke2r1"), "v1.37.0+rke2r1"
    told = {"config_differs": False, "lasting": {}}
    (words,) = plan(nodes, target, s1={**told, "declared": {}})["refusals"]
    assert "migrate_ingress" in words
    assert plan(nodes, target, s1={**told, "declared": {"ingress-controller": "traefik"}})["refusals"] == []
