# SPDX-License-Identifier: GPL-3.0-or-later
"""What a server is asked before it is reset, and what it takes over from a backup."""

from __future__ import annotations

import subprocess
import zipfile
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import RKE2
from ansible_collections.slipway.cluster.plugins.module_utils._node import backup, host, reset
from ansible_collections.slipway.cluster.plugins.module_utils._node.kubectl import KubeError
from ansible_collections.slipway.cluster.plugins.modules import rke2_cluster_reset

MACHINE = {
    "distribution": "rke2", "data_dir": "/var/lib/rancher/rke2", "complete": True, "version": "v1.35.7+rke2r1",
    "config": {"exists": True, "in_unit": False}, "etcd_data": True,
}  # fmt: skip
MANIFEST = {"version": "v1.35.2+rke2r1", "settings": {"cluster-cidr": "10.42.0.0/16"}}


@pytest.fixture
def config(tmp_path) -> Path:
    folder = tmp_path / "config"
    (folder / "config.yaml.d").mkdir(parents=True)
    (folder / "config.yaml").write_text("cluster-cidr: 10.42.0.0/16\ntls-san: [192.0.2.10]\n")
    (folder / "config.yaml.d" / reset.REGISTRATION).write_text("node-label:\n- a=b\nserver: https://192.0.2.10:9345\n")
    return folder


def test_a_fitting_server_is_not_refused(config):
    assert reset.refusals(MACHINE, config, MANIFEST) == []
    assert reset.refusals(MACHINE, config, None) == []


@pytest.mark.parametrize("version,refused", [
    ("v1.34.10+rke2r1", False), ("v1.35.9+rke2r1", False), ("v1.9.1+rke2r1", False), ("v1.36.0+rke2r1", True),
])  # fmt: skip
def test_a_snapshot_never_goes_to_an_older_minor(config, version, refused):
    found = reset.refusals(MACHINE, config, {**MANIFEST, "version": version})
    assert bool(found) is refused
    assert all(version in text and "run upgrade" in text for text in found)


def test_everything_in_the_way_is_told_at_once(config):
    (config / "config.yaml.d/99-mine.yaml").write_text("server: https://192.0.2.9:9345\ncni: cilium\n")
    manifest = {"version": "v1.36.0+rke2r1", "settings": {"cluster-cidr": "10.0.0.0/16"}}
    text = "; ".join(reset.refusals(MACHINE, config, manifest))
    assert "99-mine.yaml sets `server`" in text
    assert "older minor" in text
    assert "cluster-cidr is 10.42.0.0/16 here and was 10.0.0.0/16" in text
    assert "cni is cilium here and was not set" in text


def test_without_a_backup_there_must_be_data(config):
    assert "no data of etcd" in reset.refusals({**MACHINE, "etcd_data": False}, config, None)[0]
    assert "can't go to k3s" in reset.refusals({**MACHINE, "distribution": "k3s"}, config, MANIFEST)[0]
    assert "its unit has settings" in reset.refusals({**MACHINE, "config": {"in_unit": True}}, config, None)[0]
    assert "run site first" in reset.refusals({**MACHINE, "complete": False}, config, MANIFEST)[0]


def test_the_server_to_join_leaves_the_configuration_and_nothing_else(config):
    for _again in range(2):
        reset.leave_registration(config)
        path = config / "config.yaml.d" / reset.REGISTRATION
        assert path.read_text() == "node-label:\n- a=b\n"
    assert path.stat().st_mode & 0o777 == 0o600


def test_a_machine_takes_over_the_identity_of_the_backup(config, tmp_path):
    opened, data = tmp_path / "open", tmp_path / "data"
    for name in ("etc/server-token", "etc/agent-token", "etc/registries.yaml", "server/token"):
        (opened / name).parent.mkdir(parents=True, exist_ok=True)
        (opened / name).write_text(f"then {name}")
    for name in ("tls/server-ca.crt", "cred/x", "db/snapshots/mine"):
        (data / "server" / name).parent.mkdir(parents=True, exist_ok=True)
        (data / "server" / name).write_text("now")
    (config / "server-token").write_text("now")
    (data / "server/node-token").symlink_to("token")
    reset.take_over(opened, data, config)
    left = {str(path.relative_to(data)): path.read_text() for path in data.rglob("*") if path.is_file()}
    assert left == {"server/db/snapshots/mine": "now", "server/token": "then server/token"}
    assert (config / "server-token").read_text() == "then etc/server-token"
    assert (config / "agent-token").stat().st_mode & 0o777 == 0o600
    (config / "registries.yaml").write_text("mine")
    reset.take_over(opened, data, config)
    assert (config / "registries.yaml").read_text() == "mine"


def test_a_reset_of_a_killed_run_that_ends_late_takes_nothing_from_the_next(tmp_path, monkeypatch):
    params = {"archive": None, "state": "reset", "timeout": 1, "data_dir": str(tmp_path)}
    module = SimpleNamespace(params=params, check_mode=False, run_command=None)
    folders = []

    def at_work(*arguments) -> str:
        folders.append(arguments[3])
        if len(folders) == 1:
            rke2_cluster_reset.reset_cluster(module)  # the other one, from its beginning to its end
        assert arguments[3].exists()
        return reset.SUCCESS

    monkeypatch.setattr(host, "describe", lambda _run, data_dir: {**MACHINE, "data_dir": data_dir})
    monkeypatch.setattr(reset, "refusals", lambda *_arguments: [])
    monkeypatch.setattr(reset, "reset", at_work)
    assert rke2_cluster_reset.reset_cluster(module)["confirmation"] == reset.SUCCESS
    assert len(folders) == 2
    assert list(tmp_path.iterdir()) == []


def test_a_compressed_snapshot_is_unpacked_first(tmp_path):
    """Some releases of RKE2 don't find one that they are told to restore."""
    packed = tmp_path / "snapshots/slipway-backup-s1-1.zip"
    packed.parent.mkdir()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr("slipway-backup-s1-1", "etcd")
    found = reset.plain(packed)
    assert found.read_text() == "etcd" and found.parent != packed.parent and found.stat().st_mode & 0o77 == 0
    assert reset.plain(found) == found


def test_the_closing_words_are_heard_with_a_log_file_too(tmp_path):
    words = reset.command("rke2", tmp_path / "x", 60, {"log": "/var/log/rke2.log", "etcd-s3": "true"}, RKE2)
    assert words[words.index("--cluster-reset") + 1 :] == [
        "--alsologtostderr", f"--cluster-reset-restore-path={tmp_path}/x", "--etcd-s3=false"
    ]  # fmt: skip
    assert reset.command("rke2", None, 60, {}, RKE2)[-2:] == ["server", "--cluster-reset"]


def test_a_snapshot_is_tried_again_while_rke2_takes_its_own_or_is_slow(tmp_path, monkeypatch):
    monkeypatch.setattr(backup, "PAUSE", 0)
    asked = []

    def run(command):
        asked.append(command)
        if len(asked) > 1:  # The second one is written after the command has given up.
            (tmp_path / f"slipway-backup-s1-{len(asked)}").touch()
        return (0, "", "") if len(asked) == 3 else (1, "", "see server log for details")

    assert backup.take_snapshot(run, "rke2", tmp_path, ["--etcd-s3=false"]).name == "slipway-backup-s1-3"
    assert asked == [["rke2", "etcd-snapshot", "save", "--name", "slipway-backup", "--etcd-s3=false"]] * 3


BROKEN = """#!/bin/sh
# As RKE2 does: without its store, and without a folder that it was told of, there is no snapshot.
echo 'level=warning msg="Unknown flag --token-file found in config.yaml, skipping"' >&2
folder=DECLARED s3=true
for word; do
    case $word in
        --etcd-s3=false) s3= ;;
        --etcd-snapshot-dir=*) folder=${word#*=} ;;
    esac
done
[ -z "$s3" ] || { echo 'failed to initialize S3 client' >&2; exit 1; }
[ -d "$folder" ] || { echo "stat $folder: no such file or directory" >&2; exit 1; }
[ "$2" != prune ] || { echo 'the disk says no' >&2; exit 1; }
touch "$folder/$4-s1-1"
"""


@pytest.mark.parametrize("declared", ["snapshots", "file/snapshots"])
def test_a_snapshot_before_a_change_needs_only_the_servers_disk(tmp_path, monkeypatch, declared):
    """Neither the store of RKE2's own snapshots nor the folder that was declared for them, which may be impossible."""
    (tmp_path / "file").touch()
    folder, rke2 = tmp_path / declared, tmp_path / "rke2"
    rke2.write_text(BROKEN.replace("DECLARED", str(folder)))
    rke2.chmod(0o755)
    (tmp_path / "config.yaml").write_text(f"etcd-s3: true\netcd-snapshot-dir: {folder}\n")
    monkeypatch.setattr(backup, "find_config_dir", lambda: tmp_path)
    monkeypatch.setattr(backup, "PAUSE", 0)

    def run(command):
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout, done.stderr

    path, problem = backup.keep_snapshot(run, str(rke2), str(tmp_path / "data"), "before-upgrade")
    assert path.name == "before-upgrade-s1-1" and path.exists()
    assert path.parent == (folder if declared == "snapshots" else tmp_path / "data/server/db/snapshots")
    # That old ones stay is told, without what RKE2 says at each call, and stops nothing.
    assert problem == "the disk says no"
    rke2.write_text(BROKEN.replace("DECLARED", "/nowhere").replace("--etcd-snapshot-dir=*", "--never"))
    with pytest.raises(KubeError, match="^Unable to take a snapshot of etcd: stat /nowhere: no such file"):
        backup.keep_snapshot(run, str(rke2), str(tmp_path / "data"), "before-upgrade")
