# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The tokens of agents that join by themselves (Python >= 3.8, standard library only)."""

from __future__ import annotations

import base64

from .kubectl import Kubectl, KubeError

DESCRIPTION = "slipway: {} joins by itself"


def list_ids(kubectl: Kubectl, node: str) -> list[str]:
    kind = "--field-selector=type=bootstrap.kubernetes.io/token"
    found = kubectl.document("secrets", "-n", "kube-system", kind, verb="list the tokens")["items"]
    ours = base64.b64encode(DESCRIPTION.format(node).encode()).decode()
    return [each["metadata"]["name"][-6:] for each in found if each.get("data", {}).get("description") == ours]


def revoke(kubectl: Kubectl, ids: list[str]) -> None:
    for each in ids:
        kubectl.delete("secret", f"bootstrap-token-{each}", "kube-system")


def replace(kubectl: Kubectl, node: str, ttl: int) -> str:
    """A new token in place of the node's earlier ones and of its password; ttl is in seconds, 0 for ever."""
    distribution = kubectl.distribution
    revoke(kubectl, list_ids(kubectl, node))
    kubectl.delete("secret", distribution.password_secret(node), "kube-system")
    path = ":".join([*(f"{prefix}/bin" for prefix in distribution.prefixes), "/usr/sbin:/usr/bin:/sbin:/bin"])
    program = ["env", f"PATH={path}", f"KUBECONFIG={kubectl.kubeconfig}", distribution.name]
    code, out, error = kubectl.run(
        [*program, "token", "create", f"--ttl={ttl}s", "--description", DESCRIPTION.format(node)]
    )
    if code or not out.strip():
        raise KubeError(f"make a token for {node}", error, code)
    return out.split()[-1]
