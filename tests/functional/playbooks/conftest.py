# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.pve.server import Simulator


@pytest.fixture(scope="session")
def running_simulator() -> Iterator[Simulator]:
    with Simulator(scenario="lab", pve="9.2") as simulator:
        yield simulator


@pytest.fixture
def pve(running_simulator: Simulator) -> Simulator:
    """A simulated Proxmox VE cluster without VMs."""
    running_simulator.reset()
    return running_simulator
