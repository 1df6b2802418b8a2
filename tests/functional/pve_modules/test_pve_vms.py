# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json
import threading

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.vm import vm_options
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import tasks
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import changes as plan
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import desired as w
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import reconcile as apply

from tests.functional.pve_modules.helpers import ADMIN, EXAMPLE_IMAGES, Lab, machine
from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Vm, Volume
from tests.unit.spec_check.example import changed

PROD = {"cluster": "prod", "vmid_start": 4000}


def many(count, **changes):
    return [
        machine(
            f"prod-agent{index}",
            node=f"pve{index % 3 + 1}",
            nics=[{"bridge": "vmbr0", "mac": f"bc:24:11:00:01:{index:02x}"}],
            **changes,
        )
        for index in range(1, count + 1)
    ]


def gone(count):
    return [{"name": f"prod-agent{index}", "state": "absent"} for index in range(1, count + 1)]


def test_create_unchanged_change_delete(lab):
    result = lab.ok("proxmox_vms", **PROD, vms=many(7))
    assert [entry["action"] for entry in result["results"]] == ["created"] * 7
    assert [vm["vmid"] for vm in result["vms"]] == list(range(4000, 4007))
    assert [vm["name"] for vm in result["vms"]] == [f"prod-agent{index}" for index in range(1, 8)]
    assert {vm["node"] for vm in result["vms"]} == {"pve1", "pve2", "pve3"}
    for vm in result["vms"]:
        assert f"vmid.{vm['vmid']}" in vm["tags"] and vm["status"] == "running"

    with lab.only_reads():
        again = lab.ok("proxmox_vms", **PROD, vms=many(7))
    assert not again["changed"] and again["api_calls"] == {"reads": 11, "writes": 0}
    assert again["diff"] == {"before": {}, "after": {}}

    changed = lab.ok("proxmox_vms", **PROD, vms=many(7, onboot=True))
    assert [entry["action"] for entry in changed["results"]] == ["updated"] * 7

    with lab.only_reads():
        assert lab.ok("proxmox_vms", check=True, **PROD, vms=gone(7))["changed"]
    deleted = lab.ok("proxmox_vms", **PROD, vms=gone(7))
    assert [entry["action"] for entry in deleted["results"]] == ["deleted"] * 7 and deleted["vms"] == []
    with lab.only_reads():
        assert not lab.ok("proxmox_vms", **PROD, vms=gone(7))["changed"]


def test_check_mode_on_nothing(lab):
    with lab.only_reads():
        result = lab.ok("proxmox_vms", check=True, **PROD, vms=many(5))
    assert [entry["vmid"] for entry in result["results"]] == [4000, 4001, 4002, 4003, 4004]
    assert set(result["diff"]["after"]) == {f"prod-agent{index}" for index in range(1, 6)}


def test_one_that_fails_does_not_stop_the_others(lab):
    vms = many(4)
    vms[1]["cpu"] = "nonsense"
    vms[2]["node"] = "pve9"
    result = lab.fails(
        "proxmox_vms", "2 of 4 VMs failed", "prod-agent2: Unable to", "prod-agent3: Unable to", **PROD, vms=vms
    )
    assert result["failed_vms"] == ["prod-agent2", "prod-agent3"] and result["changed"]
    assert [entry["action"] for entry in result["results"]] == ["created", "failed", "failed", "created"]
    assert result["results"][1]["error"]["status"] == 400
    soft = lab.ok("proxmox_vms", **PROD, vms=vms, fail=False)
    assert soft["failed_vms"] == ["prod-agent2", "prod-agent3"]


def test_bad_options_of_all_vms_at_once_and_nothing_is_sent(lab):
    vms = [machine("a"), machine("a"), machine("B_"), machine("c", nics=[{"mac": "x"}])]
    with lab.watch() as seen:
        lab.fails("proxmox_vms", "vms[2] (B_): name", "vms[3] (c): nics[0].mac", "name given twice: a", **PROD, vms=vms)
    assert seen == []


def test_progress_lines(lab, tmp_path, monkeypatch):
    path = tmp_path / "progress"
    monkeypatch.setenv("SLIPWAY_PROGRESS", str(path))
    lab.ok("proxmox_vms", **PROD, vms=many(2))
    lines = [json.loads(line) for line in path.read_text().splitlines()]
    assert {(line["event"], line["name"]) for line in lines} >= {("created", "prod-agent1"), ("created", "prod-agent2")}
    assert all(line["module"] == "proxmox_vms" for line in lines)


@pytest.mark.parametrize("planned", [False, True])
def test_two_callers_race_for_vmids(lab, planned):
    """Neither call knows of the other: who loses a VMID takes the next one, and nobody's VM is taken for one's own."""
    found = {}

    def caller(cluster):
        engine = apply.Engine(Client(Connection.from_options(lab.connection())), cluster, vmid_start=4000)
        wanted = [
            w.wanted_from(
                machine(
                    f"{cluster}-agent{index}",
                    state="present",
                    node=f"pve{index % 3 + 1}",
                    vmid=4000 + index if planned else None,
                    vmid_movable=planned,
                )
            )
            for index in range(6)
        ]
        found[cluster] = engine.run(wanted)

    threads = [threading.Thread(target=caller, args=(cluster,)) for cluster in ("prod", "test")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    outcomes = found["prod"] + found["test"]
    assert [outcome.error for outcome in outcomes] == [None] * 12
    assert sorted(outcome.vmid for outcome in outcomes) == list(range(4000, 4012))
    for outcome in outcomes:
        assert lab.vm(outcome.vmid).conf["name"] == outcome.name


def test_a_number_that_is_only_planned_makes_way(lab):
    """For a guest that the token sees, and for one that it doesn't."""
    small = {"node": "pve1", "storage": "local-lvm", "disk": 1}
    lab.ok("proxmox_vms", cluster="other", vms=[{"name": "seen", "vmid": 4001, "pool": "prod", **small}], **ADMIN)
    lab.ok("proxmox_vms", cluster="other", vms=[{"name": "hidden", "vmid": 4002, **small}], **ADMIN)
    planned = [{**vm, "vmid": 4001 + index, "vmid_movable": True} for index, vm in enumerate(many(3))]
    for _run in range(2):
        result = lab.ok("proxmox_vms", cluster="prod", vms=planned)
        assert sorted(vm["vmid"] for vm in result["vms"]) == [4003, 4004, 4005]
        assert all(f"vmid.{vm['vmid']}" in vm["tags"] for vm in result["vms"])
    assert not result["changed"], "also when the plan is still the old one"
    fixed = machine("prod-agent4", vmid=4002)
    lab.fails("proxmox_vms", "VMID 4002 is taken", "Choose another vmid", cluster="prod", vms=[fixed])


def test_a_lost_answer_to_a_create(lab):
    """The request was carried out although the proxy said 596."""
    lab.sim.faults({"method": "POST", "path_regex": "/qemu$", "status": 596, "times": 2, "after": True})
    result = lab.ok("proxmox_vms", **PROD, vms=many(3))
    assert [entry["action"] for entry in result["results"]] == ["created"] * 3
    assert sorted(vm["vmid"] for vm in result["vms"]) == [4000, 4001, 4002]
    assert len(lab.sim.cluster.vms) == 3


def test_an_unsent_create(lab):
    """The request was not carried out: it is sent again."""
    lab.sim.faults(
        {"method": "POST", "path_regex": "/qemu$", "status": 596, "times": 1},
        {"method": "POST", "path_regex": "/qemu$", "status": 595, "times": 1},
    )
    result = lab.ok("proxmox_vms", **PROD, vms=many(2))
    assert sorted(vm["vmid"] for vm in result["vms"]) == [4000, 4001]


def test_lock_timeouts_are_waited_out(lab):
    lab.sim.faults(
        {"method": "POST", "path_regex": "/qemu$", "lock_timeout": True, "times": 2},
        {"method": "PUT", "path_regex": "/resize$", "lock_timeout": True, "times": 1},
    )
    result = lab.ok("proxmox_vms", **PROD, vms=many(3))
    assert [entry["action"] for entry in result["results"]] == ["created"] * 3


def test_other_lost_answers(lab):
    lab.sim.faults(
        {"method": "PUT", "path_regex": "/resize$", "status": 596, "times": 1},
        {"method": "POST", "path_regex": "/status/start$", "status": 596, "times": 1, "after": True},
    )
    result = lab.ok("proxmox_vms", **PROD, vms=many(1))
    assert result["vms"][0]["status"] == "running" and result["vms"][0]["config"]["disks"]["scsi0"]["size"] == 10
    lab.sim.faults({"method": "PUT", "path_regex": "/config$", "status": 596, "times": 1})
    assert lab.ok("proxmox_vms", **PROD, vms=many(1, description="x"))["vms"][0]["config"]["description"] == "x"
    lab.sim.faults({"method": "DELETE", "path_regex": "/qemu/4000$", "status": 596, "times": 1})
    assert lab.ok("proxmox_vms", **PROD, vms=gone(1))["results"][0]["action"] == "deleted"
    assert lab.sim.cluster.vms == {}


def test_a_machine_left_half_made_is_completed(lab):
    lab.sim.faults({"method": "PUT", "path_regex": "/resize$", "task_error": "killed", "times": 1})
    lab.fails("proxmox_vms", "killed", **PROD, vms=many(1))
    result = lab.ok("proxmox_vms", **PROD, vms=many(1))
    assert result["results"][0]["action"] == "updated"
    assert result["vms"][0]["status"] == "running" and result["vms"][0]["config"]["disks"]["scsi0"]["size"] == 10


@pytest.mark.parametrize("vmid", [4000, None])
def test_a_creation_that_still_runs_is_awaited(lab, vmid):
    """A killed run leaves its create task running; the VM has neither name nor tags until it ends."""
    lab.sim.set_speed(0.3)
    try:
        client = Client(Connection.from_options(lab.connection()))
        wanted = w.wanted_from(machine(vmid=4000))
        client.post("/nodes/pve1/qemu", plan.create_params(wanted, "prod", 4000))
        result = lab.ok("proxmox_vms", **PROD, vms=[machine(vmid=vmid)])
    finally:
        lab.sim.set_speed(0.0)
    assert result["vms"][0]["status"] == "running" and list(lab.sim.cluster.vms) == [4000]


def test_the_lock_of_a_dead_creation_is_explained(lab):
    lab.ok("proxmox_vms", **PROD, vms=[machine(state="present")])
    vm = lab.vm(4000)
    vm.conf["lock"] = "create"
    vm.touch()
    lab.fails("proxmox_vms", "no longer running", "qm unlock 4000", **PROD, vms=[machine(vmid=4000)])


def test_a_locked_vm_is_explained(lab):
    lab.ok("proxmox_vms", **PROD, vms=[machine(state="present")])
    vm = lab.vm(4000)
    vm.conf["lock"] = "backup"
    vm.touch()
    result = lab.fails("proxmox_vms", "VM is locked (backup)", **PROD, vms=[machine(state="present", cores=4)])
    assert result["results"][0]["error"]["kind"] == "locked"


def test_somebody_changes_the_vm_between_reading_and_writing(lab):
    lab.ok("proxmox_vms", **PROD, vms=[machine(state="present")])
    lab.sim.faults(
        {
            "method": "PUT",
            "path_regex": "/config$",
            "status": 500,
            "message": "checksum mismatch (file change by other user?)",
            "times": 2,
        }
    )
    result = lab.ok("proxmox_vms", **PROD, vms=[machine(state="present", cores=4)])
    assert result["vms"][0]["config"]["cores"] == 4


def test_a_dead_node(lab):
    lab.ok("proxmox_vms", **PROD, vms=many(3, state="present"))
    lab.sim.cluster.nodes["pve2"].online = False
    try:
        listed = lab.ok("proxmox_vm_info", cluster="prod", config=True)
        assert len(listed["vms"]) == 3 and listed["nodes"]["pve2"] is False
        dark = next(vm for vm in listed["vms"] if vm["node"] == "pve2")
        assert "config_error" in dark
        lab.fails(
            "proxmox_vms", "pve2 is offline", **PROD, vms=[machine("prod-agent8", node="pve2", tags=["class.new"])]
        )
    finally:
        lab.sim.cluster.nodes["pve2"].online = True


def test_a_machine_that_was_just_switched_off_is_started():
    """The cluster's list still calls it running; the node knows better."""
    with Simulator(scenario="lab", pve="9.2") as sim:
        lab = Lab(sim)
        lab.ok("proxmox_vms", **PROD, vms=many(4))
        for vm in sim.cluster.vms.values():
            vm.created = vm.changed = 0.0
        sim.cluster.stats_interval = 1e9  # from now on the list shows every power state as it was before
        client = Client(Connection.from_options(lab.connection()))
        for vmid, node in ((4000, "pve2"), (4001, "pve3")):
            tasks.wait(client, client.post(f"/nodes/{node}/qemu/{vmid}/status/stop"), 20)
        assert {vm["status"] for vm in lab.ok("proxmox_vm_info", cluster="prod")["vms"]} == {"running"}
        # pve2 has two of the machines and is asked for its list, pve3 has one, which is asked itself.
        result = lab.ok("proxmox_vms", **PROD, vms=many(4))
    assert [entry["action"] for entry in result["results"]] == ["started", "started", "unchanged", "unchanged"]


def test_fifty_unchanged_in_one_call(lab):
    vms = many(50, disk=2)
    lab.ok("proxmox_vms", **PROD, vms=vms, concurrency=24, per_node=12, per_storage=12)
    with lab.only_reads():
        result = lab.ok("proxmox_vms", **PROD, vms=vms)
    assert not result["changed"] and result["api_calls"] == {"reads": 54, "writes": 0}


def test_admin_sees_strangers_and_leaves_them_alone(lab):
    lab.ok("proxmox_vms", **{**PROD, "cluster": "test"}, **ADMIN, vms=[machine("test-agent1", pool=None)])
    result = lab.ok("proxmox_vms", **PROD, **ADMIN, vms=[machine(), {"name": "test-agent1", "state": "absent"}])
    assert [entry["action"] for entry in result["results"]] == ["created", "unchanged"]
    assert "test-agent1" in str(result["warnings"])


def test_more_machines_while_a_pve_node_is_down(lab):
    """Its statistics have ended, and with them the names of its VMs. Tags are still shown."""
    spec = changed(hosts={}, classes__agent__count=3, images=EXAMPLE_IMAGES)

    def look():
        return lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"]

    def provision(plan):
        vms = [vm_options(machine, spec) for machine in plan if not machine["away"]]
        return {each["name"]: each["action"] for each in lab.ok("proxmox_vms", **PROD, vms=vms)["results"]}

    provision(plan_machines(spec))
    lab.sim.cluster.nodes["pve2"].online = False
    lab.sim.cluster.nodes["pve2"].offline_since = 0.0
    spec["slipway_proxmox"]["nodes"] = ["pve1", "pve3"]
    spec["slipway_classes"]["agent"]["count"] = 4
    again = plan_machines(spec, look())
    assert [machine["name"] for machine in again if machine["away"]] == ["prod-lb2", "prod-server2", "prod-agent2"]
    results = provision(again)
    assert results.pop("prod-agent4") == "created" and set(results.values()) == {"unchanged"}
    assert len({machine["address"] for machine in again}) == len(again)


def test_machines_from_the_disk_of_a_template(lab):
    disk = "local-lvm:base-9000-disk-0"
    lab.sim.cluster.storages["local-lvm"].on("pve1")[disk] = Volume(disk, "images", "raw", 10 << 30, vmid=9000)
    conf = {"name": "golden", "template": 1, "memory": "2048", "scsi0": f"{disk},size=10G", "boot": "order=scsi0"}
    lab.sim.cluster.vms[9000] = Vm(9000, "pve1", conf)
    lab.sim.cluster.pools["prod"]["vms"].add(9000)
    lab.sim.cluster.users.pools_changed()
    spec = changed(
        hosts={}, images={"golden": {"volume": disk}}, proxmox__nodes=["pve1"], classes__agent__image="golden"
    )
    wanted = [vm_options(machine, spec) for machine in plan_machines(spec) if machine["class"] == "agent"]
    for action in ("created", "unchanged"):
        results = lab.ok("proxmox_vms", **PROD, vms=wanted)["results"]
        assert [each["action"] for each in results] == [action] * 2
    made = lab.vm(wanted[0]["vmid"]).conf
    assert "size=200G" in made["scsi0"] and "template" not in made
