# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook as a job of AWX in check mode, for a cluster that doesn't exist yet, without any answers given."""

from __future__ import annotations

import json

import pytest
import yaml

from tests.functional.awx.test_awx_project import TOP, run
from tests.functional.pve_modules.helpers import SECRET, TOKEN, USER

# What a job says that can't do its work; one that isn't here ends well. Those that begin alike are `long`.
TELLS = {
    "add_host": "slipway_class: it is missing",
    "awx": "controller_host",
    "backup": "slipway_backup_dir is not given",
    "delete_host": "slipway_target_hosts is not given",
    "destroy": "-e slipway_confirm=prod",
    "join_host": "slipway_target_hosts is empty",
    "mirror": "Unable to fill the mirror",  # without the internet, and without a release
    "pool": "slipway_pool: it is missing",
    "reinstall_host": "slipway_target_hosts is not given",
    "release": "slipway_pool: it is missing",
    "restore": "slipway_restore_from is not given",
    "setup_control_server": "pxe_server_address",
    "setup_proxmox": "proxmox_host_token_file",
    "upgrade": "no server answers",
}
QUICK = ("add_host", "setup_control_server", "setup_proxmox")
PLAYBOOKS = sorted(path.stem for path in (TOP / "playbooks").glob("*.yml"))


@pytest.mark.parametrize(
    "verb", [pytest.param(each, marks=[] if each in QUICK else pytest.mark.long) for each in PLAYBOOKS]
)
def test_a_job_ends_well_or_says_what_it_needs(simulator, project, tmp_path, verb):
    variables = yaml.safe_load((project / "inventory/group_vars/all.yml").read_text())
    report = tmp_path / "report.json"
    job = {
        "playbook": "slipway.yml",
        # Nobody here can ask for a release.
        "extra_vars": {"verb": verb, "slipway_release_check": False, "slipway_report_file": str(report)},
        "files": {"/runner/env/cmdline": "--check"},
        "env": {
            "PROXMOX_HOST": "127.0.0.1",
            "PROXMOX_PORT": str(simulator.port),
            "PROXMOX_USER": USER,
            "PROXMOX_TOKEN_ID": TOKEN,
            "PROXMOX_TOKEN_SECRET": SECRET,
            "PROXMOX_CA_PATH": str(simulator.ca_path),
        },
    }
    snapshot = json.dumps({"all": {"vars": variables}, "_meta": {"hostvars": {}}})
    before = len(simulator.requests)
    code, text = run(job, project, snapshot, tmp_path / "job")
    if verb in TELLS:
        assert code != 0 and TELLS[verb] in text, text
    else:
        assert code == 0, text
        assert json.loads(report.read_text())["verb"] == verb
    assert [each for each in simulator.requests[before:] if each["method"] != "GET"] == []
    assert SECRET not in text and "Traceback" not in text and "filter plugin" not in text
