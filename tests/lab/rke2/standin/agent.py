# SPDX-License-Identifier: GPL-3.0-or-later
"""`rke2 agent`."""

from __future__ import annotations

import json
import threading
from typing import Any
from urllib.parse import urlparse

from . import kured, log, pki, tokens
from .balancer import Balancer
from .kube import Kube
from .node import CERTIFICATES, Node, notify
from .remote import Remote, TokenRefused
from .shell import NAME, SHELL
from .web import HttpError


class Agent(Node):
    role = "agent"

    def __init__(self, config: dict[str, Any]) -> None:
        if not config.get("token"):
            raise log.Fatal("--token is required")
        if not config.get("server"):
            raise log.Fatal("--server is required")
        super().__init__(config)
        self.state_file = self.agent_dir / "etc" / f"{NAME}-agent-load-balancer.json"

    def run(self) -> None:
        self.pod_security_file()
        self.check_labels()
        self.unpack_runtime()
        self.containers.start_containerd()
        url = self.config["server"]
        default = urlparse(url).hostname or ""
        settings = self.join(url)
        servers = settings["servers"] or self.saved_servers() or [default]
        supervisor = Balancer(f"{NAME}-agent-load-balancer", 6444, SHELL.register_port, default, "/ping")
        api = Balancer(f"{NAME}-api-server-agent-load-balancer", 6443, 6443, default, "/readyz")
        for balancer in (supervisor, api):
            balancer.start(servers)
        self.save_servers(servers)
        self.write_kubelet_config("https://127.0.0.1:6443")
        controller = self.kube_from(self.agent_dir / f"client-{NAME}-controller")
        self.until(controller_ready(controller), "Waiting for the apiserver to become available")
        self.learn_cluster(settings)
        self.start_node()
        kubelet_client = self.kube_from(self.agent_dir / "client-kubelet")
        self.until(lambda: self.registered(kubelet_client), f"Waiting for node {self.name} to be registered")
        log.info(f"{NAME} agent is up and running")
        notify("READY=1")
        kured_client = self.kube_from(self.agent_dir / "client-kured", timeout=30)
        threading.Thread(
            target=kured.run, args=(kured_client, self.name, self.stopping), name="kured", daemon=True
        ).start()
        tick = 0
        while not self.stopping.wait(1):
            self.watch()
            tick += 1
            if tick % 5 == 0:
                self.follow_servers(controller, supervisor, api)

    def join(self, url: str) -> dict[str, Any]:
        """Ask until a server gives us a configuration and certificates; an agent never gives up."""
        token = tokens.parse(self.config["token"])
        while not self.stopping.is_set():
            for candidate in [url, *(f"https://{host}:{SHELL.register_port}" for host in self.saved_servers())]:
                try:
                    remote = Remote(candidate, token, "node", self.agent_dir / "client-kubelet")
                    settings = json.loads(remote.raw("GET", f"/v1-{NAME}/config"))
                    self.fetch_certificates(remote)
                    return settings
                except tokens.TokenError as error:
                    log.error(str(error))
                except TokenRefused as error:
                    log.error(f"token is not valid: {error}")
                except (OSError, HttpError, ValueError) as error:
                    log.info(f"Waiting to retrieve agent configuration; server is not ready: {error}")
            self.pause(2)
        raise SystemExit(0)

    def fetch_certificates(self, remote: Remote) -> None:
        headers = {
            f"{NAME}-Node-Name": self.name,
            f"{NAME}-Node-Password": self.node_password(),
            f"{NAME}-Node-IP": self.ip,
        }
        pki.write(self.agent_dir / "server-ca.crt", remote.ca, 0o644)
        pki.write(self.agent_dir / "client-ca.crt", remote.raw("GET", f"/v1-{NAME}/client-ca.crt"), 0o644)
        for name in CERTIFICATES:
            key = self.agent_dir / f"{name}.key"
            if not key.exists():
                pki.new_key(key)
            csr = pki.request(key, f"/CN={name}")
            pki.write(self.agent_dir / f"{name}.crt", remote.raw("POST", f"/v1-{NAME}/{name}.crt", csr, headers), 0o644)

    def saved_servers(self) -> list[str]:
        try:
            return [str(host) for host in json.loads(self.state_file.read_text())["ServerAddresses"]]
        except (OSError, ValueError, KeyError):
            return []

    def save_servers(self, servers: list[str]) -> None:
        state = {"ServerURL": self.config["server"], "ServerAddresses": servers, "Listener": None}
        pki.write(self.state_file, json.dumps(state))

    def follow_servers(self, kube: Kube, *balancers: Balancer) -> None:
        """The `kubernetes` Endpoints list the API servers that are up: RKE2's agents watch it, this one asks."""
        try:
            found = kube.get("/api/v1/namespaces/default/endpoints/kubernetes")
        except (OSError, HttpError) as error:
            log.debug(f"cannot read the list of servers: {error}")
            return
        servers = sorted(a["ip"] for s in found.get("subsets") or [] for a in s.get("addresses") or [])
        changed = [balancer.update(servers) for balancer in balancers]
        if any(changed):
            self.save_servers(servers)


def controller_ready(kube: Kube):  # type: ignore[no-untyped-def]
    def ready() -> bool:
        try:
            return bool(kube.get("/api/v1/namespaces/default/endpoints/kubernetes"))
        except (OSError, HttpError):
            return False

    return ready
