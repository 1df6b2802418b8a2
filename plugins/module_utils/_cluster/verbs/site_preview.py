# SPDX-License-Identifier: GPL-3.0-or-later
"""What the next `site` would do to each host, and what it leaves to other verbs: for `plan` and `status`. Pure.

The plan, the options of the VMs, the configurations and the reasons come from the functions that site itself uses; here
they are only compared with what was found.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._node.machine import BALANCER
from ..._node.nodes import own_defaults
from ..._proxmox.vm.changes import CLOUD_INIT_KEYS
from ..addons import desired_addons
from ..status.machines import MEMBERS, Looks, by_name, units_of
from .convergence import renewal_reason

# What site does not touch.
LEFT_ALONE = ("leaving", "quarantined")
LONGEST = 40
# "change" and "delete" are said of machines.
ADDON_VERBS = {"install": "install", "change": "configure", "remove": "uninstall"}


def step(name: str, verb: str, text: str) -> dict[str, str]:
    return {"machine": name, "verb": verb, "text": text}


def site_steps(looks: Looks) -> list[dict[str, str]]:
    """Each with the machine or add-on, one of the verbs of status/plan.py, and what it is about."""
    found = [each for machine in looks["machines"] for each in _of_machine(machine, looks)]
    found += [step(each["name"], ADDON_VERBS[each["verb"]], each["text"]) for each in _addons(looks) if each["verb"]]
    return found + [step(name, "delete", "no longer declared (slipway_purge)") for name in looks["purge"]]


def _addons(looks: Looks) -> list[Mapping[str, Any]]:
    """As the module that would change them has told; before there is a cluster, all that are declared."""
    if any(machine["role"] == "server" and machine["state"] == "joined" for machine in looks["machines"]):
        return looks.get("addons", {}).get("addons", [])
    return [{**each, "verb": "install"} for each in desired_addons(looks["spec"])]


def _of_machine(machine: Mapping[str, Any], looks: Looks) -> Iterator[dict[str, str]]:
    name, state = machine["name"], machine["state"]
    if state in LEFT_ALONE or name in looks["purge"]:
        return
    if machine["metal"] and looks["boot_server"]["problem"]:
        return  # nobody knows whether it is there
    if not machine["exists"]:
        if not machine["metal"]:
            yield step(name, "create", new_machine(machine))
    elif looks["proxmox"]["asked"]:
        yield from _hardware(name, looks)
    if machine["role"] in MEMBERS:
        yield from _member(machine, looks)
    elif machine["role"] == "loadbalancer":
        yield from _balancer(machine, looks)


def new_machine(machine: Mapping[str, Any]) -> str:
    cores = "1 core" if machine["cores"] == 1 else f"{machine['cores']} cores"
    size = f"{cores}, {machine['memory']} MiB, {machine['disk']} GiB"
    where = [f"on {machine['node']}" if machine["node"] else "", f"VMID {machine['vmid']}" if machine["vmid"] else ""]
    return ", ".join(part for part in [size, " as ".join(filter(None, where)), machine["address"] or ""] if part)


def _hardware(name: str, looks: Looks) -> Iterator[dict[str, str]]:
    """What proxmox_vms said in check mode."""
    result, diff = by_name(looks["vms"].get("results")).get(name, {}), looks["vms"].get("diff") or {}
    before, after = ((diff.get(side) or {}).get(name) or {} for side in ("before", "after"))
    keys = sorted(key for key in {*before, *after} - {"status"} if before.get(key) != after.get(key))
    if keys:
        yield step(name, "change", ", ".join(change(key, before.get(key), after.get(key)) for key in keys))
    if result.get("action") == "started" or "status" in after:
        yield step(name, "start", "it is off")


def waits_for_cold_start(pending: Mapping[str, Mapping[str, Any]]) -> str:
    """What a VM's `pending_changes` bring when it is shut down and started; nothing when it isn't worth that.

    The order of boot devices matters only then, and installing over the network leaves one behind. What cloud-init is
    told matters at the first boot only.
    """
    worth = {key: each for key, each in pending.items() if key != "boot" and not CLOUD_INIT_KEYS.match(key)}
    return ", ".join(change(key, each.get("current"), each.get("wanted")) for key, each in worth.items())


def change(key: str, before: Any, after: Any) -> str:
    """`memory 4096 -> 8192`; only the name where the values are long."""
    texts = (",".join(map(str, each)) if isinstance(each, (list, tuple)) else str(each) for each in (before, after))
    old, new = ("none" if text == "None" else text for text in texts)
    return f"{key} {old} -> {new}" if len(old) + len(new) <= LONGEST else key


def _member(machine: Mapping[str, Any], looks: Looks) -> Iterator[dict[str, str]]:
    name, known = machine["name"], looks["members"].get("available")
    node = by_name(looks["members"].get("nodes")).get(name)
    if node is None:
        # Nobody can tell who is a member while no API server answers; then the tag has to do.
        if known or machine["state"] != "joined":
            yield step(name, "join", f"as {machine['role']}")
        return
    if lacking_names(name, looks):
        yield step(name, "configure", renewal_reason(looks["seen"][name], looks["spec"]))
    services = (looks["seen"].get(name) or {}).get("services") or {}
    for unit in units_of(machine, looks):
        if unit in services and services[unit]["active"] in ("inactive", "failed"):
            yield step(name, "start", f"{unit} is {services[unit]['active']}")
    labels = node.get("labels") or {}
    defaults = own_defaults(labels, node.get("default_labels") or {}, machine["default_labels"])
    desired = {**defaults, **machine["labels"]}
    lacking = [f"{key}={value}" for key, value in desired.items() if labels.get(key) != value]
    lacking += [taint for taint in machine["taints"] if taint not in (node.get("taints") or [])]
    if lacking:
        yield step(name, "label", ", ".join(lacking))


def lacking_names(name: str, looks: Looks) -> list[str]:
    """Names of the end point that a server's certificate is not for."""
    return list((looks["seen"].get(name) or {}).get("lacking_names") or [])


def _balancer(machine: Mapping[str, Any], looks: Looks) -> Iterator[dict[str, str]]:
    name = machine["name"]
    seen = looks["seen"].get(name) or {}
    if machine["state"] != "joined":
        yield step(name, "join", "as load balancer")
        return
    if "backends" not in seen:
        return
    wanted = {(each["name"], each["address"]) for each in looks["machines"] if each["role"] == "server"}
    known = {(each["name"], each["address"]) for each in seen["backends"]}
    new, old = (", ".join(sorted(each[0] for each in some)) for some in (wanted - known, known - wanted))
    if new or old:
        words = [f"haproxy learns {new}" if new else "", f"forgets {old}" if old else ""]
        yield step(name, "configure", " and ".join(filter(None, words)))
    for unit in BALANCER:
        active = (seen["services"].get(unit) or {}).get("active")
        if active in ("inactive", "failed"):
            yield step(name, "start", f"{unit} is {active}")


def left_to_others(looks: Looks) -> list[dict[str, str]]:
    """Drift that site only reports: what waits for a cold start, another version, another configuration."""
    found = []
    vms = by_name(looks["vms"].get("results"))
    nodes = by_name(looks["members"].get("nodes"))
    for machine in looks["machines"]:
        name = machine["name"]
        waiting = waits_for_cold_start((vms.get(name) or {}).get("pending_changes") or {})
        if waiting:
            found.append(step(name, "reboot", waiting))
        version = (nodes.get(name) or {}).get("version")
        if version and looks["version"] and version != looks["version"]:
            verb = "bake" if machine.get("joins_itself") else "upgrade"
            found.append(step(name, verb, f"{version} -> {looks['version']}"))
        # Those names stand in the same file, and may be all that differs.
        if config_differs(name, looks) and not lacking_names(name, looks):
            found.append(step(name, "upgrade", "config.yaml differs from what is declared"))
    return found


def config_differs(name: str, looks: Looks) -> bool:
    """Of a machine that has one; site keeps the file of a running member as it is."""
    config = ((looks["seen"].get(name) or {}).get("rke2") or {}).get("config") or {}
    expected = looks["expected"].get(name)
    return bool(config.get("in_unit") or (config.get("exists") and expected and config["sha256"] != expected))


def uncompared(looks: Looks) -> str:
    """Why it is not known what site would change on machines that exist; empty when it is."""
    if not looks["proxmox"]["asked"] or not looks["vms"]:
        return ""
    if "results" not in looks["vms"]:
        return str(looks["vms"].get("msg") or "")
    errors = [result["error"]["msg"] for result in looks["vms"]["results"] if result.get("error")]
    return "; ".join(errors)
