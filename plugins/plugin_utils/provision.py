# SPDX-License-Identifier: GPL-3.0-or-later
"""Making the hosts that a run needs: images, virtual machines, and the list of those that the boot server installs."""

from __future__ import annotations

from typing import Any

from ..module_utils._cluster import hosts as planned
from ..module_utils._cluster.hosts import limit_machines
from ..module_utils._cluster.spec.baking import IMAGE_ROLE
from ..module_utils._cluster.spec.images import image_downloads, with_image_volumes
from ..module_utils._cluster.spec.pool import list_claims
from ..module_utils._cluster.spec.vm import vm_options
from ..module_utils._cluster.takeover import list_candidates
from ..module_utils._cluster.verbs.table import VERBS
from ..module_utils._common.fetch import takes_connections
from ..module_utils._netboot.machines import uninstalled_machines
from .begin import plan_hosts
from .inventory import take_machines
from .run import Refusal, Run, refuse
from .tickets import first_boots

IMAGE_SECONDS = 1800
VM_SECONDS = 900
CONCURRENCY = 8


def plan_claims(run: Run) -> None:
    """The hosts of this run that need a machine of the pool."""
    hosts = [] if run.state["verb"] == "reinstall_host" else _hosts_to_make(run)
    if hosts:  # afterwards the cluster has a machine, and is no new one any more
        _refuse_taken_addresses(run)
    run.state["claims"] = list_claims(hosts, run.spec)
    new = {claim["name"] for claim in run.state["claims"]} - {each["name"] for each in run.metal}
    for host in (host for host in hosts if host["name"] in new):
        if takes_connections(host["address"], run.spec["ssh"]["port"]):
            raise Refusal(
                f"{host['name']} can't have {host['address']}: a machine answers by SSH there. If that was given back"
                " to the pool, restart it, so that it is wiped. Else change ip_offset of the class."
            )


def note_pool_answer(run: Run) -> None:
    """Tell which machines the claims get, or refuse with the pool's count."""
    answer = run.variable("pool_result")
    refuse("" if "claimed" in answer else answer["msg"])
    would = "would be" if run.is_check or not VERBS[run.state["verb"]].locks else "is"
    run.state["notes"] += [f"{host} {would} {name} of the pool" for host, name in answer["claimed"].items()]
    run.state["claimed"] = answer["claimed"]


def note_claims(run: Run) -> None:
    """Plan the hosts again, with the machines that they have got."""
    note_pool_answer(run)
    # The verb has chosen its hosts, and stays with them.
    kept = {key: run.state[key] for key in ("chosen", "making") if key in run.state}
    if run.state["verb"] == "add_host":
        run.state["wishes"] = [
            {key: each[key] for key in ("name", "class")} for each in run.hosts if each["name"] in kept["chosen"]
        ]
    plan_hosts(run)
    run.state.update(kept)


def provision(run: Run) -> None:
    """Create or start the virtual machines of the verb; bare_metal is what the boot server has to install then."""
    again = run.state["verb"] == "reinstall_host"
    hosts = _hosts_to_make(run)
    if not again:
        _refuse_taken_addresses(run)
    virtual = [host for host in hosts if not host["metal"] and not host["away"]]
    netbooted = [host["name"] for host in virtual if host["boot"] == "pxe" and host["exists"]]
    if again and netbooted:  # so that a run which is killed now is gone on with
        run.note_change(
            run.proxmox("proxmox_vm_tags", cluster=run.cluster, states=dict.fromkeys(netbooted, "installing"))
        )
    volumes = {each["name"]: _fetch_image(run, each) for each in image_downloads(virtual, run.spec)}
    scripts = first_boots(run)
    vms = [vm_options(host, run.spec, scripts.get(host["name"], "")) for host in with_image_volumes(virtual, volumes)]
    result: dict[str, Any] = {"results": [], "failed_vms": [], "vms": []}
    if run.has_proxmox:
        options = {"concurrency": CONCURRENCY, "wait_timeout": VM_SECONDS, "fail": False}
        result = run.proxmox("proxmox_vms", cluster=run.cluster, vms=vms, **options)
    run.note_change(result)
    taken = take_machines(run, hosts)
    run.state["outcomes"] = result["results"] + [{"name": name, "action": "added"} for name in taken]
    # In check mode nothing was claimed, so there is no machine to arm.
    claimed = run.state.get("claimed", {}) if run.is_check else {}
    run.state["outcomes"] += [{"name": name, "action": "created"} for name in claimed]
    running = [host for host in hosts if host["name"] not in (*result["failed_vms"], *claimed)]
    run.state["to_install"] = uninstalled_machines(running, result["vms"], again)
    run.state["boot_machines"] = run.boot_machines
    if not run.state["to_install"]:
        end_provisioning(run)


def end_provisioning(run: Run) -> None:
    """Put together what became of all hosts, once the boot server has installed its own."""
    ended = run.variable("netboot_ended", {}) if run.state["to_install"] else {"results": []}
    installed = (run.variable("netboot_begun") if ended.get("skipped") else ended)["results"]
    names = [each["name"] for each in installed]
    # Of a VM that was installed, that is what counts.
    outcomes = [each for each in run.state["outcomes"] if each["name"] not in names] + installed
    failed = [each for each in outcomes if each["action"] == "failed"]
    run.state["outcomes"] = outcomes
    # In check mode only machines that exist can be looked at.
    started = [each for each in outcomes if each["action"] == "added" or not run.is_check]
    run.state["started"] = [each["name"] for each in started if each["action"] != "failed"]
    servers = run.names("server")
    if failed and servers and set(servers) <= {each["name"] for each in failed}:
        raise Refusal("\n".join(each["error"]["msg"] for each in failed))


def _hosts_to_make(run: Run) -> list[dict[str, Any]]:
    making = list_candidates(run.state["inventory"]) or run.state.get("making")
    if making is not None:
        return [host for host in run.hosts if host["name"] in making]
    hosts = limit_machines(run.hosts, run.spec["limit"], run.cluster)
    return [host for host in hosts if host["state"] not in planned.SET_ASIDE]


def _refuse_taken_addresses(run: Run) -> None:
    """A cluster can't be built where another one answers."""
    if any(vm["role"] not in ("record", IMAGE_ROLE) for vm in run.state["existing"]):
        return
    # Hosts of bare metal go on after destroy, and are looked at when they are installed.
    metal = [host["name"] for host in run.hosts if host["metal"]]
    servers = [each for each in planned.peers(run.hosts, "server") if each["name"] not in metal]
    endpoint = planned.endpoint(run.spec)
    found = run.module("rke2_api_info", endpoint=endpoint, servers=servers, timeout=2)
    answering = [endpoint] if found["endpoint"]["api"] else []
    answering += [each["address"] for each in found["servers"] if each["api"]]
    if answering:
        raise Refusal(
            f"Kubernetes answers at {', '.join(answering)}, and no machine carries the tag cluster.{run.cluster}. A"
            " cluster can't be renamed: set slipway_cluster back. A second one needs addresses of its own."
        )


def _fetch_image(run: Run, image: dict[str, Any]) -> str:
    """Download an image to the PVE nodes that need it; returns its volume, whose name tells the checksum."""
    result = run.proxmox("proxmox_image", wait_timeout=IMAGE_SECONDS, **image)
    run.note_change(result)
    return result["volume"]
