# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may join a cluster and who may be deleted, as far as the plan of its machines tells. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._common.values import natural_key, plain
from ..spec.declared import count_machines, in_inventory, wanted_role
from ..spec.normal import normalise

# etcd gets slower with each member, and its makers stop here.
MOST_SERVERS = 7


def joining(
    machines: Iterable[Mapping[str, Any]],
    names: Sequence[str],
    spec: Mapping,
    class_name: str | None = None,
    role: str | None = None,
) -> list[str]:
    """The machines that join: those that are named, else the first one of a class that is ready.

    Hosts that have the role already come before spares: they were to join when a run was killed.
    """
    each = normalise(spec)["classes"].get(class_name)
    if names or not each:
        return list(names)
    jobs = (role or each["role"], "spare")
    ready = [m for m in machines if (m["class"], m["state"]) == (class_name, "ready") and m["role"] in jobs]
    return [m["name"] for m in sorted(ready, key=lambda m: (m["role"] == "spare", natural_key(m["name"])))][:1]


def join_errors(
    machines: Iterable[Mapping[str, Any]], names: Sequence[str], spec: Mapping, role: str | None = None
) -> list[str]:
    normal, known = normalise(spec), {machine["name"]: machine for machine in map(plain, machines)}
    ready = [m["name"] for m in known.values() if m["role"] == "spare" and m["state"] == "ready"]
    spares = f"Spares that can join: {', '.join(ready) or 'none; make one with add_host'}."
    if not names:
        return [f"slipway_target_hosts is empty. {spares}"]
    errors = []
    for name in names:
        machine = known.get(name)
        if machine is not None and in_inventory(machine) and not machine["exists"]:
            if role not in (None, machine["role"]):
                errors.append(f"{name} can't join as {role}: its group in the inventory says {machine['role']}.")
            continue
        if machine is None or not machine["exists"]:
            errors.append(f"slipway_target_hosts: {name} is no machine of {normal['cluster']}. {spares}")
            continue
        wanted = wanted_role(machine, normal, role)
        what = f"{name} can't join as {wanted}"
        if machine["role"] not in ("spare", wanted):
            errors.append(f"{what}: it is {machine['role']} already. Delete it first, then its name is free. {spares}")
        elif machine["state"] not in ("ready", "joined"):
            way_out = {
                "leaving": "It is half deleted: run delete_host again.",
                "quarantined": "It is in quarantine: see status, then repair or delete it.",
            }.get(machine["state"], "Finish it with add_host first.")
            errors.append(f"{what}: its state is {machine['state'] or 'unknown'}. {way_out}")
    return errors + _too_many(known.values(), names, normal, role)


def _too_many(machines: Iterable[Mapping], names: Sequence[str], spec: Mapping, role: str | None) -> list[str]:
    roles = {
        m["name"]: wanted_role(m, spec, role) if m["name"] in names else m["role"]
        for m in machines
        if m["exists"] or m["name"] in names
    }
    servers = sorted((name for name, each in roles.items() if each == "server"), key=natural_key)
    mode = spec["endpoint"]["mode"]
    direct = mode == "none"
    if mode != "loadbalancer" and any(roles.get(name) == "loadbalancer" for name in names):
        return [
            f"slipway_endpoint.mode is {mode}: a load balancer would have no virtual address. Set mode and vip first."
        ]
    if direct and len(servers) > 1 and set(servers) & set(names):
        return [
            f"{', '.join(servers)} would be {len(servers)} servers, and slipway_endpoint.mode is none: agents and users"
            " would depend on one of them. Set up a virtual address first."
        ]
    if len(servers) > MOST_SERVERS and set(servers) & set(names):
        return [f"{len(servers)} servers are too many for etcd, which takes {MOST_SERVERS}: join agents instead."]
    return []


def delete_errors(
    machines: Iterable[Mapping[str, Any]], names: Sequence[str], spec: Mapping, replace: bool = False
) -> list[str]:
    """Why these machines must not be deleted; empty when they may. etcd has its own say, on the servers."""
    normal, known = normalise(spec), {machine["name"]: machine for machine in map(plain, machines)}
    deleted = [known[name] for name in names if name in known and known[name]["exists"]]
    errors = []
    for role, what in (("server", "server"), ("loadbalancer", "load balancer")):
        there = [m["name"] for m in known.values() if m["role"] == role and m["exists"]]
        is_needed = role == "server" or normal["endpoint"]["mode"] not in ("servers", "external")
        if is_needed and there and set(there) <= set(names):
            errors.append(
                f"{' and '.join(there)} {'is' if len(there) == 1 else 'are'} all that the cluster has of {what}s;"
                " without one it ends. Join another one first, or use destroy if the whole cluster shall go."
            )
    return errors if replace else errors + _made_again(deleted, known.values(), normal)


def _made_again(deleted: Sequence[Mapping], machines: Iterable[Mapping], spec: Mapping) -> list[str]:
    """site converges, so what it would make again must be taken out of the variables first."""
    way_out = "or take it as a replacement with -e slipway_replace=true (it comes back empty on the next site)."
    members = [machine for machine in machines if machine["role"] != "spare"]
    leaving = [machine for machine in deleted if machine["role"] != "spare" and not in_inventory(machine)]
    errors = []
    for machine in leaving:
        if machine["declared_by"] == f"slipway_hosts.{machine['name']}":
            errors.append(
                f"{machine['name']} is declared by {machine['declared_by']}: the next site would make it again. Remove"
                f" that first, {way_out}"
            )
    for class_name in sorted({machine["class"] for machine in leaving}):
        count = (spec["classes"].get(class_name) or {}).get("count") or 0
        there = [machine for machine in members if machine["class"] == class_name]
        going = [machine["name"] for machine in leaving if machine["class"] == class_name]
        stay = len(there) - len(going)
        if stay < count:
            is_server = spec["classes"][class_name]["role"] == "server"
            odd = not is_server or not stay or (count_machines(spec, "server") - count + stay) % 2
            fewer = f"{stay} first" if odd else f"{stay - 1} first and delete one more, since servers are odd in number"
            errors.append(
                f"{', '.join(going)}: {len(there)} - {len(going)} = {stay} machines of class {class_name} would stay,"
                f" and slipway_classes.{class_name}.count is {count}: the next site would make up for it. Set it to"
                f" {fewer}, {way_out}"
            )
    return errors
