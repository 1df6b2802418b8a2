# SPDX-License-Identifier: GPL-3.0-or-later
"""Tags: merged or exact."""

from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}
TAGS = ["role.agent", "class.agent", "state.installing"]


def tags(lab, vmid=4000):
    return lab.vm(vmid).conf["tags"].split(";")


def put_tags(lab, *more, vmid=4000, without=()):
    """Somebody else sets tags."""
    lab.vm(vmid).conf["tags"] = ";".join(sorted({*tags(lab, vmid), *more} - set(without)))
    lab.vm(vmid).touch()


@pytest.mark.parametrize("exact", [False, True])
def test_the_users_own_tags(lab, exact):
    vm = machine(tags=[*TAGS, "mine"], tags_exact=exact, declared=True, state="present")
    lab.ok("proxmox_vm", **PROD, **vm)
    put_tags(lab, "theirs", "state.joined", without=["state.installing"])
    result = lab.ok("proxmox_vm", **PROD, **vm)
    assert result["changed"] == exact
    kept = {"mine", "declared", "state.joined", "role.agent", "class.agent", "slipway", "cluster.prod", "vmid.4000"}
    assert set(tags(lab)) == kept | (set() if exact else {"theirs"})
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **vm)["changed"]


def test_exact_needs_a_list(lab):
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "tags_exact: needs tags", **PROD, **machine(tags=None, tags_exact=True))
    assert seen == []


def test_declared_is_set_removed_and_left_alone(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    assert "declared" not in tags(lab)
    assert lab.ok("proxmox_vm", **PROD, **machine(state="present", declared=True))["changed"]
    with lab.only_reads():
        for declared in (None, True):
            assert not lab.ok("proxmox_vm", **PROD, **machine(state="present", declared=declared))["changed"]
    assert lab.ok("proxmox_vm", **PROD, **machine(state="present", declared=False))["changed"]
    assert "declared" not in tags(lab)


def test_tags_that_somebody_changes_meanwhile(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    lab.sim.faults(
        {
            "method": "PUT",
            "path_regex": "/config$",
            "status": 500,
            "message": "checksum mismatch (file change by other user?)",
            "times": 1,
            "meanwhile": lambda *_: put_tags(lab, "theirs"),
        }
    )
    lab.ok("proxmox_vm", **PROD, **machine(state="present", tags=[*TAGS, "mine"]))
    assert {"mine", "theirs"} <= set(tags(lab))


# -- tags of others


@pytest.fixture
def strict(lab):
    """A datacenter that tells Web from web, keeps their order, and lets only administrators touch some."""
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    lab.sim.cluster.options |= {
        "tag-style": "case-sensitive=1,ordering=config",
        "registered-tags": "PCI-DSS;theirs",
        "user-tag-access": "user-allow=free",
    }
    others = ["theirs", "PCI-DSS", "Owner-TeamA"]
    lab.vm(4000).conf["tags"] = ";".join([*others, *tags(lab)])
    lab.vm(4000).touch()
    return others


def change_by_proxmox_vm(lab):
    vm = machine(state="present", tags=[*TAGS, "Mine"])
    assert lab.ok("proxmox_vm", check=True, **PROD, **vm)["diff"]["after"]["tags"][-1] != "mine"
    lab.ok("proxmox_vm", **PROD, **vm)
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **vm)["changed"]
    return "Mine"


def change_by_state(lab):
    lab.ok("proxmox_vm_tags", cluster="prod", states={"prod-agent1": "joined"})
    return "state.joined"


def change_by_declared(lab):
    lab.ok("proxmox_vms", **PROD, vms=[machine(state="present", declared=True)])
    return "declared"


@pytest.mark.parametrize("change", [change_by_proxmox_vm, change_by_state, change_by_declared])
def test_tags_of_others_stay_as_they_are(lab, strict, change):
    """Sent in any other way they are a change, which this token may not make."""
    new = change(lab)
    assert tags(lab)[:3] == strict and new in tags(lab)


def test_a_clone_keeps_the_tags_of_others(lab, strict):
    lab.ok("proxmox_vm", **PROD, **machine("prod-agent2", clone={"source": "4000"}, image=None, disk=None, state="present", nics=[], cloud_init=None))  # fmt: skip  # noqa: E501
    assert tags(lab, 4001)[:3] == strict and "vmid.4001" in tags(lab, 4001)


def test_a_registered_tag_that_would_go_is_named(lab, strict):
    vm = machine(state="present", tags=TAGS, tags_exact=True)
    for check in (True, False):
        lab.fails("proxmox_vm", "Sys.Modify for modifying tag 'PCI-DSS'", "Registered Tags", check=check, **PROD, **vm)


def test_check_mode_lets_tags_go_that_anybody_may_remove(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present", tags=[*TAGS, "mine"]))
    with lab.only_reads():
        assert lab.ok("proxmox_vm", check=True, **PROD, **machine(state="present", tags=TAGS, tags_exact=True))[
            "changed"
        ]
