# SPDX-License-Identifier: GPL-3.0-or-later
"""`make test` has an hour, so it runs once what is the same in both distributions."""

from __future__ import annotations

import pytest


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    for item in items:
        if item.get_closest_marker("long_for_k3s") and item.name.endswith("[k3s]"):
            item.add_marker(pytest.mark.long)
