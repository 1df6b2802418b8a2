# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for deleting hosts: the job that each one leaves, their order, and what the others are told. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._common.formats import seconds
from ..._common.values import plain
from ..hosts import MEMBER_STATES, holders, peers
from ..spec.declared import in_inventory
from ..spec.normal import normalise

# In these states a host has a node in the cluster only if a server says so.
EARLY_STATES = ("ready", "installing", "")
# Groups of hosts that leave, by their job in the cluster.
GROUPS = {
    "agent": "slipway_leaving_agents",
    "server": "slipway_leaving_servers",
    "loadbalancer": "slipway_leaving_balancers",
}


def deletion_plan(
    hosts: Iterable[Mapping[str, Any]],
    names: Sequence[str],
    views: Mapping[str, Mapping],
    connected: Sequence[str],
    spec: Mapping,
    record: Mapping | None = None,
) -> dict[str, Any]:
    """What happens when hosts are deleted.

    hosts is the plan of the cluster's hosts; names are those to delete; views has the answer of rke2_member_info by the
    server that gave it; connected are the hosts that this run reaches.

    refusal is "" when nothing is in the way. arithmetic has etcd's numbers, one text a server. leaving are the hosts to
    delete in their order, staying the load balancers that have to be told; each has name, groups and variables, as
    add_host takes them. tags are those of the VMs to tag as leaving.
    """
    known = {host["name"]: host for host in map(plain, hosts)}
    able = {name: view for name, view in plain(views).items() if "removal" in view}
    view: dict[str, Any] = next(iter(able.values()), {})
    nodes = {node["name"]: node for node in view.get("nodes", [])}
    removal = view.get("removal", {})
    roles = {name: _role_in_cluster(known.get(name), nodes.get(name), bool(able)) for name in names}
    wish, left = normalise(spec), [host for name, host in known.items() if name not in names]
    # These take the nodes of hosts that leave out of the cluster.
    removers = [each for each in peers(left, "server") if each["name"] in able]
    sharing = {each["name"]: each for each in holders(known.values(), wish, record or {})}
    reached = [each for name, each in sharing.items() if name in connected]
    leaving = []
    for name in dict.fromkeys([*removal.get("order", []), *names]):
        role, host = roles.get(name, ""), known.get(name, {"name": name, "address": "", "exists": False})
        groups = ["slipway_deleted", *([GROUPS[role]] if role else [])]
        node = nodes.get(name) if role in ("server", "agent") and host["exists"] else None
        if node and not node["ready"] and not (node["etcd"] and not node["etcd_error"]):
            # Its pods may go on beside those that replace them. Of a server whose etcd answers, the vote may be needed.
            groups.append("slipway_cut_off")
        variables = _variables(host, role, removers, wish)
        if name in sharing:
            variables.update(loadbalancer_vip=wish["endpoint"]["vip"], loadbalancer_peers=reached)
        if name not in known:
            variables["rke2_common_uninstall"] = False  # whatever answers to that name now is somebody else's
        if not in_inventory(host):
            variables["ansible_host"] = host["address"] or name
        leaving.append({"name": name, "groups": groups, "variables": variables})
    # The holders of the virtual address that stay forget servers, or other holders.
    forget = ["slipway_forget_servers"] if "server" in roles.values() else []
    forget += ["slipway_forget_balancers"] if set(sharing) & set(names) else []
    told: dict[str, list] = {
        "loadbalancer_backends": peers(left, "server"),
        "loadbalancer_peers": [each for name, each in sharing.items() if name not in names],
        "loadbalancer_leaving": [each["address"] for name, each in sharing.items() if name in names],
        "loadbalancer_nodes": peers(left, "server") + peers(left, "agent"),
    }
    staying = [each["name"] for each in told["loadbalancer_peers"] if forget and each["name"] in connected]
    return {
        "refusal": _refusal(roles, removal, bool(able)) or _volume_refusal(removal, wish),
        "arithmetic": removal.get("arithmetic", []) if "server" in roles.values() else [],
        "tags": [name for name in names if known.get(name, {}).get("exists")],
        "leaving": leaving,
        "staying": [{"name": name, "groups": forget, "variables": told} for name in staying],
    }


def _role_in_cluster(host: Mapping | None, node: Mapping | None, answered: bool) -> str:
    """The job that a host leaves; "" where it has none."""
    if node:
        return "server" if node["etcd"] or (host or {}).get("role") == "server" else "agent"
    if not host or not host["exists"] or host["role"] not in GROUPS:
        return ""
    # Without a server that answers, only a host that never joined can go.
    may_be_member = host["state"] in MEMBER_STATES or (answered and host["state"] in EARLY_STATES)
    return host["role"] if may_be_member or host["role"] == "loadbalancer" else ""


def _refusal(roles: Mapping[str, str], removal: Mapping, answered: bool) -> str:
    members = [name for name, role in roles.items() if role in ("server", "agent")]
    if members and not answered:
        return (
            f"{', '.join(members)} can't be taken out of the cluster: no server's API answers. Nothing was changed."
            " Bring a server back first, or use destroy if the whole cluster shall go."
        )
    if removal.get("allowed", True):
        return ""
    servers = ", ".join(name for name, role in roles.items() if role == "server")
    dead = ", ".join(removal["dead"])
    return (
        f"Deleting {servers} would stop the cluster; nothing was changed. etcd's arithmetic:"
        f" {'; '.join(removal['arithmetic'])}."
        f" {f'Bring {dead} back, or delete that first.' if dead else 'Join another server first.'}"
        " This can't be forced: without a quorum nothing at all could be taken out or joined afterwards."
    )


def _volume_refusal(removal: Mapping, spec: Mapping) -> str:
    volumes = removal.get("volumes") or []
    if not volumes or spec["accept_volume_loss"]:
        return ""
    listed = "; ".join(f"{each['claim']} ({each['size']} on {', '.join(each['nodes'])})" for each in volumes)
    return (
        f"Volumes lie on the hosts that would be deleted, and no other node can use them: {listed}. Nothing was"
        " changed. Move their data and delete their claims, or give them up with -e slipway_accept_volume_loss=true;"
        " their pods then wait until you delete these claims."
    )


def _variables(host: Mapping, role: str, removers: list, spec: Mapping) -> dict[str, Any]:
    """What a host that leaves is told about the others, as the options of its role."""
    if role not in ("server", "agent"):
        return {}
    options = {
        "peers" if role == "server" else "servers": removers,
        "drain_timeout": seconds(spec["rolling"]["drain_timeout"]),
        "drain_force": spec["accept_pod_loss"],
        **({"node_ip": host["address"] or host["name"]} if role == "server" else {}),
    }
    return {f"rke2_{role}_{name}": value for name, value in options.items()}
