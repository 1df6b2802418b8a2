# SPDX-License-Identifier: GPL-3.0-or-later
"""RKE2's own releases for the lab: found, fetched over breaks, and checked."""

from __future__ import annotations

import hashlib
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.mirror import node_images
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public

from tests.lab.machines.host import LabError
from tests.lab.rke2 import fill_mirror, releases
from tests.lab.rke2.pack import BUNDLE

VERSION = "v1.99.1+rke2r1"
FOLDER = "/rke2/releases/download/v1.99.1%2Brke2r1"
FILES = fill_mirror.release_files(VERSION)
CONTENT = {name: name.encode() * 1000 for name in FILES}


class Server(BaseHTTPRequestHandler):
    """The release server; each answer but the last ends after so many bytes as `cuts` says."""

    cuts: list[int] = []
    asked: list[tuple[str, str]] = []
    files: dict[str, bytes] = {}

    def do_GET(self) -> None:
        if self.path == "/v1-release/channels/stable":
            self.send_response(302)
            self.send_header("Location", f"/rke2/releases/tag/{VERSION}")
            self.end_headers()
            return
        begin = int(self.headers.get("Range", "bytes=0-")[6:-1])
        self.asked.append((self.path.rpartition("/")[2], self.headers.get("Range", "")))
        found = self.files.get(self.path)
        self.send_response(404 if found is None else 206 if begin else 200)
        data = (found or b"")[begin:]
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data[: self.cuts.pop(0)] if self.cuts and found else data)

    def log_message(self, format: str, *args: object) -> None:
        pass


@pytest.fixture
def server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    monkeypatch.setenv("SLIPWAY_CACHE", str(tmp_path))
    sums = "".join(f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in CONTENT.items())
    Server.files = {f"{FOLDER}/{name}": data for name, data in CONTENT.items()}
    Server.files |= {f"{FOLDER}/{releases.CHECKSUMS}": sums.encode(), f"/rke2/releases/tag/{VERSION}": b"a page"}
    Server.cuts, Server.asked = [], []
    with ThreadingHTTPServer(("127.0.0.1", 0), Server) as found:
        threading.Thread(target=found.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{found.server_address[1]}/rke2/releases/download"
        found.shutdown()


def test_the_newest_or_the_one_that_the_url_ends_in(server: str) -> None:
    newest = releases.find(f"{server}/")
    assert (newest.version, newest.real) == (VERSION, True)
    assert releases.find(f"{server}/{VERSION}") == newest
    with pytest.raises(LabError, match=r"v1\.99\.2%2Brke2r1/sha256sum-amd64.txt: HTTP Error 404.*another URL"):
        releases.find(f"{server}/v1.99.2+rke2r1")


def test_a_broken_download_goes_on_where_it_was(server: str) -> None:
    release = releases.find(server)
    Server.cuts, Server.asked = [700, 0], []
    with pytest.raises(LabError, match="Run this again: it goes on"):
        releases.fetch(release, FILES, lambda _line: None)
    releases.fetch(release, FILES, lambda _line: None)
    releases.fetch(release, FILES, lambda _line: None)
    first, second = FILES
    assert Server.asked == [(first, ""), (first, "bytes=700-"), (first, "bytes=700-"), (second, "")]
    assert {name: (release.root / VERSION / name).read_bytes() for name in FILES} == CONTENT


def test_what_is_damaged_is_fetched_anew(server: str) -> None:
    release = releases.find(server)
    name = f"{FOLDER}/{FILES[0]}"
    good, Server.files[name] = Server.files[name], b"something else"
    with pytest.raises(LabError, match="not what its checksum says"):
        releases.fetch(release, FILES, lambda _line: None)
    Server.files[name] = good
    releases.fetch(release, FILES, lambda _line: None)


@pytest.mark.parametrize("version", ["v1.35.9+rke2r1", "v1.36.3+rke2r1"])
def test_the_lab_downloads_every_release_archive_that_nodes_request(version: str) -> None:
    spec = public({**releases.CLUSTER_VARIABLES, "slipway_mirror": "http://mirror.example.com"})
    urls = [entry["url"] for entry in node_images(spec, version)]
    requested = {url.rpartition("/")[2] for url in urls if "/releases/" in url}
    assert {BUNDLE, *requested} == set(fill_mirror.release_files(version))
