# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before the playbooks pool and release, and the result of claiming a pool machine."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.plugin_utils.pool import check_pool
from ansible_collections.slipway.cluster.plugins.plugin_utils.provision import note_pool_answer
from ansible_collections.slipway.cluster.plugins.plugin_utils.run import Refusal

from tests.unit.spec_check.example import changed
from tests.unit.steps.fake_run import FakeRun

POOL = {"box1": {"mac": "02:00:00:00:00:01"}}


@pytest.mark.parametrize(
    ("variables", "message"),
    [
        ({}, "slipway_pool"),
        ({"pool": POOL}, "slipway_target_hosts"),
        ({"pool": POOL, "target_hosts": "box2"}, "box2"),
        ({"pool": POOL, "target_hosts": "box1", "confirm": "prod"}, "slipway_confirm=box1"),
    ],
)
def test_release_needs_a_confirmed_machine_of_the_pool(variables, message):
    with pytest.raises(Refusal, match=message):
        check_pool(FakeRun(changed(**variables)), releases=True)


@pytest.mark.parametrize(("releases", "released"), [(True, ["box1"]), (False, [])])
def test_only_the_playbook_release_releases_machines(releases, released):
    run = FakeRun(changed(pool=POOL, target_hosts="box1", confirm="box1"))
    check_pool(run, releases)
    assert run.state["release"] == released


def test_an_exhausted_pool_ends_the_run():
    with pytest.raises(Refusal, match="0 of 2"):
        note_pool_answer(FakeRun({**changed(), "pool_result": {"msg": "0 of 2 machines are free"}}))
