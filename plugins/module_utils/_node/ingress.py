# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. RKE2's two ingress controllers, the Ingresses of ingress-nginx, and how each answers (Python >= 3.8)."""

from __future__ import annotations

import http.client
import re
import socket
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from . import host, objects
from .kubectl import Kubectl
from .objects import Object, dig

DAEMONSETS = {"rke2-ingress-nginx-controller": "ingress-nginx", "rke2-traefik": "traefik"}
PORTS = {"http": ("http", "web"), "https": ("https", "websecure")}  # names of the containers' ports
PREFIX = "nginx.ingress.kubernetes.io/"
SECONDS = 5


def _ports(spec: Object) -> dict[str, int]:
    """The ports that a pod takes on its node, by scheme."""
    taken = {each.get("name"): each.get("hostPort") for each in spec["containers"][0].get("ports", [])}
    return {scheme: taken[name] for scheme, names in PORTS.items() for name in names if taken.get(name)}


def read_controllers(kubectl: Kubectl) -> dict[str, dict[str, Any]]:
    """By name: ports, lacking (its pods, in words), version, and the address of a node where it is ready."""
    found, controllers = objects.listed(kubectl, "daemonsets,pods", "-n", "kube-system"), {}
    for each in found:
        if each["kind"] == "DaemonSet" and each["metadata"]["name"] in DAEMONSETS:
            spec, lacking = each["spec"]["template"]["spec"], objects.lacking_pods(each)
            why = objects.explain_workload(kubectl, each) if lacking else ""
            ready = [
                pod["status"]["hostIP"]
                for pod in found
                if pod["kind"] == "Pod" and objects.condition(pod, "Ready").get("status") == "True"
                if objects.contains(dig(pod, "metadata", "labels"), each["spec"]["selector"]["matchLabels"])
                if _ports(pod["spec"]) == _ports(spec) and not pod["metadata"].get("deletionTimestamp")
            ]
            version = re.search(r":v?(\d+\.\d+)", spec["containers"][0]["image"].rpartition("/")[2])
            controllers[DAEMONSETS[each["metadata"]["name"]]] = {
                "ports": _ports(spec),
                "lacking": f"{lacking} ({why})" if why else lacking,
                "version": version[1] if version else "",
                "address": min(ready, default=""),
            }
    return controllers


def read_ingresses(kubectl: Kubectl) -> list[dict[str, Any]]:
    """Those of class nginx or of none: name, the names of their annotations for nginx, and a URL for each rule."""
    found = []
    for each in objects.listed(kubectl, "ingresses.networking.k8s.io", "--all-namespaces"):
        notes = dig(each, "metadata", "annotations")
        if (each["spec"].get("ingressClassName") or notes.get("kubernetes.io/ingress.class") or "nginx") != "nginx":
            continue
        places = [
            # A regular expression is tried by its fixed beginning.
            (rule.get("host") or "*.invalid").replace("*", "any") + re.split(r"[(\[$*?|\\]", path.get("path") or "/")[0]
            for rule in each["spec"].get("rules", [])
            for path in dig(rule, "http", "paths")
        ]
        found.append(
            {
                "name": f"{each['metadata']['namespace']}/{each['metadata']['name']}",
                "annotations": sorted(key[len(PREFIX) :] for key in notes if key.startswith(PREFIX)),
                "urls": [f"{scheme}://{place}" for place in dict.fromkeys(places) for scheme in PORTS],
            }
        )
    return found


def fetch_status(url: str, controller: Mapping[str, Any], proxy_protocol: bool) -> int:
    """The status of a controller's answer to a URL; 0 without one."""
    scheme, _colon, rest = url.partition("://")
    name, slash, path = rest.partition("/")
    if not controller["address"] or scheme not in controller["ports"]:
        return 0
    connection = http.client.HTTPConnection(name)
    try:
        connection.sock = socket.create_connection((controller["address"], controller["ports"][scheme]), SECONDS)
        if proxy_protocol:
            connection.sock.sendall(b"PROXY UNKNOWN\r\n")
        if scheme == "https":  # no secret is sent, and the names' certificates may be anybody's
            connection.sock = host.unchecked_tls().wrap_socket(connection.sock, server_hostname=name)
        connection.request("GET", slash + path)
        return connection.getresponse().status
    except (OSError, ValueError, http.client.HTTPException):
        return 0
    finally:
        connection.close()


def look(kubectl: Kubectl, fetches: bool, proxy_protocol: bool) -> dict[str, Any]:
    """{controllers, ingresses}; with `fetches` each controller has `answers`, the status by URL."""
    controllers, ingresses = read_controllers(kubectl), read_ingresses(kubectl)
    urls = list(dict.fromkeys(url for each in ingresses for url in each["urls"])) if fetches else []
    with ThreadPoolExecutor(16) as pool:
        for each in controllers.values():
            asked = {url: pool.submit(fetch_status, url, each, proxy_protocol) for url in urls}
            each["answers"] = {url: answer.result() for url, answer in asked.items()}
    return {"controllers": controllers, "ingresses": ingresses}


def find_lacking(view: Mapping[str, Any], ports: Mapping[str, Mapping[str, int]]) -> list[str]:
    """What keeps the controllers from being exactly these, each ready at its ports."""
    current = view["controllers"]
    found = [f"{name} is still there" for name in current if name not in ports]
    for name, desired in ports.items():
        if name not in current:
            found.append(f"{name} is not installed")
        elif desired and current[name]["ports"] != desired:
            found.append(f"{name} has the ports {current[name]['ports']}, not {dict(desired)}")
        elif current[name]["lacking"]:
            found.append(current[name]["lacking"])
    return found


def find_differences(before: Mapping[str, int], after: Mapping[str, int]) -> list[str]:
    """URLs whose answers differ. All redirects count as one: nginx says 308 where Traefik says 301."""

    def kind(status: int) -> int:
        return 300 if status // 100 == 3 else status

    return [
        f"{url}: {before[url]} -> {status or 'no answer'}"
        for url, status in after.items()
        if before.get(url) and kind(before[url]) != kind(status)
    ]


def door_answers(view: Mapping[str, Any]) -> dict[str, int]:
    """The answers of the controller that has port 443."""
    return next((each["answers"] for each in view["controllers"].values() if each["ports"].get("https") == 443), {})
