# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Kubernetes objects as dictionaries: many at a time through kubectl, and their troubles in words.

Python >= 3.8, standard library only. Objects reach kubectl by its standard input, so a Secret is never in a file.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .kubectl import Kubectl, KubeError

Object = dict
MANAGER = "slipway"
WORKLOADS = ("Deployment", "DaemonSet", "StatefulSet")
DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class"
# Labels and annotations by which other tools mark the objects that they keep.
OWNERS = {
    "kustomize.toolkit.fluxcd.io/name": "Flux",
    "argocd.argoproj.io/tracking-id": "Argo CD",
    "meta.helm.sh/release-name": "Helm",
    "objectset.rio.cattle.io/hash": "a manifest of RKE2",
}


def make(api: str, kind: str, name: str, namespace: str = "", about: Mapping | None = None, **body: Any) -> Object:
    """An object; about is more of its metadata."""
    metadata = {"name": name, **({"namespace": namespace} if namespace else {}), **(about or {})}
    return {"apiVersion": api, "kind": kind, "metadata": metadata, **body}


def dig(value: Any, *keys: str) -> Any:
    """The value below these keys; an empty dictionary where one is missing."""
    for key in keys:
        value = value.get(key) if isinstance(value, Mapping) else None
    return {} if value is None else value


def reference(item: Object) -> Object:
    """As little of an object as kubectl needs to find it."""
    return make(item["apiVersion"], item["kind"], item["metadata"]["name"], item["metadata"].get("namespace", ""))


def title(item: Object) -> str:
    """`Deployment metallb-system/controller`; it tells objects apart."""
    metadata = item["metadata"]
    return f"{item['kind']} {'/'.join(filter(None, (metadata.get('namespace'), metadata['name'])))}"


def owner_of(item: Object) -> str:
    """The other tool that keeps an object; empty where none does."""
    marks = {**dig(item, "metadata", "labels"), **dig(item, "metadata", "annotations")}
    return next((tool for key, tool in OWNERS.items() if key in marks), "")


def condition(item: Object, kind: str) -> Object:
    return next((each for each in dig(item, "status", "conditions") if each.get("type") == kind), {})


def _is_named(entry: Any) -> bool:
    return isinstance(entry, Mapping) and "name" in entry


def merge(base: Any, patch: Any) -> Any:
    """base with the patch over it. Lists whose entries have names are merged by these; other lists are replaced."""
    if isinstance(base, Mapping) and isinstance(patch, Mapping):
        return {**base, **{key: merge(base.get(key), value) for key, value in patch.items()}}
    if isinstance(base, list) and isinstance(patch, list) and patch and all(map(_is_named, [*base, *patch])):
        return list(merge(*({each["name"]: each for each in side} for side in (base, patch))).values())
    return patch


def contains(current: Any, desired: Any) -> bool:
    """Whether all that is desired is there; the API server may have added defaults."""
    if isinstance(desired, Mapping):  # it leaves out an empty one
        return all(
            contains(current.get(key) if isinstance(current, Mapping) else None, each) for key, each in desired.items()
        )
    return bool(current == desired)


def parse_stream(text: str) -> list[Object]:
    """kubectl prints nothing, one object, a list, or one object after the other."""
    found, decoder, rest = [], json.JSONDecoder(), text.strip()
    while rest:
        item, end = decoder.raw_decode(rest)
        found += item["items"] if item["kind"] == "List" else [item]
        rest = rest[end:].lstrip()
    return found


def _send(kubectl: Kubectl, items: Sequence[Object], verb: str, *arguments: str) -> str:
    if not items:
        return ""
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    named = title(items[0]) + (f" and {len(items) - 1} more" if len(items) > 1 else "")
    return kubectl.call(*arguments, "-f", "-", text=text, timeout=60, verb=f"{verb} {named}")


def apply(kubectl: Kubectl, items: Sequence[Object]) -> list[Object]:
    """Create or change objects, and give them as they are then."""
    options = ("--server-side", "--force-conflicts", f"--field-manager={MANAGER}", "--validate=false", "-o", "json")
    return parse_stream(_send(kubectl, items, "apply", "apply", *options))


def read(kubectl: Kubectl, items: Iterable[Object]) -> list[Object]:
    """Those of the objects that exist. Their kinds have to; see served."""
    options = ("--ignore-not-found", "-o", "json")
    return parse_stream(_send(kubectl, [reference(each) for each in items], "read", "get", *options))


def delete(kubectl: Kubectl, items: Iterable[Object], seconds: int = 120) -> None:
    """Delete objects as they were read, and wait until they and their pods are gone."""
    everything = list(items)
    running = [each for each in everything if each["kind"] in (*WORKLOADS, "Pod")]
    _send(kubectl, list(map(reference, running)), "delete", "delete", "--ignore-not-found", "--wait=false")
    deadline = time.monotonic() + seconds
    while pods := _pods_of(kubectl, running):
        if time.monotonic() > deadline:
            raise KubeError(f"delete {title(pods[0])}", f"it is still there after {seconds} s")
        # No kubelet would ever say that these have ended.
        ready = [node.name for node in kubectl.nodes() if node.ready]
        lost = [reference(pod) for pod in pods if pod["spec"].get("nodeName") not in ready]
        _send(kubectl, lost, "delete", "delete", "--ignore-not-found", "--force")
        time.sleep(0.3)
    rest = [reference(each) for each in everything if each not in running]
    _send(kubectl, rest, "delete", "delete", "--ignore-not-found", f"--timeout={seconds}s")


def _pods_of(kubectl: Kubectl, owners: list[Object]) -> list[Object]:
    """Pods of workloads in one namespace; a pod stands for itself."""
    selectors = [dig(each, "spec", "selector", "matchLabels") for each in owners]
    pods = listed(kubectl, "pods", "-n", owners[0]["metadata"]["namespace"]) if owners else []
    return [
        pod
        for pod in pods
        if title(pod) in map(title, owners)
        or any(each and contains(dig(pod, "metadata", "labels"), each) for each in selectors)
    ]


def listed(kubectl: Kubectl, kinds: str, *options: str) -> list[Object]:
    return parse_stream(kubectl.call("get", kinds, *options, "-o", "json", timeout=60, verb=f"list {kinds}"))


def served(kubectl: Kubectl, items: Iterable[Object]) -> list[Object]:
    """Without objects of custom kinds whose definitions are not there (any more): kubectl fails on those."""
    columns = "--output=jsonpath={range .items[*]}{.spec.group}/{.spec.names.kind} {end}"
    defined = kubectl.call("get", "customresourcedefinitions", columns, timeout=60).split()
    groups = ((each, each["apiVersion"].rpartition("/")[0]) for each in items)
    return [
        each
        for each, group in groups
        if "." not in group or group.endswith(".k8s.io") or f"{group}/{each['kind']}" in defined
    ]


def patch(kubectl: Kubectl, item: Object, change: Any, *options: str) -> None:
    arguments = ("patch", f"--patch={json.dumps(change)}", "--type=merge", f"--field-manager={MANAGER}", *options)
    _send(kubectl, [reference(item)], "change", *arguments)


# --- troubles in words


def last_warning(events: Iterable[Object], item: Object) -> str:
    """The newest complaint about an object."""
    own = [each for each in events if dig(each, "involvedObject", "uid") == item["metadata"]["uid"]]
    own.sort(key=lambda each: each.get("lastTimestamp") or each.get("eventTime") or "")
    return next((" ".join(each["message"].split()) for each in reversed(own) if each.get("type") == "Warning"), "")


def explain_pod(pod: Object, events: Iterable[Object]) -> str:
    """Why a pod is not ready, by its own state and its events."""
    status, words = pod.get("status") or {}, []
    for container in [*status.get("initContainerStatuses", []), *status.get("containerStatuses", [])]:
        state = dig(container, "state", "waiting") or dig(container, "state", "terminated")
        if state.get("reason") not in (None, "Completed", "PodInitializing"):
            words.append(": ".join(filter(None, (state["reason"], state.get("message")))))
    words = words[:1] or [condition(pod, "PodScheduled").get("message") or status.get("phase", "Pending")]
    warning = last_warning(events, pod)
    where = f" on {pod['spec']['nodeName']}" if pod["spec"].get("nodeName") else ""
    return f"pod {pod['metadata']['name']}{where}: {'; '.join(dict.fromkeys(filter(None, [*words, warning])))}"


def lacking_pods(workload: Object, nodes_down: int = 0) -> str:
    """`1 of 2 pods are ready`; empty when all are, in their newest form. A DaemonSet can't have nodes that are down."""
    status = workload.get("status") or {}
    if workload["kind"] == "DaemonSet":
        wanted, allowed = status.get("desiredNumberScheduled", 0), nodes_down
        ready, new = status.get("numberReady", 0), status.get("updatedNumberScheduled", 0)
    else:
        wanted, allowed = workload["spec"].get("replicas", 1), 0
        ready = status.get("readyReplicas", 0) - max(0, status.get("replicas", 0) - wanted)
        new = status.get("updatedReplicas", 0)
    seen = status.get("observedGeneration") == workload["metadata"].get("generation")
    have = max(0, min(ready, new))
    return "" if seen and have >= wanted - allowed else f"{title(workload)}: {have} of {wanted} pods are ready"


def explain_workload(kubectl: Kubectl, workload: Object) -> str:
    """Why the first of its pods is not ready, or why it has none."""
    namespace, wanted = workload["metadata"]["namespace"], workload["spec"]["selector"]["matchLabels"]
    found = listed(kubectl, "pods,events", "-n", namespace)
    events = [each for each in found if each["kind"] == "Event"]
    for pod in found:
        ours = pod["kind"] == "Pod" and contains(dig(pod, "metadata", "labels"), wanted)
        if ours and condition(pod, "Ready").get("status") != "True":
            return explain_pod(pod, events)
    return condition(workload, "ReplicaFailure").get("message") or last_warning(events, workload)
