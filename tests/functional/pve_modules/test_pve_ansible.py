# SPDX-License-Identifier: GPL-3.0-or-later
"""As users run them: packed by ansible, with module_defaults; the action group and the documentation are complete."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest
import yaml

from tests.functional.pve_modules.helpers import machine

TOP = Path(__file__).resolve().parents[3]
BIN = Path(sys.executable).parent
OURS = sorted(
    path.stem
    for pattern in ("proxmox_*.py", "cluster_record*.py", "machine_power.py")
    for path in (TOP / "plugins/modules").glob(pattern)
)


def run(*command, **environment):
    return subprocess.run(
        [str(BIN / command[0]), *command[1:]],
        capture_output=True,
        text=True,
        cwd=TOP,
        env={**os.environ, "ANSIBLE_CONFIG": str(TOP / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1", **environment},
    )


def test_ad_hoc(lab):
    arguments = {**lab.connection(), "cluster": "prod", "vmid_start": 4000, **machine()}
    for action in ("created", "unchanged"):
        result = run(
            "ansible",
            "localhost",
            "-m",
            "slipway.cluster.proxmox_vm",
            "-a",
            json.dumps(arguments),
            ANSIBLE_STDOUT_CALLBACK="ansible.builtin.minimal",
            ANSIBLE_CALLBACK_RESULT_FORMAT="json",
        )
        assert result.returncode == 0, result.stdout + result.stderr
        assert f'"action": "{action}"' in result.stdout
        assert arguments["api_token_secret"] not in result.stdout


def test_a_playbook_with_the_action_group(lab, tmp_path):
    play = [
        {
            "hosts": "localhost",
            "gather_facts": False,
            "module_defaults": {"group/slipway.cluster.proxmox": lab.connection()},
            "tasks": [
                {
                    "slipway.cluster.cluster_record": {
                        "cluster": "prod",
                        "nodes": ["pve1"],
                        "pool": "prod",
                        "vmid_start": 4000,
                        "lock": "acquired",
                    },
                    "register": "lock",
                },
                {
                    "slipway.cluster.cluster_record": {
                        "cluster": "prod",
                        "lock": "renewed",
                        "lock_nonce": "{{ lock.nonce }}",
                    }
                },
                {"slipway.cluster.cluster_record_info": {"cluster": "prod"}, "register": "info"},
                {
                    "ansible.builtin.assert": {
                        "that": [
                            "info.locked",
                            "'ansible-playbook' in lookup('file', '/proc/' ~"
                            " info.record.lock.controller.pid ~ '/cmdline')",
                        ]
                    }
                },
                {"slipway.cluster.proxmox_cluster_info": {}},
                {"slipway.cluster.proxmox_vm_info": {}},
            ],
        }
    ]
    path = tmp_path / "play.yml"
    path.write_text(yaml.safe_dump(play))
    result = run("ansible-playbook", str(path))
    assert result.returncode == 0, result.stdout + result.stderr
    # That run is over, so its lock is stale for everybody on this host.
    assert lab.ok("cluster_record", cluster="prod", lock="acquired")["changed"]


@pytest.fixture
def short_path():
    """A directory that can serve as TMPDIR. ansible-core 2.22 puts a Unix socket there, whose path has 107 bytes."""
    with tempfile.TemporaryDirectory() as directory:
        yield Path(directory)


def test_a_run_keeps_its_lock_until_it_is_killed(lab, short_path):
    """Far beyond its two seconds; and nobody has to wait for them when the run is gone."""

    def play(path, *tasks):
        defaults = {"group/slipway.cluster.proxmox": lab.connection()}
        only = {"hosts": "localhost", "gather_facts": False, "module_defaults": defaults, "tasks": [*tasks]}
        path.write_text(json.dumps([only]))
        return path

    def lock():
        return lab.ok("cluster_record_info", cluster="prod")["record"].get("lock")

    def wait(condition, what):
        deadline = time.monotonic() + 60
        while not condition():
            assert time.monotonic() < deadline, what
            time.sleep(0.1)

    take = {"cluster": "prod", "nodes": ["pve1"], "pool": "prod", "vmid_start": 4000, "lock": "acquired", "lock_ttl": 2}
    run = {"cluster": "prod", "nonce": "{{ taken.nonce }}", "folder": str(short_path), "lock_ttl": 2}
    known = {"slipway__run": run, "slipway_proxmox_api": lab.connection()}
    long = play(
        short_path / "long.yml",
        {"slipway.cluster.cluster_record": take, "register": "taken"},
        {"ansible.builtin.include_tasks": str(TOP / "playbooks/phases/tasks/keep_lock.yml"), "vars": known},
        {"ansible.builtin.shell": f"echo $$ >{short_path}/sleeper; exec sleep 600"},
    )
    sleeper = short_path / "sleeper"
    (short_path / "tmp").mkdir()
    places = {"HOME": str(short_path), "TMPDIR": str(short_path / "tmp")}
    environment = {**os.environ, "ANSIBLE_CONFIG": str(TOP / "ansible.cfg"), **places}
    process = subprocess.Popen(
        [BIN / "ansible-playbook", long], cwd=TOP, env=environment, stdout=subprocess.DEVNULL, start_new_session=True
    )
    try:
        wait(lock, "the lock is taken")
        first = lock()
        wait(lambda: lock()["expires"] > first["expires"], "the lock is renewed")
        assert lock()["nonce"] == first["nonce"]
        # Where the machine is slow, the lock is renewed before the role has ended.
        wait(lambda: sleeper.exists() and sleeper.read_text(), "the task after the role has begun")
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait(10)
        # A worker of Ansible is a group of its own, and lives as long as its task.
        if sleeper.exists():
            os.kill(int(sleeper.read_text()), signal.SIGKILL)
    ended = time.monotonic()
    wait(lambda: lock() is None, "the lock is given back")
    assert time.monotonic() - ended < 2
    directories = ("tmp", ".ansible_async", ".ansible/tmp")
    left = [path.name for directory in directories for path in short_path.glob(f"{directory}/*")]
    # A run that is killed can't remove Ansible's own folders; nothing of ours stays.
    assert left and all(name.startswith(("ansible", "pymp-")) for name in left), left


def test_the_action_group_has_every_module():
    runtime = yaml.safe_load((TOP / "meta/runtime.yml").read_text())
    assert runtime["action_groups"]["proxmox"] == OURS


@pytest.fixture(scope="module")
def docs():
    names = [f"slipway.cluster.{name}" for name in OURS]
    result = run("ansible-doc", "-t", "module", "-j", *names)
    assert result.returncode == 0, result.stderr
    return json.loads(result.stdout)


@pytest.mark.parametrize("name", OURS)
def test_the_documentation_agrees_with_the_options(docs, name):
    import importlib
    from unittest import mock

    module = importlib.import_module(f"ansible_collections.slipway.cluster.plugins.modules.{name}")
    caught = {}

    class Stop(Exception):
        pass

    def stop(argument_spec, **_kwargs):
        caught.update(argument_spec)
        raise Stop

    with (
        mock.patch("ansible_collections.slipway.cluster.plugins.module_utils._proxmox.module.AnsibleModule", stop),
        pytest.raises(Stop),
    ):
        module.main()

    def compare(options, spec, where):
        assert set(options) == set(spec), where
        for key, value in spec.items():
            doc = options[key]
            assert doc["description"], f"{where}.{key}"
            assert doc["type"] == value["type"], f"{where}.{key}"
            for item in ("default", "choices", "elements"):
                assert doc.get(item) == value.get(item), f"{where}.{key}.{item}"
            assert bool(doc.get("required")) == bool(value.get("required")), f"{where}.{key}"
            compare(doc.get("suboptions") or {}, value.get("options") or {}, f"{where}.{key}")

    doc = docs[f"slipway.cluster.{name}"]
    compare(doc["doc"]["options"], caught, name)
    assert doc["doc"]["attributes"]["check_mode"]["support"] == "full"
    assert doc["doc"]["version_added"] == "1.0.0"
    assert yaml.safe_load(doc["examples"]), "no examples"
    assert doc["return"]


@pytest.mark.parametrize("name", OURS)
def test_the_examples_name_real_options(docs, name):
    doc = docs[f"slipway.cluster.{name}"]
    for task in yaml.safe_load(doc["examples"]):
        (module,) = [key for key in task if key.startswith("slipway.cluster.")]
        assert set(task[module]) <= set(doc["doc"]["options"])
