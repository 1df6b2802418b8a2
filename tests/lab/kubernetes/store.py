#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download the binaries and assemble the images that the lab's Kubernetes runs from.

    python -m tests.lab.kubernetes.store            add the missing parts to the cache
    python -m tests.lab.kubernetes.store --print    print the store's path without changing anything

Everything is prebuilt, by conda-forge or Debian. Nothing is compiled, and nothing is installed on this machine.
"""

from __future__ import annotations

import argparse
import fcntl
import functools
import gzip
import hashlib
import json
import os
import shutil
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from tests.lab.kubernetes import charts, images, programs
from tests.lab.machines.host import LabError
from tests.lab.machines.instance import cache_dir

# An older and a newer Kubernetes version, for upgrades. `make test-long` also uses a pair of different minor versions.
# That pair cannot end in 1.34: the collection requires a stop at 1.33.7 or later, which conda-forge does not have.
VERSIONS = tuple(os.environ.get("SLIPWAY_LAB_KUBERNETES", "1.34.0,1.34.3").split(","))
# The stand-in's release name for each of them.
RELEASES = {f"v{version}+rke2r1": version for version in VERSIONS}
KUBERNETES_PACKAGES = ("kubernetes-server", "kubernetes-node", "kubernetes-client")
KUBERNETES_BINARIES = (
    "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl",
)  # fmt: skip
# Part name -> conda package. Each package has a statically linked binary with the part's name.
CONDA_TOOLS = {"coredns": "coredns=1.8.4", "helm": "kubernetes-helm=3.19.0"}
# Debian 13 has containerd 1.7 and CNI plugins without nftables support, so these two come from Debian testing.
DEBIAN_PACKAGES = (
    "containerd/forky", "containernetworking-plugins/forky",
    "etcd-server/trixie", "etcd-client/trixie", "runc/trixie", "busybox-static/trixie",
)  # fmt: skip


class Part(NamedTuple):
    """One directory of the store."""

    # A digest of the part's inputs. The part is rebuilt when it changes.
    key: str
    # Fills the empty directory that it is given.
    make: Callable[[Path], None]


def digest(*inputs: object) -> str:
    """Return a short, stable hash of JSON-serializable values."""
    return hashlib.sha256(json.dumps(inputs).encode()).hexdigest()[:12]


def recipe() -> dict[str, Part]:
    """Return the parts of the store by name, in the order in which they must be made."""
    parts = {"debian": Part(digest(DEBIAN_PACKAGES), _unpack_debian_packages)}
    for name, package in CONDA_TOOLS.items():
        parts[name] = _conda_part([package], [name])
    for version in VERSIONS:
        parts[version] = _conda_part([f"{name}={version}" for name in KUBERNETES_PACKAGES], KUBERNETES_BINARIES)
    archives = {f"{path.parent.name}.tgz": charts.archive(path.parent) for path in charts.HERE.glob("*/Chart.yaml")}

    def write_charts(target: Path) -> None:
        for name, archive in archives.items():
            (target / name).write_bytes(archive)

    # Not of the compressed bytes: they differ between the host's Python and that of the tests, which share the store.
    contents = sorted(gzip.decompress(archive).hex() for archive in archives.values())
    parts["charts"] = Part(digest(contents), write_charts)
    image_inputs = [parts[name].key for name in ("debian", *CONDA_TOOLS)]
    parts["images"] = Part(digest(Path(images.__file__).read_text(), images.HELM_JOB, *image_inputs), _write_images)
    return parts


def store_path() -> Path:
    """Return the store's directory, whether or not it exists."""
    return cache_dir() / f"kubernetes-{digest(*(part.key for part in recipe().values()))}"


def _conda_part(packages: Sequence[str], binaries: Sequence[str]) -> Part:
    return Part(digest(packages, binaries), functools.partial(_unpack_conda_binaries, packages, binaries))


def _unpack_conda_binaries(packages: Sequence[str], binaries: Sequence[str], target: Path) -> None:
    prefix = target / "conda"
    programs.unpack_conda(packages, prefix)
    (target / "bin").mkdir()
    for name in binaries:
        (prefix / "bin" / name).rename(target / "bin" / name)
    shutil.rmtree(prefix)


def _unpack_debian_packages(target: Path) -> None:
    root = target / "root"
    programs.unpack(DEBIAN_PACKAGES, root)
    (target / "bin").mkdir()
    for directory in ("usr/bin", "usr/sbin"):
        for binary in (root / directory).iterdir():
            if not binary.is_symlink():
                binary.rename(target / "bin" / binary.name)
    (root / "usr/lib/cni").rename(target / "cni")
    shutil.rmtree(root)


def _write_images(target: Path) -> None:
    (target / "images.tar").write_bytes(images.archive(images.IMAGES, store_path()))
    images.publish(images.PROBE, store_path(), target / "web")
    (target / "hosts/_default").mkdir(parents=True)
    (target / "hosts/_default/hosts.toml").write_text(images.HOSTS)


def _make_part(name: str, part: Part) -> Path:
    """Return the part's directory in the cache. An interrupted build leaves no directory of that name."""
    directory = cache_dir() / "kubernetes-parts" / f"{name}-{part.key}"
    if not directory.exists():
        unfinished = directory.with_name(f".{directory.name}")
        shutil.rmtree(unfinished, ignore_errors=True)
        unfinished.mkdir(mode=0o755, parents=True)
        part.make(unfinished)
        unfinished.rename(directory)
    return directory


def _add_to_store(store: Path, name: str, source: Path) -> None:
    unfinished = store / f".{name}"
    shutil.rmtree(unfinished, ignore_errors=True)
    # Hard links, so that a part is stored only once.
    programs.run(["cp", "--archive", "--link", str(source), str(unfinished)])
    for release, version in RELEASES.items():
        if version == name:
            # The stand-in looks for all binaries in the directory of its release.
            for binary in (store / "debian/bin").iterdir():
                (unfinished / "bin" / binary.name).symlink_to(f"../../{binary.relative_to(store)}")
            (store / release).unlink(missing_ok=True)
            (store / release).symlink_to(name)
    unfinished.rename(store / name)


def build(say: Callable[[str], None] = print, more: Mapping[str, Part] | None = None) -> Path:
    """Make the parts that the store lacks, and return its directory.

    Args:
        say: Receives one line of progress per part.
        more: Additional parts by name; see extras.py.

    Raises:
        LabError: A download or a command failed. Completed parts are kept for the next call.
    """
    store = store_path()
    parts = {**recipe(), **(more or {})}
    if all((store / name).exists() for name in parts):
        return store  # without waiting for another process that is adding extras
    store.mkdir(parents=True, exist_ok=True)
    with open(cache_dir() / "kubernetes.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        missing = [name for name in parts if not (store / name).exists()]
        for number, name in enumerate(missing, 1):
            started = time.monotonic()
            _add_to_store(store, name, _make_part(name, parts[name]))
            say(f"kubernetes: {number} of {len(missing)}, {name}, {time.monotonic() - started:.1f} s")
        # Go's caches, if extras were compiled. They take gigabytes and only help an interrupted build.
        shutil.rmtree(programs.go_folder(), ignore_errors=True)
    return store


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--print", action="store_true", help="print the store's path without downloading anything")
    options = parser.parse_args()
    try:
        print(store_path() if options.print else build())
    except LabError as error:
        sys.exit(f"kubernetes: {error}")


if __name__ == "__main__":
    main()
