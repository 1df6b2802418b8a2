# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a k3s that somebody else has installed is the cluster that is declared. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .._common.distribution import K3S
from .._common.values import Problem, grouped, problem
from .._node import configuration, host
from .._node.takeover import sum_up
from .hosts import certificate_names
from .spec.normal import Spec
from .spec.rke2_config import MANAGED
from .spec.rke2_files import node_ip, registries
from .spec.rke2_settings import settings

# In the cluster's record from the first site, which only leaves its marks, until the next one has ended.
TAKING_OVER = "taking_over"
# What the roles write anew, and what only counts when a node registers.
IGNORED = {"agent-token", "agent-token-file", "cluster-init", "node-label", "node-name", "node-taint", "server"}
IGNORED |= {"token", "token-file", "tls-san"}
# The way out for keys that can't be declared. Without most of them a node would lose its data, name or address.
MOVABLE = dict.fromkeys(("bind-address", "write-kubeconfig"), "take it out there, and restart k3s")
NO_WAY = "leave it as it is: such a cluster can't be taken over"
TO_ETCD = (
    f"copy {K3S.data_dir}/server/db to a safe place, write cluster-init: true into {K3S.config_dir}/config.yaml, and"
    " run systemctl restart k3s there. k3s then moves its data to etcd, for good; pods go on meanwhile"
)


def list_candidates(machines: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Machines of the inventory that this run is to take over."""
    return [name for name, each in machines.items() if each.get("k3s") and not each["claim"] and not each["occupants"]]


def takeover_errors(machines: Mapping[str, Mapping[str, Any]], spec: Spec) -> Iterator[Problem]:
    """All that differs. A machine has k3s as machine_info returns it."""
    names = list_candidates(machines)
    for name in names:
        yield from (problem(name, *each) for each in _differences(name, machines[name], spec))
    # One of ours that has not started yet has no CA.
    ours = [name for name, each in machines.items() if each["claim"] and (each.get("k3s") or {}).get("runs")]
    clusters = grouped((machines[name]["k3s"]["authority"], name) for name in [*ours, *names])
    if names and len(clusters) > 1:
        words = f"these are {len(clusters)} clusters: {'; '.join(map(', '.join, clusters.values()))}"
        yield problem("k3s_server", words, "list the machines of one of them")
    if names and not any(machines[name]["k3s"]["role"] == "server" for name in [*ours, *names]):
        yield problem(", ".join(names), "k3s runs there, and on none of the servers", "list the servers that it has")


def _differences(name: str, machine: Mapping[str, Any], spec: Spec) -> Iterator[tuple[str, str]]:
    found, role = machine["k3s"], machine["k3s"]["role"]
    if found["version"] != spec["kubernetes"]["version"]:
        yield f"it runs k3s {found['version']}", "set slipway_k3s.version to that; all nodes have to run it"
    if role != machine["role"]:
        yield f"it runs as {role}", f"put it into the group k3s_{role}"
    if found["unit"] != K3S.units[role]:
        yield f"its unit is called {found['unit']}", f"disable that one, and enable it as {K3S.units[role]}.service"
    if not found["runs"]:
        yield f"{found['unit']} doesn't run", "start it, or uninstall k3s there"
    if found["node"] != name:
        yield f"its node is called {found['node']}", "call it so in the inventory"
    if found["has_sqlite"]:
        yield "it keeps the cluster in SQLite, which no other server can join and no snapshot saves", TO_ETCD
    for file in found["unread"]:
        yield f"its {file} is not read", f"put the keys into {K3S.config_dir}/config.yaml, each at the start of a line"
    if found["registries"] != sum_up(configuration.to_yaml(registries(spec))):
        yield f"its {K3S.config_dir}/registries.yaml is not as declared", "say the same in slipway_k3s.registries"
    config = settings(spec, role, f"inventory_{role}", name).config()
    desired, current = host.settings([configuration.to_yaml(config)]), dict(found["settings"])
    # Unless it is told, a node takes the address of flannel's card, else of its default route.
    card = current.get("flannel-iface")
    own = [each["address"] for each in machine["addresses"] if (each["interface"] == card if card else each["way_out"])]
    address = current.pop("node-ip", next(iter(own), "no address"))
    harmless = {"data-dir": K3S.data_dir, "write-kubeconfig": K3S.kubeconfig, "advertise-address": address}
    current = {key: value for key, value in current.items() if value != harmless.get(key)}
    if address != node_ip(machine, spec):
        yield f"its node has {address}, and {node_ip(machine, spec)} is planned", "set its slipway_address"
    for key in sorted({*desired.keys() - MANAGED.keys(), *current} - IGNORED):
        if key in MANAGED or current.get(key) == "(secret)":
            yield f"{key} is {current.get(key)} there, which can't be declared", MOVABLE.get(key, NO_WAY)
        elif sorted(desired.get(key, "").split(",")) != sorted(current.get(key, "").split(",")):
            words = f"{key} is {current.get(key, 'not set')} there, and {desired.get(key, 'not')} declared"
            yield words, f"make slipway_k3s.{role}_config, or its slipway_k3s_config, say what it runs with"
    kept = {*desired.get("tls-san", "").split(","), *certificate_names(spec), machine["address"], name, ""}
    if lost := sorted(set(current.get("tls-san", "").split(",")) - kept):
        yield f"its certificate is for {', '.join(lost)}, too", "add that to slipway_endpoint.tls_sans"
