# SPDX-License-Identifier: GPL-3.0-or-later
"""The module rke2_probe: its volume and LoadBalancer checks, its failures and its cleanup."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node.objects import DEFAULT_CLASS
from ansible_collections.slipway.cluster.plugins.module_utils._node.probe import LABEL, VERIFIED

from tests.unit.addons.fake_api import ready, resource

PROBE_KINDS = ("DaemonSet", "Pod", "Service", "NetworkPolicy", "PersistentVolumeClaim", "PersistentVolume")


@pytest.fixture
def probe(api):
    api.pod_log = "service: only its own node answers\nservice: ok\ndns: ok\n"
    return lambda **options: api.module("rke2_probe", nodes=["node1", "node2"], image="busybox", **options)


def leftovers(api) -> list[str]:
    return [name for kind in PROBE_KINDS for name in api.names(kind)]


def add_default_class(api, provisioner: str = "example.com/disks") -> None:
    metadata = {"annotations": {DEFAULT_CLASS: "true"}}
    api.add(resource("storage.k8s.io/v1", "StorageClass", "disks", metadata=metadata, provisioner=provisioner))


def add_provisioner(api, deletes: bool) -> None:
    """Add a driver whose class retains volumes."""

    def provision(item: dict) -> None:
        if item["kind"] == "PersistentVolumeClaim":
            spec = {"persistentVolumeReclaimPolicy": "Retain"}
            api.add(resource("v1", "PersistentVolume", f"pvc-{item['metadata']['uid']}", spec=spec))
        elif item["kind"] == "Pod" and item["metadata"]["name"].endswith("-volume"):
            item["status"] = {"phase": "Succeeded"}
        elif item["kind"] == "PersistentVolume" and item["spec"]["persistentVolumeReclaimPolicy"] == "Delete":
            if deletes:
                del api.objects["PersistentVolume", "", item["metadata"]["name"]]
            else:
                api.warn(item, "disk is busy")

    add_default_class(api)
    api.controllers.append(provision)


def add_metallb(api, address: str = "", warning: str = "") -> None:
    def assign(item: dict) -> None:
        if item["kind"] == "Service" and item["spec"]["type"] == "LoadBalancer":
            item["status"] = {"loadBalancer": {"ingress": [{"ip": address}]} if address else {}}
            if warning:
                api.warn(item, warning)

    api.add(resource("v1", "ConfigMap", "slipway-addon-metallb", "kube-system"))
    api.controllers.append(assign)


def test_nodes_are_probed_again_only_after_a_reboot(api, probe):
    assert list(probe(always=False)["passed"]) == ["pods", "service", "dns"]
    assert leftovers(api) == []
    assert probe(always=False)["passed"] == {}
    api.get("Node", "node2")["status"]["nodeInfo"]["bootID"] = "second"
    assert "pods" in probe(always=False)["passed"]


@pytest.mark.parametrize("options", [{"check": True}, {"skip": ["pods"]}])
def test_no_object_is_created_in_check_mode_or_when_pods_are_skipped(api, probe, options):
    assert probe(**options)["passed"] == {}
    assert api.writes == []


def test_a_failed_check_quotes_the_log_and_cleans_up(api, probe):
    api.pod_log = "service: Terminated\ndns: ok\n"
    result = probe()
    assert "node2: a service" in result["msg"]
    assert "DNS" not in result["msg"]
    assert leftovers(api) == []
    assert "annotations" not in api.get("Node", "node1")["metadata"]


def test_a_pod_that_cannot_start_is_explained(api, probe):
    waiting = {"state": {"waiting": {"reason": "ErrImagePull"}}}
    api.pod_status = {"phase": "Pending", "conditions": ready(False), "containerStatuses": [waiting]}
    assert "ErrImagePull" in probe()["msg"]


@pytest.mark.parametrize("command", ["logs", "get events"])
def test_an_api_error_is_retried_until_the_timeout(api, probe, command):
    api.errors[command] = ["connection refused"]
    assert "pods" in probe()["passed"]
    api.errors[command] = ["connection refused"] * 100
    assert "connection refused" in probe()["msg"]


@pytest.mark.parametrize("resolves", [True, False])
def test_pods_must_resolve_an_external_name_only_if_the_server_can(probe, monkeypatch, resolves):
    def getaddrinfo(name, port):
        if not resolves:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", ("203.0.113.1", 0))]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    assert probe(outside_name="releases.example.com").get("failed", False) is resolves


def test_the_test_volume_is_deleted_although_its_class_retains_volumes(api, probe):
    add_provisioner(api, deletes=True)
    assert "disks" in probe()["passed"]["volume"]
    assert leftovers(api) == []


def test_a_test_volume_that_cannot_be_deleted_is_reported(api, probe):
    add_provisioner(api, deletes=False)
    assert "disk is busy" in probe()["msg"]


def test_a_claim_that_gets_no_volume_is_reported_with_its_event(api, probe):
    add_default_class(api)
    api.controllers.append(lambda item: item["kind"] == "PersistentVolumeClaim" and api.warn(item, "storage is full"))
    assert "storage is full" in probe()["msg"]
    assert leftovers(api) == []


@pytest.mark.parametrize("provisioner", ["kubernetes.io/no-provisioner", "example.com/disks"])
def test_a_volume_that_a_user_has_prepared_is_never_claimed(api, probe, provisioner):
    add_default_class(api, provisioner)
    if provisioner == "example.com/disks":
        api.add(
            resource(
                "v1", "PersistentVolume", "data", spec={"storageClassName": "disks"}, status={"phase": "Available"}
            )
        )
    assert "volume" not in probe()["passed"]
    assert "PersistentVolumeClaim" not in [kind for _action, kind, _name in api.writes]


@pytest.mark.parametrize(
    ("address", "url"), [("192.0.2.200", "http://192.0.2.200/"), ("2001:db8::1", "http://[2001:db8::1]/")]
)
def test_the_service_stays_until_the_controller_has_fetched_it(api, probe, address, url):
    add_metallb(api, address)
    result = probe(speaker="metallb")
    assert result["url"] == url
    assert api.names("Service") == [result["probe"]]
    probe(probe=result["probe"], stamps=result["stamps"])
    assert leftovers(api) == []
    assert VERIFIED in api.get("Node", "node1")["metadata"]["annotations"]


@pytest.mark.parametrize(("warning", "fails"), [("no available IPs", False), ("pool is invalid", True), ("", True)])
def test_a_service_without_an_address_fails_unless_the_pool_is_exhausted(api, probe, warning, fails):
    add_metallb(api, warning=warning)
    assert probe(speaker="metallb").get("failed", False) is fails


def test_nodes_are_not_marked_verified_while_metallb_is_missing(api, probe):
    assert "metallb" in probe(speaker="metallb")["notes"][0]
    assert "annotations" not in api.get("Node", "node1")["metadata"]


def test_only_old_objects_of_other_probes_are_removed(api, probe):
    for name, created in (("old", {"creationTimestamp": "2020-01-01T00:00:00Z"}), ("recent", {})):
        api.add(resource("v1", "Service", name, "kube-system", {"labels": {LABEL: name}, **created}, spec={}))
    probe()
    assert api.names("Service") == ["recent"]
