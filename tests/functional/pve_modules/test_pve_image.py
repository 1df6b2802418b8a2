# SPDX-License-Identifier: GPL-3.0-or-later
"""proxmox_image and proxmox_image_info on the simulator, which really downloads from a server of the test."""

from __future__ import annotations

import bz2
import gzip
import hashlib
import http.server
import json
import lzma
import threading
import typing as t
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import os_images as presets
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection

from tests.functional.pve_modules.helpers import ADMIN, Lab

CONTENT = b"QFI\xfb" + bytes(60) + b"first"
NEWER = b"QFI\xfb" + bytes(60) + b"second, longer"


class Mirror:
    """Somebody's web server with images; `asked` are the paths that were asked for."""

    def __init__(self) -> None:
        mirror = self
        self.files: dict[str, bytes] = {}
        self.asked: list[str] = []
        self.gate = threading.Event()  # cleared: images are not sent
        self.gate.set()

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:  # noqa: N802
                mirror.asked.append(self.path)
                data = mirror.files.get(self.path)
                if self.path.endswith(".qcow2"):
                    mirror.gate.wait(20)
                self.send_response(404 if data is None else 200)
                self.send_header("Content-Length", str(len(data or b"")))
                self.end_headers()
                self.wfile.write(data or b"")

            def log_message(self, *args: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"
        self.thread = threading.Thread(target=self.server.serve_forever, daemon=True)
        self.thread.start()

    def publish(self, content: bytes) -> str:
        """Returns the first digits of the checksum."""
        digits = hashlib.sha256(content).hexdigest()
        self.files["/golden.qcow2"] = content
        self.files["/SHA256SUMS"] = f"{'0' * 64} *other.qcow2\n{digits} *golden.qcow2\n".encode()
        return digits[:8]

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()
        self.thread.join(10)


@pytest.fixture
def mirror(monkeypatch: pytest.MonkeyPatch) -> t.Iterator[Mirror]:
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    found = Mirror()
    found.publish(CONTENT)
    yield found
    found.close()


@pytest.fixture
def network(lab: Lab) -> None:
    """The nodes may download by themselves."""
    users = lab.sim.cluster.users
    users.roles["SlipwayDownload"] = frozenset({"Sys.AccessNetwork"})
    for kind, who in (("user", "slipway@pve"), ("token", "slipway@pve!ci")):
        for node in lab.sim.cluster.nodes:
            users.grant(f"/nodes/{node}", kind, who, "SlipwayDownload")


def options(mirror: Mirror, **changes: t.Any) -> dict[str, t.Any]:
    return {
        "name": "golden",
        "url": f"{mirror.url}/golden.qcow2",
        "checksum_url": f"{mirror.url}/SHA256SUMS",
        "storage": "local",
        "nodes": ["pve1", "pve2"],
        **changes,
    }


def volume(content: bytes = CONTENT, storage: str = "local") -> str:
    return f"{storage}:import/slipway-golden-{hashlib.sha256(content).hexdigest()[:8]}.qcow2"


def stored(lab: Lab, node: str = "pve1", storage: str = "local") -> list[str]:
    return [volid for volid in lab.sim.cluster.storages[storage].on(node) if "slipway-golden" in volid]


pytestmark = pytest.mark.usefixtures("network")


def test_downloaded_on_the_nodes_that_need_it(lab: Lab, mirror: Mirror) -> None:
    result = lab.ok("proxmox_image", **options(mirror))
    assert result["changed"] and result["volume"] == volume()
    assert result["fetched"] == {"pve1": "node", "pve2": "node"}
    assert result["nodes"] == ["pve1", "pve2"] and result["warnings"] == []
    assert result["checksum"] == f"sha256:{hashlib.sha256(CONTENT).hexdigest()}"
    assert lab.sim.cluster.storages["local"].on("pve2")[volume()].data == CONTENT
    assert stored(lab, "pve3") == []


def test_again_unchanged_and_nobody_is_asked(lab: Lab, mirror: Mirror) -> None:
    lab.ok("proxmox_image", **options(mirror))
    mirror.publish(NEWER)
    mirror.asked.clear()
    with lab.only_reads():
        result = lab.ok("proxmox_image", **options(mirror))
    assert not result["changed"] and result["volume"] == volume()
    assert result["api_calls"] == {"reads": 3, "writes": 0} and mirror.asked == []


def test_check_mode_names_the_volume_and_writes_nothing(lab: Lab, mirror: Mirror) -> None:
    with lab.only_reads():
        result = lab.ok("proxmox_image", check=True, **options(mirror))
    assert result["changed"] and result["volume"] == volume()
    assert result["diff"] == {"before": {"pve1": None, "pve2": None}, "after": {"pve1": volume(), "pve2": volume()}}
    assert stored(lab) == []


def test_a_shared_storage_gets_it_once(lab: Lab, mirror: Mirror) -> None:
    result = lab.ok("proxmox_image", **options(mirror, storage="shared"))
    assert result["fetched"] == {"shared": "node"} and result["nodes"] == ["pve1", "pve2"]
    assert mirror.asked.count("/golden.qcow2") == 1
    assert not lab.ok("proxmox_image", **options(mirror, storage="shared", nodes=["pve3"]))["changed"]


def test_all_nodes_by_default(lab: Lab, mirror: Mirror) -> None:
    assert sorted(lab.ok("proxmox_image", **options(mirror, nodes=None))["fetched"]) == ["pve1", "pve2", "pve3"]


def test_a_node_that_lacks_it_gets_what_is_published_now_and_so_do_all(lab: Lab, mirror: Mirror) -> None:
    lab.ok("proxmox_image", **options(mirror, nodes=["pve1"]))
    mirror.publish(NEWER)
    result = lab.ok("proxmox_image", **options(mirror))
    assert result["volume"] == volume(NEWER) and sorted(result["fetched"]) == ["pve1", "pve2"]
    assert result["old_volumes"] == {"pve1": [volume()]}


def test_refresh_gets_a_newer_one_and_keep_deletes_the_older(lab: Lab, mirror: Mirror) -> None:
    lab.ok("proxmox_image", **options(mirror))
    assert not lab.ok("proxmox_image", **options(mirror, refresh=True))["changed"]
    mirror.publish(NEWER)
    result = lab.ok("proxmox_image", **options(mirror, refresh=True, keep=0), **ADMIN)
    assert result["volume"] == volume(NEWER) and result["old_volumes"] == {}
    assert result["deleted"] == {"pve1": [volume()], "pve2": [volume()]}
    assert stored(lab) == [volume(NEWER)]


def test_with_a_checksum_the_list_is_not_asked(lab: Lab, mirror: Mirror) -> None:
    digits = hashlib.sha512(CONTENT).hexdigest()
    result = lab.ok("proxmox_image", **options(mirror, checksum=f"sha512:{digits}"))
    assert result["volume"] == f"local:import/slipway-golden-{digits[:8]}.qcow2"
    assert "/SHA256SUMS" not in mirror.asked


def test_a_file_that_is_not_what_was_published_never_gets_there(lab: Lab, mirror: Mirror) -> None:
    mirror.files["/golden.qcow2"] = NEWER
    result = lab.fails("proxmox_image", "checksum mismatch", "2 of 2 places", "download", **options(mirror))
    assert stored(lab) == [] and not result["changed"]
    lab.fails("proxmox_image", "checksum", **options(mirror, via="controller"))
    assert stored(lab) == []


# -- who downloads


def test_a_token_that_may_not_let_nodes_download_gets_it_by_upload(lab: Lab, mirror: Mirror) -> None:
    lab.sim.cluster.users.forget(role="SlipwayDownload")
    result = lab.ok("proxmox_image", **options(mirror))
    assert result["fetched"] == {"pve1": "controller", "pve2": "controller"}
    assert any("Sys.AccessNetwork" in text and "sent from here" in text for text in result["warnings"])
    assert mirror.asked.count("/golden.qcow2") == 1
    assert lab.sim.cluster.storages["local"].on("pve2")[volume()].data == CONTENT


def test_only_the_node_if_that_is_wanted(lab: Lab, mirror: Mirror) -> None:
    lab.sim.cluster.users.forget(role="SlipwayDownload")
    lab.fails("proxmox_image", "Sys.AccessNetwork", **options(mirror, via="node"))
    assert stored(lab) == []


def test_only_the_controller_if_that_is_wanted(lab: Lab, mirror: Mirror) -> None:
    with lab.watch() as seen:
        assert lab.ok("proxmox_image", **options(mirror, via="controller"))["fetched"]["pve1"] == "controller"
    assert not [entry for entry in seen if "download-url" in entry["path"]]


def test_an_upload_of_some_size_arrives_whole(lab: Lab, mirror: Mirror) -> None:
    content = CONTENT + bytes(range(256)) * 12_000
    mirror.publish(content)
    assert lab.ok("proxmox_image", **options(mirror, via="controller"))["volume"] == volume(content)
    for node in ("pve1", "pve2"):
        assert lab.sim.cluster.storages["local"].on(node)[volume(content)].data == content


@pytest.mark.parametrize("pack", [lzma, gzip, bz2])
def test_a_packed_image_is_unpacked_on_its_way(lab: Lab, mirror: Mirror, pack: t.Any) -> None:
    """PVE nodes can't: "decompression not supported for import"."""
    name = f"golden.raw.{ {lzma: 'xz', gzip: 'gz', bz2: 'bz2'}[pack] }"
    packed = pack.compress(CONTENT)
    mirror.files[f"/{name}"] = packed
    given = options(mirror, url=f"{mirror.url}/{name}", checksum=hashlib.sha256(packed).hexdigest())
    with lab.watch() as seen:
        result = lab.ok("proxmox_image", **given)
    assert not [entry for entry in seen if "download-url" in entry["path"]]
    assert result["volume"] == volume(packed).replace(".qcow2", ".raw") and mirror.asked == [f"/{name}"]
    assert lab.sim.cluster.storages["local"].on("pve2")[result["volume"]].data == CONTENT
    assert not lab.ok("proxmox_image", **given)["changed"]
    lab.fails("proxmox_image", "don't unpack", **{**given, "name": "other", "via": "node"})
    for damaged in (packed[:-9], packed[:20] + b"damaged" + packed[27:], CONTENT):
        mirror.files[f"/{name}"] = damaged
        broken = hashlib.sha256(damaged).hexdigest()
        lab.fails("proxmox_image", "can't be unpacked", **{**given, "checksum": broken})


def test_a_file_that_is_not_there(lab: Lab, mirror: Mirror) -> None:
    del mirror.files["/golden.qcow2"]
    result = lab.fails("proxmox_image", "2 of 2 places", "golden.qcow2 answers 404", **options(mirror))
    assert any("ERROR 404" in text for text in result["warnings"])


def test_a_node_that_cannot_reach_the_publisher_gets_it_from_here(lab: Lab, mirror: Mirror) -> None:
    lab.sim.faults(
        {
            "method": "POST",
            "path_regex": "pve1/storage/local/download-url",
            "task_error": "download failed: exit code 4",
        }
    )
    result = lab.ok("proxmox_image", **options(mirror))
    assert result["fetched"] == {"pve1": "controller", "pve2": "node"}
    assert "exit code 4" in result["warnings"][0]


def test_one_node_that_fails_does_not_stop_the_others(lab: Lab, mirror: Mirror) -> None:
    lab.sim.faults({"method": "POST", "path_regex": "pve1/storage/local/download-url", "task_error": "no space left"})
    result = lab.fails("proxmox_image", "1 of 2 places", "pve1", "no space left", **options(mirror))
    assert result["fetched"] == {"pve2": "node"} and result["error"]["places"]["pve1"]["kind"] == "task_failed"
    assert lab.ok("proxmox_image", **options(mirror))["fetched"] == {"pve1": "node"}


# -- what is refused


def test_a_publisher_that_does_not_answer(lab: Lab, mirror: Mirror) -> None:
    lab.fails("proxmox_image", "404", "checksum", **options(mirror, checksum_url=f"{mirror.url}/nothing"))
    lab.fails("proxmox_image", "golden.qcow2", "refused", **options(mirror, checksum_url="http://127.0.0.1:1/SUMS"))


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"storage": "local-lvm"}, "content type import"),
        ({"storage": "nowhere"}, "no storage nowhere"),
        ({"nodes": ["pve9"]}, "on pve9"),
        ({"checksum": "sha256:123"}, "is not a checksum"),
        ({"url": "ftp://example.com/a.qcow2"}, "http or https"),
        ({"url": "https://example.com/a.img.xz"}, "Set format"),
        ({"url": "https://example.com/a.qcow2.zst", "format": "qcow2"}, "Unpack it"),
        ({"url": "https://example.com/a.tar.gz"}, "Unpack it"),
        ({"checksum_url": None}, "nothing to check"),
        ({"name": "a/b"}, "no name"),
        ({"name": None, "preset": "plan9"}, "debian12"),
    ],
)
def test_refused_with_a_reason_before_any_write(
    lab: Lab, mirror: Mirror, changes: dict[str, t.Any], words: str
) -> None:
    with lab.watch() as seen:
        lab.fails("proxmox_image", words, **options(mirror, **changes))
    assert not [entry for entry in seen if entry["method"] != "GET"]


def test_a_node_that_is_offline(lab: Lab, mirror: Mirror) -> None:
    lab.sim.cluster.nodes["pve2"].online = False
    lab.fails("proxmox_image", "not available on pve2", **options(mirror))
    assert sorted(lab.ok("proxmox_image", **options(mirror, nodes=None))["fetched"]) == ["pve1", "pve3"]


# -- absent


def test_absent_deletes_all_versions_and_nothing_else(lab: Lab, mirror: Mirror) -> None:
    lab.ok("proxmox_image", **options(mirror))
    mirror.publish(NEWER)
    lab.ok("proxmox_image", **options(mirror, refresh=True))
    gone = {"name": "golden", "storage": "local", "state": "absent", **ADMIN}
    with lab.only_reads():
        assert lab.ok("proxmox_image", check=True, **gone)["changed"]
    result = lab.ok("proxmox_image", **gone)
    assert sorted(result["deleted"]) == ["pve1", "pve2"] and len(result["deleted"]["pve1"]) == 2
    assert stored(lab) == [] and "local:import/debian13.qcow2" in lab.sim.cluster.storages["local"].on("pve1")
    with lab.only_reads():
        assert not lab.ok("proxmox_image", **gone)["changed"]


def test_absent_needs_the_right_to(lab: Lab, mirror: Mirror) -> None:
    lab.ok("proxmox_image", **options(mirror))
    lab.fails("proxmox_image", "Datastore.Allocate", name="golden", storage="local", state="absent")
    assert stored(lab) == [volume()]


# -- the rest


def test_a_preset_from_a_mirror(lab: Lab, mirror: Mirror) -> None:
    folder = "/images/cloud/bookworm/latest"
    name = "debian-12-genericcloud-amd64.qcow2"
    mirror.files[f"{folder}/{name}"] = CONTENT
    digits = hashlib.sha512(CONTENT).hexdigest()
    mirror.files[f"{folder}/SHA512SUMS"] = f"{digits}  {name}\n".encode()
    result = lab.ok("proxmox_image", preset="debian12", mirror=mirror.url, storage="local", nodes=["pve1"])
    assert result["volume"] == f"local:import/slipway-debian12-{digits[:8]}.qcow2"


def test_info_lists_what_is_there_and_what_is_known(lab: Lab, mirror: Mirror) -> None:
    lab.ok("proxmox_image", **options(mirror))
    with lab.only_reads():
        result = lab.ok("proxmox_image_info", storage="local")
    assert result["images"] == [{"name": "golden", "volume": volume(), "nodes": ["pve1", "pve2"], "size": len(CONTENT)}]
    assert lab.ok("proxmox_image_info", storage="local", name="other")["images"] == []
    assert set(result["presets"]) == set(presets.names())


def test_a_lost_answer_is_looked_into(lab: Lab, mirror: Mirror) -> None:
    lab.sim.faults({"method": "POST", "path_regex": "download-url", "drop": True, "after": True})
    assert lab.ok("proxmox_image", **options(mirror, nodes=["pve1"]))["volume"] == volume()
    lab.sim.faults({"method": "POST", "path_regex": "download-url", "drop": True})
    lab.fails("proxmox_image", "download", "may", **options(mirror))
    assert stored(lab, "pve2") == []


def test_a_download_that_a_killed_run_left_is_waited_for(lab: Lab, mirror: Mirror) -> None:
    mirror.gate.clear()
    client = Client(Connection.from_options(lab.connection()))
    name = volume().rsplit("/", 1)[1]
    digits = hashlib.sha256(CONTENT).hexdigest()
    sent = {"content": "import", "filename": name, "url": f"{mirror.url}/golden.qcow2"}
    client.post("/nodes/pve1/storage/local/download-url", {**sent, "checksum": digits, "checksum-algorithm": "sha256"})
    found = {"method": "GET", "path_regex": "/tasks$", "after": True, "times": 1}
    lab.sim.faults({**found, "meanwhile": lambda *_: threading.Timer(0.5, mirror.gate.set).start()})
    with lab.watch() as seen:
        assert lab.ok("proxmox_image", **options(mirror, nodes=["pve1"]))["fetched"] == {"pve1": "node"}
    assert [entry for entry in seen if entry["method"] != "GET"] == []
    assert mirror.asked.count("/golden.qcow2") == 1


def test_a_download_that_takes_too_long(lab: Lab, mirror: Mirror) -> None:
    mirror.gate.clear()
    lab.fails("proxmox_image", "still running", **options(mirror, nodes=["pve1"], wait_timeout=1))
    mirror.gate.set()
    assert lab.ok("proxmox_image", **options(mirror, nodes=["pve1"]))["volume"] == volume()


def test_progress_is_told(lab: Lab, mirror: Mirror, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SLIPWAY_PROGRESS", str(tmp_path / "progress"))
    lab.ok("proxmox_image", **options(mirror, nodes=["pve1"]))
    events = [json.loads(line) for line in (tmp_path / "progress").read_text().splitlines()]
    assert [event["event"] for event in events] == ["downloading", "downloaded"]
    assert all(event["name"] == "golden" and event["node"] == "pve1" for event in events)
