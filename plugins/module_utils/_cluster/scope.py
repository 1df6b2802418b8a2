# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts that a run connects to, and those that it works on: a function for each kind of verb. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .hosts import SET_ASIDE, limit_machines

ASKED = ("rke2_server", "loadbalancer")
NOBODY = ("",)


@dataclass
class Scope:
    """Hosts and groups by name."""

    # Connected to; none means all. The others are not needed.
    reach: Sequence[str] = ()
    # Worked on; none means all that are connected to.
    targets: Sequence[str] = ()
    # Tried as well, though Proxmox VE doesn't say that they run.
    stopped: Sequence[str] = ()
    # Goes on without hosts that are silent, and connects to those that are leaving or in quarantine too.
    allows_silence: bool = False


State = Mapping[str, Any]


def _balancers(state: State) -> list[str]:
    return [host["name"] for host in state["hosts"] if host["role"] == "loadbalancer"]


def whole_cluster(state: State, spec: Mapping[str, Any]) -> Scope:
    """All hosts, or those of slipway_limit."""
    hosts, limit = state["hosts"], spec["limit"]
    if not limit:
        return Scope()
    # Servers and load balancers are there to be asked. The latter go together, since each has to know the others.
    balancers = _balancers(state)
    limited = [host["name"] for host in limit_machines(hosts, limit, spec["cluster"])]
    return Scope([*limit, *ASKED], limited + (balancers if set(limited) & set(balancers) else []))


def joining_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    """Hosts that this run has made. Load balancers have to know new servers and each other."""
    making = state["making"]
    agents_only = all(host["role"] == "agent" for host in state["hosts"] if host["name"] in making)
    return Scope([*ASKED, *making], [*making, *([] if agents_only else _balancers(state))] or NOBODY)


def new_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    return Scope(state["making"] or NOBODY)


def leaving_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    """Dead hosts can be deleted as well. One that is declared is in the plan also when it is gone already."""
    chosen, existing = state["chosen"], {vm["name"] for vm in state["existing"]}
    return Scope([*ASKED, *chosen], chosen, [name for name in chosen if name in existing], allows_silence=True)


def unwell_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    """Also those that are off; but nobody waits for a host in quarantine unless it is asked for."""
    if state.get("making") is not None:
        return joining_hosts(state, spec)
    members = [host["name"] for host in state["hosts"] if host["role"] != "spare" and host["state"] not in SET_ASIDE]
    every = [vm["name"] for vm in state["existing"] if vm["name"]]
    return Scope([*members, *spec["target_hosts"], *spec["limit"]], NOBODY, every, allows_silence=True)


def reinstalled_host(state: State, spec: Mapping[str, Any]) -> Scope:
    """A host of bare metal may have to be restarted from inside. It isn't worked on before it is installed."""
    if state.get("making") is not None:
        return new_hosts(state, spec)
    metal = [host["name"] for host in state["hosts"] if host["name"] in state["chosen"] and host["metal"]]
    return Scope(["rke2_server", *metal], NOBODY, allows_silence=True)


def builders(state: State, spec: Mapping[str, Any]) -> Scope:
    """The servers tell which version new nodes get."""
    making = state.get("making") or []
    return Scope(["rke2_server", *making], making or NOBODY)


def restored_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    return Scope([host["name"] for host in state["hosts"] if host["name"] not in spec["restore_without"]])


def servers(state: State, spec: Mapping[str, Any]) -> Scope:
    return Scope(["rke2_server"], allows_silence=True)


def chosen_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    return Scope(state["chosen"])


def reachable_hosts(state: State, spec: Mapping[str, Any]) -> Scope:
    return Scope(allows_silence=True)


def idle_refusal(state: State, spec: Mapping[str, Any]) -> str:
    """Return why the playbook would succeed without working on any host, or an empty string."""
    verb = state["verb"]
    selected = limit_machines(state["hosts"], spec["limit"], spec["cluster"])
    reached = [host for host in selected if host["name"] in state["connected"]]
    if verb in ("reboot", "patch"):
        usable, needed = reached, "running and reachable by SSH"
    elif verb in ("upgrade", "migrate_ingress"):
        usable, needed = [host for host in reached if host["role"] in ("server", "agent")], "a running Kubernetes node"
    elif verb == "configure":
        usable, needed = reached or state["self_joining"], "provisioned and running"
    elif verb == "verify":  # it reports the members that are not running
        usable, needed = reached or [host for host in selected if host["state"] == "joined"], "a member of the cluster"
    else:
        return ""
    if usable:
        return ""
    return (
        f"{verb} has nothing to work on: none of {', '.join(host['name'] for host in selected)} is {needed}."
        " Hint: status shows the state of each host, and site creates and starts the missing ones."
    )
