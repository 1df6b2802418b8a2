# SPDX-License-Identifier: GPL-3.0-or-later
"""Making the hosts that a run needs: images, virtual machines, and the list of those that the boot server installs."""

from __future__ import annotations

from typing import Any

from ..module_utils._cluster import hosts as planned
from ..module_utils._cluster.hosts import limit_machines
from ..module_utils._cluster.scope import limit_refusal
from ..module_utils._cluster.spec.images import image_downloads, with_image_volumes
from ..module_utils._cluster.spec.vm import vm_options
from ..module_utils._cluster.takeover import list_candidates
from ..module_utils._netboot.machines import uninstalled_machines
from .inventory import take_machines
from .run import Refusal, Run, refuse

IMAGE_SECONDS = 1800
VM_SECONDS = 900
CONCURRENCY = 8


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
    vms = [vm_options(host, run.spec) for host in with_image_volumes(virtual, volumes)]
    result: dict[str, Any] = {"results": [], "failed_vms": [], "vms": []}
    if run.has_proxmox:
        options = {"concurrency": CONCURRENCY, "wait_timeout": VM_SECONDS, "fail": False}
        result = run.proxmox("proxmox_vms", cluster=run.cluster, vms=vms, **options)
    run.note_change(result)
    taken = take_machines(run, hosts)
    run.state["outcomes"] = result["results"] + [{"name": name, "action": "added"} for name in taken]
    running = [host for host in hosts if host["name"] not in result["failed_vms"]]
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
    refuse(limit_refusal(run.hosts, run.spec))
    hosts = limit_machines(run.hosts, run.spec["limit"], run.cluster)
    return [host for host in hosts if host["state"] not in planned.SET_ASIDE]


def _refuse_taken_addresses(run: Run) -> None:
    """A cluster can't be built where another one answers."""
    if any(vm["role"] != "record" for vm in run.state["existing"]):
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
