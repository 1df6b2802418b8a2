# SPDX-License-Identifier: GPL-3.0-or-later
"""Host selection by --limit and slipway_limit, which both take Ansible's host patterns."""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, TypedDict

from ansible.constants import LOCALHOST
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager

from ..module_utils._cluster.hosts import machine_groups
from ..module_utils._common.errors import Refused
from ..module_utils._common.tags import OTHER_GROUPS, ROLE_GROUPS

Groups = Mapping[str, Sequence[str]]

# Playbooks that work on the selected hosts of the cluster.
LIMITED_PLAYBOOKS = (
    "configure", "migrate_ingress", "patch", "preflight", "provision", "reboot", "repair", "site", "upgrade", "verify",
)  # fmt: skip
# Playbooks that work on the hosts of one inventory group, or on the controller if that group is empty.
SERVER_GROUPS = {"mirror": "mirror", "setup_control_server": "control_server"}
# Playbooks that work on the controller only.
CONTROLLER_PLAYBOOKS = ("awx", "pool", "setup_proxmox")
# Playbooks that need exact host names in slipway_target_hosts.
TARGETED_PLAYBOOKS = ("add_host", "delete_host", "join_host", "reinstall_host", "release")

_PLAIN_NAME = re.compile(r"\w[\w.-]*")


class Limit(TypedDict):
    """One limit. If a run has two, a host must match both."""

    option: str  # --limit or slipway_limit
    patterns: list[str]


def parse_patterns(value: Any) -> list[str]:
    """Split the value of slipway_limit the way Ansible splits --limit, and read each `@file`.

    Raises AnsibleError if a file does not exist.
    """
    inventory = InventoryManager(loader=None, parse=False)
    values = value if isinstance(value, list) else [value]
    inventory.subset([str(item) for item in values if item not in (None, "")])
    return [str(pattern) for pattern in inventory._subset]


def restricting(limits: Iterable[Limit]) -> list[Limit]:
    """Return the limits that can exclude a host."""
    return [limit for limit in limits if limit["patterns"] and not _selects_everything(limit["patterns"])]


def _selects_everything(patterns: Sequence[str]) -> bool:
    return bool({"all", "*"} & set(patterns)) and not any(pattern.startswith(("!", "&")) for pattern in patterns)


def describe(limits: Iterable[Limit]) -> str:
    """Return the limits as the user has given them, for messages."""
    return " with ".join(f"{limit['option']} {_quoted(limit['patterns'])}" for limit in limits)


def _quoted(patterns: Iterable[str]) -> str:
    return shlex.quote(",".join(filter(None, patterns)))


def with_cluster_hosts(groups: Groups, parents: Groups, hosts: Iterable[Mapping[str, Any]], cluster: str) -> Groups:
    """Return the inventory's groups with the cluster's hosts added, because VMs need not be in the inventory.

    `parents` has the ancestors of each inventory group. A host has name, role, class and state.
    """
    merged = {name: dict.fromkeys(groups.get(name, ())) for name in (*groups, *ROLE_GROUPS.values(), *OTHER_GROUPS)}
    for host in hosts:
        direct = machine_groups(host, cluster)
        direct += [alias for alias, group in OTHER_GROUPS.items() if group in direct]
        for group in ("all", *direct, *(parent for child in direct for parent in parents.get(child, ()))):
            merged.setdefault(group, {})[host["name"]] = None
    return {name: list(members) for name, members in merged.items()}


def matching_hosts(limits: Iterable[Limit], groups: Groups, candidates: Sequence[str]) -> list[str]:
    """Return the candidates that match all limits, in their given order. Raises Refused for an invalid pattern."""
    inventory = InventoryManager(loader=None, parse=False)
    for group, names in groups.items():
        inventory.add_group(group)
        for name in names:
            inventory.add_host(name, group)
    selected = list(candidates)
    for limit in limits:
        for name in unknown_names([limit], groups):  # otherwise Ansible would warn about them
            inventory.add_host(name)
        patterns = [pattern for pattern in limit["patterns"] if pattern]
        try:
            matches = {host.name for host in inventory.get_hosts(patterns)} if patterns else set()
        except AnsibleError as error:
            raise Refused(f"{describe([limit])} cannot be used: {error}") from error
        selected = [name for name in selected if name in matches]
    return selected


def unknown_names(limits: Iterable[Limit], groups: Groups) -> list[str]:
    """Return the plain names in the limits that are neither a host nor a group."""
    known = {*groups, *groups.get("all", ()), *LOCALHOST}
    names = (pattern.lstrip("!&") for limit in limits for pattern in limit["patterns"])
    return [name for name in names if _PLAIN_NAME.fullmatch(name) and name not in known]


def select_hosts(limits: Sequence[Limit], groups: Groups, candidates: Sequence[str], owner: str) -> list[str]:
    """Return the candidates that match all limits.

    Raises Refused if none matches or if a name is unknown: a misspelled `!name` would select the host that it was meant
    to protect. `owner` says whose hosts the candidates are, such as "cluster prod".
    """
    selected = matching_hosts(limits, groups, candidates)
    unknown = unknown_names(limits, groups)
    if selected and not unknown:
        return selected
    cause = f"names an unknown host or group: {', '.join(unknown)}" if unknown else f"selects no host of {owner}"
    raise Refused(
        f"{describe(limits)} {cause}. No changes were made.",
        way_out=f"Hint: remove the limit, or select from the hosts of {owner}: {', '.join(candidates)}.",
    )


def unsupported_limit_error(playbook: str, limits: Sequence[Limit], groups: Groups, command: str) -> str:
    """Return the message for a playbook that cannot honor a limit. It ends with the equivalent command.

    `command` is the command line up to the playbook name.
    """
    if playbook in TARGETED_PLAYBOOKS:
        cause, hint = "takes its hosts from slipway_target_hosts", "replace the limit"
        equivalent = f"{playbook} -e slipway_target_hosts={_host_names(limits, groups)}"
    elif playbook == "destroy":
        cause, hint = "always deletes the whole cluster", "to delete only these hosts, use delete_host"
        equivalent = f"delete_host -e slipway_target_hosts={_host_names(limits, groups)}"
    elif playbook == "plan":
        cause, hint = "always covers the whole cluster", "remove the limit, or do a dry run for these hosts"
        equivalent = f"site --check --limit {_quoted(limits[0]['patterns'])}"
    else:
        cause = "runs on the controller only" if playbook in CONTROLLER_PLAYBOOKS else "always covers the whole cluster"
        hint, equivalent = "remove the limit", playbook
    return (
        f"{playbook} {cause}, so it cannot honor {describe(limits)}. No changes were made.\n"
        f"Hint: {hint}. Keep your other options:\n  {command}.{equivalent}"
    )


def _host_names(limits: Sequence[Limit], groups: Groups) -> str:
    """Return the selected hosts as far as the inventory can tell, or a placeholder."""
    cluster_groups: Collection[str] = (*ROLE_GROUPS.values(), *OTHER_GROUPS)
    unknown = [name for name in unknown_names(limits, groups) if name not in cluster_groups]
    candidates = [*groups.get("all", ()), *unknown]
    return ",".join(matching_hosts(limits, {**groups, "all": candidates}, candidates)) or "HOST"
