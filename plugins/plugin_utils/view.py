# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks read of a run's state beside what its steps have put there."""

from __future__ import annotations

from typing import Any

from ..module_utils._cluster.spec.pool import list_claims
from ..module_utils._cluster.verbs.table import VERBS
from .run import Run, real_path
from .stores import LOCK_SECONDS
from .tickets import due_tickets


def for_plays(run: Run) -> dict[str, Any]:
    """Plain values for conditions, options and batches of the playbooks."""
    spec = run.spec
    ssh = {key: spec["ssh"][key] for key in ("user", "public_keys", "port")}
    joining, claims, kind = unproven(run), list_claims(run.hosts, spec), VERBS[run.state["verb"]]
    return {
        "cluster": run.cluster,
        "lock_ttl": LOCK_SECONDS,
        # The relays to the servers keep theirs.
        "needs_keeper": bool(run.state["nonce"]) and run.has_proxmox and not run.is_check,
        "vip": spec["endpoint"]["vip"] or "",
        "backup_dir": real_path(spec["backup_dir"] or "."),
        "patient": kind.patient,
        "bare_metal": {"cluster": run.cluster, "domain": spec["domain"], "ssh": ssh},
        "unproven": joining,
        # Load balancers count, too; agents have their turn later.
        "has_unproven_servers": bool(set(joining) - set(run.names("agent"))),
        "any_server": next((name for name in run.names("server") if name in run.connected), ""),
        "batches": _batches(run),
        "has_pool": bool(spec["pool"]) and bool(run.state.get("boot_server")),
        "may_claim": bool(claims),
        "previewed_claims": claims if kind.builds and not kind.locks else [],
        "due_tickets": due_tickets(run),
        "to_install": run.state.get("to_install", []),
        "replacing": run.state.get("replacing", []),
    }


def unproven(run: Run) -> list[str]:
    """Members that this run reaches, and whose tag doesn't say yet that they have joined."""
    if run.is_check or run.state["offline"]:
        return []
    return [
        host["name"]
        for host in run.hosts
        if host["role"] in ("server", "agent", "loadbalancer")
        if host["name"] in (*run.connected, *run.state.get("self_joining", ())) and host["state"] != "joined"
    ]


def _batches(run: Run) -> dict[str, Any]:
    """How many hosts a play works on at once: servers and load balancers one by one, then the others."""
    spec, steps = run.spec, run.state.get("steps", [])
    servers = [step for step in steps if step["role"] == "server"]
    balancers = [step for step in steps if step["role"] == "loadbalancer"]
    rolling = spec["rolling"]["batch_size"]
    return {
        "join": spec["join"]["batch_size"],
        "max_fail_percentage": spec["join"]["max_fail_percentage"],
        "rolling": rolling,
        "steps": [1] * len(servers) + [rolling],
        "repair": [1] * (len(servers) + len(balancers)) + ["100%"],
    }
