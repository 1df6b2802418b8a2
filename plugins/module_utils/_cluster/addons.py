# SPDX-License-Identifier: GPL-3.0-or-later
"""The add-ons that a specification stands for, as the module rke2_addons takes them. Pure.

Each is the manifest that its project publishes, with a few patches, and objects of our own.
"""

from __future__ import annotations

import base64
import hashlib
import json
from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

from .._common.formats import url_host
from .._common.git import secret_name
from .._common.os_images import mirrored
from .._node.objects import DEFAULT_CLASS, Object, make
from .spec.check_addons import is_ssh, keys_by_url
from .spec.normal import Spec
from .spec.rke2_settings import settings
from .spec.schema import ADDON_URLS, BUSYBOX
from .spec.services import AUTOMATIC, service_pools, service_ranges, speaker_of

Addon = dict[str, Any]
Secrets = Mapping[str, Mapping[str, str]]
EVERYWHERE = {"tolerations": [{"operator": "Exists"}]}
CSI = "proxmox-csi-plugin"
POOL_LABEL = "slipway.cluster/pool"


def desired_addons(spec: Spec, secrets: Secrets | None = None) -> list[Addon]:
    """In the order of installation: git's applications may need the others. secrets is what addon_secrets returns."""
    wanted = {
        speaker_of(spec): _cilium if speaker_of(spec) == "cilium" else _metallb,
        spec["storage"]["local"]["path"] and "local-path": _local_path,
        spec["storage"]["proxmox"]["storage"] and "proxmox-csi": lambda spec: _proxmox_csi(spec, secrets or {}),
        spec["gitops"]["tool"]: _gitops,
    }
    empty = {"replace": {}, "patches": [], "secrets": [], "settings": [], "addresses": [], "git": {}}
    return [
        {"name": name, "url": manifest_url(spec, name), **empty, **build(spec)}
        for name, build in wanted.items()
        if name
    ]


def manifest_url(spec: Spec, name: str) -> str:
    url = spec["addon_urls"].get(name) or ADDON_URLS.get(name, "")
    return mirrored(spec["mirror"], url) if url and spec["mirror"] else url


def busybox_image(spec: Spec) -> str:
    registry = settings(spec, "server").texts("system-default-registry") or ["docker.io"]
    return spec["verify"]["image"] or f"{registry[0]}/{BUSYBOX}"


def cluster_domain(spec: Spec) -> str:
    return (settings(spec, "server").texts("cluster-domain") or ["cluster.local"])[0]


def probe_options(spec: Spec) -> dict[str, Any]:
    """Options of the module rke2_probe that come from the specification."""
    through_others = spec["mirror"] or spec["proxy"]["url"]
    outside = "" if through_others else urlsplit(spec["kubernetes"]["artifact_url"]).hostname
    about = [service_ranges(spec), spec["storage"], spec["verify"]]
    return {
        "image": busybox_image(spec),
        "domain": cluster_domain(spec),
        "outside_name": spec["verify"]["outside_name"] or outside or "",
        "skip": spec["verify"]["skip"],
        "speaker": speaker_of(spec),
        "addons": hashlib.sha256(json.dumps(about, sort_keys=True).encode()).hexdigest()[:12],
    }


def _pods(kind: str, name: str, namespace: str, template: Mapping[str, Any]) -> Object:
    return make("apps/v1", kind, name, namespace, spec={"template": template})


def _addresses(spec: Spec, namespace: str, objects: list[Object]) -> Addon:
    ranges = service_ranges(spec)
    about = {"variable": "slipway_services", "text": f"addresses {', '.join(ranges)}"}
    return {**about, "namespace": namespace, "addresses": ranges, "settings": objects}


def _metallb(spec: Spec) -> Addon:
    space, api, pools = "metallb-system", "metallb.io/v1beta1", service_pools(spec)
    objects = [
        make(api, "IPAddressPool", name, space, spec={"addresses": ranges, "autoAssign": _is_automatic(name, pools)})
        for name, ranges in pools.items()
    ]
    objects.append(make(api, "L2Advertisement", "slipway", space, spec={"ipAddressPools": sorted(pools)}))
    return {**_addresses(spec, space, objects), "patches": [_pods("DaemonSet", "speaker", space, {"spec": EVERYWHERE})]}


def _is_automatic(name: str, pools: Mapping[str, Any]) -> bool:
    return name == AUTOMATIC or AUTOMATIC not in pools


def _cilium(spec: Spec) -> Addon:
    """Its chart's values are in rke2_charts.py. The pools' version is that of Cilium 1.18 and later."""
    pools, objects = service_pools(spec), []
    for name, ranges in pools.items():
        blocks = [dict(zip(("start", "stop"), each.split("-"))) for each in ranges]
        chosen = {"serviceSelector": {"matchLabels": {POOL_LABEL: name}}}
        others = {"key": POOL_LABEL, "operator": "NotIn", "values": sorted(set(pools) - {name})}
        if _is_automatic(name, pools):
            chosen = {"serviceSelector": {"matchExpressions": [others]}} if others["values"] else {}
        objects.append(make("cilium.io/v2", "CiliumLoadBalancerIPPool", name, spec={"blocks": blocks, **chosen}))
    objects.append(make("cilium.io/v2alpha1", "CiliumL2AnnouncementPolicy", "slipway", spec={"loadBalancerIPs": True}))
    return _addresses(spec, "kube-system", objects)


def _volumes(name: str, is_default: bool, place: str, namespace: str, **body: Any) -> Addon:
    about = {"annotations": {DEFAULT_CLASS: str(is_default).lower()}}
    body.update(volumeBindingMode="WaitForFirstConsumer", reclaimPolicy="Delete")
    return {
        "variable": "slipway_storage",
        "text": f"{'default ' * is_default}class {name} {place}",
        "namespace": namespace,
        "settings": [make("storage.k8s.io/v1", "StorageClass", name, about=about, **body)],
    }


def _local_path(spec: Spec) -> Addon:
    storage, space = spec["storage"], "local-path-storage"
    folder, is_default = storage["local"]["path"], storage["default"] and not storage["proxmox"]["storage"]
    # Its helpers mount the node's folder, which the CIS profile forbids elsewhere.
    privileged = {"labels": {"pod-security.kubernetes.io/enforce": "privileged"}}
    # It reads its helper's image at its start only.
    restart = {"metadata": {"annotations": {"slipway.cluster/settings": f"{busybox_image(spec)} {folder}"}}}
    return {
        **_volumes("local-path", is_default, f"in {folder}", space, provisioner="rancher.io/local-path"),
        "replace": {"/opt/local-path-provisioner": folder, "docker.io/library/busybox\n": f"{busybox_image(spec)}\n"},
        "patches": [
            make("v1", "Namespace", space, about=privileged),
            _pods("Deployment", "local-path-provisioner", space, restart),
        ],
    }


def _proxmox_csi(spec: Spec, secrets: Secrets) -> Addon:
    storage, space, data = spec["storage"]["proxmox"]["storage"], "csi-proxmox", secrets.get(CSI, {})
    body = {
        "provisioner": "csi.proxmox.sinextra.dev",
        "parameters": {"storage": storage, "csi.storage.k8s.io/fstype": "ext4"},
        "allowVolumeExpansion": True,
    }
    trust = [{"name": "SSL_CERT_FILE", "value": "/etc/proxmox/ca.pem"}] if "ca.pem" in data else []
    digest = hashlib.sha256(json.dumps(data, sort_keys=True).encode()).hexdigest()
    controller = {
        "metadata": {"annotations": {"checksum/config": digest}},  # it reads its token at its start only
        "spec": {"containers": [{"name": f"{CSI}-controller", "env": trust}]},
    }
    # Other machines than VMs can't have its disks.
    on_vms = {**EVERYWHERE, "nodeSelector": {"topology.kubernetes.io/region": spec["proxmox"]["region"]}}
    return {
        **_volumes("proxmox", spec["storage"]["default"], f"on {storage}", space, **body),
        "secrets": [make("v1", "Secret", CSI, space)],
        "patches": [
            _pods("Deployment", f"{CSI}-controller", space, controller),
            _pods("DaemonSet", f"{CSI}-node", space, {"spec": on_vms}),
        ],
    }


def _gitops(spec: Spec) -> Addon:
    wish = spec["gitops"]
    space = {"flux": "flux-system", "argocd": "argocd"}[wish["tool"]]
    about = {"labels": {"argocd.argoproj.io/secret-type": "repository"}} if wish["tool"] == "argocd" else {}
    git = {
        "source": wish["source"]["url"],
        "target": wish["target"]["url"] or "",
        "branch": wish["source"]["branch"],
        "path": git_folder(wish),
        "known_hosts": wish["known_hosts"] or "",
    }
    return {
        "variable": "slipway_gitops",
        "text": f"follows {git['source']}",
        "namespace": space,
        "git": git,
        "secrets": [make("v1", "Secret", secret_name(url), space, about) for url in keys_by_url(wish)],
        # Images from a mirror lie on the nodes, and no registry could be asked about them.
        "replace": {
            "imagePullPolicy: Always": "imagePullPolicy: IfNotPresent",
            ".svc.cluster.local.": f".svc.{cluster_domain(spec)}.",
        },
    }


def git_folder(gitops: Mapping[str, Any]) -> str:
    """`clusters/prod`; empty for the repository's top."""
    return "/".join(part for part in gitops["source"]["path"].split("/") if part not in ("", "."))


def addon_secrets(whole: Spec, authority: str = "") -> dict[str, dict[str, str]]:
    """Data of the add-ons' Secrets by name, in base64. whole is the normal form with its secrets.

    authority is the content of slipway_storage_api.ca_path.
    """
    found, wish, api = {}, whole["gitops"], whole["storage_api"]
    for url, key in keys_by_url(wish).items() if wish["tool"] else ():
        is_flux = wish["tool"] == "flux"
        data = {} if is_flux else {"type": "git", "url": url}
        if is_ssh(url):
            hosts = {"known_hosts": f"{wish['known_hosts']}\n"} if is_flux else {}
            data.update({"identity" if is_flux else "sshPrivateKey": f"{key}\n"}, **hosts)
        elif key:
            data.update(username=wish["user"], password=key)
        found[secret_name(url)] = data
    if whole["storage"]["proxmox"]["storage"]:
        host = (api["api_host"] or "").split(",")[0].strip()
        has_port = host.count(":") == 1 or "]:" in host
        cluster = {
            "url": f"https://{host if has_port else url_host(host) + ':' + str(api['api_port'] or 8006)}/api2/json",
            "insecure": api["validate_certs"] is False,
            "token_id": f"{api['api_user']}!{(api['api_token_id'] or '').rpartition('!')[2]}",
            "token_secret": api["api_token_secret"],
            "region": whole["proxmox"]["region"],
        }
        found[CSI] = {
            "config.yaml": json.dumps({"clusters": [cluster]}),
            **({"ca.pem": authority} if authority else {}),
        }
    return {
        name: {key: base64.b64encode(text.encode()).decode() for key, text in data.items()}
        for name, data in found.items()
    }
