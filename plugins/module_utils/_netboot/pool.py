# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that belong to nobody until a cluster claims them: free -> taken -> wiping -> free, or in quarantine. Pure.

The entry of such a machine has `pool`: its name there, its `failures` in a row, and whether it is `dirty`, which it is
from the moment an installer may write until all its disks are wiped. While it is taken, the entry's name and tags are
those of a host. `machines` are those of slipway_pool, each with mac and labels; `entries` are by file name.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._common.values import grouped, natural_sort
from . import entry as life
from .entry import Entry

Machines = Mapping[str, Mapping[str, Any]]
Entries = Mapping[str, Entry]
FREE, TAKEN, WIPING, QUARANTINE = "free", "taken", "wiping", "in quarantine"
# Of a machine without an entry, while somebody would claim it.
RUNNING = "unknown to the boot server and not off"
MOST_FAILURES = 2
# Seconds without a word from a machine that was restarted for its wipe, after which it is restarted again.
PATIENCE = 900


def find_entry(machine: Mapping[str, Any], entries: Entries) -> Entry | None:
    return entries.get(life.file_name(machine["mac"]))


def state_of(entry: Entry | None) -> str:
    """Any entry that isn't the pool's is somebody's machine."""
    if entry is None:
        return FREE
    if entry["tags"] or not entry.get("pool"):
        return TAKEN
    if entry["pool"]["failures"] >= MOST_FAILURES:
        return QUARANTINE
    return WIPING if entry["pool"]["dirty"] else FREE


def needs_restart(entry: Entry | None, now: float) -> bool:
    """Whether a wipe waits for somebody to send the machine to the network."""
    last = max(entry.get("restarted", 0), entry.get("heard", 0)) if entry else now
    return state_of(entry) == WIPING and now - last > PATIENCE


def describe(name: str, machine: Mapping[str, Any], entry: Entry | None, now: float) -> dict[str, Any]:
    """A row of the pool's table."""
    state, shown = state_of(entry), life.public(entry, now) if entry else {}
    detail = shown.get("why", "")
    if state == TAKEN:
        detail = f"{shown['name']} of {shown['tags'].get('cluster') or 'no cluster'}"
    elif state == WIPING:
        detail = shown["why"] or shown["text"] or "at its next boot from the network"
    row = {"name": name, "mac": machine["mac"], "labels": dict(machine["labels"]), "state": state, "detail": detail}
    return {**row, "needs_restart": needs_restart(entry, now)}


def fits(machine: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    return labels.items() <= machine["labels"].items()


def choose(machines: Machines, entries: Entries, claims: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    """A free machine for as many claims as can have one, by host. Those that have failed come last."""

    def failures(name: str) -> int:
        return (find_entry(machines[name], entries) or {}).get("pool", {}).get("failures", 0)

    free = [name for name in natural_sort(machines) if state_of(find_entry(machines[name], entries)) == FREE]
    holders: dict[str, Mapping[str, Any]] = {}

    def place(claim: Mapping[str, Any], tried: set[str]) -> bool:
        """Another claim of this run makes way if it has a second choice."""
        able = [name for name in free if fits(machines[name], claim["labels"])]
        for name in sorted(able, key=lambda name: (name in holders, failures(name))):
            if name not in tried:
                tried.add(name)
                if name not in holders or place(holders[name], tried):
                    holders[name] = claim
                    return True
        return False

    for claim in claims:
        place(claim, set())
    return {claim["name"]: name for name, claim in holders.items()}


def count_reasons(rows: Sequence[Mapping[str, Any]], labels: Mapping[str, str]) -> str:
    """Why the machines of the table are not to be had for one more claim."""
    words = {FREE: "needed for other new hosts", WIPING: "whose wipe has not ended"}
    kinds = ((words.get(row["state"], row["state"]) if fits(row, labels) else "without the label", row) for row in rows)
    parts = []
    for why, found in grouped(kinds).items():
        names = [f"{row['name']} as {row['detail']}" if why == TAKEN else row["name"] for row in found]
        parts.append(f"{len(found)} {why} ({', '.join(names)})")
    return ", ".join(parts)


def take(name: str, machine: Mapping[str, Any], old: Entry | None, claim: Mapping[str, Any], now: float) -> Entry:
    """The entry of a host that is still to be installed."""
    wish = {key: claim[key] for key in ("name", "profile", "address", "tags")}
    pool = {"failures": 0, "dirty": False, **(old or {}).get("pool", {}), "name": name}
    return life.new(machine["mac"], "local", now, {**wish, "answers": {}, "pool": pool})


def format_table(rows: Sequence[Mapping[str, Any]]) -> list[str]:
    table = [["machine", "labels", "state", ""]]
    for row in rows:
        labels = ",".join(f"{key}={value}" for key, value in row["labels"].items())
        table.append([row["name"], labels or "-", row["state"], row["detail"]])
    widths = [max(map(len, column)) for column in zip(*table)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(cells, widths)).rstrip() for cells in table]
