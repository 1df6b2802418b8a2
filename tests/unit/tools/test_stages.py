# SPDX-License-Identifier: GPL-3.0-or-later
"""The stage runner fails what did not run and never checks coverage with stale data; uv gets pip's settings."""

from __future__ import annotations

import importlib.machinery
import importlib.util
import sys

import pytest

from tests.play import TOP
from tests.tools.environments import uv_settings


@pytest.fixture
def stages(tmp_path, monkeypatch):
    loader = importlib.machinery.SourceFileLoader("stages", str(TOP / "tests/tools/stages"))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("stages", loader))
    monkeypatch.setitem(sys.modules, "stages", module)
    monkeypatch.setattr(sys, "path", list(sys.path))
    loader.exec_module(module)
    module.TOP = module.LOGS = module.COVERAGE = tmp_path
    module.MEASURED = [module.Stage("first", 1, "true"), module.Stage("second", 1, "true")]
    module.reports = []
    module.report_coverage = lambda _stages, check: module.reports.append(check) or True
    return module


def test_stages_after_a_failed_requirement_fail(stages):
    runner = stages.Runner(None)
    runner.run_all([stages.Stage("setup", 1, "false", required=True), stages.Stage("lab", 1, "true")])
    assert runner.failed == ["setup", "lab"]


def test_a_stage_that_exceeds_its_limit_fails(stages):
    assert not stages.Runner(None).run(stages.Stage("slow", 0, "sleep 60"))


def test_coverage_is_checked_only_with_current_data_of_every_stage(stages, tmp_path):
    first, second = stages.MEASURED
    stages.Runner(None).run(first)
    assert not stages.report_all_coverage(must_be_complete=True)
    stages.Runner(None).run(second)
    assert stages.report_all_coverage(must_be_complete=True)
    assert stages.reports == [False, True]

    (tmp_path / "plugins").mkdir()
    (tmp_path / "plugins/new.py").touch()
    assert not stages.report_all_coverage(must_be_complete=True)


def test_uv_gets_the_settings_of_pip():
    pip_config = (
        ":env:.index-url='https://mirror.example.com/simple'\n"
        ":env:.find-links='/no/such/directory'\n"
        "global.index-url='https://old.example.com/simple'\n"
        "global.cert='/etc/ssl/company.pem'\n"
    )
    expected = {"UV_DEFAULT_INDEX": "https://mirror.example.com/simple", "SSL_CERT_FILE": "/etc/ssl/company.pem"}
    assert uv_settings(pip_config) == expected
