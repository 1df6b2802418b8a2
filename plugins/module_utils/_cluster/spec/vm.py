# SPDX-License-Identifier: GPL-3.0-or-later
"""From a planned machine to the options that proxmox_vm and proxmox_vms take for it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._common.formats import parse_address
from ..._common.nocloud import combine
from ..._common.values import SpecError, plain
from ..._proxmox.vm.changes import CREATION_DEFAULTS
from ..._proxmox.vm.desired import BOOT_DISK
from .images import image_of, least_cpu
from .normal import normalise

NIC_OPTIONS = ("bridge", "vlan", "mac", "mtu", "model", "firewall")
# Only at the first start there is nothing on the disk, so the boot server is not needed again.
NETBOOT_ORDER = (BOOT_DISK, "net0")
# What every VM gets unless `vm` says otherwise, be it by Proxmox VE's own key in `config`.
YIELDING = {"onboot": "onboot", "agent": "agent", "serial": "serial0", "rng": "rng0"}


def vm_options(machine: Mapping[str, Any], spec: Mapping, script: str = "") -> dict[str, Any]:
    """One element of proxmox_vms.vms. What the user leaves to Proxmox is left out, so that it is never compared.

    script is run at the first boot of a VM from an image, beside all other first-boot data.
    """
    normal = normalise(spec)
    machine = plain(machine)
    name = machine["name"]
    for needed in ("node", "vmid", "address"):
        if not machine.get(needed):
            raise SpecError(f"{name} has no {needed}: it can't become a virtual machine")
    netboot = machine["boot"] == "pxe"
    clone = machine.get("clone") or {}
    if not (machine.get("image_volume") or clone.get("source") or machine.get("exists") or netboot):
        raise SpecError(f"{name} has no image_volume: it can't become a virtual machine")
    extra = dict(machine.get("vm") or {})
    options = {
        "name": name,
        "vmid": machine["vmid"],
        # A plan doesn't know the guests that the token can't see, nor those that others are about to make.
        "vmid_movable": None if machine.get("exists") or (normal["hosts"].get(name) or {}).get("vmid") else True,
        "node": machine["node"],
        "pool": normal["proxmox"]["pool"],
        "cores": machine["cores"],
        "memory": machine["memory"],
        "cpu": machine.get("cpu") or (None if machine.get("exists") else least_cpu(machine, normal)),
        "storage": machine["storage"],
        "disk": machine["disk"],
        "image": machine.get("image_volume"),
        # Of machines that run all cards would change at once, and their guests would not know of it.
        "nics": None
        if machine.get("exists") and machine["state"] != "installing"
        else [
            _without_none({key: card.get(key) for key in NIC_OPTIONS}) for card in (machine, *machine.get("nics", ()))
        ],
        **(
            _netboot(machine, extra)
            if netboot
            else {"cloud_init": {**_cloud_init(machine, normal, extra), **(extra.pop("cloud_init", None) or {})}}
        ),
        "tags": machine["tags"],
        # Purge is for machines that were declared by name; who no longer is keeps the mark until then.
        "declared": str(machine.get("declared_by") or "").startswith("slipway_hosts.") or None,
        "onboot": True,
        # Proxmox asks an agent that it was told of to shut down, and waits for it in vain where there is none.
        "agent": None if netboot else True,
        # Cloud images put their console there; without it some of them hang on boot.
        "serial": True,
        # One that is still to be installed starts when the boot server knows it.
        "state": "present" if netboot and machine["state"] == "installing" else "started",
    }
    if script and not netboot:
        options["cloud_init"]["vendor_data"] = combine(script, options["cloud_init"].get("vendor_data"))
    said = extra.get("config") or {}
    options.update({name: None for name, key in YIELDING.items() if key in said})
    return _without_none(_as_clone(machine, {**options, **extra}) if clone else {**options, **extra})


def _as_clone(machine: Mapping[str, Any], options: dict[str, Any]) -> dict[str, Any]:
    """The options of a VM whose image is a template."""
    source, slot = machine["clone"]["source"], machine["clone"]["slot"]
    if source:
        options["clone"] = {"source": str(source), "full": True, "storage": machine["storage"]}
    if slot != BOOT_DISK:
        disks = options.get("disks") or {}
        options["disks"] = {**disks, slot: {"size": options.pop("disk"), **(disks.get(slot) or {})}}
    if machine["state"] == "installing":
        # What a class leaves out shall mean the same as with any image, whatever the template has.
        usual = {"sockets": 1, "cpu": CREATION_DEFAULTS["cpu"]}
        said = options.get("config") or {}
        options |= {key: usual[key] for key in usual if not options.get(key) and key not in said}
        options["nics"] = [{"vlan": 0, "mtu": 0, **card} for card in options["nics"]]
    return options


def _netboot(machine: Mapping[str, Any], extra: dict[str, Any]) -> dict[str, Any]:
    """What is special to a VM that a boot server installs: it has an empty disk, and no drive for cloud-init."""
    addresses = ",".join(f"{key}={value}" for key, value in _first_addresses(machine).items())
    return {
        "boot": list(reversed(NETBOOT_ORDER) if machine.get("each_boot") else NETBOOT_ORDER),
        # Without one, OVMF doesn't boot from the network.
        "rng": "/dev/urandom",
        # Lists and inventories read the address there; the VM itself does not.
        "config": {"ipconfig0": addresses, **(extra.pop("config", None) or {})},
    }


def _cloud_init(machine: Mapping[str, Any], spec: Mapping[str, Any], extra: Mapping[str, Any]) -> dict[str, Any]:
    said = extra.get("cloud_init") or {}
    needed = image_of(spec, machine["image"])["user_data"] if machine.get("image") else None
    # It makes way for the user's own, which cloud-init lays over it then.
    data = {"vendor_data" if said.get("user_data") else "user_data": needed} if needed else {}
    # A clone gets its settings in a second step, which a run that was killed leaves to the next.
    unfinished = machine.get("clone") and machine["state"] == "installing"
    own = _without_none(
        {
            "user": spec["ssh"]["user"],
            "ssh_keys": spec["ssh"]["public_keys"],
            "dns": machine.get("dns") or None,
            "searchdomain": spec["domain"],
            # Upgrading at first boot would reach the network before the run has a say in versions. First-boot data
            # has its own say in that.
            "upgrade": None if data or said.get("user_data") else False,
            # What acts at the first boot only is nothing to compare on a machine that has had it.
            **({} if machine.get("exists") and not unfinished else data),
        }
    )
    first = _first_addresses(machine)
    more = [_addresses(card) for card in machine.get("nics") or ()]
    return {**own, "ipconfigs": [first, *more]} if more else {**own, "ipconfig": first}


def _first_addresses(machine: Mapping[str, Any]) -> dict[str, str]:
    if parse_address(machine["address"]) is None:
        raise SpecError(f"{machine['name']}: '{machine['address']}' is not an address")
    found = _addresses(machine)
    if machine.get("address6"):
        found.update(ip6=f"{machine['address6']}/{machine['prefix6']}", gw6=machine.get("gateway6"))
    return _without_none(found)


def _addresses(card: Mapping[str, Any]) -> dict[str, Any]:
    if card.get("dhcp"):
        return {"ip": "dhcp"}
    address = parse_address(card.get("address"))
    if address is None:
        return {}
    suffix = "6" if address.version == 6 else ""
    return _without_none({f"ip{suffix}": f"{address}/{card['prefix']}", f"gw{suffix}": card.get("gateway")})


def _without_none(options: Mapping[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in options.items() if value is not None}
