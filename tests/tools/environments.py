# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the Python environments of the tests: a Python from conda-forge, and pinned packages from PyPI.

This module needs only the standard library. tests/tools/venv and tests/tools/core are its command-line entry points.
"""

from __future__ import annotations

import ast
import os
import re
import subprocess
import sys
from pathlib import Path

from tests.tools import conda, measure

TOP = Path(__file__).resolve().parents[2]
NEWEST_PYTHON = "3.14"
# The oldest Python that each release of ansible-core supports on the controller.
OLDEST_PYTHON = {
    "2.16": "3.10",
    "2.17": "3.10",
    "2.18": "3.11",
    "2.19": "3.11",
    "2.20": "3.12",
    "2.21": "3.12",
    "2.22": "3.13",
}
PRECOMPILED = ("ansible", "jinja2", "yaml", "cryptography", "requests", "urllib3", "proxmoxer", "pycdlib")
# conda-forge package -> the executables of it that the tests use.
PROGRAMS = {
    "shellcheck=0.11": ["shellcheck"],
    "openssh": ["ssh", "ssh-keygen", "ssh-keyscan", "scp", "sftp"],
    "openssl": ["openssl"],
    "procps-ng": ["ps", "pgrep"],
    "util-linux": ["flock"],
    "zstd": ["zstd"],
    "xz": ["xz"],
}
# uv does not read pip's configuration, so these settings are passed on: pip's name -> uv's environment variable.
PIP_SETTINGS = {
    "index-url": "UV_DEFAULT_INDEX",
    "extra-index-url": "UV_EXTRA_INDEX_URL",
    "trusted-host": "UV_INSECURE_HOST",
    "find-links": "UV_FIND_LINKS",
    "cert": "SSL_CERT_FILE",
    "client-cert": "SSL_CLIENT_CERT",
    "proxy": "ALL_PROXY",
    "timeout": "UV_HTTP_TIMEOUT",
    "default-timeout": "UV_HTTP_TIMEOUT",
}


def uv_settings(pip_config: str) -> dict[str, str]:
    """Translate the output of `pip config list` into environment variables for uv."""
    settings = {}
    for section in ("global", "install", ":env:"):  # Later sections take precedence.
        for name, value in re.findall(rf"(?m)^{section}\.([\w-]+)=(.*)$", pip_config):
            if name in PIP_SETTINGS:
                settings[PIP_SETTINGS[name]] = ast.literal_eval(value).strip()
    if "UV_FIND_LINKS" in settings:
        # pip ignores a directory that does not exist; uv fails.
        links = [link for link in settings.pop("UV_FIND_LINKS").split() if "://" in link or Path(link).exists()]
        if links:
            settings["UV_FIND_LINKS"] = ",".join(links)
    return settings


def create(name: str, python_version: str, requirements: list[str]) -> Path:
    """Return a virtual environment in the cache with the given requirements, and create it on first use."""
    python = conda.python_prefix(python_version) / "bin" / "python3"
    without_dependencies = read_requirements("requirements-nodeps.txt")

    def build(venv: Path) -> None:
        pip_config = subprocess.run([python, "-m", "pip", "config", "list"], capture_output=True, text=True, check=True)
        environment = {**uv_settings(pip_config.stdout), "UV_CACHE_DIR": str(conda.CACHE / "uv"), **os.environ}
        uv = [str(conda.installers() / "bin" / "uv"), "--quiet"]
        install = [*uv, "pip", "install", "--python", str(venv / "bin" / "python")]
        for command in (
            [*uv, "venv", "--python", str(python), str(venv)],
            [*install, *requirements],
            # Only data files of these are used, so the Python version that they require does not matter.
            [*install, "--no-deps", "--python-version", NEWEST_PYTHON, *without_dependencies],
        ):
            subprocess.run(command, env=environment, stdout=sys.stderr, check=True)
        # Compiling everything would take longer than installing it. These packages are imported by every playbook run,
        # also by users who cannot write to this environment.
        site_packages = venv / "lib" / f"python{python_version}" / "site-packages"
        packages = [site_packages / package for package in PRECOMPILED]
        subprocess.run([python, "-m", "compileall", "-qq", "-j0", *packages], check=True)
        (site_packages / measure.HOOK_FILE).write_text(measure.ENVIRONMENT_HOOK)

    inputs = [str(python), measure.ENVIRONMENT_HOOK, *requirements, *without_dependencies]
    return conda.cached_directory(name, inputs, f"{requirements[0]} and the test tools from PyPI", build)


def read_requirements(file_name: str) -> list[str]:
    """Return the requirements in a file under tests/, without comments."""
    lines = (TOP / "tests" / file_name).read_text().splitlines()
    return [line for line in lines if line and not line.startswith("#")]


def main_environment() -> Path:
    """Return the environment with the newest Python and ansible-core and all tools, and link it as .venv."""
    requirements = read_requirements("requirements.txt") + read_requirements("requirements-tools.txt")
    venv = create("venv", NEWEST_PYTHON, requirements)
    link = TOP / ".venv"
    if link.resolve() != venv.resolve():
        new_link = TOP / f".venv.{os.getpid()}"
        new_link.symlink_to(venv)
        new_link.replace(link)
    return venv


def core_environment(release: str) -> Path:
    """Return an environment with a release of ansible-core, such as "2.16", on the oldest Python that it supports."""
    if release not in OLDEST_PYTHON:
        raise SystemExit(f"ansible-core {release} is not supported.\nHint: use one of {', '.join(OLDEST_PYTHON)}.")
    others = [line for line in read_requirements("requirements.txt") if not line.startswith("ansible-core=")]
    return create(f"core-{release}", OLDEST_PYTHON[release], [f"ansible-core=={release}.*", *others])


def programs() -> Path:
    """Return a directory with the executables that `make test` needs and that not every Linux system has."""

    def build(directory: Path) -> None:
        conda.install(directory / "prefix", list(PROGRAMS))
        (directory / "bin").mkdir()
        for names in PROGRAMS.values():
            for name in names:
                (directory / "bin" / name).symlink_to((directory / "prefix" / "bin" / name).resolve(strict=True))

    description = f"{', '.join(PROGRAMS)} from conda-forge"
    return conda.cached_directory("programs", [repr(PROGRAMS)], description, build) / "bin"
