# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that get into each other's way: those that are declared, and those of a plan that knows what exists."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._common.formats import CHECKS, normalize_mac, parse_address, parse_network
from ..._common.values import Problem, SpecError, choose_from, plain, problem
from .baking import is_baked
from .declared import in_inventory, is_in, network_of
from .normal import Spec, normalise
from .placement import REQUIRED, sharing_words
from .plan import clashes, group_of, placement_of, plan_machines
from .schema import ROLES
from .services import service_clashes

_KIND = {
    "name": "the name",
    "address": "the address",
    "nics": "the address",
    "vmid": "the VMID",
    "mac": "the MAC address",
}


def machine_errors(spec: Spec, given: Mapping) -> Iterator[Problem]:
    """Clashes between machines, found on the machines that the specification stands for."""
    yield from _same_macs(given)
    cluster = spec["cluster"]
    has_network = parse_network(spec["network"]["cidr"]) or all(map(in_inventory, spec["classes"].values()))
    if not cluster or CHECKS["cluster"](cluster) or not has_network:
        return
    try:
        machines = plan_machines(spec)
    except SpecError:
        return
    paths = {machine["name"]: _path_of(machine, spec) for machine in machines}
    for name, path in paths.items():
        complaint = CHECKS["label"](name)
        if complaint and name not in spec["hosts"]:  # those were looked at one by one
            yield problem(path, *complaint)
    longest = max(paths, key=len, default="")
    full = f"{longest}.{spec['domain']}" if spec["domain"] else longest
    if len(full) > 253:
        yield problem("slipway_domain", f"with it, {longest}'s full name has {len(full)} characters", "253 is the most")
    # Ranges of classes that overlap are named as such already.
    ranges = {each["name"]: each["class"] for each in machines if not _host(each, spec).get("address")}
    for kind, value, names in clashes(machines):
        overlap = kind == "address" and set(names) <= set(ranges) and len({ranges[name] for name in names}) > 1
        if kind != "mac" and not overlap:  # MAC addresses are compared in any case, also where there is no plan
            culprit = next((name for name in names if paths[name].startswith("slipway_hosts.")), names[0])
            yield problem(_clash_path(paths[culprit], kind), _shared(kind, value, names), "change one of them")
    yield from _reserved(spec, machines, paths)
    yield from service_clashes(spec, machines)


def _reserved(spec: Spec, machines: list, paths: Mapping[str, str]) -> Iterator[Problem]:
    """Addresses and VMIDs of machines that belong to something else."""
    network = spec["network"]
    reserved = [("slipway_endpoint.vip", spec["endpoint"]["vip"]), ("slipway_network.gateway", network["gateway"])]
    reserved += [(f"slipway_network.dns[{i}]", server) for i, server in enumerate(network["dns"])]
    for class_name, each in spec["classes"].items():
        reserved.append((f"slipway_classes.{class_name}.network.gateway", each["network"]["gateway"]))
    for path, value in reserved:
        address = parse_address(value)
        for name in [each["name"] for each in machines if address and parse_address(each["address"]) == address]:
            own = _clash_path(paths[name], "address")
            yield problem(path, f"{value} is also the address of {name} ({own})", "change one of them")
    record = spec["proxmox"]["vmid_start"]
    for name, host in spec["hosts"].items():
        if host["vmid"] == record:
            words = f"{record} is slipway_proxmox.vmid_start, which the cluster's record takes"
            yield problem(f"slipway_hosts.{name}.vmid", words, "choose another VMID")


def plan_errors(machines: Iterable[Mapping], spec: Mapping, profiles: Iterable[str] | None = None) -> list[Problem]:
    """What is wrong with a plan that knows the machines that exist: the specification alone can't tell.

    profiles are those of the boot server, where it was asked.
    """
    normal, plan = normalise(spec), [plain(machine) for machine in machines]
    paths = {machine["name"]: _path_of(machine, normal) for machine in plan}
    found = [*_affinity(plan, normal), *_even_servers(plan, paths), *service_clashes(normal, plan)]
    if profiles is not None:
        found.extend(each for each in _profiles(plan, list(profiles), paths, normal) if each not in found)
    for kind, value, names in clashes(plan):
        new = next((each["name"] for each in plan if each["name"] in names and not each["exists"]), names[-1])
        path = _clash_path(paths[new], kind)
        found.append(problem(path, _shared(kind, value, names), "change it, or delete one of the hosts"))
    return found + [each for machine in plan for each in _misplaced(machine, normal, paths[machine["name"]])]


def builder_errors(builders: list, hosts: list, spec: Spec, profiles: list[str]) -> list[Problem]:
    """What keeps VMs from being baked beside the planned hosts."""
    found = []
    for each in builders:
        path = f"slipway_classes.{each['class']}.ip_offset"
        taken = [other["address"] for other in [*builders, *hosts] if other is not each]
        if each["address"] in (None, *taken, spec["endpoint"]["vip"], spec["network"]["gateway"]):
            words = f"baking needs the class's next free address for a while, and {each['name']} gets none of its own"
            found.append(problem(path, words, "leave room after the class's last host"))
        if each["boot"] == "pxe" and each["profile"] not in profiles:
            words = f"the boot server has no profile {each['profile']}"
            fix = "add it to pxe_server_profiles and run setup_control_server"
            found.append(problem(f"slipway_images.{each['bakes']}.bake", words, fix))
    return found


def _misplaced(machine: Mapping[str, Any], spec: Spec, path: str) -> Iterator[Problem]:
    """What is wrong with a machine's address or class."""
    name, address, class_name = machine["name"], machine["address"], machine["class"]
    each = spec["classes"].get(class_name) or {}
    network = parse_network(None if in_inventory(machine) else network_of(spec, each)["cidr"])
    if machine["exists"] and address and network and not is_in(address, network):
        words = f"{name} has {address}, outside of {network}, and machines keep their addresses"
        own = f"slipway_classes.{class_name}.network.cidr" if each and each["network"]["cidr"] else ""
        yield problem(own or "slipway_network.cidr", words, "put the old network back; a new one takes a new cluster")
    vip = spec["endpoint"]["vip"] if spec["endpoint"]["mode"] != "external" else None
    if vip and address and parse_address(address) == parse_address(vip):
        yield problem("slipway_endpoint.vip", f"{vip} is also the address of {name}", "change it")
    if class_name not in spec["classes"]:
        words = f"{name} carries the tag class.{class_name}, and there is no such class"
        yield problem(f"slipway_classes.{class_name}", words, "put the class back, or delete the host first")
    elif not machine["exists"] and not address and not in_inventory(machine):
        words = f"{name} would have no address in {spec['network']['cidr']}"
        yield problem(f"{path}.ip_offset", words, "take a larger network, or set its address")


def _affinity(machines: list, spec: Spec) -> Iterator[Problem]:
    """Required anti-affinity that a new machine would break; those that exist are where they are."""
    groups = {each["name"]: group_of(each["role"], spec["classes"].get(each["class"]) or {}) for each in machines}
    for role in ROLES:
        classes = {name: each for name, each in spec["classes"].items() if each["role"] == role}
        asking = [name for name, each in classes.items() if placement_of(spec, each)[1] == REQUIRED]
        placed = {each["name"]: each["node"] for each in machines if each["node"] and groups[each["name"]] == role}
        new = [each["name"] for each in machines if not each["exists"] and each["class"] in asking]
        nodes = {node: None for name in asking for node in classes[name]["nodes"] or spec["proxmox"]["nodes"]}
        words = sharing_words(placed, new, list(nodes))
        if words:
            own = [name for name in asking if classes[name]["placement"]["anti_affinity"]]
            path = f"slipway_classes.{own[0]}.placement" if own else "slipway_placement"
            fix = "name more PVE nodes, declare fewer machines, or set it to true: as even as can be"
            yield problem(f"{path}.anti_affinity", f"required, but {words}", fix)


def _even_servers(plan: list, paths: Mapping[str, str]) -> Iterator[Problem]:
    """A new server that would make their number even. One that is there already may be the first of two to join."""
    servers = [machine for machine in plan if machine["role"] == "server"]
    new = [machine["name"] for machine in servers if not machine["exists"]]
    if new and len(servers) % 2 == 0:
        there = ", ".join(machine["name"] for machine in servers if machine["exists"])
        words = (
            f"with {', '.join(new)} there would be {len(servers)} servers ({there} exist): an even number survives no"
            f" more failures than {len(servers) - 1}"
        )
        yield problem(paths[new[0]], words, "declare one more or one less")


def _profiles(plan: list, profiles: Iterable[str], paths: Mapping[str, str], spec: Spec) -> Iterator[Problem]:
    """New machines that the boot server has nothing for."""
    for machine in plan:
        profile = machine["profile"]
        if machine["boot"] == "pxe" and not machine["exists"] and profile not in profiles:
            own = _host(machine, spec).get("image")
            if is_baked(spec, image := own or spec["classes"][machine["class"]]["image"]):
                yield problem(f"slipway_images.{image}", "it is not baked for the boot server yet", "run bake first")
                continue
            path = paths[machine["name"]] if own else f"slipway_classes.{machine['class']}"
            fix = f"{choose_from(profile, profiles, 'profile')}; or add it to pxe_server_profiles and run"
            words = f"the boot server has no profile {profile}"
            yield problem(f"{path}.image", words, f"{fix} setup_control_server")


def _same_macs(given: Mapping) -> Iterator[Problem]:
    seen: dict[str, str] = {}
    hosts = given.get("slipway_hosts")
    for name, host in (hosts if isinstance(hosts, Mapping) else {}).items():
        for key, mac in _macs(host):
            if mac in seen:
                words = _shared("mac", mac, [seen[mac], name])
                yield problem(f"slipway_hosts.{name}.{key}", words, "change one of them")
            seen.setdefault(mac, name)


def _macs(host: Any) -> Iterator[tuple[str, str]]:
    """(key, MAC address) of all network cards that a host names one for."""
    nics = host.get("nics") if isinstance(host, Mapping) else None
    cards = [("mac", host), *((f"nics[{i}].mac", nic) for i, nic in enumerate(nics if isinstance(nics, list) else []))]
    for key, card in cards:
        try:
            if isinstance(card, Mapping) and card.get("mac"):
                yield key, normalize_mac(card["mac"])
        except ValueError:
            continue  # told where the formats are checked


def _shared(kind: str, value: str, names: list[str]) -> str:
    return f"{' and '.join(names)} both have {_KIND[kind]} {value}"


def _host(machine: Mapping, spec: Spec) -> Mapping[str, Any]:
    """What slipway_hosts says of a machine."""
    return spec["hosts"].get(machine["name"]) or {}


def _path_of(machine: Mapping, spec: Spec) -> str:
    if machine["name"] in spec["hosts"]:
        return f"slipway_hosts.{machine['name']}"
    return f"slipway_classes.{machine['class']}"


def _clash_path(path: str, kind: str) -> str:
    if kind == "address" and path.startswith("slipway_classes."):
        return f"{path}.ip_offset"
    return f"{path}.{kind}" if kind != "name" else path
