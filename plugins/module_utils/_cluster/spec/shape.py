# SPDX-License-Identifier: GPL-3.0-or-later
"""Names, types and formats: every value against its field."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..._common.formats import CHECKS
from ..._common.values import Problem, choose_from, nearest, problem
from .normal import choose_field, coerce
from .schema import FOR_DECLARED, INTERNAL, INTERNAL_PREFIX, INVENTORY, OWN_KEYS, POWER, VARIABLES, Field, short

_TYPE_WORDS = {
    "str": ("a text", "write one text"),
    "int": ("a whole number", "write a number"),
    "bool": ("true or false", "write true or false"),
    "list": ("a list", "write a list: [a, b]"),
    "dict": ("a map", "write keys and values"),
    "map": ("a map", "write names and what belongs to them"),
}


def shape_errors(given: Mapping[str, Any]) -> Iterator[Problem]:
    yield from _unknown(given)
    machines = given.get(INVENTORY) or {}
    is_declared = not machines or given.get("slipway_classes")
    for name, field in VARIABLES.items():
        needless = name in FOR_DECLARED and not is_declared
        yield from field_errors(_optional(field) if needless else field, given.get(name), name)
    for name, machine in machines.items():
        yield from _unknown(machine.get("variables", ()), f"{name}: ")
        for key in OWN_KEYS:
            field = Field("dict", options=POWER) if key == "power" else VARIABLES[f"slipway_{key}"]
            yield from field_errors(field, machine.get(key), f"slipway_hosts.{name}.{key}")


def _optional(field: Field) -> Field:
    return replace(field, required=False, options={name: _optional(each) for name, each in field.options.items()})


def _unknown(names: Iterable[str], owner: str = "") -> Iterator[Problem]:
    for name in names:
        if name in VARIABLES or name in INTERNAL or name.startswith(INTERNAL_PREFIX) or not name.startswith("slipway_"):
            continue
        guess = nearest(short(name), map(short, VARIABLES))
        fix = "docs/spec.md lists all variables; choose another prefix for your own"
        yield problem(owner + name, "there is no such variable", f"did you mean slipway_{guess}?" if guess else fix)


def field_errors(field: Field, value: Any, path: str) -> Iterator[Problem]:
    if value is None or value == "":
        if field.required:
            yield problem(path, "it is missing", _missing(field, path))
        return  # an empty answer of an AWX survey is no answer
    field = choose_field(field, value)
    understood, coerced = coerce(field, value)
    if not understood:
        wanted, way_out = _TYPE_WORDS[field.type]
        if field.example is not None and field.type != "dict":
            way_out = f"{way_out}, such as {field.example}"
        shown = "the value" if field.secret else _show(value)
        yield problem(path, f"{shown} is not {wanted}", way_out)
        return
    if field.type == "dict":
        yield from _dict(field, coerced, path)
    elif field.type == "map":
        yield from _map(field, coerced, path)
    elif field.type == "list":
        yield from _list(field, coerced, path)
    else:
        yield from _scalar(field, coerced, path)


def _show(value: Any) -> str:
    if isinstance(value, Mapping):
        return "a map"
    if isinstance(value, list):
        return "a list"
    return f"'{value}'"


def _missing(field: Field, path: str) -> str:
    if path == "slipway_ssh.public_keys":
        return "put the public half of your key there, or nobody can log in: ['ssh-ed25519 AAAA... me']"
    example = field.example
    if example is None and field.options:
        example = {name: each.example for name, each in field.options.items() if each.required}
    if example is not None:
        return f"set it, such as {example}" if "." in path else f"set it in the inventory, such as {path}: {example}"
    return "set it; docs/spec.md shows how"


def _dict(field: Field, value: Mapping, path: str) -> Iterator[Problem]:
    for key in value:
        if key not in field.options:
            yield problem(f"{path}.{key}", "there is no such key", choose_from(str(key), field.options, "key"))
    for name, each in field.options.items():
        yield from field_errors(each, value.get(name), f"{path}.{name}")


def _map(field: Field, value: Mapping, path: str) -> Iterator[Problem]:
    if field.required and not value:
        yield problem(path, "it is empty", f"name at least one {field.key_word}")
    for key, item in value.items():
        complaint = CHECKS[field.key_format](str(key)) if field.key_format else None
        if complaint:
            yield problem(f"{path}.{key}", *complaint)
        if field.values is None:
            continue
        if item is None and field.values.type == "dict":
            item = {}
        yield from field_errors(field.values, item, f"{path}.{key}")


def _list(field: Field, value: list, path: str) -> Iterator[Problem]:
    if field.required and not value:
        yield problem(path, "it is empty", _missing(field, path))
    seen: list[Any] = []
    for number, item in enumerate(value):
        where = f"{path}[{number}]"
        if item is None or item == "":
            yield problem(where, "this entry is empty", "remove it")
            continue
        if item in seen:
            yield problem(where, f"{_show(item)} is there twice", "remove one of them")
        seen.append(item)
        if field.elements:
            yield from field_errors(field.elements, item, where)


def _scalar(field: Field, value: Any, path: str) -> Iterator[Problem]:
    if field.choices and value not in field.choices:
        fix = choose_from(str(value), map(str, field.choices), ordered=True)
        yield problem(path, f"'{value}' is not one of its values", fix)
        return
    limits = f"lies between {field.minimum} and {field.maximum}"
    if field.maximum is None:
        limits = f"is at least {field.minimum}"
    if field.minimum is not None and value < field.minimum:
        yield problem(path, f"{value} is too small", f"it {limits}")
    if field.maximum is not None and value > field.maximum:
        yield problem(path, f"{value} is too large", f"it {limits}")
    if field.format:
        complaint = CHECKS[field.format](value)
        if complaint:
            yield problem(path, *complaint)
