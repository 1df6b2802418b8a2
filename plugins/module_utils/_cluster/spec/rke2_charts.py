# SPDX-License-Identifier: GPL-3.0-or-later
"""The charts that RKE2 comes with: which of them a configuration brings, and what of it leads nowhere."""

from __future__ import annotations

import re
from collections.abc import Iterator
from ipaddress import IPv4Network
from typing import Any

from ..._common.formats import parse_network
from ..._common.values import Problem, choose_from, problem
from ..._node.objects import merge
from .declared import machine_networks
from .ingress_migration import NGINX, TRAEFIK, migration_values
from .normal import Spec
from .rke2_config import offered, release_of
from .rke2_settings import Settings, pod_network, settings
from .services import speaker_of

# From this minor on, new clusters get Traefik where nothing is said; those that had ingress-nginx keep it.
TRAEFIK_MINOR = 36
# From this minor on, ingress-nginx runs beside Traefik only, as a last chance to move.
NGINX_BESIDE_MINOR = 37
# Its agents read their configuration at their start only.
CILIUM_SPEAKS = {"l2announcements": {"enabled": True}, "rollOutCiliumPods": True, "operator": {"rollOutPods": True}}
# Charts of a cloud provider, by the name that brings them.
CLOUDS = {"rancher-vsphere": ("rancher-vsphere-",), "harvester": ("harvester-",)}
# What k3s brings and RKE2 doesn't, with the way to have it so.
K3S_PARTS = {
    "servicelb": "leave it out: RKE2 has it only with enable-servicelb",
    "local-storage": "leave it out: RKE2 has none",
    "runtimes": "leave it out: RKE2 has none",
    "rke2-kube-proxy": "set disable-kube-proxy: true",
}


def _minor(version: str) -> int | None:
    release = release_of(version)
    return release[0] if release else None


def _selected(server: Settings, key: str, version: str) -> list[str] | None:
    """The networks, or ingress controllers, that a new cluster gets; None where that depends on a release not known."""
    if server.texts(key):
        return server.texts(key)
    if key == "cni":
        return ["canal"]
    minor = _minor(version)
    return None if minor is None else [TRAEFIK if minor >= TRAEFIK_MINOR else NGINX]


def _pattern(network: IPv4Network) -> str:
    whole, rest = divmod(network.prefixlen, 8)
    octets = str(network.network_address).split(".")
    parts = octets[:whole]
    if rest:
        first = int(octets[whole])
        parts.append(f"({'|'.join(map(str, range(first, first + 2 ** (8 - rest))))})")
    return r"\.".join(parts) + ("$" if len(parts) == 4 else r"\.")


def chart_values(spec: Spec) -> dict[str, Any]:
    """Values for RKE2's charts: those of the user, and those that other variables stand for."""
    cilium = {"rke2-cilium": CILIUM_SPEAKS} if speaker_of(spec) == "cilium" else {}
    return merge(_with_card(spec), {**cilium, **migration_values(spec)})


def has_other_way_out(spec: Spec) -> bool:
    """Whether a machine's default route may be on another card than the one between the nodes."""
    cards = [card for each in [*spec["classes"].values(), *spec["hosts"].values()] for card in each["nics"] or []]
    elsewhere = any(card["gateway"] or card["dhcp"] and not spec["network"]["gateway"] for card in cards)
    return elsewhere or not all(host.get("way_out", True) for host in spec["hosts"].values())


def _with_card(spec: Spec) -> dict[str, Any]:
    """The user's values, and the card between nodes where canal would take that of the default route."""
    charts, name = spec["kubernetes"]["charts"], "rke2-canal"
    said = (charts.get(name) or {}).get("flannel") or {}
    if not has_other_way_out(spec) or pod_network(spec) != "canal":
        return charts
    if said.get("iface") or said.get("regexIface") or configured_elsewhere(spec, name):
        return charts
    networks = [network for network in map(parse_network, sorted(machine_networks(spec))) if network]
    if any(network.version == 6 for network in networks):
        return charts
    flannel = {**said, "regexIface": f"^({'|'.join(map(_pattern, networks))})"}
    return {**charts, name: {**(charts.get(name) or {}), "flannel": flannel}}


def configured_elsewhere(spec: Spec, chart: str) -> bool:
    """Whether a manifest of the user's own gives the chart its values."""
    named = re.compile(rf"""name['"]?:\s*['"]?{re.escape(chart)}['"]?\s*([,}}\n]|$)""")
    texts = [str(each) for each in spec["kubernetes"]["manifests"].values()]
    return any("HelmChartConfig" in text and named.search(text) for text in texts)


def ingress(spec: Spec, version: str) -> Iterator[Problem]:
    server, minor = settings(spec, "server"), _minor(version)
    said, disabled = server.texts("ingress-controller"), server.texts("disable")
    if minor is not None and minor >= NGINX_BESIDE_MINOR and said == [NGINX]:
        words = f"RKE2 1.{minor} doesn't start with ingress-nginx alone, only beside Traefik"
        fix = f"move a cluster that runs with migrate_ingress first; for a new one write {TRAEFIK}, or none"
        yield problem(server.path("ingress-controller"), words, fix)
    for chart in filter(lambda chart: configured_elsewhere(spec, chart), migration_values(spec)):
        words = f"a manifest of yours gives {chart} its values, and this has to as well"
        yield problem("slipway_ingress_migration", words, f"move them to slipway_rke2.charts.{chart}")
    replaced = minor is not None and minor >= TRAEFIK_MINOR and not said
    if replaced and f"rke2-{NGINX}" in disabled and f"rke2-{TRAEFIK}" not in disabled:
        words = f"RKE2 1.{minor} has Traefik in the place of ingress-nginx, and would install that"
        fix = "set ingress-controller: none for no ingress controller of RKE2's, or traefik if you want it"
        yield problem(server.path("disable"), words, fix)
    for key in ("cni", "ingress-controller"):
        for name in server.texts(key):
            if f"rke2-{name}" in disabled:
                words = f"rke2-{name} is disabled, and {key} chooses it"
                yield problem(server.path("disable"), words, f"take it out here, or set {key}: none")


def unknown_disabled(spec: Spec, version: str) -> Iterator[Problem]:
    """RKE2 says nothing about a name that it doesn't know, and the chart comes. Those of other releases do no harm."""
    server = settings(spec, "server")
    for name in server.texts("disable"):
        if name not in offered("chart"):
            fix = K3S_PARTS.get(name) or _nearest(name)
            yield problem(server.path("disable"), f"RKE2 has no chart {name}", fix)


def _nearest(name: str) -> str:
    charts = offered("chart")
    return f"did you mean rke2-{name}?" if f"rke2-{name}" in charts else choose_from(name, charts)


def absent_charts(spec: Spec, version: str) -> Iterator[Problem]:
    """Values for a chart that nobody installs."""
    server = settings(spec, "server")
    own = [str(each) for each in spec["kubernetes"]["manifests"].values()]
    for name in spec["kubernetes"]["charts"]:
        if any("HelmChart" in each and name in each for each in own):
            continue
        complaint = _absence(name, server, version)
        if complaint:
            yield problem(f"slipway_rke2.charts.{name}", *complaint)


def _absence(name: str, server: Settings, version: str) -> tuple[str, str] | None:
    if name not in offered("chart"):
        return "RKE2 has no such chart", _nearest(name)
    if name in server.texts("disable"):
        return "this chart is disabled, so its values have no effect", "take it out of the key disable"
    part = name.removeprefix("rke2-").removesuffix("-crd")
    for key in ("cni", "ingress-controller"):
        selected = _selected(server, key, version)
        if part in offered(key) and selected is not None and part not in selected:
            there = f"{key} is {', '.join(selected)}"
            fix = f"set slipway_rke2.config.{key}: {part}, or name rke2-{selected[-1]} here"
            return f"{there}, so this chart is not installed", fix
    for cloud, starts in CLOUDS.items():
        if name.startswith(starts) and server.texts("cloud-provider-name") != [cloud]:
            return "this chart comes only with its cloud", f"set cloud-provider-name: {cloud}, or leave it out"
    release = release_of(version)
    if release and name not in offered("chart", release):
        return f"RKE2 1.{release[0]} doesn't come with this chart", "leave it out, or choose a newer version"
    return None
