# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hands slipway_pool to the module, and restarts the machines that wait for their wipe."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils._cluster.spec.normal import normalise
from ..module_utils._common.values import plain
from ..module_utils._netboot.installation import InstallError
from . import pxe_install


class ActionModule(pxe_install.ActionModule):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = ActionBase.run(self, tmp, task_vars)
        self.variables, options = task_vars or {}, dict(self._task.args)
        declared = plain(self.variable("slipway_pool"))
        normal = normalise({"slipway_pool": declared})["pool"]
        machines = {name: {key: each[key] for key in ("mac", "labels")} for name, each in normal.items()}
        self.config = {"machines": machines, **({"config": options["config"]} if "config" in options else {})}
        result.update(self._execute_module("slipway.cluster.pxe_pool", {**options, **self.config}, task_vars=task_vars))
        waiting = (
            [] if self._task.check_mode else [each for each in result.get("machines", []) if each["needs_restart"]]
        )
        self.local = self.on_controller()
        try:
            for row in waiting:
                try:
                    result["changed"] |= self.restart(row, declared[row["name"]].get("power") or {})
                except InstallError as error:
                    words = f"{row['name']} is wiped, and then free, at its next boot from the network: {error}"
                    result.setdefault("warnings", []).append(words)
        finally:
            self.local.cleanup()
        return result

    def restart(self, row: dict[str, Any], power: dict[str, Any]) -> bool:
        """Send a machine to the network; False if that is no longer needed."""
        if power.get("driver", "manual") in ("manual", "wol"):
            raise InstallError("nothing can switch it off, so restart it yourself.")
        # Asked again: while others were switched, it may have been wiped and claimed.
        if row not in self.run_on_server("pxe_pool")["machines"]:
            return False
        self.run_on_controller("machine_power", name=row["name"], power=power, state="off", shutdown_timeout=0)
        self.run_on_controller("machine_power", name=row["name"], power=power, boot="prefer_network")
        self.run_on_server("pxe_pool", restarted=[row["name"]])
        return True
