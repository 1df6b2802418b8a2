# SPDX-License-Identifier: GPL-3.0-or-later
"""Clone, template, move disk, migrate."""

from __future__ import annotations

import re
from typing import Any

from .config import (
    DEVICE,
    check_device,
    is_cdrom,
    is_cloudinit,
    is_drive,
    is_net,
    is_unused,
    parse_drive,
    parse_net,
    print_drive,
    print_net,
    read_options,
)
from .errors import ApiError, die, param_error
from .formats import format_size
from .routing import Request, api
from .state import Cluster, Storage, Vm, Volume, vm_image
from .tasks import Killed, Task
from .vms import check_pool
from .volumes import (
    CLOUDINIT_SIZE,
    allocate,
    copy_seconds,
    disk_name,
    file_based,
    file_path,
    free_disk_name,
    free_volume,
    pick_format,
    progress,
)

NOT_CLONED = ("lock", "parent", "snaptime", "vmstate", "runningmachine", "template", "digest", "description", "name")


# -- clone ---------------------------------------------------------------------------------------
@api("POST", "/nodes/{node}/qemu/{vmid}/clone")
def clone(request: Request) -> Any:
    cluster, params = request.cluster, request.params
    node, vmid, newid = request.node, request.vmid, int(params["newid"])
    pool, target, storage_id = params.get("pool"), params.get("target"), params.get("storage")
    check_pool(request, pool)
    if storage_id:
        storage = cluster.storage(str(storage_id), node)
        request.need(f"/storage/{storage_id}", ["Datastore.AllocateSpace"])
        if "images" not in storage.content:
            raise param_error({"storage": f"storage '{storage_id}' does not support vm images"})
    if target is not None:
        if target not in cluster.nodes:
            raise die(f"no such cluster node '{target}'")
        if target == node:
            target = None
        elif storage_id and not cluster.storage(str(storage_id)).available(str(target)):
            raise die(f"storage '{storage_id}' is not available on node '{target}'")
        elif storage_id and not cluster.storage(str(storage_id)).shared:
            raise die(f"can't clone to non-shared storage '{storage_id}'")
    cluster.check_quorum()

    with cluster.vm_flock(vmid, 1):
        vm = cluster.vm(vmid, node, f"unable to find configuration file for VM {vmid} on node '{node}'")
        if vm.lock:
            raise die(f"VM is locked ({vm.lock})")
        source = _source(vm, params.get("snapname"))
        template = bool(vm.conf.get("template"))
        full = bool(params["full"]) if "full" in params else not template
        if not full:
            for option in ("storage", "format"):
                if params.get(option) is not None:
                    raise die(f"parameter '{option}' not allowed for linked clones")
        _check_storages(request, vm, source, storage_id)
        if newid in cluster.vms:
            raise die(f"unable to create VM {newid}: config file already exists")
        if not full:
            _check_linkable(cluster, vm, source)
        # what matters is where the disks are now, not where the copies go
        if target is not None and not _all_shared(cluster, source, str(target)):
            raise die(f"can't clone VM to node '{target}' (VM uses local storage)")
        copy = Vm(newid, node, {"lock": "clone", "description": " qmclone temporary file"})
        cluster.vms[newid] = copy

    def work(task: Task) -> None:
        job = CloneJob(request, task, vm, copy, source, full)
        with cluster.vm_flock(newid, 1):
            try:
                job.run()
            except Killed:
                raise  # nobody is left to clean up
            except BaseException as error:
                job.undo()
                if isinstance(error, ApiError):
                    raise die(f"clone failed: {error.text()}") from error
                raise
            if target is not None:
                copy.node = str(target)
            if pool and pool in cluster.pools:
                cluster.pools[pool]["vms"].add(newid)
                cluster.users.pools_changed()

    return request.task("qmclone", vmid, work)


def _source(vm: Vm, snapshot: Any) -> dict[str, Any]:
    if not snapshot:
        return dict(vm.conf)
    if snapshot not in vm.snapshots:
        raise die(f"snapshot '{snapshot}' does not exist")
    return dict(vm.snapshots[str(snapshot)])


def _drives(cluster: Cluster, conf: dict[str, Any]) -> list[tuple[str, dict[str, str]]]:
    return [(name, parse_drive(cluster, name, str(conf[name]))) for name in sorted(conf) if is_drive(name)]


def _check_storages(request: Request, vm: Vm, conf: dict[str, Any], storage_id: Any) -> None:
    for _, drive in _drives(request.cluster, conf):
        if is_cdrom(drive) and not is_cloudinit(drive):
            continue
        name = str(storage_id or drive["file"].partition(":")[0])
        request.need(f"/storage/{name}", ["Datastore.AllocateSpace"])
    for name, value in conf.items():
        if DEVICE.fullmatch(name) and not name.startswith("serial"):
            check_device(request, vm.vmid, None, name, str(value))
        if is_net(name):
            bridge = read_options(request.cluster, name, str(value))
            if "bridge" in bridge and not request.auth.root:
                path = f"/sdn/zones/localnetwork/{bridge['bridge']}"
                if not request.may(path, ["SDN.Use"]):
                    request.need(f"{path}/{bridge['tag']}" if "tag" in bridge else path, ["SDN.Use"])


def _all_shared(cluster: Cluster, conf: dict[str, Any], target: str) -> bool:
    for _, drive in _drives(cluster, conf):
        storage = cluster.storages.get(drive["file"].partition(":")[0])
        if storage is not None and (not storage.shared or not storage.available(target)):
            return False
    return True


def _check_linkable(cluster: Cluster, vm: Vm, conf: dict[str, Any]) -> None:
    for name, drive in _drives(cluster, conf):
        if is_cdrom(drive):
            continue
        volid = drive["file"]
        if not re.search(r"[:/]base-", volid):
            raise die(f"Linked clone feature is not supported for '{volid}' ({name})")


class CloneJob:
    """The work of one clone: configuration first, then disk by disk; undone as a whole when it fails."""

    def __init__(self, request: Request, task: Task, vm: Vm, copy: Vm, source: dict[str, Any], full: bool) -> None:
        self.request, self.task, self.vm, self.copy, self.source, self.full = request, task, vm, copy, source, full
        self.cluster = request.cluster
        self.created: list[str] = []

    def run(self) -> None:
        task, params = self.task, self.request.params
        task.say(f"creating a clone of VM {self.vm.vmid} with ID {self.copy.vmid}")
        conf = self._config()
        for name, drive in _drives(self.cluster, self.source):
            if is_cdrom(drive) and not is_cloudinit(drive):
                conf[name] = self.source[name]
                continue
            conf[name] = self._drive(name, drive)
        task.live()
        conf["boot"] = self.source.get("boot", " ")
        if params.get("description") is not None:
            conf["description"] = params["description"]
        elif "description" in self.source:
            conf["description"] = self.source["description"]
        if conf.get("description") == "":
            del conf["description"]
        with self.cluster.unlocked():
            if vm_image(self.cluster, self.vm):
                self.cluster.machines.clone_disk(self.vm.vmid, self.copy.vmid)
        self.copy.conf = conf
        self.copy.touch()

    def _config(self) -> dict[str, Any]:
        conf: dict[str, Any] = {}
        for name, value in self.source.items():
            if name in NOT_CLONED or is_drive(name) or is_unused(name):
                continue
            if is_net(name):
                net = parse_net(self.cluster, name, str(value))
                net["macaddr"] = self.cluster.new_mac()
                value = print_net(net)
            conf[name] = value
        smbios = read_options(self.cluster, "smbios1", str(conf.get("smbios1", "")))
        smbios["uuid"] = self.cluster.new_uuid()
        conf["smbios1"] = ",".join(f"{key}={smbios[key]}" for key in sorted(smbios))
        if "vmgenid" in conf:
            conf["vmgenid"] = self.cluster.new_uuid()
        source_name = self.source.get("name")
        conf["name"] = self.request.params.get("name") or f"Copy-of-VM-{source_name or self.vm.vmid}"
        return conf

    def _drive(self, name: str, drive: dict[str, str]) -> str:
        drive = dict(drive)
        volid = drive["file"]
        wanted = self.request.params.get("storage")
        volume = self.cluster.volume(volid, self.vm.node)
        if volume is None:
            raise die(f"volume '{volid}' does not exist")
        if not self.full and not is_cloudinit(drive):
            self.task.say(f"create linked clone of drive {name} ({volid})")
            drive["file"] = self._linked(volume).volid
            return print_drive(drive)
        storage = self.cluster.storage(str(wanted or volid.partition(":")[0]), self.vm.node)
        fmt = pick_format(storage, self._format(storage, volume))
        self.task.say(f"create full clone of drive {name} ({volid})")
        size = CLOUDINIT_SIZE if is_cloudinit(drive) else volume.size
        new_name = disk_name(storage, self.copy.vmid, "cloudinit", fmt) if is_cloudinit(drive) else None
        made = allocate(self.cluster, self.task, storage, self.vm.node, self.copy.vmid, size, fmt, new_name)
        self.created.append(made.volid)
        made.base = volume.base
        self.task.say(f"allocated target volume '{made.volid}'")
        if not is_cloudinit(drive):
            self._copy(volume, made)
        drive["file"], drive["size"] = made.volid, format_size(size)
        return print_drive(drive)

    def _format(self, storage: Storage, volume: Volume) -> str | None:
        wanted = self.request.params.get("format")
        if wanted:
            return str(wanted)
        return volume.format if file_based(storage) else None

    def _copy(self, source: Volume, made: Volume) -> None:
        try:
            progress(self.task, source.size, copy_seconds(source.size))
        except ApiError:
            raise
        except Exception:
            storage = self.cluster.storage(source.volid.partition(":")[0])
            target = self.cluster.storage(made.volid.partition(":")[0])
            raise die(
                f"copy failed: command '/usr/bin/qemu-img convert -p -n -f {source.format} -O {made.format} "
                f"{file_path(storage, source.volid)} zeroinit:{file_path(target, made.volid)}' failed: "
                "interrupted by signal"
            ) from None

    def _linked(self, base: Volume) -> Volume:
        storage = self.cluster.storage(base.volid.partition(":")[0], self.vm.node)
        with self.cluster.storage_lock(storage, self.vm.node):
            fmt = "qcow2" if file_based(storage) else "raw"
            plain = free_disk_name(self.cluster, storage, self.vm.node, self.copy.vmid, fmt)
            volid = f"{base.volid}/{plain.partition(':')[2]}"
            made = Volume(
                volid, "images", fmt, base.size, self.copy.vmid, parent=base.volid, base=base.base, used=528384
            )
            storage.on(self.vm.node)[volid] = made
            self.created.append(volid)
            self.task.say(
                f"clone {base.volid}: images, {plain.partition(':')[2].rsplit('/', 1)[-1]}, {self.copy.vmid} to "
                f"{plain.partition(':')[2].rsplit('/', 1)[-1]} (base={base.volid.partition(':')[2]})"
            )
            self.task.work(storage.lock_seconds)
        return made

    def undo(self) -> None:
        for volid in self.created:
            free_volume(self.cluster, self.vm.node, volid)
        self.cluster.vms.pop(self.copy.vmid, None)


# -- template ------------------------------------------------------------------------------------
@api("POST", "/nodes/{node}/qemu/{vmid}/template")
def template(request: Request) -> Any:
    cluster, vmid = request.cluster, request.vmid
    disk = request.params.get("disk")
    with cluster.vm_flock(vmid):
        vm = cluster.vm(vmid, request.node)
        if vm.lock:
            raise die(f"VM is locked ({vm.lock})")
        if vm.snapshots:
            raise die("unable to create template, because VM contains snapshots")
        if vm.conf.get("template") and not disk:
            raise die("you can't convert a template to a template")
        if vm.running:
            raise die("you can't convert a VM to template if VM is running")

    def work(task: Task) -> None:
        with cluster.vm_flock(vmid):
            task.work(0.3)
            vm.conf["template"] = 1
            for name, drive in _drives(cluster, vm.conf):
                if is_cdrom(drive) or (disk and name != disk):
                    continue
                drive["file"] = to_base(cluster, vm, drive["file"])
                vm.conf[name] = print_drive(drive)
            vm.touch()

    return request.task("qmtemplate", vmid, work)


def to_base(cluster: Cluster, vm: Vm, volid: str) -> str:
    storage = cluster.storage(volid.partition(":")[0], vm.node)
    volumes = storage.on(vm.node)
    new = re.sub(rf"vm-({vm.vmid})-([^/]*)$", r"base-\1-\2", volid)
    if new != volid and volid in volumes:
        volume = volumes.pop(volid)
        volume.volid = new
        volumes[new] = volume
    return new


# -- move disk -----------------------------------------------------------------------------------
@api("POST", "/nodes/{node}/qemu/{vmid}/move_disk")
def move_disk(request: Request) -> Any:
    cluster, params, vmid = request.cluster, request.params, request.vmid
    target_vmid, storage_id, name = params.get("target-vmid"), params.get("storage"), str(params["disk"])
    if (target_vmid is None) == (storage_id is None):
        text = "either set 'storage' or 'target-vmid', but not both"
        if target_vmid is None:
            text = "both 'storage' and 'target-vmid' missing, either needs to be set"
        raise param_error({"target-vmid": text, "storage": text})
    if target_vmid is not None:
        return _reassign(request, int(target_vmid), name)
    with cluster.vm_flock(vmid):
        vm = cluster.vm(vmid, request.node)
        if vm.lock:
            raise die(f"VM is locked ({vm.lock})")
        if params.get("digest") and params["digest"] != vm.digest:
            raise die("checksum mismatch (file change by other user?)")
        if name not in vm.conf:
            raise die(f"disk '{name}' does not exist")
        drive = parse_drive(cluster, name, str(vm.conf[name]))
        if is_cdrom(drive) and not is_cloudinit(drive):
            raise die("you can't move a cdrom")
        if ":" not in drive["file"]:
            raise die(f"disk '{name}' has no associated volume")
        old_volume = cluster.volume(drive["file"], vm.node)
        if old_volume is None:
            raise die(f"volume '{drive['file']}' does not exist")
        source_id = drive["file"].partition(":")[0]
        fmt = params.get("format")
        request.need(f"/storage/{storage_id}", ["Datastore.AllocateSpace"])
        if source_id == storage_id and (not fmt or fmt == old_volume.format):
            raise die("you can't move to the same storage with same format")
        storage = cluster.storage(str(storage_id), vm.node)
        delete = bool(params.get("delete"))

    def work(task: Task) -> None:
        with cluster.vm_flock(vmid):
            task.say(f"create full clone of drive {name} ({drive['file']})")
            wanted = str(fmt) if fmt else (old_volume.format if file_based(storage) else None)
            made = allocate(cluster, task, storage, vm.node, vmid, old_volume.size, pick_format(storage, wanted))
            try:
                made.base = old_volume.base
                progress(task, old_volume.size, copy_seconds(old_volume.size))
            except BaseException:
                free_volume(cluster, vm.node, made.volid)
                raise
            old = drive["file"]
            vm.conf[name] = print_drive({**drive, "file": made.volid, "size": format_size(made.size)})
            if delete:
                free_volume(cluster, vm.node, old)
            else:
                from .vmconfig import keep_volume

                keep_volume(cluster, vm, old)
            vm.touch()

    return request.task("qmmove", vmid, work)


def _reassign(request: Request, target_vmid: int, name: str) -> Any:
    cluster, vmid, params = request.cluster, request.vmid, request.params
    new_name = str(params.get("target-disk") or name)
    request.need(f"/vms/{target_vmid}", ["VM.Config.Disk"])
    if target_vmid == vmid:
        raise param_error({"target-vmid": "must be different than source VMID to reassign disk"})
    if vmid not in cluster.vms:
        raise die(f"could not find VM {vmid}")
    target = cluster.vms.get(target_vmid)
    if target is None:
        raise die(f"could not find target VM {target_vmid}")
    vm = cluster.vms[vmid]
    if target.node != vm.node:
        raise die("Both VMs need to be on the same node")
    vm = cluster.vm(vmid, request.node)
    for one in (vm, target):
        if one.lock:
            raise die(f"VM is locked ({one.lock})")
    if vm.conf.get("template") or target.conf.get("template"):
        raise die("Can't move disks from or to template VMs")
    if name not in vm.conf:
        raise die(f"Disk '{name}' for VM '{vmid}' does not exist")
    if new_name in target.conf:
        raise die(f"Target disk key '{new_name}' is already in use for VM '{target_vmid}'")
    drive = parse_drive(cluster, "unused0" if is_unused(name) else name, str(vm.conf[name]))
    if is_cdrom(drive) and not is_cloudinit(drive):
        raise die("CD drive contents can't be moved to another VM")
    request.need(f"/storage/{drive['file'].partition(':')[0]}", ["Datastore.AllocateSpace"])
    if vm.running and not is_unused(name):
        raise die("Cannot move disk to another VM while the source VM is running - detach first")

    def work(task: Task) -> None:
        with cluster.vm_flock(vmid), cluster.vm_flock(target_vmid):
            storage = cluster.storage(drive["file"].partition(":")[0], vm.node)
            volumes = storage.on(vm.node)
            volume = volumes.pop(drive["file"])
            volume.volid = free_disk_name(cluster, storage, vm.node, target_vmid, volume.format)
            volume.vmid = target_vmid
            volumes[volume.volid] = volume
            task.say(f"moving disk '{name}' from VM '{vmid}' to '{target_vmid}'")
            del vm.conf[name]
            target.conf[new_name] = (
                volume.volid if is_unused(new_name) else print_drive({**drive, "file": volume.volid})
            )
            vm.touch()
            target.touch()

    return request.task("qmmove", f"{vmid}-{name}>{target_vmid}-{new_name}", work)


# -- migrate -------------------------------------------------------------------------------------
def _local_disks(cluster: Cluster, vm: Vm) -> list[dict[str, Any]]:
    result = []
    for name, drive in _drives(cluster, vm.conf):
        storage = cluster.storages.get(drive["file"].partition(":")[0])
        if storage is None or storage.shared:
            continue
        volume = cluster.volume(drive["file"], vm.node)
        result.append(
            {
                "volid": drive["file"],
                "cdrom": int(is_cdrom(drive)),
                "drivename": name,
                "size": volume.size if volume else 0,
                "is_attached": 1,
                "is_unused": 0,
                "is_vmstate": 0,
                "is_tpmstate": int(name == "tpmstate0"),
                "replicate": 1,
                "shared": 0,
            }
        )
    return result


@api("GET", "/nodes/{node}/qemu/{vmid}/migrate")
def migrate_check(request: Request) -> Any:
    cluster = request.cluster
    vm = cluster.vm(request.vmid, request.node)
    data: dict[str, Any] = {
        "running": int(vm.running),
        "local_disks": _local_disks(cluster, vm),
        "local_resources": [],
        "mapped-resources": [],
        "mapped-resource-info": {},
    }
    if not vm.running:
        data["allowed_nodes"] = [name for name, node in cluster.nodes.items() if name != vm.node and node.online]
        data["not_allowed_nodes"] = {}
    return data


def _move_node(cluster: Cluster, task: Task, vm: Vm, target: str) -> None:
    """The configuration, and what lies on node-local storages, moves."""
    for disk in _local_disks(cluster, vm):
        storage = cluster.storage(disk["volid"].partition(":")[0])
        volume = storage.on(vm.node).pop(disk["volid"], None)
        if volume is not None:
            storage.on(target)[disk["volid"]] = volume
    vm.node = target


@api("POST", "/nodes/{node}/qemu/{vmid}/migrate")
def migrate(request: Request) -> Any:
    cluster, params, vmid = request.cluster, request.params, request.vmid
    target = str(params["target"])
    if target == request.node:
        raise param_error({"target": "target is local node."})
    cluster.check_quorum()
    if target not in cluster.nodes:
        raise die(f"no such cluster node '{target}'")
    for option in ("force", "migration_type", "migration_network"):
        if option in params and request.auth.ident != "root@pam":
            raise param_error({option: "Only root may use this option."})
    vm = cluster.vm(vmid, request.node)
    if vm.lock:
        raise die(f"VM is locked ({vm.lock})")
    if vm.running and not params.get("online"):
        raise die("can't migrate running VM without --online")
    if params.get("targetstorage"):
        name = str(params["targetstorage"]).split(":")[-1]
        if name not in ("1", ""):
            request.need(f"/storage/{name}", ["Datastore.AllocateSpace"])
    else:
        for _, drive in _drives(cluster, vm.conf):
            if ":" in drive["file"]:
                cluster.storage(drive["file"].partition(":")[0], target)
    if f"vm:{vmid}" in cluster.ha_resources:
        return request.task("hamigrate", vmid, lambda task: _move_node(cluster, task, vm, target))

    def work(task: Task) -> None:
        with cluster.vm_flock(vmid):
            task.say(f"starting migration of VM {vmid} to node '{target}' ({cluster.nodes[target].ip})")
            if not cluster.nodes[target].online:
                raise die("Can't connect to destination address using public key")
            vm.conf["lock"] = "migrate"
            vm.touch()
            try:
                local = [
                    disk for disk in _local_disks(cluster, vm) if not disk["cdrom"] or "cloudinit" in disk["volid"]
                ]
                if vm.running and local and not params.get("with-local-disks"):
                    raise die("can't live migrate attached local disks without with-local-disks option")
                for disk in local:
                    task.say(f"copying local disk image {disk['volid']}")
                    task.work(copy_seconds(disk["size"]))
                _move_node(cluster, task, vm, target)
            finally:
                vm.conf.pop("lock", None)
                vm.touch()
            task.say("migration finished successfully (duration 00:00:02)")

    return request.task("qmigrate", vmid, work)
