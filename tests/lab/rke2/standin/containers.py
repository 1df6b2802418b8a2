# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that really run: containerd, runc, kubelet, kube-proxy. Used where the store has them."""

from __future__ import annotations

import json
import os
import re
import subprocess
import threading
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any

import yaml

from . import log, pki
from .shell import SHELL

if TYPE_CHECKING:
    from .node import Node

SOCKET = "/run/k3s/containerd/containerd.sock"
PAUSE = "registry.k8s.io/pause:3.10"
# RKE2's image of kube-proxy has one. Without it nft lists numbers, and kube-proxy deletes its own rules as unknown.
PROTOCOLS = Path("/etc/protocols")
CONTROLLERS = Path("/sys/fs/cgroup/cgroup.controllers")

# Where the kernel has no controllers to give (or its owner no right to lower the score of a process), runc refuses to
# start what asks for them.
RUNC = """#!/usr/bin/python3 -ISs
import json, os, sys

argv = sys.argv[1:]
if "create" in argv:
    path = os.path.join(argv[argv.index("--bundle") + 1], "config.json")
    with open(path) as file:
        spec = json.load(file)
    spec["process"].pop("oomScoreAdj", None)
    spec["linux"].pop("resources", None)
    spec["linux"]["cgroupsPath"] = "/kubepods/" + argv[-1]
    with open(path, "w") as file:
        json.dump(spec, file)
os.execv("{runc}", ["runc", *argv])
"""


class Containers:
    """What the service runs beside the control plane. All of it ends with the service but the containers."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.folder = node.agent_dir / "containerd"
        self.logs = node.agent_dir / "logs"
        self.limits = {"cpu", "memory", "pids"} <= set(CONTROLLERS.read_text().split())
        self.images = threading.Event()
        self.dropped: set[Path] = set()
        self.children: dict[str, tuple[list[str], subprocess.Popen[bytes], float]] = {}

    def binary(self, name: str) -> str:
        return self.node.binary(name)

    # ---- processes

    def spawn(self, name: str, argv: list[str]) -> subprocess.Popen[bytes]:
        self.logs.mkdir(parents=True, exist_ok=True)
        path = f"{Path(self.binary(name)).parent}:{os.environ.get('PATH', '/usr/sbin:/usr/bin:/sbin:/bin')}"
        with (self.logs / f"{name}.log").open("ab") as out:
            to = None if SHELL.embedded and name == "kubelet" else out
            process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", self.binary(name), *argv],
                stdin=subprocess.DEVNULL, stdout=to, stderr=to, env={**os.environ, "PATH": path},
            )  # fmt: skip
        log.info(f"Running {name}, pid {process.pid}")
        return process

    def keep(self, name: str, argv: list[str]) -> None:
        self.children[name] = (argv, self.spawn(name, argv), time.monotonic())

    def watch(self) -> None:
        """Only the main thread may start them: its end is their signal."""
        for name, (argv, process, begun) in list(self.children.items()):
            if process.poll() is not None and time.monotonic() > begun + 2:
                log.error(f"{name} exited: exit status {process.returncode}")
                self.keep(name, argv)

    def end(self, name: str) -> None:
        """If it was started at all."""
        if name in self.children:
            _argv, process, _begun = self.children.pop(name)
            process.kill()
            process.wait()

    def stop(self) -> None:
        for name in list(self.children):
            self.end(name)

    # ---- containerd

    def start_containerd(self) -> None:
        runc = self.binary("runc")
        if not self.limits:
            wrapper = self.folder / "runc"
            pki.write(wrapper, RUNC.replace("{runc}", runc), 0o755)
            runc = str(wrapper)
        cri = "io.containerd.cri.v1"
        options = {
            f"plugins.'{cri}.images'.pinned_images": {"sandbox": PAUSE},
            f"plugins.'{cri}.images'.registry": {"config_path": str(self.store() / "images/hosts")},
            f"plugins.'{cri}.runtime'": {"disable_cgroup": not self.limits, "disable_apparmor": True},
            f"plugins.'{cri}.runtime'.cni": {
                "bin_dirs": [str(Path(self.binary("runc")).resolve().parents[1] / "cni")],
                "conf_dir": "/etc/cni/net.d",
            },
            f"plugins.'{cri}.runtime'.containerd.runtimes.runc": {"runtime_type": "io.containerd.runc.v2"},
            f"plugins.'{cri}.runtime'.containerd.runtimes.runc.options": {"BinaryName": runc},
        }
        lines = ["version = 3", f'root = "{self.folder}"', f'state = "{Path(SOCKET).parent}"', "[grpc]"]
        lines.append(f'address = "{SOCKET}"')
        for section, values in options.items():
            # JSON's strings, lists and booleans are TOML's as well.
            lines += [f"[{section}]", *(f"{key} = {json.dumps(value)}" for key, value in values.items())]
        config = self.node.agent_dir / "etc/containerd/config.toml"
        pki.write(config, "\n".join(lines) + "\n")
        Path(SOCKET).unlink(missing_ok=True)
        self.keep("containerd", ["--config", str(config)])
        threading.Thread(target=self.import_images, name="images", daemon=True).start()

    def ctr(self, *arguments: str) -> str:
        argv = [self.binary("ctr"), "--address", SOCKET, "--namespace", "k8s.io", *arguments]
        return subprocess.run(argv, check=True, capture_output=True, text=True, timeout=300).stdout

    def store(self) -> Path:
        return Path(self.binary("runc")).resolve().parents[2]

    def ready(self) -> bool:
        return self.images.is_set()

    def import_images(self) -> None:
        """From the store, in the place of a registry; those of an earlier start are still there."""
        noted = self.folder / "imported"
        archive = self.store() / "images/images.tar"
        stamp = str(archive.stat().st_mtime_ns)
        begun = time.monotonic()
        while not self.images.is_set() and not self.node.stopping.wait(0.1):
            if not Path(SOCKET).exists():
                continue
            try:
                self.import_dropped()
                if not noted.exists() or noted.read_text() != stamp:
                    self.ctr("images", "import", "--local", str(archive))
                    pki.write(noted, stamp)
                    log.info(f"Imported images from {archive} in {time.monotonic() - begun:.1f} s")
                self.images.set()
            except subprocess.SubprocessError as error:
                log.warning(f"images: {error}: {getattr(error, 'stderr', '')}")
        while not self.node.stopping.wait(1):
            self.import_dropped()

    def import_dropped(self) -> None:
        """Archives in agent/images, also those that come while it runs. The release's own are packed, and empty."""
        for path in set((self.node.agent_dir / "images").glob("*.tar")) - self.dropped:
            # kured's image in the lab's registry has no program.
            if not path.name.startswith("kured-"):
                try:
                    self.ctr("images", "import", "--local", str(path))
                except subprocess.SubprocessError as error:
                    log.warning(f"images: {error}: {getattr(error, 'stderr', '')}")
                    continue
            self.dropped.add(path)

    # ---- the kubelet and kube-proxy

    def kubelet(self) -> list[str]:
        node, a = self.node, self.node.agent_dir
        config: dict[str, Any] = {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": False}, "x509": {"clientCAFile": f"{a}/client-ca.crt"}},
            "clusterDNS": [re.sub(r"\d+$", "10", node.cluster["serviceCIDR"].partition("/")[0])],
            "clusterDomain": node.cluster["clusterDomain"],
            "containerRuntimeEndpoint": f"unix://{SOCKET}",
            "evictionHard": {"imagefs.available": "1%", "nodefs.available": "1%"},
            "failCgroupV1": False,
            "failSwapOn": False,
            # Nobody could fetch them again.
            "imageGCHighThresholdPercent": 100,
            "tlsCertFile": f"{a}/serving-kubelet.crt",
            "tlsPrivateKeyFile": f"{a}/serving-kubelet.key",
        }
        if not self.limits:
            config |= {"cgroupsPerQOS": False, "enforceNodeAllocatable": ["none"]}
        path = a / "etc/kubelet.yaml"
        pki.write(path, yaml.safe_dump(config))
        arguments = {
            "config": path,
            "hostname-override": node.name,
            "kubeconfig": a / "kubelet.kubeconfig",
            "node-ip": node.ip,
            "node-labels": ",".join(node.config.get("node-label") or []),
            "register-with-taints": ",".join(node.config.get("node-taint") or []),
            "version": node.version,
        }
        own = [f"--{key}={value}" for key, value in arguments.items() if value]
        return [*own, *(f"--{each}" for each in node.config.get("kubelet-arg") or [])]

    def start_proxy(self) -> None:
        node = self.node
        if not PROTOCOLS.exists():
            PROTOCOLS.write_text("tcp\t6\tTCP\nudp\t17\tUDP\nsctp\t132\tSCTP\n")
        arguments = {
            "cluster-cidr": node.cluster["clusterCIDR"],
            "conntrack-max-per-core": "0",  # these belong to the host's kernel
            "conntrack-tcp-timeout-close-wait": "0s",
            "conntrack-tcp-timeout-established": "0s",
            "healthz-bind-address": "127.0.0.1:10256",
            "hostname-override": node.name,
            "kubeconfig": node.agent_dir / "kubeproxy.kubeconfig",
            "proxy-mode": "nftables",
            "version": node.version,
        }
        self.keep("kube-proxy", [f"--{key}={value}" for key, value in arguments.items()])
