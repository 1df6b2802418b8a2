# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import sys
from unittest import mock

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox import module as proxmox_module


def test_the_hint_is_a_pip_command_for_the_running_python(monkeypatch):
    monkeypatch.setattr(proxmox_module.session, "IMPORT_ERROR", "Traceback")
    module = mock.Mock(**{"fail_json.side_effect": SystemExit})
    with pytest.raises(SystemExit):
        proxmox_module.run(module, dict)
    hint = module.fail_json.call_args.kwargs["error"]["way_out"]
    assert hint == f"Run: {sys.executable} -m pip install proxmoxer requests"
