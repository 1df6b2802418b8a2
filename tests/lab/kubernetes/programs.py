# SPDX-License-Identifier: GPL-3.0-or-later
"""Where programs come from: Debian's packages, and Go modules. Nothing is installed on this machine."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from tests.lab.machines import sources
from tests.lab.machines.host import LabError, die_with_parent
from tests.lab.machines.instance import cache_dir
from tests.tools import conda

# Only the add-ons of extras.py are compiled. This Go downloads the toolchain that their modules need.
GO = ("golang-1.23-go/bookworm-backports", "golang-1.23-src/bookworm-backports")
TOOLCHAIN = "go1.26.8"
# Modules that need a newer one.
NEWER = {"github.com/argoproj/": "go1.27.3"}
# Modules of which not every proxy has the version that is asked for, with a neighbour that does as well.
INSTEAD = {"github.com/fluxcd/pkg/artifact v0.18.3": "github.com/fluxcd/pkg/artifact v0.18.0"}


def run(command: Sequence[str], cwd: Path | None = None, **environment: str) -> str:
    done = subprocess.run(
        command, cwd=cwd, env={**os.environ, **environment}, stdin=subprocess.DEVNULL, capture_output=True, text=True,
        preexec_fn=die_with_parent,
    )  # fmt: skip
    if done.returncode:
        reason = "; ".join((done.stderr or done.stdout).strip().splitlines()[-3:])
        raise LabError(f"{Path(command[0]).name} {command[1]} ended with {done.returncode}: {reason}")
    return done.stdout


def unpack(packages: Sequence[str], root: Path) -> None:
    """Debian's packages, each named NAME/SUITE: an apt of our own reads this host's archives and writes only here."""
    apt = root.with_name(f".{root.name}")
    shutil.rmtree(apt, ignore_errors=True)
    for folder in ("lists/partial", "cache/archives/partial", "packages", "root"):
        (apt / folder).mkdir(parents=True)
    found = sources.host_sources()
    archive = next(each for each in found if each.suite == sources.SUITE)
    others = {package.partition("/")[2] for package in packages} - {each.suite for each in found}
    lines = [*(each.line() for each in found), *(archive.line(suite) for suite in sorted(others))]
    (apt / "sources.list").write_text("".join(f"{line}\n" for line in lines))
    options = {
        "Dir::State": apt, "Dir::State::Lists": apt / "lists", "Dir::State::status": "/dev/null",
        "Dir::Cache": apt / "cache", "Dir::Etc::SourceList": apt / "sources.list", "Dir::Etc::SourceParts": "/dev/null",
        "APT::Sandbox::User": "root", "Acquire::Languages": "none",
    }  # fmt: skip
    (apt / "apt.conf").write_text("".join(f'{key} "{value}";\n' for key, value in options.items()))
    configured = {"APT_CONFIG": str(apt / "apt.conf")}
    run(["apt-get", "-q", "update"], **configured)
    run(["apt-get", "-q", "download", *packages], apt / "packages", **configured)
    for package in (apt / "packages").iterdir():
        run(["dpkg", "-x", str(package), str(apt / "root")])
    (apt / "root").rename(root)
    shutil.rmtree(apt)


def unpack_conda(packages: Sequence[str], root: Path) -> None:
    """Install packages from conda-forge, each given as NAME=VERSION, into a directory."""
    try:
        # Callers keep only a few binaries. The shared package cache would keep the rest, half a gigabyte.
        with tempfile.TemporaryDirectory(dir=root.parent) as package_cache:
            conda.install(root, packages, Path(package_cache))
    except subprocess.CalledProcessError as error:
        raise LabError(
            f"could not install {', '.join(packages)} from conda-forge. Hint: check the network and https_proxy"
        ) from error


def go_folder() -> Path:
    """Go, and what it has downloaded and compiled: a build that was broken off goes on from here."""
    return cache_dir() / "go"


def toolchain_of(module: str) -> str:
    return next((newer for start, newer in NEWER.items() if module.startswith(start)), TOOLCHAIN)


def go(module: Path, *arguments: str, toolchain: str = TOOLCHAIN) -> str:
    unpacked = go_folder() / "debian"
    if not unpacked.exists():
        unpack(GO, unpacked)
    settings = {
        "GOTOOLCHAIN": toolchain, "GOPATH": str(go_folder()), "GOMODCACHE": str(go_folder() / "modules"),
        "GOCACHE": str(go_folder() / "compiled"), "GOWORK": "off", "CGO_ENABLED": "0",
        "GOFLAGS": "-mod=mod -modcacherw -trimpath -buildvcs=false",
    }  # fmt: skip
    root = run([str(unpacked / "usr/lib/go-1.23/bin/go"), "env", "GOROOT"], module, **settings).strip()
    # Not through Debian's Go: a toolchain that it starts wouldn't end with this process.
    return run([f"{root}/bin/go", *arguments], module, **settings)


def fetch(module: str, version: str) -> Path:
    """The folder of a published module; it is read-only."""
    found = go(go_folder(), "mod", "download", "-json", f"{module}@v{version}", toolchain=toolchain_of(module))
    return Path(json.loads(found)["Dir"])


def build_as_published(
    target: Path, module: str, version: str, programs: Mapping[str, str], inner: Sequence[str], keep: Sequence[str]
) -> None:
    """Programs (name -> folder) of one module, with the versions of its own go.mod; the folders `keep` stay as well.

    A module's archive lacks the modules inside it, which `inner` names by their paths.
    """
    work = target / "module"
    shutil.copytree(fetch(module, version), work)
    for path in inner:
        shutil.copytree(fetch(path, version), work / path.removesuffix("/v3").rpartition("/")[2], dirs_exist_ok=True)
    needs = (work / "go.mod").read_text()
    (work / "go.mod").write_text(needs + "".join(f"replace {a} => {b}\n" for a, b in INSTEAD.items() if a in needs))
    for name, folder in programs.items():
        # Not optimised, which saves a third of the time.
        flags = ("-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w")
        go(work, "build", *flags, "-o", str(target / "bin" / name), folder, toolchain=toolchain_of(module))
    for folder in keep:
        shutil.copytree(work / folder, target / folder)
    shutil.rmtree(work)
