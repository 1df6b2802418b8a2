# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import functools
import itertools
import os
import signal
import time
import typing as t

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox import module as _module
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox import run_lock as record
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import client, tasks

from tests.functional.pve_faults.cases import strangers
from tests.functional.pve_modules.helpers import Lab
from tests.lab.pve.server import Simulator

# Pauses between tries are this much shorter than in earnest.
HASTE = 20


@pytest.fixture(scope="session")
def simulator() -> t.Iterator[Simulator]:
    with Simulator(scenario="lab", pve="9.2") as sim:
        yield sim


@pytest.fixture
def lab(simulator: Simulator, monkeypatch: pytest.MonkeyPatch) -> t.Iterator[Lab]:
    for name in [name for name in os.environ if name.startswith(("PROXMOX_", "SLIPWAY_"))]:
        monkeypatch.delenv(name)
    simulator.reset()
    the_lab = Lab(simulator)
    strangers(the_lab)
    yield the_lab


@pytest.fixture(autouse=True)
def no_waiting_for_ever() -> t.Iterator[None]:
    """A wait that should have ended is a failure with a traceback, not a stuck run."""

    def late(*_: object) -> None:
        raise AssertionError("it takes more than 90 s")

    signal.signal(signal.SIGALRM, late)
    signal.alarm(90)
    yield
    signal.alarm(0)


@pytest.fixture(autouse=True)
def in_haste(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        _module, "Client", functools.partial(client.Client, sleep=lambda seconds: time.sleep(seconds / HASTE))
    )
    monkeypatch.setattr(tasks, "APPEARS_WITHIN", 0.3)
    monkeypatch.setattr(tasks, "LOST_AFTER", 1.0)
    retry = functools.partial(client.RetryPolicy, lock_seconds=1.0)
    monkeypatch.setattr(_module, "RetryPolicy", retry)


@pytest.fixture(autouse=True)
def a_run_of_its_own(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each module call comes from another ansible-playbook, and the ones before have ended."""
    numbers = itertools.count(1 << 23)
    here = record.find_controller()
    monkeypatch.setattr(
        record, "find_controller", lambda: record.Controller(here.host, here.boot_id, here.pid_ns, next(numbers), 1)
    )
