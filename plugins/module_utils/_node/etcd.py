# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. etcd's own list of members, for those that no node stands for any more (Python >= 3.8, standard library)."""

from __future__ import annotations

import re
import ssl
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from . import grpc, nodes, quorum
from .kubectl import Kubectl, KubeError

LOCAL = "https://127.0.0.1:2379"


@dataclass(frozen=True)
class EtcdMember:
    id: int
    name: str
    learner: bool = False
    peers: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()


def parse_member(message: bytes) -> EtcdMember:
    """etcdserverpb.Member, as in etcd's api/etcdserverpb/rpc.proto."""
    fields = grpc.parse_message(message)
    name, peers, clients = (tuple(each.decode() for each in fields.get(number, ())) for number in (2, 3, 4))
    return EtcdMember(fields[1][0], "".join(name), any(fields.get(5, ())), peers, clients)


def belongs_to(member: EtcdMember, node: str, address: str | None = None) -> bool:
    """Members are called <node>-<8 hex digits>; one that was added and never started has only an address."""
    if not member.name:
        return address is not None and address in {urlsplit(url).hostname for url in member.peers}
    return re.fullmatch(re.escape(node) + r"-[0-9a-f]{8}", member.name) is not None


def health(members: Iterable[EtcdMember], all_nodes: Iterable[nodes.Node]) -> list[quorum.Member]:
    """Members with the health of their nodes; one without a node counts as dead."""
    well = {node.member_name: node.well for node in all_nodes}
    return [quorum.Member(m.name, healthy=well.get(m.name, False), learner=m.learner) for m in members]


class Etcd:
    """Talks to the member of this machine, with the certificate of its API server."""

    def __init__(self, kubectl: Kubectl) -> None:
        self._data = Path(kubectl.data_dir)

    def members(self) -> list[EtcdMember]:
        # With 1 the list is the majority's, not only this member's.
        return [parse_member(each) for each in self._ask("list the members of etcd", "Cluster/MemberList", 1)[2]]

    def remove(self, member: EtcdMember) -> None:
        self._ask(f"remove member {member.name} from etcd", "Cluster/MemberRemove", member.id)

    def take_lead_from(self, name: str) -> bool:
        """Make this machine's member the leader if that one leads: it loses no time, an election takes 5 to 10 s."""
        status = self._ask("see who leads etcd", "Maintenance/Status")
        leader = next((each for each in self.members() if each.id in status.get(4, ())), None)
        if leader is None or leader.name != name or not leader.clients:
            return False
        mine = grpc.parse_message(status[1][0])[2][0]
        self._ask("take over the lead", "Maintenance/MoveLeader", mine, leader.clients[0])
        return True

    def _ask(self, action: str, method: str, number: int = 0, url: str = "") -> dict[int, list[Any]]:
        """Each of these requests has one field at most, a number."""
        tls, request = self._data / "server/tls/etcd", b"\x08" + grpc.encode_number(number) if number else b""
        if not (tls / "client.key").exists():
            raise KubeError(
                action, f"{tls}/client.key does not exist: this machine is no server, or has not started yet"
            )
        try:
            context = ssl.create_default_context(cafile=str(tls / "server-ca.crt"))
            # Python 3.13 wants extensions in certificates that those of old clusters lack.
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            context.load_cert_chain(tls / "client.crt", tls / "client.key")
            return grpc.call(url or self._local(), f"/etcdserverpb.{method}", request, context)
        except OSError as error:
            raise KubeError(action, str(error)) from error

    def _local(self) -> str:
        """The loopback's address, which is ::1 where nodes have no IPv4."""
        try:
            config = (self._data / "server/db/etcd/config").read_text()
        except OSError:
            return LOCAL
        found = re.search(r"^listen-client-urls: *[\"']?(https://[^,\s\"']+)", config, re.MULTILINE)
        return found.group(1) if found else LOCAL
