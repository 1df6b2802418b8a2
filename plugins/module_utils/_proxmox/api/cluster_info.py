# SPDX-License-Identifier: GPL-3.0-or-later
"""What preflight wants to know about a Proxmox cluster, with calls that the least privileged token may make."""

from __future__ import annotations

import itertools
import typing as t

from ..._common.errors import doing
from ..._common.tags import OURS, parse_tags
from ..vm.vmids import taken_from, taken_of
from .errors import GatewayError, NotFound, PermissionDenied, Unanswered
from .privileges import ROOT, Needs, missing_privileges, parse_version
from .resources import is_vm, read_resources
from .snapshot import config_view

if t.TYPE_CHECKING:
    from .client import Client


# Proxmox VE's own CPU types, and what each asks of the processor beyond the one before it.
CPU_TYPES = {
    "x86-64-v2": "cx16 lahf_lm popcnt pni sse4_1 sse4_2 ssse3",
    "x86-64-v2-AES": "aes",
    "x86-64-v3": "abm avx avx2 bmi1 bmi2 f16c fma movbe xsave",
    "x86-64-v4": "avx512bw avx512cd avx512dq avx512f avx512vl",
}


def gather(client: Client, options: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """What proxmox_cluster_info returns."""
    with doing("read the version of Proxmox VE"):
        version = client.get("/version")
    with doing("list the resources of the Proxmox cluster"):
        resources = read_resources(client, lambda entry: "vmid" in entry)
    with doing("list the pools"):
        pools = sorted(pool["poolid"] for pool in client.get("/pools"))
    nodes: dict[str, dict[str, t.Any]] = {}
    for entry in resources:
        if entry.get("type") == "node":
            # Cores and memory are shown only with Sys.Audit on the node.
            sizes = {"cores": entry.get("maxcpu"), "memory": entry.get("maxmem"), "memory_used": entry.get("mem")}
            shown = {name: value for name, value in sizes.items() if value}
            nodes[entry["node"]] = {"online": entry["status"] == "online", "storages": {}, "bridges": [], **shown}
    for entry in resources:
        if "vmid" in entry and entry.get("node") in nodes and not entry.get("template"):
            # A cluster's machines are off for a while only.
            off = entry.get("status") == "stopped" and OURS not in parse_tags(entry.get("tags"))
            node, key = nodes[entry["node"]], "memory_off" if off else "memory_guests"
            node[key] = node.get(key, 0) + int(entry.get("maxmem") or 0)
    online = sorted(name for name, node in nodes.items() if node["online"])
    for name, found in zip(online, client.map(lambda node: _node(client, node, "cores" in nodes[node]), online)):
        nodes[name].update(found)
    wanted = [
        (name, storage)
        for name in online
        for storage, facts in nodes[name]["storages"].items()
        if "import" in facts["content"] and facts["active"]
    ]
    for entry in filter(is_vm, resources):
        if entry["node"] in online and {str(entry["vmid"]), entry.get("name")} & set(options["templates"]):
            nodes[entry["node"]].setdefault("templates", []).extend(_read_template(client, entry))
    listed = client.map(lambda each: _content(client, *each), wanted)
    visible = {int(entry["vmid"]) for entry in resources if "vmid" in entry}
    hidden = taken_of(client, [vmid for vmid in options["vmids"] if vmid not in visible])
    if options["vmid_range"]:
        hidden |= taken_from(client, options["vmid_range"]["start"], options["vmid_range"]["count"], visible | hidden)
    result = {
        "changed": False,
        "version": version["version"],
        "release": version.get("release"),
        "nodes": nodes,
        "pools": pools,
        "volumes": sorted((one for volumes in listed for one in volumes), key=lambda one: (one["volid"], one["node"])),
        "used_vmids": sorted(visible | hidden),
        "hidden_vmids": sorted(hidden),
    }
    if options["needs"]:
        with doing("read the permissions of the user"):
            permissions = client.get("/access/permissions")
        needs, root = Needs.from_options(options["needs"]), client.connection.identity == ROOT
        result["missing_privileges"] = missing_privileges(
            permissions, needs, parse_version(version["version"]), root=root
        )
    return result


def cpu_types(info: t.Mapping[str, t.Any]) -> list[str] | None:
    """Which of CPU_TYPES a node's processors have; None where the node doesn't tell, or emulates them."""
    flags = set(str(info.get("flags") or "").split())
    if not flags or str(info.get("hvm")) != "1":
        return None
    return list(itertools.takewhile(lambda name: flags.issuperset(CPU_TYPES[name].split()), CPU_TYPES))


def _node(client: Client, node: str, audit: bool) -> dict[str, t.Any]:
    """A node that died since the list was made is reported as offline. audit: whether its status is shown."""
    try:
        status: t.Any = {}
        if audit:
            with doing(f"read the status of node {node}"):
                status = client.get(f"/nodes/{node}/status")
        with doing(f"list the storages of node {node}"):
            storages = client.get(f"/nodes/{node}/storage")
        with doing(f"list the bridges of node {node}"):
            networks = client.get(f"/nodes/{node}/network", {"type": "any_bridge"})
    except (GatewayError, Unanswered):
        return {"online": False}
    return {
        "storages": {
            entry["storage"]: {
                "content": sorted(str(entry.get("content", "")).split(",")),
                "type": entry.get("type"),
                "shared": bool(entry.get("shared")),
                "active": bool(entry.get("active", 1)) and bool(entry.get("enabled", 1)),
                "avail": entry.get("avail"),
                "total": entry.get("total"),
            }
            for entry in sorted(storages, key=lambda entry: entry["storage"])
        },
        "bridges": sorted(entry["iface"] for entry in networks),
        "cpu_types": cpu_types(status.get("cpuinfo") or {}),
    }


def _read_template(client: Client, entry: t.Mapping[str, t.Any]) -> list[dict[str, t.Any]]:
    try:
        config = client.get(f"/nodes/{entry['node']}/qemu/{entry['vmid']}/config")
    except (NotFound, GatewayError, Unanswered):
        return []  # it, or its node, is gone since the list was made
    known = {key: entry.get(key) for key in ("vmid", "name", "node")}
    return [{**known, "template": bool(config.get("template")), "config": config_view(config)}]


def _content(client: Client, node: str, storage: str) -> list[dict[str, t.Any]]:
    try:
        volumes = client.get(f"/nodes/{node}/storage/{storage}/content", {"content": "import"})
    except (PermissionDenied, NotFound, GatewayError, Unanswered):
        # A listing that we may not see is an empty one, as it is in the server's own lists.
        return []
    told = ("volid", "format", "size")
    return [
        {"node": node, "storage": storage, "content": "import", **{key: volume.get(key) for key in told}}
        for volume in volumes
    ]
