# SPDX-License-Identifier: GPL-3.0-or-later
"""The statistics daemons of the PVE nodes hang, as they do on dead network storage; everything else works."""

from __future__ import annotations

import time
import typing as t
from pathlib import Path

import pytest

from tests.functional.pve_modules.helpers import ADMIN, EXAMPLE_IMAGES, Lab, machine
from tests.lab.pve.state import GIB
from tests.play import run_play
from tests.unit.spec_check.example import SPEC

PROD = {"cluster": "prod"}
IMAGE = {"storage": "local", "nodes": ["pve1"]}


@pytest.fixture
def silent(lab: Lab) -> Lab:
    """So long that the list has forgotten all that they ever told."""
    for node in lab.sim.cluster.nodes.values():
        node.silent_since = 0.0
    return lab


def test_machines_are_made_found_changed_and_deleted(silent: Lab) -> None:
    made = silent.ok("proxmox_vm", **PROD, **machine())
    with silent.only_reads():
        again = silent.ok("proxmox_vms", **PROD, vms=[machine()])
    assert made["changed"] and not again["changed"], again
    found = silent.ok("proxmox_vm_info", **PROD, agent=True)
    assert found["nodes"] == {"pve1": True, "pve2": True, "pve3": True}
    (vm,) = found["vms"]
    assert (vm["name"], vm["status"], vm["template"]) == ("prod-agent1", "running", False)
    assert vm["agent"], vm
    silent.ok("proxmox_vm_tags", **PROD, states={"prod-agent1": "ready"})
    assert silent.ok("proxmox_vm", **PROD, name="prod-agent1", state="absent")["changed"]


def test_images_are_found(silent: Lab) -> None:
    silent.ok("proxmox_image_info", **IMAGE)
    assert not silent.ok("proxmox_image", name="golden", state="absent", **IMAGE)["changed"]
    silent.sim.cluster.storages["shared"].down_on |= {"pve1", "pve2", "pve3"}
    silent.fails("proxmox_image_info", "is not available on pve1, pve2, pve3", storage="shared")


def test_facts_are_those_of_the_nodes(silent: Lab) -> None:
    silent.ok("proxmox_vm", **PROD, **machine(memory=4096))
    found = silent.ok("proxmox_cluster_info", **ADMIN)["nodes"]["pve1"]
    assert found["online"] and (found["cores"], found["memory"]) == (64, 256 * GIB)
    assert found["memory_guests"] == 4 * GIB and found["storages"]["local"]["active"]


def test_administration_goes_on(silent: Lab) -> None:
    root = {"api_user": "root@pam", "api_password": "labroot123", "api_token_id": None, "api_token_secret": None}
    found = silent.ok("proxmox_repositories", check=True, **root)
    assert sorted(found["diff"]["after"]) == ["pve1", "pve2", "pve3"], found


def test_a_node_that_is_really_away_is_offline(silent: Lab) -> None:
    """Corosync hears it, but nobody gets through to its API."""
    silent.sim.cluster.nodes["pve2"].proxy = "refused"
    assert silent.ok("proxmox_vm_info")["nodes"] == {"pve1": True, "pve2": False, "pve3": True}
    assert not silent.ok("proxmox_cluster_info")["nodes"]["pve2"]["online"]


def test_a_dead_node_tells_nothing_of_its_machines(lab: Lab) -> None:
    """The list goes on saying that they run, for 5 minutes."""
    lab.ok("proxmox_vm", **PROD, **machine(node="pve2"))
    lab.sim.cluster.nodes["pve2"].offline_since = time.time()
    (vm,) = lab.ok("proxmox_vm_info", **PROD)["vms"]
    assert (vm["name"], vm["status"]) == ("prod-agent1", "unknown")


def test_the_verbs(silent: Lab, tmp_path: Path) -> None:
    """A cluster is provisioned, shown and destroyed."""
    one = {name: {**SPEC["slipway_classes"][name], "count": 1} for name in ("server", "agent")}
    api: dict[str, t.Any] = silent.connection()
    spec = {
        **SPEC, "slipway_classes": one, "slipway_hosts": {}, "slipway_endpoint": {"mode": "none"},
        "slipway_ssh": {**SPEC["slipway_ssh"], "host_key_source": "accept_new"},
        "slipway_proxmox_api": api, "slipway_release_check": False, "slipway_images": EXAMPLE_IMAGES,
    }  # fmt: skip
    config = Path(__file__).resolve().parents[3] / "ansible.cfg"

    def play(verb: str, **variables: t.Any) -> str:
        env = {"ANSIBLE_CONFIG": str(config), "ANSIBLE_SSH_TIMEOUT": "1"}
        playbook = config.parent / f"playbooks/{verb}.yml"
        done = run_play(tmp_path, "-i", "localhost,", playbook, timeout=300, env=env, **spec, **variables)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    play("provision")
    vms = silent.sim.cluster.vms.values()
    assert {vm.name for vm in vms if vm.running} == {"prod-server1", "prod-agent1"}
    shown = play("status")
    assert "does not tell how it is" not in shown and "offline" not in shown
    play("destroy", slipway_confirm="prod")
    assert not vms


def test_power_is_what_it_is_now(lab: Lab) -> None:
    """For 5 minutes the list repeats what a daemon that hangs told last."""
    lab.ok("proxmox_vm", **PROD, **machine(state="stopped"))
    lab.sim.cluster.nodes["pve1"].silent_since = time.time()
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="started")
    assert [vm["status"] for vm in lab.ok("proxmox_vm_info", **PROD, config=True)["vms"]] == ["running"]
