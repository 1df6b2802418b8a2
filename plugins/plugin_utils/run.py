# SPDX-License-Identifier: GPL-3.0-or-later
"""A run of a verb as its steps see it: the user's variables, what is known so far, and modules on the controller."""

from __future__ import annotations

import functools
import json
import os
import shutil
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils._cluster.spec.normal import public
from ..module_utils._cluster.spec.schema import INTERNAL, INTERNAL_PREFIX, INVENTORY
from ..module_utils._common.values import plain
from ..module_utils._netboot.machines import bare_metal_machines
from .stores import ProxmoxStore, ServerStore

# The variable of localhost that holds what is known; see run_step.
STATE = "slipway__run"


class Refusal(Exception):
    """The run ends before it changes anything more; the text says why, and the way out."""


def refuse(reason: str) -> None:
    if reason:
        raise Refusal(reason)


class ModuleFailed(Exception):
    """A module on the controller ended in failure."""

    def __init__(self, result: Mapping[str, Any]) -> None:
        super().__init__(str(result.get("msg") or result))
        self.result = dict(result)


class Run:
    """What a step may ask for. `news` is what it adds to the state; the state holds no secrets, since AWX keeps it."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any]) -> None:
        self.action, self.vars = action, task_vars
        self.changed = False
        self.begun_phase = ""
        self.diffs: list[Any] = []
        self.warnings: list[Any] = []
        known = task_vars.get(STATE) or self.host_vars("localhost").get(STATE) or {}
        self.state: dict[str, Any] = {key: value for key, value in plain(known).items() if key not in RESULT_KEYS}

    @property
    def is_check(self) -> bool:
        return bool(self.action._task.check_mode)

    def variable(self, name: str, default: Any = None) -> Any:
        """A variable of the play, templates filled in."""
        value = self.vars.get(name)
        return default if value is None else plain(self.action._templar.template(value))

    @functools.cached_property
    def variables(self) -> dict[str, Any]:
        """All that the user has said in variables that begin with slipway_, and of the machines of the inventory."""
        names = [name for name in self.vars if name.startswith("slipway_") and not name.startswith(INTERNAL_PREFIX)]
        found = {name: self.variable(name) for name in sorted(names) if name not in INTERNAL}
        # The hosts that --limit and slipway_limit select; see limit.py.
        found["slipway_limit"] = self.state.get("limit", [])
        # These may hold secrets, so the state only says which of them a machine has.
        machines = {
            name: {**each, **{key: self.host_variable(name, f"slipway_{key}") for key in each["secret"]}}
            for name, each in self.state.get("inventory", {}).items()
        }
        return {**found, INVENTORY: machines} if machines else found

    def host_variable(self, host: str, name: str) -> Any:
        """A variable of another host, templates filled in; None where it has none."""
        # hostvars[host][name] would fail for a template that refers to hostvars itself.
        variables = {**self.host_vars(host), "hostvars": self.vars["hostvars"]}
        value = variables.get(name)
        if value is None:
            return None
        return plain(self.action._templar.copy_with_new_env(available_variables=variables).template(value))

    def learn(self, **state: Any) -> None:
        """Note something that the specification depends on; that is worked out anew."""
        self.state.update(state)
        for name in ("variables", "spec"):
            vars(self).pop(name, None)

    @property
    def has_proxmox(self) -> bool:
        """Only a cluster that declares nothing but machines of its inventory does without."""
        return not self.state.get("inventory") or bool(self.variable("slipway_proxmox"))

    @property
    def store(self) -> ProxmoxStore | ServerStore:
        """The home of the cluster's record and run lock."""
        return ProxmoxStore(self) if self.has_proxmox else ServerStore(self)

    @functools.cached_property
    def spec(self) -> dict[str, Any]:
        """The specification in its normal form; images that only Proxmox VE made known are in it once it was asked."""
        # Whoever fills a mirror needs the files' own places.
        spec = public(self.variables, upstream=self.state.get("verb") == "mirror")
        return {**spec, "images": {**spec["images"], **self.state.get("images", {})}}

    @functools.cached_property
    def groups(self) -> dict[str, list[str]]:
        return {name: list(hosts) for name, hosts in self.vars["groups"].items()}

    def host_vars(self, name: str) -> Mapping[str, Any]:
        """The variables of a host of this run as they are, templates included: for what tasks have registered."""
        found = self.vars["hostvars"].raw_get(name) if name in self.vars["hostvars"] else {}
        return found if isinstance(found, Mapping) else {}

    def registered(self, name: str, hosts: list[str] | None = None) -> dict[str, Any]:
        """What a task has registered on the hosts of this run, by host; those that have nothing are left out."""
        found = {}
        for host in self.connected if hosts is None else hosts:
            value = self.host_vars(host).get(name)
            if value is not None and not (isinstance(value, Mapping) and value.get("skipped")):
                found[host] = plain(value)
        return found

    @property
    def cluster(self) -> str:
        return self.spec["cluster"]

    @property
    def hosts(self) -> list[dict[str, Any]]:
        """The planned hosts of the cluster, see plan_machines."""
        return self.state.get("hosts", [])

    def names(self, role: str) -> list[str]:
        return [host["name"] for host in self.hosts if host["role"] == role]

    @property
    def connected(self) -> list[str]:
        return self.state.get("connected", [])

    def tell(self, told: Mapping[str, Mapping[str, Any]]) -> None:
        """Give hosts groups and variables, by host; the playbooks add these hosts to the run anew."""
        self.state.update(told=dict(told), telling=list(told))

    @property
    def boot_machines(self) -> list[dict[str, Any]]:
        """All that the boot server knows of the cluster: bare-metal hosts, and VMs that it has installed."""
        return bare_metal_machines(self.boot_answer.get("entries", []), self.cluster)

    @property
    def metal(self) -> list[dict[str, Any]]:
        return [each for each in self.boot_machines if each["metal"]]

    @property
    def boot_answer(self) -> dict[str, Any]:
        """What pxe_entry_info has returned or why it has not; empty where no boot server is asked."""
        answer = self.variable("boot_server_answer", {})
        return {} if answer.get("skipped") else answer

    def module(
        self, name: str, /, *, check: bool | None = None, required: bool = True, **options: Any
    ) -> dict[str, Any]:
        """Run a module on the controller. Without `required` a failure is an answer like any other."""
        task = self.action._task
        before = task.check_mode
        task.check_mode = before if check is None else check
        given = {key: value for key, value in options.items() if value is not None}
        try:
            result = self.action._execute_module(
                module_name=name if "." in name else f"slipway.cluster.{name}",
                module_args=given,
                task_vars=dict(self.vars),
            )
        finally:
            task.check_mode = before
        # Since ansible-core 2.19 these are objects that only Ansible can format, so they are passed on unchanged.
        self.warnings += result.pop("warnings", None) or []
        result = plain(result)
        if required and result.get("failed"):
            raise ModuleFailed(result)
        return result

    def proxmox(self, name: str, /, **options: Any) -> dict[str, Any]:
        return self.module(name, **{**self.variable("slipway_proxmox_api", {}), **options})

    def note_change(self, result: Mapping[str, Any]) -> None:
        self.changed |= bool(result.get("changed"))
        if self.action._task.diff and result.get("diff"):
            self.diffs += result["diff"] if isinstance(result["diff"], list) else [result["diff"]]

    def keep(self, **values: Any) -> None:
        """Renew the run lock, and keep values in the cluster's record; None takes one out."""
        if not self.is_check and self.state.get("nonce"):
            self.store.keep(values)

    def unlock(self) -> None:
        if self.state.get("nonce"):
            self.store.release()
            self.state["nonce"] = ""

    def close(self) -> None:
        """Give the run lock back, and remove the folder of this run."""
        self.unlock()
        if "folder" in self.state:
            shutil.rmtree(self.state["folder"], ignore_errors=True)


def note_phase(run: Run, phase: str) -> dict[str, str]:
    """Write down that a phase begins now, where plays on any host can; the callback progress shows it."""
    run.begun_phase = phase
    with (Path(run.state["folder"]) / "phases").open("a", encoding="utf-8") as file:
        file.write(json.dumps({"name": phase, "at": time.time()}) + "\n")
    return {"begun_phase": phase}


def read_phases(run: Run) -> list[dict[str, Any]]:
    # The step that begins the run can fail before it has registered the state.
    path = Path(run.state.get("folder") or run.vars["slipway__directory"]) / "phases"
    return [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()] if path.is_file() else []


def real_path(name: str) -> str:
    return os.path.realpath(Path(name).expanduser())


# Of a task's result, not of the state that it carries.
RESULT_KEYS = frozenset(
    ("begun_phase", "changed", "failed", "msg", "diff", "warnings", "invocation", "exception", "deprecations")
)
