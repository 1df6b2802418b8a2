# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E501 -- tables are easier to read with a case a line
"""Each kind of bad input has its answer: the variable, what is wrong, the way out."""

from __future__ import annotations

from copy import deepcopy

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check_plan import plan_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise, public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import VARIABLES
from ansible_collections.slipway.cluster.plugins.module_utils._common.values import (
    as_bool,
    as_int,
    errors_text,
    nearest,
    plain,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.spec_check.example import KEY, REMOVE, SPEC, changed

SINGLE = {
    "endpoint": {"mode": "none"},
    "classes": {"server": {"role": "server", "count": 1, "ip_offset": 21}},
    "hosts": {},
}


def case(path, problem, fix, **changes):
    return pytest.param(changes, path, problem, fix, id=f"{path}: {problem}"[:70])


CASES = [
    # servers and the end point
    case("slipway_classes.server.count", "4 servers: an even number", "declare 3 or 5", classes__server__count=4),
    case("slipway_classes.server.count", "9 servers: etcd slows down", "at most 7", classes__server__count=9),
    case("slipway_classes.server.count", "there is no server", "set count: 1 or 3", classes__server__count=0),
    case(
        "slipway_classes.server.count",
        "2 servers",
        "declare 1 or 3",
        classes__server__count=1,
        hosts={"prod-server4": {}, "prod-server7": {}},
    ),
    case("slipway_endpoint.vip", "is also the address of prod-lb1", "change one", endpoint__vip="192.0.2.11"),
    case("slipway_endpoint.vip", "is also the address of prod-agent2", "change one", endpoint__vip="192.0.2.42"),
    case("slipway_endpoint.vip", "is the gateway", "choose a free address", endpoint__vip="192.0.2.1", network__dns=[]),
    case("slipway_endpoint.vip", "is a name server", "choose a free address", endpoint__vip="192.0.2.5", network__dns=["192.0.2.5"]),
    case("slipway_endpoint.vip", "is outside slipway_network.cidr", "in 192.0.2.0/24", endpoint__vip="198.51.100.9"),
    case("slipway_endpoint.vip", "the network's own address", "another address", endpoint__vip="192.0.2.0"),
    case("slipway_endpoint.vip", "the broadcast address", "another address", endpoint__vip="192.0.2.255"),
    case("slipway_endpoint.vip", "'api' is not an IP address", "such as 192.0.2.10", endpoint__vip="api"),
    case("slipway_endpoint.vip", "needs a virtual address", "or mode: none", endpoint__vip=REMOVE),
    case("slipway_endpoint.mode", "there are 3 servers", "vip: ADDRESS", endpoint={"mode": "none"}),
    case("slipway_endpoint.mode", "without work", "remove the class", endpoint={"mode": "none"}, classes__server__count=1),
    case("slipway_endpoint.mode", "without load balancers", "role: loadbalancer", classes__lb=REMOVE),
    case("slipway_endpoint.mode", "'loadbalance' is not one", "did you mean loadbalancer?", endpoint__mode="loadbalance"),
    case("slipway_endpoint.vip", "mode none has no virtual address", "remove vip", **{**SINGLE, "endpoint": {"mode": "none", "vip": "192.0.2.10"}}),
    # names that others have taken
    case("slipway_hosts.localhost", "means something else to Ansible", "another name", hosts={"localhost": {"class": "agent", "address": "192.0.2.90"}}),
    case("slipway_hosts.spare", "means something else to Ansible", "another name", hosts={"spare": {"class": "agent", "address": "192.0.2.90"}}),
    case("slipway_classes.agent.labels.kubernetes.io/hostname", "Kubernetes itself keeps", "prefix of your own", classes__agent__labels={"kubernetes.io/hostname": "a"}),
    case("slipway_rke2.labels.node-role.kubernetes.io/etcd", "Kubernetes itself keeps", "leave it out", rke2__labels={"node-role.kubernetes.io/etcd": "true"}),
    # addresses
    case("slipway_network.cidr", "an address in a network", "did you mean 192.0.2.0/24?", network__cidr="192.0.2.1/24"),
    case("slipway_network.cidr", "'192.0.2.0' is not a network", "prefix length", network__cidr="192.0.2.0"),
    case("slipway_network.cidr", "it is missing", "such as 192.0.2.0/24", network__cidr=REMOVE),
    case("slipway_network.cidr", "overlaps with 10.42.0.0/16, RKE2's cluster-cidr unless another is set", "config.cluster-cidr", network__cidr="10.42.0.0/16"),
    case("slipway_network.cidr", "overlaps with 192.0.0.0/16, RKE2's service-cidr", "can't be changed later", rke2__config={"service-cidr": "192.0.0.0/16"}),
    case("slipway_network.cidr", "overlaps with fd00:42::/56, RKE2's cluster-cidr", "config.cluster-cidr", network={"cidr": "fd00:42::/64"}, endpoint__vip="fd00:42::a"),
    case("slipway_rke2.config.service-cidr", "have IPv6 first, and machines IPv4", "name an IPv4 network first", network__cidr6="2001:db8::/64",
         rke2__config={"cluster-cidr": "2001:db8:42::/56,10.42.0.0/16", "service-cidr": "2001:db8:43::/112,10.43.0.0/16"}),
    case("slipway_network.gateway", "is outside", "choose an address in", network__gateway="198.51.100.1"),
    case("slipway_network.gateway", "is also the address of prod-lb1", "change one", network__gateway="192.0.2.11"),
    case("slipway_network.dns[0]", "is also the address of prod-lb2", "change one", network__dns=["192.0.2.12"]),
    case("slipway_network.dns[1]", "'resolver' is not an IP address", "such as", network__dns=["192.0.2.1", "resolver"]),
    case("slipway_network.dns[1]", "is there twice", "remove one", network__dns=["192.0.2.1", "192.0.2.1"]),
    case("slipway_network.vlan", "4095 is too large", "between 1 and 4094", network__vlan=4095),
    case("slipway_network.vlan", "0 is too small", "between 1 and 4094", network__vlan=0),
    case("slipway_hosts.prod-agent1.vlan", "5000 is too large", "4094", hosts={"prod-agent1": {"vlan": 5000}}),
    case("slipway_hosts.prod-agent1.address", "is outside", "in 192.0.2.0/24", hosts={"prod-agent1": {"address": "203.0.113.9"}}),
    case("slipway_hosts.prod-agent1.address", "the broadcast address", "another", hosts={"prod-agent1": {"address": "192.0.2.255"}}),
    case("slipway_hosts.prod-agent1.address", "the network's own", "another", hosts={"prod-agent1": {"address": "192.0.2.0"}}),
    case("slipway_hosts.prod-agent1.address", "'192.0.2.999' is not", "such as", hosts={"prod-agent1": {"address": "192.0.2.999"}}),
    case("slipway_classes.agent.ip_offset", "overlap with those of class server, which ends at 23", "set it to 24 or more", classes__agent__ip_offset=22),
    case("slipway_classes.agent.ip_offset", "reach 401, but 192.0.2.0/24 ends at 254", "lower ip_offset", classes__agent__ip_offset=400),
    case("slipway_classes.agent.ip_offset", "2 machine(s) without addresses", "such as 41", classes__agent__ip_offset=REMOVE, hosts={}),
    # duplicates
    case("slipway_hosts.prod-agent1.address", "prod-lb1 and prod-agent1 both have the address 192.0.2.11",
         "change one", hosts={"prod-agent1": {"address": "192.0.2.11"}}),
    case("slipway_hosts.metal1.address", "both have the address 192.0.2.42", "change one", hosts={"prod-agent2": {},
         "metal1": {"class": "agent", "address": "192.0.2.42"}}),
    case("slipway_hosts.prod-agent1.vmid", "both have the VMID 4100", "change one", hosts={"prod-agent1": {"vmid": 4100}, "prod-agent2": {"vmid": 4100}}),
    case("slipway_hosts.prod-agent1.vmid", "which the cluster's record takes", "another VMID", hosts={"prod-agent1": {"vmid": 4000}}),
    case(
        "slipway_hosts.prod-agent2.mac",
        "prod-agent1 and prod-agent2 both have the MAC address BC:24:11:00:00:01",
        "change one",
        hosts={"prod-agent1": {"mac": "bc-24-11-00-00-01"}, "prod-agent2": {"mac": "BC24.1100.0001"}},
    ),
    case("slipway_hosts.prod-agent1.mac", "is not a MAC address", "twelve hexadecimal digits", hosts={"prod-agent1": {"mac": "bc:24"}}),
    case("slipway_hosts.prod-agent1.mac", "multicast", "printed on the card", hosts={"prod-agent1": {"mac": "01:00:5e:00:00:01"}}),
    # names
    case("slipway_cluster", "it is missing", "such as slipway_cluster: prod", cluster=REMOVE),
    case("slipway_cluster", "it is missing", "such as", cluster=""),
    case("slipway_cluster", "'Prod' can't be a cluster's name", "lower-case", cluster="Prod", hosts={}),
    case("slipway_cluster", "can't be a cluster's name", "30", cluster="p" * 32, hosts={}),
    case("slipway_hosts.node_1", "not a host name (RFC 1123)", "lower-case", hosts={"node_1": {"class": "agent", "address": "192.0.2.99"}}),
    case("slipway_hosts.-x", "not a host name", "first and last", hosts={"-x": {"class": "agent", "address": "192.0.2.99"}}),
    case("slipway_hosts." + "x" * 64, "has 64 characters", "at most 63", hosts={"x" * 64: {"class": "agent", "address": "192.0.2.99"}}),
    case("slipway_classes.agent2", "can't be a class's name", "a letter first and last", classes__agent2={"role": "agent"}),
    case("slipway_domain", "'K8S' is not a domain", "lower-case", domain="K8S"),
    case("slipway_domain", "prod-server1's full name has 256 characters", "253", domain=".".join(["a" * 60] * 4)),
    case("slipway_ssh.user", "is not a user's name", "lower-case", ssh__user="Admin User"),
    # misspelt
    case("slipway_proxmoxx", "there is no such variable", "did you mean slipway_proxmox?", proxmoxx={}),
    case("slipway_flavour", "there is no such variable", "docs/spec.md", flavour="lean"),
    case("slipway_network.gatway", "there is no such key", "did you mean gateway?", network__gatway="192.0.2.1"),
    case("slipway_classes.agent.memmory", "no such key", "did you mean memory?", classes__agent__memmory=1),
    case("slipway_hosts.prod-agent1.label", "no such key", "did you mean labels?", hosts={"prod-agent1": {"label": {}}}),
    case("slipway_kured.start-time", "no such key", "did you mean start_time?", kured={"start-time": "01:00"}),
    case("slipway_proxmox_api.api_hots", "no such key", "did you mean api_host?", proxmox_api={"api_hots": "pve1"}),
    case("slipway_classes.agent.role", "'worker' is not one of its values", "use one of", classes__agent__role="worker", hosts={}),
    case("slipway_classes.agent.role", "it is missing", "such as agent", classes__agent={"count": 1, "ip_offset": 41}, hosts={}),
    case("slipway_hosts.metal1.class", "there is no class agnet", "did you mean agent?", hosts={"metal1": {"class": "agnet"}}),
    case("slipway_hosts.metal1", "its class is not known", "set class to one of agent, lb, server", hosts={"metal1": {}}),
    case("slipway_hosts.prod-agnet2", "its class is not known", "did you mean prod-agent2?", hosts={"prod-agnet2": {}}),
    case("slipway_hosts.prod-agent02", "its class is not known", "did you mean prod-agent2? (indexes have no leading zeros)", hosts={"prod-agent02": {}}),
    case("slipway_hosts.prod-agent1.class", "one of class agent", "rename", hosts={"prod-agent1": {"class": "server"}}),
    case("slipway_hosts.prod-agent1.index", "the name says 1", "remove index", hosts={"prod-agent1": {"index": 3}}),
    case("slipway_hosts.metal1.index", "0 is too small", "between 1 and", hosts={"metal1": {"class": "agent", "index": 0}}),
    case("slipway_hosts.metal1.address", "needs an address", "set address, or index", hosts={"metal1": {"class": "agent"}}),
    case("slipway_hosts.prod-agent1.node", "PVE node pve4 is not in slipway_proxmox.nodes", "did you mean", hosts={"prod-agent1": {"node": "pve4"}}),
    case("slipway_classes.agent.nodes[1]", "PVE node other is not in", "use one of: pve1, pve2, pve3", classes__agent__nodes=["pve1", "other"]),
    case("slipway_classes.lb.image", "image debian12-noagnet is not in slipway_images",
         "did you mean debian12-noagent?", images={"debian12-noagent": {}}, classes__lb__image="debian12-noagnet"),
    # images
    case("slipway_images.x.url", "preset and url are all sources", "keep one", images={"x": {"preset": "debian12", "url": "https://i.example.com/a.qcow2"}}),
    case("slipway_images.x.preset", "there is no preset debain12", "did you mean debian12?", images={"x": {"preset": "debain12"}}),
    case("slipway_images.x.checksum", "nothing tells whether", 'set checksum: "sha256', images={"x": {"url": "https://i.example.com/a.qcow2"}}),
    case("slipway_images.x.checksum", "are both set", "keep one", images={"x": {"url": "https://i.example.com/a.qcow2", "checksum": "sha256:" + "0" * 64, "checksum_url": "https://i.example.com/S"}}),
    case("slipway_images.x.checksum", "a sha256 checksum has 64", "copy it whole", images={"x": {"url": "https://i.example.com/a.qcow2", "checksum": "sha256:12"}}),
    case("slipway_images.x.checksum", "'12' is not a checksum", "sha512:", images={"x": {"url": "https://i.example.com/a.qcow2", "checksum": "12"}}),
    case("slipway_images.x.checksum_url", "a preset brings its own", "remove it", images={"x": {"preset": "debian12", "checksum_url": "https://i.example.com/S"}}),
    case("slipway_images.x.checksum_url", "nothing is downloaded", "set url", images={"x": {"checksum_url": "https://i.example.com/S"}}),
    case("slipway_images.x.url", "packed (.tar.gz)", "Unpack it", images={"x": {"url": "https://i.example.com/a.tar.gz", "checksum": "sha256:" + "0" * 64}}),
    case("slipway_images.x.url", "can't be told from its name", "Set format", images={"x": {"url": "https://i.example.com/a.img.xz", "checksum": "sha256:" + "0" * 64}}),
    case("slipway_images.x.format", "only a download", "remove it", images={"x": {"preset": "debian12", "format": "raw"}}),
    case("slipway_classes.lb.nics[0].model", "not a card", "e1000e", classes__lb__nics=[{"bridge": "vmbr1", "model": "e1000x"}]),
    case("slipway_classes.lb.tags[0]", "one that slipway manages", "another word", classes__lb__tags=["name.x"]),
    case("slipway_images.x.mirror", "only a preset", "remove it", images={"x": {"mirror": "https://i.example.com"}}),
    case("slipway_images.debian13.mirror", "only a preset", "remove it", images={"debian13": {"mirror": "https://i.example.com", "template": 9000}}),
    case("slipway_images.x.storage", "names its storage", "remove it", images={"x": {"volume": "local:import/a.qcow2", "storage": "local"}}),
    case("slipway_images.x.user_data", "would not know", "#cloud-config", images={"x": {"preset": "debian12", "user_data": "packages: [x]"}}),
    case("slipway_images.x.user_data", "a private key (not shown)", "leave it out", images={"x": {"preset": "debian12", "user_data": "#cloud-config\n-----BEGIN PRIVATE KEY-----"}}),
    case("slipway_images.x.sha256", "no such key", "checksum", images={"x": {"sha256": "1"}}),
    # further options of the VM
    case("slipway_classes.agent.vm.memory", "a place of its own", "use memory", classes__agent__vm={"memory": 1}),
    case("slipway_classes.server.vm.allow_restart", "a place of its own", "use the verb reboot, which takes one", classes__server__vm={"allow_restart": True}),
    case("slipway_classes.agent.vm.memmory", "proxmox_vm has no such option", "use one of", classes__agent__vm={"memmory": 1}),
    case("slipway_classes.agent.vm.protecton", "proxmox_vm has no such option", "did you mean protection?", classes__agent__vm={"protecton": True}),
    case("slipway_classes.agent.vm.bios", "'efi' is not one of its values", "use one of: seabios, ovmf", classes__agent__vm={"bios": "efi"}),
    case("slipway_hosts.prod-agent1.vm.config.cipassword", "a secret has no place here", "public_keys", hosts={"prod-agent1": {"vm": {"config": {"cipassword": "x"}}}}),
    case("slipway_classes.agent.vm.config.net0", "can't be set past the options", "use nics", classes__agent__vm={"config": {"net0": "virtio"}}),
    case("slipway_hosts.prod-agent1.vm.balloon", "'much' is not a whole number", "number", hosts={"prod-agent1": {"vm": {"balloon": "much"}}}),
    case("slipway_classes.agent.vm.startup.order", "'first' is not a whole number", "number", classes__agent__vm={"startup": {"order": "first"}}),
    case("slipway_classes.agent.vm.disks.scsi1.siez", "no such key", "did you mean size?", classes__agent__vm={"disks": {"scsi1": {"siez": 1}}}),
    case("slipway_classes.agent.vm.cloud_init.user", "a place of its own", "use slipway_ssh.user", classes__agent__vm={"cloud_init": {"user": "x"}}),
    case("slipway_classes.agent.vm.cloud_init.password", "a secret has no place here (not shown)", "public_keys", classes__agent__vm={"cloud_init": {"password": "hunter2"}}),
    # more network cards
    case("slipway_classes.agent.nics[0].bridge", "it is missing", "vmbr1", classes__agent__nics=[{"vlan": 3}]),
    case("slipway_classes.agent.nics[0].mac", "the same on each machine", "per host", classes__agent__nics=[{"bridge": "vmbr1", "mac": "bc:24:11:00:00:09"}]),
    case("slipway_classes.agent.nics[1].cidr", "overlaps with slipway_network.cidr", "another network", classes__agent__nics=[{"bridge": "vmbr1"}, {"bridge": "vmbr2", "cidr": "192.0.2.128/25"}]),
    case("slipway_classes.agent.nics[0].ip_offset", "machine(s) from 41 on reach 42", "larger", classes__agent__nics=[{"bridge": "vmbr1", "cidr": "198.51.100.0/27"}]),
    case("slipway_hosts.prod-agent1.nics[0].address", "is outside 198.51.100.0/24", "choose", hosts={"prod-agent1": {"nics": [{"bridge": "vmbr1", "cidr": "198.51.100.0/24", "address": "203.0.113.1"}]}}),
    case("slipway_hosts.prod-agent1.nics[0].cidr", "needs its network", "such as", hosts={"prod-agent1": {"nics": [{"bridge": "vmbr1", "address": "203.0.113.1"}]}}),
    case("slipway_hosts.prod-agent1.nics[0].dhcp", "fixed already", "remove", hosts={"prod-agent1": {"nics": [{"bridge": "vmbr1", "dhcp": "yes", "cidr": "198.51.100.0/24"}]}}),
    case("slipway_hosts.prod-agent2.nics[0].mac", "both have the MAC address BC:24:11:00:00:09", "change", hosts={"prod-agent1": {"mac": "BC:24:11:00:00:09"}, "prod-agent2": {"nics": [{"bridge": "vmbr1", "mac": "bc24.1100.0009"}]}}),
    case("slipway_hosts.prod-agent2.nics", "both have the address 198.51.100.41", "change", hosts={"prod-agent2": {"nics": [{"bridge": "vmbr1", "cidr": "198.51.100.0/24", "address": "198.51.100.41"}]}}, classes__agent__nics=[{"bridge": "vmbr1", "cidr": "198.51.100.0/24"}]),
    # dual stack
    case("slipway_network.cidr6", "is not an IPv6 network", "slipway_network.cidr", network__cidr6="198.51.100.0/24"),
    case("slipway_network.cidr6", "an IPv6 network already", "remove cidr6", network={"cidr": "2001:db8::/64", "cidr6": "2001:db8:1::/64"}, endpoint__vip="2001:db8::10", hosts={}),
    case("slipway_network.gateway6", "is outside slipway_network.cidr6", "choose", network__cidr6="2001:db8::/64", network__gateway6="2001:db8:9::1"),
    case("slipway_network.gateway6", "there is no second network", "cidr6", network__gateway6="2001:db8:9::1"),
    case("slipway_hosts.prod-agent1.address6", "is outside slipway_network.cidr6", "choose", network__cidr6="2001:db8::/64", hosts={"prod-agent1": {"address6": "2001:db8:9::1"}}),
    case("slipway_classes.agent.ip_offset", "outside 2001:db8::/125", "larger cidr6", network__cidr6="2001:db8::/125"),
    # placement
    case("slipway_placement.strategy", "'memroy' is not one", "did you mean memory?", placement={"strategy": "memroy"}),
    case("slipway_placement.anti_affinity", "'maybe' is not one", "use one of: false, true, required", placement={"anti_affinity": "maybe"}),
    case("slipway_classes.agent.placement.strategy", "'x' is not one", "round_robin", classes__agent__placement={"strategy": "x"}),
    case("slipway_hosts.prod-agent1.nodes[0]", "PVE node pve9 is not in", "did you mean", hosts={"prod-agent1": {"nodes": ["pve9"]}}),
    case("slipway_class", "there is no class agents", "did you mean agent?", **{"class": "agents"}),
    case("slipway_role", "'servers' is not one of its values", "did you mean server?", role="servers"),
    # types and limits
    case("slipway_network", "'192.0.2.0/24' is not a map", "write keys and values", network="192.0.2.0/24"),
    case("slipway_classes", "a list is not a map", "write names", classes=[{"role": "server"}]),
    case("slipway_classes.agent.count", "'two' is not a whole number", "write a number", classes__agent__count="two"),
    case("slipway_classes.agent.count", "-1 is too small", "between 0 and", classes__agent__count=-1),
    case("slipway_classes.agent.cores", "0 is too small", "between 1 and", classes__agent__cores=0),
    case("slipway_classes.server.memory", "1024 MiB are too little for a server", "at least 2048", classes__server__memory=1024),
    case("slipway_classes.server.memory", "16 MiB are too little for a server", "in MiB, not in GiB", classes__server__memory=16),
    case("slipway_hosts.prod-agent1.disk", "4 GiB are too little for a agent", "at least 8", hosts={"prod-agent1": {"disk": 4}}),
    case("slipway_hosts.metal1.mac", "known by its MAC address", "set it, or remove power", hosts={"metal1": {"class": "agent", "boot": "pxe", "power": {"driver": "manual"}}}),
    case("slipway_classes.agent.vm.boot", "boots from its disk", "remove it", classes__agent__boot="pxe", classes__agent__vm={"boot": ["net0"]}),
    case("slipway_classes.agent.vm.efi_disk.secure_boot", "is signed", "make the VM from an image", classes__agent__boot="pxe", classes__agent__vm={"efi_disk": {"secure_boot": "yes"}}),
    case("slipway_hosts.prod-agent1.vm.cloud_init", "the boot server tells", "install_system", hosts={"prod-agent1": {"boot": "pxe", "vm": {"cloud_init": {"upgrade": True}}}}),
    case("slipway_replace", "'maybe' is not true or false", "write true or false", replace="maybe"),
    case("slipway_purge", "-2 is too small", "between", purge=-2),
    case("slipway_join.batch_size", "'many' is no batch", 'a share such as "25%"', join={"batch_size": "many"}),
    case("slipway_join.batch_size", "'0%' is no batch", "number", join={"batch_size": "0%"}),
    case("slipway_auto_reboot", "room for 1 windows of 1h", "allow more hours", auto_reboot={"enabled": True, "hours": [3], "duration": "1h"}, classes__lb__count=2),
    case("slipway_loadbalancer.publish.6443", "need this port themselves", "another one", loadbalancer={"publish": {6443: 443}}),
    case("slipway_loadbalancer.publish.http", "'http' is not a port", "from 1 to", loadbalancer={"publish": {"http": 80}}),
    case("slipway_loadbalancer.publish.80", "0 is too small", "between 1", loadbalancer={"publish": {80: 0}}),
    case("slipway_loadbalancer.publish", "no host holds a virtual address", "mode: loadbalancer", loadbalancer={"publish": {80: 80}}, endpoint={"mode": "external", "vip": "192.0.2.10"}, classes__lb=REMOVE),
    case("slipway_loadbalancer.publish.443", "takes this port before haproxy", "another one", loadbalancer={"publish": {443: 443}, "publish_clients": True}, endpoint__mode="servers"),
    case("slipway_loadbalancer.publish.2379", "need this port themselves", "another one", loadbalancer={"publish": {2379: 80}}, endpoint__mode="servers"),
    case("slipway_rolling.batch_size", "'all' is no batch", "number", rolling={"batch_size": "all"}),
    case("slipway_proxmox.nodes", "it is missing", "such as", proxmox__nodes=REMOVE),
    case("slipway_proxmox.nodes", "it is empty", "such as", proxmox__nodes=[]),
    case("slipway_proxmox.vmid_start", "99 is too small", "between 100", proxmox__vmid_start=99),
    case("slipway_proxmox.storage", "not a Proxmox storage's name", "its ID alone", proxmox__storage="local:lvm"),
    case("slipway_images.debian12.volume", "is not a Proxmox volume", "local:import/debian13.qcow2", images={"debian12": {"volume": "debian12.qcow2"}}),
    case("slipway_ssh", "it is missing", "public_keys", ssh=REMOVE),
    case("slipway_ssh.public_keys", "it is missing", "nobody can log in", ssh__public_keys=REMOVE),
    case("slipway_ssh.public_keys", "it is empty", "nobody can log in", ssh__public_keys=[]),
    case("slipway_ssh.public_keys[0]", "'~/.ssh/id.pub' is not an SSH public key", "the line of the .pub file", ssh__public_keys=["~/.ssh/id.pub"]),
    case("slipway_ssh.public_keys[0]", "damaged", "the .pub file", ssh__public_keys=["ssh-ed25519 AAAA!"]),
    case("slipway_ssh.public_keys[0]", "don't agree", "the .pub file", ssh__public_keys=[KEY.replace("ssh-ed25519", "ssh-rsa")]),
    case("slipway_ssh.public_keys[0]", "a private key (not shown)", "the public half", ssh__public_keys=["-----BEGIN OPENSSH PRIVATE KEY-----"]),
    case("slipway_ssh.host_key_source", "is not one of its values", "did you mean accept_new?", ssh__host_key_source="accept-new"),
    case("slipway_classes.agent.tags[0]", "is one that slipway manages", "another word", classes__agent__tags=["role.server"]),
    case("slipway_classes.agent.tags[0]", "'a b' is not a Proxmox tag", "use letters", classes__agent__tags=["a b"]),
    case("slipway_classes.agent.taints[0]", "is not a taint", "key=value:Effect", classes__agent__taints=["dedicated"]),
    case("slipway_classes.agent.labels.site", "is not a label's value", "63", classes__agent__labels={"site": "a b"}),
    case("slipway_classes.lb.labels", "no node of the cluster", "remove it", classes__lb__labels={"a": "b"}),
    # the connection
    case("slipway_proxmox_api.api_user", "the realm is missing", "root@pve", proxmox_api={"api_user": "root"}),
    case("slipway_proxmox_api.fingerprint", "not a SHA-256 fingerprint", "32 bytes", proxmox_api={"fingerprint": "aa:bb"}),
    # RKE2
    case("slipway_rke2.channel", "version and channel are both set", "keep version", rke2__channel="stable"),
    case("slipway_upgrade_to", "slipway_rke2.version names v1.35.7+rke2r1", "change it there", upgrade_to="v1.36.2+rke2r1"),
    case("slipway_upgrade_to", "is older than 1.24", "still maintained", rke2={}, upgrade_to="v1.19.5+rke2r1"),
    case("slipway_rke2.version", "'1.35' is not an RKE2 version", "v1.35.7+rke2r1", rke2__version=1.35),
    case("slipway_rke2.version", "'v1.35.7' is not an RKE2 version", "with its revision", rke2__version="v1.35.7"),
    case("slipway_rke2.version", "is a release candidate", "released version", rke2__version="v1.35.8-rc1+rke2r1"),
    case("slipway_rke2.version", "is older than 1.24", "still maintained", rke2__version="v1.19.5+rke2r1"),
    case("slipway_rke2.channel", "is not an RKE2 channel", 'in quotes, such as "v1.35"', rke2={"channel": 1.35}),
    case("slipway_rke2.channel", "release candidates", "use stable", rke2={"channel": "testing"}),
    case("slipway_rke2.artifact_url", "is not a URL", "https://", rke2__artifact_url="ftp://x"),
    case("slipway_packages.apt[0].key", "is not a PGP public key", "gpg --armor", packages={"apt": [{"url": "http://mirror.example.com", "key": "x"}]}),
    case("slipway_packages.rpm[0].url", "it is missing", "such as http://mirror", packages={"rpm": [{}]}),
    case("slipway_rke2.artifact_url", "carries a user", "shown in logs", rke2__artifact_url="https://u:p@mirror.example.com/x"),
    case("slipway_rke2.config.cnni", "no such key", "did you mean cni?", rke2__config={"cnni": "canal"}),
    case("slipway_rke2.agent_config.cni", "only a server knows this key", "slipway_rke2.server_config", rke2__agent_config={"cni": "canal"}),
    case("slipway_classes.agent.rke2_config.etcd-s3", "only a server", "server_config", classes__agent__rke2_config={"etcd-s3": True}),
    case("slipway_hosts.prod-agent1.rke2_config.tls-san", "only a server", "server_config", hosts={"prod-agent1": {"rke2_config": {"tls-san": []}}}),
    case("slipway_hosts.prod-server1.rke2_config.cluster-cidr", "must be equal on all servers",
         "slipway_rke2.server_config", hosts={"prod-server1": {"rke2_config": {"cluster-cidr": "198.51.100.0/24"}}}),
    case("slipway_classes.server.rke2_config.disable-kube-proxy", "must be equal on all servers", "server_config",
         classes__server__rke2_config={"disable-kube-proxy": True}),
    # kured
    case("slipway_kured.start_time", "YAML reads an unquoted 22:00", "in quotes", kured={"start_time": 1320}),
    case("slipway_kured.start_time", "'25:00' is not a time", "HH:MM", kured={"start_time": "25:00"}),
    case("slipway_kured.end_time", "no length", "later than start_time", kured={"start_time": "05:00"}),
    case("slipway_kured.end_time", "passes midnight", "allow all days", kured={"start_time": "22:00", "end_time": "04:00", "days": ["sa"]}),
    case("slipway_kured.days[0]", "'saturday' is not one of its values", "did you mean sa?", kured={"days": ["saturday"]}),
    case("slipway_kured.days", "no day with a window", "enabled: false", kured={"days": []}),
    case("slipway_kured.time_zone", "is not a time zone", "Europe/Berlin", kured={"time_zone": "+02:00"}),
    case("slipway_kured.enabled", "'enabled' is not true or false", "write true", kured={"enabled": "enabled"}),
]  # fmt: skip


@pytest.mark.parametrize("changes, path, problem, fix", CASES)
def test_bad_input(changes, path, problem, fix):
    errors = spec_errors(changed(**changes))
    at_path = [each for each in errors if each["path"] == path]
    assert at_path, errors_text(errors)
    hits = [each for each in at_path if problem in each["problem"] and fix in each["fix"]]
    assert hits, errors_text(at_path)
    assert len(errors) <= 3, f"one mistake, few complaints: {errors_text(errors)}"


def test_good_input():
    assert spec_errors(SPEC) == []


@pytest.mark.parametrize(
    "changes",
    [
        SINGLE,
        {"network": {"cidr": "2001:db8::/64", "gateway": "2001:db8::1", "dns": "2001:db8::1"}, "endpoint__vip": "2001:db8::10"},
        {"classes__agent__count": "2", "network__dns": "192.0.2.1,192.0.2.2", "replace": "false", "kured": {"enabled": "no"}},
        {"network__vlan": "", "domain": "", "role": "", "target_hosts": "", "rke2__channel": ""},
        {"rke2": {"channel": "v1.34", "config": {"cni": ["multus", "canal"], "etcd-s3-retention": 3}}},
        {"rke2__server_config": {"cluster-cidr": "198.18.0.0/16"}, "classes__server__rke2_config": {"cluster-cidr": "198.18.0.0/16"}},
        {"kured": {"start_time": "22:00", "end_time": "04:00"}},
        {"kured": {"enabled": False, "days": [], "start_time": "05:00"}},
        {"hosts": {"metal1": {"class": "agent", "index": 9}, "metal2": {"class": "agent", "address": "192.0.2.200"}}},
        {"hosts": None, "images": None, "limit": "prod-agent1,rke2_server"},
        {"images": {"debian13": {"mirror": "https://m.example.com"}}},
        {"images": {"a": {"preset": "debian12", "mirror": "https://m.example.com"}, "b": {"url": "https://i.example.com/b.qcow2", "checksum": "sha512:" + "0" * 128}}},
        {"images": {"a": {"url": "https://i.example.com/b.qcow2.xz", "checksum": "sha256:" + "0" * 64}, "b": {"url": "https://i.example.com/get?b", "format": "raw", "checksum": "sha256:" + "0" * 64}}},
        {"images": {"a": {"preset": "microos", "user_data": "#cloud-config"}}, "classes__lb__image": "a"},
        {"classes__agent__vm": {"bios": "ovmf", "efi_disk": {"storage": "local-lvm"}, "disks": {"scsi1": {"size": "100"}}, "protection": "true"}},
        {"classes__agent__labels": {"node-role.kubernetes.io/worker": "", "topology.kubernetes.io/zone": "a"}},
        {"classes__agent__vm": {"cloud_init": {"upgrade": True}, "config": {"args": "-x"}}},
        {"classes__agent__nics": [{"bridge": "vmbr1", "cidr": "198.51.100.0/24"}, {"bridge": "vmbr2", "dhcp": True, "vlan": "7"}]},
        {"network__cidr6": "2001:db8::/64", "network__gateway6": "fe80::1"},
        {"placement": {"strategy": "memory", "anti_affinity": True, "overcommit": "yes"}, "classes__agent__placement": {"anti_affinity": "required"}},
        {"_private": 1, "machine": {}, "classes__agent__labels": {"example.com/rack": 3, "gpu": True}},
    ],
)  # fmt: skip
def test_more_good_input(changes):
    assert spec_errors(changed(**changes)) == []


def test_all_errors_at_once():
    spec = changed(
        classes__server__count=4,
        endpoint__vip="192.0.2.1",
        network__vlna=3,
        hosts={"prod-agent1": {"mac": "x"}, "Bad": {"class": "agent", "address": "192.0.2.77"}},
        rke2={"version": "latest", "config": {"flannel-backend": "vxlan"}},
        ssh={},
    )
    paths = {each["path"] for each in spec_errors({**spec, "slipway_clusterr": "x"})}
    assert paths == {
        "slipway_clusterr", "slipway_classes.server.count", "slipway_endpoint.vip", "slipway_network.vlna",
        "slipway_hosts.prod-agent1.mac", "slipway_hosts.Bad", "slipway_rke2.version", "slipway_rke2.config.flannel-backend",
        "slipway_ssh.public_keys",
    }  # fmt: skip


def test_nothing_given():
    errors = spec_errors({})
    assert {each["path"] for each in errors if each["problem"] == "it is missing"} == {
        name for name, field in VARIABLES.items() if field.required
    }


def test_secrets_are_never_shown():
    spec = changed(
        proxmox_api={"api_token_secret": ["hunter2"], "api_password": {"x": "hunter2"}, "api_token_id": "ci"},
        rke2__config={"token": "hunter2", "etcd-s3-secret-key": "hunter2"},
        rke2__agent_config={"etcd-s3-access-key": ["hunter2"]},
        proxy={"url": "http://robot:hunter2@or-not@proxy.example.com", "images": ["hunter2"]},
        ssh__password_hash="$6$hunter2",
    )
    errors = spec_errors(spec)
    assert len(errors) >= 6
    assert "hunter2" not in errors_text(errors)
    assert "proxmox_api" not in public(spec) and "hunter2" not in str(public(spec)["ssh"])


@pytest.mark.parametrize(
    ("url", "good"),
    [
        ("http://proxy.example.com:3128", True),
        ("http://robot:hunter%402@[2001:db8::1]:3128/", True),
        ("http://robot@proxy.example.com", False),
        ("http://robot:a b@proxy.example.com", False),
        ("proxy.example.com:3128", False),
    ],
)
def test_a_proxy_may_want_a_password(url, good):
    assert ([] if good else ["slipway_proxy.url"]) == [
        each["path"] for each in spec_errors(changed(proxy={"url": url}))
    ]


def test_who_adds_a_machine_names_it_or_its_class():
    (error,) = spec_errors(SPEC, extra=[{"name": "", "class": ""}])
    assert (error["path"], error["problem"]) == ("slipway_class", "it is missing")
    assert "-e slipway_class=agent" in error["fix"]
    assert spec_errors(SPEC, extra=[{"name": "", "class": "agent"}, {"name": "prod-agent3", "class": ""}]) == []


def test_every_error_has_all_three_parts():
    for each in CASES:
        for error in spec_errors(changed(**each.values[0])):
            assert set(error) == {"path", "problem", "fix"}
            assert all(isinstance(value, str) and value for value in error.values())


def test_a_resolved_channel_is_checked_for_its_keys():
    spec = changed(rke2={"channel": "stable", "config": {"helm-controller-arg": ["x"]}})
    assert spec_errors(spec) == []
    (error,) = spec_errors(spec, rke2="v1.34.2+rke2r1")
    assert error["path"] == "slipway_rke2.config.helm-controller-arg"
    assert "RKE2 v1.34.2+rke2r1 doesn't know this key" in error["problem"]
    assert "v1.34.10+rke2r1" in error["fix"]


junk = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.text(max_size=8),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=6), inner, max_size=3),
    max_leaves=6,
)


@given(name=st.sampled_from(sorted(VARIABLES)), value=junk)
def test_no_value_makes_it_crash(name, value):
    spec = deepcopy(SPEC)
    spec[name] = value
    spec_errors(spec)
    normalise(spec)


leaves = [(name, option) for name, field in VARIABLES.items() for option in field.options] + [
    (f"slipway_{kind}s", key) for kind in ("classe", "host") for key in VARIABLES[f"slipway_{kind}s"].values.options
]


@given(leaf=st.sampled_from(leaves), value=junk)
def test_no_inner_value_makes_it_crash(leaf, value):
    name, option = leaf
    spec = deepcopy(SPEC)
    place = spec.setdefault(name, {})
    if name == "slipway_classes":
        place = place["agent"]
    elif name == "slipway_hosts":
        place = place["prod-agent2"]
    place[option] = value
    spec_errors(spec)


# --- a plan that knows what exists


def existing(name="prod-old1", **more):
    return {
        "name": name,
        "vmid": 900,
        "node": "pve1",
        "role": "agent",
        "class": "agent",
        "state": "joined",
        "cluster": "prod",
        "address": "192.0.2.77",
        **more,
    }


@pytest.mark.parametrize(
    "machine, path, words",
    [
        (existing(address="192.0.2.10"), "slipway_endpoint.vip", "192.0.2.10 is also the address of prod-old1"),
        (existing(**{"class": "gpu"}), "slipway_classes.gpu", "prod-old1 carries the tag class.gpu"),
        (existing(address="192.0.2.42"), "slipway_hosts.prod-agent2.address", "both have the address 192.0.2.42"),
    ],
)
def test_plan_errors(machine, path, words):
    errors = plan_errors(plan_machines(SPEC, existing=[machine]), SPEC)
    assert [each for each in errors if each["path"] == path and words in each["problem"]], errors


def test_a_good_plan_has_no_errors():
    assert plan_errors(plan_machines(SPEC, existing=[existing()]), SPEC) == []
    machines = plan_machines(SPEC, existing=[existing(address="192.0.2.21")])
    assert plan_errors(machines, SPEC) == []
    assert [m["name"] for m in machines if m["role"] == "server"] == [f"prod-server{i}" for i in (2, 3, 4)], (
        "1 is taken"
    )


def test_an_even_number_of_servers_is_seen_where_some_exist():
    built = [existing(f"prod-server{i}", vmid=900 + i, role="server", address=f"192.0.2.{20 + i}") for i in (1, 2, 3)]
    spec = changed(classes__server__count=1, hosts={"prod-server4": {}}, classes__server__ip_offset=21)
    (error,) = [each for each in plan_errors(plan_machines(spec, existing=built), spec) if "servers" in each["problem"]]
    assert error["path"] == "slipway_hosts.prod-server4" and "there would be 4 servers" in error["problem"]
    fourth = existing("prod-server4", vmid=904, role="server", address="192.0.2.24")
    assert plan_errors(plan_machines(spec, existing=[*built, fourth]), spec) == [], "the first of two that join"


def test_a_full_network_is_told():
    spec = changed(network__cidr="192.0.2.0/26", hosts={})
    built = [existing(f"prod-agent{i}", vmid=900 + i, address=f"192.0.2.{40 + i}") for i in range(1, 24)]
    assert plan_errors(plan_machines(spec, existing=built), spec) == []
    errors = plan_errors(plan_machines(spec, existing=built, extra=[{"class": "agent"}]), spec)
    assert [(each["path"], each["problem"]) for each in errors] == [
        ("slipway_classes.agent.ip_offset", "prod-agent24 would have no address in 192.0.2.0/26")
    ]


# --- values


@pytest.mark.parametrize(
    "value, flag",
    [("false", False), ("False", False), ("no", False), ("0", False), (0, False), ("true", True), ("YES", True), (1, True),
     (True, True), ("maybe", None), (2, None), (None, None), ([], None)],
)  # fmt: skip
def test_as_bool(value, flag):
    assert as_bool(value) is flag


@pytest.mark.parametrize(
    "value, number", [("3", 3), (3, 3), (3.0, 3), (3.5, None), (True, None), ("3G", None), ("", None)]
)
def test_as_int(value, number):
    assert as_int(value) == number


def test_plain_gives_plain_types():
    class Tagged(str):
        __slots__ = ()

    class Vaulted:
        def __str__(self):
            return "opened"

    result = plain({Tagged("a"): (Tagged("b"), Vaulted())})
    assert result == {"a": ["b", "opened"]}
    assert [type(item) for item in result["a"]] == [str, str]
    assert type(next(iter(result))) is str


def test_nearest_prefers_the_closest():
    assert nearest("slipway-cluster", VARIABLES) == "slipway_cluster"
    assert nearest("xyz", VARIABLES) is None


def test_normal_form_is_stable():
    once = normalise(SPEC)
    assert normalise(once) == once
    assert once["ssh"]["host_key_source"] == "agent"
    assert once["kubernetes"]["artifact_url"].startswith("https://github.com/")
    assert normalise({"slipway_replace": "false"})["replace"] is False
