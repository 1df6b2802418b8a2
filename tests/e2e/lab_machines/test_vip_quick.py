# SPDX-License-Identifier: GPL-3.0-or-later
"""The load balancer that has the virtual address dies, five times. The whole matrix: tests/tools/vip."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest

from tests.lab.machines.instance import TOP


@pytest.mark.lab
def test_the_virtual_address_survives_its_load_balancer() -> None:
    report = TOP / "build/bench/vip-quick.json"
    report.unlink(missing_ok=True)
    # A lab of its own, since the measurement wants quiet and certain addresses.
    environment = {**os.environ, "SLIPWAY_LAB": f"test-vip-{os.getpid()}"}
    try:
        done = subprocess.run(
            [sys.executable, "tests/lab/vip_faults.py", "--quick", "--setup", "--json", str(report)],
            cwd=TOP, env=environment, capture_output=True, text=True, timeout=300,
        )  # fmt: skip
    finally:
        subprocess.run([TOP / "tests/lab/lab", "down"], cwd=TOP, env=environment, check=True, timeout=120)
    print(done.stdout)
    assert done.returncode == 0, done.stdout + done.stderr
    (row,) = json.loads(report.read_text())["rows"]
    assert row["trials"] == 5
