# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats of single values. A check returns None, or (what is wrong, the way out)."""

from __future__ import annotations

import base64
import binascii
import datetime
import ipaddress
import re
import struct
from collections.abc import Iterable
from typing import Any, Callable, Optional, Union

from .distribution import REVISION
from .tags import OURS, SINGLE

Complaint = Optional[tuple]
Check = Callable[[str], Complaint]
Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]
Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]

# As Proxmox VE names the cards that it emulates.
NIC_MODELS = {
    "virtio", "e1000", "e1000e", "e1000-82540em", "e1000-82544gc", "e1000-82545em", "i82551", "i82557b", "i82559er",
    "ne2k_isa", "ne2k_pci", "pcnet", "rtl8139", "vmxnet3",
}  # fmt: skip
LABEL = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
RKE2_VERSION = re.compile(rf"v1\.(\d{{1,3}})\.(\d{{1,3}})\+{REVISION}(\d{{1,3}})")
DURATION = re.compile(r"(\d+h)?(\d+m)?(\d+s)?")
TIME = re.compile(r"([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?")


def parse_address(value: Any) -> Address | None:
    try:
        return ipaddress.ip_address(str(value).strip())
    except ValueError:
        return None


def parse_network(value: Any) -> Network | None:
    if "/" not in str(value):
        return None
    try:
        return ipaddress.ip_network(str(value).strip(), strict=False)
    except ValueError:
        return None


def parse_range(text: str) -> tuple[Address, Address] | None:
    """First and last address of FIRST-LAST, of a network, or of one address."""
    network = parse_network(text)
    if network:
        return network[0], network[-1]
    first, last = parse_address(text.partition("-")[0]), parse_address(text.split("-", 1)[-1])
    return (first, last) if first and last and first.version == last.version and int(first) <= int(last) else None


def in_ranges(address: str, ranges: Iterable[str]) -> bool:
    own = parse_address(address)
    bounds = [each for each in map(parse_range, ranges) if each and own and each[0].version == own.version]
    return any(int(first) <= int(own or 0) <= int(last) for first, last in bounds)


def addresses_in(ranges: Iterable[str], most: int = 1024) -> list[str]:
    """Of each range the first `most`: one of IPv6 may be endless."""
    bounds = filter(None, map(parse_range, ranges))
    return [str(first + n) for first, last in bounds for n in range(min(most, int(last) - int(first) + 1))]


def normalize_mac(value: Any) -> str:
    """Any usual style of a MAC address as upper case with colons, as Proxmox shows it; ValueError otherwise."""
    digits = re.sub(r"[:.\-\s]", "", str(value)).upper()
    if not re.fullmatch(r"[0-9A-F]{12}", digits):
        raise ValueError(f"'{value}' is not a MAC address")
    return ":".join(digits[i : i + 2] for i in range(0, 12, 2))


def url_host(address: str) -> str:
    """A name or an address as it stands in a URL."""
    return f"[{address}]" if ":" in address and not address.startswith("[") else address


def seconds(duration: str) -> int:
    """Seconds of a duration such as 1h30m; ValueError otherwise."""
    match = DURATION.fullmatch(str(duration))
    if not match or not duration:
        raise ValueError(f"'{duration}' is not a duration")
    return sum(int(part[:-1]) * {"h": 3600, "m": 60, "s": 1}[part[-1]] for part in match.groups() if part)


def minutes(clock: str) -> int:
    """Minutes since midnight of a time such as 22:30; ValueError otherwise."""
    match = TIME.fullmatch(str(clock))
    if not match:
        raise ValueError(f"'{clock}' is not a time")
    return int(match.group(1)) * 60 + int(match.group(2))


def parse_moment(text: str) -> datetime.datetime:
    """A moment as Kubernetes and our own records write it."""
    return datetime.datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ").replace(tzinfo=datetime.timezone.utc)


# Least, most and the names of each field of a schedule; weeks begin with Sunday, and end with Saturday.
_CRON = (
    (0, 59, ()),
    (0, 23, ()),
    (1, 31, ()),
    (1, 12, ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")),
    (0, 6, ("sun", "mon", "tue", "wed", "thu", "fri", "sat")),
)
_CRON_WORD = re.compile(r"@(yearly|annually|monthly|weekly|daily|midnight|hourly|every ([0-9.]+(ms|h|m|s))+)")


def is_schedule(text: str) -> bool:
    """Whether RKE2 understands a schedule; others are dropped without a word."""
    text = re.sub(r"^(CRON_)?TZ=\S+\s+", "", text.strip())
    fields = text.split()
    return bool(_CRON_WORD.fullmatch(text)) or (
        len(fields) == len(_CRON)
        and all(_is_cron_part(part, *limits) for field, limits in zip(fields, _CRON) for part in field.split(","))
    )


def _is_cron_part(part: str, least: int, most: int, names: tuple[str, ...]) -> bool:
    match = re.fullmatch(r"(?:[*?]|(\w+)(?:-(\w+))?)(?:/(\d+))?", part)
    if match is None or match.group(3) and int(match.group(3)) == 0:
        return False
    found = [word.lower() for word in match.groups()[:2] if word]
    numbers = [names.index(word) + least if word in names else int(word) if word.isdigit() else -1 for word in found]
    return all(least <= number <= most for number in numbers) and numbers == sorted(numbers)


def rke2_version(text: Any) -> tuple[int, int, int] | None:
    """(minor, patch, revision) of a released version such as v1.35.7+rke2r1."""
    match = RKE2_VERSION.fullmatch(str(text))
    return (int(match.group(1)), int(match.group(2)), int(match.group(3))) if match else None


def whole(pattern: str | re.Pattern[str], problem: str, way_out: str, barred: bool = False) -> Check:
    """A check that all of a value matches, or doesn't if that is barred. In the problem, {} stands for the value."""
    return lambda value: (problem.format(value), way_out) if bool(re.fullmatch(pattern, value)) is barred else None


def needs(pattern: str | re.Pattern[str], thing: str, way_out: str) -> Check:
    return whole(pattern, f"'{{}}' is not {thing}", way_out)


def bars(pattern: str | re.Pattern[str], problem: str, way_out: str) -> Check:
    return whole(pattern, problem, way_out, barred=True)


def first_of(*checks: Check) -> Check:
    return lambda value: next(filter(None, (check(value) for check in checks)), None)


def check_address(value: str) -> Complaint:
    if parse_address(value) is None:
        return f"'{value}' is not an IP address", "write an address such as 192.0.2.10, without a prefix length"
    return None


def check_cidr(value: str) -> Complaint:
    network = parse_network(value)
    if network is None:
        return f"'{value}' is not a network", "write address/prefix length, such as 192.0.2.0/24"
    if str(value).strip().split("/", 1)[0] != str(network.network_address):
        return f"'{value}' is an address in a network, not the network", f"did you mean {network}?"
    return None


def check_mac(value: str) -> Complaint:
    way_out = "write twelve hexadecimal digits, such as BC:24:11:00:00:01 (any separator)"
    try:
        mac = normalize_mac(value)
    except ValueError as error:
        return str(error), way_out
    if int(mac[:2], 16) & 1:
        return f"'{value}' is a multicast address", "take the address that is printed on the card or that Proxmox shows"
    return None


def check_label(value: str) -> Complaint:
    if len(value) > 63:
        return f"'{value}' has {len(value)} characters", "a host name (RFC 1123) has at most 63"
    if not LABEL.fullmatch(value):
        return (
            f"'{value}' is not a host name (RFC 1123)",
            "use lower-case letters, digits and '-', with a letter or digit first and last, and no dots",
        )
    return None


CHECKSUM_DIGITS = {"sha256": 64, "sha384": 96, "sha512": 128}


def check_checksum(value: str) -> Complaint:
    algorithm, _colon, digits = value.partition(":")
    if algorithm not in CHECKSUM_DIGITS:
        return f"'{value[:20]}' is not a checksum", "write sha256: or sha512: and the hexadecimal digits"
    if not re.fullmatch(rf"[0-9A-Fa-f]{{{CHECKSUM_DIGITS[algorithm]}}}", digits):
        return (
            f"a {algorithm} checksum has {CHECKSUM_DIGITS[algorithm]} hexadecimal digits",
            "copy it whole from the file that the image's publisher offers",
        )
    return None


def check_pgp_key(value: str) -> Complaint:
    way_out = "put the text of the public key there, which gpg --armor --export prints"
    if "PRIVATE KEY" in value:
        return "this is a private key (not shown)", f"{way_out}, and make a new pair: it may have been seen"
    if not re.fullmatch(r"-----BEGIN (PGP PUBLIC KEY BLOCK)-----\n.*\n-----END \1-----", value.strip(), re.DOTALL):
        return f"'{value[:40]}' is not a PGP public key", way_out
    return None


def check_public_key(value: str) -> Complaint:
    way_out = "put the line of the .pub file there, such as 'ssh-ed25519 AAAA... name'"
    if "PRIVATE KEY" in value:
        return (
            "this is a private key (not shown)",
            "put the public half there and replace the key pair: it may have been seen",
        )
    words = value.split()
    if len(words) < 2 or "\n" in value.strip():
        return f"'{value[:40]}' is not an SSH public key", way_out
    try:
        blob = base64.b64decode(words[1], validate=True)
        (size,) = struct.unpack(">I", blob[:4])
    except (binascii.Error, ValueError, struct.error):
        return f"the key after '{words[0]}' is damaged", way_out
    if blob[4 : 4 + size] != words[0].encode("ascii", "replace"):
        return f"'{words[0][:40]}' and the key that follows it don't agree", way_out
    return None


def check_port(value: str) -> Complaint:
    if not re.fullmatch(r"[1-9][0-9]{0,4}", value) or int(value) > 65535:
        return f"'{value}' is not a port", "write a number from 1 to 65535"
    return None


# Ansible would take such a host for the controller, or for a group.
TAKEN_HOSTS = ("all", "loadbalancer", "localhost", "spare", "ungrouped")
# Written by the kubelet and RKE2, who would put them back; and members are told from other nodes by their roles.
# Any other label is set through the API, where also those are allowed that a node may not give itself.
TAKEN_LABELS = r"kubernetes\.io/(arch|hostname|os)|node-role\.kubernetes\.io/(control-plane|etcd|master)"
_NAME = r"[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?"
_KEY_PREFIX = r"[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*"
_VERSION_WAY_OUT = "write a released version with its revision, such as v1.35.7+rke2r1 or v1.35.7+k3s1"
_DOMAIN = rf"{LABEL.pattern}(\.{LABEL.pattern})*"

CHECKS: dict[str, Check] = {
    "address": check_address,
    "bridge": needs(
        r"[A-Za-z][A-Za-z0-9_.-]{0,14}", "a bridge's name", "write the name of a Linux bridge or VNet, such as vmbr0"
    ),
    "channel": first_of(
        bars(RKE2_VERSION, "'{}' is a version, not a channel", "write it to slipway_rke2.version"),
        bars("testing", "channel testing holds release candidates", "use stable, latest or a minor such as v1.35"),
        needs(r"stable|latest|v1\.\d+", "an RKE2 channel", 'use stable, latest or a minor in quotes, such as "v1.35"'),
    ),
    "checksum": check_checksum,
    "cidr": check_cidr,
    "class": whole(
        r"[a-z]([a-z0-9-]{0,28}[a-z])?",
        "'{}' can't be a class's name",
        "use up to 30 lower-case letters, digits or '-', with a letter first and last, for the index follows it",
    ),
    "cluster": whole(
        r"[a-z][a-z0-9-]{0,30}",
        "'{}' can't be a cluster's name",
        "use a letter and then up to 30 lower-case letters, digits or '-'",
    ),
    "domain": needs(
        rf"(?!.{{254}}){_DOMAIN}", "a domain name", "use labels of lower-case letters, digits and '-', joined by dots"
    ),
    "duration": needs(
        rf"(?=\d){DURATION.pattern}", "a duration", "write hours, minutes and seconds with their unit, such as 1h30m"
    ),
    "fingerprint": whole(
        r"([0-9A-Fa-f]{2}:?){31}[0-9A-Fa-f]{2}",
        "this is not a SHA-256 fingerprint",
        "write the 32 bytes that the node's Certificates page shows",
    ),
    # It may carry a password, and so is not shown.
    "git_url": whole(
        r"(https?://|ssh://[\w.-]+@)([\w.-]+|\[[\da-fA-F:]+\])(:\d{1,4}|:[1-5]\d{4})?/\S+",
        "this is not the URL of a repository (not shown)",
        "write https://example.com/team/repo.git or ssh://git@example.com/team/repo.git; a password goes into key",
    ),
    "host": first_of(
        bars(
            "|".join(TAKEN_HOSTS),
            "'{}' means something else to Ansible and to the playbooks",
            "give the host another name",
        ),
        check_label,
    ),
    "label": check_label,
    "label_key": first_of(
        needs(rf"({_KEY_PREFIX}/)?{_NAME}", "a Kubernetes label", "write name or prefix.example.com/name"),
        bars(TAKEN_LABELS, "'{}' is a label that Kubernetes itself keeps", "leave it out, or use a prefix of your own"),
    ),
    "label_value": needs(
        rf"({_NAME})?",
        "a label's value",
        "use up to 63 letters, digits, '-', '_' or '.', a letter or digit first and last",
    ),
    "mac": check_mac,
    "nic_model": needs(
        "|".join(NIC_MODELS), "a card that Proxmox VE emulates", f"use one of {', '.join(sorted(NIC_MODELS))}"
    ),
    "path": whole(
        r"(/(?!\.\.)[^/\s]+)+",
        "'{}' is no path of a file",
        "write the whole path, such as /etc/rancher/rke2/audit.yaml",
    ),
    "pgp_key": check_pgp_key,
    "pool": needs(
        r"[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}", "a Proxmox pool's name", "use letters, digits, '.', '-' and '_'"
    ),
    "port": check_port,
    # It may carry a password, and so is not shown.
    "proxy": whole(
        r"https?://([^\s\"'\\/@:]+:[^\s\"'\\/@:]*@)?[^\s\"'\\/@]+/?",
        "this is not the URL of a proxy (not shown)",
        "write http://host:port or http://user:password@host:port, and in user and password %40 for @, %3A for :,"
        " %2F for / and so on",
    ),
    "public_key": check_public_key,
    "pve_name": needs(
        r"[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?",
        "a PVE node's name",
        "write the name that the Proxmox web page shows, such as pve1",
    ),
    "storage": needs(
        r"[A-Za-z][A-Za-z0-9\-_.]*[A-Za-z0-9]", "a Proxmox storage's name", "write its ID alone, such as local-lvm"
    ),
    "tag": first_of(
        needs(r"[A-Za-z0-9_][A-Za-z0-9_\-+.]*", "a Proxmox tag", "use letters, digits, '_', '-', '+' and '.'"),
        bars(rf"(?i){OURS}|({'|'.join(SINGLE)})\..*", "tag '{}' is one that slipway manages", "choose another word"),
    ),
    "taint": needs(
        rf"(?:[a-z0-9]([a-z0-9.-]{{0,251}}[a-z0-9])?/)?{_NAME}(=({_NAME})?)?:(NoSchedule|PreferNoSchedule|NoExecute)",
        "a taint",
        "write key=value:Effect with the effect NoSchedule, PreferNoSchedule or NoExecute",
    ),
    "time": first_of(
        bars(
            r"\d{2,5}",
            "{} is a number: YAML reads an unquoted 22:00 as 1320",
            'put the time in quotes, such as "22:00"',
        ),
        needs(TIME, "a time of day", 'write "HH:MM" in quotes, such as "22:00"'),
    ),
    "time_zone": needs(
        r"[A-Za-z]+([/_+-][A-Za-z0-9]+)*",
        "a time zone",
        "write a name of the tz data base, such as UTC or Europe/Berlin",
    ),
    "url": first_of(
        needs(r"https?://[^\s/]+(/\S*)?", "a URL", "write http:// or https:// and a host"),
        bars(r"https?://[^/@]*@.*", "the URL carries a user or a password", "leave it out: URLs are shown in logs"),
    ),
    "user": needs(r"[a-z_][a-z0-9_-]{0,31}", "a user's name", "use lower-case letters, digits, '-' and '_'"),
    "version": first_of(
        bars(r"(?s).*-.*", "'{}' is a release candidate", _VERSION_WAY_OUT),
        needs(RKE2_VERSION, "an RKE2 version", _VERSION_WAY_OUT),
    ),
    "volume": needs(
        r"[A-Za-z][A-Za-z0-9\-_.]*:[^\s,]+",
        "a Proxmox volume",
        "write STORAGE:import/FILE.qcow2, such as local:import/debian13.qcow2",
    ),
}
