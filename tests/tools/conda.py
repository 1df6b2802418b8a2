#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install packages from conda-forge into the cache, without root and without conda.

Usage: conda.py NAME SPEC...    installs the packages once and prints their prefix

This module needs only the standard library. It installs py-rattler (the conda installer) and uv from PyPI on first use.
SLIPWAY_CACHE moves the cache, and SLIPWAY_CONDA_CHANNEL names a mirror of conda-forge.
"""

from __future__ import annotations

import fcntl
import hashlib
import importlib.util
import os
import re
import shutil
import subprocess
import sys
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Sequence
from pathlib import Path
from unittest import mock

CACHE = Path(os.environ.get("SLIPWAY_CACHE") or Path.home() / ".cache" / "slipway").absolute()
# tests/conftest.py unsets these for the tests, and keeps their values under names with this prefix.
PROXY_VARIABLES = ("http_proxy", "https_proxy", "all_proxy", "no_proxy")
PROXY_BACKUP_PREFIX = "SLIPWAY_SAVED_"
INSTALLERS = (
    "uv==0.13.15",
    "py-rattler==0.30.0; python_version >= '3.10'",
    "py-rattler>=0.9; python_version < '3.10'",
)
# Runs in a process of its own, which can import py-rattler. Its arguments are those of main().
RATTLER_SCRIPT = """
import asyncio, os, pathlib, sys
import rattler

async def main(channel, index_cache, package_cache, prefix, *specs):
    gateway = rattler.Gateway(cache_dir=pathlib.Path(index_cache))
    records = await rattler.solve([channel], specs, gateway=gateway, virtual_packages=rattler.VirtualPackage.detect())
    await rattler.install(records, prefix, cache_dir=pathlib.Path(package_cache), show_progress=False)

asyncio.run(main(*sys.argv[1:]))
os._exit(0)  # py-rattler's threads can crash the interpreter while it shuts down.
"""


def cached_directory(name: str, inputs: Sequence[str], description: str, build: Callable[[Path], None]) -> Path:
    """Return the cache directory for `name` and `inputs`, after calling `build(directory)` if it is not complete yet.

    Concurrent callers wait for one another, and an interrupted build starts over. Progress goes to stderr.
    Processes that `build` starts may use the network, even during a test.
    """
    key = hashlib.sha256("\n".join(inputs).encode()).hexdigest()[:12]
    directory = CACHE / f"{name}-{key}"
    complete = directory / ".complete"
    if complete.exists():
        return directory
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f"{directory.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            print(f"Installing {description} ...", file=sys.stderr, flush=True)
            started = time.monotonic()
            shutil.rmtree(directory, ignore_errors=True)
            with mock.patch.dict(os.environ, download_environment()):
                build(directory)
            complete.touch()
            print(f"Installed {description} in {time.monotonic() - started:.0f} s", file=sys.stderr, flush=True)
    return directory


def download_environment() -> dict[str, str]:
    """Return the environment for a process that installs packages, which tests/tools/network_guard.py lets through."""
    environment = {**os.environ, "SLIPWAY_ALLOW_DOWNLOADS": "1"}
    for name, value in os.environ.items():
        if name.startswith(PROXY_BACKUP_PREFIX):
            environment[name.removeprefix(PROXY_BACKUP_PREFIX)] = value
    return environment


def pip_command() -> list[str]:
    """Return a command that runs pip with this Python, which may have neither pip nor ensurepip installed."""
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    wheel_directories = [Path(os.__file__).parent / "ensurepip" / "_bundled", Path("/usr/share/python-wheels")]
    for directory in wheel_directories:
        for wheel in directory.glob("pip-*.whl"):
            return [sys.executable, str(wheel / "pip")]
    index = os.environ.get("PIP_INDEX_URL")
    if not index:
        raise SystemExit(
            f"{sys.executable} has neither pip nor ensurepip.\n"
            "Hint: install pip, or set PIP_INDEX_URL to the simple index of PyPI to have pip downloaded from there."
        )

    def download(directory: Path) -> None:
        with urllib.request.urlopen(f"{index.rstrip('/')}/pip/", timeout=60) as page:
            link = re.findall(r'href="([^"#]*pip-25\.0\.1-py3-none-any\.whl)', page.read().decode())[0]
            url = urllib.parse.urljoin(page.url, link)
        directory.mkdir()
        urllib.request.urlretrieve(url, directory / "pip.whl")

    return [sys.executable, str(cached_directory("pip", ["25.0.1"], "pip", download) / "pip.whl" / "pip")]


def installers() -> Path:
    """Return a directory that holds the package `rattler` and the executable `bin/uv`."""

    def build(directory: Path) -> None:
        options = ["--quiet", "--no-compile", "--no-cache-dir", "--only-binary=:all:", "--target", str(directory)]
        quiet = {"PIP_ROOT_USER_ACTION": "ignore", "PIP_DISABLE_PIP_VERSION_CHECK": "1"}
        anywhere = {"PIP_REQUIRE_VIRTUALENV": "0", "PIP_USER": "0"}
        command = [*pip_command(), "install", *options, *INSTALLERS]
        subprocess.run(command, env={**os.environ, **quiet, **anywhere}, stdout=sys.stderr, check=True)

    # From Python 3.10 on, the same wheels fit every version.
    inputs = [*INSTALLERS, str(min(sys.version_info[:2], (3, 10)))]
    return cached_directory("installers", inputs, "uv and py-rattler from PyPI", build)


def install(prefix: Path, specs: Sequence[str], package_cache: Path = CACHE / "conda" / "packages") -> None:
    """Install conda match specs, such as "python=3.14", with their dependencies into `prefix`.

    Packages are unpacked in `package_cache` and linked from there. The prefix cannot be moved afterwards.
    Raises CalledProcessError if solving or downloading fails.
    """
    environment = {**download_environment(), "PYTHONPATH": str(installers())}
    if "PIP_CERT" in environment:
        environment.setdefault("SSL_CERT_FILE", environment["PIP_CERT"])
    channel = os.environ.get("SLIPWAY_CONDA_CHANNEL", "conda-forge")
    directories = [str(CACHE / "conda" / "repodata"), str(package_cache), str(prefix)]
    command = [sys.executable, "-c", RATTLER_SCRIPT, channel, *directories, *specs]
    subprocess.run(command, env=environment, stdout=sys.stderr, check=True)


def cached_prefix(name: str, specs: Sequence[str]) -> Path:
    """Return a prefix in the cache that holds the given packages, and install them on first use."""
    description = f"{', '.join(specs)} from conda-forge"
    return cached_directory(name, specs, description, lambda prefix: install(prefix, specs))


def python_prefix(version: str) -> Path:
    """Return a prefix whose `bin/python3` is the given version, such as "3.14". It has venv, ensurepip and pip."""
    # python-gil keeps the solver from choosing the free-threaded build.
    return cached_prefix(f"python-{version}", [f"python={version}", "python-gil", "pip"])


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    print(cached_prefix(sys.argv[1], sys.argv[2:]))
