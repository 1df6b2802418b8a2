# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses for services of type LoadBalancer: the pools that `slipway_services` stands for, and their errors."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._common.formats import CHECKS, Address, in_ranges, parse_address, parse_network, parse_range
from ..._common.values import Problem, as_bool, problem
from .normal import Spec
from .rke2_settings import pod_network, settings

PATH, AUTOMATIC = "slipway_services.addresses", "default"
FORMS = "write last/27, a network such as 192.0.2.192/28, or a range such as 192.0.2.200-192.0.2.220"


def _said(spec: Spec) -> dict[str, list[str]]:
    """The user's texts by pool."""
    said = spec["services"]["addresses"] or {}
    pools = said if isinstance(said, Mapping) else {AUTOMATIC: said}
    return {str(name): list(map(str, each if isinstance(each, list) else [each])) for name, each in pools.items()}


def _networks(spec: Spec) -> list[Any]:
    return [each for each in map(parse_network, (spec["network"]["cidr"], spec["network"]["cidr6"])) if each]


def _bounds(text: str, spec: Spec) -> tuple[Address, Address] | None:
    """First and last address, without the network's own two."""
    network, last = parse_network(spec["network"]["cidr"]), re.fullmatch(r"last/(\d+)", text)
    if last and network and network.prefixlen < int(last[1]) <= network.max_prefixlen:
        text = f"{network.broadcast_address}/{last[1]}"
    bounds = parse_range(text)
    for each in _networks(spec) if bounds else ():
        if bounds and bounds[0] != bounds[1]:
            bounds = (bounds[0] + (bounds[0] == each[0]), bounds[1] - (bounds[1] == each[-1] and each.version == 4))
    return bounds


def service_pools(spec: Spec) -> dict[str, list[str]]:
    """Ranges as FIRST-LAST by pool; what can't be read is left out."""
    pools = {name: [_bounds(text, spec) for text in texts] for name, texts in _said(spec).items()}
    return {name: [f"{each[0]}-{each[1]}" for each in found if each] for name, found in pools.items()}


def service_ranges(spec: Spec) -> list[str]:
    return [each for ranges in service_pools(spec).values() for each in ranges]


def speaker_of(spec: Spec) -> str:
    """metallb or cilium; empty without addresses."""
    usual = "cilium" if pod_network(spec) == "cilium" else "metallb"
    return (spec["services"]["by"] or usual) if _said(spec) else ""


def overlap(one: str, other: str) -> bool:
    return any(in_ranges(end, [b]) for a, b in ((one, other), (other, one)) for end in a.split("-"))


def service_errors(spec: Spec) -> Iterator[Problem]:
    if spec["services"]["by"] and not _said(spec):
        yield problem(PATH, "it is missing", FORMS)
    for name, texts in _said(spec).items() if _networks(spec) else ():
        complaint = CHECKS["label"](name) or (None if texts else ("this pool is empty", FORMS))
        if complaint:
            yield problem(f"{PATH}.{name}", *complaint)
        for text in texts:
            bounds = _bounds(text, spec)
            if bounds is None:
                yield problem(PATH, f"'{text}' is no range of addresses", FORMS)
            elif not any(bounds[0] in each and bounds[1] in each for each in _networks(spec)):
                words = f"{text} is not inside the machines' network, so no node could answer for it"
                yield problem(PATH, words, f"choose addresses in {spec['network']['cidr']}")
    ranges = service_ranges(spec)
    for number, one in enumerate(ranges):
        for other in (other for other in ranges[number + 1 :] if overlap(one, other)):
            yield problem(PATH, f"{one} and {other} overlap", "give each address to one pool")
    yield from _speakers(spec)


def _speakers(spec: Spec) -> Iterator[Problem]:
    speaker, server, fight = speaker_of(spec), settings(spec, "server"), "two speakers would fight over each address"
    if speaker and server.on("enable-servicelb"):
        yield problem(server.path("enable-servicelb"), f"{fight}: ServiceLB and {speaker}", "leave one of them out")
    for name, text in spec["kubernetes"]["manifests"].items() if speaker else ():
        if re.search(r"svc_enable|metallb/speaker|chart['\"]?: ['\"]?\S*metallb", str(text)):
            yield problem(f"slipway_rke2.manifests.{name}", f"{fight}: this one and {speaker}", "leave one of them out")
    cilium = spec["kubernetes"]["charts"].get("rke2-cilium") or {}
    if speaker == "metallb" and as_bool((cilium.get("l2announcements") or {}).get("enabled")):
        yield problem("slipway_services.by", f"{fight}: Cilium and metallb", "set by: cilium")
    if speaker == "cilium" and pod_network(spec) != "cilium":
        yield problem("slipway_services.by", f"the network of pods is {pod_network(spec)}", "set by: metallb")
    elif speaker == "cilium" and not as_bool(cilium.get("kubeProxyReplacement")):
        words = "Cilium answers for addresses only where it does the work of kube-proxy"
        fix = "set by: metallb, or kubeProxyReplacement: true in slipway_rke2.charts.rke2-cilium"
        yield problem("slipway_services.by", words, fix)


def service_clashes(spec: Spec, machines: Iterable[Mapping[str, Any]]) -> Iterator[Problem]:
    """Addresses in the pools that belong to planned hosts, the end point or the network."""
    network = spec["network"]
    owners = {each.get(key): each["name"] for each in machines for key in ("address", "address6")}
    owners.update(dict.fromkeys(network["dns"], "a name server"))
    owners.update({network["gateway"]: "the gateway", network["gateway6"]: "the gateway"})
    owners[spec["endpoint"]["vip"]] = "the virtual address"
    for each in service_ranges(spec):
        inside = sorted(parse_address(key) for key in owners if key and in_ranges(key, [each]))
        if inside:
            first, last = parse_range(each)
            gaps = [(a + 1, b - 1) for a, b in zip([first - 1, *inside], [*inside, last + 1])]
            start, end = max(gaps, key=lambda gap: int(gap[1]) - int(gap[0]))
            taken = ", ".join(f"{key} ({owner})" for key, owner in owners.items() if key and in_ranges(key, [each]))
            yield problem(PATH, f"{each} holds {taken}", f"take {start}-{end}" if start <= end else "choose others")
