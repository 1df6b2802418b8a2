# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove that the cluster is as desired, and report."""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from ..module_utils._cluster import hosts as planned
from ..module_utils._cluster.addons import desired_addons
from ..module_utils._cluster.host_variables import host_variables
from ..module_utils._cluster.report import phase_seconds, replay_words, report_hosts, report_notes, report_text
from ..module_utils._cluster.spec.normal import distribution_in
from ..module_utils._cluster.takeover import TAKING_OVER, list_candidates
from ..module_utils._node.logs import masked
from .addons import CHECKED, checked_values
from .run import Refusal, Run, read_phases, real_path
from .tickets import list_tickets

# 401 is what a healthy API server says without credentials, unless anonymous requests are allowed.
HEALTHY = (200, 401, 403)
TRIES, PAUSE = 12, 5


def verify(run: Run) -> None:
    """Fetch the kubeconfig, and ask the API through the end point."""
    views = run.registered("slipway__verified")
    if not views or run.is_check:
        return
    (name, view), *_others = views.items()
    if view["problems"]:
        raise Refusal(f"The cluster is not as desired: {'; '.join(view['problems'])}.")
    if run.registered("addons_result") and (exact := checked_values(run, {})) != {
        CHECKED: run.state["record"].get(CHECKED)
    }:
        run.keep(**exact)
    if run.state["record"].get(TAKING_OVER) and not run.spec["limit"]:
        run.keep(**{TAKING_OVER: None})
    run.state["verified"] = {"nodes": view["nodes"], "etcd": view["etcd"]}
    text = base64.b64decode(run.registered("slipway__kubeconfig")[name]["content"]).decode()
    config = yaml.safe_load(text)
    url = planned.api_url(run.spec, run.hosts)
    for each in config["clusters"]:
        each["cluster"]["server"] = url
    name = run.spec["kubeconfig"] or f"{run.cluster}.kubeconfig"
    run.state["kubeconfig"] = write_private_file(run, name, yaml.safe_dump(config, sort_keys=False))
    holders = planned.holders(run.hosts, run.spec, run.state["record"])
    balancers = [each["name"] for each in holders if each["name"] not in run.state.get("gone", [])]
    if balancers:
        run.state["holder"] = _single_holder(run, balancers)
    authority = Path(run.state["folder"]) / "cluster-ca.pem"
    authority.write_bytes(base64.b64decode(config["clusters"][0]["cluster"]["certificate-authority-data"]))
    run.state["api_status"] = _ask_api(run, url, authority)
    if run.spec["endpoint"]["mode"] == "external":  # nobody else has tried the port by which nodes join
        ports = distribution_in(run.spec)
        _ask_api(run, url.replace(f":{ports.api_port}", f":{ports.register_port}"), authority, "ping")
    for probe in run.registered("probe_result").values():
        if probe.get("msg"):
            raise Refusal(f"{probe['msg']}\nTo look for yourself: KUBECONFIG={run.state['kubeconfig']}")


def write_private_file(run: Run, name: str, text: str) -> str:
    """Write a file of the user's that holds an administrator's key or the like, and give its path."""
    path = Path(real_path(name))
    if not path.is_file() or path.read_text(encoding="utf-8") != text:
        run.changed = True
        if not run.is_check:
            _write_file(path, text, private=True)
    return str(path)


def _write_file(path: Path, text: str, private: bool = False) -> None:
    """Write a file that the user has named, and create its directory. A private file gets the mode 0600."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        if private:
            path.touch(mode=0o600)
            if path.is_file():  # never change the mode of a directory or of /dev/null
                path.chmod(0o600)
        path.write_text(text, encoding="utf-8")
    except OSError as error:
        raise Refusal(
            f"Unable to write {path} on the controller: {error.strerror}. Hint: choose the path of a file that you may"
            " write, and run the playbook again."
        ) from error


def _single_holder(run: Run, balancers: list[str]) -> str:
    holders = [name for name, holds in run.registered("loadbalancer_holds", balancers).items() if holds]
    if len(holders) != 1:
        raise Refusal(
            f"The virtual address is held by {' and '.join(holders) or 'no machine'}; it must be exactly one."
            " Look at 'journalctl -u keepalived -u haproxy' there, and see that IP protocol 112 passes between them."
        )
    return holders[0]


def _ask_api(run: Run, url: str, authority: Path, page: str = "readyz") -> int:
    """The status of the API's answer through the end point, without credentials."""
    options = {"url": f"{url}/{page}", "ca_path": str(authority), "timeout": 10, "use_proxy": False}
    answer: dict[str, Any] = {}
    for _attempt in range(TRIES):
        answer = run.module("ansible.builtin.uri", required=False, status_code=list(HEALTHY), **options)
        if answer.get("status") in HEALTHY:
            return answer["status"]
        time.sleep(PAUSE)
    why = "A server has a certificate that is not for this address; site gives it one that is."
    if "certificate" not in answer["msg"]:
        why = (
            "Look at 'journalctl -u rke2-server' on the servers; a load balancer of your own has to pass TCP 6443 and"
            " 9345 on to each of them."
        )
    raise Refusal(f"{url} can't be used: {answer['msg']}. {distribution_in(run.spec).reword(why)}")


def report_run(run: Run) -> None:
    """Give the run lock back, and gather the report."""
    phases = read_phases(run)
    run.close()
    report = _report(run, phases)
    write_report(run, report)
    run.state["report"] = report
    settings = report.get("settings")
    shown = yaml.safe_dump(settings, sort_keys=False, width=120) + "\n" if settings else ""
    run.state["text"] = shown + report_text(report)
    run.state["failure"] = "\n".join(each["error"]["msg"] for each in report["failed"])


def write_report(run: Run, report: dict[str, Any]) -> None:
    name = run.variable("slipway_report_file")
    if name:
        text = json.dumps(report, indent=4, sort_keys=True, default=str) + "\n"
        _write_file(Path(real_path(name)), text)


def _report(run: Run, phases: list[dict[str, Any]]) -> dict[str, Any]:
    state, spec = run.state, run.spec
    verified = state.get("verified", {})
    seen = verified.get("nodes") or next(
        (view["nodes"] for view in run.registered("slipway__members").values() if view.get("available")), []
    )
    outcomes = state.get("outcomes", [])
    backup: dict[str, Any] = next(iter(run.registered("rke2_backup_made").values()), {})
    report = {
        "verb": state["verb"],
        "cluster": spec["cluster"],
        "version": state.get("version", ""),
        "check_mode": run.is_check,
        "seconds": phase_seconds(phases, time.time()),
        "machines": report_hosts(run.hosts, outcomes, seen),
        "failed": [each for each in outcomes if each["action"] == "failed"],
        "foreign": [each["name"] for each in state.get("found", {}).get("foreign", [])],
        "nodes": verified.get("nodes", []),
        "etcd": verified.get("etcd", {}),
        "vip": {
            "address": spec["endpoint"]["vip"] or "",
            "holder": state.get("holder", ""),
            "api_status": state.get("api_status"),
            "moves": state.get("moves", []),
        },
        "api_url": planned.api_url(spec, run.hosts),
        "kubeconfig": state.get("kubeconfig", ""),
    }
    addons, probe = (next(iter(run.registered(name).values()), {}) for name in ("addons_result", "probe_result"))
    report.update(addons=addons.get("addons", []), tried=list(probe.get("passed", {}).values()))
    if state["verb"] == "preflight":
        report["addons"] = [
            {"name": each["name"], "verb": "", "text": "", "summary": each["text"], "problems": []}
            for each in desired_addons(spec)
        ]
        report["settings"] = _settings(run)
    differs = {**run.registered("rke2_server_config_differs"), **run.registered("rke2_agent_config_differs")}
    outdated = [name for name, each in differs.items() if each]
    snapshots = run.registered("rke2_backup_newest")
    newest = max(map(int, snapshots.values()), default=0)
    age = None if not snapshots else (time.time() - newest) / 3600 if newest else -1
    report["notes"] = [*state["notes"], *report_notes(report, state, seen, outdated, backup, age)]
    refusals = [f"site would refuse: {each}" for each in addons.get("refusals", [])]
    report["notes"] += [*refusals, *addons.get("notes", []), *probe.get("notes", [])]
    report["notes"] += [f"{each['name']}: {replay_words(each)}" for each in list_tickets(run) if each["refused"]]
    report["next"] = _next_commands(run, report["kubeconfig"], backup)
    return report


def _settings(run: Run) -> dict[str, dict[str, Any]]:
    """All options of roles that the chosen hosts get, by host, without secrets."""
    state = {**run.state, "connected": [host["name"] for host in run.hosts], "install_version": run.state["version"]}
    found = {}
    for host in run.hosts:
        if host["name"] in run.state["chosen"]:
            options = {**host_variables(host, run.spec, state), "slipway_proxmox_api": {}}
            found[host["name"]] = _shown("", dict(sorted(options.items())))
    return found


def _shown(name: str, value: Any) -> Any:
    """A value without what may be secret in it."""
    if isinstance(value, Mapping):
        hidden = name.endswith(("_registries", "_files", "_manifests"))
        given = {key: each for key, each in value.items() if each not in (None, "", [], {})}
        return {key: "(not shown)" if hidden else _shown(key, each) for key, each in given.items()}
    if isinstance(value, list):
        return [_shown(name, each) for each in value]
    return masked(value) if isinstance(value, str) else value


def _next_commands(run: Run, kubeconfig: str, backup: dict[str, Any]) -> list[str]:
    verb, command = run.state["verb"], run.state["command"]
    if verb == "migrate_ingress" and run.state["next_stage"] and not run.is_check:
        return [f"set slipway_ingress_migration: {run.state['next_stage']}, then {command}.migrate_ingress"]
    if kubeconfig:
        return [f"KUBECONFIG={kubeconfig} kubectl get nodes"]
    if verb == "add_host" and not run.is_check:
        return [f"{command}.join_host -e slipway_target_hosts={','.join(run.state['chosen'])}"]
    if backup:
        key = "-e slipway_backup_key_file=..."
        return [f"{command}.restore -e slipway_restore_from={backup['file']} -e slipway_confirm={run.cluster} {key}"]
    # Without it, the suggested command would work on hosts that the user has excluded.
    limit = f" -e slipway_limit={','.join(run.spec['limit'])}" if run.spec["limit"] else ""
    if verb == "provision":
        file = run.spec["inventory_file"]
        return [f"{command}.configure{limit}" + (f" -e slipway_inventory_file={file}" if file else "")]
    if verb == "preflight" or (verb == "bake" and not run.is_check):
        return [f"{command}.site{limit}"]
    if list_candidates(run.state["inventory"]) and not run.is_check:
        return [f"{command}.site --check --diff"]
    return [f"{command}.{verb}{limit}"] if run.is_check else []
