# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module, and on a server that keeps the cluster's record leaves a relay to it behind."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils.failures import reports_failures
from ..plugin_utils.relay import start_relay


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = {**super().run(tmp, task_vars), **self._execute_module(task_vars=task_vars)}
        relay = self._task.args.get("relay")
        if relay and "claim" in result:
            start_relay(self._low_level_execute_command, relay["cluster"], Path(relay["socket"]))
        return result
