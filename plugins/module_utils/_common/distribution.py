# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. What tells RKE2 from k3s: a row for each (Python >= 3.8, standard library only).

Nothing else asks which of them it works on. Machines find their own row (_node/host.py); the controller has it from
the specification.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, NamedTuple


class Distribution(NamedTuple):
    name: str  # of its program, and in paths
    title: str
    revision: str  # versions end in a plus, this and a number
    units: Mapping[str, str]  # by what a node is
    prefixes: tuple[str, ...]  # its program is in bin of one of them
    spare_prefix: str  # where /usr/local won't do
    config_dir: str
    data_dir: str
    kubeconfig: str
    kubectl: str  # below the data directory, from the first start on
    register_port: int
    artifact_url: str
    channel_url: str
    artifacts: Mapping[str, str]  # the release's file, by architecture
    packaging: str  # the tasks of the role rke2_common that install that file
    server_config: Mapping[str, Any]  # what each server is told
    least_memory: Mapping[str, int]  # MiB, by what a node is
    least_disk: int  # GiB
    api_port: int = 6443
    environment: str = "/etc/default/{}"  # the file with a unit's environment
    checksums: str = "sha256sum-{}.txt"  # by architecture

    @property
    def ports(self) -> tuple[int, ...]:
        """Those of a server that nodes need."""
        return tuple(sorted({self.api_port, self.register_port}))

    def password_secret(self, node: str) -> str:
        """The Secret that keeps other machines from taking a node's name."""
        return f"{node}.node-password.{self.name}"

    def etcd_annotation(self, key: str) -> str:
        return f"etcd.{self.name}.cattle.io/{key}"

    def reword(self, text: str) -> str:
        """A message that was written for RKE2, with this distribution's names, variables, paths and ports."""
        if self.name == RKE2.name:
            return text
        text = re.sub(r"(?:, | and )9345|9345(?:, | and )", "", text).replace("9345", str(self.register_port))
        text = text.replace(RKE2.units["server"], self.units["server"])
        # Versions and references to issues stay as they are.
        return re.sub(r"(?<!\+)rke2(?!#)", self.name, text).replace("RKE2", self.title)


RKE2 = Distribution(
    name="rke2",
    title="RKE2",
    revision="rke2r",
    units={"server": "rke2-server", "agent": "rke2-agent"},
    prefixes=("/usr/local", "/opt/rke2", "/usr"),
    spare_prefix="/opt/rke2",
    config_dir="/etc/rancher/rke2",
    data_dir="/var/lib/rancher/rke2",
    kubeconfig="/etc/rancher/rke2/rke2.yaml",
    kubectl="bin/kubectl",
    register_port=9345,
    artifact_url="https://github.com/rancher/rke2/releases/download",
    channel_url="https://update.rke2.io/v1-release/channels",
    artifacts={"amd64": "rke2.linux-amd64.tar.gz", "arm64": "rke2.linux-arm64.tar.gz"},
    packaging="tarball",
    server_config={},
    least_memory={"server": 2048, "agent": 1024},
    least_disk=8,
)
K3S = Distribution(
    name="k3s",
    title="k3s",
    revision="k3s",
    units={"server": "k3s", "agent": "k3s-agent"},
    prefixes=("/usr/local", "/opt"),
    spare_prefix="/usr/local",  # its policy for SELinux knows no other
    config_dir="/etc/rancher/k3s",
    data_dir="/var/lib/rancher/k3s",
    kubeconfig="/etc/rancher/k3s/k3s.yaml",
    kubectl="data/current/bin/kubectl",
    register_port=6443,
    artifact_url="https://github.com/k3s-io/k3s/releases/download",
    channel_url="https://update.k3s.io/v1-release/channels",
    artifacts={"amd64": "k3s", "arm64": "k3s-arm64"},
    packaging="binary",
    # Without it a first server takes SQLite, and no other can join. One that joins takes no notice of it.
    server_config={"cluster-init": True},
    least_memory={"server": 2048, "agent": 512},
    least_disk=4,
)
DISTRIBUTIONS = {each.name: each for each in (RKE2, K3S)}
# In a regular expression, between a version's plus and its last number.
REVISION = f"(?:{'|'.join(each.revision for each in DISTRIBUTIONS.values())})"


def distribution_of(version: str) -> Distribution:
    """The one that a version is of; RKE2 where it doesn't tell."""
    return next((each for each in DISTRIBUTIONS.values() if f"+{each.revision}" in version), RKE2)
