# SPDX-License-Identifier: GPL-3.0-or-later
"""What a specification for k3s may say, what it is told, and what follows from it."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec import check_nodes, mirror
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_config import KEYS_OF
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_keys import K3S_KEYS
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import K3S
from ansible_collections.slipway.cluster.plugins.module_utils._node import host, journal

from tests.unit.spec_check.example import REMOVE, changed

VERSION = "v1.35.7+k3s1"
PI = {
    "hostname": "", "machine_id": "", "clock": [0, 0], "ways": [], "container": False, "cgroup": 2, "firewalld": False,
    "selinux_policy": False, "memory_cgroup": True, "machine": "aarch64", "memory": 906,
}  # fmt: skip


def k3s(**changes):
    return changed(**{"rke2": REMOVE, "distribution": "k3s", "k3s__version": VERSION, **changes})


def told(variables) -> list[str]:
    return [f"{each['path']}: {each['problem']} -> {each['fix']}" for each in spec_errors(variables)]


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"k3s__config": {"flannel-backend": "host-gw", "flannel-iface": "eth1", "disable": ["traefik"]}},
        {"classes__agent__memory": 512, "classes__agent__disk": 4, "classes__agent__k3s_config": {"selinux": True}},
        {"k3s__charts": {"traefik": {"replicas": 2}}},
        {"services__addresses": "last/27", "k3s__config": {"disable": "servicelb"}},
        {"k3s__version": "v1.37.0+k3s1", "k3s__config": {"flannel-backend": "none", "disable-kube-proxy": True}},
    ],
)
def test_accepted(changes):
    assert told(k3s(**changes)) == []


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"k3s__config": {"cni": "cilium"}}, "slipway_k3s.config.cni: this key is the other distribution's -> set fl"),
        ({"k3s__config": {"flannel-backnd": "x"}}, "k3s has no such key; it would only warn and go on -> did you mean"),
        ({"k3s__config": {"flannel-backend": "ipsec"}}, "'ipsec' is not one of its values"),
        ({"k3s__config": {"cluster-init": False}}, "so that the cluster can grow"),
        ({"k3s__config": {"vpn-auth": "name=tailscale,joinKey=hidden"}}, "vpn-auth-file"),
        ({"k3s__agent_config": {"flannel-backend": "none"}}, "move it to slipway_k3s.server_config"),
        ({"k3s__config": {"disable": "rke2-coredns"}}, "k3s brings no"),
        ({"k3s__charts": {"coredns": {}}}, "slipway_k3s.charts.coredns: nobody installs this chart"),
        ({"classes__server__k3s_config": {"flannel-backend": "none"}}, "server.k3s_config.flannel-backend: this key"),
        ({"classes__agent__rke2_config": {"debug": True}}, "slipway_classes.agent.rke2_config: slipway_distribution"),
        ({"classes__agent__memory": 256}, "give it at least 512"),
        ({"services__addresses": "last/27"}, "slipway_k3s.config.disable: ServiceLB would fight with metallb"),
        ({"storage__local__path": "/srv/volumes"}, "add local-storage to it"),
        ({"ingress_migration": "beside"}, "k3s has no ingress-nginx"),
        ({"k3s__version": "v1.35.7+rke2r1"}, "is a version of RKE2, and slipway_distribution is k3s"),
        ({"distribution": "rke2"}, "slipway_k3s: slipway_distribution is rke2, so nobody reads this"),
        ({"k3s__files": {"/etc/rancher/k3s/config.yaml": ""}}, "slipway writes this file itself"),
    ],
)  # fmt: skip
def test_refused(changes, words):
    assert any(words in each for each in told(k3s(**changes))), told(k3s(**changes))
    assert "hidden" not in str(told(k3s(**changes)))


def test_a_renewed_table_of_rke2_names_no_key_that_k3s_lacks_here():
    assert set(KEYS_OF["k3s"]) >= K3S_KEYS


def machine_errors(variables, name="prod-agent1", **look) -> str:
    machines = [each for each in plan_machines(variables) if each["name"] == name]
    return str(check_nodes.node_errors({name: {**PI, **look}}, machines, variables, VERSION))


def test_a_raspberry_pi_with_one_gibibyte_is_an_agent_and_no_server():
    assert machine_errors(k3s()) == "[]"
    assert "it has 906 MiB of memory" in machine_errors(k3s(), "prod-server1")
    assert machine_errors(k3s(), memory=430) == "[]"
    assert "with 1024 or more" in machine_errors(changed(), memory=430)
    assert "cgroup_enable=memory" in machine_errors(k3s(), memory_cgroup=False)
    assert "its system is for armv7l" in machine_errors(k3s(), machine="armv7l")
    assert "slipway_k3s.architectures" in machine_errors(k3s(mirror="http://mirror.example.com"))
    hits = journal.diagnose('level=fatal msg="failed to find memory cgroup (v2)"')
    assert "/boot/firmware/cmdline.txt" in journal.explain(hits, "pi1")


@pytest.mark.parametrize(("backend", "udp"), [(None, [8472]), ("wireguard-native", [51820]), ("host-gw", [])])
def test_ports_between_nodes(backend, udp):
    variables = k3s(k3s__config={"flannel-backend": backend} if backend else {})
    peers = check_nodes.preflight_peers("prod-agent1", plan_machines(variables), variables)
    server = next(each for each in peers if each["name"] == "prod-server1")
    assert (server["tcp"], server["udp"]) == ([6443, 10250], udp)


def test_each_architecture_gets_its_own_files():
    variables = k3s(k3s__architectures=["amd64", "arm64"], mirror="http://mirror.example.com")
    release = f"{K3S.artifact_url}/v1.35.7%2Bk3s1"
    files = mirror.mirror_content(public(variables, upstream=True), VERSION)["files"]
    for name in ("k3s-arm64", "k3s-airgap-images-arm64.tar.zst"):
        assert {"url": f"{release}/{name}", "checksum_url": f"{release}/sha256sum-arm64.txt"} in files
    images = mirror.node_images(public(variables), VERSION)
    assert {each["architecture"] for each in images} == {"amd64", "arm64"}
    assert all(each["architecture"] in each["url"] and each["architecture"] in each["checksum"] for each in images)
    idle = {"enabled": False, "running": False}
    pi = {"distribution": "k3s", "arch": "arm64", "version": None, "complete": False, "prefix": "/usr/local"}
    pi |= {"services": {"k3s": idle}, "config": {"exists": False}, "etcd_data": False}
    assert host.release(pi, VERSION, False, "")["url"] == f"{release}/k3s-arm64"
    assert "it has k3s" in host.release(pi, "v1.35.7+rke2r1", True, "")["refusal"]


def test_messages_name_what_k3s_has():
    said = " ".join(K3S.reword(journal.explain([(key, 1)], "pi1")) for key in journal.TROUBLES)
    assert not any(word in said for word in ("rke2", "RKE2", "9345", "k3s-server"))
    assert "TCP 6443, 2379 and 2380" in said
