# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The flows of rke2_member: wait for a member, label it, drain it, take it out (Python >= 3.8)."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Callable

from .._common.errors import SlipwayError
from . import addon_rules, drain, etcd, host, journal, logs, nodes, objects, quorum
from .kubectl import Kubectl, KubeError, Unavailable

NAMELESS = "a member that has not started yet"
TRIES = 5
# kubectl's copy of the whole object.
APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


class MemberError(SlipwayError):
    """A refusal or a deadline; says what is in the way and what to do."""


class Clock:
    """A deadline on the monotonic clock."""

    def __init__(self, timeout: float, interval: float = 2.0) -> None:
        self.timeout, self.interval, self.start = timeout, interval, time.monotonic()

    @property
    def elapsed(self) -> float:
        return time.monotonic() - self.start

    def tick(self) -> bool:
        """Wait a little; False once the deadline has passed."""
        left = self.timeout - self.elapsed
        if left <= 0:
            return False
        time.sleep(min(self.interval, left))
        return True


# --- waiting ----------------------------------------------------------------------------------------------------


def wait(
    run: host.RunCommand, kubectl: Kubectl, name: str, wanted: Sequence[str], unit: str | None, clock: Clock
) -> nodes.Node | None:
    """Return the node once every wanted thing holds (service, api, ready, voter); raise MemberError otherwise."""
    began = time.time()
    programs = logs.Logs(kubectl.data_dir)
    needs_node = any(what in wanted for what in ("ready", "voter"))
    while True:
        lacking: list[str] = []
        node = None
        if unit and "service" in wanted:
            state = host.show_units(run, [unit]).get(unit)
            if not state or not state["exists"]:
                lacking.append(f"the unit {unit} does not exist")
            elif state["busy"] or state["active"] != "active":  # busy: a job is queued for it
                lacking.append(f"{unit} is {state['active']} ({state['sub']}), restarted {state['restarts']} times")
        if not lacking:
            try:
                if "api" in wanted:
                    kubectl.ready()
                if needs_node:
                    node = kubectl.node(name)
                    lacking += nodes.missing_for(node, wanted)
            except KubeError as error:
                lacking.append(error.reason)
        if not lacking:
            return node
        since = ["--since", f"@{int(began)}"]
        log = run(["journalctl", "--no-pager", "-q", "-o", "cat", "-n", "400", *since, "-u", unit])[1] if unit else ""
        complaints = [line for lines in programs.complaints().values() for line in lines] if unit else []
        hits = journal.diagnose("\n".join([log, *complaints]))
        service_down = unit is not None and unit in lacking[0]
        hopeless = service_down and any(journal.is_fatal(hit) for hit in hits)
        if hopeless or not clock.tick():
            reason = "gave up" if hopeless else f"not there after {round(clock.elapsed)} s"
            text = f"Unable to bring node {name} into the cluster ({reason}): {'; '.join(lacking)}."
            if hits:
                text += f" Its logs say: {kubectl.distribution.reword(journal.explain(hits, name))}."
            if unit:
                text += programs.last_words()
            if log:
                last = logs.masked("\n".join(log.splitlines()[-25:]))
                text += f"\nThe last lines of `journalctl -u {unit}`:\n{last}"
            raise MemberError(
                text,
                node=name,
                lacking=lacking,
                troubles=[key for key, dummy in hits],
                waited=round(clock.elapsed, 1),
            )


# --- labels and taints ------------------------------------------------------------------------------------------


def change_node(
    kubectl: Kubectl, name: str, patch_for: Callable[[nodes.Node], dict[str, Any]], check: bool = False
) -> tuple[dict[str, Any], nodes.Node, nodes.Node]:
    """Patch a node by what it is now: the patch that was needed, the node before and afterwards."""
    for attempt in range(1, TRIES + 1):
        before = kubectl.node(name)
        if before is None:
            raise MemberError(f"Unable to change node {name}: it is not registered", node=name)
        patch = patch_for(before)
        if not patch or check:
            return patch, before, before
        patch["metadata"]["resourceVersion"] = before.resource_version
        try:
            kubectl.patch_node(name, patch)
            break
        except KubeError as error:
            # The kubelet writes to its node all the time: read again and try again.
            if not error.conflict or attempt == TRIES:
                raise
    return patch, before, kubectl.node(name) or before


def metadata_diff(patch: Mapping[str, Any], node: nodes.Node) -> tuple[dict[str, Any], dict[str, Any]]:
    """The patch as before and after, only of what it touches."""
    meta = patch.get("metadata") or {}
    before: dict[str, Any] = {}
    after: dict[str, Any] = {}
    for part, current in (("labels", node.labels), ("annotations", node.annotations)):
        if part in meta:
            before[part] = {key: current.get(key) for key in meta[part]}
            after[part] = dict(meta[part])
    if "spec" in patch:
        before["taints"] = sorted(nodes.format_taint(taint) for taint in node.taints)
        after["taints"] = sorted(nodes.format_taint(taint) for taint in patch["spec"]["taints"])
    return before, after


def present(
    run: host.RunCommand, kubectl: Kubectl, options: Mapping[str, Any], clock: Clock, check: bool = False
) -> tuple[dict[str, Any], dict[str, Any], nodes.Node | None]:
    """Wait for the node, and make it carry its labels and taints: (before, after, the node)."""
    name, defaults = options["node"], options["default_labels"] or {}
    labels, taints = options["labels"] or {}, options["taints"] or []
    if not options["required"] and patiently(clock, lambda: kubectl.node(name)) is None:
        return {}, {}, None
    node = None
    if options["wait_for"] and not check:
        node = wait(run, kubectl, name, options["wait_for"], options["unit"], clock)
    if options["labels"] is options["taints"] is options["default_labels"] is None:
        return {}, {}, node
    if check and (kubectl.problem() or kubectl.node(name) is None):
        return {}, {"labels": {**defaults, **labels}, "taints": taints}, None
    patch, before, after = change_node(
        kubectl, name, lambda seen: nodes.metadata_patch(seen, labels, taints, defaults), check
    )
    return (*metadata_diff(patch, before), after)


# --- drain ------------------------------------------------------------------------------------------------------


def explain_blockers(kubectl: Kubectl, found: Sequence[drain.Blocker]) -> list[dict[str, Any]]:
    """The pods in the way, each with the PodDisruptionBudgets that hold it."""
    rows = []
    budgets: dict[str, list[Any]] = {}
    for blocker in found:
        names: list[str] = []
        if blocker.by_budget:
            space = blocker.namespace
            try:
                if space not in budgets:
                    budgets[space] = kubectl.document("poddisruptionbudgets", "-n", space).get("items") or []
                pod = kubectl.document("pod", blocker.pod, "-n", space)
                names = drain.budgets_for((pod.get("metadata") or {}).get("labels") or {}, budgets[space])
            except KubeError as error:
                names = [f"(unknown: {error.words})"]
        rows.append({"namespace": blocker.namespace, "pod": blocker.pod, "reason": blocker.reason, "budgets": names})
    return rows


def empty_node(kubectl: Kubectl, node: nodes.Node, options: Sequence[str], timeout: int) -> bool:
    """Cordon and drain; when the drain fails, schedule as before and name what is in the way.

    False when the node turned out to be dead on the way: it takes a while until the cluster calls it NotReady.
    """
    clock, left = Clock(timeout), timeout
    was_open = not node.unschedulable
    if was_open:
        kubectl.cordon(node.name)
    while True:
        rc, output = kubectl.drain(node.name, f"--timeout={left}s", *options)
        if rc == 0:
            return True
        try:
            now = kubectl.node(node.name)
            break
        except KubeError:
            # The API server has gone away, and the drain with it. It goes on if that is back in time.
            patiently(clock, lambda: kubectl.node(node.name))
            left = max(1, round(timeout - clock.elapsed))
    if now is not None and not now.ready:
        return False
    rows = explain_blockers(kubectl, drain.blockers(output))
    if was_open:
        kubectl.cordon(node.name, on=False)
    text = f"Unable to drain node {node.name} within {timeout} s"
    for row in rows:
        text += f"\n- pod {row['namespace']}/{row['pod']}: {row['reason'].rstrip('.')}"
        if row["budgets"]:
            text += f"; PodDisruptionBudget {', '.join(row['budgets'])}"
    if not rows:
        text += ": " + output.strip()[-800:]
    text += (
        "\nMake room for these pods (more replicas or another node, or change the budget) or raise the drain's "
        "deadline (slipway_rolling.drain_timeout), and run again." + (" The node takes pods again." if was_open else "")
    )
    raise MemberError(text, node=node.name, blockers=rows, output=output[-4000:])


def needs_drain(kubectl: Kubectl, node: nodes.Node) -> bool:
    """Is there anything left that a drain would move? Pods of DaemonSets and static pods stay."""
    pods = kubectl.document("pods", "-A", f"--field-selector=spec.nodeName={node.name}").get("items") or []
    for pod in pods:
        meta = pod.get("metadata") or {}
        if "kubernetes.io/config.mirror" in (meta.get("annotations") or {}):
            continue
        if any(owner.get("kind") == "DaemonSet" for owner in meta.get("ownerReferences") or []):
            continue
        return True
    return False


# --- etcd -------------------------------------------------------------------------------------------------------


def etcd_view(all_nodes: Iterable[nodes.Node]) -> list[quorum.Member]:
    """etcd's members as the nodes tell: a learner is healthy or not like any other, but has no vote."""
    return quorum.members_of(node.public() for node in all_nodes if node.in_etcd)


def leaving(kubectl: Kubectl, all_nodes: Sequence[nodes.Node], names: Sequence[str]) -> dict[str, Any]:
    """Whether these servers can leave etcd one after another, which of them etcd doesn't know, and their volumes."""
    known = {node.member_name: node.name for node in all_nodes if node.in_etcd}
    members = etcd.Etcd(kubectl).members()
    # A node doesn't tell whether a member that is down had a vote.
    learners = {known[each.name]: each.learner for each in members if each.name in known}
    view = [replace(each, learner=learners.get(each.name, each.learner)) for each in etcd_view(all_nodes)]
    for each in members:
        # A member that no node stands for counts for the quorum all the same.
        if each.name not in known:
            owner = next((name for name in names if etcd.belongs_to(each, name)), each.name or NAMELESS)
            view.append(quorum.Member(owner, healthy=False, learner=each.learner))
    found = {each.name for each in view}
    verdicts = quorum.removals(view, [name for name in names if name in found])
    labels = {node.name: node.labels for node in all_nodes}
    return {
        "volumes": addon_rules.bound_volumes(objects.listed(kubectl, "persistentvolumes"), labels, list(names)),
        "allowed": all(verdict.allowed for dummy, verdict in verdicts),
        "order": [name for name, dummy in verdicts],
        "arithmetic": [f"{name}: {verdict.reason}" for name, verdict in verdicts],
        "dead": [each.name for each in view if not each.healthy and each.name not in names],
        # One that has just begun to join may be any of them.
        "strangers": [name for name in names if name not in found and NAMELESS not in found],
    }


def patiently(clock: Clock, ask: Callable[[], Any]) -> Any:
    """The API stutters while etcd elects a leader, which it does when the leader is the one that leaves."""
    while True:
        try:
            return ask()
        except Unavailable:
            raise
        except KubeError:
            if not clock.tick():
                raise


def refuse_without_quorum(all_nodes: Iterable[nodes.Node], name: str) -> None:
    verdict = quorum.removal(etcd_view(all_nodes), name)
    if not verdict.allowed:
        raise MemberError(f"Unable to remove server {name}: {verdict.reason}", node=name)


def leave_etcd(kubectl: Kubectl, name: str, clock: Clock) -> None:
    """Ask RKE2 to take the member out, and wait until it says that it did. The caller has checked the quorum."""
    before = patiently(clock, lambda: kubectl.node(name))
    # If that fails they elect one, and the API waits for them.
    with contextlib.suppress(KubeError):
        etcd.Etcd(kubectl).take_lead_from(before and before.member_name or "")
    words = ("annotate", "node", name, f"{kubectl.distribution.etcd_annotation('remove')}=true", "--overwrite")
    patiently(clock, lambda: kubectl.call(*words, verb=f"annotate node {name}"))
    while True:
        node = patiently(clock, lambda: kubectl.node(name))
        if node is None or not node.in_etcd:
            return
        if not clock.tick():
            raise MemberError(
                f"Unable to take {name} out of etcd: nobody has confirmed the removal within {round(clock.elapsed)} s. "
                f"See the annotations of the node and the journal of the leading server",
                node=name,
            )


def drop_leftovers(kubectl: Kubectl, name: str, address: str | None = None) -> list[str]:
    """Remove members of etcd that bear this node's name and have no node any more; returns their names.

    They stay behind when a machine dies or is reinstalled, and RKE2 refuses its successor ("duplicate node name"). One
    that was killed while it joined may have no name yet, and keeps every other server from joining.
    """
    client = etcd.Etcd(kubectl)
    members = client.members()
    dropped = []
    for old in [member for member in members if etcd.belongs_to(member, name, address)]:
        verdict = quorum.removal(etcd.health(members, kubectl.nodes()), old.name)
        if not verdict.allowed:
            raise MemberError(f"Unable to remove {old.name}, left in etcd: {verdict.reason}", node=name)
        client.remove(old)
        members.remove(old)
        dropped.append(old.name or f"a member at {address} that never started")
    return dropped


# --- removal ----------------------------------------------------------------------------------------------------


def removal_plan(kubectl: Kubectl, name: str, address: str | None) -> tuple[nodes.Node | None, bool]:
    """The node to delete (None: there is none) and whether its node-password secret exists; refuses what is unsafe."""
    all_nodes = kubectl.nodes()
    node = next((n for n in all_nodes if n.name == name), None)
    if node and address and node.ready and node.address not in ("", address):
        raise MemberError(
            f"Unable to remove node {name}: the cluster knows a machine of this name at {node.address} that is Ready, "
            f"not at {address}. Give one of the two machines another name",
            node=name,
        )
    if node and node.in_etcd:
        refuse_without_quorum(all_nodes, name)
    return node, kubectl.exists("secret", kubectl.distribution.password_secret(name), "kube-system")


def remove(kubectl: Kubectl, node: nodes.Node | None, name: str, clock: Clock) -> None:
    """Delete the node (etcd member first) and its password, and see that both are gone."""
    if node and node.in_etcd:
        leave_etcd(kubectl, name, clock)
    if node:
        # No --force and no stripped finalizers: the finalizer is what removes the etcd member.
        patiently(clock, lambda: kubectl.delete("node", name, timeout=max(10, round(clock.timeout - clock.elapsed))))
    secret = kubectl.distribution.password_secret(name)

    def has_password() -> bool:
        return patiently(clock, lambda: kubectl.exists("secret", secret, "kube-system"))

    while True:
        left = [] if patiently(clock, lambda: kubectl.node(name)) is None else [f"node {name}"]
        if has_password():
            # Deleted with the node by RKE2's controller; by us when that is slow or the node was gone before.
            patiently(clock, lambda: kubectl.delete("secret", secret, "kube-system"))
            left += ["its node-password secret"] if has_password() else []
        if not left:
            return
        if not clock.tick():
            raise MemberError(
                f"Unable to remove {' and '.join(left)}: still there after {round(clock.elapsed)} s. "
                f"Is {kubectl.distribution.title} still running on that machine? It registers itself again",
                node=name,
            )


# --- workloads --------------------------------------------------------------------------------------------------


def daemonset(kubectl: Kubectl, name: str, all_nodes: bool) -> tuple[dict[str, Any] | None, list[str]]:
    """The DaemonSet in numbers, and what it lacks to be complete, which may be to be on all nodes.

    Pods of nodes that are not Ready can't be, either, until somebody brings these nodes back.
    """
    item, known = kubectl.find("daemonset", name, "-n", "kube-system"), kubectl.nodes()
    if item is None:
        # The job that installs it has to wait for a network, too.
        waits = known and not any(node.network for node in known)
        return None, [] if waits else ["it does not exist yet"]
    status, meta = item.get("status") or {}, item["metadata"]
    down = sum(not (node.ready and node.network) for node in known)
    desired, lacking = status.get("desiredNumberScheduled", 0), []
    if status.get("observedGeneration", 0) < meta.get("generation", 0):
        lacking.append("its newest form has not been seen by the controller")
    if all_nodes and desired != len(known):
        lacking.append(f"it wants a pod on {desired} of {len(known)} nodes (its tolerations or node selector?)")
    for what, key in (("ready", "numberReady"), ("up to date", "updatedNumberScheduled")):
        if status.get(key, 0) < desired - down:
            lacking.append(f"{status.get(key, 0)} of {desired} pods are {what}")
    numbers = {
        "name": name,
        "desired": desired,
        "current": status.get("currentNumberScheduled", 0),
        "ready": status.get("numberReady", 0),
        "updated": status.get("updatedNumberScheduled", 0),
        "nodes": len(known),
        "annotations": {key: text for key, text in (meta.get("annotations") or {}).items() if key != APPLIED},
    }
    return numbers, lacking
