# SPDX-License-Identifier: GPL-3.0-or-later
"""Cluster variables that are set on groups or hosts. The playbooks read them on localhost, which is in no group."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..module_utils._cluster.spec.schema import INTERNAL, INTERNAL_PREFIX, OWN_KEYS, VARIABLES, short
from ..module_utils._common.values import Problem, plain, problem

Variables = Mapping[str, Any]
# Returns the value of a variable with its templates evaluated. Raises Unresolved if that fails.
Resolver = Callable[[Variables, str], Any]

CLUSTER_VARIABLES = tuple(name for name in VARIABLES if short(name) not in OWN_KEYS)
_IDENTIFIER = re.compile(r"[A-Za-z_]\w*")
# Large or self-referencing, and the same for every host.
_MAGIC_VARIABLES = ("hostvars", "groups", "vars", "omit")
_MOST_NAMES_SHOWN = 5


class Unresolved(Exception):  # noqa: N818
    """A template cannot be evaluated."""


@dataclass(frozen=True)
class Value:
    """The value of a variable for one host. An unresolved value is the original template."""

    content: Any
    is_resolved: bool = True


@dataclass
class Agreement:
    """The values on which all hosts agree and that localhost lacks, and an error for each disagreement."""

    values: dict[str, Value] = field(default_factory=dict)
    errors: list[Problem] = field(default_factory=list)


def misspelled_names(variables: Variables) -> list[str]:
    """Return the names that have our prefix and are not in the schema."""
    ours = [name for name in variables if name.startswith("slipway_") and not name.startswith(INTERNAL_PREFIX)]
    return [name for name in ours if name not in VARIABLES and name not in INTERNAL]


def definition(variables: Variables, name: str) -> dict[str, Any]:
    """Return the unevaluated values of a variable and of all variables that its templates may refer to.

    Hosts with equal definitions have equal values, so a slow lookup runs once instead of once for each host.
    """
    values: dict[str, Any] = {}
    pending = [name]
    while pending:
        current = pending.pop()
        if current in variables and current not in values and current not in _MAGIC_VARIABLES:
            values[current] = plain(variables[current])
            pending += _referenced_names(values[current])
    return values


def _referenced_names(value: Any) -> Iterator[str]:
    if isinstance(value, str) and ("{{" in value or "{%" in value):
        yield from _IDENTIFIER.findall(value)
    elif isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _referenced_names(item)


def find_agreement(
    names: Iterable[str], controller: Variables, hosts: Mapping[str, Variables], resolve: Resolver
) -> Agreement:
    """Compare the named variables across hosts.

    `controller` has the variables of localhost, and `hosts` those of each host by the name to show in errors. Errors
    never contain values, since any of them can be a secret.
    """
    agreement = Agreement()
    for name in names:
        definitions = _partition({host: definition(variables, name) for host, variables in hosts.items()})
        if all(found in ({}, definition(controller, name)) for found, _owners in definitions) and len(definitions) < 2:
            continue
        values: dict[str, Value | None] = {}
        for _definition, owners in definitions:
            values.update(dict.fromkeys(owners, _value(hosts[owners[0]], name, resolve)))
        variants = _partition(values)
        if len(variants) > 1:
            agreement.errors.append(_disagreement(name, variants))
        elif value := variants[0][0]:
            agreement.values[name] = value
    return agreement


def _value(variables: Variables, name: str, resolve: Resolver) -> Value | None:
    if name not in variables:
        return None
    try:
        return Value(resolve(variables, name))
    except Unresolved:
        # Ansible reports the cause if a task reads the variable. Not every playbook reads every variable.
        return Value(variables[name], is_resolved=False)


def _partition(values: Mapping[str, Any]) -> list[tuple[Any, list[str]]]:
    """Return each distinct value with the hosts that have it. The values are not hashable."""
    variants: list[tuple[Any, list[str]]] = []
    for host, value in values.items():
        owners = next((owners for known, owners in variants if known == value), None)
        if owners is None:
            variants.append((value, [host]))
        else:
            owners.append(host)
    return variants


def _disagreement(name: str, variants: list[tuple[Value | None, list[str]]]) -> Problem:
    parts: list[str] = []
    label = "one value for"
    for value, owners in variants:
        if value is None:
            parts.append(f"not set for {host_list(owners)}")
        elif not value.is_resolved:
            parts.append(f"a template that cannot be evaluated for {host_list(owners)}")
        else:
            parts.append(f"{label} {host_list(owners)}")
            label = "another value for"
    hint = "set it once, on a group that contains all hosts of the cluster, such as all"
    if name == "slipway_cluster":
        hint += "; use a separate inventory for each cluster"
    return problem(name, f"it applies to the whole cluster, but the hosts disagree: {'; '.join(parts)}", hint)


def host_list(names: list[str]) -> str:
    """Return the first few names, and the number of the others."""
    shown = ", ".join(names[:_MOST_NAMES_SHOWN])
    return shown if len(names) <= _MOST_NAMES_SHOWN else f"{shown} and {len(names) - _MOST_NAMES_SHOWN} more"
