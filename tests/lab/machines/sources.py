# SPDX-License-Identifier: GPL-3.0-or-later
"""The Debian archives that this host itself uses: the lab takes its packages from there and from nowhere else."""

from __future__ import annotations

import re
import subprocess
import urllib.parse
from dataclasses import dataclass
from pathlib import Path

from tests.lab.machines.host import LabError

SUITE = "trixie"
_SUFFIXES = ("", "-updates", "-security", "-backports")


@dataclass(frozen=True)
class Source:
    uri: str
    suite: str
    components: str

    def line(self, suite: str | None = None) -> str:
        """Plain HTTP also for archives reached by HTTPS: the proxy fetches them the way the host does."""
        return f"deb {re.sub('^https:', 'http:', self.uri)} {suite or self.suite} {self.components}"


def _deb822(text: str) -> list[Source]:
    found = []
    for stanza in re.split(r"\n\s*\n", text):
        fields: dict[str, str] = {}
        key = ""
        for line in stanza.splitlines():
            if line.startswith("#"):
                continue
            if line[:1].isspace():
                fields[key] = f"{fields.get(key, '')} {line.strip()}"
            elif ":" in line:
                key, _, value = line.partition(":")
                key = key.strip().lower()
                fields[key] = value.strip()
        if "deb" in fields.get("types", "").split() and fields.get("enabled", "yes").lower() != "no":
            found += [
                Source(uri.rstrip("/"), suite, fields.get("components", ""))
                for uri in fields.get("uris", "").split()
                for suite in fields.get("suites", "").split()
            ]
    return found


def _one_line(text: str) -> list[Source]:
    found = []
    for line in text.splitlines():
        match = re.match(r"deb\s+(?:\[[^]]*\]\s+)?(\S+)\s+(\S+)\s+([^#]+)", line.strip())
        if match:
            found.append(Source(match[1].rstrip("/"), match[2], match[3].strip()))
    return found


def parse(files: dict[str, str], codename: str) -> list[Source]:
    """Only the suites of Debian itself, by their names; other archives on the host are none of the lab's business."""
    suites = {codename + suffix for suffix in _SUFFIXES}
    found: list[Source] = []
    for name, text in sorted(files.items()):
        for source in _deb822(text) if name.endswith(".sources") else _one_line(text):
            if source.suite in suites and source.uri.startswith(("http://", "https://")) and source not in found:
                found.append(source)
    return found


def host_sources() -> list[Source]:
    release = dict(line.split("=", 1) for line in Path("/etc/os-release").read_text().splitlines() if "=" in line)
    codename = release.get("VERSION_CODENAME", "").strip('"')
    names = [Path("/etc/apt/sources.list"), *Path("/etc/apt/sources.list.d").glob("*")]
    files = {str(p): p.read_text() for p in names if p.is_file() and p.suffix in (".list", ".sources")}
    found = parse(files, codename) if codename else []
    if not found:
        raise LabError(
            f"no Debian archive for {codename or 'this release'} among this host's apt sources: the lab needs one"
        )
    return [Source(s.uri, SUITE + s.suite.removeprefix(codename), "main") for s in found]


def upstreams() -> dict[str, str]:
    """Host name (with a port, if any) -> scheme: what the proxy may fetch from."""
    return {urllib.parse.urlsplit(s.uri).netloc: urllib.parse.urlsplit(s.uri).scheme for s in host_sources()}


def validity_options() -> list[str]:
    """A host that takes its packages from a frozen archive says so in its apt configuration; its lab must do as it."""
    dump = subprocess.run(["apt-config", "dump"], check=True, capture_output=True, text=True, timeout=30).stdout
    return [line for line in dump.splitlines() if re.match(r"Acquire::Check-(Valid-Until|Date) ", line)]
