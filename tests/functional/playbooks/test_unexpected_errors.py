# SPDX-License-Identifier: GPL-3.0-or-later
"""A bug in an action plugin is reported as one, and leaves neither the lock nor temporary files behind."""

from __future__ import annotations

import tempfile
from pathlib import Path

from tests.functional.playbooks.helpers import assert_refused, output, vm_cluster, write_inventory
from tests.functional.pve_modules.helpers import Lab
from tests.play import run_play

# ansible-playbook loads this callback in its main process, and the workers inherit the defect.
SABOTAGE = """
from ansible.plugins.callback import CallbackBase
from ansible_collections.slipway.cluster.plugins.plugin_utils import provision

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "sabotage"

def defective_function(run):
    return {}["id"]

provision._hosts_to_make = defective_function
"""


def test_a_bug_in_a_step(pve, tmp_path):
    inventory = write_inventory(tmp_path, {"all": {"vars": vm_cluster(pve)}})
    (tmp_path / "sabotage.py").write_text(SABOTAGE)
    with tempfile.TemporaryDirectory() as temporary:
        environment = {"ANSIBLE_CALLBACK_PLUGINS": str(tmp_path), "TMPDIR": temporary}
        result = run_play(tmp_path, inventory, "slipway.cluster.provision", "-vvv", env=environment)
        assert list(Path(temporary).glob("slipway.*")) == []
    assert_refused(result, "in the phase provision", "KeyError: 'id'. This is a bug", "in defective_function")
    assert not Lab(pve).ok("cluster_record_info", cluster="home")["locked"]


def test_a_failed_task_leaves_no_temporary_files(tmp_path):
    """No step of ours sees this failure, so the main process has to clean up."""
    server = {"ansible_host": "127.0.0.1", "ansible_port": 9}
    variables = {"slipway_cluster": "home", "slipway_distribution": "rke2"}
    inventory = write_inventory(tmp_path, {"all": {"vars": variables}, "rke2_server": {"hosts": {"pc1": server}}})
    with tempfile.TemporaryDirectory() as temporary:
        # An extra variable hides the registered state, so the condition of the second task fails.
        result = run_play(tmp_path, inventory, "slipway.cluster.status", env={"TMPDIR": temporary}, slipway__run={})
        assert list(Path(temporary).glob("slipway.*")) == []
    assert result.returncode != 0, output(result)
