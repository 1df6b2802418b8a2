# SPDX-License-Identifier: GPL-3.0-or-later
"""Whose sockets are in the boot server's way, in a network namespace with a dnsmasq that somebody else runs."""

from __future__ import annotations

import subprocess

import pytest

from tests.lab.machines.instance import TOP

pytestmark = pytest.mark.lab
SCRIPT = """
for link in boot0:192.0.2.5 virbr0:192.168.122.1; do
    ip link add "${link%:*}" type veth peer name "p${link%:*}"
    ip address add "${link#*:}/24" dev "${link%:*}"
    ip link set "${link%:*}" up
done
dnsmasq -k --conf-file=/dev/null --pid-file= --user=root --port=0 --enable-tftp --tftp-root=/var/empty --tftp-no-fail \
    --dhcp-leasefile=/dev/null --dhcp-range=192.0.2.9,192.0.2.9 --dhcp-range=192.168.122.9,192.168.122.9 $1 &
for _try in $(seq 100); do ss -H -l -n -u 'sport = :69' | grep -q . && break; sleep 0.05; done
sh "$2" "" "udp:67 udp:69" boot0 192.0.2.5
kill $!
"""
TAKEN = ["udp port 67: dnsmasq", "udp port 69: dnsmasq"]


@pytest.mark.parametrize(
    ("options", "taken"),
    [
        ("--interface=virbr0 --except-interface=lo --bind-interfaces", []),  # libvirt's
        ("--interface=boot0 --except-interface=lo --bind-interfaces", TAKEN),
        ("", TAKEN),
    ],
)
def test_whose_ports_are_in_the_way(options: str, taken: list[str]) -> None:
    ports = TOP / "roles/pxe_server/files/ports.sh"
    done = subprocess.run(
        ["unshare", "--net", "sh", "-c", SCRIPT, "sh", options, ports], capture_output=True, text=True, timeout=30
    )
    assert done.stdout.splitlines() == taken, done.stderr
