# SPDX-License-Identifier: GPL-3.0-or-later
"""rke2_release_info against a mirror of the test's own."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec import facts
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise
from ansible_collections.slipway.cluster.plugins.module_utils._node import release

GOOD = "a" * 64
SUMS = f"""{"b" * 64}  rke2-images.linux-amd64.tar.gz
{"c" * 64}  old-rke2.linux-amd64.tar.gz
{GOOD}  rke2.linux-amd64.tar.gz
{"d" * 64}  rke2.linux-amd64
"""
PAGES: dict[str, tuple[int, dict[str, str], str]] = {
    "/channels/stable": (302, {"Location": "/tag/v1.35.7+rke2r1"}, ""),
    "/channels/hops": (307, {"Location": "/channels/stable"}, ""),
    "/channels/loop": (302, {"Location": "/channels/loop"}, ""),
    "/channels/rc": (302, {"Location": "/tag/v1.36.4-rc1+rke2r1"}, ""),
    "/channels/testing": (302, {"Location": "/tag/v1.36.4-rc1%2Brke2r1"}, ""),
    "/channels/page": (200, {}, "hello"),
    "/channels/mirrored": (200, {}, "v1.35.7+rke2r1\n"),
    "/dl/v1.35.7%2Brke2r1/sha256sum-amd64.txt": (200, {}, SUMS),
    "/dl/v1.36.4-rc1%2Brke2r1/sha256sum-amd64.txt": (200, {}, SUMS),
    "/dl/v1.34.10%2Brke2r1/sha256sum-amd64.txt": (302, {"Location": "/elsewhere"}, ""),
    "/elsewhere": (200, {}, SUMS),
    "/dl/v1.33.1%2Brke2r1/sha256sum-amd64.txt": (200, {}, "nothing of interest\n"),
    "/dl/v1.32.1%2Brke2r1/sha256sum-amd64.txt": (503, {}, ""),
}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:  # noqa: N802
        status, headers, body = PAGES.get(self.path, (404, {}, ""))
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body.encode())

    do_HEAD = do_GET  # noqa: N815

    def log_message(self, *args: object) -> None:
        pass


@pytest.fixture(scope="module")
def mirror() -> Iterator[str]:
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    yield f"http://127.0.0.1:{server.server_address[1]}"
    server.shutdown()
    server.server_close()


@pytest.fixture
def ask(cluster, mirror: str):
    return lambda **more: cluster.run(
        "rke2_release_info", server=False, channel_url=f"{mirror}/channels", artifact_url=f"{mirror}/dl/", **more
    )


@pytest.mark.parametrize(
    ("wish", "version"),
    [
        ({"channel": "stable"}, "v1.35.7+rke2r1"),
        ({"channel": "hops"}, "v1.35.7+rke2r1"),
        ({"channel": "mirrored"}, "v1.35.7+rke2r1"),
        ({"channel": "testing"}, "v1.36.4-rc1+rke2r1"),
        ({"version": "v1.35.7+rke2r1"}, "v1.35.7+rke2r1"),
        ({"version": "v1.34.10+rke2r1"}, "v1.34.10+rke2r1"),
    ],
)
def test_found(ask, mirror: str, wish: dict, version: str) -> None:
    result = ask(**wish)
    assert not result.get("failed") and result["changed"] is False
    assert (result["version"], result["channel"]) == (version, wish.get("channel"))
    assert result["minor"] == ".".join(version[1:].split(".")[:2])
    url = f"{mirror}/dl/{version.replace('+', '%2B')}/rke2.linux-amd64.tar.gz"
    assert result["artifacts"] == {"amd64": {"url": url, "sha256": GOOD}}


@pytest.mark.parametrize(
    ("wish", "words"),
    [
        ({"channel": "nope"}, ["no channel 'nope'", "stable, latest"]),
        ({"channel": "rc"}, ["pre-release v1.36.4-rc1+rke2r1"]),
        ({"channel": "loop"}, ["leads nowhere"]),
        ({"channel": "page"}, ["answered 200 instead of a redirect"]),
        ({"version": "1.35.7"}, ["is no version", "v1.35.7+rke2r1"]),
        ({"version": "v9.9.9+rke2r1"}, ["no release v9.9.9+rke2r1 for amd64", "channel"]),
        ({"version": "v1.33.1+rke2r1"}, ["no checksum of rke2.linux-amd64.tar.gz"]),
        ({"version": "v1.32.1+rke2r1"}, ["answered 503"]),
        ({"version": "v1.35.7+rke2r1", "architectures": ["amd64", "arm64"]}, ["for arm64"]),
    ],
)
def test_refused_with_a_way_out(ask, wish: dict, words: list[str]) -> None:
    result = ask(**wish)
    assert result["failed"] and result["msg"].startswith("Unable to find the release: ")
    assert all(word in result["msg"] for word in words), result["msg"]


def test_files_that_a_mirror_lacks(ask, mirror: str) -> None:
    """Archives of container images: told before any machine asks for them."""
    wish = {"version": "v1.35.7+rke2r1"}
    assert not ask(**wish, files=[f"{mirror}/elsewhere"]).get("failed")
    result = ask(**wish, files=[f"{mirror}/elsewhere", f"{mirror}/kured-6.1.0.amd64.tar"])
    assert result["failed"] and f"the mirror lacks {mirror}/kured-6.1.0.amd64.tar (404): run mirror" in result["msg"]
    (found,) = facts.facts_errors(normalise({"slipway_mirror": mirror}), {}, result, [])
    assert found["path"] == "slipway_mirror" and "kured-6.1.0.amd64.tar" in found["problem"]


def test_unreachable(cluster) -> None:
    result = cluster.run(
        "rke2_release_info", server=False, channel="stable", channel_url="http://127.0.0.1:1/channels", timeout=2
    )
    assert result["failed"] and "can't be reached" in result["msg"]


def test_the_checksum_is_of_exactly_this_file() -> None:
    assert release.checksum_of(SUMS, "rke2.linux-amd64.tar.gz") == GOOD
    assert release.checksum_of(SUMS, "linux-amd64.tar.gz") is None
    assert release.checksum_of("xyz  rke2.linux-amd64.tar.gz", "rke2.linux-amd64.tar.gz") is None
