# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. What a Node object says about a member: pure predicates and one flat view of it (Python >= 3.8)."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from .._common.distribution import DISTRIBUTIONS
from .._common.values import natural_key

ROLE_PREFIX = "node-role.kubernetes.io/"
ETCD_ROLE = ROLE_PREFIX + "etcd"
CONTROL_PLANE_ROLE = ROLE_PREFIX + "control-plane"
VOTER_CONDITION = "EtcdIsVoter"
# What a kubelet says while nothing has set up a network for pods. Several complaints would stand in brackets.
NO_NETWORK = re.compile(r"[^\[]*(NetworkPluginNotReady|cni plugin not initialized|cni config uninitialized)")
# Which labels and taints this collection put on a node, so that dropping one from the spec removes it again.
MANAGED_ANNOTATION = "slipway.cluster/managed"
# That a run is working on the node, and whether it has closed it: {"job": "upgrade", "cordoned": true}.
MAINTENANCE_ANNOTATION = "slipway.cluster/maintenance"


def stored_object(annotations: Mapping[str, str], key: str) -> dict[str, Any]:
    """A JSON object kept in an annotation; {} when there is none that can be read."""
    try:
        stored = json.loads(annotations.get(key, "{}"))
    except ValueError:
        return {}
    return stored if isinstance(stored, dict) else {}


def read_etcd_note(annotations: Mapping[str, str], key: str) -> str:
    """An annotation about the node's member of etcd, whichever distribution has written it."""
    return "".join(annotations.get(each.etcd_annotation(key), "") for each in DISTRIBUTIONS.values())


@dataclass(frozen=True)
class Node:
    name: str
    address: str = ""
    roles: tuple[str, ...] = ()
    ready: bool = False
    ready_since: str = ""
    # False: it lacks nothing else. With `cni: none` that may be so for long, and counts as Ready; see without_network.
    network: bool = True
    etcd: bool = False
    voter: bool | None = None
    etcd_error: str = ""
    etcd_error_since: str = ""
    unschedulable: bool = False
    version: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    taints: tuple[Mapping[str, str], ...] = ()
    annotations: Mapping[str, str] = field(default_factory=dict)
    resource_version: str = ""

    @property
    def well(self) -> bool:
        """Ready, and nothing is known against its member of etcd."""
        return self.ready and not self.etcd_error

    @property
    def in_etcd(self) -> bool:
        """A server whose member was taken out keeps its labels until its node is deleted."""
        return self.etcd and not read_etcd_note(self.annotations, "removed-node-name")

    @property
    def member_name(self) -> str | None:
        """What etcd calls it."""
        return read_etcd_note(self.annotations, "node-name") or None

    def public(self) -> dict[str, Any]:
        """What modules return: everything but the bookkeeping."""
        view = asdict(self)
        del view["annotations"], view["resource_version"]
        view["roles"] = list(self.roles)
        view["labels"] = dict(self.labels)
        view["default_labels"] = managed(self)["defaults"]
        view["taints"] = sorted(format_taint(taint) for taint in self.taints)
        view["maintenance"] = str(self.maintenance.get("job", ""))
        return view

    @property
    def is_server(self) -> bool:
        return self.etcd or CONTROL_PLANE_ROLE in self.labels

    @property
    def maintenance(self) -> dict[str, Any]:
        """The mark of a run that works on this node, or of one that was killed meanwhile; {} without one."""
        return stored_object(self.annotations, MAINTENANCE_ANNOTATION)


def holds(found: Mapping[str, Any]) -> bool | None:
    """True, False, or None when the condition is missing or Unknown."""
    return {"True": True, "False": False}.get(str(found.get("status")))


def parse_node(item: Mapping[str, Any]) -> Node:
    meta = item.get("metadata") or {}
    spec = item.get("spec") or {}
    status = item.get("status") or {}
    labels = dict(meta.get("labels") or {})
    annotations = dict(meta.get("annotations") or {})
    conditions = {each.get("type"): each for each in status.get("conditions") or []}
    ready, vote = conditions.get("Ready", {}), conditions.get(VOTER_CONDITION, {})
    # RKE2 says "no voter" of a member that doesn't answer, too. etcd counts its vote all the same.
    silent = vote.get("reason") == "Unhealthy"
    addresses = [a.get("address", "") for a in status.get("addresses") or [] if a.get("type") == "InternalIP"]
    return Node(
        name=meta.get("name", ""),
        address=addresses[0] if addresses else "",
        roles=tuple(sorted(key[len(ROLE_PREFIX) :] for key in labels if key.startswith(ROLE_PREFIX))),
        ready=holds(ready) is True,
        ready_since=str(ready.get("lastTransitionTime") or ""),
        network=holds(ready) is not False or not NO_NETWORK.match(str(ready.get("message") or "")),
        etcd=ETCD_ROLE in labels or bool(read_etcd_note(annotations, "node-name")),
        voter=silent or holds(vote),
        etcd_error=str(vote.get("message") or "no answer") if silent else "",
        etcd_error_since=str(vote.get("lastTransitionTime") or "") if silent else "",
        unschedulable=bool(spec.get("unschedulable")),
        version=(status.get("nodeInfo") or {}).get("kubeletVersion", ""),
        labels=labels,
        taints=tuple(spec.get("taints") or ()),
        annotations=annotations,
        resource_version=str(meta.get("resourceVersion", "")),
    )


def parse_nodes(document: Mapping[str, Any]) -> list[Node]:
    """The nodes of a NodeList in natural order."""
    return sorted((parse_node(item) for item in document.get("items") or []), key=lambda node: natural_key(node.name))


def without_network(nodes: list[Node]) -> list[Node]:
    """The nodes of a cluster that gets no network from RKE2: until one comes, who lacks only that is Ready."""
    if any(node.ready for node in nodes):
        return nodes
    return [node if node.network else replace(node, ready=True) for node in nodes]


def problems(nodes: Iterable[Node], servers: Iterable[str], agents: Iterable[str]) -> list[str]:
    known = {node.name: node for node in nodes}
    ready = {name for name, node in known.items() if node.ready}
    wanted = list(servers)
    found = {
        "not Ready": [name for name in [*wanted, *agents] if name not in ready],
        "without a vote in etcd": [name for name in wanted if name not in known or not known[name].voter],
        "with an unhealthy etcd": [name for name in wanted if name in known and known[name].etcd_error],
    }
    return [f"{words}: {', '.join(names)}" for words, names in found.items() if names]


def first_live_voter(nodes: Iterable[Node], exclude: Collection[str] = ()) -> Node | None:
    """The server that a joining host asks: the first live voter in natural order. It may lack a network for pods."""
    others = [node for node in nodes if node.voter and not node.etcd_error and node.name not in exclude]
    live = [node for node in others if node.ready or not node.network]
    return min(live, key=lambda node: natural_key(node.name), default=None)


def missing_for(node: Node | None, wanted: Iterable[str]) -> list[str]:
    """Which of the wanted conditions (ready, voter) a node does not meet yet, in words."""
    if node is None:
        return ["the node is not registered"]
    lacking = []
    for what in wanted:
        if what == "ready" and not node.ready:
            lacking.append(f"the node is not Ready{'' if node.network else ': it has no network for pods yet'}")
        if what == "voter" and node.voter is not True:
            lacking.append(
                "the etcd member is still a learner" if node.voter is False else "the node has no EtcdIsVoter condition"
            )
        elif what == "voter" and node.etcd_error:
            lacking.append(f"the etcd member is unhealthy: {node.etcd_error}")
    return lacking


def parse_taint(text: str) -> dict[str, str]:
    """'key=value:Effect' or 'key:Effect', as in RKE2's node-taint."""
    match = re.match(r"^([^=:]+)(?:=([^:]*))?:(NoSchedule|PreferNoSchedule|NoExecute)$", text)
    if not match:
        raise ValueError(
            f"taint {text!r} is not 'key=value:Effect' with the effect NoSchedule, PreferNoSchedule or NoExecute"
        )
    taint = {"key": match.group(1), "effect": match.group(3)}
    if match.group(2):
        taint["value"] = match.group(2)
    return taint


def format_taint(taint: Mapping[str, str]) -> str:
    value = taint.get("value")
    return f"{taint.get('key')}{'=' + value if value else ''}:{taint.get('effect')}"


def managed(node: Node) -> dict[str, Any]:
    """What an earlier run set: keys of labels, 'key:Effect' of taints, and default labels with their values."""
    stored = stored_object(node.annotations, MANAGED_ANNOTATION)
    found: dict[str, Any] = {kind: sorted(map(str, stored.get(kind) or [])) for kind in ("labels", "taints")}
    return {**found, "defaults": dict(stored.get("defaults") or {})}


def own_defaults(current: Mapping[str, str], earlier: Mapping[str, str], defaults: Mapping[str, str]) -> dict[str, str]:
    """The default labels that nobody else has set: the node lacks them, or has the value that an earlier run gave."""
    return {key: value for key, value in defaults.items() if current.get(key) in (None, value, earlier.get(key))}


def metadata_patch(
    node: Node, labels: Mapping[str, str], taints: Iterable[str], defaults: Mapping[str, str] | None = None
) -> dict[str, Any]:
    """Merge patch that makes the node carry the labels and taints; {} when it already does.

    What others put on the node stays, also in place of a default label. What an earlier run of ours put there and is no
    longer wanted goes. The resourceVersion makes the write fail when somebody else changed the node since it was read.
    """
    before = managed(node)
    declared = {str(key): str(value) for key, value in labels.items()}
    defaults = {key: str(value) for key, value in (defaults or {}).items() if key not in declared}
    others = {key: value for key, value in node.labels.items() if key not in before["labels"]}
    defaults = own_defaults(others, before["defaults"], defaults)
    desired = {**defaults, **declared}
    label_patch: dict[str, str | None] = {k: v for k, v in desired.items() if node.labels.get(k) != v}
    for key in [*before["labels"], *(k for k, v in before["defaults"].items() if node.labels.get(k) == v)]:
        if key not in desired and key in node.labels:
            label_patch[key] = None

    wanted_taints = {f"{t['key']}:{t['effect']}": t for t in map(parse_taint, taints)}
    current = {f"{t.get('key')}:{t.get('effect')}": dict(t) for t in node.taints}
    result = {k: t for k, t in current.items() if k in wanted_taints or k not in before["taints"]}
    for key, taint in wanted_taints.items():
        if current.get(key, {}).get("value", "") != taint.get("value", "") or key not in current:
            result[key] = taint

    after = {"labels": sorted(declared), "taints": sorted(wanted_taints), "defaults": defaults}
    patch: dict[str, Any] = {}
    if label_patch:
        patch.setdefault("metadata", {})["labels"] = label_patch
    if before != after:
        note = json.dumps(after, sort_keys=True) if any(after.values()) else None
        patch.setdefault("metadata", {})["annotations"] = {MANAGED_ANNOTATION: note}
    if result != current:
        patch["spec"] = {"taints": list(result.values())}
    if patch:
        patch.setdefault("metadata", {})["resourceVersion"] = node.resource_version
    return patch
