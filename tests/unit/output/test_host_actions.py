# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.report import host_lines, report_hosts


@pytest.mark.parametrize(
    ("host_class", "outcomes", "is_check", "text"),
    [
        ("agent", [{"name": "pc1", "action": "created"}], False, "created"),
        ("agent", [{"name": "pc1", "action": "created"}], True, "would create"),
        ("agent", [], False, "not created"),
        ("inventory_agent", [], False, "not joined"),
    ],
)
def test_the_report_claims_only_what_has_happened(host_class, outcomes, is_check, text):
    host = {"name": "pc1", "role": "agent", "class": host_class, "exists": False, "state": ""}
    assert host_lines(report_hosts([host], outcomes), is_check)[0].startswith(f"{text}  pc1")
