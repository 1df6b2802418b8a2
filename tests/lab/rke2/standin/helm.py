# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for the Helm controller that is part of RKE2 and k3s, of which no prebuilt binary is available.

Like the real one (k3s-io/helm-controller 0.17, pkg/controllers/chart), it runs a Job for each HelmChart, replaces the
Job when the chart or its HelmChartConfig changes, and holds a deleted HelmChart until another Job has uninstalled the
release. The Jobs run real Helm; see tests/lab/kubernetes/helm-job.
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
from typing import TYPE_CHECKING, Any

from . import log
from .controllers import RBAC, crd
from .kube import Kube, Object, annotations_of, condition
from .web import HttpError

if TYPE_CHECKING:
    from .server import Server

GROUP = "helm.cattle.io"
API = f"/apis/{GROUP}/v1"
JOB_IMAGE = "docker.io/rancher/klipper-helm:lab"
CHART_LABEL = "helmcharts.helm.cattle.io/chart"
CONFIG_HASH = "helmcharts.helm.cattle.io/configHash"
FINALIZER = "wrangler.cattle.io/on-helm-chart-remove"
POLL_SECONDS = 1.0

STRING, BOOLEAN = {"type": "string"}, {"type": "boolean"}
ANY = {"x-kubernetes-preserve-unknown-fields": True}
# Fields of the real resources that are implemented here. The API server rejects any other, so none is ignored silently.
CONFIG_FIELDS = {
    "values": ANY,
    "valuesContent": STRING,
    "failurePolicy": {"type": "string", "enum": ["abort", "reinstall", "retry"]},
}
CHART_FIELDS = {
    **CONFIG_FIELDS,
    **dict.fromkeys(("chart", "chartContent", "repo", "targetNamespace", "timeout", "version"), STRING),
    **dict.fromkeys(("bootstrap", "createNamespace", "takeOwnership"), BOOLEAN),
    "set": {"type": "object", "additionalProperties": {"x-kubernetes-int-or-string": True}},
}
BOOTSTRAP_TOLERATIONS = [
    {"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"},
    {"key": "node.kubernetes.io/network-unavailable", "effect": "NoSchedule"},
    {"key": "node.cloudprovider.kubernetes.io/uninitialized", "value": "true", "effect": "NoSchedule"},
    {"key": "CriticalAddonsOnly", "operator": "Exists"},
    {"key": "node-role.kubernetes.io/etcd", "operator": "Exists", "effect": "NoExecute"},
    {"key": "node-role.kubernetes.io/control-plane", "operator": "Exists", "effect": "NoSchedule"},
]


def definitions() -> list[Object]:
    """Return the CustomResourceDefinitions of HelmChart and HelmChartConfig."""
    return [
        crd("helmcharts", "HelmChart", GROUP, "v1", CHART_FIELDS),
        crd("helmchartconfigs", "HelmChartConfig", GROUP, "v1", CONFIG_FIELDS),
    ]


class Chart:
    """A HelmChart together with its HelmChartConfig, and the objects that the controller derives from them."""

    def __init__(self, resource: Object, config: Object | None) -> None:
        self.metadata: Object = resource["metadata"]
        self.spec: Object = resource.get("spec") or {}
        self.overrides: Object = (config or {}).get("spec") or {}
        self.name: str = self.metadata["name"]
        self.namespace: str = self.metadata["namespace"]
        self.is_deleted = "deletionTimestamp" in self.metadata
        self.job_name = f"helm-{'delete' if self.is_deleted else 'install'}-{self.name}"
        self.role_binding_name = f"helm-{self.namespace}-{self.name}"
        self.hash = hashlib.sha256(json.dumps([self.spec, self.overrides], sort_keys=True).encode()).hexdigest()

    def owned_metadata(self, name: str) -> Object:
        """Return metadata for an object that Kubernetes deletes together with the HelmChart."""
        owner = {"apiVersion": f"{GROUP}/v1", "kind": "HelmChart", "name": self.name, "uid": self.metadata["uid"]}
        return {"name": name, "labels": {CHART_LABEL: self.name}, "ownerReferences": [owner]}

    def values_files(self) -> dict[str, str]:
        """Return values files by name. Helm reads them in the order of their names, so the HelmChartConfig wins."""
        contents = []
        for spec in (self.spec, self.overrides):
            contents += [spec.get("valuesContent") or "", json.dumps(spec.get("values") or {})]
        return {f"values-{index}.yaml": content for index, content in enumerate(contents)}

    def arguments(self) -> list[str]:
        if self.is_deleted:
            return ["delete"]
        arguments = ["install"]
        if self.spec.get("createNamespace"):
            arguments.append("--create-namespace")
        if self.spec.get("takeOwnership"):
            arguments.append("--take-ownership")
        if self.spec.get("version"):
            arguments += ["--version", self.spec["version"]]
        for key, value in sorted((self.spec.get("set") or {}).items()):
            if isinstance(value, int) or value.lower() in ("true", "false", "null"):
                arguments += ["--set", f"{key}={value}"]
            else:
                escaped = re.sub(r"(?<!\\),", r"\\,", value)
                arguments += ["--set-string", f"{key}={escaped}"]
        return arguments

    def job(self) -> Object:
        environment = {
            "NAME": self.name,
            "CHART": self.spec.get("chart", ""),
            "REPO": self.spec.get("repo", ""),
            "TARGET_NAMESPACE": self.spec.get("targetNamespace") or self.namespace,
            "TIMEOUT": self.spec.get("timeout", ""),
            "FAILURE_POLICY": self.overrides.get("failurePolicy") or self.spec.get("failurePolicy") or "reinstall",
        }
        volumes = {
            "/config": {"name": "values", "secret": {"secretName": f"chart-values-{self.name}"}},
            "/chart": {"name": "content", "configMap": {"name": f"chart-content-{self.name}"}},
            "/home/klipper-helm": {"name": "home", "emptyDir": {}},
            "/tmp": {"name": "tmp", "emptyDir": {}},
        }
        pod: dict[str, Any] = {
            "restartPolicy": "OnFailure",
            "serviceAccountName": f"helm-{self.name}",
            "priorityClassName": "system-cluster-critical",
            "volumes": list(volumes.values()),
        }
        if self.spec.get("bootstrap"):
            pod["hostNetwork"] = True
            pod["nodeSelector"] = {"node-role.kubernetes.io/control-plane": "true"}
            pod["tolerations"] = BOOTSTRAP_TOLERATIONS
            environment |= {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "6443"}
        container = {
            "name": "helm",
            "image": JOB_IMAGE,
            "args": self.arguments(),
            "env": [{"name": name, "value": value} for name, value in environment.items()],
            "volumeMounts": [{"name": volume["name"], "mountPath": path} for path, volume in volumes.items()],
        }
        template = {"metadata": {"labels": {CHART_LABEL: self.name}}, "spec": {**pod, "containers": [container]}}
        metadata = {**self.owned_metadata(self.job_name), "annotations": {CONFIG_HASH: self.hash}}
        return {"metadata": metadata, "spec": {"backoffLimit": 1000, "template": template}}


def create_job(kube: Kube, chart: Chart) -> None:
    """Create a chart's Job, with the service account, values and archive that it needs."""
    core = f"/api/v1/namespaces/{chart.namespace}"
    kube.create(f"{core}/serviceaccounts", {"metadata": chart.owned_metadata(f"helm-{chart.name}")})
    binding = {
        "metadata": {"name": chart.role_binding_name},
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "ServiceAccount", "name": f"helm-{chart.name}", "namespace": chart.namespace}],
    }
    kube.create(f"{RBAC}/clusterrolebindings", binding)
    values = {name: base64.b64encode(content.encode()).decode() for name, content in chart.values_files().items()}
    kube.ensure(f"{core}/secrets", {"metadata": chart.owned_metadata(f"chart-values-{chart.name}"), "data": values})
    files = {f"{chart.name}.tgz.base64": chart.spec.get("chartContent", "")}
    kube.ensure(f"{core}/configmaps", {"metadata": chart.owned_metadata(f"chart-content-{chart.name}"), "data": files})
    kube.create(f"/apis/batch/v1/namespaces/{chart.namespace}/jobs", chart.job())
    log.info(f"Applying HelmChart using Job {chart.namespace}/{chart.job_name}")


def reconcile(kube: Kube, chart: Chart, jobs: dict[tuple[str, str], Object]) -> None:
    """Take the next step for one HelmChart. `jobs` has the Jobs of all charts by namespace and name."""
    path = f"{API}/namespaces/{chart.namespace}/helmcharts/{chart.name}"
    finalizers = chart.metadata.get("finalizers") or []
    if FINALIZER not in finalizers:
        if chart.is_deleted:
            return
        kube.patch(path, {"metadata": {"finalizers": [*finalizers, FINALIZER]}})

    install = jobs.get((chart.namespace, f"helm-install-{chart.name}"))
    if install and (chart.is_deleted or annotations_of(install)[CONFIG_HASH] != chart.hash):
        # Foreground deletion keeps the Job until its pod is gone, so two Helm processes never share a release.
        job_path = f"/apis/batch/v1/namespaces/{chart.namespace}/jobs/{install['metadata']['name']}"
        kube.delete(f"{job_path}?propagationPolicy=Foreground")
        return

    job = jobs.get((chart.namespace, chart.job_name))
    if job is None:
        create_job(kube, chart)
        kube.patch(f"{path}/status", {"status": {"jobName": chart.job_name}})
    elif chart.is_deleted and condition(job, "Complete") == "True":
        kube.delete(f"{RBAC}/clusterrolebindings/{chart.role_binding_name}")
        kube.patch(path, {"metadata": {"finalizers": [name for name in finalizers if name != FINALIZER]}})


def _by_name(objects: list[Object]) -> dict[tuple[str, str], Object]:
    return {(item["metadata"]["namespace"], item["metadata"]["name"]): item for item in objects}


def reconcile_all(kube: Kube) -> None:
    configs = _by_name(kube.items(f"{API}/helmchartconfigs"))
    jobs = _by_name(kube.items(f"/apis/batch/v1/jobs?labelSelector={CHART_LABEL}"))
    for key, resource in _by_name(kube.items(f"{API}/helmcharts")).items():
        chart = Chart(resource, configs.get(key))
        if not chart.spec.get("chart") and not chart.spec.get("chartContent"):
            continue
        try:
            reconcile(kube, chart, jobs)
        except HttpError as error:  # One invalid chart must not block the others.
            log.warning(f"helm: {chart.namespace}/{chart.name}: {error}")


def run(server: Server) -> None:
    """Reconcile all HelmCharts until the service stops. Only the server with the etcd leader acts."""
    assert server.local
    while not server.stopping.wait(POLL_SECONDS):
        try:
            if not server.gone and server.local.is_leader():
                reconcile_all(server.admin())
        except (OSError, HttpError) as error:
            log.debug(f"helm: {error}")
