# SPDX-License-Identifier: GPL-3.0-or-later
"""State and role tags of many machines at once."""

from __future__ import annotations

import typing as t

from ..._common.errors import Refused, doing
from ..._common.tags import ROLES, STATES, parse_tags, rewritten, with_family
from ..api import tasks
from ..api.errors import DigestMismatch, GatewayError, Unanswered, partial_failure
from ..api.snapshot import Machine, adopt_unfinished, read_snapshot, read_vm, vm_path

if t.TYPE_CHECKING:
    from ..api.client import Client


def set_states(client: Client, options: t.Mapping[str, t.Any], check: bool) -> dict[str, t.Any]:
    """What proxmox_vm_tags returns."""
    cluster = options["cluster"]
    wanted: dict[str, t.Mapping[str, str]] = {"state": options["states"], "role": options["roles"]}
    known = {"state": STATES, "role": tuple(role for role in ROLES if role not in ("record", "image"))}
    names = sorted({name for values in wanted.values() for name in values})
    action = f"set the states of machines of cluster {cluster}"
    with doing(action):
        problems = [
            f"{family} {value!r} of {name}"
            for family, values in wanted.items()
            for name, value in values.items()
            if value not in known[family]
        ]
        if problems:
            raise Refused(
                f"unknown: {', '.join(problems)}",
                way_out=f"States are {', '.join(known['state'])}; roles are {', '.join(known['role'])}.",
            )
        if not names:
            return {"changed": False, "results": [], "diff": {"before": {}, "after": {}}}
        snapshot = read_snapshot(client)
        adopt_unfinished(client, snapshot, names)
        machines = snapshot.by_name(cluster, names)

    def change(name: str) -> dict[str, t.Any]:
        def set_families(tags: list[str]) -> list[str]:
            for family, values in wanted.items():
                tags = with_family(tags, family, values[name]) if name in values else tags
            return tags

        before, after = change_tags(client, machines[name], cluster, set_families, check=check)
        return {
            "name": name,
            "vmid": machines[name]["vmid"],
            "changed": before != after,
            "before": before,
            "after": after,
        }

    results, errors = client.map_names(change, names)
    changed = {name: result for name, result in results.items() if result["changed"]}
    return {
        "changed": bool(changed),
        "results": list(results.values()),
        "diff": {side: {name: result[side] for name, result in changed.items()} for side in ("before", "after")},
        **partial_failure(action, "machines", len(names), errors),
    }


def change_tags(
    client: Client, machine: Machine, cluster: str, change: t.Callable[[list[str]], list[str]], *, check: bool
) -> tuple[list[str], list[str]]:
    """Read-modify-write of the tags of an owned VM, guarded by its digest. (before, after)."""
    action = f"set the tags of VM {machine['name']} ({machine['vmid']})"
    path = vm_path(machine["node"], machine["vmid"]) + "/config"
    with doing(action):
        first: list[str] | None = None
        for attempt in tasks.attempts(client, DigestMismatch, Unanswered, GatewayError, times=tasks.LOOKS * 2):
            vm = read_vm(client, machine)
            vm.refuse_strange(cluster, machine["name"])
            written, before = parse_tags(vm.config.get("tags")), vm.machine["tags"]
            after = change(before)
            first = before if first is None else first
            if after == written or check:
                break
            with attempt:
                sent = rewritten(vm.config.get("tags"), after)
                client.put(path, {"tags": sent, "digest": vm.config.get("digest")})
                break
    return first or [], after
