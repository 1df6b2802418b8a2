# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. One call of gRPC on a connection of its own (Python >= 3.8, standard library only).

etcd in RKE2 and k3s speaks nothing else, k3s brings no etcdctl, and a machine behind an air gap can fetch no client.
HTTP/2 is RFC 9113, its headers are RFC 7541, and messages are in the wire format of Protocol Buffers.
"""

from __future__ import annotations

import socket
import ssl
import struct
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote, urlsplit

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RESET, SETTINGS, GO_AWAY = 0, 1, 3, 4, 7
END_STREAM, ACKNOWLEDGED, END_HEADERS = 1, 1, 4
# Headers may not refer to earlier ones, so that no table of them has to be kept.
NO_TABLE = struct.pack("!HI", 1, 0)
# Characters of ASCII by the length of their Huffman codes, which are canonical: each is the one before it plus one.
HUFFMAN = {
    5: "012aceiost", 6: " %-./3456789=A_bdfghlmnpru", 7: ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz", 8: "&*,;XZ",
    10: '!"()?', 11: "'+|", 12: "#>", 13: "\0$@[]~", 14: "^}", 15: "<`{",
}  # fmt: skip


def encode_number(number: int) -> bytes:
    """Seven bits a byte, the lowest first."""
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + encode_number(number >> 7)


def _read_number(data: Iterator[int]) -> int:
    byte = next(data)
    return byte if byte < 128 else byte & 127 | _read_number(data) << 7


def _take(data: Iterator[int], count: int) -> bytes:
    return bytes(next(data) for _each in range(count))


def parse_message(message: bytes) -> dict[int, list[Any]]:
    """The values of each field by its number: numbers, and bytes for texts and inner messages."""
    found: dict[int, list[Any]] = {}
    data = iter(message)
    for first in data:
        key = first if first < 128 else first & 127 | _read_number(data) << 7
        size = {1: 8, 5: 4}.get(key & 7)
        value = _read_number(data) if key & 7 == 0 else _take(data, size or _read_number(data))
        found.setdefault(key >> 3, []).append(value)
    return found


def _expand(packed: bytes) -> str:
    codes, code, last = {}, 0, 0
    for length, characters in HUFFMAN.items():
        code, last = code << (length - last), length
        codes.update({f"{code + place:0{length}b}": each for place, each in enumerate(characters)})
        code += len(characters)
    text = bits = ""
    for bit in "".join(f"{byte:08b}" for byte in packed):
        bits += bit
        if bits in codes:
            text, bits = text + codes[bits], ""
    return text


def parse_headers(block: bytes) -> dict[str, str]:
    """Those whose names are spelt out, as gRPC's own are."""
    found, data = {}, iter(block)

    def number(first: int, bits: int) -> int:
        most = (1 << bits) - 1
        return first & most if first & most < most else most + _read_number(data)

    def text() -> str:
        first = next(data)
        raw = _take(data, number(first, 7))
        return _expand(raw) if first & 128 else raw.decode()

    for first in data:
        bits = 7 if first & 128 else 6 if first & 64 else 5 if first & 32 else 4
        known_name = number(first, bits)
        if bits in (6, 4):
            name = "" if known_name else text()
            found[name] = text()
    return found


def _frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack("!BBI", kind, flags, stream) + payload


def call(url: str, method: str, request: bytes, context: ssl.SSLContext, timeout: int = 10) -> dict[int, list[Any]]:
    """The answer of at most 64 KiB, see parse_message. Raises OSError, with the server's words where it refuses."""
    place = urlsplit(url)
    headers = {
        ":method": "POST", ":scheme": "https", ":path": method, ":authority": place.netloc,
        "content-type": "application/grpc", "te": "trailers", "grpc-timeout": f"{timeout}S",
    }  # fmt: skip
    block = "".join(f"\0{chr(len(name))}{name}{chr(len(value))}{value}" for name, value in headers.items()).encode()
    body = struct.pack("!BI", 0, len(request)) + request
    context.set_alpn_protocols(["h2"])
    plain = socket.create_connection((place.hostname, place.port), timeout=timeout + 2)
    with plain, context.wrap_socket(plain, server_hostname=place.hostname) as connection:
        connection.sendall(PREFACE + _frame(SETTINGS, 0, 0, NO_TABLE))
        connection.sendall(_frame(HEADERS, END_HEADERS, 1, block) + _frame(DATA, END_STREAM, 1, body))
        answer, stream = b"", connection.makefile("rb")
        with stream:
            while True:
                head = stream.read(9)
                length = int.from_bytes(head[:3], "big")
                payload = stream.read(length)
                if len(head) < 9 or len(payload) < length or head[3] in (RESET, GO_AWAY):
                    raise OSError(f"{place.netloc} has ended the connection without an answer")
                kind, flags = head[3], head[4]
                if kind == SETTINGS and not flags & ACKNOWLEDGED:
                    connection.sendall(_frame(SETTINGS, ACKNOWLEDGED, 0))
                elif kind == DATA:
                    answer += payload
                elif kind == HEADERS and flags & END_STREAM:
                    break
    trailers = parse_headers(payload)
    if trailers.get("grpc-status") != "0":
        raise OSError(unquote(trailers.get("grpc-message") or f"status {trailers.get('grpc-status')}"))
    return parse_message(answer[5:])
