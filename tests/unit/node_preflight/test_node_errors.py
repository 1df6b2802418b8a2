# SPDX-License-Identifier: GPL-3.0-or-later
"""The machines judged together: what would break the cluster, each with the machine, what is wrong and the way out."""

from __future__ import annotations

from copy import deepcopy
from typing import Any

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check_nodes import (
    node_errors,
    node_notes,
    preflight_peers,
)
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines

from tests.unit.spec_check.example import SPEC

VERSION = "v1.35.7+rke2r1"
MACHINES = plan_machines(SPEC)
NAMES = [machine["name"] for machine in MACHINES]
WELL = {
    "machine_id": "", "container": False, "clock": [-0.2, 0.3], "name_servers": True, "cgroup": 2, "firewalld": False,
    "selinux": "disabled", "selinux_policy": False, "write_ms": 1.5,
    "machine": "x86_64", "memory": 3900, "memory_cgroup": True,
}  # fmt: skip


def looks() -> dict[str, dict[str, Any]]:
    """Answers of machines that have nothing wrong with them."""
    found = {}
    for number, name in enumerate(NAMES):
        peers = preflight_peers(name, MACHINES, SPEC)
        ways = [{"name": peer["name"], "mtu": 1500, "passes": 1500, "blocked": [], "silent": []} for peer in peers]
        found[name] = {**deepcopy(WELL), "hostname": name, "machine_id": f"{number:032}", "ways": ways}
    return found


def way(seen: dict, source: str, target: str) -> dict[str, Any]:
    return next(each for each in seen[source]["ways"] if each["name"] == target)


def only(seen: dict, spec: dict = SPEC, version: str = VERSION) -> dict[str, str]:
    errors = node_errors(seen, MACHINES, spec, version)
    assert len(errors) == 1, errors
    assert errors[0]["fix"]
    return errors[0]


def test_nothing_is_wrong():
    assert node_errors(looks(), MACHINES, SPEC, VERSION) == []
    assert node_notes(looks(), MACHINES, SPEC) == []


def test_a_file_that_is_named_and_missing():
    seen = looks()
    seen["prod-server1"]["missing_files"] = ["/srv/audit.yaml"]
    found = only(seen)
    assert (
        found["path"] == "prod-server1"
        and "/srv/audit.yaml" in found["problem"]
        and "slipway_rke2.files" in found["fix"]
    )


def test_copies_of_one_disk():
    seen = looks()
    seen["prod-agent2"]["machine_id"] = seen["prod-agent1"]["machine_id"]
    seen["prod-server1"]["hostname"] = seen["prod-server2"]["hostname"] = "debian"
    names, ids = node_errors(seen, MACHINES, SPEC, VERSION)
    assert names["path"] == "prod-server1 and prod-server2" and "host name (debian)" in names["problem"]
    assert ids["path"] == "prod-agent1 and prod-agent2" and "systemd-machine-id-setup" in ids["fix"]


def test_a_clock_is_wrong_only_when_that_is_certain():
    seen = looks()
    seen["prod-server3"]["clock"] = [-3600.4, -3599.9]
    seen["prod-agent1"]["clock"] = [-30.0, 0.1]  # a slow connection
    found = only(seen)
    assert found["path"] == "prod-server3" and "3600 s behind" in found["problem"]


def test_a_packet_of_full_size_gets_lost():
    seen = looks()
    way(seen, "prod-server1", "prod-agent1").update(mtu=9000, passes=1450)
    way(seen, "prod-server2", "prod-agent1").update(passes=0)  # pings are not answered: nothing is known
    found = only(seen)
    assert found["path"] == "prod-server1" and "slipway_network.mtu: 1450" in found["fix"]


def test_a_firewall_is_told_once_with_all_who_stand_before_it():
    seen = looks()
    for name in ("prod-server2", "prod-server3"):
        ports = [{"port": port, "why": "no answer"} for port in (2379, 2380)]
        way(seen, name, "prod-server1")["blocked"] = ports
    found = only(seen)
    assert found["path"] == "prod-server1"
    assert found["problem"] == "TCP 2379, 2380 can't be reached from prod-server2 and prod-server3 (no answer)"


def test_silence_counts_only_where_pings_are_answered():
    seen = looks()
    way(seen, "prod-agent1", "prod-agent2")["silent"] = [8472]
    way(seen, "prod-agent2", "prod-agent1").update(silent=[8472], passes=0)
    assert only(seen)["problem"] == "UDP 8472 can't be reached from prod-agent1 (no answer)"


def test_the_kernel_has_the_port_of_a_node_that_runs():
    seen = looks()
    way(seen, "prod-agent1", "prod-agent2")["silent"] = [8472]
    seen["prod-agent2"]["udp_ports"] = [8472]
    assert node_errors(seen, MACHINES, SPEC) == []


@pytest.mark.parametrize(
    ("change", "config", "words"),
    [
        ({"firewalld": True}, {}, "firewalld runs"),
        ({"cgroup": 1}, {}, "control groups of version 1"),
        ({}, {"selinux": True}, "policy for RKE2 is not installed"),
    ],
)
def test_a_node_by_itself(change: dict, config: dict, words: str):
    seen = looks()
    seen["prod-agent1"].update(change)
    spec = deepcopy(SPEC)
    spec["slipway_hosts"]["prod-agent1"] = {"rke2_config": config}
    found = only(seen, spec)
    assert found["path"] == "prod-agent1" and words in found["problem"]


def test_what_is_no_error_elsewhere():
    seen = looks()
    for look in seen.values():
        look["firewalld"], look["cgroup"] = True, 1
    spec = deepcopy(SPEC)
    spec["slipway_rke2"]["config"] = {"cni": "cilium"}
    assert node_errors(seen, MACHINES, spec, "v1.34.10+rke2r1") == []
    joined = [{**machine, "state": "joined"} for machine in MACHINES]
    assert node_errors(seen, joined, SPEC, VERSION) == []


def test_one_that_does_not_answer_is_left_out():
    seen = {**looks(), "prod-agent1": {"unreachable": True, "msg": "no route"}, "prod-agent2": {}}
    assert node_errors(seen, MACHINES, SPEC, VERSION) == []


def test_notes():
    seen = looks()
    seen["prod-server1"]["write_ms"] = 34.5
    seen["prod-agent1"].update(name_servers=False, selinux="enforcing")
    slow, servers, labels = sorted(node_notes(seen, MACHINES, SPEC), key=lambda note: "prod-agent1" in note)
    assert "34.5 ms" in slow
    assert "8.8.8.8" in servers and "slipway_network.dns" in servers
    assert "SELinux" in labels


# --- who reaches whom


def peers(name: str, machines: list = MACHINES, spec: dict = SPEC) -> dict[str, dict[str, Any]]:
    return {each["name"]: each for each in preflight_peers(name, machines, spec)}


def test_ports_follow_from_both_roles():
    server, agent, balancer = peers("prod-server1"), peers("prod-agent1"), peers("prod-lb1")
    assert server["prod-server2"] == {
        "name": "prod-server2", "address": "192.0.2.22", "tcp": [2379, 2380, 6443, 9345, 10250], "udp": [8472],
    }  # fmt: skip
    assert (server["prod-agent1"]["tcp"], server["prod-agent1"]["udp"]) == ([10250], [8472])
    assert (agent["prod-server1"]["tcp"], agent["prod-lb1"]["tcp"]) == ([6443, 9345, 10250], [6443, 9345])
    assert (agent["prod-agent2"]["tcp"], agent["prod-agent2"]["udp"]) == ([10250], [8472])
    assert (balancer["prod-server1"]["tcp"], balancer["prod-server1"]["udp"]) == ([6443, 9345], [])


def test_network_and_registry_have_ports_of_their_own():
    spec = deepcopy(SPEC)
    spec["slipway_rke2"]["config"] = {"cni": ["multus", "calico"], "embedded-registry": True}
    found = peers("prod-agent1", spec=spec)
    assert (found["prod-agent2"]["tcp"], found["prod-agent2"]["udp"]) == ([5001, 9345, 10250], [4789])


def test_members_only_look_at_newcomers():
    machines = [{**machine, "state": "ready" if machine["name"] == "prod-agent2" else "joined"} for machine in MACHINES]
    assert list(peers("prod-server1", machines)) == ["prod-agent2"]
    # Where a node runs already, its port for pods' packets answers nobody.
    assert peers("prod-agent2", machines)["prod-server1"]["udp"] == []


def test_many_agents_don_t_all_try_each_other():
    spec = deepcopy(SPEC)
    spec["slipway_classes"]["agent"].update(count=100, ip_offset=101)
    machines = plan_machines(spec)
    assert len([name for name in peers("prod-agent50", machines, spec) if "agent" in name]) == 3
