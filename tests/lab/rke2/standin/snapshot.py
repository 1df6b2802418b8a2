# SPDX-License-Identifier: GPL-3.0-or-later
"""`rke2 etcd-snapshot`, its schedule, and `rke2 server --cluster-reset`."""

from __future__ import annotations

import datetime
import hashlib
import http.client
import json
import shutil
import socket
import subprocess
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import log, pki, tokens
from .etcd import Etcd, new_member_name
from .pods import Pods
from .shell import SHELL
from .web import Client, HttpError

if TYPE_CHECKING:
    from .server import Server

RESET_PORT = 2399


# ---- pure parts


def cron_field(field: str, low: int, high: int) -> set[int]:
    found: set[int] = set()
    for part in field.split(","):
        span, _, step = part.partition("/")
        if span == "*":
            first, last = low, high
        elif "-" in span:
            first, last = (int(x) for x in span.split("-"))
        else:
            first = int(span)
            last = high if step else first
        found.update(range(first, last + 1, int(step or 1)))
    if not found or min(found) < low or max(found) > high:
        raise ValueError(f"cron field {field!r} is out of range {low}-{high}")
    return found


def cron_matches(expression: str, now: datetime.datetime) -> bool:
    minute, hour, day, month, weekday = expression.split()
    return (
        now.minute in cron_field(minute, 0, 59)
        and now.hour in cron_field(hour, 0, 23)
        and now.day in cron_field(day, 1, 31)
        and now.month in cron_field(month, 1, 12)
        and (now.isoweekday() % 7) in {d % 7 for d in cron_field(weekday, 0, 7)}
    )


def surplus(names: list[str], prefix: str, keep: int) -> list[str]:
    """Snapshots that the retention doesn't keep: names end in the time they were made."""
    mine = sorted((n for n in names if n.startswith(prefix + "-")), key=lambda n: int(n.rsplit("-", 1)[1]))
    return mine[: max(0, len(mine) - keep)]


# ---- snapshots


def directory(config: dict[str, Any]) -> Path:
    return Path(config.get("etcd-snapshot-dir") or Path(config["data-dir"]) / "server/db/snapshots")


def names(config: dict[str, Any]) -> list[str]:
    folder = directory(config)
    return (
        sorted(p.name for p in folder.iterdir() if p.is_file() and not p.name.startswith("."))
        if folder.is_dir()
        else []
    )


def save(server: Server, prefix: str) -> Path:
    folder = directory(server.config)
    if not server.config.get("etcd-snapshot-dir"):
        folder.mkdir(parents=True, exist_ok=True)
    elif not folder.is_dir():  # RKE2 makes only its own (k3s#8041)
        raise RuntimeError(f"failed to get etcd-snapshot-dir: stat {folder}: no such file or directory")
    name = f"{prefix}-{server.name}-{int(time.time())}"
    temporary = folder / f".{name}.part"
    tls = server.tls / "etcd"
    argv = [
        server.binary("etcdctl"), "--endpoints=https://127.0.0.1:2379", f"--cacert={tls}/server-ca.crt",
        f"--cert={tls}/client.crt", f"--key={tls}/client.key", "snapshot", "save", str(temporary),
    ]  # fmt: skip
    result = subprocess.run(argv, capture_output=True, text=True, check=False, timeout=120)
    if result.returncode:
        raise RuntimeError(f"failed to save etcd snapshot: {result.stderr.strip()}")
    temporary.chmod(0o600)
    temporary.replace(folder / name)
    log.info(f"Saving etcd snapshot to {folder / name}")
    if server.config.get("etcd-s3"):
        raise RuntimeError("failed to initialize S3 client: the lab has no store that would answer")
    return folder / name


def prune(config: dict[str, Any], prefix: str, node: str) -> list[str]:
    keep = int(config["etcd-snapshot-retention"])
    gone = surplus(names(config), f"{prefix}-{node}", keep)
    for name in gone:
        (directory(config) / name).unlink()
        log.info(f"Removing local snapshot {name}")
    return gone


def run_schedule(server: Server) -> None:
    """Every etcd server takes its own."""
    if server.config.get("etcd-disable-snapshots"):
        return
    expression = server.config["etcd-snapshot-schedule-cron"]
    done = ""
    while not server.stopping.wait(5):
        now = datetime.datetime.now()
        minute = now.strftime("%F %R")
        try:
            if server.gone or minute == done or not cron_matches(expression, now):
                continue
            done = minute
            save(server, server.config["etcd-snapshot-name"])
            prune(server.config, server.config["etcd-snapshot-name"], server.name)
        except (OSError, RuntimeError, ValueError, subprocess.TimeoutExpired) as error:
            log.error(f"Failed to take scheduled snapshot: {error}")


# ---- cluster reset


class PlainEtcd(Etcd):
    """A throw-away etcd that listens on loopback only, without TLS: on a new host the keys are inside its data."""

    def __init__(self) -> None:
        Client.__init__(self, "127.0.0.1", RESET_PORT, None, 5)  # type: ignore[arg-type]

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(self.host, self.port, timeout=self.timeout)


def reset(server: Server) -> None:
    if server.config.get("server"):  # rancher/rke2#3178
        raise log.Fatal(
            "cannot perform cluster-reset while server URL is set - remove server from configuration before resetting"
        )
    snapshot_path = server.config.get("cluster-reset-restore-path")
    stored = server.server_dir / "token"
    if snapshot_path and not stored.exists() and (server.config.get("token-file") or not server.config.get("token")):
        # RKE2 looks for it although the token comes from a file that the configuration names.
        raise log.Fatal(f"{stored} does not exist, please pass --token to complete the restoration")
    flag = server.db / "reset-flag"
    if flag.exists():
        raise log.Fatal(
            "Managed etcd cluster membership was previously reset, please remove the cluster-reset flag and start rke2"
            " normally. If you need to perform another cluster reset, you must first manually delete the file at"
            f" {flag}"
        )
    with socket.socket() as probe:
        if probe.connect_ex(("127.0.0.1", SHELL.register_port)) == 0:
            raise log.Fatal(f"starting kubernetes: listen tcp :{SHELL.register_port}: bind: address already in use")
    if not snapshot_path and not server.initialized:
        raise log.Fatal("starting kubernetes: cluster-reset is not supported on a server without etcd data")
    server.unpack_runtime()
    server.take_token()
    pods = Pods(server.data)
    for name in ("kube-scheduler", "kube-controller-manager", "kube-apiserver", "etcd"):
        pods.remove(name)
    if snapshot_path:
        restore(server, Path(snapshot_path))
    with_throwaway_etcd(server)
    pki.write(flag, "")
    log.info(
        "Managed etcd cluster membership has been reset, restart without --cluster-reset flag now. Backup and delete"
        f" {server.data}/server/db on each peer etcd server and rejoin the nodes"
    )


def restore(server: Server, path: Path) -> None:
    if not path.is_absolute():
        path = directory(server.config) / path if not path.exists() else path.resolve()
    if not path.is_file():
        raise log.Fatal(f"starting kubernetes: etcd: snapshot path does not exist: {path}")
    if server.etcd_dir.exists():
        old = server.db / f"etcd-old-{int(time.time())}"
        server.etcd_dir.rename(old)
        log.info(f"Pre-restore etcd database moved to {old}")
    server.db.mkdir(parents=True, exist_ok=True)
    name = new_member_name(server.name)
    peer = f"https://{server.ip}:2380"
    argv = [
        server.binary("etcdutl"), "snapshot", "restore", str(path), f"--data-dir={server.etcd_dir}", f"--name={name}",
        f"--initial-cluster={name}={peer}", f"--initial-advertise-peer-urls={peer}",
    ]  # fmt: skip
    result = subprocess.run(argv, capture_output=True, text=True, check=False)
    if result.returncode:
        shutil.rmtree(server.etcd_dir, ignore_errors=True)
        raise log.Fatal(f"starting kubernetes: etcd: snapshot restore failed: {result.stderr.strip()}")
    pki.write(server.etcd_dir / "name", name)


def with_throwaway_etcd(server: Server) -> None:
    """Make this member the only one, point it at this address, and take the cluster's keys out if they are missing."""
    name = server.member_name()
    url = f"http://127.0.0.1:{RESET_PORT}"
    peer = f"http://127.0.0.1:{RESET_PORT + 1}"
    argv = [
        server.binary("etcd"), f"--name={name}", f"--data-dir={server.etcd_dir}", "--force-new-cluster",
        f"--listen-client-urls={url}", f"--advertise-client-urls={url}", f"--listen-peer-urls={peer}",
        f"--initial-advertise-peer-urls=https://{server.ip}:2380",
        f"--initial-cluster={name}=https://{server.ip}:2380", "--logger=zap", "--log-outputs=stderr",
    ]  # fmt: skip
    path = server.pods.log_file("etcd")
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("ab") as out:
        process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    try:
        client = PlainEtcd()
        deadline = time.monotonic() + 60
        while True:
            if process.poll() is not None or time.monotonic() > deadline:
                raise log.Fatal(f"starting kubernetes: etcd did not come up for the reset, see {out.name}")
            try:
                if client.status().get("leader", "0") != "0":
                    break
            except (OSError, HttpError):
                pass
            time.sleep(0.2)
        (member,) = client.members()
        if member.peer_urls != (f"https://{server.ip}:2380",):
            client.call("cluster/member/update", ID=member.id, peerURLs=[f"https://{server.ip}:2380"])
        take_keys(server, client)
    finally:
        process.terminate()
        process.wait(30)


def take_keys(server: Server, client: Etcd) -> None:
    stored = client.prefix("/bootstrap/")
    key = "/bootstrap/" + hashlib.sha256(server.secret.encode()).hexdigest()[:12]
    if key not in stored:
        raise log.Fatal(
            "starting kubernetes: preparing server: bootstrap data already found and encrypted with different token"
        )
    files = json.loads(pki.decrypt(stored[key], server.secret))["files"]
    if server.tls.exists():  # what was there stays beside it
        shutil.copytree(server.tls, server.tls.with_name(f"tls-{int(time.time())}"))
    for name, text in files.items():
        path = server.server_dir / name
        # The datastore wins here: a restored cluster must get its own authorities back.
        if not path.exists() or path.read_text() != text:
            pki.write(path, text, 0o644 if name.endswith(".crt") else 0o600)
    if server.token.ca_hash:
        try:
            tokens.check_ca(server.token, (server.tls / "server-ca.crt").read_bytes())
        except tokens.TokenError as error:
            raise log.Fatal(f"starting kubernetes: preparing server: {error}") from None
