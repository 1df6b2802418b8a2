# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the settings of a machine's power switch are complete, and all of them are used."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._common.values import Problem, problem
from .schema import MANUAL, POOL_POWER

_CONTROLLER = ("address", "user", "password")
# driver -> (what it needs, what it also knows)
KEYS = {
    "wol": ((), ("address", "port", "interface")),
    "redfish": (_CONTROLLER, ("port", "validate_certs", "ca_path", "auth", "system", "firmware")),
    "ipmi": (_CONTROLLER, ("port", "cipher_suite", "firmware")),
    "command": (("on_command", "status_command"), ("off_command", "network_command")),
    "proxmox": ((), ("vmid",)),
    MANUAL: ((), ()),
}


def power_errors(path: str, power: Mapping[str, Any], mac: str | None) -> Iterator[Problem]:
    """`mac` is the machine's own, which a magic packet is made of."""
    driver = power.get("driver")
    if driver not in KEYS:
        return  # the shape is wrong, and that was said
    needed, known = KEYS[driver]
    for key in needed:
        if not power.get(key):
            yield problem(f"{path}.{key}", f"the driver {driver} needs it", "set it")
    if driver == "wol" and not mac:
        yield problem(f"{path}.driver", "a magic packet needs the machine's MAC address", "set the machine's mac")
    for key, value in power.items():
        if key not in ("driver", *needed, *known) and value not in (None, "", POOL_POWER[key].default):
            yield problem(f"{path}.{key}", f"the driver {driver} does not know it", "remove it")
