# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb as users run it, against the simulated Proxmox; nothing behind it runs, so nobody answers over SSH."""

from __future__ import annotations

import json
import re
from pathlib import Path

import jsonschema
import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.plugin_utils.status import fails_on_trouble

from tests.lab.pve.server import Simulator
from tests.play import run_play
from tests.unit.spec_check.example import SPEC

TOP = Path(__file__).resolve().parents[3]
SCHEMA = json.loads((TOP / "docs/status.schema.json").read_text())
SECRET = "5e1f0000-0000-4000-8000-00000000ab1e"


@pytest.fixture(scope="module")
def proxmox():
    with Simulator(scenario="lab", pve="9.2") as simulator:
        yield simulator


@pytest.fixture
def status(tmp_path, proxmox):
    """Runs status.yml; (exit code, output, the document)."""
    proxmox.reset()

    def play(*arguments, playbook="status.yml", **variables):
        api = {
            "api_host": proxmox.host, "api_port": proxmox.port, "api_user": "slipway@pve", "api_token_id": "ci",
            "api_token_secret": SECRET, "ca_path": proxmox.ca_path, **variables.pop("connection", {}),
        }  # fmt: skip
        report = tmp_path / "status.json"
        given = {**SPEC, "slipway_proxmox_api": api, "slipway_report_file": str(report), **variables}
        env = {"ANSIBLE_CONFIG": str(TOP / "ansible.cfg"), "ANSIBLE_SSH_TIMEOUT": "1", "PWD": str(tmp_path)}
        env["TMPDIR"] = str(tmp_path)
        command = ("-i", "localhost,", *arguments, TOP / "playbooks" / playbook)
        done = run_play(tmp_path, *command, timeout=150, env=env, **given)
        text = done.stdout + done.stderr
        assert report.exists(), text
        assert list(tmp_path.glob("slipway.*")) == [], "the run has left its folder behind"
        document = json.loads(report.read_text())
        jsonschema.validate(document, SCHEMA)
        return done.returncode, text, document

    return play


def changed(text: str) -> int:
    return sum(map(int, re.findall(r"changed=(\d+)", text)))


def test_nothing_there_yet(status, tmp_path):
    code, text, document = status("--check", slipway_status_page=str(tmp_path / "status.html"))
    assert (code, changed(text)) == (0, 0), text
    assert document["health"] == "healthy" and "prod: not built yet" in text
    assert [step["verb"] for step in document["site"] if step["machine"] == "prod-agent1"] == ["create", "join"]
    assert "create prod-server1: 4 cores, 8192 MiB, 64 GiB, on pve1 as VMID" in text
    assert document["next"] == ["ansible-playbook -i localhost, -e @vars.json slipway.cluster.site"]
    assert "prod-server1" in (tmp_path / "status.html").read_text()


@pytest.mark.parametrize(
    ("launch", "told", "fails"),
    [
        ("", None, False),
        ("manual", None, False),
        ("scheduled", None, True),
        ("scheduled", False, False),
        ("", True, True),
    ],
)
def test_who_is_told_by_a_failure(launch, told, fails):
    """AWX tells of jobs that fail; whoever starts one reads it."""
    assert fails_on_trouble(launch, told) is fails


def test_a_silent_boot_server_is_a_finding_and_no_end(status, tmp_path):
    hosts = {"boot1": {"ansible_host": "127.0.0.1", "ansible_port": 1}}
    (tmp_path / "inventory.yml").write_text(yaml.safe_dump({"control_server": {"hosts": hosts}}))
    code, text, document = status("-i", str(tmp_path / "inventory.yml"))
    assert (code, changed(text)) == (0, 0), text
    assert document["boot_server"]["problem"].startswith("boot1: ") and "refused" in document["boot_server"]["problem"]


def test_a_silent_proxmox_is_a_finding_and_no_end(status):
    code, text, document = status(connection={"api_port": 1}, awx_job_launch_type="scheduled")
    assert code == 2, text
    assert document["health"] == "trouble"
    assert [row["exists"] for row in document["machines"]] == [None] * 7
    assert document["site"] == []
    assert "!! 1. Proxmox VE: Unable to list the virtual machines" in text
    assert "Proxmox VE: Unable to list" in text.partition("fatal: ")[2]
