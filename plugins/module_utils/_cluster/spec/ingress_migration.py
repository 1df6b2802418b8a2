# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages from ingress-nginx to Traefik, as values for RKE2's charts and as manifests.

Traefik reads the very Ingresses of class nginx, so none is copied or changed. Its provider for them is switched on by
arguments, since the chart's own key was renamed between two patch releases (rancher/rke2#10677).
"""

from __future__ import annotations

from typing import Any

from ..._node.objects import Object, make
from .declared import machine_networks
from .normal import Spec

NGINX, TRAEFIK = "ingress-nginx", "traefik"
DOOR = {"http": 80, "https": 443}
# Stage -> the ports of each controller on the nodes. They have different side ports: else each could wait for the
# other's, on different nodes.
STAGES = {
    "beside": {NGINX: DOOR, TRAEFIK: {"http": 8000, "https": 8443}},
    "switched": {NGINX: {"http": 8001, "https": 8444}, TRAEFIK: DOOR},
    "done": {TRAEFIK: DOOR},
}
CONTROLLER = "k8s.io/ingress-nginx"


def migration_values(spec: Spec) -> dict[str, dict[str, Any]]:
    """Values by chart, which go over the user's own."""
    stage = spec["ingress_migration"]
    if not stage:
        return {}
    provider = "--providers.kubernetesingressnginx"
    own = (spec["kubernetes"]["charts"].get("rke2-traefik") or {}).get("additionalArguments") or []
    options = {
        "": "true",
        ".controllerclass": CONTROLLER,
        ".ingressclass": "nginx",
        ".watchingresswithoutclass": "true",
    }
    # While ingress-nginx runs, it writes the Ingresses' status.
    options.update({".publishservice": "kube-system/rke2-traefik"} if stage == "done" else {})
    proxy = {"proxyProtocol": {"trustedIPs": sorted(machine_networks(spec))}}
    clients, ports = proxy if spec["loadbalancer"]["publish_clients"] else {}, STAGES[stage][TRAEFIK]
    traefik = {
        "additionalArguments": [*own, *(f"{provider}{key}={value}" for key, value in options.items())],
        "ports": {"web": {"hostPort": ports["http"], **clients}, "websecure": {"hostPort": ports["https"], **clients}},
        # All its pods wait for the ports, and take each node over as soon as ingress-nginx has left them.
        **(
            {"updateStrategy": {"rollingUpdate": {"maxUnavailable": "100%", "maxSurge": 0}}}
            if stage == "switched"
            else {}
        ),
    }
    # Also when it is done: the chart has these values until the last server has restarted, and its class has to stay.
    nginx = {
        "hostPort": {"ports": STAGES[stage].get(NGINX) or STAGES["switched"][NGINX]},
        "ingressClassResource": {"annotations": {"helm.sh/resource-policy": "keep"}},
    }
    return {"rke2-traefik": traefik, "rke2-ingress-nginx": {"controller": nginx}}


def migration_manifests(spec: Spec) -> dict[str, list[Object]]:
    """What Traefik's provider has to read beside the usual; and the class nginx once its chart is gone."""
    if not spec["ingress_migration"]:
        return {}
    api, name = "rbac.authorization.k8s.io", "slipway-traefik-nginx"
    rules = [{"apiGroups": [""], "resources": ["configmaps", "namespaces", "pods"], "verbs": ["get", "list", "watch"]}]
    account = {"kind": "ServiceAccount", "name": "rke2-traefik", "namespace": "kube-system"}
    role = {"apiGroup": api, "kind": "ClusterRole", "name": name}
    found = [
        make(f"{api}/v1", "ClusterRole", name, rules=rules),
        make(f"{api}/v1", "ClusterRoleBinding", name, roleRef=role, subjects=[account]),
    ]
    if spec["ingress_migration"] == "done":
        # With these marks the chart takes its class again on the way back.
        release = {"meta.helm.sh/release-name": "rke2-ingress-nginx", "meta.helm.sh/release-namespace": "kube-system"}
        # RKE2 deletes an object that leaves its manifest, unless it has this label.
        labels = {"app.kubernetes.io/managed-by": "Helm", "objectset.rio.cattle.io/prune": "false"}
        about = {"labels": labels, "annotations": release}
        found.append(
            make("networking.k8s.io/v1", "IngressClass", "nginx", about=about, spec={"controller": CONTROLLER})
        )
    return {"ingress-migration": found}
