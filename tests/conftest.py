# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the collection importable from the checkout, keep tests off the network, and turn skips into failures."""

from __future__ import annotations

import os
import sys
import urllib.request
from collections.abc import Generator
from pathlib import Path

import pytest
from hypothesis import settings

TOP = Path(__file__).resolve().parent.parent
for entry in (TOP, TOP / "collections"):
    if str(entry) not in sys.path:
        sys.path.insert(0, str(entry))

from tests.tools import conda, network_guard  # noqa: E402

# The same examples in every run, so that a change is judged by what it does; `make test-long` searches for new ones.
SEARCH = int(os.environ.get("SLIPWAY_SEARCH", "0"))
settings.register_profile("steady", derandomize=True, deadline=None)
settings.register_profile("search", max_examples=100 * (SEARCH or 1), deadline=None)
settings.load_profile("search" if SEARCH else "steady")


def pytest_configure(config: pytest.Config) -> None:
    """Install the network guard, except for lab tests, which download packages and have namespaces of their own."""
    if "not lab" not in config.option.markexpr:
        return
    try:
        network_guard.install()
    except OSError as error:
        raise pytest.UsageError(
            f"Cannot keep the tests off the network: {error}.\n"
            "Hint: the tests need Linux 5.5 or later on x86_64 or aarch64, with seccomp user notifications."
        ) from error


@pytest.fixture(autouse=True, scope="session")
def no_proxy_for_tests() -> Generator[None]:
    """Unset the user's proxy, which would pass requests on to the network if it listens on loopback."""
    with pytest.MonkeyPatch.context() as patch:
        if network_guard.ACTIVE_VARIABLE in os.environ:
            for name in [name for name in os.environ if name.lower() in conda.PROXY_VARIABLES]:
                patch.setenv(conda.PROXY_BACKUP_PREFIX + name, os.environ[name])
                patch.delenv(name)
        yield


@pytest.fixture(autouse=True)
def default_url_opener() -> None:
    """Undo Ansible's open_url from an earlier test, which replaces urllib's opener for the whole process."""
    urllib.request.install_opener(None)


def fail_if_skipped(report: pytest.TestReport | pytest.CollectReport) -> None:
    if report.skipped and not hasattr(report, "wasxfail"):
        report.outcome = "failed"
        report.longrepr = (
            f"{report.longrepr[2]}\nA skipped test counts as a failure.\n"
            "Hint: provide what the test needs, or mark it as host, lab or long so that another stage runs it."
        )


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    fail_if_skipped(report)
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    report = yield
    fail_if_skipped(report)
    return report
