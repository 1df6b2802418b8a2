# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers and load balancers in and out, in the lab, while a client uses the cluster.

Starts from the demo's cluster and leaves it as it was. What is marked long has the cluster to itself and takes longer.
"""

from __future__ import annotations

import json
import os
import random
import shutil
import signal
import time
from pathlib import Path

import pytest
import yaml

from tests.e2e.flows.test_flows import NAMES, RECORD, ended_well, state_of, wait_for
from tests.lab.cluster import BIN, TOP, Lab, Run
from tests.lab.traffic import Client

pytestmark = pytest.mark.lab
VIP = "192.0.2.10"
BALANCERS = ["prod-lb1", "prod-lb2"]
SEED = int(os.environ.get("SLIPWAY_SEED", random.randrange(1 << 30)))


class Verbs:
    """The playbooks, with a log each."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.number = 0

    def run(self, verb: str, *arguments: str, **variables: object) -> Run:
        self.number += 1
        path = "site.yml" if verb == "site" else f"playbooks/{verb}.yml"
        log = self.lab.work / f"members-{self.number:02}-{verb}.log"
        extra = json.dumps({f"slipway_{name}": value for name, value in variables.items()})
        run = self.lab.play(path, "-e", extra, *arguments, log=log)
        print(f"{run.seconds:5.0f} s  {verb} {extra}: {run.code}, {run.changed if run.stats else '?'} changed")
        return run

    def delete(self, *names: str, **more: object) -> Run:
        return self.run("delete_host", target_hosts=list(names), confirm=list(names), **more)

    def replace(self, name: str) -> None:
        """Delete a declared host, and see that a second run finds nothing to do."""
        ended_well(self.delete(name, replace=True))
        mark = self.lab.last_request()
        again = ended_well(self.delete(name, replace=True))
        assert again.changed == 0, again.stats["changed"]
        assert self.lab.writes(mark, RECORD)[0] == []


@pytest.fixture(scope="module")
def lab() -> Lab:
    found = Lab()
    found.work = TOP / "build" / "test" / "members"
    found.work.mkdir(parents=True, exist_ok=True)
    found.kubeconfig = found.work / "prod.kubeconfig"
    if found.name == "lab":
        shutil.copy(TOP / "build/demo/prod.kubeconfig", found.kubeconfig)
    return found


@pytest.fixture(scope="module")
def verbs(lab) -> Verbs:
    return Verbs(lab)


@pytest.fixture(scope="module")
def undisturbed(lab) -> dict:
    return state_of(lab)


def servers_of(lab: Lab) -> list[str]:
    return [node["name"] for node in lab.nodes() if "etcd" in node["roles"]]


def is_kured_locked(lab: Lab) -> bool:
    kured = lab.kubectl("get", "daemonset", "kured", "-n", "kube-system")
    return "weave.works/kured-node-lock" in kured["metadata"]["annotations"]


def unharmed(result: dict, longest_ms: int) -> None:
    """No acknowledged write is lost, and no read waited longer than that; writes also wait for etcd's leaders."""
    assert result["lost"] == []
    assert result["writes"]["longest_gap_ms"] <= 2 * longest_ms, result
    assert result["reads"]["longest_gap_ms"] <= longest_ms, result


@pytest.mark.long
def test_first_server_and_vip_holder_are_replaced_under_load(lab, verbs, undisturbed):
    (holder,) = lab.vip_holders(BALANCERS, VIP)
    with Client(lab) as traffic:
        verbs.replace("prod-server1")
        assert servers_of(lab) == ["prod-server2", "prod-server3"]
        assert lab.voters() == 2
        (other,) = {*BALANCERS} - {holder}
        assert "prod-server1" not in lab.on(other, "sudo cat /etc/haproxy/haproxy.cfg")
        verbs.replace(holder)
        assert lab.vip_holders([other], VIP) == [other]
        ended_well(verbs.run("site"))
    unharmed(traffic.result, 15_000)
    assert state_of(lab) == undisturbed
    assert len(lab.vip_holders(BALANCERS, VIP)) == 1


@pytest.mark.long
def test_the_virtual_address_moves_and_comes_back(lab, verbs, undisturbed):
    (holder,) = lab.vip_holders(BALANCERS, VIP)
    (other,) = {*BALANCERS} - {holder}
    report = lab.work / "drill.json"
    ended_well(verbs.run("vip_drill", report_file=str(report)))
    moves = json.loads(report.read_text())["vip"]["moves"]
    assert [(move["from"], move["to"]) for move in moves] == [(holder, other), (other, holder)]
    # A busy machine stretches it; tests/lab/vip_faults.py judges by the budget.
    assert max(move["outage_ms"] for move in moves) < 3000, moves
    assert lab.vip_holders(BALANCERS, VIP) == [holder]


@pytest.mark.long
def test_a_dead_server_is_replaced_under_its_old_name_and_the_quorum_kept(lab, verbs, undisturbed):
    lab.call("poweroff", "prod-server3")
    wait_for(lambda: not {n["name"]: n["ready"] for n in lab.nodes()}["prod-server3"], 90, "prod-server3 is NotReady")
    mark = lab.last_request()
    refused = verbs.delete("prod-server2", replace=True)
    assert refused.code != 0
    assert "3 voters, 2 healthy (prod-server1, prod-server2), quorum 2" in refused.output
    assert "without prod-server2 2 remain, quorum 2, healthy 1" in refused.output
    assert "Bring prod-server3 back, or delete that first" in refused.output
    assert lab.writes(mark, RECORD)[0] == []
    assert lab.machines() == undisturbed["machines"], "powered off is not deleted"

    ended_well(verbs.delete("prod-server3", replace=True))
    assert servers_of(lab) == ["prod-server1", "prod-server2"]
    assert not is_kured_locked(lab)
    forget(lab, "prod-agent1")
    ended_well(verbs.run("site"))
    assert not is_kured_locked(lab)
    assert not lab.kubectl("get", "node", "prod-agent1")["spec"].get("unschedulable"), "the join has taken kured's lock"
    assert state_of(lab) == undisturbed


@pytest.mark.long
def test_a_server_on_which_nothing_works_leaves_etcd_before_its_machine_goes(lab, verbs, undisturbed):
    """SSH answers, and no module runs there. Ansible would leave such a host out of the plays that take it out."""
    lab.on("prod-server3", "sudo rm /usr/bin/python3")
    ended_well(verbs.delete("prod-server3", replace=True))
    assert servers_of(lab) == ["prod-server1", "prod-server2"]
    assert lab.voters() == 2
    ended_well(verbs.run("site"))
    assert state_of(lab) == undisturbed


def files_of(lab: Lab) -> dict[str, set[str]]:
    """Everything that our roles write to, with sizes and times; not what the system itself keeps writing."""
    places = "/etc /opt /usr/local /var/cache/slipway /var/lib/dpkg"
    look = f"sudo find {places} ! -type d -printf '%p %s %T@ %C@\\n' || true"
    return {name: set(lab.on(name, look).splitlines()) for name in lab.inventory()}


def objects_of(lab: Lab) -> dict[str, object]:
    """What the cluster is told, without what it says of itself all the time."""
    found = {}
    for kind in ("nodes", "namespaces", "secrets", "daemonsets", "deployments"):
        for item in lab.kubectl("get", kind, "--all-namespaces")["items"]:
            meta = {key: item["metadata"].get(key) for key in ("uid", "generation", "labels", "annotations")}
            rest = {key: value for key, value in item.items() if key not in ("metadata", "status")}
            found[f"{kind}/{item['metadata'].get('namespace')}/{item['metadata']['name']}"] = (meta, rest)
    return found


@pytest.mark.long
def test_check_mode_writes_nothing(lab, verbs, undisturbed):
    """Neither to Proxmox nor to the cluster nor on a machine, whatever is asked for."""
    spare, both = "prod-agent3", ["prod-server1", "prod-lb1"]
    ended_well(verbs.run("add_host", target_hosts=spare))
    state, times, files, objects = state_of(lab), lab.start_times(NAMES), files_of(lab), objects_of(lab)
    mark = lab.last_request()
    wishes: dict[str, dict] = {
        "site": {},
        "provision": {},
        "configure": {},
        "add_host": {"class": "agent"},
        "join_host": {"target_hosts": spare},
        "reboot": {},
        "patch": {},
        "upgrade": {"rke2": {**lab.variables()["slipway_rke2"], "config": {"cni": "canal", "debug": True}}},
        "vip_drill": {},
        "delete_host": {"target_hosts": both, "confirm": both, "replace": True},
        "destroy": {"confirm": "prod"},
    }
    for verb, wish in wishes.items():
        ended_well(verbs.run(verb, "--check", **wish))
        assert lab.writes(mark, RECORD) == ([], 0), verb
        assert {name: seen ^ files[name] for name, seen in files_of(lab).items() if seen != files[name]} == {}, verb
        # Tokens of earlier joins end by themselves.
        assert [name for name, each in objects_of(lab).items() if objects.get(name) != each] == [], verb
    assert state_of(lab) == state
    assert lab.start_times(NAMES) == times
    ended_well(verbs.delete(spare))
    assert state_of(lab) == undisturbed
    refused = verbs.run("destroy")
    assert refused.code != 0
    assert "-e slipway_confirm=prod" in refused.output


def forget(lab: Lab, name: str) -> None:
    """As after a reboot by kured that took longer than its lock holds: the node is back, and stays closed."""
    kubectl = [str(lab.kubectl_path()), "--kubeconfig", str(lab.kubeconfig)]
    lab.inside(*kubectl, "cordon", name)
    lock = {"nodeID": name, "metadata": {"unschedulable": False}, "created": "2026-01-01T00:00:00Z", "TTL": 10**9}
    text = f"weave.works/kured-node-lock={json.dumps(lock)}"
    lab.inside(*kubectl, "-n", "kube-system", "annotate", "daemonset", "kured", text, "--overwrite")


def vanish(lab: Lab, name: str) -> None:
    """The machine and its disk are gone, and nobody told the cluster."""
    arguments = f"cluster=prod name={name} state=absent"
    lab.inside(str(BIN / "ansible"), "localhost", "-m", "slipway.cluster.proxmox_vm", "-a", arguments, timeout=180)


@pytest.mark.long
def test_lost_disks_and_lost_power_make_no_second_cluster(lab, verbs, undisturbed):
    namespace = ("get", "namespace", "kube-system")
    identity = lab.kubectl(*namespace)["metadata"]["uid"]
    vanish(lab, "prod-server1")
    ended_well(verbs.run("site"))
    assert state_of(lab) == undisturbed
    assert lab.kubectl(*namespace)["metadata"]["uid"] == identity
    for name in NAMES:
        lab.call("poweroff", name)
    ended_well(verbs.run("site"))
    assert state_of(lab) == undisturbed
    assert lab.kubectl(*namespace)["metadata"]["uid"] == identity


@pytest.mark.long
def test_a_join_killed_anywhere_goes_on_or_is_undone(lab, verbs, undisturbed):
    """Each time the half-joined server either goes on, or is deleted and leaves nothing behind."""
    rng = random.Random(SEED)
    print(f"replay with SLIPWAY_SEED={SEED}")
    for number in range(4):
        ended_well(verbs.run("add_host", target_hosts="prod-server4"))
        log = lab.work / "killed.log"
        process, _stats = lab.start("playbooks/join_host.yml", "-e", "slipway_target_hosts=prod-server4", log=log)
        wait_for(lambda text=log: "Bring it into the cluster" in text.read_text(), 300, "the server is started")
        time.sleep(rng.uniform(0, 12))
        kill(process, log)
        if number % 2:
            ended_well(verbs.run("join_host", target_hosts="prod-server4"))
            assert lab.voters() == 4
        ended_well(verbs.delete("prod-server4"))
        assert state_of(lab) == undisturbed


@pytest.mark.long
def test_a_member_that_was_removed_while_it_was_off_joins_again(lab, verbs, undisturbed):
    lab.call("poweroff", "prod-server2")
    wait_for(lambda: not {n["name"]: n["ready"] for n in lab.nodes()}["prod-server2"], 90, "prod-server2 is NotReady")
    kubectl = [str(lab.kubectl_path()), "--kubeconfig", str(lab.kubeconfig)]
    lab.inside(*kubectl, "delete", "node", "prod-server2", "--timeout=60s")
    ended_well(verbs.run("site"))
    assert state_of(lab) == undisturbed


@pytest.mark.long
def test_a_delete_killed_anywhere_goes_on(lab, verbs, undisturbed):
    """Killed at a random moment again and again; each time the next run ends where an undisturbed one does."""
    rng = random.Random(SEED)
    print(f"replay with SLIPWAY_SEED={SEED}")
    seconds = ended_well(verbs.delete("prod-server2", replace=True)).seconds
    without = state_of(lab)
    ended_well(verbs.run("site"))
    for victim in ("prod-server2", "prod-server2", "prod-server2"):
        log = lab.work / "killed.log"
        both = {"slipway_target_hosts": victim, "slipway_confirm": victim, "slipway_replace": True}
        process, _stats = lab.start("playbooks/delete_host.yml", "-e", json.dumps(both), log=log)
        time.sleep(rng.uniform(0.2, 1.0) * seconds)
        kill(process, log)
        ended_well(verbs.delete(victim, replace=True))
        assert state_of(lab) == without
        ended_well(verbs.run("site"))
        assert state_of(lab) == undisturbed


def kill(process, log: Path) -> None:
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait(30)
    print("killed at:", next((line for line in reversed(log.read_text().splitlines()) if "TASK" in line), "the start"))


# --- from nothing to nothing -----------------------------------------------------------------------------------------


@pytest.fixture
def fresh(lab, verbs):
    """Nothing at all, before and after."""
    lab.call("reset", quiet=True)
    yield
    lab.call("reset", quiet=True)


def classes(servers: int) -> dict:
    """The example's classes with another number of servers, and one agent and two load balancers."""
    found = yaml.safe_load((TOP / "examples/ha/group_vars/all.yml").read_text())["slipway_classes"]
    found["server"]["count"], found["agent"]["count"] = servers, 1
    return found


@pytest.mark.long
def test_one_three_five_three_servers(lab, verbs, fresh):
    """Growing and shrinking, the first server and etcd's leader among those that go."""
    ended_well(verbs.run("site", classes=classes(1)))
    with Client(lab) as traffic:
        for count in (3, 5):
            ended_well(verbs.run("site", classes=classes(count)))
            assert servers_of(lab) == [f"prod-server{n}" for n in range(1, count + 1)]
            assert lab.voters() == count
        for choose in (servers_of, leaders_of):
            gone = choose(lab)[0]
            left = [name for name in servers_of(lab) if name != gone]
            ended_well(verbs.delete(gone, replace=True, classes=classes(5)))
            assert servers_of(lab) == left
            assert lab.voters() == len(left)
    unharmed(traffic.result, 15_000)


def leaders_of(lab: Lab) -> list[str]:
    """Whom etcd follows."""
    answers = {name: lab.etcd(name, "maintenance/status") for name in servers_of(lab)}
    return [name for name, answer in answers.items() if answer["leader"] == answer["header"]["member_id"]]


@pytest.mark.long
def test_a_cluster_that_was_never_finished_gets_no_second_one_beside_it(lab, verbs, fresh):
    """Its only server is down, nothing is tagged as joined yet, and only another server is worked on."""
    log = lab.work / "killed.log"
    process, _stats = lab.start("site.yml", log=log)
    wait_for(
        lambda: log.read_text().count("PLAY [Join the servers") > 1 or process.poll() is not None, 900, "one joined"
    )
    kill(process, log)
    for name in ("prod-server1", "prod-server2"):
        lab.on(name, "sudo systemctl stop rke2-server")
    refused = verbs.run("site", limit=["prod-server3"])
    assert refused.code != 0
    assert "prod-server1" in refused.output
    assert "may hold the data of this cluster" in " ".join(refused.output.split())
    ended_well(verbs.run("site"))
    assert servers_of(lab) == ["prod-server1", "prod-server2", "prod-server3"]


@pytest.mark.long
def test_a_killed_destroy_goes_on_to_the_end(lab, verbs, fresh):
    ended_well(verbs.run("site"))
    process, _stats = lab.start("playbooks/destroy.yml", "-e", "slipway_confirm=prod", log=lab.work / "killed.log")
    wait_for(lambda: len(lab.machines()) < len(NAMES) or process.poll() is not None, 120, "a machine is gone")
    kill(process, lab.work / "killed.log")
    ended_well(verbs.run("destroy", confirm="prod"))
    assert lab.machines() == []
    mark = lab.last_request()
    assert ended_well(verbs.run("destroy", confirm="prod")).changed == 0
    assert lab.writes(mark, RECORD) == ([], 0)
