# SPDX-License-Identifier: GPL-3.0-or-later
"""Fifty virtual machines: unchanged, changed, and created on a storage that lets one allocation at a time."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from .measure import Report
from .side import OURS, THEIRS, Bench
from .simulator import simulator

COUNT = 50
NODES = ("pve1", "pve2", "pve3")
MAX_UNCHANGED = 1 / 8
MAX_CRITICAL_PATH = 1.2
# While a storage allocates it is locked, on a real node for seconds; who has waited for ten gives up.
SPEED, LOCK_SECONDS = 0.1, 2.5
ADMIN = {"user": "admin@pve", "token": "full", "secret": "5e1f0000-0000-4000-8000-00000000ad01"}


def bench(venv: Path, work: Path, report: Report, quick: bool) -> None:
    print(f"{COUNT} VMs unchanged and changed", flush=True)
    with simulator({"base": "lab", "name": "lab"}, work / "machines") as sim:
        side = Bench(venv, work, sim)
        side.ansible("ansible-playbook", "-i", "localhost,", ours(side, memory=1024))
        _unchanged(side, report, quick)
        _changed(side, report, quick)
    print(f"{COUNT} VMs created under storage locks", flush=True)
    with simulator({"base": "lab", "name": "lab"}, work / "created", speed=SPEED) as sim:
        _created(Bench(venv, work, sim), report)
    if not quick:
        with simulator({"base": "lab", "name": "lab"}, work / "created", speed=SPEED) as sim:
            _created_by_others(Bench(venv, work, sim), report)


def names() -> list[str]:
    return [f"bench-vm{index}" for index in range(1, COUNT + 1)]


def ours(side: Bench, memory: int, storage: str = "local-lvm", image: str | None = None) -> str:
    """One task for all of them."""
    vms: list[dict[str, Any]] = []
    for index, name in enumerate(names()):
        vm: dict[str, Any] = {"name": name, "node": NODES[index % 3], "cores": 2, "memory": memory, "pool": "prod"}
        vm |= {"storage": storage, "disk": 10, "nics": [{"bridge": "vmbr0"}], "state": "present"}
        if image:
            vm |= {"image": image, "cloud_init": {"user": "admin", "ipconfig": {"ip": f"192.0.2.{index + 10}/24"}}}
        vms.append(vm)
    options = {
        "api_host": "127.0.0.1",
        "api_port": side.sim.port,
        "api_user": ADMIN["user"],
        "api_token_id": ADMIN["token"],
        "api_token_secret": ADMIN["secret"],
        "ca_path": str(side.sim.ca_path),
        "cluster": "bench",
        "vmid_start": 5000,
        "vms": vms,
    }
    return _playbook(side, "ours.yml", [{"name": "All of them", f"{OURS}.proxmox_vms": options}])


def _their_connection(side: Bench) -> dict[str, Any]:
    return {
        "api_host": "127.0.0.1",
        "api_port": side.sim.port,
        "api_user": ADMIN["user"],
        "api_token_id": ADMIN["token"],
        "api_token_secret": ADMIN["secret"],
        "validate_certs": False,
    }


def theirs(side: Bench, count: int, memory: int, update: bool) -> str:
    """A loop, as their documentation shows it."""
    options = {
        **_their_connection(side),
        "name": "{{ item.name }}",
        "node": "{{ item.node }}",
        "cores": 2,
        "memory": memory,
        "state": "present",
        **({"update": True} if update else {}),
    }
    items = [{"name": name, "node": NODES[index % 3]} for index, name in enumerate(names()[:count])]
    return _playbook(side, "theirs.yml", [{"name": "Each", f"{THEIRS}.proxmox_kvm": options, "loop": items}])


def _playbook(side: Bench, name: str, tasks: list[dict[str, Any]], **play: Any) -> str:
    play = {"name": "Bench", "hosts": "localhost", "gather_facts": False, **play}
    local = {"ansible_connection": "local", "ansible_python_interpreter": "{{ ansible_playbook_python }}"}
    return side.write(name, [{**play, "vars": local, "tasks": tasks}])


def _scaled(seconds: float, count: int) -> float:
    """What they would take for all, from a sample."""
    return seconds * COUNT / count


def _unchanged(side: Bench, report: Report, quick: bool) -> None:
    sample = 10 if quick else COUNT
    one = side.best(2, "ansible-playbook", "-i", "localhost,", ours(side, memory=1024))
    two = side.ansible("ansible-playbook", "-i", "localhost,", theirs(side, sample, memory=1024, update=False))
    what = f"{COUNT} VMs unchanged"
    report.measured(what, OURS, one)
    report.measured(what, THEIRS, two, f"{_scaled(two.wall, sample) / one.wall:.1f} x" + _sampled(sample))
    report.promise(f"{what}: writes", one.writes, 0)
    report.promise(f"{what}: changed", 0 if "changed=0 " in one.output else 1, 0)
    report.promise(f"{what}: time against {THEIRS}", one.wall / _scaled(two.wall, sample), MAX_UNCHANGED, "x")


def _changed(side: Bench, report: Report, quick: bool) -> None:
    sample = 10 if quick else COUNT
    one = side.ansible("ansible-playbook", "-i", "localhost,", ours(side, memory=2048))
    two = side.ansible("ansible-playbook", "-i", "localhost,", theirs(side, sample, memory=3072, update=True))
    what = f"{COUNT} VMs changed"
    report.measured(what, OURS, one)
    report.measured(what, THEIRS, two, f"{_scaled(two.wall, sample) / one.wall:.1f} x" + _sampled(sample))
    report.promise(f"{what}: writes", one.writes, COUNT)
    report.promise(f"{what}: time against {THEIRS}", one.wall / _scaled(two.wall, sample), 1.0, "x")


def _sampled(sample: int) -> str:
    return "" if sample == COUNT else f" (from {sample} of them)"


def _created(side: Bench, report: Report) -> None:
    side.sim.ask("POST", "/storages/shared", {"lock_seconds": LOCK_SECONDS})
    cost = side.ansible(
        "ansible-playbook", "-i", "localhost,", ours(side, 1024, storage="shared", image="local:import/debian13.qcow2")
    )
    state = side.sim.ask("GET", "/state")
    made = [volid for volid in state["volumes"]["shared"]["*"] if "/vm-" in volid]
    critical = len(made) * LOCK_SECONDS * SPEED
    what = f"{COUNT} VMs created under locks"
    report.measured(what, OURS, cost, f"{len(made)} allocations, {critical:.1f} s of locks")
    report.promise(f"{what}: machines missing", COUNT - len(state["vms"]), 0)
    report.promise(f"{what}: time against the locks", cost.wall / critical, MAX_CRITICAL_PATH, "x")


def _created_by_others(side: Bench, report: Report) -> None:
    """The same with theirs, ten at once: it doesn't know that a lock is worth another try."""
    side.sim.ask("POST", "/storages/shared", {"lock_seconds": LOCK_SECONDS})
    disk = "shared:0,import-from=local:import/debian13.qcow2"
    hosts = {name: {"pve_node": NODES[index % 3]} for index, name in enumerate(names())}
    inventory = side.write("hosts.yml", {"all": {"hosts": hosts}})
    options = {
        **_their_connection(side),
        "name": "{{ inventory_hostname }}",
        "node": "{{ pve_node }}",
        "vmid": "{{ 5000 + groups['all'].index(inventory_hostname) }}",
        "cores": 2,
        "memory": 1024,
        "scsi": {"scsi0": disk},
        "ide": {"ide2": "shared:cloudinit"},
        "timeout": 300,
    }
    tasks = [{"name": "Each", f"{THEIRS}.proxmox_kvm": options}]
    playbook = _playbook(side, "others.yml", tasks, hosts="all")
    cost = side.ansible("ansible-playbook", "-i", inventory, "-f", "10", playbook, good=(0, 2, 4))
    made = len(side.sim.ask("GET", "/state")["vms"])
    report.measured(f"{COUNT} VMs created under locks", THEIRS, cost, f"{COUNT - made} of {COUNT} failed")
