# SPDX-License-Identifier: GPL-3.0-or-later
"""Images of one layer with a few files each, always the same bytes: as an archive, or as the files of a registry.

Another image is another row of `IMAGES`. Its files come from the packages that `store.py` unpacks.
"""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tests.lab.machines.instance import GATEWAY, MIRROR_PORT

BUSYBOX = {"bin/busybox": "debian/bin/busybox"}
SHELL = dict.fromkeys(("cat", "hostname", "httpd", "ls", "nslookup", "ps", "sh", "sleep", "true", "wget"), "busybox")
TOOLS = dict.fromkeys(("cp", "date", "grep", "ln", "mkdir", "rm", "sync", "tail", "timeout"), "busybox")
# A container's first process gets no signal that it doesn't ask for: without this, each would take 30 s to end.
ENDS = "#!/bin/sh\ntrap 'exit 0' TERM\n\"$@\" &\nwait\n"
# Answers each request with the pod's name, so that a test sees who has answered.
ANSWER = "#!/bin/sh\nprintf 'Content-Type: text/plain\\r\\n\\r\\n'\nhostname\n"


@dataclass(frozen=True)
class Image:
    command: Sequence[str]
    # Path in the image -> path in the store.
    files: Mapping[str, str] = field(default_factory=lambda: BUSYBOX)
    # Name in /bin -> the program there that it stands for.
    links: Mapping[str, str] = field(default_factory=lambda: SHELL)
    # Path in the image -> content of a small program.
    scripts: Mapping[str, str] = field(default_factory=lambda: {"bin/ends": ENDS})
    user: str = ""


# A web server for tests.
WEB = Image(
    ["/bin/ends", "httpd", "-f", "-p", "80", "-h", "/www"], scripts={"bin/ends": ENDS, "www/cgi-bin/name": ANSWER}
)
HELM_JOB = Path(__file__).with_name("helm-job").read_text().replace("MIRROR", f"http://{GATEWAY}:{MIRROR_PORT}")
# What `verify` tries a cluster with.
PROBE = {"docker.io/rancher/mirrored-library-busybox:1.37.0": Image(["/bin/sh"], links={**SHELL, **TOOLS})}
# Nodes ask the lab's release mirror in the place of every registry; see tests/lab/rke2/upstream.py.
HOSTS = f'server = "http://{GATEWAY}:{MIRROR_PORT}"\n'
IMAGES = {
    **PROBE,
    "registry.k8s.io/pause:3.10": Image(
        ["/bin/ends", "sleep", "99999999"], links={"sh": "busybox", "sleep": "busybox"}
    ),
    "docker.io/coredns/coredns:1.8.4": Image(["/coredns"], {"coredns": "coredns/bin/coredns"}, {}, {}),
    # Sleeps where kured would watch: its imitation is the stand-in's (`tests/lab/rke2/standin/kured.py`).
    "ghcr.io/kubereboot/kured:1.23.0": Image(
        ["/usr/bin/kured"], scripts={"bin/ends": ENDS, "usr/bin/kured": "#!/bin/sh\nexec /bin/ends sleep 99999999\n"}
    ),
    "docker.io/rancher/klipper-helm:lab": Image(
        ["/bin/helm-job"],
        {**BUSYBOX, "bin/helm": "helm/bin/helm"},
        dict.fromkeys(("base64", "sed", "sh"), "busybox"),
        {"bin/helm-job": HELM_JOB},
        user="1000",
    ),
    "docker.io/library/web:1": WEB,
    "registry.example.com/web:1": WEB,
}


def _layer(image: Image, store: Path) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w", format=tarfile.USTAR_FORMAT) as tar:

        def add(name: str, content: bytes = b"", kind: bytes = tarfile.REGTYPE, target: str = "") -> None:
            info = tarfile.TarInfo(name)
            info.type, info.mode, info.size, info.linkname = kind, 0o755, len(content), target
            tar.addfile(info, io.BytesIO(content))

        names = [*image.files, *image.scripts, *(f"bin/{name}" for name in image.links), "tmp/x", "etc/x"]
        for folder in sorted({str(parent) for name in names for parent in Path(name).parents} - {"."}):
            add(folder, kind=tarfile.DIRTYPE)
        for name, source in image.files.items():
            add(name, (store / source).read_bytes())
        for name, text in image.scripts.items():
            add(name, text.encode())
        for name, target in image.links.items():
            add(f"bin/{name}", kind=tarfile.SYMTYPE, target=target)
    return out.getvalue()


def _describe(images: Mapping[str, Image], store: Path) -> tuple[list[dict[str, Any]], dict[str, bytes]]:
    """The entries of OCI's index, and all blobs by their paths in its layout."""
    blobs: dict[str, bytes] = {}

    def blob(kind: str, data: bytes) -> dict[str, object]:
        digest = hashlib.sha256(data).hexdigest()
        blobs[f"blobs/sha256/{digest}"] = data
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": f"sha256:{digest}", "size": len(data)}

    def document(kind: str, value: object) -> dict[str, object]:
        return blob(kind, json.dumps(value).encode())

    manifests = []
    for name, image in images.items():
        layer = blob("layer.v1.tar", _layer(image, store))
        about = {
            "architecture": "amd64",
            "os": "linux",
            "config": {"Entrypoint": list(image.command), "Env": ["PATH=/bin"], "User": image.user},
            "rootfs": {"type": "layers", "diff_ids": [layer["digest"]]},
        }
        config = document("config.v1+json", about)
        manifest = document("manifest.v1+json", {"schemaVersion": 2, "config": config, "layers": [layer]})
        manifests.append({**manifest, "annotations": {"io.containerd.image.name": name}})
    return manifests, blobs


def publish(images: Mapping[str, Image], store: Path, web: Path) -> None:
    """Write the files that a registry answers with: the blobs of all images together, and a manifest for each tag."""
    manifests, blobs = _describe(images, store)
    files = {path.replace("sha256/", "sha256:"): data for path, data in blobs.items()}
    for name, manifest in zip(images, manifests):
        repository, _colon, tag = name.partition("/")[2].rpartition(":")
        files[f"v2/{repository}/manifests/{tag}"] = files[f"blobs/{manifest['digest']}"]
    for path, data in files.items():
        (web / path).parent.mkdir(parents=True, exist_ok=True)
        (web / path).write_bytes(data)


def archive(images: Mapping[str, Image], store: Path) -> bytes:
    """What `ctr images import` takes; one for all, since each run of it costs more than a small image."""
    manifests, blobs = _describe(images, store)
    index = json.dumps({"schemaVersion": 2, "manifests": manifests}).encode()
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for path, data in {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}', "index.json": index, **blobs}.items():
            info = tarfile.TarInfo(path)
            info.size = len(data)
            tar.addfile(info, io.BytesIO(data))
    return out.getvalue()
