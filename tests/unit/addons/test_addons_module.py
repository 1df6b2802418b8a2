# SPDX-License-Identifier: GPL-3.0-or-later
"""The module rke2_addons, from the user's variables to the objects in a fake Kubernetes API."""

from __future__ import annotations

import base64

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.addons import addon_secrets, desired_addons
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise, public
from ansible_collections.slipway.cluster.plugins.module_utils._common.git import secret_name
from ansible_collections.slipway.cluster.plugins.module_utils._node import vip
from ansible_collections.slipway.cluster.plugins.module_utils._node.objects import DEFAULT_CLASS

from tests.unit.addons.fake_api import definition, ready, resource, workload
from tests.unit.spec_check.example import changed

SOURCE, TARGET = "https://git.example.com/a.git", "https://forge.example.com/a.git"
MANIFESTS = {
    "metallb": [
        definition("ipaddresspools", "metallb.io", "IPAddressPool"),
        definition("l2advertisements", "metallb.io", "L2Advertisement"),
        workload("Deployment", "controller", ""),
        workload("DaemonSet", "speaker", "", "quay.io/metallb/speaker:v0.15.2"),
    ],
    "local-path": [
        workload("Deployment", "local-path-provisioner", ""),
        resource("v1", "ConfigMap", "local-path-config", data={"path": "/opt/local-path-provisioner"}),
        resource("storage.k8s.io/v1", "StorageClass", "upstream-class"),
    ],
    "proxmox-csi": [workload("Deployment", "proxmox-csi-plugin-controller", "")],
    "flux": [
        definition("gitrepositories", "source.toolkit.fluxcd.io", "GitRepository"),
        definition("kustomizations", "kustomize.toolkit.fluxcd.io", "Kustomization"),
        workload("Deployment", "source-controller", ""),
    ],
    "argocd": [
        definition("applications", "argoproj.io", "Application"),
        definition("applicationsets", "argoproj.io", "ApplicationSet"),
        resource("v1", "ConfigMap", "argocd-ssh-known-hosts-cm", data={"ssh_known_hosts": "example.com key0\n"}),
        workload("Deployment", "argocd-repo-server", ""),
    ],
}
METALLB = {"services__addresses": "192.0.2.200-192.0.2.203"}
LOCAL = {"storage__local__path": "/srv/volumes"}
STORAGE_API = {"api_host": "pve.example.com", "api_user": "a@pve", "api_token_id": "csi", "api_token_secret": "secret"}
KEPT_BY_FLUX = {"kustomize.toolkit.fluxcd.io/name": "apps"}
NAMESPACES = {"flux": "flux-system", "argocd": "argocd"}
ROOT_KINDS = {"flux": "GitRepository", "argocd": "ApplicationSet"}
both_tools = pytest.mark.parametrize("tool", NAMESPACES)


@pytest.fixture(autouse=True)
def neighbors(monkeypatch) -> dict[str, set[str]]:
    """MAC addresses that answer ARP requests, by IP address."""
    known: dict[str, set[str]] = {}
    monkeypatch.setattr(
        vip, "ask", lambda nic, addresses, probes, interval: {a: known.get(a, set()) for a in addresses}
    )
    return known


@pytest.fixture
def site(api, tmp_path):
    """Return a function that runs the module for the example cluster with some variables changed."""
    for name, documents in MANIFESTS.items():
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump_all(documents))
    urls = {name: (tmp_path / f"{name}.yaml").as_uri() for name in MANIFESTS}

    def run(check: bool = False, reset: bool = False, **changes) -> dict:
        variables = changed(addon_urls=urls, **changes)
        secrets = addon_secrets(normalise(variables))
        api.writes.clear()
        return api.module(
            "rke2_addons", check, addons=desired_addons(public(variables), secrets), secrets=secrets, reset=reset
        )

    return run


def actions(result: dict) -> dict[str, str]:
    assert not result.get("failed"), result["msg"]
    return {addon["name"]: addon["verb"] for addon in result["addons"]}


def assert_refused(api, result: dict, cause: str) -> None:
    assert result["error"]["kind"] == "refused"
    assert cause in result["msg"]
    assert api.writes == []


def load_balancer(address: str) -> dict:
    status = {"loadBalancer": {"ingress": [{"ip": address}]}}
    return resource("v1", "Service", "shop", "default", spec={"type": "LoadBalancer"}, status=status)


def test_addons_are_installed_once_and_removed_completely(api, site):
    empty = set(api.objects)
    assert actions(site(**METALLB, **LOCAL)) == {"metallb": "install", "local-path": "install"}
    assert api.writes[0] == ("apply", "ConfigMap", "slipway-addon-metallb"), "a killed run must not lose any object"
    assert api.names("StorageClass") == ["local-path"]
    assert api.get("ConfigMap", "local-path-config", "local-path-storage")["data"] == {"path": "/srv/volumes"}
    assert api.get("Pod", "speaker-node1", "metallb-system")["spec"]["tolerations"] == [{"operator": "Exists"}]
    assert site(**METALLB, **LOCAL)["changed"] is False
    assert api.writes == []
    assert actions(site()) == {"metallb": "remove", "local-path": "remove"}
    assert set(api.objects) == empty


@pytest.mark.parametrize("is_up", [True, False])
def test_check_mode_neither_downloads_nor_writes(api, site, tmp_path, is_up):
    (tmp_path / "metallb.yaml").unlink()
    if not is_up:
        (tmp_path / "kubeconfig").unlink()
    assert actions(site(check=True, **METALLB)) == {"metallb": "install"}
    assert api.writes == []


@pytest.mark.parametrize("content", [None, b"\x1f\x8b\x08\xff"], ids=["missing", "binary"])
def test_nothing_is_installed_when_a_later_manifest_is_unusable(api, site, tmp_path, content):
    manifest = tmp_path / "local-path.yaml"
    manifest.unlink()
    if content:
        manifest.write_bytes(content)
    assert "local-path.yaml" in site(**METALLB, **LOCAL)["msg"]
    assert api.writes == []


def test_addons_wait_until_a_node_is_ready(api, site):
    for name in api.names("Node"):
        api.get("Node", name)["status"]["conditions"] = ready(False)
    assert site(**METALLB)["notes"]
    assert api.writes == []


def test_a_deleted_object_is_restored(api, site):
    site(**LOCAL)
    del api.objects["ConfigMap", "local-path-storage", "local-path-config"]
    assert "local-path-config" in site(**LOCAL)["addons"][0]["text"]
    assert "local-path-config" in api.names("ConfigMap")


def test_an_old_pool_is_deleted_before_its_successor_is_created(api, site):
    site(**METALLB)
    api.add(load_balancer("192.0.2.203"))
    result = site(services__addresses={"public": "192.0.2.200-192.0.2.201"})
    assert [write for write in api.writes if write[1] == "IPAddressPool"] == [
        ("delete", "IPAddressPool", "default"),
        ("apply", "IPAddressPool", "public"),
    ]
    assert "default/shop loses 192.0.2.203" in result["notes"][0]


def test_a_storage_class_is_recreated_to_change_its_parameters(api, site):
    site(storage__proxmox__storage="ceph", storage_api=STORAGE_API)
    assert actions(site(storage__proxmox__storage="zfs", storage_api=STORAGE_API)) == {"proxmox-csi": "change"}
    assert api.get("StorageClass", "proxmox")["parameters"]["storage"] == "zfs"


def test_a_new_storage_token_reaches_the_secret_and_is_removed_with_the_driver(api, site):
    empty = set(api.objects)
    site(storage__proxmox__storage="ceph", storage_api=STORAGE_API)
    rotated = {"storage__proxmox__storage": "ceph", "storage_api": {**STORAGE_API, "api_token_secret": "second"}}
    site(**rotated)
    assert b"second" in base64.b64decode(api.get("Secret", "proxmox-csi-plugin", "csi-proxmox")["data"]["config.yaml"])
    assert site(**rotated)["changed"] is False
    site()
    assert set(api.objects) == empty


def test_a_failed_installation_names_the_pod_and_is_resumed(api, site):
    healthy = api.pod_status
    waiting = {"state": {"waiting": {"reason": "ImagePullBackOff", "message": "not found"}}}
    api.pod_status = {"phase": "Pending", "conditions": ready(False), "containerStatuses": [waiting]}
    assert "local-path-provisioner-node1 on node1: ImagePullBackOff: not found" in site(**LOCAL)["msg"]
    api.pod_status = healthy
    assert actions(site(**LOCAL)) == {"local-path": "install"}


def test_a_workload_without_pods_is_reported_with_its_event(api, site):
    site(**LOCAL)
    deployment = api.get("Deployment", "local-path-provisioner", "local-path-storage")
    deployment["status"]["readyReplicas"] = 0
    del api.objects["Pod", "local-path-storage", "local-path-provisioner-node1"]
    api.warn(deployment, "exceeded quota")
    (problem,) = site(check=True, **LOCAL)["addons"][0]["problems"]
    assert "0 of 1 pods are ready (exceeded quota)" in problem


@pytest.mark.parametrize(
    ("message", "fails"), [("failed calling webhook: connection refused", False), ("webhook denied the request", True)]
)
def test_a_webhook_is_retried_only_while_it_is_unavailable(api, site, message, fails):
    api.errors['"autoAssign"'] = [message]
    assert site(**METALLB).get("failed", False) is fails


# --- refusals


def test_an_installation_by_another_tool_is_not_taken_over(api, site):
    api.add(resource("v1", "Namespace", "metallb-system"), workload("Deployment", "controller", "metallb-system"))
    assert_refused(api, site(**METALLB), "Deployment metallb-system/controller")


@pytest.mark.parametrize(
    ("image", "services", "conflicts"),
    [("rancher/klipper-lb:v0.4", "", True), ("kube-vip:v1", "true", True), ("kube-vip:v1", "false", False)],
)
def test_a_second_load_balancer_implementation_is_refused(api, site, image, services, conflicts):
    api.add(workload("DaemonSet", "other", "kube-system", image, env=[{"name": "svc_enable", "value": services}]))
    assert bool(site(check=True, **METALLB)["refusals"]) is conflicts


def test_an_address_is_refused_unless_a_service_uses_it(api, site, neighbors):
    neighbors["192.0.2.201"] = {"02:00:00:00:00:01"}
    assert_refused(api, site(**METALLB), "192.0.2.201 (02:00:00:00:00:01)")
    api.add(load_balancer("192.0.2.201"))
    assert actions(site(**METALLB)) == {"metallb": "install"}


def test_a_second_default_storage_class_is_refused(api, site):
    api.add(resource("storage.k8s.io/v1", "StorageClass", "nfs", metadata={"annotations": {DEFAULT_CLASS: "true"}}))
    assert_refused(api, site(**LOCAL), "StorageClass nfs")
    assert actions(site(**LOCAL, storage__default=False)) == {"local-path": "install"}


def test_a_driver_that_has_volumes_is_not_removed(api, site):
    site(**LOCAL)
    spec = {"storageClassName": "local-path", "claimRef": {"namespace": "shop", "name": "db"}}
    api.add(resource("v1", "PersistentVolume", "pvc-1", spec=spec, status={"phase": "Bound"}))
    assert_refused(api, site(), "shop/db")


def test_an_addon_that_flux_manages_is_not_changed_and_can_be_handed_over(api, site):
    site(**METALLB)
    api.get("Deployment", "controller", "metallb-system")["metadata"]["labels"] = KEPT_BY_FLUX
    assert_refused(api, site(services__addresses="192.0.2.200-192.0.2.201"), "Flux")
    assert actions(site()) == {"metallb": "remove"}
    assert api.writes == [("delete", "ConfigMap", "slipway-addon-metallb")]


# --- removal


def test_removal_releases_service_addresses_and_survives_a_node_that_is_down(api, site):
    site(**METALLB)
    api.add(load_balancer("192.0.2.201"))
    api.get("Node", "node2")["status"]["conditions"] = ready(False)
    assert actions(site()) == {"metallb": "remove"}
    assert api.get("Service", "shop", "default")["status"] == {}
    assert api.names("Pod") == []


@pytest.mark.parametrize(("manager", "stays"), [("kubectl-create", True), ("controller", False)])
def test_a_namespace_stays_if_a_user_has_put_objects_there(api, site, manager, stays):
    site(**METALLB)
    api.add(resource("v1", "Secret", "extra", "metallb-system", {"managedFields": [{"manager": manager}]}))
    site()
    assert ("metallb-system" in api.names("Namespace")) is stays


def test_a_namespace_with_other_workloads_stays(api, site):
    site(**LOCAL)
    api.add(workload("Deployment", "other", "local-path-storage"))
    assert "Deployment local-path-storage/other" in site()["notes"][0]
    assert api.names("Deployment") == ["other"]


def test_a_namespace_that_existed_before_stays(api, site):
    api.add(resource("v1", "Namespace", "metallb-system"))
    site(**METALLB)
    assert actions(site()) == {"metallb": "remove"}
    assert "metallb-system" in api.names("Namespace")


# --- Flux and Argo CD


@pytest.fixture
def commits(api) -> dict[str, str]:
    """The head commit of each repository that the cluster can reach. Fake controllers report it as the real ones do."""
    heads = {SOURCE: "a" * 40}

    def reconcile(item: dict) -> None:
        kind, spec = item["kind"], item.get("spec", {})
        if kind in ("GitRepository", "Kustomization"):
            commit = heads.get(spec.get("url", SOURCE))
            condition = {"type": "Ready", "status": str(bool(commit)), "observedGeneration": 1, "message": "no route"}
            item["status"] = {"conditions": [condition], "artifact": {"revision": f"main@sha1:{commit}"}}
        elif kind == "ApplicationSet":
            reachable = spec["generators"][0]["git"]["repoURL"] in heads
            states = {"ErrorOccurred": not reachable, "ResourcesUpToDate": reachable}
            item["status"] = {
                "conditions": [{"type": t, "status": str(s), "message": "no route"} for t, s in states.items()]
            }
        elif kind == "Application" and "status" not in item:
            commit = heads.get(spec["source"]["repoURL"])
            item["status"] = {"sync": {"status": "Synced" if commit else "Unknown", "revision": commit or "main"}}
            item["status"]["conditions"] = [] if commit else [{"type": "ComparisonError", "message": "no route"}]

    api.controllers.append(reconcile)
    return heads


def git(tool: str, url: str = SOURCE, branch: str = "main", **more) -> dict:
    return {"gitops": {"tool": tool, "source": {"url": url, "branch": branch}, **more}}


@both_tools
def test_a_gitops_tool_is_installed_once_and_removed_despite_finalizers(api, site, commits, tool):
    empty = set(api.objects)
    assert site(**git(tool))["addons"][0]["repository"] == SOURCE
    assert site(**git(tool))["changed"] is False
    api.get(ROOT_KINDS[tool], "slipway", NAMESPACES[tool])["metadata"]["finalizers"] = ["example.com/prune"]
    assert actions(site()) == {tool: "remove"}
    deletions = [kind for _action, kind, _name in api.writes]
    assert deletions.index("Deployment") < deletions.index(ROOT_KINDS[tool]), "a running controller would prune"
    assert set(api.objects) == empty


@both_tools
def test_an_unreachable_repository_fails_the_installation(site, commits, tool):
    assert f"{TARGET}: no route" in site(**git(tool, TARGET))["msg"]


@both_tools
def test_a_tool_that_never_reports_a_status_times_out(site, tool):
    assert "120 s" in site(**git(tool))["msg"]


@both_tools
def test_the_target_is_followed_only_once_it_has_the_commit_of_the_source(api, site, commits, tool):
    variables = git(tool, target={"url": TARGET})
    assert "no route" in site(**variables)["notes"][0]
    commits[TARGET] = "b" * 40
    assert "bbbbbbbbbb" in site(**variables)["notes"][0]
    commits[TARGET] = commits.pop(SOURCE)
    assert site(**variables)["addons"][0]["repository"] == SOURCE
    commits[SOURCE] = commits[TARGET]
    moved = site(**variables)
    assert (moved["changed"], moved["addons"][0]["repository"], moved["notes"]) == (True, TARGET, [])
    assert site(**variables)["changed"] is False
    assert "slipway-question" not in [name for _kind, _namespace, name in api.objects]
    assert site(reset=True, **variables)["addons"][0]["repository"] == SOURCE


@both_tools
def test_another_branch_is_reported_and_prevents_the_move(site, commits, tool):
    site(**git(tool))
    commits[TARGET] = commits[SOURCE]
    result = site(**git(tool, branch="next", target={"url": TARGET}))
    assert result["addons"][0]["repository"] == SOURCE
    assert "slipway_gitops_reset" in result["notes"][-1]


@both_tools
def test_a_root_object_that_git_defines_is_not_moved(api, site, commits, tool):
    site(**git(tool))
    commits[TARGET] = commits[SOURCE]
    api.get(ROOT_KINDS[tool], "slipway", NAMESPACES[tool])["metadata"]["labels"] = KEPT_BY_FLUX
    assert site(**git(tool, target={"url": TARGET}))["addons"][0]["repository"] == SOURCE


@both_tools
def test_a_new_key_is_written_without_reinstalling(api, site, commits, tool):
    site(**git(tool, key="old-token"))
    assert actions(site(**git(tool, key="new-token"))) == {tool: "change"}
    assert (
        base64.b64decode(api.get("Secret", secret_name(SOURCE), NAMESPACES[tool])["data"]["password"]) == b"new-token"
    )
    assert {kind for _action, kind, _name in api.writes} == {"ConfigMap", "Secret"}


@both_tools
def test_the_key_of_a_repository_is_deleted_only_when_it_is_no_longer_followed(api, site, commits, tool):
    commits[TARGET] = commits[SOURCE]
    site(**git(tool, key="token"))
    site(**git(tool, TARGET, key="token"))
    assert secret_name(SOURCE) in api.names("Secret")
    site(reset=True, **git(tool, TARGET, key="token"))
    assert api.names("Secret") == [secret_name(TARGET)]


def test_known_hosts_are_added_to_those_of_argo_cd(api, site, commits):
    site(**git("argocd", known_hosts="git.example.com key1"))
    assert actions(site(**git("argocd", known_hosts="git.example.com key2"))) == {"argocd": "change"}
    lines = api.get("ConfigMap", "argocd-ssh-known-hosts-cm", "argocd")["data"]["ssh_known_hosts"].splitlines()
    assert lines == ["example.com key0", "git.example.com key1", "git.example.com key2"]


def test_failed_argo_cd_applications_are_reported(api, site, commits):
    site(**git("argocd"))
    for name, phase in (("shop", "Failed"), ("blog", "Succeeded")):
        status = {"operationState": {"phase": phase, "message": "invalid manifest"}}
        api.add(resource("argoproj.io/v1alpha1", "Application", name, "argocd", status=status))
    assert site(check=True, **git("argocd"))["addons"][0]["problems"] == ["Application argocd/shop: invalid manifest"]
