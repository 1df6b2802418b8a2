# SPDX-License-Identifier: GPL-3.0-or-later
"""Everything that the Proxmox VE guide needs until the VMs exist, on loopback and without root.

The playbooks probe the example's addresses, so the caller must install tests/tools/network_guard.py.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from tests.blackbox.substitutions import ProxmoxAccess, Substitutions, download_urls
from tests.lab.pve.images import ImageServer
from tests.lab.pve.scenarios import ROOT_PASSWORD
from tests.lab.pve.server import Simulator

RELEASE = "v1.34.3+rke2r1"


@dataclass(frozen=True)
class Loopback:
    """The running servers, and the arguments that point a ProxmoxGuide at them."""

    simulator: Simulator
    images: ImageServer
    access: ProxmoxAccess
    substitutions: Substitutions


@contextlib.contextmanager
def fresh_proxmox() -> Iterator[Loopback]:
    """Serve a freshly installed Proxmox VE whose VMs do not boot, the `debian13` image, and an RKE2 release's index."""
    with Simulator(scenario="fresh") as simulator, ImageServer() as images:
        # The controller only resolves the channel and reads the checksum. The release itself is downloaded by nodes.
        checksums = f"{'0' * 64}  rke2.linux-amd64.tar.gz\n"
        images.files["/v1-release/channels/stable"] = RELEASE.encode()
        images.files[f"/rke2/releases/download/{RELEASE}/sha256sum-amd64.txt"] = checksums.encode()
        access = ProxmoxAccess(f"{simulator.host}:{simulator.port}", Path(simulator.ca_path), ROOT_PASSWORD)
        yield Loopback(simulator, images, access, download_urls(releases=images.url, images=images.url))
