# SPDX-License-Identifier: GPL-3.0-or-later
"""The installer's plan and the data of the first boot, from one description of a machine: pure rendering."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from .._common.nocloud import combine, nocloud
from . import combustion

_WORDS = ("name", "domain", "address", "gateway", "user", "locale", "keyboard", "time_zone", "password_hash")


def answers(
    machine: Mapping[str, Any], profile: Mapping[str, Any], files_url: str, home: str, join: str = ""
) -> dict[str, str]:
    """The installer's plan, and the files of the first boot.

    `machine`: the options of the module pxe_entry. `profile`: as the role pxe_server has written it. `home`: the URL
    that the new system calls back. `join`: the script by which it joins. A ValueError says why this machine can't be
    installed with this profile.
    """
    for key in _WORDS:
        # Combustion's script has some of them without quotes.
        value = str(machine[key] or "")
        if " " in value or not value.isprintable():
            raise ValueError(f"{key} must be one word, not {machine[key]!r}")
    if profile.get("answers") != "combustion":
        first_boot = _cloud_init(machine, home, join)
    elif machine["user_data"]:
        raise ValueError(
            f"user_data is for images with cloud-init, and {machine['profile']} has answers for combustion"
        )
    else:
        first_boot = {"script": combustion.script(machine, home)}
    return {"plan": _plan(machine, profile, files_url), **first_boot}


def _plan(machine: Mapping[str, Any], profile: Mapping[str, Any], files_url: str) -> str:
    """The image, and the disk that it goes to."""
    system = (machine["system_size"] or 0) * 1024
    if 0 < system << 20 < profile["raw_size"]:
        raise ValueError(
            f"{machine['profile']} needs {-(-profile['raw_size'] >> 30)} GiB, and system_size is"
            f" {machine['system_size']}: raise it (install_system.size)"
        )
    plan = {
        "wipe": "yes" if machine["wipe"] else "no",
        "raw_size": profile["raw_size"],
        "system_mib": system,
        **{f"disk_{key}": value for key, value in machine["disk"].items() if value is not None},
        "image": f"{files_url}/{profile['image']}",
        "sha256": profile["sha256"],
        "size": profile["size"],
    }
    for key, value in plan.items():
        if not str(value).isprintable():
            raise ValueError(f"{key} must be one line")
    return "".join(f"{key}={value}\n" for key, value in plan.items())


def _cloud_init(machine: Mapping[str, Any], home: str, join: str) -> dict[str, str]:
    """The same first boot as that of a VM on Proxmox VE. Language, clock, password and the call-back with the new SSH
    host keys are vendor-data, which the user's own data may override."""
    address, password = machine["address"], machine["password_hash"]
    vendor = {
        "locale": machine["locale"],
        "timezone": machine["time_zone"],
        "keyboard": {"layout": machine["keyboard"]} if machine["keyboard"] else None,
        "phone_home": {
            "url": home,
            "post": ["pub_key_ed25519", "pub_key_ecdsa", "pub_key_rsa", "hostname"],
            "tries": 20,
        },
        "chpasswd": {"expire": False, "list": [f"{machine['user']}:{password}"]} if password else None,
    }
    config = "#cloud-config\n" + json.dumps({key: value for key, value in vendor.items() if value}, indent=1) + "\n"
    return nocloud(
        machine["name"],
        machine["domain"],
        machine["user"],
        machine["ssh_keys"],
        [{"mac": machine["mac"], "ip": address or "dhcp", "gw": machine["gateway"] if address else None}],
        machine["dns"],
        machine["user_data"],
        combine(config, join),
    )
