# SPDX-License-Identifier: GPL-3.0-or-later
"""What the specification alone says of machines: their names, classes, networks and numbers.

A machine is called `{cluster}-{class}{index}`, and its address is the network's + the class's offset + index - 1.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._common.formats import Network, parse_address
from .normal import Spec
from .schema import FROM_INVENTORY


def machine_name(cluster: str, class_name: str, index: int) -> str:
    return f"{cluster}-{class_name}{index}"


def split_name(name: str, cluster: str, classes: Iterable[str]) -> tuple[str, int] | None:
    """(class, index) of a name that follows the pattern; there is one reading, for no class's name ends in a digit."""
    match = re.fullmatch(re.escape(cluster) + r"-(.*[^0-9])([1-9][0-9]{0,5})", name)
    return (match[1], int(match[2])) if match and match[1] in classes else None


def trailing_number(name: str) -> int:
    match = re.search(r"\d+$", name)
    return max(int(match[0]), 1) if match else 1


def in_inventory(host: Mapping[str, Any]) -> bool:
    """Whether a host, or a class, stands for machines that the inventory lists: they exist, and nobody makes them."""
    return host.get("boot") == FROM_INVENTORY


def machine_networks(spec: Spec) -> list[str]:
    """All networks that nodes have their addresses in."""
    own = [each["network"]["cidr"] for each in spec["classes"].values()]
    read = sorted(host["cidr"] for host in spec["hosts"].values() if host.get("cidr"))
    return list(dict.fromkeys(filter(None, [spec["network"]["cidr"], *own, *read])))


def class_of(spec: Spec, name: str, host: Mapping) -> str:
    pattern = split_name(name, spec["cluster"] or "", spec["classes"])
    return host["class"] or (pattern[0] if pattern else "")


def count_machines(spec: Spec, *roles: str) -> int:
    named = [class_of(spec, name, host) for name, host in spec["hosts"].items()]
    classes = {name: each for name, each in spec["classes"].items() if each["role"] in roles}
    return sum(max(each["count"] or 0, named.count(name)) for name, each in classes.items())


def classes_and_hosts(spec: Spec) -> Iterator[tuple[str, Mapping[str, Any], Mapping[str, Any]]]:
    """(variable, what it says, its class) for each class, then for each host; one without a class has an empty one."""
    for name, each in spec["classes"].items():
        yield f"slipway_classes.{name}", each, each
    for name, host in spec["hosts"].items():
        yield f"slipway_hosts.{name}", host, spec["classes"].get(class_of(spec, name, host)) or {}


def wanted_role(machine: Mapping[str, Any], spec: Mapping, role: str | None = None) -> str:
    """What a machine becomes: what was asked for, else what it is, else what its class is for."""
    its_class = spec["classes"].get(machine["class"]) or {}
    return role or (machine["role"] if machine["role"] != "spare" else its_class.get("role") or "")


def network_of(spec: Mapping[str, Any], each: Mapping[str, Any]) -> dict[str, Any]:
    """The network of a class's machines: slipway_network, or one of the class's own behind a router."""
    own = each.get("network") or {}
    return {**spec["network"], **own} if own.get("cidr") else spec["network"]


def pick_for(node: str | None, value: Any) -> Any:
    """What holds on a PVE node, of a value that may be a map by PVE node."""
    return value.get(node) if isinstance(value, Mapping) else value


def address_in(network: Network | None, ip_offset: int, index: int) -> str | None:
    """Network + offset + index - 1; None when that lies outside."""
    place = ip_offset + index - 1
    if network is None or not 0 <= place < network.num_addresses:
        return None
    return str(network.network_address + place)


def is_in(address: str, network: Network) -> bool:
    parsed = parse_address(address)
    return parsed is not None and parsed.version == network.version and parsed in network
