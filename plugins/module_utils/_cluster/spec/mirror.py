# SPDX-License-Identifier: GPL-3.0-or-later
"""A mirror for clusters without the internet: what it must have, and what a node takes from it.

A file lies under the path of its own URL, so any web server that shows a folder will do.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any
from urllib.parse import quote, urlsplit

from ..._common import os_images as presets
from ..._common.distribution import K3S
from ..._common.formats import rke2_version
from ..._common.values import natural_sort
from ..addons import busybox_image, desired_addons
from .images import SOURCES, image_of
from .ingress_migration import NGINX, TRAEFIK
from .normal import Spec, distribution_in
from .rke2_charts import TRAEFIK_MINOR
from .rke2_settings import settings
from .schema import KURED_CHART_URL


def image_archives(spec: Spec, version: str, architecture: str = "amd64") -> list[str]:
    """Names of the release's archives with the container images that this configuration needs."""
    if spec["distribution"] == K3S.name:
        return [f"k3s-airgap-images-{architecture}.tar.zst"]
    server, release = settings(spec, "server"), rke2_version(version)
    networks = server.texts("cni") or ["canal"]
    parts = [""] if networks == ["canal"] else ["-core", *(f"-{name}" for name in networks if name != "none")]
    usual = TRAEFIK if release and release[0] >= TRAEFIK_MINOR else NGINX
    # A cluster that comes from an older release keeps ingress-nginx; the next one has it no more.
    unsaid = [usual, NGINX] if release and release[0] == TRAEFIK_MINOR else [usual]
    ingress = server.texts("ingress-controller") or unsaid
    parts += [f"-{name}" for name in ingress if name not in (usual, "none")]
    return [f"rke2-images{part}.linux-{architecture}.tar.zst" for part in parts]


def node_images(spec: Spec, version: str) -> list[dict[str, str]]:
    """The archives of container images that each node takes from the mirror before it starts; none without one."""
    if not spec["mirror"]:
        return []
    return [each for name in spec["kubernetes"]["architectures"] for each in _node_images(spec, version, name)]


def baked_archives(spec: Spec, version: str) -> list[dict[str, str]]:
    """Those that go into a baked image: without a mirror the release's own."""
    return node_images(spec, version) or _downloads(_release_files(spec, version, "amd64"), "amd64")


def _downloads(found: list[tuple[str, str]], architecture: str) -> list[dict[str, str]]:
    return [{"url": url, "checksum": f"sha256:{sums}", "architecture": architecture} for url, sums in found]


def _release_files(spec: Spec, version: str, architecture: str, *more: str) -> list[tuple[str, str]]:
    """URL of each archive of images and of more files of the release, and of the list with its checksum."""
    release = f"{spec['kubernetes']['artifact_url']}/{quote(version, safe='')}"
    sums = f"{release}/{distribution_in(spec).checksums.format(architecture)}"
    return [(f"{release}/{name}", sums) for name in [*more, *image_archives(spec, version, architecture)]]


def _node_images(spec: Spec, version: str, architecture: str) -> list[dict[str, str]]:
    # The mirror keeps the container images of a chart beside it.
    archives = (
        [f"{spec['kured']['chart_url'].removesuffix('.tgz')}.{architecture}.tar"] if spec["kured"]["enabled"] else []
    )
    archives += [f"{spec['mirror'].rstrip('/')}/{each['archive']}" for each in addon_images(spec, architecture)]
    found = [*_release_files(spec, version, architecture), *((each, f"{each}.sha256") for each in archives)]
    return _downloads(found, architecture)


def addon_images(spec: Spec, architecture: str) -> list[dict[str, str]]:
    """Archives of container images by their paths on the mirror, each with an image or the manifest that names them."""
    addons = desired_addons({**spec, "mirror": None})
    needs_busybox = "pods" not in spec["verify"]["skip"] or spec["storage"]["local"]["path"]
    found = [{"image": busybox_image(spec), "manifest": ""}] if needs_busybox else []
    found += [{"image": "", "manifest": urlsplit(each["url"]).path.lstrip("/")} for each in addons if each["url"]]
    names = (re.sub(r"[^\w.]+", "-", each["image"] or each["manifest"]) for each in found)
    return [
        {**each, "archive": f"images/{name}.{architecture}.tar", "architecture": architecture}
        for each, name in zip(found, names)
    ]


def mirror_content(spec: Spec, version: str, profiles: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """What a mirror needs for this specification (which must not go through the mirror itself) and release.

    With the profiles of a boot server also what that installs.

    files are options of the module mirror_files, charts the URLs of those whose container images are wanted too (no
    checksums of them are published), and texts what a channel leads to, by URL.
    """
    architectures, artifacts = spec["kubernetes"]["architectures"], distribution_in(spec).artifacts
    release = [each for name in architectures for each in _release_files(spec, version, name, artifacts[name])]
    files = [{"url": url, "checksum_url": sums} for url, sums in release]
    users = [*spec["classes"].values(), *spec["hosts"].values()]
    # Those that VMs are made from; the boot server's are its own affair.
    names = {each["image"] for each in users if each["image"] and each["boot"] != "pxe"}
    images = natural_sort({(spec["images"].get(name) or {}).get("bake") or name for name in names})
    files += [source for name in images if (source := _source(spec, name))]
    files += [{key: each[key] for key in ("url", "checksum")} for each in (profiles or {}).values()]
    charts = [spec["kured"]["chart_url"] or KURED_CHART_URL] if spec["kured"]["enabled"] else []
    manifests = [each["url"] for each in desired_addons(spec) if each["url"]]
    channel = spec["kubernetes"]["channel"] or ("" if spec["kubernetes"]["version"] else "stable")
    return {
        "files": files + spec["mirror_files"] + [{"url": url} for url in [*charts, *manifests]],
        "charts": charts,
        "images": [each for name in architectures for each in addon_images(spec, name)],
        "architectures": architectures,
        "texts": {f"{spec['kubernetes']['channel_url']}/{channel}": version} if channel else {},
    }


def _source(spec: Spec, name: str) -> dict[str, str] | None:
    """Where an image is fetched; None for a volume that the user puts on the storage himself."""
    image = image_of(spec, name)
    said = spec["images"].get(name) or {}
    unsaid = name in presets.PRESETS and not any(said.get(key) for key in SOURCES)
    if image["preset"] or unsaid:
        known = presets.get(image["preset"] or name)
        return {"url": known.url, "checksum_url": known.checksum_url}
    keys = [key for key in ("url", "checksum", "checksum_url") if image[key]]
    return {key: image[key] for key in keys} if image["url"] else None
