# SPDX-License-Identifier: GPL-3.0-or-later
"""On a small cluster: what verify finds, and each add-on switched on and off."""

from __future__ import annotations

import pytest

from tests.e2e.apps.apps_lab import BY_ADDRESS, GIT, INNER, PAGE, Apps, wait_for
from tests.e2e.flows.test_cluster_members import kill
from tests.lab.git_server import TOKEN

pytestmark = [pytest.mark.lab, pytest.mark.long]
EVERYTHING = (
    "namespaces,customresourcedefinitions,clusterroles,clusterrolebindings,validatingwebhookconfigurations,"
    "storageclasses,persistentvolumes,configmaps,secrets,services,deployments,daemonsets,networkpolicies"
)
BASE = {"services": {"addresses": "last/27"}, "storage": {"local": {"path": "/var/lib/volumes"}}}
TARGET = "http://git.default:3000/private-inner.git"
RIVAL = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kube-vip, namespace: kube-system}
spec:
  selector: {matchLabels: {app: vip}}
  template:
    metadata: {labels: {app: vip}}
    spec:
      nodeSelector: {nowhere: "true"}
      containers: [{name: vip, image: "registry.example.com/kube-vip:1", env: [{name: svc_enable, value: "true"}]}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: other, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/nobody
"""
WAITING = """
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: waiting}
spec: {storageClassName: other, capacity: {storage: 8Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/precious}}
"""


def make_apps() -> Apps:
    return Apps("examples/small", "none", "metallb", "local-path", "flux", "argocd")


def test_verify_says_what_users_would_miss_and_leaves_nothing(apps):
    apps.run("site")
    before, soon = apps.names(EVERYTHING), {"timeout": "15s"}
    run = apps.run("verify", says="home-agent1: pod slipway-verify", verify={**soon, "image": "example.com/none:1"})
    assert "not found" in run.output
    # Nodes stay Ready when the traffic of pods between them is dropped.
    drop = "add table inet cut; add chain inet cut in { type filter hook input priority 0; udp dport 8472 drop; }"
    apps.lab.on("home-agent1", f"sudo nft '{drop}'")
    try:
        run = apps.run("verify", says="home-server1: a service doesn't answer from another node", verify=soon)
    finally:
        apps.lab.on("home-agent1", "sudo nft delete table inet cut")
    assert "the cluster's DNS doesn't know" in " ".join(run.output.split())
    apps.apply(RIVAL)
    apps.run("verify", says="no volume of class other can be written", verify=soon)
    apps.apply(RIVAL + WAITING)
    assert "no volume was tried" in apps.run("verify").output
    assert apps.lab.kubectl("get", "persistentvolume", "waiting")["status"]["phase"] == "Available"
    run = apps.run("site", says="DaemonSet kube-system/kube-vip answers for services' addresses already", **BASE)
    assert "StorageClass other is the default class already" in " ".join(run.output.split())
    apps.kubectl(f"delete -f {apps.lab.work}/objects.yaml")
    assert apps.names(EVERYTHING) == before


@pytest.mark.parametrize("tool", ["flux", "argocd"])
def test_each_part_comes_after_a_killed_run_and_goes_without_a_trace(apps, tool):
    if not apps.lab.kubeconfig.exists():
        apps.run("site")
    apps.apply(INNER)
    apps.push("private-inner.git")
    before = apps.names(EVERYTHING)
    apps.push("public.git")
    by_ssh, keys = apps.serve_by_ssh("home-agent1", "192.0.2.71")
    # Between them: no key, a deploy key and a token.
    source, target = {
        "flux": (f"{GIT}/public.git", {"url": by_ssh}),
        "argocd": (by_ssh, {"url": TARGET, "key": TOKEN}),
    }[tool]
    wish = {**BASE, "gitops": {"tool": tool, "source": {"url": source, "path": "apps"}, "target": target, **keys}}
    if source == by_ssh:
        other = {**wish["gitops"], "known_hosts": keys["known_hosts"].replace("192.0.2.71", "192.0.2.72")}
        apps.run("preflight", says="slipway_gitops.known_hosts", gitops=other)
    log = apps.lab.work / "killed.log"
    process, _stats = apps.lab.start("playbooks/site.yml", *apps.arguments(**wish), log=log)
    try:
        wait_for("the first add-on", lambda: "metallb-system" in apps.kubectl("get namespaces"))
    finally:
        kill(process, log)
        apps.lab.on("home-server1", "sudo pkill -9 -f '^/usr/bin/python3[.0-9]*$' || true")
    apps.run("site", **wish)
    assert [each["repository"] for each in apps.report()["addons"]] == ["", "", target["url"]]
    wait_for("the page", lambda: apps.fetch(*BY_ADDRESS) == PAGE, 240)
    assert apps.run("site", **wish).changed == 0

    apps.run("site", says="still has the volumes of web/data")
    apps.run("site", **BASE)
    assert apps.fetch(*BY_ADDRESS) == PAGE, "applications stay when their tool goes"
    assert "Service web/web has lost 192.0.2.230" in " ".join(apps.run("site", storage=BASE["storage"]).output.split())
    assert apps.lab.kubectl("-n", "web", "get", "service", "web")["status"]["loadBalancer"] == {}
    apps.kubectl("delete namespace web")
    wait_for("no volume", lambda: not apps.names("persistentvolumes"))
    apps.run("site")
    assert apps.names(EVERYTHING) == before


def test_addresses_change_and_another_owner_is_left_alone(apps):
    if not apps.lab.kubeconfig.exists():
        apps.run("site")
    quick = {"verify": {"skip": ["pods"]}}
    apps.run("site", services={"addresses": "last/27"}, **quick)
    apps.kubectl("create service loadbalancer door --tcp=80")
    wait_for("its address", lambda: "192.0.2.224" in apps.kubectl("get service door"))
    pools = {"addresses": {"inner": "192.0.2.200-192.0.2.203"}}
    assert apps.run("site", "--check", services=pools).changed == 1
    apps.run("site", services=pools, **quick)
    wait_for("its new address", lambda: "192.0.2.200" in apps.kubectl("get service door"))
    assert apps.names("ipaddresspools") == {"IPAddressPool metallb-system/inner"}
    apps.run("site", services={"addresses": {**pools["addresses"], "default": "last/27"}}, **quick)
    apps.kubectl("create service loadbalancer gate --tcp=80")
    wait_for("an address of the default pool", lambda: "192.0.2.224" in apps.kubectl("get service gate"))
    apps.kubectl("annotate service gate metallb.io/address-pool=inner")
    wait_for("one of the pool that it names", lambda: "192.0.2.201" in apps.kubectl("get service gate"))
    apps.run("site", services=pools, **quick)

    apps.kubectl("-n metallb-system label daemonset speaker kustomize.toolkit.fluxcd.io/name=infrastructure")
    apps.run("site", says="two owners would undo each other", services={"addresses": "last/27"})
    assert "left to Flux" in apps.run("site", **quick).output
    assert apps.names("ipaddresspools") == {"IPAddressPool metallb-system/inner"}
    apps.run("site", says="metallb is in the cluster already, and not from here", services=pools)
