# SPDX-License-Identifier: GPL-3.0-or-later
"""What a test may change in the documented files: addresses, credentials and download URLs, and nothing else."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ADDRESSES = {
    "slipway_network.cidr",
    "slipway_network.gateway",
    "slipway_network.dns",
    "slipway_endpoint.vip",
    "slipway_endpoint.dns",
}
CREDENTIALS = {"ansible_user", "slipway_ssh.public_keys"}
DOWNLOAD_URLS = {
    "slipway_images.debian13.mirror",
    "slipway_rke2.artifact_url",
    "slipway_rke2.channel_url",
    "slipway_k3s.artifact_url",
    "slipway_k3s.channel_url",
    "slipway_kured.chart_url",
    "slipway_mirror",
    "slipway_packages.apt",
}
# Values by the dotted path of a variable. Each path must be in one of the sets above.
Substitutions = Mapping[str, Any]


@dataclass(frozen=True)
class ProxmoxAccess:
    """What replaces pve1.example.com in the guide.

    Attributes:
        host: The address of a node, with `:PORT` unless the port is 8006.
        ca_file: A local copy of /etc/pve/pve-root-ca.pem.
        password: The password of root@pam.
    """

    host: str
    ca_file: Path
    password: str


def download_urls(*, releases: str, images: str | None = None, distribution: str = "rke2") -> dict[str, str]:
    """Return the substitutions for the base URLs of a release server (tests/lab/rke2/mirror.py) and an ImageServer."""
    channels = "k3s/v1-release/channels" if distribution == "k3s" else "v1-release/channels"
    urls = {
        f"slipway_{distribution}.artifact_url": f"{releases}/{distribution}/releases/download",
        f"slipway_{distribution}.channel_url": f"{releases}/{channels}",
    }
    if images:
        urls["slipway_images.debian13.mirror"] = images
    return urls


def substitute(variables: dict[str, Any], substitutions: Substitutions) -> None:
    """Set the given values in `variables`. Raises ValueError for a variable that must stay as it is documented."""
    for path, value in substitutions.items():
        if path not in ADDRESSES | CREDENTIALS | DOWNLOAD_URLS:
            raise ValueError(
                f"{path} is not an address, a credential or a download URL.\n"
                "Hint: if users need this setting, add it to the guide or the example."
            )
        *parents, key = path.split(".")
        target = variables
        for parent in parents:
            target = target.setdefault(parent, {})
        target[key] = value
