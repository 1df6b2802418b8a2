# SPDX-License-Identifier: GPL-3.0-or-later
"""Each file of tests has one cluster, and its tests go on from each other."""

from __future__ import annotations

import os
from collections.abc import Iterator

import pytest

from tests.e2e.apps.apps_lab import Apps


@pytest.fixture(scope="module")
def apps(request: pytest.FixtureRequest) -> Iterator[Apps]:
    """With KEEP_LAB=1 the cluster stays afterwards; with KEEP_LAB=again the tests go on with it."""
    found = request.module.make_apps()
    if os.environ.get("KEEP_LAB") != "again":
        found.begin()
    yield found
    if not os.environ.get("KEEP_LAB"):
        found.end()
