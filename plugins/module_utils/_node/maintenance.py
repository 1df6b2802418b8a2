# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The bracket around work that takes a node down for a while: upgrade, reboot, updates (Python >= 3.8).

A node that is worked on carries a mark. So a run that follows a killed one knows which node is down because of us, and
opens again only what we have closed.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from typing import Any

from . import member, nodes, quorum
from .kubectl import Kubectl, KubeError
from .member import Clock, MemberError

MARK = nodes.MAINTENANCE_ANNOTATION
# Seconds. Some charts can only be installed once all API servers have the new version.
CHART_PATIENCE = 300


def find(all_nodes: Iterable[nodes.Node | None], name: str) -> nodes.Node:
    for node in all_nodes:
        if node is not None and node.name == name:
            return node
    raise MemberError(f"Unable to work on node {name}: the cluster has no such node", node=name)


def obstacle(all_nodes: Sequence[nodes.Node], target: nodes.Node) -> str:
    """Why the target must not go down now, in words; empty when it may. Never two servers at once."""
    if not target.is_server:
        return ""
    down = [n.name for n in all_nodes if n.is_server and n.name != target.name and not n.well]
    if down:
        names = ", ".join(down)
        return f"{names} is not Ready or has an unhealthy etcd, and two servers must never be down at the same time"
    if not target.etcd:
        return ""
    verdict = quorum.pause(member.etcd_view(all_nodes), target.name)
    return "" if verdict.allowed else verdict.reason


def view(node: nodes.Node) -> dict[str, Any]:
    """What the bracket changes about a node."""
    return {"unschedulable": node.unschedulable, "maintenance": str(node.maintenance.get("job", ""))}


def outlook(all_nodes: Sequence[nodes.Node], node: nodes.Node, job: str | None, drain: bool) -> dict[str, Any]:
    """For check mode: what the node would look like; refuses what would be refused."""
    if not job:
        return {"unschedulable": node.unschedulable and not node.maintenance.get("cordoned"), "maintenance": ""}
    reason = obstacle(all_nodes, node)
    if reason:
        raise MemberError(f"{node.name} may not go down for its {job}: {reason}", node=node.name)
    return {"unschedulable": node.unschedulable or drain, "maintenance": job}


def marked(node: nodes.Node, job: str, close: bool) -> dict[str, Any]:
    """Merge patch that marks the node and, in the same write, closes it to new pods; {} when it is so already."""
    ours = bool(node.maintenance.get("cordoned"))
    closed = ours or (close and not node.unschedulable)
    mark = {"job": job, "cordoned": closed}
    if mark == node.maintenance and (node.unschedulable or not closed):
        return {}
    return {
        "metadata": {"annotations": {MARK: json.dumps(mark)}},
        **({"spec": {"unschedulable": True}} if closed else {}),
    }


def cleared(node: nodes.Node) -> dict[str, Any]:
    """Merge patch that takes the mark away and opens what we had closed; {} when there is no mark."""
    if not node.maintenance:
        return {}
    opened = {"spec": {"unschedulable": None}} if node.maintenance.get("cordoned") else {}
    return {"metadata": {"annotations": {MARK: None}}, **opened}


def busy_charts(kubectl: Kubectl, node: nodes.Node) -> str:
    """Which charts the node has to wait for, in words. RKE2 takes a release away whose upgrade was interrupted."""
    if not node.ready or not node.network or node.maintenance:
        return ""  # the jobs may be waiting for this very node, or for a network
    charts = kubectl.charts_at_work()
    if not charts:
        return ""
    return (
        f"the cluster is still at work on charts ({', '.join(charts)}; see kubectl -n kube-system logs job/{charts[0]})"
    )


def begin(kubectl: Kubectl, name: str, job: str, clock: Clock) -> None:
    """Wait until the node may go down, and mark it."""
    patience = min(clock.elapsed + CHART_PATIENCE, clock.timeout)
    while True:
        way_out = "Bring that back, or take it out with delete_host,"
        try:
            all_nodes = kubectl.nodes()
            node = find(all_nodes, name)
            reason = obstacle(all_nodes, node)
            # When it is the agents' turn in an upgrade, nothing keeps a chart any more but a fault.
            if not reason and (clock.elapsed < patience or (job == "upgrade" and not node.is_server)):
                reason = busy_charts(kubectl, node)
                way_out = "Mend what keeps them, or delete their HelmChart,"
        except KubeError as error:
            reason = error.reason  # an API server that has just been restarted may need a moment
        if not reason:
            member.change_node(kubectl, name, lambda seen: marked(seen, job, close=False))
            return
        if not clock.tick():
            raise MemberError(
                f"Unable to take {name} down for its {job}: {reason}. {way_out} and run again; nothing was done to "
                f"{name}",
                node=name,
            )


def empty(kubectl: Kubectl, name: str, job: str, options: Sequence[str], timeout: int) -> None:
    """Close the node and drain it; when that fails, open it again and take the mark away."""
    _patch, _before, node = member.change_node(kubectl, name, lambda seen: marked(seen, job, close=True))
    if not node.ready:
        return  # nobody would end the pods of a dead node
    try:
        member.empty_node(kubectl, node, options, timeout)
    except MemberError as error:
        member.change_node(kubectl, name, cleared)
        text = f"{error} The node takes pods as before, and nothing else was done to it."
        raise MemberError(text, **error.told) from error


def unfinished(node: nodes.Node | None, version: str | None) -> list[str]:
    lacking = nodes.missing_for(node, ["ready", "voter"] if node is not None and node.etcd else ["ready"])
    if node is not None and version and node.version != version:
        lacking.append(f"its kubelet is {node.version}, not {version}")
    return lacking


def end(kubectl: Kubectl, name: str, version: str | None, clock: Clock) -> None:
    """Wait until the node is back as it should be, then let it take pods again."""
    while True:
        try:
            lacking = unfinished(kubectl.node(name), version)
        except KubeError as error:
            lacking = [error.reason]
        if not lacking:
            member.change_node(kubectl, name, cleared)
            return
        if not clock.tick():
            raise MemberError(
                f"Unable to see node {name} back after {round(clock.elapsed)} s: {'; '.join(lacking)}. Look at the "
                f"journal of its service there, repair it and run again; no other node is touched until then",
                node=name,
                lacking=lacking,
            )
