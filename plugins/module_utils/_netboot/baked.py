# SPDX-License-Identifier: GPL-3.0-or-later
"""Baked images on the boot server: disks that the installer has sent, part by part. Each becomes a profile."""

from __future__ import annotations

import hashlib
import json
import os
import re
from collections.abc import Collection
from pathlib import Path
from typing import Any

from .entry import No

NAME = re.compile(r"[a-z0-9][a-z0-9-]*\.[a-z0-9][a-z0-9-]*")


class Baked:
    """The folder `baked` among the files that installers fetch; a boot server of an older release has none."""

    def __init__(self, folder: str | None) -> None:
        self.folder = Path(folder) if folder else None

    def profiles(self) -> dict[str, dict[str, Any]]:
        return {path.stem: json.loads(path.read_text()) for path in self.folder.glob("*.json")} if self.folder else {}

    def _path(self, name: str, ending: str) -> Path:
        if self.folder is None or not NAME.fullmatch(name):
            raise No(f"this boot server can't keep an image {name}: run setup_control_server again")
        return self.folder / f"{name}{ending}"

    def add_part(self, name: str, offset: int, data: bytes, sha256: str) -> None:
        """The same part again replaces itself, so an installer whose answer was lost can repeat it."""
        path = self._path(name, ".part")
        if hashlib.sha256(data).hexdigest() != sha256:
            raise No("the part was damaged on its way")
        with path.open("ab") as file:
            if file.tell() < offset:
                raise No("an earlier part is missing")
            file.truncate(offset)
            file.write(data)

    def finish(self, name: str, size: int, raw_size: int, needed: Collection[str]) -> None:
        """Make the parts the profile. Older disks of it go, but for those `needed` by installations under way."""
        parts, found = self._path(name, ".part"), hashlib.sha256()
        if not parts.exists() or parts.stat().st_size != size:
            raise No("parts of the disk are missing")
        with parts.open("rb") as file:
            os.fsync(file.fileno())
            while chunk := file.read(1 << 20):
                found.update(chunk)
        image = self._path(name, f".{found.hexdigest()[:16]}.raw.zst")
        parts.chmod(0o644)
        parts.replace(image)
        profile = {"image": f"baked/{image.name}", "sha256": found.hexdigest(), "size": size, "raw_size": raw_size}
        parts.write_text(json.dumps(profile))
        parts.replace(self._path(name, ".json"))
        for old in image.parent.glob(f"{name}.*.raw.zst"):
            if old != image and f"baked/{old.name}" not in needed:
                old.unlink()
