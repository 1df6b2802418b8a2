# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes about hosts outside of the cluster: lifecycle tags of VMs, entries of the boot server, seeds of first boots."""

from __future__ import annotations

from collections.abc import Mapping

from ..module_utils._cluster.hosts import SET_ASIDE
from ..module_utils._cluster.inventory import remembering
from .run import Run


def tag_hosts(run: Run, states: Mapping[str, str], roles: Mapping[str, str] | None = None) -> None:
    """Write state and role of hosts: to tags or the record now, for bare metal in write_boot_entries.yml."""
    if run.state["offline"]:
        return
    roles = roles or {}
    metal = {each["name"]: each for each in run.metal}
    others = {*metal, *run.state["inventory"]}
    virtual = [{name: each for name, each in tags.items() if name not in others} for tags in (states, roles)]
    if any(virtual):
        run.note_change(run.proxmox("proxmox_vm_tags", cluster=run.cluster, states=virtual[0], roles=virtual[1]))
    for name in [each for each in metal if each in states or each in roles]:
        written = {"state": states.get(name), "role": roles.get(name)}
        tags = {**metal[name]["tags"], **{key: value for key, value in written.items() if value is not None}}
        run.state["boot_entries"].append({**metal[name], "entry": "local", "tags": tags})
    own = {name: state for name, state in states.items() if name in run.state["inventory"]}
    if own:
        run.keep(id=run.state["cluster_id"], **remembering(run.state["record"], run.state["inventory"], own))
    for host in run.hosts:
        host["state"] = states.get(host["name"], host["state"])


def tag_new_hosts(run: Run) -> None:
    """Hosts that were reached for the first time are ready; add_host says so once they are prepared."""
    if run.state["verb"] in ("add_host", "reinstall_host", "bake", "status", "plan"):
        return
    early = [host["name"] for host in run.hosts if host["state"] not in ("ready", "joined", *SET_ASIDE)]
    learnt = [name for name, each in run.state["host_keys"].items() if each.get("keys")]
    tag_hosts(run, {name: "ready" for name in run.connected if name in early and name in learnt})


def note_ready(run: Run) -> None:
    """The hosts of add_host and reinstall_host are installed and prepared."""
    early = ("", "installing", "ready") if run.state["verb"] == "reinstall_host" else ("", "installing")
    spares = [host["name"] for host in run.hosts if host["role"] == "spare" and host["state"] in early]
    remove_seeds(run)
    own = [host["name"] for host in run.hosts if host.get("joins_itself") and host["name"] in run.state["started"]]
    tag_hosts(run, {name: "ready" for name in spares if name in (*run.connected, *own) and name in run.state["chosen"]})


def remove_seeds(run: Run, booted: bool = False) -> None:
    """Take out what a VM needed for its first boot only; of one that has not finished it the seed stays."""
    if run.state["offline"]:
        return
    netbooted = {host["name"] for host in run.hosts if host["boot"] == "pxe"}
    made = {each["name"] for each in run.state.get("outcomes", []) if each["action"] == "created"} - netbooted
    seeded = made | {vm["name"] for vm in run.state["existing"] if (vm.get("config") or {}).get("seed")}
    names = [name for name in (*run.connected, *run.state.get("self_joining", ())) if name in seeded]
    if names:
        run.note_change(run.proxmox("proxmox_seed", cluster=run.cluster, names=names, booted=booted))
