# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.scope import idle_refusal
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import Refused
from ansible_collections.slipway.cluster.plugins.plugin_utils import limit

ROLES = {"server1": "server", "agent1": "agent", "agent2": "agent", "lb1": "loadbalancer"}
HOSTS = [{"name": name, "role": role, "class": role, "state": "joined"} for name, role in ROLES.items()]
INVENTORY = {"all": ["web1"], "web": ["web1"], "k8s": [], "rke2_agent": []}
GROUPS = limit.with_cluster_hosts(INVENTORY, {"rke2_agent": ["all", "k8s"]}, HOSTS, "prod")


def limits(*values):
    return [{"option": "--limit", "patterns": limit.parse_patterns(value)} for value in values]


@pytest.mark.parametrize(
    ("values", "selected"),
    [
        (["agent1"], ["agent1"]),
        ([["agent1", "lb1"]], ["agent1", "lb1"]),
        (["k3s_server,localhost,web"], ["server1"]),
        (["k8s"], ["agent1", "agent2"]),
        (["!rke2_agent"], ["server1", "lb1"]),
        (["*1:&class_agent"], ["agent1"]),
        (["rke2_agent[1]"], ["agent2"]),
        (["~^(lb|server)"], ["server1", "lb1"]),
        (["rke2_agent", "*2"], ["agent2"]),
    ],
)
def test_selection(values, selected):
    assert limit.select_hosts(limits(*values), GROUPS, list(ROLES), "prod") == selected


@pytest.mark.parametrize(
    "value", ["localhost", "web", "spare", "!all", "!agnet1", "agent1,typo", "rke2_agent[7]", "~("]
)
def test_an_empty_or_misspelled_selection_is_refused(value):
    with pytest.raises(Refused):
        limit.select_hosts(limits(value), GROUPS, list(ROLES), "prod")


def test_an_empty_file_selects_nothing(tmp_path):
    (tmp_path / "retry").touch()
    with pytest.raises(Refused):
        limit.select_hosts(limit.restricting(limits(f"@{tmp_path}/retry")), GROUPS, list(ROLES), "prod")


@pytest.mark.parametrize(("value", "count"), [(None, 0), ("", 0), ("all", 0), ("*,localhost", 0), ("all:!lb1", 1)])
def test_limits_that_exclude_nothing_are_dropped(value, count):
    assert len(limit.restricting(limits(value))) == count


@pytest.mark.parametrize(
    ("playbook", "value", "equivalent"),
    [
        ("join_host", "vm1,web", "join_host -e slipway_target_hosts=web1,vm1"),
        ("destroy", "rke2_server", "delete_host -e slipway_target_hosts=HOST"),
        ("plan", "!vm1", "site --check --limit '!vm1'"),
        ("status", "vm1", "status"),
    ],
)
def test_the_equivalent_command(playbook, value, equivalent):
    message = limit.unsupported_limit_error(playbook, limits(value), INVENTORY, "run slipway.cluster")
    assert message.splitlines()[-1].strip() == f"run slipway.cluster.{equivalent}"


@pytest.mark.parametrize(
    ("verb", "selected", "is_refused"),
    [("reboot", "agent2", True), ("reboot", "lb1", False), ("upgrade", "lb1", True), ("site", "agent2", False)],
)
def test_a_selection_without_a_usable_host(verb, selected, is_refused):
    state = {"verb": verb, "hosts": HOSTS, "connected": ["server1", "agent1", "lb1"], "self_joining": []}
    assert bool(idle_refusal(state, {"limit": [selected], "cluster": "prod"})) is is_refused
