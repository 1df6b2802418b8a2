# SPDX-License-Identifier: GPL-3.0-or-later
"""Inventories for real ansible-playbook runs that need neither root nor machines."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import yaml

from tests.functional.pve_modules.helpers import KEY, Lab
from tests.lab.pve.scenarios import LAB_IMAGES
from tests.lab.pve.server import Simulator


def vm_cluster(pve: Simulator, **overrides: Any) -> dict[str, Any]:
    """Return the variables of the cluster `home`: one server and two agents on the simulator."""
    size = {"cores": 2, "memory": 4096, "disk": 32, "image": "debian13"}
    return {
        "slipway_cluster": "home",
        "slipway_proxmox_api": Lab(pve).connection(),
        "slipway_proxmox": {"nodes": ["pve1"], "storage": "local-lvm", "image_storage": "local", "pool": "prod"},
        "slipway_network": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.1", "dns": ["192.0.2.1"]},
        "slipway_endpoint": {"mode": "none"},
        "slipway_ssh": {"user": "admin", "public_keys": [KEY]},
        "slipway_images": {"debian13": {"volume": f"local:import/{LAB_IMAGES[0]}.qcow2"}},
        "slipway_classes": {
            "server": {"role": "server", "count": 1, "ip_offset": 61, **size},
            "agent": {"role": "agent", "count": 2, "ip_offset": 71, **size},
        },
        "slipway_release_check": False,
        **overrides,
    }


def write_inventory(directory: Path, groups: dict[str, Any]) -> str:
    """Write a YAML inventory and return the option that selects it."""
    (directory / "inventory.yml").write_text(yaml.safe_dump(groups))
    return "--inventory=inventory.yml"


def vm_names(pve: Simulator) -> list[str]:
    """Return the sorted names of the simulator's VMs, without templates such as the cluster state VM."""
    return sorted(vm.conf["name"] for vm in pve.cluster.vms.values() if not vm.conf.get("template"))


def unreachable_hosts(*names: str) -> dict[str, Any]:
    """Return an inventory group of existing hosts whose SSH port is closed."""
    addresses = {name: f"127.0.0.{number}" for number, name in enumerate(names, 1)}
    return {"hosts": {name: {"ansible_host": address, "ansible_port": 9} for name, address in addresses.items()}}


def output(result: subprocess.CompletedProcess[str]) -> str:
    return result.stdout + result.stderr


def assert_refused(result: subprocess.CompletedProcess[str], *phrases: str) -> None:
    """Assert that the run failed and that its output has all the phrases."""
    assert result.returncode != 0, output(result)
    for phrase in phrases:
        assert phrase in output(result), output(result)
