# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults in the middle of a verb: once they are over, the same verb again ends where an undisturbed run does.

Makes its own cluster with one server, and a spare for each fault that strikes while one joins. That the controller may
be killed at any moment is tested beside each verb.
"""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass

import pytest

from tests.e2e.flows.test_cluster_members import BALANCERS, VIP, Verbs, classes, kill
from tests.e2e.flows.test_cluster_status import settle
from tests.e2e.flows.test_flows import RECORD, ended_well, lock_holder, state_of, wait_for
from tests.e2e.flows.test_upgrade import apply, is_whole, pinned
from tests.lab.cluster import BIN, TOP, Lab, LabError, Run

pytestmark = [pytest.mark.lab, pytest.mark.long]
SERVER, MEMBER = "prod-server1", "prod-agent1"
DOWNLOADS = "/var/cache/slipway"
CLOCK = "/usr/lib/python3/dist-packages/an-hour-ahead.pth"


# --- a drain that lasts until it is told otherwise --------------------------------------------------------------------


def hold(lab: Lab, node: str) -> None:
    """Keep the node from being emptied."""
    apply(lab, *pinned("web", node))
    wait_for(lambda: lab.kubectl("get", "deployment", "web")["status"].get("readyReplicas"), 60, "its pod runs")


def let_go(lab: Lab) -> bool:
    """False while the API doesn't answer."""
    kubectl = [str(lab.kubectl_path()), "--kubeconfig", str(lab.kubeconfig), "--request-timeout=10s"]
    with suppress(LabError):
        lab.inside(*kubectl, "delete", "deployment,poddisruptionbudget", "web", "--ignore-not-found")
        return True
    return False


def is_closed(lab: Lab, node: str) -> bool:
    return lab.kubectl("get", "node", node)["spec"].get("unschedulable", False)


# --- what strikes whom ------------------------------------------------------------------------------------------------


def kill_api_server(lab: Lab, host: str) -> None:
    """A drain asks every five seconds, and who is killed may be back before. So its kubelet is away for a while."""
    wait_for(lambda: is_closed(lab, host), 60, f"{host} is being emptied")
    lab.on(SERVER, "sudo systemctl stop rke2-server && sudo pkill -KILL -x kube-apiserver")
    wait_for(lambda: "drain" not in lab.on(SERVER, "ps -C kubectl -o args= || true"), 60, "the drain has noticed")
    start_server(lab, host)
    wait_for(lambda: let_go(lab), 120, "the API is back")


def start_server(lab: Lab, _host: str) -> None:
    lab.on(SERVER, "sudo systemctl start --no-block rke2-server")


def kill_balancer(lab: Lab, _host: str) -> None:
    (holder,) = lab.vip_holders(BALANCERS, VIP)
    lab.call("kill", holder)


def power_on(lab: Lab, _host: str) -> None:
    for name in BALANCERS:
        arguments = f"cluster=prod name={name} state=started"
        lab.inside(str(BIN / "ansible"), "localhost", "-m", "slipway.cluster.proxmox_vm", "-a", arguments, timeout=180)


def cut(lab: Lab, host: str) -> None:
    wait_for(lambda: is_closed(lab, host), 60, f"{host} is being emptied")
    lab.call("cut", host)


def fill_disk(lab: Lab, host: str) -> None:
    """A full disk where the release is downloaded to; the machines' real one is the lab's host's."""
    lab.on(host, f"sudo mkdir -p {DOWNLOADS} && sudo mount -t tmpfs -o size=4k tmpfs {DOWNLOADS}")


def set_clock(lab: Lab, host: str) -> None:
    """The machines have the clock of the lab's host, so it is what their Python reads that is an hour ahead."""
    lab.on(host, f"sudo tee {CLOCK}", reads="import time; time.time = lambda real=time.time: real() + 3600\n")


@dataclass
class Fault:
    verb: str
    host: str
    # What the run shows when it strikes.
    moment: str
    strike: Callable[[Lab, str], object]
    heal: Callable[[Lab, str], object]
    # The run's last words; none when it gets over the fault by itself.
    says: str = ""
    drain_timeout: str = "3m"

    @property
    def wish(self) -> dict[str, object]:
        if self.verb == "join_host":
            return {"target_hosts": [self.host]}
        return {"limit": [self.host], "rolling": {"drain_timeout": self.drain_timeout}}


START = "Make a token for this join"
FAULTS = {
    "API server killed during a drain": Fault("reboot", MEMBER, "Empty the node", kill_api_server, start_server),
    "link cut during a drain": Fault(
        "reboot", MEMBER, "Empty the node", cut, lambda lab, host: lab.call("plug", host),
        rf"\[{MEMBER}\]: UNREACHABLE!", "45s",
    ),
    "load balancer killed during a join": Fault(
        "join_host", "prod-agent2", START, kill_balancer, power_on, r"\[prod-lb\d\]: UNREACHABLE!"
    ),
    "machine frozen during its join": Fault(
        "join_host", "prod-agent3", START, lambda lab, host: lab.call("freeze", host),
        lambda lab, host: lab.call("thaw", host),
        # The latter when it had opened the connection already.
        r"\[prod-agent3\]: (UNREACHABLE!|FAILED! .*waiting for privilege escalation)",
    ),
    "disk full during a join": Fault(
        "join_host", "prod-agent4", "PLAY [Prepare the hosts]", fill_disk,
        lambda lab, host: lab.on(host, f"sudo umount {DOWNLOADS}"),
        r"\[prod-agent4\]: FAILED! .*Unable to download .*No space left on device",
    ),
    "clock wrong by an hour": Fault(
        "join_host", "prod-agent5", "PLAY [Take the spares]", set_clock,
        lambda lab, host: lab.on(host, f"sudo rm {CLOCK}"), r"prod-agent5: its clock is 3\d\d\d s ahead",
    ),
}  # fmt: skip


# --- the cluster ------------------------------------------------------------------------------------------------------


class Flow(Verbs):
    """The verbs for a cluster with one server and one agent."""

    def run(self, verb: str, *arguments: str, **variables: object) -> Run:
        return super().run(verb, *arguments, classes=classes(1), **variables)

    def struck(self, fault: Fault) -> Run:
        """Run a verb into its fault, and let it end by itself."""
        log = self.lab.work / f"struck-{fault.verb}-{fault.host}.log"
        wish = {f"slipway_{name}": value for name, value in {"classes": classes(1), **fault.wish}.items()}
        begun = time.monotonic()
        process, _stats = self.lab.start(f"playbooks/{fault.verb}.yml", "-e", json.dumps(wish), log=log)
        try:
            wait_for(lambda: fault.moment in log.read_text() or process.poll() is not None, 300, fault.moment)
            assert process.poll() is None, log.read_text()[-4000:]
            fault.strike(self.lab, fault.host)
            run = Run(process.wait(600), time.monotonic() - begun, log.read_text())
        finally:
            if process.poll() is None:
                kill(process, log)
        print(f"{run.seconds:5.0f} s  {fault.verb} {fault.host}, struck: {run.code}")
        return run


@pytest.fixture(scope="module")
def fresh() -> Iterator[Flow]:
    lab = Lab()
    lab.work = TOP / "build" / "test" / "faults"
    lab.work.mkdir(parents=True, exist_ok=True)
    lab.kubeconfig = lab.work / "prod.kubeconfig"
    lab.call("reset", quiet=True)
    flow = Flow(lab)
    ended_well(flow.run("site"))
    ended_well(flow.run("add_host", target_hosts=[each.host for each in FAULTS.values() if each.verb == "join_host"]))
    ended_well(flow.run("site"))
    yield flow
    lab.call("reset", quiet=True)


def undisturbed(before: dict, host: str) -> dict:
    """What the verbs lead to: the host is a member like the other agent, and nothing else has changed."""
    like = next(node for node in before["nodes"] if node["name"] == MEMBER)
    nodes = {node["name"]: node for node in [*before["nodes"], {**like, "name": host}]}
    return {
        "machines": [{**each, "role": "agent"} if each["name"] == host else each for each in before["machines"]],
        "states": {**before["states"], host: "joined"},
        "nodes": [nodes[name] for name in sorted(nodes)],
        "voters": before["voters"],
    }


@pytest.mark.parametrize("name", FAULTS)
def test_run_again_the_verb_ends_as_if_nothing_had_been(fresh, name):
    fault, lab = FAULTS[name], fresh.lab
    before = state_of(lab)
    if fault.verb == "reboot":
        hold(lab, fault.host)
    try:
        struck = fresh.struck(fault)
    finally:
        fault.heal(lab, fault.host)
        settle(lab)
        let_go(lab)
    assert (struck.code != 0) is bool(fault.says), struck.output[-6000:]
    assert re.search(fault.says, " ".join(struck.output.split())), struck.output[-6000:]

    ended_well(fresh.run(fault.verb, **fault.wish))
    assert state_of(lab) == undisturbed(before, fault.host)
    is_whole(lab, voters=1)
    assert lock_holder(lab) is None

    mark = lab.last_request()
    again = ended_well(fresh.run("site"))
    assert again.changed == 0, again.stats["changed"]
    assert lab.writes(mark, RECORD)[0] == []
