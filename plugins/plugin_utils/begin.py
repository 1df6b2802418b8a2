# SPDX-License-Identifier: GPL-3.0-or-later
"""The beginning of a run: check the variables, take the run lock, look once, and plan the cluster's hosts."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible import constants as C

from ..module_utils._cluster import hosts as planned
from ..module_utils._cluster.inventory import existing_members, inventory_errors, inventory_notes
from ..module_utils._cluster.spec.advice import spec_notes
from ..module_utils._cluster.spec.baking import BAKED, usable_profiles, with_templates
from ..module_utils._cluster.spec.check import spec_errors
from ..module_utils._cluster.spec.check_plan import plan_errors
from ..module_utils._cluster.spec.facts import facts_errors, facts_notes
from ..module_utils._cluster.spec.images import with_presets
from ..module_utils._cluster.spec.mirror import node_images
from ..module_utils._cluster.spec.normal import distribution_in, reworded
from ..module_utils._cluster.spec.plan import plan_machines
from ..module_utils._cluster.takeover import TAKING_OVER, list_candidates
from ..module_utils._cluster.verbs.choice import inventory_refusal, lacks_confirmation, request_refusal, requested_hosts
from ..module_utils._cluster.verbs.migration import stage_refusal
from ..module_utils._cluster.verbs.table import VERBS, Verb
from ..module_utils._common.distribution import DISTRIBUTIONS, distribution_of
from ..module_utils._common.errors import SlipwayError
from ..module_utils._common.values import SpecError, as_bool, errors_text, names_in
from ..module_utils._netboot.machines import entries_without_vm
from ..module_utils._node.claim import FOLDER
from ..module_utils._proxmox.api.privileges import needs_of
from . import limit
from .addons import addon_errors
from .backup import choose_restored, prepare_backup
from .dns import wildcard_address
from .inventory import list_machines, note_looks, tell_machines
from .invocation import NO_HOSTS
from .mirror import plan_mirror
from .run import ModuleFailed, Refusal, Run, note_phase, refuse

PREPARATIONS = {"backup": prepare_backup, "mirror": plan_mirror, "restore": choose_restored}
RELEASE_VARIABLES = re.compile(r"slipway_((rke2|k3s)\.(version|channel|.*_url|architectures.*)|upgrade_to)$")


def begin(run: Run, verb: str) -> None:
    """Check what was asked for, lock the cluster, and learn which hosts it has; see check_cluster."""
    _refuse_settings(run)
    run.state = {
        "verb": verb,
        "prepares": verb in PREPARATIONS,
        "command": run.variable("slipway__command"),
        "folder": run.variable("slipway__directory"),
        "nonce": "",
        "record": {},
        BAKED: {},
        "notes": [],
        "silence": "",
        "announcement": "",
        "boot_entries": [],
        "telling": [],
        "connected": [],
    }
    note_phase(run, "begin")
    list_machines(run)
    _limit_existing_hosts(run)
    refuse(inventory_refusal(verb, run.spec))
    run.state["offline"] = VERBS[verb].works_offline and run.has_proxmox and _inventory_file(run) is not None
    if run.state["inventory"] and VERBS[verb].asks_proxmox:
        tell_machines(run)
    else:
        check_cluster(run)


def check_cluster(run: Run) -> None:
    """The rest of begin. It waits for the first look where the inventory lists machines."""
    kind = VERBS[run.state["verb"]]
    if "slipway_inventory" in run.groups:
        note_looks(run, _read_inventory_file(run).get("record", {}) if run.state["offline"] else {})
    facts = _check(run, kind)
    # Only a user who has a boot server, or declares hosts for one, is asked for it.
    declared = [*run.spec["classes"].values(), *run.spec["hosts"].values()]
    served = bool(run.groups.get("control_server")) or any(
        each["boot"] == "pxe" or each.get("join") == "boot" for each in declared
    )
    run.state["boot_server"] = kind.asks_proxmox and run.has_proxmox and not run.state["offline"] and served
    run.state["found"] = {"vms": facts.get("vms", []), "foreign": facts.get("foreign", [])}
    run.state["used_vmids"] = facts.get("used_vmids", [])
    run.state["pve_nodes"] = facts.get("nodes", {})
    if not run.state["boot_server"]:
        plan_hosts(run)


def _refuse_settings(run: Run) -> None:
    """Settings that no run survives."""
    if as_bool(run.variable("ansible_become", False)):
        raise Refusal(
            "ansible_become is true for localhost as well, so that all work on the controller would be done as another"
            " user, without your environment. Put ansible_become: false into host_vars/localhost.yml."
        )
    strategy = str(C.DEFAULT_STRATEGY).rpartition(".")[2]
    if strategy not in ("linear", "debug"):
        raise Refusal(
            f"The strategy {strategy} lets machines run ahead of each other. Set strategy = linear in ansible.cfg."
        )


def _inventory_file(run: Run) -> Path | None:
    """The file that `provision` has written, if the user names one that is there."""
    name = run.spec["inventory_file"]
    path = Path(name).expanduser() if name else None
    return path if path and path.is_file() else None


def _check(run: Run, kind: Verb) -> dict[str, Any]:
    """The VMs that Proxmox VE lists and what it tells of new ones, once nothing is wrong.

    Everything is looked at before anything is said: a user with three mistakes hears of three.
    """
    spec, verb = run.spec, run.state["verb"]
    wishes = requested_hosts(verb, spec)
    static = spec_errors(run.variables, extra=wishes)
    refuse("" if static else request_refusal(verb, spec))
    online = kind.asks_proxmox and not run.state["offline"]
    machines = run.state["inventory"]
    unfit = (
        inventory_errors(machines, run.state["record"], spec, verb, kind.takes)
        if kind.asks_proxmox and machines
        else []
    )
    locks = online and kind.locks and not static and not unfit and not lacks_confirmation(verb, spec)
    lock_error = _take_lock(run, kind) if locks else None
    if run.state["offline"] and not static:
        _refuse_changes(run, kind, _read_inventory_file(run).get("record", {}))
    online = online and run.has_proxmox
    listed = run.proxmox("proxmox_vm_info", cluster=spec["cluster"], config=True, required=False) if online else {}
    if online and not kind.patient and "vms" not in listed:
        run.state.update(silence=listed["msg"], offline=_inventory_file(run) is not None)
        listed = {"vms": []}
    existing = listed.get("vms", [])
    if "used_vmids" in listed and any(each["bake"] for each in spec["images"].values()):
        baked = (run.state["record"] or run.store.read().get("record") or {}).get(BAKED, {})
        run.learn(images=with_templates(spec, baked), **{BAKED: baked})
        spec = run.spec
    proxmox: dict[str, Any] = {}
    plan: list[dict[str, Any]] = []
    if kind.builds and "used_vmids" in listed:
        extra = [] if static else wishes
        plan = _first_plan(spec, existing, listed["used_vmids"], extra)
        proxmox = ask_proxmox(run, plan)
        if "nodes" in proxmox:  # how much memory is free, and which VMIDs are taken unseen
            plan = _first_plan(spec, existing, proxmox["used_vmids"], extra, proxmox["nodes"])
    release = _find_release(run, kind, static)
    version = release.get("version", "")
    errors = spec_errors(run.variables, rke2=version, extra=wishes, existing=existing)
    # When not even the list was to be had, that is what is wrong with Proxmox VE.
    errors += unfit + reworded(facts_errors(spec, proxmox if "vms" in listed else listed, release, plan), spec)
    errors += addon_errors(run) if kind.addons and not static else []
    _refuse_begun(run, errors_text(errors) or str(lock_error or ""))
    run.state["version"] = version
    if proxmox:
        learn_presets(run, proxmox, plan)
    if kind.builds or kind.installs:
        spec = run.spec
        wildcard = wildcard_address(spec["domain"], spec["network"]["dns"]) if spec["domain"] else ""
        notes = spec_notes(spec, version or spec["kubernetes"]["version"] or "", wildcard) + inventory_notes(
            machines, spec
        )
        notes += facts_notes(spec, proxmox, plan, existing) if proxmox else []
        if taken := ", ".join(list_candidates(machines)):
            notes.append(
                f"{taken}: k3s runs there as declared. The first site only marks them as hosts of {run.cluster}, the"
                " second prepares them, and upgrade moves their settings into config.yaml, with a restart of each"
            )
        run.state["notes"] = list(map(distribution_in(spec).reword, notes))
    hidden = proxmox.get("hidden_vmids", [])
    if verb == "repair" and spec["replace"] and "used_vmids" in listed:
        proxmox = ask_proxmox(run, [])  # where the templates of successors are
    return {**listed, "nodes": proxmox.get("nodes", {}), "used_vmids": [*listed.get("used_vmids", []), *hidden]}


def learn_presets(run: Run, proxmox: Mapping[str, Any], plan: list[dict[str, Any]]) -> None:
    """Note the images that nobody has described and that Proxmox VE lacks: they are their presets."""
    images = with_presets(run.spec, proxmox, plan)["images"]
    news = {name: each for name, each in images.items() if each != run.spec["images"].get(name)}
    run.learn(images={**run.state.get("images", {}), **news})


def _first_plan(
    spec: Mapping[str, Any], existing: list, used: list, wishes: list, nodes: Mapping[str, Any] | None = None
) -> list[dict[str, Any]]:
    """The hosts as far as they can be told while the specification may still have errors."""
    try:
        return plan_machines(spec, existing, used_vmids=used, extra=wishes, pve_nodes=nodes)
    except SpecError:
        return []  # spec_errors tells it


def ask_proxmox(run: Run, plan: list[dict[str, Any]]) -> dict[str, Any]:
    """What new hosts of a plan need there, as proxmox_cluster_info tells it."""
    spec = run.spec
    new = [host["vmid"] for host in plan if not host["exists"] and host["boot"] == "image"]
    # One more VMID, for the cluster's record.
    numbers = {"start": spec["proxmox"]["vmid_start"], "count": len(new) + 1} if new else None
    return run.proxmox(
        "proxmox_cluster_info",
        templates=names_in(each["template"] for each in spec["images"].values()),
        vmids=[vmid for vmid in new if vmid],
        vmid_range=numbers,
        needs=needs_of(spec),
        required=False,
    )


def _find_release(run: Run, kind: Verb, errors: list) -> dict[str, Any]:
    """The release, and on a mirror the container images that belong to it; empty where nobody needs it."""
    # A misspelt one has been found already, and would be looked for in vain.
    misspelt = any(RELEASE_VARIABLES.match(each["path"]) for each in errors)
    if not kind.installs or misspelt or not run.spec["release_check"]:
        return {}
    rke2 = run.spec["kubernetes"]
    version = rke2["version"] or run.spec["upgrade_to"]
    found = run.module(
        "rke2_release_info",
        version=version,
        channel=None if version else rke2["channel"] or "stable",
        artifact_url=rke2["artifact_url"],
        channel_url=rke2["channel_url"],
        architectures=rke2["architectures"],
        required=False,
    )
    if not run.spec["mirror"] or not found.get("version"):
        return found
    archives = node_images(run.spec, found["version"])
    # A node downloads each archive and its checksum file.
    files = list(dict.fromkeys(url for each in archives for url in (each["url"], each["checksum"].partition(":")[2])))
    images = run.module(
        "rke2_release_info",
        version=found["version"],
        artifact_url=rke2["artifact_url"],
        architectures=rke2["architectures"],
        files=files,
        required=False,
    )
    return {**images, "version": found["version"]} if images.get("msg") else found


def _take_lock(run: Run, kind: Verb) -> Exception | None:
    """Take the run lock; a second run is refused and told who holds it.

    Any other failure is handed back: what is wrong with the variables or Proxmox VE may explain it better.
    """
    spec = run.spec
    try:
        run.store.acquire(kind.creates or any(each["claim"] for each in run.state["inventory"].values()))
    except (ModuleFailed, SlipwayError) as error:
        why = error.kind if isinstance(error, SlipwayError) else error.result.get("error", {}).get("kind")
        if why == "no_cluster" and run.state["verb"] == "destroy":
            return None  # it is gone already
        if why in ("lock_held", "no_cluster"):
            raise Refusal(str(error)) from error
        return error
    if run.state["record"].get(TAKING_OVER) and run.state["verb"] not in ("site", "backup", "destroy"):
        raise Refusal(f"The hosts of {run.cluster} were taken over, and are not prepared yet. Run site first.")
    restoring = run.state["record"].get("restoring")
    if restoring and run.state["verb"] not in ("restore", "destroy"):
        back = json.dumps({"cluster": spec["cluster"], "values": {"restoring": None}})
        back = f"ansible localhost -m slipway.cluster.cluster_record -a '{back}'"
        raise Refusal(
            f"A restore of {spec['cluster']} from {restoring} has begun and not ended, so its servers may be stopped,"
            " or between two clusters. Run restore again, with the same variables; then run this again. If you went"
            " back to the old servers instead, say so: "
            + (back if run.has_proxmox else f"remove {FOLDER}/{run.cluster}.record on each of them")
        )
    _refuse_changes(run, kind, run.state["record"])
    return None


def _refuse_changes(run: Run, kind: Verb, record: Mapping[str, Any]) -> None:
    """Variables that differ from the cluster's record, and that this verb can't bring about."""
    chosen = distribution_in(run.spec)
    has = DISTRIBUTIONS.get(record.get("distribution", ""), chosen)
    has = distribution_of(record["rke2_version"]) if record.get("rke2_version") else has
    if has != chosen:
        raise Refusal(f"{run.cluster} runs {has.title}, and can't change that. Set slipway_distribution: {has.name}.")
    if kind.installs and run.state["verb"] != "migrate_ingress":
        reason = stage_refusal(run.spec, record)
        stale = " If the cluster has moved on since slipway_inventory_file was written, run provision again."
        refuse(reason and reason + (stale if run.state["offline"] else ""))


def _refuse_begun(run: Run, reason: str) -> None:
    """If there is a reason, end the run: neither its lock stays, nor a record that it has made."""
    if not reason:
        return
    if run.state.get("made_record") and run.state.get("nonce"):
        run.store.delete()
        run.state["nonce"], run.changed = "", False
    run.unlock()
    raise Refusal(reason)


def look_again(run: Run) -> None:
    """List the cluster's VMs anew, after this run has changed them, and plan its hosts."""
    if run.has_proxmox:
        listed = run.proxmox("proxmox_vm_info", cluster=run.cluster, config=True)
        # Some that were in use may be hidden from the list; but not ours, and one that is deleted is free again.
        before = {*run.state["used_vmids"]} - {vm["vmid"] for vm in run.state["found"]["vms"]}
        run.state["used_vmids"] = sorted({*listed["used_vmids"], *before})
        run.state["found"] = {"vms": listed["vms"], "foreign": listed["foreign"]}
    plan_hosts(run)


def plan_hosts(run: Run) -> None:
    """Every host of the cluster, as it is and as it shall be; and those that the verb is about."""
    verb, spec = run.state["verb"], run.spec
    kind = VERBS[verb]
    if not kind.asks_proxmox:
        run.state.update(hosts=[], existing=[])
    elif run.state["offline"]:
        known = _read_inventory_file(run)
        run.state.update(hosts=known["machines"], host_keys=known["host_keys"], existing=[], running=known["reached"])
    else:
        listed = existing_members(run.state["inventory"], run.state["record"], run.cluster, kind.takes)
        existing = [*run.state["found"]["vms"], *run.metal, *listed]
        wishes = run.state.get("wishes") or requested_hosts(verb, spec, existing)
        hosts = plan_machines(
            spec, existing, used_vmids=run.state["used_vmids"], extra=wishes, pve_nodes=run.state["pve_nodes"] or None
        )
        run.state["existing"] = existing
        run.state["boot_entries"] = entries_without_vm(run.boot_machines, run.state["found"]["vms"])
        # RKE2's configuration may hold secrets; who needs it reads the variables.
        run.state["hosts"] = [{**host, "rke2_config": {}} for host in hosts]
        profiles = run.boot_answer.get("profiles")
        profiles = profiles and usable_profiles(spec, profiles, run.state[BAKED])
        _refuse_begun(run, errors_text(plan_errors(run.hosts, spec, profiles)) if kind.builds else "")
    _limit_cluster_hosts(run)
    run.state["was_joined"] = planned.was_joined(run.hosts, run.state["existing"])
    choice = kind.choose(run.hosts, run.state["existing"], run.spec)
    _refuse_begun(run, choice.refusal)
    run.state["chosen"] = choice.names
    if verb == "add_host":
        run.state["making"] = choice.names


def _limit_existing_hosts(run: Run) -> None:
    """Apply the limits before the VMs are known. An existing host that they exclude may be unreachable."""
    limits = run.variable("slipway__limits", [])
    if not limits or not run.state["inventory"]:
        return
    hosts = [
        {"name": name, "role": host["role"], "class": f"inventory_{host['role']}", "state": ""}
        for name, host in run.state["inventory"].items()
    ]
    selected = limit.matching_hosts(limits, _limit_groups(run, hosts), list(run.state["inventory"]))
    # An empty list would mean that there is no limit.
    run.learn(limit=selected or [NO_HOSTS])


def _limit_cluster_hosts(run: Run) -> None:
    """Apply the limits to all hosts of the cluster. The selection stays the same when the hosts are planned again."""
    limits = run.variable("slipway__limits", [])
    if not limits or run.state.get("is_limit_final"):
        return
    names = [host["name"] for host in run.hosts]
    try:
        selected = limit.select_hosts(limits, _limit_groups(run, run.hosts), names, f"the cluster {run.cluster}")
    except SlipwayError as error:
        _refuse_begun(run, str(error))
    else:
        run.learn(limit=[] if selected == names else selected, is_limit_final=True)


def _limit_groups(run: Run, hosts: list[dict[str, Any]]) -> limit.Groups:
    return limit.with_cluster_hosts(run.groups, run.variable("slipway__parent_groups"), hosts, run.cluster)


def prepare(run: Run) -> None:
    """What only some verbs make sure of before they act; the run lock is kept by then."""
    PREPARATIONS[run.state["verb"]](run)


def _read_inventory_file(run: Run) -> dict[str, Any]:
    """What `provision` has written down; see inventory_document."""
    path = _inventory_file(run)
    document = yaml.safe_load(path.read_text(encoding="utf-8")) if path else {}
    return document["all"]["vars"]["slipway_provisioned"]
