# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification in its normal form: no prefix, every key there, defaults filled in, numbers and booleans real.

It never fails. What can't be understood falls back to its default; saying so is the job of check.py.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from copy import deepcopy
from dataclasses import replace
from typing import Any

from ..._common import os_images as presets
from ..._common.distribution import DISTRIBUTIONS, Distribution
from ..._common.formats import normalize_mac, parse_network
from ..._common.values import Problem, as_bool, as_int, plain
from .schema import FROM_INVENTORY, INVENTORY, KURED_CHART_URL, OWN_KEYS, VARIABLES, Field, short

Spec = Mapping[str, Any]


def distribution_in(spec: Spec) -> Distribution:
    return DISTRIBUTIONS[spec["distribution"]]


def reworded(problems: Iterable[Problem], spec: Spec) -> list[Problem]:
    """Checks speak of RKE2 and its variables; the user reads those of the chosen distribution."""
    reword = distribution_in(spec).reword
    return [{key: reword(text) for key, text in each.items()} for each in problems]


def coerce(field: Field, value: Any) -> tuple[bool, Any]:
    """(understood, value in the field's type)."""
    if field.type == "any":
        return True, value
    if field.type == "bool":
        flag = as_bool(value)
        return flag is not None, flag
    if field.type == "int":
        number = as_int(value)
        return number is not None, number
    if field.type == "str":
        if "true" in field.choices and as_bool(value) is not None:
            value = as_bool(value)
        if isinstance(value, bool):
            return True, "true" if value else "false"
        if isinstance(value, (int, float)):
            return True, str(value)
        return isinstance(value, str), value.strip() if isinstance(value, str) else value
    if field.type == "list":
        if isinstance(value, str):
            value = [part.strip() for part in value.split(",") if part.strip()]
        return isinstance(value, list), value
    return isinstance(value, Mapping), value


def choose_field(field: Field, value: Any) -> Field:
    """The field itself; a map of it, where it may differ by PVE node and does."""
    by_node = field.by_node and isinstance(value, Mapping)
    return Field("map", values=replace(field, by_node=False)) if by_node else field


def _fill(field: Field, value: Any) -> Any:
    field = choose_field(field, value)
    if value is None or value == "":  # an unanswered question of an AWX survey is an empty text
        value = deepcopy(field.default)
    understood, value = coerce(field, value) if value is not None else (True, None)
    if not understood:
        value = deepcopy(field.default)
    if field.type == "dict":
        given = value or {}
        return {name: _fill(each, given.get(name)) for name, each in field.options.items()}
    if field.type == "map" and field.values:
        return {str(key): _fill(field.values, item) for key, item in (value or {}).items()}
    if field.type == "list" and field.elements:
        if value is None:
            return None
        items = [item for ok, item in (coerce(field.elements, each) for each in value) if ok and item is not None]
        return [_fill(field.elements, item) for item in items] if field.elements.options else items
    if field.format == "mac" and value:
        try:
            return normalize_mac(value)
        except ValueError:
            return None
    if field.choices and value not in field.choices:
        return field.default
    return value


def public(variables: Any, upstream: bool = False) -> Spec:
    """The normal form without the ways into Proxmox, git, machines and their controllers: what may be kept and shown.

    Of `power` its driver stays, which tells bare-metal hosts from VMs.

    With a mirror its URLs lead there; upstream=True leaves the mirror out, as whoever fills it needs it.
    """
    private = ("proxmox_api", "storage_api", "power")
    spec = {name: value for name, value in normalise(variables).items() if name not in private}
    spec["gitops"] = {**spec["gitops"], "key": None, "target": {**spec["gitops"]["target"], "key": None}}
    mirror = spec["mirror"]
    if upstream:
        spec["mirror"] = None
    elif mirror:  # images.py does the same for images
        urls = {key: presets.mirrored(mirror, spec["kubernetes"][key]) for key in ("artifact_url", "channel_url")}
        chart = presets.mirrored(mirror, spec["kured"]["chart_url"] or KURED_CHART_URL)
        spec.update(kubernetes={**spec["kubernetes"], **urls}, kured={**spec["kured"], "chart_url": chart})
    spec["ssh"] = {**spec["ssh"], "password_hash": None}
    for part in ("hosts", "pool"):
        spec[part] = {
            name: {**each, "power": {"driver": each["power"].get("driver")}} for name, each in spec[part].items()
        }
    return spec


def normalise(variables: Any) -> Spec:
    """The normal form of a dictionary of slipway_ variables; a normal form comes back as it is."""
    given = plain(variables) if isinstance(variables, Mapping) else {}
    if "cluster" in given and "classes" in given and not any(str(name).startswith("slipway_") for name in given):
        return given
    spec = {short(name): _fill(field, given.get(name)) for name, field in VARIABLES.items()}
    for name, machine in (given.get(INVENTORY) or {}).items():
        _add_machine(spec, name, machine)
    for each in spec["classes"].values():
        each["boot"] = "pxe" if each["claim"] else each["boot"]
    # One place for the settings, whichever distribution they are for.
    spec["kubernetes"] = {name: spec.pop(name) for name in DISTRIBUTIONS}[spec["distribution"]]
    for each in [*spec["classes"].values(), *spec["hosts"].values()]:
        each["rke2_config"] = {name: each.pop(f"{name}_config") for name in DISTRIBUTIONS}[spec["distribution"]]
    endpoint = spec["endpoint"]
    if not endpoint["mode"]:
        has_balancers = any(each["role"] == "loadbalancer" for each in spec["classes"].values())
        endpoint["mode"] = "loadbalancer" if has_balancers else "servers" if endpoint["vip"] else "none"
    return spec


def _add_machine(spec: dict[str, Any], name: str, machine: Mapping[str, Any]) -> None:
    """A machine of the inventory is a host with a name of its own, of a class that no user's can be called like."""
    kind, class_name = {"boot": FROM_INVENTORY, "image": None}, f"inventory_{machine['role']}"
    class_field, host_field = (VARIABLES[each].values or Field("dict") for each in ("slipway_classes", "slipway_hosts"))
    spec["classes"][class_name] = {**_fill(class_field, {"role": machine["role"]}), **kind}
    host = _fill(host_field, {key: machine.get(key) for key in (*OWN_KEYS, "address6")})
    network = parse_network(f"{host['address']}/{machine.get('prefix')}")
    cidr = str(network) if network else None
    spec["hosts"][name] = {**host, **kind, "class": class_name, "cidr": cidr, "way_out": machine.get("way_out", True)}
    spec["network"]["cidr"] = spec["network"]["cidr"] or cidr
