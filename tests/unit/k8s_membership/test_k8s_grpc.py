# SPDX-License-Identifier: GPL-3.0-or-later
"""The gRPC client for etcd, against scripted HTTP/2 responses. The lab runs it against a real etcd."""

from __future__ import annotations

import contextlib
import io
import socket
import struct
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import grpc


def frame(kind: int, flags: int, payload: bytes = b"") -> bytes:
    return struct.pack("!I", len(payload))[1:] + struct.pack("!BBI", kind, flags, 0 if kind in (4, 7) else 1) + payload


def trailers(**fields: str) -> bytes:
    block = "".join(f"\0{chr(len(name) + 5)}grpc-{name}{chr(len(value))}{value}" for name, value in fields.items())
    return frame(1, 5, block.encode())


SETTINGS, SETTINGS_ACK, STATUS_200 = frame(4, 0), frame(4, 1), frame(1, 4, b"\x88")
# The examples of https://protobuf.dev/programming-guides/encoding/: 1: 150, 2: "testing".
MESSAGE = b"\x08\x96\x01\x12\x07testing"
BODY = struct.pack("!BI", 0, len(MESSAGE)) + MESSAGE
RESPONSE = SETTINGS + SETTINGS_ACK + STATUS_200 + frame(0, 0, BODY[:8]) + frame(0, 0, BODY[8:]) + trailers(status="0")


@pytest.fixture
def call(monkeypatch):
    """Return a function that makes a call and gets the given bytes back. Its attribute `sent` has the client's."""
    monkeypatch.setattr(socket, "create_connection", lambda address, timeout: contextlib.nullcontext())

    def run(response: bytes) -> dict:
        run.sent = []
        connection = SimpleNamespace(sendall=run.sent.append, makefile=lambda mode: io.BytesIO(response))
        tls = SimpleNamespace(
            set_alpn_protocols=lambda protocols: None,
            wrap_socket=lambda plain, server_hostname: contextlib.nullcontext(connection),
        )
        return grpc.call("https://192.0.2.21:2379", "/etcdserverpb.Cluster/MemberList", b"", tls)

    return run


def test_a_message_is_assembled_from_several_frames(call):
    assert call(RESPONSE) == {1: [150], 2: [b"testing"]}
    assert call.sent.count(SETTINGS_ACK) == 1


@pytest.mark.parametrize(
    ("response", "reason"),
    [
        (trailers(status="14", message="etcdserver:%20no leader"), "etcdserver: no leader"),
        (trailers(status="7"), "status 7"),
        (frame(3, 0, b"\0\0\0\2"), "192.0.2.21:2379"),
        (frame(7, 0, bytes(8)), "192.0.2.21:2379"),
    ],
    ids=["message", "status", "RST_STREAM", "GOAWAY"],
)
def test_a_refusal_is_an_os_error(call, response, reason):
    with pytest.raises(OSError, match=reason):
        call(SETTINGS + response)


def test_a_connection_that_breaks_at_any_byte_is_an_os_error(call):
    for length in range(len(RESPONSE)):
        with pytest.raises(OSError, match=r"192\.0\.2\.21:2379"):
            call(RESPONSE[:length])


def test_huffman_coded_headers_of_rfc_7541_c_4_3():
    block = bytes.fromhex("828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf")
    assert grpc.parse_headers(block) == {"custom-key": "custom-value"}


def test_numbers_of_several_bytes():
    assert grpc.encode_number(150) == b"\x96\x01"
    assert grpc.parse_message(b"\x80\x01" + grpc.encode_number(2**64 - 1)) == {16: [2**64 - 1]}
