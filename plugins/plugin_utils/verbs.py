# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that only some verbs have."""

from __future__ import annotations

from typing import Any

from ..module_utils._cluster.hosts import ON_SERVERS
from ..module_utils._cluster.loadbalancer import PROFILES
from ..module_utils._cluster.spec.declared import wanted_role
from ..module_utils._cluster.verbs.choice import membership_refusal
from ..module_utils._cluster.verbs.convergence import told_host
from ..module_utils._netboot.layout import BAKED_FOLDER
from .inventory import forget_machines
from .run import Refusal, Run, refuse
from .tags import tag_hosts
from .tickets import ended_tickets, list_tickets

# --- hosts that get a job


def take_spares(run: Run) -> None:
    """Give spares their jobs, as tags; the plan then knows them as what they become."""
    spec, names = run.spec, run.state["chosen"]
    roles = {host["name"]: wanted_role(host, spec, spec["role"]) for host in run.hosts if host["name"] in names}
    if run.state["verb"] == "repair":
        roles = {each["name"]: each["role"] for each in run.state["replacing"]}
    spares = {host["name"] for host in run.hosts if host["role"] == "spare"}
    tag_hosts(run, {}, {name: role for name, role in roles.items() if name in spares})
    # In check mode the tags are as before.
    classes = {each["name"]: each["class"] for each in [*run.state.get("replacing", []), *run.hosts]}
    run.state["wishes"] = [{"name": name, "role": roles[name], "class": classes.get(name, "")} for name in roles]
    run.state.update(making=list(roles), gone=[], left=[])


def end_replacement(run: Run) -> None:
    """Nothing is left to replace; the report still tells of the hosts that could not be helped."""
    run.keep(replacing=None)
    run.state["outcomes"] = [*run.state["outcomes"], *run.state["unrepaired"]]


def refuse_members(run: Run) -> None:
    """A host that is installed again must be no node of the cluster, and no possible member of one that is down."""
    (name,) = run.state["chosen"]
    views, installs = run.registered("slipway__members"), run.registered("slipway__install")
    refuse(membership_refusal(name, run.cluster, views, installs, run.state["was_joined"]))
    run.state["making"] = [name]


# --- hosts that are deleted


def delete_machines(run: Run) -> None:
    """Destroy the VMs of hosts that have left the cluster; boot_entries are what the boot server still has of them."""
    names = run.state["chosen"]
    if run.state["verb"] != "destroy":
        replacing = run.state["record"].get("replacing") or {}
        left = {old: new for old, new in replacing.items() if old not in names}
        # A host that is deleted on purpose is no longer waited for by a repair that was killed.
        run.keep(**({} if run.state["verb"] == "repair" else {"replacing": left or None}))
    metal = [each["name"] for each in run.metal]
    vms = [{"name": name, "state": "absent"} for name in names if name not in (*metal, *run.state["inventory"])]
    pool = {each["mac"]: name for name, each in run.spec["pool"].items()}
    outcomes: list[dict[str, Any]] = [
        {"name": each["name"], "action": "given back" if each["mac"] in pool else "forgotten"}
        for each in run.metal
        if each["name"] in names
    ]
    outcomes += forget_machines(run, names)
    if vms and run.has_proxmox:
        result = run.proxmox("proxmox_vms", cluster=run.cluster, vms=vms)
        run.note_change(result)
        outcomes = result["results"] + outcomes
    others = [each for each in run.state.get("outcomes", []) if each["name"] not in names]
    run.state["outcomes"] = others + outcomes
    # Else the next cluster of this name would take them for its members.
    everything = run.state["verb"] == "destroy"
    run.state["ended_tickets"] = ended_tickets(
        run, [each["name"] for each in list_tickets(run)] if everything else names
    )
    profiles = run.boot_answer.get("profiles", []) if everything else []
    run.state["baked_folder"] = BAKED_FOLDER if any(name.startswith(f"{run.cluster}.") for name in profiles) else ""
    run.state["boot_entries"] = [
        {**each, "entry": "absent", "pool": pool.get(each["mac"])}
        for each in run.boot_machines
        if everything or each["name"] in names
    ]


def plan_cleaning(run: Run) -> None:
    """Insist that the hosts have left; then name the machines of the inventory that answer and have our claim."""
    # A host that failed in an earlier play is left out of those that take hosts out of the cluster, without a word.
    told, machines = run.state.get("told", {}), run.state["inventory"]
    leaving = [name for name in told if any("leaving" in group for group in told[name]["groups"])]
    stayed = [name for name in leaving if run.registered("slipway__has_left", leaving).get(name) is not True]
    if stayed:
        raise Refusal(
            f"{', '.join(stayed)} didn't leave the cluster, since something failed there before; see above. The"
            " machines were not destroyed. Run this again."
        )
    ours = [name for name in run.state["chosen"] if name in machines and machines[name]["claim"]]
    run.tell({name: told_host(["slipway_cleaned"]) for name in ours})


# --- the virtual address


def plan_retirement(run: Run) -> None:
    """The servers have given the virtual address up; the load balancers forget them."""
    # A server that is away gives it up in a later run.
    if set(run.names("server")) <= set(run.registered("slipway__has_left")):
        run.keep(**{ON_SERVERS: None})
    balancers = [name for name in run.names("loadbalancer") if name in run.connected]
    run.tell({name: told_host(["slipway_old_holders"]) for name in balancers})


def check_balancers(run: Run) -> None:
    """Refuse to move the virtual address while a load balancer is not healthy."""
    able, holds = run.registered("loadbalancer_able"), run.registered("loadbalancer_holds")
    sick = [name for name in run.state["chosen"] if not able.get(name)]
    holders = [name for name, each in holds.items() if each]
    vip = run.spec["endpoint"]["vip"]
    if sick or len(holders) != 1:
        why = "it has to be on exactly one machine"
        if sick:
            needs = "There keepalived and haproxy have to run, and haproxy has to reach a server"
            if sick[0] in run.names("server"):
                needs = "There keepalived has to run, and the server's own API has to answer"
            why = f"{', '.join(sick)} could not take it. {needs}"
        raise Refusal(
            f"{vip} stays where it is, on {' and '.join(holders) or 'no machine'}: {why}. site repairs them; status"
            " tells more."
        )
    others = " or ".join(name for name in able if name not in holders)
    run.state["announcement"] = f"{holders[0]} would give {vip} to {others}, and get it back." if run.is_check else ""
    run.state["holder"] = holders[0]


def note_move(run: Run) -> None:
    """What the last move of the virtual address has cost."""
    measured = run.variable("slipway__measured")
    holders = [name for name, each in run.registered("loadbalancer_holds").items() if each]
    before = run.state["holder"]
    if len(holders) != 1:
        raise Refusal(
            f"{before} gave {run.spec['endpoint']['vip']} away, and now it is on"
            f" {' and '.join(holders) or 'no machine'}. See 'journalctl -u keepalived -u haproxy' there."
        )
    move = {"from": before, "to": holders[0], "outage_ms": measured["outage_ms"]}
    budget = PROFILES[run.spec["loadbalancer"]["profile"]]["budget_ms"]
    run.state["moves"] = [*run.state.get("moves", []), {**move, "budget_ms": budget}]
    run.state["holder"] = holders[0]
