# SPDX-License-Identifier: GPL-3.0-or-later
"""status and plan on the demo's cluster, which stays as it is: whole, then with faults that are taken back."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator
from pathlib import Path

import jsonschema
import pytest

from tests.lab.cluster import TOP, Lab, LabError, Run

pytestmark = pytest.mark.lab
RECORD = 4000
BALANCERS, VIP = ["prod-lb1", "prod-lb2"], "192.0.2.10"


@pytest.fixture(scope="module")
def lab() -> Lab:
    return Lab()


def look(lab: Lab, verb: str, *arguments: str) -> tuple[Run, dict]:
    """Run status or plan, which write nothing anywhere; its output and its document."""
    report = lab.work / f"{verb}.json"
    mark = lab.last_request()
    run = lab.play(f"playbooks/{verb}.yml", "-e", f"slipway_report_file={report}", *arguments)
    print(f"{verb} {' '.join(arguments)}: {run.seconds:.0f} s, {run.code}")
    assert run.changed == 0, run.stats["changed"]
    assert lab.writes(mark, RECORD) == ([], 0)
    document = json.loads(report.read_text())
    jsonschema.validate(document, json.loads((TOP / f"docs/{verb}.schema.json").read_text()))
    return run, document


def test_a_whole_cluster(lab):
    run, status = look(lab, "status", "-e", f"slipway_status_page={lab.work / 'status.html'}")
    assert run.code == 0, run.output[-4000:]
    assert (status["health"], status["problems"], status["site"], status["others"]) == ("healthy", [], [], [])
    assert len(status["machines"]) == 7 and all(row["reached"] for row in status["machines"])
    assert (status["etcd"]["voters"], status["etcd"]["can_lose"]) == (3, 1)
    assert status["endpoint"]["holders"] == lab.vip_holders(BALANCERS, VIP)
    assert all(status["certificates"][what] for what in ("api", "kubeconfig", "first"))
    assert "prod-agent2" in (lab.work / "status.html").read_text()


@pytest.mark.long
def test_the_plan_of_one_more_agent(lab):
    wish = json.dumps({"slipway_hosts": {"prod-agent3": {}}})
    run, plan = look(lab, "plan", "-e", wish)
    assert run.code == 0, run.output[-4000:]
    assert [(each["name"], [step["verb"] for step in each["steps"]]) for each in plan["machines"]] == [
        ("prod-agent3", ["create", "join"])
    ]


@contextlib.contextmanager
def trouble(lab: Lab, verb: str, undo: str, *names: str) -> Iterator[None]:
    """A fault on some machines, taken back afterwards."""
    try:
        for name in names:
            lab.call(verb, name, quiet=True)
        yield
    finally:
        for name in names:
            lab.call(undo, name, quiet=True)


def settle(lab: Lab) -> None:
    """Until the cluster is as it was."""
    deadline = time.monotonic() + 90
    while time.monotonic() < deadline:
        with contextlib.suppress(LabError):
            if all(node["ready"] for node in lab.nodes()) and len(lab.vip_holders(BALANCERS, VIP)) == 1:
                return
        time.sleep(1)
    raise AssertionError("the cluster did not recover")


@pytest.mark.long
def test_machines_that_do_not_answer(lab):
    """A frozen load balancer, an agent without network, one to be rebooted: told, and none is waited for long."""
    holder = lab.vip_holders(BALANCERS, VIP)[0]
    other = next(name for name in BALANCERS if name != holder)
    lab.on(holder, "sudo touch /var/run/reboot-required")
    try:
        with trouble(lab, "freeze", "thaw", other), trouble(lab, "cut", "plug", "prod-agent2"):
            run, status = look(lab, "status")
    finally:
        lab.on(holder, "sudo rm /var/run/reboot-required")
        settle(lab)
    assert run.code == 0, run.output[-4000:]
    assert run.seconds < 180
    assert status["health"] == "trouble"
    assert {each["about"] for each in status["problems"]} == {other, "prod-agent2", holder}
    assert [each["machine"] for each in status["reboots"]["wanted"]] == [holder]
    assert status["endpoint"]["holders"] == [holder]


@pytest.mark.long
def test_no_server_and_no_proxmox(lab):
    """Everything that could tell is silent; the inventory file of provision still says whom to ask."""
    servers = ["prod-server1", "prod-server2", "prod-server3"]
    machines: Path = lab.work / "machines.yml"
    assert lab.play("playbooks/provision.yml", "-e", f"slipway_inventory_file={machines}").code == 0
    nobody = json.dumps({"slipway_proxmox_api": {"api_host": "192.0.2.250"}, "slipway_inventory_file": str(machines)})
    try:
        with trouble(lab, "freeze", "thaw", *servers):
            run, status = look(lab, "status", "-e", nobody, "-e", "slipway_fail_on_trouble=true")
    finally:
        settle(lab)
    assert run.code == 2
    assert run.seconds < 180
    assert status["proxmox"] == {**status["proxmox"], "asked": False, "from_file": True}
    about = {each["about"] for each in status["problems"] if each["grade"] == "trouble"}
    assert {"Proxmox VE", "Kubernetes", "end point", *servers} <= about
    assert {row["name"] for row in status["machines"] if row["reached"]} == {"prod-agent1", "prod-agent2", *BALANCERS}
