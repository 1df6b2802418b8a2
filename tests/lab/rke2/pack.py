# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs the stand-in in RKE2's release layout, byte for byte the same from the same checkout.

python -m tests.lab.rke2.pack DIRECTORY     -> DIRECTORY/<version>/{rke2.linux-amd64.tar.gz,sha256sum-amd64.txt,...}
"""

from __future__ import annotations

import gzip
import hashlib
import io
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

from tests.lab.kubernetes import store

HERE = Path(__file__).resolve().parent
# The older one first.
RELEASES = tuple(store.RELEASES)
K3S_RELEASES = tuple(release.replace("+rke2r", "+k3s") for release in RELEASES)
CHANNELS = {
    "stable": RELEASES[-1],
    "latest": RELEASES[-1],
    **{release.rpartition(".")[0]: release for release in RELEASES},
}
BUNDLE = "rke2.linux-amd64.tar.gz"
IMAGES = "rke2-images.linux-amd64.txt"
ARCHIVE = "rke2-images.linux-amd64.tar.zst"
# From 1.36 on it is no longer in the other one.
NGINX = "rke2-images-ingress-nginx.linux-amd64.tar.zst"
CHECKSUMS = "sha256sum-amd64.txt"
# By it a lab tells these releases from RKE2's own.
STAND_IN = "stand-in.txt"
MAIN = "import sys\nfrom standin.cli import main\nsys.exit(main())\n"


def program(version: str) -> bytes:
    """bin/rke2: one executable zip of Python modules."""
    out = io.BytesIO()
    out.write(b"#!/usr/bin/python3\n")
    with zipfile.ZipFile(out, "a", zipfile.ZIP_DEFLATED) as archive:
        files = {"__main__.py": MAIN}
        for path in sorted((HERE / "standin").glob("*.py")):
            files[f"standin/{path.name}"] = path.read_text()
        files["standin/version.py"] = f'VERSION = "{version}"\n'
        for name, text in files.items():
            info = zipfile.ZipInfo(name, (1980, 1, 1, 0, 0, 0))
            info.compress_type = zipfile.ZIP_DEFLATED
            archive.writestr(info, text)
    return out.getvalue()


def members(version: str) -> dict[str, tuple[bytes, int]]:
    release = HERE / "release"
    found = {"bin/rke2": (program(version), 0o755)}
    for path in sorted((release / "bin").iterdir()):
        found[f"bin/{path.name}"] = (path.read_bytes(), 0o755)
    for path in sorted((release / "units").iterdir()):
        found[f"lib/systemd/system/{path.name}"] = (path.read_bytes(), 0o644)
    for path in sorted((release / "share" / "rke2").iterdir()):
        found[f"share/rke2/{path.name}"] = (path.read_bytes(), 0o644)
    return found


def bundle(version: str) -> bytes:
    raw = io.BytesIO()
    with tarfile.open(fileobj=raw, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        folders: set[str] = set()
        for name, (data, mode) in sorted(members(version).items()):
            for parent in reversed([str(p) for p in Path(name).parents if str(p) != "."]):
                if parent not in folders:
                    folders.add(parent)
                    info = tarfile.TarInfo(parent)
                    info.type, info.mode = tarfile.DIRTYPE, 0o755
                    tar.addfile(info)
            info = tarfile.TarInfo(name)
            info.size, info.mode = len(data), mode
            tar.addfile(info, io.BytesIO(data))
    return gzip.compress(raw.getvalue(), mtime=0)


def _with_checksums(files: dict[str, bytes], architecture: str = "amd64") -> dict[str, bytes]:
    sums = "".join(f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in sorted(files.items()))
    return {**files, CHECKSUMS.replace("amd64", architecture): sums.encode()}


def artifacts(version: str) -> dict[str, bytes]:
    tag = version.replace("+", "-")
    images = f"docker.io/rancher/rke2-runtime:{tag}\ndocker.io/rancher/hardened-kubernetes:{tag}\n".encode()
    # Nothing runs from it: containers' images come from the store.
    archive = subprocess.run(["zstd", "-qc"], input=images, stdout=subprocess.PIPE, check=True, timeout=60).stdout
    if version in K3S_RELEASES:  # a program without units or scripts; in Python, so it serves both architectures
        found: dict[str, bytes] = {}
        for architecture, name in {"amd64": "k3s", "arm64": "k3s-arm64"}.items():
            own = {name: program(version), f"k3s-airgap-images-{architecture}.tar.zst": archive}
            found |= _with_checksums(own, architecture)
        return found
    files = {
        BUNDLE: bundle(version),
        "rke2.linux-amd64": program(version),
        IMAGES: images,
        ARCHIVE: archive,
        NGINX: archive,
        STAND_IN: b"This is no RKE2: see tests/lab/rke2/README.md\n",
    }
    return _with_checksums(files)


def main() -> None:
    target = Path(sys.argv[1])
    for version in RELEASES:
        folder = target / version
        folder.mkdir(parents=True, exist_ok=True)
        for name, data in artifacts(version).items():
            (folder / name).write_bytes(data)
        print(folder)


if __name__ == "__main__":
    main()
