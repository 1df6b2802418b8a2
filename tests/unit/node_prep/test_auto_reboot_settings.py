# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings and units of the role auto_reboot, on each family of systems."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.system_files import TRANSACTIONAL
from ansible_collections.slipway.cluster.plugins.module_utils._node.auto_reboot import APT_REBOOT_WINDOW, DNF_UPDATES
from fake_machine import FakeMachine

WINDOW = {"start": "03:30", "duration": "1h"}


@pytest.mark.parametrize(
    ("system", "timers", "path", "in_window", "by_kured"),
    [
        ("debian", ["apt-daily.timer", "apt-daily-upgrade.timer"], APT_REBOOT_WINDOW, 'Time "03:30"', 'Reboot "false"'),
        ("rocky", ["slipway-update.timer"], DNF_UPDATES, "systemctl reboot", "touch /run/reboot-required"),
        ("microos", ["transactional-update.timer"], TRANSACTIONAL, "=rebootmgr", "=kured"),
    ],
)
def test_a_host_stops_rebooting_itself_when_kured_takes_over(tmp_path, system, timers, path, in_window, by_kured):
    host = FakeMachine(tmp_path, system)
    host.units.update({name: [False, False] for name in (*timers, "rebootmgr.service")})
    host.converge("auto_reboot", by="window", **WINDOW)
    assert in_window in host.read(path.lstrip("/"))
    assert [name for name in timers if host.units[name] != [True, True]] == []
    assert host.units["rebootmgr.service"] == [system == "microos"] * 2
    assert host.converge("auto_reboot", by="window", **WINDOW).changes == []

    host.converge("auto_reboot", by="kured", **WINDOW)
    assert by_kured in host.read(path.lstrip("/"))
    assert in_window not in host.read(path.lstrip("/"))
    assert host.units["rebootmgr.service"] == [False, False]


def test_an_unknown_package_manager_causes_a_warning_and_no_change(tmp_path):
    host = FakeMachine(tmp_path, "debian")
    (tmp_path / "usr/bin/apt-get").unlink()
    result = host.converge("auto_reboot", by="kured", **WINDOW)
    assert (len(result.warnings), result.changes) == (1, [])
