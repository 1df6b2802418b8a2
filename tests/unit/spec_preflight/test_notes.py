# SPDX-License-Identifier: GPL-3.0-or-later
"""What is worth knowing of a specification; and name servers that know every name."""

from __future__ import annotations

import os
import socket
import struct
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.advice import spec_notes
from ansible_collections.slipway.cluster.plugins.plugin_utils.dns import wildcard_address

from tests.play import run_play
from tests.unit.spec_check.example import SPEC, changed

TOP = Path(__file__).resolve().parents[3]


class NameServer:
    """Knows *.DOMAIN by way of another name, and nothing else."""

    def __init__(self, domain: str, address: str = "127.0.0.1", port: int = 0):
        self.domain = b"".join(bytes([len(each)]) + each for each in domain.encode().split(b".")) + b"\0"
        self.line = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.line.bind((address, port))
        self.port = self.line.getsockname()[1]
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while True:
            try:
                asked, client = self.line.recvfrom(512)
            except OSError:
                return
            known = self.domain in asked
            alias = b"\xc0\x0c" + struct.pack(">2HIH", 5, 1, 60, 2) + b"\xc0\x0c"
            address = b"\xc0\x0c" + struct.pack(">2HIH", 1, 1, 60, 4) + socket.inet_aton("192.0.2.50")
            header = asked[:2] + struct.pack(">5H", 0x8180 if known else 0x8183, 1, 2 if known else 0, 0, 0)
            self.line.sendto(header + asked[12:] + (alias + address if known else b""), client)


@pytest.fixture
def server():
    found = NameServer("wild.example.com")
    yield found
    found.line.close()


def test_a_domain_in_which_every_name_has_an_address(server):
    # Nothing listens on the first.
    servers = ["127.0.0.9", "127.0.0.1"]
    assert wildcard_address("wild.example.com", servers, server.port, 2) == "192.0.2.50"
    assert wildcard_address("k8s.example.com", servers, server.port, 2) == ""
    assert wildcard_address("wild.example.com", servers[:1], server.port, 2) == ""


def test_pods_would_find_every_outside_name_there():
    (note,) = spec_notes(SPEC, wildcard="192.0.2.50")
    assert "k8s.example.com, leads to 192.0.2.50" in note and "resolv-conf" in note
    assert spec_notes(changed(rke2__config={"resolv-conf": "/srv/resolv.conf"}), wildcard="192.0.2.50") == []


@pytest.mark.parametrize(("version", "told"), [("v1.37.0+rke2r1", False), ("v1.99.0+rke2r1", True), ("", False)])
def test_a_release_that_the_table_does_not_know(version, told):
    notes = spec_notes(SPEC, version)
    assert [f"RKE2 {version} is newer" in note for note in notes] == ([True] if told else [])


def test_little_room_for_more_nodes():
    (note,) = spec_notes(changed(rke2__config={"cluster-cidr": "10.42.0.0/21"}))
    assert "room for 8 nodes, and 5 are declared" in note


@pytest.mark.host
def test_preflight_tells(tmp_path):
    def play_in_a_network_namespace():
        """The DNS server needs port 53. Only this thread and its children enter the namespace."""
        os.unshare(os.CLONE_NEWNET)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        wild = NameServer("k8s.example.com", "127.0.0.77", 53)
        try:
            spec = changed(network__dns=["127.0.0.77"], rke2={"version": "v1.99.0+rke2r1"})
            return run_play(tmp_path, TOP / "playbooks/mirror.yml", "--check", **spec, slipway_release_check=False)
        finally:
            wild.line.close()

    with ThreadPoolExecutor(1) as pool:
        done = pool.submit(play_in_a_network_namespace).result()
    assert "leads to 192.0.2.50" in done.stdout and "v1.99.0+rke2r1 is newer" in done.stdout
