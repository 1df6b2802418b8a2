# SPDX-License-Identifier: GPL-3.0-or-later
"""What the modules are asked to do while something goes wrong, each with its main write."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import dataclass

from tests.functional.pve_modules.helpers import ADMIN, Lab, machine
from tests.lab.pve.state import Vm

PROD = {"cluster": "prod", "vmid_start": 4000}
LIMIT = {"wait_timeout": 60}
# The VM that is hit is alone on its node, so that a fault of the node or of a creation there hits no other.
NAME, VMID, NODE = "prod-agent1", 4000, "pve2"
OTHERS = {"prod-agent2": "pve1", "prod-agent3": "pve3", "prod-agent4": "pve1", "prod-agent5": "pve3"}
STRANGERS = (4090, 4091, 4092, 4093)
STATES = {"states": {NAME: "ready"}}
CONFIG = f"/nodes/{NODE}/qemu/{VMID}/config$"


def one(**changes: t.Any) -> dict[str, t.Any]:
    return machine(NAME, node=NODE, nics=[{"bridge": "vmbr0"}], **changes)


def five(**changes: t.Any) -> list[dict[str, t.Any]]:
    others = [machine(name, node=node, nics=[{"bridge": "vmbr0"}], **changes) for name, node in OTHERS.items()]
    return [one(**changes), *others]


@dataclass(frozen=True)
class Case:
    """One thing to do, the write that the faults strike, and how to tell that it is done."""

    name: str
    module: str
    options: t.Mapping[str, t.Any]
    method: str
    path: str
    done: t.Callable[[Lab], bool]
    prepare: t.Callable[[Lab], object] = lambda lab: None
    # What changes nothing once all is well, where that is not the same call again.
    settled: t.Mapping[str, t.Any] | None = None

    @property
    def write(self) -> dict[str, str]:
        return {"method": self.method, "path_regex": self.path}

    @property
    def creates(self) -> bool:
        return self.path.endswith("/qemu$")

    @property
    def task(self) -> bool:
        """Does the write start a task?"""
        return not (self.method == "PUT" and self.path.endswith("/config$"))


def ours(lab: Lab) -> list[Vm]:
    return [vm for vmid, vm in sorted(lab.sim.cluster.vms.items()) if vmid not in STRANGERS]


def named(lab: Lab, name: str) -> list[Vm]:
    return [vm for vm in ours(lab) if vm.conf.get("name") == name and "cluster.prod" in vm.conf.get("tags", "")]


def runs(lab: Lab, *names: str) -> bool:
    """Each name exactly once, complete and switched on."""
    found = [named(lab, name) for name in names]
    return all(len(vms) == 1 and vms[0].running and "size=10G" in vms[0].conf["scsi0"] for vms in found)


def changed(lab: Lab, *names: str) -> bool:
    found = [named(lab, name) for name in names]
    return all(len(vms) == 1 and vms[0].conf.get("cores") == 4 for vms in found)


def record_done(lab: Lab) -> bool:
    found = named(lab, "prod-record")
    return len(found) == 1 and '"rke2_version": "v1"' in found[0].conf["description"]


def strangers(lab: Lab) -> None:
    """VMs that look like ours, or lie beside them, and are none of our business."""
    for vmid, node, name, tags in (
        (4090, NODE, "db", "mine"),
        (4091, NODE, "prod-agent2", f"slipway;cluster.prod;role.agent;vmid.{VMID}"),
        (4092, "pve1", "test-agent1", "slipway;cluster.test;role.agent;vmid.4092"),
        (4093, "pve3", "prod-agent3", ""),
    ):
        conf = {"name": name, "memory": "512", **({"tags": tags} if tags else {})}
        lab.sim.cluster.vms[vmid] = Vm(vmid, node, conf, running=vmid == 4092)
        lab.sim.cluster.pools["prod"]["vms"].add(vmid)
    lab.sim.cluster.users.pools_changed()


def picture(lab: Lab) -> dict[int, t.Any]:
    """All that can be changed about the strangers."""
    found = {}
    for vmid in STRANGERS:
        vm = lab.sim.cluster.vms.get(vmid)
        found[vmid] = vm and (vm.node, copy.deepcopy(vm.conf), dict(vm.pending), vm.running, list(vm.snapshots))
    return found


def steal(lab: Lab, vmid: int = VMID) -> None:
    """Somebody else has this VMID now."""
    lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine("x", vmid=vmid, pool=None, state="present"))


RECORD = {**PROD, "nodes": [NODE], "pool": "prod", "values": {"rke2_version": "v1"}}

CASES = (
    Case(
        "create", "proxmox_vm", {**PROD, **LIMIT, **one()}, "POST", f"/nodes/{NODE}/qemu$",
        lambda lab: runs(lab, NAME),
    ),
    Case(
        "change", "proxmox_vm", {**PROD, **LIMIT, **one(state="present", cores=4)}, "PUT", CONFIG,
        lambda lab: changed(lab, NAME),
        lambda lab: lab.ok("proxmox_vm", **PROD, **one(state="present")),
    ),
    Case(
        "start", "proxmox_vm", {**PROD, **LIMIT, **one()}, "POST", f"/qemu/{VMID}/status/start$",
        lambda lab: runs(lab, NAME),
        lambda lab: lab.ok("proxmox_vm", **PROD, **one(state="present")),
    ),
    Case(
        "absent", "proxmox_vm", {**PROD, **LIMIT, "name": NAME, "state": "absent"}, "DELETE", f"/qemu/{VMID}$",
        lambda lab: named(lab, NAME) == [],
        lambda lab: lab.ok("proxmox_vm", **PROD, **one()),
    ),
    Case(
        "create 5", "proxmox_vms", {**PROD, **LIMIT, "vms": five()}, "POST", f"/nodes/{NODE}/qemu$",
        lambda lab: runs(lab, NAME, *OTHERS),
    ),
    Case(
        "change 5", "proxmox_vms", {**PROD, **LIMIT, "vms": five(state="present", cores=4)}, "PUT", CONFIG,
        lambda lab: changed(lab, NAME, *OTHERS),
        lambda lab: lab.ok("proxmox_vms", **PROD, vms=five(state="present")),
    ),
    Case(
        "state", "proxmox_vm_tags", {"cluster": "prod", **STATES}, "PUT", CONFIG,
        lambda lab: "state.ready" in named(lab, NAME)[0].conf["tags"],
        lambda lab: lab.ok("proxmox_vm", **PROD, **one(state="present")),
    ),
    Case(
        "record", "cluster_record", RECORD, "POST", f"/nodes/{NODE}/qemu$",
        record_done,
    ),
    Case(
        "lock", "cluster_record", {**RECORD, "lock": "acquired", "lock_job": "site"}, "PUT", CONFIG,
        lambda lab: record_done(lab) and '"lock"' in named(lab, "prod-record")[0].conf["description"],
        lambda lab: lab.ok("cluster_record", **{**RECORD, "values": {}}),
        RECORD,
    ),
)  # fmt: skip
