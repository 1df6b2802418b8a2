# SPDX-License-Identifier: GPL-3.0-or-later
"""The module download behind a proxy that wants a password."""

from __future__ import annotations

import base64
import hashlib
import os
import select
import socket
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

import pytest

from tests.functional.pve_modules.helpers import Lab, Result

PASSWORD = "hunter2/hunter2"
IN_URL = "hunter2%2Fhunter2"
LOGIN = "Basic " + base64.b64encode(f"robot:{PASSWORD}".encode()).decode()
FILE = b"a release" * 10000


class Site(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        sums = f"{hashlib.sha256(FILE).hexdigest()}  a+b.tar.gz\n".encode()
        data = {"/v1/a%2Bb.tar.gz": FILE, "/v1/sums.txt": sums}[self.path]
        self.send_response(200)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *args: object) -> None:
        pass


class Proxy(Site):
    """Plain requests are answered in the site's place, encrypted ones are passed on."""

    def parse_request(self) -> bool:
        if not super().parse_request():
            return False
        allowed = self.headers.get("Proxy-Authorization") == LOGIN
        self.server.asked.append((self.command, allowed))
        self.path = self.path.replace("http://example.com", "")
        if not allowed:
            self.send_error(407)
        return allowed

    def do_CONNECT(self) -> None:
        with socket.create_connection(self.server.behind) as other:
            self.send_response(200)
            self.end_headers()
            ends = {self.connection: other, other: self.connection}
            while data := [(end, end.recv(1 << 16)) for end in select.select([*ends], [], [])[0]]:
                if any(not piece for _end, piece in data):
                    break
                for end, piece in data:
                    ends[end].sendall(piece)
        self.close_connection = True


@pytest.fixture
def proxy(tmp_path):
    key = tmp_path / "key.pem"
    make = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=example.com", "-keyout", key]
    subprocess.run([*make, "-out", tmp_path / "cert.pem"], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "cert.pem", key)
    with ThreadingHTTPServer(("127.0.0.1", 0), Site) as site, ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        site.socket = context.wrap_socket(site.socket, server_side=True)
        server.behind, server.asked = site.server_address, []
        for each in (site, server):
            threading.Thread(target=each.serve_forever, daemon=True).start()
        yield server
        site.shutdown()
        server.shutdown()


def download(
    proxy: ThreadingHTTPServer, target: Path, scheme: str, password: str = IN_URL, check: bool = False
) -> Result:
    lab = Lab(None)
    lab.connection = dict
    url = f"http://robot:{password}@127.0.0.1:{proxy.server_port}"
    clean = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
    with mock.patch.dict(os.environ, clean, clear=True):
        return lab.run(
            "download",
            check,
            url=f"{scheme}://example.com/v1/a%2Bb.tar.gz",
            checksum=f"sha256:{scheme}://example.com/v1/sums.txt",
            dest=str(target),
            environment={"HTTP_PROXY": url, "HTTPS_PROXY": url, "NO_PROXY": "192.0.2.0/24,.svc"},
            validate_certs=False,
        )


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_the_proxy_gets_the_password(proxy, tmp_path, scheme):
    target = tmp_path / "file"
    assert download(proxy, target, scheme, check=True)["changed"] and not target.exists()
    result = download(proxy, target, scheme)
    assert result["changed"] and target.read_bytes() == FILE and target.stat().st_mode & 0o777 == 0o600
    assert result["checksum"] == f"sha256:{hashlib.sha256(FILE).hexdigest()}"
    assert not download(proxy, target, scheme)["changed"]
    assert {allowed for _command, allowed in proxy.asked} == {True}
    assert "hunter2" not in str(result)


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_a_wrong_password_is_not_shown(proxy, tmp_path, scheme):
    result = download(proxy, tmp_path / "file", scheme, password="hunter3hunter3")
    assert result.failed and "407" in result["msg"] and "hunter3" not in str(result)
