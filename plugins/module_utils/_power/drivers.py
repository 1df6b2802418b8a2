# SPDX-License-Identifier: GPL-3.0-or-later
"""From module options to the right kind of switch; what is wrong with them is said at once."""

from __future__ import annotations

import re
import typing as t

from .._cluster.spec.check_power import power_errors
from .._cluster.spec.schema import MANUAL, POOL_POWER
from .._common.errors import Refused, missing_libraries
from .._common.options import option
from . import redfish
from .engine import OFF, ON, Switch, Wish
from .programs import Commands, Ipmi
from .proxmox import ProxmoxVm, find_host_vm, find_pool_vm
from .wol import WakeOnLan

if t.TYPE_CHECKING:
    from .._proxmox.api.client import Client

PROXMOX = "proxmox"


def power_spec() -> dict[str, dict[str, t.Any]]:
    """The suboptions of `power`: the keys of slipway_pool.NAME.power. People are no driver here."""
    found = {}
    for name, field in POOL_POWER.items():
        words = f"{field.help} If not set: {field.default_text}." if field.default_text else field.help
        if name == "driver":
            words = words.partition(f" `{MANUAL}`")[0]
        row = found[name] = option(re.sub("`([^`]+)`", r"V(\1)", words), "path" if name == "ca_path" else field.type)
        if field.required:
            row["required"] = True
        if field.choices:
            row["choices"] = [choice for choice in field.choices if choice != MANUAL]
        if field.default is not None:
            row["default"] = field.default
        if field.secret:
            row["no_log"] = True
    return found


def check_options(options: t.Mapping[str, t.Any]) -> None:
    power = options["power"]
    problems = [f"{each['path']}: {each['problem']}" for each in power_errors("power", power, options["mac"])]
    if power["driver"] == PROXMOX and not options["cluster"] and not power["vmid"]:
        problems.append("cluster: the driver proxmox needs it, since only machines of that cluster are touched")
    if power["vmid"] and not options["mac"]:
        problems.append("mac: power.vmid needs it, since only a VM with that address is touched")
    if options["boot"] and options["state"] == OFF:
        problems.append("boot: only a start boots, so it does not go with state off")
    if power["driver"] == "wol":
        if options["state"] != ON:
            problems.append(f"state: a magic packet can only wake a machine, {options['state']} needs another driver")
        if options["wait"] and not options["address"]:
            problems.append("address: needed to see whether the machine woke up; or set wait to false")
    if problems:
        raise Refused("; ".join(problems), action=f"use the power settings of {options['name']}")


def switch_from(
    options: t.Mapping[str, t.Any], wish: Wish, client: Client | None, check: bool, warn: t.Callable[[str], None]
) -> Switch:
    """`client` is there when the driver is proxmox."""
    check_options(options)
    power = options["power"]
    driver = power["driver"]
    if client is not None:
        if power["vmid"]:
            return ProxmoxVm(client, find_pool_vm(client, power["vmid"], options["mac"]), wish)
        return ProxmoxVm(client, find_host_vm(client, options["cluster"], wish.name, check), wish)
    if driver == "wol":
        return WakeOnLan(power, options["mac"], options["address"], options["port"])
    if driver == "ipmi":
        return Ipmi(power)
    if driver == "command":
        return Commands(power, wish.name, wish.timeout)
    if redfish.IMPORT_ERROR:
        raise missing_libraries("requests")
    return redfish.Redfish(power, warn)
