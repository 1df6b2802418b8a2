# SPDX-License-Identifier: GPL-3.0-or-later
"""What `status` and `plan` tell of a cluster. Nothing here ends the run: what does not answer is the finding."""

from __future__ import annotations

import datetime
from typing import Any

from ..module_utils._cluster import hosts as planned
from ..module_utils._cluster.spec.vm import vm_options
from ..module_utils._cluster.status.document import cluster_status
from ..module_utils._cluster.status.page import page_view
from ..module_utils._cluster.status.plan import cluster_plan, plan_lines
from ..module_utils._cluster.status.text import status_text
from ..module_utils._common.values import as_bool
from .finish import write_report
from .run import Run, real_path
from .tickets import list_tickets


def look_outside(run: Run) -> None:
    """Ask Proxmox VE, the end point and the servers, without credentials for the cluster."""
    asks = not run.state["silence"] and not run.state["offline"] and (run.has_proxmox or bool(run.state["relays"]))
    found: dict[str, Any] = {"record": {}, "vms": {}}
    if asks:
        found["record"] = run.store.read()
        found["vms"] = _compare_vms(run)
    servers = [server for server in planned.peers(run.hosts, "server") if server["address"]]
    kubeconfig = real_path(run.spec["kubeconfig"] or f"{run.cluster}.kubeconfig")
    found["wire"] = run.module(
        "rke2_api_info", endpoint=planned.endpoint(run.spec), servers=servers, kubeconfig=kubeconfig
    )
    run.state["outside"] = {**found, "asked": asks}


def _compare_vms(run: Run) -> dict[str, Any]:
    """The way site goes, in check mode: the only judge of what differs is the module that would change it."""
    hosts = [
        host
        for host in run.hosts
        if host["exists"] and not host["metal"] and host["state"] not in planned.SET_ASIDE
        if host["node"] and host["address"]
    ]
    if not hosts:
        return {}
    options = [vm_options(host, run.spec) for host in hosts]
    return run.proxmox("proxmox_vms", check=True, cluster=run.cluster, vms=options, fail=False, required=False)


def show_status(run: Run) -> None:
    """Put together what was found: as a document, as text, and as the view of a page."""
    document = cluster_status(_gather_looks(run))
    write_report(run, document)
    run.close()
    run.state.update(text=status_text(document), page=page_view(document), failure="")
    told = as_bool(run.variable("slipway_fail_on_trouble"))
    if document["health"] == "trouble" and fails_on_trouble(run.variable("awx_job_launch_type", ""), told):
        trouble = [each for each in document["problems"] if each["grade"] == "trouble"]
        run.state["failure"] = "\n".join(f"{each['about']}: {each['problem']} -> {each['fix']}" for each in trouble)


def fails_on_trouble(launch_type: str, told: bool | None) -> bool:
    """Whether trouble ends the run in failure: nobody reads a scheduled job of AWX that ends well."""
    return launch_type == "scheduled" if told is None else told


def show_plan(run: Run) -> None:
    """Put together what site would do, refused where that is more than was allowed."""
    plan = cluster_plan(cluster_status(_gather_looks(run)), run.spec["purge"], run.spec["max_reboots"])
    write_report(run, plan)
    run.close()
    run.state.update(text=plan_lines(plan, run.spec["kured"]), failure=". ".join([*plan["refusals"], ""]).strip())


def _gather_looks(run: Run) -> dict[str, Any]:
    """Everything that was found, as cluster_status takes it."""
    state, outside = run.state, run.state["outside"]
    members = run.registered("slipway__members")
    answer = run.boot_answer
    silence = "" if not answer or "entries" in answer else f"{run.variable('boot_server')}: {answer.get('msg')}"
    able = [name for name, view in members.items() if view.get("available")]
    chosen = next(iter([*able, *members]), "")
    seen = {name: run.registered("slipway__look").get(name, {}) for name in run.connected}
    seen.update({name: {"msg": each["silence"]} for name, each in state["inventory"].items() if each["silence"]})
    return {
        "at": datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
        "spec": run.spec,
        "url": planned.api_url(run.spec, run.hosts),
        "command": state["command"],
        "proxmox": {"asked": outside["asked"], "from_file": state["offline"], "problem": state["silence"]},
        # A user who declares no hosts that boot from the network has asked no boot server.
        "boot_server": {"problem": silence, "machines": run.boot_machines, "tickets": list_tickets(run)},
        "machines": run.hosts,
        "existing": state["existing"],
        "foreign": state["found"]["foreign"],
        "host_keys": state["host_keys"],
        "record": outside["record"],
        "vms": outside["vms"],
        "wire": outside["wire"],
        "seen": seen,
        "members": {**members[chosen], "asked": chosen} if chosen else {},
        "daemonset": next((each.get("daemonset") or {} for each in run.registered("slipway__kured").values()), {}),
        # Checksums of config.yaml, as the roles of servers and agents would write it.
        "expected": {**run.registered("rke2_server_expected_sha256"), **run.registered("rke2_agent_expected_sha256")},
        "addons": next(iter(run.registered("addons_result").values()), {}),
        "purge": state["chosen"],
    }
