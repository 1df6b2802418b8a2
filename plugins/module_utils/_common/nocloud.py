# SPDX-License-Identifier: GPL-3.0-or-later
"""What cloud-init is told at the first boot: the files of its data source NoCloud. Pure."""

from __future__ import annotations

import hashlib
import json
import typing as t
from email.mime.multipart import MIMEMultipart
from email.mime.text import MIMEText

from .errors import Refused


def nocloud(
    name: str,
    domain: str | None = None,
    user: str | None = None,
    ssh_keys: t.Sequence[str] = (),
    nics: t.Sequence[t.Mapping[str, str | None]] = (),
    dns: t.Sequence[str] = (),
    user_data: str | None = None,
    vendor_data: str | None = None,
) -> dict[str, str]:
    """The files of a seed that sets up a machine as Proxmox's own cloud-init drive would, and adds the caller's data.

    `nics`: {mac, ip, gw, ip6, gw6} each; `ip` is ADDRESS/PREFIX or dhcp, `ip6` also auto. Without any address there is
    no network-config, and cloud-init falls back to DHCP on the first NIC.
    """
    files = {"user-data": combine(_base_config(name, domain, user, ssh_keys), user_data)}
    network = _network_config(nics, dns, domain)
    if network:
        files["network-config"] = network
    if vendor_data:
        files["vendor-data"] = vendor_data
    files["meta-data"] = f"local-hostname: {name}\n"
    files["meta-data"] += f"instance-id: {instance_id(digest(files))}\n"
    return files


def digest(files: t.Mapping[str, str]) -> str:
    """Eight digits that stand for the content; the instance-id is made of them and does not count."""
    found = hashlib.sha256()
    for name in sorted(files):
        lines = files[name].splitlines(keepends=True)
        text = "".join(line for line in lines if name != "meta-data" or not line.startswith("instance-id:"))
        found.update(f"{name} {len(text)}\n{text}".encode())
    return found.hexdigest()[:8]


def instance_id(content: str) -> str:
    return f"slipway-{content}"


def _base_config(name: str, domain: str | None, user: str | None, ssh_keys: t.Sequence[str]) -> str:
    config: dict[str, t.Any] = {
        "hostname": name.split(".")[0],
        "fqdn": name if "." in name or not domain else f"{name}.{domain}",
        "manage_etc_hosts": True,
        "package_upgrade": False,
    }
    if user == "root":
        config["user"] = user
    elif user:
        # Ubuntu's images have a group admin: without its name here no user admin is made, and nobody can log in.
        config["user"] = {"name": user, "primary_group": user}
    if ssh_keys:
        config["ssh_authorized_keys"] = [key.strip() for key in ssh_keys]
    if user == "root":
        # Else its keys get a command that only tells people to log in as somebody else.
        config["disable_root"] = False
    else:
        config["users"] = ["default"]
    return "#cloud-config\n" + _yaml(config)


def combine(base: str, extra: str | None) -> str:
    """Two texts for cloud-init as one. The caller's data comes second, so that it wins where both set the same key.

    It may be of any kind that cloud-init knows (cloud-config, a script, include): cloud-init looks at its first line.
    """
    if not extra:
        return base
    boundary = f"slipway-{hashlib.sha256(extra.encode()).hexdigest()[:32]}"
    message = MIMEMultipart(boundary=boundary)
    first = "cloud-config" if base.startswith("#cloud-config") else "plain"
    for text, kind, name in ((base, first, "slipway.cfg"), (extra, "plain", "user-data")):
        # ASCII stays readable on the CD; anything else is encoded as for mail.
        part = MIMEText(text, kind, "us-ascii" if text.isascii() else "utf-8")
        part.add_header("Content-Disposition", "attachment", filename=name)
        message.attach(part)
    return message.as_string(policy=message.policy.clone(mangle_from_=False))


def _network_config(
    nics: t.Sequence[t.Mapping[str, str | None]], dns: t.Sequence[str], domain: str | None
) -> str | None:
    """Version 1, which cloud-init turns into the files of every distribution; NICs are found by their MAC."""
    config: list[dict[str, t.Any]] = []
    for slot, nic in enumerate(nics):
        subnets = _subnets(nic)
        if not subnets:
            continue
        address = nic.get("mac")
        if not address:
            raise Refused(f"NIC {slot} has an address but no MAC to find it by")
        config.append({"type": "physical", "name": f"eth{slot}", "mac_address": address.lower(), "subnets": subnets})
    if not config:
        return None
    servers = {
        key: list(values) for key, values in (("address", dns), ("search", [domain] if domain else ())) if values
    }
    if servers:
        config.append({"type": "nameserver", **servers})
    return _yaml({"version": 1, "config": config})


def _subnets(nic: t.Mapping[str, str | None]) -> list[dict[str, str]]:
    found: list[dict[str, str]] = []
    for key, gateway, static, words in (
        ("ip", "gw", "static", {"dhcp": "dhcp4"}),
        ("ip6", "gw6", "static6", {"dhcp": "dhcp6", "auto": "ipv6_slaac"}),
    ):
        value = nic.get(key)
        if not value:
            continue
        subnet = {"type": words.get(value, static)}
        if value not in words:
            subnet["address"] = value
            router = nic.get(gateway)
            if router:
                subnet["gateway"] = router
        found.append(subnet)
    return found


def _yaml(data: t.Any) -> str:
    """JSON is YAML, always quoted right, and the same on every controller."""
    return json.dumps(data, indent=1, ensure_ascii=False) + "\n"
