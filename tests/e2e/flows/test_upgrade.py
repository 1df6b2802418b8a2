# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrades, reboots and updates in the lab, while a watcher counts the servers that are down.

Each makes its own cluster in the older release and brings it to the newer one. `make test-e2e` runs the small one.
"""

from __future__ import annotations

import json
import os
import random
import shlex
import signal
import time
from pathlib import Path

import pytest
import yaml

from tests.e2e.flows.test_flows import NAMES, RECORD, ended_well, wait_for
from tests.e2e.flows.test_restore import Home
from tests.lab.cluster import BIN, NEW, OLD, TOP, Lab, LabError, Run
from tests.lab.watcher import Watch

pytestmark = pytest.mark.lab
SERVERS = {f"prod-server{index}": f"192.0.2.{20 + index}" for index in (1, 2, 3)}
AGENTS = ["prod-agent1", "prod-agent2"]
SEED = int(os.environ.get("SLIPWAY_SEED", random.randrange(1 << 30)))
KURED_LOCK = "weave.works/kured-node-lock"


class Verbs:
    """The playbooks with a log each."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.number = lab, 0

    def arguments(self, variables: dict) -> tuple[str, str]:
        return "-e", json.dumps({f"slipway_{name}": value for name, value in variables.items()})

    def log(self, verb: str) -> Path:
        self.number += 1
        return self.lab.work / f"upgrade-{self.number:02}-{verb}.log"

    def run(self, verb: str, *arguments: str, **variables: object) -> Run:
        run = self.lab.play(f"playbooks/{verb}.yml", *self.arguments(variables), *arguments, log=self.log(verb))
        changed = run.changed if run.stats else "?"
        print(f"{run.seconds:5.0f} s  {verb} {json.dumps(variables)}: {run.code}, {changed} changed")
        return run

    def kill(self, verb: str, moment: str, delay: float, **variables: object) -> None:
        """Start a verb and end it without mercy some seconds after a line of its output."""
        log = self.log(f"{verb}-killed")
        process, _stats = self.lab.start(f"playbooks/{verb}.yml", *self.arguments(variables), log=log)
        wait_for(lambda: moment in log.read_text() or process.poll() is not None, 600, moment)
        assert process.poll() is None, log.read_text()[-4000:]
        time.sleep(delay)
        os.killpg(process.pid, signal.SIGKILL)
        process.wait(30)
        last = next(line for line in reversed(log.read_text().splitlines()) if line.startswith("TASK"))
        print(f"killed {delay:.1f} s after {moment!r}, in {last}")


@pytest.fixture(scope="module")
def lab() -> Lab:
    found = Lab()
    found.work = TOP / "build" / "test" / "upgrade"
    found.work.mkdir(parents=True, exist_ok=True)
    found.kubeconfig = found.work / "prod.kubeconfig"
    return found


@pytest.fixture(scope="module")
def verbs(lab) -> Verbs:
    return Verbs(lab)


@pytest.fixture(scope="module")
def running(lab, verbs) -> Lab:
    """The cluster that the tests before have left, or a new one: each of the following can be run alone."""
    if not lab.kubeconfig.exists() or sorted(machine["name"] for machine in lab.machines()) != sorted(NAMES):
        lab.call("reset", quiet=True)
        ended_well(verbs.run("site"))
    return lab


def versions(lab: Lab) -> dict[str, str]:
    return {node["name"]: node["version"] for node in lab.nodes()}


def lock_of(lab: Lab) -> dict | None:
    found = lab.kubectl("-n", "kube-system", "get", "daemonset", "kured")
    text = found["metadata"].get("annotations", {}).get(KURED_LOCK)
    return json.loads(text) if text else None


def apply(lab: Lab, *items: dict) -> None:
    path = lab.work / "items.json"
    path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
    lab.inside(str(lab.kubectl_path()), "--kubeconfig", str(lab.kubeconfig), "apply", "-f", str(path))


def pinned(name: str, node: str) -> tuple[dict, dict]:
    """A pod that may only run on one node, and a budget that lets nobody evict it."""
    labels = {"app": name}
    pod = {"containers": [{"name": "web", "image": "web:1"}], "nodeSelector": {"kubernetes.io/hostname": node}}
    deployment = {
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "namespace": "default"},
        "spec": {
            "replicas": 1, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        },
    }  # fmt: skip
    budget = {
        "apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
        "metadata": {"name": name, "namespace": "default"},
        "spec": {"minAvailable": 1, "selector": {"matchLabels": labels}},
    }  # fmt: skip
    return deployment, budget


def is_whole(lab: Lab, voters: int = 3) -> None:
    """Every node Ready, open and without a mark, and kured free to work."""
    for item in lab.kubectl("get", "nodes")["items"]:
        assert not item["spec"].get("unschedulable"), item["metadata"]["name"]
        assert "slipway.cluster/maintenance" not in item["metadata"]["annotations"], item["metadata"]["name"]
    assert all(node["ready"] for node in lab.nodes())
    assert lock_of(lab) is None
    assert lab.voters() == voters


def rke2(lab: Lab, version: str, **more: object) -> dict:
    """The lab's releases, in another version than the example names."""
    return {**lab.variables()["slipway_rke2"], "version": version, **more}


@pytest.fixture(scope="module")
def old_cluster(lab, verbs) -> Lab:
    """The example's cluster in the older release."""
    if lab.kubeconfig.exists() and lab.machines() and set(versions(lab).values()) == {OLD}:
        return lab
    lab.call("reset", quiet=True)
    ended_well(verbs.run("site", rke2=rke2(lab, OLD)))
    return lab


@pytest.mark.small
def test_a_small_cluster_is_upgraded_once(lab):
    """One server and one agent from one release to the next; run again, nothing is left to do."""
    home = Home("examples/small", 5000, OLD)
    home.stand()
    small = home.lab
    assert set(versions(small).values()) == {OLD}
    small.release = NEW
    verbs = Verbs(small)
    # The store for snapshots doesn't answer, and nobody has made the folder for them: neither stops an upgrade.
    lost = "etcd-s3: true\netcd-snapshot-dir: /srv/snapshots\n"
    small.on("home-server1", "sudo tee /etc/rancher/rke2/config.yaml.d/90-snapshots.yaml", reads=lost)
    ended_well(verbs.run("upgrade"))
    assert versions(small) == {"home-agent1": NEW, "home-server1": NEW}
    assert "before-upgrade-home-server1-" in small.on("home-server1", "sudo ls /srv/snapshots")
    assert lock_of(small) is None
    again = ended_well(verbs.run("upgrade"))
    assert again.changed == 0, again.stats["changed"]
    lab.call("reset", quiet=True)


@pytest.mark.long
def test_upgrade_killed_blocked_and_continued(old_cluster, verbs):
    """From one release to the next: never two servers down, no agent newer than a server, nothing done twice."""
    lab, rng = old_cluster, random.Random(SEED)
    print(f"replay with SLIPWAY_SEED={SEED}")
    rolling = {"rolling": {"drain_timeout": "15s"}}

    mark = lab.last_request()
    look = ended_well(verbs.run("upgrade", "--check"))
    assert f"prod-server1: {OLD} -> {NEW}" in look.output
    assert lab.writes(mark, RECORD) == ([], 0)
    assert set(versions(lab).values()) == {OLD}

    apply(lab, *pinned("web", "prod-agent1"))
    with Watch(lab, SERVERS) as seen:
        verbs.kill("upgrade", "PLAY [Upgrade the servers, one at a time]", rng.uniform(0, 12), **rolling)
        blocked = verbs.run("upgrade", **rolling)
        assert blocked.code != 0
        assert "default/web-" in blocked.output and "PodDisruptionBudget web" in blocked.output
        assert versions(lab) == dict.fromkeys(SERVERS, NEW) | dict.fromkeys(AGENTS, OLD)
        is_whole(lab)
        lab.inside(
            str(lab.kubectl_path()),
            "--kubeconfig",
            str(lab.kubeconfig),
            "delete",
            "deployment,poddisruptionbudget",
            "web",
        )
        verbs.kill("upgrade", "PLAY [Upgrade the agents, in batches]", rng.uniform(0, 12), **rolling)
        ended_well(verbs.run("upgrade", **rolling))
    assert set(versions(lab).values()) == {NEW}
    is_whole(lab)
    assert len(seen.result["most_servers_down"]) <= 1, seen.result
    assert seen.result["agents_too_new"] == []
    assert len(seen.result["most_nodes_closed"]) <= 1, "one node at a time"

    before, mark = lab.start_times(NAMES), lab.last_request()
    again = ended_well(verbs.run("upgrade"))
    assert again.changed == 0, again.stats["changed"]
    assert lab.writes(mark, RECORD)[0] == []
    assert lab.start_times(NAMES) == before


# --- long -----------------------------------------------------------------------------------------------------------


def boots(lab: Lab) -> dict[str, str]:
    return {name: lab.on(name, "cat /proc/sys/kernel/random/boot_id") for name in NAMES}


def rebooted(before: dict[str, str], after: dict[str, str]) -> set[str]:
    return {name for name in before if before[name] != after[name]}


def have_rebooted(lab: Lab, before: dict[str, str], names: set[str]) -> bool:
    try:
        return rebooted(before, boots(lab)) >= names
    except LabError:
        return False  # one of them is rebooting


@pytest.mark.long
def test_a_changed_configuration_is_rolled_in_the_same_way(old_cluster, verbs):
    lab = old_cluster
    wish = {"rke2": rke2(lab, versions(lab)["prod-server1"], config={"cni": "canal", "debug": True})}
    site = ended_well(verbs.run("site", **wish))
    assert "differs from what is declared: run upgrade" in site.output
    with Watch(lab, SERVERS) as seen:
        ended_well(verbs.run("upgrade", **wish))
    assert len(seen.result["most_servers_down"]) <= 1
    assert "debug: true" in lab.on("prod-server2", "sudo cat /etc/rancher/rke2/config.yaml")
    assert ended_well(verbs.run("upgrade", **wish)).changed == 0
    is_whole(lab)


@pytest.mark.long
@pytest.mark.usefixtures("running")
def test_kured_and_an_upgrade_at_the_same_time(lab, verbs):
    """Every node asks for a reboot while every node is upgraded: they take turns, and never are two servers down."""
    lab.call("reset", quiet=True)
    kured = {"start_time": "00:00", "end_time": "23:59"}
    quick = ("-e", "kured_period=3s kured_release_delay=60")
    ended_well(verbs.run("site", *quick, rke2=rke2(lab, OLD), kured=kured))
    before = boots(lab)
    with Watch(lab, SERVERS) as seen:
        for name in [*SERVERS, *AGENTS]:
            lab.on(name, "sudo touch /run/reboot-required")
        ended_well(verbs.run("upgrade", *quick, kured=kured))
        wait_for(lambda: have_rebooted(lab, before, {*SERVERS, *AGENTS}), 900, "kured has rebooted every node")
        wait_for(lambda: lock_of(lab) is None, 180, "kured is done")
    assert len(seen.result["most_servers_down"]) <= 1, seen.result
    assert set(versions(lab).values()) == {NEW}
    is_whole(lab)


@pytest.mark.long
@pytest.mark.usefixtures("running")
def test_reboots_killed_and_continued_and_only_where_asked_for(lab, verbs):
    whole = boots(lab)
    # One that was killed long ago is not gone on with.
    old = json.dumps({"cluster": "prod", "values": {"reboot_since": 1}})
    lab.inside(str(BIN / "ansible"), "localhost", "-m", "slipway.cluster.cluster_record", "-a", old)
    with Watch(lab, SERVERS) as seen:
        verbs.kill("reboot", "PLAY [Nodes]", random.Random(SEED).uniform(0, 60))
        ended_well(verbs.run("reboot"))
    assert len(seen.result["most_servers_down"]) <= 1, seen.result
    after = boots(lab)
    assert rebooted(whole, after) == set(NAMES)
    is_whole(lab)
    assert len(lab.vip_holders(["prod-lb1", "prod-lb2"], "192.0.2.10")) == 1

    (holder,) = lab.vip_holders(["prod-lb1", "prod-lb2"], "192.0.2.10")
    for name in (holder, "prod-agent2"):
        lab.on(name, "sudo touch /run/reboot-required")
    (other,) = {"prod-lb1", "prod-lb2"} - {holder}
    lab.on(other, "sudo shutdown --no-wall -r +1440")  # as unattended-upgrades does
    ended_well(verbs.run("reboot", only_needed=True))
    assert rebooted(after, boots(lab)) == {holder, "prod-agent2"}
    lab.on(other, "test ! -e /run/systemd/shutdown/scheduled")
    assert ended_well(verbs.run("reboot", only_needed=True)).changed == 0


@pytest.mark.long
@pytest.mark.usefixtures("running")
def test_new_memory_comes_with_a_cold_start_of_those_that_got_it(lab, verbs):
    classes = yaml.safe_load((TOP / "examples/ha/group_vars/all.yml").read_text())["slipway_classes"]
    for name in ("lb", "agent"):
        classes[name]["memory"] *= 2
    before = boots(lab)
    ended_well(verbs.run("site", classes=classes))
    assert boots(lab) == before, "site takes nothing down for it"
    with Watch(lab, SERVERS) as seen:
        ended_well(verbs.run("reboot", only_needed=True, classes=classes))
    assert rebooted(before, boots(lab)) == {"prod-lb1", "prod-lb2", *AGENTS}
    assert len(seen.result["most_nodes_closed"]) == 1, "one agent at a time, emptied first"
    assert ended_well(verbs.run("reboot", only_needed=True, classes=classes)).changed == 0
    is_whole(lab)


ARCHIVE = TOP / "extensions/molecule/os_update/archive.sh"


@pytest.mark.long
@pytest.mark.usefixtures("running")
def test_updates_of_the_system_are_installed_and_followed_by_a_reboot(lab, verbs):
    before = boots(lab)
    changed = {"prod-lb1", "prod-server2", "prod-agent1"}
    for name in changed:
        lab.on(name, f"sudo sh -c {shlex.quote(ARCHIVE.read_text())}")
    lab.on("prod-lb2", "sudo systemctl stop keepalived")  # as a killed run leaves it
    with Watch(lab, SERVERS) as seen:
        ended_well(verbs.run("patch"))
    assert rebooted(before, boots(lab)) == changed
    assert seen.result["servers_ever_down"] == ["prod-server2"]
    for name in changed:
        assert lab.on(name, "dpkg-query -W -f '${Version}' lab-update") == "2"
    assert ended_well(verbs.run("patch")).changed == 0
    is_whole(lab)
