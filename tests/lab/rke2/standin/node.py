# SPDX-License-Identifier: GPL-3.0-or-later
"""What servers and agents have in common: name and address, binaries, the kubelet, readiness."""

from __future__ import annotations

import ipaddress
import os
import random
import re
import secrets
import signal
import socket
import struct
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NoReturn

import yaml

from . import log, network, pki
from .config import CONFIG_FILE
from .containers import Containers
from .kube import Kube
from .shell import NAME, SHELL
from .version import VERSION
from .web import HttpError, context

IMAGES = Path("/opt/rke2-images")
# What each node gets from port 9345.
CERTIFICATES = ("serving-kubelet", "client-kubelet", f"client-{NAME}-controller", "client-kube-proxy", "client-kured")
NODE_PASSWORD = Path("/etc/rancher/node/password")
NODE_ID = Path("/etc/rancher/node/id")
POD_SECURITY_FILE = CONFIG_FILE.with_name("rke2-pss.yaml")
POD_SECURITY = {
    "apiVersion": "apiserver.config.k8s.io/v1",
    "kind": "AdmissionConfiguration",
    "plugins": [
        {
            "name": "PodSecurity",
            "configuration": {
                "apiVersion": "pod-security.admission.config.k8s.io/v1",
                "kind": "PodSecurityConfiguration",
                "defaults": {"enforce": "privileged", "enforce-version": "latest"},
            },
        }
    ],
}
# Labels a kubelet may not give itself; the real one refuses to start with others below kubernetes.io or k8s.io.
KUBELET_LABEL = re.compile(
    r"(kubernetes\.io/(hostname|arch|os)|beta\.kubernetes\.io/(arch|os|instance-type)|node\.kubernetes\.io/.*"
    r"|kubelet\.kubernetes\.io/.*|(topology|failure-domain(\.beta)?)\.kubernetes\.io/(region|zone))"
)


# Taken out of the environment: etcd and the API server would announce themselves as the service otherwise.
NOTIFY_SOCKET = os.environ.pop("NOTIFY_SOCKET", "")


def notify(state: str) -> None:
    """sd_notify(3)."""
    address = NOTIFY_SOCKET
    if not address:
        return
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sock:
        sock.connect("\0" + address[1:] if address.startswith("@") else address)
        sock.sendall(state.encode())


def default_route_address() -> str:
    """RKE2 takes the address of the default route's interface and refuses to start without one."""
    for row in Path("/proc/net/route").read_text().splitlines()[1:]:
        fields = row.split()
        if fields[1] == "00000000" and int(fields[3], 16) & 2:
            gateway = socket.inet_ntoa(struct.pack("<I", int(fields[2], 16)))
            with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
                sock.connect((gateway if gateway != "0.0.0.0" else "192.0.2.255", 9))
                return sock.getsockname()[0]
    raise log.Fatal('failed to get node IP: no default routes found in "/proc/net/route" or "/proc/net/ipv6_route"')


def forbidden_labels(labels: list[str]) -> list[str]:
    found = []
    for label in labels:
        key = label.partition("=")[0]
        domain = key.partition("/")[0] if "/" in key else ""
        if re.search(r"(^|\.)(kubernetes|k8s)\.io$", domain) and not KUBELET_LABEL.fullmatch(key):
            found.append(key)
    return found


def kubeconfig(server: str, ca: Path, cert: Path, key: Path, embed: bool = False) -> str:
    def pair(name: str, path: Path) -> dict[str, str]:
        if not embed:
            return {name: str(path)}
        import base64

        return {f"{name}-data": base64.b64encode(path.read_bytes()).decode()}

    return yaml.safe_dump(
        {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "default", "cluster": {"server": server, **pair("certificate-authority", ca)}}],
            "users": [{"name": "default", "user": {**pair("client-certificate", cert), **pair("client-key", key)}}],
            "contexts": [{"name": "default", "context": {"cluster": "default", "user": "default"}}],
            "current-context": "default",
        },
        sort_keys=False,
    )


class Node:
    role = ""

    def __init__(self, config: dict[str, Any], version: str = VERSION) -> None:
        self.config = config
        self.version = version
        self.data = Path(config["data-dir"])
        self.agent_dir = self.data / "agent"
        self.stopping = threading.Event()
        self.kubelet: subprocess.Popen[bytes] | None = None
        self.kubelet_next = 0.0
        self.name = self.node_name()
        self.ip = (config.get("node-ip") or [""])[0].split(",")[0] or default_route_address()
        ipaddress.ip_address(self.ip)
        # First networks of pods and services, and the domain.
        self.cluster: dict[str, str] = {}
        self.has_pod_network = False
        self.containers = Containers(self)

    # ---- what the machine is

    def node_name(self) -> str:
        name = str(self.config.get("node-name") or socket.gethostname()).lower()
        if self.config.get("with-node-id"):
            if not NODE_ID.exists():
                pki.write(NODE_ID, secrets.token_hex(4))
            name = f"{name}-{NODE_ID.read_text().strip()}"
        return name

    def node_password(self) -> str:
        if not NODE_PASSWORD.exists():
            pki.write(NODE_PASSWORD, secrets.token_hex(16))
        return NODE_PASSWORD.read_text().strip()

    def binary(self, name: str) -> str:
        return str(IMAGES / self.version.replace("+k3s", "+rke2r") / "bin" / name)

    def unpack_runtime(self) -> None:
        """bin/kubectl appears only now, at the first start, from the "image" of this release."""
        images = Path(self.binary("kubectl")).parent
        if not (images / "kubectl").exists():
            tag = self.version.replace("+", "-")
            raise log.Fatal(f"failed to extract runtime image rancher/rke2-runtime:{tag}: nothing in {images}")
        target = self.data / "data" / self.version.replace("+", "-") / "bin"
        target.mkdir(parents=True, exist_ok=True)
        link = target / "kubectl"
        if not link.is_symlink():
            link.symlink_to(images / "kubectl")
        current = self.data / SHELL.programs
        current.parent.mkdir(exist_ok=True)
        if not current.is_symlink() or current.resolve() != target.resolve():
            temporary = self.data / ".bin-new"
            temporary.unlink(missing_ok=True)
            temporary.symlink_to(target)
            temporary.replace(current)

    def pod_security_file(self) -> Path:
        """RKE2 writes it at each start, on agents as well, unless the configuration names another one."""
        if own := self.config.get("pod-security-admission-config-file"):
            return Path(own)
        path = self.agent_dir / POD_SECURITY_FILE.name if SHELL.embedded else POD_SECURITY_FILE
        pki.write(path, yaml.safe_dump(POD_SECURITY))
        return path

    # ---- waiting

    def until(self, condition: Callable[[], bool], message: str, interval: float = 1.0, quiet: float = 10.0) -> None:
        """Wait for ever, as RKE2 does (TimeoutStartSec=0), but keep watching the processes and say why."""
        said = time.monotonic() - quiet + 1
        while not self.stopping.is_set():
            self.watch()
            if condition():
                return
            if time.monotonic() - said > quiet:
                log.info(message)
                said = time.monotonic()
            self.stopping.wait(interval)
        raise SystemExit(0)

    def watch(self) -> None:
        self.watch_kubelet()
        self.containers.watch()

    def pause(self, seconds: float) -> None:
        if self.stopping.wait(seconds * random.uniform(0.8, 1.2)):
            raise SystemExit(0)

    # ---- kubelet

    def check_labels(self) -> None:
        bad = forbidden_labels(self.config.get("node-label") or [])
        if bad:
            raise log.Fatal(
                f"kubelet exited: unknown 'kubernetes.io' or 'k8s.io' labels specified with --node-labels: {bad}"
            )

    def write_kubelet_config(self, server: str) -> None:
        a = self.agent_dir
        text = kubeconfig(server, a / "server-ca.crt", a / "client-kubelet.crt", a / "client-kubelet.key")
        pki.write(a / "kubelet.kubeconfig", text)
        for name, cert in (
            (f"{NAME}controller", f"client-{NAME}-controller"), ("kubeproxy", "client-kube-proxy"),
            ("kured", "client-kured"),
        ):  # fmt: skip
            pki.write(
                a / f"{name}.kubeconfig", kubeconfig(server, a / "server-ca.crt", a / f"{cert}.crt", a / f"{cert}.key")
            )

    def learn_cluster(self, settings: dict[str, Any]) -> None:
        """From a server's own configuration, or as a server tells it to an agent."""
        for key in ("clusterCIDR", "serviceCIDR"):
            self.cluster[key] = settings[key][0].split(",")[0]
        self.cluster["clusterDomain"] = settings["clusterDomain"]
        self.has_pod_network = settings["hasPodNetwork"]

    def start_node(self) -> None:
        self.until(self.containers.ready, "Waiting for containerd startup", 0.1)
        self.start_kubelet()
        self.containers.start_proxy()
        if self.has_pod_network:
            threading.Thread(target=network.run, args=(self,), name="network", daemon=True).start()

    def start_kubelet(self) -> None:
        """It dies with the service. Only the main thread may start it: its end is the signal."""
        self.kubelet = self.containers.spawn("kubelet", self.containers.kubelet())
        self.kubelet_next = time.monotonic() + 2

    def watch_kubelet(self) -> None:
        if self.kubelet is None or self.kubelet.poll() is None or time.monotonic() < self.kubelet_next:
            return
        log.error(f"Kubelet exited: exit status {self.kubelet.returncode}")
        self.start_kubelet()

    def registered(self, kube: Kube) -> bool:
        try:
            return kube.find(f"/api/v1/nodes/{self.name}") is not None
        except (OSError, HttpError):
            return False

    # ---- life and death

    def kube_from(self, base: Path, host: str = "127.0.0.1", timeout: float = 10) -> Kube:
        ctx = context(self.agent_dir / "server-ca.crt", base.with_suffix(".crt"), base.with_suffix(".key"))
        return Kube(host, SHELL.api_port if self.role == "server" else 6443, ctx, timeout)

    def main(self) -> NoReturn:
        def stop(signum: int, _frame: object) -> None:
            log.info(f"Received signal {signal.Signals(signum).name}, shutting down")
            self.stopping.set()

        signal.signal(signal.SIGTERM, stop)
        signal.signal(signal.SIGINT, stop)
        try:
            self.run()
        finally:
            if self.kubelet and self.kubelet.poll() is None:
                self.kubelet.kill()
                self.kubelet.wait()
            self.containers.stop()
            state = subprocess.run(["systemctl", "is-system-running"], capture_output=True, text=True, check=False)
            if SHELL.embedded or state.stdout.strip() == "stopping":
                self.end_with_machine()
        raise SystemExit(0)

    def end_with_machine(self) -> None:
        """The machine is switched off or reboots; or the service ends, where all is a part of it."""

    def run(self) -> None:
        raise NotImplementedError
