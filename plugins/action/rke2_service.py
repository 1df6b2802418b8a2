# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hands the variables of the role rke2_server or rke2_agent to the module."""

from __future__ import annotations

import json
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils._common.values import plain
from ..module_utils._node import configuration, service
from ..plugin_utils.failures import reports_failures


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        args = dict(self._task.args)
        # A server calls the servers its peers.
        names = {f"rke2_{args['type']}_{name}": name for name in service.OPTIONS}
        names["rke2_server_peers" if args["type"] == "server" else "rke2_agent_servers"] = "servers"
        node = plain({names[each]: self._templar.template(task_vars[each]) for each in names if each in task_vars})
        if args.pop("state", "") == "expected":
            found = configuration.texts(service.read(args["type"], node))
            return {**result, "changed": False, "sha256": configuration.checksum(found)}
        args.update(node=json.dumps(node), tokens=json.dumps(plain(args.get("tokens", []))))
        return {**result, **self._execute_module(module_args=args, task_vars=task_vars)}
