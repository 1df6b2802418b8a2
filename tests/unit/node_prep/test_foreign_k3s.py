# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and taking over a k3s installation that was made by the upstream installer."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import K3S
from ansible_collections.slipway.cluster.plugins.module_utils._node import host, takeover
from ansible_collections.slipway.cluster.plugins.module_utils._node.settings import Machine
from fake_machine import FakeMachine

UNITS = "etc/systemd/system"


@pytest.fixture
def node(tmp_path, monkeypatch) -> FakeMachine:
    monkeypatch.setattr(host, "find_distribution", lambda: K3S)
    monkeypatch.setattr(host, "describe", lambda run: {"version": "v1.35.7+k3s1", "etcd_data": False})
    return FakeMachine(tmp_path, "debian")


def install(node: FakeMachine, role: str, *arguments: str) -> Machine:
    unit = "k3s.service" if role == "server" else "k3s-agent.service"
    command = " \\\n    ".join(["/usr/local/bin/k3s", role, *(f"'{argument}'" for argument in arguments)])
    node.write(f"{UNITS}/{unit}", f"[Service]\nExecStart={command}\n")
    node.write(f"{UNITS}/multi-user.target.wants/{unit}", "")
    node.write(f"{UNITS}/multi-user.target.wants/k3s-backup.service", "")
    node.units[unit] = [True, True]
    return Machine(node.run, root=node.root)


def test_a_host_without_k3s_has_no_facts(node):
    assert takeover.describe(Machine(node.run, root=node.root)) == {}


def test_the_facts_of_a_server_do_not_contain_its_token(node):
    node.write("etc/rancher/k3s/config.yaml", "node-name: Pi1\n")
    node.write("etc/rancher/k3s/config.yaml.d/10-own.yaml", "debug: true\n")
    node.write("var/lib/rancher/k3s/server/db/state.db", "")
    facts = takeover.describe(install(node, "server", "--token", "hunter2", "--disable=traefik"))
    assert (facts["role"], facts["node"], facts["runs"], facts["has_sqlite"]) == ("server", "pi1", True, True)
    assert (facts["settings"]["disable"], facts["unread"]) == ("traefik", ["10-own.yaml"])
    assert "hunter2" not in str(facts)


def test_server_tokens_are_saved_without_the_ca_hash_and_never_overwritten(node):
    machine = install(node, "server")
    node.write("var/lib/rancher/k3s/server/token", "K10abcd::server:pass:word\n")
    node.write("var/lib/rancher/k3s/server/agent-token", "K10abcd::node:other\n")
    node.write("etc/rancher/k3s/agent-token", "existing")
    takeover.keep_tokens(machine)
    assert node.read("etc/rancher/k3s/server-token") == "pass:word"
    assert (node.root / "etc/rancher/k3s/server-token").stat().st_mode & 0o777 == 0o600
    assert node.read("etc/rancher/k3s/agent-token") == "existing"


def test_the_token_of_an_agent_moves_from_its_unit_to_a_file(node):
    machine = install(node, "agent", "--token", "hunter2")
    takeover.keep_tokens(machine)
    assert node.read("etc/rancher/k3s/agent-token") == "hunter2"
    assert takeover.drop_foreign_settings(machine, K3S, "k3s-agent")
    assert node.read(f"{UNITS}/k3s-agent.service").endswith("ExecStart=/usr/local/bin/k3s agent\n")
    assert "hunter2" not in str(machine.diff)
    assert not takeover.drop_foreign_settings(machine, K3S, "k3s-agent")
