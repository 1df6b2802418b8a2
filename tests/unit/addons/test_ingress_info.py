# SPDX-License-Identifier: GPL-3.0-or-later
"""rke2_ingress_info finds the ingress controllers and their Ingresses, and compares their HTTP answers."""

from __future__ import annotations

import socketserver
import threading
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import SlipwayError
from ansible_collections.slipway.cluster.plugins.module_utils._node import ingress
from ansible_collections.slipway.cluster.plugins.module_utils._node.objects import make
from ansible_collections.slipway.cluster.plugins.modules import rke2_ingress_info

from tests.unit.addons.fake_api import FakeApi


class Controller(socketserver.StreamRequestHandler):
    """Answers 200 for shop.example.com and 404 for other hosts, and keeps the first line of each request."""

    def handle(self) -> None:
        lines = list(iter(self.rfile.readline, b"\r\n"))
        self.server.first_lines.append(lines[0])
        status = 200 if b"Host: shop.example.com\r\n" in lines else 404
        self.wfile.write(f"HTTP/1.1 {status} Status\r\nContent-Length: 0\r\n\r\n".encode())


@pytest.fixture
def server():
    with socketserver.TCPServer(("127.0.0.1", 0), Controller) as listener:
        listener.first_lines = []
        threading.Thread(target=listener.serve_forever, args=(0.01,), daemon=True).start()
        yield listener
        listener.shutdown()


def add_controller(api: FakeApi, name: str, ports: dict[str, int]) -> None:
    host_ports = [{"name": port_name, "hostPort": port} for port_name, port in ports.items()]
    pod = {"containers": [{"image": "example.com:5000/controller:v1.12.4", "ports": host_ports}]}
    spec = {"selector": {"matchLabels": {"app": name}}, "template": {"spec": pod}}
    api.add(make("apps/v1", "DaemonSet", name, "kube-system", spec=spec))
    status = {"hostIP": "127.0.0.1", "conditions": [{"type": "Ready", "status": str(api.pods_start)}]}
    api.add(make("v1", "Pod", name, "kube-system", {"labels": {"app": name}}, spec=pod, status=status))


def add_ingress(api: FakeApi, name: str, host: str, path: str = "/", **spec: str) -> None:
    annotations = {"annotations": {"nginx.ingress.kubernetes.io/use-regex": "true", "example.com/other": "1"}}
    rules = [{"host": host, "http": {"paths": [{"path": path}]}}]
    api.add(make("networking.k8s.io/v1", "Ingress", name, "shop", annotations, spec={"rules": rules, **spec}))


@pytest.fixture
def api(monkeypatch):
    fake = FakeApi()
    monkeypatch.setattr(rke2_ingress_info, "kubectl_of", lambda _module: fake)
    return fake


def run_module(**options):
    defaults = {"fetch": True, "proxy_protocol": False, "ports": {}, "answers": {}, "wait_timeout": 0}
    return rke2_ingress_info.look(SimpleNamespace(params={**defaults, **options}))


def test_only_ingresses_of_nginx_are_listed(api):
    add_ingress(api, "web", "*.example.com", "/api(/|$)(.*)")
    add_ingress(api, "other", "other.example.com", ingressClassName="haproxy")
    urls = ["http://any.example.com/api", "https://any.example.com/api"]
    assert run_module()["ingresses"] == [{"name": "shop/web", "annotations": ["use-regex"], "urls": urls}]


@pytest.mark.parametrize(("proxy_protocol", "first_line"), [(False, b"GET / HTTP/1.1"), (True, b"PROXY UNKNOWN")])
def test_each_url_is_requested_from_the_controller(api, server, proxy_protocol, first_line):
    add_controller(api, "rke2-traefik", {"web": server.server_address[1]})
    add_ingress(api, "web", "shop.example.com")
    add_ingress(api, "old", "old.example.com")
    traefik = run_module(proxy_protocol=proxy_protocol)["controllers"]["traefik"]
    assert traefik["version"] == "1.12"
    assert traefik["answers"] == {
        "http://shop.example.com/": 200,
        "https://shop.example.com/": 0,
        "http://old.example.com/": 404,
        "https://old.example.com/": 0,
    }
    assert server.first_lines == [first_line + b"\r\n"] * 2


def test_a_refused_connection_is_no_answer():
    controller = {"address": "127.0.0.1", "ports": {"https": 1}}
    assert ingress.fetch_status("https://shop.example.com/", controller, False) == 0


def test_the_wait_ends_when_the_controller_has_its_ports(api):
    add_controller(api, "rke2-traefik", {"web": 80, "websecure": 443})
    assert run_module(ports={"traefik": {"http": 80, "https": 443}})["differences"] == []


@pytest.mark.parametrize(
    ("ports", "message"),
    [
        ({"ingress-nginx": {}}, "traefik is still there; ingress-nginx is not installed"),
        ({"traefik": {"http": 80}}, "traefik has the ports {'http': 8000}"),
        ({"traefik": {"http": 8000}}, "0 of 1 pods are ready"),
    ],
)
def test_the_wait_fails_with_the_reason(api, ports, message):
    api.pods_start = False
    add_controller(api, "rke2-traefik", {"web": 8000})
    with pytest.raises(SlipwayError, match=message):
        run_module(ports=ports)


def test_all_redirects_count_as_the_same_answer():
    before = {"http://a/": 308, "http://b/": 200, "http://c/": 0}
    after = {"http://a/": 301, "http://b/": 0, "http://c/": 404}
    assert ingress.find_differences(before, after) == ["http://b/: 200 -> no answer"]
