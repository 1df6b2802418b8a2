# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines on their way from an entry on the boot server to an installed system; runs on the controller."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._common.errors import SlipwayError
from .._common.fetch import takes_connections
from .entry import OPEN

Machine = Mapping[str, Any]
# Runs a module with these options, and returns its result.
Run = Callable[..., dict[str, Any]]

# Seconds between two looks, also when nothing happens. Nobody acknowledges magic packets, so they are repeated.
LOOK, WAKE = 60, 20

MEMBER = (
    'If it is a member, give it its entry back, as docs/bare_metal.md says under "Another control server". If it shall'
    " be installed, use reinstall_host, which overwrites its disk, or switch it off first."
)


class InstallError(SlipwayError):
    """What a module or a machine refuses, in its own words."""


@dataclass
class Installation:
    """`power` has the switches of the bare-metal hosts, by name; `tell` shows a line about a machine at once."""

    machines: Sequence[Machine]
    spec: Mapping[str, Any]
    power: Mapping[str, Mapping[str, Any]]
    server: Run
    controller: Run
    tell: Callable[[str, str], None]
    again: bool = False
    wipe: bool = False
    password_hash: str | None = None
    # Why machines could not be switched, by name.
    unswitched: dict[str, str] = field(default_factory=dict)

    def refuse_members(self) -> None:
        """The boot server may have been set up anew, and know nothing of machines that are at work."""
        new = [each for each in self.machines if each["metal"] and not each["exists"] and each["address"]]
        port = self.spec["ssh"]["port"]
        found = [each for each in new if not self.again and takes_connections(each["address"], port)]
        if found:
            words = [
                f"{each['name']} is not installed: a machine answers by SSH at {each['address']}, and the boot server"
                f" has no entry of {each['mac']}. It was left alone."
                for each in found
            ]
            raise InstallError(f"{' '.join(words)} {MEMBER}")

    def arm(self, machine: Machine) -> dict[str, Any]:
        system, ssh = machine["install_system"], self.spec["ssh"]
        tags = {"cluster": self.spec["cluster"]}
        if machine["metal"]:
            tags.update(role=machine["role"], state="installing", **{"class": machine["class"]})
        else:  # what a VM is, its tags in Proxmox VE say
            tags["vmid"] = machine["vmid"]
        options = {
            "mac": machine["mac"],
            "name": machine["name"],
            "profile": machine["profile"],
            "domain": self.spec["domain"] or None,
            "address": f"{machine['address']}/{machine['prefix']}",
            "gateway": machine["gateway"] or None,
            "dns": machine["dns"],
            "user": ssh["user"],
            "ssh_keys": ssh["public_keys"],
            # Everybody in the network can fetch a baked image.
            "password_hash": None if machine.get("bakes") else self.password_hash,
            "user_data": system.get("user_data") or None,
            "disk": machine["install_disk"],
            "system_size": system.get("size"),
            **{key: system.get(key) for key in ("locale", "keyboard", "time_zone")},
            "arguments": machine["install_arguments"],
            "join": machine.get("joins_itself"),
            "each_boot": machine.get("each_boot"),
            "capture": machine.get("capture"),
            "again": self.again,
            "wipe": self.wipe,
            "tags": tags,
        }
        return self.server("pxe_entry", **{key: value for key, value in options.items() if value is not None})

    def arm_all(self, known: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
        """Give each machine its entry, and forget the network cards that it had before."""
        begun = [self.arm(machine) for machine in self.machines]
        cards = {each["entry"]["mac"] for each in begun}
        names = {machine["name"] for machine in self.machines}
        for entry in known:
            if entry["name"] in names and entry["mac"] not in cards:
                self.server("pxe_entry", mac=entry["mac"], state="absent")
        return begun

    def hold(self, machine: Machine) -> dict[str, Any]:
        """Take the permission to install back; whoever writes already keeps it."""
        return self.server("pxe_entry", mac=machine["mac"], name=machine["name"], state="local")["entry"]

    def driver(self, machine: Machine) -> str:
        return (self.power.get(machine["name"]) or {}).get("driver") or "manual" if machine["metal"] else "proxmox"

    def waiting(self, begun: Iterable[Mapping[str, Any]]) -> list[Machine]:
        """The machines that are still to come for their installer."""
        names = {each["entry"]["name"] for each in begun if each["entry"]["state"] in ("armed", "offered")}
        return [machine for machine in self.machines if machine["name"] in names]

    def without_switch(self, begun: Iterable[Mapping[str, Any]]) -> list[Machine]:
        """Those that nothing can switch off; what is on, no magic packet restarts."""
        return [machine for machine in self.waiting(begun) if self.driver(machine) in ("manual", "wol")]

    def switch(self, machine: Machine, **options: Any) -> None:
        metal = machine["metal"]
        options["power"] = self.power[machine["name"]] if metal else {"driver": "proxmox"}
        self.controller(
            "machine_power", name=machine["name"], mac=machine["mac"], cluster=self.spec["cluster"], **options
        )

    def restart(self, machine: Machine) -> None:
        """Restart a machine into its installer.

        One that was on may have found its installer by itself, and its power must not be cut while that writes. So the
        permission is taken back first, and given again once the machine is off.
        """
        if self.hold(machine)["state"] != "local":
            return
        try:
            # What a VM has on its disk is not known here, and is not worth a shutdown.
            self.switch(machine, state="off", shutdown_timeout=60 if machine["metal"] else 0)
            self.arm(machine)
            self.switch(machine, boot="prefer_network" if machine["metal"] else "network")
        except InstallError as error:
            self.give_up(machine, str(error))

    def give_up(self, machine: Machine, why: str) -> None:
        """The others get their chance, and nobody waits for this one."""
        self.hold(machine)
        self.unswitched[machine["name"]] = why
        self.tell(machine["name"], f"goes on without being installed: {why}")

    def switch_on(self, begun: Sequence[Mapping[str, Any]], restarted: Iterable[str]) -> None:
        """Start all that wait for their installer, and ask for those that nothing can start."""
        for machine in self.waiting(begun):
            if self.driver(machine) not in ("manual", "wol") and (machine["metal"] or machine["exists"]):
                self.restart(machine)
        # A new VM goes to the network by itself, since its disk is empty.
        guests = {each["name"]: each for each in self.machines if not each["metal"]}
        vms = [{"name": name, "state": "started"} for name in guests if name not in self.unswitched]
        if vms:
            started = self.controller("proxmox_vms", cluster=self.spec["cluster"], vms=vms, fail=False)
            for result in started["results"]:
                if result["error"]:
                    self.give_up(guests[result["name"]], result["error"]["msg"])
        for machine in self.without_switch(begun):
            name, woken = machine["name"], self.driver(machine) == "wol"
            if name not in restarted and (self.again or not woken):
                wish = f"Is {name} on? Then restart it" if woken else f"Switch {name} on now, or restart it"
                self.tell(
                    name,
                    f"{wish} ({machine['mac']}), so that it boots from the network. With power.driver redfish, ipmi or"
                    f" command in slipway_hosts.{name} this happens by itself.",
                )

    def wake(self, entries: Iterable[Mapping[str, Any]]) -> bool:
        """Send magic packets to those that have not come; they reach only the boot server's own network."""
        armed = {entry["name"] for entry in entries if entry["state"] == "armed"}
        asleep = [each for each in self.machines if each["name"] in armed and self.driver(each) == "wol"]
        for machine in asleep:
            options = {key: machine[key] for key in ("name", "mac", "address")}
            power = self.power[machine["name"]]
            try:
                self.server("machine_power", power=power, boot="prefer_network", wait=False, **options)
            except InstallError as error:
                self.give_up(machine, str(error))
        return bool(asleep)

    def wait(self, begun: Iterable[Mapping[str, Any]], timeout: float) -> list[dict[str, Any]]:
        """The entries once every machine has ended, or the time is up; what happens is told at once."""
        until = time.time() + timeout
        entries, summary = [each["entry"] for each in begun], ""
        while True:
            patience = WAKE if self.wake(entries) else LOOK
            news = self.server(
                "pxe_entry_info",
                macs=[machine["mac"] for machine in self.machines],
                seen=summary,
                timeout=int(max(min(patience, until - time.time()), 0)),
            )
            for line in news["summary"].splitlines():
                if line not in summary.splitlines():
                    self.tell(*line.split(": ", 1))
            entries, summary = news["entries"], news["summary"]
            if time.time() >= until or all(entry["state"] not in OPEN for entry in entries):
                return entries
