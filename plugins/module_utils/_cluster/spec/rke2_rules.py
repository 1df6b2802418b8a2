# SPDX-License-Identifier: GPL-3.0-or-later
"""What RKE2 and Kubernetes refuse or ignore, though each value is valid alone."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from urllib.parse import urlsplit

from ..._common.distribution import RKE2
from ..._common.formats import is_schedule
from ..._common.values import Problem, as_bool, as_int, problem
from . import rke2_arguments, rke2_ranges
from .declared import classes_and_hosts
from .normal import Spec
from .rke2_charts import absent_charts, configured_elsewhere, ingress, unknown_disabled
from .rke2_files import missing_files
from .rke2_settings import Rule, Settings, all_settings, pod_network, settings

_K3S, _KUBERNETES = "k3s-io/k3s", "kubernetes/kubernetes"


def _kube_proxy(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    if not server.on("disable-kube-proxy"):
        return
    path, network = server.path("disable-kube-proxy"), pod_network(spec)
    chart = f"rke2-{network}"
    values = spec["kubernetes"]["charts"].get(chart) or {}
    words = f"nothing takes the place of kube-proxy, so no Service would answer: {network}"
    if network in ("canal", "flannel"):
        yield problem(path, f"{words} can't", "leave it out, or choose a network that can, such as cilium")
    elif network == "cilium" and not configured_elsewhere(spec, chart):
        on = str(values.get("kubeProxyReplacement")).lower() in ("true", "strict")
        lacking = [] if on else ["kubeProxyReplacement: true"]
        # Without kube-proxy it doesn't find the API by its Service.
        usual = {"k8sServiceHost": "localhost", "k8sServicePort": "6443"}
        lacking += [f"{name}: {value}" for name, value in usual.items() if not values.get(name)]
        if lacking:
            yield problem(path, f"{words} isn't told to", f"set {', '.join(lacking)} in slipway_rke2.charts.{chart}")
    elif network == "calico" and not configured_elsewhere(spec, chart):
        for step in ("installation", "calicoNetwork", "linuxDataplane"):
            values = values.get(step) if isinstance(values, Mapping) else None
        if values != "BPF":
            fix = f"set installation.calicoNetwork.linuxDataplane: BPF in slipway_rke2.charts.{chart}, or leave it out"
            yield problem(path, f"{words} does so only with its eBPF data plane", fix)
    for each in all_settings(spec):
        if "kube-proxy-arg" in each:
            fix = "leave one of the two out"
            yield problem(each.path("kube-proxy-arg"), "kube-proxy is off, so nobody reads its arguments", fix)


def _values(spec: Spec, version: str) -> Iterator[Problem]:
    for chart, values in spec["kubernetes"]["charts"].items():
        path = f"slipway_rke2.charts.{chart}"
        if configured_elsewhere(spec, chart):
            words = "slipway_rke2.manifests has a HelmChartConfig for it, too, and RKE2 takes one of them only"
            yield problem(path, words, "say all of it here")
        mode = (values or {}).get("kubeProxyReplacement") if chart == "rke2-cilium" else None
        if mode is not None and as_bool(mode) is None:
            words = f"'{mode}' is a word of older releases, and the chart can't be installed with it"
            yield problem(f"{path}.kubeProxyReplacement", words, f"write {str(mode == 'strict').lower()}")


# What counts as not said; anything else makes RKE2 ignore the Secret.
_S3_USUAL = {"etcd-s3-endpoint": "s3.amazonaws.com", "etcd-s3-region": "us-east-1", "etcd-s3-timeout": "5m"}


def _s3(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    rest = [
        name
        for name, said in server.items()
        if name.startswith("etcd-s3-") and name != "etcd-s3-config-secret"
        if str(said.value) != _S3_USUAL.get(name) and as_bool(said.value) is not False
    ]
    secret, on = "etcd-s3-config-secret" in server, server.on("etcd-s3")
    if secret and rest:
        words = f"RKE2 ignores the Secret, since {', '.join(rest)} {'is' if len(rest) == 1 else 'are'} set beside it"
        fix = "move all of them into the Secret, where they have the same names"
        yield problem(server.path("etcd-s3-config-secret"), words, fix)
    if not on and (secret or {"etcd-s3-bucket", "etcd-s3-endpoint"} & set(rest)):
        fix = "set etcd-s3: true, or leave the others out"
        yield problem(server.path("etcd-s3-config-secret", *rest), "snapshots don't go to S3 without etcd-s3", fix)
    elif on and not secret and "etcd-s3-bucket" not in server:
        fix = "name a Secret with all about the store in etcd-s3-config-secret"
        yield problem(server.path("etcd-s3"), "no bucket is named, so each upload fails", fix)
    endpoint = "".join(server.texts("etcd-s3-endpoint"))
    if "/" in endpoint:
        host = urlsplit(endpoint).netloc or endpoint.partition("/")[0]
        fix = f"write {host}; without TLS also etcd-s3-insecure: true"
        yield problem(server.path("etcd-s3-endpoint"), f"'{endpoint}' is more than a host and its port", fix)
    if server.on("etcd-disable-snapshots"):
        for name in ("etcd-snapshot-schedule-cron", "etcd-snapshot-retention"):
            if name in server:
                yield problem(server.path(name), "etcd-disable-snapshots is set, so there are none", "leave one out")


def _schedule(spec: Spec, version: str) -> Iterator[Problem]:
    server, key = settings(spec, "server"), "etcd-snapshot-schedule-cron"
    if key in server and not is_schedule(str(server[key].value)):
        words = f"RKE2 can't read '{server[key].value}', and goes on without any snapshots"
        yield problem(server.path(key), words, "write minute, hour, day, month and weekday, such as 0 */12 * * *")


def _arguments(spec: Spec, version: str) -> Iterator[Problem]:
    for each in all_settings(spec):
        for key in [key for key in each if key.endswith("-arg")]:
            value = each[key].value
            for text in map(str, value if isinstance(value, list) else [value]):
                complaint = _argument(text)
                if complaint:
                    yield problem(each[key].path, *complaint)


def _argument(text: str) -> tuple[str, str] | None:
    name, equal, value = text.partition("=")
    if re.search(r"[\s:]", name.strip() if equal else name) or name != name.strip() or value != value.strip():
        words = [word for word in re.split(r"[\s:=]+", text.strip()) if word]
        return f"'{text}' can't be understood", f"write name=value, such as {words[0]}={' '.join(words[1:]) or 'true'}"
    # A value may have commas, and equal signs too, as in feature-gates=A=true,B=false; but not other flags.
    first, *rest = value.split(",")
    if not re.search(r"[=<]", first) and any(re.match(r"\s*(--)?[a-z0-9]+(-[a-z0-9]+)+=", part) for part in rest):
        return f"'{text}' is read as one argument", "write a list, with one argument an item"
    return None


def _pairs(spec: Spec, version: str) -> Iterator[Problem]:
    """Arguments that their component refuses without each other."""
    server = settings(spec, "server")
    api = server.flags("kube-apiserver-arg")
    path = server.path("kube-apiserver-arg")
    if ("oidc-issuer-url" in api) != ("oidc-client-id" in api):
        yield problem(path, "oidc-issuer-url and oidc-client-id are refused without each other", "say both, or neither")
    elif not api.get("oidc-issuer-url", "https://").startswith("https://"):
        yield problem(path, f"{api['oidc-issuer-url']} is refused: the issuer has to have TLS", "write an https:// URL")
    if "authentication-config" in api and any(name.startswith("oidc-") for name in api):
        yield problem(path, "authentication-config is refused beside oidc- arguments", "move them into that file")
    etcd = server.flags("etcd-arg")
    beat, election = as_int(etcd.get("heartbeat-interval")) or 500, as_int(etcd.get("election-timeout")) or 5000
    if 5 * beat > election:
        words = f"etcd doesn't start with an election-timeout ({election} ms) below five heartbeats ({beat} ms each)"
        fix = f"say election-timeout={10 * beat}, or a lower heartbeat-interval"
        yield problem(server.path("etcd-arg"), words, fix)
    for each in all_settings(spec):
        kubelet = each.flags("kubelet-arg")
        reserved = [kubelet.get("reserved-cpus"), kubelet.get("config")]
        reserved += [name for name in ("kube-reserved", "system-reserved") if "cpu=" in kubelet.get(name, "")]
        if kubelet.get("cpu-manager-policy") == "static" and not any(reserved):
            words = "the kubelet doesn't start with cpu-manager-policy=static unless CPU time is reserved"
            yield problem(each.path("kubelet-arg"), words, "add kube-reserved=cpu=500m, or reserved-cpus=0")


# Ports of nodes that a NodePort must not take away: etcd, the API, registration, kubelet and the rest.
_NODE_PORTS = ((2379, 2381), (6443, 6444), (RKE2.register_port, RKE2.register_port), (10248, 10260))
_BY_COMPONENT = (
    "control-plane-resource-requests",
    "control-plane-resource-limits",
    "control-plane-probe-configuration",
)


def _node_ports(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    if "service-node-port-range" not in server:
        return
    path, text = server.path("service-node-port-range"), str(server["service-node-port-range"].value)
    match = re.fullmatch(r"(\d+)-(\d+)", text)
    first, last = (int(match.group(1)), int(match.group(2))) if match else (0, 0)
    if not 0 < first <= last < 65536:
        yield problem(path, f"'{text}' is no range of ports", "write one such as 30000-32767")
    taken = [low for low, high in _NODE_PORTS if first <= high and low <= last]
    if taken:
        words = f"port {taken[0]} is the cluster's own, and a Service could take it away"
        yield problem(path, words, "choose a range without it, such as 30000-32767")


def _names(spec: Spec, version: str) -> Iterator[Problem]:
    server = settings(spec, "server")
    names = [(server.path("tls-san"), text) for text in server.texts("tls-san")]
    names += [(f"slipway_endpoint.tls_sans[{i}]", text) for i, text in enumerate(spec["endpoint"]["tls_sans"])]
    for path, text in names:
        host = urlsplit(text if "//" in text else f"//{text}").hostname or text
        if "/" in text or re.search(r"^[^:]+:\d+$", text):
            words = f"'{text}' is more than a name or an address, so the certificate isn't for {host}"
            yield problem(path, words, f"write {host}")


# With these settings of the kernel only do the kubelet and RKE2 start, where they are asked to look.
_PROTECT = "protect-kernel-defaults"
_KERNEL = {"vm.overcommit_memory": 1, "vm.panic_on_oom": 0, "kernel.panic": 10, "kernel.panic_on_oops": 1}


def _kernel(spec: Spec, version: str) -> Iterator[Problem]:
    asked = {key for each in all_settings(spec) for key in each if key == "profile" or key == _PROTECT and each.on(key)}
    for name, value in spec["node"]["sysctls"].items():
        path = f"slipway_node.sysctls.{name}"
        if name == "net.ipv4.ip_forward" and as_int(value) == 0:
            yield problem(path, "a node that forwards nothing has no network for pods", "leave it out")
        elif asked and as_int(value) != _KERNEL.get(name, as_int(value)):
            words = f"RKE2 doesn't start with {value}, since {min(asked)} is set"
            yield problem(path, words, f"leave it out, or set {_KERNEL[name]}")


def _together(spec: Spec, version: str) -> Iterator[Problem]:
    """What RKE2 doesn't start with, or goes on without."""
    for each in all_settings(spec):
        for key in _BY_COMPONENT:
            for text in each.texts(key):
                if "=" not in text:
                    yield problem(each.path(key), f"'{text}' has no value", "write it like kube-apiserver-cpu=500m")
        cloud = [key for key in ("cloud-provider-name", "cloud-provider-config") if key in each]
        if cloud == ["cloud-provider-config"]:
            fix = "set cloud-provider-name, too"
            yield problem(each.path(cloud[0]), "RKE2 doesn't start with it unless the provider has a name", fix)
        elif cloud and "node-external-ip" in each:
            words = f"RKE2 doesn't start with it beside {cloud[0]}: the cloud tells the address"
            yield problem(each.path("node-external-ip"), words, "leave one of the two out")
        if "container-runtime-endpoint" in each:
            yield from _other_runtime(spec, each)
    server = settings(spec, "server")
    if server.on("enable-servicelb") and server.on("disable-cloud-controller"):
        words = "servicelb is a part of the cloud controller, which is off"
        yield problem(server.path("enable-servicelb"), words, "leave one of the two out")


def _other_runtime(spec: Spec, each: Settings) -> Iterator[Problem]:
    path, words = each.path("container-runtime-endpoint"), "RKE2's own containerd is off with it, and nobody reads"
    own = [key for key in ("default-runtime", "snapshotter", "nonroot-devices", "embedded-registry") if key in each]
    own += [f"slipway_rke2.registries.{part}" for part, said in spec["kubernetes"]["registries"].items() if said]
    if own:
        yield problem(path, f"{words} {', '.join(own)}", "leave it out, or them")


def _taints(spec: Spec, version: str) -> Iterator[Problem]:
    for path, each, _class in classes_and_hosts(spec):
        seen: dict[tuple[str, str], str] = {}
        for i, taint in enumerate(each["taints"] or []):
            mark = (re.split("[=:]", taint)[0], taint.rpartition(":")[2])
            first = seen.setdefault(mark, taint)
            if first != taint:
                words = f"{first} and {taint} have the same key and effect: Kubernetes refuses the node"
                yield problem(f"{path}.taints[{i}]", words, "leave one of them out")


_DOCKER_HUB = ("hub.docker.com", "index.docker.io", "registry-1.docker.io", "registry.hub.docker.com")


def _is_broken(pattern: str) -> bool:
    """Whether brackets don't match. Of other things Go has its own idea."""
    try:
        re.compile(pattern)
    except re.error as exc:
        return bool(re.match("missing [)]|unbalanced parenthesis|unterminated character set", exc.msg))
    return False


def _registries(spec: Spec, version: str) -> Iterator[Problem]:
    registries, path = spec["kubernetes"]["registries"], "slipway_rke2.registries"
    known = {urlsplit(url).netloc for mirror in registries["mirrors"].values() for url in mirror["endpoint"] or []}
    known |= set(registries["mirrors"])
    for part in ("mirrors", "configs"):
        for name in registries[part]:
            if "/" in name:
                host = urlsplit(name if "//" in name else f"//{name}").netloc
                yield problem(f"{path}.{part}.{name}", "this is more than a registry's host and port", f"write {host}")
    for name, mirror in registries["mirrors"].items():
        if name in _DOCKER_HUB:
            words = f"images of Docker Hub are asked for as docker.io, so nobody looks at {name}"
            yield problem(f"{path}.mirrors.{name}", words, "write docker.io")
        for pattern in mirror.get("rewrite") or {}:
            if _is_broken(pattern):
                words = f"'{pattern}' is no regular expression, so no image can be pulled by it"
                yield problem(f"{path}.mirrors.{name}.rewrite", words, "look at its brackets")
    for name in registries["configs"]:
        near = [each for each in known if each.partition(":")[0] == name.partition(":")[0]]
        if "/" not in name and near and name not in near:
            words = f"the end point is {near[0]}, and RKE2 compares the port, too: this would be ignored"
            yield problem(f"{path}.configs.{name}", words, f"write {near[0]}")
    for each in all_settings(spec):
        if "private-registry" in each and any(registries.values()):
            fix = "leave it out, or write all into that file"
            yield problem(each.path("private-registry"), f"RKE2 reads that file in place of {path}", fix)


RKE2_RULES: tuple[Rule, ...] = (
    Rule("kube-proxy", "docs.rke2.io/networking/basic_network_options; rancher/rke2#4862, #5107", _kube_proxy),
    Rule("readable ranges", f"{_K3S} pkg/cli/server/server.go", rke2_ranges.unreadable),
    Rule("ranges apart", f"{_KUBERNETES} pkg/controller/nodeipam; rancher/rke2#723", rke2_ranges.overlapping),
    Rule("flags of a node's share", f"{_KUBERNETES} cmd/kube-controller-manager/app/core.go", rke2_ranges.share_flags),
    Rule("room for nodes", f"{_KUBERNETES} pkg/controller/nodeipam/ipam/cidrset", rke2_ranges.too_small),
    Rule("room for pods", "containernetworking/plugins host-local", rke2_ranges.too_many_pods),
    Rule("services", f"{_KUBERNETES} cmd/kube-apiserver/app/options/validation.go", rke2_ranges.services),
    Rule("S3", f"{_K3S} pkg/etcd/s3/s3.go", _s3),
    Rule("arguments", f"{_K3S} pkg/daemons/config/types.go", _arguments),
    Rule("arguments together", f"{_KUBERNETES} and etcd-io/etcd, validation of their options", _pairs),
    Rule("unknown arguments", f"{_KUBERNETES} CHANGELOG; rancher/rke2#4669", rke2_arguments.unknown),
    Rule("feature gates", "k8s.io/component-base featuregate/feature_gate.go", rke2_arguments.gates),
    Rule("arguments past RKE2", "rancher/rke2-docs#610; rancher/rke2 pkg/podexecutor", rke2_arguments.past_rke2),
    Rule("settings of the kubelet", f"{_KUBERNETES} pkg/kubelet/apis/config/validation", rke2_arguments.kubelet),
    Rule("words of arguments", f"{_KUBERNETES}, validation of each component's options", rke2_arguments.choices),
    Rule(
        "room for pods' needs", f"{_KUBERNETES} pkg/kubelet/cm/node_container_manager_linux.go", rke2_arguments.reserved
    ),
    Rule("taints", f"{_KUBERNETES} pkg/apis/core/validation: unique by key and effect", _taints),
    Rule("schedule", f"{_K3S}#14085", _schedule),
    Rule("kernel settings", "rancher/rke2#3804; docs.rke2.io/security/hardening_guide", _kernel),
    Rule("node ports", f"{_KUBERNETES} cmd/kube-apiserver/app/options/validation.go", _node_ports),
    Rule("names in certificates", f"{_K3S} pkg/cli/server/server.go", _names),
    Rule("keys together", "rancher/rke2 pkg/rke2/rke2_linux.go", _together),
    Rule("registries", f"{_K3S} pkg/agent/containerd; docs.rke2.io/install/private_registry", _registries),
    Rule("files", "rancher/rke2 pkg/staticpod: what isn't there isn't mounted", missing_files),
    Rule("ingress", "rancher/rke2#10037, #11156; docs.rke2.io/reference/ingress_migration", ingress, "rke2"),
    Rule("disabled charts", "rancher/rke2 charts/chart_versions.yaml", unknown_disabled, "rke2"),
    Rule("values of charts", "rancher/rke2 charts/chart_versions.yaml, pkg/cli/cmds/server.go", absent_charts, "rke2"),
    Rule("values in one place", "rancher/rke2-docs#523; cilium/cilium#36131", _values),
)
