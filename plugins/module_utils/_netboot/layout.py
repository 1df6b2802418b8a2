# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role pxe_server makes of its options: its files, services and ports, and what is wrong with them. Pure."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from .._common.formats import normalize_mac
from .plan import dhcp_plan

DATA, LIB = "/var/lib/slipway-pxe", "/usr/local/lib/slipway-pxe"
BAKED_FOLDER = f"{DATA}/files/baked"
# What is run or copied, and the package that has it.
PROGRAMS = {
    "/usr/sbin/dnsmasq": "dnsmasq-base",
    "/usr/sbin/nginx": "nginx",
    "/usr/lib/ipxe/undionly.kpxe": "ipxe",
    "/usr/lib/grub/x86_64-efi/chain.mod": "grub-efi-amd64-bin",
    "/usr/bin/grub-mkstandalone": "grub-common",
    "/usr/bin/busybox": "busybox-static",
    "/usr/bin/zstd": "zstd",
    "/usr/bin/xz": "xz-utils",
    "/usr/bin/cpio": "cpio",
    "/usr/bin/qemu-img": "qemu-utils",
    "/usr/sbin/sfdisk": "fdisk",
    "/usr/sbin/depmod": "kmod",
    "/usr/bin/openssl": "openssl",
}
# UDP ports beside TFTP's, by mode.
DHCP_PORTS = {"proxy": (67, 4011), "server": (67,), "external": ()}


def pxe_server_plan(
    options: Mapping[str, Any],
    facts: Mapping[str, Any] | None = None,
    fetched: Iterable[Mapping[str, Any]] = (),
    entries: Iterable[Mapping[str, Any]] = (),
) -> dict[str, Any]:
    """`options`: the role's, by name. `fetched`: results of fetching the images. `entries`: those of machines."""
    said = {name.removeprefix("pxe_server_"): value for name, value in options.items()}
    address, mode, secure = said["address"], said["mode"], said["secure_boot"]
    boot_url, files_url = (f"http://{address}:{said[f'{kind}_port']}" for kind in ("boot", "files"))
    dhcp = dhcp_plan({**said, "exclude": [*said["exclude"], *said["static"], said["gateway"]]})
    link = link_with(address, facts or {})
    armed = f"{DATA}/files/install/grub/armed"
    udp = (69, *DHCP_PORTS.get(mode, ()))
    tcp = (said["files_port"], said["boot_port"], said["join_port"])
    images = {each["item"]["key"]: json.loads(each["stdout"])["image"] for each in fetched}
    profiles = {name: {**profile, **images.get(name, {})} for name, profile in said["profiles"].items()}
    files = [profile["image"] for profile in profiles.values() if "image" in profile]
    kept = {file.rpartition("/")[2] for file in [*files, *(file for entry in entries for file in entry["files"])]}
    return {
        **{key: dhcp.get(key) for key in ("network", "netmask", "ranges")},
        "problems": [*dhcp["errors"], *_problems(said, link, facts or {})],
        "leases": [{**lease, "mac": _mac(lease)} for lease in said["leases"]],
        "link": link,
        "ports": " ".join([*(f"udp:{port}" for port in udp), *(f"tcp:{port}" for port in tcp)]),
        "open": f"UDP {_listed(udp)}, and TCP {_listed(tcp)}",
        "programs": [f"{path}={package}" for path, package in PROGRAMS.items()],
        "user": "slipway-pxe",
        "etc": "/etc/slipway-pxe",
        "lib": LIB,
        "data": DATA,
        # What signed GRUB is told, by TFTP, which everybody may read.
        "armed": armed,
        # What a machine with UEFI starts from TFTP.
        "uefi": "shimx64.efi" if secure else "snponly.efi",
        "architectures": ["amd64", *(["arm64"] if said["arm64"] else [])],
        "boot_url": boot_url,
        "files_url": files_url,
        "units": ["slipway-pxe-boot", "slipway-pxe-files", "slipway-pxe-dhcp"],
        # The images that a profile or a machine needs, each with its notes.
        "kept": sorted(kept | {name.replace(".raw.zst", ".json") for name in kept}),
        # What the boot service and the modules pxe_entry and pxe_entry_info go by.
        "config": {
            "listen": f"{address}:{said['boot_port']}",
            "boot_url": boot_url,
            "files_url": files_url,
            "entries": f"{DATA}/entries",
            "grub": armed if secure or said["arm64"] else "",
            "lease_file": f"{DATA}/dhcp/leases",
            "profiles": profiles,
            "baked": BAKED_FOLDER,
            "join": {
                "listen": f"{address}:{said['join_port']}",
                "url": f"https://{address}:{said['join_port']}/join",
                # With the entries, since machines that were given the certificate need it on another control server.
                "certificate": f"{DATA}/entries/join.crt",
                "key": f"{DATA}/entries/join.key",
            },
        },
    }


def _mac(lease: Mapping[str, Any]) -> str:
    """As dnsmasq wants it; empty when it is none."""
    try:
        return normalize_mac(lease.get("mac")).lower()
    except ValueError:
        return ""


def _listed(ports: Iterable[Any]) -> str:
    *rest, last = map(str, ports)
    return f"{', '.join(rest)} and {last}" if rest else last


def link_with(address: str, facts: Mapping[str, Any]) -> str:
    for name in facts.get("interfaces") or ():
        link = facts.get(name.replace("-", "_")) or {}
        if (link.get("ipv4") or {}).get("address") == address:
            return str(link["device"])
    return ""


def _problems(said: Mapping[str, Any], link: str, facts: Mapping[str, Any]) -> Iterator[str]:
    for name, profile in said["profiles"].items():
        answers = profile.get("answers") or "cloud-init"
        if answers not in ("cloud-init", "combustion"):
            yield f"pxe_server_profiles.{name}: answers must be one of cloud-init, combustion, not {answers}"
        elif not profile.get("url") or ":" not in str(profile.get("checksum")):
            yield f"pxe_server_profiles.{name}: an image needs a url, and a checksum such as sha256:0123..."
    if not link:
        yield f"no network interface has the address {said['address']} (pxe_server_address)"
    for lease in said["leases"]:
        if not _mac(lease):
            yield f"pxe_server_leases: '{lease.get('mac')}' is no MAC address"
    if said["arm64"] and facts.get("distribution") != "Debian":
        yield "pxe_server_arm64 needs Debian, whose package servers have both architectures"
    for name in (name for name in ("secure_boot", "arm64") if said[name] and said["mode"] == "proxy"):
        yield (
            f"pxe_server_{name} needs pxe_server_mode server or external: signed GRUB fetches its files from the"
            " server that the DHCP server names, which mode proxy leaves as it is"
        )
    if facts.get("pkg_mgr") != "apt":
        yield f"only Debian and Ubuntu are supported, and this is {facts.get('distribution')}"
