# SPDX-License-Identifier: GPL-3.0-or-later
"""The report at the end of a run: as data, and as the text that users read. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

ACTIONS = {"unchanged": "ok", "unwell": "UNWELL", "created": "created", "updated": "changed", "failed": "FAILED"}
# In check mode nothing has happened yet.
CHECK_MODE_ACTIONS = {
    "created": "would create", "updated": "would change", "added": "would add", "deleted": "would delete",
    "cleaned": "would clean", "forgotten": "would forget", "given back": "would give back",
}  # fmt: skip
SHOWN = ("name", "role", "class", "node", "vmid", "address", "state", "exists", "declared")
KIB = 1024
RENEW_WORDS = "Run bake; then replace each with delete_host and site, or with install: each_boot restart it."


def phase_seconds(phases: Iterable[Mapping[str, Any]], end: float) -> list[dict[str, Any]]:
    """From the moments at which phases began to their lengths; a phase that began twice counts once."""
    begun: dict[str, float] = {}
    for phase in phases:
        begun.setdefault(phase["name"], phase["at"])
    names = list(begun)
    ends = [*(begun[name] for name in names[1:]), end]
    return [{"name": name, "seconds": round(stop - begun[name], 1)} for name, stop in zip(names, ends)]


def trouble_of(host: Mapping[str, Any], nodes: Sequence[Mapping[str, Any]]) -> str:
    """What is wrong with a member that the run left as it was, by its last look at the nodes; "" when it is well."""
    if host.get("away"):
        return "its PVE node is down"
    if host["state"] == "quarantined":
        return "in quarantine"
    if not nodes or host["role"] not in ("server", "agent") or host["state"] != "joined":
        return ""
    node = next((each for each in nodes if each["name"] == host["name"]), None)
    if node is None:
        way_out = "replace it with delete_host" if host.get("joins_itself") else "site lets it join again"
        return f"the cluster has no node of this name: {way_out}"
    if not node["ready"]:
        return "its node is not Ready"
    return f"its etcd is unhealthy: {node['etcd_error']}" if node["etcd_error"] else ""


def report_hosts(
    hosts: Iterable[Mapping[str, Any]], outcomes: Iterable[Mapping[str, Any]], nodes: Sequence[Mapping[str, Any]] = ()
) -> list[dict[str, Any]]:
    """The planned hosts, each with the action that this run took on it."""
    actions = {outcome["name"]: outcome for outcome in outcomes}
    rows = []
    for host in hosts:
        outcome = actions.get(host["name"], {})
        row = {key: host.get(key) for key in SHOWN}
        row["action"] = outcome.get("action") or ("unchanged" if host["exists"] else "missing")
        row["vmid"] = outcome.get("vmid") or host.get("vmid")
        row["pending"] = outcome.get("pending") or []
        why = trouble_of(host, nodes) if row["action"] == "unchanged" else ""
        if why:
            row.update(action="unwell", pending=row["pending"] or [why])
        rows.append(row)
    return rows


def _action_text(row: Mapping[str, Any], is_check: bool) -> str:
    if row["action"] == "missing":
        # An existing host is not missing: it is listed in the inventory and has not joined yet.
        return "not joined" if (row["class"] or "").startswith("inventory_") else "not created"
    actions = {**ACTIONS, **CHECK_MODE_ACTIONS} if is_check else ACTIONS
    return actions.get(row["action"], row["action"])


def host_lines(rows: Iterable[Mapping[str, Any]], is_check: bool = False) -> list[str]:
    """One line a host, in columns: what was done, name, role, PVE node, VMID, address, what is pending."""
    table = [
        [
            _action_text(row, is_check),
            row["name"],
            row["role"] or "-",
            row["node"] or "-",
            str(row["vmid"] or "-"),
            row["address"] or "-",
            f"pending: {', '.join(map(str, row['pending']))}" if row["pending"] else "",
        ]
        for row in rows
    ]
    if all(cells[3:5] == ["-", "-"] for cells in table):  # a cluster without VMs
        table = [cells[:3] + cells[5:] for cells in table]
    widths = [max(map(len, column)) for column in zip(*table)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(cells, widths)).rstrip() for cells in table]


def report_text(report: Mapping[str, Any]) -> str:
    check = ", check mode: nothing was changed" if report["check_mode"] else ""
    total = sum(phase["seconds"] for phase in report["seconds"])
    lines = [f"{report['verb']} of {report['cluster']}{check}: {total:.0f} s"]
    lines += ["", *host_lines(report["machines"], report["check_mode"])] if report["machines"] else []
    lines += [f"FAILED {each['name']}: {each['error']['msg']}" for each in report["failed"]]
    if report["nodes"]:
        lines += ["", *map(_node_line, report["nodes"])]
        voters = report["etcd"]["voters"]
        lines.append(f"etcd: {voters} voter{'s' * (voters != 1)}, {report['etcd']['can_lose']} may fail")
    vip = report["vip"]
    lines += [_move_line(move, vip["address"]) for move in vip["moves"]]
    if vip["holder"]:
        answer = f"answers {vip['api_status']} without credentials"
        lines.append(f"end point: {report['api_url']}, held by {vip['holder']}, {answer}")
    lines += [f"{each['name']}: {_addon_words(each, report['check_mode'])}" for each in report.get("addons", [])]
    if report.get("tried"):
        lines.append(f"tried: {', '.join(report['tried'])}")
    lines += ["", ", ".join(f"{phase['name']} {phase['seconds']:.0f} s" for phase in report["seconds"])]
    lines += [f"note: {note}" for note in report["notes"]]
    if report["kubeconfig"]:
        lines.append(f"kubeconfig: {report['kubeconfig']} (an administrator's key, mode 0600)")
    return "\n".join([*lines, *(f"next: {command}" for command in report["next"])]) + "\n"


def _addon_words(addon: Mapping[str, Any], is_check: bool) -> str:
    done = {"install": "installed", "change": "changed", "remove": "removed"}.get(addon["verb"])
    work = f"{'would be ' * is_check}{done}, {addon['text']}" if done else addon["summary"]
    return "; ".join([work, *(f"PROBLEM: {each}" for each in addon["problems"])])


def _node_line(node: Mapping[str, Any]) -> str:
    ready = "Ready" if node["ready"] and node.get("network", True) else "NotReady"
    return f"{node['name']:<18} {','.join(node['roles']) or 'agent':<27} {ready:<8} {node['version']}"


def _move_line(move: Mapping[str, Any], address: str) -> str:
    normal = move["outage_ms"] <= move["budget_ms"]
    verdict = "which is normal" if normal else f"and {move['budget_ms']} ms would be normal"
    return f"{move['from']} gave {address} to {move['to']}: no answer for {move['outage_ms']} ms, {verdict}"


def _self_joining_notes(verb: str, state: Mapping[str, Any]) -> list[str]:
    """What a verb could not do for agents with join: boot."""
    own = [host for host in state.get("hosts", []) if host.get("joins_itself") and host["role"] == "agent"]
    members = ", ".join(host["name"] for host in own if host["state"] == "joined")
    waiting = ", ".join(host["name"] for host in own if host["state"] != "joined")
    if members and verb in ("upgrade", "reboot", "patch"):
        return [f"{members}: left out, as nobody logs in with join: boot. {RENEW_WORDS}"]
    if members and verb == "restore":
        return [
            f"{members}: left out, as nobody logs in with join: boot. Restart each, or its pod network goes by the old"
            " data. Replace those with delete_host that are not Ready afterwards."
        ]
    if waiting and verb == "configure" and state["offline"]:
        return [f"{waiting}: not joined, as join: boot needs the boot server. Run site"]
    return []


def replay_words(ticket: Mapping[str, Any]) -> str:
    return f"its token went to {ticket['used_by']}, and was asked for again by {', '.join(ticket['refused'])}: refused"


def size_text(size: float) -> str:
    """`3.4 MiB`."""
    units = ["bytes", "KiB", "MiB", "GiB"]
    while size >= KIB and len(units) > 1:
        size /= KIB
        units.pop(0)
    return f"{size:.{0 if units[0] == 'bytes' else 1}f} {units[0]}"


def report_notes(
    report: Mapping[str, Any], state: Mapping[str, Any], nodes: Iterable[Mapping[str, Any]],
    outdated: Sequence[str], backup: Mapping[str, Any], snapshot_age: float | None,
) -> list[str]:  # fmt: skip
    """What a user should know after a run, whose state this is.

    outdated: hosts whose configuration differs; backup: {file, size}, if one was made; snapshot_age: hours, None where
    nobody looked, -1 where there is no snapshot.
    """
    leaving = [host["name"] for host in state.get("hosts", []) if host["state"] == "leaving"]
    notes = [f"backup: {backup['file']}, {size_text(int(backup['size']))}"] if backup else []
    if snapshot_age is not None:
        taken = f"the newest snapshot that the servers took by themselves is {snapshot_age:.1f} hours old"
        notes.append("the servers have taken no snapshot of etcd by themselves yet" if snapshot_age < 0 else taken)
    if any(node["ready"] and not node.get("network", True) for node in nodes):
        notes.append(
            "the nodes have no network for pods, as none is chosen: install one, with kubectl or among the manifests"
        )
    if state.get("version_note"):
        notes.append(state["version_note"])
    if outdated:
        notes.append(f"the configuration of {', '.join(outdated)} differs from what is declared: run upgrade")
    notes += _self_joining_notes(report["verb"], state)
    if report["foreign"]:
        notes.append(f"foreign copies, left alone: {', '.join(report['foreign'])}")
    if leaving and report["verb"] != "delete_host":
        notes.append(f"half deleted: {', '.join(leaving)}; run delete_host again")
    if state["offline"]:
        notes.append("the Proxmox API was not used, so state tags were left for the next run")
    return notes
