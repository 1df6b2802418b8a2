# SPDX-License-Identifier: GPL-3.0-or-later
"""The supervisor: where nodes register. It opens before the server has joined and says so only to those
who ask with credentials."""

from __future__ import annotations

import base64
import binascii
import contextlib
import hmac
import json
import re
import select
import socket
import ssl
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from . import log
from .shell import SHELL

PORT = SHELL.register_port
# Offered by programs in Go, in the extension ALPN of their first packet.
HTTP2 = re.compile(rb"\x00\x10\x00.\x00.\x02h2", re.DOTALL)


class Refusal(Exception):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status, self.text = status, text


@dataclass(frozen=True)
class Caller:
    roles: frozenset[str]  # "server", "agent"
    name: str


@dataclass(frozen=True)
class Request:
    caller: Caller
    body: bytes
    headers: Any


Route = Callable[[Request], "bytes | dict[str, Any] | list[str]"]


def pass_through(client: socket.socket, server: socket.socket) -> None:
    """Copy bytes both ways, until one of the two ends."""
    with server, contextlib.suppress(OSError):
        for each in (client, server):
            each.settimeout(None)
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := (ready := select.select([client, server], [], [])[0][0]).recv(65536):
            (server if ready is client else client).sendall(data)


class Supervisor:
    """Routes are (method, path) -> (role needed or None, function)."""

    def __init__(self) -> None:
        self.routes: dict[tuple[str, str], tuple[str | None, Route]] = {}
        self.secrets: Callable[[], dict[str, tuple[str, frozenset[str]]]] = dict
        self.bootstrap_token: Callable[[str, str], bool] = lambda _id, _secret: False
        # k3s serves the API on the same port: (method, path, headers, body, the caller's certificate) -> status, body
        self.api: Callable[..., tuple[int, bytes]] | None = None

    def route(self, method: str, path: str, role: str | None, function: Route) -> None:
        self.routes[method, path] = (role, function)

    def identify(self, authorization: str | None, certificate: dict[str, Any] | None) -> Caller | None:
        subject = {k: v for part in (certificate or {}).get("subject", ()) for k, v in part}
        name = subject.get("commonName", "")
        if name.startswith("system:node:"):
            return Caller(frozenset({"agent"}), name)
        if not authorization or not authorization.startswith("Basic "):
            return None
        try:
            user, _, secret = base64.b64decode(authorization[6:], validate=True).decode().partition(":")
        except (binascii.Error, UnicodeDecodeError):
            raise Refusal(401, "not authorized") from None
        wanted, roles = self.secrets().get(user, ("", frozenset()))
        if wanted and hmac.compare_digest(wanted.encode(), secret.encode()):
            return Caller(roles, user)
        if user not in ("server", "node") and self.bootstrap_token(user, secret):
            return Caller(frozenset({"agent"}), user)
        raise Refusal(401, "not authorized")

    def answer(self, method: str, path: str, headers: Any, body: bytes, certificate: dict | None) -> tuple[int, bytes]:
        try:
            entry = self.routes.get((method, path.split("?")[0]))
            if entry is None and self.api:
                return self.api(method, path, headers, body, certificate)
            if entry is None:
                raise Refusal(404, "404 page not found")
            role, function = entry
            caller = Caller(frozenset(), "")
            if role is not None:
                known = self.identify(headers.get("Authorization"), certificate)
                if known is None or role not in known.roles:
                    raise Refusal(403, "forbidden")
                caller = known
            result = function(Request(caller, body, headers))
        except Refusal as refusal:
            return refusal.status, refusal.text.encode() + b"\n"
        except Exception as error:  # an answer of 500 is part of the protocol: "not ready, try again"
            log.error(f"Sending HTTP 500 response to {method} {path}: {error}")
            return 500, f"{error}\n".encode()
        return 200, result if isinstance(result, bytes) else json.dumps(result).encode()

    def serve(self, address: str, certificate: str, key: str, client_ca: str) -> ThreadingHTTPServer:
        supervisor = self
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        context.load_verify_locations(client_ca)
        context.verify_mode = ssl.CERT_OPTIONAL

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            timeout = 30

            def do(self) -> None:
                length = int(self.headers.get("Content-Length") or 0)
                body = self.rfile.read(min(length, 1 << 20))
                peer = self.connection.getpeercert()  # type: ignore[attr-defined]
                status, data = supervisor.answer(self.command, self.path, self.headers, body, peer)
                self.send_response(status)
                self.send_header("Content-Type", "text/plain")
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                if self.command != "HEAD":
                    self.wfile.write(data)

            do_GET = do_POST = do_HEAD = do_PUT = do_PATCH = do_DELETE = do_OPTIONS = do

            def log_message(self, format: str, *args: Any) -> None:
                log.debug(f"supervisor: {self.client_address[0]} {format % args}")

        class Server(ThreadingHTTPServer):
            daemon_threads = True
            request_queue_size = 128

            def finish_request(self, request: socket.socket, client_address: Any) -> None:
                # The handshake happens in the connection's own thread: a client that is slow or only opens the
                # port (a TCP health check) must not stop the others. Its line in the log is rke2#825.
                request.settimeout(30)
                # The API server can't be a part of this program, so who speaks HTTP/2 is handed on to it, TLS and all.
                with contextlib.suppress(OSError):
                    if supervisor.api and HTTP2.search(request.recv(4096, socket.MSG_PEEK)):
                        pass_through(request, socket.create_connection(("127.0.0.1", SHELL.api_port)))
                        return
                try:
                    secure = context.wrap_socket(request, server_side=True)
                except (OSError, ValueError) as error:
                    log.error(f"http: TLS handshake error from {client_address[0]}:{client_address[1]}: {error}")
                    return
                try:
                    super().finish_request(secure, client_address)
                except OSError as error:
                    log.debug(f"supervisor: {client_address[0]}: {error}")
                finally:
                    secure.close()

        return Server((address, PORT), Handler)
