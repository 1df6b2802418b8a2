# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that are not well, in the lab: restarted, rebooted, put into quarantine, replaced, or rather left alone.

`make test-e2e` runs one case, on the small cluster that earlier tests have left. Long tests build their own.
"""

from __future__ import annotations

import json
import os
import random
import shutil
import time

import pytest

from tests.e2e.flows.test_cluster_members import Verbs, kill
from tests.e2e.flows.test_flows import NAMES, RECORD, ended_well, state_of, wait_for
from tests.lab.cluster import OLD, TOP, Lab

pytestmark = pytest.mark.lab
SEED = int(os.environ.get("SLIPWAY_SEED", random.randrange(1 << 30)))
HOME_RECORD = 5000
# Nobody waits for long here.
AT_ONCE = {"after": "1s", "step_timeout": "60s"}


def lab_for(example: str, kubeconfig: str, release: str | None = None) -> Lab:
    found = Lab(example=example, release=release)
    found.work = TOP / "build" / "test" / "repair"
    found.work.mkdir(parents=True, exist_ok=True)
    found.kubeconfig = found.work / kubeconfig
    return found


def not_ready(lab: Lab, *names: str) -> None:
    wait_for(lambda: [n["name"] for n in lab.nodes() if not n["ready"]] == [*names], 90, f"{names} are NotReady")


@pytest.fixture(scope="module")
def home() -> Verbs:
    """One server and one agent, as test_flows leaves them, else made anew."""
    lab = lab_for("examples/small", "home.kubeconfig", OLD)
    left = TOP / "build/test/flows/home.kubeconfig"
    if [machine["name"] for machine in lab.machines()] == ["home-agent1", "home-server1"] and left.exists():
        shutil.copy(left, lab.kubeconfig)
    else:
        lab.call("reset", quiet=True)
        ended_well(Verbs(lab).run("site"))
    return Verbs(lab)


@pytest.mark.small
def test_an_agent_that_has_stopped_is_restarted(home):
    home.lab.on("home-agent1", "sudo systemctl stop rke2-agent")
    not_ready(home.lab, "home-agent1")
    run = ended_well(home.run("repair", repair=AT_ONCE))
    assert "-> restart, else reboot, else quarantine" in " ".join(run.output.split())
    assert "[localhost]: UNREACHABLE" not in run.output  # the controller is nobody to work on
    not_ready(home.lab)
    again = ended_well(home.run("repair", repair=AT_ONCE))
    assert again.changed == 0, again.stats["changed"]


# --- long -----------------------------------------------------------------------------------------------------------


def ruin(lab: Lab, name: str) -> None:
    """What is left of its disk neither runs nor boots."""
    lab.on(name, "sudo sh -c 'systemctl stop rke2-agent; rm -rf /usr/local /usr/lib/systemd /etc/ssh; sync'")
    not_ready(lab, name)


@pytest.mark.long
@pytest.mark.small
def test_a_ruined_machine_goes_into_quarantine_and_is_replaced_when_allowed(home):
    lab, whole = home.lab, state_of(home.lab)
    ruin(lab, "home-agent1")
    failed = home.run("repair", repair=AT_ONCE)
    assert failed.code != 0
    assert "It is in quarantine now" in failed.output
    assert state_of(lab)["states"]["home-agent1"] == "quarantined"
    assert "did not help" in ended_well(home.run("status")).output

    mark = lab.last_request()
    for verb in ("repair", "site"):
        ended_well(home.run(verb, repair=AT_ONCE))
        assert lab.writes(mark, HOME_RECORD)[0] == [], f"{verb} leaves it alone"

    ended_well(home.run("repair", repair=AT_ONCE, target_hosts="home-agent1", replace=True))
    assert state_of(lab) == whole
    assert "quarantine" not in ended_well(home.run("status")).output
    assert ended_well(home.run("repair", repair=AT_ONCE)).changed == 0


@pytest.mark.long
@pytest.mark.small
def test_a_replacement_by_a_spare_goes_on_after_a_kill(home):
    """Killed at a random moment after the decision; the next run needs no permission to end what was begun."""
    lab = home.lab
    ended_well(home.run("add_host", target_hosts="home-agent2"))
    ruin(lab, "home-agent1")
    log = lab.work / "killed.log"
    variables = json.dumps({"slipway_repair": AT_ONCE, "slipway_replace": True})
    process, _stats = lab.start("playbooks/repair.yml", "-e", variables, log=log)
    wait_for(
        lambda: "PLAY [Ask the servers whether they may leave]" in log.read_text() or process.poll() is not None,
        600,
        "it leaves",
    )
    print(f"replay with SLIPWAY_SEED={SEED}")
    time.sleep(random.Random(SEED).uniform(0, 40))
    kill(process, log)
    ended_well(home.run("repair", repair=AT_ONCE))
    found = state_of(lab)
    assert found["states"] == {"home-agent2": "joined", "home-server1": "joined"}
    assert [(node["name"], node["ready"]) for node in found["nodes"]] == [("home-agent2", True), ("home-server1", True)]


@pytest.fixture(scope="module")
def lab() -> Lab:
    return lab_for("examples/ha", "prod.kubeconfig")


@pytest.fixture(scope="module")
def verbs(lab) -> Verbs:
    return Verbs(lab)


@pytest.fixture(scope="module")
def whole(lab, verbs) -> dict:
    lab.call("reset", quiet=True)
    ended_well(verbs.run("site"))
    return state_of(lab)


@pytest.mark.long
def test_frozen_machines_are_switched_off_and_on(lab, verbs, whole):
    """A server and a load balancer that nobody can talk to any more."""
    frozen = ["prod-lb1", "prod-server2"]
    boots = {name: lab.on(name, "cat /proc/sys/kernel/random/boot_id") for name in NAMES}
    for name in frozen:
        lab.call("freeze", name)
    not_ready(lab, "prod-server2")
    mark = lab.last_request()
    look = ended_well(verbs.run("repair", "--check", repair=AT_ONCE))
    assert "prod-lb1: silent -> reboot, else quarantine" in look.output
    assert lab.writes(mark, RECORD) == ([], 0)
    ended_well(verbs.run("repair", repair=AT_ONCE))
    assert state_of(lab) == whole
    assert [name for name in NAMES if lab.on(name, "cat /proc/sys/kernel/random/boot_id") != boots[name]] == frozen
    assert len(lab.vip_holders(["prod-lb1", "prod-lb2"], "192.0.2.10")) == 1


@pytest.mark.long
def test_too_many_at_once_are_left_alone(lab, verbs, whole):
    sick = {"prod-agent1": "rke2-agent", "prod-agent2": "rke2-agent", "prod-lb2": "haproxy"}
    for name, unit in sick.items():
        lab.on(name, f"sudo systemctl stop {unit}")
    not_ready(lab, "prod-agent1", "prod-agent2")
    before, mark = lab.start_times(NAMES), lab.last_request()
    refused = verbs.run("repair", repair=AT_ONCE)
    assert refused.code != 0
    told = " ".join(refused.output.split())
    assert "3 of 7 machines are unwell (prod-lb2, prod-agent1, prod-agent2)" in told
    assert "allows 2 (40% of 7)" in told
    assert lab.writes(mark, RECORD)[0] == []
    assert lab.start_times(NAMES) == before
    ended_well(verbs.run("repair", repair={**AT_ONCE, "max_unhealthy": 3}))
    assert state_of(lab) == whole
