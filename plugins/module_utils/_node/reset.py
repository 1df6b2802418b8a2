# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Make one server a cluster of its own again, from a backup or from its own data (Python >= 3.8)."""

from __future__ import annotations

import os
import re
import shutil
import time
import zipfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._common.distribution import DISTRIBUTIONS, Distribution, distribution_of
from .._common.values import natural_key
from . import bundle, host, release
from .kubectl import Kubectl, KubeError

UNIT = "slipway-cluster-reset"
# The same in all releases, unlike the words around it.
SUCCESS = "restart without --cluster-reset flag now"
# Written by the role rke2_server, which names the end point in it again once the server is a member.
REGISTRATION = "50-slipway.yaml"
PASSWORDS = re.compile(r"secrets?/(.+\.node-password\.\w+)")


def minor(version: str) -> list[Any]:
    return natural_key(release.minor_of(version))


def refusals(machine: Mapping[str, Any], config_dir: Path, manifest: Mapping[str, Any] | None) -> list[str]:
    """Why this machine can't be reset from that backup (None: from its own data)."""
    distribution = DISTRIBUTIONS[machine["distribution"]]
    if manifest and distribution_of(manifest["version"]) != distribution:
        return [f"the snapshot is of {manifest['version']}, and can't go to {distribution.title}"]
    return [distribution.reword(each) for each in _refusals(machine, config_dir, manifest)]


def _refusals(machine: Mapping[str, Any], config_dir: Path, manifest: Mapping[str, Any] | None) -> list[str]:
    if machine["config"]["in_unit"]:
        return ["its unit has settings, which a reset would go without: run upgrade, or move them into config.yaml"]
    if not machine["complete"] or not machine["config"]["exists"]:
        return ["RKE2 is not installed and configured on it: run site first, which makes servers to restore to"]
    found = []
    paths = [config_dir / "config.yaml", *sorted((config_dir / "config.yaml.d").glob("*.yaml"))]
    for path in paths:
        if path.name != REGISTRATION and host.configured_server([host.read(path)]):
            found.append(f"{path} sets `server`, with which RKE2 refuses a reset: take that line out")
    if manifest is None:
        return found + ([] if machine["etcd_data"] else ["it has no data of etcd that could be kept"])
    if minor(machine["version"]) < minor(manifest["version"]):
        found.append(
            f"it runs {machine['version']}, and the snapshot is of {manifest['version']}: a snapshot can't go to an "
            f"older minor release. Set slipway_rke2.version to {manifest['version']} or newer and run upgrade"
        )
    here = host.lasting(host.read(path) for path in paths)
    for key in sorted({*here, *manifest["settings"]}):
        was, now = manifest["settings"].get(key), here.get(key)
        if was != now:
            found.append(
                f"{key} is {now or 'not set'} here and was {was or 'not set'} in the backed up cluster, which can't "
                f"change it: declare it in slipway_rke2.config as it was"
            )
    return found


def take_over(folder: Path, data_dir: Path, config_dir: Path) -> None:
    """Give the machine the identity of the backed up cluster: its tokens, and none of the keys of another one."""
    for kind in ("server", "agent"):
        host.replace(config_dir / f"{kind}-token", (folder / f"etc/{kind}-token").read_bytes())
    registries = folder / "etc/registries.yaml"
    if registries.exists() and not (config_dir / "registries.yaml").exists():
        host.replace(config_dir / "registries.yaml", registries.read_bytes())
    (data_dir / "server").mkdir(mode=0o700, parents=True, exist_ok=True)
    # RKE2 takes the authorities out of the snapshot; newer ones on disk would make it stop.
    for name in ("tls", "cred"):
        shutil.rmtree(data_dir / "server" / name, ignore_errors=True)
    for name in ("node-token", "agent-token"):
        link = data_dir / "server" / name
        if link.is_symlink() or link.exists():
            link.unlink()
    # It insists on this file, even where the configuration names another one with the token.
    host.replace(data_dir / "server/token", (folder / "server/token").read_bytes())


def leave_registration(config_dir: Path) -> None:
    """RKE2 refuses a reset while a server to join is configured."""
    path = config_dir / "config.yaml.d" / REGISTRATION
    text = host.read(path)
    kept = "".join(line for line in text.splitlines(keepends=True) if not re.match(r"server\s*:", line))
    if kept != text:
        host.replace(path, kept.encode())


def plain(snapshot: Path) -> Path:
    """The snapshot itself. Some releases of RKE2 don't find a compressed one that they are told to restore."""
    if snapshot.suffix != ".zip":
        return snapshot
    with zipfile.ZipFile(snapshot) as archive, archive.open(archive.namelist()[0]) as content:
        target = snapshot.parent.with_name("unpacked") / snapshot.stem
        target.parent.mkdir(mode=0o700, exist_ok=True)
        with os.fdopen(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as out:
            shutil.copyfileobj(content, out)
    return target


def command(
    binary: str, snapshot: Path | None, timeout: int, config: Mapping[str, str], distribution: Distribution
) -> list[str]:
    """A unit of its own: it has a deadline, and a run that comes after a killed one finds it by its name.

    It speaks to the journal, since SELinux forbids systemd to open a file of RKE2's.
    """
    properties = [
        f"RuntimeMaxSec={timeout}", "LogRateLimitIntervalSec=0", "Delegate=yes", "LimitNOFILE=1048576",
        "TasksMax=infinity", "Environment=HOME=/root",
        *(f"EnvironmentFile=-/etc/{folder}/{distribution.units['server']}" for folder in ("default", "sysconfig")),
    ]  # fmt: skip
    words = ["systemd-run", f"--unit={UNIT}", "--quiet", "--collect", "--wait"]
    words += [f"--property={each}" for each in properties]
    words += [binary, "server", "--cluster-reset"]
    words += ["--alsologtostderr"] if config.get("log") else []  # else its closing words would go to that file only
    if snapshot:
        words += [f"--cluster-reset-restore-path={snapshot}"]
        words += ["--etcd-s3=false"] if config.get("etcd-s3") == "true" else []  # else it would look for the file there
    return words


def reset(
    run: host.RunCommand, machine: Mapping[str, Any], data_dir: Path, folder: Path, restore: bool, timeout: int
) -> str:
    """Reset the membership of etcd to this machine alone; returns RKE2's closing words."""
    distribution = DISTRIBUTIONS[machine["distribution"]]
    unit, config_dir = distribution.units["server"], Path(distribution.config_dir)
    if machine["services"][unit]["running"]:
        raise KubeError("reset the cluster", f"{unit} is running here; every server has to be stopped first")
    run(["systemctl", "stop", f"{UNIT}.service"])  # of a run that was killed
    snapshot = None
    if restore:
        snapshot = plain(next((folder / bundle.SNAPSHOTS).iterdir()))
        take_over(folder, data_dir, config_dir)
    leave_registration(config_dir)
    flag = data_dir / "server/db/reset-flag"
    if flag.exists():
        flag.unlink()
    config = host.settings(host.config_texts(config_dir))
    began = int(time.time())
    rc, out, err = run(command(machine["binary"], snapshot, timeout, config, distribution))
    run(["journalctl", "--sync"])
    said = run(["journalctl", f"--unit={UNIT}", f"--since=@{began}", "--output=cat", "--no-pager"])[1]
    lines = [line for line in said.splitlines() if line.strip()]
    closing = next((line for line in lines if SUCCESS in line), "")
    if not closing:
        last = "\n".join(lines[-15:]) or err or out
        raise KubeError("reset the cluster", f"{distribution.name} ended with {rc} and did not confirm it:\n{last}", rc)
    return closing


def node_passwords(kubectl: Kubectl) -> list[str]:
    return PASSWORDS.findall(kubectl.call("get", "secrets", "-n", "kube-system", "-o", "name", verb="list the secrets"))
