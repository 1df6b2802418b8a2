# SPDX-License-Identifier: GPL-3.0-or-later
"""All errors of a specification at once, each with its path, what is wrong and the way out."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..._common.distribution import DISTRIBUTIONS, distribution_of
from ..._common.formats import minutes, parse_network, rke2_version
from ..._common.values import Problem, SpecError, as_int, choose_from, natural_sort, nearest, plain, problem
from ..verbs.members import MOST_SERVERS
from .baking import baking_errors
from .check_addons import gitops_errors, storage_errors
from .check_images import image_errors
from .check_network import endpoint_errors, inside, network_errors
from .check_plan import machine_errors
from .check_power import power_errors
from .check_vm import nic_errors, vm_errors
from .declared import class_of, classes_and_hosts, count_machines, in_inventory, network_of, split_name, trailing_number
from .k3s_rules import K3S_RULES
from .normal import Spec, distribution_in, normalise, reworded
from .plan import is_metal, plan_machines
from .pool import pool_errors
from .rke2_config import ALL_KEYS, release_of, rke2_config_errors, tidied
from .rke2_keys import FIRST_MINOR
from .rke2_rules import RKE2_RULES
from .rke2_settings import settings
from .schema import INVENTORY, VARIABLES, short
from .services import service_errors
from .shape import shape_errors
from .vm_rules import VM_RULES
from .windows import window_errors

# Not must-match to RKE2, but the whole cluster is checked and supplied by them.
ALIKE = ("cni", "embedded-registry", "ingress-controller", "secrets-encryption")
# MiB and GiB. With less, the system itself doesn't come up.
LEAST_FOR_BALANCER = {"memory": 256, "disk": 2}


def spec_errors(
    variables: Mapping,
    rke2: str = "",
    extra: Sequence[Mapping[str, str]] = (),
    existing: Iterable[Mapping[str, Any]] = (),
) -> list[Problem]:
    """Every error in a dictionary of slipway_ variables.

    rke2 is the version that a channel was resolved to, when that is known; extra are
    the machines that add_host is asked for, each with name and class; existing are those that there are.
    """
    given = plain(variables) if isinstance(variables, Mapping) else {}
    found = list(shape_errors(given))
    spec = normalise(given)
    if any(not wish.get("name") and not wish.get("class") for wish in extra):
        example = next((name for name, each in spec["classes"].items() if each["role"] == "agent"), "agent")
        fix = f"say of which class the new machine is, such as -e slipway_class={example}"
        found.append(problem("slipway_class", "it is missing", fix))
    broken = {each["path"] for each in found}
    rules = [rule for rule in (*RKE2_RULES, *K3S_RULES, *VM_RULES) if rule.only in ("", spec["distribution"])]
    meaning = itertools.chain(
        network_errors(spec),
        endpoint_errors(spec),
        _proxmox(spec),
        _classes(spec),
        _hosts(spec),
        pool_errors(spec),
        image_errors(spec),
        baking_errors(spec),
        machine_errors(spec, given),
        _rke2(spec, rke2),
        _registries(spec),
        _manifests(spec),
        *(rule.errors(spec, _wanted_version(spec, rke2)) for rule in rules),
        _kured(spec),
        service_errors(spec),
        storage_errors(spec),
        gitops_errors(spec),
        window_errors(spec),
        _verbs(spec),
    )
    # What has the wrong shape was replaced by its default: a second complaint about that would mislead.
    found.extend(each for each in reworded(meaning, spec) if not _within(each["path"], broken))
    found.extend(_other_distribution(given, spec))
    if extra and not found:
        try:
            plan_machines(spec, existing, extra=extra)
        except SpecError as exc:
            path, _colon, words = exc.words.partition(": ")
            found.append(problem(path, *words.split(" -> ")))
    unique: dict[tuple[str, str], Problem] = {}
    for each in found:
        unique.setdefault((each["path"], each["problem"]), each)
    return [{**each, "path": _as_written(each["path"], given)} for each in sorted(unique.values(), key=_by_variable)]


def _other_distribution(given: Mapping[str, Any], spec: Spec) -> Iterator[Problem]:
    """Settings and versions that are not of the chosen one, and would be without effect."""
    chosen = spec["distribution"]
    owners = {
        f"slipway_{'hosts' if part == INVENTORY else short(part)}.{name}": each
        for part in ("slipway_classes", "slipway_hosts", INVENTORY)
        for name, each in (given[part].items() if isinstance(given.get(part), Mapping) else ())
        if isinstance(each, Mapping)
    }
    for other in (name for name in DISTRIBUTIONS if name != chosen):
        paths = [f"slipway_{other}"] if given.get(f"slipway_{other}") else []
        for path in paths + [f"{path}.{other}_config" for path, each in owners.items() if each.get(f"{other}_config")]:
            fix = f"write {chosen} for {other} in its name, or set slipway_distribution: {other}"
            yield problem(path, f"slipway_distribution is {chosen}, so nobody reads this", fix)
    versions = {f"slipway_{chosen}.version": spec["kubernetes"]["version"], "slipway_upgrade_to": spec["upgrade_to"]}
    for path, version in versions.items():
        if rke2_version(version) and distribution_of(version).name != chosen:
            words = f"{version} is a version of {distribution_of(version).title}, and slipway_distribution is {chosen}"
            yield problem(path, words, f"write one that ends in +{distribution_in(spec).revision}1 or the like")


def _as_written(path: str, given: Mapping[str, Any]) -> str:
    """The variable where the user has said it: a machine of the inventory is in slipway_hosts only to the checks."""
    for name in given.get(INVENTORY) or ():
        own = re.match(rf"slipway_hosts\.{re.escape(name)}(\.|$)", path)
        if own:
            return f"{name}: slipway_{path[own.end() :]}" if own[1] else name
    is_read = INVENTORY in given and not given.get("slipway_network")
    return "the machines' network" if is_read and path == "slipway_network.cidr" else path


def _within(path: str, broken: set) -> bool:
    return any(path == each or path.startswith((each + ".", each + "[")) for each in broken)


def _by_variable(each: Problem) -> tuple[int, str]:
    name = re.split(r"[.\[]", each["path"], maxsplit=1)[0]
    order = list(VARIABLES)
    return (order.index(name) if name in order else len(order), name)


def _proxmox(spec: Spec) -> Iterator[Problem]:
    nodes = spec["proxmox"]["nodes"]
    for path, each, _class in classes_and_hosts(spec) if nodes else ():
        places = [(f"{path}.nodes[{i}]", node) for i, node in enumerate(each["nodes"] or [])]
        for where, node in [*places, (f"{path}.node", each.get("node"))]:
            if node and node not in nodes:
                yield problem(where, f"PVE node {node} is not in slipway_proxmox.nodes", choose_from(node, nodes))


def _classes(spec: Spec) -> Iterator[Problem]:
    servers = count_machines(spec, "server")
    paths = [f"slipway_classes.{name}.count" for name, each in spec["classes"].items() if each["role"] == "server"]
    listed = [each["role"] for each in spec["classes"].values() if in_inventory(each)]
    if spec["classes"] and not servers:
        fix = "set count: 1 or 3" if paths else "add a class with role: server and count: 1 or 3"
        if listed and not paths:
            paths, fix = ["rke2_server"], "put one or three machines into this group of the inventory"
        yield problem(paths[0] if paths else "slipway_classes", "there is no server", fix)
    elif "server" in listed:
        pass  # their number is even between delete_host and the next machine; see inventory_errors
    elif servers and servers % 2 == 0:
        words = f"an even number survives no more failures than {servers - 1}, and is easier to split"
        yield problem(" + ".join(paths), f"{servers} servers: {words}", f"declare {servers - 1} or {servers + 1}")
    elif servers > MOST_SERVERS:
        fix = f"declare at most {MOST_SERVERS}; 3 or 5 are usual"
        yield problem(" + ".join(paths), f"{servers} servers: etcd slows down with each one", fix)
    for name, each in spec["classes"].items():
        yield from _class(f"slipway_classes.{name}", each, spec)
    yield from _overlaps(spec)


def _class(path: str, each: Mapping, spec: Spec) -> Iterator[Problem]:
    yield from _sizes(path, each, each["role"], spec)
    count, offset, network = each["count"], each["ip_offset"], parse_network(network_of(spec, each)["cidr"])
    if count and not offset:
        fix = "set the place of the first one in the network, such as 41"
        yield problem(f"{path}.ip_offset", f"{count} machine(s) without addresses", fix)
    elif count and network is not None:
        last, usable = offset + count - 1, network.num_addresses - (2 if network.version == 4 else 1)
        if last > usable:
            words = f"{count} machine(s) from {offset} on reach {last}, but {network} ends at {usable}"
            yield problem(f"{path}.ip_offset", words, "lower ip_offset or count, or take a larger network")
    yield from nic_errors(path, each, spec, each)
    yield from vm_errors(f"{path}.vm", each["vm"], each["boot"])
    if each["role"] == "loadbalancer":
        for key in [key for key in ("rke2_config", "labels", "taints") if each[key]][:1]:
            yield problem(f"{path}.{key}", "a load balancer is no node of the cluster", "remove it")


def _sizes(path: str, each: Mapping, role: str | None, spec: Spec) -> Iterator[Problem]:
    distribution = distribution_in(spec)
    node = {"memory": distribution.least_memory.get(role or "", 0), "disk": distribution.least_disk}
    least = LEAST_FOR_BALANCER if role == "loadbalancer" else node
    for key, unit in (("memory", "MiB"), ("disk", "GiB")):
        if role and each[key] is not None and 0 < each[key] < least[key]:
            hint = " (the number is in MiB, not in GiB)" if key == "memory" and each[key] < 128 else ""
            words = f"{each[key]} {unit} are too little for a {role}"
            yield problem(f"{path}.{key}", words, f"give it at least {least[key]}{hint}")


def _overlaps(spec: Spec) -> Iterator[Problem]:
    ranges = sorted(
        (each["ip_offset"], each["ip_offset"] + each["count"] - 1, name, network_of(spec, each)["cidr"])
        for name, each in spec["classes"].items()
        if each["ip_offset"] and each["count"]
    )
    for (_first, last, name, network), (first, _last, following, other) in itertools.combinations(ranges, 2):
        if first <= last and network == other:
            words = f"the addresses from {first} on overlap with those of class {name}, which ends at {last}"
            fix = f"set it to {last + 1} or more, or lower slipway_classes.{name}.count"
            yield problem(f"slipway_classes.{following}.ip_offset", words, fix)


def _hosts(spec: Spec) -> Iterator[Problem]:
    for name, host in spec["hosts"].items():
        path, class_name = f"slipway_hosts.{name}", class_of(spec, name, host)
        if in_inventory(host):
            yield from power_errors(f"{path}.power", host["power"], "not needed")
            if host["power"]["driver"] == "wol":
                yield problem(f"{path}.power", "a magic packet can't switch off a machine that hangs", "remove it")
        elif class_name in spec["classes"]:
            yield from _host(path, name, host, class_name, spec)
        elif class_name:
            fix = choose_from(class_name, spec["classes"], "class")
            yield problem(f"{path}.class", f"there is no class {class_name}", fix)
        else:
            yield problem(path, "its class is not known", _class_hint(name, spec))


def _host(path: str, name: str, host: Mapping, class_name: str, spec: Spec) -> Iterator[Problem]:
    each, pattern = spec["classes"][class_name], split_name(name, spec["cluster"] or "", spec["classes"])
    if pattern and pattern[0] != class_name:
        yield problem(f"{path}.class", f"the name is one of class {pattern[0]}", "rename the host or remove class")
    if pattern and host["index"] and host["index"] != pattern[1]:
        yield problem(f"{path}.index", f"the name says {pattern[1]}", "remove index")
    if not pattern and not host["address"] and not (host["index"] and each["ip_offset"]):
        fix = f"set address, or index (its place in class {class_name})"
        yield problem(f"{path}.address", "a host with a name of its own needs an address", fix)
    elif pattern and not host["address"] and not each["ip_offset"]:
        fix = "set address, or the class's ip_offset"
        yield problem(f"{path}.address", f"class {class_name} has no ip_offset", fix)
    yield from _sizes(path, host, each["role"], spec)
    boot = host["boot"] or each["boot"]
    if boot == "pxe" and is_metal(host) and not host["mac"]:
        fix = "set it, or remove power if the host shall be a VM on Proxmox VE"
        yield problem(f"{path}.mac", "a bare-metal host is known by its MAC address", fix)
    yield from nic_errors(path, host, spec, each)
    yield from vm_errors(f"{path}.vm", host["vm"], boot)
    yield from power_errors(f"{path}.power", host["power"], host["mac"])
    if host["address"]:
        yield from inside(f"{path}.address", host["address"], spec, "the address", class_name=class_name)
    if host["address6"]:
        yield from inside(f"{path}.address6", host["address6"], spec, "the address", "cidr6")


def _class_hint(name: str, spec: Spec) -> str:
    cluster = spec["cluster"] or ""
    folded = re.sub(r"0+(\d+)$", r"\1", name)
    if split_name(folded, cluster, spec["classes"]):
        return f"did you mean {folded}? (indexes have no leading zeros)"
    likely = [f"{cluster}-{each}{trailing_number(name)}" for each in spec["classes"]]
    guess = nearest(name, likely) if re.search(r"\d$", name) else None
    if guess:
        return f"did you mean {guess}? Otherwise set class"
    if not spec["classes"] or any(map(in_inventory, spec["classes"].values())):
        return "set class; or, for a machine of the inventory, set slipway_labels and the like as its own variables"
    return f"set class to one of {', '.join(natural_sort(spec['classes']))}"


def _wanted_version(spec: Spec, resolved: str) -> str:
    """The RKE2 version that is to come, or a channel that tells at least its minor; else "", as for stable."""
    wanted = resolved or spec["kubernetes"]["version"] or spec["upgrade_to"] or spec["kubernetes"]["channel"] or ""
    return wanted if release_of(wanted) else ""


def _rke2(spec: Spec, resolved: str) -> Iterator[Problem]:
    rke2, path = spec["kubernetes"], "slipway_rke2"
    if rke2["version"] and rke2["channel"]:
        fix = "keep version to stay at one release, or channel to take its newest when the cluster is created"
        yield problem(f"{path}.channel", "version and channel are both set", fix)
    # Else the next site would want the declared one again.
    if rke2["version"] and spec["upgrade_to"] not in (None, rke2["version"]):
        yield problem("slipway_upgrade_to", f"{path}.version names {rke2['version']}", "change it there")
    for where, wanted in {f"{path}.version": rke2["version"], "slipway_upgrade_to": spec["upgrade_to"]}.items():
        release = release_of(wanted)
        if release and release[0] < FIRST_MINOR:
            words = f"{wanted} is older than 1.{FIRST_MINOR}"
            yield problem(where, words, "choose a version that is still maintained")
    version = _wanted_version(spec, resolved)
    for key, takers in {"config": "both", "server_config": "server", "agent_config": "agent"}.items():
        yield from rke2_config_errors(rke2[key], takers, version, f"{path}.{key}", distribution_in(spec))
    for owner, each, its_class in classes_and_hosts(spec):
        where, role = f"{owner}.rke2_config", its_class.get("role")
        if role in ("server", "agent"):
            yield from rke2_config_errors(each["rke2_config"], role, version, where, distribution_in(spec))
        elif role and each is not its_class and each["rke2_config"]:
            yield problem(where, "a load balancer is no node of the cluster", "remove it")
        if role == "server":
            yield from _must_match(each["rke2_config"], where, spec)


def _must_match(config: Mapping | None, path: str, spec: Spec) -> Iterator[Problem]:
    shared = settings(spec, "server").config()
    for name, value in (config or {}).items():
        equal = name in ALIKE or (name in ALL_KEYS and ALL_KEYS[name].must_match)
        if equal and shared.get(name) != tidied({name: value})[name]:
            fix = "move it to slipway_rke2.server_config"
            yield problem(f"{path}.{name}", "this key must be equal on all servers", fix)


def _registries(spec: Spec) -> Iterator[Problem]:
    registries, path = spec["kubernetes"]["registries"], "slipway_rke2.registries"
    if settings(spec, "server").on("embedded-registry") and not registries["mirrors"]:
        words = "the embedded registry shares images only of registries that are named here"
        fix = 'name them without end points, such as docker.io: {}; or all of them by "*": {}'
        yield problem(f"{path}.mirrors", words, fix)
    for name, each in registries["configs"].items():
        auth, tls = each["auth"], each["tls"]
        if bool(auth["username"]) != bool(auth["password"]):
            fix = "set both, or auth instead"
            yield problem(f"{path}.configs.{name}.auth", "username and password belong together", fix)
        if bool(tls["cert_file"]) != bool(tls["key_file"]):
            fix = "set both, or neither"
            yield problem(f"{path}.configs.{name}.tls", "cert_file and key_file belong together", fix)


def _manifests(spec: Spec) -> Iterator[Problem]:
    for name, objects in spec["kubernetes"]["manifests"].items():
        documents = objects if isinstance(objects, list) else [objects]
        whole = all(isinstance(each, Mapping) and {"apiVersion", "kind"} <= set(each) for each in documents)
        if not ("kind:" in objects if isinstance(objects, str) else whole):
            fix = "write objects with apiVersion and kind, or the text of a file with them"
            yield problem(f"slipway_rke2.manifests.{name}", "this is no Kubernetes object", fix)


def _kured(spec: Spec) -> Iterator[Problem]:
    kured, path = spec["kured"], "slipway_kured"
    if not kured["enabled"]:
        return
    try:
        start, end = minutes(kured["start_time"]), minutes(kured["end_time"])
    except ValueError:
        return  # the shape is wrong, and that was said
    if not kured["days"]:
        yield problem(f"{path}.days", "there is no day with a window", "name days, or set enabled: false")
    if start == end:
        yield problem(f"{path}.end_time", "the window has no length", "set it later than start_time")
        return
    if end < start and len(set(kured["days"])) < 7:
        words = (
            "the window passes midnight, but kured looks only at the current day: the hours after midnight would be the"
            " same day's morning"
        )
        yield problem(f"{path}.end_time", words, "end the window by 23:59, or allow all days")


def _verbs(spec: Spec) -> Iterator[Problem]:
    if spec["class"] and spec["class"] not in spec["classes"]:
        fix = choose_from(spec["class"], spec["classes"], "class")
        yield problem("slipway_class", f"there is no class {spec['class']}", fix)
    for name, key, what in (
        ("join", "batch_size", "batch"),
        ("rolling", "batch_size", "batch"),
        ("repair", "max_unhealthy", "limit"),
    ):
        number, share = as_int(spec[name][key]), re.fullmatch(r"(\d{1,3})%", str(spec[name][key]))
        if not (number or 0) > 0 and not (share and 0 < int(share[1]) <= 100):
            fix = 'write a number such as 10, or a share such as "25%"'
            yield problem(f"slipway_{name}.{key}", f"'{spec[name][key]}' is no {what}", fix)
    api = spec["proxmox_api"]
    if api["api_user"] and "@" not in api["api_user"]:
        yield problem("slipway_proxmox_api.api_user", "the realm is missing", f"write {api['api_user']}@pve or @pam")
    if api["api_token_id"] and api["api_password"]:
        yield problem("slipway_proxmox_api.api_password", "token and password are both set", "keep the token")
