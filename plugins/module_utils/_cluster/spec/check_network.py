# SPDX-License-Identifier: GPL-3.0-or-later
"""The network of the machines, and where the Kubernetes API is reached."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._common.distribution import RKE2
from ..._common.formats import parse_address, parse_network
from ..._common.values import Problem, problem
from .declared import count_machines, in_inventory, network_of
from .normal import Spec
from .rke2_settings import settings

# RKE2's own, for pods and for services; and where the first address of a node is one of IPv6.
INNER_NETWORKS = {"cluster-cidr": "10.42.0.0/16", "service-cidr": "10.43.0.0/16"}
INNER_NETWORKS6 = {"cluster-cidr": "fd00:42::/56", "service-cidr": "fd00:43::/112"}
# The role of the hosts that hold the virtual address, by the end point's mode.
HOLDERS = {"loadbalancer": "loadbalancer", "servers": "server"}


def inside(path: str, value: str, spec: Spec, what: str, key: str = "cidr", class_name: str = "") -> Iterator[Problem]:
    """An address that a machine or the end point is to have."""
    each = spec["classes"].get(class_name) or {}
    own = key == "cidr" and (each.get("network") or {}).get("cidr")
    where = f"slipway_classes.{class_name}.network" if own else "slipway_network"
    network, address = parse_network(network_of(spec, each)[key]), parse_address(value)
    if network is None or address is None:
        if address is not None and key == "cidr6" and not spec["network"][key]:
            yield problem(path, "there is no second network", "set slipway_network.cidr6")
    elif address not in network:
        yield problem(path, f"{what} {value} is outside {where}.{key} {network}", f"choose an address in {network}")
    elif address == network.network_address and network.num_addresses > 2:
        yield problem(path, f"{what} {value} is the network's own address", f"choose another address in {network}")
    elif network.version == 4 and address == network.broadcast_address and network.num_addresses > 2:
        yield problem(path, f"{what} {value} is the broadcast address", f"choose another address in {network}")


def network_errors(spec: Spec) -> Iterator[Problem]:
    gateway = spec["network"]["gateway"]
    if gateway:
        yield from inside("slipway_network.gateway", gateway, spec, "the gateway")
    network = parse_network(spec["network"]["cidr"])
    if network is not None and network.num_addresses < 4:
        yield problem("slipway_network.cidr", f"{network} is too small for a cluster", "choose a larger network")
    yield from _second_network(spec)
    yield from _inner_networks(spec)
    for name, each in spec["classes"].items():
        if each["network"]["cidr"] or each["network"]["gateway"]:
            yield from _own_network(name, each, spec)


def _own_network(name: str, each: Mapping[str, Any], spec: Spec) -> Iterator[Problem]:
    """The network of a class behind a router."""
    path, own = f"slipway_classes.{name}.network", each["network"]
    network, main = parse_network(own["cidr"]), parse_network(spec["network"]["cidr"])
    if network is None:
        if not own["cidr"]:
            yield problem(f"{path}.cidr", "the gateway needs its network", "set it, such as 198.51.100.0/24")
        return
    if own["gateway"]:
        yield from inside(f"{path}.gateway", own["gateway"], spec, "the gateway", class_name=name)
    else:
        yield problem(f"{path}.gateway", f"no router leads from {network} to the rest of the cluster", "name it")
    if main is None:
        return
    if not spec["network"]["gateway"]:
        words = f"no router leads from {main} to the machines of class {name}"
        yield problem("slipway_network.gateway", words, "name it")
    if main.version != network.version:
        fix = f"name an IPv{main.version} network"
        yield problem(f"{path}.cidr", f"{network} is of another family than slipway_network.cidr", fix)
    elif main.overlaps(network):
        words = f"{network} overlaps with slipway_network.cidr: hosts would not use the router"
        yield problem(f"{path}.cidr", words, "choose another network, or leave it out")
    if each["role"] == HOLDERS.get(spec["endpoint"]["mode"], "loadbalancer"):
        words = "the virtual address is one of slipway_network.cidr, and these machines hold it"
        yield problem(f"{path}.cidr", words, "leave it out")
    if spec["network"]["cidr6"]:
        words = "its machines would have their IPv6 addresses in slipway_network.cidr6, which is elsewhere"
        yield problem(f"{path}.cidr", words, "leave out one of the two")
    if each["boot"] == "pxe":
        words = "the boot server can't serve hosts behind a router"
        yield problem(f"{path}.cidr", words, "let these machines have boot: image, or be in slipway_network.cidr")


def inner_networks(spec: Spec) -> dict[str, list[str]]:
    network, server = parse_network(spec["network"]["cidr"]), settings(spec, "server")
    usual = INNER_NETWORKS6 if network is not None and network.version == 6 else INNER_NETWORKS
    return {key: server.texts(key) or [text] for key, text in usual.items()}


def _families(texts: list[str]) -> list[int]:
    """IP versions of networks, as far as they can be read."""
    return [network.version for network in map(parse_network, texts) if network is not None]


def _ipv(versions: list[int]) -> str:
    return " and ".join(f"IPv{version}" for version in versions)


def dual_stack(spec: Spec) -> bool:
    return set(_families(inner_networks(spec)["cluster-cidr"])) == {4, 6}


def _inner_networks(spec: Spec) -> Iterator[Problem]:
    """Pods and services have networks of their own: where one overlaps with the machines', traffic ends nowhere."""
    server, inner_texts = settings(spec, "server"), inner_networks(spec)
    for key, texts in inner_texts.items():
        whose = f"RKE2's {key}{'' if server.texts(key) else ' unless another is set'}"
        fix = f"set slipway_rke2.config.{key} to a network that nothing else uses; it can't be changed later"
        for inner in map(parse_network, texts):
            for variable in ("cidr", "cidr6"):
                outer = parse_network(spec["network"][variable])
                if inner is not None and outer is not None and inner.overlaps(outer):
                    yield problem(f"slipway_network.{variable}", f"{outer} overlaps with {inner}, {whose}", fix)
    pods, services = map(_families, inner_texts.values())
    if pods and services and pods != services:
        fix = (
            "name networks of the same families in both, in the same order, such as cluster-cidr:"
            " 10.42.0.0/16,2001:db8:42::/56 and service-cidr: 10.43.0.0/16,2001:db8:43::/112"
        )
        yield problem("slipway_rke2.config", f"cluster-cidr is {_ipv(pods)}, service-cidr {_ipv(services)}", fix)
    machines = _families([spec["network"]["cidr"], spec["network"]["cidr6"]])
    missing = set(pods) - set(machines)
    if parse_network(spec["network"]["cidr"]) is None:
        return
    # Unless it is told, RKE2 takes networks of the machines' family.
    if server.texts("cluster-cidr") and missing:
        words = f"pods are to have IPv{missing.pop()}, and the machines have none"
        fix = "give them a network of that family: slipway_network.cidr6, or cidr"
        yield problem("slipway_rke2.config.cluster-cidr", words, fix)
    elif pods == services and pods and pods[0] != machines[0]:
        first = _ipv(machines[:1])
        words = f"services have {_ipv(pods[:1])} first, and machines {first}: the API server doesn't start with that"
        fix = f"name an {first} network first in cluster-cidr and service-cidr"
        yield problem("slipway_rke2.config.service-cidr", words, fix)


def _second_network(spec: Spec) -> Iterator[Problem]:
    """Dual stack: IPv4 comes first, IPv6 beside it."""
    first, second = parse_network(spec["network"]["cidr"]), parse_network(spec["network"]["cidr6"])
    gateway, path = spec["network"]["gateway6"], "slipway_network.cidr6"
    if second is not None and second.version != 6:
        yield problem(path, f"{second} is not an IPv6 network", "write it to slipway_network.cidr, or an IPv6 one here")
        return
    if second is not None and first is not None and first.version == 6:
        yield problem(path, "slipway_network.cidr is an IPv6 network already", "remove cidr6, or make cidr an IPv4 one")
    address = parse_address(gateway)
    # A router's own link-local address is as good as any.
    if address is not None and not address.is_link_local:
        yield from inside("slipway_network.gateway6", gateway, spec, "the gateway", "cidr6")
    if second is None:
        return
    for name, each in spec["classes"].items():
        last = (each["ip_offset"] or 0) + (each["count"] or 0) - 1
        if each["ip_offset"] and last >= second.num_addresses:
            path = f"slipway_classes.{name}.ip_offset"
            yield problem(path, f"its machines reach {last}, outside {second}", "take a larger cidr6")


# Of a load balancer itself: SSH, the API, registration and haproxy's own page.
TAKEN_PORTS = ("22", "8404", str(RKE2.api_port), str(RKE2.register_port))
# Of a server besides: etcd and the kubelet.
NODE_PORTS = ("2379", "2380", "10250")


def _published(spec: Spec) -> Iterator[Problem]:
    ports, path = spec["loadbalancer"]["publish"], "slipway_loadbalancer.publish"
    mode = spec["endpoint"]["mode"]
    for key in ("publish", "frontends"):
        if spec["loadbalancer"][key] and mode not in HOLDERS:
            words = "no host holds a virtual address whose ports could lead anywhere"
            fix = "set slipway_endpoint.mode: loadbalancer or servers, or have your own load balancer do it"
            yield problem(f"slipway_loadbalancer.{key}", words, fix)
    for port, target in ports.items():
        if port in (*TAKEN_PORTS, str(spec["ssh"]["port"]), *(NODE_PORTS if mode == "servers" else ())):
            yield problem(f"{path}.{port}", "load balancers need this port themselves", "choose another one")
        elif mode == "servers" and spec["loadbalancer"]["publish_clients"] and port == str(target):
            words = "a server's own ingress controller takes this port before haproxy can tell it of the client"
            yield problem(f"{path}.{port}", words, "let the controller listen on another one, such as 8443 for 443")


def endpoint_errors(spec: Spec) -> Iterator[Problem]:
    yield from _published(spec)
    mode, vip = spec["endpoint"]["mode"], spec["endpoint"]["vip"]
    servers, balancers = count_machines(spec, "server"), count_machines(spec, "loadbalancer")
    path, vip_path = "slipway_endpoint.mode", "slipway_endpoint.vip"
    # Load balancers go on while the address moves to the servers, until delete_host takes them out.
    if mode not in HOLDERS and balancers:
        words = f"mode {mode} leaves the {balancers} load balancer(s) without work"
        yield problem(path, words, "set mode: loadbalancer, or remove the class with role loadbalancer")
    if mode == "none":
        if servers > 1:
            words = f"mode none has no address that outlives a server, and there are {servers} servers"
            fix = (
                "set slipway_endpoint: {vip: ADDRESS} with a free address of their network, mode: external with the"
                " vip or dns of a load balancer of your own, or declare one server"
            )
            yield problem(path, words, fix)
        if vip:
            yield problem(vip_path, "mode none has no virtual address", "remove vip, or mode")
        return
    if mode in HOLDERS:
        if not vip:
            fix = "set a free address of the machines' network, or mode: none for a single server"
            yield problem(vip_path, f"mode {mode} needs a virtual address", fix)
        if mode == "loadbalancer" and not balancers:
            fix = (
                "add a class with role: loadbalancer and count: 2 to slipway_classes, set mode: servers to do without,"
                " or mode: external for a load balancer of your own"
            )
            yield problem(path, "mode loadbalancer without load balancers", fix)
        if vip and not all(in_inventory(each) for each in spec["classes"].values() if each["role"] == HOLDERS[mode]):
            yield from inside(vip_path, vip, spec, "the virtual address")
    elif not vip and not spec["endpoint"]["dns"]:
        yield problem(vip_path, "mode external needs an address", "set vip or dns to that of your load balancer")
    address = parse_address(vip)
    if address is not None and address == parse_address(spec["network"]["gateway"]):
        yield problem(vip_path, f"{vip} is the gateway (slipway_network.gateway)", "choose a free address")
    if address is not None and address in map(parse_address, spec["network"]["dns"]):
        yield problem(vip_path, f"{vip} is a name server (slipway_network.dns)", "choose a free address")
