# SPDX-License-Identifier: GPL-3.0-or-later
"""AN IMITATION OF KURED, not kured: its pods sleep, and the node's service process does the work.

The DaemonSet is real, as the chart has made it. On each node with a kured pod, the node's own process reads the
arguments and does what kured 1.23 does with them: sentinel, days and window, lock annotation on the DaemonSet, drain,
reboot, uncordon. It has the rights of kured's service account.
"""

from __future__ import annotations

import datetime
import json
import random
import re
import subprocess
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from . import log
from .kube import Kube, Object, annotations_of
from .shell import NAME, SHELL
from .web import HttpError

DATA = f"/var/lib/rancher/{NAME}"
USER = "system:serviceaccount:kube-system:kured"
LOCK = "weave.works/kured-node-lock"
DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]


# ---- pure parts


def parse_clock(text: str) -> datetime.time:
    text = text.strip()
    for form in ("%H:%M", "%H:%M:%S", "%I:%M%p", "%H", "%I%p"):
        try:
            return datetime.datetime.strptime(text.upper() if "p" in form else text, form).time()
        except ValueError:
            continue
    raise ValueError(f"time {text!r} is of no format that kured knows")


def parse_duration(text: str) -> float:
    """Go's durations: 1h30m, 90s, 500ms, 0."""
    if text.strip() in ("0", ""):
        return 0.0
    units = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}
    parts = re.findall(r"(\d+(?:\.\d+)?)(ms|h|m|s)", text)
    if not parts or "".join(a + b for a, b in parts) != text.strip():
        raise ValueError(f"invalid duration {text!r}")
    return sum(float(number) * units[unit] for number, unit in parts)


def parse_days(days: Sequence[str]) -> set[int]:
    found = set()
    for day in ",".join(days).lower().split(","):
        day = day.strip()
        if not day:
            continue
        if day.isdigit():
            found.add((int(day) - 1) % 7)  # kured: 0 or sun, 1 or mon ...
        else:
            found.add([name[:2] for name in DAYS].index(day[:2]))  # kured takes mo, mon and monday
    return found or set(range(7))


def in_window(now: datetime.datetime, days: set[int], start: datetime.time, end: datetime.time) -> bool:
    """A window may pass midnight, but the day tested is the calendar day of the moment."""
    if now.weekday() not in days:
        return False
    clock = now.time()
    if start <= end:
        return start <= clock <= end
    return clock >= start or clock <= end


def flags(arguments: Sequence[str]) -> dict[str, list[str]]:
    out: dict[str, list[str]] = {}
    for argument in arguments:
        key, _, value = argument.lstrip("-").partition("=")
        out.setdefault(key, []).append(value)
    return out


# ---- on each node


class Kured:
    def __init__(self, kube: Kube, node: str, stopping: threading.Event) -> None:
        self.kube, self.node, self.stopping = kube, node, stopping

    def my_daemonset(self) -> Object | None:
        """The DaemonSet of a kured pod that really runs on this node, or none: tolerations decide that."""
        pods = self.kube.items(f"/api/v1/pods?fieldSelector=spec.nodeName%3D{self.node}")
        for pod in pods:
            owner = (pod["metadata"].get("ownerReferences") or [{}])[0]
            if (
                (pod["metadata"].get("labels") or {}).get("app.kubernetes.io/name") == "kured"
                and owner.get("kind") == "DaemonSet"
                and pod["status"].get("phase") == "Running"
            ):
                namespace = pod["metadata"]["namespace"]
                return self.kube.find(f"/apis/apps/v1/namespaces/{namespace}/daemonsets/{owner['name']}")
        return None

    def lock_holder(self, ds: Object, key: str) -> dict[str, Any] | None:
        text = annotations_of(ds).get(key)
        if not text:
            return None
        lock = json.loads(text)
        ttl = lock.get("TTL", 0) / 1e9
        if ttl > 0:
            created = datetime.datetime.fromisoformat(lock["created"].replace("Z", "+00:00"))
            if datetime.datetime.now(datetime.timezone.utc) > created + datetime.timedelta(seconds=ttl):
                return None
        return lock

    def write_lock(self, ds: Object, key: str, lock: dict[str, Any] | None) -> bool:
        """Compare and swap by resourceVersion: two nodes can't both win."""
        path = f"/apis/apps/v1/namespaces/{ds['metadata']['namespace']}/daemonsets/{ds['metadata']['name']}"
        notes = {name: text for name, text in annotations_of(ds).items() if name != key}
        if lock:
            notes[key] = json.dumps(lock)
        try:
            self.kube.replace(path, {**ds, "metadata": {**ds["metadata"], "annotations": notes}})
        except HttpError as error:
            if error.status == 409:
                return False
            raise
        return True

    def kubectl(self, *argv: str) -> int:
        base = [f"{DATA}/{SHELL.programs}/kubectl", "--kubeconfig", f"{DATA}/agent/kured.kubeconfig"]
        result = subprocess.run([*base, *argv], capture_output=True, text=True, check=False)
        if result.returncode:
            log.warning(f"kured imitation: kubectl {argv[0]}: {result.stderr.strip()}")
        return result.returncode

    def step(self) -> float:
        """One check; returns the seconds until the next."""
        ds = self.my_daemonset()
        if ds is None:
            return 5.0
        options = flags(ds["spec"]["template"]["spec"]["containers"][0]["args"])

        def option(name: str, default: str) -> str:
            return options.get(name, [default])[-1]

        period = parse_duration(option("period", "1h"))
        key = option("lock-annotation", LOCK)
        if self.release_mine(ds, key, parse_duration(option("lock-release-delay", "0"))):
            return 1.0
        zone = option("time-zone", "UTC")
        now = datetime.datetime.now(datetime.timezone.utc if zone == "UTC" else ZoneInfo(zone))
        days = parse_days(options.get("reboot-days", []))
        if not in_window(
            now, days, parse_clock(option("start-time", "0:00")), parse_clock(option("end-time", "23:59:59"))
        ):
            log.debug("kured imitation: outside of the reboot window")
        elif self.reboot_required(options):
            self.reboot(ds, options, key)
        return min(period, 5.0) if period < 5 else period * random.uniform(0.5, 1.0)

    def reboot_required(self, options: Mapping[str, list[str]]) -> bool:
        command = options.get("reboot-sentinel-command", [""])[-1]
        if command:
            return subprocess.run(command, shell=True, check=False).returncode == 0
        return Path(options.get("reboot-sentinel", ["/var/run/reboot-required"])[-1]).exists()

    def release_mine(self, ds: Object, key: str, delay: float) -> bool:
        """After the reboot: uncordon unless it was cordoned before, then let go."""
        lock = self.lock_holder(ds, key)
        if not lock or lock.get("nodeID") != self.node or lock.get("bootID", boot_id()) == boot_id():
            return False
        if not (lock.get("metadata") or {}).get("unschedulable"):
            self.kubectl("uncordon", self.node)
        self.stopping.wait(delay)
        self.write_lock(ds, key, None)
        log.info("kured imitation: lock released")
        return True

    def reboot(self, ds: Object, options: Mapping[str, list[str]], key: str) -> None:
        holder = self.lock_holder(ds, key)
        if holder:
            log.info(f"kured imitation: reboot required, lock already held: {holder.get('nodeID')}")
            return
        node = self.kube.get(f"/api/v1/nodes/{self.node}")
        lock = {
            "nodeID": self.node,
            "metadata": {"unschedulable": bool(node["spec"].get("unschedulable"))},
            "created": datetime.datetime.now(datetime.timezone.utc).isoformat().replace("+00:00", "Z"),
            "TTL": int(parse_duration(options.get("lock-ttl", ["0"])[-1]) * 1e9),
            "bootID": boot_id(),  # ours: real kured keeps this in memory
        }
        if not self.write_lock(ds, key, lock):
            return
        log.info("kured imitation: lock acquired, draining")
        timeout = options.get("drain-timeout", ["0"])[-1]
        argv = ["drain", self.node, "--ignore-daemonsets", "--delete-emptydir-data", "--force", f"--timeout={timeout}"]
        grace = options.get("drain-grace-period", ["-1"])[-1]
        if self.kubectl(*argv, f"--grace-period={grace}") and options.get("force-reboot", ["false"])[-1] != "true":
            log.warning("kured imitation: drain failed, giving up the lock")
            if not lock["metadata"]["unschedulable"]:
                self.kubectl("uncordon", self.node)
            current = self.my_daemonset() or ds
            self.write_lock(current, key, None)
            return
        self.stopping.wait(parse_duration(options.get("reboot-delay", ["0"])[-1]))
        command = options.get("reboot-command", ["/bin/systemctl reboot"])[-1]
        log.info(f"kured imitation: running {command}")
        subprocess.run(command, shell=True, check=False)
        self.stopping.wait(600)


def boot_id() -> str:
    return Path("/proc/sys/kernel/random/boot_id").read_text().strip()


def run(kube: Kube, node: str, stopping: threading.Event) -> None:
    mine = Kured(kube, node, stopping)
    wait, said = 5.0, ""
    while not stopping.wait(wait):
        try:
            wait = mine.step()
            said = ""
        except (OSError, HttpError, ValueError, KeyError) as error:
            if isinstance(error, HttpError) and error.status == 403:
                said = str(error)  # nobody has installed kured: its user may not look yet
            if str(error) != said:
                log.warning(f"kured imitation: {error}")
                said = str(error)
            wait = 5.0
