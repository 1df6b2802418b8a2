# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. A machine that exists already: what is on it, and whose it is (Python >= 3.8, standard library only)."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from .._common.distribution import K3S, RKE2
from . import host, loadbalancer, takeover, vip
from .settings import CLAIM, ORIGINALS, Machine, SettingsError

FOLDER = str(Path(CLAIM).parent)
# Files, or folders that are not empty, and what they stand for.
TRACES = {
    "RKE2": (f"{RKE2.config_dir}/config.yaml", f"{RKE2.data_dir}/agent", f"{RKE2.data_dir}/server"),
    "k3s": (K3S.data_dir,),
    "k0s": ("/var/lib/k0s",),
    "MicroK8s": ("/var/snap/microk8s/current",),
    "Kubernetes by kubeadm or the like": ("/etc/kubernetes/kubelet.conf", "/etc/kubernetes/manifests"),
    "containers of Docker": ("/var/lib/docker/containers",),
}
# Processes, as the kernel cuts their names.
PROGRAMS = {"kubelet": "a kubelet", "containerd-shim": "containers", "conmon": "containers", "lxc-start": "containers"}
# Of nftables; RKE2's uninstaller knows iptables only.
TABLES = re.compile(r"^table (\S+ (?:kube-proxy|flannel-ipv[46]|cni_hostport|calico))$", re.MULTILINE)


def read_claim(machine: Machine) -> dict[str, str]:
    """cluster, id and name; empty for a machine that is nobody's."""
    return json.loads(machine.read(CLAIM) or "{}")


def find_occupants(machine: Machine) -> Iterator[str]:
    """What a node would destroy, or fight with."""
    for what, paths in TRACES.items():
        there = [name for name in paths if machine.path(name).is_file() or any(machine.path(name).glob("*"))]
        if there:
            yield f"{what} ({there[0]})"
    running = {host.read(path).strip() for path in machine.path("/proc").glob("[0-9]*/comm")}
    yield from (f"{what} (the process {name})" for name, what in PROGRAMS.items() if name in running)


def find_daemons(machine: Machine) -> dict[str, str]:
    """Configurations of keepalived and haproxy that somebody else has put to use, by daemon."""
    used = re.compile(r"^\s*(vrrp_instance|virtual_server|frontend|listen|include)\b", re.MULTILINE)
    units = host.show_units(machine.run, loadbalancer.CONFIGS)
    return {
        daemon: path
        for daemon, path in loadbalancer.CONFIGS.items()
        if used.search(machine.read(path)) and not machine.path(loadbalancer.UNITS[daemon]).exists()
        # Some packages bring an example that nobody has switched on.
        if any(units.get(daemon, {}).get(key) for key in ("running", "enabled"))
    }


def describe(machine: Machine, virtual: str) -> dict[str, Any]:
    """What machine_info returns."""
    claim, links = read_claim(machine), vip.links(machine.run)
    routes = [machine.run(["ip", "-json", family, "route", "show", "default"])[1] for family in ("-4", "-6")]
    ways_out = [route.get("dev") for text in routes for route in json.loads(text or "[]")[:1]]
    addresses = [
        {
            "address": each["local"],
            "prefix": each["prefixlen"],
            "interface": link["ifname"],
            "way_out": link["ifname"] in ways_out[:1],
            "leased": bool(each.get("dynamic")),
        }
        for link in links
        for each in link.get("addr_info", [])
        if each.get("scope") == "global" and not each.get("temporary")
    ]
    card = vip.interface_near(links, virtual) if virtual and not claim else ""
    return {
        "claim": claim,
        "addresses": addresses,
        "occupants": [] if claim else list(find_occupants(machine)),
        "k3s": takeover.describe(machine),
        "daemons": find_daemons(machine),
        "is_holder": machine.path(loadbalancer.WATCH_UNIT).exists(),
        "vip_answers": sorted(vip.ask(card, [virtual], *vip.PACE)[virtual]) if card else [],
    }


def claim_machine(machine: Machine, claim: Mapping[str, str]) -> None:
    """Mark it as a host of a cluster. From then on Machine.write keeps what it replaces."""
    if not read_claim(machine):
        machine.changes.append(f"write {CLAIM}")
        if machine.check:
            return
        machine.path(FOLDER).mkdir(mode=0o700, exist_ok=True)
        new = machine.path(f"{CLAIM}.{claim['id']}")
        new.write_text(json.dumps(claim), encoding="utf-8")
        # A link can't replace a file: of two clusters that ask at once, one gets the machine.
        with contextlib.suppress(FileExistsError):
            os.link(new, machine.path(CLAIM))
        new.unlink()
    _insist_on(machine, claim)
    takeover.keep_tokens(machine)


def _insist_on(machine: Machine, claim: Mapping[str, str]) -> None:
    found = read_claim(machine)
    if found != claim:
        raise SettingsError(f"This machine is {found['name']} of the cluster {found['cluster']} ({CLAIM}).")


def release_machine(machine: Machine, claim: Mapping[str, str]) -> None:
    """Put back the files that were there before the claim, then remove that. What somebody has edited since stays."""
    if not read_claim(machine):
        return
    _insist_on(machine, claim)
    originals = json.loads(machine.read(ORIGINALS) or "{}")
    for path in originals:
        unit = re.fullmatch(r"/etc/systemd/system/([^/]+\.(?:service|timer))(?:\.d/slipway\.conf)?", path)
        if unit:
            machine.unit(unit[1], on=False)
    for path, was in originals.items():
        if host.digest(machine.read(path)) == was["written"]:
            machine.write(path, was["text"], was["mode"], secret=True)
        elif machine.path(path).exists() and machine.read(path) != was["text"]:
            machine.warnings.append(f"{path} was edited since the cluster wrote it, and stays as it is.")
    for table in TABLES.findall(machine.run(["nft", "list", "tables"])[1]) if machine.has("nft") else ():
        machine.do(f"delete the rules of {table}", "nft", "delete", "table", *table.split())
    machine.do("read the units again", "systemctl", "daemon-reload")
    machine.changes.append(f"remove {CLAIM}")
    if machine.check:
        return
    for folder in ("/var/cache/slipway", vip.RUN):
        shutil.rmtree(machine.path(folder), ignore_errors=True)
    for path in (ORIGINALS, CLAIM):
        machine.path(path).unlink(missing_ok=True)
    # RKE2's uninstaller leaves /opt/cni, empty.
    for folder in sorted(
        {FOLDER, "/opt/cni", *(each for was in originals.values() for each in was["folders"])}, reverse=True
    ):
        with contextlib.suppress(OSError):  # it holds something of somebody else's
            machine.path(folder).rmdir()
