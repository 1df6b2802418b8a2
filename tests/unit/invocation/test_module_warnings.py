# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from unittest import mock

from ansible_collections.slipway.cluster.plugins.plugin_utils.run import STATE, Run


def test_warning_objects_of_a_module_are_passed_on_unchanged():
    """As a string, the warning object of ansible-core 2.19 and later reads `WarningSummary(event=Event(...))`."""
    warning, action = object(), mock.Mock()
    action._execute_module.return_value = {"warnings": [warning]}
    run = Run(action, {STATE: {"verb": "site"}})
    run.module("proxmox_vms")
    assert run.warnings == [warning]
