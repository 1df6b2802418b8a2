# SPDX-License-Identifier: GPL-3.0-or-later
"""Start states: the lab of this project, the state the recordings of the real API start from, and JSON files."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from .auth import Token, User
from .state import GIB, Cluster, Node, Storage, Vm, Volume

ROOT_PASSWORD = "labroot123"
SLIPWAY_SECRET = "5e1f0000-0000-4000-8000-00000000ab1e"
ADMIN_SECRET = "5e1f0000-0000-4000-8000-00000000ad01"
RECORDED_HOSTS = {"pve1": "10.77.0.11", "pve2": "10.77.0.12", "pve8": "10.77.0.21", "pve9": "10.77.0.31"}
LAB_IMAGES = ("debian13", "debian13-noagent", "debian13-nofileread")
VM_PRIVILEGES = [
    "VM.Allocate",
    "VM.Audit",
    "VM.Clone",
    "VM.Config.CDROM",
    "VM.Config.CPU",
    "VM.Config.Cloudinit",
    "VM.Config.Disk",
    "VM.Config.HWType",
    "VM.Config.Memory",
    "VM.Config.Network",
    "VM.Config.Options",
    "VM.PowerMgmt",
    "Pool.Audit",
]


def bridge(
    address: str | None = None, gateway: str | None = None, vlan_aware: bool = False, ports: str = "", priority: int = 4
) -> dict[str, Any]:
    data: dict[str, Any] = {
        "type": "bridge",
        "active": 1,
        "autostart": 1,
        "bridge_ports": ports,
        "bridge_stp": "off",
        "bridge_fd": "0",
        "families": ["inet"],
        "method": "static" if address else "manual",
        "method6": "manual",
        "priority": priority,
    }
    if address:
        ip, _, prefix = address.partition("/")
        data |= {"cidr": address, "address": ip, "netmask": prefix}
    if gateway:
        data["gateway"] = gateway
    if vlan_aware:
        data |= {"bridge_vlan_aware": 1, "bridge_vids": "2-4094"}
    return data


def ethernet(active: bool = True) -> dict[str, Any]:
    return {
        "type": "eth",
        **({"active": 1} if active else {}),
        "families": ["inet"],
        "method": "manual",
        "method6": "manual",
        "priority": 3,
    }


def pool(cluster: Cluster, name: str) -> None:
    cluster.pools[name] = {"comment": None, "vms": set(), "storage": set()}


def lab(pve: str) -> Cluster:
    """Three nodes, least-privilege token, images to import; see the lab's README."""
    cluster = Cluster(pve, "lab")
    for number in (1, 2, 3):
        address = f"192.0.2.{number + 1}"
        node = Node(f"pve{number}", address, number, cpus=64, memory=256 * GIB)
        node.interfaces = {
            "eno1": ethernet(),
            "vmbr0": bridge(f"{address}/24", "192.0.2.1", True, "eno1"),
            "vmbr1": bridge(priority=5),
        }
        node.dns = {"dns1": "192.0.2.1", "search": "example.com"}
        cluster.nodes[node.name] = node
    cluster.storages = {
        "local": Storage(
            "local", "dir", ("iso", "vztmpl", "backup", "import", "snippets"), "/var/lib/vz", total=500 * GIB
        ),
        "local-lvm": Storage(
            "local-lvm",
            "lvmthin",
            ("images", "rootdir"),
            total=4000 * GIB,
            options={"vgname": "pve", "thinpool": "data"},
        ),
        "shared": Storage("shared", "dir", ("images", "iso", "import"), "/mnt/shared", shared=True, total=8000 * GIB),
    }
    for node in cluster.nodes.values():
        for name in LAB_IMAGES:
            volid = f"local:import/{name}.qcow2"
            cluster.storages["local"].on(node.name)[volid] = Volume(
                volid, "import", "qcow2", 2 * GIB, base=name, used=600 << 20, file_size=600 << 20
            )
    pool(cluster, "prod")
    users = cluster.users
    agent = ["VM.GuestAgent.Audit", "VM.GuestAgent.FileRead"] if cluster.version >= (9,) else ["VM.Monitor"]
    users.roles |= {
        "SlipwayVM": frozenset([*VM_PRIVILEGES, *agent]),
        "SlipwayDisk": frozenset({"Datastore.AllocateSpace", "Datastore.Audit"}),
        "SlipwayImage": frozenset({"Datastore.AllocateSpace", "Datastore.Audit", "Datastore.AllocateTemplate"}),
        "SlipwayBridge": frozenset({"SDN.Use"}),
        "SlipwayNodeStatus": frozenset({"Sys.Audit"}),
    }
    users.users = {
        "root@pam": User("root@pam", ROOT_PASSWORD),
        "slipway@pve": User("slipway@pve", tokens={"ci": Token(SLIPWAY_SECRET, True)}),
        "admin@pve": User("admin@pve", tokens={"full": Token(ADMIN_SECRET, False)}),
    }
    users.grant("/", "user", "admin@pve", "Administrator")
    for kind, who in (("user", "slipway@pve"), ("token", "slipway@pve!ci")):
        users.grant("/pool/prod", kind, who, "SlipwayVM")
        users.grant("/storage/local-lvm", kind, who, "SlipwayDisk")
        users.grant("/storage/shared", kind, who, "SlipwayImage")
        users.grant("/storage/local", kind, who, "SlipwayImage")
        for name in ("vmbr0", "vmbr1"):
            users.grant(f"/sdn/zones/localnetwork/{name}", kind, who, "SlipwayBridge")
        for name in cluster.nodes:
            users.grant(f"/nodes/{name}", kind, who, "SlipwayNodeStatus")
    return cluster


def fresh(pve: str) -> Cluster:
    """The lab's nodes as their installer left them: only administrators, no pool, and empty default storages."""
    cluster = lab(pve)
    cluster.pools.clear()
    del cluster.storages["shared"]
    cluster.storages["local"].content = ("iso", "vztmpl", "backup")
    for node in cluster.nodes:
        cluster.storages["local"].on(node).clear()
    users = cluster.users
    del users.users["slipway@pve"]
    for role in [name for name in users.roles if name.startswith("Slipway")]:
        del users.roles[role]
        users.forget(role=role)
    users.pools_changed()
    return cluster


def recordings(pve: str, nodes: Mapping[str, str], name: str | None, others: tuple[str, ...] = ()) -> Cluster:
    """The state the recordings of the real servers start from."""
    cluster = Cluster(pve, name)
    cluster.ha_manager = False
    cluster.new_certificates = False  # Debian's firmware
    known = ("pve1", "pve2", "pve8") if name else tuple(RECORDED_HOSTS)
    for number, (node_name, address) in enumerate(nodes.items(), 1):
        node = Node(node_name, address, number, cpus=2, memory=25_276_502_016, ifupdown2=False)
        node.interfaces = {
            "eno1": ethernet(active=name is not None),
            "vmbr0": bridge(f"{address}/24", "10.77.0.1", True, "eno1"),
            "vmbr1": bridge(priority=5),
        }
        node.dns = {"dns1": "10.77.0.1", "search": "lab.local"}
        node.hosts = hosts_file((ip, other, "lab.local") for other, ip in RECORDED_HOSTS.items() if other in known)
        cluster.nodes[node_name] = node
    cluster.storages = {
        "local": Storage(
            "local",
            "dir",
            ("iso", "vztmpl", "backup", "import", "snippets"),
            "/var/lib/vz",
            options={"prune-backups": "keep-all=1"},
        ),
        "data": Storage("data", "dir", ("images", "rootdir", "iso", "snippets"), "/srv/data"),
        "shared": Storage("shared", "dir", ("images", "iso"), "/lab/shared-pve", shared=True),
    }
    if name is None:
        cluster.storages["shared"].path = f"/lab/shared-{next(iter(nodes))}"
    cluster.known_hosts = set(others)
    pool(cluster, "lab")
    users = cluster.users
    users.users = {"root@pam": User("root@pam", ROOT_PASSWORD)}
    for user in ("ci", "low", "audit", "ops"):
        users.users[f"{user}@pve"] = User(f"{user}@pve", "secret12345")
    users.users["ci@pve"].tokens = {
        "full": Token("11111111-1111-4111-8111-111111111111", False),
        "sep": Token("22222222-2222-4222-8222-222222222222", True),
    }
    users.grant("/", "user", "ci@pve", "Administrator")
    users.grant("/", "user", "audit@pve", "PVEAuditor")
    users.grant("/pool/lab", "user", "ops@pve", "PVEVMAdmin")
    users.grant("/storage/data", "user", "ops@pve", "PVEDatastoreUser")
    users.grant("/sdn/zones/localnetwork/vmbr0", "user", "ops@pve", "PVESDNUser")
    return cluster


def from_json(data: Mapping[str, Any], pve: str) -> Cluster:
    """A scenario file: {"nodes": {...}, "storages": {...}, "pools": [...], "users": {...}, "acl": [...], "vms": [...]}.

    `"base": "lab"` starts from a built-in one and adds to it.
    """
    cluster = build(str(data["base"]), pve) if data.get("base") else Cluster(pve, data.get("name"))
    for number, (name, info) in enumerate(data.get("nodes", {}).items(), len(cluster.nodes) + 1):
        node = Node(name, info["ip"], number, info.get("cpus", 64), info.get("memory", 256 * GIB))
        node.interfaces = info.get("interfaces") or {"vmbr0": bridge(vlan_aware=True)}
        node.dns = info.get("dns", {})
        cluster.nodes[name] = node
    for name, info in data.get("storages", {}).items():
        cluster.storages[name] = Storage(
            name,
            info["type"],
            tuple(info["content"]),
            info.get("path"),
            bool(info.get("shared")),
            tuple(info["nodes"]) if info.get("nodes") else None,
            info.get("options", {}),
        )
    for info in data.get("volumes", []):
        storage = cluster.storages[info["volid"].partition(":")[0]]
        nodes = [""] if storage.shared else info.get("nodes", list(cluster.nodes))
        for node_name in nodes:
            volume = Volume(
                info["volid"], info["content"], info["format"], info["size"], info.get("vmid"), base=info.get("base")
            )
            storage.on(node_name)[info["volid"]] = volume
    for name in data.get("pools", []):
        pool(cluster, name)
    for name, info in data.get("users", {}).items():
        tokens = {
            key: Token(token["secret"], bool(token.get("privsep", 1))) for key, token in info.get("tokens", {}).items()
        }
        cluster.users.users[name] = User(name, info.get("password"), tokens=tokens)
    for entry in data.get("acl", []):
        cluster.users.grant(
            entry["path"], entry["type"], entry["ugid"], entry["roleid"], bool(entry.get("propagate", 1))
        )
    for info in data.get("vms", []):
        vm = Vm(info["vmid"], info["node"], dict(info["conf"]))
        cluster.vms[vm.vmid] = vm
        if info.get("pool"):
            cluster.pools[info["pool"]]["vms"].add(vm.vmid)
    cluster.options.update(data.get("options", {}))
    cluster.users.pools_changed()
    cluster.users.changed()
    return cluster


def build(scenario: str | Mapping[str, Any] | Path, pve: str) -> Cluster:
    cluster = _build(scenario, pve)
    for node in cluster.nodes.values():
        node.hosts = node.hosts or hosts_file(
            (other.ip, other.name, str(other.dns.get("search") or "")) for other in cluster.nodes.values()
        )
    return cluster


def hosts_file(entries: Iterable[tuple[str, str, str]]) -> str:
    """/etc/hosts as the installer and its administrator left it."""
    lines = [f"{ip} {name}.{domain} {name}" if domain else f"{ip} {name}" for ip, name, domain in entries]
    return "127.0.0.1 localhost\n" + "".join(f"{line}\n" for line in lines)


def _build(scenario: str | Mapping[str, Any] | Path, pve: str) -> Cluster:
    if isinstance(scenario, Mapping):
        return from_json(scenario, pve)
    if scenario == "lab":
        return lab(pve)
    if scenario == "fresh":
        return fresh(pve)
    if scenario == "recordings-8.4":
        return recordings(pve, {"pve8": "10.77.0.21"}, None, ("pve1", "pve2"))
    if scenario == "recordings-9.1":
        return recordings(pve, {"pve1": "10.77.0.11", "pve2": "10.77.0.12"}, "labcl")
    if scenario == "recordings-9.2":
        return recordings(pve, {"pve9": "10.77.0.31"}, None, ("pve1", "pve2", "pve8"))
    return from_json(json.loads(Path(scenario).read_text()), pve)
