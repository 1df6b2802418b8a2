# SPDX-License-Identifier: GPL-3.0-or-later
"""How pending updates are counted when the package manager fails or is busy."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import updates
from ansible_collections.slipway.cluster.plugins.module_utils._node.settings import SettingsError

OK = (0, "", "")
LOCKED = (100, "", "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 812 (apt-get)")


@pytest.fixture
def look(monkeypatch):
    """Return a function that gathers the facts on a host whose commands give these results, in order."""
    monkeypatch.setattr(updates, "reboot_wanted", lambda run: {"wanted": False})
    monkeypatch.setattr(updates, "age", lambda: 1)
    monkeypatch.setattr("time.sleep", lambda seconds: None)

    def run(tool: str, *results: tuple[int, str, str], refresh: bool = True) -> dict:
        remaining = list(results)
        monkeypatch.setattr("shutil.which", lambda name: name == tool)
        return updates.look(lambda command: remaining.pop(0), refresh)

    return run


def test_a_locked_package_list_is_retried(look):
    assert look("apt-get", LOCKED, OK, (0, "Inst a\nInst b\nConf a\n", ""))["updates"] == 2


def test_other_refresh_errors_are_not_retried(look):
    with pytest.raises(SettingsError, match="403"):
        look("apt-get", (100, "", "E: Failed to fetch http://example.com/InRelease  403 URL blocked"))


@pytest.mark.parametrize(("tool", "code"), [("apt-get", 100), ("dnf", 1), ("transactional-update", 7)])
def test_a_failure_to_list_updates_does_not_mean_that_there_are_none(look, tool, code):
    with pytest.raises(SettingsError, match="database is broken"):
        look(tool, OK, (code, "", "the package database is broken"))


def test_informational_exit_codes_of_zypper_are_not_failures(look):
    assert look("transactional-update", OK, (106, "<update name='a'/>\n", "skipping a repository"))["updates"] == 1


def test_a_reboot_does_not_need_a_working_package_manager(look):
    assert look("dnf", (1, "", "Cache-only enabled but no cache for 'baseos'"), refresh=False)["updates"] == 0


def test_a_host_without_a_known_package_manager_has_no_updates(look):
    assert look("pacman") == {"tool": "none", "updates": 0, "reboot": False, "age": 1}
