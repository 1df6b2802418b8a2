# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of add-ons that the controller makes before a run changes anything."""

from __future__ import annotations

import base64
import errno
import socket
import socketserver
import threading

import pytest
from ansible_collections.slipway.cluster.plugins.plugin_utils import addons

from tests.unit.spec_check.example import changed
from tests.unit.steps.fake_run import FakeRun

ADDRESSES = {"services__addresses": "192.0.2.200-192.0.2.203", "release_check": False}
API = {"api_host": "pve1.example.com", "api_user": "csi@pve", "api_token_id": "volumes", "api_token_secret": "secret"}
VOLUMES = {"storage__proxmox__storage": "ceph", "storage_api": API, "release_check": False}
GIT = {"gitops": {"tool": "flux", "source": {"url": "https://git.example.com/a.git"}}, "release_check": False}


class ManifestHandler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        method, path, _version = self.rfile.readline().decode().split()
        while self.rfile.readline().strip():
            continue
        self.server.requests.append(method)
        status_lines = {"/present.yaml": "HTTP/1.0 200 OK", "/not-http.yaml": "SSH-2.0-OpenSSH_9.2"}
        self.wfile.write(f"{status_lines.get(path, 'HTTP/1.0 404 Not Found')}\r\n\r\n".encode())


@pytest.fixture
def web(monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with socketserver.TCPServer(("127.0.0.1", 0), ManifestHandler) as server:
        server.requests = []
        server.url = f"http://127.0.0.1:{server.server_address[1]}"
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield server
        server.shutdown()
        thread.join()


def with_manifest(url: str, record: dict | None = None, **changes) -> FakeRun:
    variables = changed(storage__local__path="/srv/volumes", addon_urls={"local-path": url}, **changes)
    return FakeRun(variables, record=record or {})


def test_an_available_manifest_is_checked_without_a_download(web):
    assert addons.addon_errors(with_manifest(f"{web.url}/present.yaml")) == []
    assert web.requests == ["HEAD"]


def test_a_missing_manifest_names_the_variable_to_change(web):
    (error,) = addons.addon_errors(with_manifest(f"{web.url}/missing.yaml"))
    assert error["path"] == "slipway_storage"
    assert "404" in error["problem"]
    assert "slipway_addon_urls.local-path" in error["fix"]


def test_a_manifest_missing_from_the_mirror_suggests_filling_the_mirror(web):
    (error,) = addons.addon_errors(with_manifest("https://example.com/a.yaml", mirror=web.url))
    assert "mirror" in error["fix"]


def test_a_server_that_does_not_speak_http_is_reported(web):
    (error,) = addons.addon_errors(with_manifest(f"{web.url}/not-http.yaml"))
    assert f"{web.url}/not-http.yaml" in error["problem"]


def test_a_manifest_that_passed_in_an_earlier_run_is_not_checked_again(web):
    url = f"{web.url}/missing.yaml"
    record = addons.checked_values(with_manifest(url), {})
    assert addons.addon_errors(with_manifest(url, record)) == []
    assert web.requests == []


def test_nothing_is_checked_without_addons():
    assert addons.addon_errors(FakeRun(changed())) == []


@pytest.fixture
def network(monkeypatch):
    """The result of a connection to port 22, by address. Other addresses time out, and IPv6 is disabled."""
    results: dict[str, int] = {}

    class Socket(socket.socket):
        def __init__(self, family: int) -> None:
            if family == socket.AF_INET6:
                raise OSError(errno.EAFNOSUPPORT, "Address family not supported by protocol")
            super().__init__(family)

        def connect_ex(self, address: tuple[str, int]) -> int:
            assert address[1] == 22
            assert self.gettimeout()
            return results.get(address[0], errno.EAGAIN)

    monkeypatch.setattr(socket, "socket", Socket)
    return results


@pytest.mark.parametrize("result", [0, errno.ECONNREFUSED], ids=["accepted", "refused"])
def test_a_service_address_that_is_in_use_is_reported(network, result):
    network.update({"192.0.2.201": result, "192.0.2.202": errno.EHOSTUNREACH})
    (error,) = addons.addon_errors(FakeRun(changed(**ADDRESSES)))
    assert "192.0.2.201" in error["problem"]
    assert "192.0.2.202" not in error["problem"]


def test_a_firewall_that_rejects_every_address_is_not_a_conflict(network):
    network.update({f"192.0.2.{number}": errno.ECONNREFUSED for number in range(200, 204)})
    assert addons.addon_errors(FakeRun(changed(**ADDRESSES))) == []


def test_addresses_that_the_cluster_already_uses_are_not_a_conflict(network):
    network["192.0.2.201"] = 0
    record = {addons.CHECKED: {"addresses": ["192.0.2.200-192.0.2.201"]}}
    assert addons.addon_errors(FakeRun(changed(**ADDRESSES), record=record)) == []


def test_a_controller_without_ipv6_cannot_detect_ipv6_conflicts(network):
    assert addons._answers("2001:db8::1") is False


@pytest.mark.parametrize(
    ("mode", "first", "errors"),
    [("server", "192.0.2.203", 1), ("server", "192.0.2.204", 0), ("proxy", "192.0.2.203", 0)],
)
def test_service_addresses_must_not_overlap_the_dhcp_range(network, mode, first, errors):
    boot = {"pxe_server_mode": mode, "pxe_server_range": {"first": first, "last": "192.0.2.220"}}
    run = FakeRun(changed(**ADDRESSES), groups={"control_server": ["boot"]}, registered={"boot": boot})
    assert len(addons.addon_errors(run)) == errors


def pve_node(content: str, online: bool = True) -> dict:
    return {"online": online, "storages": {"ceph": {"content": [content]}}}


def test_a_rejected_storage_token_is_reported():
    modules = {"proxmox_cluster_info": lambda **options: {"failed": True, "msg": "401 invalid token."}}
    (error,) = addons.addon_errors(FakeRun(changed(**VOLUMES), modules=modules))
    assert (error["path"], error["problem"]) == ("slipway_storage_api", "401 invalid token")


def test_each_online_pve_node_needs_the_storage():
    nodes = {"pve1": pve_node("images"), "pve2": pve_node("iso"), "pve3": pve_node("iso", online=False)}
    modules = {"proxmox_cluster_info": lambda **options: {"nodes": nodes, "missing_privileges": []}}
    run = FakeRun(changed(**VOLUMES), modules=modules)
    (error,) = addons.addon_errors(run)
    assert "pve2" in error["problem"]
    assert run.calls[0][1]["api_user"] == "csi@pve"


def test_the_ca_of_the_storage_api_is_passed_to_the_servers(tmp_path):
    ca = tmp_path / "ca.pem"
    ca.write_text("certificate")
    run = FakeRun(changed(**{**VOLUMES, "storage_api": {**API, "ca_path": str(ca)}}))
    secret = addons.server_variables(run)["secrets"]["proxmox-csi-plugin"]
    assert base64.b64decode(secret["ca.pem"]) == b"certificate"


def test_the_git_repository_is_checked_once_and_again_for_a_reset(monkeypatch, tmp_path):
    monkeypatch.setattr(addons, "find_repository_error", lambda wish, key, path, directory: [wish["source"]["url"]])
    first = FakeRun(changed(**GIT), folder=str(tmp_path))
    state = {"folder": str(tmp_path), "record": addons.checked_values(first, {})}
    assert addons.addon_errors(first) == ["https://git.example.com/a.git"]
    assert addons.addon_errors(FakeRun(changed(**GIT), **state)) == []
    assert addons.addon_errors(FakeRun(changed(**GIT, gitops_reset=True), **state)) == ["https://git.example.com/a.git"]


def test_an_unreachable_manifest_server_is_reported(monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    (error,) = addons.addon_errors(with_manifest("http://127.0.0.1:1/manifest.yaml"))
    assert "refused" in error["problem"]


def test_the_loopback_address_is_in_use():
    assert addons._answers("127.0.0.1")
