# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role loadbalancer writes on a machine, and what speaks against it. On the controller; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from .._common.system_files import mark
from .._node.loadbalancer import CONFIGS, UNITS, WATCH_SCRIPT
from .._node.vip import RUN

MOST_PEERS = 20
# budget_ms: for how long the virtual address may not answer while it moves on purpose.
# The pause before a restart is more than 3 x advert + skew + 0.3 s: the address that a killed keepalived leaves behind
# goes on serving until the peer has taken over, and is removed only then.
PROFILES = {
    "lan": {"advert": 0.2, "real_time": True, "restart": "1s", "garp_delay": 1, "budget_ms": 250},
    "relaxed": {"advert": 1, "real_time": False, "restart": "5s", "garp_delay": 5, "budget_ms": 1000},
}


def own_address(options: Mapping[str, Any], name: str) -> str:
    """This machine's among the peers; empty when it isn't there exactly once."""
    key, value = ("address", options["address"]) if options["address"] else ("name", name)
    found = [peer["address"] for peer in options["peers"] if peer[key] == value]
    return found[0] if len(found) == 1 else ""


def router_id(options: Mapping[str, Any]) -> int:
    """The user's, or the last byte of the virtual address."""
    return options["router_id"] or ipaddress.ip_address(options["vip"]).packed[-1]


def question(options: Mapping[str, Any], name: str) -> dict[str, Any]:
    return {
        "address": options["vip"],
        "stats_port": options["stats_port"],
        "local_address": own_address(options, name),
        "interface": options["interface"] or None,
        "peers": [*(peer["address"] for peer in options["peers"]), *options["leaving"]],
        "router_id": router_id(options),
        "listen": 1.5,
    }


def problems(options: Mapping[str, Any], name: str, network: Mapping[str, Any]) -> Iterator[str]:
    vip, own, number = options["vip"], own_address(options, name), router_id(options)
    addresses = [peer["address"] for peer in options["peers"]]
    if not own:
        yield f"loadbalancer_peers must hold this machine exactly once, by the name {name} or by loadbalancer_address"
    if len(set(addresses)) != len(addresses):
        yield "two of loadbalancer_peers have the same address"
    if len(addresses) > MOST_PEERS:
        yield f"loadbalancer_peers may hold {MOST_PEERS} machines at most"
    if vip in addresses:
        yield f"loadbalancer_vip {vip} is the own address of one of loadbalancer_peers; it must be a free one"
    if vip in [server["address"] for server in options["backends"]]:
        yield f"loadbalancer_vip {vip} is the address of one of loadbalancer_backends; it must be a free one"
    if not 1 <= number <= 255:
        yield f"VRRP's router id {number} isn't between 1 and 255: set loadbalancer_router_id"
    if own and not network["interface"]:
        yield f"no network interface carries {own}: correct loadbalancer_peers, or set loadbalancer_interface"
    if network["foreign"]:
        yield (
            f"the address {vip} is in use by a machine that is none of the peers, hardware address "
            f"{', '.join(network['foreign'])}: choose another loadbalancer_vip, or find that machine and take the "
            "address from it"
        )
    if network["routers"]:
        yield (
            f"VRRP's router id {number} is used in this network by {', '.join(network['routers'])}, none of the peers: "
            "set loadbalancer_router_id (slipway_loadbalancer.router_id) to a number that is free"
        )


def texts(
    render: Callable[..., str], options: Mapping[str, Any], name: str, network: Mapping[str, Any]
) -> dict[str, dict]:
    """Configurations and units by daemon, from the role's templates; of haproxy only where the network is unknown."""
    six = ":" in options["vip"]
    values = {
        **options, **network, "name": name, "mark": mark("loadbalancer"), "run": RUN,
        "configs": CONFIGS, "units": UNITS, "bind": "::" if six else "*", "bind_options": " v4v6" if six else "",
        "tracked": "api" if options["server_data_dir"] else "haproxy", "watch_script": WATCH_SCRIPT,
    }  # fmt: skip
    # A server answers for the API itself.
    has_haproxy = not options["server_data_dir"] or options["publish"] or options["frontends"]
    found = {"configs": {"haproxy": render("haproxy.cfg", values)} if has_haproxy else {}, "units": {}}
    if "interface" in network:
        own, addresses = own_address(options, name), [peer["address"] for peer in options["peers"]]
        # Order in the list is priority; adding one at the end changes nothing for the others.
        values |= {"own_address": own, "others": [each for each in addresses if each != own]}
        values |= {"priority": 250 - 10 * addresses.index(own), "timing": PROFILES[options["profile"]]}
        found["configs"]["keepalived"] = render("keepalived.conf", values)
        found["units"] = {each: render(f"{each}.service.conf", values) for each in found["configs"]}
        if options["server_data_dir"]:
            found["watch"] = {"unit": render("watch.service", values)}
    return found
