# SPDX-License-Identifier: GPL-3.0-or-later
"""What lies beside RKE2's config.yaml: registries, the service's environment, files that it names. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._common import os_images as presets
from ..._common.values import Problem, problem
from .check_network import dual_stack, inner_networks
from .declared import classes_and_hosts, in_inventory, machine_networks, wanted_role
from .normal import Spec, distribution_in
from .rke2_settings import Setting, Settings, all_settings, settings


def _given(value: Any) -> Any:
    """The value without keys that nobody set."""
    if not isinstance(value, Mapping):
        return value
    inner = {key: _given(item) for key, item in value.items()}
    return {key: item for key, item in inner.items() if item not in (None, [], {})}


def registries(spec: Spec) -> dict[str, Any]:
    """registries.yaml; empty without any. A mirror without end points is one for the embedded registry."""
    parts = spec["kubernetes"]["registries"]
    return {part: {name: _given(each) for name, each in entries.items()} for part, entries in parts.items() if entries}


def no_proxy(spec: Spec) -> list[str]:
    """Everything of the cluster, which a proxy could not reach or should not see."""
    network, endpoint = spec["network"], spec["endpoint"]
    cards = [card for _path, each, _class in classes_and_hosts(spec) for card in each["nics"] or []]
    found = ["localhost", "127.0.0.0/8", "::1", network["cidr"], network["cidr6"], *machine_networks(spec)]
    found += [card["cidr"] for card in cards]
    found += [text for texts in inner_networks(spec).values() for text in texts]
    found += [".svc", *(f".{name}" for name in settings(spec, "server").texts("cluster-domain") or ["cluster.local"])]
    found += [f".{spec['domain']}" if spec["domain"] else None, endpoint["vip"], endpoint["dns"]]
    return list(dict.fromkeys(each for each in [*found, *endpoint["tls_sans"], *spec["proxy"]["no_proxy"]] if each))


def environment(spec: Spec) -> dict[str, str]:
    """Variables for RKE2's service and for downloads; containerd has its own where images take another way.

    The image that RKE2 itself is in comes before there is a containerd.
    """
    proxy = spec["proxy"]
    found: dict[str, str] = {}
    for prefix, url in (("", proxy["url"] or proxy["images"]), ("CONTAINERD_", proxy["images"])):
        if url:
            found.update({f"{prefix}HTTP_PROXY": url, f"{prefix}HTTPS_PROXY": url})
            found[f"{prefix}NO_PROXY"] = ",".join(no_proxy(spec))
    return found


def node_ip(machine: Mapping[str, Any], spec: Spec) -> str:
    """The node's address, or one of each family where pods have both."""
    second = machine.get("address6") if dual_stack(spec) else None
    return ",".join(address for address in (machine["address"], second) if address)


def modules(machine: Mapping[str, Any]) -> list[str]:
    """Kernel modules that kube-proxy can't load from its container (https://github.com/rancher/rke2/issues/3710)."""
    key = "kube-proxy-arg"
    flags = Settings({key: Setting((machine.get("rke2_config") or {}).get(key, []), key)}).flags(key)
    if flags.get("proxy-mode") != "ipvs":
        return []
    schedulers = {"rr", "sh", "wrr", flags.get("ipvs-scheduler") or "rr"}
    return ["ip_vs", *(f"ip_vs_{name}" for name in sorted(schedulers)), "nf_conntrack"]


# --- files that the configuration names: who brings them, and to which machines

# Keys with the path of a file that has to be there, and those that only the API server reads.
_KEYS = ("cloud-provider-config", "image-credential-provider-config", "private-registry", "resolv-conf")
_KEYS += ("flannel-cni-conf", "flannel-conf", "vpn-auth-file")
_API_KEYS = ("audit-policy-file", "etcd-s3-endpoint-ca", "pod-security-admission-config-file")
_FLAGS = ("-file", "-config", "-kubeconfig")
# RKE2 and slipway write here by themselves.
_OURS = ("config.yaml", "config.yaml.d/", "registries.yaml", "server-token", "agent-token", "rke2.yaml", "k3s.yaml")
_MADE = (*_OURS, "rke2-pss.yaml", "audit-policy.yaml")
# Nothing is here on a new machine of a distribution's own image.
_EMPTY = ("/etc/rancher/", "/etc/kubernetes/")


def _in_folder(names: tuple[str, ...], spec: Spec) -> tuple[str, ...]:
    return tuple(f"{distribution_in(spec).config_dir}/{name}" for name in names)


def named_files(each: Settings, spec: Spec) -> dict[str, str]:
    """Path -> the variable that names it."""
    found = {}
    for key in (*_KEYS, *(_API_KEYS if each.role == "server" else ())):
        if key in each:
            found[str(each[key].value)] = each[key].path
    for key in [key for key in each if key.endswith("-arg")]:
        for name, value in each.flags(key).items():
            if (name == "config" or name.endswith(_FLAGS)) and name != "log-file":
                found[value] = each[key].path
    for name, about in spec["kubernetes"]["registries"]["configs"].items():
        for key in ("ca_file", "cert_file", "key_file"):
            found[str(about["tls"][key] or "")] = f"slipway_rke2.registries.configs.{name}.tls.{key}"
    made = (*_in_folder(_MADE, spec), "/var/lib/rancher/")
    return {path: variable for path, variable in found.items() if path.startswith("/") and not path.startswith(made)}


def files_for(machine: Mapping[str, Any], spec: Spec) -> tuple[dict[str, Any], list[str]]:
    """(files to write on a machine, files that must be there already).

    What only other machines' configuration names may be secret, and stays there.
    """
    role = wanted_role(machine, spec)
    if role not in ("server", "agent"):
        return {}, []
    own = named_files(settings(spec, role, machine["class"], machine["name"]), spec)
    brought = spec["kubernetes"]["files"]
    anywhere = {path for each in all_settings(spec) for path in named_files(each, spec)} if brought else set()
    written = {path: text for path, text in brought.items() if path in own or path not in anywhere}
    return written, [path for path in own if path not in brought]


def _may_have_files(spec: Spec) -> bool:
    """Whether a machine may come with files of its user's: from an image of his own, or by its first boot."""
    for _path, each, _class in classes_and_hosts(spec):
        image = spec["images"].get(each["image"] or "") or {}
        own = any(image.get(key) for key in ("url", "volume", "user_data"))
        own = own or each["boot"] == "pxe" or in_inventory(each)
        if own or (each["image"] and not image and each["image"] not in presets.PRESETS):
            return True
    return False


def missing_files(spec: Spec, version: str) -> Iterator[Problem]:
    brought = spec["kubernetes"]["files"]
    for path in brought:
        if path.startswith(_in_folder(_OURS, spec)):
            fix = "use slipway_rke2.config or slipway_rke2.registries"
            yield problem(f"slipway_rke2.files.{path}", "slipway writes this file itself", fix)
    if _may_have_files(spec):
        return  # host_preflight_info looks whether they are there
    for each in all_settings(spec):
        for path, variable in named_files(each, spec).items():
            if path.startswith(_EMPTY) and path not in brought:
                words = f"the configuration names {path}, but slipway_rke2.files has no text for it"
                yield problem(variable, words, f"give its text in slipway_rke2.files: {{{path}: ...}}")
