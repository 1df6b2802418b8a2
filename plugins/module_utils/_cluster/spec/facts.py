# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification against what Proxmox and the release server say there is."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..._common.formats import parse_address, parse_network
from ..._common.values import Problem, as_int, choose_from, grouped, natural_sort, problem
from ..._proxmox.api.cluster_info import CPU_TYPES
from ..._proxmox.api.config import GIB, gib_text, parse_size
from ..._proxmox.api.privileges import ROOT
from ..._proxmox.vm.changes import CREATION_DEFAULTS
from .advice import advice
from .declared import classes_and_hosts, pick_for
from .images import image_of, least_cpu, volumes_on, with_presets
from .normal import Spec
from .placement import MEMORY, memory_of
from .plan import closed_classes, placement_of
from .rke2_config import listed
from .templates import find_lacks, find_slot, find_templates

# What a storage is needed for: the content type, what it holds, and what the web page calls it.
DISKS = ("images", "disks", "Disk image")
IMPORTS = ("import", "images to import", "Import")
# Types of storages whose disks take their whole size at once. On the others they grow, and may never get there.
WHOLE = ("lvm",)
# Rows of VMIDs that a note names.
MOST_ROWS = 5
# What a class may say as a map by PVE node, and what is told where a map leaves one out.
BY_NODE = ("storage", "bridge")
LEFT_OUT = ("it names nothing for {}", "add that to the map, or keep the class away from there with nodes")


def facts_errors(spec: Spec, proxmox: Mapping, release: Mapping, machines: Iterable[Mapping]) -> list[Problem]:
    """What the specification needs and Proxmox, or the release server, doesn't have.

    proxmox and release are the answers of proxmox_cluster_info and rke2_release_info, also when these failed; empty
    ones are not checked. machines is a plan: only what is still to be created needs anything.
    """
    found: list[Problem] = []
    if "nodes" in proxmox:
        new = _new_machines(machines)
        full = with_presets(spec, proxmox, new)
        for check in (_nodes, _maps, _pool, _privileges, _vmids, _on_nodes, _memory, _space):
            found.extend(each for each in check(full, proxmox, new) if each not in found)
    elif proxmox:
        found.append(_proxmox_failure(proxmox))
    if release and ("version" not in release or release.get("failed")):
        found.append(_release_failure(spec, release))
    return found


def _new_machines(plan: Iterable[Mapping]) -> list[Mapping]:
    return [machine for machine in plan if not machine["exists"] and not machine["metal"]]


# Where to look first, by the kind of error that the client reports.
_FAILURES = {
    "unreachable": "slipway_proxmox_api.api_host",
    "certificate": "slipway_proxmox_api.ca_path",
    "auth_failed": "slipway_proxmox_api.api_token_secret",
    "permission_denied": "slipway_proxmox_api.api_user",
}


def _proxmox_failure(answer: Mapping) -> Problem:
    error = answer.get("error") or {}
    path = _FAILURES.get(str(error.get("kind", "")), "slipway_proxmox_api")
    words = str(error.get("words") or answer.get("msg") or "no answer").rstrip(".")
    if error.get("action"):
        words = f"Unable to {error['action']}: {words}"
    fix = str(error.get("way_out") or "docs/spec.md lists the options and their environment variables")
    return problem(path, words, fix)


def _release_failure(spec: Spec, answer: Mapping) -> Problem:
    error = answer.get("error") or {}
    words = str(error.get("words") or answer.get("msg") or "no answer")
    rke2 = spec["kubernetes"]
    version = rke2["version"] or spec["upgrade_to"]
    path = "slipway_rke2.version" if rke2["version"] else "slipway_upgrade_to" if version else "slipway_rke2.channel"
    if words.startswith("the mirror lacks"):
        words, dummy, fix = words.partition(": run")
        return problem("slipway_mirror", words, f"run{fix}")
    if spec["mirror"] and "can't be reached" not in words:
        return problem("slipway_mirror", words, "run mirror with these variables to copy the release to the mirror")
    if "can't be reached" in words:
        path = "slipway_rke2.artifact_url" if version else "slipway_rke2.channel_url"
        return problem(path, words, "check the address, the route and the proxy from where this runs, or name a mirror")
    return problem(path, words, "choose a version that the release server has (RKE2's release notes list them)")


def _nodes(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    nodes, needed = facts["nodes"], {machine["node"] for machine in new}
    for i, name in enumerate(spec["proxmox"]["nodes"]):
        path = f"slipway_proxmox.nodes[{i}]"
        if name not in nodes:
            yield problem(path, f"there is no PVE node {name}", choose_from(name, nodes, "PVE node"))
        elif name in needed and not nodes[name].get("online", True):
            fix = "start it, or take it out of the list while it is away: what runs elsewhere stays where it is"
            yield problem(path, f"PVE node {name} is offline", fix)


def _maps(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    """Maps by PVE node name only nodes that there are."""
    values = {f"{path}.{key}": each[key] for path, each, _class in classes_and_hosts(spec) for key in BY_NODE}
    values |= {f"slipway_images.{name}.template": each.get("template") for name, each in spec["images"].items()}
    for path, value in values.items():
        for name in [each for each in value if each not in facts["nodes"]] if isinstance(value, Mapping) else ():
            yield problem(f"{path}.{name}", f"there is no PVE node {name}", choose_from(name, facts["nodes"]))


def _missing_pool(spec: Spec, facts: Mapping) -> str:
    """The declared pool, where Proxmox has none of this name."""
    pool = spec["proxmox"]["pool"] or ""
    return "" if pool in facts.get("pools", [pool]) else pool


def _pool(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    pool = _missing_pool(spec, facts)
    if pool:
        fix = (
            f"{choose_from(pool, facts['pools'], 'pool')}; or let the playbook slipway.cluster.setup_proxmox make it"
            " and give the token what it needs there"
        )
        yield problem("slipway_proxmox.pool", f"there is no pool {pool}, or the token may not see it", fix)


def _privileges(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    """One error a path. What is missing altogether is told as that, not as privileges on it."""
    paths: dict[str, list[Mapping]] = {}
    for each in (facts.get("missing_privileges") or []) if spec["proxmox"]["nodes"] else ():
        if each["privilege"] == ROOT:
            yield problem("slipway_proxmox_api", f"the token can't {each['needed_for']}", each["way_out"])
        elif each["path"] != f"/pool/{_missing_pool(spec, facts)}":
            paths.setdefault(each["path"], []).append(each)
    if "/vms" in paths and not spec["proxmox"]["pool"] and facts.get("pools"):
        # The likely cause is the missing variable. Privileges on /vms would cover every VM of the Proxmox cluster.
        del paths["/vms"]
        yield problem(
            "slipway_proxmox.pool",
            f"it is not set, and the token has rights on the pool {', '.join(facts['pools'])} but lacks them on /vms",
            f"set `pool: {facts['pools'][0]}`, indented under slipway_proxmox",
        )
    for path, lacking in paths.items():
        names = [f"{each['privilege'].replace('|', ' or ')} (to {each['needed_for']})" for each in lacking]
        yield problem("slipway_proxmox_api", f"on {path} the token lacks {', '.join(names)}", lacking[0]["way_out"])


def _vmids(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    """A VMID that the user chose; one that the plan chooses is chosen among the free ones."""
    for machine in new:
        vmid = (spec["hosts"].get(machine["name"]) or {}).get("vmid")
        if vmid and vmid in (facts.get("used_vmids") or []):
            hidden = vmid in (facts.get("hidden_vmids") or [])
            whose = "a guest the token can't see" if hidden else "another guest"
            path = f"slipway_hosts.{machine['name']}.vmid"
            yield problem(path, f"VMID {vmid} is taken by {whose}", "choose another one, or leave it out")


def _path(spec: Spec, machine: Mapping, key: str, default: str = "") -> str:
    """The variable that gave a machine a value."""
    if (spec["hosts"].get(machine["name"]) or {}).get(key):
        return f"slipway_hosts.{machine['name']}.{key}"
    each = spec["classes"].get(machine["class"]) or {}
    return f"slipway_classes.{machine['class']}.{key}" if each.get(key) or not default else default


def _uses(facts: Mapping, new: list) -> Iterator[tuple[Mapping, str, Mapping]]:
    """(machine, its PVE node, what is known of that), where that node answers."""
    for machine in new:
        node = facts["nodes"].get(machine["node"])
        if node is not None and node.get("online", True):
            yield machine, machine["node"], node


# What a PVE node lacks for a machine: (variable, words with a place for the nodes, way out).
Lack = tuple[str, str, str]


def _on_nodes(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    """The same lack on several nodes is one error."""
    nodes: dict[tuple[str, str], dict[str, str]] = {}
    for check in (_storages, _images, _templates, _seeds, _bridges, _cores, _cpus):
        for machine, name, node in _uses(facts, new):
            known = {**node, "volumes": volumes_on(facts, name), "all": facts["nodes"]}
            for path, words, fix in check(spec, machine, known):
                nodes.setdefault((path, words), {}).setdefault(name, fix)
    for (path, words), fixes in nodes.items():
        names = natural_sort(fixes)
        where = f"PVE node {names[0]}" if len(names) == 1 else f"PVE nodes {', '.join(names[:-1])} and {names[-1]}"
        yield problem(path, words.format(where), fixes[names[0]])


def _storages(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    yield from ((_path(spec, machine, key), *LEFT_OUT) for key in BY_NODE if not machine[key])
    if machine["storage"]:
        yield from _storage(_path(spec, machine, "storage", "slipway_proxmox.storage"), machine["storage"], node, DISKS)


def _storage(path: str, storage: str, node: Mapping, purpose: tuple[str, str, str]) -> Iterator[Lack]:
    content, use, label = purpose
    storages = node.get("storages")
    if storages is None:
        return
    usable = [each for each, about in storages.items() if _holds(about, content)]
    if storage not in storages:
        yield path, f"there is no storage {storage} on {{}}", choose_from(storage, usable, "storage")
    elif storage not in usable:
        fix = f"{choose_from('', usable, 'storage')}; or allow the content type {label} on it"
        yield path, f"storage {storage} takes no {use} on {{}}", fix


def _holds(storage: Mapping, content: str) -> bool:
    return content in listed(storage.get("content") or [])


def _images(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    if not machine["image"]:
        return  # the boot server has its own
    image, known = image_of(spec, machine["image"]), node["volumes"]
    path, volume = f"slipway_images.{image['name']}", image["volume"]
    if image["download"]:
        own = (spec["images"].get(image["name"]) or {}).get("storage")
        yield from _storage(
            f"{path}.storage" if own else "slipway_proxmox.image_storage", image["storage"], node, IMPORTS
        )
    elif volume and known is not None and volume not in known:
        fix = (
            f"{choose_from(volume, [each for each in known if ':import/' in each], 'image')}; or put the file there,"
            f" name another volume in {path}.volume, or have it downloaded: {path}.preset"
        )
        yield _path(spec, machine, "image"), f"there is no volume {volume} on {{}}", fix


def _templates(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    if not machine["clone"]:
        return
    path = f"slipway_images.{machine['image']}.template"
    image = image_of(spec, machine["image"])
    wanted = pick_for(machine["node"], image["template"])
    if image["bake"] and not find_templates(wanted, machine["node"], node["all"]):
        yield f"slipway_images.{image['name']}", "it is not baked for {} yet", "run bake first"
        return
    yield from ((path, *lack) for lack in (find_lacks(wanted, machine, node["all"]) if wanted else [LEFT_OUT]))
    for vm in filter(find_slot, find_templates(wanted, machine["node"], node["all"])[:1]):
        size = vm["config"]["disks"][find_slot(vm)]["size"] or 0
        if machine["disk"] and machine["disk"] < size:
            words = f"{machine['disk']} GiB are less than the {size:g} GiB of template {vm['vmid']}"
            yield _path(spec, machine, "disk"), words, f"set it to {math.ceil(size)} or more: disks only grow"


def _seeds(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    """First-boot data travels on a CD; the storage is chosen among all of the node."""
    storages = node.get("storages")
    if storages is None or not machine["image"]:
        return
    if not image_of(spec, machine["image"])["user_data"] and not machine.get("joins_itself"):
        return
    if not any(_holds(storage, "iso") for storage in storages.values()):
        words = f"image {machine['image']} brings first-boot data, and no storage takes that as an ISO image on {{}}"
        yield _path(spec, machine, "image"), words, "allow the content type ISO image on one (setup_proxmox does so)"


def _bridges(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    known = node.get("bridges")
    cards = [(_path(spec, machine, "bridge", "slipway_network.bridge"), machine["bridge"])]
    further = _path(spec, machine, "nics")
    cards += [(f"{further}[{i}].bridge", card["bridge"]) for i, card in enumerate(machine.get("nics") or [])]
    for path, bridge in cards:
        if known is not None and bridge and bridge not in known:
            fix = f"{choose_from(bridge, known, 'bridge')}; the token needs SDN.Use on the bridge"
            yield path, f"there is no bridge {bridge} on {{}}, or the token may not use it", fix


def _cores(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    """Proxmox takes a machine with more cores than its node has, and refuses only to start it."""
    have = node.get("cores")
    wanted = (machine["cores"] or 0) * (as_int((machine.get("vm") or {}).get("sockets")) or 1)
    if have and wanted > have:
        words = f"{wanted} cores are asked for, and there are {have} on {{}}"
        yield _path(spec, machine, "cores"), words, f"use {have} or less"


def _cpus(spec: Spec, machine: Mapping, node: Mapping) -> Iterator[Lack]:
    """Proxmox takes a machine whose CPU type its node's processors can't give, and refuses only to start it."""
    have, least = node.get("cpu_types"), least_cpu(machine, spec)
    cpu = machine.get("cpu") or least or CREATION_DEFAULTS["cpu"]
    if have is not None and cpu in CPU_TYPES and cpu not in have:
        needs = f", which image {machine['image']} needs" if least else ""
        other = "another image" if least else f"set cpu: {have[-1] if have else 'host'}"
        words = f"there is no processor for the CPU type {cpu}{needs}, on {{}}"
        yield _path(spec, machine, "cpu"), words, f"use other PVE nodes, or {other}"


def _memory(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    if spec["placement"]["overcommit"]:
        return
    for name, words, cache in _overcommitted(facts, new):
        if not cache:
            nodes = spec["proxmox"]["nodes"]
            path = "slipway_proxmox.nodes" + (f"[{nodes.index(name)}]" if name in nodes else "")
            fix = (
                "take less memory or other PVE nodes, try slipway_placement.strategy: memory, or allow it with"
                " slipway_placement.overcommit: true"
            )
            yield problem(path, words, fix)
    for machine, name, node in _uses(facts, new):
        strategy = placement_of(spec, spec["classes"].get(machine["class"]) or {})[0]
        if strategy == MEMORY and not node.get("memory") and "missing_privileges" not in facts:
            words = f"how much memory PVE node {name} has is not shown to this token"
            fix = f"give it Sys.Audit on /nodes/{name}, or use round_robin"
            yield problem("slipway_placement.strategy", words, fix)


def _lacking_space(facts: Mapping, new: list) -> Iterator[tuple[Mapping[str, Any], str, bool]]:
    """(one of its machines, the arithmetic, whether disks can't even be made) for each storage that is too small."""
    asked: dict[tuple[str, str], dict[str, int]] = {}
    about: dict[tuple[str, str], tuple[Mapping[str, Any], Mapping[str, Any]]] = {}
    for machine, name, node in _uses(facts, new):
        for storage, size in _disks(machine):
            known = (node.get("storages") or {}).get(storage) or {}
            if known.get("avail") is not None and known.get("active", True):
                key = (storage, "" if known.get("shared") else name)
                machines = asked.setdefault(key, {})
                machines[machine["name"]] = machines.get(machine["name"], 0) + size
                about.setdefault(key, (machine, known))
    for (storage, node_name), machines in asked.items():
        machine, known = about[storage, node_name]
        if sum(machines.values()) > known["avail"]:
            where = f"storage {storage} on PVE node {node_name}" if node_name else f"the shared storage {storage}"
            left, wanted = gib_text(known["avail"] // GIB * GIB), gib_text(sum(machines.values()))
            names = ", ".join(natural_sort(machines))
            words = f"{where} has {left} GiB left, and the disks of {names} may take {wanted}"
            yield machine, words, known.get("type") in WHOLE


def _disks(machine: Mapping[str, Any]) -> Iterator[tuple[str, int]]:
    """(storage, bytes) of each disk."""
    yield machine["storage"], (machine["disk"] or 0) * GIB
    for slot, disk in ((machine.get("vm") or {}).get("disks") or {}).items():
        if isinstance(disk, Mapping) and disk.get("size") and slot != "scsi0":
            try:
                yield disk.get("storage") or machine["storage"], parse_size(disk["size"], "G")
            except ValueError:
                continue  # told by the check of the specification


def _space(spec: Spec, facts: Mapping, new: list) -> Iterator[Problem]:
    for machine, words, whole in _lacking_space(facts, new):
        if whole:
            path = _path(spec, machine, "storage", "slipway_proxmox.storage")
            yield problem(path, words, "make room there, take smaller disks, or another storage")


def _asked_memory(facts: Mapping, new: list) -> dict[str, dict[str, int]]:
    """PVE node -> new machine -> MiB."""
    asked: dict[str, dict[str, int]] = {}
    for machine, name, _node in _uses(facts, new):
        asked.setdefault(name, {})[machine["name"]] = machine["memory"] or 0
    return asked


def _overcommitted(facts: Mapping, new: list) -> Iterator[tuple[str, str, bool]]:
    """(PVE node, the arithmetic, whether it may be ZFS's cache) where new machines take more than is left."""
    for name, machines in _asked_memory(facts, new).items():
        memory, wanted = memory_of(facts["nodes"][name]), sum(machines.values())
        if memory is None or wanted <= memory.free:
            continue
        # The kernel counts that cache as used, though it makes way for guests.
        storages = (facts["nodes"][name].get("storages") or {}).values()
        cache = memory.promised + wanted <= memory.total and any(each.get("type") == "zfspool" for each in storages)
        spent = f"its guests were promised {memory.promised}"
        if memory.used > memory.promised:
            spent = f"{memory.used} are in use, the node itself and guests that the token can't see included"
        who = ", ".join(f"{machine} ({mib})" for machine, mib in machines.items())
        yield (
            name,
            f"PVE node {name} has {memory.total} MiB of memory; {spent}, and {who} would take {wanted} more:"
            f" {wanted - memory.free} too many",
            cache,
        )


def _memory_notes(spec: Spec, facts: Mapping, new: list) -> Iterator[str]:
    overcommit = spec["placement"]["overcommit"]
    for _name, words, cache in _overcommitted(facts, new):
        if overcommit or cache:
            yield f"{words}, unless that is ZFS's cache, which makes way for guests" if cache else words
    unknown = []
    for name, machines in _asked_memory(facts, new).items():
        memory = memory_of(facts["nodes"][name])
        if memory is None:
            unknown.append(name)
        elif memory.off and 0 <= memory.free - sum(machines.values()) < memory.off:
            yield (
                f"guests that are off on PVE node {name} were promised {memory.off} MiB, and new machines leave"
                f" {memory.free - sum(machines.values())}: not all of them can be started again"
            )
    if unknown and not overcommit:
        yield (
            f"how much memory {', '.join(natural_sort(unknown))} has left is not shown to this token, so nobody checks"
            " that new machines fit: give it Sys.Audit on /nodes/NODE, as setup_proxmox does"
        )


def facts_notes(
    spec: Spec, proxmox: Mapping, machines: Sequence[Mapping], existing: Iterable[Mapping] = ()
) -> list[str]:
    new = _new_machines(machines)
    spec = with_presets(spec, proxmox, new)
    notes = [
        *_download_notes(spec, proxmox, new),
        *_sharing_notes(spec, machines),
        *_growth_notes(spec),
        *advice(spec, machines),
        *closed_classes(spec, existing).values(),
    ]
    away = grouped((machine["node"], machine["name"]) for machine in machines if machine["away"])
    notes += [f"{', '.join(names)}: PVE node {node} is down, so nothing is done there" for node, names in away.items()]
    notes += _hidden_notes(proxmox.get("hidden_vmids") or [])
    if "nodes" in proxmox:
        notes += _memory_notes(spec, proxmox, new)
        growing = [words for _machine, words, whole in _lacking_space(proxmox, new) if not whole]
        notes += [
            f"{words} as they fill: once it is full, guests stop and may lose data, so watch it" for words in growing
        ]
    return notes


def _hidden_notes(vmids: list[int]) -> Iterator[str]:
    """One note, however many there are."""
    # VMIDs in a row differ from their places by the same number.
    groups = itertools.groupby(enumerate(sorted(vmids)), key=lambda each: each[1] - each[0])
    rows = [[vmid for _place, vmid in group] for _difference, group in groups]
    names = [f"{row[0]} to {row[-1]}" if len(row) > 1 else str(row[0]) for row in rows]
    if len(names) > MOST_ROWS:
        names[MOST_ROWS - 1 :] = [f"others up to {rows[-1][-1]}"]
    if len(vmids) == 1:
        yield f"VMID {names[0]} is taken by a guest the token can't see: it is left out"
    elif vmids:
        yield f"VMIDs {', '.join(names)} are taken by guests the token can't see: they are left out"


def _download_notes(spec: Spec, facts: Mapping, new: list) -> Iterator[str]:
    nodes = grouped((machine["image"], machine["node"]) for machine in new)
    for name in natural_sort(nodes):
        image = image_of(spec, name)
        # Whoever downloads adds the checksum's first digits to the name.
        start = f"{image['storage']}:import/slipway-{name}-"
        known = {node: volumes_on(facts, node) or [] for node in natural_sort(set(nodes[name]))}
        missing = [node for node in known if not any(volume.startswith(start) for volume in known[node])]
        if image["download"] and missing:
            source = f"preset {image['preset']}" if image["preset"] else image["url"]
            yield f"image {name} ({source}) will be downloaded to {image['storage']} on {', '.join(missing)}"
        if image["preset"] and not spec["network"]["dns"]:
            yield (
                "slipway_network.dns is empty, and new machines have to find the servers that their guest agent and "
                "RKE2 come from: name a name server, often the router"
            )
        yield from (f"image {name}: {note}" for note in image["notes"])


def _sharing_notes(spec: Spec, plan: Sequence[Mapping]) -> Iterator[str]:
    """Servers, or load balancers, that fall together with a PVE node, while another one has none."""
    for role in ("server", "loadbalancer"):
        together = grouped((each["node"], each["name"]) for each in plan if each["role"] == role and each["node"])
        classes = [each for each in spec["classes"].values() if each["role"] == role]
        everywhere = {node for each in classes for node in each["nodes"] or spec["proxmox"]["nodes"]}
        empty = ", ".join(natural_sort(everywhere - set(together)))
        for node, names in together.items():
            if len(names) > 1 and empty:
                yield (
                    f"{' and '.join(names)} share PVE node {node}, while {empty} has no {role}:"
                    " slipway_placement.anti_affinity spreads new ones"
                )


def _growth_notes(spec: Spec) -> Iterator[str]:
    """The virtual address among those that a class would take next: by then it can hardly be changed."""
    network, vip = parse_network(spec["network"]["cidr"] or ""), parse_address(spec["endpoint"]["vip"] or "")
    if network is None or vip is None or vip not in network:
        return
    place = int(vip) - int(network.network_address)
    below = {
        each["ip_offset"]: name
        for name, each in spec["classes"].items()
        if 0 < (each["ip_offset"] or 0) < place and not each["network"]["cidr"]
    }
    if below:
        name = below[max(below)]
        yield (
            f"class {name} can't have more than {place - max(below)} machines: the next address is"
            f" slipway_endpoint.vip, {vip}"
        )
