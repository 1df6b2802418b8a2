# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module, and tells how far the machine's clock is from the controller's."""

from __future__ import annotations

import time
from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils.failures import reports_failures


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        before = time.time()
        result.update(self._execute_module(task_vars=task_vars))
        after = time.time()
        if "clock" in result:
            # The module began after `before` and ended before `after`: the truth lies between.
            began, ended = result["clock"]
            result["clock"] = [round(ended - after, 3), round(began - before, 3)]
        return result
