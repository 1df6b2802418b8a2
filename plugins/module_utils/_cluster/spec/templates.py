# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates as images: which one a new machine is cloned from, and what keeps it from that."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .declared import pick_for

# A clone has its system's disk where its template has it: at the first of these.
SLOTS = ("scsi0", "virtio0", "sata0", "ide0")


def find_templates(wanted: Any, node: str | None, nodes: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """The VMs of a VMID or a name that suit a PVE node best: templates before other VMs, its own before others'."""
    vms = [vm for each in nodes.values() for vm in each.get("templates") or ()]
    found = [vm for vm in vms if str(vm["vmid"]) == wanted] or [vm for vm in vms if wanted and vm["name"] == wanted]
    found = [vm for vm in found if vm["template"]] or found
    return [vm for vm in found if vm["node"] == node] or found


def find_slot(vm: Mapping[str, Any]) -> str | None:
    drives = (vm.get("config") or {}).get("disks") or {}
    return next((slot for slot in SLOTS if slot in drives and drives[slot]["options"].get("media") != "cdrom"), None)


def plan_clone(
    image: Mapping[str, Any], node: str | None, existing: Mapping, nodes: Mapping[str, Any]
) -> dict[str, Any] | None:
    """The source of a machine and the place of its disk. One that exists tells that itself, and needs no template."""
    template = image["template"]
    vm = existing or next(iter(find_templates(pick_for(node, template), node, nodes)), {})
    return (
        {"source": None if existing else vm.get("vmid"), "slot": find_slot(vm) or SLOTS[0]}
        if template or image["bake"]
        else None
    )


def find_lacks(wanted: str, machine: Mapping[str, Any], nodes: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """(words with a place for the PVE node, way out) for what is wrong with a new machine's template."""
    found = find_templates(wanted, machine["node"], nodes)
    if not found:
        fix = "put it into the pool of slipway_proxmox, and see that its own PVE node is online"
        yield f"there is no template {wanted} for {{}}, or the token may not see it", fix
        return
    vm, vmid, home = found[0], found[0]["vmid"], nodes[found[0]["node"]]
    if not vm["template"]:
        yield f"VM {vmid} is no template", f"name one, or make it one: qm template {vmid}"
    elif len(found) > 1:
        vmids = ", ".join(str(each["vmid"]) for each in found)
        yield f"several templates are called {wanted}, and none is the one of {{}}: {vmids}", "name it by its VMID"
    elif not find_slot(vm):
        yield f"template {vmid} has no disk at {', '.join(SLOTS)}", "attach the disk of its system at one of them"
    elif vm["node"] != machine["node"]:
        # Proxmox VE clones to another node only from shared storage to shared storage.
        used = [disk["storage"] for disk in vm["config"]["disks"].values() if ":" in disk["volume"]]
        shared = [name for name, storage in home["storages"].items() if storage["shared"]]
        for name in [each for each in (*used, machine["storage"]) if each and each not in shared][:1]:
            words = f"template {vmid} of {vm['node']} can't be copied to {{}}: storage {name} is not shared"
            yield f"{words}, or the token may not see it", "use shared storage, or have a template on each PVE node"
    for bridge in sorted({card["bridge"] for card in vm["config"]["nics"] if card["bridge"]} - set(home["bridges"])):
        words = f"template {vmid} has a card on bridge {bridge}, which the token may not use"
        yield words, "take the card out of the template, or give the token SDN.Use on the bridge"
