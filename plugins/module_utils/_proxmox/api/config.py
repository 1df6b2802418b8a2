# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading, writing and comparing Proxmox configuration strings. Pure."""

from __future__ import annotations

import re
import typing as t
from urllib.parse import quote, unquote

from ..._common.formats import NIC_MODELS
from ..._common.tags import parse_tags, shown_tags

GIB = 1024**3
_SIZE = re.compile(r"^(\d+(?:\.\d+)?)([KMGT]?)i?B?$", re.IGNORECASE)
_NEW_DISK = re.compile(r"^[^:/\s]+:(\d+(\.\d+)?|cloudinit)$")
_UNITS = {"": 1, "K": 1024, "M": 1024**2, "G": GIB, "T": 1024**4}
_TRUE = {"1", "on", "yes", "true"}
HOTPLUG = "network,disk,usb"
CACHES = ("none", "writethrough", "writeback", "directsync", "unsafe")
# The drives that a user may have: SLOT for disks and CD drives, DISK with the firmware's state too.
SLOT = re.compile(r"^(ide[0-3]|sata[0-5]|scsi([0-9]|[12][0-9]|30)|virtio([0-9]|1[0-5]))$")
DISK = re.compile(r"^(ide[0-3]|sata[0-5]|scsi\d+|virtio\d+|efidisk0|tpmstate0)$")
NIC = re.compile(r"^net(\d+)$")
IPCONFIG = re.compile(r"^ipconfig(\d+)$")
SERIAL = re.compile(r"^serial\d+$")


def parse_props(value: str, default: str = "") -> dict[str, str]:
    """`a,b=1` -> {default: a, b: 1}. The value without a key belongs to the default key."""
    parts = [part if "=" in part else f"{default}={part}" for part in str(value).split(",") if part.strip()]
    return {key.strip(): text.strip() for key, _equals, text in (part.partition("=") for part in parts)}


def format_props(props: t.Mapping[str, t.Any], default: str = "") -> str:
    """The canonical form: the default key bare and first, the others by name."""
    first = [str(props[default])] if default in props else []
    return ",".join(first + [f"{key}={props[key]}" for key in sorted(props) if key != default])


def truth(value: t.Any) -> bool:
    return str(value).strip().lower() in _TRUE


def parse_size(text: t.Any, unit: str = "") -> int:
    """Bytes of `10G`, `528K`, `2560M`, `1073741824`. A number alone is in the unit; users mean G."""
    match = _SIZE.match(str(text).strip())
    if not match:
        raise ValueError(f"{text!r} is not a size (a number of GiB, or with a unit: 32, 32G, 512M, 1T)")
    return int(float(match[1]) * _UNITS[match[2].upper() or unit])


def number(text: t.Any) -> int | None:
    """A whole number, as far as the server sent one."""
    match = re.match(r"^\s*(-?\d+)(\.0*)?\s*$", str(text))
    return int(match[1]) if match else None


def format_size(size: int) -> str:
    """Bytes as Proxmox writes them: in the largest unit that says them exactly, up to GiB."""
    unit = next((unit for unit in ("G", "M", "K") if size and size % _UNITS[unit] == 0), "")
    return f"{size // _UNITS[unit]}{unit}"


def gib_text(size: int) -> str:
    """GiB for people and for the allocation of a disk: `10`, `0.25`."""
    return f"{size / GIB:.6f}".rstrip("0").rstrip(".")


def same_mac(one: str | None, other: str | None) -> bool:
    return (one or "").lower() == (other or "").lower()


# -- NICs


def parse_nic(value: str) -> dict[str, str]:
    """`virtio=MAC,bridge=vmbr0` -> {model, macaddr, bridge, ...}."""
    props = parse_props(value, "model")
    for model in NIC_MODELS & set(props):
        props["model"] = model
        props["macaddr"] = props.pop(model)
    return props


def format_nic(props: t.Mapping[str, t.Any]) -> str:
    rest = {key: value for key, value in props.items() if key not in ("model", "macaddr")}
    model = props.get("model", "virtio")
    first = f"{model}={props['macaddr']}" if props.get("macaddr") else f"model={model}"
    tail = format_props(rest)
    return f"{first},{tail}" if tail else first


# -- disks


def parse_disk(value: str) -> dict[str, str]:
    props = parse_props(value, "file")
    if "volume" in props:
        props["file"] = props.pop("volume")
    return props


def disk_size(value: str) -> int | None:
    size = parse_disk(value).get("size", "")
    return parse_size(size) if _SIZE.match(size) else None


def without_size(value: str) -> str:
    """Written like this, Proxmox looks up how large the volume is."""
    return format_props({key: text for key, text in parse_disk(value).items() if key != "size"}, "file")


def _sized_as(value: t.Any, current: t.Any) -> t.Any:
    """A disk option that waits for a restart, with the size that the volume has grown to since it was written."""
    now, later = parse_disk(str(current)), parse_disk(str(value))
    if now.get("file") != later.get("file") or not {"file", "size"} <= now.keys() & later.keys():
        return value
    return format_props({**later, "size": now["size"]}, "file")


def is_new_disk(value: str) -> bool:
    """Not a volume that exists but the wish for one: `STORAGE:GiB`, `STORAGE:cloudinit`."""
    return bool(_NEW_DISK.match(parse_disk(value).get("file", "")))


def is_cdrom(value: str) -> bool:
    return parse_disk(value).get("media") == "cdrom"


def is_cloud_init(value: str) -> bool:
    return is_cdrom(value) and "cloudinit" in parse_disk(value).get("file", "")


def cloud_init_drive(config: t.Mapping[str, t.Any]) -> str | None:
    """The slot of the drive that Proxmox writes the cloud-init settings to."""
    return next((key for key in config if DISK.match(key) and is_cloud_init(str(config[key]))), None)


# -- the first boot

CLOUD_INIT_DRIVE = "ide2"
_SEED = re.compile(r":iso/slipway-.*-[0-9a-f]{8}\.iso$")


def seed_of(config: t.Mapping[str, t.Any]) -> tuple[str, str] | None:
    """(drive, volume) of the seed of ours that a VM has."""
    drives = ((key, str(config[key]).split(",", 1)[0]) for key in sorted(config) if DISK.match(key))
    return next(((drive, volume) for drive, volume in drives if _SEED.search(volume)), None)


def encode_keys(keys: t.Iterable[str]) -> str:
    """sshkeys travel URL-encoded inside the value; the HTTP layer encodes once more on its own."""
    return quote("\n".join(key.strip() for key in keys if key.strip()), safe="")


def decode_keys(value: t.Any) -> list[str]:
    return [line.strip() for line in unquote(str(value or "")).splitlines() if line.strip()]


def same_keys(one: t.Iterable[str], other: t.Iterable[str]) -> bool:
    """Order and comments of keys carry no meaning for who may log in, but comments are the user's: compare lines."""
    return sorted(one) == sorted(other)


def parse_list(value: t.Any) -> list[str]:
    return [part for part in re.split(r"[;,\s]+", str(value or "")) if part]


# -- the whole configuration


def from_pending(
    entries: t.Iterable[t.Mapping[str, t.Any]],
) -> tuple[dict[str, t.Any], dict[str, dict[str, t.Any]]]:
    """(configuration as it will be after the next cold start, what of it waits for that start with both values).

    GET pending says more than GET config for the same price: the digest and both values.
    """
    config: dict[str, t.Any] = {}
    pending: dict[str, dict[str, t.Any]] = {}
    for entry in entries:
        key = entry["key"]
        if entry.get("delete"):
            pending[key] = {"current": entry.get("value"), "wanted": None}
        elif "pending" in entry:
            later = _sized_as(entry["pending"], entry.get("value")) if DISK.match(key) else entry["pending"]
            pending[key] = {"current": entry.get("value"), "wanted": later}
            config[key] = later
        elif "value" in entry:
            config[key] = entry["value"]
    return config, pending


def memory_of(value: t.Any) -> int:
    """MiB; `current=512` is another way to say `512`."""
    found = number(parse_props(str(value), "current").get("current", 512))
    return 512 if found is None else found


def agent_enabled(value: t.Any) -> bool:
    return truth(parse_props(str(value or "0"), "enabled").get("enabled", "0"))


def cpu_type(value: t.Any) -> str | None:
    return parse_props(str(value), "cputype").get("cputype") if value else None


def hotplug_features(value: t.Any) -> list[str]:
    text = HOTPLUG if value is None or str(value) == "1" else str(value)
    return [] if text == "0" else parse_list(text)


def boot_order(value: t.Any) -> list[str]:
    return [part for part in parse_props(str(value or ""), "legacy").get("order", "").split(";") if part]


def description_of(value: t.Any) -> str:
    return str(value or "").rstrip("\n")


def nic_view(slot: int, value: str) -> dict[str, t.Any]:
    props = parse_nic(value)
    view: dict[str, t.Any] = {
        "slot": slot,
        "model": props.get("model"),
        "mac": (props.get("macaddr") or "").lower() or None,
        "bridge": props.get("bridge"),
        "vlan": number(props.get("tag")),
        "firewall": truth(props.get("firewall", "0")),
        "mtu": number(props.get("mtu")),
    }
    if truth(props.get("link_down", "0")):
        view["link_down"] = True
    for key, read in (("queues", number), ("rate", str), ("trunks", parse_list)):
        if key in props:
            view[key] = read(props[key])
    return view


def disk_view(value: str) -> dict[str, t.Any]:
    props, size = parse_disk(value), disk_size(value)
    volume = props.get("file")
    return {
        "volume": volume,
        "storage": (volume or "").partition(":")[0] or None,
        "size": None if size is None else round(size / GIB, 3),
        "options": {key: text for key, text in props.items() if key not in ("file", "size")},
    }


def pending_view(pending: t.Mapping[str, t.Mapping[str, t.Any]]) -> dict[str, dict[str, t.Any]]:
    """Both values of what waits for a cold start, as people read them."""
    return {
        key: {side: shown_value(key, value) for side, value in sorted(pending[key].items())} for key in sorted(pending)
    }


def shown_value(key: str, value: t.Any) -> t.Any:
    """A value of the configuration as people compare it: decoded SSH keys, lists of tags, no secret."""
    if value is None:
        return None
    if key == "cipassword":
        return "**********"
    if key == "sshkeys":
        return decode_keys(str(value))
    if key == "tags":
        return shown_tags(value)
    return int(value) if isinstance(value, bool) else value


_NOT_FIXED = ("", "dhcp", "auto", "manual")


def address_of(config: t.Mapping[str, t.Any]) -> tuple[str | None, str | None]:
    """Fixed IPv4 and IPv6 address that cloud-init was told for the first NIC; None for dhcp, auto and manual."""
    props = parse_props(str(config.get("ipconfig0") or ""))
    ip, ip6 = (props.get(key, "").partition("/")[0] for key in ("ip", "ip6"))
    return None if ip in _NOT_FIXED else ip, None if ip6 in _NOT_FIXED else ip6


def macs_of(config: t.Mapping[str, t.Any]) -> list[str]:
    cards = sorted(filter(NIC.match, config), key=lambda key: int(key[3:]))
    macs = (parse_nic(str(config[key])).get("macaddr") for key in cards)
    return [mac.lower() for mac in macs if mac]


# What is said of a drive only to have it made.
CREATION_ONLY = ("file", "size", "import-from", "format", "media")
# The key of the bare word in a property string.
_MAIN = {"agent": "enabled", "cpu": "cputype", "vga": "type", "machine": "type", "rng0": "source", "startup": "order"}


def same_raw(key: str, one: t.Any, other: t.Any) -> bool:
    """Do two values of a raw option mean the same? Property strings compare without regard to order."""
    if isinstance(one, bool):
        one = int(one)
    left, right = str(one), str(other)
    if left == right:
        return True
    if key == "tags":
        return parse_tags(left) == parse_tags(right)
    if key == "description":
        return description_of(left) == description_of(right)
    if key == "memory":
        return memory_of(left) == memory_of(right)
    if DISK.match(key):
        return _same_drive(left, right)

    def flat(text: str) -> dict[str, str]:
        props = parse_nic(text) if NIC.match(key) else parse_props(text, _MAIN.get(key, ""))
        found = {name: "1" if truth(value) else value for name, value in props.items()}
        if NIC.match(key):
            found["macaddr"] = found.get("macaddr", "").lower()
            return {name: value for name, value in found.items() if value != "0"}
        return found

    return flat(left) == flat(right)


def _same_drive(wanted: str, present: str) -> bool:
    """A drive has a size that nobody said; the wish for a new volume is fulfilled by the one that is there."""
    left, right = parse_disk(wanted), parse_disk(present)
    if is_new_disk(wanted):
        return all(right.get(key) == value for key, value in left.items() if key not in CREATION_ONLY)
    if "size" not in left:
        right.pop("size", None)
    return left == right
