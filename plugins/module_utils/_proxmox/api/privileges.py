# SPDX-License-Identifier: GPL-3.0-or-later
"""Which privileges the modules need, and on what.

One table for both directions: setup_proxmox grants these roles, preflight compares them with what a token holds.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, fields

from ..._common.options import flag, items
from ..._common.values import names_in
from . import config as cfg

ZONES = "/sdn/zones"
ALL_VMS = "/vms"
ROOT = "root@pam"
RELEASE_9 = (9,)
RELEASE_9_2 = (9, 2)


@dataclass(frozen=True)
class Privilege:
    name: str
    purpose: str
    # Broader ones that do as well.
    others: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        return "|".join((self.name, *self.others))


@dataclass(frozen=True)
class Role:
    """A role of ours. Its privileges depend on the release only, so that clusters of different needs can share it."""

    name: str
    privileges: tuple[Privilege, ...]


@dataclass(frozen=True)
class Grant:
    """A role on a path. `elsewhere`: where the same privileges do as well."""

    path: str
    role: Role
    thing: str
    elsewhere: tuple[str, ...] = ()


@dataclass(frozen=True)
class Needs:
    """What a cluster uses on Proxmox VE."""

    pool: str | None = None
    storages: tuple[str, ...] = ()
    image_storages: tuple[str, ...] = ()
    bridges: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    download: bool = False
    node_status: bool = False
    delete_images: bool = False
    snapshots: bool = False
    # Mapped devices, as their rights have them below /mapping: pci/gpu0.
    mappings: tuple[str, ...] = ()
    # Storages of the CSI driver. Its token needs nothing else.
    volumes: tuple[str, ...] = ()
    # Options of VMs that no role of ours allows.
    options: tuple[str, ...] = ()

    @classmethod
    def from_options(cls, options: t.Mapping[str, t.Any]) -> Needs:
        given: dict[str, t.Any] = {each.name: options[each.name] for each in fields(cls) if options.get(each.name)}
        lists = {key: tuple(names_in(value)) for key, value in given.items() if isinstance(value, list)}
        return cls(**{**given, **lists})


# As options of modules: what roles of ours can cover, besides the pool.
NEEDS = {
    "storages": items("Storages for disks."),
    "image_storages": items("Storages for images and seeds."),
    "bridges": items("Bridges and VNets for network cards. A VNet may be written with its zone, as C(ZONE/VNET)."),
    "nodes": items("PVE nodes. Only C(download) and C(node_status) need rights on them."),
    "mappings": items("Mapped devices, each as its rights have it below C(/mapping), such as V(pci/gpu0) or V(hwrng)."),
    "volumes": items("Storages for the volumes of Kubernetes. With these the token is the CSI driver's, and no more."),
    "download": flag("Whether PVE nodes download images by themselves."),
    "node_status": flag("Whether the memory of PVE nodes is asked for, to place VMs by it."),
    "delete_images": flag(
        "Whether images and seeds are deleted. Without that right, used seeds are overwritten with empty ones."
    ),
    "snapshots": flag("Whether snapshots are made."),
}


_VM = (
    Privilege("VM.Allocate", "create and delete VMs"),
    Privilege("VM.Audit", "see VMs"),
    Privilege("VM.Clone", "clone templates"),
    Privilege("VM.Config.CDROM", "attach and detach seed images"),
    Privilege("VM.Config.CPU", "set processors"),
    Privilege("VM.Config.Cloudinit", "set cloud-init"),
    Privilege("VM.Config.Disk", "attach and grow disks"),
    Privilege("VM.Config.HWType", "set machine type, display and serial port"),
    Privilege("VM.Config.Memory", "set memory"),
    Privilege("VM.Config.Network", "set network cards"),
    Privilege("VM.Config.Options", "set name, tags and start-up options"),
    Privilege("VM.PowerMgmt", "start and stop VMs"),
)
_POOL = (Privilege("Pool.Audit", "see the pool"),)
_AGENT_8 = (Privilege("VM.Monitor", "ask the guest agent for addresses and host keys"),)
_AGENT_9 = (
    Privilege("VM.GuestAgent.Audit", "ask the guest agent for addresses", ("VM.GuestAgent.Unrestricted",)),
    Privilege("VM.GuestAgent.FileRead", "read SSH host keys by the guest agent", ("VM.GuestAgent.Unrestricted",)),
)
_DISK = (
    Privilege("Datastore.AllocateSpace", "create disks"),
    Privilege("Datastore.Audit", "see the storage and what is on it"),
)
_IMAGE = (*_DISK, Privilege("Datastore.AllocateTemplate", "upload and download images and seeds"))


def vm_role(version: tuple[int, ...]) -> Role:
    agent = _AGENT_9 if version >= RELEASE_9 else _AGENT_8
    return Role("SlipwayVM", (*_VM, *_POOL, *agent))


DISK = Role("SlipwayDisk", _DISK)
IMAGE = Role("SlipwayImage", _IMAGE)
BRIDGE = Role("SlipwayBridge", (Privilege("SDN.Use", "connect network cards"),))
DOWNLOAD = Role("SlipwayDownload", (Privilege("Sys.AccessNetwork", "let the PVE node download images"),))
NODE_STATUS = Role("SlipwayNodeStatus", (Privilege("Sys.Audit", "see how much memory the PVE node has left"),))
IMAGE_DELETE = Role("SlipwayImageDelete", (Privilege("Datastore.Allocate", "delete images and seeds"),))
SNAPSHOT = Role(
    "SlipwaySnapshot",
    (Privilege("VM.Snapshot", "make snapshots"), Privilege("VM.Snapshot.Rollback", "go back to snapshots")),
)
MAPPING = Role("SlipwayMapping", (Privilege("Mapping.Use", "use mapped devices"),))
VOLUME_USE = Role(
    "SlipwayVolumeUse", (Privilege("VM.Audit", "find the VMs"), Privilege("VM.Config.Disk", "attach volumes"))
)
VOLUME = Role("SlipwayVolume", (*_DISK, Privilege("Datastore.Allocate", "delete volumes")))
ROLE_NAMES = {
    VOLUME_USE.name,
    VOLUME.name,
    vm_role(RELEASE_9).name,
    *(role.name for role in (DISK, IMAGE, BRIDGE, DOWNLOAD, NODE_STATUS, IMAGE_DELETE, SNAPSHOT, MAPPING)),
}

# Options of a VM that Proxmox guards by a privilege on everything. No role of ours has it: who wants them gives it.
ON_EVERYTHING = {"startup": Privilege("Sys.Modify", "set when a VM starts and stops with its PVE node")}
# Those that it leaves to root@pam, logged in with a password: all that its API doesn't know a privilege for.
_ROOT_ONLY = re.compile(
    r"affinity|amd-sev|arch|args|hookscript|hugepages|intel-tdx|ivshmem|keephugepages|lock|parallel\d+"
    r"|spice_enhancements|vmgenid"
)
# Of these the present value counts as well as the new one.
DEVICE = re.compile(r"(serial|usb|hostpci|virtiofs)\d+|rng0")


def _mapping(option: str, value: str) -> str | None:
    """The mapped device that an option of a VM uses."""
    kind, props = option.rstrip("0123456789"), cfg.parse_props(value, "main")
    if kind in ("usb", "hostpci") and props.get("mapping"):
        return f"{kind.replace('host', '')}/{props['mapping']}"
    if kind == "virtiofs":
        return f"dir/{props.get('dirid') or props.get('main')}"
    if option == "rng0" and "/dev/hwrng" in (props.get("source"), props.get("main")):
        return "hwrng"
    model = (props.get("cputype") or props.get("main") or "") if option == "cpu" else ""
    return f"cpu/{model[len('custom-') :]}" if model.startswith("custom-") else None


def _is_left_to_root(option: str, value: str) -> bool:
    kind, props = option.rstrip("0123456789"), cfg.parse_props(value, "main")
    if kind == "serial":
        return value != "socket"
    if kind == "usb":
        return "mapping" not in props and (props.get("host") or props.get("main") or "").lower() != "spice"
    if kind == "hostpci":
        return "mapping" not in props or "romfile" in props
    if cfg.DISK.match(option):  # a disk or a file of the node itself
        return any(str(props.get(key, "")).startswith("/") for key in ("main", "file", "import-from"))
    return _ROOT_ONLY.fullmatch(option) is not None


def needs_of_options(new: t.Mapping[str, t.Any], old: t.Mapping[str, t.Any] | None = None) -> Needs:
    """What it takes to change these options of a VM, besides rights on the VM; None takes an option away."""
    old = old or {}
    mappings: list[str | None] = []
    guarded: list[str | None] = []
    for option, value in new.items():
        present = old.get(option)
        if value is None and present is None:
            continue
        if option == "cpu" and value and present and _mapping(option, str(value)) == _mapping(option, str(present)):
            continue
        for each in (value, present if DEVICE.fullmatch(option) or value is None else None):
            if each is not None and not (value is None and cfg.DISK.match(option)):
                mappings.append(_mapping(option, str(each)))
                guarded.append(option if _is_left_to_root(option, str(each)) else None)
        if option in ON_EVERYTHING:
            guarded.append(option)
    return Needs(mappings=tuple(names_in(mappings)), options=tuple(names_in(guarded)))


def parse_version(text: str) -> tuple[int, ...]:
    """`9.1.7` as (9, 1, 7); what follows a hyphen or a tilde counts for nothing."""
    numbers = text.replace("~", "-").partition("-")[0].split(".")
    return tuple(int(number) for number in numbers if number.isdigit())


def grants(needs: Needs, version: tuple[int, ...]) -> list[Grant]:
    """The roles that cover the needs, each with its path. Never on `/`."""
    found: list[Grant] = []
    pool_path = f"/pool/{needs.pool}" if needs.pool else ALL_VMS
    pool = f"pool {needs.pool}" if needs.pool else "all VMs"
    if needs.volumes:
        found.append(Grant(pool_path, VOLUME_USE, pool, (ALL_VMS,) if needs.pool else ()))
        found.append(Grant("/nodes", NODE_STATUS, "all PVE nodes"))  # the driver asks each, since its version 0.16
        return found + [Grant(f"/storage/{storage}", VOLUME, f"storage {storage}") for storage in needs.volumes]
    found.append(Grant(pool_path, vm_role(version), pool, (ALL_VMS,) if needs.pool else ()))
    if needs.snapshots:
        found.append(Grant(pool_path, SNAPSHOT, pool, (ALL_VMS,) if needs.pool else ()))
    for storage in needs.image_storages:
        found.append(Grant(f"/storage/{storage}", IMAGE, f"storage {storage}"))
        if needs.delete_images:
            found.append(Grant(f"/storage/{storage}", IMAGE_DELETE, f"storage {storage}"))
    for storage in needs.storages:
        if storage not in needs.image_storages:
            found.append(Grant(f"/storage/{storage}", DISK, f"storage {storage}"))
    for bridge in needs.bridges:
        zone = ZONES if "/" in bridge else f"{ZONES}/localnetwork"
        found.append(Grant(f"{zone}/{bridge}", BRIDGE, f"bridge {bridge}"))
    for node in needs.nodes:
        if needs.download:
            found.append(Grant(f"/nodes/{node}", DOWNLOAD, f"PVE node {node}"))
        if needs.node_status:
            found.append(Grant(f"/nodes/{node}", NODE_STATUS, f"PVE node {node}"))
    for mapping in needs.mappings:
        # Before, models of processors had no rights of their own.
        if version >= RELEASE_9_2 or not mapping.startswith("cpu/"):
            found.append(Grant(f"/mapping/{mapping}", MAPPING, f"mapping {mapping}"))
    return found


Permissions = t.Mapping[str, t.Mapping[str, t.Any]]


def held(permissions: Permissions, path: str) -> set[str]:
    """Privileges on a path, from GET /access/permissions.

    That lists every path with an access control entry, so a path that is not there has what propagates from the
    nearest one above it.
    """
    if path in permissions:
        return set(permissions[path])
    above = path
    while above != "/":
        above = above.rpartition("/")[0] or "/"
        if above in permissions:
            return {name for name, propagates in permissions[above].items() if str(propagates) in ("1", "True")}
    return set()


def _has(permissions: Permissions, grant: Grant, privilege: Privilege) -> bool:
    if grant.path.startswith("/mapping/cpu/") and "Sys.Audit" in held(permissions, "/nodes"):
        return True  # that is what releases before 9.2 ask for
    places = [grant.path]
    if privilege.name.startswith("VM."):  # a pool is seen by its own path only, whoever may see all VMs
        places += grant.elsewhere
    if grant.role is BRIDGE:
        # A VNet lies in a zone whose name a user of it may not see; the path that was granted tells.
        name = grant.path.rpartition("/")[2]
        places += [path for path in permissions if path.startswith(f"{ZONES}/") and path.endswith(f"/{name}")]
    return any({privilege.name, *privilege.others} & held(permissions, path) for path in places)


def missing_privileges(
    permissions: Permissions, needs: Needs, version: tuple[int, ...], *, root: bool = False
) -> list[dict[str, str]]:
    """What the holder of these permissions lacks, each with its path, what it is for and the way out.

    `root`: it is root@pam itself, and not a token.
    """
    found = [grant for grant in grants(needs, version) if grant.role is not MAPPING]
    # Who has no pool need not see any.
    missing = [lack for lack in _missing(permissions, found) if needs.pool or lack["privilege"] != _POOL[0].name]
    return missing + ([] if root else missing_for_options(permissions, needs, version))


def missing_for_options(
    permissions: Permissions, needs: Needs, version: tuple[int, ...] = RELEASE_9_2
) -> list[dict[str, str]]:
    """The same for mapped devices, and for options of VMs that no role of ours allows."""
    lacks = _missing(permissions, [grant for grant in grants(needs, version) if grant.role is MAPPING])
    for option in needs.options:
        guard = ON_EVERYTHING.get(option)
        if guard is None:
            device = option.rstrip("0123456789") in ("usb", "hostpci")
            instead = f", use a mapped device ({option}: mapping=NAME)" if device else ""
            privilege = ROOT
            needed_for = f"set {option}, which Proxmox VE leaves to root@pam itself and to none of its tokens"
            way_out = f"Leave out {option}{instead}, or set it by hand as root on the PVE node: qm set VMID --{option}"
        elif guard.name not in held(permissions, "/"):
            privilege, needed_for = guard.text, f"{guard.purpose} ({option})"
            way_out = (
                f"Leave out {option}, or have an administrator give {guard.name} on / to the user and to its token; "
                "setup_proxmox does not, for it allows much more than that."
            )
        else:
            continue
        lacks.append({"path": "/", "privilege": privilege, "needed_for": needed_for, "way_out": way_out})
    return lacks


def lack_text(lack: t.Mapping[str, str]) -> str:
    if lack["privilege"] == ROOT:
        return f"this user can't {lack['needed_for']}"
    return f"this user lacks {lack['privilege']} on {lack['path']}, needed to {lack['needed_for']}"


def _missing(permissions: Permissions, wanted: t.Iterable[Grant]) -> list[dict[str, str]]:
    return [
        {
            "path": grant.path,
            "privilege": privilege.text,
            "needed_for": f"{privilege.purpose} ({grant.thing})",
            "way_out": "Run the playbook slipway.cluster.setup_proxmox as an administrator, "
            f"or give {privilege.name} on {grant.path} to the user and to its token.",
        }
        for grant in wanted
        for privilege in grant.role.privileges
        if not _has(permissions, grant, privilege)
    ]


def needs_of(spec: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """What a specification (in its normal form) uses on Proxmox VE, as options of the modules."""
    proxmox = spec.get("proxmox") or {}
    classes = list((spec.get("classes") or {}).values())
    hosts = list((spec.get("hosts") or {}).values())
    images = list((spec.get("images") or {}).values())
    machines = [*classes, *hosts]
    nodes = [*(proxmox.get("nodes") or []), *(node for each in classes for node in each.get("nodes") or [])]
    imports = [str(each["volume"]).partition(":")[0] for each in images if each.get("volume")]
    network = spec.get("network") or {}
    cards = [card for each in machines for card in each.get("nics") or []]
    options = [needs_of_options(_options_of(each)) for each in machines]
    return {
        "pool": proxmox.get("pool"),
        "storages": names_in([proxmox.get("storage"), *(each.get("storage") for each in machines)]),
        "image_storages": names_in([proxmox.get("image_storage"), *(each.get("storage") for each in images), *imports]),
        "bridges": names_in([network.get("bridge"), *(each.get("bridge") for each in [*machines, *cards])]),
        "nodes": names_in([*nodes, *(each.get("node") for each in hosts)]),
        # A node that may not download gets its images by upload, so that nothing is missing.
        "download": False,
        "node_status": any((each.get("placement") or {}).get("strategy") == "memory" for each in [spec, *classes]),
        "delete_images": False,
        "snapshots": False,
        "mappings": names_in(name for each in options for name in each.mappings),
        "options": names_in(name for each in options for name in each.options),
    }


def _options_of(machine: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """What a class or a host says of its VMs, as far as it may take more than rights on them."""
    vm = machine.get("vm") or {}
    disks = vm.get("disks") if isinstance(vm.get("disks"), dict) else {}
    images = {slot: f"import-from={disk['image']}" for slot, disk in disks.items() if (disk or {}).get("image")}
    said = {"startup": vm.get("startup") or None, "rng0": vm.get("rng"), "cpu": machine.get("cpu"), **images}
    return {**said, **(vm.get("config") if isinstance(vm.get("config"), dict) else {})}
