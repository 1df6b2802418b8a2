# SPDX-License-Identifier: GPL-3.0-or-later
"""Baked images and agents that join by themselves, as the specification and the cluster's record tell of them.

The record has, under BAKED and by image: version, recipe (a digest of what went in), templates (VMID by PVE node) and
profile (whether the boot server has it).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..._common.values import Problem, problem
from .declared import classes_and_hosts
from .normal import Spec

BAKED = "baked"
# The role in the tags of a VM that is baked, and of the template that it becomes.
IMAGE_ROLE = "image"
# It goes into the names of VMs.
NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,18}[a-z0-9])?")


def is_baked(spec: Spec, image: str | None) -> bool:
    return bool((spec["images"].get(image) or {}).get("bake"))


def profile_of(spec: Spec, image: str) -> str:
    """The boot server's name for an image; those that clusters have baked are kept apart."""
    return f"{spec['cluster']}.{image}" if is_baked(spec, image) else image


def with_templates(spec: Spec, baked: Mapping[str, Any]) -> dict[str, Any]:
    """The entries of slipway_images that were baked, each with its templates as if they had been declared."""
    return {
        name: {**spec["images"][name], "template": {node: str(vmid) for node, vmid in each["templates"].items()}}
        for name, each in baked.items()
        if is_baked(spec, name)
    }


def usable_profiles(spec: Spec, profiles: list[str], baked: Mapping[str, Any]) -> list[str]:
    """The boot server's profiles without those that an earlier cluster of this name has baked."""
    unknown = [name for name in spec["images"] if is_baked(spec, name) and not baked.get(name, {}).get("profile")]
    return [each for each in profiles if each not in [profile_of(spec, name) for name in unknown]]


def baking_errors(spec: Spec) -> Iterator[Problem]:
    for name, image in spec["images"].items():
        path = f"slipway_images.{name}"
        if image["bake"] and not NAME.fullmatch(name):
            yield problem(path, "its name is part of those of VMs", "take up to 20 small letters, digits and hyphens")
        if is_baked(spec, image["bake"]):
            yield problem(f"{path}.bake", f"{image['bake']} is baked itself", "name a plain image, such as debian13")
        if image["disk"] and not image["bake"]:
            yield problem(f"{path}.disk", "only a baked image has a size of its own", "set disk of the class instead")
    for path, each, its_class in classes_and_hosts(spec):
        image, role, is_class = each["image"], its_class.get("role"), each is its_class
        if is_baked(spec, image) and role == "loadbalancer":
            yield problem(f"{path}.image", f"{image} is baked for nodes", f"take {spec['images'][image]['bake']}")
        if its_class.get("join") == "boot" and image and not is_baked(spec, image):
            fix = f"declare slipway_images: {{node: {{bake: {image}}}}}, and take image: node"
            yield problem(f"{path}.image", "join: boot needs a baked image, since nobody logs in to install", fix)
        if its_class.get("install") == "each_boot" and each["boot"] == "image":
            yield problem(f"{path}.boot", "install: each_boot needs the boot server", "set boot: pxe")
        if is_class:
            yield from _class_errors(path, each)


def _class_errors(path: str, each: Mapping[str, Any]) -> Iterator[Problem]:
    if each["install"] == "each_boot" and each["role"] != "agent":
        why = "etcd's data would be gone at each boot" if each["role"] == "server" else "only agents can do that"
        yield problem(f"{path}.install", why, "remove it")
    elif each["install"] == "each_boot" and each["join"] != "boot":
        yield problem(f"{path}.join", "no controller is there when such a machine boots", "set join: boot")
    if each["join"] == "boot" and each["role"] != "agent":
        yield problem(f"{path}.join", "only agents join by themselves", "remove it")
