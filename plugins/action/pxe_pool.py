# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hands slipway_pool to the module, and does what needs the machines' power switches."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils._cluster.spec.normal import normalise
from ..module_utils._common.values import plain
from ..module_utils._netboot.installation import InstallError
from ..plugin_utils.failures import reports_failures
from . import pxe_install


class ActionModule(pxe_install.ActionModule):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = ActionBase.run(self, tmp, task_vars)
        self.variables, options = task_vars or {}, dict(self._task.args)
        declared = plain(self.variable("slipway_pool"))
        normal = normalise({"slipway_pool": declared})["pool"]
        machines = {name: {key: each[key] for key in ("mac", "labels")} for name, each in normal.items()}
        self.config = {"machines": machines, **({"config": options["config"]} if "config" in options else {})}
        # A magic packet can't switch anything off, nor tell what is on.
        switched = [name for name, each in normal.items() if each["power"]["driver"] not in (None, "manual", "wol")]
        self.switches = {
            name: {"name": name, "mac": normal[name]["mac"], "power": declared[name]["power"]} for name in switched
        }
        self.local = self.on_controller()
        try:
            running = self.find_running(options["claims"]) if options.get("claims") else []
            result.update(self.ask_pool(**options, running=running))
            for row in [] if self._task.check_mode else result.get("machines", []):
                try:
                    result["changed"] |= row["needs_restart"] and self.restart(row)
                except InstallError as error:
                    words = f"{row['name']} is wiped, and then free, at its next boot from the network: {error}"
                    result.setdefault("warnings", []).append(words)
        finally:
            self.local.cleanup()
        return result

    def ask_pool(self, **options: Any) -> dict[str, Any]:
        return self._execute_module("slipway.cluster.pxe_pool", {**options, **self.config}, task_vars=self.variables)

    def find_running(self, claims: list[dict[str, Any]]) -> list[str]:
        """Machines without an entry that these claims would get, and that are not known to be off.

        The boot server may have lost its entries, and they may be at work.
        """
        is_check, is_on = self._task.check_mode, {}
        self._task.check_mode = self.local._task.check_mode = True
        try:
            while True:
                running = [name for name, on in is_on.items() if on]
                new = self.ask_pool(claims=claims, running=running).get("unknown", [])
                unasked = [name for name in new if name in self.switches and name not in is_on]
                if not unasked:
                    return running
                is_on.update({name: self.may_be_on(name) for name in unasked})
        finally:
            self._task.check_mode = self.local._task.check_mode = is_check

    def may_be_on(self, name: str) -> bool:
        """In check mode only."""
        try:
            return self.run_on_controller("machine_power", **self.switches[name], state="off")["changed"]
        except InstallError:
            return True

    def restart(self, row: dict[str, Any]) -> bool:
        """Send a machine to the network; False if that is no longer needed."""
        name = row["name"]
        if name not in self.switches:
            raise InstallError("nothing can switch it off, so restart it yourself.")
        # Asked again: while others were switched, it may have been wiped and claimed.
        if row not in self.run_on_server("pxe_pool")["machines"]:
            return False
        self.run_on_controller("machine_power", **self.switches[name], state="off", shutdown_timeout=0)
        self.run_on_controller("machine_power", **self.switches[name], boot="prefer_network")
        self.run_on_server("pxe_pool", restarted=[name])
        return True
