# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is deleted while it is only cut off doesn't go on running its pods: the play, with switches that are commands."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.host_variables import power_switch
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.deletion import deletion_plan

from tests.play import run_play
from tests.unit.spec_check.example import SPEC

PLAYS = yaml.safe_load((Path(__file__).resolve().parents[3] / "playbooks/phases/leave.yml").read_text())
FOLDER = Path(__file__).resolve().parents[3] / "playbooks/phases"
(PLAY,) = [each for each in PLAYS if each["name"] == "Switch off machines that are cut off"]
PLAY["tasks"][0]["ansible.builtin.include_tasks"] = str(FOLDER / "tasks/switch_off.yml")
GONE = {"ansible_host": "127.0.0.1", "ansible_port": 1}
HERE = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}


@pytest.fixture
def play(tmp_path):
    """Runs the play for one machine; (whether it is on afterwards, output)."""

    def run(machine: dict, power: dict, *arguments: str, **node: object) -> tuple[bool, str]:
        (tmp_path / "state").write_text("on\n")
        off = f"/bin/sh -c 'echo off > {tmp_path}/state'"
        switch = {"on_command": "false", "off_command": off, "status_command": f"cat {tmp_path}/state"}
        hosts = {"m1": {"power": {**power, **(switch if power.get("driver") == "command" else {})}}}
        host = {"name": "m1", "role": "agent", "metal": True, "exists": True, "state": "joined", "address": None}
        view = {"nodes": [{"name": "m1", "ready": False, "etcd": False, "etcd_error": "", **node}], "removal": {}}
        plan = deletion_plan([host], ["m1"], {"s1": view}, [], SPEC)
        (told,) = plan["leaving"]
        last = {"hosts": "m1", "gather_facts": False, "tasks": [{"ansible.builtin.debug": {"msg": "goes on"}}]}
        (tmp_path / "play.yml").write_text(json.dumps([PLAY, last]))
        cut_off = "slipway_cut_off" in told["groups"]
        variables = {
            "slipway_switch": power_switch(host, hosts),
            "slipway_cluster": "prod",
            **told["variables"],
            **machine,
        }
        groups = {
            "slipway_cut_off": {"hosts": {"m1": variables} if cut_off else {}},
            "other": {"hosts": {"m1": variables}},
        }
        (tmp_path / "inventory.json").write_text(json.dumps({"all": {"children": groups}}))
        done = run_play(tmp_path, "-i", "inventory.json", "play.yml", *arguments)
        text = done.stdout + done.stderr
        assert done.returncode == 0 and "goes on" in text, text
        return (tmp_path / "state").read_text() == "on\n", text

    return run


def test_a_silent_machine_is_switched_off(play):
    assert play(GONE, {"driver": "command"}, "--check")[0] is True
    assert play(GONE, {"driver": "command"})[0] is False
    assert play(GONE, {"driver": "command"}, etcd=True, etcd_error="no answer")[0] is False


def test_one_that_answers_or_is_ready_is_left_alone(play):
    assert play(HERE, {"driver": "command"})[0] is True
    assert play(GONE, {"driver": "command"}, ready=True)[0] is True


def test_a_vote_that_the_quorum_may_need_is_not_switched_off(play):
    assert play(GONE, {"driver": "command"}, etcd=True)[0] is True


@pytest.mark.parametrize("power", [{}, {"driver": "wol"}, {"driver": "manual"}], ids=str)
def test_where_nothing_can_switch_it_off_the_user_is_told(play, power):
    text = play(GONE, power)[1]
    assert "m1 is silent" in text and "Switch it off yourself" in text, text
