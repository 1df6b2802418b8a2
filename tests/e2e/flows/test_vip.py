# SPDX-License-Identifier: GPL-3.0-or-later
"""An end point that comes later, or changes: every server's certificate is for it, and everybody goes there."""

from __future__ import annotations

import json

import pytest
import yaml

from tests.e2e.flows.test_flows import ended_well
from tests.lab.cluster import TOP, Lab, Run

pytestmark = [pytest.mark.lab, pytest.mark.long]

FIRST, SECOND = "192.0.2.10", "192.0.2.11"
SERVERS = {f"home-server{index}": f"192.0.2.{60 + index}" for index in (1, 2, 3)}
NODES = ["home-agent1", *SERVERS]
REGISTRATION = "sudo grep ^server: /etc/rancher/rke2/config.yaml.d/50-slipway.yaml"


@pytest.fixture
def lab():
    found = Lab(example="examples/small")
    found.work = TOP / "build" / "test" / "vip"
    found.work.mkdir(parents=True, exist_ok=True)
    found.kubeconfig = found.work / "home.kubeconfig"
    found.call("reset", quiet=True)
    yield found
    found.call("reset", quiet=True)


def grown(lab: Lab, vip: str) -> tuple[str, str]:
    """The small example with three servers behind a virtual address."""
    classes = yaml.safe_load((lab.example / "group_vars/all.yml").read_text())["slipway_classes"]
    balancer = {"role": "loadbalancer", "count": 1, "cores": 1, "memory": 1024, "disk": 16}
    classes = {**classes, "server": {**classes["server"], "count": 3}, "lb": {**balancer, "ip_offset": 51}}
    return "-e", json.dumps({"slipway_classes": classes, "slipway_endpoint": {"vip": vip}})


def site(lab: Lab, log: str, *arguments: str) -> Run:
    run = ended_well(lab.play("site.yml", *arguments, log=lab.work / f"{log}.log"))
    print(f"{run.seconds:5.0f} s  {log}: {run.changed} changed")
    return run


def asks_for_an_upgrade(run: Run) -> bool:
    return "differs from what is declared: run upgrade" in " ".join(run.output.split())


def everybody_goes_to(lab: Lab, vip: str) -> None:
    config = yaml.safe_load(lab.kubeconfig.read_text())
    assert config["clusters"][0]["cluster"]["server"] == f"https://{vip}:6443"
    assert [(node["name"], node["ready"]) for node in lab.nodes()] == [(name, True) for name in NODES]
    for name, address in SERVERS.items():
        # What kubectl would get through the virtual address if the load balancer chose this server.
        found = lab.kubectl("--server", f"https://{address}:6443", "--tls-server-name", vip, "get", "nodes")
        assert len(found["items"]) == len(NODES), name
    for name in NODES:
        assert lab.on(name, REGISTRATION).split()[1] == f"https://{vip}:9345", name


def test_one_server_grows_to_three_behind_a_virtual_address_that_changes_later(lab):
    site(lab, "alone")
    alone = lab.start_times(["home-server1", "home-agent1"])

    checked = site(lab, "checked", *grown(lab, FIRST), "--check")
    reason = f"home-server1: RKE2 restarts for a certificate that is for {FIRST}"
    assert reason in " ".join(checked.output.split())
    assert not asks_for_an_upgrade(checked), "site does it"
    assert lab.start_times(list(alone)) == alone

    run = site(lab, "grown", *grown(lab, FIRST))
    everybody_goes_to(lab, FIRST)
    assert not asks_for_an_upgrade(run), "nothing is left for one"
    before = lab.start_times(NODES)
    assert before["home-agent1"] == alone["home-agent1"], "an agent needs no restart"
    assert before["home-server1"] != alone["home-server1"]

    again = site(lab, "grown-again", *grown(lab, FIRST))
    assert again.changed == 0, again.stats["changed"]
    assert lab.start_times(NODES) == before

    site(lab, "moved", *grown(lab, SECOND))
    everybody_goes_to(lab, SECOND)
    moved = lab.start_times(NODES)
    assert [name for name in NODES if moved[name] != before[name]] == list(SERVERS)
    again = site(lab, "moved-again", *grown(lab, SECOND))
    assert again.changed == 0, again.stats["changed"]
    assert lab.start_times(NODES) == moved
