# SPDX-License-Identifier: GPL-3.0-or-later
"""Images of operating systems: what the specification says of one, and what has to be downloaded for a plan."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..._common import os_images as presets
from ..._common.values import grouped, natural_sort, plain
from .normal import Spec, normalise

# One of them tells where an image comes from.
SOURCES = ("preset", "url", "volume", "template", "bake")


def image_of(spec: Mapping[str, Any], name: str) -> dict[str, Any]:
    """All about one image, from slipway_images and its preset.

    volume is None for an image that is downloaded: only who downloads it knows its name, which tells the checksum.
    """
    entry = {key: value for key, value in (spec["images"].get(name) or {}).items() if value is not None}
    preset = presets.PRESETS.get(entry.get("preset", ""))
    # A volume that was put there by hand under a preset's name is the same system.
    base = entry.get("bake")
    known = preset or presets.PRESETS.get((spec["images"].get(base) or {}).get("preset") or base or name)
    mirror = entry.get("mirror") or spec.get("mirror")
    if mirror:
        entry |= {key: presets.mirrored(mirror, entry[key]) for key in ("url", "checksum_url") if entry.get(key)}
    download, template = bool(preset or entry.get("url")), entry.get("template")
    storage = entry.get("storage") or spec["proxmox"]["image_storage"]
    proxy = spec.get("proxy") or {}
    return {
        "name": name,
        "preset": preset.name if preset else None,
        "mirror": mirror,
        "url": entry.get("url"),
        "checksum": entry.get("checksum"),
        "checksum_url": entry.get("checksum_url"),
        "format": entry.get("format"),
        "storage": storage,
        "volume": entry.get("volume")
        or (None if download or template or entry.get("bake") else f"{storage}:import/{name}.qcow2"),
        "template": template,
        "bake": base,
        "download": download,
        "user_data": entry.get("user_data")
        or (
            presets.first_boot(preset, plain(spec.get("packages") or {}), proxy.get("packages") or proxy.get("url"))
            if preset
            else None
        ),
        "notes": list(preset.notes) if preset else [],
        "cpu": known.cpu if known else None,
    }


def least_cpu(machine: Mapping[str, Any], spec: Mapping[str, Any]) -> str | None:
    """The CPU type that a machine's system needs, where that is more than new VMs get."""
    return image_of(spec, machine["image"])["cpu"] if machine.get("image") else None


def volumes_on(facts: Mapping[str, Any], node: str) -> list[str] | None:
    """Volumes of a PVE node, from the answer of proxmox_cluster_info; None when that doesn't tell."""
    volumes = facts.get("volumes")
    if volumes is None:
        return None
    return natural_sort(each["volid"] for each in volumes if each["node"] == node)


def with_presets(spec: Spec, proxmox: Mapping[str, Any], machines: Iterable[Mapping[str, Any]]) -> Spec:
    """The specification, with the preset of its name for each image that nobody described and that isn't there.

    proxmox is the answer of proxmox_cluster_info, machines a plan: what exists already needs no image.
    """
    normal, known = normalise(spec), plain(proxmox or {})
    found = {}
    for machine in map(plain, machines):
        name = machine["image"]
        if machine["exists"] or name in found or name not in presets.PRESETS:
            continue
        said = normal["images"].get(name) or {}
        volumes = volumes_on(known, machine["node"])
        if volumes is None or any(said.get(source) for source in SOURCES):
            continue
        if image_of(normal, name)["volume"] not in volumes:
            found[name] = {**said, "preset": name}
    return {**normal, "images": {**normal["images"], **found}} if found else normal


def image_downloads(machines: Iterable[Mapping[str, Any]], spec: Mapping) -> list[dict[str, Any]]:
    """What new machines need that isn't there by the user's own hand: options of proxmox_image, one image each."""
    normal = normalise(spec)
    new = [machine for machine in map(plain, machines) if not machine["exists"]]
    nodes = grouped((each["image"], each["node"]) for each in new if each["image"] and each["node"])
    found = []
    for name in natural_sort(nodes):
        image = image_of(normal, name)
        if image["download"]:
            keys = ("preset", "mirror") if image["preset"] else ("url", "checksum", "checksum_url", "format")
            source = {key: image[key] for key in keys if image[key]}
            found.append({"name": name, "storage": image["storage"], "nodes": natural_sort(set(nodes[name])), **source})
    return found


def with_image_volumes(machines: Iterable[Mapping[str, Any]], volumes: Mapping[str, str]) -> list[dict[str, Any]]:
    """The same machines with the volumes that their images became: volume by name of the image."""
    found = map(plain, machines)
    return [{**machine, "image_volume": volumes.get(machine["image"]) or machine["image_volume"]} for machine in found]
