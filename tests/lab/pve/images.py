# SPDX-License-Identifier: GPL-3.0-or-later
"""A mirror of the `debian13` image preset, from which the simulator downloads as Proxmox VE does.

The image is a qcow2 header followed by the name of the lab's base system. The simulator verifies its checksum, and a
VM that is created from it boots that base system.
"""

from __future__ import annotations

import hashlib
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote

# Debian's own paths. They are not imported from the collection, so that a mistake in its preset fails a test.
DIRECTORY = "/images/cloud/trixie/latest"
IMAGE_NAME = "debian-13-genericcloud-amd64.qcow2"
IMAGE_PATH = f"{DIRECTORY}/{IMAGE_NAME}"
# Debian's genericcloud image has no guest agent.
BASE = "debian13-noagent"
VIRTUAL_SIZE = 3 << 30


def image_content() -> bytes:
    """Return the image file."""
    header = b"QFI\xfb" + (3).to_bytes(4, "big") + bytes(16) + VIRTUAL_SIZE.to_bytes(8, "big")
    return (header + f"lab-base={BASE}\n".encode()).ljust(1 << 20, b"\0")


def base_of(content: bytes) -> str | None:
    """Return the base system that an image from `image_content` names, or None for any other file."""
    match = re.match(rb"lab-base=([\w-]+)\n", content[32:64])
    return match[1].decode() if match else None


class ImageServer:
    """An HTTP server for the image and its SHA512SUMS. Use `url` as the `mirror` of the image.

    Attributes:
        files: Content by path. Callers may add or replace files.
        downloads: The path of each GET request so far.
    """

    def __init__(self, address: tuple[str, int] = ("127.0.0.1", 0)) -> None:
        image = image_content()
        checksums = f"{'0' * 128}  debian-13-generic-amd64.qcow2\n{hashlib.sha512(image).hexdigest()}  {IMAGE_NAME}\n"
        self.files = {IMAGE_PATH: image, f"{DIRECTORY}/SHA512SUMS": checksums.encode()}
        self.downloads: list[str] = []
        self._server = ThreadingHTTPServer(address, self._handler())
        self.url = f"http://{address[0]}:{self._server.server_port}"

    def _handler(self) -> type[BaseHTTPRequestHandler]:
        server = self

        class Handler(BaseHTTPRequestHandler):
            def do_HEAD(self) -> None:  # noqa: N802
                path = unquote(self.path)
                self.send_response(200 if path in server.files else 404)
                self.send_header("Content-Length", str(len(server.files.get(path, b""))))
                self.end_headers()

            def do_GET(self) -> None:  # noqa: N802
                path = unquote(self.path)
                server.downloads.append(path)
                self.do_HEAD()
                self.wfile.write(server.files.get(path, b""))

            def log_message(self, *_: object) -> None:
                """Keep the output of the caller clean."""

        return Handler

    def start(self) -> ImageServer:
        threading.Thread(target=self._server.serve_forever, args=(0.1,), daemon=True, name="images").start()
        return self

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def __enter__(self) -> ImageServer:
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.close()
