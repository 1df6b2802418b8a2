# SPDX-License-Identifier: GPL-3.0-or-later
"""server/manifests/*.yaml is applied when it changes; so are RKE2's own packaged components."""

from __future__ import annotations

import base64
import hashlib
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING, Any

import yaml

from . import log, pki
from .node import IMAGES
from .shell import NAME
from .web import HttpError

if TYPE_CHECKING:
    from .server import Server

ADDONS = "/apis/k3s.cattle.io/v1/namespaces/kube-system/addons"
INTERVAL = 3.0  # 15 s in RKE2
PACKAGED = ("rke2-coredns", "rke2-metrics-server", "rke2-ingress-nginx", "rke2-traefik", "rke2-runtimeclasses")

# Ingress controllers cost time that most tests don't need to spend. They run where the servers have this manifest,
# whose text names the store's folder with their charts (tests/lab/kubernetes/extras.py).
WITH_INGRESS = "slipway-declared-lab-ingress.yaml"
INGRESS = ("rke2-ingress-nginx", "rke2-traefik")


def has_pod_network(config: dict[str, Any]) -> bool:
    """Return whether a server's configuration asks for a CNI. Without one, nodes never become Ready."""
    if NAME == "k3s":
        return config.get("flannel-backend") != "none"
    return any(name not in ("", "none") for item in config["cni"] for name in item.split(","))


def packaged_charts(cni: list[str], disabled: list[str], ingress: list[str] | None = None) -> list[str]:
    networks = [f"rke2-{name}" for item in cni for name in item.split(",") if name not in ("", "none")]
    off = {name for item in disabled for name in item.split(",")}
    chosen = [f"rke2-{name}" for item in ingress or ["ingress-nginx"] for name in item.split(",")]
    off |= set(INGRESS) - set(chosen)
    return [name for name in (*networks, *PACKAGED) if name not in off]


def chart(name: str, values: dict[str, str], extra: str = "") -> str:
    """As RKE2 ships them, with the archive inside. Without one the Helm controller leaves them alone."""
    spec: dict[str, Any] = {"bootstrap": True, "set": values}
    archive = IMAGES / f"charts/{name}.tgz"
    if name in INGRESS and extra:
        spec, archive = {}, IMAGES / extra / f"{name}.tgz"
    if archive.exists():
        spec["chartContent"] = base64.b64encode(archive.read_bytes()).decode()
    meta = {"name": name, "namespace": "kube-system"}
    return yaml.safe_dump({"apiVersion": "helm.cattle.io/v1", "kind": "HelmChart", "metadata": meta, "spec": spec})


def write_packaged(server: Server, directory: Path) -> None:
    wanted = packaged_charts(
        server.config["cni"], server.config.get("disable") or [], server.config.get("ingress-controller")
    )
    if NAME == "k3s":  # the network is a part of its program; of its other parts only DNS is here
        wanted = ["rke2-coredns"]
    marker = directory / WITH_INGRESS
    extra = yaml.safe_load(marker.read_text())["data"]["folder"] if marker.exists() else ""
    values = {
        "global.clusterDNS": server.service_address(10),
        "global.clusterDomain": server.config["cluster-domain"],
    }
    for name in wanted:
        pki.write(directory / f"{name}.yaml", chart(name, values, extra))
    for name in PACKAGED:
        if name not in wanted and (directory / f"{name}.yaml").exists():
            (directory / f"{name}.yaml").unlink()
            server.admin().delete(f"/apis/helm.cattle.io/v1/namespaces/kube-system/helmcharts/{name}")


def manifests(directory: Path) -> dict[Path, str]:
    found = {}
    for path in sorted([*directory.glob("**/*.yaml"), *directory.glob("**/*.yml"), *directory.glob("**/*.json")]):
        if not path.with_name(path.name + ".skip").exists():
            found[path] = hashlib.sha256(path.read_bytes()).hexdigest()
    return found


def apply(server: Server, path: Path) -> bool:
    argv = [
        server.binary("kubectl"),
        "--kubeconfig",
        str(server.cred / "supervisor.kubeconfig"),
        "apply",
        "-f",
        str(path),
    ]
    result = subprocess.run(argv, capture_output=True, text=True, check=False, timeout=120)
    if result.returncode:
        log.error(f"Failed to process config: failed to process {path}: {result.stderr.strip()}")
        return False
    log.info(f"Applied manifest {path.name}")
    return True


def addon(path: Path, digest: str) -> dict[str, Any]:
    """As RKE2 does, what was applied is noted in the cluster. Each server applies its own files at every start."""
    return {
        "apiVersion": "k3s.cattle.io/v1",
        "kind": "Addon",
        "metadata": {"name": path.stem.lower(), "namespace": "kube-system"},
        "spec": {"source": str(path), "checksum": digest},
    }


def run(server: Server) -> None:
    directory = server.server_dir / "manifests"
    directory.mkdir(parents=True, exist_ok=True)
    write_packaged(server, directory)
    applied: dict[Path, str] = {}
    failed: dict[Path, int] = {}
    while not server.stopping.wait(INTERVAL):
        if server.gone:
            continue
        try:
            wanted = manifests(directory)
            for path in [path for path in applied if path not in wanted]:
                del applied[path]  # it counts as new when it comes back
            for path, digest in wanted.items():
                if applied.get(path) == digest:
                    continue
                count = failed[path] = failed.get(path, -1) + 1
                if count & (count - 1) and count % 10:
                    continue  # a file that can't be applied is tried at 0, 1, 2, 4 and 8, then every tenth time
                if apply(server, path):
                    applied[path] = digest
                    del failed[path]
                    server.admin().ensure(ADDONS, addon(path, digest))
        except (OSError, HttpError, subprocess.TimeoutExpired) as error:
            log.warning(f"deploy: {error}")
