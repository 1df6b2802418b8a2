# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Updates of the system, and whether it wants a reboot (Python >= 3.8, standard library only)."""

from __future__ import annotations

import os
import re
import shutil
import time
from pathlib import Path
from typing import Any

from . import host
from .settings import SettingsError

# By program: how the package lists are read again, how updates are listed, and how a line with one begins.
TOOLS = {
    "transactional-update": (
        "zypper --non-interactive refresh",
        "zypper --non-interactive --no-refresh --xmlout list-updates", r"\s*<update ",
    ),
    "apt-get": ("apt-get --quiet --error-on=any update", "apt-get --simulate --quiet dist-upgrade", "Inst "),
    "dnf": (
        "dnf --refresh makecache",
        r"dnf --quiet --cacheonly repoquery --upgrades --latest-limit=1 --queryformat %{name}\n", r"\S",
    ),
}  # fmt: skip
# Exit codes that zypper(8) lists as ZYPPER_EXIT_INF_* and that can accompany a complete list of updates.
ZYPPER_INFORMATIONAL = (100, 101, 102, 103, 106)
# Relatives of RHEL say nothing of a reboot. Nothing else brings these into use everywhere.
RPMS = ("glibc", "linux-firmware", "microcode_ctl", "openssl-libs", "systemd", "dbus-broker")


def age(root: Path = Path("/")) -> float:
    """Seconds since the system began. Its first process tells, in a container too."""
    ticks = int(host.read(root / "proc/1/stat").rpartition(")")[2].split()[19])
    return float(host.read(root / "proc/uptime").split()[0]) - ticks / os.sysconf("SC_CLK_TCK")


def newer_than_the_boot(run: host.RunCommand, root: Path) -> list[str]:
    kernels = [path for path in (root / "boot").glob("vmlinuz-*") if "-rescue-" not in path.name]
    found = {path.name: path.lstat().st_ctime for path in kernels if path.name != f"vmlinuz-{os.uname().release}"}
    if shutil.which("dnf"):
        lines = run(["rpm", "--query", "--queryformat", r"%{NAME} %{INSTALLTIME}\n", *RPMS])[1]
        found.update({name: float(seconds) for name, seconds in re.findall(r"^(\S+) (\d+)$", lines, re.M)})
    booted = time.time() - age(root) if found else 0
    return sorted(name for name, seconds in found.items() if seconds > booted)


def reboot_wanted(run: host.RunCommand, root: Path = Path("/")) -> dict[str, Any]:
    """Whether there is a reason for a reboot: Debian's and Ubuntu's file, SUSE's file, and what they give as reasons.

    Plain Debian says nothing about a new kernel, so that is looked for.
    """
    debian, suse = root / "var/run/reboot-required", root / "run/reboot-needed"
    packages = host.read(root / "var/run/reboot-required.pkgs").split()
    # /run/reboot-needed holds the level that is enough: reboot, soft-reboot, kexec ...
    levels = host.read(suse).split() if suse.exists() else []
    asked = debian.exists() or suse.exists()
    reasons = list(dict.fromkeys(packages + levels)) if asked else newer_than_the_boot(run, root)
    return {"wanted": asked or bool(reasons), "reasons": reasons}


def look(run: host.RunCommand, refresh: bool) -> dict[str, Any]:
    """What host_updates_info returns."""
    tool = next((name for name in TOOLS if shutil.which(name)), "none")
    count = 0
    if tool != "none":
        again, show, line = TOOLS[tool]
        if refresh:
            read_lists(run, again)
        code, out, error = run(show.split())
        succeeded = code == 0 or (tool == "transactional-update" and code in ZYPPER_INFORMATIONAL)
        # Without a refresh, the package lists may be missing, and callers need only the reboot facts.
        if refresh and not succeeded:
            raise SettingsError(
                f"Unable to list the pending updates: {(error or out).strip()}",
                way_out=f"Hint: run `{show}` on the host, and fix the error that it reports.",
            )
        count = len(re.findall(f"^{line}", out, re.M))
    wanted = reboot_wanted(run)["wanted"]
    return {"tool": {"apt-get": "apt"}.get(tool, tool), "updates": count, "reboot": wanted, "age": int(age())}


def read_lists(run: host.RunCommand, command: str, timeout: int = 600) -> None:
    """Read the package lists again. A new machine updates itself too, and has them locked meanwhile."""
    deadline = time.monotonic() + timeout
    while True:
        code, out, error = run(command.split())
        if not code:
            return
        if not re.search(r"\block", error) or time.monotonic() > deadline:
            raise SettingsError(f"Unable to read the package lists again: {(error or out).strip()}")
        time.sleep(2)
