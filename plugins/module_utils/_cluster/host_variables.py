# SPDX-License-Identifier: GPL-3.0-or-later
"""All that the roles of a run read about a host, as ordinary variables. Pure.

This is the one place between the user's variables and the options of the roles.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._common.formats import minutes
from .._node import configuration, service
from . import hosts as planned
from .rke2_host import rke2_settings
from .spec.declared import in_inventory, wanted_role
from .spec.mirror import baked_archives, node_images
from .spec.normal import Spec, distribution_in
from .spec.pool import find_power
from .spec.windows import reboot_windows

Host = Mapping[str, Any]
State = Mapping[str, Any]


def host_variables(host: Host, spec: Spec, state: State) -> dict[str, Any]:
    """Options of all roles that may work on a planned host.

    state is that of the run: verb, hosts (the plan), connected, record, version (of RKE2, to install) and was_joined.
    """
    role = wanted_role(host, spec)
    node = rke2_settings(host, spec, role) if role in ("server", "agent") else {}
    variables = {
        "slipway_machine": host,
        "slipway_proxmox_api": state.get("proxmox_api", {}),
        "os_update_refresh": state.get("verb") == "patch",
        **_system_options(host, role, spec, node),
        **_update_options(host, spec, [each for each in state["hosts"] if each["name"] not in state.get("left", [])]),
    }
    if role == "loadbalancer":
        return {**variables, **_balancer_options(host, spec, state)}
    variables.update(_rke2_options(host, role, spec, state, node))
    if role == "server":
        variables.update(_kured_options(spec, state["hosts"]))
        if planned.holds_vip(host, spec, state["record"]):
            variables.update(_balancer_options(host, spec, state))
            variables["loadbalancer_server_data_dir"] = variables["rke2_common_data_dir"]
    return variables


def _system_options(host: Host, role: str, spec: Spec, node: Mapping[str, Any]) -> dict[str, Any]:
    """Of the roles package_sources and node_prep."""
    # What slipway_node asks for concerns nodes of the cluster.
    wish = spec["node"] if node else {"storage": [], "packages": [], "sysctls": {}}
    updates = spec["auto_reboot"]["enabled"]
    return {
        "package_sources_apt": spec["packages"]["apt"],
        "package_sources_rpm": spec["packages"]["rpm"],
        "node_prep_role": role,
        # Its node is called as in the inventory, whatever the machine calls itself.
        **({"node_prep_hostname": ""} if in_inventory(host) else {}),
        "node_prep_storage": wish["storage"],
        "node_prep_packages": wish["packages"],
        "node_prep_sysctls": wish["sysctls"],
        "node_prep_modules": node.get("modules", []),
        "node_prep_ipv6_forwarding": "," in node.get("node_ip", ""),
        "node_prep_apt_proxy": spec["proxy"]["packages"] or spec["proxy"]["url"] or "",
        "node_prep_reboot_method": "rebootmgr" if updates and host["role"] == "loadbalancer" else "auto",
        "node_prep_reboot_window": updates,
    }


def _update_options(host: Host, spec: Spec, hosts: list[Host]) -> dict[str, Any]:
    """Of the role auto_reboot: no two load balancers share a window, and nodes leave it to kured."""
    wish = spec["auto_reboot"]
    if not wish["enabled"]:
        return {}
    balancers = [each for each in hosts if each["role"] == "loadbalancer"]
    window = reboot_windows(balancers, wish["hours"], wish["minutes"], wish["duration"]).get(host["name"])
    if not window:
        return {"auto_reboot_by": "kured"}
    return {"auto_reboot_by": "window", **{f"auto_reboot_{key}": value for key, value in window.items()}}


def _balancer_options(host: Host, spec: Spec, state: State) -> dict[str, Any]:
    wish = spec["loadbalancer"]
    return {
        "loadbalancer_vip": spec["endpoint"]["vip"],
        "loadbalancer_vip_prefix": host["prefix"],
        "loadbalancer_address": host["address"],
        "loadbalancer_supervisor_port": distribution_in(spec).register_port,
        "loadbalancer_profile": wish["profile"],
        # The one that was chosen first stays, also when the virtual address changes.
        "loadbalancer_router_id": wish["router_id"] or state["record"].get("vrrp_router_id") or 0,
        "loadbalancer_peers": planned.holders(state["hosts"], spec, state["record"]),
        "loadbalancer_backends": planned.peers(state["hosts"], "server"),
        "loadbalancer_publish": wish["publish"],
        "loadbalancer_publish_clients": wish["publish_clients"],
        "loadbalancer_frontends": wish["frontends"] or "",
        "loadbalancer_nodes": planned.peers(state["hosts"], "server") + planned.peers(state["hosts"], "agent"),
    }


def _rke2_options(host: Host, role: str, spec: Spec, state: State, node: Mapping[str, Any]) -> dict[str, Any]:
    """Of the role rke2_server or rke2_agent."""
    servers = planned.peers(state["hosts"], "server")
    version = state.get("install_version", "")
    options = {
        "distribution": spec["distribution"],
        "artifact_url": spec["kubernetes"]["artifact_url"],
        "config": node["config"],
        "endpoint": planned.endpoint(spec),
        "node_ip": node["node_ip"],
        "registries": node["registries"],
        "files": node["files"],
        "environment": node["environment"],
        "labels": host["labels"],
        "default_labels": host["default_labels"],
        "taints": host["taints"],
        **({"version": version} if version else {}),
    }
    if role == "server":
        options.update(
            tls_sans=planned.certificate_names(spec),
            manifests=node["manifests"],
            peers=servers,
            bootstrap="force" if spec["bootstrap"] else "auto",
            was_joined=state["was_joined"] or _may_hold_a_cluster(state),
        )
    else:
        # A host that failed earlier in this run can't be asked.
        options["servers"] = [server for server in servers if server["name"] in state["connected"]]
    data_dir = distribution_in(spec).data_dir
    shared = {name: options[name] for name in ("version", "artifact_url", "environment") if name in options}
    return {
        **{f"rke2_{role}_{name}": value for name, value in options.items()},
        **{f"rke2_common_{name}": value for name, value in shared.items()},
        **{f"{name}_data_dir": data_dir for name in ("rke2_common", "rke2_backup", "rke2_restore", "kured")},
        "rke2_common_images": (baked_archives if host.get("bakes") else node_images)(spec, version) if version else [],
    }


def ticket_content(variables: Mapping[str, Any], name: str) -> dict[str, Any]:
    """The files that the role rke2_agent would write with these variables, as pxe_ticket takes them."""
    given = {key: variables[f"rke2_agent_{key}"] for key in service.OPTIONS if f"rke2_agent_{key}" in variables}
    options = service.read("agent", {**given, "node_name": name})
    distribution, files = options["distribution"], options["files"]
    url = configuration.register_url(options["endpoint"] or options["servers"][0]["address"], distribution)
    registration = configuration.registration(options["config"], options["labels"], options["taints"], url)
    beside = {
        configuration.REGISTRATION: configuration.first_line(options) + configuration.to_yaml(registration),
        configuration.BROUGHT: "".join(f"{path}\n" for path in sorted(files)),
    }
    texts = {**configuration.texts(options), **{f"{distribution.config_dir}/{key}": beside[key] for key in beside}}
    return {
        "files": {**files, **{path: text for path, text in texts.items() if text}},
        "token_file": configuration.settings(options)["token-file"],
        "unit": distribution.units["agent"],
    }


def _may_hold_a_cluster(state: State) -> bool:
    """A server that was reached once and can't be looked at now; or a VM whose name a dead PVE node keeps to itself."""
    silent = [
        host
        for host in state["hosts"]
        if host["role"] == "server" and host["exists"] and host["state"] != "installing"
        if host["name"] not in state["connected"]
    ]
    return bool(silent) or any(not vm["name"] for vm in state["existing"])


def _kured_options(spec: Spec, hosts: list[Host]) -> dict[str, Any]:
    wish = spec["kured"]
    window = (minutes(wish["end_time"]) - minutes(wish["start_time"])) % 1440
    nodes = [host for host in hosts if host["role"] in ("server", "agent")]
    return {
        "kured_chart": wish["chart_url"] or "kured",
        "kured_start_time": wish["start_time"],
        "kured_end_time": wish["end_time"],
        "kured_time_zone": wish["time_zone"],
        "kured_reboot_days": [day[:2] for day in wish["days"]],
        # A node that looks less often can miss the window.
        "kured_period": f"{max(1, min(15, window // 2))}m",
        # Else nobody would run the job that installs it.
        "kured_on_tainted": all(host["taints"] for host in nodes),
    }


def power_switch(host: Host, declared: Mapping | None, pool: Mapping | None = None) -> dict[str, Any]:
    """How a host is switched, as machine_power takes it; empty where nothing can. See find_power for the rest."""
    if not host["metal"]:
        return {"driver": "proxmox"}
    power = find_power(host, declared, pool)
    # A magic packet can't switch anything off, and nobody is asked to.
    return {} if power.get("driver", "manual") in ("wol", "manual") else power
