# SPDX-License-Identifier: GPL-3.0-or-later
"""The step that plans `reboot` and `patch`."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.plugin_utils import plan

from tests.unit.spec_check.example import changed
from tests.unit.steps.fake_run import FakeRun

BALANCERS = ["prod-lb1", "prod-lb2"]


@pytest.mark.parametrize("playbook", ["reboot", "patch"])
@pytest.mark.parametrize(("limit", "expected"), [([], BALANCERS), (["prod-lb2"], ["prod-lb2"])])
def test_only_load_balancers_in_the_limit_are_taken_down(playbook, limit, expected):
    """Facts are gathered on all load balancers as soon as one of them is selected."""
    facts = {"os_update_state": {"age": 3600, "reboot": True, "updates": 1, "tool": "apt"}}
    run = FakeRun(changed(), verb=playbook, limit=limit, existing=[], registered=dict.fromkeys(BALANCERS, facts))
    plan.plan_rolling(run)
    assert [step["name"] for step in run.state["steps"]] == expected
