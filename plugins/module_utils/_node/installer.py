# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Settings that k3s's installer, or a role, has put into a unit (Python >= 3.8, standard library only)."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

UNITS = Path("/etc/systemd/system")
COMMAND = re.compile(r"^(ExecStart=\S*/k3s)[\s\\]+(server|agent)\b((?:.*\\\n)*.*)", re.MULTILINE)
VARIABLE = re.compile(r"""^(?:Environment=)?["']?K3S_(\w+)=["']?([^"'\n]*).*\n?""", re.MULTILINE)
# Flags and variables that are not called like their keys.
KEYS = {
    "c": "config", "d": "data-dir", "i": "node-ip", "o": "write-kubeconfig", "s": "server", "t": "token",
    "url": "server", "config-file": "config", "kubeconfig-mode": "write-kubeconfig-mode",
    "kubeconfig-group": "write-kubeconfig-group", "kubeconfig-output": "write-kubeconfig",
}  # fmt: skip


def list_files(unit: str, folder: Path = UNITS) -> list[Path]:
    """The unit, its drop-ins, and the files that it takes its environment from, but for ours."""
    own = [path for path in [folder / f"{unit}.service", *folder.glob(f"{unit}.service.d/*.conf")] if path.is_file()]
    named = re.findall(r"^EnvironmentFile=-?(\S+)", "\n".join(path.read_text() for path in own), re.MULTILINE)
    found = filter(Path.is_file, (Path(name.replace("%N", unit)) for name in named))
    return [*own, *(path for path in found if not path.read_text().startswith("# Written by Ansible (slipway."))]


def read_arguments(unit: str, folder: Path = UNITS) -> list[str]:
    """A unit's variables, then its arguments, each as a line of config.yaml."""
    text = "\n".join(path.read_text() for path in list_files(unit, folder))
    pairs = [(name.lower().replace("_", "-"), "", value) for name, value in VARIABLE.findall(text)]
    words = shlex.split(["", *(each[2] for each in COMMAND.findall(text))][-1].replace("\\\n", " "))
    while words:
        key, has_value, value = words.pop(0).lstrip("-").partition("=")
        if not has_value:
            value = words.pop(0) if words and not words[0].startswith("-") else "true"
        # A list gets longer with each argument; anything else is replaced.
        is_list = key.endswith("-arg") or key in ("disable", "tls-san", "node-label", "node-taint")
        pairs.append((key, "+" if is_list else "", value))
    return [f"{KEYS.get(key, key)}{adds}: {value}\n" for key, adds, value in pairs]


def strip_settings(text: str) -> str:
    """One of these files without them."""
    return VARIABLE.sub("", COMMAND.sub(lambda found: f"{found[1]} {found[2]}", text))
