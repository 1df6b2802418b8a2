# SPDX-License-Identifier: GPL-3.0-or-later
"""A skipped test fails the run."""

from __future__ import annotations

import subprocess
import sys

import pytest

from tests.play import TOP


@pytest.mark.parametrize(
    "source",
    [
        "def test_it(): pytest.skip('no time')",
        "@pytest.mark.skipif(True, reason='no time')\ndef test_it(): pass",
        "pytest.importorskip('no_such_module')",
    ],
    ids=["call", "marker", "module"],
)
def test_a_skip_is_a_failure(tmp_path, source):
    (tmp_path / "test_skipped.py").write_text(f"import pytest\n{source}\n")
    command = [sys.executable, "-m", "pytest", "-p", "tests.conftest", "--rootdir", tmp_path, tmp_path]
    run = subprocess.run(command, cwd=TOP, capture_output=True, text=True, check=False)
    assert run.returncode != 0
    assert "A skipped test counts as a failure" in run.stdout
