# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods of today's Kubernetes really run: a server and an agent, whatever the rest of the lab runs."""

from __future__ import annotations

import base64
import json
import os
from collections.abc import Iterator
from typing import Any

import pytest

from tests.e2e.rke2_standin.conftest import ADDRESSES, SECRET, Cluster
from tests.lab import kubernetes
from tests.lab.kubernetes import charts, store

pytestmark = pytest.mark.lab
RELEASE = list(store.RELEASES)[-1]


@pytest.fixture(scope="module")
def pods() -> Iterator[Cluster]:
    """Two nodes, and the web server on each."""
    machines = {name: ADDRESSES[name] for name in ("s1", "a1")}
    with Cluster(f"test-pods-{os.getpid()}").up(machines) as found:
        for machine in machines:
            found.install(machine, RELEASE)
        found.configure("s1", f"token: {SECRET}\nnode-ip: {ADDRESSES['s1']}")
        found.start("s1", "server")
        found.agent_config("a1", token=SECRET)
        found.start("a1", "agent")
        found.run("s1", f"cat >/root/web.yaml <<'EOF'\n{kubernetes.WEB.read_text()}EOF")
        found.kubectl("apply -f /root/web.yaml")
        found.kubectl("rollout status deployment/web --timeout=90s")
        for wait in ("wait --for=create", "rollout status"):
            found.kubectl(f"-n kube-system {wait} deployment/rke2-coredns-rke2-coredns --timeout=90s")
        yield found


CHART = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: {{ .Release.Name }}}}
  template:
    metadata: {labels: {app: {{ .Release.Name }}}}
    spec: {containers: [{name: web, image: "web:1"}]}
"""


@pytest.fixture(scope="module")
def chart(tmp_path_factory: pytest.TempPathFactory) -> str:
    """A chart, as the content of a HelmChart."""
    folder = tmp_path_factory.mktemp("charts") / "web"
    (folder / "templates").mkdir(parents=True)
    (folder / "Chart.yaml").write_text("{apiVersion: v2, name: web, version: 1.0.0}")
    (folder / "values.yaml").write_text("replicas: 1")
    (folder / "templates/web.yaml").write_text(CHART)
    return base64.b64encode(charts.archive(folder)).decode()


def helm(kind: str, name: str, **spec: Any) -> str:
    meta = {"name": name, "namespace": "kube-system"}
    return json.dumps({"apiVersion": "helm.cattle.io/v1", "kind": kind, "metadata": meta, "spec": spec})


def names(cluster: Cluster) -> dict[str, str]:
    """Node -> its pod of the web server."""
    columns = "custom-columns=N:.spec.nodeName,P:.metadata.name"
    lines = cluster.kubectl(f"get pods -l app=web --field-selector=status.phase=Running --no-headers -o {columns}")
    return dict(line.split() for line in lines.splitlines())


def test_a_pod_reaches_the_other_nodes_pod_by_name(pods: Cluster) -> None:
    found = names(pods)
    assert set(found) == {"s1", "a1"}
    for node in found:
        ask = "for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16; do wget -qO- http://web.default/cgi-bin/name; done"
        answers = set(pods.kubectl(f"exec {found[node]} -- sh -c '{ask}'").split())
        assert answers == set(found.values()), node


def test_the_service_answers_outside_of_the_cluster(pods: Cluster) -> None:
    found = set(names(pods).values())
    for node in ("s1", "a1"):
        result = pods.lab("exec", "curl", "-sS", "-m", "5", f"http://{ADDRESSES[node]}:30080/cgi-bin/name")
        assert result.stdout.strip() in found, result.stderr


def test_a_job_installs_a_chart_changes_it_and_takes_it_away(pods: Cluster, chart: str) -> None:
    manifest = "/var/lib/rancher/rke2/server/manifests/written.yaml"
    pods.run("s1", f"cat >{manifest} <<'EOF'\n{helm('HelmChart', 'written', chartContent=chart)}\nEOF")
    pods.apply(helm("HelmChart", "applied", chartContent=chart, targetNamespace="default"))

    def running(name: str, namespace: str) -> str:
        return pods.try_kubectl(f"-n {namespace} get deployment {name} -o jsonpath={{.status.readyReplicas}}").stdout

    for name, namespace in (("written", "kube-system"), ("applied", "default")):
        pods.wait(f"{name}'s pod", lambda n=name, space=namespace: running(n, space) == "1", 90)
        pods.kubectl(f"-n kube-system wait --for=condition=complete job/helm-install-{name} --timeout=30s")
    pods.apply(helm("HelmChartConfig", "applied", valuesContent="replicas: 2"))
    pods.wait("its second pod", lambda: running("applied", "default") == "2", 90)
    assert running("written", "kube-system") == "1"
    pods.kubectl("-n kube-system delete helmchart applied --timeout=90s")
    assert "NotFound" in pods.try_kubectl("get deployment applied").stderr


def test_a_restart_of_the_service_leaves_containers_alone_and_killall_ends_them(pods: Cluster) -> None:
    server = "pgrep -x httpd"
    before = pods.run("a1", server)
    pods.run("a1", "systemctl restart rke2-agent")
    pods.ready("a1")
    assert pods.run("a1", server) == before
    pods.sh("a1", "rke2-killall.sh")
    assert pods.sh("a1", f"{server} || pgrep -f containerd").returncode == 1
    assert pods.run("a1", "grep -cE ' /run/(k3s|netns)/' /proc/self/mounts || true") == "0"
    pods.start("a1", "agent")
    pods.wait("its pod runs again", lambda: pods.sh("a1", server).returncode == 0)
