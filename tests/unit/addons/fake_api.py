# SPDX-License-Identifier: GPL-3.0-or-later
"""An in-memory Kubernetes API behind the kubectl commands that the add-on code uses.

Like the real one, it rejects objects whose namespace or CustomResourceDefinition is missing, and changes to the
parameters of a StorageClass. The real programs are tested in tests/e2e/apps.
"""

from __future__ import annotations

import copy
import json
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._node.kubectl import KubeError
from ansible_collections.slipway.cluster.plugins.module_utils._node.objects import WORKLOADS, Object, make, title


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


def resource_name(kind: str) -> str:
    return kind.lower().removesuffix("y") + ("es" if kind.endswith("s") else "ies" if kind.endswith("y") else "s")


class FakeApi:
    """Stands in for Kubectl. `controller` is called with each written object, and may set its status."""

    def __init__(self) -> None:
        self.objects: dict[str, Object] = {}
        self.writes: list[str] = []
        self.pods_start = True
        self.has_pod_network = True
        self.controller: Callable[[Object], None] = lambda _item: None
        self.run = None
        self.add(make("v1", "Namespace", "kube-system"))

    def problem(self) -> None:
        return None

    def nodes(self) -> list[SimpleNamespace]:
        return [SimpleNamespace(name="server1", ready=True, network=self.has_pod_network)]

    def add(self, item: Object) -> Object:
        """Store an object without validating it, as another client would."""
        item = merge_patch(item, {"metadata": {"generation": 1, "uid": title(item)}})
        if item["kind"] in WORKLOADS:
            ready = int(self.pods_start)
            counts = {"readyReplicas": ready, "updatedReplicas": 1, "numberReady": ready, "updatedNumberScheduled": 1}
            item["status"] = {"observedGeneration": 1, "desiredNumberScheduled": 1, **counts}
        self.controller(item)
        self.objects[title(item)] = item
        return item

    def defined_kinds(self) -> list[str]:
        specs = [item["spec"] for item in self.objects.values() if item["kind"] == "CustomResourceDefinition"]
        return [f"{spec['group']}/{spec['names']['kind']}" for spec in specs]

    def call(self, command: str, *arguments: str, text: str = "", **_options: Any) -> str:
        if command == "create":
            return "".join(map(json.dumps, yaml.safe_load_all(Path(arguments[-1]).read_text())))
        if arguments[0] == "customresourcedefinitions":
            return " ".join(self.defined_kinds())
        if text:
            items = [self.handle(command, item, arguments) for item in json.loads(text)["items"]]
        else:
            items = self.list(arguments)
        return json.dumps({"kind": "List", "items": [item for item in items if item]})

    def list(self, arguments: tuple[str, ...]) -> list[Object]:
        resources = [name.partition(".")[0] for name in arguments[0].split(",")]
        items = [item for item in self.objects.values() if resource_name(item["kind"]) in resources]
        options = dict(zip(arguments, arguments[1:]))
        if "-n" in options:
            items = [item for item in items if item["metadata"].get("namespace") == options["-n"]]
        if "-l" in options:
            items = [item for item in items if options["-l"] in item["metadata"].get("labels", {})]
        return items

    def handle(self, command: str, item: Object, arguments: tuple[str, ...]) -> Object | None:
        name, group = title(item), item["apiVersion"].rpartition("/")[0]
        if "." in group and not group.endswith(".k8s.io") and f"{group}/{item['kind']}" not in self.defined_kinds():
            raise KubeError(command, f'no matches for kind "{item["kind"]}"')
        current = self.objects.get(name)
        if command == "get":
            return current
        self.writes.append(f"{command} {name}")
        if command == "delete":
            return self.objects.pop(name, None)
        if command == "patch":
            return self.add(merge_patch(current, json.loads(arguments[0].removeprefix("--patch="))))
        assert command == "apply", command
        namespace = item["metadata"].get("namespace")
        if namespace and f"Namespace {namespace}" not in self.objects:
            raise KubeError(command, f'namespaces "{namespace}" not found')
        if current and item["kind"] == "StorageClass" and current.get("parameters") != item.get("parameters"):
            raise KubeError(command, "parameters: Invalid value: updates to parameters are forbidden")
        return self.add(copy.deepcopy(item))
