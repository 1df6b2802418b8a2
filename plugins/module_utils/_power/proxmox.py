# SPDX-License-Identifier: GPL-3.0-or-later
"""A VM on Proxmox VE, of a cluster or of the pool. It is switched as by proxmox_vm."""

from __future__ import annotations

import typing as t

from .._common.errors import Refused, doing
from .._common.formats import normalize_mac
from .._proxmox.api import config as cfg
from .._proxmox.api.context import Context, Gates
from .._proxmox.api.snapshot import Vm, read_snapshot, read_vm
from .._proxmox.vm.desired import WantedVm
from .._proxmox.vm.locate import Locator
from .._proxmox.vm.power import Power
from .engine import Switch, Wish

if t.TYPE_CHECKING:
    from .._proxmox.api.client import Client

POWER = {"running": "on", "stopped": "off"}


def find_host_vm(client: Client, cluster: str, name: str, check: bool) -> Vm:
    """The VM of a cluster's host, by its tags."""
    wanted, locator = WantedVm(name, state="started"), Locator(Context(client, cluster, Gates(1, 1), check, True))
    locator.read([wanted])
    found = locator.find(wanted)
    if found is None:
        raise Refused(
            f"cluster {cluster} has no machine {name} on Proxmox VE",
            way_out="slipway.cluster.proxmox_vm_info lists those it has.",
            action=f"use VM {name}",
        )
    return found


def find_pool_vm(client: Client, vmid: int, mac: str) -> Vm:
    """A VM of slipway_pool. Its MAC address has to agree, since a VMID is soon mistyped or given to another VM."""
    with doing(f"use VM {vmid}"):
        listed = [each for each in read_snapshot(client).machines if each["vmid"] == vmid]
        if not listed:
            raise Refused("Proxmox VE lists no such VM", way_out="Put it into a pool that the token may see.")
        vm = read_vm(client, listed[0])
        macs = cfg.macs_of(vm.config)
        if vm.machine["owned"]:
            raise Refused(f"it is {vm.name} of cluster {vm.machine['cluster']}", way_out="It is not touched.")
        if normalize_mac(mac).lower() not in macs:
            raise Refused(
                f"it is {vm.name} with {', '.join(macs) or 'no network card'}, not {mac}",
                way_out="It is not touched. Put vmid or mac right.",
            )
    return vm


class ProxmoxVm(Switch):
    def __init__(self, client: Client, vm: Vm, wish: Wish) -> None:
        self.client, self.vm = client, vm
        # The boot order may only be put back once the VM runs.
        self.switch = Power(client, wish.wait or wish.boot is not None)
        self.wanted = WantedVm(
            wish.name, state="started", force=wish.force, shutdown_timeout=int(wish.shutdown_timeout)
        )

    def power(self) -> str:
        return POWER.get(self.switch.of(self.vm), "paused")

    def start(self) -> None:
        self.switch.start(self.vm, resume=self.power() == "paused")

    def ask_to_stop(self) -> None:
        """Returns when it is off, pulling the plug where that is allowed."""
        self.switch.shut_down(self.vm, self.wanted)

    def cut(self) -> None:
        self.switch.shut_down(self.vm, self.wanted)

    # Proxmox has no boot device for one start. But QEMU reads the order when it starts, and what is written while it
    # runs waits for the next cold start: so the network goes first before the start, and last right after it.

    def choose_network(self) -> None:
        order = self._order()
        nics = sorted((key for key in self.vm.config if cfg.NIC.match(key)), key=lambda key: int(key[3:]))
        if not nics:
            raise Refused(f"VM {self.vm.label()} has no network card", way_out="Give it one (nics).")
        first = [name for name in order if name in nics] or nics[:1]
        self._write(order, [*first, *(name for name in order if name not in first)])

    def tidy_boot(self, check: bool) -> bool:
        order = self._order()
        wanted = sorted(order, key=lambda name: bool(cfg.NIC.match(name)))
        if not check:
            self._write(order, wanted)
        return order != wanted

    def _order(self) -> list[str]:
        """What the next cold start will try."""
        self.vm = read_vm(self.client, self.vm.machine)
        config = self.vm.config
        return cfg.boot_order(config.get("boot")) or [
            key for key in sorted(config) if cfg.SLOT.match(key) and not cfg.is_cdrom(config[key])
        ]

    def _write(self, order: list[str], wanted: list[str]) -> None:
        if order != wanted:
            with doing(f"set the boot order of VM {self.vm.label()}"):
                params = {"boot": f"order={';'.join(wanted)}", "digest": self.vm.config.get("digest")}
                self.client.put(f"{self.vm.base}/config", params)
