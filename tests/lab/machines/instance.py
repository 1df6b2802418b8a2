# SPDX-License-Identifier: GPL-3.0-or-later
"""Names and places of one lab instance."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from pathlib import Path

from tests.lab.machines.host import Cgroup, LabError

TOP = Path(__file__).resolve().parents[3]
BRIDGE = "vmbr0"
GATEWAY = "192.0.2.1"
PREFIX = 24
PROXY_PORT = 3142
MIRROR_PORT = 8080
RELEASES_PORT = 8081
IMAGES_PORT = 8082
IMAGES_URL = f"http://{GATEWAY}:{IMAGES_PORT}"
# One address for each simulated PVE node.
PVE_ADDRESSES = ("192.0.2.2", "192.0.2.3", "192.0.2.4")


def cache_dir() -> Path:
    return Path(os.environ.get("SLIPWAY_CACHE") or Path.home() / ".cache" / "slipway")


@dataclass(frozen=True)
class Instance:
    name: str

    @classmethod
    def current(cls) -> Instance:
        name = os.environ.get("SLIPWAY_LAB") or "lab"
        if not re.fullmatch(r"[a-z][a-z0-9-]{0,30}", name):
            raise LabError(f"SLIPWAY_LAB={name!r}: a letter, then up to 30 lower case letters, digits and hyphens")
        return cls(name)

    @property
    def dir(self) -> Path:
        return TOP / "build" / "lab" / self.name

    @property
    def machines(self) -> Path:
        return self.dir / "machines"

    @property
    def netns(self) -> str:
        return f"slipway-{self.name}"

    @property
    def netns_path(self) -> Path:
        return Path("/run/netns") / self.netns

    @property
    def cgroup(self) -> Cgroup:
        """Parent of everything that the instance runs."""
        return Cgroup(f"slipway-{self.name}")

    @property
    def daemons(self) -> Cgroup:
        return Cgroup(f"{self.cgroup.name}/daemons")

    def machine_cgroup(self, vmid: int) -> Cgroup:
        return Cgroup(f"{self.cgroup.name}/machine-{vmid}")

    @property
    def ssh_sockets(self) -> Path:
        """Of Ansible's connections, which it shares by address: machines of another lab have the same ones."""
        return Path("/run") / self.netns

    @property
    def boot_url(self) -> Path:
        """Holds the boot server's URL, as DHCP would tell it to machines that boot from the network."""
        return self.dir / "boot_url"

    @property
    def real_rke2(self) -> Path:
        """Is there when machines run RKE2 itself, which wants more of them than the stand-in."""
        return self.dir / "real_rke2"

    @property
    def home(self) -> Path:
        """The home directory of the user who follows the guides. It must be outside the checkout."""
        return cache_dir() / f"home-{self.name}"

    @property
    def token_file(self) -> Path:
        """A token that `setup_proxmox` has created. If the file exists, it replaces the simulator's built-in token."""
        return self.dir / "token.env"

    @property
    def ssh_key(self) -> Path:
        return self.dir / "ssh_key"
