# SPDX-License-Identifier: GPL-3.0-or-later
"""An in-process Kubernetes API behind the kubectl command line.

Like the real one, it rejects kinds without a CRD, objects in a missing namespace, changes to a StorageClass and patches
of missing objects, and it never finishes deleting an object that has finalizers. An unknown command fails the test.
"""

from __future__ import annotations

import importlib
import json
import uuid
from collections.abc import Callable
from copy import deepcopy
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.module_utils.testing import patch_module_args

from tests.play import module_result

CLUSTER_SCOPED = {"Namespace", "Node", "CustomResourceDefinition", "StorageClass", "PersistentVolume", "ClusterRole"}
PLURALS = {"storageclasses": "storageclass", "networkpolicies": "networkpolicy", "ingresses": "ingress"}
PLURALS["gitrepositories"] = "gitrepository"
VALUE_FLAGS = ("-n", "-l", "-o", "-f")
SWITCHES = {"--all-namespaces", "--ignore-not-found", "--server-side", "--force-conflicts", "--force"}
SWITCHES.add("--show-managed-fields")


class ApiError(Exception):
    """kubectl prints the message and exits with 1."""


def resource(api: str, kind: str, name: str, namespace: str = "", metadata: dict | None = None, **body: Any) -> dict:
    place = {"namespace": namespace} if namespace else {}
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name, **place, **(metadata or {})}, **body}


def workload(kind: str, name: str, namespace: str, image: str = "example.com/app:v1.2.3", **container: Any) -> dict:
    pod = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": name, "image": image, **container}]}}
    return resource(
        "apps/v1", kind, name, namespace, spec={"selector": {"matchLabels": {"app": name}}, "template": pod}
    )


def definition(plural: str, group: str, kind: str) -> dict:
    spec = {"group": group, "names": {"kind": kind, "plural": plural}}
    return resource("apiextensions.k8s.io/v1", "CustomResourceDefinition", f"{plural}.{group}", spec=spec)


def ready(is_ready: bool = True) -> list[dict]:
    return [{"type": "Ready", "status": str(is_ready)}]


def merge_patch(target: Any, patch: Any) -> Any:
    """Apply a JSON merge patch (RFC 7386)."""
    if not isinstance(patch, dict):
        return patch
    merged = dict(target) if isinstance(target, dict) else {}
    for key, value in patch.items():
        if value is None:
            merged.pop(key, None)
        else:
            merged[key] = merge_patch(merged.get(key), value)
    return merged


def key_of(item: dict) -> tuple[str, str, str]:
    return item["kind"], item["metadata"].get("namespace", ""), item["metadata"]["name"]


class FakeApi:
    """A cluster with the nodes node1 and node2, whose workloads get their pods at once.

    `controllers` are called with each object that was applied or patched, and may set its status. `pod_status` is the
    status of new pods. `errors` has messages that the next calls fail with, by a word in their arguments or input.
    """

    def __init__(self, directory: Path, capsys: pytest.CaptureFixture[str]) -> None:
        self.directory, self.capsys = directory, capsys
        self.objects: dict[tuple[str, str, str], dict] = {}
        self.writes: list[tuple[str, str, str]] = []
        self.controllers: list[Callable[[dict], None]] = []
        self.errors: dict[str, list[str]] = {}
        self.pod_status = {"phase": "Running", "conditions": ready(), "hostIP": "127.0.0.1"}
        self.pod_log = ""
        for name in ("kubectl", "kubeconfig"):
            (directory / name).touch()
        self.add(resource("v1", "Namespace", "kube-system"), resource("v1", "Namespace", "default"))
        for name in ("node1", "node2"):
            status = {"conditions": ready(), "nodeInfo": {"bootID": "first", "kubeletVersion": "v1.35.7+rke2r1"}}
            self.add(resource("v1", "Node", name, spec={}, status=status))

    # --- for tests

    def add(self, *items: dict) -> None:
        """Create or replace objects, as another client of the API would."""
        for item in map(deepcopy, items):
            self._check_kind(item)
            kind, namespace, _name = key_of(item)
            if namespace and ("Namespace", "", namespace) not in self.objects:
                raise ApiError(f'Error from server (NotFound): namespaces "{namespace}" not found')
            old = self.objects.get(key_of(item), {})
            if kind == "StorageClass" and old and old.get("parameters") != item.get("parameters"):
                raise ApiError("parameters: Forbidden: updates to parameters are forbidden")
            now = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
            defaults = {"uid": str(uuid.uuid4()), "creationTimestamp": now, "generation": 1}
            item["metadata"] = {**defaults, **old.get("metadata", {}), **item["metadata"]}
            if kind == "Service":
                item["spec"]["clusterIP"] = "198.51.100.10"
            if item.get("data") == {}:
                del item["data"]
            self.objects[key_of(item)] = item
            if kind in ("Deployment", "DaemonSet"):
                self._start_pods(item)
            for controller in self.controllers:
                controller(item)

    def get(self, kind: str, name: str, namespace: str = "") -> dict:
        return self.objects[kind, namespace, name]

    def names(self, kind: str) -> list[str]:
        return sorted(name for own_kind, _namespace, name in self.objects if own_kind == kind)

    def warn(self, item: dict, message: str) -> None:
        """Add a Warning event about an object."""
        body = {"type": "Warning", "message": message, "involvedObject": {"uid": item["metadata"]["uid"]}}
        self.add(resource("v1", "Event", str(uuid.uuid4()), item["metadata"].get("namespace", "default"), **body))

    def module(self, name: str, check: bool = False, **arguments: Any) -> dict[str, Any]:
        """Run a module of the collection in this process, and return its result."""
        paths = {option: str(self.directory / option) for option in ("kubectl", "kubeconfig")}
        code = importlib.import_module(f"ansible_collections.slipway.cluster.plugins.modules.{name}")
        with patch_module_args({**paths, **arguments, "_ansible_check_mode": check}), pytest.raises(SystemExit):
            code.main()
        return module_result(self.capsys.readouterr().out)

    # --- the command line

    def run_command(self, command: list[str], data: str = "") -> tuple[int, str, str]:
        if command == ["ip", "-json", "address"]:
            return 0, json.dumps([{"ifname": "eth0", "addr_info": [{"local": "192.0.2.21", "prefixlen": 24}]}]), ""
        assert command[0] == str(self.directory / "kubectl")
        for word, messages in self.errors.items():
            if messages and word in " ".join([*command[2:], data]):
                return 1, "", messages.pop(0)
        words, flags, arguments = [], {}, iter(command[1:])
        for argument in arguments:
            if argument in (*VALUE_FLAGS, "-p"):
                flags[argument] = next(arguments)
            elif argument.startswith("-"):
                assert "=" in argument or argument in SWITCHES, argument
                flag, _equals, flags[flag] = argument.partition("=")
            else:
                words.append(argument)
        handlers = {"get": self._get, "apply": self._apply, "delete": self._delete, "patch": self._patch}
        handlers.update(create=self._parse, logs=lambda words, flags, items: self.pod_log)
        items = json.loads(data)["items"] if flags.get("-f") == "-" else []
        try:
            for item in items:
                self._check_kind(item)
                if words[0] != "get":
                    self.writes.append((words[0], item["kind"], item["metadata"]["name"]))
            output = handlers[words[0]](words[1:], flags, items)
        except ApiError as error:
            return 1, "", str(error)
        return 0, output if isinstance(output, str) else json.dumps({"kind": "List", "items": output}), ""

    def _definitions(self) -> list[str]:
        specs = [item["spec"] for item in self.objects.values() if item["kind"] == "CustomResourceDefinition"]
        return [f"{spec['group']}/{spec['names']['kind']}" for spec in specs]

    def _check_kind(self, item: dict) -> None:
        group = item["apiVersion"].rpartition("/")[0]
        if "." in group and not group.endswith(".k8s.io") and f"{group}/{item['kind']}" not in self._definitions():
            raise ApiError(f'no matches for kind "{item["kind"]}" in version "{item["apiVersion"]}"')

    def _get(self, words: list[str], flags: dict, items: list[dict]) -> str | list[dict]:
        if items:
            assert "--ignore-not-found" in flags
            return [self.objects[key_of(item)] for item in items if key_of(item) in self.objects] or ""
        if "--output" in flags:
            assert words == ["customresourcedefinitions"]
            return " ".join(self._definitions())
        if flags["-o"] == "name":
            return "\n".join(
                item["metadata"]["name"] for item in self._list(words[0], flags) if key_of(item)[2] == words[1]
            )
        return self._list(words[0], flags)

    def _list(self, plurals: str, flags: dict) -> list[dict]:
        kinds = []
        for name in plurals.split(","):
            plural, _dot, group = name.partition(".")
            if group and not group.endswith(".k8s.io") and name not in self.names("CustomResourceDefinition"):
                raise ApiError(f'error: the server doesn\'t have a resource type "{plural}"')
            kinds.append(PLURALS.get(plural) or plural.removesuffix("s"))
        label, equals, value = flags.get("-l", "").partition("=")
        matching = []
        for (kind, namespace, _name), item in self.objects.items():
            labels = item["metadata"].get("labels", {})
            in_scope = "--all-namespaces" in flags or namespace in ("", flags.get("-n", "default"))
            has_label = not label or (labels.get(label) == value if equals else label in labels)
            if kind.lower() in kinds and in_scope and has_label:
                matching.append(item)
        return matching

    def _parse(self, words: list[str], flags: dict, items: list[dict]) -> str:
        assert flags["--dry-run"] == "client"
        documents = list(yaml.safe_load_all(Path(flags["-f"]).read_bytes()))
        for document in documents:
            if document["kind"] not in CLUSTER_SCOPED:
                document["metadata"].setdefault("namespace", flags["-n"])
        return "\n".join(map(json.dumps, documents))

    def _apply(self, words: list[str], flags: dict, items: list[dict]) -> list[dict]:
        self.add(*items)
        return [self.objects[key_of(item)] for item in items]

    def _patch(self, words: list[str], flags: dict, items: list[dict]) -> str:
        patch = json.loads(flags.get("--patch") or flags["-p"])
        assert ("status" in patch) == (flags.get("--subresource") == "status")
        for key in map(key_of, items) if items else [(words[0].title(), "", words[1])]:
            if key not in self.objects:
                raise ApiError(f'Error from server (NotFound): "{key[2]}" not found')
            self.objects[key] = merge_patch(self.objects[key], patch)
            for controller in self.controllers:
                controller(self.objects[key])
        return ""

    def _delete(self, words: list[str], flags: dict, items: list[dict]) -> str:
        assert "--ignore-not-found" in flags
        for key in map(key_of, items):
            if key in self.objects:
                self._remove(self.objects[key], "--force" in flags)
        return ""

    def _remove(self, item: dict, force: bool = False) -> None:
        if item["metadata"].get("finalizers"):
            raise ApiError(f"error: timed out waiting for the condition on {item['metadata']['name']}")
        node = item["spec"].get("nodeName") if item["kind"] == "Pod" else None
        if node and not force and self.get("Node", node)["status"]["conditions"] != ready():
            return  # only the kubelet confirms that a pod has ended
        for other in list(self.objects.values()):
            owned = {"uid": item["metadata"]["uid"]} in other["metadata"].get("ownerReferences", [])
            inside = item["kind"] == "Namespace" and key_of(other)[1] == item["metadata"]["name"]
            defined = item["kind"] == "CustomResourceDefinition" and other["kind"] == item["spec"]["names"]["kind"]
            if (owned or inside or defined) and key_of(other) in self.objects:
                self._remove(other)
        del self.objects[key_of(item)]

    def _start_pods(self, item: dict) -> None:
        nodes = self.names("Node") if item["kind"] == "DaemonSet" else ["node1"]
        _kind, namespace, name = key_of(item)
        template = item["spec"]["template"]
        metadata = {**template["metadata"], "ownerReferences": [{"uid": item["metadata"]["uid"]}]}
        for node in nodes:
            spec = {**template["spec"], "nodeName": node}
            self.add(resource("v1", "Pod", f"{name}-{node}", namespace, metadata, spec=spec, status=self.pod_status))
        wanted = len(nodes)
        running = wanted if self.pod_status["conditions"] == ready() else 0
        if item["kind"] == "DaemonSet":
            status = {"desiredNumberScheduled": wanted, "updatedNumberScheduled": wanted, "numberReady": running}
        else:
            status = {"replicas": wanted, "updatedReplicas": wanted, "readyReplicas": running}
        item["status"] = {**status, "observedGeneration": item["metadata"]["generation"]}
