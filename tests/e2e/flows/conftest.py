# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the flows."""

from __future__ import annotations

import pytest


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Tests go on with the cluster that those before have left, so who begins with nothing (`fresh`) comes last."""
    items.sort(key=lambda item: "fresh" in getattr(item, "fixturenames", ()))
