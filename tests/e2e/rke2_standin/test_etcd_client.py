# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection's way to etcd, against two real members on the loopback whose port speaks gRPC only."""

from __future__ import annotations

import socket
import subprocess
import time

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import etcd
from ansible_collections.slipway.cluster.plugins.module_utils._node.kubectl import Kubectl, KubeError

from tests.lab.kubernetes import store
from tests.lab.rke2.standin import pki

pytestmark = pytest.mark.lab
NAMES = ("s1-0000000a", "s2-0000000b")


def free_url() -> str:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return f"https://127.0.0.1:{probe.getsockname()[1]}"


def patiently(ask):
    deadline = time.monotonic() + 30
    while True:
        try:
            return ask()
        except KubeError:
            assert time.monotonic() < deadline
            time.sleep(0.2)


@pytest.fixture
def clients(tmp_path):
    """One for each member, as on its own server."""
    tls = tmp_path / "tls/etcd"
    pki.make_ca(tls / "server-ca", "etcd-server-ca")
    pki.leaf(tls / "server", tls / "server-ca", "/CN=etcd-server", "serverAuth,clientAuth", ["127.0.0.1"])
    pki.leaf(tls / "client", tls / "server-ca", "/CN=etcd-client", "clientAuth")
    peers, found, processes = {name: free_url().replace("https", "http") for name in NAMES}, [], []
    for name, peer in peers.items():
        url, server = free_url(), tmp_path / name / "server"
        (server / "db/etcd").mkdir(parents=True)
        (server / "db/etcd/config").write_text(f"listen-client-urls: {url},https://192.0.2.21:2379\n")
        (server / "tls").symlink_to(tls.parent)
        flags = {
            "name": name, "data-dir": server / "data", "listen-client-urls": url, "advertise-client-urls": url,
            "listen-client-http-urls": free_url(), "listen-peer-urls": peer, "initial-advertise-peer-urls": peer,
            "initial-cluster": ",".join(map("=".join, peers.items())), "cert-file": tls / "server.crt",
            "key-file": tls / "server.key", "trusted-ca-file": tls / "server-ca.crt", "client-cert-auth": "true",
            "strict-reconfig-check": "false", "log-level": "error",
        }  # fmt: skip
        command = [store.store_path() / "etcd/bin/etcd", *(f"--{key}={value}" for key, value in flags.items())]
        processes.append(subprocess.Popen(command))
        found.append(etcd.Etcd(Kubectl(None, str(server.parent))))
    yield found
    for process in processes:
        process.kill()
        process.wait()


def test_members_are_listed_led_and_removed(clients, tmp_path):
    first, second = clients
    members = {each.name: each for each in patiently(first.members)}
    assert sorted(members) == list(NAMES)
    assert all(each.id and each.peers and each.clients and not each.learner for each in members.values())
    # Whoever has led, the first one does now; so the second can take the lead, and only once.
    first.take_lead_from(NAMES[1])
    assert second.take_lead_from(NAMES[0])
    assert not second.take_lead_from(NAMES[0])
    with pytest.raises(KubeError, match="Unable to remove member s9 from etcd: etcdserver: member not found"):
        second.remove(etcd.EtcdMember(2**63 + 1, "s9"))
    second.remove(members[NAMES[0]])
    assert [each.name for each in patiently(second.members)] == [NAMES[1]]
    pki.make_ca(tmp_path / "other", "other")
    (tmp_path / "other.crt").replace(tmp_path / "tls/etcd/server-ca.crt")
    with pytest.raises(KubeError, match="certificate verify failed"):
        second.members()
    (tmp_path / "tls/etcd/client.key").unlink()
    with pytest.raises(KubeError, match="this machine is no server"):
        second.members()
