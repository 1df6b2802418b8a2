# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps for the machines that the inventory lists; see docs/existing_machines.md."""

from __future__ import annotations

import re
import secrets
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..module_utils._cluster import inventory
from ..module_utils._cluster.hosts import ON_SERVERS
from ..module_utils._cluster.takeover import TAKING_OVER, list_candidates
from ..module_utils._cluster.verbs.convergence import told_host
from ..module_utils._cluster.verbs.table import VERBS
from ..module_utils._common.distribution import K3S
from ..module_utils._common.formats import CHECKS, parse_address
from ..module_utils._common.tags import OTHER_GROUPS, ROLE_GROUPS
from ..module_utils._common.values import plain
from .connect import ssh_options
from .relay import socket_path
from .run import Run
from .tags import tag_hosts

# Of a machine that nobody has looked at.
UNSEEN: dict[str, Any] = {
    "silence": "",
    "claim": {},
    "addresses": [],
    "occupants": [],
    "daemons": {},
    "is_holder": False,
    "vip_answers": [],
}


def list_machines(run: Run) -> None:
    """Read the inventory. Hosts that our inventory plugin or `provision` has put there are VMs, and known otherwise."""
    found, common = {}, run.host_vars("localhost")
    for name, roles in inventory.listed_roles(run.groups, run.spec).items():
        given = run.host_vars(name)
        if given.get("slipway_owned") or "slipway_machine" in given:
            continue
        if run.cluster and run.host_variable(name, "slipway_cluster") not in (None, run.cluster):
            continue
        own = [each for each in given if each.startswith("slipway_") and plain(given[each]) != plain(common.get(each))]
        found[name] = {
            **UNSEEN,
            **{key: run.host_variable(name, f"slipway_{key}") for key in ("address", "labels", "taints")},
            "role": roles[0],
            "roles": roles,
            "host": run.host_variable(name, "ansible_host") or name,
            "secret": [key for key in ("rke2_config", "k3s_config", "power") if f"slipway_{key}" in given],
            # Our inventory plugin gives other people's VMs variables of its own.
            "variables": [] if "slipway_vmid" in given else own,
        }
    run.learn(inventory=found)


def tell_machines(run: Run) -> None:
    """Prepare the first look. The user's connection stays; only host keys are checked, whatever AWX has set."""
    endpoint, told = run.spec["endpoint"], {}
    vip = parse_address(endpoint["vip"])
    for name, machine in run.state["inventory"].items():
        given = [run.host_variable(name, f"ansible_ssh_{each}args") or "" for each in ("", "common_", "extra_")]
        variables = ssh_options(run, given[0], checks_keys="stricthostkeychecking" not in " ".join(given).lower())
        if "ansible_become" not in run.host_vars(name):
            variables["ansible_become"] = True
        keeps = machine["role"] == "server" and not run.has_proxmox and not CHECKS["cluster"](run.cluster or "")
        relay = {"cluster": run.cluster, "socket": str(socket_path(run.state["folder"], name))} if keeps else {}
        told[name] = told_host(
            ["slipway_inventory"], slipway_looks={"vip": str(vip or ""), "relay": relay}, **variables
        )
    run.tell(told)


def note_looks(run: Run, provisioned: Mapping[str, Any]) -> None:
    """Take what the machines have said, and what the record remembers of them, into the specification.

    provisioned is the record as `provision` has written it down, for a run that can't ask Proxmox VE.
    """
    listed, cluster = run.state["inventory"], run.cluster
    looks = run.registered("slipway__look", list(listed))
    if VERBS[run.state["verb"]].takes_over and run.spec["distribution"] == K3S.name:
        # Whatever runs beside it does so already; takeover_errors looks at the rest.
        looks.update({name: {**look, "occupants": []} for name, look in looks.items() if look.get("k3s")})
    # Nothing is written to a machine that is somebody else's.
    run.state["relays"] = [
        name
        for name, look in looks.items()
        if socket_path(run.state["folder"], name).exists() and not inventory.is_foreign(name, look, cluster)
    ]
    record = provisioned if run.state["offline"] or not cluster else run.store.read().get("record", {})
    if run.state["verb"] == "status":  # it shows such a member, and doesn't log in there again
        foreign = [
            name for name, look in looks.items() if "claim" in look and inventory.is_foreign(name, look, cluster)
        ]
        looks.update({name: {"msg": "it is somebody else's now; preflight tells more"} for name in foreign})
    seen = {
        name: inventory.with_look(name, each, looks.get(name, {}), record, run.spec) for name, each in listed.items()
    }
    run.learn(
        inventory=seen, record=record, cluster_id=inventory.cluster_id(seen, record, run.spec) or secrets.token_hex(8)
    )


def take_machines(run: Run, hosts: list[dict[str, Any]]) -> list[str]:
    """Enter those of the hosts into the record that are machines of the inventory; returns the new ones."""
    machines, known = run.state["inventory"], inventory.remembered(run.state["record"])
    lacking = [host for host in hosts if host["name"] in machines and host["name"] not in known]
    lacking = [host for host in lacking if not machines[host["name"]]["silence"]]
    # Members are lacking where the record is younger than they are, as on a Proxmox VE that came later.
    tag_hosts(run, {host["name"]: host["state"] if host["exists"] else "ready" for host in lacking})
    if list_candidates(machines):
        run.keep(**{TAKING_OVER: True}, rke2_version=run.spec["kubernetes"]["version"])
    if any(machines[host["name"]]["is_holder"] for host in lacking):
        run.keep(**{ON_SERVERS: True})
    return [host["name"] for host in lacking if not host["exists"]]


def forget_machines(run: Run, names: list[str]) -> list[dict[str, Any]]:
    """Take machines out of the record; returns what became of each, for the report."""
    machines, outcomes = run.state["inventory"], []
    cleaned = run.registered("slipway__cleaned", [name for name in names if name in machines])
    for name in (name for name in names if name in machines):
        is_clean = "changes" in cleaned.get(name, {})
        outcomes.append({"name": name, "action": "cleaned" if is_clean else "forgotten"})
        if not is_clean and (machines[name]["silence"] or machines[name]["claim"]):
            run.state["notes"].append(
                f"{name} could not be cleaned and may still be a node: keep it off, or run this again once it answers"
            )
        if run.state["verb"] != "destroy" and not run.is_check:
            run.state["notes"].append(f"remove {_find_line(run, name)}, or the next site joins it again")
    known, everything = inventory.remembered(run.state["record"]), run.state["verb"] == "destroy"
    for name in (name for name in known if name not in machines and (everything or name in names)):
        run.state["notes"].append(f"{name} is not in the inventory, so it was not cleaned and may still be a node")
    if not everything and (outcomes or set(names) & set(known)):
        run.keep(**inventory.forgetting(run.state["record"], names))
        run.store.forget(names)
    return outcomes


def _find_line(run: Run, name: str) -> str:
    """Where the inventory lists a host, as well as that can be told."""
    groups = [group for group in (*OTHER_GROUPS, *ROLE_GROUPS.values()) if name in run.groups.get(group, ())]
    words = f"{name} from the group {groups[0]}"
    path = Path(run.host_vars(name).get("inventory_file") or "/")
    lines = path.read_text(encoding="utf-8", errors="replace").splitlines() if path.is_file() else []
    named = re.compile(rf"[^#]*(?<![\w.-]){re.escape(name)}(?![\w.-])")
    numbers = [str(number) for number, line in enumerate(lines, 1) if named.match(line)]
    return f"{words} in {path.name}, line {' and '.join(numbers)}" if numbers else f"{words} of the inventory"
