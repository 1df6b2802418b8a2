#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write what is made from the table of variables: the tables in docs/spec.md.

    python tests/unit/spec_docs/generate.py            # write
    python tests/unit/spec_docs/generate.py --check    # only tell what differs

docs/spec.md keeps its prose; a table stands between ``<!-- table: NAME ... -->`` and ``<!-- end -->``.
"""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(CHECKOUT / "collections"))

from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import VARIABLES, Field  # noqa: E402

TABLE = re.compile(r"(<!-- table: (\S+)(?: skip=(\S+))? -->\n).*?(<!-- end -->)", re.DOTALL)
TYPES = {"str": "text", "int": "number", "bool": "true/false", "dict": "map", "map": "map by name", "any": "any"}


def words(field: Field) -> str:
    """The type, as a user reads it."""
    if field.choices:
        return " \\| ".join(f"`{choice}`" for choice in field.choices)
    if field.type == "list" and field.elements:
        inner = TYPES[field.elements.type]
        if field.elements.choices:
            inner = "/".join(f"`{choice}`" for choice in field.elements.choices)
        return f"list of {inner}"
    text = TYPES[field.type] + (", or map by PVE node" if field.by_node else "")
    if field.type == "int" and field.minimum is not None and field.maximum is not None:
        text += f" {field.minimum}..{field.maximum}"
    return text


def yaml(value: Any) -> str:
    """A value in YAML's flow style, as one may paste it; JSON is that, and quotes are left out where they may be."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {yaml(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(yaml(item) for item in value) + "]"
    if isinstance(value, str) and re.fullmatch(r"[A-Za-z/~][A-Za-z0-9_./~+-]*|\d[\d.]*\.\d+\.\d+(/\d+)?", value):
        return '"true"' if value == "true" else value
    return json.dumps(value)


def default(field: Field) -> str:
    if field.required:
        return "**required**"
    if field.default_text:
        return field.default_text
    if field.default is None or field.default == {}:
        return "none"
    return f"`{yaml(field.default)}`"


def table(fields: dict[str, Field]) -> str:
    lines = ["| name | type | default | example | meaning |", "|---|---|---|---|---|"]
    for name, field in fields.items():
        example = f"`{yaml(field.example)}`" if field.example is not None else ""
        lines.append(f"| `{name}` | {words(field)} | {default(field)} | {example} | {field.help} |")
    return "\n".join(lines) + "\n"


def fields_of(path: str) -> dict[str, Field]:
    """variables, a variable's keys, or the keys of what a map or a list holds (slipway_classes.nics)."""
    if path.startswith("part:"):
        return part(path[len("part:") :].replace("_", " "))
    name, *keys = path.split(".")
    field = held_by(VARIABLES[name])
    for key in keys:
        field = held_by(field.options[key])
    return field.options


def held_by(field: Field) -> Field:
    """What a map or a list holds; anything else is itself."""
    return field.values or field.elements or field


def part(title: str) -> dict[str, Field]:
    found: dict[str, Field] = {}
    current = ""
    for name, field in VARIABLES.items():
        current = field.part or current
        if current == title:
            found[name] = field
    return found


def spec_md(text: str) -> str:
    def fill(match: re.Match) -> str:
        skip = set((match.group(3) or "").split(","))
        fields = {name: field for name, field in fields_of(match.group(2)).items() if name not in skip}
        return match.group(1) + table(fields) + match.group(4)

    return TABLE.sub(fill, text)


def outputs() -> dict[Path, str]:
    spec = CHECKOUT / "docs/spec.md"
    return {
        spec: spec_md(spec.read_text(encoding="utf-8")),
    }


def main() -> int:
    stale = 0
    for path, text in outputs().items():
        if path.exists() and path.read_text(encoding="utf-8") == text:
            continue
        stale += 1
        print(f"{path.relative_to(CHECKOUT)} {'differs' if '--check' in sys.argv else 'written'}")
        if "--check" not in sys.argv:
            path.write_text(text, encoding="utf-8")
    return 1 if stale and "--check" in sys.argv else 0


if __name__ == "__main__":
    sys.exit(main())
