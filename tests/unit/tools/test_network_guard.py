# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests and the programs that they start reach loopback and nothing else."""

from __future__ import annotations

import errno
import os
import socket
import struct
import subprocess
import sys

import pytest

from tests.tools import conda, network_guard

# The kernel never fails these calls with ENETUNREACH, even on a machine without a network, so only the guard can.
# It ignores the destination on a connected TCP socket, and refuses an IP address on a Unix socket with EINVAL.
CONNECT_UNIX_SOCKET_TO_IP_ADDRESS = """
import ctypes, socket, struct
libc = ctypes.CDLL(None, use_errno=True)
address = struct.pack("H2s4s8x", socket.AF_INET, b"\\0\\x16", socket.inet_aton("192.0.2.1"))
with socket.socket(socket.AF_UNIX) as client:
    libc.connect(client.fileno(), address, len(address))
print(ctypes.get_errno())
"""


@pytest.fixture
def connection():
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()) as client:
        yield client


def test_loopback_is_reachable(connection):
    assert connection.sendto(b"hello", ("127.0.0.2", 9)) == 5
    assert connection.sendmsg([b"hello"]) == 5


@pytest.mark.parametrize("address", [("192.0.2.1", 9), ("255.255.255.255", 9), ("127.0.0.53", 53)])
def test_sending_to_another_host_or_to_a_local_resolver_fails(connection, address):
    with pytest.raises(OSError, match="Network is unreachable"):
        connection.sendto(b"hello", address)
    with pytest.raises(OSError, match="Network is unreachable"):
        connection.sendmsg([b"hello"], [], 0, address)


@pytest.mark.parametrize("path", ["/run/systemd/resolve/io.systemd.Resolve", "/var/run/nscd/socket"])
def test_resolver_services_are_unreachable(path):
    with socket.socket(socket.AF_UNIX) as client:
        assert client.connect_ex(path) == errno.ENETUNREACH


@pytest.mark.parametrize("host, local", [("::1", True), ("2001:db8::1", False), ("::ffff:192.0.2.1", False)])
def test_ipv6_addresses(host, local):
    address = struct.pack("H2s4x16s4x", socket.AF_INET6, b"\0\x16", socket.inet_pton(socket.AF_INET6, host))
    assert network_guard.is_local(address) == local


def error_of_subprocess(environment: dict[str, str]) -> int:
    command = [sys.executable, "-I", "-S", "-c", CONNECT_UNIX_SOCKET_TO_IP_ADDRESS]
    return int(subprocess.run(command, env=environment, capture_output=True, check=True).stdout)


def test_a_subprocess_with_an_empty_environment_is_guarded():
    assert error_of_subprocess({}) == errno.ENETUNREACH


def test_a_package_installer_is_let_through():
    assert error_of_subprocess(conda.download_environment()) == errno.EINVAL


def test_a_daemon_remains_a_descendant_of_the_supervisor():
    script = "import os, time\nparent = os.getpid()\nif not os.fork():\n"
    script += "    while os.getppid() == parent: time.sleep(0.01)\n    print(os.getppid())"
    output = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True).stdout
    assert output.strip() == os.environ[network_guard.ACTIVE_VARIABLE]


def test_ssh_is_guarded():
    command = ["ssh", "-F", "/dev/null", "-o", "ConnectTimeout=2", "-o", "BatchMode=yes", "192.0.2.1"]
    assert "Network is unreachable" in subprocess.run(command, capture_output=True, text=True, check=False).stderr


def test_names_are_not_resolved():
    with pytest.raises(socket.gaierror):
        socket.getaddrinfo("example.com", 443)
