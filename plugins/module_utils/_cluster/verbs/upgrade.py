# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes an upgrade has to touch, in which order, and what forbids it. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._common.distribution import RKE2, distribution_of
from ..._common.values import as_bool, natural_key
from ..._node import quorum
from ..._node.release import VERSION, ReleaseError
from ..spec.check_nodes import CGROUP2_MINOR
from ..spec.rke2_charts import NGINX_BESIDE_MINOR
from ..spec.rke2_config import ALL_KEYS, MANAGED, listed

# Nodes as rke2_member_info returns them, and what a look at a machine told: installed, config_differs, restart_due, and
# cgroup1, whether it has control groups of version 1.
Node = Mapping[str, Any]
Host = Mapping[str, Any]
# Machines come down in this order; whatever else there is (spares) last.
ORDER = ("loadbalancer", "server", "agent")
# How many minors a kubelet may be behind the API servers.
KUBELET_LAG = 3
# The first release with etcd 3.6. That takes members for alive that were removed long ago, unless etcd 3.5.26 has
# run before and cleaned up: https://etcd.io/blog/2025/zombie_members_upgrade
ETCD_36 = (1, 33, 13)
# The first releases of their minors with etcd 3.5.26, and one that can be reached from any 1.32 and 1.33 without it.
# These are RKE2's numbers, whose etcd is k3s's build; k3s is taken to have the same.
ETCD_CLEANS = {32: "v1.32.11+rke2r3", 33: "v1.33.7+rke2r3"}
ETCD_STEP = "v1.33.9+{}1"


def version_key(version: str) -> tuple[Any, ...]:
    """Sorts releases; a pre-release comes before its release."""
    match = VERSION.match(version)
    if not match:
        raise ReleaseError(f"{version!r} is no version of RKE2 or k3s")
    major, minor, patch, candidate, build = match.groups()
    return int(major), int(minor), int(patch), candidate is None, natural_key(candidate or ""), int(build)


def minor(version: str) -> int:
    return int(version_key(version)[1])


def is_server(node: Node) -> bool:
    return node["etcd"] or "control-plane" in node["roles"]


def names(nodes: Iterable[Node]) -> str:
    return ", ".join(node["name"] for node in nodes)


def reasons(node: Node, host: Host, target: str) -> list[str]:
    """Why a node has to be touched, in words; empty when it is as wanted."""
    found = []
    if node["version"] != target:
        found.append(f"{node['version']} -> {target}")
    elif host["installed"] != target:
        found.append(f"{host['installed'] or 'nothing whole'} is installed instead of {target}")
    if host["config_differs"]:
        found.append("its configuration changes")
    elif host["restart_due"]:
        found.append("its configuration was written, but its service has not been restarted since")
    if node["maintenance"]:
        found.append(f"an earlier {node['maintenance']} was not finished")
    return found


def needs_drain(node: Node, nodes: Sequence[Node], target: str) -> bool:
    """Agents always. On servers pods go on running, unless a kubelet of another minor restarts their containers."""
    if not is_server(node):
        return True
    others = [n for n in nodes if n["name"] != node["name"] and n["ready"] and not n["unschedulable"]]
    return minor(node["version"]) != minor(target) and bool(others)


def make_step(name: str, role: str, pending: Sequence[str], **more: Any) -> dict[str, Any]:
    return {"name": name, "role": role, "pending": pending, "text": f"{name}: {', '.join(pending)}", **more}


def in_order(steps: Iterable[dict[str, Any]], nodes: Iterable[Node] = ()) -> list[dict[str, Any]]:
    """Steps in the order of their work; of each role first the one that a killed run left half done."""
    marked = {node["name"] for node in nodes if node["maintenance"]}
    place = {role: number for number, role in enumerate(ORDER)}
    return sorted(steps, key=lambda s: (place.get(s["role"], 9), s["name"] not in marked, natural_key(s["name"])))


def steps(nodes: Sequence[Node], hosts: Mapping[str, Host], target: str) -> list[dict[str, Any]]:
    found = []
    for node in nodes:
        why = reasons(node, hosts[node["name"]], target) if node["name"] in hosts else []
        if why:
            role = "server" if is_server(node) else "agent"
            found.append(make_step(node["name"], role, why, drain=needs_drain(node, nodes, target)))
    return in_order(found, nodes)


def has_etcd_36(version: str) -> bool:
    return version_key(version)[:3] >= ETCD_36


def etcd_is_clean(version: str) -> bool:
    cleans = ETCD_CLEANS.get(minor(version))
    return cleans is not None and version_key(version) >= version_key(cleans)


def etcd_refusals(nodes: Sequence[Node], target: str) -> list[str]:
    versions = {node["name"]: node["version"] for node in nodes if node["etcd"]}
    # A cluster that is half way can't go back, so it is finished.
    if not has_etcd_36(target) or any(map(has_etcd_36, versions.values())):
        return []
    stale = [name for name, version in versions.items() if not etcd_is_clean(version)]
    if not stale:
        return []
    step = max(ETCD_STEP.format(distribution_of(target).revision), *versions.values(), key=version_key)
    return [
        f"etcd on {', '.join(stale)} has to clean up before that of {target} comes, or members that left long ago may "
        f"return and cost the quorum. Go to {step} first, which does it: slipway_rke2.version={step}"
    ]


def version_refusals(nodes: Sequence[Node], touched: set[str], target: str) -> list[str]:
    """Kubernetes' rules about versions; RKE2 itself checks none of them."""
    found = []
    newer = [node for node in nodes if version_key(node["version"]) > version_key(target)]
    if newer:
        highest = max((node["version"] for node in newer), key=version_key)
        found.append(
            f"{names(newer)} would go back from {highest} to {target}, and etcd's data can't. Set slipway_rke2.version "
            f"to {highest}; the way back is a snapshot that was taken on the older version"
        )
    servers = [node for node in nodes if is_server(node)]
    lowest = min((node["version"] for node in servers), key=version_key, default=target)
    if minor(target) - minor(lowest) > 1:
        following = f"v1.{minor(lowest) + 1}"
        step = ETCD_STEP.format(distribution_of(target).revision)
        # That channel leads to etcd 3.6 already.
        way = f"version={step}" if step.startswith(following) else f"channel={following} (and no version)"
        found.append(
            f"the servers run {lowest}, and an upgrade may not leave out a minor on the way to {target}. Go to "
            f"{following} first: slipway_rke2.{way}"
        )
    else:
        found += etcd_refusals(servers, target)
    left = [node for node in servers if node["name"] not in touched and node["version"] != target]
    agents = [n for n in nodes if not is_server(n) and n["name"] in touched and n["version"] != target]
    if left and agents:
        found.append(
            f"{names(agents)} would be newer than {names(left)}, which slipway_limit leaves out. Servers come first"
        )
    late = [node for node in nodes if minor(target) - minor(node["version"]) > KUBELET_LAG]
    if late and not found:
        found.append(f"{names(late)} would be more than {KUBELET_LAG} minors behind the servers. Upgrade them first")
    return found


def cgroup_refusals(nodes: Sequence[Node], hosts: Mapping[str, Host], touched: set[str], target: str) -> list[str]:
    """The kubelet would not start any more, and the upgrade would end with its first node down."""
    old = [
        node
        for node in nodes
        if node["name"] in touched and hosts[node["name"]]["cgroup1"]
        if minor(node["version"]) < CGROUP2_MINOR <= minor(target)
    ]
    if not old:
        return []
    return [
        f"{names(old)} uses cgroup v1, which {target} doesn't support. Boot with the kernel argument"
        " systemd.unified_cgroup_hierarchy=1, or take a newer system"
    ]


# With RKE2's own values, which count where nothing is said.
FOR_GOOD = {
    "cluster-cidr": "10.42.0.0/16", "service-cidr": "10.43.0.0/16", "cluster-domain": "cluster.local", "cni": "canal",
    "flannel-backend": "vxlan", "secrets-encryption": "false",
}  # fmt: skip


def lasting_refusals(hosts: Mapping[str, Host]) -> list[str]:
    """RKE2 itself compares these only when a server joins, and would break the cluster without a word."""
    found = []
    for key, usual in FOR_GOOD.items():
        for host in hosts.values():
            # None, which is a text before ansible-core 2.19, is said of agents.
            if not isinstance(host.get("declared"), Mapping):
                continue
            wanted = host["declared"].get(key) or usual
            new = ",".join(map(str, wanted)) if isinstance(wanted, list) else str(wanted).replace(" ", "")
            old = host["lasting"].get(key, usual)
            if new.lower() != old.lower():
                found.append(f"{key} would change from {old} to {new}, which a cluster that runs can't. Set it back")
    return list(dict.fromkeys(found))


# What a server has for itself; all else that only servers know is the cluster's.
OWN = ("etcd-", "tls-san", "write-kubeconfig", "enable-pprof", "supervisor-metrics")
# Both know these, but the API server goes by them.
SHARED = ("audit-policy-file", "pod-security-admission-config-file", "profile")


def _value(config: Mapping[str, Any], key: str) -> list[str]:
    """What RKE2 makes of it."""
    said = config.get(key, FOR_GOOD.get(key))
    if ALL_KEYS[key].type == "bool":
        return ["true"] if as_bool(said) else []
    if key.endswith("-arg"):
        return [str(item) for item in (said if isinstance(said, list) else [said])] if said else []
    return listed(said) if said else []


def unlike(running: Mapping[str, Any], wanted: Mapping[str, Any]) -> str:
    """Why a server with the wanted configuration may not join one that runs with another; empty when it may.

    RKE2 compares a few of these keys by itself, and says no; with the others, the cluster would have two opinions.
    """
    changes: list[str] = []
    lasting: list[str] = []
    for key in ALL_KEYS.values():
        shared = key.name in SHARED or (key.kind == "server" and not key.name.startswith(OWN))
        old, new = _value(running, key.name), _value(wanted, key.name)
        if shared and key.name not in MANAGED and not key.secret and old != new:
            # Arguments may be long, and are nobody's business.
            values = "" if key.name.endswith("-arg") else f" ({','.join(old) or 'unset'} -> {','.join(new) or 'unset'})"
            (lasting if key.name in FOR_GOOD else changes).append(f"{key.name}{values}")
    if lasting:
        return f"{', '.join(lasting)} can't change in a cluster that runs. Set it back"
    if changes:
        return (
            "new servers would follow what is declared, and the others go on with what they run with:"
            f" {', '.join(changes)}. Run upgrade first, which brings it to one server after the other, then this again"
        )
    return ""


def ingress_refusals(
    nodes: Sequence[Node], hosts: Mapping[str, Host], target: str, ingress: Mapping[str, Any]
) -> list[str]:
    """A cluster from before 1.36 has ingress-nginx without saying so, and loses it. ingress: of rke2_ingress_info."""
    told = [host["declared"] for host in hosts.values() if isinstance(host.get("declared"), Mapping)]
    before = min((minor(node["version"]) for node in nodes if is_server(node)), default=0)
    if not before < NGINX_BESIDE_MINOR <= minor(target) or distribution_of(target) != RKE2:
        return []
    if list(ingress.get("controllers", ())) == ["ingress-nginx"] and ingress["ingresses"]:
        return [
            f"from 1.{NGINX_BESIDE_MINOR} on ingress-nginx runs only beside Traefik, and it alone serves"
            f" {', '.join(each['name'] for each in ingress['ingresses'])}. Run migrate_ingress first"
        ]
    if all("ingress-controller" in each for each in told):
        return []
    return [
        f"from 1.{NGINX_BESIDE_MINOR} on ingress-nginx runs only beside Traefik, and which of them this cluster has is "
        "not declared. Move to Traefik with migrate_ingress; or set slipway_rke2.config.ingress-controller: traefik if "
        "you have it, or none"
    ]


def health_refusals(
    nodes: Sequence[Node], planned: Sequence[Mapping[str, Any]], rebooting: Sequence[str] = ()
) -> list[str]:
    """A cluster that has lost something already is not the place to take more away.

    What a killed run of ours left half done is finished, and a node that kured is rebooting is waited for.
    """
    away = {n["name"] for n in nodes if n["maintenance"] or n["name"] in rebooting}
    nodes = [{**n, "ready": True, "etcd_error": ""} if n["name"] in away else n for n in nodes]
    touched = {step["name"] for step in planned}
    found = []
    down = [n for n in nodes if not n["ready"] and (is_server(n) or n["name"] in touched)]
    if down:
        found.append(
            f"{names(down)} {'is' if len(down) == 1 else 'are'} not Ready. Bring back what is down, take it out with "
            f"delete_host, or leave an agent out with slipway_limit"
        )
    found += [
        f"etcd on {n['name']} is unhealthy: {n['etcd_error']}. See the journal of rke2-server there; repair restarts it"
        for n in nodes
        if n["ready"] and n["etcd_error"]
    ]
    members = quorum.members_of(nodes)
    for step in planned:
        verdict = quorum.pause(members, step["name"])
        if step["role"] == "server" and not verdict.allowed:
            found.append(f"{step['name']} can't be spared: {verdict.reason}. Bring the other servers back first")
            break
    return found


def upgrade_plan(
    nodes: Sequence[Node],
    hosts: Mapping[str, Host],
    target: str,
    rebooting: Sequence[str] = (),
    ingress: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """{steps, refusals}: the nodes to touch and why, and everything that forbids it, each with the way out."""
    if not nodes:
        words = "no server answers. Bring the servers back, or run site if there is no cluster yet"
        return {"steps": [], "refusals": [words]}
    planned = steps(nodes, hosts, target)
    if not planned:
        return {"steps": [], "refusals": []}
    touched = {step["name"] for step in planned}
    refusals = [
        *version_refusals(nodes, touched, target),
        *lasting_refusals(hosts),
        *ingress_refusals(nodes, hosts, target, ingress or {}),
        *cgroup_refusals(nodes, hosts, touched, target),
        *health_refusals(nodes, planned, rebooting),
    ]
    return {"steps": planned, "refusals": list(map(distribution_of(target).reword, refusals))}
