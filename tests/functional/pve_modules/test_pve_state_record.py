# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import dataclasses
import datetime
import threading

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import record as common_record
from ansible_collections.slipway.cluster.plugins.module_utils._common.tags import with_family
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox import run_lock as record
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm.lifecycle_tags import change_tags

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}
AWX7 = dataclasses.replace(record.find_controller(), host="awx7")
RECORD = {"cluster": "prod", "pool": "prod", "nodes": ["pve1"], "vmid_start": 4000}


@pytest.fixture
def three(lab):
    vms = [machine(f"prod-agent{index}", state="present", node=f"pve{index}") for index in (1, 2, 3)]
    lab.ok("proxmox_vms", **PROD, vms=vms)
    return lab


def tags_of(lab, vmid):
    return lab.vm(vmid).conf["tags"].split(";")


def test_states_are_set_at_once(three):
    states = {f"prod-agent{index}": "joined" for index in (1, 2, 3)}
    with three.only_reads():
        assert three.ok("proxmox_vm_tags", check=True, cluster="prod", states=states)["changed"]
    result = three.ok("proxmox_vm_tags", cluster="prod", states=states, roles={"prod-agent1": "spare"})
    assert result["changed"] and result["api_calls"] == {"reads": 4, "writes": 3}
    assert [tag for tag in tags_of(three, 4000) if tag.startswith("state.")] == ["state.joined"]
    info = {vm["name"]: vm for vm in three.ok("proxmox_vm_info", cluster="prod")["vms"]}
    assert (info["prod-agent1"]["role"], info["prod-agent2"]["role"]) == ("spare", "agent")
    assert all(vm["state"] == "joined" for vm in info.values())
    assert "state.installing" in result["diff"]["before"]["prod-agent2"]
    with three.only_reads():
        again = three.ok("proxmox_vm_tags", cluster="prod", states=states, roles={"prod-agent1": "spare"})
    assert not again["changed"]


def test_bad_states_and_names(three):
    with three.watch() as seen:
        three.fails(
            "proxmox_vm_tags",
            "state 'happy' of prod-agent1",
            "joined",
            cluster="prod",
            states={"prod-agent1": "happy"},
        )
    assert seen == []
    three.fails("proxmox_vm_tags", "no such machine: nobody", cluster="prod", states={"nobody": "ready"})
    three.fails("proxmox_vm_tags", "no such machine: prod-agent1", cluster="test", states={"prod-agent1": "ready"})


def test_a_refused_digest_is_read_again(three):
    three.sim.faults(
        {
            "method": "PUT",
            "path_regex": "/config$",
            "status": 500,
            "message": "checksum mismatch (file change by other user?)",
            "times": 3,
        }
    )
    assert three.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "ready"})["changed"]
    assert "state.ready" in tags_of(three, 4000)


def test_tags_that_others_set_meanwhile_are_not_lost(three):
    info = three.ok("proxmox_vm_info", cluster="prod", name="prod-agent1")["vms"][0]

    def add(index):
        def change(tags):
            if index == 0:
                return with_family(tags, "state", "joined")
            return sorted({*tags, f"mine{index}"})

        return change_tags(client(three), info, "prod", change, check=False)

    results = race(5, add)
    assert all(isinstance(result, tuple) for result in results), results
    found = tags_of(three, 4000)
    assert {"state.joined", "mine1", "mine2", "mine3", "mine4"} <= set(found)
    assert [tag for tag in found if tag.startswith("state.")] == ["state.joined"]


def test_a_lost_answer_to_a_tag_write(three):
    three.sim.faults({"method": "PUT", "path_regex": "/config$", "status": 596, "times": 1, "after": True})
    assert three.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "ready"})["changed"]


# -- the record


def test_the_record_is_made_read_and_deleted(lab):
    assert lab.ok("cluster_record_info", cluster="prod")["exists"] is False
    with lab.only_reads():
        assert lab.ok("cluster_record", check=True, **RECORD)["vmid"] == 4000
    made = lab.ok("cluster_record", **RECORD, values={"rke2_version": "v1.35.7+rke2r1"})
    assert made["created"] and made["values_changed"]
    assert made["changed"] and made["vmid"] == 4000 and made["record"]["created_by"] == "slipway@pve!ci"
    vm = lab.vm(4000)
    assert vm.conf["name"] == "prod-record" and vm.conf["template"] == 1
    with lab.only_reads():
        assert not lab.ok("cluster_record", **RECORD, values={"rke2_version": "v1.35.7+rke2r1"})["changed"]
    changed = lab.ok("cluster_record", cluster="prod", values={"rke2_version": None, "vrid": 10})
    assert changed["record"]["vrid"] == 10 and "rke2_version" not in changed["record"]
    info = lab.ok("cluster_record_info", cluster="prod")
    assert info["exists"] and info["record"] == changed["record"] and not info["locked"]
    with lab.only_reads():
        assert lab.ok("cluster_record", check=True, cluster="prod", state="absent")["changed"]
    assert lab.ok("cluster_record", cluster="prod", state="absent")["changed"]
    assert lab.vm(4000) is None
    assert not lab.ok("cluster_record", cluster="prod", state="absent")["changed"]


def test_the_record_is_made_on_a_node_that_is_online(lab):
    lab.sim.cluster.nodes["pve2"].online = False
    wanted = {**RECORD, "nodes": ["pve2", "pve3"]}
    assert lab.ok("cluster_record", check=True, **wanted)["node"] == "pve3"
    assert lab.ok("cluster_record", **wanted)["node"] == "pve3"
    lab.ok("cluster_record", cluster="prod", state="absent")
    words = "Unable to create the record of cluster prod: none of the PVE nodes pve2 is online"
    lab.fails("cluster_record", words, check=True, **{**RECORD, "nodes": ["pve2"]})


def test_the_lock_is_taken_renewed_and_given_back(lab):
    taken = lab.ok("cluster_record", **RECORD, lock="acquired", lock_job="site")
    assert taken["nonce"] and taken["record"]["lock"]["job"] == "site"
    with lab.watch() as seen:
        renewed = lab.ok("cluster_record", cluster="prod", lock="renewed", lock_nonce=taken["nonce"], lock_ttl=7200)
    assert renewed["record"]["lock"]["expires"] > taken["record"]["lock"]["expires"]
    assert renewed["changed"] and not renewed["values_changed"] and not renewed["created"]
    assert [entry["method"] for entry in seen] == ["GET", "GET", "PUT"] and "digest" in seen[-1]["params"]
    again = lab.ok("cluster_record", cluster="prod", lock="acquired", lock_nonce=taken["nonce"])
    assert again["nonce"] == taken["nonce"] and again["record"]["lock"]["since"] == taken["record"]["lock"]["since"]
    assert lab.ok("cluster_record", cluster="prod", lock="released", lock_nonce=taken["nonce"])["changed"]
    assert "lock" not in lab.ok("cluster_record_info", cluster="prod")["record"]
    assert not lab.ok("cluster_record", cluster="prod", lock="released", lock_nonce=taken["nonce"])["changed"]


def held(lab, **changes):
    """A lock of a run on another machine."""
    records = record.Records(
        client(lab), "prod", here=dataclasses.replace(record.find_controller(), host="awx7", **changes)
    )
    request = record.Request(
        "prod", nodes=["pve1"], pool="prod", vmid_start=4000, lock="acquired", job="upgrade", ttl=3600
    )
    return records.present(request)


def client(lab):
    return Client(Connection.from_options(lab.connection()))


def test_a_second_run_is_refused_and_told(lab):
    nonce = held(lab).nonce
    with lab.only_reads():
        words = ("held by awx7", "since 20", "for upgrade", f"slipway_break_lock={nonce}")
        result = lab.fails("cluster_record", *words, **RECORD, lock="acquired")
    assert result["error"]["kind"] == "lock_held" and result["error"]["lock"]["controller"]["host"] == "awx7"
    lab.fails("cluster_record", "held by awx7", cluster="prod", state="absent")
    lab.fails("cluster_record", "this run has lost it", cluster="prod", lock="renewed", lock_nonce="other")
    assert not lab.ok("cluster_record", cluster="prod", lock="released", lock_nonce="other")["changed"]
    assert lab.ok("cluster_record_info", cluster="prod")["locked"]
    # Values may be read and written by the holder's own tasks without naming the nonce.
    assert lab.ok("cluster_record", cluster="prod", values={"x": 1})["record"]["lock"]["nonce"] == nonce


def test_a_job_of_awx_is_named(lab, monkeypatch):
    """AWX tells a job these two; a JOB_ID alone may be anybody's."""
    monkeypatch.setenv("JOB_ID", "4711")
    assert "AWX" not in lab.ok("cluster_record", **RECORD, lock="acquired")["record"]["lock"]["holder"]
    monkeypatch.setenv("AWX_HOST", "https://awx.example.com")
    taken = lab.ok("cluster_record", **{**RECORD, "cluster": "other"}, lock="acquired")
    assert taken["record"]["lock"]["holder"].startswith("AWX job 4711 on ")


def test_check_mode_reads_the_lock_only(lab):
    held(lab)
    with lab.only_reads():
        lab.fails("cluster_record", "held by awx7", check=True, **RECORD, lock="acquired")


def test_taking_over_by_nonce(lab):
    nonce = held(lab).nonce
    lab.fails("cluster_record", "held by awx7", **RECORD, lock="acquired", break_lock="wrong")
    taken = lab.ok("cluster_record", **RECORD, lock="acquired", break_lock=nonce)
    assert taken["nonce"] != nonce and taken["record"]["lock"]["controller"]["host"] != "awx7"


def test_a_lock_of_a_dead_local_run_is_stale_at_once(lab):
    here = record.find_controller()
    dead = dataclasses.replace(here, start=here.start + 1)
    records = record.Records(client(lab), "prod", here=dead)
    records.present(record.Request("prod", nodes=["pve1"], pool="prod", vmid_start=4000, lock="acquired"))
    assert lab.ok("cluster_record", **RECORD, lock="acquired")["changed"]
    # The living one is respected.
    result = lab.fails("cluster_record", "held by", **RECORD, lock="acquired")
    assert result["error"]["lock"]["controller"]["pid"] == here.pid


def test_an_expired_lock_is_stale(lab):
    records = record.Records(client(lab), "prod", here=dataclasses.replace(record.find_controller(), host="awx7"))
    records.present(record.Request("prod", nodes=["pve1"], pool="prod", vmid_start=4000, lock="acquired", ttl=-1))
    assert lab.ok("cluster_record", **RECORD, lock="acquired")["changed"]


@pytest.fixture
def ahead(monkeypatch):
    """The main thread's clock is an hour ahead of everybody else's."""
    right = record.now

    def now():
        return right() + datetime.timedelta(hours=threading.current_thread() is threading.main_thread())

    monkeypatch.setattr(record, "now", now)
    monkeypatch.setattr(common_record, "now", now)


def elsewhere(lab, action):
    """What another controller does, with a clock of its own."""
    return race(1, lambda _index: action(record.Records(client(lab), "prod", here=AWX7)))[0]


def test_a_live_lock_is_respected_whatever_the_clocks_say(lab, ahead):
    request = record.Request(
        "prod", nodes=["pve1"], pool="prod", vmid_start=4000, lock="acquired", job="upgrade", ttl=4
    )
    nonce = elsewhere(lab, lambda records: records.present(request)).nonce
    ended = threading.Event()

    def keep(records):
        while not ended.wait(0.2):
            records.present(dataclasses.replace(request, lock="renewed", nonce=nonce))

    keeper = threading.Thread(target=elsewhere, args=(lab, keep))
    keeper.start()
    try:
        lab.fails("cluster_record", "held by awx7", "clocks", f"break_lock={nonce}", **RECORD, lock="acquired")
    finally:
        ended.set()
        keeper.join()


def test_a_dead_lock_is_watched_before_it_is_taken(lab, ahead, tmp_path, monkeypatch):
    monkeypatch.setenv("SLIPWAY_PROGRESS", str(tmp_path / "progress"))
    request = record.Request("prod", nodes=["pve1"], pool="prod", vmid_start=4000, lock="acquired", ttl=1)
    elsewhere(lab, lambda records: records.present(request))
    with lab.only_reads():
        assert lab.ok("cluster_record", check=True, **RECORD, lock="acquired")["changed"]
    assert not (tmp_path / "progress").exists(), "check mode takes nothing"
    assert lab.ok("cluster_record", **RECORD, lock="acquired")["record"]["lock"]["holder"] != "awx7"
    assert "awx7" in (tmp_path / "progress").read_text()


def race(count, action):
    results = [None] * count
    barrier = threading.Barrier(count)

    def runner(index):
        barrier.wait()
        try:
            results[index] = action(index)
        except Exception as exc:  # judged by the caller
            results[index] = exc

    threads = [threading.Thread(target=runner, args=(index,)) for index in range(count)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return results


@pytest.mark.parametrize("prepared", [True, False])
def test_of_many_at_once_one_gets_the_lock(lab, prepared):
    if prepared:
        lab.ok("cluster_record", **RECORD)

    def take(index):
        here = dataclasses.replace(record.find_controller(), host=f"control{index}")
        request = record.Request("prod", nodes=["pve1"], pool="prod", vmid_start=4000, lock="acquired", job=str(index))
        return record.Records(client(lab), "prod", here=here).present(request)

    results = race(6, take)
    winners = [result for result in results if isinstance(result, record.Result)]
    assert len(winners) == 1, results
    assert all(isinstance(result, record.LockHeld) for result in results if result not in winners), results
    info = lab.ok("cluster_record_info", cluster="prod")
    assert info["record"]["lock"]["nonce"] == winners[0].nonce and len(lab.sim.cluster.vms) == 1


def test_of_many_writers_no_value_is_lost(lab):
    lab.ok("cluster_record", **RECORD)

    def write(index):
        return record.Records(client(lab), "prod").present(record.Request("prod", values={f"key{index}": index}))

    results = race(5, write)
    assert all(isinstance(result, record.Result) for result in results), results
    found = lab.ok("cluster_record_info", cluster="prod")["record"]
    assert [found[f"key{index}"] for index in range(5)] == list(range(5))


def test_a_record_that_somebody_edited(lab):
    lab.ok("cluster_record", **RECORD)
    vm = lab.vm(4000)
    vm.conf["description"] = "my notes"
    vm.touch()
    lab.fails("cluster_record", "no cluster record", "VM prod-record (4000)", **RECORD, lock="acquired")


def test_a_record_on_a_node_that_is_down_can_be_moved(lab):
    lab.ok("cluster_record", **{**RECORD, "nodes": ["pve2"]})
    lab.sim.cluster.nodes["pve2"].online = False
    move = "mv /etc/pve/nodes/pve2/qemu-server/4000.conf /etc/pve/nodes/pve1/qemu-server/"
    for name, options in (("cluster_record", {**RECORD, "lock": "acquired"}), ("cluster_record_info", {})):
        result = lab.fails(name, "PVE node pve2 is offline", move, **{"cluster": "prod", **options})
        assert result["error"]["kind"] == "node_unreachable"
    lab.vm(4000).node = "pve1"
    assert lab.ok("cluster_record", **RECORD, lock="acquired")["nonce"]


def test_a_lost_answer_to_the_creation(lab):
    lab.sim.faults({"method": "POST", "path_regex": "/qemu$", "status": 596, "times": 1, "after": True})
    taken = lab.ok("cluster_record", **RECORD, lock="acquired", lock_job="site")
    assert taken["record"]["lock"]["nonce"] == taken["nonce"] and len(lab.sim.cluster.vms) == 1


def test_renewing_nothing(lab):
    lab.fails("cluster_record", "has no record", cluster="prod", lock="renewed", lock_nonce="x")
    assert not lab.ok("cluster_record", cluster="prod", lock="released", lock_nonce="x")["changed"]
    assert lab.sim.cluster.vms == {}


def test_killed_before_the_record_had_its_tags(lab):
    lab.sim.faults({"method": "PUT", "path_regex": "/config$", "status": 500, "message": "killed", "times": 1})
    lab.fails("cluster_record", "killed", **RECORD, values={"a": 1})
    assert "tags" not in lab.vm(4000).conf
    assert lab.ok("cluster_record_info", cluster="prod")["record"]["a"] == 1
    assert lab.ok("cluster_record", **RECORD, values={"b": 2})["record"]["a"] == 1
    assert tags_of(lab, 4000) == ["cluster.prod", "role.record", "slipway", "vmid.4000"]
    with lab.only_reads():
        assert not lab.ok("cluster_record", **RECORD, values={"b": 2})["changed"]
    lab.ok("cluster_record", cluster="prod", state="absent")
    assert not lab.sim.cluster.vms


def test_a_backup_of_the_record_is_waited_for(lab):
    lab.ok("cluster_record", **RECORD)
    lab.vm(4000).conf["lock"] = "backup"
    lab.vm(4000).touch()

    def end_backup():
        del lab.vm(4000).conf["lock"]
        lab.vm(4000).touch()

    backup = threading.Timer(0.5, end_backup)
    backup.start()
    assert lab.ok("cluster_record", **RECORD, values={"a": 1})["changed"]
    backup.join()
