# SPDX-License-Identifier: GPL-3.0-or-later
"""Units as k3s's installer and other people's roles write them, and what is said of a cluster that runs by them."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.takeover import takeover_errors
from ansible_collections.slipway.cluster.plugins.module_utils._node import host, installer, takeover

VERSION = "v1.35.7+k3s1"
NODES = (("s1", "server", "k3s", "192.0.2.21"), ("a1", "agent", "k3s-agent", "192.0.2.41"))
SECOND_CARD = {"address": "198.51.100.4", "interface": "eth1", "way_out": False}
COMMANDS = {
    "installer": "/usr/local/bin/k3s \\\n    server \\\n\t'--disable' \\\n\t'traefik' \\\n\t'--disable=servicelb' \\\n"
    "\t'--cluster-init' \\\n\t'-o' \\\n\t'/srv/k' \\\n",
    "role": "/usr/local/bin/k3s server --disable traefik --cluster-init --disable servicelb --write-kubeconfig=/srv/k",
}


@pytest.mark.parametrize("command", COMMANDS.values(), ids=COMMANDS)
def test_settings_are_read_from_a_unit_and_taken_out(tmp_path, command):
    unit, environment = tmp_path / "k3s.service", tmp_path / "k3s.env"
    unit.write_text(f"[Service]\nEnvironmentFile=-{tmp_path}/%N.env\nExecStart={command}\nKillMode=process\n")
    environment.write_text("K3S_URL='https://192.0.2.21:6443'\nHTTP_PROXY=http://proxy.example.com\nK3S_TOKEN=abc\n")
    assert host.settings(["disable: [coredns]\n", *installer.read_arguments("k3s", tmp_path)]) == {
        "server": "https://192.0.2.21:6443", "token": "abc", "disable": "coredns,traefik,servicelb",
        "cluster-init": "true", "write-kubeconfig": "/srv/k",
    }  # fmt: skip
    for path in installer.list_files("k3s", tmp_path):
        path.write_text(installer.strip_settings(path.read_text()))
    assert installer.read_arguments("k3s", tmp_path) == []
    assert unit.read_text().endswith("\nExecStart=/usr/local/bin/k3s server\nKillMode=process\n")
    assert environment.read_text() == "HTTP_PROXY=http://proxy.example.com\n"


def errors(declared=None, role="agent", **found) -> str:
    usual = {"version": VERSION, "runs": True, "settings": {}, "unread": [], "registries": "", "has_sqlite": False}
    machines = {
        name: {
            "role": kind, "address": address, "prefix": 24, "way_out": True, "claim": {}, "occupants": [],
            "addresses": [{"address": address, "interface": "eth0", "way_out": True}, SECOND_CARD],
            "k3s": {**usual, "authority": "a", "node": name, "role": kind, "unit": unit},
        }
        for name, kind, unit, address in NODES
    }  # fmt: skip
    machines["a1" if role == "agent" else "s1"]["k3s"].update(found)
    given = {"slipway_distribution": "k3s", "slipway_k3s": {"version": VERSION, **(declared or {})}}
    found_errors = takeover_errors(machines, normalise({**given, "slipway__inventory": machines}))
    return " ".join(f"{each['path']}: {each['problem']} -> {each['fix']}" for each in found_errors)


def test_what_runs_as_declared_is_taken():
    assert errors() == errors(settings={"data-dir": "/var/lib/rancher/k3s"}) == ""
    theirs = '# Ours\nmirrors:\n  "docker.io":\n    endpoint: ["https://registry.example.com"]\n'
    mirrors = {"docker.io": {"endpoint": ["https://registry.example.com"]}}
    assert "a1" not in errors({"registries": {"mirrors": mirrors}}, registries=takeover.sum_up(theirs))
    settings = {"token": "(secret)", "server": "x", "node-ip": "192.0.2.41", "kubelet-arg": "b=2,a=1", "debug": "true"}
    assert errors({"agent_config": {"kubelet-arg": ["a=1", "b=2"], "debug": True}}, settings=settings) == ""


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"declared": {"version": None, "channel": "stable"}}, "set slipway_k3s.version to that"),
        ({"authority": "b"}, "these are 2 clusters: s1; a1"),
        ({"unit": "k3s-node"}, "a1: its unit is called k3s-node"),
        ({"node": "pi.example.com"}, "its node is called pi.example.com"),
        ({"runs": False}, "k3s-agent doesn't run"),
        ({"registries": "0123"}, "say the same in slipway_k3s.registries"),
        ({"settings": {"node-ip": "198.51.100.4"}}, "its node has 198.51.100.4, and 192.0.2.41 is planned"),
        ({"settings": {"data-dir": "/srv/k3s"}}, "data-dir is /srv/k3s there, which can't be declared -> leave it"),
        ({"settings": {"flannel-iface": "eth1"}}, "its node has 198.51.100.4"),
        ({"unread": ["10-own.yml"]}, "its 10-own.yml is not read"),
        ({"declared": {"config": {"debug": True}}}, "a1: debug is not set there, and true declared"),
        ({"role": "server", "has_sqlite": True}, "write cluster-init: true into /etc/rancher/k3s/config.yaml"),
    ],
)
def test_what_differs_is_told(changes, words):
    assert words in errors(**changes)
