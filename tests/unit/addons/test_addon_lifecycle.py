# SPDX-License-Identifier: GPL-3.0-or-later
"""Install, change and remove add-ons, from the cluster's variables to the objects in an in-memory API."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.addons import addon_secrets, desired_addons
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise, public
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import Refused, SlipwayError
from ansible_collections.slipway.cluster.plugins.module_utils._node import addon_rules, addons
from ansible_collections.slipway.cluster.plugins.module_utils._node.objects import DEFAULT_CLASS, make

from tests.unit.addons.fake_api import FakeApi
from tests.unit.spec_check.example import changed

SOURCE, TARGET = "https://git.example.com/a.git", "https://inner.example.com/a.git"
LOCAL_PATH = {"storage": {"local": {"path": "/srv/volumes"}}}
METALLB = {"services__addresses": "192.0.2.240-192.0.2.243"}
STORAGE_API = {"api_host": "pve1", "api_user": "a@pve", "api_token_id": "volumes", "api_token_secret": "first"}
PROVISIONER = "Deployment local-path-storage/local-path-provisioner"
ROOTS = {"flux": "GitRepository flux-system/slipway", "argocd": "ApplicationSet argocd/slipway"}
each_tool = pytest.mark.parametrize("tool", ROOTS)


def workload(kind, name, namespace, image="example.com/image"):
    template = {"spec": {"containers": [{"name": name, "image": image}]}}
    spec = {"selector": {"matchLabels": {"app": name}}, "template": template}
    return make("apps/v1", kind, name, namespace, spec=spec)


def definition(group, kind):
    spec = {"group": group, "names": {"kind": kind}}
    return make("apiextensions.k8s.io/v1", "CustomResourceDefinition", f"{kind.lower()}s.{group}", spec=spec)


MANIFESTS = {
    "local-path-storage": [workload("Deployment", "local-path-provisioner", "local-path-storage")],
    "csi-proxmox": [workload("Deployment", "proxmox-csi-plugin-controller", "csi-proxmox")],
    "metallb-system": [
        definition("metallb.io", "IPAddressPool"),
        definition("metallb.io", "L2Advertisement"),
        workload("DaemonSet", "speaker", "metallb-system", "quay.io/metallb/speaker"),
    ],
    "flux-system": [
        definition("source.toolkit.fluxcd.io", "GitRepository"),
        definition("kustomize.toolkit.fluxcd.io", "Kustomization"),
    ],
    "argocd": [
        definition("argoproj.io", "Application"),
        definition("argoproj.io", "ApplicationSet"),
        make("v1", "ConfigMap", "argocd-ssh-known-hosts-cm", "argocd", data={"ssh_known_hosts": ""}),
    ],
}


class Cluster(FakeApi):
    """Adds the controllers of Flux and Argo CD, which know the repositories in `commits`."""

    def __init__(self) -> None:
        super().__init__()
        self.commits = {SOURCE: "1111111111", TARGET: "1111111111"}
        self.controller = self.reconcile

    def reconcile(self, item):
        if item["kind"] == "GitRepository":
            commit = self.commits.get(item["spec"]["url"])
            ready = {"type": "Ready", "status": str(bool(commit)), "observedGeneration": 1, "message": "not found"}
            item["status"] = {"conditions": [ready], "artifact": {"revision": f"main@sha1:{commit}"}}
        elif item["kind"] in ("Application", "ApplicationSet"):
            commit = self.commits.get(item["spec"].get("template", item)["spec"]["source"]["repoURL"])
            condition = {"type": "ResourcesUpToDate" if commit else "ErrorOccurred", "status": "True"}
            sync = {"status": "Synced", "revision": commit}
            item["status"] = {"conditions": [{**condition, "message": "not found"}], "sync": sync}

    def converge(self, variables, check=False, reset=False):
        whole = normalise(changed(**variables))
        secrets = addon_secrets(whole)
        desired = [{**addon, "url": addon["namespace"]} for addon in desired_addons(public(whole), secrets)]
        self.writes.clear()
        options = {"addons": desired, "secrets": secrets, "reset": reset, "wait_timeout": 0}
        return addons.Addons(self, options).converge(check)


@pytest.fixture
def arp_answers(monkeypatch):
    answers = {}
    monkeypatch.setattr(addon_rules.vip, "links", lambda _run: [])
    monkeypatch.setattr(addon_rules.vip, "interface_near", lambda _links, _address: "eth0")
    monkeypatch.setattr(addon_rules.vip, "ask", lambda *_arguments: answers)
    return answers


@pytest.fixture
def cluster(monkeypatch, arp_answers):
    monkeypatch.setattr(addons.fetch, "file", lambda url, path, _sum: path.write_text(yaml.dump_all(MANIFESTS[url])))
    return Cluster()


def gitops(tool, **settings):
    return {"gitops": {"tool": tool, "source": {"url": SOURCE}, **settings}}


def csi(storage="local-lvm", **api):
    return {"storage": {"proxmox": {"storage": storage}}, "storage_api": {**STORAGE_API, **api}}


def service(address):
    return make("v1", "Service", "web", "shop", status={"loadBalancer": {"ingress": [{"ip": address}]}})


@pytest.mark.parametrize(
    "variables",
    [LOCAL_PATH, METALLB, csi(), gitops("flux"), gitops("argocd")],
    ids=["local-path", "metallb", "csi", "flux", "argocd"],
)
def test_check_install_repeat_and_remove(cluster, variables):
    assert cluster.converge(variables, check=True)["changed"]
    assert cluster.writes == []

    (installed,) = cluster.converge(variables)["addons"]
    assert (installed["verb"], installed["problems"]) == ("install", [])

    assert not cluster.converge(variables)["changed"]
    assert cluster.writes == []

    assert cluster.converge({})["changed"]
    assert list(cluster.objects) == ["Namespace kube-system"]


def test_nothing_is_installed_without_a_pod_network(cluster):
    cluster.has_pod_network = False
    assert cluster.converge(LOCAL_PATH)["notes"]
    assert cluster.writes == []


def test_a_deleted_object_is_restored(cluster):
    cluster.converge(LOCAL_PATH)
    del cluster.objects[PROVISIONER]
    assert PROVISIONER in cluster.converge(LOCAL_PATH)["addons"][0]["text"]
    assert PROVISIONER in cluster.objects


def test_a_failed_installation_names_the_pod_and_can_be_resumed(cluster):
    cluster.pods_start = False
    status = {"containerStatuses": [{"state": {"waiting": {"reason": "ImagePullBackOff"}}}]}
    labels = {"labels": {"app": "local-path-provisioner"}}
    cluster.add(make("v1", "Pod", "provisioner-1", "local-path-storage", labels, spec={}, status=status))
    with pytest.raises(SlipwayError, match="provisioner-1: ImagePullBackOff"):
        cluster.converge(LOCAL_PATH)
    cluster.pods_start = True
    assert cluster.converge(LOCAL_PATH)["addons"][0]["problems"] == []


def test_a_storage_class_is_replaced_when_its_parameters_change(cluster):
    cluster.converge(csi())
    cluster.converge(csi("ceph"))
    assert cluster.objects["StorageClass proxmox"]["parameters"]["storage"] == "ceph"


def test_a_new_token_reaches_the_secret(cluster):
    cluster.converge(csi())
    cluster.converge(csi(api_token_secret="second"))
    (secret,) = cluster.list(("secrets",))
    assert [secret["data"]] == list(addon_secrets(normalise(changed(**csi(api_token_secret="second")))).values())


@pytest.mark.parametrize(
    ("variables", "existing", "message"),
    [
        (LOCAL_PATH, MANIFESTS["local-path-storage"][0], "in the cluster already"),
        (
            LOCAL_PATH,
            make("storage.k8s.io/v1", "StorageClass", "nfs", about={"annotations": {DEFAULT_CLASS: "true"}}),
            "StorageClass nfs",
        ),
        (METALLB, workload("DaemonSet", "svclb", "kube-system", "rancher/klipper-lb"), "DaemonSet kube-system/svclb"),
    ],
    ids=["installed by others", "another default class", "another load balancer"],
)
def test_a_conflict_is_refused_before_the_first_write(cluster, variables, existing, message):
    cluster.add(existing)
    with pytest.raises(Refused, match=message):
        cluster.converge(variables)
    assert cluster.writes == []


def test_an_address_in_use_is_refused(cluster, arp_answers):
    arp_answers["192.0.2.241"] = {"02:00:00:00:00:01"}
    with pytest.raises(Refused, match="192.0.2.241"):
        cluster.converge(METALLB)


def test_a_driver_with_volumes_is_not_removed(cluster):
    cluster.converge(LOCAL_PATH)
    spec = {"storageClassName": "local-path", "claimRef": {"namespace": "shop", "name": "data"}}
    cluster.add(make("v1", "PersistentVolume", "pv1", spec=spec, status={"phase": "Bound"}))
    with pytest.raises(Refused, match="shop/data"):
        cluster.converge({})
    assert cluster.writes == []


def test_an_add_on_that_helm_manages_is_handed_over(cluster):
    cluster.converge(LOCAL_PATH)
    cluster.objects[PROVISIONER]["metadata"]["annotations"] = {"meta.helm.sh/release-name": "storage"}
    with pytest.raises(Refused, match="Helm"):
        cluster.converge({"storage": {"local": {"path": "/srv/other"}}})
    cluster.converge({})
    assert cluster.writes == ["delete ConfigMap kube-system/slipway-addon-local-path"]


def test_a_namespace_with_other_workloads_is_kept(cluster):
    cluster.converge(LOCAL_PATH)
    cluster.add(workload("Deployment", "other", "local-path-storage"))
    cluster.converge({})
    assert "Namespace local-path-storage" in cluster.objects


def test_services_lose_their_addresses_with_the_pool(cluster):
    cluster.converge(METALLB)
    cluster.add(service("192.0.2.240"))
    assert "loses 192.0.2.240" in cluster.converge({"services__addresses": "192.0.2.244-192.0.2.247"})["notes"][0]
    cluster.add(service("192.0.2.244"))
    cluster.converge({})
    assert cluster.objects["Service shop/web"]["status"] == {}


@each_tool
def test_an_unreachable_source_fails_the_installation(cluster, tool):
    del cluster.commits[SOURCE]
    with pytest.raises(SlipwayError, match="not found"):
        cluster.converge(gitops(tool))


@each_tool
def test_the_target_is_followed_once_it_has_the_same_commit(cluster, tool):
    variables = gitops(tool, target={"url": TARGET})
    for commits in ({SOURCE: "1111111111"}, {SOURCE: "1111111111", TARGET: "2222222222"}):
        cluster.commits = commits
        assert cluster.converge(variables)["addons"][0]["repository"] == SOURCE
    cluster.commits = {TARGET: "1111111111"}
    assert cluster.converge(variables)["addons"][0]["repository"] == SOURCE
    cluster.commits[SOURCE] = "1111111111"
    assert cluster.converge(variables)["addons"][0]["repository"] == TARGET
    assert cluster.converge(variables, reset=True)["addons"][0]["repository"] == SOURCE


@each_tool
def test_a_root_object_that_git_defines_is_not_moved(cluster, tool):
    cluster.converge(gitops(tool))
    cluster.objects[ROOTS[tool]]["metadata"]["labels"] = {"kustomize.toolkit.fluxcd.io/name": "slipway"}
    assert cluster.converge(gitops(tool, target={"url": TARGET}))["addons"][0]["repository"] == SOURCE


@each_tool
def test_another_branch_is_reported_and_not_applied(cluster, tool):
    cluster.converge(gitops(tool))
    result = cluster.converge(gitops(tool, source={"url": SOURCE, "branch": "other"}))
    assert "slipway_gitops_reset" in result["notes"][0]
    assert cluster.writes == []


def test_argo_cd_learns_new_host_keys(cluster):
    cluster.converge(gitops("argocd"))
    cluster.converge(gitops("argocd", known_hosts="git.example.com ssh-ed25519 AAAA"))
    hosts = cluster.objects["ConfigMap argocd/argocd-ssh-known-hosts-cm"]["data"]["ssh_known_hosts"]
    assert hosts == "git.example.com ssh-ed25519 AAAA\n"
