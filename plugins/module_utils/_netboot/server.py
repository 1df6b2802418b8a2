# SPDX-License-Identifier: GPL-3.0-or-later
"""What the modules know of the boot server they run on: its settings, its profiles and its entries."""

from __future__ import annotations

import functools
import hashlib
import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from .._common.errors import SlipwayError
from . import entry, pool, ticket
from .answers import answers
from .baked import Baked
from .store import Store

# Options that are about the module's work, not about the machine.
_NOT_THE_MACHINE = ("state", "again", "config", "tags", "host_keys", "pool")


class ServerError(SlipwayError):
    """There is no boot server here, or it doesn't know what was asked for; the text says what to do."""


class Server:
    def __init__(self, config: str) -> None:
        try:
            self.config = json.loads(Path(config).read_text())
        except OSError as error:
            raise ServerError(
                f"{config}: {error.strerror}. There is no boot server on this machine: name the one you have in the"
                " group control_server of the inventory, or run setup_control_server to make one."
            ) from error
        self.entries = Store(self.config["entries"], self.config.get("grub"))
        self.tickets = Store(self.entries.folder / ticket.FOLDER)

    def profiles(self) -> dict[str, Any]:
        return {**self.config["profiles"], **Baked(self.config.get("baked")).profiles()}

    def join_script(self) -> Callable[[str], str]:
        """Makes the first-boot script of an agent that joins by itself, from its nonce."""
        if "join" not in self.config:
            raise ServerError("this boot server hands out no tokens yet. Run setup_control_server again.")
        join = self.config["join"]
        return functools.partial(ticket.first_boot, join["url"], Path(join["certificate"]).read_text())

    def stop_reinstalling(self, cluster: str, name: str, dry: bool) -> bool:
        """Let a host keep its disk from now on; True when it was installed at each boot until now."""
        with self.entries.change_all(dry) as entries:
            found = {
                key: {**each, "each_boot": {}}
                for key, each in entries.items()
                if each.get("each_boot") and (each["tags"].get("cluster"), each["name"]) == (cluster, name)
            }
            entries.update(found)
        return bool(found)

    def profile(self, name: str) -> dict[str, Any]:
        profiles = self.profiles()
        if name not in profiles:
            known = ", ".join(sorted(profiles)) or "none"
            raise ServerError(f"no profile is named {name}: there are {known}. See pxe_server_profiles.")
        return profiles[name]

    def _arguments(self, mac: str, nonce: str) -> list[str]:
        # A quiet kernel leaves the console to the installer's own words, and a slow serial line in peace.
        return [
            "quiet",
            f"slipway.boot={self.config['boot_url']}",
            f"slipway.nonce={nonce}",
            f"slipway.mac={mac.lower()}",
        ]

    def disowned(self, mac: str, about: Mapping[str, Any], now: float, why: str = "") -> entry.Entry:
        """The entry of a machine of the pool that nobody has; armed for its wipe if it needs one and may get it."""
        wish = {"name": about["name"], "profile": "", "address": "", "tags": {}, "pool": dict(about), "why": why}
        idle = entry.new(mac, "local", now, {**wish, "answers": {}})
        if pool.state_of(idle) != pool.WIPING:
            return idle
        nonce = entry.new_nonce(mac)
        wipe = {
            "erases": True,
            "image": "",
            "arguments": [*self._arguments(mac, nonce), *about.get("arguments", ())],
            "answers": {"plan": "erase=yes\n"},
        }
        return entry.arm(mac, {**wish, **wipe}, nonce, now)

    def given_back(self, old: entry.Entry, now: float) -> entry.Entry:
        """An installation or a wipe that was begun and has not ended well counts against the machine."""
        old = entry.current(old, now)
        has_failed = "nonce" in old and old["state"] != "done"
        about = {**old["pool"], "failures": old["pool"]["failures"] + has_failed}
        return self.disowned(old["mac"], about, now, (old["why"] or "it has never called back") if has_failed else "")

    def armed(self, machine: Mapping[str, Any], nonce: str, now: float) -> entry.Entry:
        profile = self.profile(machine["profile"])
        home = f"{self.config['boot_url']}/n/{nonce}/home"
        join = self.join_script()(nonce) if machine["join"] else ""
        given = answers(machine, profile, self.config["files_url"], home, join)
        if machine["capture"]:
            given = {"plan": given["plan"] + "capture=yes\n"}
        wish = {
            **_shown(machine),
            "image": profile["image"],
            "arguments": [*self._arguments(machine["mac"], nonce), *machine["arguments"]],
            "answers": given,
            "each_boot": dict(given) if machine["each_boot"] else {},
            "captures": machine["capture"] or "",
            "digest": _digest(machine, profile),
        }
        return entry.arm(machine["mac"], wish, nonce, now)

    def wanted(self, old: entry.Entry | None, options: Mapping[str, Any], now: float) -> entry.Entry | None:
        state = pool.state_of(old) if old and old.get("pool") else ""
        if old and state == pool.TAKEN and options["tags"] and (owner := entry.foreign(old, options)):
            raise ServerError(f"{options['mac']} is {owner} by now, a machine of the pool. Run this again.")
        if options["state"] == "absent":
            if not old or not options["pool"]:
                return None
            # An entry that was written by hand doesn't tell what is on the disks.
            about = old.get("pool") or {"name": options["pool"], "failures": 0, "dirty": True}
            return self.given_back({**old, "pool": about}, now) if pool.state_of(old) == pool.TAKEN else old
        if state in (pool.WIPING, pool.QUARANTINE):
            raise ServerError(
                f"{options['mac']} is {old['name']} of the pool, and {state}. See the verbs pool and release."
            )
        old = None if state == pool.FREE else old  # it has left the pool, and is declared as a host
        if options["state"] == "local":
            wish = {**_shown(options), "host_keys": options["host_keys"]}
            return entry.keep_local(old, options["mac"], wish, now)
        owner = entry.foreign(old, options) if old else ""
        if owner:
            raise ServerError(
                f"{options['mac']} is {owner}. Correct the MAC address; or, if that machine is given up, remove it with"
                " delete_host there, or its entry with pxe_entry and state absent."
            )
        fresh = self.armed(options, entry.new_nonce(options["mac"]), now)
        if old and old.get("pool"):  # its wipe needs the kernel's arguments too, or may not see all disks
            fresh["pool"] = {**old["pool"], "arguments": options["arguments"]}
            fresh["answers"]["plan"] += "all_empty=yes\n"
        return entry.want(old, fresh, fresh, now, options["again"])


def _shown(machine: Mapping[str, Any]) -> dict[str, Any]:
    return {key: machine[key] for key in ("name", "profile", "address", "tags")}


def _digest(machine: Mapping[str, Any], profile: Mapping[str, Any]) -> str:
    """Stands for all that was asked, so that the entry need not keep a password's hash after the installation."""
    settings = {key: value for key, value in machine.items() if key not in _NOT_THE_MACHINE}
    return hashlib.sha256(json.dumps([settings, profile], sort_keys=True).encode()).hexdigest()
