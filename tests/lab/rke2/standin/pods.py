# SPDX-License-Identifier: GPL-3.0-or-later
"""The "static pods": processes that outlive the service, as RKE2's containers do (KillMode=process).

The service starts them, watches them as the kubelet would, and on its next start adopts those whose binary and
arguments are still the wanted ones. While the service is down nobody restarts them: the kubelet is down too.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

import yaml

from . import log
from .pki import write
from .shell import SHELL

RUN = Path("/run/rke2-standin/pods")


def start_ticks(pid: int) -> str | None:
    """Field 22 of /proc/PID/stat: together with the pid it names a process for good. None: gone or a zombie."""
    try:
        text = Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return None
    fields = text.rpartition(")")[2].split()
    return None if fields[0] in ("Z", "X") else fields[19]


def digest_of(argv: Sequence[str], extra: str) -> str:
    return hashlib.sha256("\0".join([*argv, extra]).encode()).hexdigest()


@dataclass
class Pod:
    name: str
    argv: list[str]
    extra: str = ""  # what else must lead to a restart, such as a configuration file's content
    restarts: int = 0
    next_start: float = 0.0
    process: subprocess.Popen[bytes] | None = field(default=None, repr=False)

    @property
    def digest(self) -> str:
        return digest_of(self.argv, self.extra)


class Pods:
    def __init__(self, data_dir: Path, run: Path = RUN) -> None:
        self.run = run
        self.manifests = data_dir / "agent" / "pod-manifests"
        self.logs = Path("/var/log/pods")
        self.wanted: dict[str, Pod] = {}

    def log_file(self, name: str) -> Path:
        """Where the kubelet would have it. Its lines lack what containerd puts in front: time and stream."""
        checksum = hashlib.md5(name.encode(), usedforsecurity=False).hexdigest()
        return self.logs / f"kube-system_{name}-{socket.gethostname()}_{checksum}" / name / "0.log"

    def record(self, name: str) -> dict:
        try:
            return json.loads((self.run / f"{name}.json").read_text())
        except (OSError, ValueError):
            return {}

    def alive(self, name: str) -> bool:
        record = self.record(name)
        return bool(record) and start_ticks(record["pid"]) == record["ticks"]

    def ensure(self, name: str, argv: list[str], extra: str = "", client: str = "") -> str:
        """Make the pod run as wanted; says what was done: adopted, started or restarted.

        client: a pod that is ended before a restart, since this one would wait for it.
        """
        pod = self.wanted[name] = Pod(name, argv, extra)
        self.write_manifest(pod)
        if self.alive(name):
            if self.record(name)["digest"] == pod.digest:
                log.info(f"Static pod {name} is running and unchanged")
                return "adopted"
            if client:
                self.stop_process(client)
            self.stop_process(name)
            self.start(pod)
            return "restarted"
        self.start(pod)
        return "started"

    def start(self, pod: Pod) -> None:
        path = self.log_file(pod.name)
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.exists() and path.stat().st_size > 20_000_000:
            path.replace(path.with_suffix(".log.1"))
        with path.open("ab") as out:
            pod.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *pod.argv] if SHELL.embedded else pod.argv,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                start_new_session=True,
                cwd="/",
            )
        pid = pod.process.pid
        record = {"pid": pid, "ticks": start_ticks(pid), "digest": pod.digest, "argv": pod.argv}
        write(self.run / f"{pod.name}.json", json.dumps(record))
        pod.next_start = time.monotonic() + min(1 + pod.restarts, 10)
        log.info(f"Started static pod {pod.name} (pid {pid})")

    def stop_process(self, name: str, grace: float = 10) -> None:
        record = self.record(name)
        if not record or start_ticks(record["pid"]) != record["ticks"]:
            return
        deadline = time.monotonic() + grace
        with contextlib.suppress(ProcessLookupError):
            os.kill(record["pid"], signal.SIGTERM)
        while start_ticks(record["pid"]) == record["ticks"]:
            if time.monotonic() > deadline:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(record["pid"], signal.SIGKILL)
                deadline += 5
            pod = self.wanted.get(name)
            if pod and pod.process:
                pod.process.poll()  # reap, or it stays a zombie
            time.sleep(0.05)

    def restart(self, name: str) -> None:
        pod = self.wanted[name]
        self.stop_process(name)
        self.start(pod)

    def remove(self, name: str) -> None:
        self.stop_process(name)
        self.wanted.pop(name, None)
        (self.manifests / f"{name}.yaml").unlink(missing_ok=True)
        (self.run / f"{name}.json").unlink(missing_ok=True)

    def watch(self) -> list[str]:
        """Start again what has died; the names of those, for what depends on them."""
        again = []
        for pod in self.wanted.values():
            if pod.process:
                pod.process.poll()
            if self.alive(pod.name) or time.monotonic() < pod.next_start:
                continue
            log.warning(f"Static pod {pod.name} is not running, starting it")
            pod.restarts += 1
            self.start(pod)
            again.append(pod.name)
        return again

    def write_manifest(self, pod: Pod) -> None:
        """For people and scripts that look at pod-manifests; nothing reads it back."""
        manifest = {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {
                "name": pod.name,
                "namespace": "kube-system",
                "labels": {"component": pod.name, "tier": "control-plane"},
                "annotations": {"slipway.lab/stand-in": "a process on this machine, not a container"},
            },
            "spec": {
                "hostNetwork": True,
                "containers": [{"name": pod.name, "command": pod.argv[:1], "args": pod.argv[1:]}],
            },
        }
        write(self.manifests / f"{pod.name}.yaml", yaml.safe_dump(manifest, sort_keys=False))
