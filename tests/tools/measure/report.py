# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the coverage that stages of `make test` and `make test-e2e` have recorded, and check it.

Usage: python -m tests.tools.measure.report [--check] DATA_DIRECTORY...

The full lists go to build/coverage/report.txt. build/coverage/data is a data file of coverage.py, for example for
`coverage html --data-file build/coverage/data`.
"""

from __future__ import annotations

import argparse
import json
import re
import struct
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import coverage
import tomllib
import yaml

TOP = Path(__file__).resolve().parents[3]
INSTALLED = "ansible_collections/slipway/cluster/"
TASK_LISTS = ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always")
# Ansible reports no result for these: imports are resolved while parsing, and meta tasks are run by the strategy.
WITHOUT_RESULT = re.compile(r"(ansible\.builtin\.)?(import_playbook|import_tasks|import_role|meta)")


@dataclass(frozen=True)
class Task:
    """A task in a YAML file. The path is relative to the collection, and lines count from 1."""

    path: str
    line: int
    name: str


@dataclass
class Report:
    """What did and did not run. Paths are relative to the collection."""

    packages: dict[str, Counter[str]]  # package -> the counters of coverage.py's JSON report, such as num_branches
    missing_branches: Counter[str]  # source file -> number of branches never taken
    missing_functions: list[str]  # "PATH:LINE NAME"
    missing_playbooks: list[str]
    missing_tasks: list[Task]
    task_count: int

    @property
    def total(self) -> Counter[str]:
        return sum(self.packages.values(), Counter())


def read_arcs(directories: Sequence[Path]) -> dict[str, set[tuple[int, int]]]:
    """Return the recorded arcs of each source file, by its path below plugins/."""
    arcs = defaultdict(set)
    for directory in directories:
        for file in (directory / "arcs").iterdir():
            source = file.name.rpartition("@")[0].replace("+", "/")
            arcs[source].update(struct.iter_unpack("ii", file.read_bytes()))
    return arcs


def read_events(directories: Sequence[Path], top: Path) -> set[tuple[str, str]]:
    """Return (kind, location) for the recorded tasks and playbooks, with locations relative to the collection."""
    events = set()
    for directory in directories:
        for file in (directory / "events").iterdir():
            for line in file.read_text().splitlines():
                kind, _, location = line.partition(" ")
                events.add((kind, location.rpartition(INSTALLED)[2].removeprefix(f"{top}/")))
    if ("playbook", "site.yml") in events:  # It only imports this one.
        events.add(("playbook", "playbooks/site.yml"))
    return events


def tasks_in(node: yaml.Node | None, path: str) -> Iterator[Task]:
    """Yield the tasks and handlers in a list of plays or tasks."""
    if not isinstance(node, yaml.SequenceNode):
        return
    for entry in node.value:
        fields = {key.value: value for key, value in entry.value}
        if "hosts" in fields or "block" in fields:
            for keyword in TASK_LISTS:
                yield from tasks_in(fields.get(keyword), path)
        elif not any(WITHOUT_RESULT.fullmatch(keyword) for keyword in fields):
            yield Task(path, entry.start_mark.line + 1, fields["name"].value if "name" in fields else "")


def all_tasks(top: Path) -> list[Task]:
    patterns = ("playbooks/**/*.yml", "roles/*/tasks/**/*.yml", "roles/*/handlers/**/*.yml")
    files = sorted(file for pattern in patterns for file in top.glob(pattern))
    return [task for file in files for task in tasks_in(yaml.compose(file.read_text()), str(file.relative_to(top)))]


def analyze_python(directories: Sequence[Path], top: Path, output: Path) -> dict[str, dict]:
    """Return the entry of coverage.py's JSON report for each file in plugins/, including those never imported."""
    arcs = read_arcs(directories)
    plugins = top / "plugins"
    (output / "data").unlink(missing_ok=True)
    analyzer = coverage.Coverage(data_file=str(output / "data"), branch=True, config_file=False)
    data = analyzer.get_data()
    sources = sorted(plugins.rglob("*.py"))
    data.add_arcs({str(source): arcs[str(source.relative_to(plugins))] for source in sources})
    data.touch_files([str(source) for source in sources])
    analyzer.json_report(outfile=str(output / "coverage.json"))
    files = json.loads((output / "coverage.json").read_text())["files"]
    return {str(Path(name).absolute().relative_to(top)): entry for name, entry in files.items()}


def package_of(path: str) -> str:
    parts = Path(path).parent.parts
    return "/".join(parts[:3] if parts[1] == "module_utils" else parts[:2])


def analyze(directories: Sequence[Path], top: Path, output: Path) -> Report:
    """Combine data directories into a report on the collection in `top`. coverage.py's files go to `output`."""
    packages: dict[str, Counter[str]] = defaultdict(Counter)
    missing_branches: Counter[str] = Counter()
    missing_functions = []
    for path, entry in analyze_python(directories, top, output).items():
        counters = ("num_statements", "covered_lines", "num_branches", "covered_branches")
        packages[package_of(path)].update({name: entry["summary"][name] for name in counters})
        missing_branches[path] = entry["summary"]["missing_branches"]
        for name, function in entry["functions"].items():
            if name and function["missing_lines"] and not function["executed_lines"]:
                missing_functions.append(f"{path}:{function['start_line']} {name}")
    events = read_events(directories, top)
    playbooks = sorted(str(file.relative_to(top)) for file in top.glob("playbooks/*.yml"))
    tasks = all_tasks(top)
    return Report(
        packages=dict(sorted(packages.items())),
        missing_branches=+missing_branches,
        missing_functions=missing_functions,
        missing_playbooks=[path for path in playbooks if ("playbook", path) not in events],
        missing_tasks=[task for task in tasks if ("task", f"{task.path}:{task.line}") not in events],
        task_count=len(tasks),
    )


def percent(part: int, whole: int) -> float:
    return 100 * part / whole if whole else 100.0


def required_functions(report: Report) -> list[str]:
    """Return the functions that must run in CI and did not."""
    return [function for function in report.missing_functions if function.startswith("plugins/plugin_utils/")]


def violations(report: Report, floor: float) -> list[str]:
    """Return one message for each coverage requirement that is not met. `floor` is in percent of all branches."""
    messages = [f"Function never ran: {function}" for function in required_functions(report)]
    messages += [f"Playbook never ran successfully: {playbook}" for playbook in report.missing_playbooks]
    branches = percent(report.total["covered_branches"], report.total["num_branches"])
    if branches < floor:
        messages.append(f"Branch coverage of plugins/ is {branches:.2f} %, below the floor of {floor} %")
    return messages


def section(title: str, lines: Sequence[str]) -> list[str]:
    return ["", f"{title}:", *(f"  {line}" for line in lines or ["none"])]


def summary(report: Report) -> list[str]:
    lines = [f"{'package':<34}{'statements':>11}{'covered':>10}{'branches':>10}{'covered':>10}"]
    for package, counts in {**report.packages, "plugins (total)": report.total}.items():
        statements, branches = counts["num_statements"], counts["num_branches"]
        lines.append(
            f"{package:<34}{statements:>11}{percent(counts['covered_lines'], statements):>8.1f} %"
            f"{branches:>10}{percent(counts['covered_branches'], branches):>8.1f} %"
        )
    tasks_by_file = Counter(task.path for task in report.missing_tasks)
    lines += section(
        f"Tasks that never ran ({len(report.missing_tasks)} of {report.task_count}), by file",
        [f"{count:>3} {path}" for path, count in tasks_by_file.items()],
    )
    lines += section("Playbooks that never ran successfully", report.missing_playbooks)
    return lines + section("Functions in plugin_utils/ that never ran", required_functions(report))


def details(report: Report) -> list[str]:
    branches = [f"{count:>3} {path}" for path, count in report.missing_branches.most_common()]
    tasks = [f"{task.path}:{task.line} {task.name}" for task in report.missing_tasks]
    return [
        *section("Branches never taken, by file", branches),
        *section("All functions that never ran", report.missing_functions),
        *section("All tasks that never ran", tasks),
    ]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fail if a coverage requirement is not met")
    parser.add_argument("directories", nargs="+", type=Path)
    options = parser.parse_args()
    output = TOP / "build" / "coverage"
    output.mkdir(parents=True, exist_ok=True)
    report = analyze(options.directories, TOP, output)
    (output / "report.txt").write_text("\n".join([*summary(report), *details(report), ""]))
    print(*summary(report), "", "The full lists are in build/coverage/report.txt.", sep="\n")
    if not options.check:
        return 0
    floor = tomllib.loads((TOP / "pyproject.toml").read_text())["tool"]["slipway"]["branch_coverage_floor"]
    messages = violations(report, floor)
    if messages:
        print("", *messages, "Hint: add a test that runs this code, or delete the code.", sep="\n")
        return 1
    print(f"Every playbook and every function in plugin_utils/ ran, and branch coverage is at least {floor} %.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
