# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Brings a machine's files, units and packages to what is desired (Python >= 3.8, standard library only)."""

from __future__ import annotations

import functools
import json
import re
import stat
from pathlib import Path
from typing import Callable

from .._common.errors import SlipwayError
from . import host

PACKAGE_MANAGERS = {"apt-get": "apt", "dnf": "dnf", "zypper": "zypper"}
# On a machine that existed before its cluster: whose it is, and the files that were replaced since.
CLAIM, ORIGINALS = "/var/lib/slipway/claim.json", "/var/lib/slipway/originals.json"
OFF = ("", "disabled", "masked", "masked-runtime")


class SettingsError(SlipwayError):
    """The machine can't be brought to what is desired."""


class PackagesMissing(Exception):
    """What has to be installed before the work can go on."""

    def __init__(self, names: list[str]) -> None:
        super().__init__(", ".join(names))
        self.names = names


class Machine:
    """Changes what differs and notes it; in check mode it only notes."""

    def __init__(
        self, run: Callable[..., tuple], check: bool = False, installed: bool = False, root: Path = Path("/")
    ) -> None:
        self.run, self.check, self.installed, self.root = run, check, installed, root
        self.changes: list[str] = []
        self.warnings: list[str] = []
        self.diff: list[dict[str, str]] = []
        release = dict(re.findall(r'^(\w+)="?([^"\n]*)', host.read(root / "etc/os-release"), re.M))
        self.system, self.codename = release.get("ID", ""), release.get("VERSION_CODENAME", "")
        self.major = int(release.get("VERSION_ID", "").partition(".")[0] or 0)
        self.package_manager = next((name for program, name in PACKAGE_MANAGERS.items() if self.has(program)), "")
        self.transactional = self.has("transactional-update")

    @functools.cached_property
    def container(self) -> bool:
        return host.in_container(self.run)

    def has(self, program: str) -> bool:
        return any((self.root / folder / program).exists() for folder in ("usr/bin", "usr/sbin", "bin", "sbin"))

    def path(self, path: str) -> Path:
        return self.root / path.lstrip("/")

    def read(self, path: str) -> str:
        """The text of a file, empty where there is none. Bytes that are no text come back as they were."""
        try:
            return self.path(path).read_text(encoding="utf-8", errors="surrogateescape")
        except OSError:
            return ""

    def do(self, change: str, *command: str) -> None:
        self.changes.append(change)
        if not self.check:
            code, out, error = self.run(list(command))
            if code:
                raise SettingsError(f"Unable to {change}: {(error or out).strip()}")

    def write(
        self,
        path: str,
        text: str | None,
        mode: int | None = 0o644,
        secret: bool = False,
        validate: Callable[[str], str] = lambda new: "",
    ) -> bool:
        """Make a file what it should be; None removes it, and without a mode it keeps its own. Did it differ?

        validate gets the path of the new file, and returns what is wrong with it.
        """
        target = self.path(path)
        if text is not None and target.is_file():
            target = target.resolve()  # a link stays one
        there = target.exists() or target.is_symlink()
        before = self.read(path)
        if there and mode is None:
            mode = stat.S_IMODE(target.stat().st_mode)
        if (text is None and not there) or (there and text == before and mode == stat.S_IMODE(target.stat().st_mode)):
            return False
        self.changes.append(f"{'write' if text is not None else 'remove'} {path}")
        shown = (
            {"before": before, "after": text or ""}
            if not secret
            else {"prepared": f"{path} (not shown: it may hold secrets)\n"}
        )
        self.diff.append({"before_header": path, "after_header": path, **shown})
        if self.check:
            return True
        if text is None:
            self._keep_original(path, "", [])
            target.unlink()
            return True
        folders = [folder for folder in reversed(target.parents) if not folder.exists()]
        for folder in folders:
            folder.mkdir()
            folder.chmod(0o755)  # whatever root's umask is: others may read a kubeconfig there
        new = target.with_name(f".{target.name}.slipway")
        new.unlink(missing_ok=True)
        new.touch(mode=0o600)
        new.write_text(text, encoding="utf-8", errors="surrogateescape")
        new.chmod(0o644 if mode is None else mode)
        wrong = validate(str(new))
        if wrong:
            new.unlink()
            raise SettingsError(f"Unable to write {path}: {wrong}")
        self._keep_original(path, text, folders)
        new.replace(target)
        return True

    def _keep_original(self, path: str, text: str, folders: list[Path]) -> None:
        """Note how to undo a write. A file that somebody has edited since the last one counts as theirs."""
        if not self.path(CLAIM).exists():
            return
        originals, target, before = json.loads(self.read(ORIGINALS) or "{}"), self.path(path), self.read(path)
        was = originals.get(path)
        if not was or host.digest(before) != was["written"]:
            there = target.exists() and not (was and was["text"] is None)
            was = {"text": before if there else None, "mode": stat.S_IMODE(target.stat().st_mode) if there else None}
        made = {*originals.get(path, {}).get("folders", ()), *(f"/{each.relative_to(self.root)}" for each in folders)}
        originals[path] = {**was, "folders": sorted(made), "written": host.digest(text)}
        host.replace(self.path(ORIGINALS), json.dumps(originals).encode())

    def units(self, *names: str) -> dict[str, dict[str, str]]:
        """Properties of the units that exist, by their own name, in the order of the names."""
        properties = "Id,LoadState,ActiveState,UnitFileState"
        dummy_rc, out, dummy_err = self.run(["systemctl", "show", "--property", properties, *names])
        found = [dict(line.partition("=")[::2] for line in block.splitlines()) for block in out.strip().split("\n\n")]
        return {each["Id"]: each for each in found if each.get("LoadState") not in (None, "not-found")}

    def unit(self, name: str, on: bool = True, start: bool = True, restart: bool = False) -> None:
        """Have it run now and at boot, or neither."""
        state = self.units(name).get(name, {})
        active = state.get("ActiveState") in ("active", "activating", "reloading")
        enabled = state.get("UnitFileState", "") not in OFF
        if not on:
            if active or enabled:
                self.do(f"switch {name} off", "systemctl", "disable", "--now", name)
            return
        if state.get("LoadState") == "masked":
            self.do(f"unmask {name}", "systemctl", "unmask", name)
        if not enabled:
            self.do(f"enable {name}", "systemctl", "enable", name)
        if restart and active:
            self.do(f"restart {name}", "systemctl", "restart", name)
        elif start and not active:
            self.do(f"start {name}", "systemctl", "start", name)

    def need(self, names: list[str]) -> None:
        """Go on only with these packages.

        Once they were installed in this run that is no question any more: what provides one may have another name.
        """
        if self.installed or not names or self._has(names):
            return
        missing = [name for name in names if not self._has([name])]
        if self.check:
            self.changes.append(f"install {', '.join(missing)}")
        elif self.transactional or self.package_manager == "zypper":
            words = " ".join(missing)
            raise SettingsError(
                f"It lacks {words}: run 'transactional-update --non-interactive pkg install {words}', reboot it, and "
                "run this again. A new snapshot is only in use after a reboot, which this role never does."
            )
        else:
            raise PackagesMissing(missing)

    def _has(self, names: list[str]) -> bool:
        if self.package_manager == "apt":
            code, out, dummy_err = self.run(["dpkg-query", "--show", "--showformat", "${db:Status-Status}\n", *names])
            return code == 0 and set(out.split()) == {"installed"}
        return not self.run(["rpm", "-q", *names])[0] or not self.run(["rpm", "-q", "--whatprovides", *names])[0]


def with_line(text: str, pattern: str, line: str) -> str:
    """The text with the line in place of the last one that the pattern matches, or at its end."""
    found = list(re.finditer(rf"^{pattern}.*\n?", text, re.M))
    if found:
        return text[: found[-1].start()] + line + text[found[-1].end() :]
    return text + ("\n" if text and not text.endswith("\n") else "") + line


def with_block(text: str, mark: str, lines: list[str]) -> str:
    """The text of dnf.conf with our lines in its first section, between marks; without lines as it was before."""
    begin, end = f"# BEGIN {mark}\n", f"# END {mark}\n"
    text = re.sub(re.escape(begin) + ".*?" + re.escape(end), "", text, flags=re.S)
    if not lines:
        return text
    if "[main]" not in text:
        text = "[main]\n" + text
    block = "".join([begin, *(f"{line}\n" for line in lines), end])
    return re.sub(r"^\[main\].*\n", lambda found: found[0] + block, text, count=1, flags=re.M)
