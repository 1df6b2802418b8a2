# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the simulated cluster, under one monitor.

Everything that reads or changes state runs while holding `Cluster.lock`; whoever waits (task time, file locks,
machines) gives it up meanwhile. So each step is atomic, and waits are real: two requests contend for a VM's file lock
as they do on the real server.
"""

from __future__ import annotations

import hashlib
import random
import threading
import time
import uuid
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from .errors import ApiError, die

if TYPE_CHECKING:
    from ..machines.api import Machines
    from .tasks import Tasks

GIB = 1 << 30
QEMU_VERSION = "10.0.2"
RELEASES = {"8.4": ("8.4.21", "8.4"), "9.1": ("9.1.7", "9.1"), "9.2": ("9.2.11", "9.2")}
REPOID = "16b139a0ab12cd34"
FLOCK_TIMEOUT = 10.0
STATISTICS_LIFETIME = 300.0  # pmxcfs forgets what pvestatd told longer ago (rrd_entry_is_old)


@dataclass
class Volume:
    """One volume of a storage. `base` names the image it descends from (`debian13`): what the machines start from."""

    volid: str
    content: str
    format: str
    size: int
    vmid: int | None = None
    parent: str | None = None
    ctime: int = field(default_factory=lambda: int(time.time()))
    base: str | None = None
    used: int = 4096  # blocks on the disk
    file_size: int | None = None  # of an image file, whose `size` is the virtual one
    data: bytes | None = None  # what was uploaded, when small enough to be a seed image
    snapshots: list[str] = field(default_factory=list)


@dataclass
class Storage:
    """One storage of the cluster; node-local ones have a set of volumes per node."""

    name: str
    type: str
    content: tuple[str, ...]
    path: str | None = None
    shared: bool = False
    nodes: tuple[str, ...] | None = None
    options: dict[str, Any] = field(default_factory=dict)
    disabled: bool = False
    down_on: set[str] = field(default_factory=set)  # nodes that can't mount it
    volumes: dict[str, dict[str, Volume]] = field(default_factory=dict)
    total: int = 1000 * GIB
    lock_seconds: float = 0.05  # how long an allocation or a linked clone keeps the storage's lock

    def on(self, node: str) -> dict[str, Volume]:
        return self.volumes.setdefault("" if self.shared else node, {})

    def available(self, node: str) -> bool:
        return self.nodes is None or node in self.nodes


@dataclass
class Node:
    name: str
    ip: str
    nodeid: int
    cpus: int = 64
    memory: int = 256 * GIB
    cpu_flags: str = (
        "fpu vme de pse tsc msr pae mce cx8 sse sse2 ht syscall nx lm pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe"
        " popcnt aes xsave avx f16c rdrand hypervisor lahf_lm abm bmi1 avx2 bmi2 vmx"
    )
    offline_since: float | None = None  # corosync has lost it
    silent_since: float | None = None  # its pvestatd hangs, as it does on dead network storage; all else works
    proxy: str | None = None  # "refused" (595) or "frozen" (596): what other nodes' proxies run into
    fingerprint: str = ""
    interfaces: dict[str, dict[str, Any]] = field(default_factory=dict)
    new_interfaces: dict[str, dict[str, Any]] | None = None  # written, but not applied yet
    ifupdown2: bool = True  # Proxmox's own ifupdown2 package is there
    hosts: str | None = None  # /etc/hosts, when it was written
    timezone: str = "UTC"
    dns: dict[str, str] = field(default_factory=dict)
    apt: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    config: dict[str, Any] = field(default_factory=dict)
    started: float = field(default_factory=time.time)

    @property
    def online(self) -> bool:
        return self.offline_since is None

    @online.setter
    def online(self, value: bool) -> None:
        if value != self.online:
            self.offline_since = None if value else time.time()

    @property
    def last_statistics(self) -> float:
        """When pvestatd last told something; what it told is shown for a while."""
        return min([time.time(), *(since for since in (self.offline_since, self.silent_since) if since is not None)])

    @property
    def has_statistics(self) -> bool:
        return time.time() - self.last_statistics < STATISTICS_LIFETIME


@dataclass
class Vm:
    vmid: int
    node: str
    conf: dict[str, Any] = field(default_factory=dict)
    pending: dict[str, Any] = field(default_factory=dict)
    pending_delete: dict[str, bool] = field(default_factory=dict)  # option -> force
    snapshots: dict[str, dict[str, Any]] = field(default_factory=dict)
    cloudinit: dict[str, Any] = field(default_factory=dict)  # what the generated drive was made from
    running: bool = False
    paused: bool = False
    pid: int = 0
    started: float = 0.0
    running_conf: dict[str, Any] = field(default_factory=dict)
    created: float = field(default_factory=time.time)
    changed: float = 0.0  # when it was last switched on or off
    booted_from: str | None = None  # the volume the machine's disk stands for
    _digest: str | None = None

    def touch(self) -> None:
        self._digest = None

    @property
    def digest(self) -> str:
        if self._digest is None:
            self._digest = hashlib.sha1(self.render().encode()).hexdigest()
        return self._digest

    def render(self) -> str:
        """The configuration file."""
        parts = [_section(self.conf)]
        if self.pending or self.pending_delete:
            pending = dict(self.pending)
            if self.pending_delete:
                names = [("!" if force else "") + name for name, force in sorted(self.pending_delete.items())]
                pending["delete"] = ",".join(names)
            parts.append("[PENDING]\n" + _section(pending))
        if self.cloudinit:
            parts.append("[special:cloudinit]\n" + _section(self.cloudinit))
        for name in sorted(self.snapshots):
            parts.append(f"[{name}]\n" + _section(self.snapshots[name]))
        return "\n".join(parts)

    def effective(self, key: str, default: Any = None) -> Any:
        """The value a configuration read shows: pending first."""
        if key in self.pending:
            return self.pending[key]
        if key in self.pending_delete:
            return default
        return self.conf.get(key, default)

    @property
    def name(self) -> str:
        return str(self.conf.get("name") or f"VM {self.vmid}")

    @property
    def lock(self) -> str | None:
        return self.conf.get("lock")


def _section(conf: dict[str, Any]) -> str:
    text = ""
    description = conf.get("description")
    if description:
        text = "".join(f"#{line.replace('%', '%25')}\n" for line in str(description).split("\n"))
    return text + "".join(f"{key}: {conf[key]}\n" for key in sorted(conf) if key not in ("description", "digest"))


class Cluster:
    """All state of one simulator."""

    def __init__(self, pve: str = "9.2", name: str | None = None, speed: float = 0.0) -> None:
        self.pve = pve
        self.version = tuple(int(part) for part in pve.split("."))
        self.name = name
        self.speed = speed  # scale of simulated work; 0 = as fast as possible, 1 = like a real node
        self.stats_interval = 0.0  # pvestatd's period; 0 = lists are always up to date
        self.login_delay = 0.0  # a real node answers 401 only after 3 s
        self.agent_silence = 0.0  # a silent guest agent is noticed after 3.1 s
        self.lock = threading.RLock()
        self.nodes: dict[str, Node] = {}
        self.storages: dict[str, Storage] = {}
        self.vms: dict[int, Vm] = {}
        self.pools: dict[str, dict[str, Any]] = {}
        self.ha_resources: dict[str, dict[str, Any]] = {}
        self.ha_manager = True  # its daemons run
        self.ha_groups: dict[str, dict[str, Any]] = {}
        self.ha_rules: dict[str, dict[str, Any]] = {}
        self.backup_jobs: dict[str, dict[str, Any]] = {}
        self.sdn: dict[str, dict[str, dict[str, Any]]] = {}  # kind of object -> ID -> configuration
        self.sdn_running: dict[str, dict[str, dict[str, Any]]] = {}  # the same, as last applied
        self.options: dict[str, Any] = {}
        self.firewall: dict[Hashable, dict[str, Any]] = {}
        self.new_certificates = True  # the firmware of its nodes has those of 2023
        self.quorate = True
        self.machines: Machines
        self.tasks: Tasks
        self.flock_timeout = FLOCK_TIMEOUT
        self.storage_timeout = 10.0  # who waits longer for a storage's lock gives up (in simulated time)
        self.known_hosts: set[str] = set()  # names that resolve but are no nodes of this cluster
        self._flocks: dict[object, threading.Condition] = {}
        self._flock_owner: dict[object, tuple[int, int]] = {}
        self._closed = False
        self._random = random.SystemRandom()
        from .auth import Users  # here: auth needs Cluster's type

        self.users = Users(self)

    # -- waiting ----------------------------------------------------------------------------------
    @contextmanager
    def unlocked(self) -> Iterator[None]:
        """Give up the monitor while waiting for the outside (a machine, a clock)."""
        saved = self.lock._release_save()  # type: ignore[attr-defined]
        try:
            yield
        finally:
            self.lock._acquire_restore(saved)  # type: ignore[attr-defined]

    def sleep(self, seconds: float) -> None:
        if seconds > 0 and not self._closed:
            with self.unlocked():
                time.sleep(seconds)

    @contextmanager
    def flock(self, key: object, message: str, timeout: float) -> Iterator[None]:
        """A re-entrant (per thread) lock file: waiters give up after `timeout` seconds."""
        me = threading.get_ident()
        condition = self._flocks.setdefault(key, threading.Condition(self.lock))
        owner = self._flock_owner.get(key)
        busy = owner is not None and owner[0] != me
        if busy and not condition.wait_for(lambda: key not in self._flock_owner or self._closed, timeout):
            raise ApiError(500, message)
        depth = self._flock_owner.get(key, (me, 0))[1]
        self._flock_owner[key] = (me, depth + 1)
        try:
            yield
        finally:
            if depth:
                self._flock_owner[key] = (me, depth)
            else:
                self._flock_owner.pop(key, None)
                condition.notify()

    def vm_flock(self, vmid: int, timeout: float | None = None) -> Any:
        """The file lock of a VM's configuration."""
        message = f"can't lock file '/var/lock/qemu-server/lock-{vmid}.conf' - got timeout\n"
        return self.flock(("vm", vmid), message, self.flock_timeout if timeout is None else timeout)

    def storage_lock(self, storage: Storage, node: str) -> Any:
        """Allocation lock: cluster-wide for shared storages, per node for the others."""
        # as the work under the lock is scaled, so is the waiting; at full speed there is nothing to wait for
        timeout = self.storage_timeout * self.speed if self.speed else 600.0
        if storage.shared:
            message = f"cfs-lock 'storage-{storage.name}' error: got lock request timeout\n"
            return self.flock(("cfs", storage.name), message, timeout)
        message = f"can't lock file '/var/lock/pve-manager/pve-storage-{storage.name}' - got timeout\n"
        return self.flock(("storage", storage.name, node), message, timeout)

    def hold_flock(self, key: object, seconds: float) -> None:
        """Fault injection: something else holds a lock file for a while."""

        def holder() -> None:
            with self.lock, self.flock(key, "", 60):
                condition = threading.Condition(self.lock)
                condition.wait_for(lambda: self._closed, seconds)

        threading.Thread(target=holder, daemon=True).start()

    def close(self) -> None:
        with self.lock:
            self._closed = True
            for condition in self._flocks.values():
                condition.notify_all()

    @property
    def closed(self) -> bool:
        return self._closed

    # -- look-ups ---------------------------------------------------------------------------------
    def vm(self, vmid: int, node: str, message: str | None = None) -> Vm:
        vm = self.vms.get(vmid)
        if vm is None or vm.node != node:
            raise die(message or f"Configuration file 'nodes/{node}/qemu-server/{vmid}.conf' does not exist")
        return vm

    def storage(self, name: str, node: str | None = None) -> Storage:
        storage = self.storages.get(name)
        if storage is None:
            raise die(f"storage '{name}' does not exist")
        if storage.disabled:
            raise die(f"storage '{name}' is disabled")
        if node is not None and not storage.available(node):
            raise die(f"storage '{name}' is not available on node '{node}'")
        return storage

    def volume(self, volid: str, node: str) -> Volume | None:
        storage = self.storages.get(volid.partition(":")[0])
        return None if storage is None else storage.on(node).get(volid)

    def pool_of(self, vmid: int) -> str | None:
        return self.users.vm_pools.get(vmid)

    def check_quorum(self) -> None:
        if not self.quorate:
            raise die("cluster not ready - no quorum?")

    def check_writable(self, vm: Vm) -> None:
        """Without quorum the cluster file system is read-only."""
        if not self.quorate:
            pid = self._random.randint(100, 999)
            path = f"/etc/pve/nodes/{vm.node}/qemu-server/{vm.vmid}.conf.tmp.{pid}"
            raise die(f"unable to open file '{path}' - Permission denied")

    def free_vmid(self) -> int:
        bounds = dict(part.split("=", 1) for part in str(self.options.get("next-id", "")).split(",") if "=" in part)
        lower, upper = int(bounds.get("lower", 100)), int(bounds.get("upper", 1_000_000))
        for vmid in range(lower, upper):
            if vmid not in self.vms:
                return vmid
        raise die(f"unable to get any free VMID in range [{lower}, {upper - 1}]")

    # -- small generators -------------------------------------------------------------------------
    def new_mac(self) -> str:
        prefix = str(self.options.get("mac_prefix") or "BC:24:11").rstrip(":")
        known = len(prefix.split(":"))
        rest = [f"{self._random.randrange(256):02X}" for _ in range(6 - known)]
        return ":".join([prefix, *rest])

    @staticmethod
    def new_uuid() -> str:
        return str(uuid.uuid4())

    def new_pid(self) -> int:
        return self._random.randrange(1000, 4_000_000)


def vm_image(cluster: Cluster, vm: Vm) -> str | None:
    """The base name the boot disk descends from."""
    volume = boot_volume(cluster, vm)
    return None if volume is None else volume.base


def boot_volume(cluster: Cluster, vm: Vm) -> Volume | None:
    """The first disk in boot order that was made from an image."""
    from .config import disks

    order = [name for name, _ in disks(vm.conf)]
    boot = str(vm.conf.get("boot", ""))
    if boot.startswith("order="):
        wanted = [item for item in boot[len("order=") :].split(";") if item in order]
        order = wanted + [name for name in order if name not in wanted]
    for name in order:
        volume = cluster.volume(str(vm.conf[name]).split(",", 1)[0], vm.node)
        if volume is not None and volume.base:
            return volume
    return None


Handler = Callable[..., Any]
