# SPDX-License-Identifier: GPL-3.0-or-later
"""The state machine of a boot entry: a disk is written at most once each time the machine is armed."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import entry

MAC, ADDRESS, KEYS = "02:00:00:00:00:51", "192.0.2.51", {"ed25519": "ssh-ed25519 AAAA"}
NONCE = entry.new_nonce(MAC)


def in_state(state: str, **options) -> dict:
    """Return an entry that has reached the state by the usual transitions, all at the time 100."""
    wish = {"name": "metal1", "image": "old.raw", "arguments": [f"slipway.nonce={NONCE}", "quiet"], **options}
    states = {"armed": entry.arm(MAC, {**wish, "answers": {"plan": "secret"}}, NONCE, 100)}
    states["offered"] = entry.offer(states["armed"], ADDRESS, 100)
    states["installing"] = entry.go(states["offered"], "boot-1", 100)
    states["failed"] = entry.fail(states["installing"], "", 100)
    return entry.home(states["installing"], KEYS, "metal1", 100) if state == "done" else states[state]


ACTIONS = {
    "offer": lambda old: entry.offer(old, ADDRESS, 101),
    "go again": lambda old: entry.go(old, "boot-1", 101),
    "go after a reboot": lambda old: entry.go(old, "boot-2", 101),
    "progress": lambda old: entry.progress(old, "writing", 101, 50),
    "fail": lambda old: entry.fail(old, "no disk", 101),
    "home": lambda old: entry.home(old, KEYS, "metal1", 101),
    "home with other keys": lambda old: entry.home(old, {"rsa": "ssh-rsa BBBB"}, "metal1", 101),
    "home without keys": lambda old: entry.home(old, {}, "metal1", 101),
    "wiped": lambda old: entry.wiped(old, 101),
}
# The resulting state by action. Every other action is refused.
ALLOWED = {
    "armed": {"offer": "offered", "progress": "armed", "fail": "failed"},
    "offered": {
        "offer": "offered", "go again": "installing", "go after a reboot": "installing", "progress": "offered",
        "fail": "failed",
    },
    "installing": {
        "go again": "installing", "progress": "installing", "fail": "failed", "home": "done",
        "home with other keys": "done",
    },
    "done": {"home": "done"},
    "failed": {},
}  # fmt: skip


@pytest.mark.parametrize("state", ALLOWED)
def test_transitions(state):
    results = {}
    for name, action in ACTIONS.items():
        try:
            results[name] = action(in_state(state))["state"]
        except entry.No:
            continue
    assert results == ALLOWED[state]


@pytest.mark.parametrize("state", ["done", "failed"])
def test_answers_are_deleted_when_the_installation_ends(state):
    assert in_state(state)["answers"] == {}


def test_an_unused_offer_expires():
    with pytest.raises(entry.No):
        entry.offer(in_state("offered"), ADDRESS, 101 + entry.OFFER_SECONDS)
    with pytest.raises(entry.No):
        entry.go(in_state("offered"), "boot-1", 101 + entry.GO_SECONDS)


def test_a_pool_machine_is_dirty_until_it_is_wiped_however_often_it_reboots():
    wiping = entry.go(in_state("installing", erases=True, pool={"dirty": False}), "boot-2", 101)
    assert wiping["pool"]["dirty"]
    with pytest.raises(entry.No):
        entry.home(wiping, KEYS, "metal1", 102)
    assert not entry.wiped(wiping, 102)["pool"]["dirty"]


def test_a_disk_is_captured_only_during_the_installation():
    assert entry.captured_name(in_state("installing", captures="prod.node")) == "prod.node"
    with pytest.raises(entry.No):
        entry.captured_name(in_state("armed", captures="prod.node"))


def test_each_boot_gets_a_new_nonce_and_the_newest_image():
    done = in_state("done", each_boot={"plan": f"home=/n/{NONCE}\n"})
    assert entry.repeats(done, 101)
    again = entry.rearm(done, {"image": "new.raw"}, "http://192.0.2.2/files", 101)
    assert (again["state"], again["image"]) == ("armed", "new.raw")
    assert NONCE not in str(again)
    assert entry.fits(again, again["nonce"])
    assert not entry.fits(again, NONCE)


def test_each_boot_lets_a_newly_written_system_start():
    written = entry.progress(in_state("installing", each_boot={"plan": ""}), "written", 100)
    assert not entry.repeats(written, 101)
    assert entry.repeats(written, 101 + entry.REST_SECONDS)


def test_grub_gets_no_nonce_and_nothing_after_the_installation():
    assert entry.for_grub(in_state("armed"), 101) == "set arguments=quiet\n"
    assert entry.for_grub(in_state("done"), 101) == ""


@pytest.mark.parametrize("action", [entry.fail, entry.progress])
def test_the_summary_has_one_line_per_machine_whatever_the_installer_reports(action):
    reported = action(in_state("installing"), "write error\nat sector 7", 101)
    assert entry.line(entry.public(reported, 101)).endswith(", write error at sector 7")
