# SPDX-License-Identifier: GPL-3.0-or-later
"""RKE2's configuration as rules look at it: each key with the variable that says it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from ..._common.distribution import K3S
from ..._common.values import Problem, as_bool
from .declared import class_of, wanted_role
from .ingress_migration import STAGES
from .normal import Spec, normalise
from .rke2_config import keys_for_role, listed, tidied


class Rule(NamedTuple):
    """Values that are valid alone, and that the real server refuses or ignores together; see RKE2_RULES, VM_RULES.

    errors gets the specification in its normal form, and the RKE2 version ("" where it isn't known yet).
    tests/unit/spec_check/test_rules.py wants a refused and an accepted case for each rule.
    """

    name: str
    source: str  # where the server's behaviour is known from: upstream's documentation, source file or issue
    errors: Callable[[Spec, str], Iterator[Problem]]
    only: str = ""  # the distribution that it is about, unless it holds for both


class Setting(NamedTuple):
    value: Any
    path: str


class Settings(dict[str, Setting]):
    """Key -> its value, and the variable that says it."""

    role = ""

    def config(self) -> dict[str, Any]:
        """The values alone, as config.yaml has them."""
        return tidied({key: said.value for key, said in self.items()})

    def texts(self, key: str) -> list[str]:
        """The value as a list; empty where nobody says it."""
        return listed(self[key].value) if key in self else []

    def on(self, key: str) -> bool:
        return key in self and bool(as_bool(self[key].value))

    def path(self, *keys: str) -> str:
        """The variable that says the first of these keys that is said at all; else where it belongs."""
        return next((self[key].path for key in keys if key in self), f"slipway_rke2.config.{keys[0]}")

    def flags(self, key: str) -> dict[str, str]:
        """Arguments of a component, such as those in kubelet-arg."""
        items = self[key].value if key in self else []
        texts = [str(item).lstrip("-") for item in (items if isinstance(items, list) else [items])]
        return {name: value if equal else "true" for name, equal, value in (text.partition("=") for text in texts)}


def settings(spec: Spec, role: str, class_name: str = "", host: str = "") -> Settings:
    """What applies to a role, or to a class or host of it: the later one wins, key by key."""
    rke2, found = spec["kubernetes"], Settings()
    found.role = role
    if role not in ("server", "agent"):
        return found
    stage = STAGES.get(spec["ingress_migration"])
    sources: list[tuple[str, Mapping[str, Any] | None]] = [
        ("slipway_rke2.config", keys_for_role(rke2["config"], role)),
        (f"slipway_rke2.{role}_config", rke2[f"{role}_config"]),
        ("slipway_ingress_migration", {"ingress-controller": list(stage)} if stage and role == "server" else {}),
        (f"slipway_classes.{class_name}.rke2_config", (spec["classes"].get(class_name) or {}).get("rke2_config")),
        (f"slipway_hosts.{host}.rke2_config", (spec["hosts"].get(host) or {}).get("rke2_config")),
    ]
    for where, config in sources:
        found.update({name: Setting(value, f"{where}.{name}") for name, value in (config or {}).items()})
    return found


def pod_network(spec: Spec) -> str:
    """The network of pods: multus is named together with another one, which comes last."""
    server = settings(spec, "server")
    if spec["distribution"] == K3S.name:
        return "none" if server.texts("flannel-backend") == ["none"] else "flannel"
    return (server.texts("cni") or ["canal"])[-1]


def rke2_machine_config(machine: Mapping[str, Any], spec: Mapping, role: str = "") -> dict[str, Any]:
    """The RKE2 keys of a machine, also for a role that it doesn't have yet (a spare that is about to join)."""
    normal = normalise(spec)
    return settings(normal, wanted_role(machine, normal, role), machine["class"], machine["name"]).config()


def all_settings(spec: Spec) -> Iterator[Settings]:
    """What servers and agents have in common, and each class and host that has settings of its own."""
    yield settings(spec, "server")
    yield settings(spec, "agent")
    classes = {name: each["role"] for name, each in spec["classes"].items() if each["role"] in ("server", "agent")}
    owners = [(name, "", each) for name, each in spec["classes"].items()]
    owners += [(class_of(spec, name, host), name, host) for name, host in spec["hosts"].items()]
    for class_name, host_name, each in owners:
        if each["rke2_config"] and class_name in classes:
            yield settings(spec, classes[class_name], class_name, host_name)
