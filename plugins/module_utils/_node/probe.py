# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Try a cluster as its users will: pods, a service, names, a volume, an address (Python >= 3.8).

The pods try things by themselves and write the outcome to their logs. They live in kube-system, since a namespace of
their own would take longer to delete than all of this.
"""

from __future__ import annotations

import contextlib
import hashlib
import socket
import time
import uuid
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._common.errors import SlipwayError
from .._common.formats import parse_address, parse_moment, url_host
from . import host, objects
from .kubectl import Kubectl, KubeError
from .member import Clock
from .objects import Object, condition, dig, make

NAMESPACE, PORT = "kube-system", 8080
LABEL = "slipway.cluster/probe"
# On a node: the boot, version and add-ons with which it has passed.
VERIFIED = "slipway.cluster/verified"
KINDS = "daemonsets,pods,services,networkpolicies,persistentvolumeclaims"
ABANDONED_SECONDS = 1800
# Each check is repeated until it holds; its last line counts.
SCRIPT = """
trap 'exit 0' TERM
echo "$NODE" >/tmp/index.html
httpd -p "$PORT" -h /tmp
service() { answer=$(timeout 2 wget -qO - "$SERVICE") && echo "only its own node answers" && [ "$answer" != "$OWN" ]; }
lookup() { answer=$(nslookup "$1" 2>&1); echo "$answer" | tail -n 3; echo "$answer" | grep -q '^Name:'; }
dns() { lookup "$INSIDE"; }
outside() { lookup "$OUTSIDE"; }
for check in $CHECKS; do
    { until said=$($check 2>&1); do echo "$check:" $said; sleep 0.3; done; echo "$check: ok"; } &
done
while :; do sleep 3600 & wait; done
"""
VOLUME_SCRIPT = 'echo "$NODE" >/data/probe && sync && [ "$(cat /data/probe)" = "$NODE" ]'
FAILURES = {
    "service": "a service doesn't answer from another node",
    "dns": "the cluster's DNS doesn't know {inside}",
    "outside": "pods can't resolve {outside}, which the server can",
}
WAYS_OUT = {
    "pods": "Where the image can't be had, name another busybox in slipway_verify.image.",
    "service": "See that the network of pods passes between the nodes (canal: UDP 8472).",
    "dns": "See `kubectl -n kube-system get pods -l k8s-app=kube-dns`.",
    "outside": "CoreDNS asks the nodes' name servers; see that pods may reach them.",
    "volume": "See the pods of the class's provisioner.",
    "address": "See the pools, and the pods that hand out addresses.",
}


def stamp_of(node: Object, addons: str) -> str:
    info = dig(node, "status", "nodeInfo")
    return hashlib.sha256(f"{info.get('bootID')} {info.get('kubeletVersion')} {addons}".encode()).hexdigest()[:12]


def resolves(name: str) -> bool:
    """Whether this machine's name servers know a name; pods don't read its /etc/hosts."""
    if not name or parse_address(name) or name in host.read(Path("/etc/hosts")).split():
        return False
    try:
        return bool(socket.getaddrinfo(name, None))
    except OSError:
        return False


def default_class(classes: list[Object]) -> str:
    marked = [each for each in classes if dig(each, "metadata", "annotations", objects.DEFAULT_CLASS) == "true"]
    newest = max(marked, key=lambda each: each["metadata"]["creationTimestamp"], default=None)
    return newest["metadata"]["name"] if newest else ""


def remove_probe(kubectl: Kubectl, found: list[Object]) -> None:
    """Delete the objects of a probe, and its volume also where the class retains volumes."""
    # Only one that was made for the claim has this name.
    names = {f"pvc-{each['metadata']['uid']}" for each in found if each["kind"] == "PersistentVolumeClaim"}

    def own_volumes() -> list[Object]:
        return objects.read(kubectl, [make("v1", "PersistentVolume", name) for name in names])

    objects.delete(kubectl, found)
    clock = Clock(180, 0.5)
    while volumes := own_volumes():
        if volumes[0]["spec"].get("persistentVolumeReclaimPolicy") != "Delete":
            objects.patch(kubectl, volumes[0], {"spec": {"persistentVolumeReclaimPolicy": "Delete"}})
        if not clock.tick():
            why = objects.last_warning(objects.listed(kubectl, "events", "-n", "default"), volumes[0])
            raise SlipwayError(
                f"The test volume {volumes[0]['metadata']['name']} is not deleted after 180 s: {why or 'no event'}",
                way_out=WAYS_OUT["volume"],
            )


class Probe:
    """One try; options are those of the module rke2_probe."""

    def __init__(self, kubectl: Kubectl, options: Mapping[str, Any]) -> None:
        self.kubectl, self.options = kubectl, options
        self.name = options["probe"] or f"slipway-verify-{uuid.uuid4().hex[:6]}"
        self.inside = f"kubernetes.default.svc.{options['domain']}"
        self.passed: dict[str, str] = {}  # check -> what it has shown
        self.notes: list[str] = []
        self.done: set[str] = set()  # nodes whose pod has nothing left to try
        self.address = ""
        self.is_whole = True  # False: a check has to wait for site

    def begin(self) -> dict[str, Any]:
        """Try all that the server can see. The objects stay only for a `url`, which the controller has to fetch."""
        self._remove_abandoned()
        found = objects.listed(self.kubectl, "nodes,storageclasses")
        nodes = [each for each in found if each["kind"] == "Node" and each["metadata"]["name"] in self.options["nodes"]]
        stamps = {each["metadata"]["name"]: stamp_of(each, self.options["addons"]) for each in nodes}
        known = {each["metadata"]["name"]: dig(each, "metadata", "annotations", VERIFIED) for each in nodes}
        # With `cni: none` nodes count as Ready before they have a network; the report says so.
        has_network = any(condition(each, "Ready").get("status") == "True" for each in nodes)
        is_due = self.options["always"] or (stamps != known and has_network)
        if not is_due or "pods" in self.options["skip"]:
            return {"passed": {}, "notes": [], "url": ""}
        try:
            self._try(nodes, self._choose_class(found))
        except BaseException:
            # The first error tells more; the next run removes the rest.
            with contextlib.suppress(SlipwayError):
                self.end({})
            raise
        changed = {name: stamp for name, stamp in stamps.items() if known[name] != stamp and self.is_whole}
        if not self.address:
            self.end(changed)
        url = f"http://{url_host(self.address)}/" if self.address else ""
        return {"passed": self.passed, "notes": self.notes, "url": url, "probe": self.name, "stamps": changed}

    def end(self, stamps: Mapping[str, str]) -> None:
        """Remove the objects, and note on nodes that they have passed."""
        remove_probe(self.kubectl, self._list(KINDS))
        for name, stamp in stamps.items():
            self.kubectl.patch_node(name, {"metadata": {"annotations": {VERIFIED: stamp}}})

    def _list(self, kinds: str) -> list[Object]:
        return objects.listed(self.kubectl, kinds, "-n", NAMESPACE, "-l", f"{LABEL}={self.name}")

    def _remove_abandoned(self) -> None:
        """Of killed runs. Without the run lock, a young one may be that of another run."""
        age = ABANDONED_SECONDS if self.options["always"] else -60
        found = objects.listed(self.kubectl, KINDS, "-n", NAMESPACE, "-l", LABEL)
        born = ((each, parse_moment(each["metadata"]["creationTimestamp"]).timestamp()) for each in found)
        remove_probe(self.kubectl, [each for each, moment in born if time.time() - moment > age])

    def _choose_class(self, found: list[Object]) -> str:
        """The default class, if a claim makes a new volume there: one that waits for a claim may hold data."""
        name = "" if "volume" in self.options["skip"] else default_class(found)
        volumes = objects.listed(self.kubectl, "persistentvolumes") if name else []
        free = {"spec": {"storageClassName": name}, "status": {"phase": "Available"}}
        by_hand = {"metadata": {"name": name}, "provisioner": "kubernetes.io/no-provisioner"}
        if any(objects.contains(each, free) or objects.contains(each, by_hand) for each in [*volumes, *found]):
            self.notes.append(f"no volume was tried: a claim of class {name} would take one that somebody has made")
            return ""
        return name

    def _wants_address(self) -> bool:
        if not self.options["speaker"] or "address" in self.options["skip"]:
            return False
        self.is_whole = self.kubectl.exists("configmap", f"slipway-addon-{self.options['speaker']}", NAMESPACE)
        self.notes += [] if self.is_whole else [f"{self.options['speaker']} is declared and not installed: run site"]
        return self.is_whole

    def _try(self, nodes: list[Object], storage: str) -> None:
        names = [each["metadata"]["name"] for each in nodes]
        checks = [each for each in FAILURES if each not in self.options["skip"]]
        if "outside" in checks and not resolves(self.options["outside_name"]):
            checks.remove("outside")
        wants_address = self._wants_address()
        service = objects.apply(self.kubectl, self._services(wants_address))[0]
        wanted = [self._daemonset(names, checks, service["spec"]["clusterIP"])]
        objects.apply(self.kubectl, wanted + (self._volume(nodes) if storage else []))
        clock = Clock(self.options["wait_timeout"], 0.5)
        while True:
            try:
                lacking = self._look(names, checks, storage, wants_address)
            except KubeError as error:  # an API server that has just started
                lacking = {"pods": [error.reason]}
            if not lacking:
                break
            if not clock.tick():
                lines = [f"- {line}" for each in lacking.values() for line in each]
                ways = " ".join(WAYS_OUT[check] for check in lacking)
                raise SlipwayError(
                    "\n".join([f"The cluster doesn't do what its users need, after {clock.timeout:.0f} s:", *lines])
                    + f"\n{ways} slipway_verify.skip leaves checks out: {', '.join(lacking)}."
                )
        shown = {
            "service": "a service between them" if len(names) > 1 else "a service",
            "dns": "the cluster's DNS",
            "outside": f"the name {self.options['outside_name']}",
        }
        self.passed["pods"] = f"pods on {len(names)} node{'s' * (len(names) != 1)}"
        self.passed.update({check: shown[check] for check in checks})
        if storage:
            self.passed["volume"] = f"a volume of class {storage}"

    def _look(self, names: list[str], checks: list[str], storage: str, wants_address: bool) -> dict[str, list[str]]:
        """All that is still missing, in words, by check."""
        found = self._list("daemonsets,pods,services,persistentvolumeclaims")
        events = objects.listed(self.kubectl, "events", "-n", NAMESPACE, "--field-selector=type=Warning")
        own = {(each["kind"], each["metadata"]["name"]): each for each in found}
        pods = {each["spec"].get("nodeName"): each for each in found if dig(each, "metadata", "ownerReferences")}
        lacking: dict[str, list[str]] = {}
        for name in (name for name in names if name not in self.done):
            why = objects.last_warning(events, own.get(("DaemonSet", self.name)) or {"metadata": {"uid": ""}})
            missing = self._ask_pod(pods[name], checks, events) if name in pods else {"pods": why or "it gets no pod"}
            for check, words in missing.items():
                lacking.setdefault(check, []).append(f"{name}: {words}")
            self.done |= set() if missing else {name}
        writer, claim = own.get(("Pod", f"{self.name}-volume")), own.get(("PersistentVolumeClaim", self.name))
        if storage and dig(writer, "status", "phase") != "Succeeded":
            why = (
                (objects.last_warning(events, claim) or objects.explain_pod(writer, events)) if writer and claim else ""
            )
            lacking["volume"] = [f"no volume of class {storage} can be written: {why or 'its objects were deleted'}"]
        if wants_address and (why := self._take_address(own.get(("Service", self.name)), events)):
            lacking["address"] = [f"a service of type LoadBalancer gets no address: {why}"]
        return lacking

    def _ask_pod(self, pod: Object, checks: list[str], events: list[Object]) -> dict[str, str]:
        if dig(pod, "status", "phase") != "Running" or condition(pod, "Ready").get("status") != "True":
            return {"pods": objects.explain_pod(pod, events)}
        code, out, error = self.kubectl.try_call("logs", "-n", NAMESPACE, pod["metadata"]["name"])
        if code:
            return {"pods": f"its pod's log can't be read: {error.strip()}"}
        # busybox's timeout has a word of its own for it.
        last = dict(line.replace("Terminated", "no answer").partition(": ")[::2] for line in out.splitlines())
        names = {"inside": self.inside, "outside": self.options["outside_name"]}
        return {
            check: f"{FAILURES[check].format(**names)} ({last.get(check) or 'no answer'})"
            for check in checks
            if last.get(check) != "ok"
        }

    def _take_address(self, service: Object | None, events: list[Object]) -> str:
        """Why the service has no address yet; empty once it has one, or none is free."""
        if service is None:
            return "it was deleted"
        self.address = next((each.get("ip", "") for each in dig(service, "status", "loadBalancer", "ingress")), "")
        why = objects.last_warning(events, service) or condition(service, "cilium.io/IPAMRequestSatisfied").get(
            "reason"
        )
        if not self.address and any(words in (why or "") for words in ("no available IPs", "out_of_ips")):
            self.notes = list({*self.notes, "all addresses of slipway_services are in use, so none was tried"})
            return ""
        return "" if self.address else why or "nothing answers its request"

    def _make(self, api: str, kind: str, suffix: str = "", **body: Any) -> Object:
        return make(api, kind, self.name + suffix, NAMESPACE, {"labels": {LABEL: self.name}}, **body)

    @property
    def _web(self) -> dict[str, str]:
        return {LABEL: self.name, "app.kubernetes.io/name": "slipway-verify"}

    def _services(self, wants_address: bool) -> list[Object]:
        spec = {"selector": self._web, "ports": [{"port": 80, "targetPort": PORT}]}
        # The CIS profile shuts kube-system to the outside.
        policy = {"podSelector": {"matchLabels": self._web}, "ingress": [{"ports": [{"port": PORT}]}]}
        return [
            self._make("v1", "Service", spec={**spec, "type": "LoadBalancer" if wants_address else "ClusterIP"}),
            self._make("networking.k8s.io/v1", "NetworkPolicy", spec=policy),
        ]

    def _pod(self, script: str, values: Mapping[str, str], volume: Object, path: str) -> Object:
        node = {"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}
        container = {
            "name": "probe",
            "image": self.options["image"],
            "imagePullPolicy": "IfNotPresent",
            "command": ["sh", "-c", script],
            "env": [node, *({"name": name, "value": value} for name, value in values.items())],
            "volumeMounts": [{"name": "data", "mountPath": path}],
            "securityContext": {"allowPrivilegeEscalation": False},
        }
        return {
            "containers": [container],
            "volumes": [{"name": "data", **volume}],
            "automountServiceAccountToken": False,
            "terminationGracePeriodSeconds": 1,
        }

    def _daemonset(self, names: list[str], checks: list[str], address: str) -> Object:
        """No drain waits for a DaemonSet's pods, should a killed run leave them."""
        values = {
            "PORT": str(PORT),
            "CHECKS": " ".join(checks),
            "SERVICE": f"http://{url_host(address)}/",
            "OWN": "$(NODE)" if len(names) > 1 else "",
            "INSIDE": self.inside,
            "OUTSIDE": self.options["outside_name"],
        }
        terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]} for name in names]
        spec = {
            **self._pod(SCRIPT, values, {"emptyDir": {}}, "/tmp"),  # noqa: S108 - the pod's own
            "affinity": {
                "nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}
            },
            "tolerations": [{"operator": "Exists"}],
            "securityContext": {"runAsNonRoot": True, "runAsUser": 65534},
        }
        template = {"metadata": {"labels": self._web}, "spec": spec}
        return self._make("apps/v1", "DaemonSet", spec={"selector": {"matchLabels": self._web}, "template": template})

    def _volume(self, nodes: list[Object]) -> list[Object]:
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        pod = self._pod(VOLUME_SCRIPT, {}, {"persistentVolumeClaim": {"claimName": self.name}}, "/data")
        # A node with a taint may not have the volumes' driver, so it comes last.
        tolerations = [{"operator": "Exists"}] if all(each["spec"].get("taints") for each in nodes) else []
        return [
            self._make("v1", "PersistentVolumeClaim", spec=claim),
            self._make("v1", "Pod", "-volume", spec={**pod, "restartPolicy": "OnFailure", "tolerations": tolerations}),
        ]
