# SPDX-License-Identifier: GPL-3.0-or-later
"""Making the cluster's hosts hosts of the run, over SSH that is verified from the first packet on.

SSH host keys are learnt out of band: by the guest agent through the Proxmox API, or from the boot server, which the
installers have called back with them.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants as C

from ..module_utils._cluster.host_variables import host_variables, power_switch, ticket_content
from ..module_utils._cluster.hosts import (
    ON_SERVERS,
    SET_ASIDE,
    certificate_names,
    helper_of,
    holds_vip,
    limit_machines,
    machine_groups,
)
from ..module_utils._cluster.rke2_host import rke2_settings
from ..module_utils._cluster.scope import Scope, idle_refusal
from ..module_utils._cluster.spec.check_nodes import preflight_peers
from ..module_utils._cluster.spec.declared import in_inventory, wanted_role
from ..module_utils._cluster.spec.normal import distribution_in
from ..module_utils._cluster.spec.schema import INVENTORY
from ..module_utils._cluster.takeover import list_candidates
from ..module_utils._cluster.verbs.table import VERBS
from ..module_utils._common.formats import seconds
from ..module_utils._netboot.machines import bare_metal_host_keys
from .addons import server_variables
from .run import Run, refuse
from .tags import tag_new_hosts

# Groups that plays may name although a plan puts no host into them.
GROUPS = (
    "slipway_targets", "slipway_steps", "slipway_deleted", "slipway_leaving_agents", "slipway_leaving_servers",
    "slipway_leaving_balancers", "slipway_forget_servers", "slipway_forget_balancers", "slipway_certificate_outdated",
    "slipway_restored", "slipway_reboot_lock", "slipway_members", "slipway_updating", "slipway_verifier",
    "slipway_cut_off", "slipway_snapshot", "slipway_holders", "slipway_old_holders", "slipway_new_holders",
    "slipway_retiring", "slipway_migrating", "slipway_taken_over", "slipway_self_joining",
)  # fmt: skip


def connect(run: Run) -> None:
    """Learn the SSH host keys of the hosts that the verb needs, and choose the ones to connect to."""
    if run.state["verb"] == "site" and (names := list_candidates(run.state["inventory"])):
        # They get their marks, and no play after this one has a host.
        run.state.update(host_keys={}, connected=[], targets=[], groups=list(GROUPS))
        run.tell(dict.fromkeys(names, {"groups": ["slipway_taken_over"], "variables": {}}))
        return
    scope = VERBS[run.state["verb"]].scope(run.state, run.spec)
    hosts = _hosts_to_reach(run, scope)
    # delete_host alone tries them, to take Kubernetes off a machine that stays.
    unreached = [host for host in hosts if host.get("joins_itself") and run.state["verb"] != "delete_host"]
    hosts = [host for host in hosts if host not in unreached]
    agents = [host["name"] for host in unreached if host["role"] == "agent"]
    run.state["self_joining"] = [name for name in agents if not scope.targets or name in scope.targets]
    keys = _learn_keys(run, scope, hosts)
    silent = [name for name, each in keys.items() if each.get("skipped")]
    if silent:
        run.state["announcement"] = (
            f"{', '.join(silent)} can't be asked for SSH host keys, and this run goes on without: it doesn't work on"
            " them. See what is wrong there with status."
        )
    found = {name: each for name, each in keys.items() if name not in silent}
    _write_known_hosts(run, found)
    names = [host["name"] for host in hosts if host["name"] not in silent]
    run.state.update(
        host_keys=found,
        connected=names,
        targets=[name for name in names if not scope.targets or name in scope.targets],
        groups=list(GROUPS),
        told={},
        telling=names,
    )
    refuse(idle_refusal(run.state, run.spec))
    tag_new_hosts(run)


def _hosts_to_reach(run: Run, scope: Scope) -> list[dict[str, Any]]:
    """Hosts that run, and those that this run has started; not those that failed, and none that is set aside."""
    running = run.state.get("running") or [vm["name"] for vm in run.state["existing"] if vm["status"] == "running"]
    up = {*running, *run.state.get("started", []), *scope.stopped}
    failed = [each["name"] for each in run.state.get("outcomes", []) if each["action"] == "failed"]
    hosts = [
        host
        for host in run.hosts
        if host["name"] in up and host["name"] not in failed
        if scope.allows_silence or host["state"] not in SET_ASIDE
    ]
    return limit_machines(hosts, scope.reach, run.cluster)


def _learn_keys(run: Run, scope: Scope, hosts: list[dict[str, Any]]) -> dict[str, dict[str, Any]]:
    """SSH host keys by host: {address, keys}; skipped is True for a host that isn't worked on and doesn't answer."""
    if run.state["offline"]:
        return run.state["host_keys"]
    names = [host["name"] for host in hosts]
    # A VM may have outlived its entry on the boot server.
    netbooted = {host["name"] for host in hosts if host["boot"] == "pxe"}
    called_back = bare_metal_host_keys([each for each in run.boot_machines if each["host_keys"]], netbooted)
    virtual = [host["name"] for host in hosts if not host["metal"] and host["name"] not in called_back]
    if not virtual:
        return called_back
    by_agent = run.spec["ssh"]["host_key_source"] == "agent"
    optional = [name for name in virtual if scope.targets and name not in scope.targets]
    answer = run.proxmox(
        "proxmox_host_keys",
        check=False,
        cluster=run.cluster,
        names=virtual,
        timeout=_patience(run, scope),
        fail=by_agent and not scope.allows_silence,
        optional_names=[] if scope.allows_silence else optional,
    )
    skipped = {name: {"skipped": True} for name in answer["failed_hosts"] if by_agent and name in optional}
    found = {**answer["hosts"], **called_back, **({} if scope.allows_silence else skipped)}
    return {name: each for name, each in found.items() if name in names}


def _patience(run: Run, scope: Scope) -> int:
    """Seconds for the guest agents to answer. A new VM updates itself before it can install its agent."""
    if run.state["verb"] in ("status", "plan"):
        return 15
    if scope.allows_silence:
        return 60
    new = any(each["action"] == "created" for each in run.state.get("outcomes", []))
    return 900 if new or any(host["state"] == "installing" for host in run.hosts) else 300


def learn_host_keys(run: Run, host: str) -> None:
    """Of a VM that was silent when the run connected, once it has been started."""
    answer = run.proxmox("proxmox_host_keys", cluster=run.cluster, names=[host], timeout=600)
    _write_known_hosts(run, answer["hosts"])


def _write_known_hosts(run: Run, keys: Mapping[str, Mapping[str, Any]]) -> None:
    port = run.spec["ssh"]["port"]
    lines = []
    for each in keys.values():
        address = each["address"] if port == 22 else f"[{each['address']}]:{port}"
        lines += [f"{address} {key}\n" for key in each["keys"]]
    path = Path(run.state["folder"]) / "known_hosts"
    path.touch(mode=0o600)
    with path.open("a", encoding="utf-8") as file:
        file.writelines(lines)


def add_host(run: Run, host: str) -> dict[str, Any]:
    """A host of the plan as ansible.builtin.add_host takes one: its groups, connection and roles' options."""
    planned = next((each for each in run.hosts if each["name"] == host), None)
    told = run.state.get("told", {}).get(host, {"groups": [], "variables": {}})
    if planned is None:  # a node whose machine is gone
        return {"add_host": {"host_name": host, "groups": told["groups"], "host_vars": told["variables"]}}
    groups = [*machine_groups(planned, run.cluster), *told["groups"]]
    groups += ["slipway_connected"] if host in run.connected else []
    groups += ["slipway_holders"] if host in run.connected and holds_vip(planned, run.spec, run.state["record"]) else []
    if host in run.state.get("targets", ()):
        groups += ["slipway_targets", *(["slipway_updating"] if run.spec["auto_reboot"]["enabled"] else [])]
    state = {**run.state, "proxmox_api": run.variable("slipway_proxmox_api", {})}
    variables = {
        **_connection(run, planned),
        **host_variables(planned, run.spec, state),
        # It may hold a password, so the state doesn't have it.
        "slipway_switch": power_switch(
            planned,
            run.variables.get(INVENTORY if in_inventory(planned) else "slipway_hosts"),
            run.variables.get("slipway_pool"),
        ),
        **_run_variables(run, planned),
        **told["variables"],
    }
    if "slipway_self_joining" in groups:
        variables["slipway_join"] = {
            "content": ticket_content(variables, host),
            "server": run.state["kubectl_host"] or next(name for name in run.names("server") if name in run.connected),
            "boot_server": run.variable("boot_server"),
            # For half of this time it is handed out, and the other half is left for the join.
            "ttl": 0 if planned["each_boot"] else 2 * variables["slipway_node_timeout"],
        }
    return {"add_host": {"host_name": host, "groups": groups, "host_vars": variables}}


def _run_variables(run: Run, host: Mapping[str, Any]) -> dict[str, Any]:
    """What the plays of the run itself read about a host, beside the options of the roles."""
    spec, state, kind = run.spec, run.state, VERBS[run.state["verb"]]
    rolling, distribution = spec["rolling"], distribution_in(spec)
    drain, patience = seconds(rolling["drain_timeout"]), seconds(rolling["node_timeout"])
    return {
        "slipway_cluster": run.cluster,
        "slipway_verb": state["verb"],
        "slipway_version": state.get("install_version", ""),
        "slipway_looks": _looks(run, host),
        "slipway_leaving": state["chosen"] if state["verb"] in ("site", "delete_host", "repair") else [],
        "slipway_installed": False,
        # Names that playbooks need of the distribution, here so that none of them spells it.
        "slipway_names": {
            "unit": distribution.units.get(host["role"], ""),
            "config": f"{distribution.config_dir}/config.yaml",
            "kubeconfig": distribution.kubeconfig,
        },
        "slipway_has_kured": spec["kured"]["enabled"],
        "slipway_addons": server_variables(run)
        if host["role"] == "server" and (kind.addons or kind.shows_addons)
        else {},
        "slipway_holds_kured": False,
        # Whether a server gives the virtual address away before it goes down.
        "slipway_hands_over": host["role"] == "server"
        and bool(state["record"].get(ON_SERVERS))
        and holds_vip(host, spec, state["record"]),
        "slipway_new_window": spec["auto_reboot"]["enabled"] and not spec["replace"],
        "slipway_kubectl_host": helper_of(host["name"], run.registered("slipway__members")),
        "slipway_drain_timeout": drain,
        "slipway_drain_force": rolling["drain_force"],
        "slipway_node_timeout": patience,
        # Longer than anything that is done to one node.
        "slipway_reboot_lock_ttl": drain + 2 * patience + 3600,
    }


def _looks(run: Run, host: Mapping[str, Any]) -> dict[str, Any]:
    """What to look at on a host before the plan is made."""
    spec, name = run.spec, host["name"]
    known = [each for each in run.hosts if each["name"] in run.connected]
    new = [each for each in known if each["name"] in run.state["targets"] and each["state"] != "joined"]
    role = wanted_role(host, spec)
    preflight: dict[str, Any] = {}
    if new and spec["node"]["checks"] and name in run.connected:
        node = rke2_settings(host, spec, role) if role in ("server", "agent") else {"named_files": []}
        preflight = {
            "peers": preflight_peers(name, known, spec),
            "files": node["named_files"],
            "policy": spec["distribution"],
            "disk": distribution_in(spec).data_dir if role == "server" and host["state"] != "joined" else "",
        }
    begun = [each["name"] for each in run.state.get("outcomes", []) if each["action"] != "unchanged"]
    return {
        "is_booting": name in begun,
        "preflight": preflight,
        # New servers have to match those that run.
        "config": host["state"] == "joined" and any(each["role"] == "server" for each in new),
        "vip": spec["endpoint"]["vip"] or "",
        "names": certificate_names(spec),
        "proxy_protocol": spec["loadbalancer"]["publish_clients"],
    }


def _connection(run: Run, host: Mapping[str, Any]) -> dict[str, Any]:
    """Machines of the inventory have their own."""
    if in_inventory(host):
        return {"slipway_claim": {"cluster": run.cluster, "id": run.state["cluster_id"], "name": host["name"]}}
    ssh = run.spec["ssh"]
    known = [f"UserKnownHostsFile={run.state['folder']}/known_hosts", "GlobalKnownHostsFile=/dev/null"]
    return {
        "ansible_host": host["address"],
        "ansible_port": ssh["port"],
        "ansible_user": ssh["user"],
        **({"ansible_ssh_private_key_file": ssh["private_key_file"]} if ssh["private_key_file"] else {}),
        **ssh_options(run, run.variable("ansible_ssh_args"), *known),
        "ansible_become": True,
    }


def ssh_options(run: Run, given: str | None, *more: str, checks_keys: bool = True) -> dict[str, Any]:
    """Variables that put our options of ssh before the user's ansible_ssh_args, which are given."""
    given = given or C.config.get_config_value("ssh_args", plugin_type="connection", plugin_name="ssh")
    # Before all other options, since the first one counts: AWX switches the check of host keys off. Options of the
    # user's in ansible_ssh_common_args, such as a jump host, stay. A host that freezes, or loses its network, in the
    # middle of a task would hold the run for ever.
    options = ["ServerAliveInterval=15", "ServerAliveCountMax=3", *more]
    if checks_keys:
        accepts = run.spec["ssh"]["host_key_source"] == "accept_new"
        options.append(f"StrictHostKeyChecking={'accept-new' if accepts else 'yes'}")
    return {
        "ansible_ssh_args": " ".join([*(f"-o {option}" for option in options), given or ""]),
        "ansible_control_path_dir": run.state["folder"],
    }
