# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import typing as t

import pytest

from tests.functional.pve_modules.helpers import Lab, Result


class Hand(Lab):
    """The module without a Proxmox."""

    def __init__(self) -> None:
        super().__init__(None)

    def connection(self) -> dict[str, t.Any]:
        return {}

    def __call__(self, **options: t.Any) -> Result:
        return self.ok("machine_power", **options)

    def refused(self, *words: str, **options: t.Any) -> Result:
        return self.fails("machine_power", *words, **options)


@pytest.fixture
def hand(monkeypatch: pytest.MonkeyPatch) -> Hand:
    for name in ("PROXMOX_HOST", "SLIPWAY_PROGRESS", "IPMI_PASSWORD", "IPMITOOL_PASSWORD"):
        monkeypatch.delenv(name, raising=False)
    return Hand()
