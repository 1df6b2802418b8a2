# SPDX-License-Identifier: GPL-3.0-or-later
"""backup and restore in the lab. `make test-e2e` uses the small cluster; long tests lose servers and kill runs."""

from __future__ import annotations

import json
import os
import random
import shutil
import signal
import time
from pathlib import Path

import pyrage
import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import age as _seal
from ansible_collections.slipway.cluster.plugins.module_utils._node import bundle

from tests.lab.cluster import BIN, OLD, TOP, Lab, Run, fresh_folder
from tests.lab.leaks import TOKENS, held, leaks

pytestmark = pytest.mark.lab
SEED = int(os.environ.get("SLIPWAY_SEED", random.randrange(1 << 30)))
# What a run has left; only root can look there.
LEFT = "cd /var/lib/rancher/rke2 && ls -d slipway-* server/db/snapshots/slipway-backup-* 2>/dev/null; true"
LEFT = f"sudo sh -c '{LEFT}'"


class Home:
    """A cluster of one example, a folder for its backups and the key that opens them."""

    def __init__(self, example: str, record: int, release: str | None = None) -> None:
        self.lab = Lab(example=example, release=release)
        self.record = record
        self.name = {"examples/small": "home", "examples/ha": "prod"}[example]
        self.lab.work = TOP / "build" / "test" / "restore"
        self.lab.work.mkdir(parents=True, exist_ok=True)
        self.lab.kubeconfig = self.lab.work / f"{self.name}.kubeconfig"
        self.folder = fresh_folder(self.lab.work / f"{self.name}-backups")
        identity = pyrage.x25519.Identity.generate()
        self.key = self.folder / "key.txt"
        self.key.write_text(str(identity))
        self.public = str(identity.to_public())

    def play(self, verb: str, *arguments: str, log: str = "", well: bool = True, **variables: object) -> Run:
        playbook = "site.yml" if verb == "site" else f"playbooks/{verb}.yml"
        path = self.lab.work / f"{self.name}-{log or verb}.log"
        run = self.lab.play(playbook, "-e", json.dumps(variables), *arguments, log=path)
        print(f"{verb} {log}: {run.seconds:.0f} s, ended with {run.code}")
        assert (run.code == 0) is well, run.output[-6000:]
        return run

    def backup(self, *arguments: str, **more: object) -> Run:
        where = {"slipway_backup_dir": str(self.folder), "slipway_backup_recipients": [self.public]}
        return self.play("backup", *arguments, **{**where, **more})

    def restore_options(self, source: object, **more: object) -> dict[str, object]:
        common = {"slipway_restore_from": str(source), "slipway_backup_key_file": str(self.key)}
        return {**common, "slipway_confirm": self.name, **more}

    def backups(self) -> list[Path]:
        return sorted(self.folder.glob("*.age"))

    def server(self) -> str:
        return f"{self.name}-server1"

    def kubectl(self, *words: str) -> str:
        return self.lab.inside(str(self.lab.kubectl_path()), "--kubeconfig", str(self.lab.kubeconfig), *words)

    def objects(self) -> dict[str, object]:
        """All that users make, without what the cluster writes to it all the time."""
        found = {}
        for kind in ("configmaps", "secrets", "deployments", "services"):
            for item in self.lab.kubectl("get", kind, "-n", "shop")["items"]:
                spec = {key: value for key, value in item.items() if key not in ("metadata", "status")}
                found[f"{kind}/{item['metadata']['name']}"] = (item["metadata"]["uid"], spec)
        return found

    def fill(self) -> None:
        self.kubectl("delete", "namespace", "shop", "--ignore-not-found")
        self.kubectl("create", "namespace", "shop")
        self.kubectl("-n", "shop", "create", "configmap", "prices", "--from-literal=apple=1")
        self.kubectl("-n", "shop", "create", "secret", "generic", "till", "--from-literal=pin=very-secret-pin")
        self.kubectl("-n", "shop", "create", "deployment", "web", "--image=registry.example.com/web:1", "--replicas=2")

    def spoil(self) -> None:
        self.kubectl("-n", "shop", "delete", "secret/till", "deployment/web")
        self.kubectl("-n", "shop", "create", "configmap", "later", "--from-literal=a=b")
        self.kubectl("-n", "shop", "patch", "configmap", "prices", "-p", '{"data": {"apple": "2"}}')

    def tokens(self) -> list[str]:
        return [self.lab.on(self.server(), f"sudo cat {path}").strip() for path in TOKENS]

    def secrets(self) -> dict[str, str]:
        return {**held(self.lab, self.server()), "the key of the backups": self.key.read_text().strip()}

    def stand(self) -> None:
        """Have the whole cluster up, from nothing if need be; test_flows leaves a small one."""
        if self.server() in [machine["name"] for machine in self.lab.machines()]:
            left, own = TOP / "build/test/flows" / self.lab.kubeconfig.name, self.lab.kubeconfig
            if left.exists() and (not own.exists() or left.stat().st_mtime > own.stat().st_mtime):
                shutil.copy(left, own)
            if own.exists() and self.server() in [node["name"] for node in self.lab.nodes() if node["ready"]]:
                return
        else:
            self.lab.call("reset", quiet=True)
        self.play("site", log="built")


@pytest.fixture(scope="module")
def home() -> Home:
    found = Home("examples/small", 5000, OLD)
    found.stand()
    found.fill()
    return found


@pytest.mark.small
def test_a_backup_is_one_file_that_only_the_key_opens(home):
    run = home.backup("-vvv")
    (file,) = home.backups()
    assert file.stat().st_mode & 0o777 == 0o600
    with _seal.opened(str(file), _seal.identities(str(home.key))) as stream:
        manifest = bundle.check(stream)
    assert (manifest["cluster"], manifest["node"]) == ("home", "home-server1")
    assert leaks(run.output, home.secrets()) == []
    assert home.lab.on(home.server(), LEFT) == ""
    assert f"-e slipway_restore_from={file}" in run.output
    assert "took by themselves" in run.output or "by themselves yet" in run.output


@pytest.mark.small
def test_a_second_backup_replaces_the_first_and_cleans_up_after_a_killed_one(home):
    (old,) = home.backups()
    (home.folder / ".home-20260101T000000Z.tar.age.part").touch()
    home.lab.on(
        home.server(),
        "sudo mkdir -p /var/lib/rancher/rke2/slipway-backup && sudo rke2 etcd-snapshot save --name slipway-backup",
    )
    assert home.lab.on(home.server(), LEFT).count("slipway-backup") == 2
    # So the backup knows less than there is, as if the agent had joined later. The restore below has to bring it back.
    home.kubectl("delete", "node", "home-agent1", "--timeout=60s")
    home.backup(log="backup-again", slipway_backup_keep=1)
    (new,) = home.backups()
    assert new != old
    assert sorted(path.name for path in home.folder.iterdir()) == sorted([new.name, "key.txt"])
    assert home.lab.on(home.server(), LEFT) == ""


@pytest.mark.small
def test_what_can_not_be_restored_is_refused_before_anything_stops(home):
    """Damaged files and wrong keys are refused in the same place; tests/unit/backup has them all."""
    (file,) = home.backups()
    plain, foreign = home.folder / "plain", home.folder / "foreign"
    before = home.lab.start_times([home.server(), "home-agent1"])
    mark = home.lab.last_request()
    plain.write_bytes(b"x")
    sources = dict.fromkeys([*bundle.ESSENTIAL, "snapshots/x"], plain)
    bundle.pack(home.folder / "archive", sources, {"cluster": "prod", "node": "prod-server1"})
    with (home.folder / "archive").open("rb") as stream:
        _seal.seal(stream.read, foreign, _seal.recipients([home.public]))
    cases = {
        "slipway_confirm=home": home.restore_options(file, slipway_confirm="prod"),
        "a backup of the cluster prod": home.restore_options(foreign),
    }
    for words, options in cases.items():
        # Older releases of ansible-core break long lines.
        assert words in " ".join(home.play("restore", log="refused", well=False, **options).output.split())
    assert home.lab.writes(mark, home.record)[0] == []  # but for the run lock
    assert home.lab.start_times([home.server(), "home-agent1"]) == before


@pytest.mark.small
def test_restore_brings_every_object_back(home):
    (file,) = home.backups()
    wanted = home.objects()
    secrets = home.secrets()
    home.spoil()
    assert home.objects() != wanted
    run = home.play("restore", "-vvv", **home.restore_options(file))
    assert home.objects() == wanted
    assert home.kubectl("-n", "shop", "get", "secret", "till", "-o", "jsonpath={.data.pin}") == "dmVyeS1zZWNyZXQtcGlu"
    assert [(node["name"], node["ready"]) for node in home.lab.nodes()] == [
        ("home-agent1", True),
        ("home-server1", True),
    ]
    assert leaks(run.output, secrets) == []
    assert home.lab.on(home.server(), LEFT) == ""
    again = home.play("site", log="settled")
    assert again.changed == 0, again.stats["changed"]


@pytest.mark.long
@pytest.mark.small
def test_check_mode_writes_nothing(home):
    (file,) = home.backups()
    before, mark = home.lab.start_times([home.server(), "home-agent1"]), home.lab.last_request()
    home.backup("--check", "--diff", log="backup-check")
    home.play("restore", "--check", "--diff", log="restore-check", **home.restore_options(file))
    assert home.backups() == [file]
    assert home.lab.writes(mark, home.record)[0] == []  # but for the run lock
    assert home.lab.on(home.server(), LEFT) == ""
    assert home.lab.start_times([home.server(), "home-agent1"]) == before


# --- three servers --------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def prod() -> Home:
    found = Home("examples/ha", record=4000)
    found.stand()
    found.fill()
    return found


def whole(prod: Home) -> None:
    names = ["prod-agent1", "prod-agent2", "prod-server1", "prod-server2", "prod-server3"]
    assert [(node["name"], node["ready"]) for node in prod.lab.nodes()] == [(name, True) for name in names]
    assert prod.lab.voters() == 3


def ansible_module(prod: Home, name: str, arguments: dict[str, object]) -> None:
    ansible = [str(BIN / "ansible"), "localhost", "-m", f"slipway.cluster.{name}"]
    prod.lab.inside(*ansible, "-a", json.dumps(arguments))


@pytest.mark.long
def test_a_restore_killed_anywhere_is_run_again(prod):
    print(f"replay with SLIPWAY_SEED={SEED}")
    rng = random.Random(SEED)
    prod.backup()
    file = prod.backups()[-1]
    wanted = prod.objects()
    prod.spoil()
    options = prod.restore_options(file)
    moments = ("Stop what it has started", "Reset the cluster to this server", "Delete the nodes of the other servers",
               "Remove the old cluster's data", "Join the servers, one at a time")  # fmt: skip
    for moment in rng.sample(moments, 3):
        log = prod.lab.work / "prod-killed.log"
        process, _stats = prod.lab.start("playbooks/restore.yml", "-e", json.dumps(options), log=log)
        deadline = time.monotonic() + 900
        while moment not in log.read_text() and process.poll() is None and time.monotonic() < deadline:
            time.sleep(0.1)
        assert process.poll() is None and moment in log.read_text(), log.read_text()[-4000:]
        delay = rng.uniform(0, 5)
        time.sleep(delay)
        os.killpg(process.pid, signal.SIGKILL)
        process.wait(30)
        print(f"killed {delay:.1f} s after {moment!r}")
    assert "Run restore again" in prod.play("site", log="refused", well=False).output
    told = " ".join(prod.play("status", log="interrupted").output.split())  # lines are wrapped
    assert "has begun and not ended" in told
    prod.play("restore", log="continued", **options)
    assert prod.objects() == wanted
    whole(prod)


@pytest.mark.long
def test_all_machines_lost_and_restored_on_new_ones(prod):
    prod.fill()
    prod.backup(log="backup-all")
    file = prod.backups()[-1]
    wanted, tokens = prod.objects(), prod.tokens()
    prod.lab.call("reset", quiet=True)
    prod.play("site", log="new")
    assert prod.tokens() != tokens
    prod.play("restore", log="new-machines", **prod.restore_options(file))
    assert prod.objects() == wanted
    assert prod.tokens() == tokens
    whole(prod)
    again = prod.play("site", log="settled")
    assert again.changed == 0, again.stats["changed"]


@pytest.mark.long
def test_a_lost_quorum_is_regained_from_one_member(prod):
    prod.fill()
    options = prod.restore_options("prod-server2")
    assert "has a quorum" in prod.play("restore", log="needless", well=False, **options).output
    wanted = prod.objects()
    vms = [{"name": name, "state": "absent"} for name in ("prod-server1", "prod-server3")]
    ansible_module(prod, "proxmox_vms", {"cluster": "prod", "vms": vms})
    prod.play("restore", log="member", **options)
    assert prod.objects() == wanted
    assert prod.lab.voters() == 1
    prod.play("site", log="regrown")
    assert prod.objects() == wanted
    whole(prod)
    # A run that died after others had joined the restored server finds a quorum, and is ended all the same.
    ansible_module(prod, "cluster_record", {"cluster": "prod", "values": {"restoring": "prod-server2"}})
    prod.play("restore", log="ended", **options)
    assert prod.objects() == wanted
    whole(prod)


@pytest.mark.long
def test_a_server_that_would_not_be_stopped_is_no_bystander(prod):
    """Nobody connects to a server in quarantine, so the old cluster would live on in it."""
    states = {"cluster": "prod", "states": {"prod-server3": "quarantined"}}
    ansible_module(prod, "proxmox_vm_tags", states)
    refused = prod.play("restore", log="apart", well=False, **prod.restore_options("prod-server2"))
    assert "prod-server3 would not be stopped, being in quarantine" in refused.output
    ansible_module(prod, "proxmox_vm_tags", {**states, "states": {"prod-server3": "joined"}})
