# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine that existed before its cluster is found occupied, or gets its files back."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import claim
from ansible_collections.slipway.cluster.plugins.module_utils._node.settings import Machine, SettingsError

OURS = {"cluster": "home", "id": "1", "name": "pc4"}


@pytest.fixture
def machine(tmp_path):
    (tmp_path / "var/lib").mkdir(parents=True)
    found = Machine(lambda _command: (0, "", ""), root=tmp_path)
    found.write("/etc/fstab", "swap\n", 0o640)
    return found


def files(machine: Machine) -> dict:
    return {path: (path.stat().st_mode, path.is_file() and path.read_text()) for path in machine.root.rglob("*")}


def test_all_files_are_as_before_however_often_they_were_written(machine):
    before = files(machine)
    claim.claim_machine(machine, OURS)
    for text in ("one", None, "two"):
        machine.write("/etc/fstab", text)
        machine.write("/etc/new.d/deep/slipway.conf", text)
    claim.release_machine(machine, OURS)
    assert files(machine) == before


def test_what_the_owner_has_edited_since_is_not_undone(machine):
    claim.claim_machine(machine, OURS)
    machine.write("/etc/fstab", "# swap\n")
    machine.path("/etc/fstab").write_text("# swap\na new disk\n")
    claim.release_machine(machine, OURS)
    assert machine.read("/etc/fstab") == "# swap\na new disk\n"
    assert "/etc/fstab was edited" in machine.warnings[0]


@pytest.mark.parametrize("change", [claim.claim_machine, claim.release_machine])
def test_another_cluster_can_neither_take_nor_clean_it(machine, change):
    claim.claim_machine(machine, OURS)
    before = files(machine)
    with pytest.raises(SettingsError, match="pc4 of the cluster home"):
        change(machine, {**OURS, "id": "2"})
    assert files(machine) == before


def test_occupants_are_named_and_empty_folders_are_none(machine):
    machine.path("/var/lib/docker/containers").mkdir(parents=True)
    assert list(claim.find_occupants(machine)) == []
    machine.write("/etc/kubernetes/kubelet.conf", "")
    machine.write("/proc/7/comm", "conmon\n")
    assert list(claim.find_occupants(machine)) == [
        "Kubernetes by kubeadm or the like (/etc/kubernetes/kubelet.conf)",
        "containers (the process conmon)",
    ]
