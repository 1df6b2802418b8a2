# SPDX-License-Identifier: GPL-3.0-or-later
"""Magic packets, received by what they are meant for."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import threading
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._power import wol

MAC = "02:00:00:00:00:51"
COLLECTIONS = Path(__file__).resolve().parents[3] / "collections"


class Sleeper:
    """A machine that wakes up at the n-th packet for its own card, and then takes connections."""

    def __init__(self, wakes_at: int) -> None:
        self.packets: list[bytes] = []
        self.wakes_at = wakes_at
        self.card = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.card.bind(("127.0.0.1", 0))
        self.ssh = socket.socket()
        self.ssh.bind(("127.0.0.1", 0))  # refuses until it listens
        threading.Thread(target=self._sleep, daemon=True).start()

    def _sleep(self) -> None:
        while (packet := self.card.recv(2048)) != b"morning":
            self.packets.append(packet)
            if self.packets.count(b"\xff" * 6 + b"\x02\0\0\0\0\x51" * 16) == self.wakes_at:
                self.ssh.listen()

    def close(self) -> None:
        self.card.sendto(b"morning", self.card.getsockname())
        self.ssh.close()

    def options(self, mac: str = MAC) -> dict:
        return {
            "name": "metal1",
            "mac": mac,
            "address": "127.0.0.1",
            "port": self.ssh.getsockname()[1],
            "power": {"driver": "wol", "address": "127.0.0.1", "port": self.card.getsockname()[1]},
            "wait_timeout": 5,
        }


@pytest.fixture
def sleeper(monkeypatch):
    monkeypatch.setattr(wol.WakeOnLan, "repeat", 0.2)
    sleeper = Sleeper(wakes_at=wol.AT_ONCE + 1)
    yield sleeper
    sleeper.close()


def test_it_is_called_until_it_answers(hand, sleeper):
    assert hand(check=True, **sleeper.options())["changed"] and sleeper.packets == []
    assert hand(**sleeper.options("0200.0000.0051"))["action"] == "started"
    heard = len(sleeper.packets)
    assert heard > wol.AT_ONCE and {len(packet) for packet in sleeper.packets} == {102}
    assert not hand(boot="prefer_network", **sleeper.options())["changed"] and len(sleeper.packets) == heard


def test_another_machine_sleeps_on(hand, sleeper):
    options = {**sleeper.options("02:00:00:00:00:52"), "wait_timeout": 1}
    hand.refused("Unable to switch on metal1: it is not on after 1 s", **options)
    assert sleeper.packets


def test_nobody_waits(hand, sleeper):
    result = hand(wait=False, **{**sleeper.options(), "address": None})
    assert result["changed"] and result["machine"]["power"] is None


def test_what_a_magic_packet_can_not_do(hand, sleeper):
    options = sleeper.options()
    hand.refused("can only wake", state="off", **options)
    hand.refused("can't choose what the machine boots from", "prefer_network", boot="network", **options)
    hand.refused("needs the machine's MAC address", **{**options, "mac": None})
    hand.refused("address: needed to see", **{**options, "address": None})
    hand.refused("power.user: the driver wol does not know it", **{**options, "power": {"driver": "wol", "user": "me"}})
    assert sleeper.packets == []


def test_a_relay_needs_nothing_but_python(sleeper, tmp_path):
    """As Ansible runs it there: packed, by a Python that sees no installed library."""
    sleeper.wakes_at = 1
    relay = tmp_path / "python"
    relay.write_text(f'#!/bin/sh\nexec {sys.executable} -I -S "$@"\n')
    relay.chmod(0o755)
    command = [Path(sys.executable).with_name("ansible"), "localhost", "-e", f"ansible_python_interpreter={relay}"]
    done = subprocess.run(
        [*command, "-m", "slipway.cluster.machine_power", "-a", json.dumps(sleeper.options())],
        env=os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "ANSIBLE_CALLBACK_RESULT_FORMAT": "yaml"},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0 and "action: started" in done.stdout, done.stdout + done.stderr


# The relay's default route leads to the other network.
SCRIPT = r"""
set -e
mount -t tmpfs tmpfs /run
mkdir -p /run/netns
# However this ends, the listeners end as well.
trap 'touch /run/sent; wait' EXIT
for name in metal other; do
    ip netns add $name
    ip link add v-$name type veth peer name eth0 netns $name
    ip link set v-$name up
    ip -n $name link set eth0 up
done
ip address add 192.0.2.1/24 dev v-metal
ip address add 198.51.100.1/24 dev v-other
ip route add default via 198.51.100.51
ip -n metal address add 192.0.2.51/24 dev eth0
ip -n other address add 198.51.100.51/24 dev eth0
listen='
import os, socket, sys
card = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
card.bind(("", 9))
card.settimeout(0.3)
print("ready", file=sys.stderr, flush=True)
while True:
    all_sent = os.path.exists("/run/sent")
    try:
        packet = card.recv(2048)
    except TimeoutError:
        if all_sent:
            break
        continue
    sys.stdout.write(f"{sys.argv[1]} {packet[6:12].hex()}\n")
    sys.stdout.flush()
'
mkfifo /run/ready
for name in metal other; do
    ip netns exec $name "$1" -c "$listen" $name 2> /run/ready &
    head -1 /run/ready > /dev/null
done
"$1" -c '
from ansible_collections.slipway.cluster.plugins.module_utils._power.wol import WakeOnLan
for last, settings in enumerate(({"address": "192.0.2.255"}, {"interface": "v-other"}, {"interface": "v-metal"}), 1):
    WakeOnLan(settings, f"02:00:00:00:00:0{last}", None, 22).start()
WakeOnLan({}, "02:00:00:00:00:04", "192.0.2.51", 22).start()
WakeOnLan({}, "02:00:00:00:00:05", None, 22).start()
'
"""


@pytest.mark.host
def test_broadcasts_reach_the_network_that_was_named():
    done = subprocess.run(
        ["unshare", "--net", "--mount", "sh", "-c", SCRIPT, "sh", sys.executable],
        env=os.environ | {"PYTHONPATH": str(COLLECTIONS)},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    heard = sorted(set(done.stdout.splitlines()))
    assert heard == [
        "metal 020000000001", "metal 020000000003", "metal 020000000004", "other 020000000002", "other 020000000005",
    ]  # fmt: skip
