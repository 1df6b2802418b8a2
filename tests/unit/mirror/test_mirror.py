# SPDX-License-Identifier: GPL-3.0-or-later
"""A mirror: what it keeps, and that it keeps all that a cluster asks it for."""

from __future__ import annotations

import hashlib
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.images import image_downloads
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.mirror import (
    image_archives,
    mirror_content,
    node_images,
)
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import SlipwayError
from ansible_collections.slipway.cluster.plugins.module_utils._common.mirror_files import Mirror, fill

VERSION = "v1.35.7+rke2r1"
HOME = "http://mirror.example.com:8080"
DISK = b"a disk"
SUMS = f"{hashlib.sha512(DISK).hexdigest()}  disk.qcow2\n"


@pytest.fixture
def site():
    """A web site of a few files, and the requests that it got."""
    files = {"/v1+2/disk.qcow2": DISK, "/v1+2/SHA512SUMS": SUMS.encode(), "/chart.tgz": b"a chart"}
    asked: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path = unquote(self.path)
            asked.append(path)
            data = files.get(path)
            self.send_response(200 if data is not None else 404)
            self.send_header("Content-Length", str(len(data or b"")))
            self.end_headers()
            self.wfile.write(data or b"")

        def log_message(self, format: str, *args: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}", files, asked
        server.shutdown()


def wanted(url: str) -> list[dict[str, str]]:
    return [
        {"url": f"{url}/v1%2B2/disk.qcow2", "checksum_url": f"{url}/v1%2B2/SHA512SUMS"},
        {"url": f"{url}/chart.tgz"},
    ]


def test_files_come_once_and_again_when_they_changed(site, tmp_path: Path):
    url, files, asked = site
    texts = {f"{url}/channels/stable": VERSION}
    dry = fill(Mirror(tmp_path, check=True), wanted(url), texts)
    assert dry["changed"] and list(tmp_path.iterdir()) == []

    first = fill(Mirror(tmp_path), wanted(url), texts)
    assert first["fetched"] == dry["fetched"]
    assert (tmp_path / "v1+2/disk.qcow2").read_bytes() == DISK
    assert (tmp_path / "v1+2/SHA512SUMS").read_text() == SUMS
    assert (tmp_path / "channels/stable").read_text() == f"{VERSION}\n"

    asked.clear()
    assert not fill(Mirror(tmp_path), wanted(url), texts)["changed"]
    assert asked == ["/v1+2/SHA512SUMS"]

    files["/v1+2/disk.qcow2"] = b"a newer disk"
    files["/v1+2/SHA512SUMS"] = f"{hashlib.sha512(b'a newer disk').hexdigest()}  disk.qcow2\n".encode()
    assert fill(Mirror(tmp_path), wanted(url), texts)["fetched"] == [f"{url}/v1%2B2/disk.qcow2"]
    assert (tmp_path / "v1+2/disk.qcow2").read_bytes() == b"a newer disk"


def test_a_wrong_file_is_never_shown(site, tmp_path: Path):
    url, files, _ = site
    files["/v1+2/disk.qcow2"] = b"damaged"
    with pytest.raises(SlipwayError, match="checksum"):
        fill(Mirror(tmp_path), wanted(url), {})
    assert [path for path in tmp_path.rglob("*") if path.is_file()] == []


def test_two_files_that_would_be_one(site, tmp_path: Path):
    url, _files, asked = site
    other = "https://images.example.com/chart.tgz"
    for files, texts in (([*wanted(url), {"url": other}], {}), (wanted(url), {other: "1"})):
        with pytest.raises(SlipwayError, match=f"/chart.tgz and {other} would be the same file"):
            fill(Mirror(tmp_path), files, texts)
    assert asked == []
    assert fill(Mirror(tmp_path), wanted(url) * 2, {})["changed"]


def test_no_url_leads_out_of_the_folder(tmp_path: Path):
    with pytest.raises(SlipwayError, match="no path"):
        Mirror(tmp_path).path("https://images.example.com/../../etc/passwd")


def variables(**more: object) -> dict[str, object]:
    return {
        "slipway_cluster": "prod",
        "slipway_mirror": HOME,
        "slipway_classes": {"server": {"role": "server"}, "agent": {"role": "agent", "image": "own"}},
        "slipway_images": {"own": {"url": "https://images.example.com/own.qcow2", "checksum": "sha256:" + "0" * 64}},
        **more,
    }


def test_the_mirror_has_what_the_boot_server_installs():
    files = [{"url": f"http://images.example.com/{name}", "checksum": "sha256:00"} for name in ("debian", "microos")]
    profiles = {"debian12": files[0], "microos": {**files[1], "answers": "combustion"}}
    content = mirror_content(public(variables(), upstream=True), VERSION, profiles)
    assert [each for each in content["files"] if each.get("checksum") == "sha256:00"] == files


@pytest.mark.parametrize("rke2", [{"version": VERSION}, {"channel": "stable", "config": {"cni": ["multus", "calico"]}}])
def test_the_mirror_has_whatever_a_cluster_asks_it_for(rke2):
    given = variables(slipway_rke2=rke2)
    content = mirror_content(public(given, upstream=True), VERSION)
    has = {unquote(urlsplit(url).path) for each in content["files"] for url in each.values() if "://" in url}
    has |= {unquote(urlsplit(url).path) for url in content["texts"]}
    has |= {unquote(urlsplit(url).path).replace(".tgz", ".amd64.tar") for url in content["charts"]}
    has |= {f"/{each['archive']}" for each in content["images"]}

    spec = public(given)
    asked = [each["url"] for each in node_images(spec, VERSION)]
    asked.append(f"{spec['kubernetes']['artifact_url']}/{VERSION}/rke2.linux-amd64.tar.gz")
    asked.append(spec["kured"]["chart_url"])
    if "channel" in rke2:
        asked.append(f"{spec['kubernetes']['channel_url']}/stable")
    plan = [{"image": name, "node": "pve1", "exists": False} for name in ("own", "debian12")]
    asked += [each["url"] for each in image_downloads(plan, spec) if "url" in each]
    assert len(asked) >= 5
    assert all(url.startswith(f"{HOME}/") for url in asked)
    assert {unquote(urlsplit(url).path) for url in asked} <= has


def test_images_fit_the_configuration():
    def names(version: str = VERSION, **config: object) -> list[str]:
        spec = public(variables(slipway_rke2={"version": version, "config": config}))
        return [name.partition(".")[0] for name in image_archives(spec, version)]

    assert names() == ["rke2-images"]
    assert names(cni="cilium") == ["rke2-images-core", "rke2-images-cilium"]
    assert names(cni="none") == ["rke2-images-core"]
    assert names(**{"ingress-controller": "traefik"}) == ["rke2-images", "rke2-images-traefik"]
    assert names("v1.36.1+rke2r1", **{"ingress-controller": "traefik"}) == ["rke2-images"]
    assert names("v1.36.1+rke2r1") == ["rke2-images", "rke2-images-ingress-nginx"], "upgraded clusters keep it"
    assert names("v1.37.0+rke2r1") == ["rke2-images"]


def test_without_a_mirror_nodes_pull_for_themselves():
    spec = public(variables(slipway_mirror=""))
    assert node_images(spec, VERSION) == []
    assert spec["kured"]["chart_url"] is None
