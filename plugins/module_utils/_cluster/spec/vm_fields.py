# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of proxmox_vm as fields, so that `vm` of a class or a host is checked like the rest."""

from __future__ import annotations

import functools
import re
from collections.abc import Mapping
from typing import Any

from ..._proxmox.vm.options import disk_spec, vm_spec
from .schema import Field

_TYPES = {"path": "str", "raw": "any", "float": "any", "json": "any"}

# What has its own place in the specification, or is none of its business.
ELSEWHERE = {
    **{name: name for name in ("cores", "memory", "cpu", "storage", "disk", "image", "nics", "tags")},
    "name": "the host's name",
    "state": "the verbs: machines run",
    "template": "the verbs: machines run",
    # site would restart all machines of the class at once.
    "allow_restart": "the verb reboot, which takes one machine after the other",
    "vmid": "vmid of the host",
    "vmid_movable": "vmid of the host",
    "node": "node of the host, or nodes",
    "pool": "slipway_proxmox.pool",
    "iso": "image",
    "clone": "image, with a template in slipway_images",
    "tags_exact": "tags",
    "declared": "slipway_hosts",
    "cloud_init.user": "slipway_ssh.user",
    "cloud_init.ssh_keys": "slipway_ssh.public_keys",
    "cloud_init.ipconfig": "slipway_network and ip_offset",
    "cloud_init.ipconfigs": "cidr of nics",
    "cloud_init.dns": "slipway_network.dns",
    "cloud_init.searchdomain": "slipway_domain",
}


@functools.lru_cache(maxsize=1)
def vm_field() -> Field:
    """proxmox_vm's options, with those of its disks."""
    field = field_of({"type": "dict", "options": vm_spec()})
    disk = field_of({"type": "dict", "options": disk_spec()})
    field.options["disks"] = Field("map", values=disk, key_word="disk")
    return field


def example_of(option: Mapping[str, Any]) -> str | None:
    """What the description of an option has as an example."""
    found = re.search(r"such as V\(([^()]+)\)", str(option.get("description")))
    return found[1] if found else None


def field_of(argument: Mapping[str, Any]) -> Field:
    """An entry of an argument specification, that of a module or of a role."""
    kind, inner = argument.get("type", "str"), argument.get("options") or {}
    common: dict[str, Any] = {
        "required": bool(argument.get("required")),
        "secret": bool(argument.get("no_log")),
        "example": example_of(argument),
    }
    if kind == "list":
        held = field_of({"type": argument.get("elements", "raw"), "options": inner})
        return Field("list", elements=held, **common)
    return Field(
        "map" if kind == "dict" and not inner else _TYPES.get(kind, kind),
        choices=tuple(argument.get("choices") or ()),
        options={name: field_of(each) for name, each in inner.items()},
        **common,
    )
