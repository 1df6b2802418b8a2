# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from tests.functional.pve_host.helpers import ENVIRONMENT, Host
from tests.lab.pve.server import Simulator


@pytest.fixture(scope="session", params=["8.4", pytest.param("9.1", marks=pytest.mark.long), "9.2"])
def simulator(request):
    """Each release as its installer left it."""
    with Simulator(scenario="fresh", pve=request.param) as sim:
        yield sim


@pytest.fixture
def host(simulator, monkeypatch, tmp_path):
    for name in ENVIRONMENT:
        monkeypatch.delenv(name, raising=False)
    simulator.reset()
    return Host(simulator, tmp_path)
