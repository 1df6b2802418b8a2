# SPDX-License-Identifier: GPL-3.0-or-later
"""What a machine tells of itself and of the ways to others, with real sockets on this one."""

from __future__ import annotations

import socket
import struct
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import preflight


@pytest.mark.parametrize(
    ("text", "usable"),
    [
        ("nameserver 192.0.2.1\nnameserver 2001:db8::1\n", True),
        ("nameserver 127.0.0.53\n", False),
        ("nameserver 192.0.2.1\nnameserver ::1\n", False),
        ("nameserver fe80::1%eth0\n", False),
        ("search example.com\n", False),
    ],
)
def test_name_servers(text: str, usable: bool):
    assert preflight.usable_name_servers(text) is usable


def test_writes_are_timed_where_the_folder_will_be(tmp_path):
    assert preflight.write_latency(str(tmp_path / "not/yet/there")) > 0
    assert list(tmp_path.iterdir()) == []


def test_a_refusal_shows_that_the_way_is_free():
    with socket.socket() as taken, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as quiet:
        taken.bind(("127.0.0.1", 0))
        quiet.bind(("127.0.0.1", 0))
        assert preflight.tcp_obstacle("127.0.0.1", taken.getsockname()[1], 1) == ""
        taken.listen()
        assert preflight.tcp_obstacle("127.0.0.1", taken.getsockname()[1], 1) == ""
        assert preflight.udp_silent("127.0.0.1", quiet.getsockname()[1], 0.1)
        port = quiet.getsockname()[1]
        assert port in preflight.udp_ports()
    assert port not in preflight.udp_ports()
    assert not preflight.udp_silent("127.0.0.1", port, 1)


@pytest.mark.host
def test_one_lost_packet_is_no_firewall():
    """Neighbours go on for a while sending to a machine whose place another one has taken."""

    def lose_one():
        late.recv(1)
        _data, sender = late.recvfrom(1)
        late.sendto(b"!", sender)

    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as late, ThreadPoolExecutor() as pool:
        late.bind(("127.0.0.1", 0))
        late.settimeout(10)
        answered = pool.submit(lose_one)
        peer = {"name": "new", "address": "127.0.0.1", "tcp": [], "udp": [late.getsockname()[1]]}
        (way,) = preflight.ways([peer], 0.3)
        assert way["silent"] == []
        answered.result()


def test_a_full_queue_stays_silent_like_a_firewall():
    with socket.socket() as full, socket.socket() as first, socket.socket() as second:
        full.bind(("127.0.0.1", 0))
        full.listen(0)
        for client in (first, second):
            client.setblocking(False)
            client.connect_ex(full.getsockname())
        assert preflight.tcp_obstacle("127.0.0.1", full.getsockname()[1], 0.2) == "no answer"


def test_the_checksum_of_a_ping():
    request = struct.pack("!BBHHH", 8, 0, 0, 1, 1) + b"odd"
    whole = request[:2] + struct.pack("!H", preflight.checksum(request)) + request[4:]
    assert preflight.checksum(whole) == 0


@pytest.mark.parametrize(
    ("arriving", "found"), [(9000, 9000), (8999, 1500), (1499, 1450), (1280, 1280), (1279, 0), (0, 0)]
)
def test_the_largest_packet_that_arrives(monkeypatch, arriving: int, found: int):
    monkeypatch.setattr(preflight, "echo", lambda address, mtu, timeout: mtu <= arriving)
    assert preflight.passing_mtu("192.0.2.1", 9000, 1) == found
