# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role auto_reboot writes on relatives of RHEL, of which the lab has none."""

from __future__ import annotations

import configparser
import re
import subprocess

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node.auto_reboot import dnf_updates


@pytest.mark.parametrize(
    ("start", "command", "when"),
    [("03:30", "systemctl reboot", "*-*-* 03:30"), ("", "touch /run/reboot-required", "*-*-* 6:00")],
    ids=["window", "kured"],
)
def test_updates_and_who_reboots(start: str, command: str, when: str) -> None:
    files = {}
    for path, text in dnf_updates(start).items():
        files[path.rpartition(".")[2]] = configparser.ConfigParser(interpolation=None)
        files[path.rpartition(".")[2]].read_string(text)
    commands = files["conf"]["commands"]
    assert [commands[key] for key in ("apply_updates", "reboot", "reboot_command")] == ["yes", "when-needed", command]
    assert files["timer"]["Timer"]["OnCalendar"] == when
    assert files["service"]["Unit"]["ConditionPathExists"] in files["service"]["Service"]["ExecStart"]


@pytest.mark.host
@pytest.mark.parametrize("start", ["03:30", ""], ids=["window", "kured"])
def test_systemd_accepts_the_schedule(start: str) -> None:
    (schedule,) = re.findall(r"OnCalendar *= *(.+)", "".join(dnf_updates(start).values()))
    subprocess.run(["systemd-analyze", "calendar", schedule], check=True, capture_output=True)
