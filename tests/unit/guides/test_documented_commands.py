# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command of the README and the getting-started guides is run by a step of tests/blackbox, or has a reason."""

from __future__ import annotations

import inspect
import re
from pathlib import Path
from unittest import mock

import pytest

from tests.blackbox.guides import ExistingHostsGuide, Guide, ProxmoxGuide, apply_diff
from tests.blackbox.pages import EXISTING_HOSTS, FIRST_CLUSTER, README, TOP, Block, Page
from tests.blackbox.substitutions import substitute

PAGES = (README, FIRST_CLUSTER, EXISTING_HOSTS)
# (page, heading): why tests/blackbox does not run the commands under that heading.
NOT_RUN = {
    ("README.md", "slipway.cluster"): "sample output of `make demo`",
    ("README.md", "Try it"): "`make try` and `make demo` have tests of their own, and CI runs the test targets",
}


def steps(guide: type[Guide]) -> list[str]:
    return [name for name, _ in inspect.getmembers(guide, inspect.isfunction) if not name.startswith("_")]


@pytest.fixture
def commands_that_run(tmp_path, monkeypatch) -> set[str]:
    """Call every step without a shell, and collect the commands that it would run."""
    commands: set[str] = set()

    def record(_guide: Guide, block: Block, *_arguments: object) -> list:
        commands.update(block.commands)
        return []

    monkeypatch.setattr(Guide, "_run", record)
    monkeypatch.setattr(Guide, "_publish_repository", lambda _guide: "file:///unused")
    monkeypatch.setattr("tests.tools.measure.instrument", mock.Mock())
    user = mock.MagicMock(home=tmp_path)
    user.read.return_value = "{}"
    user.ssh_key.return_value = user.query.return_value = user.artifacts.core_version = "unused"
    for guide in (ProxmoxGuide(user, mock.Mock(host="unused"), {}), ExistingHostsGuide(user, {})):
        for step in steps(type(guide)):
            getattr(guide, step)()
        guide.install_collection("clone")
        guide.install_collection("requirements")
    return commands


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.path)
def test_every_command_is_run_or_has_a_reason(page, commands_that_run):
    blocks = [block for block in page.blocks if (page.path, block.heading) not in NOT_RUN]
    assert [command for block in blocks for command in block.commands if command not in commands_that_run] == []


def test_every_reason_is_for_existing_commands():
    assert set(NOT_RUN) <= {(page.path, block.heading) for page in PAGES for block in page.blocks if block.commands}


def test_both_pages_install_the_same_packages():
    assert FIRST_CLUSTER.block("1. Install").commands == README.block("Install").commands


def test_the_pip_command_has_every_library_that_the_collection_needs():
    needed = re.findall(r"(?m)^[\w-]+", (TOP / "meta/ee-requirements.txt").read_text())
    assert set(needed) <= set(README.block("Install").commands[-1].split())


def test_blocks_are_found_by_heading(tmp_path: Path):
    file = tmp_path / "page.md"
    file.write_text(
        "# A\n\n    indented\n\n## B\n\n```sh\n# comment\none \\\n  two\nthree\n```\n\n```yaml\na: b\n```\n"
    )
    page = Page(file)
    assert [block.commands for block in page.blocks] == [["indented"], ["one \\\n  two", "three"], []]
    with pytest.raises(LookupError):
        page.block("A")


def test_the_k3s_change_turns_the_inventory_into_one_for_k3s():
    inventory = ExistingHostsGuide(mock.MagicMock(), {}, "k3s").inventory["all"]
    assert inventory["vars"]["slipway_distribution"] == "k3s"
    assert list(inventory["children"]) == ["k3s_server", "k3s_agent"]


def test_a_diff_that_does_not_fit_is_rejected():
    with pytest.raises(ValueError, match="not in list"):
        apply_diff("a\n", "-b\n+c\n")


@pytest.mark.parametrize("path", ["slipway_images.debian13.volume", "slipway_rke2.version", "slipway_kured.enabled"])
def test_only_addresses_credentials_and_urls_can_be_substituted(path):
    with pytest.raises(ValueError, match=path):
        substitute({}, {path: "value"})
