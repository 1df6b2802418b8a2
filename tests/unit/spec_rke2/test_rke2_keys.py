# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_config import (
    KEYS,
    MANAGED,
    keys_for_role,
    rke2_config_errors,
    tidied,
)
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_keys import (
    FIRST_MINOR,
    K3S_KEYS,
    LAST_MINOR,
)


def problems(config, role="server", version="v1.35.7+rke2r1"):
    return {each["path"].removeprefix("rke2_config."): each for each in rke2_config_errors(config, role, version)}


# --- the table


def test_table_is_whole():
    assert len(KEYS) == 137
    assert sum(key.kind == "server" for key in KEYS.values()) == 72
    assert sum(key.kind == "both" for key in KEYS.values()) == 65
    assert (FIRST_MINOR, LAST_MINOR) == (24, 37)
    assert {key.type for key in KEYS.values()} == {"string", "bool", "int", "stringSlice", "duration"}


def test_what_must_match_and_what_is_secret():
    assert {key.name for key in KEYS.values() if key.must_match} == {
        "agent-token", "cluster-cidr", "cluster-dns", "cluster-domain",
        "disable-cloud-controller", "disable-kube-proxy",
        "egress-selector-mode", "service-cidr",
    }  # fmt: skip
    assert {key.name for key in KEYS.values() if key.secret} == {
        "agent-token", "token", "etcd-s3-access-key", "etcd-s3-secret-key", "etcd-s3-session-token",
    }  # fmt: skip


def test_managed_keys_exist_and_k3s_keys_do_not():
    assert set(MANAGED) <= {*KEYS, *K3S_KEYS}
    assert not K3S_KEYS & set(KEYS)
    assert "cluster-init" in K3S_KEYS


@pytest.mark.parametrize("key", KEYS.values(), ids=lambda key: key.name)
def test_spans_make_sense(key):
    for role in key.roles():
        minors = [minor for first, last in key.spans[role] for minor in range(first[0], last + 1)]
        assert minors == sorted(set(minors)), "each minor once, in order"
        assert all(FIRST_MINOR <= minor <= LAST_MINOR for minor in minors)


# --- keys


@pytest.mark.parametrize(
    "name, problem, fix",
    [
        ("tls-sans", "no such key", "did you mean tls-san?"),
        ("kubelet_arg", "no such key", "did you mean kubelet-arg?"),
        ("nonsense", "no such key", "RKE2's reference"),
        ("cluster-init", "k3s's", "always starts an etcd cluster"),
        ("flannel-backend", "k3s's", "choose the network with cni"),
        ("disable-network-policy", "k3s's", "cni"),
        ("docker", "k3s's", "leave it out"),
        ("tls-san+", "only in config.yaml.d", "write tls-san with the whole list"),
        ("token", "slipway's own", "makes the tokens on the first server"),
        ("server", "slipway's own", "when a host joins"),
        ("node-ip", "slipway's own", "slipway_network"),
        ("node-label", "slipway's own", "use labels of"),
        ("data-dir", "slipway's own", "RKE2's own place"),
        ("disable-etcd", "slipway's own", "not supported"),
        ("etcd-s3-secret-key", "not shown", "etcd-s3-config-secret"),
        ("write-kubeconfig-name", "doesn't know this key", "it exists in 1.37"),
        (
            "multi-cluster-cidr",
            "RKE2 v1.35.7+rke2r1 doesn't know this key",
            "v1.26.3+rke2r1 and later of 1.26, 1.27 to 1.28",
        ),
    ],
)
def test_refused_keys(name, problem, fix):
    found = problems({name: "x"})[name]
    assert problem in found["problem"]
    assert fix in found["fix"]


@pytest.mark.parametrize(
    "name, version, known",
    [
        ("ingress-controller", "v1.27.15+rke2r1", False),
        ("ingress-controller", "v1.27.16+rke2r1", True),
        ("ingress-controller", "v1.28.11+rke2r1", False),
        ("ingress-controller", "v1.31.0+rke2r1", True),
        ("helm-controller-arg", "v1.33.13+rke2r1", False),
        ("helm-controller-arg", "v1.33.13+rke2r2", True),
        ("helm-controller-arg", "v1.36.3+rke2r1", True),
        ("helm-controller-arg", "v1.36.2+rke2r1", False),
        ("multi-cluster-cidr", "v1.28.15+rke2r1", True),
        ("multi-cluster-cidr", "v1.29.1+rke2r1", False),
        ("pod-security-admission-config-file", "v1.24.17+rke2r1", False),
        ("pod-security-admission-config-file", "v1.25.0+rke2r1", True),
        ("embedded-registry", "v1.99.1+rke2r1", True),
        ("etcd-s3-retention", "v1.34", True),
        ("multi-cluster-cidr", "v1.34", False),
        ("multi-cluster-cidr", "", True),
        ("etcd-snapshot-restrictions", "v1.37.1+rke2r1", False),
        ("etcd-snapshot-restrictions", "v1.38.0+rke2r1", True),
    ],
)
def test_releases(name, version, known):
    value = {"ingress-controller": "traefik", "etcd-s3-retention": 3}.get(name, "true")
    assert (problems({name: value}, version=version) == {}) is known


def test_server_keys_on_agents():
    found = problems({"cni": "canal", "tls-san": ["x"], "selinux": True}, role="agent")
    assert set(found) == {"cni", "tls-san"}
    assert "an agent would leave it out silently" in found["cni"]["problem"]


def test_an_agent_key_that_came_later_on_agents():
    assert (
        problems({"bind-address": "x"}, version="v1.35.7+rke2r1")["bind-address"]["problem"]
        == "this key is slipway's own"
    )
    assert problems({"enable-pprof": True}, "server", "v1.26.1+rke2r1") == {}
    assert "agent" in problems({"enable-pprof": True}, "agent", "v1.26.1+rke2r1")["enable-pprof"]["problem"]
    assert problems({"enable-pprof": True}, "both", "v1.26.1+rke2r1") == {}


def test_keys_for_role_keeps_the_unknown():
    config = {"cni": "canal", "selinux": True, "cnni": "x"}
    assert keys_for_role(config, "agent") == {"selinux": True, "cnni": "x"}
    assert keys_for_role(config, "server") == config
    assert keys_for_role(None, "server") == {}


# --- values


def test_a_value_that_came_later():
    assert problems({"cni": "flannel"}, version="v1.28.7+rke2r1") == {}
    found = problems({"cni": "flannel"}, version="v1.28.6+rke2r1")["cni"]
    assert found["problem"] == "'flannel' is not one of its values in RKE2 1.28"


def test_lists_reach_rke2_as_lists():
    """It splits texts at their commas, but leaves the blanks."""
    wanted = {"cni": ["multus", "canal"], "cluster-cidr": ["10.42.0.0/16", "2001:db8:42::/56"], "disable": "a, b"}
    assert (
        tidied({"cni": "multus, canal", "cluster-cidr": "10.42.0.0/16, 2001:db8:42::/56", "disable": "a, b"}) == wanted
    )
    assert tidied({"cni": ["none"]}) == {"cni": "none"}


@pytest.mark.parametrize(
    "config",
    [
        {"cni": "cilium"},
        {"cni": ["multus", "canal"]},
        {"cni": "multus,canal"},
        {"cni": "multus, canal"},
        {"selinux": "true", "debug": False},
        {"kubelet-arg": ["max-pods=200"], "disable": "rke2-ingress-nginx"},
        {"etcd-snapshot-retention": "10", "etcd-s3-timeout": "5m"},
        {"write-kubeconfig-mode": "0640"},
        {"profile": "cis"},
        {"tls-san": ["a.example.com"]},
    ],
)
def test_good_values(config):
    assert problems(config) == {}


@pytest.mark.parametrize(
    "config, problem, fix",
    [
        ({"cni": "calcio"}, "'calcio' is not one of its values", "did you mean calico?"),
        ({"cni": ["canal", "multus"]}, "can't be combined", "multus and then one other"),
        ({"cni": "multus"}, "no network of its own", "multus,canal"),
        ({"cni": "canal,calico"}, "can't be combined", "multus and then one other"),
        ({"selinux": "enforcing"}, "not true or false", "write true or false"),
        ({"kubelet-arg": [{"max-pods": 200}]}, "a list of plain texts", "kubelet-arg"),
        ({"cluster-domain": ["a"]}, "one text is needed, not a list", "one value"),
        ({"etcd-snapshot-retention": "many"}, "not a whole number", "number"),
        ({"etcd-s3-timeout": "5"}, "not a duration", "unit"),
        ({"write-kubeconfig-mode": 0o640}, "YAML reads an unquoted 0640 as 416", "in quotes"),
        ({"cluster-domain": None}, "no value", "leave it out"),
        ({"ingress-controller": "nginx"}, "'nginx' is not one of its values", "ingress-nginx"),
    ],
)
def test_bad_values(config, problem, fix):
    (found,) = problems(config).values()
    assert problem in found["problem"]
    assert fix in found["fix"]
