# SPDX-License-Identifier: GPL-3.0-or-later
"""The coverage measurement sees workers, modules and tasks, agrees with coverage.py, and its check can fail."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from tests.tools import measure
from tests.tools.measure import report

COLLECTION = {
    "plugins/plugin_utils/numbers.py": """
        import contextlib

        def sign(number):
            if number < 0:
                return "negative"
            return "positive"

        def unused():
            return 1

        def odd(numbers):
            for number in numbers:
                if (
                    number % 2
                    and number > 0
                ):
                    yield number

        def search(numbers):
            with contextlib.suppress(KeyError):
                if not numbers:
                    return None
            while numbers:
                try:
                    if 1 / numbers.pop() > 1:
                        break
                except ZeroDivisionError:
                    continue
                finally:
                    if len(numbers) == 1:
                        search([])
            else:
                return [number for number in numbers if number]
            raise ValueError
        """,
    "plugins/action/in_worker.py": """
        from ansible.plugins.action import ActionBase
        from ..plugin_utils.numbers import sign

        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                return {"sign": sign(1)}
        """,
    "plugins/modules/in_payload.py": """
        from ansible.module_utils.basic import AnsibleModule

        def main():
            AnsibleModule({}).exit_json()

        main()
        """,
    "playbooks/used.yml": """
        - hosts: localhost
          gather_facts: false
          tasks:
            - name: Run an action
              slipway.cluster.in_worker:
            - block:
                - name: Include a role
                  ansible.builtin.include_role: {name: slipway.cluster.example}
              rescue:
                - name: Rescue
                  ansible.builtin.debug:
            - name: Skip
              ansible.builtin.debug:
              when: false
        """,
    "playbooks/failing.yml": """
        - hosts: localhost
          gather_facts: false
          tasks:
            - name: Fail
              ansible.builtin.fail:
        """,
    "roles/example/tasks/main.yml": """
        - name: Run a module
          slipway.cluster.in_payload:
        """,
}


def create_collection(directory: Path) -> tuple[Path, Path]:
    """Return the paths of a new collection and of an empty data directory."""
    top = directory / "ansible_collections/slipway/cluster"
    for name, text in COLLECTION.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(textwrap.dedent(text))
    (directory / "recorded").mkdir()
    measure.prepare(directory / "recorded")
    return top, directory / "recorded"


@pytest.fixture(scope="module")
def result(tmp_path_factory) -> report.Report:
    directory = tmp_path_factory.mktemp("measure")
    top, data = create_collection(directory)
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": str(directory),
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_COLLECTIONS_PATH": str(directory),
        measure.VARIABLE: str(data),
    }
    for name, code in (("used", 0), ("failing", 2)):
        command = [Path(sys.executable).with_name("ansible-playbook"), f"slipway.cluster.{name}"]
        run = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)
        assert run.returncode == code, run.stdout + run.stderr
    return report.analyze([data], top, directory)


@pytest.mark.parametrize("package", ["plugins/action", "plugins/modules"])
def test_workers_and_modules_are_measured(result, package):
    assert result.packages[package]["covered_lines"] == result.packages[package]["num_statements"] > 0


def test_skipped_and_unreached_tasks_are_listed(result):
    assert [task.name for task in result.missing_tasks] == ["Rescue", "Skip"]


def test_the_check_names_each_unmet_requirement(result):
    messages = report.violations(result, floor=90)
    assert [message.split()[-1] for message in messages[:-1]] == ["unused", "odd", "search", "playbooks/failing.yml"]
    assert "below the floor" in messages[-1]
    assert report.violations(result, floor=1) == messages[:-1]


@pytest.mark.parametrize("calls", ["sign(1); list(odd([1]))", "search([])", "list(odd([2])); search([2, 0, 3])"])
def test_an_instrumented_environment_records_the_same_as_coverage_py(tmp_path, calls):
    top, data = create_collection(tmp_path)
    source = "plugins/plugin_utils/numbers.py"
    script = f"from ansible_collections.slipway.cluster.plugins.plugin_utils.numbers import *\n{calls}\n"
    (tmp_path / "script.py").write_text(script)
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", tmp_path / "venv"], check=True)
    measure.instrument(tmp_path / "venv", data)
    subprocess.run([tmp_path / "venv/bin/python", "script.py"], cwd=tmp_path, env={}, check=True)
    recorded = report.analyze_python([data], top, tmp_path)[source]

    for arguments in (["run", "--branch", "script.py"], ["json", "-q", "-o", "expected.json"]):
        subprocess.run([sys.executable, "-m", "coverage", *arguments], cwd=tmp_path, env={}, check=True)
    files = json.loads((tmp_path / "expected.json").read_text())["files"]
    expected = files[f"ansible_collections/slipway/cluster/{source}"]
    assert recorded["executed_lines"] == expected["executed_lines"]
    assert recorded["missing_branches"] == expected["missing_branches"]
