# SPDX-License-Identifier: GPL-3.0-or-later
"""examples/awx-project: put into AWX by the playbook, then started as AWX starts it, with ansible-runner."""

from __future__ import annotations

import base64
import json
import os
import re
import shutil
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path

import yaml

from tests.blackbox.artifacts import build_tarball
from tests.functional.awx.conftest import PROJECT
from tests.functional.pve_modules.helpers import SECRET, TOKEN, USER
from tests.lab.awx import rules
from tests.lab.awx.jobs import injected
from tests.lab.awx.server import PASSWORD
from tests.lab.awx.server import TOKEN as AWX_TOKEN

TOP = Path(__file__).resolve().parents[3]
BIN = Path(sys.executable).parent
OURS = ("PROXMOX_", "CONTROLLER_", "ANSIBLE_")
CLEAN = {name: value for name, value in os.environ.items() if not name.startswith(OURS)}


def set_up(simulator, awx, project, *arguments, inventory="inventory/hosts.yml"):
    """The playbook as an administrator runs it, in the folder of the project."""
    done = subprocess.run(
        [str(BIN / "ansible-playbook"), "-i", inventory, "slipway.cluster.awx", *arguments],
        capture_output=True,
        text=True,
        cwd=project,
        env={
            **CLEAN,
            "ANSIBLE_COLLECTIONS_PATH": str(TOP / "collections"),
            "ANSIBLE_NOCOLOR": "1",
            "CONTROLLER_HOST": awx.url,
            "CONTROLLER_OAUTH_TOKEN": AWX_TOKEN,
            "PROXMOX_HOST": "127.0.0.1",
            "PROXMOX_PORT": str(simulator.port),
            "PROXMOX_USER": USER,
            "PROXMOX_TOKEN_ID": TOKEN,
            "PROXMOX_TOKEN_SECRET": SECRET,
            "PROXMOX_CA_PATH": str(simulator.ca_path),
        },
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def launch(awx, user, path, name, **answers):
    """What the button does."""
    key = next(key for key, each in awx.state.records[path].items() if each["name"] == name)
    body = json.dumps({"extra_vars": answers}).encode()
    request = urllib.request.Request(f"{awx.url}/api/v2/{path}/{key}/launch/", body)
    request.add_header("Authorization", "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode())
    try:
        with urllib.request.urlopen(request) as answer:
            return answer.status, json.load(answer)
    except urllib.error.HTTPError as error:
        return error.code, json.load(error)


def private_folder(given, project, folder):
    """A folder as AWX makes one for each run, and the environment: what credentials inject, and nobody's home."""
    for name in ("env", "inventory", "home"):
        (folder / name).mkdir(parents=True)
    shutil.copytree(project, folder / "project")
    for path, text in given["files"].items():
        (folder / path.removeprefix("/runner/")).write_text(text)
    environment = {name: value.replace("/runner", str(folder)) for name, value in given["env"].items()}
    return {**environment, "HOME": str(folder / "home"), "ANSIBLE_COLLECTIONS_PATH": str(TOP / "collections")}


def sync(awx, project, folder):
    """What the inventory has after AWX has read its source."""
    source = next(iter(awx.state.records["inventory_sources"].values()))
    environment = private_folder(injected(awx.state, [source["credential"]]), project, folder)
    done = subprocess.run(
        [str(BIN / "ansible-inventory"), "-i", source["source_path"], "--list", "--export"],
        cwd=folder / "project",
        env={"PATH": os.environ["PATH"], **environment},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0 and "WARNING" not in done.stderr, done.stderr
    return done.stdout


def run(job, project, snapshot, folder):
    """As AWX has ansible-runner do it, with the inventory as a script."""
    environment = private_folder(job, project, folder)
    script = folder / "inventory/hosts"
    script.write_text(f"#!/usr/bin/env python3\nprint({snapshot!r})\n")
    script.chmod(0o700)
    (folder / "env/envvars").write_text(json.dumps(environment))
    (folder / "env/extravars").write_text(json.dumps(job["extra_vars"]))
    done = subprocess.run(
        [str(BIN / "ansible-runner"), "run", str(folder), "-p", job["playbook"]],
        capture_output=True,
        text=True,
        env={**CLEAN, "PATH": f"{BIN}:{os.environ['PATH']}"},
        check=False,
    )
    return done.returncode, done.stdout + done.stderr


def test_from_the_playbook_to_a_job(simulator, awx, project, tmp_path):
    variables = yaml.safe_load((project / "inventory/group_vars/all.yml").read_text())
    awx.state.repositories[variables["awx_project_url"]] = rules.playbooks(project)
    key = ["-e", f"awx_ssh_key_file={tmp_path}/key"]
    before = len(simulator.requests)
    text = set_up(simulator, awx, project, "--check", "--diff", *key)
    assert awx.writes == [] and "check mode: nothing was changed" in text and "would create project prod" in text

    report = tmp_path / "report.json"
    text = set_up(simulator, awx, project, "-vvv", "--diff", *key, "-e", f"slipway_report_file={report}")
    assert "done: create project prod" in text and 'launch the template \\"prod preflight\\"' in text
    assert "create project prod" in json.loads(report.read_text())["changes"]
    text += report.read_text()
    for secret in (SECRET, "OPENSSH", AWX_TOKEN):
        assert secret not in text
    assert len(simulator.requests) == before, "it also works while Proxmox VE is silent"
    secrets = [each["ssh_key_data"] for each in awx.state.secrets.values() if "ssh_key_data" in each]
    assert secrets == [(tmp_path / "key").read_text()]
    writes = len(awx.writes)
    text = set_up(simulator, awx, project, inventory="inventory")
    assert len(awx.writes) == writes and re.search(r"changed=0 .*failed=0", text) and "nothing was changed" in text

    unchecked = '{"slipway_proxmox_api": {"validate_certs": false}}'
    text = set_up(simulator, awx, project, "--check", "--diff", "-e", unchecked)
    assert "would change credential prod Proxmox VE: inputs" in text and '"insecure": true' in text

    awx.add_user("olga", "prod operators")
    awx.add_user("adam", "prod admins")
    host = {"slipway_target_hosts": "prod-agent2", "slipway_confirm": "prod-agent2"}
    assert launch(awx, "olga", "workflow_job_templates", "prod delete_host", **host)[0] == 403
    assert launch(awx, "adam", "workflow_job_templates", "prod delete_host", **host)[0] == 201
    for user in ("olga", "adam"):
        assert launch(awx, user, "job_templates", "prod delete_host (after approval)", **host)[0] == 403
    assert launch(awx, "olga", "job_templates", "prod add_host")[0] == 400
    status, job = launch(awx, "olga", "job_templates", "prod add_host", slipway_class="agent", slipway_purge="1")
    assert status == 201 and job["ignored_fields"] == {"slipway_purge": "1"}
    assert job["extra_vars"]["verb"] == "add_host" and job["extra_vars"]["slipway_class"] == "agent"

    status, job = launch(awx, "olga", "job_templates", "prod preflight")
    assert status == 201 and job["extra"] == {} and SECRET not in json.dumps(job["extra_vars"])
    snapshot = sync(awx, project, tmp_path / "sync")
    assert SECRET not in snapshot
    code, text = run(job, project, snapshot, tmp_path / "job")
    assert code == 0, text
    assert "preflight of prod" in text and "prod-agent2" in text and SECRET not in text
    assert "==> begin" in text


def test_the_execution_environment(builder, tmp_path):
    """What ansible-builder makes of the example, without building the image."""
    project = shutil.copytree(PROJECT, tmp_path / "project")
    tarball = shutil.copy(build_tarball(), project / "slipway-cluster.tar.gz")
    done = subprocess.run(
        [str(builder), "create", "--context", str(tmp_path / "context")],
        cwd=project,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    steps = (tmp_path / "context/Dockerfile").read_text()
    assert "python3.12" in steps and "ansible-core" in steps
    asked = yaml.safe_load((tmp_path / "context/_build/requirements.yml").read_text())
    (collection,) = asked["collections"]
    assert (tmp_path / "context/_build" / collection["name"]).read_bytes() == tarball.read_bytes()
    told = subprocess.run(
        [str(builder), "introspect", str(TOP / "collections")], capture_output=True, text=True, check=True
    ).stdout
    needs = yaml.safe_load(told)
    for kind, file in {"python": "requirements", "system": "bindep"}.items():
        own = [line.partition("#")[0].strip() for line in needs[kind] if "slipway.cluster" in line]
        assert own == (TOP / f"meta/ee-{file}.txt").read_text().splitlines()
    assert "ipmitool" in own, "machine_power runs it on the controller"
