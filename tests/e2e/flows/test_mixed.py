# SPDX-License-Identifier: GPL-3.0-or-later
"""VMs and machines of the inventory in one cluster, behind somebody else's load balancer."""

from __future__ import annotations

import pytest
import yaml

from tests.lab.cluster import TOP
from tests.lab.existing import Machines

pytestmark = [pytest.mark.lab, pytest.mark.long]
EDGE = "192.0.2.9"
SERVERS = {"home-server1": "192.0.2.61", "mini2": "192.0.2.22", "mini3": "192.0.2.23"}
# The way out leads through a management card, and the cluster's card has no gateway.
MANAGEMENT = (
    "ip link add mgmt0 type veth peer mgmt1 && ip link set mgmt1 up && ip link set mgmt0 up"
    " && ip address add 198.51.100.23/24 dev mgmt0 && ip route replace default via 198.51.100.1"
)


def start_edge(home: Machines) -> None:
    """A load balancer as site's note asks for it."""
    home.start("edge", EDGE)
    text = "defaults\n mode tcp\n timeout connect 3s\n timeout client 1h\n timeout server 1h\n"
    for port in (6443, 9345):
        text += f"listen port{port}\n bind :{port}\n"
        text += "".join(f" server {name} {address}:{port} check port 6443\n" for name, address in SERVERS.items())
    home.lab.on("edge", "sudo apt-get update -q && sudo apt-get install -qy haproxy", timeout=300)
    home.lab.on("edge", "sudo tee /etc/haproxy/haproxy.cfg && sudo systemctl restart haproxy", reads=text)


@pytest.fixture
def fresh():
    home = Machines("mixed")
    home.lab.call("reset", quiet=True)
    yield home
    home.remove()
    home.lab.call("reset", quiet=True)


def test_vms_and_machines_that_exist_are_one_cluster(fresh):
    home = fresh
    home.variables |= yaml.safe_load((TOP / "examples/small/group_vars/all.yml").read_text())
    home.variables["slipway_endpoint"] = {"mode": "external", "vip": EDGE}
    del home.group("rke2_server")["mini1"]
    home.group("rke2_agent").clear()
    home.start_listed()
    start_edge(home)
    home.lab.on("mini3", "sudo apt-get update -q && sudo apt-get install -qy iptables kmod", timeout=300)
    home.lab.on("mini3", f"sudo sh -c '{MANAGEMENT}'")

    told = home.run("site").output
    assert f"Your load balancer at {EDGE} has to pass TCP on to {', '.join(SERVERS.values())}" in told
    assert home.ready() == ["home-agent1", *SERVERS]
    addresses = home.lab.kubectl("get", "node", "mini3")["status"]["addresses"]
    assert [each["address"] for each in addresses if each["type"] == "InternalIP"] == [SERVERS["mini3"]]
    canal = home.lab.kubectl("-n", "kube-system", "get", "helmchartconfig", "rke2-canal")
    assert "regexIface" in canal["spec"]["valuesContent"]
    assert "home.record" not in home.lab.on("mini2", "sudo ls /var/lib/slipway"), "Proxmox VE has it"
    home.changes_nothing(["mini2", "mini3"])

    home.run("destroy", confirm="home")
    assert home.lab.machines() == []
    assert home.lab.on("mini2", "ls -d /var/lib/slipway /etc/rancher/rke2 2>/dev/null; true") == ""
