# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts get their groups and variables during a run. ansible-core 2.21 changed how an action plugin does that."""

from __future__ import annotations

from tests.functional.playbooks.helpers import write_inventory
from tests.play import run_play


def test_preflight_connects_to_an_existing_host(tmp_path):
    server = {"ansible_host": "127.0.0.1", "ansible_port": 9}
    groups = {"all": {"vars": {"slipway_cluster": "home"}}, "rke2_server": {"hosts": {"pc1": server}}}
    result = run_play(
        tmp_path, write_inventory(tmp_path, groups), "slipway.cluster.preflight", slipway_release_check=False
    )
    assert "fatal: [pc1]: UNREACHABLE!" in result.stdout
