# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with a cluster and the way out of it, the worst first. Pure.

`trouble` is what hurts or is about to; `attention` is what somebody should know and deal with some day.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._common.formats import parse_moment
from ..._common.values import grouped
from ..report import RENEW_WORDS, replay_words
from ..verbs.upgrade import version_key

Document = Mapping[str, Any]
Problem = dict

# RKE2 renews what has less than 120 days left (90 before 1.31.9 and its like) whenever it starts.
RENEWED_BY_RESTART = 90
SOON = 14
NODES = "cluster nodes"
UP = ("active", "activating", "reloading")


def problem(grade: str, about: str, what: str, fix: str) -> Problem:
    return {"grade": grade, "about": about, "problem": what, "fix": fix}


def problems_of(document: Document) -> list[Problem]:
    found = [each for check in CHECKS for each in check(document)]
    return sorted(found, key=lambda each: each["grade"] != "trouble")


def _outside(document: Document) -> Iterator[Problem]:
    """What Proxmox VE, the boot server and the cluster's record tell, or don't."""
    proxmox, boot_server = document["proxmox"], document["boot_server"]
    if proxmox["problem"]:
        way_out = "see slipway_proxmox_api and the PVE nodes; until then it is not known which machines exist"
        yield problem("trouble", "Proxmox VE", proxmox["problem"], way_out)
    if boot_server["problem"]:
        way_out = "setup_control_server puts it right; until then it is not known which machines it has installed"
        yield problem("attention", "boot server", boot_server["problem"], way_out)
    if proxmox["uncompared"]:
        yield problem(
            "attention", "hardware", f"can't be compared: {proxmox['uncompared']}", "site would fail there too"
        )
    lock = document["locks"]["run"]
    if document["restoring"] and not (lock and lock["alive"]):
        words = f"a restore from {document['restoring']} has begun and not ended"
        yield problem("trouble", "restore", words, "run restore again; until then nothing else is done")


def _kubernetes(document: Document) -> Iterator[Problem]:
    if document["kubernetes"]["available"]:
        return
    members = [row for row in document["machines"] if row["role"] == "server" and row["state"] == "joined"]
    answering = document["endpoint"]["servers"]
    why = document["kubernetes"]["problem"]
    if answering:
        words = f"the API of {', '.join(answering)} answers, but no server could be asked over SSH"
        fix = "so nodes and etcd are not shown; see the machines below"
        yield problem("attention", "Kubernetes", f"{words}: {why}" if why else words, fix)
    elif members:
        words = f"no API server is ready: {why or 'no server answers on port 6443'}"
        yield problem("trouble", "Kubernetes", words, f"journalctl -u rke2-server on {members[0]['name']}")


def _rebooted(document: Document) -> list[str]:
    """Nodes that kured is rebooting; they may be silent for a while."""
    lock = document["locks"]["reboot"]
    return lock["node"].split(", ") if lock and not lock["stale"] else []


def _etcd(document: Document) -> Iterator[Problem]:
    etcd = document["etcd"]
    if not etcd or not etcd["unhealthy"]:
        return
    numbers = f"{etcd['healthy']} of {etcd['voters']} voters are healthy, {etcd['needed']} are needed"
    if etcd["ok"]:
        more = f"{etcd['can_lose']} more may fail" if etcd["can_lose"] else "no other may fail now"
        grade = "trouble" if set(etcd["unhealthy"]) - set(_rebooted(document)) else "attention"
        yield problem(grade, "etcd", f"{numbers}: {more}", f"bring back {', '.join(etcd['unhealthy'])}")
    else:
        yield problem(
            "trouble", "etcd", f"no quorum: {numbers}", f"bring back {', '.join(etcd['unhealthy'])}, or restore"
        )


def _endpoint(document: Document) -> Iterator[Problem]:
    endpoint = document["endpoint"]
    address = endpoint["address"]
    if not address or not any(row["exists"] and row["state"] == "joined" for row in document["machines"]):
        return
    logs = "journalctl -u keepalived -u haproxy on the load balancers"
    if endpoint["mode"] == "servers":
        logs = "journalctl -u keepalived -u slipway-watch-api on the servers"
    if len(endpoint["holders"]) > 1:
        yield problem("trouble", "end point", f"{address} is held by {', '.join(endpoint['holders'])} at once", logs)
    elif not endpoint["answers"] and endpoint["mode"] == "external":
        fix = "see that your load balancer passes TCP 6443 and 9345 on to each server"
        yield problem("trouble", "end point", f"{address} is silent", fix)
    elif not endpoint["answers"]:
        kind = "server" if endpoint["mode"] == "servers" else "load balancer"
        holder = f"{endpoint['holders'][0]} holds it" if endpoint["holders"] else f"no {kind} holds it"
        known = endpoint["holders"] or endpoint["complete"]
        yield problem("trouble", "end point", f"{address} is silent" + (f", {holder}" if known else ""), logs)


def _machines(document: Document) -> Iterator[Problem]:
    for row in document["machines"]:
        if row["state"] in ("quarantined", "leaving"):
            continue
        words = _machine(row)
        if words and row["name"] in _rebooted(document):
            yield problem("attention", row["name"], f"{words[0]}, while kured is rebooting it", "wait until it is back")
        elif words:
            yield problem("trouble" if row["state"] == "joined" or row["node"] else "attention", row["name"], *words)


def progress(install: Mapping[str, Any]) -> str:
    """How far the boot server has got with a machine."""
    if install["state"] == "failed":
        return "installation failed"
    percent = "" if install["percent"] is None else f" {install['percent']} %"
    return ", ".join(filter(None, [install["state"], f"{install['stage'] or ''}{percent}"]))


def _machine(row: Mapping[str, Any]) -> tuple[str, str] | None:
    """The first thing that explains the others."""
    if row["exists"] is False:
        fix = f"delete_host -e slipway_target_hosts={row['name']} forgets it"
        return ("a node of the cluster without a machine", fix) if row["node"] else None
    if row["install"]:
        if row["install"]["state"] == "failed":
            return f"was not installed: {row['install']['why']}", "put that right; reinstall_host tries again"
        return f"is not installed yet: {progress(row['install'])}", "site goes on with it"
    if row["power"] == "stopped":
        return "is off", "site starts it"
    if row["power"] == "unknown":
        return f"PVE node {row['pve_node']} does not tell how it is", f"see whether {row['pve_node']} is up"
    if row["reached"] is False:
        where = " in Proxmox VE" if row["pve_node"] else ", or let repair try its power switch"
        return f"can't be reached over SSH: {row['unreached']}", f"look at its console{where}"
    failed = [f"{unit} is {state}" for unit, state in row["services"].items() if state not in UP]
    if failed and row["state"] == "joined":
        return ", ".join(failed), f"journalctl -u {failed[0].split()[0]}"
    return _node(row["node"]) if row["node"] else None


def _node(node: Mapping[str, Any]) -> tuple[str, str] | None:
    if not node["ready"]:
        return "its node is not Ready", "repair; or look yourself: journalctl -u rke2-server -u rke2-agent"
    if not node["network"]:
        return "it has no network for pods, since none is chosen", "install one, or name it in slipway_rke2.manifests"
    if node["etcd_error"]:
        return f"its etcd is unhealthy: {node['etcd_error']}", "repair; or look yourself: journalctl -u rke2-server"
    if node["voter"] is False:
        return "its etcd member does not vote yet", "RKE2 promotes a learner within minutes"
    return None


def days_left(ends: str, at: str) -> int:
    return (parse_moment(ends) - parse_moment(at)).days


def _certificates(document: Document) -> Iterator[Problem]:
    found, at = document["certificates"], document["at"]
    first = found["first"] or {"name": "", "machine": "", "ends": None}
    shown = [
        ("the API's certificate", found["api"], "a restart of rke2-server renews it, one server at a time"),
        ("the certificate in the kubeconfig", found["kubeconfig"], "verify fetches a new one"),
        (f"{first['name']} on {first['machine']}", first["ends"], "a restart of RKE2 renews it"),
    ]
    for what, ends, fix in shown:
        if not ends:
            continue
        left = days_left(ends, at)
        if left < RENEWED_BY_RESTART:
            words = f"{what} {'has ended' if left < 0 else 'ends'} on {ends[:10]}"
            if left < 0 and "restart" in fix:
                fix = "see 'Certificates have ended' in docs/runbooks.md"
            yield problem("trouble" if left < SOON else "attention", "certificates", words, fix)


def _reboots(document: Document) -> Iterator[Problem]:
    windows = {window["of"]: window for window in document["reboots"]["windows"]}
    nodes = {row["name"] for row in document["machines"] if row["role"] in ("server", "agent")}
    waiting: dict[tuple[str, bool], list[Mapping[str, Any]]] = {}
    for each in document["reboots"]["wanted"]:
        name = each["machine"]
        kind = NODES if name in nodes else name if name in windows else "others"
        # Who reboots it does so when the system asks, and not for a kernel that only we have found.
        unasked = any(reason.startswith("vmlinuz-") for reason in each["reasons"])
        waiting.setdefault((kind, unasked), []).append(each)
    for (kind, unasked), machines in waiting.items():
        reasons = dict.fromkeys(reason for each in machines for reason in each["reasons"])
        why = f" ({', '.join(list(reasons)[:3])})" if reasons else ""
        window = None if unasked else windows.get(kind)
        fix = "reboot one after the other" + (", drained first" if kind == NODES else "")
        if window:
            fix = f"{window['by']} does it, {window['start_time']}-{window['end_time']}"
        yield problem("attention", ", ".join(each["machine"] for each in machines), f"to be rebooted{why}", fix)
    lock = document["locks"]["reboot"]
    if lock and lock["stale"]:
        words = f"{lock['node']} left the lock behind at {lock['since']}"
        yield problem("attention", "reboots", words, "kured takes it over")


def _drift(document: Document) -> Iterator[Problem]:
    """Grouped by what differs: ten machines with the same old version are one finding."""
    pairs = [((each["verb"], each["text"]), each["machine"]) for each in document["others"]]
    for (verb, text), names in grouped(pairs).items():
        cold = (f"needs a cold start: {text}", "reboot does it, one by one")
        ways = {"upgrade": "upgrade does it, one node at a time", "bake": RENEW_WORDS}
        yield problem("attention", ", ".join(names), *(cold if verb == "reboot" else (text, ways[verb])))


def _baking(document: Document) -> Iterator[Problem]:
    servers = [row["version"] for row in document["machines"] if row["role"] == "server" and row["node"]]
    running = min(servers, key=version_key, default="")
    for each in document["images"]:
        if running and each["version"] != running:
            age = "older" if version_key(each["version"]) < version_key(running) else "newer"
            words = f"is {age} than the cluster: it has {each['version']}, the servers run {running}"
            yield problem("attention", f"image {each['name']}", words, "run bake")
    for each in document["boot_server"]["replays"]:
        fix = "somebody else has read its nonce; if it has not joined, they may have: look at the nodes, and replace it"
        yield problem("attention", each["name"], replay_words(each), fix)


def _addons(document: Document) -> Iterator[Problem]:
    addons = document["addons"]
    for each in addons["installed"]:
        way_out = "see its pods; site puts back objects that are missing"
        if each["repository"]:
            way_out = f"mend it in git; where {each['repository']} is gone for good, see slipway_gitops_reset"
        for words in each["problems"]:
            yield problem("trouble", each["name"], words, way_out)
    for words in filter(None, [addons["problem"], *addons["refusals"]]):
        yield problem("attention", "add-ons", words, "site would fail there")
    for words in addons["notes"]:
        yield problem("attention", "add-ons", words, "site leaves it as it is")


def _others(document: Document) -> Iterator[Problem]:
    for each in document["quarantined"]:
        way_out = f"repair -e slipway_target_hosts={each['machine']} tries again, delete_host takes it out"
        words = f"is in quarantine: {each['reason'] or 'no reason was kept'}"
        yield problem("attention", each["machine"], words, way_out)
    for each in document["foreign"]:
        what = f"is a copy of VM {each['copy_of']}" if each["copy_of"] else "carries our tags without being ours"
        name = f"VM {each['vmid']} ({each['name'] or 'no name'})"
        yield problem("attention", name, f"{what}; left alone", "delete it in Proxmox VE, or take off its tags")
    for row in document["machines"]:
        if row["state"] == "leaving":
            yield problem("attention", row["name"], "is half deleted", "run delete_host again")
        elif row["node"] and row["node"]["unschedulable"] and row["name"] not in _rebooted(document):
            yield problem("attention", row["name"], "takes no new pods (cordoned)", f"kubectl uncordon {row['name']}")


# In the order in which they explain each other.
CHECKS = (
    _outside,
    _kubernetes,
    _etcd,
    _endpoint,
    _machines,
    _certificates,
    _reboots,
    _addons,
    _drift,
    _baking,
    _others,
)
