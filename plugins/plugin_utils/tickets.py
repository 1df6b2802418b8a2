# SPDX-License-Identifier: GPL-3.0-or-later
"""The tickets of agents that join by themselves, as pxe_ticket takes them; see docs/baking.md."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ..module_utils._cluster.verbs.table import VERBS
from .run import Run


def list_tickets(run: Run) -> list[dict[str, Any]]:
    """Those of the cluster, as the boot server has listed them."""
    return [each for each in run.boot_answer.get("tickets", []) if each["cluster"] == run.cluster]


def due_tickets(run: Run) -> list[dict[str, Any]]:
    """Before hosts are made: one for each that is not installed yet, and none for a host that does without."""
    making, is_again = run.state.get("making"), run.state["verb"] == "reinstall_host"
    own = {host["name"]: host for host in run.hosts if host.get("joins_itself")}
    due = [
        {"name": name, "state": "present" if host["exists"] and not is_again else "new", "each_boot": host["each_boot"]}
        for name, host in own.items()
        if (making is None or name in making) and (is_again or host["state"] == "installing")
    ]
    stale = [each["name"] for each in list_tickets(run) if each["name"] not in own]
    return due + ended_tickets(run, stale if VERBS[run.state["verb"]].builds else ())


def ended_tickets(run: Run, names: Collection[str]) -> list[dict[str, Any]]:
    known = [each["name"] for each in list_tickets(run)]
    return [{"name": name, "state": "absent", "each_boot": False} for name in known if name in names]


def first_boots(run: Run) -> dict[str, str]:
    """The scripts with the nonces, by host. They are secret, so the state doesn't have them."""
    results = run.variable("written_tickets", {}).get("results", [])
    return {each["item"]["name"]: each["first_boot"] for each in results if each.get("first_boot")}
