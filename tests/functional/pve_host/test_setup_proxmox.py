# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook, as users run it: the example, on Proxmox VE as installed."""

from __future__ import annotations

import json
import os
import re
import stat
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.functional.pve_host.helpers import ENVIRONMENT, ROOT, read_environment
from tests.functional.pve_modules.helpers import ADMIN, machine
from tests.unit.spec_check.example import SPEC

TOP = Path(__file__).resolve().parents[3]
BIN = Path(sys.executable).parent
every_release = pytest.mark.parametrize(
    "simulator", ["8.4", pytest.param("9.1", marks=pytest.mark.long), "9.2"], indirect=True
)
newest = pytest.mark.parametrize("simulator", ["9.2"], indirect=True)


def play(host, *arguments, rc=0, credentials=ROOT, cwd=None, verb="setup_proxmox", **variables):
    """Run the playbook; what it printed and how many tasks changed something."""
    options = {**host.connection(), **dict.fromkeys(ROOT), **credentials}
    environment = {name: str(options[key]) for name, key in ENVIRONMENT.items() if options.get(key) is not None}
    done = subprocess.run(
        [
            str(BIN / "ansible-playbook"),
            "-i",
            str(TOP / "examples/setup_proxmox/inventory.yml"),
            str(TOP / f"playbooks/{verb}.yml"),
            "-e",
            json.dumps({"proxmox_host_token_file": str(host.file), **variables}),
            *arguments,
        ],
        capture_output=True,
        text=True,
        cwd=cwd or TOP,
        env={
            **{key: value for key, value in os.environ.items() if not key.startswith("PROXMOX_")},
            **environment,
            "ANSIBLE_CONFIG": str(TOP / "ansible.cfg"),
            "ANSIBLE_NOCOLOR": "1",
        },
        check=False,
    )
    text = done.stdout + done.stderr
    assert done.returncode == rc, text
    changed = re.search(r"localhost +: ok=\d+ +changed=(\d+)", text)
    return text, int(changed[1]) if changed else None


@every_release
def test_the_example(host):
    with host.only_reads():
        text, changed = play(host, "--check", "--diff")
    assert changed and "check mode: nothing was changed" in text and "would create pool prod" in text
    assert not host.file.exists()

    report = host.file.with_name("report.json")
    text, changed = play(host, "-vvv", "--diff", slipway_report_file=str(report))
    assert changed
    secret = read_environment(host.file)["api_token_secret"]
    assert "create pool prod" in json.loads(report.read_text())["changes"]
    assert secret not in text + report.read_text() and ROOT["api_password"] not in text + report.read_text()
    assert stat.S_IMODE(host.file.stat().st_mode) == 0o600
    for words in (
        "done: create pool prod",
        "done: enable no-subscription on pve2",
        "done: allow import on storage local",
        "/pool/prod SlipwayVM",
        f". {host.file}; set +a; ansible-playbook -i INVENTORY slipway.cluster.preflight",
    ):
        assert words in text
    shown = re.search(r'fingerprint: \\?"([0-9A-F:]+)', text)
    assert shown and shown[1].replace(":", "").lower() == host.sim.fingerprint.replace(":", "").lower()

    with host.only_reads():
        text, changed = play(host)
    assert changed == 0 and "nothing was changed" in text


@newest
def test_mapped_devices(host):
    """What the VMs of the specification use may be used."""
    hosts = {"prod-agent9": {"class": "agent", "vm": {"config": {"hostpci0": "mapping=gpu0", "usb0": "spice"}}}}
    play(host, slipway_hosts=hosts)
    assert {who for path, who, role in host.acl() if (path, role) == ("/mapping/pci/gpu0", "SlipwayMapping")} == {
        "slipway@pve",
        "slipway@pve!prod",
    }
    needs = {"pool": "prod", "mappings": ["pci/gpu0"], "options": ["args"]}
    lacks = host.token().ok("proxmox_cluster_info", needs=needs)["missing_privileges"]
    assert [lack["needed_for"].split(",")[0] for lack in lacks] == ["set args"]
    assert host.ok("proxmox_cluster_info", needs=needs)["missing_privileges"] == []
    assert play(host, slipway_hosts=hosts)[1] == 0


@newest
def test_taking_it_away(host):
    play(host)
    host.add_image()
    token = host.token()
    assert token.ok("proxmox_vms", cluster="prod", vmid_start=4000, vms=[machine()])["changed"]
    with host.no_writes():
        text, _changed = play(host, rc=2, proxmox_host_state="absent")
    assert "prod-agent1" in text and "is not empty" in text
    token.ok("proxmox_vms", cluster="prod", vmid_start=4000, vms=[{"name": "prod-agent1", "state": "absent"}])
    text, changed = play(host, proxmox_host_state="absent")
    assert changed and "done: delete pool prod" in text and not host.file.exists()
    assert host.sim.cluster.pools == {}


@newest
def test_an_administrators_token_in_variables(host):
    """They win over those of the environment, which may be the ones that were made before."""
    variables = {"proxmox_host_admin": ADMIN, "slipway_proxmox_api": {"api_user": "slipway@pve", "api_token_id": "x"}}
    odd = {"api_user": "slipway@pve", "api_token_id": "prod", "api_token_secret": "0"}
    text, changed = play(host, "-vvv", credentials=odd, **variables)
    assert changed and ADMIN["api_token_secret"] not in text


@newest
def test_the_token_itself_is_no_administrator(host):
    play(host)
    values = read_environment(host.file)
    text, _changed = play(host, rc=2, credentials={key: values[key] for key in ROOT if key in values})
    assert "Run it as an administrator" in text


@newest
def test_a_file_beside_the_user(host, tmp_path):
    """Not beside the playbook, which may be in an installed collection."""
    text, _changed = play(host, cwd=tmp_path, proxmox_host_token_file="here.yml")
    assert (tmp_path / "here.yml").exists() and f"-e @{tmp_path / 'here.yml'}" in text


@pytest.mark.parametrize(
    ("variables", "words"),
    [
        ({"slipway_proxmox": {"nodes": ["pve1"]}}, "slipway_proxmox.pool: it is missing"),
        ({"slipway_proxmox": {"pool": "prod", "nodes": ["pve1"], "stroage": "x"}}, "slipway_proxmox.stroage"),
        ({"proxmox_host_token_file": ""}, "Set token_file, with setup_proxmox by -e proxmox_host_token_file"),
    ],
)
@newest
def test_refusals(host, variables, words):
    with host.no_writes():
        text, _changed = play(host, rc=2, **variables)
    assert words in text
    assert host.sim.cluster.pools == {} and "slipway@pve" not in host.sim.cluster.users.users


@newest
def test_a_token_that_is_held_back_ends_in_failure(host):
    play(host)
    host.sim.cluster.users.grant("/storage/local", "user", "slipway@pve", "NoAccess")
    text, _changed = play(host, rc=2)
    assert "Datastore.AllocateSpace on /storage/local" in text and "NoAccess" in text


@newest
def test_the_driver_for_volumes_gets_a_token_that_may_do_no_more(host):
    file, storage = host.file.with_name("storage.yml"), {"slipway_storage": {"proxmox": {"storage": "local-lvm"}}}
    text, _changed = play(host, proxmox_host_storage_token_file=str(file), **storage)
    api = yaml.safe_load(file.read_text())["slipway_storage_api"]
    assert api["api_token_secret"] not in text and str(file) in text
    own = {(path, role) for path, who, role in host.acl() if who == "slipway@pve!prod-volumes"}
    assert own == {
        ("/nodes", "SlipwayNodeStatus"),
        ("/pool/prod", "SlipwayVolumeUse"),
        ("/storage/local-lvm", "SlipwayVolume"),
    }
    assert play(host, **storage)[1] == 0

    cluster = {**SPEC, **storage, "slipway_release_check": False}
    assert "default class proxmox on local-lvm" in play(host, verb="preflight", slipway_storage_api=api, **cluster)[0]
    # The cluster's own token may much more, but not delete volumes.
    other = {**api, **{key: read_environment(host.file)[key] for key in ("api_token_id", "api_token_secret")}}
    text, _changed = play(host, verb="preflight", rc=2, slipway_storage_api=other, **cluster)
    assert "lacks Datastore.Allocate on /storage/local-lvm" in " ".join(text.split())
    play(host, proxmox_host_state="absent", proxmox_host_storage_token_file=str(file))
    assert not file.exists() and "slipway@pve" not in host.sim.cluster.users.users
