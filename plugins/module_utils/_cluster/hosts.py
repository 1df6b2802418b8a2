# SPDX-License-Identifier: GPL-3.0-or-later
"""What follows from the planned hosts of a cluster: groups, peers, end point, whether it ever had a server. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._common.formats import url_host
from .._common.tags import OTHER_GROUPS, groups_of

Hosts = Iterable[Mapping[str, Any]]
API_PORT = 6443
# The group of all hosts.
ALL = "slipway_machines"
# A host in one of these states has, or had, a node in the cluster.
MEMBER_STATES = ("joined", "leaving", "quarantined")
# A run leaves hosts in these states alone, unless it is asked for them.
SET_ASIDE = ("leaving", "quarantined")
# In the cluster's record while servers run keepalived.
ON_SERVERS = "vip_on_servers"


def peers(hosts: Hosts, role: str) -> list[dict[str, str]]:
    """Name and address of the hosts with a role, in the order of the plan."""
    return [
        {key: host[key] for key in ("name", "address")} for host in hosts if host["role"] == role and host["address"]
    ]


def holds_vip(host: Mapping[str, Any], spec: Mapping[str, Any], record: Mapping[str, Any]) -> bool:
    """Whether a host may have the virtual address. Servers go on with it until their load balancers are there."""
    mode = spec["endpoint"]["mode"]
    on_servers = mode == "servers" or (mode == "loadbalancer" and bool(record.get(ON_SERVERS)))
    return host["role"] == "loadbalancer" or (host["role"] == "server" and on_servers)


def holders(hosts: Hosts, spec: Mapping[str, Any], record: Mapping[str, Any]) -> list[dict[str, str]]:
    """Name and address of the hosts that may have the virtual address, the first choice first."""
    able = [host for host in hosts if holds_vip(host, spec, record)]
    return peers(able, "loadbalancer") + peers(able, "server")


def endpoint(spec: Mapping[str, Any]) -> str:
    """Where nodes register; empty without one. Somebody else's load balancers may have a name only."""
    where = spec["endpoint"]
    return "" if where["mode"] == "none" else where["vip"] or where["dns"] or ""


def api_url(spec: Mapping[str, Any], hosts: Hosts) -> str:
    """Where users find the API: at the end point, else on the first server."""
    address = endpoint(spec) or next((server["address"] or "" for server in peers(hosts, "server")), "")
    return f"https://{url_host(address)}:{API_PORT}" if address else ""


def certificate_names(spec: Mapping[str, Any]) -> list[str]:
    """Names of the end point that the servers' certificate has to have."""
    where = spec["endpoint"]
    return list(dict.fromkeys(name for name in (where["vip"], where["dns"], *where["tls_sans"]) if name))


def helper_of(name: str, members: Mapping[str, Mapping[str, Any]]) -> str:
    """The server that looks after a node while it is down: another one that answers, where there is one.

    members has the answers of rke2_member_info by server.
    """
    return next((server for server, view in members.items() if view.get("available") and server != name), name)


def was_joined(hosts: Hosts, existing: Hosts) -> bool:
    """Whether the cluster has, or had, a server: all of them being off is not "no cluster"."""
    known = list(existing) or list(hosts)
    return any(host["role"] == "server" and host.get("state") in MEMBER_STATES for host in known)


def machine_groups(machine: Mapping[str, Any], cluster: str) -> list[str]:
    """The playbooks know servers and agents by the groups of RKE2; users may say those of either distribution."""
    return [ALL, *groups_of({**machine, "cluster": cluster, "owned": True})]


def limit_machines(machines: Hosts, limit: Iterable[str] | None, cluster: str) -> list:
    """Only the hosts that a limit names, by name or by group; all of them without a limit."""
    wanted = {OTHER_GROUPS.get(each, each) for each in limit or []}
    return [each for each in machines if not wanted or wanted & {each["name"], *machine_groups(each, cluster)}]


def inventory_document(state: Mapping[str, Any], spec: Mapping[str, Any]) -> dict[str, Any]:
    """An inventory that any playbook can use with -i and that `configure` reads back, among its variables.

    It has the hosts that were reached, in their groups, and the plan of all; state is that of the run.
    """
    ssh = spec["ssh"]
    groups: dict[str, Any] = {}
    hosts: dict[str, Any] = {}
    for host in state["hosts"]:
        # Machines of the user's inventory stay there, with their own connection.
        if host["name"] in state["connected"] and host["name"] not in state.get("inventory", ()):
            about = {"ansible_host": host["address"], "ansible_user": ssh["user"], "slipway_machine": host}
            if ssh["private_key_file"]:
                about["ansible_ssh_private_key_file"] = ssh["private_key_file"]
            hosts[host["name"]] = about
            for group in machine_groups(host, spec["cluster"]):
                groups.setdefault(group, {"hosts": {}})["hosts"][host["name"]] = {}
    known = {"machines": state["hosts"], "reached": state["connected"], "host_keys": state["host_keys"]}
    kept = ("id", "machines", ON_SERVERS, "rke2_version", "ingress_migration")
    record = {key: value for key, value in state.get("record", {}).items() if key in kept}
    # configure can't note what it builds, so a new cluster is what is declared now.
    declared = {key: spec[key] for key in ("distribution", "ingress_migration")}
    known["record"] = record if record.get("rke2_version") else {**record, **declared}
    return {"all": {"vars": {"slipway_provisioned": known}, "hosts": hosts, "children": groups}}
