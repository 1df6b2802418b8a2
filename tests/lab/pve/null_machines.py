# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that exist only as state: the simulator's default.

A VM whose disk comes from an image "boots": it has a guest agent (if the image's name ends in `-noagent`, only when
its cloud-init data installs one), takes its addresses from the cloud-init data, has SSH host keys, and obeys ACPI.
A VM with an empty disk does not boot.
"""

from __future__ import annotations

import base64
import email
import hashlib
import ipaddress
import re
import struct
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import yaml

from ..machines.api import AgentRefused, AgentSilent, MachineError, MachineSpec

_LOOPBACK = {
    "name": "lo",
    "hardware-address": "00:00:00:00:00:00",
    "ip-addresses": [
        {"ip-address": "127.0.0.1", "ip-address-type": "ipv4", "prefix": 8},
        {"ip-address": "::1", "ip-address-type": "ipv6", "prefix": 128},
    ],
}
_STATISTICS = {f"{way}-{what}": 0 for way in ("rx", "tx") for what in ("bytes", "packets", "errs", "dropped")}


@dataclass
class _Machine:
    spec: MachineSpec
    on: bool = True
    paused: bool = False
    frozen: bool = False
    files: dict[str, bytes] = field(default_factory=dict)
    handles: dict[int, tuple[str, int]] = field(default_factory=dict)
    links: dict[int, bool] = field(default_factory=dict)


class NullMachines:
    """See the module's text."""

    def __init__(self, _instance: str = "") -> None:
        self._lock = threading.Lock()
        self._machines: dict[int, _Machine] = {}
        self._exit: Callable[[int], None] | None = None
        self._next = 1000
        self.fail_start: dict[int, str] = {}

    def start(self, spec: MachineSpec) -> None:
        with self._lock:
            if spec.vmid in self.fail_start:
                raise MachineError(self.fail_start[spec.vmid])
            old = self._machines.get(spec.vmid)
            machine = _Machine(spec, files=old.files if old else {})
            if spec.image is not None:
                machine.files = machine.files or _host_keys(spec)
                machine.files |= _boot_finished(spec)
            self._machines[spec.vmid] = machine

    def stop(self, vmid: int) -> None:
        with self._lock:
            if vmid in self._machines:
                self._machines[vmid].on = False

    def shutdown(self, vmid: int, timeout: float) -> bool:
        with self._lock:
            machine = self._machines.get(vmid)
            if machine is None or not machine.on:
                return True
            if machine.spec.image is not None and not machine.frozen:
                machine.on = False
                return True
        threading.Event().wait(timeout)
        return not self.running(vmid)

    def reset(self, vmid: int) -> None: ...

    def pause(self, vmid: int) -> None:
        self._flag(vmid, paused=True)

    def resume(self, vmid: int) -> None:
        self._flag(vmid, paused=False)

    def freeze(self, vmid: int) -> None:
        self._flag(vmid, frozen=True)

    def thaw(self, vmid: int) -> None:
        self._flag(vmid, frozen=False)

    def _flag(self, vmid: int, **flags: bool) -> None:
        with self._lock:
            for name, value in flags.items():
                setattr(self._machines[vmid], name, value)

    def destroy(self, vmid: int) -> None:
        with self._lock:
            self._machines.pop(vmid, None)

    def clone_disk(self, source: int, target: int) -> None: ...

    def running(self, vmid: int) -> bool:
        with self._lock:
            return vmid in self._machines and self._machines[vmid].on

    def set_link(self, vmid: int, slot: int, up: bool) -> None:
        with self._lock:
            if vmid in self._machines:
                self._machines[vmid].links[slot] = up

    def on_exit(self, callback: Callable[[int], None]) -> None:
        self._exit = callback

    def power_off_inside(self, vmid: int) -> None:
        """The guest runs `poweroff`."""
        self.stop(vmid)
        if self._exit:
            self._exit(vmid)

    def close(self) -> None:
        with self._lock:
            self._machines.clear()

    # -- guest agent ------------------------------------------------------------------------------
    def agent(self, vmid: int, command: str, arguments: dict[str, Any] | None, timeout: float) -> object:
        with self._lock:
            machine = self._machines.get(vmid)
            if machine is None or not machine.on or machine.frozen or machine.paused or not machine.spec.agent_enabled:
                raise AgentSilent
            image = machine.spec.image
            if image is None or (image.endswith("-noagent") and not _installs_agent(machine.spec)):
                raise AgentSilent
            if command.startswith("guest-file-") and image.endswith("-nofileread"):
                raise AgentRefused(f"Command {command} has been disabled")
            method = getattr(self, "_" + command.replace("-", "_"), None)
            if method is None:
                raise AgentRefused(f"The command {command} has not been found")
            return method(machine, arguments or {})

    def _guest_ping(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        return {}

    def _guest_info(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        names = [name[1:].replace("_", "-") for name in dir(self) if name.startswith("_guest_")]
        commands = [{"name": name, "enabled": True, "success-response": True} for name in names]
        return {"version": "7.2.22", "supported_commands": commands}

    def _guest_get_host_name(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        return {"host-name": machine.spec.name.split(".")[0]}

    def _guest_get_osinfo(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        return {
            "id": "debian",
            "name": "Debian GNU/Linux",
            "pretty-name": "Debian GNU/Linux 13 (trixie)",
            "version": "13 (trixie)",
            "version-id": "13",
            "machine": "x86_64",
            "kernel-release": "6.12.57+deb13-cloud-amd64",
            "kernel-version": "#1 SMP",
        }

    def _guest_network_get_interfaces(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        result: list[dict[str, Any]] = [{**_LOOPBACK, "statistics": dict(_STATISTICS)}]
        network = dict(machine.spec.cloud_init)
        network.update(machine.spec.seed)
        addresses = _addresses(network.get("network-config", ""))
        for nic in machine.spec.nics:
            entry: dict[str, Any] = {
                "name": f"eth{nic.slot}",
                "hardware-address": nic.mac.lower(),
                "statistics": dict(_STATISTICS),
            }
            found = list(addresses.get(nic.mac.lower(), []))
            if machine.links.get(nic.slot, not nic.link_down):
                found.append({"ip-address": _link_local(nic.mac), "ip-address-type": "ipv6", "prefix": 64})
            if found:
                entry["ip-addresses"] = found
            result.append(entry)
        return result

    def _guest_file_open(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        path, mode = arguments["path"], arguments.get("mode", "r")
        if mode.startswith("r") and path not in machine.files:
            raise AgentRefused(f"failed to open file '{path}' (mode: '{mode}'): No such file or directory")
        if mode.startswith("w"):
            machine.files[path] = b""
        self._next += 1
        machine.handles[self._next] = (path, 0)
        return self._next

    def _guest_file_read(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        path, offset = machine.handles[arguments["handle"]]
        data = machine.files[path][offset : offset + arguments.get("count", 4096)]
        machine.handles[arguments["handle"]] = (path, offset + len(data))
        return {
            "count": len(data),
            "buf-b64": base64.b64encode(data).decode(),
            "eof": offset + len(data) >= len(machine.files[path]),
        }

    def _guest_file_write(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        path, offset = machine.handles[arguments["handle"]]
        data = base64.b64decode(arguments["buf-b64"])
        machine.files[path] = machine.files[path][:offset] + data
        machine.handles[arguments["handle"]] = (path, offset + len(data))
        return {"count": len(data), "eof": False}

    def _guest_file_close(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        machine.handles.pop(arguments["handle"], None)
        return {}

    def _guest_exec(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        self._next += 1
        words = [arguments["path"], *arguments.get("arg", [])]
        known = {"hostname": machine.spec.name.split(".")[0] + "\n", "true": ""}
        name = words[0].rsplit("/", 1)[-1]
        if name not in known:
            raise AgentRefused(f'Failed to execute child process "{words[0]}" (No such file or directory)')
        machine.files[f"\0exec{self._next}"] = known[name].encode()
        return {"pid": self._next}

    def _guest_exec_status(self, machine: _Machine, arguments: dict[str, Any]) -> object:
        output = machine.files.get(f"\0exec{arguments['pid']}")
        if output is None:
            raise AgentRefused(f"PID {arguments['pid']} does not exist")
        return {"exited": True, "exitcode": 0, "out-data": base64.b64encode(output).decode(), "out-truncated": False}


def _addresses(network: str) -> dict[str, list[dict[str, Any]]]:
    """Static addresses by MAC from a network-config (version 1, as the server and the seeds write it)."""
    result: dict[str, list[dict[str, Any]]] = {}
    config = (yaml.safe_load(network) or {}).get("config") or []
    for nic in config:
        for subnet in nic.get("subnets", []):
            if "address" not in subnet:
                continue
            interface = ipaddress.ip_interface(
                f"{subnet['address']}/{subnet['netmask']}" if "netmask" in subnet else subnet["address"]
            )
            result.setdefault(nic["mac_address"].lower(), []).append(
                {
                    "ip-address": str(interface.ip),
                    "ip-address-type": f"ipv{interface.version}",
                    "prefix": interface.network.prefixlen,
                }
            )
    return result


def _link_local(mac: str) -> str:
    parts = [int(piece, 16) for piece in re.split("[:-]", mac)]
    parts[0] ^= 2
    words = [*parts[:3], 0xFF, 0xFE, *parts[3:]]
    groups = [f"{words[n] << 8 | words[n + 1]:x}" for n in range(0, 8, 2)]
    return "fe80::" + ":".join(groups)


def _host_keys(spec: MachineSpec) -> dict[str, bytes]:
    """Public SSH host keys, as cloud-init would have made them; new ones for every instance-id."""
    instance = spec.cloud_init.get("meta-data", "") + spec.seed.get("meta-data", "")
    secret = hashlib.sha256(f"{spec.vmid}:{instance}".encode()).digest()
    blob = struct.pack(">I", 11) + b"ssh-ed25519" + struct.pack(">I", 32) + secret
    name = spec.name.split(".")[0]
    line = f"ssh-ed25519 {base64.b64encode(blob).decode()} root@{name}\n".encode()
    return {"/etc/ssh/ssh_host_ed25519_key.pub": line, "/etc/hostname": f"{name}\n".encode()}


def _installs_agent(spec: MachineSpec) -> bool:
    """Return whether the VM's cloud-init data installs the guest agent's package."""
    files = spec.seed or spec.cloud_init
    for name in ("user-data", "vendor-data"):
        data = files.get(name, "")
        parts = [data]
        if data.startswith("Content-Type: multipart/"):
            parts = [part.get_payload(decode=True).decode() for part in email.message_from_string(data).get_payload()]
        configs = [yaml.safe_load(part) or {} for part in parts if part.startswith("#cloud-config")]
        if any("qemu-guest-agent" in config.get("packages", []) for config in configs):
            return True
    return False


def _boot_finished(spec: MachineSpec) -> dict[str, bytes]:
    """What cloud-init leaves at the end of an instance's first boot."""
    meta = yaml.safe_load((spec.seed or spec.cloud_init).get("meta-data", "")) or {}
    if "instance-id" not in meta:
        return {}
    return {f"/var/lib/cloud/instances/{meta['instance-id']}/boot-finished": b"1.00 - done - v. 22.4.2\n"}
