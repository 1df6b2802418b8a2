# SPDX-License-Identifier: GPL-3.0-or-later
"""Learning the SSH host keys of a VM that `repair` has started."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.plugin_utils import connect

from tests.unit.spec_check.example import changed
from tests.unit.steps.fake_run import FakeRun

EXISTING_LINE = "192.0.2.21 ssh-ed25519 SERVER\n"


@pytest.mark.parametrize(("port", "pattern"), [(22, "192.0.2.11"), (2222, "[192.0.2.11]:2222")])
def test_the_keys_of_a_started_vm_are_added_to_the_known_hosts(tmp_path, port, pattern):
    def proxmox_host_keys(names, **_options):
        return {"hosts": {name: {"address": "192.0.2.11", "keys": [f"ssh-ed25519 {name}"]} for name in names}}

    known_hosts = tmp_path / "known_hosts"
    known_hosts.write_text(EXISTING_LINE)
    run = FakeRun(changed(ssh__port=port), modules={"proxmox_host_keys": proxmox_host_keys}, folder=str(tmp_path))
    connect.learn_host_keys(run, "prod-lb1")
    assert known_hosts.read_text() == f"{EXISTING_LINE}{pattern} ssh-ed25519 prod-lb1\n"
