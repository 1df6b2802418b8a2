# SPDX-License-Identifier: GPL-3.0-or-later
"""What is written about the variables agrees with the table that they are checked against."""

from __future__ import annotations

import importlib
import inspect
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import VARIABLES, Field
from ansible_collections.slipway.cluster.plugins.module_utils._common import os_images as presets

from tests.unit.spec_check.example import KEY
from tests.unit.spec_docs import generate

CHECKOUT = Path(__file__).resolve().parents[3]
PLUGINS = "ansible_collections.slipway.cluster.plugins"
SPEC_MD = (CHECKOUT / "docs/spec.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("path", generate.outputs(), ids=lambda path: path.name)
def test_generated_files_are_up_to_date(path):
    assert path.read_text(encoding="utf-8") == generate.outputs()[path], "run tests/unit/spec_docs/generate.py"


def test_every_variable_has_its_line_and_its_keys_a_table():
    for name, field in VARIABLES.items():
        assert f"| `{name}` |" in SPEC_MD
        inner = field.values if field.type == "map" else field
        if inner and inner.options and name != "slipway_k3s":  # it has the keys of slipway_rke2
            assert f"<!-- table: {name} -->" in SPEC_MD


def test_the_documentation_names_no_other_variables():
    named = set(re.findall(r"\bslipway_[a-z0-9_]+", SPEC_MD)) - {"slipway_"}
    assert named <= set(VARIABLES)


def test_all_presets_are_named():
    for name in presets.PRESETS:
        assert f"`{name}`" in SPEC_MD


def test_the_documented_example_is_good():
    example = re.search(r"```yaml\n(.*?)```", SPEC_MD, re.DOTALL).group(1)
    spec = yaml.safe_load(example)
    spec["slipway_ssh"]["public_keys"] = [KEY]
    assert spec_errors(spec) == []
    assert len(plan_machines(spec)) == 7


def fields(field: Field, path: str):
    yield path, field
    for inner in (field.elements, field.values):
        if inner:
            yield from fields(inner, path + "[]")
    for name, inner in field.options.items():
        yield from fields(inner, f"{path}.{name}")


ALL = [pair for name, field in VARIABLES.items() for pair in fields(field, name)]


@pytest.mark.parametrize("path, field", ALL, ids=[path for path, _field in ALL])
def test_fields_are_sound(path, field):
    assert field.help.endswith(".") or path.endswith("[]"), "a sentence"
    assert field.type in ("str", "int", "bool", "list", "dict", "map", "any")
    assert (field.type == "list") == (field.elements is not None)
    assert (field.type == "map") == (field.values is not None)
    if field.choices and field.default is not None:
        assert field.default in field.choices
    if field.type == "int" and field.default is not None:
        assert field.minimum <= field.default <= field.maximum
    assert not (field.required and field.default)


def filters():
    return {
        name: function
        for path in (CHECKOUT / "plugins/filter").glob("*.py")
        for name, function in importlib.import_module(f"{PLUGINS}.filter.{path.stem}").FilterModule().filters().items()
    }


def test_every_filter_has_its_documentation():
    documented = {path.stem: path for path in (CHECKOUT / "plugins/filter").glob("*.yml")}
    assert set(filters()) == set(documented)
    for name, path in documented.items():
        text = yaml.safe_load(path.read_text(encoding="utf-8"))
        assert text["DOCUMENTATION"]["name"] == name
        assert yaml.safe_load(text["EXAMPLES"])


def test_users_can_read_it_with_ansible_doc():
    functions = filters()
    command = [str(Path(sys.executable).parent / "ansible-doc"), "--json", "-t", "filter"]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections")}
    shown = json.loads(
        subprocess.run(
            [*command, *(f"slipway.cluster.{name}" for name in functions)],
            env=environment,
            capture_output=True,
            check=True,
            timeout=120,
        ).stdout
    )
    for name, function in functions.items():
        entry = shown[f"slipway.cluster.{name}"]
        assert entry["doc"]["description"] and entry["examples"] and entry["return"], name
        positional = entry["doc"].get("positional") or []
        words = positional if isinstance(positional, list) else re.split(r", *", positional)
        assert {"_input", *words} == set(entry["doc"]["options"]), f"{name}: options as in positional"
        assert words == list(inspect.signature(function).parameters)[1:], f"{name}: as the function takes them"
