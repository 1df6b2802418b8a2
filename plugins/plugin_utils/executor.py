# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to the running `ansible-playbook` process.

ansible-core has no public interface to the inventory or to the list of plays, and no task runs in a play whose hosts
`--limit` excludes. Only the `hosts` keyword of a play is evaluated regardless, in the main process. This module holds
every private attribute that the collection uses from there. tests/functional/playbooks runs it on the oldest and the
newest supported release.
"""

from __future__ import annotations

import inspect
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.executor.playbook_executor import PlaybookExecutor
from ansible.inventory.group import Group
from ansible.inventory.host import Host
from ansible.vars.hostvars import HostVars

from .tag_selection import TagSelection

_UNSET = object()


class Executor:
    """The playbook executor at the moment when it evaluates the `hosts` keyword of a play.

    Raises AnsibleError when it is created anywhere else.
    """

    def __init__(self) -> None:
        frame = inspect.currentframe()
        while frame and frame.f_code is not PlaybookExecutor.run.__code__:
            frame = frame.f_back
        if not frame or not {"self", "play", "plays"} <= set(frame.f_locals):
            raise AnsibleError(
                "slipway.cluster cannot find the playbook executor. "
                "Hint: run its playbooks with ansible-playbook from ansible-core 2.16 to 2.22."
            )
        self._executor, self._play, self._plays = (frame.f_locals[name] for name in ("self", "play", "plays"))
        self._inventory = self._executor._inventory
        self._variable_manager = self._executor._variable_manager
        self._replaced_variables: dict[str, Any] = {}
        self._original_limit = self._inventory._subset

    @property
    def is_listing(self) -> bool:
        """True for --syntax-check, --list-tasks, --list-tags and --list-hosts, which run no task."""
        return self._executor._tqm is None

    @property
    def pending_start_task(self) -> str:
        """The value of --start-at-task if no earlier play has that task; otherwise an empty string."""
        return "" if self._executor._tqm._start_at_done else context.CLIARGS.get("start_at_task") or ""

    @property
    def limit(self) -> list[str]:
        """The patterns of --limit, with each `@file` replaced by its lines. Empty if there is no limit."""
        return [str(pattern) for pattern in self._original_limit or []]

    def set_limit(self, patterns: list[str] | None) -> None:
        """Replace the limit until restore() is called. None removes it."""
        self._inventory.subset(patterns)

    def set_controller_variable(self, name: str, value: Any) -> None:
        """Set an inventory variable of localhost until restore() is called."""
        variables = self._inventory.get_host("localhost").vars
        self._replaced_variables.setdefault(name, variables.get(name, _UNSET))
        variables[name] = value

    def restore(self) -> None:
        """Undo set_limit() and set_controller_variable()."""
        self._inventory._subset = self._original_limit
        variables = self._inventory.get_host("localhost").vars
        for name, value in self._replaced_variables.items():
            variables[name] = value
            if value is _UNSET:
                del variables[name]

    @property
    def groups(self) -> dict[str, list[str]]:
        """The host names of each group, including those of its children."""
        return self._inventory.get_groups_dict()

    @property
    def parent_groups(self) -> dict[str, list[str]]:
        """The names of all ancestors of each group."""
        groups = self._inventory.groups
        return {name: sorted(parent.name for parent in group.get_ancestors()) for name, group in groups.items()}

    def inline_variables(self, host: str) -> Mapping[str, Any]:
        """Return the variables that inventory sources and add_host have set directly on a host."""
        inventory_host = self._inventory.get_host(host)
        return {} if inventory_host.implicit else inventory_host.vars

    def group_names(self, host: str) -> list[str]:
        return [group.name for group in self._inventory.get_host(host).get_groups()]

    def host_variables(self, host: str) -> dict[str, Any]:
        """Return the variables that a host has in the current play. Templates are not evaluated."""
        return self._variables(self._inventory.get_host(host))

    def group_variables(self, groups: Iterable[str]) -> dict[str, Any]:
        """Return the variables that a new host would have in these groups, which need not exist in the inventory."""
        host = Host("slipway-new-host")
        for name in groups:
            host.add_group(self._inventory.groups.get(name) or Group(name))
        return self._variables(host)

    def _variables(self, host: Host) -> dict[str, Any]:
        if self._variable_manager._hostvars is None:
            # ansible-core provides hostvars only after the first play has started. The object registers itself.
            HostVars(self._inventory, self._variable_manager, self._executor._loader)
        return self._variable_manager.get_vars(play=self._play, host=host)

    def tag_selection(self) -> TagSelection | None:
        """Return the effect of --tags and --skip-tags on the playbook, or None if neither is given."""
        only, skipped = sorted(self._play.only_tags), sorted(self._play.skip_tags)
        if only in ([], ["all"]) and not skipped:
            return None
        directory = _directory(self._play)
        playbooks = directory.parent if directory.name == "phases" else directory
        return TagSelection(
            only=only,
            skipped=skipped,
            selects_import=bool(self._selected_tasks(self._play)),
            selects_other_tasks=any(
                "always" not in task.tags for play in self._plays for task in self._selected_tasks(play)
            ),
            has_user_plays=any(not _directory(play).is_relative_to(playbooks) for play in self._plays),
            play_tags={str(tag) for play in self._plays for tag in play.tags},
        )

    def _selected_tasks(self, play: Any) -> list[Any]:
        variables = self._variable_manager.get_vars(play=play)
        tasks = [task for block in play.compile() for task in block.filter_tagged_tasks(variables).get_tasks()]
        return [task for task in tasks if not task.implicit]


def _directory(play: Any) -> Path:
    return Path(play.get_path().rpartition(":")[0]).resolve().parent
