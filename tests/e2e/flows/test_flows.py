# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs in the lab, as users run them. Ordered: each test goes on with the cluster that the one before left.

Run by tests/tools/flows (make test-e2e STAGE=flows), which starts with `make demo` and ends with `make demo-down`.
"""

from __future__ import annotations

import json
import os
import random
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
import yaml

from tests.lab import new_user
from tests.lab.cluster import BIN, OLD, TOP, Lab, LabError, Run, parse_env
from tests.lab.leaks import held, leaks, leaks_on

pytestmark = pytest.mark.lab
RECORD = 4000
NAMES = ["prod-agent1", "prod-agent2", "prod-lb1", "prod-lb2", "prod-server1", "prod-server2", "prod-server3"]
SEED = int(os.environ.get("SLIPWAY_SEED", random.randrange(1 << 30)))


@pytest.fixture(scope="module")
def lab() -> Lab:
    found = Lab()
    found.work = TOP / "build" / "test" / "flows"
    found.work.mkdir(parents=True, exist_ok=True)
    found.kubeconfig = found.work / "prod.kubeconfig"
    return found


def ended_well(run: Run) -> Run:
    assert run.code == 0, run.output[-6000:]
    return run


def state_of(lab: Lab) -> dict:
    """What an undisturbed run leads to: machines with their tags, nodes, voters."""
    states = {name: each["slipway_state"] for name, each in lab.inventory().items()}
    return {"machines": lab.machines(), "states": states, "nodes": lab.nodes(), "voters": lab.voters()}


@pytest.fixture(scope="module")
def undisturbed(lab) -> dict:
    """The state that the demo left behind."""
    shutil.copy(TOP / "build/demo/prod.kubeconfig", lab.kubeconfig)
    return state_of(lab)


def test_the_demo_left_a_whole_cluster(undisturbed):
    report = json.loads((TOP / "build/demo/report.json").read_text())
    assert report["ok"], report
    assert undisturbed["states"] == dict.fromkeys(NAMES, "joined")
    assert undisturbed["voters"] == 3


@pytest.fixture(scope="module")
def installed(tmp_path_factory) -> dict[str, str]:
    """The environment of somebody who has installed the collection: nothing of the checkout is in sight."""
    folder = tmp_path_factory.mktemp("installed")
    build = [BIN / "ansible-galaxy", "collection", "build", "--output-path", folder, "."]
    subprocess.run(build, cwd=TOP, check=True, timeout=60)
    tarball = next(folder.glob("slipway-cluster-*.tar.gz"))
    install = [BIN / "ansible-galaxy", "collection", "install", "-p", folder / "collections", str(tarball)]
    subprocess.run(install, cwd=folder, check=True, timeout=60)
    for each in (folder / "collections/ansible_collections/slipway/cluster").iterdir():
        if each.is_dir() and each.name not in ("meta", "plugins", "roles", "playbooks"):
            shutil.rmtree(each)
    (folder / "empty.cfg").write_text("[defaults]\n")
    return {"ANSIBLE_COLLECTIONS_PATH": str(folder / "collections"), "ANSIBLE_CONFIG": str(folder / "empty.cfg")}


def test_the_installed_collection_finds_nothing_to_do_also_without_the_proxmox_api(lab, undisturbed, installed):
    machines = lab.work / "machines.yml"
    mark = lab.last_request()
    listed = ("-e", f"slipway_inventory_file={machines}")
    ended_well(lab.play("slipway.cluster.provision", *listed, log=lab.work / "provision.log", **installed))
    assert (machines.stat().st_mode & 0o777) == 0o600
    assert lab.writes(mark, RECORD)[0] == []
    wait_for(lambda: not keepers(), 30, "nobody keeps the lock of the run that has ended")
    mark = lab.last_request()
    elsewhere = ("-e", json.dumps({"slipway_proxmox_api": {"api_host": "192.0.2.250", "api_timeout": 2}}))
    run = ended_well(
        lab.play("slipway.cluster.configure", *listed, *elsewhere, log=lab.work / "configure.log", **installed)
    )
    assert run.changed == 0, run.stats["changed"]
    assert lab.last_request() == mark, "the Proxmox API was asked"
    assert "state tags were left for the next run" in run.output
    assert str(TOP / "roles") not in run.output


def keepers() -> str:
    """Processes that keep a run lock."""
    return subprocess.run(["pgrep", "-f", "AnsiballZ_cluster_record"], capture_output=True, text=True).stdout


@pytest.mark.long
def test_the_installed_site_finds_nothing_to_do(lab, undisturbed, installed):
    mark = lab.last_request()
    run = ended_well(lab.play("slipway.cluster.site", log=lab.work / "installed.log", **installed))
    assert run.changed == 0, run.stats["changed"]
    assert lab.writes(mark, RECORD)[0] == []


def test_delete_refuses_without_confirmation_and_what_site_would_make_again(lab, undisturbed):
    mark = lab.last_request()
    run = lab.play("playbooks/delete_host.yml", "-e", "slipway_target_hosts=prod-agent2", log=lab.work / "refused.log")
    assert run.code != 0
    assert "-e slipway_confirm=prod-agent2" in run.output
    both = ("-e", "slipway_target_hosts=prod-agent2", "-e", "slipway_confirm=prod-agent2")
    run = lab.play("playbooks/delete_host.yml", *both, log=lab.work / "refused2.log")
    assert run.code != 0
    assert "slipway_classes.agent.count" in run.output
    run = lab.play(
        "playbooks/delete_host.yml", "-e", "slipway_target_hosts=prod-server1", "-e", "slipway_confirm=prod-server1",
        log=lab.work / "refused3.log",
    )  # fmt: skip
    assert run.code != 0
    writes, _locks = lab.writes(mark, RECORD)
    assert writes == []


@pytest.mark.long
def test_two_runs_exclude_each_other(lab, undisturbed):
    """The second one is told who holds the lock, and changes nothing."""
    first, _stats = lab.start("site.yml", log=lab.work / "first.log")
    try:
        wait_for(lambda: lock_holder(lab), 120, "the first run takes the lock")
        second = lab.play("site.yml", log=lab.work / "second.log")
        assert second.code != 0
        assert re.search(r"lock", second.output) and "site" in second.output
    finally:
        assert first.wait(600) == 0, (lab.work / "first.log").read_text()[-3000:]


def lock_holder(lab: Lab) -> dict | None:
    text = lab.inside(
        str(BIN / "ansible"), "localhost", "-m", "slipway.cluster.cluster_record_info", "-a", "cluster=prod", "-o"
    )
    match = re.search(r'"lock": (null|\{[^{}]*(\{[^{}]*\})?[^{}]*\})', text)
    return json.loads(match[1]) if match else None


def wait_for(condition, seconds: float, what: str):
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        found = condition()
        if found:
            return found
        time.sleep(0.2)
    raise AssertionError(f"not within {seconds} s: {what}")


def test_the_guides_destroy_leaves_no_vm(lab, undisturbed):
    with new_user.continue_demo(lab) as guide:
        guide.destroy()
    assert lab.admin("GET", "/state")["vms"] == {}


def test_check_mode_on_an_empty_proxmox_writes_nothing(lab, undisturbed):
    lab.call("reset", quiet=True)
    mark = lab.last_request()
    run = ended_well(lab.play("site.yml", "--check", "--diff", log=lab.work / "check.log"))
    writes, locks = lab.writes(mark, RECORD)
    assert (writes, locks) == ([], 0)
    assert lab.machines() == []
    for name in NAMES:
        assert name in run.output


MOMENTS = {
    "after provisioning": lambda text: "PLAY [Prepare the hosts]" in text,
    "after the first server": lambda text: text.count(JOIN) >= 2,
    "during the second server's join": lambda text: text.count(JOIN) >= 2 and START in text.rsplit(JOIN, 1)[-1],
}
# The play is serial, so its header stands once per server.
JOIN = "PLAY [Join the servers, one at a time]"
START = "Bring it into the cluster"


@pytest.mark.long
def test_a_run_killed_anywhere_is_continued_by_a_job_of_awx(lab, undisturbed, installed, tmp_path):
    """Killed at three points, at a random moment of each, and then run to its end as AWX runs it."""
    lab.call("reset", quiet=True)
    rng = random.Random(SEED)
    print(f"replay with SLIPWAY_SEED={SEED}")
    for number, (what, reached) in enumerate(MOMENTS.items()):
        kill_when(lab, reached, what, lab.work / f"killed-{number}.log", rng.uniform(0, 4))
    run_as_awx(lab, tmp_path / "runner", installed["ANSIBLE_COLLECTIONS_PATH"])
    assert state_of(lab) == undisturbed


def kill_when(lab: Lab, reached, what: str, log: Path, delay: float) -> None:
    """Start site, and end it without mercy some seconds after a moment that its output shows."""
    process, _stats = lab.start("site.yml", log=log)
    wait_for(lambda: reached(log.read_text()) or process.poll() is not None, 600, what)
    assert process.poll() is None, log.read_text()[-4000:]
    time.sleep(delay)
    os.killpg(process.pid, signal.SIGKILL)
    process.wait(30)
    print(f"killed {what}, {delay:.1f} s in")


def job_of_awx(
    lab: Lab, private: Path, collections: str, options: str = "", verb: str = "site", **more: object
) -> list[str]:
    """ansible-runner: private data directory, injected environment, an inventory from before the run, an empty HOME."""
    for folder in ("env", "inventory/group_vars", "project", "home"):
        (private / folder).mkdir(parents=True)
    variables = yaml.safe_load((lab.example / "group_vars/all.yml").read_text())
    variables.update(lab.variables())
    # In the project, where the run begins, not beside the installed playbooks.
    variables |= {"slipway_kubeconfig": "kubeconfig", "slipway_report_file": "report.json", **more}
    (private / "env/extravars").write_text(json.dumps(variables))
    snapshot = {"all": {"hosts": {"localhost": {"ansible_connection": "local"}}}}
    (private / "inventory/hosts.json").write_text(json.dumps(snapshot))
    (private / "inventory/lab.slipway.yml").write_text("plugin: slipway.cluster.proxmox\naddresses: config\n")
    (private / "project/job.yml").write_text(f"- import_playbook: slipway.cluster.{verb}\n")
    environment = {
        **parse_env(lab.folder / "env"),
        "HOME": str(private / "home"),
        "ANSIBLE_COLLECTIONS_PATH": collections,
        "ANSIBLE_HOST_KEY_CHECKING": "True",
    }
    (private / "env/envvars").write_text(json.dumps(environment))
    if options:
        (private / "env/cmdline").write_text(options)
    runner = [str(BIN / "ansible-runner"), "run", str(private), "-p", "job.yml", "-i", "job1"]
    return ["env", "-u", "ANSIBLE_CONFIG", *runner]


def run_as_awx(lab: Lab, private: Path, collections: str, options: str = "", verb: str = "site", **more: str) -> str:
    """Such a job to its end."""
    out = lab.inside(*job_of_awx(lab, private, collections, options, verb, **more), timeout=1200)
    (lab.work / "runner.log").write_text(out)
    assert (private / "artifacts/job1/status").read_text() == "successful"
    assert json.loads((private / "project/report.json").read_text())["failed"] == []
    if (written := private / "project/kubeconfig").exists():  # who only takes hosts away writes none
        shutil.copy(written, lab.kubeconfig)
    return out


def small_cluster(lab: Lab) -> Lab:
    """In the older release, since the last test of the small cluster upgrades it."""
    small = Lab(lab.name, "examples/small", OLD)
    small.work, small.kubeconfig = lab.work, lab.work / "home.kubeconfig"
    return small


def standing(lab: Lab) -> Lab:
    """The same, made when there is none: each of the long tests can be run alone."""
    small = small_cluster(lab)
    if [machine["name"] for machine in small.machines()] != ["home-agent1", "home-server1"]:
        lab.call("reset", quiet=True)
        ended_well(small.play("site.yml", log=lab.work / "small.log"))
    return small


@pytest.mark.small
def test_the_small_example_is_killed_continued_and_left_alone_by_jobs_of_awx(lab, installed, tmp_path):
    """One server without a load balancer. The job has the collection as Galaxy installs it, and tells no secret."""
    lab.call("reset", quiet=True)
    small = small_cluster(lab)
    delay = random.Random(SEED).uniform(0, 4)
    print(f"replay with SLIPWAY_SEED={SEED}")
    kill_when(small, lambda text: START in text, "while the server starts", lab.work / "small-killed.log", delay)
    output = run_as_awx(small, tmp_path / "runner", installed["ANSIBLE_COLLECTIONS_PATH"], "-vvv --diff")
    assert str(TOP / "roles") not in output
    assert [(node["name"], node["ready"]) for node in small.nodes()] == [("home-agent1", True), ("home-server1", True)]
    secrets = held(small, "home-server1", "home-agent1")
    assert leaks(output, secrets) == []
    assert leaks_on(small, "home-server1", secrets) == []
    again = run_as_awx(small, tmp_path / "again", installed["ANSIBLE_COLLECTIONS_PATH"])
    assert re.findall(r"home-\S+ +: ok=\d+ +changed=[1-9].*", again) == []


def changes_nothing(small: Lab, verb: str, *arguments: str) -> None:
    mark = small.last_request()
    again = ended_well(small.play(f"playbooks/{verb}.yml", *arguments, log=small.work / f"{verb}-again.log"))
    assert again.changed == 0, again.stats["changed"]
    assert small.writes(mark, 5000)[0] == []


@pytest.mark.long
@pytest.mark.small
def test_a_spare_joins_by_a_job_of_awx(lab, installed, tmp_path):
    """The job's inventory is older than its new role."""
    small, spare = standing(lab), ("-e", "slipway_target_hosts=home-agent2")
    ended_well(small.play("playbooks/add_host.yml", *spare, log=lab.work / "added.log"))
    changes_nothing(small, "add_host", *spare)
    changes_nothing(small, "site")
    collections = installed["ANSIBLE_COLLECTIONS_PATH"]
    run_as_awx(small, tmp_path / "join", collections, verb="join_host", slipway_target_hosts="home-agent2")
    assert [node["name"] for node in small.nodes()] == ["home-agent1", "home-agent2", "home-server1"]
    changes_nothing(small, "join_host", *spare)
    both = {"slipway_target_hosts": "home-agent2", "slipway_confirm": "home-agent2"}
    run_as_awx(small, tmp_path / "delete", collections, verb="delete_host", **both)
    assert [node["name"] for node in small.nodes()] == ["home-agent1", "home-server1"]


# In processes of its own, which end with its first one.
CONTAINER = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc")


def end_job(lab: Lab, job: list[str], moment: str, how: signal.Signals) -> None:
    """Start a job of AWX, and end it when its output shows a moment."""
    log = lab.work / "job-ended.log"
    with log.open("w") as out:
        process = subprocess.Popen(
            lab.command("exec", *job), cwd=TOP, env=lab.environment(), stdin=subprocess.DEVNULL, stdout=out,
            stderr=subprocess.STDOUT,
        )  # fmt: skip
    try:
        wait_for(lambda: moment in log.read_text() or process.poll() is not None, 300, moment)
        assert process.poll() is None, log.read_text()[-4000:]
        process.send_signal(how)
        process.wait(60)
    finally:
        process.kill()


@pytest.mark.long
@pytest.mark.small
def test_a_job_that_was_cancelled_is_gone_on_with_at_once(lab, installed, tmp_path):
    """AWX ends the job, which gives the run lock back, or its whole container, which can't: then one takes it over."""
    small = standing(lab)
    ended_well(
        small.play("playbooks/add_host.yml", "-e", "slipway_target_hosts=home-agent2", log=lab.work / "added.log")
    )

    def job(name: str, **more: str) -> list[str]:
        collections = installed["ANSIBLE_COLLECTIONS_PATH"]
        return job_of_awx(
            small, tmp_path / name, collections, verb="join_host", slipway_target_hosts="home-agent2", **more
        )

    def said(name: str, what: str) -> str:
        return (tmp_path / name / "artifacts/job1" / what).read_text()

    end_job(small, job("cancelled"), "Make a token for this join", signal.SIGTERM)
    assert said("cancelled", "status") == "canceled"
    end_job(small, [*CONTAINER, *job("lost")], "PLAY [Install Kubernetes]", signal.SIGKILL)
    with pytest.raises(LabError):
        small.inside(*job("refused"), timeout=300)
    (nonce,) = set(re.findall(r"-e slipway_break_lock=(\w+)", said("refused", "stdout")))
    small.inside(*job("taking-over", slipway_break_lock=nonce), timeout=600)
    assert [(node["name"], node["ready"]) for node in small.nodes()] == [
        ("home-agent1", True),
        ("home-agent2", True),
        ("home-server1", True),
    ]
    both = ("-e", "slipway_target_hosts=home-agent2", "-e", "slipway_confirm=home-agent2")
    ended_well(small.play("playbooks/delete_host.yml", *both, log=lab.work / "deleted.log"))


KEY = "age1mvz5vjyyjeva3xuwe9jzv8s967zw65etwr0ur6zjtvrnrcscesjsyveakl"
# Those that no other test runs as a job on a cluster that is there. The last one goes through all machines.
JOBS: dict[str, dict[str, object]] = {
    **{verb: {} for verb in ("preflight", "plan", "status", "verify", "provision", "configure")},
    **{verb: {} for verb in ("upgrade", "patch", "repair")},
    "backup": {"slipway_backup_dir": ".", "slipway_backup_recipients": [KEY]},
    "reboot": {},
}


@pytest.mark.long
@pytest.mark.small
def test_the_other_verbs_are_jobs_of_awx_as_well(lab, installed, tmp_path):
    small = standing(lab)
    for verb, variables in JOBS.items():
        job = job_of_awx(small, tmp_path / verb, installed["ANSIBLE_COLLECTIONS_PATH"], verb=verb, **variables)
        small.inside(*job, timeout=600)
        assert (tmp_path / verb / "artifacts/job1/status").read_text() == "successful"
        assert json.loads((tmp_path / verb / "project/report.json").read_text()), verb


@pytest.mark.long
@pytest.mark.small
def test_purge_deletes_what_is_no_longer_declared(lab):
    """Off unless asked for, bounded, and out of the cluster before its machine goes."""
    small = standing(lab)
    both = ["home-agent1", "home-agent2", "home-server1"]
    declared = json.dumps({"slipway_hosts": {"home-agent1": {}, "home-agent2": {}}})
    ended_well(small.play("site.yml", "-e", declared, log=lab.work / "declared.log"))
    assert [node["name"] for node in small.nodes()] == both

    ended_well(small.play("site.yml", log=lab.work / "undeclared.log"))
    assert [node["name"] for node in small.nodes()] == both, "nothing is deleted unless that is asked for"

    ended_well(small.play("site.yml", "-e", "slipway_purge=1", log=lab.work / "purged.log"))
    assert [node["name"] for node in small.nodes()] == ["home-agent1", "home-server1"]
    assert [machine["name"] for machine in small.machines()] == ["home-agent1", "home-server1"]
