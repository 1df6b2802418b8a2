# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell keepalived whether this server may have the virtual address: 0 in a file while its own API is ready, else 1.

Arguments: the file, RKE2's folder of certificates, the port of the API, that of the supervisor.
"""

from __future__ import annotations

import select
import ssl
import sys
import time
from http.client import HTTPException, HTTPSConnection
from pathlib import Path

# Seconds that an API may be unready: all of them are while etcd elects a leader. One that is gone has no such time.
PATIENCE = 10


def connect(tls: str, port: str) -> HTTPSConnection:
    """With credentials: without them an API server answers 401, also when it is cut off from etcd's majority."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(f"{tls}/server-ca.crt")
    context.load_cert_chain(f"{tls}/client-admin.crt", f"{tls}/client-admin.key")
    return HTTPSConnection("127.0.0.1", int(port), timeout=3, context=context)


def is_ready(connection: HTTPSConnection, page: str) -> bool:
    connection.request("GET", page)
    answer = connection.getresponse()
    answer.read()
    return answer.status == 200


def watch(tracked: str, tls: str, api_port: str, supervisor_port: str) -> None:
    connections: dict[str, HTTPSConnection] = {}
    until, told = 0.0, ""
    while True:
        try:
            connections = connections or {"/readyz": connect(tls, api_port), "/ping": connect(tls, supervisor_port)}
            if all(is_ready(connection, page) for page, connection in connections.items()):
                until = time.monotonic() + PATIENCE
        except (OSError, HTTPException) as error:
            for connection in connections.values():
                connection.close()
            connections = {}
            if isinstance(error, ConnectionRefusedError):
                until = 0.0
        verdict = "0" if time.monotonic() < until else "1"
        if verdict != told:
            Path(tracked).write_text(f"{verdict}\n", encoding="ascii")
            print("the API is ready" if verdict == "0" else "the API is not ready", flush=True)
            told = verdict
        # A program that ends closes its connection, and that ends this wait at once.
        sockets = [each.sock for each in connections.values() if each.sock]
        select.select(sockets, [], [], 1 if connections or verdict == "1" else 0.02)


if __name__ == "__main__":
    watch(*sys.argv[1:])
