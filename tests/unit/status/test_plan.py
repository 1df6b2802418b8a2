# SPDX-License-Identifier: GPL-3.0-or-later
"""A plan says what site would do, and refuses more than was allowed."""

from __future__ import annotations

import json
from pathlib import Path

import jsonschema
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.document import cluster_status
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.plan import cluster_plan, plan_lines

from tests.unit.status.example import looks
from tests.unit.status.test_document import hardware, new_server

SCHEMA = json.loads((Path(__file__).parents[3] / "docs/plan.schema.json").read_text())


def plan(found: dict, **limits: int) -> dict:
    planned = cluster_plan(cluster_status(found), **limits)
    jsonschema.validate(planned, SCHEMA)
    return planned


def test_nothing_to_do():
    assert plan_lines(plan(looks())) == "plan for prod: site would change nothing"


def test_machine_by_machine():
    found = looks(command="ansible-playbook -i inventory.yml slipway.cluster")
    new_server(found)
    planned = plan(found)
    assert {name: count for name, count in planned["counts"].items() if count} == {
        "create": 1, "configure": 2, "join": 1,
    }  # fmt: skip
    text = plan_lines(planned).splitlines()
    assert text[0] == "plan for prod: 1 to create, 2 to configure, 1 to join"
    assert "  prod-lb1      configure  haproxy learns prod-server4" in text
    assert text[-1] == "next: ansible-playbook -i inventory.yml slipway.cluster.site"


def test_a_vm_that_has_moved():
    """Proxmox VE's HA moves VMs, and a zone label that stays behind keeps pods from their volumes."""
    zone = "topology.kubernetes.io/zone"
    found = looks()
    moved, by_hand = found["members"]["nodes"][:2]
    moved["labels"][zone] = moved["default_labels"][zone] = "pve9"
    by_hand["labels"][zone] = "rack7"
    assert plan_lines(plan(found)).splitlines()[2:-2] == [f"  prod-server1  label      {zone}=pve1"]


def test_a_new_end_point():
    found = looks(expected={"prod-server1": "new"})
    found["seen"]["prod-server1"]["rke2"]["config"] = {"exists": True, "sha256": "old"}
    assert "prod-server1: config.yaml differs" in plan_lines(plan(found))
    found["seen"]["prod-server1"]["lacking_names"] = ["192.0.2.10"]
    assert plan_lines(plan(found)).splitlines()[:-2] == [
        "plan for prod: 1 to configure", "",
        "  prod-server1  configure  RKE2 restarts for a certificate that is for 192.0.2.10",
    ]  # fmt: skip


def test_deletes_are_limited():
    found = looks(purge=["prod-agent2"])
    planned = plan(found)
    # Nothing else is done to a machine that goes.
    assert planned["machines"] == [
        {"name": "prod-agent2", "steps": [{"verb": "delete", "text": "no longer declared (slipway_purge)"}]}
    ]
    assert planned["refusals"] == ["prod-agent2 would be deleted, and slipway_purge allows 0"]
    assert "next:" not in plan_lines(planned)
    assert plan(found, max_deletes=1)["refusals"] == []


def test_cold_starts_are_limited_on_request():
    found = looks()
    hardware(found)
    assert (plan(found)["reboots"], plan(found)["refusals"]) == (["prod-agent2"], [])
    assert plan(found)["next"][-1].endswith(".reboot -e slipway_only_needed=true")
    assert "slipway_max_reboots allows 0" in plan(found, max_reboots=0)["refusals"][0]
    assert plan(found, max_reboots=1)["refusals"] == []


def test_a_plan_with_work_shows_the_reboot_window_of_kured():
    kured = looks()["spec"]["kured"]
    planned = {**plan(looks()), "machines": [{"name": "prod-agent1", "steps": []}]}
    assert "kured drains and reboots nodes that need it from 01:00 to 05:00 UTC" in plan_lines(planned, kured)
