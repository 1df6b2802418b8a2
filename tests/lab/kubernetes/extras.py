# SPDX-License-Identifier: GPL-3.0-or-later
"""Charts and images of other projects, as they publish them: each is built for the tests that want it."""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Mapping
from pathlib import Path

from tests.lab.kubernetes import charts, images, programs, store


def _pack(target: Path, module: str, version: str, chart: str, images_of: Mapping[str, images.Image]) -> None:
    (target / "images.tar").write_bytes(images.archive(images_of, target))
    (target / "chart.tgz").write_bytes(charts.archive(programs.fetch(module, version) / chart))


def metallb(target: Path) -> None:
    module, version, names = "go.universe.tf/metallb", "0.15.2", ("controller", "speaker")
    programs.build(target, {module: version}, {name: f"{module}/{name}" for name in names})
    made = {
        f"quay.io/metallb/{name}:v{version}": images.Image(["/program"], {"program": f"bin/{name}"}, {}, {})
        for name in names
    }
    _pack(target, module, version, "charts/metallb", made)


def traefik(target: Path) -> None:
    programs.unpack_conda("traefik=3.7.1", target / "conda")
    loader = "ld-linux-x86-64.so.2"
    files = {"traefik": "conda/bin/traefik", f"lib64/{loader}": str(store.store_path() / "rules/lib" / loader)}
    made = {"docker.io/library/traefik:v3.7.1": images.Image(["/traefik"], files, {}, {})}
    _pack(target, "github.com/traefik/traefik-helm-chart", "41.6.0+incompatible", "traefik", made)
    shutil.rmtree(target / "conda")


EXTRAS = {make.__name__: make for make in (metallb, traefik)}


def build(name: str) -> Path:
    """A folder with `images.tar` and `chart.tgz`, in the store, so that the lab's machines have it as well."""
    part = f"{name}-{hashlib.sha256(Path(__file__).read_bytes()).hexdigest()[:12]}"
    return store.build(more={part: ("", EXTRAS[name])}) / part
