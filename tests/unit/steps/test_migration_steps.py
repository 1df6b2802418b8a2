# SPDX-License-Identifier: GPL-3.0-or-later
"""The first and last step of migrate_ingress."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.migration import BEFORE, STAGE
from ansible_collections.slipway.cluster.plugins.plugin_utils.plan import end_migration, plan_migration
from ansible_collections.slipway.cluster.plugins.plugin_utils.run import Refusal

from tests.unit.spec_check.example import changed
from tests.unit.steps.fake_run import FakeRun

VERSION = "v1.35.7+rke2r1"
SERVERS = ["prod-server1", "prod-server2", "prod-server3"]
URL = "https://shop.example.com/"
NGINX = {"ports": {"http": 80, "https": 443}, "lacking": "", "version": "1.14", "answers": {URL: 200}}
TRAEFIK = {"ports": {"http": 8000, "https": 8443}, "lacking": "", "version": "3.7", "answers": {URL: 200}}
UNFINISHED = {STAGE: "beside", BEFORE: {"stage": ""}}


def server_facts(controllers: dict, config_differs: bool, differences: list[str]) -> dict:
    """Return the variables that the phase look_at_nodes registers on a server."""
    node = {"version": VERSION, "ready": True, "maintenance": "", "etcd": True, "unschedulable": False}
    node.update(voter=True, etcd_error="", roles=["control-plane", "etcd"])
    host = {
        "distribution": "rke2",
        "version": VERSION,
        "complete": True,
        "cgroup": 2,
        "services": {"rke2-server": {"active": "active", "since": 20}},
        "config": {"sha256": "current", "in_unit": False, "lasting": {}, "mtime": 10},
    }
    ingresses = [{"name": "shop/web", "annotations": [], "urls": [URL]}]
    return {
        "slipway__members": {"available": True, "nodes": [{**node, "name": name} for name in SERVERS]},
        "slipway__install": {"host": host},
        "rke2_server_expected_sha256": "other" if config_differs else "current",
        "ingress_view": {"controllers": controllers, "ingresses": ingresses, "differences": differences},
    }


def migration(stage: str | None, *, traefik: bool = False, differences: tuple = (), **state) -> FakeRun:
    controllers = {"ingress-nginx": NGINX, **({"traefik": TRAEFIK} if traefik else {})}
    facts = server_facts(controllers, bool(stage) and not traefik, list(differences))
    state.setdefault("registered", dict.fromkeys(SERVERS, facts))
    return FakeRun(changed(ingress_migration=stage), verb="migrate_ingress", **state)


def test_the_first_stage_restarts_every_server_and_is_recorded_first():
    run = migration("beside")
    plan_migration(run)
    assert [step["name"] for step in run.state["steps"]] == SERVERS
    assert run.record.values == UNFINISHED
    first = run.state["told"]["prod-server1"]
    assert set(first["groups"]) == {"slipway_steps", "slipway_reboot_lock", "slipway_snapshot", "slipway_migrating"}
    assert first["variables"]["slipway_expected"] == {
        "ports": {"ingress-nginx": NGINX["ports"], "traefik": TRAEFIK["ports"]},
        "answers": {URL: 200},
    }


def test_switching_ports_involves_every_server_without_a_restart():
    run = migration("switched", traefik=True, record={STAGE: "beside"})
    plan_migration(run)
    assert run.state["steps"] == []
    assert [name for name, host in run.state["told"].items() if "slipway_migrating" in host["groups"]] == SERVERS


def test_check_mode_shows_the_restarts_and_changes_nothing():
    run = migration("beside", check=True)
    plan_migration(run)
    assert "prod-server3" in run.state["announcement"]
    assert (run.record.values, run.state["told"]) == ({}, {})


def test_a_stage_is_refused_when_a_server_is_left_out():
    run = migration("beside", targets=SERVERS[:2])
    with pytest.raises(Refusal, match="prod-server3"):
        plan_migration(run)
    assert run.record.values == {}


def test_a_stage_is_refused_when_no_server_responds():
    with pytest.raises(Refusal, match="No server"):
        plan_migration(migration("beside", registered={}))


def test_without_a_stage_no_server_is_restarted():
    run = migration(None)
    plan_migration(run)
    assert (run.state["steps"], run.record.values) == ([], {})


def test_a_finished_stage_names_the_next_one():
    run = migration("beside", traefik=True, record=UNFINISHED)
    end_migration(run)
    assert run.record.values == {STAGE: "beside"}
    assert run.state["next_stage"] == "switched"
    assert "traefik at 8000 and 8443" in run.state["notes"][0]


def test_changed_responses_fail_the_run_and_name_the_previous_stage():
    record = {STAGE: "switched", BEFORE: {"stage": "beside"}}
    run = migration("switched", traefik=True, differences=(f"{URL}: 200 -> 404",), record=record)
    with pytest.raises(Refusal, match=r"200 -> 404.*slipway_ingress_migration to beside"):
        end_migration(run)
