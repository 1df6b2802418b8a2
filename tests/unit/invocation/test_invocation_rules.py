# SPDX-License-Identifier: GPL-3.0-or-later
"""The pure rules for tags, cluster variables and group names, and what every playbook and action must have."""

from __future__ import annotations

import importlib
from dataclasses import replace

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.plugin_utils.cluster_variables import Unresolved, Value, find_agreement
from ansible_collections.slipway.cluster.plugins.plugin_utils.inventory_layout import foreign_groups
from ansible_collections.slipway.cluster.plugins.plugin_utils.invocation import PLAYBOOKS
from ansible_collections.slipway.cluster.plugins.plugin_utils.tag_selection import TagSelection, tag_error

from tests.play import TOP

EVERYTHING = TagSelection(
    only=["all"], skipped=[], selects_import=True, selects_other_tasks=True, has_user_plays=False, play_tags=[]
)


@pytest.mark.parametrize(
    ("changes", "is_refused"),
    [
        ({"only": ["untagged"]}, False),
        ({"skipped": ["never"]}, False),
        ({"skipped": ["kured"]}, True),
        ({"skipped": ["backup"], "play_tags": ["backup"]}, False),
        ({"skipped": ["mine"], "has_user_plays": True}, False),
        ({"skipped": ["always"], "has_user_plays": True}, True),
        ({"only": ["mine"], "selects_import": False}, False),
        ({"only": ["typo"], "selects_import": False, "selects_other_tasks": False}, True),
    ],
)
def test_tags(changes, is_refused):
    assert bool(tag_error(replace(EVERYTHING, **changes), "site", "run", PLAYBOOKS)) is is_refused


def as_written(variables, name):
    return variables[name]


def test_a_variable_that_only_some_hosts_have_is_an_error():
    (error,) = find_agreement(["name"], {}, {"pc1": {"name": 1}, "pc2": {}}, as_written).errors
    assert error["problem"].endswith("one value for pc1; not set for pc2")


def test_a_group_overrides_all():
    hosts = {"pc1": {"name": 2}, "pc2": {"name": 2}}
    assert find_agreement(["name"], {"name": 1}, hosts, as_written).values == {"name": Value(2)}


def test_a_lookup_is_evaluated_once_for_all_hosts():
    results = iter(range(9))
    hosts = {host: {"name": "{{ lookup('pipe', 'date') }}", "other": host} for host in ("pc1", "pc2")}
    assert find_agreement(["name"], {}, hosts, lambda *_: next(results)).values == {"name": Value(0)}


def test_a_template_that_fails_is_left_to_ansible():
    def fail(variables, name):
        raise Unresolved(name)

    agreement = find_agreement(["name"], {}, {"pc1": {"name": "{{ later }}"}}, fail)
    assert agreement.values == {"name": Value("{{ later }}", is_resolved=False)}


def test_foreign_groups_count_only_if_their_hosts_are_left_out():
    groups = {"rke2_server": ["a"], "masters": ["a"], "kube_node": ["b"], "webservers": ["c"]}
    assert foreign_groups(groups) == {"kube_node": "rke2_agent"}
    assert foreign_groups(groups, "k3s") == {"kube_node": "k3s_agent"}


def outermost_play(path, index):
    play = yaml.safe_load(path.read_text())[index]
    imported = play.get("ansible.builtin.import_playbook")
    return outermost_play(path.parent / imported, index) if imported else play


@pytest.mark.parametrize("path", sorted((TOP / "playbooks").glob("*.yml")), ids=lambda path: path.stem)
def test_every_playbook_enters_and_leaves(path):
    assert path.stem in PLAYBOOKS
    assert "run_scope', 'enter'" in outermost_play(path, 0)["hosts"]
    assert "run_scope', 'leave'" in outermost_play(path, -1)["hosts"]


@pytest.mark.parametrize("name", sorted(path.stem for path in (TOP / "plugins/action").glob("*.py")))
def test_every_action_reports_a_bug(name):
    class Task:
        """Lacks everything that an action needs."""

        no_log = False

        def get_name(self):
            return "Example"

    action_class = importlib.import_module(f"ansible_collections.slipway.cluster.plugins.action.{name}").ActionModule
    action = action_class.__new__(action_class)
    action._task = Task()
    assert "This is a bug" in action.run(task_vars={})["msg"]
