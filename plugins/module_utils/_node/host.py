# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The RKE2 or k3s of a host, and servers around it (Python >= 3.8, standard library only)."""

from __future__ import annotations

import hashlib
import ipaddress
import os
import re
import socket
import ssl
import time
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any, Callable
from urllib.parse import quote

from .._common.distribution import DISTRIBUTIONS, REVISION, RKE2, Distribution, distribution_of
from .installer import UNITS, read_arguments

# rc, stdout, stderr: AnsibleModule.run_command
RunCommand = Callable[..., "tuple[int, str, str]"]
VERSION = re.compile(rf"\bv\d+\.\d+\.\d+(?:-[0-9A-Za-z.]+)?\+{REVISION}\d+\b")
# The releases' names of those that they are for.
ARCHITECTURES = {"x86_64": "amd64", "amd64": "amd64", "aarch64": "arm64", "arm64": "arm64"}
MARK = b"# Written by Ansible (slipway.cluster."
MANIFESTS = "server/manifests"
API_PORT = RKE2.api_port


def find_prefixes(distribution: Distribution) -> list[str]:
    """Where it is installed."""
    return [prefix for prefix in distribution.prefixes if os.access(f"{prefix}/bin/{distribution.name}", os.X_OK)]


def find_distribution(otherwise: Distribution = RKE2) -> Distribution:
    """The one that this machine has."""
    return next(filter(find_prefixes, DISTRIBUTIONS.values()), otherwise)


def list_beside(distribution: Distribution) -> list[Path]:
    """Files that are read at a start beside config.yaml. Only ours count: they begin with MARK."""
    environments = (Path(distribution.environment.format(name)) for name in distribution.units.values())
    return [Path(distribution.config_dir, "registries.yaml"), *environments]


def version_in(text: str) -> str | None:
    match = VERSION.search(text)
    return match.group(0) if match else None


def choose_prefix(
    usable: Callable[[str], bool], is_mount: Callable[[str], bool], installed: Sequence[str] = (),
    spare: str = RKE2.spare_prefix,
) -> str:  # fmt: skip
    """Where a release goes: where it already is, else /usr/local unless that is a mount point or not writable.

    RKE2's installer decides the same way: on systems with a read-only /usr, /usr/local is a subvolume of its own.
    """
    if installed:
        return installed[0]
    if is_mount("/usr/local") or not usable("/usr/local"):
        return spare
    return "/usr/local"


def existing_folder(path: str) -> Path:
    """The folder, or the one above it that exists."""
    folder = Path(path)
    while not folder.is_dir():
        folder = folder.parent
    return folder


def parse_units(text: str, now: float, monotonic: float) -> dict[str, dict[str, Any]]:
    """`systemctl show` of several units as {name: state}; since is in seconds since the epoch, 0 when not active."""
    units = {}
    for block in text.strip().split("\n\n"):
        values = dict(line.partition("=")[::2] for line in block.splitlines() if "=" in line)
        name = values.get("Id", "").replace(".service", "")
        if not name:
            continue
        entered = int(values.get("ActiveEnterTimestampMonotonic") or 0) / 1e6
        active = values.get("ActiveState", "inactive")
        job = values.get("Job") or "0"
        units[name] = {
            "exists": values.get("LoadState") == "loaded",
            "enabled": values.get("UnitFileState") in ("enabled", "enabled-runtime"),
            "active": active,
            "sub": values.get("SubState", ""),
            "restarts": int(values.get("NRestarts") or 0),
            "busy": job not in ("", "0"),
            "running": active in ("active", "activating", "reloading"),
            "since": round(now - (monotonic - entered), 3) if active == "active" and entered else 0.0,
        }
    return units


def show_units(run: RunCommand, names: Iterable[str]) -> dict[str, dict[str, Any]]:
    properties = "Id,LoadState,UnitFileState,ActiveState,SubState,NRestarts,Job,ActiveEnterTimestampMonotonic"
    units = [f"{name}.service" for name in names]
    dummy_rc, out, dummy_err = run(["systemctl", "show", "--property", properties, *units])
    return parse_units(out, time.time(), time.monotonic())


def configured_server(texts: Iterable[str]) -> str:
    """The `server:` that counts: the last one in the order in which RKE2 reads its files."""
    found = ""
    for text in texts:
        for line in text.splitlines():
            match = re.match(r"""^server\s*:\s*["']?([^"'\s#]+)""", line)
            if match:
                found = match.group(1)
    return found


def unchecked_tls() -> ssl.SSLContext:
    """For questions that need no trust. create_default_context would read the system's certificates first: 0.1 s."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


def _get(address: str, port: int, path: str, timeout: float) -> tuple[bool, int, str]:
    """(somebody listens, HTTP status or 0, start of body). Nothing is trusted: this tells silence from life."""
    try:
        with socket.create_connection((address.strip("[]"), port), timeout=timeout):
            pass
    except OSError:
        return False, 0, ""
    connection = HTTPSConnection(address.strip("[]"), port, timeout=timeout, context=unchecked_tls())
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return True, response.status, response.read(200).decode("utf-8", "replace")
    except (OSError, HTTPException):
        return True, 0, ""
    finally:
        connection.close()


def probe(address: str, timeout: float = 3.0, port: int = RKE2.register_port) -> dict[str, bool]:
    """What answers at an address without credentials.

    The port for registration opens before a server has joined, so only its API makes it a member. A healthy API server
    answers anonymous requests with 401, hence any HTTP status below 500 counts.
    """
    listens, status, body = _get(address, port, "/ping", timeout)
    if not listens:
        return {"listens": False, "ping": False, "api": False}
    ping = status == 200 and "pong" in body
    return {"listens": True, "ping": ping, "api": ping and serves(address, timeout)["api"]}


def serves(address: str, timeout: float = 3.0) -> dict[str, bool]:
    """Whether a member's API answers, for users, who may reach no other port."""
    return {"api": 0 < _get(address, API_PORT, "/readyz", timeout)[1] < 500}


def probe_all(
    targets: Sequence[Mapping[str, str]], timeout: float = 3.0, ask: Callable[..., dict[str, bool]] = probe
) -> list[dict[str, Any]]:
    """Probe many at once; the answers keep the order of the targets."""
    if not targets:
        return []
    with ThreadPoolExecutor(max_workers=min(16, len(targets))) as pool:
        answers = list(pool.map(lambda target: ask(target["address"], timeout), targets))
    return [{**target, **answer} for target, answer in zip(targets, answers)]


def in_container(run: RunCommand) -> bool:
    """Clock and control groups are the host's there."""
    return run(["systemd-detect-virt", "--quiet", "--container"])[0] == 0


def cgroup_version(root: Path = Path("/")) -> int:
    return 2 if (root / "sys/fs/cgroup/cgroup.controllers").exists() else 1


def read(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8")
    except OSError:
        return ""


def plain_name(name: str) -> str:
    """An address or a host name in the one form that can be compared, which the kernel writes too."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        return name.lower()


def config_texts(directory: Path) -> list[str]:
    """The configuration files in the order in which RKE2 reads them."""
    return [read(path) for path in [directory / "config.yaml", *sorted((directory / "config.yaml.d").glob("*.yaml"))]]


# What can't change in a cluster that runs, nor between a snapshot and the servers that go on with it.
LASTING = (
    "cluster-cidr", "cluster-dns", "cluster-domain", "cni", "egress-selector-mode", "flannel-backend",
    "secrets-encryption", "service-cidr",
)  # fmt: skip


def settings(texts: Iterable[str]) -> dict[str, str]:
    """Top-level keys of RKE2's configuration files, later ones first; a list becomes a text with commas.

    Machines have no YAML library for sure, and this is all that is wanted of these files.
    """
    found: dict[str, str] = {}
    for text in texts:
        values: dict[str, list[str]] = {}
        key = ""
        for line in text.splitlines():
            line = re.sub(r"(^|\s)#.*", "", line)
            match = re.match(r"""["']?([a-z][a-z0-9-]*)(\+?)["']?\s*:(.*)""", line)
            if match:
                key, line = match[1], match[3]
                values[key] = values.get(key, [found[key]] if key in found else []) if match[2] else []
            if key:
                values[key] += re.findall(r"""[^\s\[\],"'-][^\s\[\],"']*""", line)
        found.update({name: ",".join(words) for name, words in values.items()})
    return found


def lasting(texts: Iterable[str]) -> dict[str, str]:
    return {key: value for key, value in settings(texts).items() if key in LASTING}


def content(path: Path) -> bytes:
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return b""


def replace(path: Path, text: bytes) -> None:
    """Write a file for root's eyes, at once or not at all."""
    new = path.with_name(f".{path.name}.new")
    if new.exists():
        new.unlink()
    with os.fdopen(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as out:
        out.write(text)
    new.replace(path)


def configuration(config: Path, beside: Iterable[Path]) -> dict[str, Any]:
    """One checksum of all that RKE2 reads at its start, and when the last of it was written.

    A file beside config.yaml that holds nothing but its first line is one that is no longer needed.
    """
    ours = {path: text for path, text in ((path, content(path)) for path in beside) if text.startswith(MARK)}
    texts = [content(config), *(text for text in ours.values() if text.partition(b"\n")[2])]
    return {
        "exists": config.exists(),
        "sha256": hashlib.sha256(b"".join(texts)).hexdigest() if config.exists() else "",
        "mtime": max((path.stat().st_mtime for path in [config, *ours] if path.exists()), default=0.0),
        "beside": [str(path) for path in ours],
    }


def digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()


# Before the names of manifests that a user declares; the roles' own, such as kured's, begin with slipway- only.
DECLARED = "slipway-declared-"


def own_manifests(data_dir: str) -> dict[str, str]:
    found = sorted(Path(data_dir, MANIFESTS).glob(f"{DECLARED}*.yaml"))
    return {path.stem[len(DECLARED) :]: hashlib.sha256(path.read_bytes()).hexdigest() for path in found}


def release(machine: Mapping[str, Any], version: str, upgrade: bool, url: str) -> dict[str, Any]:
    """What has to be done for a machine to have a release.

    One that is (or was) a member keeps its version, unless an upgrade changes it, in the right order.
    """
    units, has, wanted = machine["services"].values(), machine["version"], distribution_of(version)
    found, artifact = DISTRIBUTIONS[machine["distribution"]], wanted.artifacts.get(machine["arch"])
    member = machine["config"]["exists"] or any(unit["enabled"] or unit["running"] for unit in units)
    keeps = has if has and has != version and member and not upgrade else ""
    needed = not keeps and not (machine["complete"] and has == version)
    refusal = ""
    if found != wanted:
        refusal = f"it has {found.title}, and a node can't change its distribution"
    elif machine["arch"] is None:
        refusal = f"it needs a system of 64 bits for amd64 or arm64, and this one is for {machine['machine']}"
    elif needed and machine["prefix"] == "/usr":
        refusal = "it was installed there by RPM packages, under /usr. Update or remove those with the package manager"
    # Servers that were stopped need each other for a quorum: started one by one, the first would wait for ever.
    server = machine["services"][found.units["server"]]
    stopped = machine["etcd_data"] and machine["complete"] and server["enabled"] and not server["running"]
    base = f"{url or wanted.artifact_url}/{quote(version)}"
    return {
        "due": bool(keeps or needed or refusal or (stopped and not upgrade)),
        "refusal": refusal,
        "keeps": keeps,
        "needed": needed,
        "start": stopped and not upgrade,
        "url": f"{base}/{artifact}",
        "checksum": f"sha256:{base}/{wanted.checksums.format(machine['arch'])}",
        "file": f"/var/cache/slipway/{artifact}",
    }


def describe(run: RunCommand, data_dir: str | None = None, otherwise: Distribution = RKE2) -> dict[str, Any]:
    """The whole picture of this machine that the roles decide by; otherwise is the distribution of an empty one."""
    distribution = find_distribution(otherwise)
    data_dir, config_dir = data_dir or distribution.data_dir, Path(distribution.config_dir)
    installed, names = find_prefixes(distribution), distribution.units.values()
    prefix = choose_prefix(
        lambda path: os.access(existing_folder(path), os.W_OK),
        lambda path: Path(path).is_mount(),
        installed,
        distribution.spare_prefix,
    )
    binary = f"{prefix}/bin/{distribution.name}"
    version = None
    if installed:
        rc, out, dummy_err = run([binary, "--version"])
        version = version_in(out) if rc == 0 else None
    # systemd does not search /opt.
    folders = [UNITS, *([] if prefix.startswith("/opt") else [Path(prefix, "lib/systemd/system")])]
    has_units = all(any(binary in read(folder / f"{name}.service") for folder in folders) for name in names)
    scripts = [Path(prefix, f"bin/{name}-uninstall.sh") for name in (distribution.name, *names)]
    etcd = Path(data_dir, "server/db/etcd")
    machine = os.uname().machine
    services = show_units(run, names)
    arguments = [
        each for name in names if services.get(name, {}).get("enabled") for each in read_arguments(name) if each
    ]
    texts = [*config_texts(config_dir), *arguments]
    return {
        "distribution": distribution.name,
        "machine": machine,
        "arch": ARCHITECTURES.get(machine),
        "cgroup": None if in_container(run) else cgroup_version(),
        "prefix": prefix,
        "binary": binary,
        "data_dir": data_dir,
        "version": version,
        # A program whose units are not in place yet (a killed run) is not an installation.
        "complete": version is not None and has_units,
        "uninstall": next((str(each) for each in scripts if each.exists()), ""),
        "services": services,
        "config": {
            **configuration(config_dir / "config.yaml", list_beside(distribution)),
            "server": configured_server(texts),
            "lasting": lasting(texts),
            "in_unit": bool(arguments),
        },
        "manifests": own_manifests(data_dir),
        "etcd_data": (etcd / "member").is_dir() and not (etcd / "tombstone").exists(),
        # RKE2 leaves the mark too, when it learns that etcd has taken it out, and then waits for a restart.
        "etcd_given_up": (etcd / "tombstone").exists(),
        "node_password": Path("/etc/rancher/node/password").exists(),
        "tokens": {kind: bool(read(config_dir / f"{kind}-token").strip()) for kind in ("server", "agent")},
    }
