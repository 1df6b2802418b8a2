# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines wanted, existing and in the cluster, side by side. Pure.

`looks` is what the plays of status found out, each part under its own name; whatever could not be asked is missing or
empty, and then it is None in the rows: unknown is not the same as "no".
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..._common.values import natural_key
from ..._node.machine import BALANCER
from ..spec.normal import distribution_in

Looks = Mapping[str, Any]
Row = dict

SSH = "Failed to connect to the host via ssh: "
# The label of nodes that Karpenter makes and deletes.
AUTOSCALED = "karpenter.sh/nodepool"
MEMBERS = ("server", "agent")


def by_name(items: Iterable[Mapping[str, Any]] | None) -> dict[str, Mapping[str, Any]]:
    return {str(item["name"]): item for item in items or () if item.get("name")}


def units_of(machine: Mapping[str, Any], looks: Looks) -> tuple[str, ...]:
    """The services that have to run on a host."""
    holds = machine["role"] == "server" and looks["spec"]["endpoint"]["mode"] == "servers"
    services = {role: (unit,) for role, unit in distribution_in(looks["spec"]).units.items()}
    services["loadbalancer"] = BALANCER
    return (*services.get(machine["role"], ()), *(("keepalived",) if holds else ()))


def rows(looks: Looks) -> list[Row]:
    """One row a machine in the plan's order, then nodes of the cluster that no machine stands for."""
    nodes = by_name(looks["members"].get("nodes"))
    found = [_row(machine, looks, nodes) for machine in looks["machines"]]
    strangers = [node for name, node in nodes.items() if name not in {row["name"] for row in found}]
    strangers = [node for node in strangers if AUTOSCALED not in (node.get("labels") or {})]
    return found + [_stranger(node, looks) for node in sorted(strangers, key=lambda node: natural_key(node["name"]))]


def _row(machine: Mapping[str, Any], looks: Looks, nodes: Mapping[str, Any]) -> Row:
    name = machine["name"]
    existing = by_name(looks["existing"]).get(name, {})
    seen = looks["seen"].get(name) or {}
    node = nodes.get(name)
    services = seen.get("services") or {}
    certificates = seen.get("certificates") or []
    # Without its host key nobody would have connected, so that comes first.
    silence = (looks["host_keys"].get(name) or {}).get("error") or seen.get("msg") or "no answer"
    asked = not looks["boot_server"]["problem"] if machine["metal"] else looks["proxmox"]["asked"]
    return {
        "name": name,
        "role": machine["role"],
        "class": machine["class"],
        "wanted": bool(machine["declared"]),
        "wanted_by": machine["declared_by"] or "",
        "exists": bool(machine["exists"]) if asked or looks["proxmox"]["from_file"] else None,
        "pve_node": machine["node"] or "",
        "vmid": machine["vmid"],
        "power": str(existing.get("status") or "") if asked else "",
        "state": (machine["state"] or "") if machine["exists"] else "",
        "address": machine["address"] or "",
        "install": (by_name(looks["boot_server"]["machines"]).get(name) or {}).get("install"),
        "reached": ("rke2" in seen) if seen else None,
        "unreached": str(silence).replace(SSH, "").strip() if seen and "rke2" not in seen else "",
        "node": _node(node) if node else None,
        "version": (node or {}).get("version") or (seen.get("rke2") or {}).get("version") or "",
        "services": {unit: services[unit]["active"] for unit in units_of(machine, looks) if unit in services},
        "holds_vip": bool(seen.get("holds_vip")),
        "reboot": {
            "wanted": bool((seen.get("reboot") or {}).get("wanted")),
            "reasons": list((seen.get("reboot") or {}).get("reasons") or []),
        },
        "certificate": dict(certificates[0]) if certificates else None,
    }


def _node(node: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "ready": bool(node["ready"]),
        "network": bool(node.get("network", True)),
        "etcd": bool(node["etcd"]),
        "voter": node["voter"],
        "etcd_error": node["etcd_error"],
        "unschedulable": bool(node["unschedulable"]),
    }


def _stranger(node: Mapping[str, Any], looks: Looks) -> Row:
    """A node whose machine is not ours, or is gone."""
    known = {"name": node["name"], "role": "server" if node["etcd"] else "agent", "address": node.get("address")}
    unknown = dict.fromkeys(("class", "declared", "declared_by", "exists", "state", "node", "metal"), "")
    row = _row({**unknown, **known, "vmid": None}, looks, {node["name"]: node})
    return {**row, "exists": False}
