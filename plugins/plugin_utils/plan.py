# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a run: from the looks at its hosts to steps, refusals and notes, by one pure function for each verb."""

from __future__ import annotations

import base64
import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any

import yaml

from ..module_utils._cluster.addons import probe_options
from ..module_utils._cluster.hosts import limit_machines
from ..module_utils._cluster.spec.rke2_settings import rke2_machine_config
from ..module_utils._cluster.takeover import list_candidates
from ..module_utils._cluster.verbs.convergence import answering_server, convergence_plan, told_host
from ..module_utils._cluster.verbs.deletion import deletion_plan
from ..module_utils._cluster.verbs.migration import BEFORE, STAGE, list_findings, migration_plan, next_stage
from ..module_utils._cluster.verbs.repair import repair_outcome, repair_plan
from ..module_utils._cluster.verbs.rolling import reboot_refusals, rolling_plan
from ..module_utils._cluster.verbs.site_preview import waits_for_cold_start
from ..module_utils._cluster.verbs.table import VERBS
from ..module_utils._cluster.verbs.upgrade import FOR_GOOD, upgrade_plan
from ..module_utils._common.distribution import DISTRIBUTIONS
from ..module_utils._common.formats import seconds
from ..module_utils._common.values import as_int
from ..module_utils._node.release import ReleaseError
from .addons import CHECKED, checked_values
from .backup import choose_backup_server
from .bake import plan_baking
from .run import Refusal, Run, refuse
from .tags import remove_seeds, tag_hosts
from .verbs import check_balancers
from .view import unproven

DAY = 86400
RESTARTING = ("upgrade", "migrate_ingress")


# --- hosts that are configured and join


def plan_convergence(run: Run) -> None:
    """Which version is installed, and which servers need another certificate first."""
    configs = run.registered("slipway__config")
    plan = convergence_plan(
        run.state,
        run.spec,
        preflight=run.registered("slipway__look"),
        members=run.registered("slipway__members"),
        installs=run.registered("slipway__install"),
        configs={
            name: yaml.safe_load(base64.b64decode(each["content"])) or {}
            for name, each in configs.items()
            if "content" in each
        },
    )
    refuse(plan["refusal"])
    run.state.update({key: plan[key] for key in ("install_version", "version_note", "kubectl_host")})
    run.state["announcement"] = "\n".join(plan["notes"])
    # They know the version now, and which servers there are.
    run.tell(plan["told"])
    checked = checked_values(run, run.state["record"].get(CHECKED) or {}) if VERBS[run.state["verb"]].addons else {}
    if list_candidates(run.state["inventory"]):
        return  # nothing was looked at
    run.keep(**plan["values"], **checked, **{STAGE: run.spec["ingress_migration"]})


def plan_joined(run: Run) -> None:
    """Which hosts get the tag of a member: the cluster's own word counts."""
    view = run.variable("slipway__joined", {})
    ready = [node["name"] for node in view.get("nodes", []) if node["ready"]]
    proven = [
        host["name"]
        for host in run.hosts
        if host["name"] in unproven(run)
        if host["name"] in (run.state["targets"] if host["role"] == "loadbalancer" else ready)
    ]
    remove_seeds(run)
    tag_hosts(run, dict.fromkeys(proven, "joined"))
    run.keep()


# --- rolling work


def plan_upgrade(run: Run) -> None:
    """The nodes that are not as wanted. A channel is resolved anew only here."""
    version = run.spec["kubernetes"]["version"] or run.state["version"]
    values = {"rke2_version": version, "rke2_channel": run.spec["kubernetes"]["channel"] or ""}
    _announce(run, _plan_restarts(run, version), values)


def _plan_restarts(run: Run, version: str) -> dict[str, Any]:
    hosts = {host["name"]: host for host in run.hosts}
    states = {
        name: _upgrade_state(run, hosts[name], look["host"])
        for name, look in run.registered("slipway__install").items()
    }
    nodes = _cluster_view(run)[1]
    try:
        plan = upgrade_plan(nodes, states, version, rebooting=_rebooting(run), ingress=_ingress_view(run))
    except ReleaseError as error:
        raise Refusal(f"Unable to plan the upgrade: {error}") from error
    run.state["install_version"] = version
    return plan


def plan_migration(run: Run) -> None:
    """The next stage from ingress-nginx to Traefik; nodes keep their version."""
    view, versions = _ingress_view(run), [node["version"] for node in _cluster_view(run)[1]]
    refuse("" if view else "No server answers. Bring the servers back, or run site if there is no cluster yet.")
    plan = migration_plan(view, run.spec, run.state["record"], versions)
    restarts = _plan_restarts(run, versions[0]) if plan["moves"] else {"steps": [], "refusals": []}
    servers = run.names("server")
    # Each server applies its own manifests at its next start, and so would undo the stage.
    away = [
        f"{name} is not part of this run, and all servers have to be"
        for name in servers
        if name not in run.state["targets"]
    ]
    refusals = [*plan["refusals"], *restarts["refusals"], *(away if plan["moves"] else [])]
    _announce(run, {**restarts, "refusals": refusals}, plan["values"], plan["notes"])
    if plan["moves"] and not run.is_check:
        told = run.state["told"]
        for name in servers:
            told.setdefault(name, told_host())["groups"].append("slipway_migrating")
            told[name]["variables"]["slipway_expected"] = {key: plan[key] for key in ("ports", "answers")}
        run.tell(told)


def end_migration(run: Run) -> None:
    """The stage is reached; the run fails where a host name answers otherwise than before."""
    view, stage = _ingress_view(run), run.spec["ingress_migration"]
    before = (run.state["record"].get(BEFORE) or {}).get("stage")
    run.keep(**{BEFORE: None})
    if differences := "; ".join(view["differences"]):
        raise Refusal(
            f"The cluster is at {stage or 'no stage'}, and answers otherwise than before: {differences}."
            f" To go back, set slipway_ingress_migration to {before or 'nothing'}, and run migrate_ingress."
        )
    places = [
        f"{name} at {' and '.join(map(str, each['ports'].values()))}" for name, each in view["controllers"].items()
    ]
    run.state["notes"] += [f"ingress: {', '.join(places) or 'no controller of RKE2'}", *list_findings(view)]
    run.state["next_stage"] = next_stage(view, run.spec)


def _ingress_view(run: Run) -> dict[str, Any]:
    return next(iter(run.registered("ingress_view").values()), {})


def _upgrade_state(run: Run, host: Mapping[str, Any], look: Mapping[str, Any]) -> dict[str, Any]:
    service, config = look["services"][DISTRIBUTIONS[look["distribution"]].units[host["role"]]], look["config"]
    expected = run.host_vars(host["name"]).get(f"rke2_{host['role']}_expected_sha256")
    declared = rke2_machine_config(host, run.spec)
    return {
        "installed": look["version"] if look["complete"] else None,
        "config_differs": config["sha256"] != expected or config["in_unit"],
        "cgroup1": look["cgroup"] == 1,
        "lasting": config["lasting"],
        "declared": {key: value for key, value in declared.items() if key in (*FOR_GOOD, "ingress-controller")}
        if host["role"] == "server"
        else None,
        # Written by a run that was killed before the restart.
        "restart_due": service["active"] == "active" and config["mtime"] > service["since"],
    }


def plan_rolling(run: Run) -> None:
    """The machines that `reboot` or `patch` takes down.

    A rolling reboot that was killed goes on with those that have not been booted since it was begun; after a day
    another one is meant.
    """
    verb, now = run.state["verb"], int(time.time())
    earlier = as_int(run.state["record"].get("reboot_since")) or 0
    begun = earlier if now - earlier < DAY else now
    changes = {vm["name"]: (vm.get("config") or {}).get("pending_changes") or {} for vm in run.state["existing"]}
    # A limit that selects one load balancer gathers facts on all of them, but only the selected hosts may go down.
    selected = [host["name"] for host in limit_machines(run.hosts, run.spec["limit"], run.cluster)]
    facts = {name: state for name, state in run.registered("os_update_state").items() if name in selected}
    plan = rolling_plan(
        _cluster_view(run)[1],
        {host["name"]: host["role"] for host in run.hosts},
        facts,
        verb,
        since=now - begun,
        only_needed=run.spec["only_needed"],
        rebooting=_rebooting(run),
        cold={name: waits_for_cold_start(pending) for name, pending in changes.items()},
    )
    _announce(run, plan, {"reboot_since": begun} if verb == "reboot" and plan["steps"] else {})


def plan_repair(run: Run) -> None:
    name, nodes = _cluster_view(run)
    view = run.registered("slipway__members").get(name, {})
    spec = run.spec
    limited = [host["name"] for host in limit_machines(run.hosts, spec["limit"], run.cluster)]
    plan = repair_plan(
        nodes,
        run.hosts,
        {host: {} for host in run.connected} | run.registered("slipway__look"),
        at=view.get("at", ""),
        after=seconds(spec["repair"]["after"]),
        max_unhealthy=spec["repair"]["max_unhealthy"],
        hosts=spec["target_hosts"],
        replace=spec["replace"],
        rebooting=_rebooting(run),
        only=limited,
        power={vm["name"]: vm["status"] for vm in run.state["existing"]},
    )
    _announce(run, plan, {}, plan["notes"])


def _announce(run: Run, plan: Mapping[str, Any], values: Mapping[str, Any], notes: Iterable[str] = ()) -> None:
    """Say what will be done, or refuse it; the hosts of the steps form the group slipway_steps, in their order."""
    verb, steps = run.state["verb"], plan["steps"]
    names = [step["name"] for step in steps]
    refusals = [*plan["refusals"], *reboot_refusals(verb, names, run.spec["max_reboots"])]
    run.state["announcement"] = "\n".join([*notes, *(step["text"] for step in steps)])
    refuse(f"The {verb} was not begun: {'. '.join(refusals)}." if refusals else "")
    run.keep(**values)
    doing = {"action": "unchanged"} if run.is_check else {"action": "updated", "pending": []}
    run.state["steps"] = steps
    run.state["outcomes"] = [{**step, **doing} for step in steps]
    if run.is_check:
        return
    told = {step["name"]: told_host(["slipway_steps"], **_step_variables(run, step)) for step in steps}
    server = _cluster_view(run)[0]
    if server:
        saves = verb in RESTARTING and any(step["role"] == "server" for step in steps)
        groups = ["slipway_reboot_lock", *(["slipway_snapshot"] if saves else [])]
        told.setdefault(server, told_host())["groups"] += groups
    run.tell(told)


def plan_outcome(run: Run) -> None:
    """What becomes of the hosts that `repair` has worked on: tags, quarantine, replacements."""
    steps = [] if run.is_check else run.state["steps"]
    names = [step["name"] for step in steps]
    back = [name for name, done in run.registered("slipway_is_back", names).items() if done]
    outcome = repair_outcome(
        run.hosts, steps, back, run.registered("slipway_tried", names), run.spec, run.state["record"]
    )
    failed = [each["name"] for each in outcome["failed"]]
    run.state["outcomes"] = [each for each in run.state["outcomes"] if each["name"] not in failed] + outcome["failed"]
    run.state["unrepaired"] = outcome["failed"]
    run.state["replacing"] = list(outcome["replacing"].values())
    run.state["chosen"] = outcome["deleting"]
    # The servers are asked whether these may leave.
    run.state["telling"] = (
        [name for name in run.names("server") if name in run.connected] if outcome["deleting"] else []
    )
    tag_hosts(run, outcome["states"])
    run.keep(**outcome["values"])


def end_rolling(run: Run) -> None:
    run.keep(**({"reboot_since": None} if run.state["verb"] == "reboot" else {}))


# --- hosts that leave


def plan_deletion(run: Run) -> None:
    """The order in which hosts leave, refused where etcd's arithmetic or the cluster forbids it."""
    names = run.state["chosen"]
    views = run.registered("slipway__members")
    plan = deletion_plan(run.hosts, names, views, run.connected, run.spec, run.state["record"])
    refuse(plan["refusal"])
    run.state["announcement"] = "\n".join(plan["arithmetic"])
    # The others get the reboot windows that they have without these.
    run.state.update(gone=names, left=[] if run.spec["replace"] else names)
    tag_hosts(run, dict.fromkeys(plan["tags"], "leaving"))
    run.tell({each["name"]: each for each in [*plan["leaving"], *plan["staying"]]})


# --- after the work


def plan_verification(run: Run) -> None:
    """Choose a server to ask, and tell it which nodes there should be."""
    if run.is_check:
        return
    members = {
        role: [name for name in run.names(role) if name in run.connected and name not in run.state.get("gone", [])]
        for role in ("server", "agent")
    }
    joined = [host for host in run.hosts if host["state"] == "joined"]
    # Nothing here brings an agent back that joins by itself, so only verify and its own join insist on it.
    own = [host["name"] for host in joined if host["name"] in run.state.get("self_joining", ())]
    made = [each["name"] for each in run.state.get("outcomes", []) if each["action"] == "created"]
    is_verify = run.state["verb"] == "verify"
    members["agent"] += [name for name in own if is_verify or name in (*made, *run.state.get("making", ()))]
    limited = limit_machines(joined, run.spec["limit"], run.cluster)
    off = [host["name"] for host in limited if host["name"] not in (*run.connected, *own)]
    if is_verify and off:
        raise Refusal(
            f"Members of {run.cluster} that do not run: {', '.join(off)}. Switch them on (site does that for VMs), or"
            " take them out with delete_host."
        )
    # The same one in each run, also one that has just joined: each server's kubeconfig has a key of its own.
    views = run.registered("slipway__members")
    well = [name for name in members["server"] if views.get(name, {}).get("available") or name in run.state["targets"]]
    server = next(iter([*well, *members["server"]]), "")
    if server:
        expected = {"servers": members["server"], "agents": members["agent"]}
        probe = {
            **probe_options(run.spec),
            "nodes": [*members["server"], *members["agent"]],
            "always": is_verify,
            "wait_timeout": seconds(run.spec["verify"]["timeout"]),
        }
        run.tell({server: told_host(["slipway_verifier"], slipway_expected=expected, slipway_probe=probe)})


# --- what hosts are told


def _step_variables(run: Run, step: Mapping[str, Any]) -> dict[str, Any]:
    verb = run.state["verb"]
    if verb in ("reboot", "patch"):
        return {
            "os_update_install": verb == "patch",
            "os_update_reboot": "always" if verb == "reboot" else "needed",
            # The cluster whose VM this is, when some of its hardware waits for a cold start.
            "os_update_cluster": run.cluster if step.get("cold") else "",
            "os_update_reboot_timeout": seconds(run.spec["rolling"]["node_timeout"]),
        }
    if verb == "repair":
        # A node that kured is rebooting already holds the lock, and keeps it from touching another one just as well.
        held = {step["name"] for step in run.state["steps"]} & set(_rebooting(run))
        return {
            "slipway_step": {
                "actions": step["actions"],
                "reached": step["reached"],
                "timeout": seconds(run.spec["repair"]["step_timeout"]),
            },
            "slipway_holds_kured": step["role"] != "loadbalancer" and not held,
        }
    if verb in RESTARTING:
        return {"slipway_drain": run.spec["rolling"]["drain_servers"] or bool(step.get("drain"))}
    return {}


def _cluster_view(run: Run) -> tuple[str, list[dict[str, Any]]]:
    return answering_server(run.registered("slipway__members"))


def _rebooting(run: Run) -> list[str]:
    name, _nodes = _cluster_view(run)
    return run.registered("slipway__members").get(name, {}).get("reboot_lock", [])


PLANS: dict[str, Callable[[Run], None]] = {
    "upgrade": plan_upgrade,
    "migrate_ingress": plan_migration,
    "reboot": plan_rolling,
    "patch": plan_rolling,
    "repair": plan_repair,
    "bake": plan_baking,
    "backup": choose_backup_server,
    "vip_drill": check_balancers,
}


def plan(run: Run) -> None:
    """What the verb has to decide before it acts."""
    PLANS[run.state["verb"]](run)
