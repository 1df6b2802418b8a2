# SPDX-License-Identifier: GPL-3.0-or-later
"""The module rke2_ingress_info, with a fake Kubernetes API and a local HTTP server as the controller."""

from __future__ import annotations

import socketserver
import threading

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import ingress

from tests.unit.addons.fake_api import ready, resource, workload

STANDARD_PORTS = {"http": 80, "https": 443}


class ControllerHandler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        lines = []
        while line := self.rfile.readline().strip():
            lines.append(line.decode())
        self.server.requests.append(lines)
        self.wfile.write(b"HTTP/1.0 204 No Content\r\n\r\n")


@pytest.fixture
def controller():
    with socketserver.TCPServer(("127.0.0.1", 0), ControllerHandler) as server:
        server.requests = []
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield server
        server.shutdown()
        thread.join()


def add_traefik(api, **ports: int) -> None:
    names = {"http": "web", "https": "websecure"}
    host_ports = [{"name": names[scheme], "hostPort": port} for scheme, port in ports.items()]
    api.add(workload("DaemonSet", "rke2-traefik", "kube-system", "example.com:5000/traefik:v3.7.1", ports=host_ports))


def add_ingress(api, name: str, host: str, path: str, annotations: dict | None = None, **spec: str) -> None:
    rules = [{"host": host, "http": {"paths": [{"path": path}]}}]
    metadata = {"annotations": annotations or {}}
    api.add(resource("networking.k8s.io/v1", "Ingress", name, "default", metadata, spec={"rules": rules, **spec}))


@pytest.mark.parametrize("proxy_protocol", [False, True])
def test_each_rule_of_class_nginx_is_requested_with_its_host_name(api, controller, proxy_protocol):
    add_traefik(api, http=controller.server_address[1])
    add_ingress(api, "shop", "*.example.com", "/api(/|$)(.*)", {"nginx.ingress.kubernetes.io/use-regex": "true"})
    add_ingress(api, "other", "example.com", "/", ingressClassName="traefik")
    result = api.module("rke2_ingress_info", proxy_protocol=proxy_protocol)
    assert [(item["name"], item["annotations"]) for item in result["ingresses"]] == [("default/shop", ["use-regex"])]
    traefik = result["controllers"]["traefik"]
    assert traefik["version"] == "3.7"
    assert traefik["answers"] == {"http://any.example.com/api": 204, "https://any.example.com/api": 0}
    (request,) = controller.requests
    assert request[: 2 + proxy_protocol] == ["PROXY UNKNOWN"] * proxy_protocol + [
        "GET /api HTTP/1.1",
        "Host: any.example.com",
    ]


def test_a_port_that_does_not_speak_tls_counts_as_no_response(api, controller, monkeypatch):
    monkeypatch.setattr(ControllerHandler, "handle", lambda self: self.wfile.write(b"HTTP/1.0 400 Bad Request\r\n\r\n"))
    add_traefik(api, https=controller.server_address[1])
    add_ingress(api, "shop", "example.com", "/")
    assert api.module("rke2_ingress_info")["controllers"]["traefik"]["answers"]["https://example.com/"] == 0


@pytest.mark.parametrize(
    ("expected", "is_ready", "reason"),
    [
        ({"ingress-nginx": {}}, True, "traefik is still there; ingress-nginx is not installed"),
        ({"traefik": {"http": 8000}}, True, "8000"),
        ({"traefik": STANDARD_PORTS}, False, "0 of 2 pods are ready (pod rke2-traefik-node1"),
    ],
)
def test_waiting_for_controllers_times_out_with_the_reason(api, expected, is_ready, reason):
    api.pod_status["conditions"] = ready(is_ready)
    add_traefik(api, **STANDARD_PORTS)
    assert reason in api.module("rke2_ingress_info", ports=expected, wait_timeout=30)["msg"]


@pytest.mark.parametrize(("statuses", "differences"), [([503, 301], []), ([404], ["https://example.com/: 308 -> 404"])])
def test_a_changed_response_is_reported_only_if_it_persists(api, monkeypatch, statuses, differences):
    remaining = list(statuses)

    def fetch_status(url, controller, proxy_protocol):
        return remaining.pop(0) if url.startswith("https") and len(remaining) > 1 else remaining[0]

    monkeypatch.setattr(ingress, "fetch_status", fetch_status)
    add_traefik(api, **STANDARD_PORTS)
    add_ingress(api, "shop", "example.com", "/")
    result = api.module("rke2_ingress_info", ports={"traefik": STANDARD_PORTS}, answers={"https://example.com/": 308})
    assert result["differences"] == differences


def test_a_refused_connection_counts_as_no_response():
    controller = {"address": "127.0.0.1", "ports": {"https": 1}}
    assert ingress.fetch_status("https://shop.example.com/", controller, False) == 0


def test_redirects_are_equivalent_and_urls_that_never_responded_are_ignored():
    before = {"http://a/": 308, "http://b/": 200, "http://c/": 0}
    after = {"http://a/": 301, "http://b/": 0, "http://c/": 404}
    assert ingress.find_differences(before, after) == ["http://b/: 200 -> no answer"]
