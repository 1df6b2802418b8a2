# SPDX-License-Identifier: GPL-3.0-or-later
"""From the specification to machines: who the members are, and what each of them is. Pure and stable.

What exists keeps its PVE node, VMID and addresses. The address of a new machine, and its PVE node by round robin,
follow from its own index, never from its neighbours, so that inserting or removing a host moves no other one.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..._common.formats import parse_address, parse_network
from ..._common.tags import NETBOOT
from ..._common.values import SpecError, as_bool, as_int, grouped, natural_key, natural_sort, plain
from .baking import IMAGE_ROLE, profile_of
from .declared import address_in, in_inventory, machine_name, network_of, pick_for, split_name, trailing_number
from .images import image_of
from .normal import Spec, normalise
from .placement import KEPT_APART, TOGETHER, Present, Wish, assign, free_memory
from .rke2_settings import settings
from .schema import MACHINE_ROLES, ROLES
from .templates import plan_clone

Machine = dict
LAST_VMID = 999999999
REGION, ZONE = "topology.kubernetes.io/region", "topology.kubernetes.io/zone"


@dataclass
class Member:
    """A machine on its way into the plan."""

    name: str
    class_name: str
    index: int = 0
    role: str = ""
    host: Mapping[str, Any] = field(default_factory=dict)
    existing: Mapping[str, Any] = field(default_factory=dict)
    declared_by: str = ""


class Planner:
    """Members = declared by name, or tagged, or needed to reach a class's count."""

    def __init__(self, spec: Spec, existing: Iterable[Mapping[str, Any]]):
        self.spec = spec
        self.cluster: str = spec["cluster"] or ""
        self.classes: Mapping[str, Any] = spec["classes"]
        network = parse_network(spec["network"]["cidr"])
        self.networks = {
            name: parse_network(network_of(spec, each)["cidr"]) or network for name, each in self.classes.items()
        }
        self.network6 = parse_network(spec["network"]["cidr6"])
        # Proxmox tells the families apart; the first address of a machine may be of either.
        self.family = "address6" if network and network.version == 6 else "address"
        self.members: dict[str, Member] = {}
        self.taken_addresses: set[str] = set()
        # Why classes get no new machines, and the declared hosts that wait for that.
        self.closed: dict[str, str] = {}
        self.waiting: dict[str, list[str]] = {}
        for machine in existing:
            self._add_existing(machine)
        for name, host in spec["hosts"].items():
            self._add_host(name, host)

    def _add_existing(self, machine: Mapping[str, Any]) -> None:
        role = str(machine.get("role") or "")
        if role == IMAGE_ROLE and not machine.get("template") and machine.get(self.family):
            self.taken_addresses.add(str(machine[self.family]))  # a bake that was killed has left it running
        if as_bool(machine.get("foreign")) or (role and role not in MACHINE_ROLES):
            return
        if machine.get("cluster") and str(machine["cluster"]) != self.cluster:
            return
        if not machine.get("name"):
            self._close(machine, "name")
            return
        name = str(machine["name"])
        pattern = split_name(name, self.cluster, self.classes)
        class_name = str(machine.get("class") or (pattern[0] if pattern else ""))
        member = Member(name, class_name, role=role, existing=machine)
        if pattern and pattern[0] == class_name:
            member.index = pattern[1]
        self.members[name] = member
        if machine.get(self.family):
            self.taken_addresses.add(str(machine[self.family]))

    def _close(self, machine: Mapping[str, Any], lost: str) -> None:
        """Nobody can tell which one of its class a machine is: a new one might be its double."""
        vm = f"VM {machine.get('vmid')} is on PVE node {machine.get('node')}, which is down, so its {lost} is not known"
        self.closed.setdefault(str(machine.get("class") or ""), vm)

    def _add_host(self, name: str, host: Mapping[str, Any]) -> None:
        pattern = split_name(name, self.cluster, self.classes)
        class_name = host.get("class") or (pattern[0] if pattern else "")
        member = self.members.get(name)
        if member is None:
            if class_name in self.closed:
                self.waiting.setdefault(class_name, []).append(name)
            if class_name not in self.classes or class_name in self.closed:
                return  # spec_errors names the one, facts_notes the other
            member = self.members[name] = Member(name, class_name)
        member.host = host
        member.declared_by = "the inventory" if in_inventory(host) else f"slipway_hosts.{name}"
        if host.get("index"):
            member.index = host["index"]
        elif pattern and pattern[0] == member.class_name:
            member.index = pattern[1]

    def derive_indexes(self) -> None:
        """A host with a name of its own has the index that its address stands for, so that nobody else takes it."""
        for member in self.members.values():
            offset = self._class(member).get("ip_offset")
            address = parse_address(member.existing.get(self.family) or member.host.get("address") or "")
            if offset and not member.index and address is None and is_away(member.existing):
                self._close(member.existing, "address")
            network = self.networks.get(member.class_name)
            if member.index or not offset or network is None or address is None or address not in network:
                continue
            member.index = max(int(address) - int(network.network_address) - offset + 1, 0)

    def _class(self, member: Member) -> Mapping[str, Any]:
        return self.classes.get(member.class_name) or {}

    def of_class(self, class_name: str, spares: bool = False) -> list[Member]:
        return [m for m in self.members.values() if m.class_name == class_name and (spares or m.role != "spare")]

    def free_indexes(self, class_name: str) -> Iterator[int]:
        """Free places in a class, the lowest first."""
        taken = {member.index for member in self.of_class(class_name, spares=True)}
        offset, network = self.classes[class_name].get("ip_offset"), self.networks[class_name]
        for index in itertools.count(1):
            if index in taken or machine_name(self.cluster, class_name, index) in self.members:
                continue
            if offset and self.taken_addresses and address_in(network, offset, index) in self.taken_addresses:
                continue
            yield index

    def top_up(self) -> None:
        for class_name, each in self.classes.items():
            wanted = each.get("count") or 0
            missing = 0 if class_name in self.closed else max(wanted - len(self.of_class(class_name)), 0)
            for index in itertools.islice(self.free_indexes(class_name), missing):
                self._add("", class_name, index)
            # Whoever may not go because `site` would make it again is declared by the count.
            members = self.of_class(class_name)
            if len(members) <= wanted:
                for member in members:
                    member.declared_by = member.declared_by or f"slipway_classes.{class_name}.count"

    def _add(self, name: str, class_name: str, index: int, role: str = "", host: Mapping | None = None) -> None:
        name = name or machine_name(self.cluster, class_name, index)
        self.members[name] = Member(name, class_name, index, role, host or {})

    def add_extra(self, wish: Mapping[str, Any]) -> None:
        """One more machine, as add_host asks for it; or a spare with the job that join_host gives it."""
        name = str(wish.get("name") or "")
        if name in self.members:
            member = self.members[name]
            if not member.existing or (member.role == "spare" and wish.get("role")):
                member.role = str(wish.get("role") or "spare")
            return
        pattern = split_name(name, self.cluster, self.classes)
        class_name = str(wish.get("class") or (pattern[0] if pattern else ""))
        if class_name not in self.classes:
            raise SpecError(
                f"slipway_class: {class_name or name or 'nothing'} names no class of slipway_classes ->"
                f" choose one of {', '.join(natural_sort(self.classes)) or 'them when there are some'}"
            )
        if class_name in self.closed:
            raise SpecError(
                f"slipway_class: {self.closed[class_name]} -> start the node first, or the new machine of"
                f" class {class_name} might get the same one"
            )
        if pattern and pattern[0] != class_name:
            raise SpecError(
                f"slipway_target_hosts: {name} belongs to class {pattern[0]}, not {class_name} -> correct one of them"
            )
        index = pattern[1] if pattern else next(self.free_indexes(class_name))
        self._add(name, class_name, index, str(wish.get("role") or "spare"), wish.get("host"))

    def machines(self, pve_nodes: Mapping[str, Any] | None = None) -> list[Machine]:
        seats = self._seats(pve_nodes)
        return [self._machine(member, seats.get(member.name), pve_nodes or {}) for member in self.members.values()]

    def _pick(self, member: Member, name: str, fallback: Any = None) -> Any:
        """What the host says, else its class."""
        for source in (member.host, self._class(member)):
            if source.get(name) not in (None, [], {}):
                return source[name]
        return fallback

    def _merged(self, member: Member, name: str) -> dict[str, Any]:
        """What the class says, and the host over it, key by key."""
        sources = (self._class(member), member.host)
        return {key: value for source in sources for key, value in (source.get(name) or {}).items() if value}

    def _boot(self, member: Member) -> str:
        """One that exists is what it is, also when it is declared otherwise or no longer."""
        existing = member.existing
        if not existing or in_inventory(existing):
            return self._pick(member, "boot", "image")
        return "pxe" if existing.get("metal") or NETBOOT in (existing.get("tags") or ()) else "image"

    def _metal(self, member: Member) -> bool:
        """Whether it is no VM on Proxmox VE."""
        if member.existing:
            return bool(member.existing.get("metal"))
        is_own = self._class(member).get("claim") or is_metal(member.host)
        return in_inventory(member.host) or (self._boot(member) == "pxe" and bool(is_own))

    def _seats(self, pve_nodes: Mapping[str, Any] | None) -> dict[str, str]:
        free, default = free_memory(pve_nodes), self.spec["proxmox"]["nodes"]
        wishes, present = [], []
        for member in self.members.values():
            group = group_of(member.role, self._class(member))
            memory = self._pick(member, "memory", 0)
            if member.existing.get("node"):
                present.append(Present(member.existing["node"], group, 0 if free else memory))
                continue
            nodes = [member.host["node"]] if member.host.get("node") else self._pick(member, "nodes", default)
            if nodes and not self._metal(member):
                turn = member.index or trailing_number(member.name)
                placement = placement_of(self.spec, self._class(member))
                wishes.append(Wish(member.name, tuple(nodes), turn, group, memory, *placement))
        return assign(wishes, present, free)

    def _machine(self, member: Member, seat: str | None, pve_nodes: Mapping[str, Any]) -> Machine:
        spec, each = self.spec, self._class(member)
        network = network_of(spec, each)
        subnet = parse_network(member.host.get("cidr") or network["cidr"])
        existing, host = member.existing, member.host
        boot = self._boot(member)
        image = self._pick(member, "image") if boot == "image" else None
        role = member.role or each.get("role") or ""
        address = existing.get(self.family) or host.get("address") or self._address(member, subnet)
        address6 = self.network6 and (
            existing.get("address6") or host.get("address6") or self._address(member, self.network6)
        )
        pooled = next((one["labels"] for one in spec["pool"].values() if one["mac"] == existing.get("mac", "")), {})
        labels = {**spec["kubernetes"]["labels"], **pooled, **(each.get("labels") or {}), **(host.get("labels") or {})}
        about = {"cluster": self.cluster, "role": role, "class": member.class_name, "name": member.name}
        tags = ["slipway", *(f"{key}.{value}" for key, value in about.items())]
        if not existing:
            tags.append("state.installing")
        metal, node = self._metal(member), existing.get("node") or seat
        nics = [self._nic(member, nic) for nic in self._pick(member, "nics", [])]
        way_out = boot == "image" and any(nic["gateway"] for nic in nics)
        if boot == "pxe" and not metal:
            tags.append(NETBOOT)
        joins_itself = each.get("join") == "boot" and role in ("agent", "spare")
        return {
            "name": member.name,
            "class": member.class_name,
            "index": member.index,
            "role": role,
            "boot": boot,
            "metal": metal,
            "joins_itself": joins_itself,
            "each_boot": joins_itself and boot == "pxe" and each.get("install") == "each_boot",
            "declared": bool(member.declared_by),
            "declared_by": member.declared_by,
            "exists": bool(existing),
            "away": is_away(existing),
            "state": (existing.get("state") or "") if existing else "installing",
            "node": node,
            "vmid": as_int(existing.get("vmid")) or host.get("vmid"),
            "address": str(address) if address else None,
            "prefix": subnet.prefixlen if subnet else None,
            "gateway": None if way_out else network["gateway"],
            "address6": str(address6) if address6 else None,
            "prefix6": self.network6.prefixlen if self.network6 else None,
            "gateway6": network["gateway6"],
            "dns": list(network["dns"]),
            "mac": host.get("mac") or existing.get("mac"),
            "profile": profile_of(spec, self._pick(member, "image")) if boot == "pxe" else None,
            **{key: self._merged(member, key) for key in ("install_disk", "install_system")},
            "install_arguments": list(self._pick(member, "install_arguments", [])),
            "bridge": pick_for(node, self._pick(member, "bridge", network["bridge"])),
            "vlan": self._pick(member, "vlan", network["vlan"]),
            "mtu": network["mtu"],
            "nics": nics,
            **{key: self._pick(member, key) for key in ("cores", "memory", "disk", "cpu")},
            "storage": pick_for(node, self._pick(member, "storage", spec["proxmox"]["storage"])),
            "image": image,
            "image_volume": image_of(spec, image)["volume"] if image else None,
            "clone": plan_clone(image_of(spec, image), node, existing, pve_nodes) if image else None,
            "vm": {**(each.get("vm") or {}), **(host.get("vm") or {})},
            "labels": {key: str(value) for key, value in labels.items()},
            # Where a VM runs, in the words of Kubernetes and of Proxmox VE's cloud controller and CSI driver.
            "default_labels": {REGION: spec["proxmox"]["region"], ZONE: node} if node and not metal else {},
            "taints": list(self._pick(member, "taints", [])),
            "rke2_config": settings(spec, role, member.class_name, member.name).config(),
            "tags": tags + [tag for tag in self._pick(member, "tags", []) if tag not in tags],
        }

    def _address(self, member: Member, network: Any, offset: int | None = None) -> str | None:
        offset = offset or self._class(member).get("ip_offset")
        return address_in(network, offset, member.index) if offset and member.index else None

    def _nic(self, member: Member, nic: Mapping[str, Any]) -> dict[str, Any]:
        network = None if nic["dhcp"] else parse_network(nic["cidr"])
        card = {key: nic[key] for key in ("bridge", "vlan", "mtu", "mac", "model", "firewall", "dhcp", "gateway")}
        address = network and (nic["address"] or self._address(member, network, nic["ip_offset"]))
        return {**card, "address": address, "prefix": network.prefixlen if network and address else None}


def is_away(existing: Mapping[str, Any]) -> bool:
    return existing.get("node_online") is False


def closed_classes(spec: Spec, existing: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    planner = Planner(spec, existing)
    planner.derive_indexes()
    return {
        name: f"{words}: until then class {name or '-'} gets no new machines"
        + (f", {', '.join(planner.waiting[name])} included" if name in planner.waiting else "")
        for name, words in planner.closed.items()
    }


def is_metal(host: Mapping[str, Any]) -> bool:
    """Whether a host that boots from the network is a machine of its own: somebody says how it is switched on."""
    return bool((host.get("power") or {}).get("driver"))


def group_of(role: str, each: Mapping[str, Any]) -> str:
    """Machines of one group may be kept apart; a spare is one of those that it may become."""
    return role if role in ROLES else each.get("role") or ""


def placement_of(spec: Spec, each: Mapping[str, Any]) -> tuple[str, str]:
    """(strategy, anti-affinity) of a class."""
    own, common = each.get("placement") or {}, spec["placement"]
    apart = common["anti_affinity"] if each.get("role") in KEPT_APART else TOGETHER
    return own.get("strategy") or common["strategy"], own.get("anti_affinity") or apart


def plan_machines(
    spec: Mapping,
    existing: Iterable[Mapping[str, Any]] | None = None,
    used_vmids: Iterable[Any] | None = None,
    extra: Iterable[Mapping[str, Any]] | None = None,
    pve_nodes: Mapping[str, Any] | None = None,
) -> list[Machine]:
    """All machines of the cluster, as they are and as they shall be.

    pve_nodes are those of proxmox_cluster_info: they tell how much memory is free, for placement by memory.
    """
    normal = normalise(spec)
    present = [plain(machine) for machine in existing or ()]
    planner = Planner(normal, present)
    planner.derive_indexes()
    # A spare that is asked for by name shall not fill up its class's count; others take what is left.
    wishes = [plain(wish) for wish in extra or ()]
    for wish in wishes:
        if wish.get("name") and "host" not in wish:
            planner.add_extra(wish)
    planner.top_up()
    for wish in wishes:
        if not wish.get("name") or "host" in wish:
            planner.add_extra(wish)
    machines = sorted(planner.machines(plain(pve_nodes)), key=machine_order)
    _give_vmids(machines, normal, present, used_vmids or ())
    return machines


def machine_order(machine: Mapping[str, Any]) -> tuple[Any, ...]:
    roles = ROLES + ("spare", "")
    role = machine.get("role") or ""
    return (roles.index(role) if role in roles else len(roles), natural_key(str(machine["name"])))


def _give_vmids(machines: list[Machine], spec: Spec, present: list[dict], used: Iterable[Any]) -> None:
    """The lowest free ones, from the start of each class on."""
    first = spec["proxmox"]["vmid_start"]
    taken = {*map(as_int, used), *(as_int(each.get("vmid")) for each in present), *(each["vmid"] for each in machines)}
    searches: dict[int, Iterator[int]] = {}

    def take(start: int) -> int:
        search = searches.setdefault(start, itertools.count(start))
        vmid = next(number for number in search if number not in taken)
        if vmid > LAST_VMID:
            raise SpecError(f"there is no free VMID from {start} on: Proxmox VE counts to {LAST_VMID}")
        taken.add(vmid)
        return vmid

    if not any(machine.get("role") == "record" for machine in present):
        take(first)  # kept for the cluster's record
    # A new spare is made in this run; whoever is missing beside it waits for the next site.
    for machine in sorted(machines, key=lambda each: each["role"] != "spare"):
        if not machine["vmid"] and machine["node"]:
            machine["vmid"] = take((spec["classes"].get(machine["class"]) or {}).get("vmid_start") or first)


def clashes(machines: Iterable[Mapping[str, Any]]) -> list[tuple[str, str, list[str]]]:
    """(kind, value, names) of what two machines of a plan would share."""
    seen = grouped((mark, str(machine["name"])) for machine in machines for mark in _identities(machine))
    return [(kind, value, names) for (kind, value), names in seen.items() if len(names) > 1]


def _identities(machine: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """What only one machine may have."""
    for kind in ("name", "vmid", "address", "mac"):
        if machine.get(kind):
            yield kind, str(machine[kind])
    if machine.get("address6"):
        yield "address", str(machine["address6"])
    for card in machine.get("nics") or ():
        if card["address"]:
            yield "nics", str(card["address"])
        if card["mac"]:
            yield "mac", card["mac"]
