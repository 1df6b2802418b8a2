# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The distribution's own kubectl on a live server, as typed calls (Python >= 3.8, standard library only)."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._common.distribution import Distribution
from .._common.errors import SlipwayError
from . import host
from .nodes import Node, parse_node, parse_nodes, without_network

CHART_LABEL = "helmcharts.helm.cattle.io/chart"


class KubeError(SlipwayError):
    """The API server (or kubectl) said no; the text is theirs."""

    def __init__(self, verb: str, text: str, rc: int = 1) -> None:
        super().__init__(text.strip() or f"kubectl ended with {rc} and said nothing", action=verb, rc=rc)

    @property
    def not_found(self) -> bool:
        return "NotFound" in self.words or "not found" in self.words

    @property
    def conflict(self) -> bool:
        return "Conflict" in self.words or "the object has been modified" in self.words


class Unavailable(KubeError):
    """This machine can't answer: no kubectl, no kubeconfig, or an API server that is not ready."""


class Kubectl:
    def __init__(
        self, run: host.RunCommand, data_dir: str | None = None, kubeconfig: str | None = None,
        kubectl: str | None = None, distribution: Distribution | None = None,
    ) -> None:  # fmt: skip
        """What isn't given is that of the distribution on this machine."""
        self.run = run
        self.distribution = distribution or host.find_distribution()
        self.data_dir = data_dir or self.distribution.data_dir
        self.kubeconfig = kubeconfig or self.distribution.kubeconfig
        self.binary = kubectl or f"{self.data_dir}/{self.distribution.kubectl}"

    def problem(self) -> str | None:
        """Why this machine is no server that has been up, if so."""
        for path in (self.binary, self.kubeconfig):
            if not Path(path).exists():
                return f"{path} does not exist: this machine is no server, or it has not started yet"
        return None

    def call(self, *arguments: str, timeout: int = 15, verb: str = "", text: str = "") -> str:
        """Output of a call that ends well; text is its standard input."""
        rc, out, err = self.try_call(*arguments, timeout=timeout, text=text)
        if rc != 0:
            raise KubeError(verb or "run kubectl " + " ".join(arguments[:3]), err or out, rc)
        return out

    def try_call(self, *arguments: str, timeout: int = 15, text: str = "") -> tuple[int, str, str]:
        problem = self.problem()
        if problem:
            raise Unavailable("reach the Kubernetes API", problem)
        command = [self.binary, f"--kubeconfig={self.kubeconfig}"]
        if timeout:
            command.append(f"--request-timeout={timeout}s")
        return self.run(command + list(arguments), **({"data": text} if text else {}))

    def document(self, *arguments: str, verb: str = "") -> dict[str, Any]:
        return json.loads(self.call("get", *arguments, "-o", "json", verb=verb))

    def find(self, *arguments: str, verb: str = "") -> dict[str, Any] | None:
        """The same of one object that may not exist."""
        try:
            return self.document(*arguments, verb=verb)
        except KubeError as error:
            if isinstance(error, Unavailable) or not error.not_found:
                raise
            return None

    def ready(self) -> None:
        """Raise Unavailable unless this machine's own API server says it is ready."""
        rc, out, err = self.try_call("get", "--raw", "/readyz", timeout=10)
        if rc != 0 or out.strip() != "ok":
            raise Unavailable("get a ready answer from this machine's API server", err or out)

    def nodes(self) -> list[Node]:
        found = parse_nodes(self.document("nodes", verb="list the nodes"))
        # Asked of the server that this is, whose configuration lies beside its kubeconfig.
        texts = [] if all(node.network for node in found) else host.config_texts(Path(self.kubeconfig).parent)
        networks = [host.settings(texts).get(key) for key in ("cni", "flannel-backend")]
        return without_network(found) if "none" in networks else found

    def node(self, name: str) -> Node | None:
        item = self.find("node", name, verb=f"read node {name}")
        if item is None:
            return None
        found = parse_node(item)
        return found if found.network else next((node for node in self.nodes() if node.name == name), None)

    def charts_at_work(self) -> list[str]:
        found = self.document("jobs", "-n", "kube-system", "-l", CHART_LABEL, verb="list the jobs of Helm charts")
        return [job["metadata"]["name"] for job in found["items"] if (job.get("status") or {}).get("active")]

    def patch_node(self, name: str, patch: Mapping[str, Any]) -> None:
        self.call("patch", "node", name, "--type=merge", "-p", json.dumps(patch), verb=f"change node {name}")

    def cordon(self, name: str, on: bool = True) -> None:
        self.call("cordon" if on else "uncordon", name, verb=f"{'cordon' if on else 'uncordon'} node {name}")

    def exists(self, kind: str, name: str, namespace: str) -> bool:
        found = self.call("get", kind, name, "-n", namespace, "--ignore-not-found", "-o", "name")
        return bool(found.strip())

    def delete(self, kind: str, name: str, namespace: str | None = None, timeout: int = 60) -> None:
        scope = ["-n", namespace] if namespace else []
        self.call(
            "delete", kind, name, *scope, "--ignore-not-found", f"--timeout={timeout}s", timeout=0,
            verb=f"delete {kind} {name}",
        )  # fmt: skip

    def drain(self, name: str, *options: str) -> tuple[int, str]:
        """kubectl drain; its exit code is the truth, its output names the pods."""
        usual = ("--ignore-daemonsets", "--delete-emptydir-data")
        rc, out, err = self.try_call("drain", name, *usual, *options, timeout=0)
        return rc, out + err
