# SPDX-License-Identifier: GPL-3.0-or-later
"""Whoever is killed while the lab fetches, or while the demo plays, leaves nothing that goes on."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.machines import host
from tests.lab.machines.instance import TOP

CALLER = """
import subprocess, sys
from tests.lab.machines import host
subprocess.run(host.bound(["sh", "-c", f"sleep {sys.argv[1]} & echo started; wait"]))
"""


def runs(command: str) -> bool:
    return subprocess.run(["pgrep", "--full", "--exact", command], stdout=subprocess.DEVNULL).returncode == 0


@pytest.mark.host
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGKILL])
def test_what_was_started_ends_with_its_caller(number: signal.Signals) -> None:
    seconds = f"{os.getpid()}.{number}"
    command = [sys.executable, "-c", CALLER, seconds]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=TOP) as caller:
        assert caller.stdout is not None
        assert caller.stdout.readline() == "started\n"
        assert runs(f"sleep {seconds}")
        caller.send_signal(number)
        host.wait_for(lambda: not runs(f"sleep {seconds}"), 10, "the end of what it has started")


def test_an_interrupted_wait_ends_the_playbook(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    seconds = f"{os.getpid()}.99"
    lab = Lab("nowhere")
    lab.work = tmp_path
    monkeypatch.setattr(lab, "playbook_command", lambda *_: ["sleep", seconds])

    def interrupt(*_: object) -> None:
        assert runs(f"sleep {seconds}")
        raise KeyboardInterrupt

    monkeypatch.setattr("tests.lab.cluster.follow", interrupt)
    with pytest.raises(KeyboardInterrupt):
        lab.play("site.yml", show=True)
    assert not runs(f"sleep {seconds}")
