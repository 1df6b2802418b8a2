# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd's members through its JSON gateway, which only the lab has, and the rules by which RKE2 joins them."""

from __future__ import annotations

import base64
import secrets
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlparse

import yaml

from .web import Client, HttpError, context


class DuplicateName(Exception):
    pass


@dataclass(frozen=True)
class Member:
    id: str
    name: str
    peer_urls: tuple[str, ...]
    client_urls: tuple[str, ...]
    learner: bool

    @property
    def hosts(self) -> set[str]:
        return {urlparse(u).hostname or "" for u in self.peer_urls}


def b64(text: str | bytes) -> str:
    return base64.b64encode(text.encode() if isinstance(text, str) else text).decode()


class Etcd(Client):
    def __init__(self, host: str, tls: Path, timeout: float = 5) -> None:
        etcd = tls / "etcd"
        super().__init__(host, 2382, context(etcd / "server-ca.crt", etcd / "client.crt", etcd / "client.key"), timeout)

    def call(self, path: str, **data: object) -> dict:
        return self.json("POST", f"/v3/{path}", data)

    def members(self) -> list[Member]:
        return [
            Member(
                m["ID"], m.get("name", ""), tuple(m.get("peerURLs", ())), tuple(m.get("clientURLs", ())),
                bool(m.get("isLearner")),
            )
            for m in self.call("cluster/member/list").get("members", [])
        ]  # fmt: skip

    def status(self) -> dict:
        return self.call("maintenance/status")

    def is_leader(self) -> bool:
        status = self.status()
        return status.get("leader", "0") == status["header"]["member_id"]

    def add_learner(self, peer_url: str) -> None:
        self.call("cluster/member/add", peerURLs=[peer_url], isLearner=True)

    def promote(self, member_id: str) -> None:
        self.call("cluster/member/promote", ID=member_id)

    def remove(self, member_id: str) -> None:
        self.call("cluster/member/remove", ID=member_id)

    def put(self, key: str, value: bytes) -> None:
        self.call("kv/put", key=b64(key), value=b64(value))

    def prefix(self, key: str) -> dict[str, bytes]:
        end = key[:-1] + chr(ord(key[-1]) + 1)
        found = self.call("kv/range", key=b64(key), range_end=b64(end)).get("kvs", [])
        return {base64.b64decode(kv["key"]).decode(): base64.b64decode(kv.get("value", "")) for kv in found}


def new_member_name(node: str) -> str:
    return f"{node}-{secrets.token_hex(4)}"


def node_of(member_name: str) -> str:
    base, dash, _ = member_name.rpartition("-")
    return base if dash and base else member_name


def plan_join(members: Sequence[Member], name: str, node: str, address: str) -> tuple[list[str], bool]:
    """The initial cluster for a joiner, and whether it still has to be added; DuplicateName as the real one."""
    cluster = []
    add = True
    for member in members:
        # A member that was added and has not started yet has no name; with our address it is us, killed half way.
        member_name = name if not member.name and address in member.hosts else member.name
        if member_name == name and address in member.hosts:
            add = False
        if member.peer_urls:
            cluster.append(f"{member_name}={member.peer_urls[0]}")
        if member_name and member_name != name and node_of(member_name) == node:
            raise DuplicateName("duplicate node name found, please use a unique name for this node")
    if add:
        cluster.append(f"{name}=https://{address}:2380")
    return cluster, add


def config_text(name: str, address: str, data_dir: Path, tls: Path, cluster: Sequence[str], state: str) -> str:
    """etcd's configuration file; time-outs are RKE2's own (500 / 5000 ms), and so are the ports."""
    etcd = tls / "etcd"
    return yaml.safe_dump(
        {
            "name": name,
            "data-dir": str(data_dir),
            "listen-client-urls": f"https://127.0.0.1:2379,https://{address}:2379",
            # So that 2379 speaks gRPC only, as in RKE2 and k3s.
            "listen-client-http-urls": f"https://127.0.0.1:2382,https://{address}:2382",
            "advertise-client-urls": f"https://{address}:2379",
            "listen-peer-urls": f"https://127.0.0.1:2380,https://{address}:2380",
            "initial-advertise-peer-urls": f"https://{address}:2380",
            "listen-metrics-urls": "http://127.0.0.1:2381",
            "initial-cluster": ",".join(cluster),
            "initial-cluster-state": state,
            "heartbeat-interval": 500,
            "election-timeout": 5000,
            "enable-grpc-gateway": True,  # a configuration file does not get this default
            "logger": "zap",
            "log-outputs": ["stderr"],
            "client-transport-security": {
                "cert-file": str(etcd / "server-client.crt"),
                "key-file": str(etcd / "server-client.key"),
                "client-cert-auth": True,
                "trusted-ca-file": str(etcd / "server-ca.crt"),
            },
            "peer-transport-security": {
                "cert-file": str(etcd / "peer-server-client.crt"),
                "key-file": str(etcd / "peer-server-client.key"),
                "client-cert-auth": True,
                "trusted-ca-file": str(etcd / "peer-ca.crt"),
            },
        },
        sort_keys=False,
    )


RETRIABLE = ("too many learner", "unhealthy cluster", "not healthy", "can only promote", "leader changed", "timed out")


def retriable(error: HttpError) -> bool:
    return any(text in error.text.lower() for text in RETRIABLE)


def first_answer(hosts: Sequence[str], tls: Path, ask: Callable[[Etcd], list[Member]]) -> tuple[Etcd, list[Member]]:
    problem: Exception | None = None
    for host in hosts:
        client = Etcd(host, tls)
        try:
            return client, ask(client)
        except (OSError, HttpError) as error:
            problem = error
    raise OSError(f"no etcd member of {', '.join(hosts)} answers: {problem}")
