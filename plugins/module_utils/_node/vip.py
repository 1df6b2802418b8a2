# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The holder of a virtual address, and users of its VRRP router id (Python >= 3.8, standard library only)."""

from __future__ import annotations

import ipaddress
import json
import re
import socket
import struct
import time
from http.client import HTTPConnection, HTTPException
from pathlib import Path

from . import host
from .settings import SettingsError

# Where the units of haproxy and keepalived note what they have loaded, and whether this machine may have the address.
RUN = "/run/slipway-vip"
# The unit that notes there whether a server's own API is ready.
WATCH = "slipway-watch-api"
# How many times the network is asked, and for how many seconds it is listened to then.
PACE = 3, 0.2
ARP = 0x0806
REQUEST = 1
REPLY = 2
VRRP = 112
VRRP_GROUP = "224.0.0.18"
VRRP_GROUP6 = "ff02::12"
ADVERT = 1
SOLICITATION = 135
ADVERTISEMENT = 136
# The group that whoever has an address listens to; the last three bytes are the address's own.
SOLICITED_NODE = bytes.fromhex("ff0200000000000000000001ff")


def links(run):
    code, out, _error = run(["ip", "-json", "address"])
    return json.loads(out) if code == 0 else []


def interface_of(links, address):
    """The name of the interface that carries an address, from `ip -json address`; empty when none does."""
    for link in links:
        if any(info.get("local") == address for info in link.get("addr_info", [])):
            return link["ifname"]
    return ""


def interface_near(links, address):
    """The name of the interface whose network has this address; empty when none has."""
    for link in links:
        for info in (each for each in link.get("addr_info", []) if "local" in each):
            if ipaddress.ip_address(address) in ipaddress.ip_network(f"{info['local']}/{info['prefixlen']}", False):
                return link["ifname"]
    return ""


def is_first(links, own, virtual):
    """Whether programs that ask the interface for its address get this one."""
    for link in links:
        found = [info["local"] for info in link.get("addr_info", []) if "local" in info]
        if own in found:
            return own == next(each for each in found if (":" in each) == (":" in own) and each != virtual)
    return False


def request(own, source, target):
    """An ARP request; a source of 0.0.0.0 is a probe, which changes nobody's table (RFC 5227)."""
    ethernet = struct.pack("!6s6sH", b"\xff" * 6, own, ARP)
    return ethernet + struct.pack("!HHBBH6s4s6s4s", 1, 0x0800, 6, 4, REQUEST, own, source, b"\0" * 6, target)


def sender(frame):
    """(address, hardware address) of whoever answers in this frame, or None."""
    if len(frame) < 42 or struct.unpack("!H", frame[12:14])[0] != ARP:
        return None
    operation, hardware, address = struct.unpack("!H6s4s", frame[20:32])
    if operation != REPLY:
        return None
    return socket.inet_ntoa(address), ":".join(f"{byte:02x}" for byte in hardware)


def solicitation(own, target):
    """A neighbour solicitation, IPv6's question for a hardware address; the kernel adds the checksum."""
    return struct.pack("!BBHI16sBB6s", SOLICITATION, 0, 0, 0, target, 1, 1, own)


def neighbour(message):
    """(address, hardware address) of whoever answers in this ICMPv6 message, or None."""
    if len(message) < 32 or message[0] != ADVERTISEMENT or message[24:26] != b"\2\1":
        return None
    return socket.inet_ntop(socket.AF_INET6, message[8:24]), ":".join(f"{byte:02x}" for byte in message[26:32])


def collect(wire, questions, read, probes, interval):
    """Sends all questions again and again: {(address, hardware address), ...}."""
    found = set()
    for _probe in range(probes):
        for question in questions:
            wire.sendto(*question)
        deadline = time.monotonic() + interval
        while True:
            left = deadline - time.monotonic()
            if left <= 0:
                break
            wire.settimeout(left)
            try:
                found.add(read(wire.recv(2048)))
            except socket.timeout:
                break
    return found - {None}


def ask4(interface, addresses, probes, interval):
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ARP)) as wire:
        wire.bind((interface, ARP))
        own = wire.getsockname()[4]
        questions = [(request(own, b"\0" * 4, socket.inet_aton(each)), (interface, ARP)) for each in addresses]
        return collect(wire, questions, sender, probes, interval)


def ask6(interface, addresses, probes, interval):
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as packets:
        packets.bind((interface, 0))
        own = packets.getsockname()[4]
    index = socket.if_nametoindex(interface)
    questions = []
    for address in addresses:
        target = socket.inet_pton(socket.AF_INET6, address)
        group = socket.inet_ntop(socket.AF_INET6, SOLICITED_NODE + target[-3:])
        questions.append((solicitation(own, target), (group, 0, 0, index)))
    with socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as wire:
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, interface.encode())
        # What could have come through a router is not answered.
        wire.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
        return collect(wire, questions, neighbour, probes, interval)


def ask(interface, addresses, probes, interval):
    """Asks for all the addresses at once: {address: {hardware address, ...}}."""
    found = {address: set() for address in addresses}
    for asking, colon in ((ask4, False), (ask6, True)):
        some = [address for address in addresses if (":" in address) is colon]
        for address, hardware in asking(interface, some, probes, interval) if some else ():
            if address in found:
                found[address].add(hardware)
    return found


def advertised(message):
    """The router id in a VRRP advert; None when it is something else."""
    return message[1] if len(message) > 1 and message[0] & 0x0F == ADVERT else None


def hear(interface, local, router_id, seconds):
    """Who sends VRRP adverts with this number: {address, ...}."""
    found = set()
    deadline = time.monotonic() + seconds
    six = ":" in local
    with socket.socket(socket.AF_INET6 if six else socket.AF_INET, socket.SOCK_RAW, VRRP) as wire:
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, interface.encode())
        if six:
            group = socket.inet_pton(socket.AF_INET6, VRRP_GROUP6) + struct.pack("@I", socket.if_nametoindex(interface))
            wire.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, group)
        else:
            group = socket.inet_aton(VRRP_GROUP) + socket.inet_aton(local)
            wire.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
        while time.monotonic() < deadline:
            wire.settimeout(max(0.001, deadline - time.monotonic()))
            try:
                packet, whence = wire.recvfrom(2048)
            except socket.timeout:
                break
            # Only IPv4 hands over its own header as well.
            if advertised(packet if six else packet[(packet[0] & 0x0F) * 4 :]) == router_id:
                found.add(whence[0].partition("%")[0])
    return found


def look(run, address, stats_port):
    """The machine's links, and whether it has the address, is a load balancer, and could have the address."""
    found = links(run)
    names = ("keepalived", "haproxy", WATCH)
    units = host.show_units(run, names)
    keepalived, haproxy, watch = (units.get(name, {}) for name in names)
    # keepalived may take the address while this file says 0. haproxy itself knows whether a server is behind it.
    tracked = host.read(Path(RUN, "api" if watch.get("exists") else "haproxy")).strip()
    may = tracked == "0" and keepalived.get("active") == "active"
    return found, {
        "held": interface_of(found, host.plain_name(address)) != "",
        "configured": bool(keepalived.get("exists") and (haproxy.get("exists") or watch.get("exists"))),
        "able": may and (watch["running"] if watch.get("exists") else is_healthy(stats_port)),
        "debian": Path("/etc/debian_version").exists(),
    }


def is_healthy(port):
    """The health page of haproxy.cfg.j2: it is 200 while a server answers."""
    connection = HTTPConnection("127.0.0.1", port, timeout=5)
    try:
        connection.request("GET", "/healthz")
        return connection.getresponse().status == 200
    except (OSError, HTTPException):
        return False
    finally:
        connection.close()


def look_around(links, vip, local, interface, peers, router_id, listen):
    """Who answers for the address on the network and who sends adverts, other than this machine and its peers."""
    # A keepalived that uses the number already hears others itself.
    if re.search(rf"virtual_router_id {router_id}\b", host.read(Path("/etc/keepalived/keepalived.conf"))):
        listen = 0
    vip, local = host.plain_name(vip), host.plain_name(local)
    interface = interface or interface_of(links, local)
    result = {"interface": interface, "first": is_first(links, local, vip), "router_id": router_id}
    result.update(answers=[], foreign=[], routers=[])
    if not interface:
        return result
    peers = [peer for peer in map(host.plain_name, peers) if peer not in (local, vip)]
    try:
        found = ask(interface, [vip, *peers], *PACE)
        known = set().union(*(found[peer] for peer in peers))
        heard = hear(interface, vip if ":" in vip else local, router_id, listen) if listen else set()
        routers = [each for each in sorted(heard.difference(peers)) if not interface_of(links, each)]
        # In IPv6 they send from addresses that nobody has declared.
        senders = ask(interface, [each for each in routers if ":" in each], *PACE)
    except OSError as error:
        raise SettingsError(f"Unable to ask for {vip} on {interface}: {error}") from error
    result.update(answers=sorted(found[vip]), foreign=sorted(found[vip] - known))
    result.update(routers=[each for each in routers if not senders.get(each, set()) & known])
    return result
