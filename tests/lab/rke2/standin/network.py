# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod network, set up as flannel does it: a bridge on each node and VXLAN between the nodes.

No prebuilt flannel is available, so this thread configures the kernel in its place.
"""

from __future__ import annotations

import ipaddress
import json
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from . import log, pki
from .kube import Object
from .shell import NAME
from .web import HttpError

if TYPE_CHECKING:
    from .node import Node

CNI_CONFIG = Path("/etc/cni/net.d/10-flannel.conflist")
INTERFACE = "flannel.1"
VXLAN_PORT = 8472
MTU = 1450


class Peer(NamedTuple):
    """A node's pod subnet, in CIDR notation, and its own IP address."""

    subnet: str
    address: str

    @property
    def tunnel_address(self) -> str:
        return self.subnet.partition("/")[0]

    @property
    def tunnel_mac(self) -> str:
        """flannel publishes a random MAC address in an annotation. This one is derived from the node's address."""
        return ":".join(["0a", "58", *(f"{byte:02x}" for byte in ipaddress.ip_address(self.address).packed)])


def cni_config(subnet: str) -> dict[str, Any]:
    """Return the CNI configuration list for a node's pod subnet."""
    bridge = {
        "type": "bridge",
        "bridge": "cni0",
        "isDefaultGateway": True,
        "hairpinMode": True,
        "mtu": MTU,
        "ipam": {"type": "host-local", "subnet": subnet},
    }
    host_ports = {"type": "portmap", "backend": "nftables", "capabilities": {"portMappings": True}}
    return {"cniVersion": "1.0.0", "name": "cbr0", "plugins": [bridge, host_ports]}


def masquerade_rules(cluster_cidr: str) -> str:
    """Return nftables rules that give traffic leaving the pod network the node's source address."""
    return f"""table ip flannel-ipv4
delete table ip flannel-ipv4
table ip flannel-ipv4 {{
    chain postrouting {{
        type nat hook postrouting priority srcnat;
        ip saddr {cluster_cidr} ip daddr != {{ {cluster_cidr}, 224.0.0.0/4 }} masquerade
    }}
}}
"""


def call(command: str, stdin: str | None = None) -> None:
    """Run a command whose arguments contain no spaces. Raises OSError if it fails."""
    result = subprocess.run(command.split(), input=stdin, capture_output=True, text=True, timeout=30, check=False)
    if result.returncode:
        raise OSError(f"{command}: {result.stderr.strip()}")


def set_up_node(own: Peer, cluster_cidr: str) -> None:
    """Create the tunnel and write the CNI configuration. The kubelet reports Ready once that file exists."""
    config = json.dumps(cni_config(own.subnet))
    if CNI_CONFIG.exists() and CNI_CONFIG.read_text() == config and Path("/sys/class/net", INTERFACE).exists():
        return  # Only the service was restarted, and pods are using the network.
    for interface in (INTERFACE, "cni0"):
        if Path("/sys/class/net", interface).exists():
            call(f"ip link delete {interface}")
    call(
        f"ip link add {INTERFACE} address {own.tunnel_mac} mtu {MTU}"
        f" type vxlan id 1 local {own.address} dstport {VXLAN_PORT} nolearning"
    )
    call(f"ip address add {own.tunnel_address}/32 dev {INTERFACE}")
    call(f"ip link set {INTERFACE} up")
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    call("nft -f -", stdin=masquerade_rules(cluster_cidr))
    pki.write(CNI_CONFIG, config, 0o644)


def add_route(peer: Peer) -> None:
    """Send traffic for another node's pods through the tunnel."""
    call(f"ip neighbor replace {peer.tunnel_address} lladdr {peer.tunnel_mac} dev {INTERFACE} nud permanent")
    call(f"bridge fdb replace {peer.tunnel_mac} dev {INTERFACE} dst {peer.address}")
    call(f"ip route replace {peer.subnet} via {peer.tunnel_address} dev {INTERFACE} onlink")


def peers_of(nodes: list[Object]) -> dict[str, Peer]:
    """Return the nodes that have a pod subnet and an internal address, by name."""
    peers = {}
    for node in nodes:
        addresses = [entry["address"] for entry in node["status"].get("addresses", []) if entry["type"] == "InternalIP"]
        if node["spec"].get("podCIDR") and addresses:
            peers[node["metadata"]["name"]] = Peer(node["spec"]["podCIDR"], addresses[0])
    return peers


def run(node: Node) -> None:
    """Keep this node's routes in step with the cluster's Node objects until the service stops."""
    kube = node.kube_from(node.agent_dir / f"client-{NAME}-controller")
    own: Peer | None = None
    routed: set[Peer] = set()
    while not node.stopping.wait(2 if own else 0.5):
        try:
            peers = peers_of(kube.items("/api/v1/nodes"))
            current = peers.pop(node.name, own)
            if current is None:
                continue
            if current != own:
                set_up_node(current, node.cluster["clusterCIDR"])
                own, routed = current, set()
            for peer in routed - set(peers.values()):
                routed.remove(peer)
                call(f"ip route delete {peer.subnet}")
            for peer in set(peers.values()) - routed:
                add_route(peer)
                routed.add(peer)
        except (OSError, HttpError, subprocess.TimeoutExpired) as error:
            log.warning(f"network: {error}")
