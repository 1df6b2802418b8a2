# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Run on top of a fake Ansible, for testing the controller's steps in this process."""

from __future__ import annotations

from collections.abc import Callable
from copy import deepcopy
from types import SimpleNamespace
from typing import Any

import jinja2
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.plugin_utils.run import STATE, Run


class HostVars(dict):
    """The part of Ansible's `hostvars` that steps use."""

    raw_get = dict.__getitem__


class Templar:
    """Renders the templates in a value. An undefined variable is an error, as in Ansible."""

    def __init__(self, available_variables: dict[str, Any]) -> None:
        self.variables = available_variables

    def copy_with_new_env(self, available_variables: dict[str, Any]) -> Templar:
        return Templar(available_variables)

    def template(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {key: self.template(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.template(item) for item in value]
        if isinstance(value, str) and "{{" in value:
            return jinja2.Template(value, undefined=jinja2.StrictUndefined).render(self.variables)
        return value


class Record:
    """The cluster record, in memory."""

    def __init__(self, values: dict[str, Any]) -> None:
        self.values = deepcopy(values)

    def read(self) -> dict[str, Any]:
        return {"record": deepcopy(self.values)}

    def keep(self, values: dict[str, Any]) -> None:
        self.values = {key: value for key, value in {**self.values, **values}.items() if value is not None}

    def release(self) -> None:
        """No other run competes for the lock."""


class FakeRun(Run):
    """A run that holds the lock and has connected to all hosts that the variables declare.

    `registered` has the variables of other hosts, by host. `modules` has a function for each module that the step may
    run; any other module raises KeyError. `calls` lists the modules that ran, with their options.
    """

    def __init__(
        self,
        variables: dict[str, Any],
        *,
        check: bool = False,
        registered: dict[str, dict[str, Any]] | None = None,
        groups: dict[str, list[str]] | None = None,
        modules: dict[str, Callable[..., dict[str, Any]]] | None = None,
        **state: Any,
    ) -> None:
        self.calls: list[tuple[str, dict[str, Any]]] = []
        self._modules = modules or {}
        task = SimpleNamespace(check_mode=check, diff=False)
        action = SimpleNamespace(_task=task, _templar=Templar(variables), _execute_module=self._execute)
        hosts = plan_machines(variables)
        names = [host["name"] for host in hosts]
        defaults = {"hosts": hosts, "connected": names, "targets": names, "told": {}, "notes": [], "record": {}}
        state = {**defaults, "verb": "site", "nonce": "held", "offline": False, **state}
        self.record = Record(state["record"])
        task_vars = {**variables, "groups": groups or {}, "hostvars": HostVars(registered or {}), STATE: state}
        super().__init__(action, task_vars)

    @property
    def store(self) -> Record:
        return self.record

    def _execute(self, module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        name = module_name.rpartition(".")[2]
        self.calls.append((name, module_args))
        return self._modules[name](**module_args)
