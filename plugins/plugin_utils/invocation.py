# SPDX-License-Identifier: GPL-3.0-or-later
"""Preparation of a playbook run in Ansible's main process, before the first task: see docs/architecture.md.

enter() checks the command line and the inventory, lifts --limit, and gives localhost the cluster variables. leave()
undoes the last two, so that the user's own plays are not affected.
"""

from __future__ import annotations

import atexit
import os
import shlex
import shutil
import tempfile
from collections.abc import Mapping
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.utils.display import Display
from ansible.utils.unsafe_proxy import wrap_var

from ..module_utils._cluster.spec.schema import INTERNAL_PREFIX
from ..module_utils._cluster.verbs.table import VERBS
from ..module_utils._common.errors import Refused
from ..module_utils._common.tags import OTHER_GROUPS, group_name
from ..module_utils._common.values import errors_text, plain
from . import inventory_layout, limit, relay
from .cluster_variables import (
    CLUSTER_VARIABLES,
    Unresolved,
    Variables,
    definition,
    find_agreement,
    host_list,
    misspelled_names,
)
from .executor import Executor
from .tag_selection import tag_error

NO_HOSTS = "!all"
PLAYBOOKS = (*VERBS, "awx", "pool", "release", "setup_control_server", "setup_proxmox")
# The pool is shared between clusters, so its playbooks must work with an inventory of several clusters.
POOL_VARIABLES = ("slipway_pool", "slipway_proxmox_api", "slipway_report_file", "slipway_limit")

_entered: list[Executor] = []


def enter(playbook: str, templar: Any) -> str:
    """Prepare the run and return the host pattern of its first play. Raises Refused if the run must not start."""
    executor = Executor()
    if executor.is_listing:
        return "localhost"
    _entered.append(executor)
    command = _base_command(with_mode=True)
    if task := executor.pending_start_task:
        raise Refused(
            f"{playbook} cannot honor --start-at-task {shlex.quote(task)}: every task depends on the checks and the"
            f" lock at the start. No changes were made.\nHint: run it from the start. It continues where the previous"
            f" run stopped:\n  {command}.{playbook}"
        )
    if selection := executor.tag_selection():
        if error := tag_error(selection, playbook, command, PLAYBOOKS):
            raise Refused(error)
        if not selection.selects_import:
            executor.set_limit([NO_HOSTS])
            return NO_HOSTS
    executor.set_limit(None)
    for file in inventory_layout.ignored_variable_files(context.CLIARGS["args"], _inventory_sources()):
        Display().warning(f"Ansible does not apply {file} to imported playbooks. Hint: move it next to the inventory.")
    inventory = _Inventory(executor, templar)
    inventory.share_cluster_variables(playbook)
    inventory.check_layout(playbook)
    _apply_limit(executor, inventory, playbook, command)
    if playbook in VERBS:
        executor.set_controller_variable("slipway__directory", _create_run_directory())
        executor.set_controller_variable("slipway__command", wrap_var(_base_command(with_mode=False)))
    return "localhost"


def leave() -> str:
    """Restore --limit and the variables of localhost. Returns a host pattern that matches nothing."""
    while _entered:
        _entered.pop().restore()
    return NO_HOSTS


def _inventory_sources() -> list[str]:
    return [str(source) for source in context.CLIARGS.get("inventory") or []]


def _base_command(with_mode: bool) -> str:
    """Return the user's command line up to the playbook name, for hints.

    Files of extra variables are kept. Inline ones are left out because they can hold secrets. `with_mode` keeps --check
    and --diff.
    """
    default_sources = C.config.get_config_value("DEFAULT_HOST_LIST")
    words = ["ansible-playbook"]
    for source in _inventory_sources():
        if source not in default_sources:
            words += ["-i", source if "," in source else os.path.relpath(source)]
    for extra_vars in map(str, context.CLIARGS.get("extra_vars") or []):
        if extra_vars.startswith("@"):
            words += ["-e", f"@{os.path.relpath(extra_vars[1:])}"]
    if with_mode:
        words += [f"--{mode}" for mode in ("check", "diff") if context.CLIARGS.get(mode)]
    return shlex.join([*words, "slipway.cluster"])


def _apply_limit(executor: Executor, inventory: _Inventory, playbook: str, command: str) -> None:
    """Pass the limits on to the step that knows the cluster's hosts, apply them to the servers, or refuse them."""
    variable = inventory.controller_value("slipway_limit")
    limits = limit.restricting(
        [
            {"option": "--limit", "patterns": executor.limit},
            {"option": "slipway_limit", "patterns": limit.parse_patterns(variable)},
        ]
    )
    groups = executor.groups
    if playbook in limit.SERVER_GROUPS:
        servers = groups.get(limit.SERVER_GROUPS[playbook]) or ["localhost"]
        if limits:
            servers = limit.select_hosts(limits, groups, servers, f"the playbook {playbook}")
            executor.set_limit([*servers, "localhost"])
        executor.set_controller_variable("slipway__servers", servers)
    elif playbook in limit.LIMITED_PLAYBOOKS:
        executor.set_controller_variable("slipway__limits", wrap_var(limits))
        executor.set_controller_variable("slipway__parent_groups", executor.parent_groups if limits else {})
    elif limits and not (
        playbook in limit.CONTROLLER_PLAYBOOKS and limit.matching_hosts(limits, groups, ["localhost"])
    ):
        raise Refused(limit.unsupported_limit_error(playbook, limits, groups, command))


def _create_run_directory() -> str:
    """Create the directory for the run's temporary files. It is removed at exit, whichever task has failed."""
    directory, process = tempfile.mkdtemp(prefix="slipway."), os.getpid()

    def clean_up() -> None:
        if os.getpid() == process:
            relay.stop_relays(directory)
            shutil.rmtree(directory, ignore_errors=True)

    atexit.register(clean_up)
    return directory


class _Inventory:
    """The user's inventory, as far as it describes the cluster."""

    def __init__(self, executor: Executor, templar: Any) -> None:
        self.executor, self.templar = executor, templar
        self.groups = executor.groups
        self.controller = executor.host_variables("localhost")

    def resolve(self, variables: Variables, name: str) -> Any:
        try:
            return plain(self.templar.copy_with_new_env(available_variables=variables).template(variables[name]))
        except Exception as error:  # a template can raise anything
            raise Unresolved(name) from error

    def controller_value(self, name: str) -> Any:
        """Return the evaluated variable of localhost, or None if it is not set."""
        try:
            return self.resolve(self.controller, name) if name in self.controller else None
        except Unresolved as error:
            raise Refused(f"{name} cannot be evaluated: {error.__cause__}") from error

    def share_cluster_variables(self, playbook: str) -> None:
        """Give localhost the cluster variables on which the hosts agree. Raises Refused if they disagree."""
        names: list[str] = list(POOL_VARIABLES if playbook in ("pool", "release") else CLUSTER_VARIABLES)
        hosts = self._own_cluster(self._listed_hosts(), warn=True)
        if not hosts:
            hosts = self._own_cluster(self._future_hosts()) or self._own_cluster(self._defining_groups())
            # Validation reports them. For listed hosts it does so with the host's name.
            names += sorted({name for variables in hosts.values() for name in misspelled_names(variables)})
        agreement = find_agreement(names, self.controller, hosts, self.resolve)
        if agreement.errors:
            raise Refused(errors_text(agreement.errors))
        for name, value in agreement.values.items():
            if name not in self.executor.inline_variables("localhost"):
                # wrap_var() keeps an evaluated value from being evaluated again.
                self.executor.set_controller_variable(
                    name, wrap_var(value.content) if value.is_resolved else value.content
                )
        self.controller = self.executor.host_variables("localhost")

    def _is_managed(self, host: str) -> bool:
        """Return whether the host was created by this collection and discovered, rather than listed by the user."""
        inline = self.executor.inline_variables(host)
        return bool(inline.get("slipway_owned")) or "slipway_machine" in inline

    def _listed_hosts(self) -> dict[str, Variables]:
        """Return the variables of the hosts that the user has put into the cluster's groups."""
        hosts: dict[str, Variables] = {}
        for host in dict.fromkeys(
            host for group in inventory_layout.MEMBER_GROUPS for host in self.groups.get(group, ())
        ):
            if self._is_managed(host):
                continue
            if "slipway_vmid" in self.executor.inline_variables(host):
                # Our inventory plugin sets facts that are named like cluster variables, such as slipway_node.
                hosts[host] = self.executor.group_variables(self.executor.group_names(host))
            else:
                hosts[host] = self.executor.host_variables(host)
        return hosts

    def _future_hosts(self) -> dict[str, Variables]:
        """Return the variables that declared servers and agents get from their groups, if there are any."""
        cluster = self._cluster_name(self.controller)
        common = [group_name(f"cluster_{cluster}")] if cluster else []
        hosts: dict[str, Variables] = {}
        for alias, group in OTHER_GROUPS.items():
            variables = self.executor.group_variables([group, alias, *common])
            is_in_inventory = group in self.groups or alias in self.groups
            if is_in_inventory or group == "rke2_server" or self._adds_variables(variables):
                hosts[f"the group {alias if alias in self.groups else group}"] = variables
        return hosts if any(map(self._adds_variables, hosts.values())) else {}

    def _defining_groups(self) -> dict[str, Variables]:
        """Return the variables of any other group that declares the cluster, unless the group all does."""
        required = [name for name in ("slipway_cluster", "slipway_classes") if name not in self.controller]
        if not required:
            return {}
        groups = {f"the group {group}": self.executor.group_variables([group]) for group in self.groups}
        return {group: variables for group, variables in groups.items() if any(name in variables for name in required)}

    def _adds_variables(self, variables: Variables) -> bool:
        return any(
            definition(variables, name) != definition(self.controller, name)
            for name in CLUSTER_VARIABLES
            if name in variables
        )

    def _cluster_name(self, variables: Variables) -> Any:
        try:
            return self.resolve(variables, "slipway_cluster") if "slipway_cluster" in variables else None
        except Unresolved:
            return None

    def _own_cluster(self, hosts: Mapping[str, Variables], warn: bool = False) -> dict[str, Variables]:
        """Drop the hosts of other clusters. The group all names the cluster, unless every host overrides that name."""
        cluster = self._cluster_name(self.controller)
        if not cluster:
            return dict(hosts)
        own = {host: variables for host, variables in hosts.items() if self._cluster_name(variables) in (None, cluster)}
        if not own and "slipway_classes" not in self.controller:
            return dict(hosts)
        if warn and (others := [host for host in hosts if host not in own]):
            Display().warning(f"Ignoring {host_list(others)}: slipway_cluster is not {cluster} there.")
        return own

    def check_layout(self, playbook: str) -> None:
        """Raise Refused if there is no inventory, or if it has no cluster that the playbook could work on."""
        if playbook not in VERBS:
            return  # the others need no hosts, and report missing variables themselves
        variables = [name for name in CLUSTER_VARIABLES if self.controller.get(name) is not None]
        hosts = [host for host in self.groups["all"] if host not in C.LOCALHOST]
        if not hosts and not any(
            name.startswith("slipway_") and not name.startswith(INTERNAL_PREFIX) for name in self.controller
        ):
            raise Refused(inventory_layout.missing_inventory_error(playbook))
        servers = {host for group in limit.SERVER_GROUPS.values() for host in self.groups.get(group, ())}
        hosts = [host for host in hosts if host not in servers and not self._is_managed(host)]
        distribution = "k3s" if self.controller.get("slipway_distribution") == "k3s" else "rke2"
        if error := inventory_layout.layout_error(self.groups, hosts, variables, distribution):
            raise Refused(error)
        if "slipway_classes" not in variables:
            for group, ours in inventory_layout.foreign_groups(self.groups, distribution).items():
                Display().warning(f"Ignoring the group {group}. Hint: put its hosts into {ours} if they are nodes.")
