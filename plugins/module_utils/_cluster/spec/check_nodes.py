# SPDX-License-Identifier: GPL-3.0-or-later
"""The machines themselves, judged together before RKE2 is installed on one. Pure.

looks are {machine: answer of host_preflight_info}; machines are those of the plan that were looked at. What has joined
already is only asked about what concerns the new ones.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._common.formats import rke2_version
from ..._common.values import Problem, as_bool, grouped, natural_sort, plain, problem
from ..._node.host import ARCHITECTURES
from ..._node.journal import MEMORY_CGROUP
from . import k3s
from .declared import wanted_role
from .normal import Spec, distribution_in, normalise, reworded
from .rke2_settings import pod_network, rke2_machine_config, settings

# Beside the distribution's own; the last is the embedded registry's.
ETCD_PORTS = (2379, 2380)
KUBELET_PORT = 10250
REGISTRY_PORT = 5001
# Of its memory, a kernel and the graphics of a Raspberry Pi keep up to a fifth.
USABLE_MEMORY = 0.8
# Where pods' packets travel between nodes.
OVERLAY_PORTS = {"canal": 8472, "cilium": 8472, "calico": 4789, "flannel": 4789}
# Of many agents, each tries the way to this many others.
NEIGHBOURS = 3
# Seconds; certificates and etcd's leases bear no more for long.
CLOCK_LIMIT = 1.0
# Milliseconds; etcd's makers ask for this much of a disk.
WRITE_LIMIT = 10
# From this minor on, the kubelet refuses control groups of version 1.
CGROUP2_MINOR = 35

Looks = Mapping[str, Mapping[str, Any]]
Machines = Iterable[Mapping[str, Any]]


def _tcp_ports(role: str, other: str, spec: Spec) -> list[int]:
    """The ports of another machine that one has to reach, by what both are going to be."""
    distribution, mirror = distribution_in(spec), settings(spec, "server").on("embedded-registry")
    if "loadbalancer" in (role, other):
        return [] if other == "agent" or role == other else [*distribution.ports]
    ports = {KUBELET_PORT, *((REGISTRY_PORT, distribution.register_port) if mirror else ())}
    if other == "server":
        ports.update(distribution.ports, ETCD_PORTS if role == "server" else ())
    return sorted(ports)


def _overlay_port(spec: Spec) -> int | None:
    if spec["distribution"] == "k3s":
        return k3s.OVERLAY_PORTS.get("".join(settings(spec, "server").texts("flannel-backend")) or "vxlan")
    return OVERLAY_PORTS.get(pod_network(spec))


def preflight_peers(name: str, machines: Machines, spec: Mapping) -> list[dict[str, Any]]:
    """The hosts and ports that a host has to reach, as host_preflight_info takes them."""
    normal = normalise(spec)
    known = {machine["name"]: machine for machine in map(plain, machines)}
    roles = {each: wanted_role(machine, normal) for each, machine in known.items()}
    role = roles[name]
    alike = natural_sort(each for each in known if roles[each] == role)
    near = {alike[(alike.index(name) + step) % len(alike)] for step in range(1, NEIGHBOURS + 1)}
    overlay = _overlay_port(normal)
    found = []
    for other in natural_sort(known):
        machine, others = known[other], roles[other]
        if other == name or "joined" == known[name]["state"] == machine["state"]:
            continue
        if role == others == "agent" and other not in near:
            continue
        # The port of a node that runs is silent, as nobody but the kernel listens there.
        nodes = "loadbalancer" not in (role, others)
        udp = [overlay] if overlay and nodes and machine["state"] != "joined" else []
        ports = {"tcp": _tcp_ports(role, others, normal), "udp": udp}
        found.append({"name": other, "address": machine["address"], **ports})
    return found


def node_errors(looks: Looks, machines: Machines, spec: Mapping, version: str = "") -> list[Problem]:
    """Everything about the machines that would break the cluster; version is the one to be installed."""
    normal, seen, known = normalise(spec), _seen(looks), list(map(plain, machines))
    nodes = (each for machine in _new_nodes(seen, known, normal) for each in _node(machine, seen, normal, version))
    return [*_twins(seen), *_clocks(seen), *_ways(seen), *reworded(nodes, normal)]


def node_notes(looks: Looks, machines: Machines, spec: Mapping) -> list[str]:
    """What the cluster can live with, and a user may want to know before it is built."""
    normal, seen = normalise(spec), _seen(looks)
    notes = []
    for machine in _new_nodes(seen, list(map(plain, machines)), normal):
        name, look = machine["name"], seen[machine["name"]]
        config = rke2_machine_config(machine, normal)
        if (look["write_ms"] or 0) > WRITE_LIMIT:
            notes.append(
                f"{name}: the disk takes {look['write_ms']} ms to keep a record of etcd, which wants {WRITE_LIMIT} or"
                " less: use a solid-state disk that it needn't share, or elections will disturb the cluster"
            )
        if not look["name_servers"] and not config.get("resolv-conf"):
            notes.append(
                f"{name}: its name servers are none that pods can reach (loopback, or none at all), so RKE2 gives them"
                " 8.8.8.8: set slipway_network.dns, or the RKE2 key resolv-conf to a file with others"
            )
        if look["selinux"] == "enforcing" and not as_bool(config.get("selinux")):
            notes.append(f"{name}: SELinux is enforcing, but containers run without labels: set the RKE2 key selinux")
    return list(map(distribution_in(normal).reword, notes))


def _seen(looks: Looks) -> dict[str, dict[str, Any]]:
    return {name: look for name, look in plain(looks).items() if "ways" in look}


def _new_nodes(seen: Looks, machines: list[dict], spec: Spec) -> Iterator[dict]:
    for machine in machines:
        if machine["name"] in seen and machine["state"] != "joined" and wanted_role(machine, spec) != "loadbalancer":
            yield machine


def _and(names: Iterable[Any]) -> str:
    *most, last = natural_sort(map(str, names))
    return f"{', '.join(most)} and {last}" if most else last


def _twins(seen: Looks) -> Iterator[Problem]:
    """RKE2 takes the second of two nodes with one name for the first, and refuses it; DHCP mixes up machine ids."""
    fixes = {
        "hostname": ("host name", "give each machine its own (hostnamectl set-hostname)"),
        "machine_id": (
            "/etc/machine-id",
            "they are copies of one disk: on all but one empty that file, run systemd-machine-id-setup and reboot",
        ),
    }
    for key, (what, fix) in fixes.items():
        for value, names in grouped((look[key], name) for name, look in seen.items()).items():
            if value and len(names) > 1:
                yield problem(_and(names), f"they have the same {what} ({value})", fix)


def _clocks(seen: Looks) -> Iterator[Problem]:
    """A clock is known to lie between two bounds: only what is certain counts, so a slow connection is no error."""
    clocks = sorted((sum(look["clock"]), name) for name, look in seen.items())
    if not clocks:
        return
    usual = clocks[(len(clocks) - 1) // 2][1]
    least, most = seen[usual]["clock"]
    for name in natural_sort(seen):
        ahead, behind = seen[name]["clock"][0] - most, least - seen[name]["clock"][1]
        if max(ahead, behind) > CLOCK_LIMIT:
            words = f"its clock is {max(ahead, behind):.0f} s {'ahead of' if ahead > 0 else 'behind'} that of {usual}"
            fix = "see that both reach a time server (timedatectl timesync-status, chronyc tracking), or set the time"
            yield problem(name, words, fix)


def _ways(seen: Looks) -> Iterator[Problem]:
    """What doesn't get through, told once for all the machines that it doesn't come from."""
    lost: dict[tuple[str, str, str], list[str]] = {}
    for name, look in seen.items():
        for way in look["ways"]:
            reasons = grouped((each["why"], str(each["port"])) for each in way["blocked"])
            found = [(f"TCP {', '.join(ports)}", why) for why, ports in reasons.items()]
            # Where not even pings are answered, silence means nothing; nor where the kernel has the port already.
            silent = set(way["silent"]) - set(seen.get(way["name"], {}).get("udp_ports") or [])
            if silent and way["passes"]:
                found.append((f"UDP {', '.join(map(str, sorted(silent)))}", "no answer"))
            for ports_text, why in found:
                lost.setdefault((way["name"], ports_text, why), []).append(name)
            if 0 < way["passes"] < way["mtu"]:
                words = f"packets of {way['mtu']} bytes, its MTU, don't reach {way['name']}; {way['passes']} bytes do"
                fix = "give network cards, bridges and switches on the way the same MTU, or set slipway_network.mtu"
                yield problem(name, words, f"{fix}: {way['passes']}")
    for (target, ports_text, why), names in lost.items():
        fix = "open it in the machine's own firewall, in Proxmox VE's, and in what lies between them"
        yield problem(target, f"{ports_text} can't be reached from {_and(names)} ({why})", fix)


def _hardware(look: Mapping[str, Any], role: str, spec: Spec) -> Iterator[tuple[str, str]]:
    architecture, least = ARCHITECTURES.get(look["machine"]), distribution_in(spec).least_memory.get(role, 0)
    if architecture is None:
        yield f"its system is for {look['machine']}", "install one of 64 bits, for amd64 or arm64"
    elif spec["mirror"] and architecture not in spec["kubernetes"]["architectures"]:
        yield f"the mirror has nothing for {architecture}", "add that to slipway_rke2.architectures, and run mirror"
    if not look["memory_cgroup"] and not look["container"]:
        yield "its kernel has no control group for memory, so no pod can start", MEMORY_CGROUP
    if look["memory"] < least * USABLE_MEMORY:
        yield f"it has {look['memory']} MiB of memory", f"take a machine with {least} or more for a node as {role}"


def _node(machine: Mapping[str, Any], seen: Looks, spec: Spec, version: str) -> Iterator[Problem]:
    name, look = machine["name"], seen[machine["name"]]
    release = rke2_version(version)
    if look["firewalld"] and pod_network(spec) in ("canal", "flannel"):
        words = f"firewalld runs, which cuts off pods in the network {pod_network(spec)}"
        yield problem(name, words, "run systemctl disable --now firewalld, and filter outside of the machine")
    if look["cgroup"] == 1 and not look["container"] and release is not None and release[0] >= CGROUP2_MINOR:
        words = f"it uses control groups of version 1, and the kubelet of {version} doesn't start with them"
        fix = "boot it with the kernel argument systemd.unified_cgroup_hierarchy=1, or take a newer system"
        yield problem(name, words, fix)
    yield from (problem(name, *each) for each in _hardware(look, wanted_role(machine, spec), spec))
    for path in look.get("missing_files") or []:
        words = f"{path}, which RKE2's configuration names, is not there"
        yield problem(name, words, "give its text in slipway_rke2.files, or put it there")
    # Packages are installed after the check.
    has_policy = look["selinux_policy"] or f"{spec['distribution']}-selinux" in spec["node"]["packages"]
    if as_bool(rke2_machine_config(machine, spec).get("selinux")) and not has_policy:
        words = "the RKE2 key selinux is set, but the policy for RKE2 is not installed"
        fix = "install the package rke2-selinux (rpm.rancher.io), anew if it is there, or leave the key out where"
        yield problem(name, words, f"{fix} there is no SELinux")
