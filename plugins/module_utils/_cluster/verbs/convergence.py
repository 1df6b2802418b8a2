# SPDX-License-Identifier: GPL-3.0-or-later
"""What `site`, `join_host` and others that configure hosts decide once the hosts were looked at. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._common.formats import parse_address
from ..._common.values import errors_text, natural_sort
from ..._node.host import release
from ..._node.reboot_lock import OWNER
from ..hosts import ON_SERVERS, certificate_names, endpoint, peers
from ..spec.baking import BAKED
from ..spec.check_network import HOLDERS
from ..spec.check_nodes import node_errors, node_notes
from ..spec.mirror import node_images
from ..spec.normal import Spec, distribution_in
from ..spec.rke2_settings import rke2_machine_config
from .upgrade import KUBELET_LAG, minor, unlike, version_key

NOT_YET = "The machines can't become a cluster yet. Put this right and run again, or set slipway_node.checks: false."
RENEWAL = "new certificate"
Looks = Mapping[str, Mapping[str, Any]]


def convergence_plan(
    state: Mapping[str, Any], spec: Spec, preflight: Looks, members: Looks, installs: Looks, configs: Looks
) -> dict[str, Any]:
    """What is installed, and which servers need another certificate.

    state is that of the run. What the hosts told comes by host: preflight of host_preflight_info, only where a host is
    new; members of rke2_member_info by server; installs of rke2_install_info by node; configs is what config.yaml says,
    by server, where a server is new. Returns refusal, notes, install_version, version_note, kubectl_host (a server that
    answers), told (groups and variables by host) and values for the cluster's record.
    """
    kubectl_host, nodes = answering_server(members)
    wanted = wanted_version(state, spec)
    running = natural_sort({node["version"] for node in nodes if node["etcd"]})
    version = running[0] if running else wanted
    other = bool(running) and running != [wanted]
    # A run that was killed while it restarted a server has left its mark; the server itself may not answer yet.
    begun = [node["name"] for node in nodes if node.get("maintenance") == RENEWAL]
    renewed = [name for name, look in installs.items() if name in begun or look.get("lacking_names")]
    machines = [host for host in state["hosts"] if host["name"] in state["connected"]]
    errors = node_errors(preflight, machines, spec, version)
    return {
        "refusal": (
            _silent_hosts(state, installs)
            or (errors_text(errors, NOT_YET) if errors else "")
            or _limited_renewal(state, spec, installs, renewed)
            or _unlike_servers(state, spec, configs, nodes, installs)
            or _unfit_images(state, version)
        ),
        "notes": [
            *node_notes(preflight, machines, spec),
            *_forwarding(state, spec, nodes),
            *(f"{name}: {renewal_reason(installs.get(name, {}), spec)}" for name in renewed),
        ],
        "install_version": version,
        "version_note": f"the desired version is {wanted}, the cluster runs {' and '.join(running)}: run upgrade"
        if other
        else "",
        "kubectl_host": kubectl_host,
        "told": _with_holders(_told(state, members, renewed, _installed(installs, version, spec)), state, spec),
        "values": {
            "rke2_version": wanted,
            "rke2_channel": spec["kubernetes"]["channel"] or "",
            "vrrp_router_id": router_id(spec, state["record"]),
            **({ON_SERVERS: True} if spec["endpoint"]["mode"] == "servers" else {}),
        },
    }


def _forwarding(state: Mapping[str, Any], spec: Spec, nodes: Sequence[Mapping[str, Any]]) -> list[str]:
    """What somebody else's load balancer has to do, said while there is a server that it can't know yet."""
    servers = peers(state["hosts"], "server")
    if spec["endpoint"]["mode"] != "external" or {each["name"] for each in servers} <= {each["name"] for each in nodes}:
        return []
    addresses, distribution = ", ".join(each["address"] for each in servers), distribution_in(spec)
    api, register = distribution.api_port, distribution.register_port
    checks = {
        register: f"HTTPS GET /ping answers 200, and port {api} is healthy",
        api: "HTTPS GET /readyz answers 200 or 401",
    }
    return [
        f"Your load balancer at {endpoint(spec)} has to pass TCP on to {addresses}, without ending TLS:",
        *(f"  port {port}: healthy while {checks[port]}" for port in distribution.ports),
        "That is tried once a server is up.",
    ]


def _with_holders(told: dict[str, Any], state: Mapping[str, Any], spec: Spec) -> dict[str, Any]:
    """Servers that get the virtual address, or give it up. All go together, since each has to know the others."""
    mode, hosts = spec["endpoint"]["mode"], [host for host in state["hosts"] if host["name"] in state["connected"]]
    if not any(host["name"] in state["targets"] and host["role"] != "agent" for host in hosts):
        return told
    groups = ["slipway_new_holders"] if mode == "servers" else []
    if mode != "servers" and state["record"].get(ON_SERVERS):
        groups = ["slipway_retiring", *(["slipway_old_holders"] if mode == "loadbalancer" else [])]
    for host in hosts if groups else ():
        if host["role"] == "server" and (host["state"] == "joined" or host["name"] in state["targets"]):
            told.setdefault(host["name"], told_host())["groups"] += groups
    return told


def renewal_reason(look: Mapping[str, Any], spec: Spec) -> str:
    """Why `site` restarts a server, though nothing else makes it do that. look is the server's rke2_install_info."""
    names = look.get("lacking_names") or certificate_names(spec)
    return f"{distribution_in(spec).title} restarts for a certificate that is for {', '.join(names)}"


def told_host(groups: Iterable[str] = (), /, **variables: Any) -> dict[str, Any]:
    """Groups and variables of a host that work is done on, as connect.add_host takes them."""
    return {"groups": list(groups), "variables": variables}


def _silent_hosts(state: Mapping[str, Any], installs: Looks) -> str:
    silent = {
        name: look["msg"] for name, look in installs.items() if look.get("unreachable") and name in state["targets"]
    }
    return "\n".join(
        f"{name} can't be reached by SSH: {why}. Bring it back, or take it out with delete_host, and run this again."
        for name, why in silent.items()
    )


def _installed(installs: Looks, version: str, spec: Spec) -> list[str]:
    """Nodes that have this release already, and need no images from a mirror."""
    if node_images(spec, version):
        return []
    return [
        name
        for name, look in installs.items()
        if "host" in look and not release(look["host"], version, False, "")["due"]
    ]


def _told(state: Mapping[str, Any], members: Looks, renewed: Sequence[str], installed: Sequence[str]) -> dict[str, Any]:
    kubectl_host, nodes = answering_server(members)
    known = {node["name"]: node for node in nodes}
    servers = {host["name"] for host in state["hosts"] if host["role"] == "server"}
    # From one server to three, there are two for a while, and the cluster stops when either is away.
    joining = [
        name for name in state["targets"] if name in servers and known.get(name, {}).get("voter", False) is False
    ]
    told = {
        name: told_host(
            ["slipway_members"] if name in known else [],
            slipway_holds_kured=name in joining and bool(kubectl_host),
            slipway_installed=name in installed,
        )
        for name in state["targets"]
    }
    # Their tokens come from a server, and go through the boot server.
    if servers & set(state["connected"]) and state.get("boot_server"):
        for host in (host for host in state["hosts"] if host["name"] in state.get("self_joining", ())):
            # Its tag may be behind the cluster.
            is_member = host["state"] == "joined" or (host["exists"] and known.get(host["name"], {}).get("ready"))
            told[host["name"]] = told_host(
                ["slipway_self_joining"], slipway_is_new=not is_member, slipway_has_node=host["name"] in known
            )
    for name in renewed:
        # Its certificate lacks names of the end point, and RKE2 makes it when it starts.
        told.setdefault(name, told_host())["groups"].append("slipway_certificate_outdated")
    # This run takes kured's lock, or one that was killed has left it.
    if kubectl_host and (joining or renewed or OWNER in members[kubectl_host].get("reboot_lock", [])):
        told.setdefault(kubectl_host, told_host())["groups"].append("slipway_reboot_lock")
    return told


def answering_server(members: Mapping[str, Mapping[str, Any]]) -> tuple[str, list[dict[str, Any]]]:
    """(the first server whose API answers, the cluster's nodes as it sees them)."""
    for name, view in members.items():
        if view.get("available"):
            return name, view["nodes"]
    return "", []


def wanted_version(state: Mapping[str, Any], spec: Spec) -> str:
    """A channel is resolved once and then kept in the cluster's record. Only `upgrade` goes on to another version."""
    record, rke2 = state["record"], spec["kubernetes"]
    kept = record.get("rke2_version") if record.get("rke2_channel", "") == (rke2["channel"] or "") else ""
    return rke2["version"] or kept or state["version"]


def router_id(spec: Spec, record: Mapping[str, Any]) -> int | None:
    """VRRP's router id: as declared, else the one that was chosen first, else the end of the virtual address."""
    if spec["endpoint"]["mode"] not in HOLDERS:
        return None
    address = parse_address(spec["endpoint"]["vip"] or "")
    derived = int(address) % 256 if address is not None else 0
    return spec["loadbalancer"]["router_id"] or record.get("vrrp_router_id") or derived or None


def _unfit_images(state: Mapping[str, Any], version: str) -> str:
    """An agent that joins by itself keeps the version of its image, which Kubernetes' rules have to allow."""
    for host in state["hosts"]:
        if host["name"] not in state.get("self_joining", ()) or host["state"] == "joined":
            continue
        image = host["image"] or host["profile"].partition(".")[2]
        has = state[BAKED].get(image, {}).get("version") or version
        if version_key(has) > version_key(version) or minor(version) - minor(has) > KUBELET_LAG:
            return (
                f"{host['name']} can't join with {has} from the image {image}, as the cluster runs {version}. Run bake,"
                " and replace the machine with delete_host -e slipway_replace=true."
            )
    return ""


def _limited_renewal(state: Mapping[str, Any], spec: Spec, installs: Looks, renewed: Sequence[str]) -> str:
    left_out = [name for name in renewed if name not in state["targets"]]
    if not spec["limit"] or not left_out:
        return ""
    name = left_out[0]
    names = installs[name].get("lacking_names") or certificate_names(spec)
    return (
        f"The certificate of {name} is not for {', '.join(names)}, so nobody could"
        " use the end point. The server has to be restarted for it, and slipway_limit leaves it out. Run this without"
        " slipway_limit first."
    )


def _unlike_servers(
    state: Mapping[str, Any], spec: Spec, configs: Looks, nodes: Sequence[Mapping[str, Any]], installs: Looks
) -> str:
    """A new server follows the specification; one that runs goes on with what it was started with, until `upgrade`."""
    known = {node["name"] for node in nodes}
    hosts = {host["name"]: host for host in state["hosts"] if host["role"] == "server"}
    joining = [name for name in state["targets"] if name in hosts and name not in known]
    for name in known & hosts.keys() if joining else ():
        if installs.get(name, {}).get("host", {}).get("config", {}).get("in_unit"):
            return f"No server can join while {name} has settings in its unit. Run upgrade first, which moves them."
    for name, config in configs.items() if joining else ():
        if name in known and name in hosts:
            words = unlike(config, rke2_machine_config(hosts[name], spec))
            if words:
                return f"No server can join {name}: {words}."
    return ""
