# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The texts of a node's configuration. Pure (Python >= 3.8, standard library only).

config.yaml, registries.yaml and the service's environment are read at a start, so a change of them asks for a restart.
What is read at registration only lies in a file of its own, which may be rewritten at any time.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from .._common.distribution import Distribution
from .._common.formats import url_host
from . import host

# These are in the distribution's folder.
CONFIG = "config.yaml"
REGISTRATION = "config.yaml.d/50-slipway.yaml"
# The files that the configuration names and this collection has brought, one a line.
BROUGHT = "slipway-files"
# Ours, whatever the user's configuration says of them.
MANAGED = re.compile(r"(agent-)?token(-file)?|node-(ip|label|name|taint)|server")
SECRET = ("datastore-endpoint", "etcd-s3-access-key", "etcd-s3-secret-key", "etcd-s3-session-token", "vpn-auth")
# The kubelet may not give itself such labels; they are set through the API.
RESERVED_LABEL = re.compile(r"([^/]*\.)?(kubernetes|k8s)\.io/")
# What no reader of YAML takes for anything but a text, without quotes.
WORD = re.compile(
    r"(?!(?:true|false|yes|no|on|off|null|y|n)$)[a-z/](?:[\w./=+,%-]|:(?=[\w/]))*", re.ASCII | re.IGNORECASE
)


def scalar(value: Any) -> str:
    """YAML's flow style takes what JSON writes."""
    if isinstance(value, str) and WORD.fullmatch(value):
        return value
    return json.dumps(value, ensure_ascii=False, sort_keys=True)


def to_yaml(values: Mapping[str, Any], indent: str = "") -> str:
    """A mapping as people write it. Machines have no YAML library for sure."""
    text = ""
    for key, value in sorted(values.items()):
        text += f"{indent}{scalar(key)}:"
        if value and isinstance(value, Mapping):
            text += "\n" + to_yaml(value, indent + "  ")
        elif value and isinstance(value, list):
            text += "".join(f"\n{indent}- {scalar(item)}" for item in value) + "\n"
        else:
            text += f" {scalar(value)}\n"
    return text


def listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value] if value else []


def server_names(options: Mapping[str, Any]) -> list[str]:
    """What the servers' certificate is for, besides their own names and addresses."""
    names = [*listed(options["config"].get("tls-san")), *options["tls_sans"], options["endpoint"]]
    return [name for name in dict.fromkeys(names) if name]


def settings(options: Mapping[str, Any]) -> dict[str, Any]:
    """config.yaml as a mapping. It holds no token."""
    found = {key: value for key, value in options["config"].items() if not MANAGED.fullmatch(key)}
    distribution = options["distribution"]
    found["node-name"] = options["node_name"]
    found["token-file"] = f"{distribution.config_dir}/{options['type']}-token"
    if options["node_ip"]:
        found["node-ip"] = options["node_ip"]
    if options["type"] == "server":
        found["agent-token-file"] = f"{distribution.config_dir}/agent-token"
        found.update(distribution.server_config)
        if server_names(options):
            found["tls-san"] = server_names(options)
    return found


def first_line(options: Mapping[str, Any]) -> str:
    return f"{host.MARK.decode()}{options['distribution'].name}_{options['type']}).\n"


def texts(options: Mapping[str, Any]) -> dict[str, str]:
    """What is read at a start, by path; empty where nothing is declared."""
    distribution, mark = options["distribution"], first_line(options)
    # So that a change of the files that the configuration names is one of the configuration.
    files = f"# Files: {host.digest(json.dumps(options['files'], sort_keys=True))}\n" if options["files"] else ""
    variables = "".join(f"{name}={value}\n" for name, value in options["environment"].items())
    return {
        f"{distribution.config_dir}/{CONFIG}": mark + files + to_yaml(settings(options)),
        f"{distribution.config_dir}/registries.yaml": mark + to_yaml(options["registries"])
        if options["registries"]
        else "",
        distribution.environment.format(distribution.units[options["type"]]): mark + variables if variables else "",
    }


def checksum(found: Mapping[str, str]) -> str:
    """The one that host.configuration tells of a machine that has these texts."""
    return host.digest("".join(found.values()))


def with_names(text: str, names: list[str]) -> str:
    """config.yaml with other names for the certificate, and the rest as it is."""
    new = to_yaml({"tls-san": names})
    old = re.search(r"""^["']?tls-san["']?\s*:.*(?:\n[ \t\]-].*)*\n?""", text, re.MULTILINE)
    if old:
        return text[: old.start()] + new + text[old.end() :]
    # Where it stands in a file that is written anew: keys are in the order of the alphabet.
    later = (key.start() for key in re.finditer(r"^[a-z][a-z0-9-]*(?=:)", text, re.MULTILINE) if key[0] > "tls-san")
    place = next(later, len(text))
    return text[:place] + new + text[place:]


def register_url(address: str, distribution: Distribution) -> str:
    """Where a node registers; empty without an address."""
    return f"https://{url_host(address)}:{distribution.register_port}" if address else ""


def registration(
    config: Mapping[str, Any], labels: Mapping[str, Any], taints: Iterable[str], url: str
) -> dict[str, Any]:
    """What RKE2 reads when a node registers, and what may be rewritten without a restart."""
    own = [f"{key}={value}" for key, value in labels.items() if not RESERVED_LABEL.match(key)]
    found = {
        "node-label": [*listed(config.get("node-label")), *own],
        "node-taint": list(dict.fromkeys([*listed(config.get("node-taint")), *taints])),
        "server": url,
    }
    return {key: value for key, value in found.items() if value}
