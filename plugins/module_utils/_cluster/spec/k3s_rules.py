# SPDX-License-Identifier: GPL-3.0-or-later
"""What k3s brings by itself, against what is declared beside it."""

from __future__ import annotations

from collections.abc import Iterator

from ..._common.values import Problem, choose_from, problem
from . import k3s
from .normal import Spec
from .rke2_settings import Rule, settings
from .services import speaker_of


def _parts(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    off, path = server.texts("disable"), server.path("disable")
    own = [str(each) for each in spec["kubernetes"]["manifests"].values()]
    for name in (name for name in off if name not in k3s.PARTS):
        yield problem(path, f"k3s brings no {name}, and would say nothing", choose_from(name, k3s.PARTS))
    for name in spec["kubernetes"]["charts"]:
        if (name not in k3s.CHARTS or "traefik" in off) and not any("HelmChart" in x and name in x for x in own):
            fix = "leave it out: of k3s's parts only traefik is a chart, unless that is disabled"
            yield problem(f"slipway_k3s.charts.{name}", "nobody installs this chart", fix)
    if speaker_of(spec) and "servicelb" not in off:
        yield problem(path, f"ServiceLB would fight with {speaker_of(spec)} over each service", "add servicelb to it")
    if "local-storage" not in off and (spec["storage"]["local"]["path"] or spec["storage"]["proxmox"]["storage"]):
        words = "k3s has a default storage class of its own, local-path, and slipway_storage brings another"
        yield problem(path, words, "add local-storage to it")
    if spec["ingress_migration"]:
        yield problem("slipway_ingress_migration", "k3s has no ingress-nginx to move from", "leave it out")


K3S_RULES = (Rule("parts of k3s", "k3s-io/k3s manifests, pkg/cli/cmds/stage.go", _parts, "k3s"),)
