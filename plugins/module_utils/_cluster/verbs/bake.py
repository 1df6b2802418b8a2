# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for baking: which images are due, and the VMs that become them. Pure.

Such a VM is a builder. There is one for each PVE node that makes VMs from the image, since Proxmox VE clones from local
storage on the spot only, and one that the boot server installs where hosts boot the image from the network.
"""

from __future__ import annotations

import hashlib
import itertools
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..._common.values import natural_sort
from ..spec.baking import IMAGE_ROLE, is_baked, profile_of
from ..spec.declared import class_of, classes_and_hosts
from ..spec.mirror import baked_archives
from ..spec.normal import Spec
from ..spec.plan import plan_machines

# In place of a PVE node's name.
NETBOOT = ""
DISK = 12
# Of a class's `vm` only these have a say in how a disk boots; a class's further disks and data are not for all.
FIRMWARE = ("bios", "efi_disk", "machine")


@dataclass
class Baking:
    """baked is what the record will say, but for the templates of builders; kept are the VMIDs of those that stay."""

    baked: dict[str, dict[str, Any]] = field(default_factory=dict)
    wishes: list[dict[str, Any]] = field(default_factory=list)
    kept: list[int] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)


def list_uses(spec: Spec, image: str) -> tuple[dict[str, str], int]:
    """(a class that takes the image, by PVE node or NETBOOT; GiB of the smallest VM that is cloned from it)."""
    places: dict[str, str] = {}
    disks = [DISK]
    for path, each, its_class in classes_and_hosts(spec):
        name = path.partition(".")[2]
        said = {key: each.get(key) or its_class.get(key) for key in ("image", "boot", "disk", "nodes")}
        if said["image"] != image or not its_class:
            continue
        nodes = [each["node"]] if each.get("node") else said["nodes"] or spec["proxmox"]["nodes"]
        for place in [NETBOOT] if said["boot"] == "pxe" else nodes:
            places.setdefault(place, name if each is its_class else class_of(spec, name, each))
        disks += [] if said["boot"] == "pxe" else [said["disk"]]
    return places, min(disks)


def recipe_of(spec: Spec, image: str, version: str) -> str:
    """Stands for all that goes into an image, but for the day's packages."""
    own = spec["images"][image]
    archives = [each["url"].rpartition("/")[2] for each in baked_archives(spec, version)]
    node = {key: spec["node"][key] for key in ("storage", "packages", "sysctls")}
    parts = [version, own["bake"], own["disk"], archives, node, spec["packages"], spec["auto_reboot"]["enabled"]]
    return hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()[:12]


def baking_plan(
    spec: Spec, baked: Mapping[str, Any], version: str, vms: Sequence[Mapping[str, Any]], profiles: Iterable[str]
) -> Baking:
    """baked is from the record, vms are the cluster's, profiles the boot server's. slipway_force bakes all anew."""
    plan, taken = Baking(), {vm["name"] for vm in vms}
    templates = {vm["vmid"] for vm in vms if vm["role"] == IMAGE_ROLE and vm["template"]}
    for image in (name for name in natural_sort(spec["images"]) if is_baked(spec, name)):
        (places, disk), old, own = list_uses(spec, image), baked.get(image) or {}, spec["images"][image]
        if not places:
            plan.lines.append(f"{image}: no class has this image, so it is not baked")
            continue
        recipe = recipe_of(spec, image, version)
        is_current = old.get("recipe") == recipe and not spec["force"]
        has = {node: vmid for node, vmid in old.get("templates", {}).items() if vmid in templates and node in places}
        has_profile = old.get("profile") and profile_of(spec, image) in profiles
        due = [place for place in places if not (is_current and (place in has if place else has_profile))]
        kept = {node: vmid for node, vmid in has.items() if node not in due}
        plan.kept += kept.values()
        plan.baked[image] = {"version": version, "recipe": recipe, "templates": kept, "profile": NETBOOT in places}
        names = (f"{spec['cluster']}-baked-{image}-{number}" for number in itertools.count(1))
        for place, name in zip(due, (name for name in names if name not in taken)):
            host = {"image": own["bake"], "boot": "image" if place else "pxe", "node": place or None}
            host["disk"] = own["disk"] or (disk if place else DISK)
            plan.wishes.append({"name": name, "class": places[place], "host": host, "bakes": image})
        where = ", ".join(place or "the boot server" for place in due)
        plan.lines.append(f"{image}: {version} on {own['bake']}" + (f", for {where}" if due else " is baked already"))
    return plan


def builder_spec(spec: Spec) -> Spec:
    """The specification with classes whose VMs get nothing that is theirs alone."""
    plain = {"nics": [], "tags": [], "claim": {}, "install_system": {}, "install_disk": {}, "join": "ssh"}
    classes = {
        name: {**each, **plain, "vm": {key: value for key, value in (each["vm"] or {}).items() if key in FIRMWARE}}
        for name, each in spec["classes"].items()
    }
    return {**spec, "classes": classes}


def plan_builders(spec: Spec, wishes: Sequence[Mapping[str, Any]], existing: Sequence, **facts: Any) -> list[dict]:
    """Hosts as plan_machines makes them, each with `bakes`, its image. They take addresses that no host will need.

    To the run they are spares; their tag keeps all other runs from taking them for that.
    """
    images = {wish["name"]: wish["bakes"] for wish in wishes}
    hosts = plan_machines(builder_spec(spec), existing, extra=wishes, **facts)
    return [
        {
            **host,
            "bakes": images[host["name"]],
            "rke2_config": {},
            "tags": [f"role.{IMAGE_ROLE}" if tag == "role.spare" else tag for tag in host["tags"]],
        }
        for host in hosts
        if host["name"] in images
    ]
