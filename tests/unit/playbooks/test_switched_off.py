# SPDX-License-Identifier: GPL-3.0-or-later
"""What a variable has switched on, it switches off: the plays on this machine, with a kubectl that only takes notes."""

from __future__ import annotations

import json
from pathlib import Path

import yaml

from tests.play import run_play

TOP = Path(__file__).resolve().parents[3]


def run(folder: Path, play: dict, **variables: object) -> str:
    here = {"hosts": "localhost", "connection": "local", "gather_facts": False}
    (folder / "play.yml").write_text(json.dumps([{**play, **here}]))
    done = run_play(folder, "play.yml", **variables)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_kured_goes_once_and_only_ours(tmp_path):
    manifest, kubectl, log = (tmp_path / name for name in ("server/manifests/slipway-kured.yaml", "bin/kubectl", "log"))
    for path in (manifest, kubectl):
        path.parent.mkdir(parents=True)
    kubectl.write_text(f'#!/bin/sh\necho "$@" | tee -a {log}\n')
    kubectl.chmod(0o755)
    found = yaml.safe_load((TOP / "playbooks/phases/addons.yml").read_text())
    (play,) = [each for each in found if each["name"] == "Reboot daemon and add-ons"]
    given = {
        "slipway__run": {"folder": str(tmp_path)},
        "slipway_has_kured": False,
        "slipway_addons": {},
        "kured_data_dir": str(tmp_path),
        "slipway_machine": {"state": "joined"},
    }
    assert "changed=0" in run(tmp_path, play, **given) and not log.exists()
    manifest.touch()
    assert "changed=2" in run(tmp_path, play, **given) and not manifest.exists()
    assert "helmcharts.helm.cattle.io/kured addons.k3s.cattle.io/slipway-kured" in log.read_text()
    assert "changed=0" in run(tmp_path, play, **given)
