# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages for an inventory that does not describe a cluster, or that uses the group names of another installer."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import Path

from ..module_utils._common.tags import OTHER_GROUPS, ROLE_GROUPS
from .cluster_variables import host_list

Groups = Mapping[str, Sequence[str]]

MEMBER_GROUPS = (*ROLE_GROUPS.values(), *OTHER_GROUPS)
SAMPLE_INVENTORY = Path(__file__).resolve().parents[2] / "inventory.sample"

# The names in lablabs.rke2, k3s-ansible, rke2-ansible and Kubespray, and their usual variations.
_PREFIX = r"((kube|k8s|k3s|rke2)[_-])?"
_FOREIGN_GROUPS = {
    "server": re.compile(rf"{_PREFIX}(master|server|control[_-]?plane)s?"),
    "agent": re.compile(rf"{_PREFIX}(worker|agent|node)s?"),
}


def foreign_groups(groups: Groups, distribution: str = "rke2") -> dict[str, str]:
    """Return our group name for each group that is named like a Kubernetes role and has a host that we would ignore."""
    members = {host for group in MEMBER_GROUPS for host in groups.get(group, ())}
    return {
        group: f"{distribution}_{role}"
        for role, pattern in _FOREIGN_GROUPS.items()
        for group, hosts in groups.items()
        if pattern.fullmatch(group) and set(hosts) - members
    }


def layout_error(groups: Groups, other_hosts: Sequence[str], variables: Collection[str], distribution: str) -> str:
    """Return why the inventory describes no cluster, or an empty string.

    `other_hosts` are the hosts that could be meant as nodes, and `variables` the names of the cluster variables that
    are set. `distribution` is "rke2" or "k3s".
    """
    declares_machines = bool({"slipway_classes", "slipway_hosts", "slipway_proxmox"} & set(variables))
    has_server = bool(groups.get("rke2_server") or groups.get("k3s_server"))
    if not declares_machines and not has_server and other_hosts:
        renames = ", ".join(f"{group} to {ours}" for group, ours in foreign_groups(groups, distribution).items())
        hint = f"put the control plane hosts into {distribution}_server and the workers into {distribution}_agent"
        if renames:
            hint = f"rename the groups ({renames}), or make them children of those groups"
        return (
            f"No host is in the group rke2_server or k3s_server. The inventory has {host_list(list(other_hosts))}."
            f" No changes were made.\nHint: {hint}. To create VMs instead, set slipway_classes and slipway_proxmox."
        )
    if has_server and "slipway_cluster" not in variables:
        return (
            "slipway_cluster is not set. No changes were made.\n"
            "Hint: name the cluster, for example with `slipway_cluster: home`, on a group that contains all of its"
            " hosts. The directory group_vars must be next to the inventory."
        )
    return ""


def ignored_variable_files(playbooks: Iterable[str], inventory_sources: Iterable[str]) -> list[Path]:
    """Return the files in group_vars and host_vars next to the user's playbooks that set slipway_ variables.

    Ansible does not load them for plays imported from another directory, unless the inventory is next to them, too.
    """
    sources = [Path(source).resolve() for source in inventory_sources if Path(source).exists()]
    loaded = {source if source.is_dir() else source.parent for source in sources}
    directories = {Path(playbook).resolve().parent for playbook in playbooks if Path(playbook).is_file()}
    return sorted(
        _shortest(file)
        for directory in directories - loaded
        for name in ("group_vars", "host_vars")
        for file in (directory / name).rglob("*")
        if file.is_file() and re.search(rb"(?m)^slipway_\w+ *:", file.read_bytes())
    )


def missing_inventory_error(playbook: str) -> str:
    return (
        "No inventory was found: there are no hosts and no slipway_ variables.\n"
        "Hint: pass your inventory with -i, or copy the sample and edit it:\n"
        f"  cp -r {_shortest(SAMPLE_INVENTORY)} inventory\n"
        f"  ansible-playbook -i inventory slipway.cluster.{playbook}"
    )


def _shortest(path: Path) -> Path:
    return path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path
