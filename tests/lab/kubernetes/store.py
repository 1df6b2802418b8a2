#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch and build what the lab's real Kubernetes runs from; nothing is installed on this machine.

    python -m tests.lab.kubernetes.store            make what is missing
    python -m tests.lab.kubernetes.store --all      also the second minor version where it has to be compiled
    python -m tests.lab.kubernetes.store --print    print where it is or would be, and do nothing

Kubernetes comes from the project's release server where that answers, or from the mirror of it that
$SLIPWAY_KUBERNETES_URL names; else it is built, as the other Go programs always are. The rest are Debian's packages.
"""

from __future__ import annotations

import argparse
import fcntl
import functools
import hashlib
import http.client
import json
import os
import shutil
import sys
import time
import urllib.request
from collections.abc import Callable, Mapping
from pathlib import Path

from tests.lab.kubernetes import charts, flannel, images, programs
from tests.lab.machines.host import LabError
from tests.lab.machines.instance import cache_dir

# RKE2's name of a release -> Kubernetes' own.
RELEASES = {"v1.35.4+rke2r1": "1.35.4", "v1.35.4+rke2r2": "1.35.4", "v1.36.3+rke2r1": "1.36.3"}
PROGRAMS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl")
RELEASE_SERVER = "https://dl.k8s.io/release"
# containerd of the machines' own Debian 12 is too old for kubelets; forky's needs no newer C library than it has.
DEBIAN = ("containerd/forky", "containernetworking-plugins/forky", "runc/bookworm", "busybox-static/bookworm")
# What flannel writes its rules with, and all that these load: its image needs them inside.
RULES = ("nft", "xtables-nft-multi")
RULES_DEBIAN = tuple(
    f"{name}/bookworm"
    for name in (
        "nftables", "iptables", "libnftables1", "libc6", "libedit2", "libmnl0", "libnftnl11", "libxtables12",
        "libjansson4", "libgmp10", "libtinfo6", "libbsd0", "libmd0",
    )
)  # fmt: skip
# Part -> a published module of Go, its version, and the programs that are built from it.
MODULES = {
    "etcd": (
        "go.etcd.io/etcd/v3",
        "3.6.8",
        {
            "etcd": "go.etcd.io/etcd/server/v3",
            "etcdctl": "go.etcd.io/etcd/etcdctl/v3",
            "etcdutl": "go.etcd.io/etcd/etcdutl/v3",
        },
    ),
    "coredns": ("github.com/coredns/coredns", "1.14.3", {"coredns": "coredns.go"}),
    # Versions that need no newer Kubernetes than the oldest release, or that one would be built as a newer one.
    "helm-controller": (
        "github.com/k3s-io/helm-controller",
        "0.17.7",
        {"helm-controller": "github.com/k3s-io/helm-controller"},
    ),
    "helm": ("helm.sh/helm/v3", "3.20.2", {"helm": "helm.sh/helm/v3/cmd/helm"}),
}
# What each release has as well.
SHARED = ("debian", "etcd", "helm-controller")

Part = tuple[str, Callable[[Path], None]]


def digest(*inputs: object) -> str:
    return hashlib.sha256(json.dumps(inputs).encode()).hexdigest()[:12]


def releases() -> tuple[str, str]:
    """An older and a newer release, for upgrades: of two minor versions once both are there."""
    first, second, last = RELEASES
    return first, last if (store_path() / last).exists() else second


def _modules(kubernetes: str) -> dict[str, str]:
    return {"k8s.io/kubernetes": kubernetes, **{module: version for module, version, _ in MODULES.values()}}


def recipe(say: Callable[[str], None] = print) -> dict[str, Part]:
    """Part -> what it is made from, and how."""
    parts: dict[str, Part] = {
        "debian": (digest(DEBIAN), debian),
        "rules": (digest(RULES, RULES_DEBIAN), rules),
    }
    oldest = _modules(next(iter(RELEASES.values())))
    for name, (module, version, wanted) in MODULES.items():
        own = [programs.source(package).read_text() for package in wanted.values() if package.endswith(".go")]
        make = functools.partial(programs.build, modules=oldest, programs=wanted, say=say)
        parts[name] = (digest(module, version, wanted, own, oldest, programs.TOOLCHAIN), make)
    recipe_text = Path(flannel.__file__).read_text()
    make = functools.partial(flannel.build, modules=oldest, say=say)
    parts["flannel"] = (digest(recipe_text, oldest, programs.TOOLCHAIN), make)
    for version in dict.fromkeys(RELEASES.values()):
        built = digest(version, PROGRAMS, _modules(version), programs.TOOLCHAIN)
        parts[version] = (built, functools.partial(kubernetes, version=version, say=say))
    packed_charts = {
        f"{each.parent.name}.tgz": charts.archive(each.parent) for each in charts.HERE.glob("*/Chart.yaml")
    }

    def pack_charts(target: Path) -> None:
        for name, archive in packed_charts.items():
            (target / name).write_bytes(archive)

    parts["charts"] = (digest(sorted(archive.hex() for archive in packed_charts.values())), pack_charts)
    packed = digest(Path(images.__file__).read_text(), images.HELM_JOB, *(each for each, _ in parts.values()))

    def pack(target: Path) -> None:
        (target / "images.tar").write_bytes(images.archive(images.IMAGES, store_path()))
        images.publish(images.PROBE, store_path(), target / "web")
        (target / "hosts/_default").mkdir(parents=True)
        (target / "hosts/_default/hosts.toml").write_text(images.HOSTS)

    return {**parts, "images": (packed, pack)}


def store_path() -> Path:
    return cache_dir() / f"kubernetes-{digest(*(each for each, _ in recipe().values()))}"


def _download(url: str, seconds: float = 60) -> bytes:
    try:
        with urllib.request.urlopen(url, timeout=seconds) as answer:
            return bytes(answer.read())
    except (OSError, http.client.HTTPException) as error:
        raise LabError(f"{url}: {error!r}") from error


def _official(target: Path, version: str, server: str) -> None:
    (target / "bin").mkdir()
    for name in PROGRAMS:
        url = f"{server.rstrip('/')}/v{version}/bin/linux/amd64/{name}"
        expected, data = _download(f"{url}.sha256").decode().split()[0], _download(url)
        if hashlib.sha256(data).hexdigest() != expected:
            raise LabError(f"{url}: not what its checksum says")
        (target / "bin" / name).write_bytes(data)
        (target / "bin" / name).chmod(0o755)


def _can_download() -> bool:
    """Whether Kubernetes needn't be compiled."""
    try:
        if os.environ.get("SLIPWAY_KUBERNETES_URL"):
            return True
        return bool(_download(f"{RELEASE_SERVER}/stable.txt", 5))
    except LabError:
        return False


def kubernetes(target: Path, version: str, say: Callable[[str], None] = print) -> None:
    mirror = os.environ.get("SLIPWAY_KUBERNETES_URL")
    if _can_download():
        _official(target, version, mirror or RELEASE_SERVER)
    else:
        programs.build(target, _modules(version), {name: f"k8s.io/kubernetes/cmd/{name}" for name in PROGRAMS}, say)


def debian(target: Path) -> None:
    root = target / "root"
    programs.unpack(DEBIAN, root)
    (target / "bin").mkdir()
    for folder in ("bin", "usr/bin", "usr/sbin"):
        for program in (root / folder).iterdir():
            if not program.is_symlink():
                program.rename(target / "bin" / program.name)
    (root / "usr/lib/cni").rename(target / "cni")
    shutil.rmtree(root)


def rules(target: Path) -> None:
    root = target / "root"
    programs.unpack(RULES_DEBIAN, root)
    (target / "bin").mkdir()
    for program in RULES:
        (root / "usr/sbin" / program).rename(target / "bin" / program)
    (target / "lib").mkdir()
    for folder in ("lib", "usr/lib"):
        for library in (root / folder / "x86_64-linux-gnu").glob("*.so.*"):
            shutil.copy(library, target / "lib")
    shutil.rmtree(root)


def _part(name: str, part: Part) -> Path:
    return cache_dir() / "kubernetes-parts" / f"{name}-{part[0]}"


def _make(part: Path, make: Callable[[Path], None]) -> None:
    unfinished = part.with_name(f".{part.name}")
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir(mode=0o755, parents=True)
    make(unfinished)
    unfinished.rename(part)


def build(say: Callable[[str], None] = print, more: Mapping[str, Part] | None = None, every: bool = False) -> Path:
    """Make what the cache lacks: after a break, or when the recipe of one part has changed, only that.

    The second minor version is left out where it would have to be compiled, unless `every` is set.
    """
    store = store_path()
    parts = {**recipe(say), **(more or {})}
    _first, *others = dict.fromkeys(RELEASES.values())
    left_out = [name for name in others if name in parts and not _part(name, parts[name]).exists()]
    if left_out and not every and not _can_download():
        parts = {name: part for name, part in parts.items() if name not in left_out}
    if all((store / name).exists() for name in parts):
        return store  # without waiting for somebody who builds others
    store.mkdir(parents=True, exist_ok=True)
    with open(cache_dir() / "kubernetes.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        missing = {name: each for name, each in parts.items() if not (store / name).exists()}
        for number, (name, (made_of, make)) in enumerate(missing.items(), 1):
            begun = time.monotonic()
            part = _part(name, (made_of, make))
            if not part.exists():
                _make(part, make)
            shutil.rmtree(store / f".{name}", ignore_errors=True)
            # Of hard links, so that a part is stored once.
            programs.run(["cp", "--archive", "--link", str(part), str(store / f".{name}")])
            if name in RELEASES.values():
                for program in (each for part in SHARED for each in (store / part / "bin").iterdir()):
                    (store / f".{name}/bin" / program.name).symlink_to(f"../../{program.relative_to(store)}")
            for release in (release for release, version in RELEASES.items() if version == name):
                (store / release).unlink(missing_ok=True)
                (store / release).symlink_to(name)
            (store / f".{name}").rename(store / name)
            say(f"kubernetes: {number} of {len(missing)}, {name}, {time.monotonic() - begun:.1f} s")
        # Some gigabytes that only an unfinished build goes on from.
        shutil.rmtree(programs.go_folder(), ignore_errors=True)
    return store


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--all", action="store_true", help="also what only long tests need")
    parser.add_argument("--print", action="store_true", help="print its path without fetching anything")
    options = parser.parse_args()
    if options.print:
        print(store_path())
        return
    try:
        print(build(every=options.all))
    except LabError as error:
        sys.exit(f"kubernetes: {error}")


if __name__ == "__main__":
    main()
