# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. A k3s that somebody else has installed: how it runs, and how it becomes ours (Python >= 3.8)."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import Any

from .._common.distribution import K3S, Distribution
from . import configuration, host, installer
from .settings import Machine

HIDDEN = ("token", "agent-token", *configuration.SECRET)


def _find_unit(machine: Machine) -> tuple[str, str, dict[str, str]]:
    """(name, server or agent, settings) of the unit that starts k3s; empty without one."""
    folder = machine.path(str(installer.UNITS))
    for link in sorted(folder.glob("*.wants/k3s*.service")):
        command = installer.COMMAND.search(host.read(folder / link.name))
        if command:
            texts = [*host.config_texts(machine.path(K3S.config_dir)), *installer.read_arguments(link.stem, folder)]
            return link.stem, command[2], host.settings(texts)
    return "", "", {}


def describe(machine: Machine) -> dict[str, Any]:
    """What machine_info returns as k3s."""
    unit, role, settings = _find_unit(machine)
    if not unit or host.find_distribution() != K3S:
        return {}
    found = host.describe(machine.run)
    return {
        "version": found["version"],
        "unit": unit,
        "role": role,
        "runs": host.show_units(machine.run, [unit])[unit]["active"] == "active",
        "node": (settings.get("node-name") or socket.gethostname()).lower(),
        "settings": {key: "(secret)" if key in HIDDEN else value for key, value in settings.items()},
        "registries": bool(host.settings([machine.read(f"{K3S.config_dir}/registries.yaml")])),
        "has_sqlite": not found["etcd_data"] and machine.path(f"{K3S.data_dir}/server/db/state.db").exists(),
        "authority": host.digest(machine.read(f"{K3S.data_dir}/agent/server-ca.crt")),
    }


def keep_tokens(machine: Machine) -> None:
    """Put its tokens where joins, backups and its next configuration look for them."""
    _unit, role, settings = _find_unit(machine)
    own = {"server": "token", "agent": "agent-token"} if role == "server" else {}
    # Without the checksum of the CA in front, which a server that is restored doesn't have yet.
    tokens = {kind: machine.read(f"{K3S.data_dir}/server/{name}").split(":", 3)[-1] for kind, name in own.items()}
    if role == "agent":
        tokens["agent"] = host.read(Path(settings.get("token-file", "/"))) or settings.get("token", "")
    for kind, token in tokens.items():
        path = f"{K3S.config_dir}/{kind}-token"
        if token and not machine.path(path).exists():
            machine.write(path, token.strip(), 0o600, secret=True)


def drop_foreign_settings(machine: Machine, distribution: Distribution, unit: str) -> bool:
    """Once config.yaml is ours, take out what would go before it. True when there was something."""
    folder, count = machine.path(str(installer.UNITS)), len(machine.changes)
    for path in installer.list_files(unit, folder) if installer.read_arguments(unit, folder) else ():
        name = f"/{path.relative_to(machine.root)}"
        machine.write(name, installer.strip_settings(machine.read(name)), None, secret=True)
    if len(machine.changes) > count:
        machine.do("read the units again", "systemctl", "daemon-reload")
    return len(machine.changes) > count
