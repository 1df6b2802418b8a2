# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves the stand-in's releases and channels as the download and channel servers do.

    python -m tests.lab.rke2.mirror --listen 192.0.2.1:8080 [--listen ...]

/v1-release/channels                       JSON list
/v1-release/channels/NAME                  302 to /rke2/releases/tag/VERSION
/rke2/releases/tag/VERSION                 a page, so that the redirect can be followed
/rke2/releases/download/VERSION/FILE       the artifacts, VERSION with %2B or +
/k3s/v1-release/..., /k3s/releases/...     the same of k3s
/charts/index.yaml, /kubereboot/...        kured's repository of charts and the chart, as its project publishes them
/v2/kubereboot/kured/...                   its container image, as a registry has it
/v2/..., other paths                       images and manifests of tests/lab/kubernetes/extras.py, once they are built
"""

from __future__ import annotations

import argparse
import json
import re
import signal
import sys
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import unquote, urlsplit

from . import pack, upstream


@dataclass
class Knobs:
    latency: float = 0.0
    fail: str = ""  # regular expression of paths that get a 503
    corrupt: str = ""  # regular expression of file names whose content is damaged: checksums must catch it
    requests: list[dict[str, Any]] = field(default_factory=list)


class Mirror:
    """One mirror on any number of addresses; usable inside a test too."""

    def __init__(self, listen: Sequence[tuple[str, int]], knobs: Knobs | None = None, log: Any = None) -> None:
        self.knobs = knobs or Knobs()
        self.log = log
        self.releases = {version: pack.artifacts(version) for version in (*pack.RELEASES, *pack.K3S_RELEASES)}
        self.servers = [self.server(address) for address in listen]
        self.threads: list[threading.Thread] = []

    @property
    def urls(self) -> list[str]:
        return [f"http://{s.server_address[0]}:{s.server_address[1]}" for s in self.servers]

    def start(self) -> None:
        for server in self.servers:
            thread = threading.Thread(target=server.serve_forever, daemon=True)
            thread.start()
            self.threads.append(thread)

    def close(self) -> None:
        for server in self.servers:
            server.shutdown()
            server.server_close()

    def __enter__(self) -> Mirror:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def answer(self, path: str, base: str) -> tuple[int, dict[str, str], bytes]:
        text = {"Content-Type": "text/plain; charset=utf-8"}
        if path.rstrip("/") == "/v1-release/channels":
            data = [self.channel(name, base) for name in pack.CHANNELS]
            body = {"type": "collection", "resourceType": "channels", "data": data}
            return 200, {"Content-Type": "application/json"}, json.dumps(body).encode()
        if match := re.fullmatch(r"/v1-release/channels/([^/]+)", path):
            version = pack.CHANNELS.get(match[1]) or (match[1] if match[1] in self.releases else None)
            if version:
                # "+" is literal here; only download paths are escaped.
                return 302, {"Location": f"{base}/rke2/releases/tag/{version}"}, b""
        if match := re.fullmatch(r"/k3s/v1-release/channels/([^/]+)", path):
            version = pack.CHANNELS.get(match[1], "").replace("+rke2r", "+k3s")
            if version:
                return 302, {"Location": f"{base}/k3s/releases/tag/{version}"}, b""
        if (match := re.fullmatch(r"/(?:rke2|k3s)/releases/tag/([^/]+)", path)) and match[1] in self.releases:
            return 200, {"Content-Type": "text/html"}, f"<title>Release {match[1]}</title>\n".encode()
        if match := re.fullmatch(r"/(?:rke2|k3s)/releases/download/([^/]+)/([^/]+)", path):
            data = self.releases.get(match[1], {}).get(match[2])
            if data is not None:
                if self.knobs.corrupt and re.search(self.knobs.corrupt, match[2]):
                    data = data[:-1] + bytes([data[-1] ^ 1])
                return 200, {"Content-Type": "application/octet-stream"}, data
        if found := upstream.published(path):
            return 200, *found
        return 404, text, b"Not Found\n"

    @staticmethod
    def channel(name: str, base: str) -> dict[str, Any]:
        link = f"{base}/v1-release/channels/{name}"
        return {"id": name, "type": "channel", "name": name, "latest": pack.CHANNELS[name], "links": {"self": link}}

    def server(self, address: tuple[str, int]) -> ThreadingHTTPServer:
        mirror = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_GET(self) -> None:
                path = unquote(urlsplit(self.path).path)
                if mirror.knobs.latency:
                    time.sleep(mirror.knobs.latency)  # the latency that was asked for, not a wait for something
                host, port = self.server.server_address[:2]
                base = f"http://{self.headers.get('Host') or f'{host}:{port}'}"
                if mirror.knobs.fail and re.search(mirror.knobs.fail, path):
                    status, headers, body = 503, {"Content-Type": "text/plain"}, b"Service Unavailable\n"
                else:
                    status, headers, body = mirror.answer(path, base)
                # Before the answer: who has it may ask at once what was requested.
                entry = {
                    "time": time.time(), "client": self.client_address[0], "method": self.command, "path": self.path,
                    "status": status, "bytes": len(body),
                }  # fmt: skip
                mirror.knobs.requests.append(entry)
                if mirror.log:
                    print(json.dumps(entry), file=mirror.log, flush=True)
                self.send_response(status)
                for key, value in headers.items():
                    self.send_header(key, value)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                if self.command != "HEAD":
                    self.wfile.write(body)

            do_HEAD = do_GET

            def log_message(self, format: str, *args: Any) -> None:
                pass

        class Server(ThreadingHTTPServer):
            daemon_threads = True
            request_queue_size = 128

        return Server(address, Handler)


def main(argv: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--listen", action="append", required=True, metavar="ADDRESS:PORT")
    parser.add_argument("--latency", type=float, default=0.0, help="seconds before each answer")
    parser.add_argument("--fail", default="", metavar="REGEX", help="answer 503 where the path matches")
    parser.add_argument("--corrupt", default="", metavar="REGEX", help="damage the files whose name matches")
    options = parser.parse_args(argv)
    addresses = [(host.strip("[]"), int(port)) for host, _, port in (x.rpartition(":") for x in options.listen)]
    mirror = Mirror(addresses, Knobs(options.latency, options.fail, options.corrupt), sys.stdout)
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    mirror.start()
    print(f"rke2 mirror: {', '.join(mirror.urls)}", file=sys.stderr, flush=True)
    stop.wait()
    mirror.close()


if __name__ == "__main__":
    main()
