# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Take a snapshot of etcd and pack it with what a restore needs (Python >= 3.8, standard library only)."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from . import bundle, host
from .installer import read_arguments
from .kubectl import KubeError

# Our on-demand snapshots bear this name, so that those of a killed run can be told from the user's.
NAME = "slipway-backup"
TRIES, PAUSE = 5, 15.0
IGNORED = re.compile(r"Unknown flag --\S+ found in config")


def find_config_dir() -> Path:
    return Path(host.find_distribution().config_dir)


def places(data_dir: str) -> dict[Path, list[str]]:
    """Folders for snapshots of ours, the wanted one first, each with the flags by which RKE2 needs nothing else.

    The store that RKE2's own snapshots go to may be down just when ours is wanted, and so may be `etcd-snapshot-dir`.
    """
    settings = host.settings(
        [*host.config_texts(find_config_dir()), *read_arguments(host.find_distribution().units["server"])]
    )
    flags = ["--etcd-s3=false"] if settings.get("etcd-s3") == "true" else []
    own = Path(data_dir, "server/db/snapshots")
    declared = Path(settings.get("etcd-snapshot-dir") or own)
    return {declared: flags} if declared == own else {declared: flags, own: [*flags, f"--etcd-snapshot-dir={own}"]}


def usable_place(data_dir: str) -> tuple[Path, list[str]]:
    """The first of them that can be written to. RKE2 makes its own folder, but none that it was told of."""
    found = places(data_dir)
    if len(found) == 1:
        return next(iter(found.items()))
    for folder, flags in found.items():
        with contextlib.suppress(OSError):
            folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            if os.access(folder, os.W_OK):
                return folder, flags
    raise KubeError("take a snapshot of etcd", f"{' and '.join(map(str, found))} can't be written to")


def own_snapshots(folder: Path, name: str = NAME) -> list[Path]:
    return sorted(folder.glob(f"{name}-*"))


def words_of(out: str, err: str) -> str:
    """Why `rke2 etcd-snapshot` failed, without its warnings of each key of config.yaml that only the server knows."""
    return "\n".join(line for line in (err or out).splitlines() if not IGNORED.search(line))


def take_snapshot(run: host.RunCommand, binary: str, folder: Path, flags: Sequence[str] = (), name: str = NAME) -> Path:
    """RKE2 takes one at a time, and refuses while it is busy with one of its own."""
    before = own_snapshots(folder, name)
    for attempt in range(TRIES):
        if attempt:
            time.sleep(PAUSE)
        rc, out, err = run([binary, "etcd-snapshot", "save", "--name", name, *flags])
        new = [path for path in own_snapshots(folder, name) if path not in before]
        # The names end in the time. After two minutes the command gives up, while the server goes on.
        if rc == 0 and new:
            return new[-1]
    raise KubeError("take a snapshot of etcd", words_of(out, err) or f"there is no new file in {folder}", rc)


def keep_snapshot(run: host.RunCommand, binary: str, data_dir: str, name: str) -> tuple[Path, str]:
    """Take a snapshot that stays here, and drop those of its name that RKE2's retention doesn't keep.

    Returns its path, and why old ones could not be dropped, which is no reason to stop.
    """
    folder, flags = usable_place(data_dir)
    path = take_snapshot(run, binary, folder, flags, name)
    # How many are kept is said by RKE2's configuration. A flag for it would clash with that one.
    rc, out, err = run([binary, "etcd-snapshot", "prune", "--name", name, *flags])
    return path, words_of(out, err) or f"{binary} ended with {rc}" if rc else ""


def drop_snapshots(run: host.RunCommand, binary: str, folder: Path, flags: Sequence[str] = ()) -> list[str]:
    """Delete our own snapshots through RKE2, which keeps a list of them, or without it: they hold secrets."""
    names = [path.name for path in own_snapshots(folder)]
    for name in names:
        run([binary, "etcd-snapshot", "delete", *flags, name])
        with contextlib.suppress(FileNotFoundError):
            (folder / name).unlink()
    return names


def sources(snapshot: Path, data_dir: str, config_dir: Path) -> dict[str, Path]:
    """What goes into a backup, by its name there."""
    files = [config_dir / name for name in ("server-token", "agent-token", "config.yaml", "registries.yaml")]
    files += sorted((config_dir / "config.yaml.d").glob("*.yaml"))
    found = {"server/token": Path(data_dir, "server/token")}
    found.update({f"etc/{path.relative_to(config_dir)}": path for path in files if path.exists()})
    for name in bundle.ESSENTIAL:
        if name not in found or not found[name].exists():
            path = found.get(name, config_dir / name.rpartition("/")[2])
            raise KubeError("back up this server", f"{path} does not exist, and nothing can be restored without it")
    return {**found, f"{bundle.SNAPSHOTS}{snapshot.name}": snapshot}


def make(
    run: host.RunCommand, machine: Mapping[str, Any], data_dir: str, folder: Path, about: Mapping[str, Any]
) -> tuple[Path, dict[str, Any]]:
    """A snapshot of now, packed into a file in `folder`, which only root can enter."""
    clean(run, machine, data_dir, folder)
    snapshots, flags = usable_place(data_dir)
    folder.mkdir(mode=0o700, parents=True)
    target = folder / "backup.tar"
    snapshot = take_snapshot(run, machine["binary"], snapshots, flags)
    about = {
        **about,
        "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        "version": machine["version"],
        "settings": machine["config"]["lasting"],
    }
    manifest = bundle.pack(target, sources(snapshot, data_dir, find_config_dir()), about)
    drop_snapshots(run, machine["binary"], snapshots, flags)
    return target, manifest


def clean(run: host.RunCommand, machine: Mapping[str, Any], data_dir: str, folder: Path) -> list[str]:
    """Remove what a backup left on this machine, also one that was killed; returns what there was."""
    gone = []
    for place, flags in places(data_dir).items():
        gone += drop_snapshots(run, machine["binary"], place, flags)
    if folder.exists():
        shutil.rmtree(folder)
        gone.append(str(folder))
    return gone
