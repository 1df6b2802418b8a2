# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster record and its run lock, wherever they are kept: who holds the lock, and when it is stale."""

from __future__ import annotations

import contextlib
import datetime
import os
import re
import socket
import subprocess
import typing as t
from dataclasses import asdict, dataclass
from pathlib import Path

from .errors import Refused, SlipwayError
from .formats import parse_moment

RESERVED = ("cluster", "created", "created_by", "lock", "format")
# Seconds. Where a job's container ends with its job, there is little time to give the lock back.
KEEPER_LOOKS_EVERY = 0.2
# Before any lock has ended.
EVER = datetime.datetime.min.replace(tzinfo=datetime.timezone.utc)


class NoCluster(SlipwayError):
    """A run that needs a cluster names one that nobody has."""

    kind = "no_cluster"


class LockHeld(SlipwayError):
    """Another run has the lock, which the structured error contains."""

    kind = "lock_held"


def now() -> datetime.datetime:
    return datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)


def stamp(moment: datetime.datetime) -> str:
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")


# -- who runs us


@dataclass(frozen=True)
class Controller:
    """The process that the lock lives and dies with."""

    host: str
    boot_id: str
    pid_ns: str
    pid: int
    start: int | str


@dataclass(frozen=True)
class Process:
    parent: int
    # Ticks since the boot on Linux, the date and time elsewhere.
    start: int | str
    arguments: list[str]


def read_process(proc: Path, pid: int) -> Process | None:
    """None when there is none, or only a zombie."""
    if not proc.is_dir():
        return _ask_ps(pid)
    try:
        text = (proc / str(pid) / "stat").read_text()
        arguments = (proc / str(pid) / "cmdline").read_bytes().split(b"\0")
    except OSError:
        return None
    # The command name may contain blanks and parentheses; the fields follow the last one.
    fields = text.rsplit(")", 1)[-1].split()
    if fields[0] in ("Z", "X"):
        return None
    return Process(int(fields[1]), int(fields[19]), [os.fsdecode(each) for each in arguments])


def _ask_ps(pid: int) -> Process | None:
    """For macOS, which has no /proc."""
    columns = [argument for name in ("ppid", "state", "lstart", "command") for argument in ("-o", f"{name}=")]
    # Not by the module: there is no module here.
    done = subprocess.run(  # pylint: disable=ansible-bad-function
        ["ps", "-ww", *columns, "-p", str(pid)],
        env={**os.environ, "LC_ALL": "C"}, capture_output=True, text=True, check=False,
    )  # fmt: skip
    words = done.stdout.split()
    if len(words) < 8 or words[1].startswith("Z"):
        return None
    # Blanks in paths can't be told from those between arguments.
    program = re.search(r"(?:^|[/ ])(ansible(?:-playbook|-console)?)(?: |$)", " ".join(words[7:]))
    return Process(int(words[0]), " ".join(words[2:7]), [program[1]] if program else words[7:])


def find_controller(proc: Path = Path("/proc"), pid: int | None = None) -> Controller:
    """The topmost ansible-playbook above this process: modules come and go, the run stays."""
    chain: list[tuple[int, Process]] = []
    current = pid if pid is not None else os.getpid()
    while current > 0:
        process = read_process(proc, current)
        if process is None:
            break
        chain.append((current, process))
        current = process.parent
    chosen = chain[1] if len(chain) > 1 else chain[0]
    for names in ({"ansible-playbook"}, {"ansible", "ansible-console"}):
        # The program itself, or an interpreter whose first argument is it.
        found = [each for each in chain if names & {Path(argument).name for argument in each[1].arguments[:3]}]
        if found:
            chosen = found[-1]
            break
    boot = namespace = ""
    with contextlib.suppress(OSError):
        # Where a start is a date, processes of another boot can't be confused with ours.
        boot = (proc / "sys/kernel/random/boot_id").read_text().strip() if proc.is_dir() else "any"
    with contextlib.suppress(OSError):
        namespace = str((proc / "self/ns/pid").readlink())
    return Controller(socket.gethostname(), boot, namespace, chosen[0], chosen[1].start)


def is_here(controller: t.Mapping[str, t.Any], here: Controller) -> bool:
    """Same host, same boot, same PID namespace (containers share the former): its processes can be seen."""
    keys = ("host", "boot_id", "pid_ns")
    return bool(here.boot_id) and all(controller.get(key) == getattr(here, key) for key in keys)


def is_gone(controller: t.Mapping[str, t.Any], here: Controller, proc: Path = Path("/proc")) -> bool:
    """Certainly dead: it would be here, and isn't."""
    if not is_here(controller, here) or read_process(proc, 1) is None:  # mounted with hidepid, /proc hides other users'
        return False
    try:
        process = read_process(proc, int(controller["pid"]))
    except (KeyError, TypeError, ValueError):
        return False
    return process is None or process.start != controller.get("start")


# -- decisions, pure


def lock_problem(
    lock: t.Mapping[str, t.Any] | None,
    here: Controller,
    at: datetime.datetime,
    *,
    nonce: str | None = None,
    break_lock: str | None = None,
    gone: t.Callable[[t.Mapping[str, t.Any], Controller], bool] = is_gone,
) -> str | None:
    """Why the lock can't be had; None when it is free, ours, stale or to be taken over."""
    if not lock or (lock.get("nonce") and lock["nonce"] in (nonce, break_lock)):
        return None
    try:
        ended = parse_moment(lock["expires"]) < at
    except (KeyError, ValueError):
        ended = True  # a lock that never ends would never let anybody in again
    if ended or gone(lock.get("controller") or {}, here):
        return None
    return f"the run lock is held by {lock.get('holder')} since {lock.get('since')} for {lock.get('job') or 'a run'}"


def renewal(ttl: float) -> float:
    """Seconds after which the keeper renews a lock."""
    return min(ttl, 300) / 3


def refusal(cluster: str, words: str, lock: t.Mapping[str, t.Any]) -> LockHeld:
    return LockHeld(
        words,
        lock=dict(lock),
        action=f"take the run lock of cluster {cluster}",
        way_out=(
            f"Wait until that run has ended. Should it be dead, the lock ends by itself at {lock.get('expires')}. "
            f"If that run is certainly dead (a cancelled AWX job), take the lock over with its nonce: "
            f"-e slipway_break_lock={lock.get('nonce')} (of this module: break_lock)."
        ),
    )


def lost_lock(cluster: str, lock: t.Mapping[str, t.Any]) -> LockHeld:
    """The error of a run that finds this lock in the place of its own."""
    holder = f"now {lock.get('holder')} holds it" if lock else "nobody holds it"
    return LockHeld(
        f"this run has lost it, {holder}",
        lock=dict(lock),
        action=f"renew the run lock of cluster {cluster}",
        way_out="Stop here and run again: another run may have changed the cluster meanwhile.",
    )


def new_lock(here: Controller, job: str, ttl: int, nonce: str, since: str | None = None) -> dict[str, t.Any]:
    """A lock that ends in ttl seconds."""
    at = now()
    # Jobs of AWX run in containers, whose host names tell nobody anything.
    awx_job = os.environ.get("JOB_ID") if "AWX_HOST" in os.environ else None
    return {
        "holder": f"AWX job {awx_job} on {here.host}" if awx_job else here.host,
        "job": job,
        "since": since or stamp(at),
        "expires": stamp(at + datetime.timedelta(seconds=ttl)),
        "ttl": ttl,
        "nonce": nonce,
        "controller": asdict(here),
    }


def merge_values(record: t.Mapping[str, t.Any], values: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """New values win; a value of null removes its key."""
    clash = sorted(set(values) & set(RESERVED))
    if clash:
        raise Refused(f"values: {', '.join(clash)} belongs to the record itself", way_out="Choose other keys.")
    return {key: value for key, value in {**record, **values}.items() if values.get(key, "") is not None}
