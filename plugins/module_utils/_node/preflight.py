# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. What of a machine and its network breaks clusters (Python >= 3.8, standard library only)."""

from __future__ import annotations

import errno
import ipaddress
import os
import re
import select
import socket
import struct
import tempfile
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable

from . import host

# etcd appends records of this size to its log, and waits for the disk after each.
RECORD = 2300
WRITES = 200
DISK_SECONDS = 1.0
# Looked for when packets as large as the card allows don't arrive: jumbo frames, Ethernet, VXLAN, the least of IPv6.
USUAL_MTUS = (9000, 1500, 1450, 1400, 1280)
# So often a port is asked. A machine that has just taken the place of another one has a new MAC address, and its
# neighbours send to the old one for up to nine seconds more.
TRIES = 6
# Python's socket module lacks these names of Linux. PROBE: don't cut a packet up, whatever was learnt before.
PMTUDISC_PROBE = 3
IPV4_MTU_DISCOVER, IPV4_MTU = (socket.IPPROTO_IP, 10), (socket.IPPROTO_IP, 14)
IPV6_MTU_DISCOVER, IPV6_MTU = (socket.IPPROTO_IPV6, 23), (socket.IPPROTO_IPV6, 24)


def usable_name_servers(text: str) -> bool:
    """Whether RKE2 gives this resolv.conf to pods: it takes none in which a server is local to the machine."""
    servers = re.findall(r"^nameserver\s+(\S+)", text, re.MULTILINE)
    return bool(servers) and all(_reaches_pods(server) for server in servers)


def _reaches_pods(server: str) -> bool:
    try:
        address = ipaddress.ip_address(server)
    except ValueError:  # also an address with an interface (fe80::1%eth0)
        return False
    return not (address.is_loopback or address.is_link_local or address.is_unspecified or address.is_multicast)


def write_latency(folder: str) -> float:
    """Milliseconds within which 99 of 100 small writes are on the disk that holds a folder, or will."""
    taken: list[float] = []
    with tempfile.TemporaryFile(dir=host.existing_folder(folder)) as file:
        begun = time.monotonic()
        while len(taken) < WRITES and time.monotonic() - begun < DISK_SECONDS:
            before = time.monotonic()
            file.write(os.urandom(RECORD))
            file.flush()
            os.fdatasync(file.fileno())
            taken.append(time.monotonic() - before)
    return round(sorted(taken)[int(len(taken) * 0.99)] * 1000, 1)


def _socket(address: str, kind: int, protocol: int = 0) -> socket.socket:
    return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind, protocol)


def tcp_obstacle(address: str, port: int, timeout: float) -> str:
    """Why a port can't be reached, empty when it can: a refusal comes from the machine itself, so the way is free."""
    with _socket(address, socket.SOCK_STREAM) as connection:
        connection.settimeout(timeout)
        try:
            connection.connect((address, port))
        except ConnectionRefusedError:
            return ""
        except socket.timeout:
            return "no answer"
        except OSError as error:
            return (error.strerror or str(error)).lower()
    return ""


def udp_silent(address: str, port: int, timeout: float) -> bool:
    """Whether nothing comes back from a UDP port. A machine refuses a packet that nobody there waits for."""
    with _socket(address, socket.SOCK_DGRAM) as connection:
        connection.settimeout(timeout)
        try:
            connection.connect((address, port))
            connection.send(b"")
            connection.recv(1)
        except socket.timeout:
            return True
        except OSError as error:
            return error.errno != errno.ECONNREFUSED
    return False


def last_answer(ask: Callable[..., Any], address: str, port: int, timeout: float) -> Any:
    """What `ask` says of a port once it can be reached, or at last."""
    for _try in range(TRIES):
        obstacle = ask(address, port, timeout)
        if not obstacle:
            break
    return obstacle


def checksum(data: bytes) -> int:
    """The Internet checksum (RFC 1071)."""
    total = sum(struct.unpack(f"!{(len(data) + 1) // 2}H", data + b"\0" * (len(data) % 2)))
    total = (total >> 16) + (total & 0xFFFF)
    return ~(total + (total >> 16)) & 0xFFFF


def echo(address: str, mtu: int, timeout: float) -> bool:
    """Whether a ping that fills a packet of this size, and may not be cut up, is answered."""
    six = ":" in address
    header, kind, reply = (40, 128, 129) if six else (20, 8, 0)
    mark = os.urandom(4)
    data = mark + bytes(mtu - header - 8)
    # For IPv6 the kernel fills it in.
    summed = 0 if six else checksum(bytes([kind, 0, 0, 0]) + data)
    with _socket(address, socket.SOCK_RAW, socket.IPPROTO_ICMPV6 if six else socket.IPPROTO_ICMP) as raw:
        raw.setsockopt(*(IPV6_MTU_DISCOVER if six else IPV4_MTU_DISCOVER), PMTUDISC_PROBE)
        try:
            raw.connect((address, 0))
            raw.send(struct.pack("!BBH", kind, 0, summed) + data)
            deadline = time.monotonic() + timeout
            while select.select([raw], [], [], max(0.0, deadline - time.monotonic()))[0]:
                answer = raw.recv(65535)[0 if six else header :]
                if answer[:1] == bytes([reply]) and answer[4:8] == mark:
                    return True
        except OSError:  # larger than the card allows, or no way at all
            return False
    return False


def card_mtu(address: str) -> int:
    """The MTU of the card by which an address is reached; 0 without a way there."""
    with _socket(address, socket.SOCK_DGRAM) as way:
        try:
            way.connect((address, 9))
            return int(way.getsockopt(*(IPV6_MTU if ":" in address else IPV4_MTU)))
        except OSError:
            return 0


def passing_mtu(address: str, mtu: int, timeout: float) -> int:
    """The largest packet up to the card's MTU that arrives; 0 where pings are not answered at all."""
    if not mtu or any(echo(address, mtu, timeout) for dummy_try in range(3)):
        return mtu
    smaller = [size for size in USUAL_MTUS if size < mtu]
    if not smaller or not echo(address, smaller[-1], timeout):
        return 0
    return next(size for size in smaller if size == smaller[-1] or echo(address, size, timeout))


def ways(peers: Sequence[Mapping[str, Any]], timeout: float = 2.0) -> list[dict[str, Any]]:
    """How each peer (name, address, its tcp and udp ports) is reached; all at once."""
    with ThreadPoolExecutor(max_workers=64) as pool:
        asked = []
        for peer in peers:
            address = peer["address"]
            mtu = card_mtu(address)
            tcp = {port: pool.submit(last_answer, tcp_obstacle, address, port, timeout) for port in peer["tcp"]}
            udp = {port: pool.submit(last_answer, udp_silent, address, port, timeout) for port in peer["udp"]}
            asked.append((peer["name"], mtu, pool.submit(passing_mtu, address, mtu, timeout), tcp, udp))
        return [
            {
                "name": name,
                "mtu": mtu,
                "passes": passes.result(),
                "blocked": [{"port": port, "why": why.result()} for port, why in tcp.items() if why.result()],
                "silent": [port for port, silent in udp.items() if silent.result()],
            }
            for name, mtu, passes, tcp, udp in asked
        ]


def udp_ports(root: Path = Path("/")) -> list[int]:
    """Ports that something has here. The kernel, which has that of the pods' network, never answers there."""
    lines = [line for name in ("udp", "udp6") for line in host.read(root / "proc/net" / name).splitlines()[1:]]
    return sorted({int(line.split()[1].rpartition(":")[2], 16) for line in lines})


def has_memory_cgroup(root: Path) -> bool:
    """The kernel of a Raspberry Pi has it only when it is asked for."""
    groups = root / "sys/fs/cgroup"
    return "memory" in host.read(groups / "cgroup.controllers").split() or (groups / "memory").is_dir()


def describe(
    run: host.RunCommand, disk: str, peers: Sequence[Mapping[str, Any]], root: Path = Path("/"), policy: str = "rke2"
) -> dict[str, Any]:
    """What host_preflight_info returns, but for the clock; policy is the distribution's module for SELinux."""
    name_servers = (host.read(root / "etc/resolv.conf"), host.read(root / "run/systemd/resolve/resolv.conf"))
    enforcing = host.read(root / "sys/fs/selinux/enforce").strip()
    return {
        "hostname": socket.gethostname().partition(".")[0],
        "machine_id": host.read(root / "etc/machine-id").strip(),
        "container": host.in_container(run),
        "name_servers": any(map(usable_name_servers, name_servers)),
        "cgroup": host.cgroup_version(root),
        "memory_cgroup": has_memory_cgroup(root),
        "machine": os.uname().machine,
        "memory": int(re.findall(r"MemTotal:\s*(\d+)|$", host.read(root / "proc/meminfo"))[0] or 0) // 1024,
        "firewalld": host.show_units(run, ["firewalld"]).get("firewalld", {}).get("running", False),
        "selinux": {"1": "enforcing", "0": "permissive"}.get(enforcing, "disabled"),
        # Loaded, not only installed: RKE2's uninstaller unloads it and leaves the package.
        "selinux_policy": any(
            found for top in ("var/lib", "etc") for found in root.glob(f"{top}/selinux/*/active/modules/*/{policy}")
        ),
        "udp_ports": udp_ports(root),
        "write_ms": write_latency(disk) if disk else None,
        "ways": ways(peers),
    }
