# SPDX-License-Identifier: GPL-3.0-or-later
"""The play that makes a backup, on this machine, where RKE2 is missing; and what is removed afterwards."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pyrage
import pytest
import yaml

from tests.play import run_play

TOP = Path(__file__).resolve().parents[3]


def run(folder: Path, play: dict, hosts: dict, **variables: object) -> str:
    (folder / "play.yml").write_text(json.dumps([play]))
    (folder / "inventory.json").write_text(json.dumps({"all": {"children": {"rke2_server": {"hosts": hosts}}}}))
    done = run_play(folder, "-i", "inventory.json", "play.yml", **variables)
    return done.stdout + done.stderr


@pytest.mark.parametrize("key", ["good", "bad"])
def test_a_server_that_fails_leaves_no_secrets(tmp_path, monkeypatch, key):
    found = yaml.safe_load((TOP / "playbooks/phases/backup.yml").read_text())
    (play,) = [each for each in found if each["name"] == "Back up"]
    public = str(pyrage.x25519.Identity.generate().to_public())
    options = {
        "rke2_backup_cluster": "prod",
        "rke2_backup_dir": str(tmp_path),
        "rke2_backup_recipients": [public if key == "good" else "age1x"],
        "rke2_backup_data_dir": str(tmp_path / "server1"),
    }
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    # The server's service is not running, whether or not this machine has systemd.
    (tmp_path / "bin").mkdir()
    for name in ("systemctl", "systemd-detect-virt"):
        (tmp_path / "bin" / name).write_text("#!/bin/sh\nexit 3\n")
        (tmp_path / "bin" / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    text = run(tmp_path, {**play, "hosts": "server1"}, {"server1": local}, **options)
    assert text.count("fatal: ") == 1 and "fatal: [server1]" in text, text
    assert ("is no public key" in text) is (key == "bad"), text
    assert ("etcd-snapshot" in text) is (key == "good"), text
    assert [path.name for path in tmp_path.glob("server*/*")] == []


def test_what_another_cluster_writes_is_left_alone(tmp_path):
    old, new = "prod-20260101T000000Z.tar.age", "prod-20260102T000000Z.tar.age"
    others = {".prod-eu-20260101T000000Z.tar.age.part", "prod-eu-20260101T000000Z.tar.age"}
    for name in (old, new, f".{old}.part", *others):
        (tmp_path / "backups" / name).parent.mkdir(exist_ok=True)
        (tmp_path / "backups" / name).touch()
    keep = {"ansible.builtin.import_role": {"name": "slipway.cluster.rke2_backup", "tasks_from": "keep"}}
    options = {"rke2_backup_cluster": "prod", "rke2_backup_dir": str(tmp_path / "backups"), "rke2_backup_keep": 1}
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "tasks": [{**keep, "vars": options}]}
    text = run(tmp_path, play, {})
    assert {path.name for path in (tmp_path / "backups").iterdir()} == {new, *others}, text
