# SPDX-License-Identifier: GPL-3.0-or-later
"""Node objects, a fake cluster, and modules run against it."""

from __future__ import annotations

import importlib
import json
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.testing import patch_module_args

from tests.play import module_result

HERE = Path(__file__).parent


def node(
    name: str, *, ready: bool = True, voter: bool | None = None, etcd: bool = False, address: str = "192.0.2.21",
    labels: dict | None = None, taints: list | None = None, annotations: dict | None = None, etcd_error: str = "",
    unready: str = "", **more: Any
) -> dict:  # fmt: skip
    """A Node as the API gives it."""
    conditions = [{"type": "Ready", "status": "True" if ready else "Unknown"}]
    if unready:  # what its kubelet says
        conditions = [{"type": "Ready", "status": "False", "reason": "KubeletNotReady", "message": unready}]
    if voter is not None:
        conditions.append({"type": "EtcdIsVoter", "status": str(voter)})
    if etcd_error:  # as RKE2's leader says of a member that is down
        conditions[1:] = [{"type": "EtcdIsVoter", "status": "False", "reason": "Unhealthy", "message": etcd_error}]
    roles = {"node-role.kubernetes.io/etcd": "true", "node-role.kubernetes.io/control-plane": "true"} if etcd else {}
    return {
        "metadata": {
            "name": name,
            "labels": {**roles, **(labels or {})},
            "annotations": annotations or {},
            "resourceVersion": "7",
        },
        "spec": {"taints": taints} if taints else {},
        "status": {
            "conditions": conditions,
            "addresses": [{"type": "InternalIP", "address": address}],
            "nodeInfo": {"kubeletVersion": "v1.35.7+rke2r1"},
        },
        **more,
    }


NO_NETWORK = (
    "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady "
    "message:Network plugin returns error: cni plugin not initialized"
)


class Cluster:
    """A fake kubectl with its state, and the modules run against it in this process."""

    def __init__(self, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
        self.folder, self.capsys = folder, capsys
        self.kubectl = folder / "kubectl"
        self.kubectl.write_text((HERE / "fake_kubectl.py").read_text().replace("/usr/bin/python3", sys.executable, 1))
        self.kubectl.chmod(0o755)
        self.kubeconfig = folder / "rke2.yaml"
        self.kubeconfig.touch()
        self.state(nodes={})

    def state(self, **values: Any) -> None:
        nodes = values.get("nodes", {})
        if isinstance(nodes, list):
            values["nodes"] = {n["metadata"]["name"]: n for n in nodes}
        (self.folder / "state.json").write_text(json.dumps(values))

    def read(self) -> dict[str, Any]:
        return json.loads((self.folder / "state.json").read_text())

    def writes(self) -> list[list[str]]:
        return [words for words in self.read().get("log", []) if words[0] != "get"]

    def run(self, module: str, check: bool = False, server: bool = True, **arguments: Any) -> dict[str, Any]:
        if server:
            if module in ("rke2_member", "rke2_daemonset_info", "rke2_maintenance", "rke2_reboot_lock"):
                arguments.setdefault("wait_sleep", 0.01)
            arguments = {"kubectl": str(self.kubectl), "kubeconfig": str(self.kubeconfig), **arguments}
        code = importlib.import_module(f"ansible_collections.slipway.cluster.plugins.modules.{module}")
        with patch_module_args({**arguments, "_ansible_check_mode": check}), pytest.raises(SystemExit):
            code.main()
        result = module_result(self.capsys.readouterr().out)
        assert not result.get("warnings") and not result.get("deprecations")
        return result


def script(path: Path, text: str) -> None:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
