# SPDX-License-Identifier: GPL-3.0-or-later
"""What other projects publish: kured's chart and an image that holds nothing but a label; and the store's extras."""

from __future__ import annotations

import functools
import gzip
import hashlib
import io
import json
import re
import tarfile

from tests.lab.kubernetes import charts, store

CHART = "/kubereboot/charts/releases/download/kured-6.1.0/kured-6.1.0.tgz"
IMAGE = "/v2/kubereboot/kured"
TAG = "1.23.0"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
CONFIG = "application/vnd.oci.image.config.v1+json"
LAYER = "application/vnd.oci.image.layer.v1.tar+gzip"


def _tar(files: dict[str, str]) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for name, text in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(text)
            tar.addfile(info, io.BytesIO(text.encode()))
    return out.getvalue()


def _digest(data: bytes) -> str:
    return f"sha256:{hashlib.sha256(data).hexdigest()}"


def _part(kind: str, data: bytes) -> dict[str, object]:
    return {"mediaType": kind, "digest": _digest(data), "size": len(data)}


@functools.cache
def files() -> dict[str, tuple[str, bytes]]:
    """(content type, content) by path."""
    chart = {"apiVersion": "v2", "name": "kured", "version": "6.1.0", "urls": [CHART]}
    repository = json.dumps({"apiVersion": "v1", "entries": {"kured": [chart]}}).encode()
    content = _tar({"README": "An image of the lab: nothing runs from it.\n"})
    layer = gzip.compress(content, mtime=0)
    about = {"architecture": "amd64", "os": "linux", "rootfs": {"type": "layers", "diff_ids": [_digest(content)]}}
    config = json.dumps(about).encode()
    manifest = json.dumps(
        {"schemaVersion": 2, "mediaType": MANIFEST, "config": _part(CONFIG, config), "layers": [_part(LAYER, layer)]}
    ).encode()
    return {
        "/charts/index.yaml": ("application/yaml", repository),
        CHART: ("application/gzip", charts.archive(charts.HERE / "kured")),
        "/v2/": ("application/json", b"{}"),
        f"{IMAGE}/manifests/{TAG}": (MANIFEST, manifest),
        f"{IMAGE}/manifests/{_digest(manifest)}": (MANIFEST, manifest),
        f"{IMAGE}/blobs/{_digest(config)}": ("application/octet-stream", config),
        f"{IMAGE}/blobs/{_digest(layer)}": ("application/octet-stream", layer),
    }


def published(path: str) -> tuple[dict[str, str], bytes] | None:
    """(headers, content) of a file in the folder `web` of a part of the store; the newest part's, of several."""
    if path in files():
        return {"Content-Type": files()[path][0]}, files()[path][1]
    blob = re.fullmatch(r"/v2/.+/(?:blobs|manifests)/(sha256:\w+)", path)
    places = [] if ".." in path else store.store_path().glob("*/web")
    found = [each for each in (web / (f"blobs/{blob[1]}" if blob else path[1:]) for web in places) if each.is_file()]
    if not found:
        return None
    content = max(found, key=lambda each: each.stat().st_mtime).read_bytes()
    is_manifest = re.fullmatch(r"/v2/.+/manifests/[^/]+", path)
    return {"Content-Type": MANIFEST, "Docker-Content-Digest": _digest(content)} if is_manifest else {}, content
