# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. How a machine of the cluster is, whatever its job (Python >= 3.8, standard library only)."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path

from . import certificates, host, updates, vip

BALANCER = ("haproxy", "keepalived")
HAPROXY = "/etc/haproxy/haproxy.cfg"
BACKEND = re.compile(r"^\s*server\s+(\S+)\s+(\S+):\d+\s", re.MULTILINE)


def backends(text: str) -> list[dict[str, str]]:
    """The servers that haproxy was told, each once although it stands in two back ends; applications have others."""
    own = re.split(r"\nfrontend published-|\n# Your own\n", text)[0]
    return [{"name": name, "address": address} for name, address in dict(BACKEND.findall(own)).items()]


def look(run: host.RunCommand, data_dir: str | None, address: str, names: Iterable[str]) -> dict:
    """What host_status_info returns."""
    described = host.describe(run, data_dir)
    data_dir = described["data_dir"]
    return {
        "rke2": {key: described[key] for key in ("version", "complete", "config", "etcd_data")},
        "services": {**described["services"], **host.show_units(run, BALANCER)},
        "reboot": updates.reboot_wanted(run),
        "certificates": certificates.on_disk(data_dir),
        "lacking_names": certificates.lacking(data_dir, names),
        "holds_vip": bool(address) and vip.interface_of(vip.links(run), host.plain_name(address)) != "",
        "backends": backends(host.read(Path(HAPROXY))),
    }
