# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulators and clients for the tests of the simulator itself."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from proxmoxer import ProxmoxAPI

from tests.lab.pve import scenarios
from tests.lab.pve.server import Simulator


class Lab:
    """A simulator with clients for its administrator and for the least-privilege token."""

    def __init__(self, sim: Simulator) -> None:
        self.sim = sim
        self.admin = self.client("admin@pve", "full", scenarios.ADMIN_SECRET)
        self.token = self.client("slipway@pve", "ci", scenarios.SLIPWAY_SECRET)

    def client(self, user: str, token: str, secret: str) -> Any:
        return ProxmoxAPI(
            self.sim.host,
            port=self.sim.port,
            user=user,
            token_name=token,
            token_value=secret,
            verify_ssl=self.sim.ca_path,
            timeout=30,
        )

    def done(self, upid: str, expected: str = "OK") -> Any:
        """Wait for a task and check how it ended."""
        task = self.sim.cluster.tasks.wait(upid)
        assert task.status == expected, task.log
        return task

    def create(self, vmid: int, node: str = "pve1", **options: Any) -> None:
        self.done(self.admin.nodes(node).qemu.post(vmid=vmid, **options))


@pytest.fixture(autouse=True)
def accept_the_simulators_ca(monkeypatch: pytest.MonkeyPatch) -> None:
    """Turn off the strict checks of Python 3.13: like that of Proxmox VE, the simulator's CA has no keyUsage."""
    monkeypatch.setattr("urllib3.util.ssl_.VERIFY_X509_STRICT", 0)


@pytest.fixture
def lab() -> Iterator[Lab]:
    with Simulator(scenario="lab", pve="9.2") as sim:
        yield Lab(sim)
