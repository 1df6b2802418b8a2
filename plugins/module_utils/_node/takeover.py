# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. A k3s that somebody else has installed: how it runs, and how it becomes ours (Python >= 3.8)."""

from __future__ import annotations

import re
import socket
from pathlib import Path
from typing import Any

from .._common.distribution import K3S, Distribution
from . import configuration, host, installer
from .settings import Machine

HIDDEN = ("token", "agent-token", *configuration.SECRET)
# Further names for the certificate, while config.yaml is not ours.
NAMES = "config.yaml.d/60-slipway-names.yaml"


def sum_up(text: str) -> str:
    """A checksum of the words in YAML, whatever their order and quoting; empty without any."""
    words = sorted(re.findall(r"[^\s:,{}\[\]'\"-]+", re.sub(r"(^|\s)#.*|\\", "", text)))
    return host.digest(" ".join(words)) if words else ""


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
    found, folder = host.describe(machine.run), machine.path(K3S.config_dir)
    config = host.read(folder / "config.yaml")
    # Drop-ins would go before our config.yaml for ever; and keys are only found at the beginning of a line.
    unread = [path.name for path in folder.glob("config.yaml.d/*.y*ml") if "slipway" not in path.name]
    unread += ["config.yaml"] if sum_up(config) and not host.settings([config]) else []
    return {
        "version": found["version"],
        "unit": unit,
        "role": role,
        "runs": host.show_units(machine.run, [unit])[unit]["active"] == "active",
        "node": (settings.get("node-name") or socket.gethostname()).lower(),
        "settings": {key: "(secret)" if key in HIDDEN else value for key, value in settings.items()},
        "unread": unread,
        "registries": sum_up(host.read(folder / "registries.yaml")),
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
        kept = installer.strip_settings(machine.read(name))
        if kept != machine.read(name):
            # Never empty: once it is uninstalled, an empty one would count as untouched, and get its token back.
            machine.write(name, f"# The settings are in config.yaml.\n{kept}", None, secret=True)
    machine.write(f"{distribution.config_dir}/{NAMES}", None)
    return len(machine.changes) > count
