# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller finds out about add-ons before anything is changed, and what it hands to the servers."""

from __future__ import annotations

import errno
import hashlib
import json
import socket
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ..module_utils._cluster.addons import addon_secrets, desired_addons, git_folder
from ..module_utils._cluster.spec import rke2_files
from ..module_utils._cluster.spec.check_addons import keys_by_url
from ..module_utils._cluster.spec.normal import normalise
from ..module_utils._cluster.spec.services import PATH, overlap, service_ranges
from ..module_utils._common.formats import addresses_in, in_ranges, parse_range
from ..module_utils._common.values import Problem, problem
from ..module_utils._node import release
from ..module_utils._proxmox.api.privileges import lack_text
from .git import find_repository_error
from .run import Run

# In the cluster's record: what has passed the checks from outside. Our own services answer at their addresses later,
# and a source that was left may be gone.
CHECKED = "addons_checked"


def server_variables(run: Run) -> dict[str, Any]:
    """Options of the module rke2_addons."""
    whole = normalise(run.variables)
    path = Path(whole["storage_api"]["ca_path"] or "").expanduser()
    secrets = addon_secrets(whole, path.read_text(encoding="utf-8") if path.is_file() else "")
    return {
        "addons": desired_addons(run.spec, secrets),
        "secrets": secrets,
        "reset": run.spec["gitops_reset"],
        "environment": rke2_files.environment(run.spec),
    }


def checked_values(run: Run, before: Mapping[str, Any]) -> dict[str, Any]:
    """The record's entry once the checks have passed. Older addresses stay until the add-ons are as desired."""
    wish = normalise(run.variables)["gitops"]
    # With a target the key may change when the source is gone.
    about = [wish["tool"], wish["source"], None if wish["target"]["url"] else [wish["key"], wish["known_hosts"]]]
    found = {
        "addresses": sorted({*before.get("addresses", []), *service_ranges(run.spec)}),
        "git": wish["tool"] and hashlib.sha256(json.dumps(about, sort_keys=True).encode()).hexdigest()[:8],
        "manifests": sorted(each["url"] for each in desired_addons(run.spec) if each["url"]),
    }
    return {CHECKED: {key: value for key, value in found.items() if value} or None}


def addon_errors(run: Run) -> list[Problem]:
    """All that the network, the git server, Proxmox VE and the manifests' servers say against the add-ons."""
    if not desired_addons(run.spec):
        return []
    offline = run.state["offline"]
    can_read = not offline and not run.state["nonce"] and (run.has_proxmox or run.state["relays"])
    record = (run.store.read().get("record") or {}) if can_read else run.state["record"]
    before = record.get(CHECKED) or {}
    now = checked_values(run, before)[CHECKED] or {}
    found = list(_lease_errors(run))
    # Without the record nobody knows which addresses are ours by now, or whether the source was left for the target.
    found += [] if offline else [*_address_errors(run, before.get("addresses", [])), *_token_errors(run)]
    may_be_gone = offline and run.spec["gitops"]["target"]["url"]
    if now.get("git") and not may_be_gone and (now["git"] != before.get("git") or run.spec["gitops_reset"]):
        wish = normalise(run.variables)["gitops"]
        key = keys_by_url(wish)[wish["source"]["url"]]
        found += find_repository_error(wish, key, git_folder(wish), Path(run.state["folder"]))
    new = [each for each in desired_addons(run.spec) if each["url"] and each["url"] not in before.get("manifests", [])]
    return found + [error for each in new if run.spec["release_check"] for error in _manifest_errors(run, each)]


def _manifest_errors(run: Run, addon: Mapping[str, Any]) -> Iterator[Problem]:
    try:
        status = release.get(release.connect(), addon["url"], method="HEAD")[0]
        words = f"{addon['url']} answers {status}" if status != 200 else ""
    except release.ReleaseError as error:
        words = error.words
    if words:
        fix = "run mirror again" if run.spec["mirror"] else f"name another place in slipway_addon_urls.{addon['name']}"
        yield problem(addon["variable"], f"the manifest of {addon['name']} can't be had: {words}", fix)


def _lease_errors(run: Run) -> Iterator[Problem]:
    for server in run.groups.get("control_server", []):
        bounds = run.host_variable(server, "pxe_server_range") or {}
        leases = f"{bounds.get('first')}-{bounds.get('last')}"
        if run.host_variable(server, "pxe_server_mode") == "server" and parse_range(leases):
            for each in (each for each in service_ranges(run.spec) if overlap(each, leases)):
                words = f"{each} overlaps with {leases}, which the boot server {server} leases"
                yield problem(PATH, words, "change one of them; the other is pxe_server_range")


def _answers(address: str) -> bool:
    """Return whether a machine uses the address. One that refuses the connection counts too."""
    try:
        with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as connection:
            connection.settimeout(1.5)
            return connection.connect_ex((address, 22)) in (0, errno.ECONNREFUSED)
    except OSError:  # for example, IPv6 is disabled on the controller; a server checks the address again later
        return False


def _address_errors(run: Run, ours: list[str]) -> Iterator[Problem]:
    """A router's DHCP range can't be read, only probed. A server asks once more, by ARP, before it installs."""
    asked = [each for each in addresses_in(service_ranges(run.spec)) if not in_ranges(each, ours)]
    with ThreadPoolExecutor(128) as pool:
        taken = [address for address, answers in zip(asked, pool.map(_answers, asked)) if answers]
    # Where all answer, it is a firewall on the way.
    if taken and len(taken) < len(asked):
        fix = "choose other addresses, and keep them out of your router's DHCP range"
        yield problem(PATH, f"somebody answers at {', '.join(taken)}", fix)


def _token_errors(run: Run) -> Iterator[Problem]:
    storage, path = run.spec["storage"]["proxmox"]["storage"], "slipway_storage_api"
    if not storage:
        return
    # Nothing of it may come from the environment, which the driver doesn't have.
    unsaid = {"api_password": "", "fingerprint": "", "ca_path": "", "validate_certs": True, "api_port": 8006}
    api = {key: value for key, value in normalise(run.variables)["storage_api"].items() if value is not None}
    needs = {"pool": run.spec["proxmox"]["pool"], "volumes": [storage]}
    answer = run.module("proxmox_cluster_info", **{**unsaid, **api}, needs=needs, required=False)
    if "nodes" not in answer:
        yield problem(path, answer["msg"].rstrip("."), "correct it, or have setup_proxmox make it anew")
    for lack in answer.get("missing_privileges", []):
        yield problem(path, lack_text(lack), "run setup_proxmox again, as an administrator")
    for name in run.spec["proxmox"]["nodes"] if answer.get("missing_privileges") == [] else ():
        node = answer["nodes"].get(name) or {}
        if node.get("online") and "images" not in (node["storages"].get(storage) or {}).get("content", []):
            words = f"PVE node {name} has no storage {storage} for disks"
            yield problem("slipway_storage.proxmox.storage", words, "name one that all these nodes have")
