# SPDX-License-Identifier: GPL-3.0-or-later
"""The status as text that fits into a terminal of 100 columns. Pure."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._common.values import grouped
from .problems import days_left, progress

WIDTH = 100
HEADS = ("", "machine", "wanted", "exists", "in the cluster", "version")
ROLES = {"loadbalancer": "load balancer", "server": "server", "agent": "agent", "spare": "spare"}
HEALTH = {"healthy": "healthy", "attention": "works, and needs attention", "trouble": "IN TROUBLE"}
MARKS = {"trouble": "!!", "attention": "!"}


def headline(document: Mapping[str, Any]) -> str:
    """Nothing wrong is not the same as everything there."""
    if document["health"] == "healthy" and document["site"]:
        return "healthy, not complete" if any(row["exists"] for row in document["machines"]) else "not built yet"
    return HEALTH[document["health"]]


def status_text(document: Mapping[str, Any]) -> str:
    head = f"{document['cluster']}: {headline(document)}"
    moment = document["at"][:16].replace("T", " ") + " UTC"
    parts = [
        head + moment.rjust(WIDTH - len(head)),
        "\n".join(table(document)),
        "\n".join(_wrapped(f"{name:<14}", text) for name, text in facts(document)),
        "\n".join(_numbered(document["problems"])),
        "\n".join(_site(document)),
        "\n".join(f"next: {command}" for command in document["next"]),
    ]
    return "\n\n".join(part for part in parts if part)


def _wrapped(start: str, text: str) -> str:
    wrapper = textwrap.TextWrapper(WIDTH, start, " " * len(start), break_long_words=False, break_on_hyphens=False)
    return wrapper.fill(text)


def table(document: Mapping[str, Any]) -> list[str]:
    marks, cells = marks_of(document), [list(HEADS)]
    for row in document["machines"]:
        mark = marks.get(row["name"], "")
        cells.append([mark, row["name"], wanted(row), exists(row), member(row), row["version"] or "-"])
    widths = [max(len(row[column]) for row in cells) for column in range(len(HEADS))]
    return ["  ".join(cell.ljust(wide) for cell, wide in zip(row, widths)).rstrip() for row in cells]


def marks_of(document: Mapping[str, Any]) -> dict[str, str]:
    """`!!` or `!` by machine; a problem may be about several."""
    found: dict[str, str] = {}
    for problem in document["problems"]:
        for name in problem["about"].split(", "):
            found.setdefault(name, MARKS[problem["grade"]])
    return found


def wanted(row: Mapping[str, Any]) -> str:
    role = ROLES.get(row["role"], row["role"])
    if row["wanted"] or row["role"] == "spare":
        return role
    return f"{role}, added" if row["exists"] else "no"


def exists(row: Mapping[str, Any]) -> str:
    if row["exists"] is None:
        return "unknown"
    if not row["exists"]:
        return "no"
    power = {"running": "runs", "stopped": "off", "unknown": "unknown"}.get(row["power"], row["power"] or "yes")
    return f"{power} on {row['pve_node']}" if row["pve_node"] else power


def member(row: Mapping[str, Any]) -> str:
    node, words = row["node"], []
    if node:
        words.append("Ready" if node["ready"] and node["network"] else "NotReady")
        if node["voter"]:
            words.append("votes")
        if node["unschedulable"]:
            words.append("cordoned")
        if row["holds_vip"]:
            words.append("holds the address")
    elif row["role"] == "loadbalancer" and row["services"]:
        words.append("holds the address" if row["holds_vip"] else "stands by")
    if row["install"]:
        words.append(progress(row["install"]))
    elif row["state"] in ("installing", "leaving", "quarantined"):
        words.append(row["state"])
    elif not words and row["reached"] is False:
        words.append("silent")
    if row["reboot"]["wanted"]:
        words.append("to be rebooted")
    return ", ".join(words) or "-"


def facts(document: Mapping[str, Any]) -> list[tuple[str, str]]:
    found = [
        ("etcd", _etcd(document["etcd"])),
        ("end point", _endpoint(document["endpoint"])),
        ("version", _versions(document["versions"])),
        ("certificates", _certificates(document["certificates"], document["at"])),
        ("reboots", _reboots(document)),
        *((each["name"], each["summary"]) for each in document["addons"]["installed"]),
        ("run lock", _run_lock(document["locks"]["run"], document["proxmox"])),
    ]
    return [(name, text) for name, text in found if text]


def _etcd(etcd: Mapping[str, Any] | None) -> str:
    if not etcd:
        return "unknown"
    learners = etcd["members"] - etcd["voters"]
    tail = f", {learners} learning" if learners else ""
    spare = f"{etcd['can_lose']} more" if etcd["can_lose"] else "no other"
    return f"{etcd['voters']} voter{'s' * (etcd['voters'] != 1)}, {etcd['healthy']} healthy, {spare} may fail{tail}"


def _endpoint(endpoint: Mapping[str, Any]) -> str:
    answer = "answers" if endpoint["answers"] or not endpoint["address"] and endpoint["servers"] else "is silent"
    holder = f", held by {' and '.join(endpoint['holders'])}" if endpoint["holders"] else ""
    return f"{endpoint['url']} {answer}{holder}"


def _versions(versions: Mapping[str, Any]) -> str:
    running = [f"{version} on {len(names)}" for version, names in versions["running"].items()]
    text = ", ".join(running) + (" nodes" if running else "")
    wanted_too = versions["wanted"] and list(versions["running"]) != [versions["wanted"]]
    return "; ".join(filter(None, [text, f"wanted {versions['wanted']}" if wanted_too else ""]))


def _certificates(found: Mapping[str, Any], at: str) -> str:
    """By the day on which they end, the first one first."""
    first = found["first"]
    ends = [("API", found["api"]), ("kubeconfig", found["kubeconfig"]), ("machines", first and first["ends"])]
    known = sorted(((end, what) for what, end in ends if end), key=lambda each: each[0][:10])
    days = grouped((f"{end[:10]} ({days_left(end, at)} days)", what) for end, what in known)
    return "; ".join(f"until {day}: {', '.join(names)}" for day, names in days.items())


def _reboots(document: Mapping[str, Any]) -> str:
    reboots, lock = document["reboots"], document["locks"]["reboot"]
    asked = any(row["reached"] for row in document["machines"])
    spans = [
        f"{each['of']} {each['start_time']}-{each['end_time']} {each['time_zone']}"
        f"{'' if len(each['days']) == 7 else ' on ' + ' '.join(each['days'])}"
        for each in reboots["windows"]
    ]
    now = f"{lock['node']} holds the lock" if lock and not lock["stale"] else ""
    todo = f"{len(reboots['wanted']) or 'none'} to do" if asked else ""
    parts = [todo, now, f"window: {', '.join(spans)}" if spans else ""]
    return "; ".join(filter(None, parts))


def _run_lock(lock: Mapping[str, Any] | None, proxmox: Mapping[str, Any]) -> str:
    if not proxmox["asked"]:
        return "unknown"
    if not lock:
        return "free"
    if not lock["alive"]:
        return f"left behind by {lock['job'] or 'a run'} on {lock['holder']}; the next run takes it over"
    return f"{lock['job'] or 'a run'} on {lock['holder']} since {lock['since']}"


def _numbered(problems: Sequence[Mapping[str, str]]) -> Iterable[str]:
    for number, each in enumerate(problems, 1):
        mark = MARKS[each["grade"]]
        yield _wrapped(f"{mark:<2} {number}. ", f"{each['about']}: {each['problem']}")
        yield _wrapped("      -> ", each["fix"])


def _site(document: Mapping[str, Any]) -> list[str]:
    if not document["proxmox"]["asked"]:
        return []
    if not document["site"]:
        return ["site would change nothing"]
    return ["site would", *(_wrapped(f"  {line[0]} ", line[1]) for line in step_lines(document["site"]))]


def step_lines(steps: Iterable[Mapping[str, str]]) -> list[tuple[str, str]]:
    """(verb, machine: what) in one column of verbs."""
    steps = list(steps)
    wide = max((len(step["verb"]) for step in steps), default=0)
    return [(step["verb"].ljust(wide), f"{step['machine']}: {step['text']}") for step in steps]
