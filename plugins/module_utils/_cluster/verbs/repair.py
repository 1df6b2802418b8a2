# SPDX-License-Identifier: GPL-3.0-or-later
"""Which machines a repair touches, what it tries on each, and what becomes of those that stay dead. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ..._common.formats import parse_moment
from ..._common.values import natural_key
from ..._node import quorum
from .members import delete_errors
from .upgrade import ORDER, Node, in_order, make_step

# A machine of the plan, and what host_status_info told of it; without services nobody could look.
Machine = Mapping[str, Any]
Look = Mapping[str, Any]
BALANCER_UNITS = ("haproxy", "keepalived")
MEMBERS = ("joined", "quarantined")


def seconds_unwell(node: Node, at: str) -> int:
    """How long a node has been unwell at a moment; without one of its own, it has been so for ever."""
    since = str(node["etcd_error_since"] if node["ready"] else node["ready_since"])
    return int((parse_moment(at) - parse_moment(since)).total_seconds()) if since else 10**9


def trouble(machine: Machine, node: Node | None, look: Look) -> str:
    """What is wrong with a member, in words; empty when it is well."""
    if machine["role"] != "loadbalancer":
        if node is None:
            return ""
        if not node["ready"]:
            return f"not Ready since {node['ready_since'] or 'ever'}"
        return f"etcd is unhealthy: {node['etcd_error']}" if node["etcd_error"] else ""
    if "services" not in look:
        return "silent"
    states = {unit: look["services"].get(unit, {}).get("active", "missing") for unit in BALANCER_UNITS}
    return ", ".join(f"{unit} is {state}" for unit, state in states.items() if state not in ("active", "activating"))


def allowed(most: Any, members: int) -> int:
    """How many may be unwell: a number, or a share of the members, which always allows one."""
    text = str(most)
    return max(1, members * int(text[:-1]) // 100) if text.endswith("%") else int(text)


def repair_plan(
    nodes: Sequence[Node], machines: Iterable[Machine], looks: Mapping[str, Look], at: str, after: int,
    max_unhealthy: Any, hosts: Collection[str] = (), replace: bool = False, power: Mapping[str, str] | None = None,
    only: Collection[str] | None = None, rebooting: Collection[str] = (),
) -> dict[str, Any]:  # fmt: skip
    """{steps, refusals, notes}: the hosts to repair, and which `actions` to try on each, one after the other.

    at: the cluster's time; after: seconds that a node must have been unwell. hosts: only these, without waiting, and
    out of quarantine too. power: what Proxmox VE says of each VM. only: nobody else, by the same rules. rebooting: who
    holds kured's lock, which ends by itself.
    """
    by_name = {node["name"]: node for node in nodes}
    members = [
        m for m in machines
        if m["exists"] and m["role"] in ORDER and m["state"] != "leaving"
        and (m["state"] in MEMBERS or m["name"] in by_name)
    ]  # fmt: skip
    if not nodes and any(machine["role"] == "server" for machine in members):
        words = "no server's API answers, so the state of the nodes is unknown. site starts what is off"
        return {"steps": [], "refusals": [words], "notes": []}
    found = {m["name"]: trouble(m, by_name.get(m["name"]), looks.get(m["name"], {})) for m in members}
    unwell = [name for name, words in found.items() if words]
    steps, notes = [], []
    for machine in members:
        name, why = machine["name"], found[machine["name"]]
        barred = machine["state"] == "quarantined"
        if machine["role"] != "loadbalancer" and name not in by_name and not barred:
            notes.append(f"{name}: the cluster has no node of this name; site lets it join again")
            continue
        wanted = name in hosts and (why or barred) if hosts else why and not barred
        if not wanted or (only is not None and name not in only):
            continue
        node = by_name.get(name)
        age = seconds_unwell(node, at) if why and node else after
        if not hosts and age < after:
            notes.append(
                f"{name}: {why}, which is {age} s; repair waits for {after} s, if slipway_target_hosts doesn't name it"
            )
            continue
        if name in rebooting and not hosts:
            notes.append(f"{name}: {why}, and kured is rebooting it; left alone, unless slipway_target_hosts names it")
            continue
        steps.append(step(machine, why, "services" in looks.get(name, {}), replace))
    steps = in_order(steps)
    return {
        "steps": steps,
        "refusals": refusals(nodes, steps, unwell, members, max_unhealthy, power or {}),
        "notes": notes,
    }


def step(machine: Machine, why: str, reached: bool, replace: bool) -> dict[str, Any]:
    """What is tried on a machine. One that is well only comes out of quarantine."""
    actions = (["restart"] if reached else []) + ["reboot"] if why else []
    pending = ([why] if why else []) + (["in quarantine"] if machine["state"] == "quarantined" else [])
    chain = ", else ".join([*actions, "replace" if replace else "quarantine"]) if actions else "release"
    found = make_step(machine["name"], machine["role"], pending, reached=reached, actions=actions)
    return {**found, "text": f"{found['text']} -> {chain}"}


def refusals(
    nodes: Sequence[Node], steps: Sequence[Mapping[str, Any]], unwell: Sequence[str], members: Sequence[Machine],
    max_unhealthy: Any, power: Mapping[str, str],
) -> list[str]:  # fmt: skip
    """What forbids to touch anybody, each with the way out."""
    sick = [each for each in steps if each["actions"]]
    if not sick:
        return []
    found = []
    most = allowed(max_unhealthy, len(members))
    if len(unwell) > most:
        share = f" ({max_unhealthy} of {len(members)})" if str(max_unhealthy).endswith("%") else ""
        found.append(
            f"{len(unwell)} of {len(members)} machines are unwell ({', '.join(unwell)}), and"
            f" slipway_repair.max_unhealthy allows {most}{share}. So many at once share a cause: network, storage, a"
            f" PVE node, the control plane. Find that first, see status"
        )
    lost = [each["name"] for each in sick if power.get(each["name"]) == "unknown"]
    if lost:
        found.append(f"Proxmox VE can't tell how {', '.join(lost)} is: bring back the PVE node first")
    voters = quorum.members_of(nodes)
    for each in sick:
        verdict = quorum.pause(voters, each["name"])
        if each["role"] == "server" and not verdict.allowed:
            found.append(
                f"{each['name']} can't be restarted: {verdict.reason}. Bring another server back by hand first"
            )
            break
    return found


def repair_outcome(
    machines: Iterable[Machine], steps: Sequence[Mapping[str, Any]], back: Collection[str],
    tried: Mapping[str, Sequence[str]], spec: Mapping[str, Any], record: Mapping[str, Any],
) -> dict[str, Any]:  # fmt: skip
    """What becomes of the machines that were repaired, or were not.

    back: who is well again; tried: what each step came to, by name; record: the cluster's record.
    Returns `replacing` (by the name of each machine that goes, the one that takes its place: a spare of its class, else
    a new one of its own name), `deleting` (whose machines are to be deleted for that), `states` (tags to set), `values`
    (for the record) and `failed` (for the report). A machine that the cluster can't do without stays what it is.
    """
    known = {machine["name"]: machine for machine in machines}
    present = [machine for machine in known.values() if machine["exists"]]
    begun = record.get("replacing") or {}
    replacing = {old: dict(new) for old, new in begun.items() if is_unfinished(known, old, new["name"])}
    lost = {each["name"]: each for each in steps if each["name"] not in back}
    barred = {each["name"]: "" for each in present if each["state"] == "quarantined" and each["name"] not in back}
    failed = []
    for name, each in lost.items():
        machine = known[name]
        reason = f"{', '.join(each['pending'])}; {' and '.join(each['actions'])} did not help"
        if delete_errors(present, list({*replacing, *barred, name}), spec, replace=True):
            way_out = "The cluster can't do without it, so it stays what it is. Look at its console"
        elif spec["replace"] and not machine["metal"]:
            replacing[name] = successor(machine, present, [new["name"] for new in replacing.values()])
            continue
        else:
            barred[name] = reason
            way_out = (
                f"It is in quarantine now. See its console; repair with slipway_target_hosts={name} tries again, and"
                f" delete_host takes it out"
            )
            if spec["replace"]:
                way_out += ". Only VMs are replaced: take this one out, put another machine in its place, and run site"
        words = [reason, *(each.rstrip(".") for each in tried[name]), way_out]
        failed.append({"name": name, "action": "failed", "error": {"msg": ". ".join(words)}})
    reasons = {**(record.get("quarantine") or {}), **{name: reason for name, reason in barred.items() if reason}}
    quarantine = {name: reason for name, reason in reasons.items() if name in barred and name not in replacing}
    released = [name for name in back if known[name]["state"] == "quarantined"]
    return {
        "replacing": replacing,
        "deleting": [old for old in replacing if old in lost or known.get(old, {}).get("state") == "leaving"],
        "states": {**dict.fromkeys(released, "joined"), **{n: "quarantined" for n in lost if n in quarantine}},
        "values": {"quarantine": quarantine or None, "replacing": replacing or None},
        "failed": failed,
    }


def successor(machine: Machine, present: Iterable[Machine], taken: Collection[str]) -> dict[str, str]:
    """Who takes a machine's place. One that is declared by name keeps its name."""
    spares = [
        each["name"] for each in present
        if (each["role"], each["state"], each["class"]) == ("spare", "ready", machine["class"])
        and each["name"] not in taken
    ]  # fmt: skip
    named = machine["declared_by"] == f"slipway_hosts.{machine['name']}"
    name = machine["name"] if named or not spares else min(spares, key=natural_key)
    return {"name": name, "class": machine["class"], "role": machine["role"]}


def is_unfinished(known: Mapping[str, Machine], old: str, new: str) -> bool:
    """Whether a replacement that a killed run had planned was begun, and has not come to its end.

    While the old machine is still a member nothing was done yet, and it is a case like any other.
    """
    states = {name: machine["state"] for name, machine in known.items() if machine["exists"]}
    return states.get(old) not in MEMBERS and states.get(new) != "joined"
