# SPDX-License-Identifier: GPL-3.0-or-later
"""What an RKE2 server does inside the cluster: labels, etcd members, node passwords, finalizers."""

from __future__ import annotations

import base64
import datetime
import hashlib
import hmac
import os
import time
from typing import TYPE_CHECKING
from urllib.parse import urlparse

from . import log, tokens
from .etcd import Etcd, Member
from .kube import STRATEGIC, Kube, Object, annotations_of, condition, labels
from .shell import NAME
from .web import HttpError

if TYPE_CHECKING:
    from .server import Server

# RKE2: a learner is looked at each 15 s and given up after 5 minutes without progress. The stand-in looks more often so
# that tests don't wait; /etc/default/rke2-server can set both.
LEARNER_TICK = float(os.environ.get("STANDIN_LEARNER_TICK", "3"))
LEARNER_STALL = float(os.environ.get("STANDIN_LEARNER_STALL", "300"))

ROLE_LABELS = {f"node-role.kubernetes.io/{role}": "true" for role in ("control-plane", "etcd")}
ETCD = f"etcd.{NAME}.cattle.io"
FINALIZER = "wrangler.cattle.io/node"
ETCD_FINALIZER = "wrangler.cattle.io/managed-etcd-controller"
SYSTEM = "/api/v1/namespaces/kube-system"
RBAC = "/apis/rbac.authorization.k8s.io/v1"


# ---- node passwords and bootstrap tokens


def password_secret(node: str) -> str:
    return f"{node}.node-password.{NAME}"


def hash_password(password: str, salt: bytes) -> str:
    digest = hashlib.scrypt(password.encode(), salt=salt, n=1 << 14, r=8, p=1, dklen=32)
    return f"$1:{salt.hex()}:{digest.hex()}"


def check_node_password(kube: Kube, node: str, password: str) -> bool:
    """Remember the first password that comes with a name; afterwards only that one is good."""
    secret = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": password_secret(node), "namespace": "kube-system"},
        "immutable": True,
        "data": {"hash": base64.b64encode(hash_password(password, os.urandom(8)).encode()).decode()},
    }
    for _ in range(3):
        found = kube.find(f"{SYSTEM}/secrets/{password_secret(node)}")
        if found:
            stored = base64.b64decode(found["data"]["hash"]).decode()
            salt = bytes.fromhex(stored.split(":")[1])
            return hmac.compare_digest(stored, hash_password(password, salt))
        if kube.create(f"{SYSTEM}/secrets", secret):
            return True
    return False


def bootstrap_token_valid(kube: Kube, token_id: str, secret: str) -> bool:
    if not tokens.BOOTSTRAP.fullmatch(f"{token_id}.{secret}"):
        return False
    found = kube.find(f"{SYSTEM}/secrets/bootstrap-token-{token_id}")
    if not found:
        return False
    data = {k: base64.b64decode(v).decode() for k, v in (found.get("data") or {}).items()}
    if not hmac.compare_digest(data.get("token-secret", ""), secret):
        return False
    expires = data.get("expiration")
    return not expires or parse_time(expires) > datetime.datetime.now(datetime.timezone.utc)


def parse_time(text: str) -> datetime.datetime:
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))


# ---- what the cluster needs once


def crd(plural: str, kind: str, group: str, version: str, spec_fields: Object) -> Object:
    """Return a CustomResourceDefinition. `spec_fields` has the OpenAPI schema of each field of `spec`."""
    properties = {
        "spec": {"type": "object", "properties": spec_fields},
        "status": {"type": "object", "x-kubernetes-preserve-unknown-fields": True},
    }
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"plural": plural, "singular": kind.lower(), "kind": kind},
            "versions": [
                {
                    "name": version,
                    "served": True,
                    "storage": True,
                    "subresources": {"status": {}},
                    "schema": {"openAPIV3Schema": {"type": "object", "properties": properties}},
                }
            ],
        },
    }


def prepare_cluster(kube: Kube, definitions: list[Object]) -> None:
    """Create the given CustomResourceDefinitions, that of Addon, and the role of the nodes' controller user."""
    addon = crd("addons", "Addon", "k3s.cattle.io", "v1", dict.fromkeys(("source", "checksum"), {"type": "string"}))
    for definition in (addon, *definitions):
        kube.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
    rules = [
        {"apiGroups": [""], "resources": ["nodes", "endpoints", "pods"], "verbs": ["get", "list", "watch"]},
        {"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": ["get", "list", "watch"]},
    ]
    bind_role(kube, f"system:{NAME}-controller", rules, {"kind": "User", "name": f"system:{NAME}-controller"})


def bind_role(kube: Kube, name: str, rules: list[Object], subject: Object) -> None:
    api = "rbac.authorization.k8s.io"
    role = {"apiVersion": f"{api}/v1", "kind": "ClusterRole", "metadata": {"name": name}, "rules": rules}
    kube.ensure(f"{RBAC}/clusterroles", role)
    binding = {
        "apiVersion": f"{api}/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": name},
        "roleRef": {"apiGroup": api, "kind": "ClusterRole", "name": name},
        "subjects": [subject if subject["kind"] == "ServiceAccount" else {"apiGroup": api, **subject}],
    }
    kube.create(f"{RBAC}/clusterrolebindings", binding)


# ---- the loop


class Controllers:
    def __init__(self, server: Server) -> None:
        self.server = server
        self.kube = server.admin()
        assert server.local
        self.etcd: Etcd = server.local
        self.progress: dict[str, tuple[str, float]] = {}
        self.next_learners = 0.0
        self.next_condition = 0.0
        self.member = server.member_name()

    def step(self) -> None:
        self.own_node()
        if not self.etcd.is_leader():  # exactly one server acts; the real ones elect a leader too
            self.progress.clear()
            return
        if time.monotonic() >= self.next_learners:
            self.next_learners = time.monotonic() + LEARNER_TICK
            self.manage_learners()
            self.tell_who_is_unhealthy()
        for node in self.kube.items("/api/v1/nodes"):
            self.node(node)

    def own_node(self) -> None:
        node = self.kube.find(f"/api/v1/nodes/{self.server.name}")
        if node is None:
            return
        notes = annotations_of(node)
        if notes.get(f"{ETCD}/removed-node-name") == self.member:
            self.server.removed.set()
            return
        wanted: dict[str, str | None] = {
            f"{ETCD}/node-name": self.member,
            f"{ETCD}/node-address": self.server.ip,
            f"{NAME}.io/hostname": self.server.name,
            f"{NAME}.io/internal-ip": self.server.ip,
        }
        if f"{ETCD}/removed-node-name" in notes:  # an earlier membership's; this one is new
            wanted |= {f"{ETCD}/removed-node-name": None, f"{ETCD}/remove": None}
        if any(notes.get(k) != v for k, v in wanted.items()) or any(
            labels(node).get(k) != v for k, v in ROLE_LABELS.items()
        ):
            patch = {"metadata": {"annotations": wanted, "labels": ROLE_LABELS}}
            self.kube.patch(f"/api/v1/nodes/{self.server.name}", patch)
        if condition(node, "EtcdIsVoter") != "True" or time.monotonic() >= self.next_condition:
            self.next_condition = time.monotonic() + 300
            self.set_voter()

    def set_voter(self) -> None:
        if self.etcd.status().get("isLearner"):
            message = "Node has not been promoted to voting member of the etcd cluster"
            self.tell_vote(self.server.name, "False", "MemberIsLearner", message)
        else:
            message = "Node is a voting member of the etcd cluster"
            self.tell_vote(self.server.name, "True", "MemberNotLearner", message)

    def tell_vote(self, node: str, status: str, reason: str, message: str) -> None:
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        entry = {
            "type": "EtcdIsVoter",
            "status": status,
            "reason": reason,
            "message": message,
            "lastHeartbeatTime": now,
            "lastTransitionTime": now,
        }
        self.kube.patch(f"/api/v1/nodes/{node}/status", {"status": {"conditions": [entry]}}, STRATEGIC)

    def tell_who_is_unhealthy(self) -> None:
        """Of the others; a member that answers again says so itself."""
        nodes = {annotations_of(node).get(f"{ETCD}/node-name"): node for node in self.kube.items("/api/v1/nodes")}
        for member in self.etcd.members():
            node = nodes.get(member.name)
            if node is None or member.name == self.member:
                continue
            try:
                self.status_of(member)
            except (OSError, HttpError) as error:
                if condition(node, "EtcdIsVoter", "reason") != "Unhealthy":
                    message = f"failed to check etcd member status: {error}"
                    self.tell_vote(node["metadata"]["name"], "False", "Unhealthy", message)

    def status_of(self, member: Member) -> dict:
        return Etcd(urlparse(member.client_urls[0]).hostname or "", self.server.tls, timeout=2).status()

    def node(self, node: Object) -> None:
        meta = node["metadata"]
        finalizers = list(meta.get("finalizers") or [])
        notes = annotations_of(node)
        member = notes.get(f"{ETCD}/node-name")
        if meta.get("deletionTimestamp"):
            if ETCD_FINALIZER in finalizers:
                self.remove_member(member)
            if FINALIZER in finalizers:
                self.kube.delete(f"{SYSTEM}/secrets/{password_secret(meta['name'])}")
            left = [f for f in finalizers if f not in (FINALIZER, ETCD_FINALIZER)]
            if left != finalizers:
                self.set_finalizers(meta["name"], left)
            return
        wanted = [FINALIZER, *([ETCD_FINALIZER] if member else [])]
        missing = [f for f in wanted if f not in finalizers]
        if missing:
            self.set_finalizers(meta["name"], finalizers + missing)
        removed = notes.get(f"{ETCD}/removed-node-name")
        if member and notes.get(f"{ETCD}/remove") == "true" and removed != member:
            self.remove_member(member)
            patch = {"metadata": {"annotations": {f"{ETCD}/removed-node-name": member}}}
            self.kube.patch(f"/api/v1/nodes/{meta['name']}", patch)

    def set_finalizers(self, node: str, finalizers: list[str]) -> None:
        self.kube.patch(f"/api/v1/nodes/{node}", {"metadata": {"finalizers": finalizers or None}})

    def remove_member(self, name: str | None) -> None:
        members = self.etcd.members()
        for member in members:
            if name and member.name == name:
                if len(members) == 1:
                    raise RuntimeError(f"not removing {name}: it is the last member of the etcd cluster")
                log.info(f"Removing name={name} id={member.id} from etcd cluster")
                self.etcd.remove(member.id)

    def manage_learners(self) -> None:
        learners = [m for m in self.etcd.members() if m.learner]
        self.progress = {m.id: self.progress[m.id] for m in learners if m.id in self.progress}
        for member in learners:
            try:
                self.etcd.promote(member.id)
                log.info(f"Promoted learner {member.name}")
                continue
            except HttpError as error:
                log.debug(f"Unable to promote learner {member.name}: {error}")
            applied = self.applied(member)
            seen, since = self.progress.get(member.id, ("", time.monotonic()))
            if applied != seen or member.id not in self.progress:
                self.progress[member.id] = (applied, time.monotonic())
            elif time.monotonic() - since > LEARNER_STALL:
                log.warning(
                    f"Removing learner {member.name or member.peer_urls} from etcd cluster: no progress for"
                    f" {LEARNER_STALL:.0f} s"
                )
                self.etcd.remove(member.id)

    def applied(self, member: Member) -> str:
        if not member.client_urls:  # it has not started yet
            return ""
        try:
            status = self.status_of(member)
        except (OSError, HttpError):
            return ""
        return str(status.get("raftAppliedIndex", status.get("raftIndex", "")))


def run(server: Server) -> None:
    mine = Controllers(server)
    said: tuple[str, float] = ("", 0.0)
    while not server.stopping.wait(1):
        if server.gone:
            continue
        try:
            mine.step()
        except (OSError, HttpError, RuntimeError) as error:
            if str(error) != said[0] or time.monotonic() - said[1] > 60:
                log.warning(f"controllers: {error}")
                said = (str(error), time.monotonic())
