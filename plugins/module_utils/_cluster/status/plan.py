# SPDX-License-Identifier: GPL-3.0-or-later
"""What `site` would do, machine by machine, and whether that is more than was allowed. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._common.values import grouped, natural_sort

VERBS = ("create", "start", "change", "configure", "join", "label", "install", "uninstall", "delete")


def cluster_plan(status: Mapping[str, Any], max_deletes: int = 0, max_reboots: int | None = None) -> dict[str, Any]:
    """From the status, which has the steps of site; without a limit any number of reboots is allowed."""
    steps, others = status["site"], status["others"]
    machines = grouped((step["machine"], {"verb": step["verb"], "text": step["text"]}) for step in steps)
    deletes = [step["machine"] for step in steps if step["verb"] == "delete"]
    reboots = natural_sort({each["machine"] for each in others if each["verb"] == "reboot"})
    refusals = list(status["addons"]["refusals"])
    if len(deletes) > max_deletes:
        refusals.append(f"{', '.join(deletes)} would be deleted, and slipway_purge allows {max_deletes}")
    if max_reboots is not None and len(reboots) > max_reboots:
        refusals.append(
            f"{', '.join(reboots)} would have to be shut down and started for the changes to take effect, and"
            f" slipway_max_reboots allows {max_reboots}"
        )
    return {
        "format": status["format"],
        "verb": "plan",
        "cluster": status["cluster"],
        "at": status["at"],
        "machines": [{"name": name, "steps": machines[name]} for name in machines],
        "counts": {verb: sum(step["verb"] == verb for step in steps) for verb in VERBS},
        "deletes": deletes,
        "reboots": reboots,
        "others": others,
        "refusals": refusals,
        "next": [] if refusals else status["next"],
    }


def plan_lines(plan: Mapping[str, Any], kured: Mapping[str, Any] | None = None) -> str:
    """A line a step, in columns; a machine's name stands once. `kured` is slipway_kured, for its reboot window."""
    counts = [f"{count} to {verb}" for verb, count in plan["counts"].items() if count]
    lines = [f"plan for {plan['cluster']}: {', '.join(counts) or 'site would change nothing'}"]
    wide = max((len(machine["name"]) for machine in plan["machines"]), default=0)
    lines += [""] if plan["machines"] else []
    for machine in plan["machines"]:
        for number, step in enumerate(machine["steps"]):
            name = "" if number else machine["name"]
            lines.append(f"  {name:<{wide}}  {step['verb']:<9}  {step['text']}")
    if plan["others"]:
        lines += ["", "not by site:"]
        lines += [f"  {each['machine']}: {each['text']} ({each['verb']})" for each in plan["others"]]
    if plan["machines"] and kured and kured["enabled"]:
        days = "every day" if len(set(kured["days"])) == 7 else f"on {', '.join(kured['days'])}"
        lines += [
            "",
            f"kured drains and reboots nodes that need it from {kured['start_time']} to {kured['end_time']}"
            f" {kured['time_zone']}, {days} (slipway_kured)",
        ]
    lines += ["", *(f"refused: {refusal}" for refusal in plan["refusals"])] if plan["refusals"] else []
    lines += ["", *(f"next: {command}" for command in plan["next"])] if plan["next"] else []
    return "\n".join(lines)
