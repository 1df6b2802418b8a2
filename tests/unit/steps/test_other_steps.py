# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps of repair, the VIP handover, vip_drill, bake and mirror that the lab does not reach."""

from __future__ import annotations

import json

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.hosts import ON_SERVERS
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.baking import BAKED
from ansible_collections.slipway.cluster.plugins.plugin_utils import bake, mirror, verbs
from ansible_collections.slipway.cluster.plugins.plugin_utils.run import Refusal

from tests.unit.spec_check.example import changed
from tests.unit.steps.fake_run import FakeRun

SERVERS = ["prod-server1", "prod-server2", "prod-server3"]
BALANCERS = ["prod-lb1", "prod-lb2"]
VERSION = "v1.35.7+rke2r1"


def test_a_finished_replacement_still_reports_the_hosts_that_were_not_repaired():
    created, failed = {"name": "prod-agent3", "action": "created"}, {"name": "prod-agent2", "action": "failed"}
    record = {"replacing": {"prod-agent1": {"name": "prod-agent3"}}, "rke2_version": VERSION}
    run = FakeRun(changed(), verb="repair", record=record, outcomes=[created], unrepaired=[failed])
    verbs.end_replacement(run)
    assert run.record.values == {"rke2_version": VERSION}
    assert run.state["outcomes"] == [created, failed]


@pytest.mark.parametrize(("retired", "record"), [(SERVERS, {}), (SERVERS[:2], {ON_SERVERS: True})])
def test_the_vip_handover_is_complete_only_when_every_server_has_released_the_vip(retired, record):
    registered = {name: {"slipway__has_left": "retired"} for name in retired}
    run = FakeRun(changed(), registered=registered, record={ON_SERVERS: True}, connected=[*retired, "prod-lb1"])
    verbs.plan_retirement(run)
    assert run.record.values == record
    assert run.state["told"] == {"prod-lb1": {"groups": ["slipway_old_holders"], "variables": {}}}


def drill(candidates: list[str], healthy: list[str], owners: list[str], **state) -> FakeRun:
    registered = {
        name: {"loadbalancer_able": name in healthy, "loadbalancer_holds": name in owners} for name in candidates
    }
    variables = {**changed(), "slipway__measured": {"outage_ms": 120}}
    return FakeRun(variables, verb="vip_drill", registered=registered, chosen=candidates, **state)


@pytest.mark.parametrize(
    ("candidates", "healthy", "owners", "reason"),
    [
        (BALANCERS, ["prod-lb1"], ["prod-lb1"], "prod-lb2 .*haproxy"),
        (SERVERS, SERVERS[:2], ["prod-server1"], "prod-server3 .*API"),
        (BALANCERS, BALANCERS, BALANCERS, "prod-lb1 and prod-lb2.*exactly one"),
        (BALANCERS, BALANCERS, [], "exactly one"),
    ],
)
def test_the_vip_is_not_moved_unless_all_candidates_are_healthy(candidates, healthy, owners, reason):
    with pytest.raises(Refusal, match=reason):
        verbs.check_balancers(drill(candidates, healthy, owners))


def test_a_vip_move_is_recorded_with_its_outage():
    run = drill(BALANCERS, BALANCERS, ["prod-lb1"])
    verbs.check_balancers(run)
    run = drill(BALANCERS, BALANCERS, ["prod-lb2"], holder=run.state["holder"])
    verbs.note_move(run)
    (move,) = run.state["moves"]
    assert (move["from"], move["to"], move["outage_ms"]) == ("prod-lb1", "prod-lb2", 120)


def test_a_vip_that_is_lost_in_a_move_fails_the_drill():
    with pytest.raises(Refusal, match="journalctl"):
        verbs.note_move(drill(BALANCERS, BALANCERS, [], holder="prod-lb1"))


def test_machines_are_not_cleaned_while_a_host_is_still_a_member():
    told = {name: {"groups": ["slipway_leaving"]} for name in ("prod-agent1", "prod-agent2")}
    run = FakeRun(changed(), told=told, inventory={}, registered={"prod-agent1": {"slipway__has_left": True}})
    with pytest.raises(Refusal, match=r"^prod-agent2 "):
        verbs.plan_cleaning(run)


# --- bake

CLONED = {"name": "prod-baked-node-1", "role": "spare", "bakes": "node", "boot": "image", "node": "pve1"}
NETBOOTED = {**CLONED, "name": "prod-baked-node-2", "boot": "pxe"}
VMIDS = {"prod-baked-node-1": 4101, "prod-baked-node-2": 4102}


def proxmox_vms(cluster: str, vms: list[dict]) -> dict:
    remaining = [vm["name"] for vm in vms if vm["state"] != "absent"]
    return {"changed": True, "vms": [{"name": n, "vmid": VMIDS[n], "macs": ["02:00:00:00:00:01"]} for n in remaining]}


def baking(**state) -> FakeRun:
    template = {"role": "image", "template": True, "node_online": True}
    old = [{**template, "name": "replaced", "vmid": 4090}, {**template, "name": "current", "vmid": 4091}]
    image = {"version": VERSION, "recipe": "new", "templates": {"pve2": 4091}, "profile": True}
    state.update(hosts=[CLONED, NETBOOTED], existing=[], found={"vms": old})
    state.update(baking={BAKED: {"node": image}, "kept": [4091]}, record={BAKED: {"node": {"recipe": "old"}}})
    return FakeRun(
        changed(images={"node": {"bake": "debian13"}}), verb="bake", modules={"proxmox_vms": proxmox_vms}, **state
    )


def test_builders_become_a_template_and_a_boot_profile():
    run = baking()
    bake.keep_disks(run)
    assert [(vm["state"], vm["template"]) for vm in run.calls[0][1]["vms"]] == [("stopped", True), ("stopped", False)]
    assert [(host["vmid"], host["capture"]) for host in run.state["to_install"]] == [(4102, "prod.node")]
    bake.end_baking(run)
    assert run.record.values[BAKED]["node"]["templates"] == {"pve1": 4101, "pve2": 4091}
    assert run.calls[1][1]["vms"] == [{"name": name, "state": "absent"} for name in ("replaced", NETBOOTED["name"])]


def test_check_mode_stops_no_builder_and_keeps_the_record():
    run = baking(check=True)
    bake.keep_disks(run)
    assert (run.calls, run.state["to_install"]) == ([], [])
    bake.end_baking(run)
    assert (run.record.values, run.state["notes"]) == ({BAKED: {"node": {"recipe": "old"}}}, [])


@pytest.mark.parametrize("step", [bake.keep_disks, bake.end_baking])
def test_a_failed_builder_leaves_the_old_images_in_use(step):
    run = baking(outcomes=[{"name": CLONED["name"], "action": "failed", "error": {"msg": "storage is full"}}])
    with pytest.raises(Refusal, match="storage is full"):
        step(run)
    assert (run.calls, run.record.values) == ([], {BAKED: {"node": {"recipe": "old"}}})


# --- mirror


def test_the_mirror_includes_the_images_of_the_boot_server():
    image = {"url": "https://example.com/os.raw.xz", "checksum": f"sha256:{'0' * 64}"}
    variables = {
        "downloads": "https://example.com",
        "pxe_server_profiles": {"os": {**image, "url": "{{ downloads }}/os.raw.xz"}},
    }
    boot = {"groups": {"control_server": ["boot"]}, "registered": {"boot": variables}}
    run = FakeRun(changed(), verb="mirror", version=VERSION, **boot)
    mirror.plan_mirror(run)
    assert image in run.state["mirror"]["files"]


def test_the_mirror_report_lists_each_mirror_host(tmp_path):
    result = {"artifact_mirror_result": {"size": 2**30, "fetched": ["a", "b"]}}
    hosts = {"groups": {"mirror": ["m1", "m2"]}, "registered": {"m1": result, "m2": result}}
    variables = changed(report_file=str(tmp_path / "report.json"))
    run = FakeRun(variables, verb="mirror", version=VERSION, mirror={"folder": "/srv/mirror"}, **hosts)
    mirror.report_mirror(run)
    assert "/srv/mirror on m2" in run.state["text"]
    assert list(json.loads((tmp_path / "report.json").read_text())["mirrors"]) == ["m1", "m2"]


@pytest.mark.parametrize("result", [{"failed": True, "msg": "No space left on device"}, {"unreachable": True}])
def test_a_mirror_host_that_failed_is_named(result):
    registered = {
        "m1": {"artifact_mirror_result": {"size": 1, "fetched": []}},
        "m2": {"artifact_mirror_result": result},
    }
    hosts = {"groups": {"mirror": ["m1", "m2"]}, "registered": registered}
    run = FakeRun(changed(), verb="mirror", version=VERSION, mirror={"folder": "/srv/mirror"}, **hosts)
    with pytest.raises(Refusal, match="on m2"):
        mirror.report_mirror(run)
