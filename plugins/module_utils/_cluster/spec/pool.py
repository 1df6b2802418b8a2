# SPDX-License-Identifier: GPL-3.0-or-later
"""`slipway_pool` and the classes that claim its machines."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._common.values import Problem, grouped, problem
from ..._netboot.pool import fits
from .check_power import power_errors
from .declared import class_of
from .normal import Spec, normalise


def pool_errors(spec: Spec) -> Iterator[Problem]:
    pool = {f"slipway_pool.{name}": each for name, each in spec["pool"].items()}
    for path, each in pool.items():
        yield from power_errors(f"{path}.power", each["power"], each["mac"])
        if each["power"]["driver"] == "proxmox" and not each["power"]["vmid"]:
            yield problem(f"{path}.power.vmid", "the driver proxmox needs it", "set it")
    hosts = {f"slipway_hosts.{name}": each for name, each in spec["hosts"].items()}
    for mac, paths in grouped((each["mac"], path) for path, each in {**hosts, **pool}.items()).items():
        if mac and len(paths) > 1 and paths[-1] in pool:
            yield problem(f"{paths[-1]}.mac", f"{paths[0]} has {mac} as well", "a machine is in one place only")
    claiming = {name: each for name, each in spec["classes"].items() if each["claim"]}
    for name, each in claiming.items():
        if not any(fits(machine, each["claim"]) for machine in pool.values()):
            fix = "give them to a machine there; each cluster needs the whole pool among its variables"
            yield problem(f"slipway_classes.{name}.claim", "no machine of slipway_pool has these labels", fix)
    for name, host in spec["hosts"].items():
        own = [key for key, said in {"mac": host["mac"], "power": host["power"]["driver"]}.items() if said]
        if own and class_of(spec, name, host) in claiming:
            words = "its class claims a machine of the pool, which brings its own"
            yield problem(f"slipway_hosts.{name}.{own[0]}", words, "leave it out, or take another class")


def list_claims(hosts: Iterable[Mapping[str, Any]], spec: Spec) -> list[dict[str, Any]]:
    """Of the hosts that are not installed yet, as pxe_pool takes them."""
    return [
        {
            "name": host["name"],
            "labels": labels,
            "profile": host["profile"],
            "address": f"{host['address']}/{host['prefix']}",
            "tags": {"cluster": spec["cluster"], "class": host["class"], "role": host["role"], "state": "installing"},
        }
        for host in hosts
        if host["metal"] and host["state"] == "installing"
        if (labels := (spec["classes"].get(host["class"]) or {}).get("claim"))
    ]


def find_power(host: Mapping[str, Any], hosts: Mapping | None, pool: Mapping | None) -> dict[str, Any]:
    """The power switch of a planned host, secrets included, from the user's own slipway_hosts and slipway_pool."""
    names = [name for name, each in normalise({"slipway_pool": pool})["pool"].items() if each["mac"] == host["mac"]]
    declared = (pool or {})[names[0]] if names else (hosts or {}).get(host["name"])
    return (declared or {}).get("power") or {}
