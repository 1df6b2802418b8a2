# SPDX-License-Identifier: GPL-3.0-or-later
"""`rke2 server`: joins or founds the etcd cluster, runs the control plane, registers nodes."""

from __future__ import annotations

import hashlib
import json
import os
import secrets
import threading
import time
from http.client import HTTPSConnection
from pathlib import Path
from typing import Any

from . import controllers, deploy, helm, kured, log, pki, snapshot, tokens
from .etcd import DuplicateName, Etcd, Member, config_text, first_answer, new_member_name, plan_join, retriable
from .kube import Kube, condition
from .node import CERTIFICATES, Node, kubeconfig, notify
from .pods import Pods
from .remote import Remote, TokenRefused
from .shell import NAME, SHELL
from .supervisor import PORT, Refusal, Request, Supervisor
from .web import HttpError, context

# What a joining server takes over: all certificate authorities and keys that must be the same everywhere.
SHARED_FILES = [
    *(f"tls/{ca}.{end}" for ca in ("server-ca", "client-ca", "request-header-ca") for end in ("crt", "key")),
    *(f"tls/etcd/{ca}.{end}" for ca in ("peer-ca", "server-ca") for end in ("crt", "key")),
    "tls/service.key",
    "cred/encryption-config.json",
]
# Must be equal on all servers, else "critical configuration value mismatch".
CRITICAL = (
    "agent-token", "cluster-cidr", "cluster-dns", "cluster-domain", "disable-cloud-controller", "disable-kube-proxy",
    "egress-selector-mode", "flannel-backend", "service-cidr",
)  # fmt: skip


# Seconds until a program of Kubernetes ends that can't renew its lease.
LEASE = 10
# Seconds between a Ready node and a service that is up.
LATE = float(os.environ.get("STANDIN_LATE", "2"))
OWN_API = f"https://127.0.0.1:{SHELL.api_port}"


def override(argv: list[str], extra: list[str]) -> list[str]:
    """`kube-apiserver-arg: [key=value]` replaces the stand-in's own value of the key."""
    names = {item.lstrip("-").partition("=")[0] for item in extra}
    kept = [a for a in argv if a.lstrip("-").partition("=")[0] not in names]
    return [*kept, *("--" + item.lstrip("-") for item in extra)]


def critical_values(config: dict[str, Any]) -> dict[str, str]:
    values = {key: json.dumps(config.get(key)) for key in CRITICAL}
    values["agent-token"] = hashlib.sha256(str(config.get("agent-token") or "").encode()).hexdigest()
    return values


class Server(Node):
    role = "server"

    def __init__(self, config: dict[str, Any]) -> None:
        super().__init__(config)
        self.server_dir = self.data / "server"
        self.tls = self.server_dir / "tls"
        self.cred = self.server_dir / "cred"
        self.db = self.server_dir / "db"
        # No kine here: what stands for SQLite is an etcd in another folder, of which the cluster is told nothing.
        self.sqlite = self.db / "state.db"
        wants_etcd = any(config.get(key) for key in ("cluster-init", "server", "cluster-reset"))
        self.on_sqlite = SHELL.has_sqlite and not wants_etcd and not (self.db / "etcd/member").exists()
        self.etcd_dir = self.db / ("kine" if self.on_sqlite else "etcd")
        self.pods = Pods(self.data)
        self.local = None  # type: Etcd | None
        self.secret = ""
        self.joined = False
        self.api_up = False
        self.removed = threading.Event()
        self.gone = False
        self.supervisor = Supervisor()

    # ---- state on disk

    @property
    def initialized(self) -> bool:
        return (self.etcd_dir / "member" / "wal").is_dir()

    def member_name(self) -> str:
        file = self.etcd_dir / "name"
        if not file.exists():
            pki.write(file, new_member_name(self.name))
        return file.read_text().strip()

    def honour_tombstone(self) -> None:
        """A removed member moves its data away and joins again."""
        if (self.etcd_dir / "tombstone").exists():
            if SHELL.embedded and not self.config.get("server"):
                raise log.Fatal("tombstone file has been detected but --server is empty")
            log.warning("tombstone file has been detected, removing data dir to rejoin the cluster")
            self.etcd_dir.rename(self.db / f"etcd-old-{int(time.time())}")
            self.pods.log_file("etcd").unlink(missing_ok=True)  # its last words are about the old membership

    def choose_datastore(self) -> None:
        """k3s pkg/cluster/managed.go, and migrateFromSQLite in pkg/etcd/etcd.go."""
        if self.on_sqlite:
            pki.write(self.sqlite, "")
        elif self.sqlite.exists() and not self.config.get("server"):
            log.info("Migrating content from sqlite to etcd")
            (self.db / "kine").rename(self.etcd_dir)
            self.sqlite.rename(f"{self.sqlite}.migrated")

    def take_token(self) -> None:
        """The configured token, else the one of an earlier start, else a new one."""
        configured = str(self.config.get("token") or "")
        stored = self.server_dir / "token"
        try:
            token = tokens.parse(configured or (stored.read_text() if stored.exists() else ""))
            ca = self.tls / "server-ca.crt"
            if token.ca_hash and not self.config.get("server"):
                if not ca.exists():
                    raise tokens.TokenError(
                        "failed to normalize token; a new cluster has no CA that a K10 token could name: use <PASSWORD>"
                    )
                tokens.check_ca(token, ca.read_bytes())
        except tokens.TokenError as error:
            raise log.Fatal(f"starting kubernetes: preparing server: {error}") from None
        self.token = token
        self.secret = token.secret or secrets.token_hex(16)

    def write_tokens(self) -> None:
        ca = (self.tls / "server-ca.crt").read_bytes()
        pki.write(self.server_dir / "token", tokens.full("server", self.secret, ca) + "\n")
        links = ["node-token"]
        agent = self.server_dir / "agent-token"
        if self.config.get("agent-token"):
            agent.unlink(missing_ok=True)
            pki.write(agent, tokens.full("node", tokens.parse(self.config["agent-token"]).secret, ca) + "\n")
        else:
            links.append("agent-token")
        for name in links:
            path = self.server_dir / name
            if not path.is_symlink():
                path.unlink(missing_ok=True)
                path.symlink_to("token")

    def basic_users(self) -> dict[str, tuple[str, frozenset[str]]]:
        agent_token = self.config.get("agent-token")
        node_secret = tokens.parse(agent_token).secret if agent_token else self.secret
        return {
            "server": (self.secret, frozenset({"server", "agent"})),
            "node": (node_secret, frozenset({"agent"})),
        }

    # ---- certificates

    def make_authorities(self) -> None:
        stamp = int(time.time())
        for name in ("server-ca", "client-ca", "request-header-ca"):
            pki.make_ca(self.tls / name, f"{NAME}-{name}@{stamp}")
        for name in ("peer-ca", "server-ca"):
            pki.make_ca(self.tls / "etcd" / name, f"etcd-{name}@{stamp}")
        if not (self.tls / "service.key").exists():
            pki.new_rsa_key(self.tls / "service.key")
        encryption = self.cred / "encryption-config.json"
        if not encryption.exists():
            # RKE2 encrypts Secrets in etcd always.
            key = {"name": "aescbckey", "secret": pki.openssl("rand", "-base64", "32").decode().strip()}
            providers = [{"aescbc": {"keys": [key]}}, {"identity": {}}]
            config = {
                "kind": "EncryptionConfiguration",
                "apiVersion": "apiserver.config.k8s.io/v1",
                "resources": [{"resources": ["secrets"], "providers": providers}],
            }
            pki.write(encryption, json.dumps(config))

    def service_address(self, index: int) -> str:
        import ipaddress

        return str(ipaddress.ip_network(self.config["service-cidr"][0].split(",")[0])[index])

    def make_certificates(self) -> None:
        t = self.tls
        domain = self.config["cluster-domain"]
        names = [
            "127.0.0.1", "::1", "localhost", self.name, self.ip, self.service_address(1), "kubernetes",
            "kubernetes.default", "kubernetes.default.svc", f"kubernetes.default.svc.{domain}",
        ]  # fmt: skip
        for san in self.config.get("tls-san") or []:
            names.extend(part.strip() for part in san.split(","))
        both = "serverAuth,clientAuth"
        leaf = pki.leaf
        leaf(t / "serving-kube-apiserver", t / "server-ca", "/CN=kube-apiserver", "serverAuth", names)
        leaf(t / "serving-supervisor", t / "server-ca", f"/O={NAME}/CN={NAME}", "serverAuth", names)
        for name, common, groups in (
            ("client-admin", "system:admin", ["system:masters"]),
            ("client-supervisor", f"system:{NAME}-supervisor", ["system:masters"]),
            ("client-kube-apiserver", "system:apiserver", ["system:masters"]),
            ("client-controller", "system:kube-controller-manager", []),
            ("client-scheduler", "system:kube-scheduler", []),
        ):
            leaf(t / name, t / "client-ca", pki.subject(common, groups), "clientAuth")
        leaf(t / "client-auth-proxy", t / "request-header-ca", "/CN=system:auth-proxy", "clientAuth")
        etcd_names = ["127.0.0.1", "::1", "localhost", self.name, self.ip]
        leaf(t / "etcd/server-client", t / "etcd/server-ca", "/CN=etcd-server", both, etcd_names)
        leaf(t / "etcd/peer-server-client", t / "etcd/peer-ca", "/CN=etcd-peer", both, etcd_names)
        leaf(t / "etcd/client", t / "etcd/server-ca", "/CN=etcd-client", "clientAuth")
        self.write_kubeconfigs()

    def write_kubeconfigs(self) -> None:
        t = self.tls
        for name, cert in (("controller", "client-controller"), ("scheduler", "client-scheduler"),
                           ("admin", "client-admin"), ("supervisor", "client-supervisor")):  # fmt: skip
            text = kubeconfig(OWN_API, t / "server-ca.crt", t / f"{cert}.crt", t / f"{cert}.key")
            pki.write(self.cred / f"{name}.kubeconfig", text)
        admin = kubeconfig(
            "https://127.0.0.1:6443", t / "server-ca.crt", t / "client-admin.crt", t / "client-admin.key", embed=True
        )
        mode = int(str(self.config["write-kubeconfig-mode"]), 8)
        pki.write(Path(self.config["write-kubeconfig"]), admin, mode)
        for name in ("server-ca", "client-ca"):
            pki.write(self.agent_dir / f"{name}.crt", (t / f"{name}.crt").read_bytes(), 0o644)

    # ---- joining

    def remote(self) -> Remote:
        try:
            return Remote(self.config["server"], self.token, "server")
        except tokens.TokenError as error:
            raise log.Fatal(f"starting kubernetes: preparing server: {error}") from None
        except (OSError, ValueError) as error:
            raise log.Fatal(f"starting kubernetes: preparing server: failed to get CA certs: {error}") from None

    def take_bootstrap_data(self) -> None:
        """Everything shared comes from `server:`; leftovers of another cluster on disk are never overwritten."""
        remote = self.remote()
        try:
            data = json.loads(remote.raw("GET", f"/v1-{NAME}/server-bootstrap"))
        except TokenRefused as error:
            raise log.Fatal(f"starting kubernetes: preparing server: bootstrap: {error}") from None
        except (OSError, HttpError) as error:
            raise log.Fatal(
                f"starting kubernetes: preparing server: failed to bootstrap from {remote.url}: {error}"
            ) from None
        mine = critical_values(self.config)
        different = sorted(key for key, value in data["critical"].items() if mine.get(key) != value)
        if different:
            raise log.Fatal(
                "starting kubernetes: preparing server: failed to validate server configuration: critical configuration"
                f" value mismatch between servers: {', '.join(different)}"
            )
        for name, text in data["files"].items():
            path = self.server_dir / name
            if path.exists() and path.read_text() != text:
                raise log.Fatal(
                    f"starting kubernetes: preparing server: {path} newer than datastore and could cause a cluster"
                    " outage. Remove the file(s) from disk and restart to be recreated from datastore."
                )
        for name, text in data["files"].items():
            pki.write(self.server_dir / name, text, 0o644 if name.endswith(".crt") else 0o600)

    def bootstrap_data(self, _request: Request | None = None) -> dict[str, Any]:
        return {
            "files": {name: (self.server_dir / name).read_text() for name in SHARED_FILES},
            "critical": critical_values(self.config),
        }

    def cluster_members(self) -> list[Member]:
        """Where the others are: asked of `server:`, which may by accident be this very server behind its balancer."""
        assert self.local
        remote = Remote(self.config["server"], self.token, "server")
        info = json.loads(remote.raw("GET", "/db/info"))
        hosts = [h for h in info["hosts"] if h != self.ip]
        if not hosts:
            raise OSError(f"{remote.url}/db/info lists no other member")
        self.leader_hosts = hosts
        _, members = first_answer(hosts, self.tls, lambda e: e.members())
        return members

    def db_info(self, _request: Request) -> dict[str, Any]:
        # Older releases answered with their own one-member list and a joiner that was balanced to
        # itself could never recover; since 1.27.13 this is an error and the joiner tries again.
        if self.on_sqlite:
            raise Refusal(401, "etcd disabled")
        if not self.joined or self.local is None:
            raise Refusal(500, "etcd is not ready on this server: it has not joined the cluster yet")
        members = self.local.members()
        return {"hosts": sorted(h for m in members if not m.learner for h in m.hosts)}

    def join_etcd(self) -> list[str]:
        """Become a learner. etcd admits one at a time: wait and try again each second."""
        name = self.member_name()
        while not self.stopping.is_set():
            try:
                members = self.cluster_members()
                cluster, add = plan_join(members, name, self.name, self.ip)
                if add:
                    log.info(f"Adding member {name}=https://{self.ip}:2380 to etcd cluster {cluster[:-1]}")
                    Etcd(self.leader_hosts[0], self.tls).add_learner(f"https://{self.ip}:2380")
                log.info(f"Starting etcd to join cluster with members {cluster}")
                return cluster
            except DuplicateName as error:
                (self.etcd_dir / "name").unlink(missing_ok=True)  # a new name once the node's own name is settled
                raise log.Fatal(f"starting kubernetes: preparing server: start managed database: {error}") from None
            except HttpError as error:
                if not retriable(error) and error.status != 500:
                    raise log.Fatal(f"starting kubernetes: start managed database: {error}") from None
                log.info(f"Waiting for other members to finish joining etcd cluster: {error}")
            except (OSError, TokenRefused, tokens.TokenError) as error:
                log.info(f"Waiting for other members to finish joining etcd cluster: {error}")
            self.pause(1)
        raise SystemExit(0)

    # ---- static pods

    def start_etcd(self, cluster: list[str], state: str) -> None:
        name = self.member_name()
        text = config_text(name, self.ip, self.etcd_dir, self.tls, cluster, state)
        path = self.etcd_dir / "config"
        if not path.exists() or cluster:
            pki.write(path, text)
        # Only what stays true after the start counts as a change; how the member once joined does not.
        lasting = config_text(name, self.ip, self.etcd_dir, self.tls, [], "")
        self.etcd_dir.chmod(0o700)
        certificate = (self.tls / "etcd/server-client.crt").read_text()
        # One that is killed has not handed over its leadership, and for a moment no server is ready.
        command = [self.binary("etcd"), f"--config-file={path}"]
        self.pods.ensure("etcd", command, lasting + certificate, client="kube-apiserver")

    def etcd_serving(self) -> bool:
        assert self.local
        try:
            status = self.local.status()
        except (OSError, HttpError):
            return False
        if status.get("isLearner"):
            log.debug("etcd is a learner still")
            return False
        return status.get("leader", "0") != "0"

    def start_apiserver(self) -> None:
        t = self.tls
        argv = [
            self.binary("kube-apiserver"),
            f"--advertise-address={self.ip}",
            "--allow-privileged=true",
            "--anonymous-auth=false",  # so /readyz without credentials is 401
            "--authorization-mode=Node,RBAC",
            "--bind-address=0.0.0.0",
            f"--cert-dir={t}/temporary-certs",
            f"--client-ca-file={t}/client-ca.crt",
            "--enable-admission-plugins=NodeRestriction",
            "--enable-bootstrap-token-auth=true",
            f"--encryption-provider-config={self.cred}/encryption-config.json",
            f"--etcd-cafile={t}/etcd/server-ca.crt",
            f"--etcd-certfile={t}/etcd/client.crt",
            f"--etcd-keyfile={t}/etcd/client.key",
            "--etcd-servers=https://127.0.0.1:2379",
            f"--kubelet-client-certificate={t}/client-kube-apiserver.crt",
            f"--kubelet-client-key={t}/client-kube-apiserver.key",
            f"--kubelet-certificate-authority={t}/server-ca.crt",
            "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname",
            "--profiling=false",
            f"--proxy-client-cert-file={t}/client-auth-proxy.crt",
            f"--proxy-client-key-file={t}/client-auth-proxy.key",
            "--requestheader-allowed-names=system:auth-proxy",
            f"--requestheader-client-ca-file={t}/request-header-ca.crt",
            "--requestheader-extra-headers-prefix=X-Remote-Extra-",
            "--requestheader-group-headers=X-Remote-Group",
            "--requestheader-username-headers=X-Remote-User",
            f"--secure-port={SHELL.api_port}",
            f"--service-account-issuer=https://kubernetes.default.svc.{self.config['cluster-domain']}",
            f"--service-account-key-file={t}/service.key",
            f"--service-account-signing-key-file={t}/service.key",
            f"--service-cluster-ip-range={self.config['service-cidr'][0]}",
            f"--tls-cert-file={t}/serving-kube-apiserver.crt",
            f"--tls-private-key-file={t}/serving-kube-apiserver.key",
            f"--admission-control-config-file={self.pod_security_file()}",
            # Kubernetes' own builds leave out RKE2's suffix.
            f"--version={self.version}",
        ]
        argv = override(argv, self.config.get("kube-apiserver-arg") or [])
        # Like RKE2: the pod is started anew when a file that its arguments name has changed, such as its certificate.
        files = [Path(each.partition("=")[2]) for each in argv if "=/" in each]
        self.pods.ensure("kube-apiserver", argv, "".join(path.read_text() for path in files if path.is_file()))

    def start_controllers(self) -> None:
        t, c = self.tls, self.cred
        manager = [
            self.binary("kube-controller-manager"),
            "--allocate-node-cidrs=true",
            "--bind-address=127.0.0.1",
            f"--cluster-cidr={self.config['cluster-cidr'][0]}",
            f"--cluster-signing-cert-file={t}/client-ca.crt",
            f"--cluster-signing-key-file={t}/client-ca.key",
            "--controllers=*,tokencleaner",
            f"--kubeconfig={c}/controller.kubeconfig",
            "--leader-elect=true",
            # Not RKE2's 40 s: "node dies -> NotReady" is waited for in tests.
            "--node-monitor-grace-period=16s",
            f"--root-ca-file={t}/server-ca.crt",
            f"--service-account-private-key-file={t}/service.key",
            f"--service-cluster-ip-range={self.config['service-cidr'][0]}",
            "--use-service-account-credentials=true",
            f"--version={self.version}",
        ]
        scheduler = [
            self.binary("kube-scheduler"), "--bind-address=127.0.0.1", f"--kubeconfig={c}/scheduler.kubeconfig",
            "--leader-elect=true", f"--version={self.version}",
        ]  # fmt: skip
        arguments = self.config.get("kube-controller-manager-arg") or []
        self.pods.ensure("kube-controller-manager", override(manager, arguments))
        self.pods.ensure("kube-scheduler", override(scheduler, self.config.get("kube-scheduler-arg") or []))

    def end_with_machine(self) -> None:
        """Otherwise etcd and the API server wait for each other, until systemd kills them after 90 s."""
        for name in reversed(list(self.pods.wanted)):
            self.pods.stop_process(name, 5)

    def watch(self) -> None:
        super().watch()
        if self.removed.is_set():
            self.leave()
            return
        again = self.pods.watch()
        if "etcd" in again and self.removed_for_good():
            self.removed.set()
            return
        if again and SHELL.embedded:
            log.error(f"{again[0]} exited")
            os._exit(1)  # one process: its port is closed at once
        if "etcd" in again and "kube-apiserver" in self.pods.wanted:
            # An API server whose etcd was away backs off for up to 44 s: the two go together.
            self.pods.restart("kube-apiserver")

    def leave(self) -> None:
        """A server that was taken out of etcd stops its static pods; the next start joins again."""
        if self.gone:
            return
        self.gone = True
        if SHELL.embedded:
            # It loses its leases without its etcd, and ends. systemd starts it again, and then it joins anew.
            threading.Timer(LEASE, os._exit, [1]).start()
        self.joined = self.api_up = False
        for name in ("kube-scheduler", "kube-controller-manager", "kube-apiserver", "etcd"):
            self.pods.remove(name)
        pki.write(self.etcd_dir / "tombstone", "")
        log.warning(f"this node has been removed from the cluster, please restart {NAME} to rejoin the cluster")

    # ---- the supervisor

    def open_supervisor(self) -> None:
        s = self.supervisor
        s.secrets = self.basic_users
        s.bootstrap_token = self.bootstrap_token_valid
        s.api = self.ask_api if SHELL.api_port != 6443 else None
        s.route("GET", "/ping", None, lambda _r: b"pong")
        s.route("HEAD", "/ping", None, lambda _r: b"pong")
        s.route("GET", "/cacerts", None, lambda _r: (self.tls / "server-ca.crt").read_bytes())
        s.route("GET", f"/v1-{NAME}/readyz", "agent", self.readyz)
        s.route("GET", f"/v1-{NAME}/config", "agent", self.agent_config)
        s.route("GET", f"/v1-{NAME}/apiservers", "agent", lambda _r: [f"{a}:6443" for a in self.api_addresses()])
        s.route("GET", f"/v1-{NAME}/client-ca.crt", "agent", lambda _r: (self.tls / "client-ca.crt").read_bytes())
        s.route("GET", f"/v1-{NAME}/server-ca.crt", "agent", lambda _r: (self.tls / "server-ca.crt").read_bytes())
        s.route("GET", f"/v1-{NAME}/server-bootstrap", "server", self.bootstrap_data)
        s.route("GET", "/db/info", "server", self.db_info)
        for name in CERTIFICATES:
            s.route("POST", f"/v1-{NAME}/{name}.crt", "agent", self.certificate_route(name))
        server = s.serve(
            "0.0.0.0", str(self.tls / "serving-supervisor.crt"), str(self.tls / "serving-supervisor.key"),
            str(self.tls / "client-ca.crt"),
        )  # fmt: skip
        threading.Thread(target=server.serve_forever, name="supervisor", daemon=True).start()
        log.info(f"Running {NAME} supervisor at 0.0.0.0:{PORT}")

    def ask_api(self, method: str, path: str, headers: Any, body: bytes, certificate: dict | None) -> tuple[int, bytes]:
        """Pass a request on to the API server, in the name of who has sent it."""
        subject = [pair for part in (certificate or {}).get("subject", ()) for pair in part]
        keys = [self.tls / f"client-auth-proxy.{end}" for end in ("crt", "key")] if subject else []
        connection = HTTPSConnection("127.0.0.1", SHELL.api_port, context=context(self.tls / "server-ca.crt", *keys))
        told = [(f"X-Remote-{'User' if key == 'commonName' else 'Group'}", value) for key, value in subject]
        told += [(key, headers[key]) for key in ("Authorization", "Content-Type") if key in headers]
        try:
            connection.putrequest(method, path)
            for key, value in [*told, ("Content-Length", len(body))]:
                connection.putheader(key, value)
            connection.endheaders(body)
            answer = connection.getresponse()
            return answer.status, answer.read()
        except OSError:
            raise Refusal(503, "apiserver not ready") from None
        finally:
            connection.close()

    def readyz(self, _request: Request) -> bytes:
        if not self.api_up:
            raise Refusal(500, "runtime core not ready")
        return b"ok"

    def agent_config(self, _request: Request) -> dict[str, Any]:
        if not self.api_up:
            raise Refusal(503, "apiserver not ready")
        return {**self.cluster_settings(), "servers": self.api_addresses()}

    def cluster_settings(self) -> dict[str, Any]:
        return {
            "clusterCIDR": self.config["cluster-cidr"],
            "serviceCIDR": self.config["service-cidr"],
            "clusterDomain": self.config["cluster-domain"],
            "hasPodNetwork": deploy.has_pod_network(self.config),
        }

    def api_addresses(self) -> list[str]:
        found = self.admin().get("/api/v1/namespaces/default/endpoints/kubernetes")
        return sorted(a["ip"] for s in found.get("subsets") or [] for a in s.get("addresses") or [])

    def bootstrap_token_valid(self, token_id: str, secret: str) -> bool:
        return self.api_up and controllers.bootstrap_token_valid(self.admin(), token_id, secret)

    def certificate_route(self, kind: str):  # type: ignore[no-untyped-def]
        def route(request: Request) -> bytes:
            name = request.headers.get(f"{NAME}-Node-Name") or ""
            password = request.headers.get(f"{NAME}-Node-Password") or ""
            address = request.headers.get(f"{NAME}-Node-IP") or ""
            if not name or not password:
                raise Refusal(400, "node name or password not set")
            self.check_password(name, password)
            # A certificate counts as long as its node exists (k3s verifyNode); afterwards a token is needed again.
            node = request.caller.name.removeprefix("system:node:")
            if node != request.caller.name and not self.admin().find(f"/api/v1/nodes/{node}"):
                raise Refusal(401, f'unable to verify node identity: nodes "{node}" not found')
            return self.issue(kind, request.body, name, address)

        return route

    def check_password(self, name: str, password: str) -> None:
        if not self.api_up:
            raise Refusal(503, "runtime core not ready")
        if not controllers.check_node_password(self.admin(), name, password):
            # The very words that people search for.
            raise Refusal(
                403,
                "Node password rejected, duplicate hostname or contents of '/etc/rancher/node/password' may not match"
                " server node-passwd entry, try enabling a unique node name with the --with-node-id flag",
            )

    def issue(self, kind: str, csr: bytes, name: str, address: str) -> bytes:
        if kind == "client-kubelet":
            subj, usage, ca, sans = pki.subject(f"system:node:{name}", ["system:nodes"]), "clientAuth", "client-ca", []
        elif kind == "serving-kubelet":
            subj, usage, ca, sans = f"/CN={name}", "serverAuth", "server-ca", [name, "localhost", "127.0.0.1", address]
        elif kind in (f"client-{NAME}-controller", "client-kube-proxy"):
            subj, usage, ca, sans = f"/CN=system:{kind.removeprefix('client-')}", "clientAuth", "client-ca", []
        else:  # the imitation of kured has no pod whose service account it could use
            subj, usage, ca, sans = f"/CN={kured.USER}", "clientAuth", "client-ca", []
        return pki.sign(csr, self.tls / ca, usage, [s for s in sans if s], subj)

    # ---- the API

    def admin(self) -> Kube:
        if not hasattr(self, "_admin"):
            t = self.tls
            ctx = context(t / "server-ca.crt", t / "client-supervisor.crt", t / "client-supervisor.key")
            self._admin = Kube("127.0.0.1", SHELL.api_port, ctx, 10)
        return self._admin

    def own_certificates(self) -> bool:
        """The server's own agent registers like any other: its node password counts too."""
        try:
            self.check_password(self.name, self.node_password())
        except Refusal as refusal:
            log.info(f"Waiting to retrieve agent configuration; server is not ready: {refusal.text}")
            return False
        except (OSError, HttpError) as error:
            log.info(f"Waiting to retrieve agent configuration; server is not ready: {error}")
            return False
        for name in CERTIFICATES:
            key = self.agent_dir / f"{name}.key"
            if not key.exists():
                pki.new_key(key)
            csr = pki.request(key, f"/CN={name}")
            pki.write(self.agent_dir / f"{name}.crt", self.issue(name, csr, self.name, self.ip), 0o644)
        return True

    def check_bootstrap_key(self) -> None:
        """The cluster's keys lie in etcd, encrypted with the token."""
        assert self.local
        key = "/bootstrap/" + hashlib.sha256(self.secret.encode()).hexdigest()[:12]
        found = self.local.prefix("/bootstrap/")
        if found and key not in found:
            raise log.Fatal(
                "starting kubernetes: preparing server: bootstrap data already found and encrypted with different token"
            )
        if not found:
            data = json.dumps(self.bootstrap_data()).encode()
            self.local.put(key, pki.encrypt(data, self.secret))

    # ---- the whole

    def run(self) -> None:
        self.check_labels()
        self.unpack_runtime()
        self.containers.start_containerd()
        self.choose_datastore()
        self.honour_tombstone()
        joining = bool(self.config.get("server")) and not self.initialized
        if self.config.get("server") and self.initialized:
            # Harmless and wanted, a rebuilt first server then joins instead of founding a second cluster.
            log.info("Managed etcd cluster data already present on disk, --server is ignored")
        self.take_token()
        if joining:
            self.take_bootstrap_data()
        else:
            self.make_authorities()
        self.make_certificates()
        self.write_tokens()
        self.local = Etcd("127.0.0.1", self.tls)
        # On purpose: /ping says pong from here on, long before this server can be of any use.
        self.open_supervisor()
        self.run_etcd(joining)
        self.start_apiserver()
        self.until(self.admin().ready, "Waiting for API server to become available", 0.5)
        self.api_up = True
        self.start_controllers()
        controllers.prepare_cluster(self.admin(), helm.definitions())
        self.until(self.own_certificates, "Waiting for this node's certificates", 5)
        self.write_kubelet_config(OWN_API)  # a server's kubelet uses its own API server
        self.learn_cluster(self.cluster_settings())
        self.start_node()
        self.until(lambda: self.registered(self.admin()), f"Waiting for node {self.name} to be registered", 0.2)
        (self.db / "reset-flag").unlink(missing_ok=True)
        self.start_threads()
        # Who looks at the node alone goes on too early: with RKE2 it is Ready up to minutes before the service is up.
        deadline = time.monotonic() + 15
        self.until(lambda: self.ready() or time.monotonic() > deadline, f"Waiting for node {self.name}", 0.5)
        late = time.monotonic() + LATE
        self.until(lambda: time.monotonic() > late, "Waiting for static pods", 0.5)
        log.info(f"{NAME} is up and running")
        notify("READY=1")
        self.watch_for_ever()

    def ready(self) -> bool:
        try:
            node = self.admin().find(f"/api/v1/nodes/{self.name}")
        except (OSError, HttpError):
            return False
        return node is not None and condition(node, "Ready") == "True"

    def run_etcd(self, joining: bool) -> None:
        self.etcd_dir.mkdir(parents=True, exist_ok=True)
        if self.initialized:
            self.start_etcd([], "existing")
        elif joining:
            self.start_etcd(self.join_etcd(), "existing")
        else:
            log.info(f"Starting etcd for new cluster, cluster-init=true, name {self.member_name()}")
            self.start_etcd([f"{self.member_name()}=https://{self.ip}:2380"], "new")
        self.until(self.etcd_serving, "Waiting for etcd server to become available", 0.5)
        self.joined = True
        self.check_bootstrap_key()

    def start_threads(self) -> None:
        kube = self.kube_from(self.agent_dir / "client-kured", timeout=30)
        threads = {
            "controllers": (controllers.run, (self,)),
            "deploy": (deploy.run, (self,)),
            "helm": (helm.run, (self,)),
            "snapshots": (snapshot.run_schedule, (self,)),
            "kured": (kured.run, (kube, self.name, self.stopping)),
        }
        for name in ("controllers", "snapshots") if self.on_sqlite else ():
            del threads[name]
        for name, (function, arguments) in threads.items():
            threading.Thread(target=function, args=arguments, name=name, daemon=True).start()

    def watch_for_ever(self) -> None:
        unhealthy = 0
        tick = 0
        while not self.stopping.wait(0.5):
            self.watch()
            tick += 1
            if tick % 10 or self.gone:
                continue
            if self.admin().ready():
                self.api_up, unhealthy = True, 0
                continue
            # The apiserver's liveness probe: it counts only while its etcd is well.
            unhealthy = unhealthy + 1 if self.etcd_serving() else 0
            if unhealthy >= 4:
                log.warning("Container kube-apiserver failed liveness probe, will be restarted")
                self.pods.restart("kube-apiserver")
                unhealthy = 0

    def removed_for_good(self) -> bool:
        """etcd's own last words after its member was removed while this server was away."""
        path = self.pods.log_file("etcd")
        if not path.exists():
            return False
        with path.open("rb") as file:
            file.seek(max(0, path.stat().st_size - 8192))
            return b"permanently removed from the cluster" in file.read()
