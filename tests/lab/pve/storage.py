# SPDX-License-Identifier: GPL-3.0-or-later
"""Storage calls: configuration, status, content, upload, download."""

from __future__ import annotations

import hashlib
import re
import secrets
import time
import urllib.error
import urllib.request
from typing import Any

from .errors import ApiError, die, param_error, perm_error, wrap
from .formats import parse_size, split_list
from .images import base_of
from .routing import Request, api
from .state import Cluster, Storage, Volume
from .tasks import Task
from .volumes import FILE_TYPES, allocate, file_based, file_path, free_volume, parse_volname, volume_type

UPLOADS: dict[str, tuple[str, ...]] = {
    "iso": (".iso", ".img"),
    "vztmpl": (".tar.gz", ".tar.xz", ".tar.zst", ".tar.bz2"),
    "import": (".ova", ".ovf", ".qcow2", ".raw", ".vmdk"),
}
KEEP_BYTES = 4 << 20  # uploads up to this size are kept: seed images and snippets are
REQUIRED = {
    "dir": ["path"],
    "nfs": ["path", "server", "export"],
    "cifs": ["path", "server", "share"],
    "lvm": ["vgname"],
    "lvmthin": ["vgname", "thinpool"],
    "zfspool": ["pool"],
    "rbd": ["pool"],
    "pbs": ["server", "datastore"],
}
REQUIRED_GIVEN = {"nfs": ["server", "export"], "cifs": ["server", "share"]}
COMMON = {
    "storage",
    "type",
    "content",
    "nodes",
    "disable",
    "shared",
    "prune-backups",
    "format",
    "preallocation",
    "bwlimit",
    "max-protected-backups",
    "snapshot-as-volume-chain",
    "is_mountpoint",
    "mkdir",
    "create-base-path",
    "create-subdirs",
    "content-dirs",
}
SPECIFIC = {
    "dir": {"path"},
    "nfs": {"path", "server", "export", "options"},
    "lvm": {"vgname", "base", "saferemove", "tagged_only"},
    "cifs": {"path", "server", "share", "username", "password", "domain", "smbversion", "subdir", "options"},
    "lvmthin": {"vgname", "thinpool"},
    "zfspool": {"pool", "blocksize", "sparse", "mountpoint"},
    "rbd": {"pool", "monhost", "username", "krbd", "namespace", "data-pool", "keyring"},
    "pbs": {"server", "datastore", "username", "password", "fingerprint", "namespace", "port", "encryption-key"},
}
DEFAULT_CONTENT = {"dir": ("images", "rootdir", "vztmpl", "iso", "backup", "snippets", "import")}


def status_entry(storage: Storage, node: str) -> dict[str, Any]:
    used = sum(volume.size if not file_based(storage) else volume.used for volume in storage.on(node).values()) + (
        2 << 30
    )
    used = min(used, storage.total)
    return {"total": storage.total, "used": used, "avail": storage.total - used}


def config_digest(cluster: Cluster) -> str:
    text = repr(sorted((name, config_entry(storage)) for name, storage in cluster.storages.items()))
    return hashlib.sha1(text.encode()).hexdigest()


def config_entry(storage: Storage) -> dict[str, Any]:
    data: dict[str, Any] = {"storage": storage.name, "type": storage.type, "content": ",".join(storage.content)}
    if storage.path:
        data["path"] = storage.path
    if storage.shared:
        data["shared"] = 1
    if storage.nodes is not None:
        data["nodes"] = ",".join(storage.nodes)
    if storage.disabled:
        data["disable"] = 1
    return data | storage.options


# -- cluster-wide configuration ------------------------------------------------------------------
@api("GET", "/storage")
def storage_list(request: Request) -> Any:
    cluster, kind = request.cluster, request.params.get("type")
    digest = config_digest(cluster)
    return [
        config_entry(storage) | {"digest": digest}
        for storage in cluster.storages.values()
        if (not kind or storage.type == kind)
        and request.may(f"/storage/{storage.name}", ["Datastore.Audit", "Datastore.AllocateSpace"], any_of=True)
    ]


@api("GET", "/storage/{storage}")
def storage_get(request: Request) -> Any:
    cluster = request.cluster
    storage = cluster.storages.get(str(request.params["storage"]))
    if storage is None:
        raise die(f"storage '{request.params['storage']}' does not exist")
    return config_entry(storage) | {"digest": config_digest(cluster)}


@api("POST", "/storage")
def storage_create(request: Request) -> Any:
    cluster, params = request.cluster, dict(request.params)
    name, kind = str(params["storage"]), str(params["type"])
    required = REQUIRED_GIVEN.get(kind, REQUIRED.get(kind, []))
    for key in params:
        if key not in COMMON and kind in SPECIFIC and key not in SPECIFIC[kind]:
            raise die(f"unexpected property '{key}'")
    for key in required:
        if key not in params:
            raise die(f"missing value for required option '{key}'")
    if not cluster.quorate:
        raise die("create storage failed: cfs-lock 'file-storage_cfg' error: no quorum!")
    if name in cluster.storages:
        raise wrap("create storage", die(f"storage ID '{name}' already defined"))
    if kind in ("nfs", "cifs", "pbs"):
        raise wrap("create storage", die(f"storage '{name}' is not online"))
    content = tuple(split_list(params.get("content", ""))) or DEFAULT_CONTENT.get(kind, ("images", "rootdir"))
    options = {
        key: value
        for key, value in params.items()
        if key not in ("storage", "type", "content", "path", "shared", "nodes", "disable")
    }
    cluster.storages[name] = Storage(
        name,
        kind,
        content,
        params.get("path"),
        bool(params.get("shared")),
        _node_set(params.get("nodes")),
        options,
        bool(params.get("disable")),
    )
    return {"storage": name, "type": kind}


def _node_set(value: Any) -> tuple[str, ...] | None:
    return tuple(split_list(value)) if value else None


@api("PUT", "/storage/{storage}")
def storage_update(request: Request) -> Any:
    cluster, params = request.cluster, dict(request.params)
    name = str(params.pop("storage"))
    digest, delete = params.pop("digest", None), split_list(params.pop("delete", ""))
    storage = cluster.storages.get(name)
    if storage is None:
        raise wrap("update storage", die(f"storage '{name}' does not exist"))
    if digest and digest != config_digest(cluster):
        text = "detected modified configuration - file changed by other user? Try again."
        raise wrap("update storage", die(text))
    for key in params:
        if key not in COMMON and storage.type in SPECIFIC and key not in SPECIFIC[storage.type]:
            raise die(f"unexpected property '{key}'")
    for key in [*params, *delete]:
        value = None if key in delete else params[key]
        if key == "content":
            storage.content = tuple(split_list(value)) if value else DEFAULT_CONTENT.get(storage.type, ("images",))
        elif key == "nodes":
            storage.nodes = _node_set(value)
        elif key == "disable":
            storage.disabled = bool(value)
        elif key == "shared":
            storage.shared = bool(value)
        elif value is None:
            storage.options.pop(key, None)
        else:
            storage.options[key] = value
    return {"storage": name, "type": storage.type}


@api("DELETE", "/storage/{storage}")
def storage_delete(request: Request) -> Any:
    cluster, name = request.cluster, str(request.params["storage"])
    if name not in cluster.storages:
        raise wrap("delete storage", die(f"storage '{name}' does not exist"))
    del cluster.storages[name]
    cluster.users.forget(path=f"/storage/{name}")
    return None


# -- per node ------------------------------------------------------------------------------------
@api("GET", "/nodes/{node}/storage")
def node_storages(request: Request) -> Any:
    params, result = request.params, []
    target = params.get("target")
    if target is not None and target not in request.cluster.nodes:
        raise die(f"no such cluster node '{target}'")
    for storage in request.cluster.storages.values():
        if params.get("storage") and storage.name != params["storage"]:
            continue
        if not request.may(f"/storage/{storage.name}", ["Datastore.Audit", "Datastore.AllocateSpace"], any_of=True):
            continue
        if not storage.available(request.node) or (target and not (storage.shared and storage.available(target))):
            continue
        if params.get("content") and not set(split_list(params["content"])) & set(storage.content):
            continue
        if params.get("enabled") and storage.disabled:
            continue
        result.append({"storage": storage.name, **_node_status(storage, request.node, fraction=True)})
    return result


def _node_status(storage: Storage, node: str, fraction: bool = False) -> dict[str, Any]:
    data: dict[str, Any] = {
        "type": storage.type,
        "content": ",".join(storage.content),
        "shared": int(storage.shared),
        "enabled": int(not storage.disabled),
        "active": int(not storage.disabled and node not in storage.down_on),
    }
    if not data["active"]:
        return data | {"total": 0, "used": 0, "avail": 0}
    data |= status_entry(storage, node)
    if fraction:
        data["used_fraction"] = data["used"] / data["total"]
    return data


@api("GET", "/nodes/{node}/storage/{storage}")
def node_storage_index(request: Request) -> Any:
    names = (
        "content",
        "download-url",
        "file-restore",
        "import-metadata",
        "prunebackups",
        "rrd",
        "rrddata",
        "status",
        "upload",
    )
    return [{"subdir": name} for name in names]


@api("GET", "/nodes/{node}/storage/{storage}/status")
def node_storage_status(request: Request) -> Any:
    return _node_status(request.cluster.storage(str(request.params["storage"]), request.node), request.node)


@api("GET", "/nodes/{node}/storage/{storage}/content")
def content_list(request: Request) -> Any:
    storage = request.cluster.storage(str(request.params["storage"]), request.node)
    if request.node in storage.down_on:
        raise die(f"storage '{storage.name}' is not online")
    wanted, vmid = request.params.get("content"), request.params.get("vmid")
    result = []
    for volume in list(storage.on(request.node).values()):
        if wanted and volume.content != wanted:
            continue
        if vmid is not None and volume.vmid != int(vmid):
            continue
        if not _visible(request, storage, volume):
            continue
        result.append(_content_entry(storage, volume))
    return result


def _visible(request: Request, storage: Storage, volume: Volume) -> bool:
    if request.may(f"/storage/{storage.name}", ["Datastore.Allocate"]):
        return True
    if volume.vmid is None:
        return True
    return request.may(f"/storage/{storage.name}", ["Datastore.Audit"]) and request.may(
        f"/vms/{volume.vmid}", ["VM.Config.Disk"]
    )


def _content_entry(storage: Storage, volume: Volume) -> dict[str, Any]:
    data: dict[str, Any] = {
        "volid": volume.volid,
        "content": volume.content,
        "format": volume.format,
        "size": volume.size,
        "ctime": volume.ctime,
    }
    if volume.content == "images":
        data |= {"vmid": volume.vmid}
        if file_based(storage):
            parent = None
            if volume.parent:
                parent = "../" + "/".join(volume.parent.partition(":")[2].split("/")[-2:])
            data |= {"parent": parent, "used": volume.used}
        elif volume.parent:
            data["parent"] = volume.parent.partition(":")[2]
    elif volume.content == "import":
        data["size"] = volume.file_size or volume.size
    return data


def _volid(request: Request) -> tuple[Storage, str]:
    """A volume is named with or without its storage."""
    name, volume = str(request.params["storage"]), str(request.params["volume"])
    storage_id, colon, rest = volume.partition(":")
    if colon:
        if storage_id != name:
            raise param_error({"storage": "storage ID mismatch"})
        volume = rest
    storage = request.cluster.storage(name, request.node)
    parse_volname(storage, volume)
    return storage, f"{name}:{volume}"


@api("GET", "/nodes/{node}/storage/{storage}/content/{volume}")
def content_get(request: Request) -> Any:
    storage, volid = _volid(request)
    content, owner = volume_type(request.cluster, volid)
    if not request.may(f"/storage/{storage.name}", ["Datastore.Allocate"]):
        request.need(f"/storage/{storage.name}", ["Datastore.Audit", "Datastore.AllocateSpace"], any_of=True)
        if owner is not None:
            request.need(f"/vms/{owner}", ["VM.Config.Disk"])
    volume = storage.on(request.node).get(volid)
    if volume is None:
        raise die(f"volume_size_info on '{volid}' failed - no format")
    return {"path": file_path(storage, volid), "size": volume.size, "used": volume.used, "format": _real_format(volume)}


def _real_format(volume: Volume) -> str:
    return "raw" if volume.content == "iso" else volume.format


@api("POST", "/nodes/{node}/storage/{storage}/content")
def content_create(request: Request) -> Any:
    cluster, params = request.cluster, request.params
    name, vmid, filename = str(params["storage"]), int(params["vmid"]), str(params["filename"])
    size = parse_size(str(params["size"]))
    if size is None:
        raise param_error({"size": "value does not match the regex pattern"})
    if not re.search(r"[KMGT]$", str(params["size"])):
        size *= 1024
    match = re.search(r"\.(raw|qcow2|vmdk)$", filename)
    fmt = str(params.get("format") or (match[1] if match else "raw"))
    if match and fmt != match[1]:
        raise param_error({"format": f"different storage formats ({fmt} != {match[1]})"})
    storage = cluster.storage(name, request.node)
    request.need(f"/storage/{name}", ["Datastore.AllocateSpace"])
    if not re.match(rf"^(?:vm|base|subvol|basevol)-{vmid}-", filename):
        raise die(f"illegal name '{filename}' - should be 'vm-{vmid}-*'")
    volid = f"{name}:{vmid}/{filename}" if file_based(storage) else f"{name}:{filename}"
    allocate(cluster, None, storage, request.node, vmid, size, fmt, volid)
    return volid


@api("DELETE", "/nodes/{node}/storage/{storage}/content/{volume}")
def content_delete(request: Request) -> Any:
    cluster = request.cluster
    storage, volid = _volid(request)
    _, owner = volume_type(cluster, volid)
    path = f"/storage/{storage.name}"
    if not request.may(path, ["Datastore.Allocate"]):
        content, _ = volume_type(cluster, volid)
        if content == "backup" and owner is not None:
            request.need(path, ["Datastore.AllocateSpace"])
            request.need(f"/vms/{owner}", ["VM.Backup"])
        else:
            request.need(path, ["Datastore.Allocate"])
    if owner is not None and owner in cluster.vms:
        conf = cluster.vms[owner].conf
        if any(
            str(value).split(",", 1)[0] == volid
            for key, value in conf.items()
            if re.match(r"(ide|scsi|sata|virtio|efidisk)", key)
        ):
            pass  # the real server removes it too: only base images with clones are protected

    def work(task: Task) -> None:
        if storage.on(request.node).get(volid) is None and file_based(storage):
            task.say(f"disk image '{file_path(storage, volid)}' does not exist")
        else:
            free_volume(cluster, request.node, volid)
        task.say(f"Removed volume '{volid}'")

    ident = f"{owner}@{storage.name}" if owner is not None else storage.name
    return request.task("imgdel", ident, work)


# -- upload and download -------------------------------------------------------------------------
def clean_name(filename: str) -> str:
    name = re.split(r"[/\\]", filename)[-1]
    name = re.sub(r"\s+", "_", name)
    return re.sub(r"[^-a-zA-Z0-9_.]", "_", name)


def _check_target(cluster: Cluster, storage: Storage, content: str, filename: str) -> str:
    name = clean_name(filename)
    if content not in UPLOADS:
        raise param_error({"content": f"upload content type '{content}' not allowed"})
    if not name.lower().endswith(UPLOADS[content]):
        raise param_error({"filename": "wrong file extension"})
    if content not in storage.content:
        raise die(f"storage '{storage.name}' does not support '{content}' content")
    return name


@api("POST", "/nodes/{node}/storage/{storage}/upload")
def upload(request: Request) -> Any:
    cluster, params = request.cluster, request.params
    storage = cluster.storage(str(params["storage"]), request.node)
    content = str(params["content"])
    if storage.type not in FILE_TYPES:
        raise die(f"storage type '{storage.type}' does not support '{content}' content")
    name = _check_target(cluster, storage, content, str(params["filename"]))
    part = request.upload
    if part is None:
        raise ApiError(400, "Bad Request", bare=True)
    node, size, path = request.node, part.size, f"/var/tmp/pveupload-{secrets.token_hex(16)}"
    volid = f"{storage.name}:{content}/{name}"
    checksum, algorithm = params.get("checksum"), params.get("checksum-algorithm")

    def work(task: Task) -> None:
        task.say(f"starting file import from: {path}")
        if checksum:
            task.say(f"calculating checksum...got {part.digest(algorithm)}")
            if part.digest(algorithm) != str(checksum).lower():
                raise die(f"checksum mismatch: got '{part.digest(algorithm)}' != expect '{checksum}'")
            task.say("OK, checksum verified")
        fmt = name.rsplit(".", 1)[-1]
        if content == "import" and fmt in ("qcow2", "vmdk") and not _looks_like(fmt, part.head):
            task.say(f"command '/usr/bin/qemu-img info '--output=json' {path} -f {fmt}' failed: exit code 1")
            text = f"qemu-img: Could not open '{path}': Image is not in {fmt} format"
            raise die(text)
        target = file_path(storage, volid)
        task.say(
            f"target node: {node}", f"target file: {target}", f"file size is: {size}", f"command: cp -- {path} {target}"
        )
        task.work(0.1)
        storage.on(node)[volid] = Volume(
            volid,
            content,
            _listed_format(content, name),
            virtual_size(fmt, part.head) or size,
            None,
            base=base_of(part.head) or _base_name(content, name),
            used=size,
            file_size=size,
            data=part.data if size <= KEEP_BYTES else None,
        )
        task.say("finished file import successfully")

    return request.task("imgcopy", "", work)


def _base_name(content: str, name: str) -> str | None:
    """What a machine of this image boots: slipway-debian13-0123abcd.qcow2 is a debian13."""
    if content not in ("import", "iso") or name.endswith(".iso"):
        return None
    match = re.fullmatch(r"slipway-(.+)-[0-9a-f]{8}", name.rsplit(".", 1)[0])
    return match[1] if match else name.rsplit(".", 1)[0]


def _listed_format(content: str, name: str) -> str:
    if content == "iso":
        return "iso"
    if content == "vztmpl":
        return "t" + name.rsplit(".", 1)[-1]
    return name.rsplit(".", 1)[-1]


def _looks_like(fmt: str, head: bytes) -> bool:
    return head.startswith(b"QFI\xfb") if fmt == "qcow2" else head.startswith((b"KDMV", b"# Disk Desc"))


def virtual_size(fmt: str, head: bytes) -> int | None:
    return int.from_bytes(head[24:32], "big") if fmt == "qcow2" and head.startswith(b"QFI\xfb") else None


@api("POST", "/nodes/{node}/storage/{storage}/download-url")
def download(request: Request) -> Any:
    cluster, params = request.cluster, request.params
    _check_download_rights(request)
    storage = cluster.storage(str(params["storage"]), request.node)
    content, url = str(params["content"]), str(params["url"])
    name = _check_target(cluster, storage, content, str(params["filename"]))
    compression = params.get("compression")
    checksum, algorithm = params.get("checksum"), params.get("checksum-algorithm")
    if algorithm and not checksum:
        raise param_error({"checksum": "missing property required by 'checksum-algorithm'"})
    node = request.node
    volid = f"{storage.name}:{content}/{name}"

    def work(task: Task) -> None:
        if compression and content == "import":
            raise die("decompression not supported for import")
        target = file_path(storage, volid)
        task.say(f"downloading {url} to {target}")
        if _is_there(storage.on(node).get(volid), target, checksum, algorithm, task):
            return
        try:
            with cluster.unlocked(), urllib.request.urlopen(url, timeout=30) as answer:  # noqa: S310 - http(s) by the schema
                data = answer.read()
        except urllib.error.URLError as error:
            raise die(f"download failed: {_wget_text(url, error)}") from error
        if checksum:
            got = hashlib.new(str(algorithm), data).hexdigest()
            task.say(f"calculating checksum...{'OK, checksum verified' if got == checksum.lower() else ''}")
            if got != checksum.lower():
                raise die(f"checksum mismatch: got '{got}' != expect '{checksum}'")
        fmt = name.rsplit(".", 1)[-1]
        storage.on(node)[volid] = Volume(
            volid,
            content,
            _listed_format(content, name),
            virtual_size(fmt, data[:64]) or len(data),
            None,
            base=base_of(data) or _base_name(content, name),
            used=len(data),
            file_size=len(data),
            data=data if len(data) <= KEEP_BYTES else None,
        )
        task.say(f"download of '{url}' to '{target}' finished")

    return request.task("download", name, work)


def _is_there(volume: Volume | None, target: str, checksum: Any, algorithm: Any, task: Task) -> bool:
    """An existing file is only good with the right checksum; it is never overwritten."""
    if volume is None:
        return False
    if not checksum:
        raise die(f"refusing to override existing file '{target}'")
    got = hashlib.new(str(algorithm), volume.data or b"").hexdigest()
    if got != str(checksum).lower():
        task.say("calculating checksum of existing file...")
        raise die(f"checksum mismatch: got '{got}' != expect '{checksum}', aborting")
    task.say("calculating checksum of existing file...OK, got correct file already, no need to download")
    return True


def _wget_text(url: str, error: urllib.error.URLError) -> str:
    if isinstance(error, urllib.error.HTTPError):
        return f"{time.strftime('%Y-%m-%d %H:%M:%S')} ERROR {error.code}: {error.reason}."
    host = re.sub(r"^https?://", "", url).split("/")[0]
    if isinstance(error.reason, ConnectionRefusedError):
        return f"Connecting to {host}... failed: Connection refused."
    return str(error.reason)


def _check_download_rights(request: Request) -> None:
    request.need(f"/storage/{request.params['storage']}", ["Datastore.AllocateTemplate"])
    if request.may(f"/nodes/{request.node}", ["Sys.AccessNetwork"]):
        return
    if not (request.may("/", ["Sys.Audit"]) and request.may("/", ["Sys.Modify"])):
        raise perm_error(f"/nodes/{request.node}, Sys.AccessNetwork")


@api("GET", "/nodes/{node}/query-url-metadata")
def query_url(request: Request) -> Any:
    url = str(request.params["url"])
    host = re.sub(r"^https?://", "", url).split("/")[0]
    try:
        with request.cluster.unlocked(), urllib.request.urlopen(url, timeout=10) as answer:  # noqa: S310
            size, kind = answer.headers.get("Content-Length"), answer.headers.get("Content-Type")
    except urllib.error.HTTPError as error:
        raise die(f"invalid server response: '{error.code} {error.reason}'") from error
    except urllib.error.URLError as error:
        reason = "Connection refused" if isinstance(error.reason, ConnectionRefusedError) else str(error.reason)
        raise die(f"invalid server response: '500 Can't connect to {host} ({reason})'") from error
    result: dict[str, Any] = {"filename": clean_name(url.rsplit("/", 1)[-1])}
    if size:
        result["size"] = int(size)
    if kind:
        result["mimetype"] = kind
    return result


@api("GET", "/nodes/{node}/storage/{storage}/import-metadata")
def import_metadata(request: Request) -> Any:
    cluster = request.cluster
    storage = cluster.storage(str(request.params["storage"]), request.node)
    parse_volname(storage, str(request.params["volume"]))
    raise ApiError(501, "import metadata is not simulated")
