# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules run as an administrator on a Proxmox VE as installed, and then with the token that they made."""

from __future__ import annotations

import contextlib
import shlex
import typing as t
from pathlib import Path

from tests.functional.pve_modules.helpers import Lab
from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Volume

ROOT = {"api_user": "root@pam", "api_password": "labroot123", "api_token_id": None, "api_token_secret": None}
ENVIRONMENT = {
    "PROXMOX_HOST": "api_host",
    "PROXMOX_PORT": "api_port",
    "PROXMOX_USER": "api_user",
    "PROXMOX_PASSWORD": "api_password",
    "PROXMOX_TOKEN_ID": "api_token_id",
    "PROXMOX_TOKEN_SECRET": "api_token_secret",
    "PROXMOX_VALIDATE_CERTS": "validate_certs",
    "PROXMOX_CA_PATH": "ca_path",
    "PROXMOX_FINGERPRINT": "fingerprint",
}


def read_environment(path: Path) -> dict[str, str]:
    """An environment file as options of the modules."""
    words = shlex.split(path.read_text(), comments=True)
    return {ENVIRONMENT[name]: value for name, _, value in (word.partition("=") for word in words)}


class Host(Lab):
    """Whoever asks is root@pam; `token()` is somebody else."""

    def __init__(self, sim: Simulator, folder: Path) -> None:
        super().__init__(sim)
        self.file = folder / "prod.env"

    def connection(self) -> dict[str, t.Any]:
        return {**super().connection(), **ROOT}

    def access(self, **options: t.Any) -> dict[str, t.Any]:
        """Options of proxmox_access for a whole cluster."""
        return {
            "cluster": "prod",
            "pool": "prod",
            "token_file": str(self.file),
            "storages": ["local-lvm"],
            "image_storages": ["local"],
            "bridges": ["vmbr0"],
            "nodes": ["pve1", "pve2", "pve3"],
            "download": True,
            "node_status": True,
            **options,
        }

    def add_image(self) -> None:
        """Put the image that machine() uses on every node. A fresh installation has none."""
        volid = "local:import/debian13.qcow2"
        for node in self.sim.cluster.nodes:
            volume = Volume(volid, "import", "qcow2", 2 << 30, base="debian13", used=600 << 20, file_size=600 << 20)
            self.sim.cluster.storages["local"].on(node)[volid] = volume

    def token(self) -> Lab:
        """The modules as the token's owner runs them: with what is in the file, and nothing else."""
        values = read_environment(self.file)
        lab = Lab(self.sim)
        lab.connection = lambda: dict(values)  # type: ignore[method-assign]
        return lab

    @contextlib.contextmanager
    def no_writes(self) -> t.Iterator[list[dict[str, t.Any]]]:
        """A login with a password is a POST, and changes nothing."""
        with self.watch() as seen:
            yield seen
        assert [entry for entry in seen if entry["method"] != "GET" and entry["path"] != "/access/ticket"] == []

    @contextlib.contextmanager
    def only_reads(self) -> t.Iterator[None]:
        with self.no_writes() as seen:
            yield
        assert seen, "nothing was asked at all"

    def acl(self) -> set[tuple[str, str, str]]:
        return {(entry.path, entry.who, entry.role) for entry in self.sim.cluster.users.acl.values()}
