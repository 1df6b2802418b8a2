# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that the inventory lists: which ones, their addresses, and what speaks against them. Pure.

A machine is a dictionary of what the inventory says (see list_machines) and of what it says itself (see with_look).
The cluster's record remembers the members under `machines`, so that dead ones are known, too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from .._common.formats import CHECKS, TAKEN_HOSTS, parse_address, parse_network
from .._common.tags import OTHER_GROUPS, ROLE_GROUPS
from .._common.values import Problem, grouped, natural_sort, problem
from .hosts import MEMBER_STATES, SET_ASIDE
from .spec.check_network import HOLDERS
from .spec.declared import count_machines, is_in, split_name
from .spec.normal import Spec, reworded
from .spec.schema import FROM_INVENTORY, ROLES
from .takeover import list_candidates, takeover_errors

Machine = Mapping[str, Any]
Machines = Mapping[str, Machine]
Record = Mapping[str, Any]
SSH = "Failed to connect to the host via ssh: "
# The verbs that show or end whatever has gone wrong with a member.
ANY_STATE = ("delete_host", "destroy", "status")


def listed_roles(groups: Mapping[str, Collection[str]], spec: Spec) -> dict[str, list[str]]:
    """The roles that the inventory's groups give to hosts, by host; without those that the variables declare."""
    listed = [(name, OTHER_GROUPS.get(group, group)) for group, names in groups.items() for name in names]
    found = grouped(
        dict.fromkeys((name, role) for role in ROLES for name, group in listed if group == ROLE_GROUPS[role])
    )
    declared = [
        name for name in found if name in spec["hosts"] or split_name(name, spec["cluster"] or "", spec["classes"])
    ]
    return {name: found[name] for name in natural_sort(found) if name not in declared}


def remembered(record: Record) -> dict[str, dict[str, str]]:
    """role, state, address, prefix and way_out by machine. Each is one text in the record, which has little room."""
    keys = ("role", "state", "address", "prefix", "way_out")
    return {name: dict(zip(keys, text.split())) for name, text in (record.get("machines") or {}).items()}


def remembered_servers(record: Record) -> list[str]:
    members = remembered(record).items()
    return [name for name, each in members if each["role"] == "server" and each["state"] in MEMBER_STATES]


def remembering(record: Record, machines: Machines, states: Mapping[str, str]) -> dict[str, Any]:
    """Values for the record that give machines these states."""
    new = {
        name: "{role} {0} {address} {prefix} {way_out:d}".format(state, **machines[name])
        for name, state in states.items()
    }
    return {"machines": {**(record.get("machines") or {}), **new}}


def forgetting(record: Record, names: Collection[str]) -> dict[str, Any]:
    """Values for the record without these machines."""
    return {
        "machines": {name: text for name, text in (record.get("machines") or {}).items() if name not in names} or None
    }


def with_look(name: str, machine: Machine, look: Mapping[str, Any], record: Record, spec: Spec) -> dict[str, Any]:
    """A machine with its address in the cluster and what machine_info found there; `silence` says why it found none."""
    known, vip = remembered(record).get(name, {}), spec["endpoint"]["vip"]
    joined = known.get("address") if known.get("state") in MEMBER_STATES else None
    if "claim" not in look:
        why = str(look.get("module_stderr") or look.get("msg") or "no answer").rpartition(SSH)[2]
        address = joined or machine["address"] or (machine["host"] if parse_address(machine["host"]) else None)
        card = {"address": address, "prefix": known.get("prefix"), "way_out": known.get("way_out") != "0"}
        return {**machine, **card, "silence": " ".join(why.split())}
    own = [each for each in look["addresses"] if parse_address(each["address"]) != parse_address(vip)]
    cidr, cidr6 = (parse_network(spec["network"][key]) for key in ("cidr", "cidr6"))
    choices = (
        [each for each in own if parse_address(each["address"]) == parse_address(machine["address"] or joined)],
        [each for each in own if cidr and is_in(each["address"], cidr)],
        [each for each in own if spec["endpoint"]["mode"] in HOLDERS and _is_near(vip, each)],
        [each for each in own if each["address"] == machine["host"]],
        sorted((each for each in own if each["way_out"]), key=lambda each: ":" in each["address"]),
        own,
    )
    chosen = next((found[0] for found in choices if found), {})
    second = next((each["address"] for each in own if cidr6 and is_in(each["address"], cidr6)), None)
    facts = {key: look[key] for key in ("claim", "addresses", "occupants", "daemons", "is_holder", "vip_answers")}
    facts["k3s"] = look.get("k3s") or {}
    # A member keeps its address in the plan, so that it can be deleted when it has lost that.
    addresses = {"address": joined or chosen.get("address"), "found": chosen.get("address"), "address6": second}
    return {**machine, **facts, "prefix": None, "way_out": True, **chosen, **addresses, "wished": machine["address"]}


def _is_near(vip: str | None, address: Mapping[str, Any]) -> bool:
    network = parse_network(f"{address['address']}/{address['prefix']}")
    return bool(network and is_in(vip or "", network))


def cluster_id(machines: Machines, record: Record, spec: Spec) -> str:
    """What tells this cluster from another one of its name; empty for a new one. An agent alone doesn't vouch."""
    claims = [each["claim"] for each in machines.values() if each["role"] == "server" or spec["bootstrap"]]
    return record.get("id") or next(
        (claim["id"] for claim in claims if claim and claim["cluster"] == spec["cluster"]), ""
    )


def is_foreign(name: str, machine: Machine, cluster: str) -> bool:
    claim = machine["claim"]
    return bool(machine["occupants"] or (claim and (claim["cluster"], claim["name"]) != (cluster, name)))


def existing_members(machines: Machines, record: Record, cluster: str, takes: bool) -> list[dict[str, Any]]:
    """The machines that the cluster has taken, in the form in which Proxmox VE lists VMs. takes: see Verb."""
    known = remembered(record)

    def is_member(name: str, machine: Machine) -> bool:
        if name in list_candidates(machines) or (machine["claim"] and not is_foreign(name, machine, cluster)):
            return True
        if name in known:
            return takes or known[name]["state"] != "ready"
        # With all servers away nobody has the record, and that is not "no cluster".
        return bool(machine["silence"]) and not record and not takes

    return [
        {
            "name": name, "role": each["role"], "class": f"inventory_{each['role']}", "boot": FROM_INVENTORY,
            # A claim that the record doesn't know is older than the record, or of a host that was deleted while dead.
            "state": known.get(name, {}).get("state", "joined"),
            "status": "silent" if each["silence"] else "running", "metal": True, "vmid": None,
        }
        for name, each in machines.items()
        if is_member(name, each)
    ]  # fmt: skip


def inventory_errors(machines: Machines, record: Record, spec: Spec, verb: str, takes: bool) -> list[Problem]:
    """What is wrong with the machines of the inventory. takes: the verb may make members of new ones."""
    cluster, known = spec["cluster"], remembered(record)
    found = []
    for name, machine in machines.items():
        found += reworded(_naming(name, machine, known.get(name, {})), spec)
        # One that is no member is in no other verb's way.
        if takes or name in known or machine["claim"]:
            found += _owner(name, machine, cluster, cluster_id(machines, record, spec))
            found += _addresses(name, machine, spec) if verb not in ANY_STATE else ()
        # plan shows a dead member, as status does.
        is_needed = takes and known.get(name, {}).get("state") not in (MEMBER_STATES if verb == "plan" else SET_ASIDE)
        named = spec["target_hosts"] if verb == "join_host" else spec["limit"] or [name]
        is_needed = verb == "destroy" or (
            is_needed and bool({name, ROLE_GROUPS[machine["role"]]} & {OTHER_GROUPS.get(each, each) for each in named})
        )
        if machine["silence"] and is_needed:
            fix = _way_in(name, machine, name in known and verb != "destroy")
            found.append(problem(name, f"it can't be reached: {machine['silence']}", fix))
    if takes:
        found += [*reworded(_new_cluster(machines, known, spec, verb), spec), *takeover_errors(machines, spec)]
    if verb not in ANY_STATE:
        for name, each in known.items():
            if each["state"] in MEMBER_STATES and name not in (*machines, *spec["restore_without"]):
                fix = (
                    f"put it back, or take it out of the cluster: delete_host -e slipway_target_hosts={name}. If this"
                    " inventory means another cluster, that needs another name and other machines"
                )
                found.append(problem(name, f"{cluster} has this {each['role']}, and the inventory doesn't", fix))
    return found


def _naming(name: str, machine: Machine, known: Mapping[str, str]) -> Iterator[Problem]:
    groups = [ROLE_GROUPS[role] for role in machine["roles"]]
    if len(groups) > 1:
        yield problem(name, f"it is in the groups {' and '.join(groups)}", "keep it in one; a server runs pods, too")
    elif known.get("state") in MEMBER_STATES and known["role"] != machine["role"]:
        fix = f"put it back into {ROLE_GROUPS[known['role']]}, run delete_host for it, and move it then"
        yield problem(name, f"it is in {groups[0]}, and has joined as {known['role']}", fix)
    if CHECKS["domain"](name) or name in TAKEN_HOSTS or len(name) > 63:
        fix = "call it by up to 63 lower-case letters, digits, '-' and '.', and give its address in ansible_host"
        yield problem(name, "a node can't have this name", fix)


def _owner(name: str, machine: Machine, cluster: str, identity: str) -> Iterator[Problem]:
    claim = machine["claim"]
    if machine["occupants"]:
        fix = "remove that yourself if it is no longer needed, or take the machine out of the inventory"
        fix += "; site takes a k3s over if slipway_distribution is k3s" if machine.get("k3s") else ""
        yield problem(name, f"it holds {', '.join(machine['occupants'])}", fix)
    elif claim and claim != {"cluster": cluster, "id": identity, "name": name}:
        whose = f"the cluster {claim['cluster']}"
        if claim["cluster"] == cluster:
            whose = f"{'a' if claim['id'] == identity else 'another'} cluster {cluster}, by another inventory"
        fix = "take it out there with delete_host or destroy; hosts and clusters can't be renamed"
        if claim["cluster"] == cluster and not identity:
            fix += ". If it is this cluster, and all its servers were installed anew, set slipway_bootstrap=true"
        yield problem(name, f"it is the host {claim['name']} of {whose}", fix)


def _addresses(name: str, machine: Machine, spec: Spec) -> Iterator[Problem]:
    if machine["silence"]:
        return
    vip, address = spec["endpoint"]["vip"], parse_address(machine["found"])
    has = ", ".join(f"{each['address']}/{each['prefix']} on {each['interface']}" for each in machine["addresses"])
    if not machine.get("interface") or (machine["wished"] and parse_address(machine["wished"]) != address):
        words = f"it has {has or 'no address'}, not {machine['wished'] or 'one for the cluster'}"
        yield problem(f"{name}: slipway_address", words, "give it that address, or name one that it has")
    elif parse_address(machine["address"]) != address:
        words = f"it has joined with {machine['address']}, and would use {address} now"
        yield problem(name, words, "give it its old address back, by a reservation in DHCP; or delete_host, then site")
    if vip and machine["role"] == HOLDERS.get(spec["endpoint"]["mode"]):
        if machine.get("interface") and not _is_near(vip, machine):
            words = f"{vip} is not in the network of {name}, which has {has} and uses {address}"
            yield problem("slipway_endpoint.vip", words, "choose a free address in the network that all of them share")
        has_haproxy = (
            machine["role"] != "server" or spec["loadbalancer"]["publish"] or spec["loadbalancer"]["frontends"]
        )
        for daemon, path in machine["daemons"].items():
            if daemon != "haproxy" or has_haproxy:
                fix = "move that file away, or use mode: external with a load balancer of your own"
                yield problem(name, f"the virtual address needs {daemon}, and {path} is somebody else's", fix)


def _way_in(name: str, machine: Machine, is_member: bool) -> str:
    if "IDENTIFICATION HAS CHANGED" in machine["silence"]:
        return f"if it was installed anew, remove its old key: ssh-keygen -R {machine['host']}"
    if "Host key verification failed" in machine["silence"]:
        accept = """-e '{"slipway_ssh": {"host_key_source": "accept_new"}}'"""
        return f"log in once with ssh and compare its key, or trust it at first sight: {accept}"
    gone = "delete_host takes it out of the cluster" if is_member else "take it out of the inventory"
    return f"see that it is on and that `ansible {name} --become -m ping` works; if it is gone for good, {gone}"


def _new_cluster(machines: Machines, known: Collection[str], spec: Spec, verb: str) -> Iterator[Problem]:
    """What only new machines can get wrong."""
    new = [name for name, each in machines.items() if name not in known and not each["claim"]]
    servers = count_machines(spec, "server")
    # join_host adds one server at a time, also before the one that it replaces has left.
    if (
        verb != "join_host"
        and (servers % 2 == 0 or servers > 7)
        and any(machines[each]["role"] == "server" for each in new)
    ):
        words = f"an even number survives no more failures than {servers - 1}" if servers < 8 else "etcd takes 7"
        yield problem("rke2_server", f"{servers} servers: {words}", "list 1, 3 or 5; the others can be agents")
    vip, holder = spec["endpoint"]["vip"], HOLDERS.get(spec["endpoint"]["mode"])
    answers = {hardware for each in machines.values() for hardware in each["vip_answers"]}
    answers |= {name for name in new for each in machines[name]["addresses"] if each["address"] == vip}
    # Later it is one of ours that answers, and the role loadbalancer tells ours from strangers.
    is_first = len(new) == len(machines) == count_machines(spec, *ROLES)
    if holder and answers and is_first:
        own = ", or set mode: external if it is this cluster's" if list_candidates(machines) else ""
        words = f"{vip} is in use by {', '.join(sorted(answers))}"
        yield problem("slipway_endpoint.vip", words, "choose a free address that no DHCP server hands out" + own)


def inventory_notes(machines: Machines, spec: Spec) -> list[str]:
    """What to know of machines before they join."""
    new = {name: each for name, each in machines.items() if not each["claim"]}
    leased = [name for name, each in new.items() if each.get("leased")]
    return [f"{', '.join(leased)}: the address is leased, and a node can't change it: reserve it"] if leased else []
