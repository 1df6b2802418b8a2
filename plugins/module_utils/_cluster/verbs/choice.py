# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts a verb is about, and why it may not be. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..._common.tags import DECLARED
from ..._common.values import natural_key, plain
from ..hosts import holders, limit_machines
from ..spec.baking import IMAGE_ROLE
from ..spec.declared import in_inventory
from ..spec.normal import Spec, normalise
from .members import delete_errors, join_errors, joining

Hosts = Sequence[Mapping[str, Any]]


@dataclass
class Choice:
    """The hosts that are worked on beyond what site does; a refusal ends the run."""

    names: list[str] = field(default_factory=list)
    refusal: str = ""


def requested_hosts(verb: str, spec: Spec, existing: Iterable[Mapping[str, Any]] = ()) -> list[dict[str, str]]:
    """New hosts that the user asks for, each with name and class; "" is the lowest free name of the class."""
    if verb == "reinstall_host":
        return [{"name": name, "class": ""} for name in spec["target_hosts"]]
    if verb != "add_host":
        return []
    class_name = spec["class"] or ""
    if spec["target_hosts"]:
        return [{"name": name, "class": class_name} for name in spec["target_hosts"]]
    # A spare that a killed run has left half made is finished before another one is begun.
    unfinished = [
        each["name"]
        for each in existing
        if (each["role"], each["state"], each["class"]) == ("spare", "installing", class_name)
    ]
    return [{"name": next(iter(unfinished), ""), "class": class_name}]


def no_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    return Choice()


def no_builders(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    """They are planned later. Without an image to bake or to delete, the user has meant something else."""
    if any(each["bake"] for each in spec["images"].values()) or any(vm["role"] == IMAGE_ROLE for vm in existing):
        return Choice()
    return Choice(refusal="No image is to be baked. Declare one, such as slipway_images: {node: {bake: debian13}}.")


def inventory_refusal(verb: str, spec: Spec) -> str:
    """Verbs that make machines have nothing to do for those of the inventory; this says what to do instead."""
    named = [name for name in spec["target_hosts"] if in_inventory(spec["hosts"].get(name, {}))]
    if verb == "bake" and all(map(in_inventory, spec["classes"].values())):
        return "bake makes images for machines that are made from them, and those of the inventory exist already."
    if verb not in ("add_host", "reinstall_host") or not spec["classes"]:
        return ""
    if not named and not all(map(in_inventory, spec["classes"].values())):
        return ""
    join = f"run site, or join_host -e slipway_target_hosts={','.join(named) or 'NAME'}"
    if verb == "add_host":
        return (
            "add_host makes machines, and those of the inventory exist already. Put the machine into the group"
            f" rke2_agent, rke2_server or loadbalancer; then {join}."
        )
    return f"Nobody installs a machine of the inventory but you. Take it out with delete_host, install it; then {join}."


def request_refusal(verb: str, spec: Spec) -> str:
    """Why a request can't be meant, whatever the cluster is like: hosts or a confirmation are missing."""
    names, cluster = spec["target_hosts"], spec["cluster"]
    listed = ",".join(names)
    if verb == "delete_host" and not names:
        return "slipway_target_hosts is not given. Set it to the hosts to delete."
    if verb == "delete_host" and sorted(spec["confirm"]) != sorted(names):
        lost = "the data of Kubernetes" if all(in_inventory(spec["hosts"].get(name, {})) for name in names) else "disks"
        return f"Deleting {listed} destroys {lost}. Say so with -e slipway_confirm={listed}."
    if verb == "reinstall_host" and len(names) != 1:
        return "slipway_target_hosts is not given. Set it to the one host to install again."
    if verb == "reinstall_host" and spec["confirm"] != names:
        return f"Installing {listed} again overwrites its disk. Say so with -e slipway_confirm={listed}."
    if verb == "restore" and not spec["restore_from"]:
        return (
            "slipway_restore_from is not given: a file that backup made, or, when the majority of the servers is lost,"
            " the name of the server whose data shall stay."
        )
    if verb == "restore" and spec["confirm"] != [cluster]:
        return (
            f"Restoring {cluster} stops its servers and gives up what they hold now. Say so with"
            f" -e slipway_confirm={cluster}."
        )
    return ""


def lacks_confirmation(verb: str, spec: Spec) -> bool:
    """Whether a request will be refused once it is known what it would destroy."""
    return verb == "destroy" and spec["confirm"] != [spec["cluster"]]


def protection_refusal(existing: Hosts, names: Iterable[str]) -> str:
    """Proxmox VE would refuse to delete these VMs when their nodes had left the cluster already."""
    wanted = set(names)
    found = [vm["name"] for vm in existing if vm["name"] in wanted and (vm.get("config") or {}).get("protection")]
    if not found:
        return ""
    return (
        f"{', '.join(found)} can't be deleted, being protected in Proxmox VE. Declare vm: {{protection: false}} for it"
        " and run site, or take the protection off there. Nothing was changed."
    )


def membership_refusal(
    name: str, cluster: str, members: Mapping[str, Mapping], installs: Mapping[str, Mapping], was_joined: bool
) -> str:
    """Why a host may not be installed again: it is a node, or nobody can tell, and its disk may hold the only copy.

    members and installs have the answers of rke2_member_info and rke2_install_info by server.
    """
    if any(node["name"] == name for view in members.values() for node in view.get("nodes", [])):
        return f"{name} is a node of {cluster}. Take it out with delete_host first."
    holding = [server for server, look in installs.items() if look.get("host", {}).get("etcd_data")]
    if any(view.get("available") for view in members.values()) or not (was_joined or holding):
        return ""
    data = f", but there is data of etcd on {', '.join(holding)}" if holding else ""
    return (
        f"Nobody can tell whether {name} is a member of {cluster}, and its disk may hold the only copy of the"
        f" cluster's data: no server's API answers{data}. Nothing was changed. Bring a server back first, or use"
        " destroy if the whole cluster shall go."
    )


def shown_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    """Hosts whose settings the user wants to see."""
    known = [host["name"] for host in hosts]
    unknown = [name for name in spec["target_hosts"] if name not in known]
    if unknown:
        return Choice(refusal=f"{', '.join(unknown)} is no host of {spec['cluster']}: it has {', '.join(known)}.")
    return Choice(list(spec["target_hosts"]))


def added_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    wanted = spec["target_hosts"] or [
        host["name"]
        for host in hosts
        if host["role"] == "spare" and (not host["exists"] or host["state"] == "installing")
        if host["class"] == spec["class"]
    ]
    found = [host for host in hosts if host["name"] in wanted]
    taken = [host for host in found if host["exists"] and host["state"] not in ("installing", "ready")]
    if taken:
        host = taken[0]
        way_out = "There is nothing to add." if host["state"] == "joined" else "Take it out with delete_host first."
        words = f"{host['name']} is there already: {host['role']}, state {host['state'] or 'unknown'}."
        return Choice(refusal=f"{words} {way_out}")
    return Choice([host["name"] for host in found])


def joining_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    names = joining(hosts, spec["target_hosts"], spec, spec["class"], spec["role"])
    return Choice(names, "\n".join(join_errors(hosts, names, spec, spec["role"])))


def deleted_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    names = spec["target_hosts"]
    planned = {host["name"] for host in hosts}
    others = [vm["name"] for vm in existing if vm["name"] in names and vm["name"] not in planned]
    if others:
        words = f"{', '.join(others)} is no host that can be deleted; the whole cluster goes with destroy."
        return Choice(refusal=words)
    errors = delete_errors(hosts, names, spec, spec["replace"])
    return Choice(list(names), protection_refusal(existing, names) or "\n".join(errors))


def purge_names(
    machines: Iterable[Mapping[str, Any]], existing: Iterable[Mapping[str, Any]], spec: Mapping
) -> list[str]:
    """Names of machines that were declared by name and no longer are; never more than their class's count can spare.

    A class that lost several keeps those with the lowest numbers, since `site` would make up the count with them again.
    Where `slipway_limit` names hosts, only these.
    """
    wish = normalise(spec)
    planned = [plain(machine) for machine in machines]
    was_declared = {machine["name"] for machine in map(plain, existing) if DECLARED in (machine.get("tags") or ())}
    found = []
    for class_name in {machine["class"] for machine in planned}:
        # A spare does not count for its class.
        members = [m for m in planned if m["class"] == class_name and m["role"] != "spare"]
        spares = [m for m in planned if m["class"] == class_name and m["role"] == "spare"]
        free = max(len(members) - ((wish["classes"].get(class_name) or {}).get("count") or 0), 0)
        going = sorted(_going(members, was_declared), key=natural_key)
        found += going[max(len(going) - free, 0) :] + _going(spares, was_declared)
    within = {machine["name"] for machine in limit_machines(planned, wish["limit"], wish["cluster"])}
    return sorted(within.intersection(found), key=natural_key)


def _going(machines: Iterable[Mapping[str, Any]], was_declared: set[str]) -> list[str]:
    return [m["name"] for m in machines if m["exists"] and not m["declared"] and m["name"] in was_declared]


def purged_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    """Hosts that were declared by name (their tag says so) and that nothing declares any more."""
    names = purge_names(hosts, existing, spec) if spec["purge"] else []
    if len(names) > spec["purge"]:
        return Choice(
            refusal=f"{len(names)} hosts are no longer declared ({', '.join(names)}), and slipway_purge allows"
            f" {spec['purge']} to be deleted. Nothing was changed. Declare them again in slipway_hosts, or set"
            f" slipway_purge={len(names)}."
        )
    errors = delete_errors(hosts, names, spec)
    return Choice(names, protection_refusal(existing, names) or "".join(f"slipway_purge: {each}\n" for each in errors))


def purgeable_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    return Choice(purge_names(hosts, existing, spec) if spec["purge"] else [])


def reinstalled_host(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    (name,) = spec["target_hosts"]
    host = next((each for each in hosts if each["name"] == name), {"boot": "", "exists": False})
    if host["boot"] != "pxe":
        return Choice(refusal=f"{name} is a VM made from an image. Use delete_host and add_host, which make a new one.")
    if not host["exists"] and spec["classes"].get(host["class"], {}).get("claim"):
        return Choice(refusal=f"{name} has no machine of the pool. add_host or site claims and installs one.")
    if host["exists"] and host["state"] not in ("", "installing", "ready"):
        words = f"{name} is a member of {spec['cluster']}: {host['role']}, state {host['state']}."
        return Choice(refusal=f"{words} Take it out with delete_host first.")
    return Choice([name])


def destroyed_hosts(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    cluster = spec["cluster"]
    names = [vm["name"] for vm in existing if vm["name"]]
    if lacks_confirmation("destroy", spec):
        return Choice(
            refusal=f"This destroys the cluster {cluster} with all its data:"
            f" {', '.join(names) or 'there is nothing, though'}. Nothing was changed. Say that you mean it with"
            f" -e slipway_confirm={cluster}."
        )
    nameless = [vm for vm in existing if not vm["name"]]
    if nameless:
        return Choice(
            refusal=f"{len(nameless)} VMs are on a PVE node that is down: start it first, or they would return as"
            " unmanaged VMs. Nothing was changed."
        )
    return Choice([vm["name"] for vm in existing if vm["role"] != "record"], protection_refusal(existing, names))


def vip_holders(hosts: Hosts, existing: Hosts, spec: Spec) -> Choice:
    names = [each["name"] for each in holders(hosts, spec, {})]
    if len(names) > 1:
        return Choice(names)
    return Choice(
        refusal=f"{spec['cluster']} has {len(names)} load balancers or servers that hold its virtual address, which can"
        " only move between two of them. See slipway_endpoint and the count of their class."
    )
