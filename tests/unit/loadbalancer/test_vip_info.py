# SPDX-License-Identifier: GPL-3.0-or-later
"""Module vip_info: frames, and real answers between network namespaces where the test may make them."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import vip

OWN = bytes.fromhex("02000000000a")
COLLECTIONS = Path(__file__).resolve().parents[3] / "collections"


def reply(address: bytes, hardware: bytes, operation: int = 2) -> bytes:
    frame = bytearray(vip.request(hardware, address, b"\xc0\x00\x02\x01"))
    frame[20:22] = operation.to_bytes(2, "big")
    return bytes(frame)


def test_a_probe_has_no_sender_address():
    frame = vip.request(OWN, b"\0" * 4, b"\xc0\x00\x02\x0a")
    assert len(frame) == 42
    assert frame[:6] == b"\xff" * 6 and frame[6:12] == OWN and frame[12:14] == b"\x08\x06"
    assert frame[28:32] == b"\0" * 4 and frame[38:42] == b"\xc0\x00\x02\x0a"


def test_only_replies_count():
    assert vip.sender(reply(b"\xc0\x00\x02\x0a", OWN)) == ("192.0.2.10", "02:00:00:00:00:0a")
    assert vip.sender(reply(b"\xc0\x00\x02\x0a", OWN, operation=1)) is None
    assert vip.sender(b"\0" * 60) is None
    assert vip.sender(b"short") is None


def test_interface_is_the_one_with_the_address():
    links = [
        {"ifname": "lo", "addr_info": [{"local": "127.0.0.1"}]},
        {"ifname": "eth1", "addr_info": [{"local": "192.0.2.110"}, {"local": "192.0.2.11"}]},
    ]
    assert vip.interface_of(links, "192.0.2.11") == "eth1"
    assert vip.interface_of(links, "192.0.2.1") == ""


def test_the_first_address_of_its_family():
    own = [{"local": each} for each in ("192.0.2.10", "192.0.2.11", "2001:db8::11", "192.0.2.12")]
    links = [{"ifname": "lo", "addr_info": [{"local": "127.0.0.1"}]}, {"ifname": "eth0", "addr_info": own}]
    assert vip.is_first(links, "192.0.2.11", "192.0.2.10") and not vip.is_first(links, "192.0.2.11", "192.0.2.9")
    assert vip.is_first(links, "2001:db8::11", "192.0.2.10") and not vip.is_first(links, "192.0.2.1", "")


def test_adverts():
    assert vip.advertised(bytes([0x31, 10, 100])) == 10
    assert vip.advertised(bytes([0x32, 10, 100])) is None
    assert vip.advertised(b"") is None


def test_only_advertisements_of_neighbours_count():
    answer = bytes([136, 0, 0, 0, 0x60, 0, 0, 0]) + bytes.fromhex("20010db8" + "00" * 11 + "10") + b"\2\1" + OWN
    assert vip.neighbour(answer) == ("2001:db8::10", "02:00:00:00:00:0a")
    assert vip.neighbour(bytes([135]) + answer[1:]) is None
    assert vip.neighbour(answer[:24]) is None


# Two other machines: peer holds 192.0.2.10 and 2001:db8::10, and other 192.0.2.99 and 2001:db8::99.
NETWORK = r"""
set -e
mount -t tmpfs tmpfs /run
mkdir -p /run/netns
for name in peer other; do ip netns add $name; done
ip link add br0 type bridge; ip link set br0 up; ip address add 192.0.2.11/24 dev br0
for name in peer other; do
    ip link add v-$name type veth peer name eth0 netns $name
    ip link set v-$name master br0 up
    ip -n $name link set eth0 up
done
ip -n peer link set eth0 address 02:00:00:00:00:0c
ip -n other link set eth0 address 02:00:00:00:00:0d
ip -n peer address add 192.0.2.12/24 dev eth0
ip -n peer address add 192.0.2.10/24 dev eth0
ip -n other address add 192.0.2.13/24 dev eth0
ip -n other address add 192.0.2.99/24 dev eth0
ip address add 2001:db8::11/64 dev br0 nodad
for last in 12 10; do ip -n peer address add 2001:db8::$last/64 dev eth0 nodad; done
for last in 13 99; do ip -n other address add 2001:db8::$last/64 dev eth0 nodad; done
"""
SCRIPT = r"""
"$1" -c '
import sys
from ansible_collections.slipway.cluster.plugins.module_utils._node import vip
for address in ("192.0.2.10", "192.0.2.99", "192.0.2.77"):
    found = vip.ask("br0", [address, "192.0.2.12"], 2, 0.3)
    print(address, sorted(found[address]), sorted(found[address] - found["192.0.2.12"]))
'
ip netns exec other "$1" -c '
import socket, time
wire = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
wire.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton("192.0.2.13"))
while True:
    wire.sendto(bytes([0x31, 10, 100, 1, 0, 100, 0, 0]), ("224.0.0.18", 0))
    time.sleep(0.05)
' &
trap "kill $!" EXIT
"$1" -c '
from ansible_collections.slipway.cluster.plugins.module_utils._node import vip
for router_id in (10, 11):
    print(router_id, vip.hear("br0", "192.0.2.11", router_id, 1.0))
'
"""


def in_network(script: str, *words: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["unshare", "--net", "--mount", "sh", "-c", NETWORK + script, "sh", sys.executable, *words],
        env=os.environ | environment, capture_output=True, text=True, timeout=60, check=False,
    )  # fmt: skip


# Both send adverts of router 10 from addresses of their own, and are asked for as the module does it.
SCRIPT6 = r"""
for name in peer other; do
    ip netns exec $name "$1" -c '
import socket, time
wire = socket.socket(socket.AF_INET6, socket.SOCK_RAW, 112)
while True:
    try:
        wire.sendto(bytes([0x31, 10, 100, 1, 0, 100, 0, 0]), ("ff02::12", 0, 0, socket.if_nametoindex("eth0")))
    except OSError:
        pass  # its address is being looked for still
    time.sleep(0.05)
' & senders="$senders $!"
done
trap "kill $senders" EXIT
until ip -n other -6 -o address show scope link -tentative | grep fe80; do sleep 0.05; done
for vip in 10 99 77; do
    echo "{\"ANSIBLE_MODULE_ARGS\": {\"address\": \"2001:DB8:0::$vip\", \"local_address\": \"2001:db8::11\",
        \"peers\": [\"2001:db8::12\"], \"router_id\": 10, \"listen\": 0.5}}" |
    "$1" -m ansible_collections.slipway.cluster.plugins.modules.vip_info
    echo
done
"""


@pytest.mark.host
def test_real_answers_are_told_apart():
    done = in_network(SCRIPT, PYTHONPATH=str(COLLECTIONS))
    assert done.returncode == 0, done.stderr
    assert done.stdout.splitlines() == [
        "192.0.2.10 ['02:00:00:00:00:0c'] []",
        "192.0.2.99 ['02:00:00:00:00:0d'] ['02:00:00:00:00:0d']",
        "192.0.2.77 [] []",
        "10 {'192.0.2.13'}",
        "11 set()",
    ]


@pytest.mark.host
def test_ipv6_is_asked_too():
    done = in_network(SCRIPT6, PYTHONPATH=str(COLLECTIONS))
    assert done.returncode == 0, done.stdout + done.stderr
    other, *lines = filter(None, done.stdout.splitlines())
    found = [json.loads(line) for line in lines]
    assert [(bool(each["interface"]), each["answers"], each["foreign"]) for each in found] == [
        (True, ["02:00:00:00:00:0c"], []), (True, ["02:00:00:00:00:0d"], ["02:00:00:00:00:0d"]), (True, [], []),
    ]  # fmt: skip
    address = other.split()[3].partition("/")[0]
    assert [each["routers"] for each in found] == [[address]] * 3, "the peer is no stranger"


@pytest.mark.host
@pytest.mark.parametrize("leaving", [[], ["192.0.2.12"]])
def test_one_that_leaves_may_still_hold_the_address(tmp_path, leaving):
    """A machine that is silent over SSH could never be deleted, as the other load balancer took it for a stranger."""
    given = {
        "loadbalancer_vip": "192.0.2.10", "loadbalancer_peers": [{"name": "localhost", "address": "192.0.2.11"}],
        "loadbalancer_backends": [], "loadbalancer_leaving": leaving, "ansible_python_interpreter": sys.executable,
    }  # fmt: skip
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "vars": given}
    (tmp_path / "play.yml").write_text(json.dumps([{**play, "roles": ["slipway.cluster.loadbalancer"]}]))
    ansible = Path(sys.executable).with_name("ansible-playbook")
    done = in_network(
        '"$2" --check "$3"', str(ansible), str(tmp_path / "play.yml"), ANSIBLE_COLLECTIONS_PATH=str(COLLECTIONS)
    )
    refused = "is in use by a machine that is none of the peers" in done.stdout
    assert (refused, done.returncode != 0) == (not leaving, not leaving), done.stdout + done.stderr
