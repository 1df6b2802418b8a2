# SPDX-License-Identifier: GPL-3.0-or-later
"""What tags say about a VM: whose it is, what it is for, and where it stands. Pure.

The inventory plugin, proxmox_vm_info and the role discover all go through `machine_from`.
"""

from __future__ import annotations

import re
import sys
import typing as t

OURS = "slipway"
# On machines that a complete list named: when it no longer does, purge may delete them.
DECLARED = "declared"
STATES = ("installing", "ready", "joined", "leaving", "quarantined")
ROLES = ("loadbalancer", "server", "agent", "spare", "record", "image")
# On VMs that a boot server installs, not an image.
NETBOOT = "boot.pxe"
# Families of which a VM carries at most one tag.
SINGLE = ("cluster", "role", "class", "state", "vmid", "name", "boot")
# Those of ours that are the same for all clusters.
FIXED_TAGS = (OURS, DECLARED, NETBOOT, *(f"role.{role}" for role in ROLES), *(f"state.{state}" for state in STATES))
ROLE_GROUPS = {"loadbalancer": "loadbalancer", "server": "rke2_server", "agent": "rke2_agent", "spare": "spare"}
# Other names that an inventory or a limit may have for them.
OTHER_GROUPS = {"k3s_server": "rke2_server", "k3s_agent": "rke2_agent"}

_SEPARATORS = re.compile(r"[;, ]+")
_VALID = re.compile(r"^[a-z0-9_][a-z0-9_\-+.]*$")
_NOT_IN_GROUPS = re.compile(r"[^A-Za-z0-9_]")


def parse_tags(value: str | int | t.Iterable[str] | None) -> list[str]:
    """Lower-case, without duplicates, sorted: 8.x and 9.0/9.1 store tags of a new VM just as they were sent."""
    if not value:
        return []
    if isinstance(value, (str, int)):
        # A tag of digits alone may come as a number.
        value = _SEPARATORS.split(str(value))
    # Interned: ten thousand machines share most of their tags.
    return sorted({sys.intern(str(tag).strip().lower()) for tag in value} - {""})


def shown_tags(value: str | int | None) -> list[str]:
    """The stored tags as people read them: a datacenter may tell Web from web."""
    return sorted({tag for tag in _SEPARATORS.split(str(value or "")) if tag}, key=lambda tag: (tag.lower(), tag))


def rewritten(stored: str | int | None, tags: t.Iterable[str], spelled: t.Iterable[str] = ()) -> str:
    """`tags` as they are sent to replace the stored ones; new ones are spelled as the user did.

    What stays is sent exactly as it stands, in its order. To the server another letter case, or one less of a tag that
    stands there twice, is a change, which only an administrator may make to a registered tag.
    """
    left = set(parse_tags(tags))
    kept = [tag for tag in _SEPARATORS.split(str(stored or "")) if tag.lower() in left]
    left -= {tag.lower() for tag in kept}
    names = {tag.lower(): tag for tag in spelled if own_tags([tag.lower()])}
    return ";".join([*kept, *(names.get(tag, tag) for tag in sorted(left))])


def format_tags(tags: t.Iterable[str]) -> str:
    return ";".join(parse_tags(list(tags)))


def invalid_tags(tags: t.Iterable[str]) -> list[str]:
    """Tags that Proxmox refuses, or that break its whole resource list (a TAB does so before 9.2)."""
    return [tag for tag in tags if not _VALID.match(tag.lower())]


def tag_value(tags: t.Iterable[str], family: str) -> str | None:
    """The value of `family.VALUE`; None when there is none or more than one."""
    prefix = family + "."
    found = [tag[len(prefix) :] for tag in tags if tag.startswith(prefix)]
    return found[0] if len(found) == 1 else None


def machine_from(resource: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """One entry of /cluster/resources as a machine.

    `owned`: carries the tag slipway, one cluster tag, and a vmid tag that agrees with its VMID.
    `foreign`: claims to be ours without that agreement: a clone or a restored backup. Never touched.
    """
    vmid = int(resource["vmid"])
    tags = parse_tags(resource.get("tags"))
    name = resource.get("name") or None
    ours = OURS in tags
    said = {family: tag_value(tags, family) if ours else None for family in ("cluster", "role", "class", "state")}
    owned = said["cluster"] is not None and tag_value(tags, "vmid") == str(vmid)
    if owned:
        # The list has names from the PVE nodes' statistics, which end with a node, and tags from the configurations, of
        # which every PVE node has a copy.
        name = name or tag_value(tags, "name")
    return {
        "name": name,
        "vmid": vmid,
        "node": resource.get("node"),
        "node_online": resource.get("node_online", True),
        "status": resource.get("status") or "unknown",
        "template": bool(resource.get("template")),
        "pool": resource.get("pool"),
        "lock": resource.get("lock"),
        **said,
        "tags": tags,
        "owned": owned,
        "foreign": ours and not owned,
    }


def machines_from(resources: t.Iterable[t.Mapping[str, t.Any]]) -> list[dict[str, t.Any]]:
    """The QEMU machines among the entries of /cluster/resources, by VMID (the server's order is random)."""
    found = [machine_from(entry) for entry in resources if entry.get("type") == "qemu" and "vmid" in entry]
    found.sort(key=lambda machine: machine["vmid"])
    return found


def own_tags(tags: t.Iterable[str]) -> list[str]:
    managed = tuple(f"{family}." for family in SINGLE)
    return [tag for tag in tags if tag not in (OURS, DECLARED) and not tag.startswith(managed)]


def group_name(text: str) -> str:
    return _NOT_IN_GROUPS.sub("_", text)


def groups_of(machine: t.Mapping[str, t.Any]) -> list[str]:
    """Inventory groups of an owned machine; none for the cluster record and for images, which are no hosts."""
    if not machine["owned"] or machine["role"] in ("record", "image"):
        return []
    groups = [group_name(f"cluster_{machine['cluster']}")]
    if machine["role"] in ROLE_GROUPS:
        groups.append(ROLE_GROUPS[machine["role"]])
    for family in ("class", "state"):
        if machine[family]:
            groups.append(group_name(f"{family}_{machine[family]}"))
    return groups


def ownership_tags(cluster: str, vmid: int) -> list[str]:
    return [OURS, f"cluster.{cluster}", f"vmid.{vmid}"]


def owner_problem(machine: t.Mapping[str, t.Any], cluster: str, name: str | None = None) -> str | None:
    """Why this VM may not be touched in the name of `cluster`; None when it may."""
    what = f"VM {machine['vmid']}"
    tags = set(machine["tags"])
    missing = [tag for tag in ownership_tags(cluster, machine["vmid"]) if tag not in tags]
    if missing:
        if OURS in tags and tag_value(tags, "vmid") not in (None, str(machine["vmid"])):
            return f"{what} is a copy of VM {tag_value(tags, 'vmid')} (its vmid tag says so)"
        return f"{what} is not a machine of cluster {cluster} (it lacks the tag {', '.join(missing)})"
    if not machine["owned"]:
        return f"{what} carries contradictory ownership tags ({', '.join(sorted(tags))})"
    if name is not None and machine["name"] != name:
        return f"{what} is named {machine['name']}, not {name}"
    return None


def new_tags(wanted: t.Iterable[str], cluster: str, vmid: int) -> list[str]:
    kept = [tag for tag in parse_tags(list(wanted)) if tag.split(".", 1)[0] not in ("cluster", "vmid")]
    return parse_tags([*kept, *ownership_tags(cluster, vmid)])


def merged_tags(
    current: t.Iterable[str], wanted: t.Iterable[str], exact: bool = False, declared: bool | None = None
) -> list[str]:
    """Add the wanted tags, keep the user's own (or, when exact, those of them that are wanted).

    The state of an existing machine belongs to proxmox_vm_tags, its ownership to its creation.
    """
    wanted = parse_tags(list(wanted))
    result = set(parse_tags(list(current)))
    if exact:
        result -= set(own_tags(result)) - set(wanted)
    for tag in wanted:
        family = tag.split(".", 1)[0] if "." in tag else None
        if family in ("cluster", "vmid"):
            continue
        if family in SINGLE:
            present = {old for old in result if old.startswith(family + ".")}
            if family == "state" and present:
                continue
            result -= present
        result.add(tag)
    if declared is not None:
        result = result | {DECLARED} if declared else result - {DECLARED}
    return sorted(result)


def with_family(tags: t.Iterable[str], family: str, value: str) -> list[str]:
    """Exactly one tag of the family."""
    kept = [tag for tag in parse_tags(list(tags)) if not tag.startswith(family + ".")]
    return parse_tags([*kept, f"{family}.{value}"])
