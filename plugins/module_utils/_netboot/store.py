# SPDX-License-Identifier: GPL-3.0-or-later
"""Entries in plain files, one for each machine, written whole or not at all."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Callable

from .entry import Entry, for_grub

NAME = re.compile(r"[0-9a-f]{2}(-[0-9a-f]{2}){5}")


class Store:
    """A folder of entries. The boot service and the Ansible modules, which run as root, both write to it.

    `grub`: where signed GRUB finds a file for each machine that is to be installed.
    """

    def __init__(self, folder: str | Path, grub: str | Path | None = None) -> None:
        self.folder = Path(folder)
        self.grub = Path(grub) if grub else None

    def path(self, name: str) -> Path:
        if not NAME.fullmatch(name):
            raise ValueError(f"'{name}' is no name of an entry")
        return self.folder / f"{name}.json"

    def names(self) -> list[str]:
        return sorted(path.stem for path in self.folder.glob("*.json") if NAME.fullmatch(path.stem))

    def read(self, name: str) -> Entry | None:
        try:
            return json.loads(self.path(name).read_text())
        except (FileNotFoundError, ValueError):
            return None

    def change(self, name: str, function: Callable[[Entry | None], Entry | None]) -> Entry | None:
        """Give the entry to `function` and keep what it returns (None: no entry), with nobody else between the two."""
        with self._locked():
            before = self.read(name)
            try:
                after = function(before)
                if after is None:
                    self.path(name).unlink(missing_ok=True)
                elif after != before:
                    self._write(self.path(name), json.dumps(after, indent=1, sort_keys=True) + "\n")
                return after
            finally:
                self._tell_grub(name)

    @contextlib.contextmanager
    def change_all(self, dry: bool = False) -> Iterator[dict[str, Entry]]:
        """All entries by name, with nobody else at them. Those that the caller replaces, adds or removes stay so."""
        with self._locked():
            before = {name: entry for name in self.names() if (entry := self.read(name))}
            after = dict(before)
            yield after
            for name in () if dry else (name for name in {**after, **before} if after.get(name) != before.get(name)):
                if name in after:
                    self._write(self.path(name), json.dumps(after[name], indent=1, sort_keys=True) + "\n")
                else:
                    self.path(name).unlink()
                self._tell_grub(name)

    def tell_grub(self) -> None:
        """Of all machines: some were armed before GRUB was to be told."""
        with self._locked():
            for name in self.names():
                self._tell_grub(name)

    @contextlib.contextmanager
    def _locked(self) -> Iterator[None]:
        # A folder can be locked as well as a file, and leaves nothing behind that could belong to the wrong user.
        handle = os.open(self.folder, os.O_RDONLY | os.O_DIRECTORY)
        try:
            fcntl.flock(handle, fcntl.LOCK_EX)
            yield
        finally:
            os.close(handle)

    def _tell_grub(self, name: str) -> None:
        """Also when nothing has changed but the time, or when somebody was killed before he came to this."""
        if self.grub is None:
            return
        path, entry = self.grub / name.replace("-", ":"), self.read(name)
        text = for_grub(entry, time.time()) if entry else ""
        if not text:
            path.unlink(missing_ok=True)
        elif not path.exists() or path.read_text() != text:
            self._write(path, text)
            path.chmod(0o644)

    def _write(self, path: Path, text: str) -> None:
        handle, temporary = tempfile.mkstemp(dir=path.parent, prefix=".new-")
        try:
            with open(handle, "w") as out:
                out.write(text)
                out.flush()
                if os.geteuid() == 0:
                    folder = self.folder.stat()
                    os.fchown(out.fileno(), folder.st_uid, folder.st_gid)
                os.fsync(out.fileno())
            Path(temporary).replace(path)
        except BaseException:
            Path(temporary).unlink()
            raise
        self._sync()

    def _sync(self) -> None:
        """The new name is on the disk as well: a yes that was given must not be forgotten by a power cut."""
        handle = os.open(self.folder, os.O_RDONLY | os.O_DIRECTORY)
        try:
            os.fsync(handle)
        finally:
            os.close(handle)
