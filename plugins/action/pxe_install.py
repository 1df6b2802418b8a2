# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs modules on the boot server, to which the task is delegated, and on the controller (see the module)."""

from __future__ import annotations

import copy
import time
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader
from ansible.utils.display import Display

from ..module_utils._cluster.spec.pool import find_power
from ..module_utils._common.options import argument_spec, flag, items, option
from ..module_utils._common.progress import Progress
from ..module_utils._netboot.installation import Installation, InstallError
from ..module_utils._netboot.machines import bare_metal_results
from ..plugin_utils.failures import reports_failures

OPTIONS = {
    "stage": option(
        "V(begin) makes the entries, V(finish) switches on and waits.", choices=["begin", "finish"], required=True
    ),
    "spec": option("The specification in its normal form.", "dict", required=True),
    "machines": option("The machines to install, as the role takes them.", "list", elements="dict", required=True),
    "known": items("Entries of the cluster. Those of the machines' former network cards are removed.", "dict"),
    "again": flag("Install also what has been installed before or has failed."),
    "wipe": flag("Install also onto a disk that holds something."),
    "timeout": option("Seconds that the installations may take.", "int", default=3600),
    "begun": items("What V(begin) returned.", "dict"),
    "restarted": items("Names of machines that were restarted since then."),
    "config": option("The boot server's settings, if they aren't at their usual place.", "path"),
}


def tell(name: str, text: str) -> None:
    """Show a line while the task goes on; the callback progress does, if it is there."""
    progress = Progress("pxe_install")
    if progress.path:
        progress(text, name=name)
    else:
        Display().display(f"{name}: {text}")


class ActionModule(ActionBase):
    _supports_check_mode = True
    _requires_connection = True

    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _unused, options = self.validate_argument_spec(argument_spec(OPTIONS))
        self.variables = task_vars or {}
        self.config = {"config": options["config"]} if options["config"] else {}
        self.local = self.on_controller()
        # They may hold secrets, so they are read where they are, and no part of the task.
        hosts, pool, ssh = (self.variable(f"slipway_{name}") for name in ("hosts", "pool", "ssh"))
        installation = Installation(
            machines=options["machines"],
            spec=options["spec"],
            power={each["name"]: find_power(each, hosts, pool) for each in options["machines"]},
            server=self.run_on_server,
            controller=self.run_on_controller,
            tell=tell,
            again=options["again"],
            wipe=options["wipe"],
            password_hash=ssh.get("password_hash") or None,
        )
        try:
            stage = self.begin if options["stage"] == "begin" else self.finish
            result.update(stage(installation, options))
        except InstallError as error:
            raise AnsibleActionFail(str(error)) from error
        finally:
            self.local.cleanup()
        return result

    def begin(self, installation: Installation, options: dict[str, Any]) -> dict[str, Any]:
        installation.refuse_members()
        begun = installation.arm_all(options["known"])
        reached = self.variables["groups"].get("slipway_connected", []) if options["again"] else []
        return {
            "changed": any(each["changed"] for each in begun),
            "begun": [{key: each[key] for key in ("changed", "entry")} for each in begun],
            "results": bare_metal_results(begun),
            "restart": [each for each in installation.without_switch(begun) if each["name"] in reached],
        }

    def finish(self, installation: Installation, options: dict[str, Any]) -> dict[str, Any]:
        began = time.time()
        installation.switch_on(options["begun"], options["restarted"])
        entries = installation.wait(options["begun"], options["timeout"] - (time.time() - began))
        results = bare_metal_results(options["begun"], entries, time.time(), installation.unswitched)
        return {"changed": any(each["changed"] for each in results), "results": results}

    def variable(self, name: str) -> dict[str, Any]:
        return self._templar.template(self.variables.get(name) or {}) or {}

    def on_controller(self) -> ActionModule:
        """This action once more, for modules on the controller."""
        local = copy.copy(self)
        local._task = self._task.copy()
        local._task.delegate_to = None
        local._connection = connection_loader.get("ansible.builtin.local", self._play_context, None)
        return local

    def run_on_server(self, module: str, /, **arguments: Any) -> dict[str, Any]:
        config = self.config if module.startswith("pxe_") else {}
        return self.checked(
            self._execute_module(f"slipway.cluster.{module}", {**config, **arguments}, task_vars=self.variables)
        )

    def run_on_controller(self, module: str, /, **arguments: Any) -> dict[str, Any]:
        python = {"ansible_python_interpreter": self.variables["ansible_playbook_python"]}
        arguments = {**self.variable("slipway_proxmox_api"), **arguments}
        result = self.local._execute_module(
            f"slipway.cluster.{module}", arguments, task_vars={**self.variables, **python}
        )
        return self.checked(result)

    def checked(self, result: dict[str, Any]) -> dict[str, Any]:
        if result.get("failed"):
            raise InstallError(result.get("msg") or "the module ended without an answer")
        return result
