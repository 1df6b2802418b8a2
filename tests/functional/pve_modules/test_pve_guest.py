# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import os_images as presets
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import host_keys

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}


def address(number):
    return {"user": "admin", "ipconfig": {"ip": f"192.0.2.{number}/24", "gw": "192.0.2.1"}}


@pytest.fixture(autouse=True)
def quick(monkeypatch):
    """The simulator's machines have no cloud-init whose semaphore would end the wait for stable keys."""
    monkeypatch.setattr(host_keys, "SETTLE", 0.05)


def start(lab, *images):
    vms = [
        machine(
            f"prod-agent{index}",
            image=f"local:import/{image}.qcow2",
            cloud_init=address(40 + index),
            nics=[{"bridge": "vmbr0"}],
        )
        for index, image in enumerate(images, 1)
    ]
    return [vm["name"] for vm in lab.ok("proxmox_vms", **PROD, vms=vms)["vms"]]


def test_keys_of_all_machines_at_once(lab):
    names = start(lab, "debian13", "debian13", "debian13")
    with lab.only_reads():
        result = lab.ok("proxmox_host_keys", cluster="prod", names=names, timeout=20)
    assert set(result["hosts"]) == set(names) and result["failed_hosts"] == []
    for index, name in enumerate(names, 1):
        host = result["hosts"][name]
        assert host["address"] == f"192.0.2.{40 + index}" and host["via"] == "agent" and host["error"] is None
        assert host["keys"][0].startswith("ssh-ed25519 AAAA") and len(host["keys"][0].split()) == 2
    assert len({host["keys"][0] for host in result["hosts"].values()}) == 3
    # The same again: keys are stable.
    again = lab.ok("proxmox_host_keys", cluster="prod", names=names, timeout=20)
    assert again["hosts"] == result["hosts"]


def test_machines_that_give_no_keys_are_all_named_with_the_way_out(lab):
    names = start(lab, "debian13", "debian13-noagent", "debian13-nofileread")
    result = lab.fails(
        "proxmox_host_keys",
        "2 of 3 machines",
        "prod-agent2 (4001): the guest agent is silent",
        "prod-agent3 (4002): its guest agent",
        "refuses",
        "slipway_ssh: {host_key_source: accept_new}",
        "(waited for ",
        cluster="prod",
        names=names,
        timeout=2,
    )
    assert result["failed_hosts"] == ["prod-agent2", "prod-agent3"] and result["hosts"]["prod-agent1"]["keys"]
    soft = lab.ok("proxmox_host_keys", cluster="prod", names=names, timeout=1, fail=False)
    assert soft["hosts"]["prod-agent2"]["address"] == "192.0.2.42" and soft["hosts"]["prod-agent2"]["via"] is None
    others = names[1:]
    soft = lab.ok("proxmox_host_keys", cluster="prod", names=names, timeout=1, optional_names=others)
    assert soft["failed_hosts"] == others and soft["hosts"]["prod-agent1"]["keys"]


def test_an_agent_that_may_read_files_after_the_first_boot_only(lab):
    """As in images of relatives of RHEL: the agent runs before first-boot data has allowed it more."""
    vm = machine("prod-agent1", nics=[{"bridge": "vmbr0"}])
    vm["cloud_init"] = {**address(41), "user_data": presets.get("rocky10").user_data}
    lab.ok("proxmox_vms", **PROD, vms=[vm])
    refusals = (
        "Agent error: Command guest-file-open has been disabled: the command is not allowed",
        "Agent error: failed to open file '/etc/ssh/ssh_host_ed25519_key.pub' (mode: 'r'): Permission denied",
    )
    lab.sim.faults(
        *({"path_regex": "/agent/file-read", "status": 500, "message": each, "times": 6} for each in refusals)
    )
    result = lab.ok("proxmox_host_keys", cluster="prod", names=["prod-agent1"], timeout=60)
    assert result["hosts"]["prod-agent1"]["keys"]


def test_a_machine_that_is_off_is_not_awaited(lab):
    start(lab, "debian13")
    lab.ok("proxmox_vm", **PROD, name="prod-agent1", state="stopped")
    result = lab.fails(
        "proxmox_host_keys", "prod-agent1 (4000): it is not running", cluster="prod", names=["prod-agent1"], timeout=60
    )
    assert "60 s" not in result["msg"] and "waited" not in result["msg"]
    lab.fails("proxmox_host_keys", "no such machine: nobody", cluster="prod", names=["nobody"])


def test_facts_with_the_least_privileges(lab):
    with lab.only_reads():
        facts = lab.ok("proxmox_cluster_info", vmids=[4000, 4001])
    assert facts["version"].startswith("9.2") and facts["pools"] == ["prod"]
    assert sorted(facts["nodes"]) == ["pve1", "pve2", "pve3"]
    for node in facts["nodes"].values():
        assert node["online"] and "vmbr0" in node["bridges"]
        assert "images" in node["storages"]["local-lvm"]["content"] and not node["storages"]["local-lvm"]["shared"]
        assert "import" in node["storages"]["local"]["content"]
    images = {(volume["node"], volume["volid"]) for volume in facts["volumes"]}
    assert ("pve2", "local:import/debian13.qcow2") in images
    volume = next(volume for volume in facts["volumes"] if volume["volid"].endswith("debian13.qcow2"))
    assert volume["size"] > 0 and volume["content"] == "import"
    assert facts["used_vmids"] == []


def test_vmids_that_we_cannot_see_are_found_one_by_one(lab):
    from tests.functional.pve_modules.helpers import ADMIN

    lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine("x", vmid=4001, pool=None, state="present"))
    assert lab.ok("proxmox_cluster_info")["used_vmids"] == []
    assert lab.ok("proxmox_cluster_info", vmids=[4000, 4001, 4002])["used_vmids"] == [4001]


def test_facts_with_a_dead_node(lab):
    lab.sim.cluster.nodes["pve3"].online = False
    facts = lab.ok("proxmox_cluster_info")
    assert facts["nodes"]["pve3"]["online"] is False and facts["nodes"]["pve1"]["bridges"]
