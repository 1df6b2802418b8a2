# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._node import member, objects

from tests.unit.addons.fake_api import FakeApi


class FakeTime:
    """A clock on which each sleep takes 20 seconds and returns at once, so that timeouts cost few iterations."""

    now = 0.0

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += 20


@pytest.fixture
def api(tmp_path, capsys, monkeypatch) -> FakeApi:
    fake, clock = FakeApi(tmp_path, capsys), FakeTime()
    monkeypatch.setattr(AnsibleModule, "run_command", staticmethod(fake.run_command))
    monkeypatch.setattr(member, "time", clock)
    monkeypatch.setattr(objects, "time", clock)
    return fake
