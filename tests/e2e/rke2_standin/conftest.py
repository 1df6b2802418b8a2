# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab instance of these tests' own: machines and the release mirror, no Proxmox VE."""

from __future__ import annotations

import json
import os
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from tests.lab.rke2.pack import RELEASES

TOP = Path(__file__).resolve().parents[3]
LAB = TOP / "tests/lab/lab"
# RKE2_LAB=name goes on in an instance that KEEP_LAB=1 left behind.
NAME = os.environ.get("RKE2_LAB") or f"test-rke2-{os.getpid()}"
MIRROR = "http://192.0.2.1:8080/rke2/releases/download"
OLD, NEW = RELEASES
SECRET, AGENT_SECRET = "test-server-secret", "test-agent-secret"
ADDRESSES = {"s1": "192.0.2.21", "s2": "192.0.2.22", "s3": "192.0.2.23", "a1": "192.0.2.41", "a2": "192.0.2.42"}
KUBECTL = "/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml"

# What a careful person types; install.sh's steps.
INSTALL = """set -eu
cd "$(mktemp -d)"
curl -sSfLO {mirror}/{escaped}/rke2.linux-amd64.tar.gz
curl -sSfLO {mirror}/{escaped}/sha256sum-amd64.txt
awk '$2 == "rke2.linux-amd64.tar.gz"' sha256sum-amd64.txt | sha256sum --check --strict
tar xzf rke2.linux-amd64.tar.gz -C /usr/local
systemctl daemon-reload
"""


class Cluster:
    def __init__(self, name: str, **environment: str) -> None:
        self.environment = {**os.environ, **environment, "SLIPWAY_LAB": name}

    def lab(self, *arguments: str, seconds: float = 600, stdin: str | None = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [str(LAB), *arguments], env=self.environment, capture_output=True, text=True, timeout=seconds, input=stdin
        )

    @contextmanager
    def up(self, machines: Mapping[str, str]) -> Iterator[Cluster]:
        """With these machines, by name and address, until the end."""
        try:
            result = self.lab("up", "--no-pve", seconds=1800)
            assert result.returncode == 0, result.stdout + result.stderr
            with ThreadPoolExecutor(3) as pool:
                arguments = [("direct", name, "--address", address) for name, address in machines.items()]
                started = list(pool.map(lambda words: self.lab(*words), arguments))
            assert not [machine.stderr for machine in started if machine.returncode]
            yield self
        finally:
            if not os.environ.get("KEEP_LAB"):
                self.lab("down")

    def sh(self, machine: str, script: str, seconds: float = 120) -> subprocess.CompletedProcess[str]:
        return self.lab("ssh", machine, "sudo bash -s", stdin=script, seconds=seconds)

    def run(self, machine: str, script: str, seconds: float = 120) -> str:
        result = self.sh(machine, script, seconds)
        assert result.returncode == 0, f"{machine}: {script}\n{result.stdout}{result.stderr}"
        return result.stdout.strip()

    def wait(self, what: str, condition: Callable[[], Any], seconds: float = 60) -> Any:
        deadline = time.monotonic() + seconds
        while True:
            found = condition()
            if found:
                return found
            assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
            time.sleep(0.3)

    def install(self, machine: str, version: str) -> None:
        self.run(machine, INSTALL.format(mirror=MIRROR, escaped=version.replace("+", "%2B")))

    def configure(self, machine: str, text: str) -> None:
        self.run(machine, f"mkdir -p /etc/rancher/rke2\ncat >/etc/rancher/rke2/config.yaml <<'EOF'\n{text}\nEOF")

    def server_config(self, machine: str, join: str | None = None) -> None:
        text = f"token: {SECRET}\nagent-token: {AGENT_SECRET}\ntls-san: [192.0.2.10]\nnode-ip: {ADDRESSES[machine]}"
        self.configure(machine, text + (f"\nserver: https://{ADDRESSES[join]}:9345" if join else ""))

    def agent_config(self, machine: str, join: str = "s1", token: str = AGENT_SECRET) -> None:
        self.configure(machine, f"token: {token}\nserver: https://{ADDRESSES[join]}:9345")

    def start(self, machine: str, role: str, seconds: float = 150) -> float:
        """systemctl start blocks until the node is up."""
        begin = time.monotonic()
        self.run(machine, f"systemctl start rke2-{role}", seconds)
        return time.monotonic() - begin

    def begin(self, machine: str, role: str) -> None:
        self.run(machine, f"systemctl start --no-block rke2-{role}")

    def journal(self, machine: str, role: str) -> str:
        return self.run(machine, f"journalctl -u rke2-{role} -o cat --no-pager")

    def try_kubectl(self, arguments: str, via: str = "s1") -> subprocess.CompletedProcess[str]:
        return self.sh(via, f"{KUBECTL} {arguments}")

    def kubectl(self, arguments: str, via: str = "s1") -> str:
        return self.run(via, f"{KUBECTL} {arguments}")

    def apply(self, manifest: str, via: str = "s1", options: str = "") -> None:
        self.run(via, f"{KUBECTL} apply {options} -f - <<'EOF'\n{manifest}\nEOF")

    def find_node(self, name: str, via: str = "s1") -> dict[str, Any] | None:
        result = self.try_kubectl(f"get node {name} -o json", via)
        return json.loads(result.stdout) if result.returncode == 0 else None

    def node(self, name: str, via: str = "s1") -> dict[str, Any]:
        node = self.find_node(name, via)
        assert node, f"no node {name}"
        return node

    def annotations(self, name: str) -> dict[str, str]:
        """For waiting: nothing while the API has no answer, as when etcd's leader has just been taken out."""
        node = self.find_node(name)
        return node["metadata"].get("annotations", {}) if node else {}

    def kubelet_version(self, name: str) -> str | None:
        node = self.find_node(name)
        return node["status"]["nodeInfo"]["kubeletVersion"] if node else None

    def condition(self, name: str, kind: str = "Ready", via: str = "s1") -> str | None:
        node = self.find_node(name, via)
        found = {c["type"]: c["status"] for c in node["status"]["conditions"]} if node else {}
        return found.get(kind)

    def ready(self, name: str, via: str = "s1", seconds: float = 60) -> None:
        self.wait(f"{name} Ready", lambda: self.condition(name, via=via) == "True", seconds)

    def voter(self, name: str, via: str = "s1") -> None:
        self.wait(f"{name} voter", lambda: self.condition(name, "EtcdIsVoter", via) == "True")

    def members(self, via: str = "s1") -> list[str]:
        tls = "/var/lib/rancher/rke2/server/tls/etcd"
        text = self.run(
            via,
            f"cd {tls} && curl -sS --cacert server-ca.crt --cert client.crt --key client.key"
            " https://127.0.0.1:2382/v3/cluster/member/list -d '{}'",
        )
        return sorted(m.get("name", "").rpartition("-")[0] for m in json.loads(text)["members"])

    def pod_pids(self, machine: str) -> dict[str, int]:
        text = self.run(machine, "cd /run/rke2-standin/pods && for f in *.json; do cat $f; echo; done")
        records = [json.loads(line) for line in text.splitlines()]
        return {r["argv"][0].rpartition("/")[2]: r["pid"] for r in records}

    def http(self, machine: str, url: str, user: str = "") -> tuple[int, str]:
        extra = f"-u {user}" if user else ""
        text = self.sh(machine, f"curl -sk -m 5 {extra} -w '\\n%{{http_code}}' {url}").stdout
        body, _, code = text.rpartition("\n")
        return int(code), body.strip()


@pytest.fixture(scope="session")
def cluster() -> Iterator[Cluster]:
    if os.environ.get("RKE2_LAB"):
        yield Cluster(NAME)
        return
    with Cluster(NAME).up(ADDRESSES) as found:
        yield found
