# SPDX-License-Identifier: GPL-3.0-or-later
"""What is allowed, and does something else than its user may expect. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..._common.formats import parse_address
from ..._common.values import as_bool, grouped
from ..._proxmox.api.config import parse_props, truth
from .declared import classes_and_hosts, count_machines
from .images import image_of
from .normal import Spec, normalise
from .rke2_charts import has_other_way_out
from .rke2_config import KEYS_OF, listed, release_of
from .rke2_keys import LAST_MINOR
from .rke2_ranges import gives_shares, room
from .rke2_settings import all_settings, settings

# Of a system's resolver (resolv.conf), and so of pods'.
MOST_NAME_SERVERS = 3
USUAL_MTU = 1500


def advice(spec: Spec, plan: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """Sentences for a user, from the specification and its plan."""
    yield from _name_servers(spec["network"]["dns"])
    yield from _cards(spec)
    yield from _cluster_domain(spec)
    yield from _external_addresses(plan)
    yield from _no_agent(spec, plan)
    yield from _no_user(spec, plan)
    yield from _no_controller(spec)


def _name_servers(servers: Sequence[str]) -> Iterator[str]:
    if len(servers) > MOST_NAME_SERVERS:
        yield f"slipway_network.dns names {len(servers)} servers: all ask the first {MOST_NAME_SERVERS} only"
    for server in servers:
        address = parse_address(server)
        if address is not None and address.is_loopback:
            yield f"slipway_network.dns: {server} is each machine itself, and pods can't ask it: name a server outside"


def _cards(spec: Spec) -> Iterator[str]:
    found = {"slipway_network": [spec["network"]]}
    found |= {f"{path}.nics": each["nics"] or [] for path, each, _class in classes_and_hosts(spec)}
    for path, cards in found.items():
        for card in cards:
            if (card["mtu"] or 0) > USUAL_MTU:
                yield (
                    f"{path}: Proxmox VE starts no VM whose network card has a larger MTU than its bridge: see that"
                    f" {card['bridge']} has {card['mtu']} on each PVE node"
                )
            if card.get("dhcp") and spec["network"]["gateway"]:
                yield (
                    f"{path}: if the DHCP server on {card['bridge']} names a router, machines have two ways out, and"
                    " may take the wrong one: have it leave the router out there"
                )


def _cluster_domain(spec: Spec) -> Iterator[str]:
    """https://github.com/rancher/rke2/issues/2157"""
    inner = (settings(spec, "server").texts("cluster-domain") or ["cluster.local"])[0]
    for path, name in {"slipway_domain": spec["domain"], "slipway_endpoint.dns": spec["endpoint"]["dns"]}.items():
        if name and f".{name}".endswith(f".{inner}"):
            yield (
                f"{path}: pods won't find {name}, as the cluster's own DNS answers for all of {inner}: choose another"
                " slipway_rke2.config.cluster-domain, which can't be changed later, or another name"
            )


def _external_addresses(plan: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """RKE2 announces the API server under this address, also to pods (k3s-io/k3s pkg/cli/server/server.go)."""
    servers = {each["name"]: each["rke2_config"] for each in plan if each["role"] == "server"}
    said = {name: ", ".join(listed(config.get("node-external-ip") or [])) for name, config in servers.items()}
    for address, names in grouped((address, name) for name, address in said.items()).items():
        if address and len(names) > 1:
            yield (
                f"{', '.join(names)} have the same node-external-ip {address}, under which pods look for their API"
                " servers: set it for each host, or leave it out"
            )


def _no_agent(spec: Spec, plan: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    names = []
    for machine in plan if spec["ssh"]["host_key_source"] == "agent" else ():
        said = machine.get("vm") or {}
        own = str((said.get("config") or {}).get("agent", "1"))
        has = as_bool(said.get("agent", True)) and truth(parse_props(own, "enabled").get("enabled", "0"))
        if not has and not machine.get("exists") and machine["boot"] == "image":
            names.append(machine["name"])
    if names:
        yield (
            f"{', '.join(names)}: the guest agent is off, and tells no SSH host keys of new machines: leave it on, or"
            " set slipway_ssh.host_key_source: accept_new"
        )


def _no_user(spec: Spec, plan: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """Presets bring first-boot data of ours, which has a way round (see _proxmox/vm/seed.py)."""
    new = [each for each in plan if each["image"] and each["boot"] == "image" and not each.get("exists")]
    for name in dict.fromkeys(each["image"] for each in new if spec["ssh"]["user"] == "admin"):
        image = image_of(spec, name)
        if not image["user_data"] and re.search("ubuntu|jammy|noble", f"{name} {image['url']} {image['volume']}", re.I):
            yield (
                f"image {name}: Ubuntu has a group admin, and makes no user of that name, so nobody could log in: set"
                f" slipway_ssh.user to another name, or preset in slipway_images.{name}"
            )


def _no_controller(spec: Spec) -> Iterator[str]:
    """https://github.com/rancher/rke2/issues/7822"""
    server = settings(spec, "server")
    if server.on("disable-cloud-controller") and not spec["kubernetes"]["manifests"]:
        yield (
            f"{server.path('disable-cloud-controller')}: nodes take no pods until a cloud controller of your own has"
            " seen them: bring it by slipway_rke2.manifests, or leave this key out"
        )


def spec_notes(spec: Mapping, version: str = "", wildcard: str = "") -> list[str]:
    """version is the RKE2 version that is to come; wildcard the address that every name in slipway_domain has."""
    normal, release, notes = normalise(spec), release_of(version), []
    if release and release[0] > LAST_MINOR:
        notes.append(
            f"RKE2 {version} is newer than this release of slipway.cluster knows: its keys, values and charts are"
            f" checked as those of 1.{LAST_MINOR}. See whether there is a newer release of the collection"
        )
    if wildcard and not settings(normal, "agent").texts("resolv-conf"):
        notes.append(
            f"every name in slipway_domain, {normal['domain']}, leads to {wildcard}, by a wildcard record. Pods look"
            " there for outside names, too, and get that address for www.example.org: take the record away and name"
            " what you need, or give pods name servers without a search domain by the RKE2 key resolv-conf"
        )
    told = any("flannel-iface" in each for each in all_settings(normal))
    if "flannel-iface" in KEYS_OF[normal["distribution"]] and has_other_way_out(normal) and not told:
        notes.append("pods' packets take the card of the default route: name the nodes' own by the key flannel-iface")
    nodes = count_machines(normal, "server", "agent")
    for network, _share, places in room(settings(normal, "server")) if gives_shares(normal) else ():
        if nodes <= places < 2 * nodes:
            notes.append(
                f"pods' network {network} has room for {places} nodes, and {nodes} are declared: it can't be changed"
                " once the cluster is there, so take a larger one now"
            )
    return notes
