# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare what a user downloads: the collection and the Python packages of the README's `pip` command."""

from __future__ import annotations

import functools
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import yaml

from tests.blackbox.pages import README, TOP
from tests.tools import conda, links
from tests.tools.environments import NEWEST_PYTHON, OLDEST_PYTHON, read_requirements

BUILD = TOP / "build" / "blackbox"


@dataclass(frozen=True)
class Artifacts:
    """Everything that the install commands need.

    Attributes:
        python: The interpreter that the user gets as `python3`.
        wheels: The directory that stands in for PyPI.
        core_version: The version of ansible-core that the README's `pip` command must install, such as "2.22.0".
        tarball: The collection, as `make build` packages it.
    """

    python: Path
    wheels: Path
    core_version: str
    tarball: Path


def prepare(core: str | None = None) -> Artifacts:
    """Return the artifacts for the newest Python and ansible-core, or for a release of ansible-core such as "2.16".

    The first call needs PyPI and conda-forge. Later calls use the cache.
    """
    python, wheels = fetch_wheels(core)
    return Artifacts(python, wheels, (wheels / "core-version").read_text(), build_tarball())


def documented_packages() -> list[str]:
    """Return the arguments of the README's `pip install` command."""
    (command,) = [command for command in README.block("Install").commands if command.startswith("pip install ")]
    return shlex.split(command, comments=True)[2:]


def fetch_wheels(core: str | None = None) -> tuple[Path, Path]:
    """Download the documented packages into the cache. Returns the Python that they are for, and their directory.

    The download is repeated when tests/requirements.txt changes, or when the cache is empty.
    """
    python = conda.python_prefix(OLDEST_PYTHON[core] if core else NEWEST_PYTHON) / "bin" / "python3"
    packages = documented_packages() + ([f"ansible-core=={core}.*"] if core else [])

    def download(directory: Path) -> None:
        pip = [str(python), "-m", "pip", "--disable-pip-version-check"]
        subprocess.run([*pip, "wheel", "--quiet", "--no-cache-dir", "--wheel-dir", directory, *packages], check=True)
        if core:
            version = next(directory.glob("ansible_core-*.whl")).name.split("-")[1]
        else:
            # Ask the index, because pip silently picks an older release if the newest one needs a newer Python.
            query = [*pip, "index", "versions", "--ignore-requires-python", "ansible-core"]
            version = re.findall(r"ansible-core \((.+)\)", subprocess.check_output(query, text=True))[0]
        (directory / "core-version").write_text(version)

    inputs = [str(python), *packages, *read_requirements("requirements.txt")]
    return python, conda.cached_directory("wheels", inputs, "the README's packages from PyPI", download)


def source_files() -> list[str]:
    """Return the files that a commit of the working tree would hold, relative to the repository."""
    if (TOP / ".git").exists() and shutil.which("git"):
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        names = subprocess.check_output(command, cwd=TOP, text=True).split("\0")
    else:
        # Without Git, as in an unpacked source archive, leave out what the collection's build leaves out.
        ignored = yaml.safe_load((TOP / "galaxy.yml").read_text())["build_ignore"]
        entries = [entry for entry in TOP.iterdir() if entry.name not in ignored]
        files = [file for entry in entries for file in (entry, *entry.rglob("*")) if file.is_file()]
        names = [str(file.relative_to(TOP)) for file in files if "__pycache__" not in file.parts]
    return sorted({name for name in names if name and os.path.lexists(TOP / name)})


def copy_source(target: Path) -> None:
    """Copy the working tree, including uncommitted changes, to a directory."""
    for name in source_files():
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(TOP / name, target / name, follow_symlinks=False)


@functools.cache
def build_tarball() -> Path:
    """Build the collection's tarball from the working tree, unless it is up to date, and return its path."""
    digest = hashlib.sha256()
    for name in source_files():
        if (TOP / name).is_file() and (not name.startswith("tests/") or name == "tests/tools/links.py"):
            digest.update(name.encode() + b"\0" + (TOP / name).read_bytes())
    directory = BUILD / digest.hexdigest()[:12]
    if not any(directory.glob("*.tar.gz")):
        directory.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=BUILD) as temporary:
            source = Path(temporary) / "source"
            copy_source(source)
            links.main(source)
            galaxy = [sys.executable, "-m", "ansible.cli.galaxy", "collection", "build", str(source)]
            subprocess.run(galaxy, cwd=temporary, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True)
            (tarball,) = Path(temporary).glob("*.tar.gz")
            tarball.replace(directory / tarball.name)
    return next(directory.glob("*.tar.gz"))


def create_repository(target: Path) -> None:
    """Create a bare Git repository whose branch `main` holds the working tree."""
    environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
    with tempfile.TemporaryDirectory() as source:
        copy_source(Path(source))
        git = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", f"--git-dir={target}"]
        for arguments in (
            ["init", "--quiet", "--bare"],
            ["symbolic-ref", "HEAD", "refs/heads/main"],
            ["--work-tree=.", "add", "--all", "--force"],
            ["--work-tree=.", "commit", "--quiet", "--message=The working tree"],
        ):
            subprocess.run([*git, *arguments], cwd=source, env=environment, check=True)
