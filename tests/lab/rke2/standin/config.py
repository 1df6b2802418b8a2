# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading RKE2's configuration: config.yaml, config.yaml.d/*.yaml, then the command line."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml

from . import keys
from .shell import NAME

CONFIG_FILE = Path(f"/etc/rancher/{NAME}/config.yaml")
SHORT_NAMES = {"c": "config", "d": "data-dir", "t": "token", "s": "server", "o": "write-kubeconfig", "i": "node-ip"}
# The real program takes these from its unit's environment files.
ENVIRONMENT = {
    f"{NAME.upper()}_TOKEN": "token",
    f"{NAME.upper()}_TOKEN_FILE": "token-file",
    f"{NAME.upper()}_URL": "server",
    f"{NAME.upper()}_AGENT_TOKEN": "agent-token",
    f"{NAME.upper()}_AGENT_TOKEN_FILE": "agent-token-file",
    f"{NAME.upper()}_NODE_NAME": "node-name",
    f"{NAME.upper()}_DATA_DIR": "data-dir",
    f"{NAME.upper()}_KUBECONFIG_MODE": "write-kubeconfig-mode",
    f"{NAME.upper()}_DEBUG": "debug",
}
DEFAULTS: dict[str, Any] = {
    "data-dir": f"/var/lib/rancher/{NAME}",
    "write-kubeconfig": f"/etc/rancher/{NAME}/{NAME}.yaml",
    "write-kubeconfig-mode": "0600",
    "cluster-cidr": ["10.42.0.0/16"],
    "service-cidr": ["10.43.0.0/16"],
    "cluster-domain": "cluster.local",
    "cni": ["canal"],
    "etcd-snapshot-name": "etcd-snapshot",
    "etcd-snapshot-schedule-cron": "0 */12 * * *",
    "etcd-snapshot-retention": "5",
}


class ConfigError(Exception):
    pass


def as_list(value: Any) -> list[str]:
    if value is None:
        return []
    return [scalar(v) for v in value] if isinstance(value, (list, tuple)) else [scalar(value)]


def scalar(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)


def merge(documents: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Later documents replace a key; `key+` appends to what is there."""
    merged: dict[str, Any] = {}
    for document in documents:
        for key, value in document.items():
            if key.endswith("+"):
                name = key[:-1]
                merged[name] = as_list(merged.get(name)) + as_list(value)
            else:
                merged[key] = value
    return merged


def parse_argv(argv: Iterable[str]) -> dict[str, Any]:
    """--key=value, --key value, --flag; repeated keys make a list."""
    out: dict[str, Any] = {}
    words = list(argv)
    while words:
        word = words.pop(0)
        if not word.startswith("-"):
            raise ConfigError(f"unexpected argument {word!r}")
        key, equals, value = word.lstrip("-").partition("=")
        key = SHORT_NAMES.get(key, key)
        if key not in keys.SERVER_ONLY | keys.BOTH:
            raise ConfigError(f"flag provided but not defined: -{key}")  # unlike in a file, fatal on the command line
        if not equals:
            value = "true" if key in keys.BOOLS or not words else words.pop(0)
        if key in keys.LISTS and key in out:
            out[key] = as_list(out[key]) + [value]
        else:
            out[key] = value
    return out


def select(merged: Mapping[str, Any], role: str) -> tuple[dict[str, Any], list[str]]:
    """What of a file the role understands, and the warnings for the rest: an unknown key never stops RKE2."""
    known = keys.known(role)
    kept: dict[str, Any] = {}
    warnings = []
    for key, value in merged.items():
        if key not in known:
            warnings.append(f"Unknown flag --{key} found in config.yaml, skipping")
        elif key in keys.LISTS:
            kept[key] = as_list(value)
        elif key in keys.BOOLS:
            kept[key] = scalar(value).lower() in ("true", "1", "t", "yes")
        else:
            kept[key] = scalar(as_list(value)[-1]) if as_list(value) else ""
    return kept, warnings


def read_files(path: Path) -> list[Mapping[str, Any]]:
    documents: list[Mapping[str, Any]] = []
    drop_ins = sorted(path.with_name(path.name + ".d").glob("*.yaml"))
    for file in [path, *drop_ins]:
        if not file.exists():
            continue
        try:
            data = yaml.safe_load(file.read_text())
        except yaml.YAMLError as error:
            raise ConfigError(f"failed to parse {file}: {error}") from error
        if data is None:
            continue
        if not isinstance(data, dict):
            raise ConfigError(f"failed to parse {file}: a mapping is wanted")
        documents.append(data)
    return documents


def load(role: str, argv: Iterable[str], environ: Mapping[str, str]) -> tuple[dict[str, Any], list[str]]:
    command_line = parse_argv(argv)
    path = Path(str(command_line.get("config") or environ.get(f"{NAME.upper()}_CONFIG_FILE") or CONFIG_FILE))
    config, warnings = select(merge(read_files(path)), role)
    from_environment = {key: environ[name] for name, key in ENVIRONMENT.items() if environ.get(name)}
    given, _ = select({**from_environment, **command_line}, role)
    # The files' keys become arguments before the real ones, so lists get longer (pkg/configfilearg/parser.go).
    given |= {key: config[key] + given[key] for key in given if isinstance(config.get(key), list)}
    merged = {**DEFAULTS, **config, **given}
    for key in ("token", "agent-token"):
        # A secret is better kept in its own file: config.yaml can then be shown.
        file = merged.get(f"{key}-file")
        if not merged.get(key) and file:
            try:
                merged[key] = Path(file).read_text().strip()
            except OSError as error:
                raise ConfigError(f"failed to read {key}-file: {error}") from error
    return merged, warnings
