# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `bake`. The record names an image only once it is whole, so a killed run leaves the old one in use."""

from __future__ import annotations

from ..module_utils._cluster.spec.baking import BAKED, IMAGE_ROLE, profile_of
from ..module_utils._cluster.spec.check_plan import builder_errors
from ..module_utils._cluster.spec.facts import facts_errors
from ..module_utils._cluster.verbs.bake import baking_plan, plan_builders
from ..module_utils._common.values import errors_text
from .begin import ask_proxmox, learn_presets, look_again
from .run import Run, refuse
from .tags import remove_seeds


def plan_baking(run: Run) -> None:
    """Which builders are made. They get the version that any new node would get."""
    if left := [vm for vm in _list_image_vms(run) if not vm["template"]]:  # by a run that was killed
        _delete_vms(run, left)
        look_again(run)
    state, profiles = run.state, run.boot_answer.get("profiles", [])
    plan = baking_plan(run.spec, state[BAKED], state["install_version"], state["found"]["vms"], profiles)
    builders = plan_builders(run.spec, plan.wishes, state["existing"], used_vmids=state["used_vmids"])
    if builders:
        facts = ask_proxmox(run, builders)
        if "nodes" in facts:
            used = [*state["used_vmids"], *facts["used_vmids"]]
            builders = plan_builders(
                run.spec, plan.wishes, state["existing"], used_vmids=used, pve_nodes=facts["nodes"]
            )
        errors = builder_errors(builders, run.hosts, run.spec, profiles) or facts_errors(run.spec, facts, {}, builders)
        refuse(errors_text(errors))
        learn_presets(run, facts, builders)
    state.update(hosts=[*run.hosts, *builders], making=[each["name"] for each in builders])
    state.update(baking={BAKED: plan.baked, "kept": plan.kept}, announcement="\n".join(plan.lines))


def keep_disks(run: Run) -> None:
    """Shut the sealed builders down, and make them templates; the boot server takes the disks of to_install."""
    _refuse_failures(run)
    builders = [] if run.is_check else [host for host in run.hosts if host.get("bakes")]
    vms = [{"name": each["name"], "state": "stopped", "template": each["boot"] != "pxe"} for each in builders]
    if vms:
        remove_seeds(run, booted=True)
        result = run.proxmox("proxmox_vms", cluster=run.cluster, vms=vms)
        run.note_change(result)
        made = {vm["name"]: vm for vm in result["vms"]}
        builders = [{**each, "vmid": made[each["name"]]["vmid"], "exists": True} for each in builders]
    run.state.update(builders=builders, boot_machines=run.boot_machines)
    run.state["to_install"] = [
        {**each, "mac": made[each["name"]]["macs"][0], "capture": profile_of(run.spec, each["bakes"])}
        for each in builders
        if each["boot"] == "pxe"
    ]


def end_baking(run: Run) -> None:
    """Note the new images in the record; then delete the old ones, and the builders that are no templates."""
    _refuse_failures(run)
    baked, builders = run.state["baking"][BAKED], run.state["builders"]
    for each in (each for each in builders if each["boot"] != "pxe"):
        baked[each["bakes"]]["templates"][each["node"]] = each["vmid"]
    run.keep(**{BAKED: baked or None})
    old = [vm for vm in _list_image_vms(run) if vm["template"] and vm["vmid"] not in run.state["baking"]["kept"]]
    _delete_vms(run, [*old, *(each for each in builders if each["boot"] == "pxe")])
    run.state["hosts"] = []  # the report is about images
    for image, each in ({} if run.is_check else baked).items():
        places = [f"template {vmid} on {node}" for node, vmid in each["templates"].items()]
        places += [f"profile {profile_of(run.spec, image)} of the boot server"] if each["profile"] else []
        run.state["notes"].append(f"image {image} has {each['version']}: {', '.join(places)}")


def _list_image_vms(run: Run) -> list[dict]:
    return [vm for vm in run.state["found"]["vms"] if vm["role"] == IMAGE_ROLE and vm["node_online"]]


def _delete_vms(run: Run, vms: list[dict]) -> None:
    names = [vm["name"] for vm in vms]
    if names:
        gone = [{"name": name, "state": "absent"} for name in names]
        run.note_change(run.proxmox("proxmox_vms", cluster=run.cluster, vms=gone))
    run.state["boot_entries"] = [{**each, "entry": "absent"} for each in run.boot_machines if each["name"] in names]


def _refuse_failures(run: Run) -> None:
    failed = [each["error"]["msg"] for each in run.state.get("outcomes", []) if each["action"] == "failed"]
    refuse("\n".join([*failed, "The images stay as they were. Run bake again."]) if failed else "")
