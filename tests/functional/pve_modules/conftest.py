# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import typing as t

import pytest

from tests.functional.pve_modules.helpers import Lab
from tests.lab.pve.server import Simulator


@pytest.fixture(scope="session")
def simulator() -> t.Iterator[Simulator]:
    with Simulator(scenario="lab", pve="9.2") as sim:
        yield sim


@pytest.fixture
def lab(simulator: Simulator, monkeypatch: pytest.MonkeyPatch) -> t.Iterator[Lab]:
    for name in (
        "HOST",
        "PORT",
        "USER",
        "PASSWORD",
        "TOKEN_ID",
        "TOKEN_SECRET",
        "VALIDATE_CERTS",
        "CA_PATH",
        "FINGERPRINT",
    ):
        monkeypatch.delenv(f"PROXMOX_{name}", raising=False)
    monkeypatch.delenv("SLIPWAY_PROGRESS", raising=False)
    simulator.reset()
    yield Lab(simulator)
