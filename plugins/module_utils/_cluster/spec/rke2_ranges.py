# SPDX-License-Identifier: GPL-3.0-or-later
"""The networks of pods and services: what RKE2 and Kubernetes refuse of them, or what leaves pods without addresses."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

from ..._common.formats import Network, parse_address, parse_network
from ..._common.values import Problem, as_int, problem
from .check_network import INNER_NETWORKS
from .declared import classes_and_hosts, count_machines
from .normal import Spec
from .rke2_config import release_of
from .rke2_settings import Settings, all_settings, pod_network, settings

MANAGER = "kube-controller-manager-arg"
# Prefix length of what a node gets of the pods' network, by IP version.
SHARES = {4: 24, 6: 64}
# Kubernetes keeps a list of all shares, and refuses one that is longer than 2 to this power.
MOST_SHARES = 16
# Networks whose pods get addresses of the node's share. Calico has its own way.
BY_SHARE = ("canal", "flannel", "cilium")
# Host bits that a service range may have, up to this minor.
SERVICE_BITS, SERVICE_BITS_MINOR = 20, 33
# The address of the cluster's DNS in the services' network, unless it is said.
DNS_PLACE = 10
USUAL_PODS = 110


def ranges(server: Settings, key: str) -> list[Network]:
    found = [parse_network(text) for text in server.texts(key) or [INNER_NETWORKS[key]]]
    return [network for network in found if network is not None]


def unreadable(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    for key, usual in INNER_NETWORKS.items():
        for text in server.texts(key):
            if parse_network(text) is None:
                yield problem(server.path(key), f"'{text}' is no network", f"write it as {usual} is written")
        versions = [network.version for network in ranges(server, key)]
        if len(versions) != len(set(versions)):
            words = f"{', '.join(server.texts(key))}: only one network of each family is taken"
            yield problem(server.path(key), words, "name one, or one of IPv4 and one of IPv6")
    for text in server.texts("cluster-dns"):
        if parse_address(text) is None:
            yield problem(server.path("cluster-dns"), f"'{text}' is no IP address", "write one of service-cidr")


def overlapping(spec: Spec, version: str) -> Iterator[Problem]:
    """check_network.py looks at the machines' own networks."""
    server = settings(spec, "server")
    path = server.path("service-cidr", "cluster-cidr")
    for pods, services in itertools.product(ranges(server, "cluster-cidr"), ranges(server, "service-cidr")):
        if pods.overlaps(services):
            fix = "name two networks that nothing else uses; they can't be changed later"
            yield problem(path, f"services ({services}) and pods ({pods}) would share addresses", fix)
    inner = [(key, network) for key in INNER_NETWORKS for network in ranges(server, key)]
    for path, text in _beside(spec):
        place = parse_network(text) if "/" in text else parse_network(f"{text}/{128 if ':' in text else 32}")
        for key, network in inner:
            if place is not None and place.overlaps(network):
                fix = f"set slipway_rke2.config.{key} to a network that nothing else uses; it can't be changed later"
                yield problem(path, f"{text} is in {network}, RKE2's {key}: no node would reach it", fix)


def _beside(spec: Spec) -> Iterator[tuple[str, str]]:
    """Addresses and networks that the nodes have to reach, beside slipway_network.cidr."""
    for i, server in enumerate(spec["network"]["dns"]):
        yield f"slipway_network.dns[{i}]", server
    for name, each in spec["classes"].items():
        if each["network"]["cidr"]:
            yield f"slipway_classes.{name}.network.cidr", each["network"]["cidr"]
    for path, each, _class in classes_and_hosts(spec):
        cards = enumerate(each["nics"] or [])
        yield from ((f"{path}.nics[{i}].cidr", card["cidr"]) for i, card in cards if card["cidr"])


def shares(server: Settings) -> dict[int, int]:
    """Prefix length of a node's share, by IP version."""
    said = server.flags(MANAGER)
    both = as_int(said.get("node-cidr-mask-size"))
    return {ip: as_int(said.get(f"node-cidr-mask-size-ipv{ip}")) or both or usual for ip, usual in SHARES.items()}


def share_flags(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    said, dual = server.flags(MANAGER), len(ranges(server, "cluster-cidr")) > 1
    if dual and "node-cidr-mask-size" in said:
        words = "node-cidr-mask-size is refused where pods have two families, and the controller manager doesn't start"
        yield problem(server.path(MANAGER), words, "say node-cidr-mask-size-ipv4 and node-cidr-mask-size-ipv6")
    for flag in ("node-cidr-mask-size-ipv4", "node-cidr-mask-size-ipv6"):
        if flag in said and not dual:
            words = f"{flag} is refused where pods have one family, and the controller manager doesn't start"
            yield problem(server.path(MANAGER), words, "write node-cidr-mask-size")


def room(server: Settings) -> Iterator[tuple[Network, int, int]]:
    """(network of pods, prefix length of a node's share, nodes that it has room for)."""
    for network in ranges(server, "cluster-cidr"):
        share = shares(server)[network.version]
        yield network, share, 2 ** (share - network.prefixlen) if share >= network.prefixlen else 0


def gives_shares(spec: Spec) -> bool:
    """Whether pods get their addresses from the node's share."""
    mode = (spec["kubernetes"]["charts"].get("rke2-cilium") or {}).get("ipam")
    network = pod_network(spec)
    own = network == "cilium" and isinstance(mode, dict) and mode.get("mode", "kubernetes") != "kubernetes"
    return network in BY_SHARE and not own


def too_small(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    nodes = count_machines(spec, "server", "agent")
    for network, share, places in room(server):
        path = server.path("cluster-cidr", MANAGER)
        if share - network.prefixlen > MOST_SHARES:
            words = f"{network} is too large for nodes that get a /{share} each: Kubernetes refuses more than"
            fix = f"take a /{share - MOST_SHARES} or a smaller network"
            yield problem(path, f"{words} {2**MOST_SHARES} of them", fix)
        elif places < nodes and gives_shares(spec):
            # Twice the nodes of today, and no less than RKE2's own network has room for.
            wanted = max((2 * nodes - 1).bit_length(), 8)
            words = f"{network} has room for {places} node(s), as each gets a /{share} of it, and {nodes} are declared"
            fix = f"take a /{share - wanted}, which has room for {2**wanted}; it can't be changed later"
            yield problem(path, f"{words}: the others would have no addresses for pods", fix)


def too_many_pods(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    if not gives_shares(spec):
        return
    for network in ranges(server, "cluster-cidr"):
        share = shares(server)[network.version]
        # Without the network's own address, the node's and the last one.
        usable = network.num_addresses // 2 ** max(share - network.prefixlen, 0) - 3
        for each in all_settings(spec):
            said = each.flags("kubelet-arg").get("max-pods")
            pods = as_int(said) or USUAL_PODS
            if pods > usable:
                path = each.path("kubelet-arg") if said else server.path(MANAGER, "cluster-cidr")
                words = f"a node may have {pods} pods, and its /{share} has addresses for {usable}"
                fix = f"say max-pods={usable} in kubelet-arg, or give nodes more by node-cidr-mask-size in {MANAGER}"
                yield problem(path, words, f"{fix} before the cluster is made")


def services(spec: Spec, version: str) -> Iterator[Problem]:
    server, release = settings(spec, "server"), release_of(version)
    path = server.path("service-cidr")
    said = [address for address in map(parse_address, server.texts("cluster-dns")) if address is not None]
    networks = ranges(server, "service-cidr")
    for network in networks:
        bits = network.max_prefixlen - network.prefixlen
        if bits > SERVICE_BITS and release is not None and release[0] <= SERVICE_BITS_MINOR:
            words = f"{network} is too large for services: the API server of 1.{release[0]} doesn't start with it"
            yield problem(path, words, f"take a /{network.max_prefixlen - SERVICE_BITS} or a smaller network")
        elif network.num_addresses <= DNS_PLACE and not said or network.num_addresses < 8:
            words = f"{network} is too small for services: the API, the cluster's DNS and yours need addresses"
            yield problem(path, words, f"take a larger one, such as {INNER_NETWORKS['service-cidr']}")
    for address in said:
        own = next((network for network in networks if address in network), None)
        if own is None:
            names = ", ".join(map(str, networks))
            fix = f"choose an address of {names}, or leave it out: RKE2 takes the tenth"
            yield problem(server.path("cluster-dns"), f"{address} is outside service-cidr {names}", fix)
        elif int(address) - int(own.network_address) in (0, 1):
            words = f"{address} is taken: the first address of service-cidr is the API's"
            yield problem(server.path("cluster-dns"), words, "choose another one, or leave it out")
