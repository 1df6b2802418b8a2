# SPDX-License-Identifier: GPL-3.0-or-later
"""From what was found out to the status as one document; docs/status.schema.json describes it. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._common.formats import minutes, parse_moment, seconds
from ..._common.tags import tag_value
from ..._common.values import SpecError, natural_sort
from ..._node.reboot_lock import ANNOTATION, entries_of, has_expired
from ..hosts import holds_vip
from ..spec.baking import BAKED
from ..spec.normal import reworded
from ..spec.schema import DAYS
from ..spec.windows import reboot_windows
from ..verbs.convergence import wanted_version
from ..verbs.site_preview import left_to_others, site_steps, uncompared
from .machines import Looks, Row, rows
from .problems import NODES, problems_of

FORMAT = 1


def cluster_status(looks: Looks) -> dict[str, Any]:
    """See _gather_looks, which is where they come from."""
    record = looks["record"].get("record") or {}
    given = {**looks, "version": wanted_version({"record": record, "version": ""}, looks["spec"])}
    machines = rows(given)
    barred, reasons = [row["name"] for row in machines if row["state"] == "quarantined"], record.get("quarantine") or {}
    document: dict[str, Any] = {
        "format": FORMAT,
        "verb": "status",
        "cluster": given["spec"]["cluster"],
        "at": given["at"],
        "proxmox": {**given["proxmox"], "uncompared": uncompared(given)},
        "boot_server": {"problem": given["boot_server"]["problem"], "replays": _replays(given)},
        "images": [{"name": name, "version": each["version"]} for name, each in record.get(BAKED, {}).items()],
        "kubernetes": {
            "available": bool(given["members"].get("available")),
            "asked": str(given["members"].get("asked") or ""),
            "problem": str(given["members"].get("reason") or ""),
        },
        "machines": machines,
        "foreign": [_foreign(each) for each in given["foreign"]],
        "etcd": _etcd(given),
        "endpoint": _endpoint(given, machines),
        "versions": {"wanted": given["version"], "running": given["members"].get("versions") or {}},
        "certificates": _certificates(given, machines),
        "reboots": {
            "wanted": [{"machine": row["name"], **row["reboot"]} for row in machines if row["reboot"]["wanted"]],
            "windows": windows(given),
        },
        "locks": {"run": _run_lock(given["record"]), "reboot": reboot_lock(given["daemonset"], given["at"])},
        "quarantined": [{"machine": name, "reason": str(reasons.get(name) or "")} for name in natural_sort(barred)],
        "addons": _addons(given.get("addons") or {}),
        "restoring": str(record.get("restoring") or ""),
        # Without the list of what there is, everything would look as if it had to be made.
        "site": site_steps(given) if given["proxmox"]["asked"] else [],
        "others": left_to_others(given),
    }
    document["problems"] = reworded(problems_of(document), looks["spec"])
    grades = {problem["grade"] for problem in document["problems"]}
    document["health"] = next((grade for grade in ("trouble", "attention") if grade in grades), "healthy")
    document["next"] = next_commands(document, given["command"])
    return document


def _replays(looks: Looks) -> list[dict[str, Any]]:
    tickets = looks["boot_server"].get("tickets", [])
    return [{key: each[key] for key in ("name", "used_by", "refused")} for each in tickets if each["refused"]]


def _foreign(machine: Mapping[str, Any]) -> dict[str, Any]:
    original = tag_value(machine["tags"], "vmid")
    return {
        "name": machine["name"] or "",
        "vmid": machine["vmid"],
        "pve_node": machine["node"] or "",
        "copy_of": int(original) if original and original.isdigit() else None,
    }


def _addons(answer: Mapping[str, Any]) -> dict[str, Any]:
    """From rke2_addons in check mode."""
    shown = ("name", "summary", "repository", "problems")
    present = [each for each in answer.get("addons", []) if each["verb"] != "install"]
    return {
        "installed": [{key: each[key] for key in shown} for each in present],
        "refusals": answer.get("refusals", []),
        "notes": answer.get("notes", []),
        "problem": str(answer.get("msg") or "") if "addons" not in answer else "",
    }


def _etcd(looks: Looks) -> dict[str, Any] | None:
    etcd = looks["members"].get("etcd")
    if not looks["members"].get("available") or not etcd:
        return None
    voters = [node for node in looks["members"]["nodes"] if node["voter"]]
    down = [node["name"] for node in voters if not node["ready"] or node["etcd_error"]]
    return {**etcd, "names": looks["members"]["voters"], "unhealthy": down}


def _endpoint(looks: Looks, machines: list[Row]) -> dict[str, Any]:
    balancers = [row for row in machines if holds_vip(row, looks["spec"], looks["record"].get("record") or {})]
    said = looks["spec"]["endpoint"]
    return {
        "mode": said["mode"],
        "url": looks["url"],
        "address": said["vip"] or (said["mode"] == "external" and said["dns"]) or "",
        "answers": bool((looks["wire"].get("endpoint") or {}).get("api")),
        "servers": [each["name"] for each in looks["wire"].get("servers") or [] if each["api"]],
        "holders": [row["name"] for row in balancers if row["holds_vip"]],
        # With a load balancer that nobody could look at, an address without a holder is no finding.
        "complete": all(row["reached"] for row in balancers),
    }


def _certificates(looks: Looks, machines: list[Row]) -> dict[str, Any]:
    wire = looks["wire"]
    shown = [each["certificate_ends"] for each in wire.get("servers") or [] if each["certificate_ends"]]
    shown += [ends for ends in [(wire.get("endpoint") or {}).get("certificate_ends")] if ends]
    held = [{"machine": row["name"], **row["certificate"]} for row in machines if row["certificate"]]
    return {
        "api": min(shown, default=None),
        "kubeconfig": (wire.get("kubeconfig") or {}).get("certificate_ends"),
        "first": min(held, key=lambda each: each["ends"], default=None),
    }


def windows(looks: Looks) -> list[dict[str, Any]]:
    """When machines may reboot by themselves: nodes when kured says so, each load balancer at a time of its own."""
    kured, wish = looks["spec"]["kured"], looks["spec"]["auto_reboot"]
    keys = ("start_time", "end_time", "days", "time_zone")
    found = [{"of": NODES, "by": "kured", **{key: kured[key] for key in keys}}] if kured["enabled"] else []
    balancers = [machine for machine in looks["machines"] if machine["role"] == "loadbalancer"]
    if not wish["enabled"]:
        return found
    try:
        own = reboot_windows(balancers, wish["hours"], wish["minutes"], wish["duration"])
    except SpecError:
        return found  # more of them than windows: they have none, and site says so
    for name, window in own.items():
        end = (minutes(window["start"]) + seconds(window["duration"]) // 60) % (24 * 60)
        times = {"start_time": window["start"], "end_time": f"{end // 60:02}:{end % 60:02}"}
        found.append({"of": name, "by": "the machine", **times, "days": list(DAYS), "time_zone": "local time"})
    return found


def _run_lock(info: Mapping[str, Any]) -> dict[str, Any] | None:
    lock = (info.get("record") or {}).get("lock")
    if not lock:
        return None
    shown = {key: str(lock.get(key) or "") for key in ("holder", "job", "since", "expires")}
    return {**shown, "alive": bool(info.get("locked"))}


def reboot_lock(daemonset: Mapping[str, Any], at: str) -> dict[str, Any] | None:
    """Who holds kured's lock, by the annotation on its DaemonSet; what can't be read is held by somebody too."""
    entries = entries_of((daemonset.get("annotations") or {}).get(ANNOTATION))
    alive = [each for each in entries if not has_expired(each, parse_moment(at))]
    shown = alive or entries
    if not shown:
        return None
    names = ", ".join(str(each.get("nodeID")) for each in shown)
    return {"node": names, "since": str(shown[0].get("created") or ""), "stale": not alive}


def next_commands(document: Mapping[str, Any], command: str) -> list[str]:
    """What to type now, the most urgent first; nothing while somebody is at work."""
    lock = document["locks"]["run"]
    if lock and lock["alive"]:
        return []
    if document["restoring"]:
        options = f"-e slipway_restore_from={document['restoring']} -e slipway_confirm={document['cluster']}"
        return [f"{command}.restore {options}"]
    found = []
    leaving = [row["name"] for row in document["machines"] if row["state"] == "leaving"]
    found += [f"{command}.delete_host -e slipway_target_hosts={name} -e slipway_confirm={name}" for name in leaving[:1]]
    due = {"site" if document["site"] else "", *(each["verb"] for each in document["others"])}
    verbs = {"site": "", "upgrade": "", "reboot": " -e slipway_only_needed=true"}
    return found + [f"{command}.{verb}{more}" for verb, more in verbs.items() if verb in due]
