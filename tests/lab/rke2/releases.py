# SPDX-License-Identifier: GPL-3.0-or-later
"""A release of RKE2 itself for the lab: this host fetches it, since the lab's machines have no way out."""

from __future__ import annotations

import fcntl
import hashlib
import http.client
import re
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote, unquote, urljoin

from tests.lab.machines.host import LabError
from tests.lab.machines.instance import cache_dir
from tests.lab.rke2.pack import CHECKSUMS, STAND_IN

SERVER = "https://github.com/rancher/rke2/releases/download"
CHANNELS = "https://update.rke2.io/v1-release/channels/"
# What the lab's clusters add to their variables. kured's chart and image are not part of the release.
CLUSTER_VARIABLES = {"slipway_kured": {"enabled": False}}
VERSION = re.compile(r"v\d+\.\d+\.\d+\+rke2r\d+")
FAILURES = (urllib.error.URLError, http.client.HTTPException, OSError)
MIB = 1 << 20
# Of our own: Ansible replaces that of urllib for the whole process, and with it what becomes of redirections.
OPENER = urllib.request.build_opener()


def served() -> Path:
    return cache_dir() / "rke2-releases"


@dataclass(frozen=True)
class Release:
    url: str
    version: str
    checksums: str

    @property
    def real(self) -> bool:
        return STAND_IN not in self.checksums

    @property
    def root(self) -> Path:
        """Below the folder that the lab's machines see; the same version may have other content elsewhere."""
        return served() / hashlib.sha256(self.checksums.encode()).hexdigest()[:12]


def _text(url: str) -> tuple[str, str]:
    """Where it was found in the end, and what it holds."""
    try:
        with OPENER.open(url, timeout=30) as answer:
            return answer.url, answer.read().decode(errors="replace")
    except FAILURES as error:
        way_out = "look at the network and https_proxy, or name another URL, which may end in a version"
        raise LabError(f"{url}: {error}: {way_out}") from error


def find(server: str) -> Release:
    """The newest stable release of a server, or the one that the URL ends in."""
    server, _, version = unquote(server.rstrip("/")).rpartition("/")
    if not VERSION.fullmatch(version):
        server = f"{server}/{version}"
        channel = urljoin(CHANNELS if server == SERVER else urljoin(server, "/v1-release/channels/"), "stable")
        found, _ = _text(channel)
        version = unquote(found).rpartition("/")[2]
        if not VERSION.fullmatch(version):
            raise LabError(f"{channel} leads to {found}, which names no release: let the URL end in one")
    url = f"{server}/{quote(version, safe='')}"
    return Release(url, version, _text(f"{url}/{CHECKSUMS}")[1])


def _download(url: str, target: Path, say: Callable[[str], None]) -> None:
    """Go on where an earlier try has ended, and as long as anything comes."""
    while True:
        begun = target.stat().st_size if target.exists() else 0
        total, problem = 0, "the connection ended"
        try:
            request = urllib.request.Request(url, headers={"Range": f"bytes={begun}-"} if begun else {})
            with OPENER.open(request, timeout=60) as answer:
                kept = begun if answer.status == 206 else 0
                total = kept + int(answer.headers.get("Content-Length", 0))
                with open(target, "ab" if kept else "wb") as out:
                    told = time.monotonic()
                    while data := answer.read(MIB):
                        out.write(data)
                        if time.monotonic() - told > 10:
                            told = time.monotonic()
                            say(f"{url.rpartition('/')[2]}: {out.tell() // MIB} of {total // MIB} MiB")
        except urllib.error.HTTPError as error:
            if error.code == 416:  # nothing is left to fetch
                return
            raise LabError(f"{url}: {error}") from error
        except FAILURES as error:
            problem = str(error)
        size = target.stat().st_size if target.exists() else 0
        if total and size == total:
            return
        if size <= begun:
            raise LabError(f"{url}: {problem}. Run this again: it goes on after the {size // MIB} MiB that it has")


def fetch(release: Release, names: Sequence[str], say: Callable[[str], None] = print) -> None:
    """Download and verify the named files of a release, unless they are in the cache. Raises LabError on failure."""
    folder = release.root / release.version
    folder.mkdir(parents=True, exist_ok=True)
    with open(release.root / ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        sums = {name: digest for digest, name in (line.split() for line in release.checksums.splitlines())}
        for number, name in enumerate(names, 1):
            target, part = folder / name, folder / f".{name}"
            if target.exists():
                continue
            if name not in sums:
                raise LabError(f"{release.url}/{CHECKSUMS} has no {name}: is the mirror complete?")
            begun = time.monotonic()
            _download(f"{release.url}/{name}", part, say)
            with open(part, "rb") as data:
                digest = hashlib.file_digest(data, "sha256").hexdigest()
            if digest != sums[name]:
                part.unlink()
                raise LabError(f"{release.url}/{name}: not what its checksum says")
            part.rename(target)
            say(f"RKE2 {release.version}: {number} of {len(names)}, {name}, {time.monotonic() - begun:.1f} s")
        (folder / CHECKSUMS).write_text(release.checksums)
