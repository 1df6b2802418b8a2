# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

# The boot service of the unit tests serves here too.
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "unit" / "pxe"))

from boot_server import BootServer  # noqa: E402


@pytest.fixture
def server(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Iterator[BootServer]:
    found = BootServer(tmp_path, capsys)
    found.start()
    try:
        yield found
    finally:
        found.kill()
