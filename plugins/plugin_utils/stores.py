# SPDX-License-Identifier: GPL-3.0-or-later
"""The two homes of a cluster's record and run lock: Proxmox VE where there is one, else the cluster's servers.

Both have the same methods. They take the nonce of the lock and the record from the run's state, and leave them there.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, Any

from ..module_utils._cluster.inventory import remembered_servers
from ..module_utils._common import record as records
from ..module_utils._common.errors import Refused
from . import relay

if TYPE_CHECKING:
    from .run import Run

# Renewed for as long as the run lives.
LOCK_SECONDS = 300
Copies = Mapping[str, Mapping[str, Any]]


class ProxmoxStore:
    """In the notes of a template VM; see the module cluster_record."""

    def __init__(self, run: Run) -> None:
        self.run = run

    def _call(self, **options: Any) -> dict[str, Any]:
        state = self.run.state
        lock = {"lock_nonce": state["nonce"] or None, "lock_job": state["verb"], "lock_ttl": LOCK_SECONDS}
        return self.run.proxmox("cluster_record", cluster=self.run.cluster, **lock, **options)

    def read(self) -> dict[str, Any]:
        """What cluster_record_info returns; without a record where it fails."""
        return self.run.proxmox("cluster_record_info", cluster=self.run.cluster, required=False)

    def acquire(self, new_cluster: bool) -> None:
        spec = self.run.spec
        place = {key: spec["proxmox"][key] for key in ("nodes", "pool", "vmid_start")}
        result = self._call(lock="acquired", break_lock=spec["break_lock"], new_cluster=new_cluster, **place)
        self.run.state.update(record=result["record"], nonce=result["nonce"] or "", made_record=result["created"])
        self.run.changed |= result["created"] or result["values_changed"]

    def keep(self, values: Mapping[str, Any]) -> None:
        result = self._call(lock="renewed", values=values)
        self.run.changed |= result["values_changed"]
        self.run.state["record"] = result["record"]

    def release(self) -> None:
        self._call(lock="released")

    def delete(self) -> None:
        self.run.note_change(self._call(state="absent"))

    def forget(self, names: Collection[str]) -> None:
        """No host has a copy."""


class ServerStore:
    """A copy on each server, valid with the majority of them: any two majorities have a server in common."""

    def __init__(self, run: Run) -> None:
        self.run, self.state = run, run.state
        self.servers = [name for name, each in run.state["inventory"].items() if each["role"] == "server"]

    def _ask(self, operation: str, names: Collection[str] | None = None, seen: Copies | None = None, new: Any = None):
        """The answers of the servers that give one, by name. seen has the locks that take may replace."""
        names = self.state["relays"] if names is None else names
        request = {"operation": operation, "nonce": self.state["nonce"], "new": new}

        def ask(name: str) -> dict[str, Any]:
            return relay.ask(self.state["folder"], name, {**request, "seen": seen[name]["seen"] if seen else ""})

        with ThreadPoolExecutor() as pool:
            answers = dict(zip(names, pool.map(ask, names)))
        self.errors = {name: answer["error"] for name, answer in answers.items() if "error" in answer}
        return {name: answer for name, answer in answers.items() if name not in self.errors}

    def _own(self, copies: Copies) -> dict[str, Any]:
        return {name: each for name, each in copies.items() if each["lock"].get("nonce") == self.state["nonce"]}

    def _shortfall(self, record: Mapping[str, Any], names: Collection[str]) -> str:
        """Why these servers are too few to speak for the cluster, with the arithmetic; empty when they are enough."""
        verb, given_up = self.state["verb"], self.run.spec["restore_without"]
        members = remembered_servers(record) if verb != "destroy" else []
        voters = [name for name in members or self.servers if verb != "restore" or name not in given_up]
        # Without a member, a silent server may be the only one that knows of the cluster.
        needed = len(voters) // 2 + 1 if members else len(voters)
        missing = [name for name in voters if name not in names]
        if len(voters) - len(missing) >= max(needed, 1):
            return ""
        why = {
            name: self.state["inventory"].get(name, {"silence": "not in the inventory"})["silence"] for name in missing
        }
        told = "; ".join(f"{name}: {self.errors.get(name) or why[name] or 'it is not ours'}" for name in missing)
        return f"it takes {needed} of {len(voters)} servers, and {len(voters) - len(missing)} answer ({told})"

    def _insist(self, record: Mapping[str, Any], names: Collection[str], action: str) -> None:
        words = self._shortfall(record, names)
        way_out = "Bring them back, and run this again. If most servers are lost for good, docs/backup.md has the way."
        if words:
            raise Refused(words, action=f"{action} of cluster {self.run.cluster}", way_out=way_out)

    def _living(self, copies: Copies, break_lock: str | None = None) -> dict[str, str]:
        """Why the lock can't be had, by the server that says so."""
        here, known = records.find_controller(), {"nonce": self.state["nonce"], "break_lock": break_lock}
        found = {
            name: records.lock_problem(each["lock"], here, records.now(), **known) for name, each in copies.items()
        }
        return {name: words for name, words in found.items() if words}

    def read(self) -> dict[str, Any]:
        copies = self._ask("read")
        record, living = newest(copies), self._living(copies)
        lock = next((copies[name]["lock"] for name in [*living, *copies] if copies[name]["lock"]), None)
        return {"record": {**record, "lock": lock} if lock else record, "locked": bool(living)}

    def acquire(self, new_cluster: bool) -> None:
        cluster, action = self.run.cluster, "take the run lock"
        copies = self._ask("read")
        record = newest(copies)
        self._insist(record, copies, action)
        if not record and not new_cluster:
            way_out = "Correct slipway_cluster, or build it with site."
            raise records.NoCluster(f"there is no cluster {cluster}: no server has its record", way_out=way_out)
        living = self._living(copies, self.run.spec["break_lock"])
        free = [name for name in copies if name not in living]
        # A server that was rebooting when a run ended still has that run's lock, and is outvoted.
        if not self.run.is_check and not self._shortfall(record, free):
            self.state["nonce"] = secrets.token_hex(8)
            lock = records.new_lock(records.find_controller(), self.state["verb"], LOCK_SECONDS, self.state["nonce"])
            copies = {**copies, **self._ask("take", free, copies, lock)}
            record, free, living = newest(copies), list(self._own(copies)), self._living(copies)
            if not self._shortfall(record, free):
                self._ask("take", [name for name in copies if name not in free], copies, lock)
        if living and self._shortfall(record, free):
            name, words = next(iter(living.items()))
            raise records.refusal(cluster, words, copies[name]["lock"])
        self._insist(record, free, action)
        self.state.update(record=record, made_record=not record)

    def keep(self, values: Mapping[str, Any]) -> None:
        before = self.state["record"]
        after = records.merge_values(before, values)
        copies = self._ask("renew")
        own = self._own(copies)
        if self._shortfall(before, own) and not self._shortfall(before, copies):
            raise records.lost_lock(self.run.cluster, next(copies[name]["lock"] for name in copies if name not in own))
        self._insist(before, own, "renew the run lock")
        if after != before:
            # The time tells two records apart that killed runs have left on different minorities.
            after["serial"] = [before.get("serial", [0])[0] + 1, time.time()]
            self.run.changed = True
        own.update(self._ask("write", [name for name in own if own[name]["record"] != after], new=after))
        written = [name for name in own if own[name]["record"] == after]
        # When servers come or go, the old majority has to learn of the new one.
        for record in (before, after):
            self._insist(record, written, "write the record")
        self.state["record"] = after

    def release(self) -> None:
        self._ask("release")

    def delete(self) -> None:
        self.run.changed |= bool(self.state["record"])
        self.forget(self.state["relays"])

    def forget(self, names: Collection[str]) -> None:
        """Take the copies off hosts that have left."""
        if self.state["nonce"]:
            self._ask("erase", [name for name in names if name in self.state["relays"]])


def newest(copies: Copies) -> dict[str, Any]:
    return max((each["record"] for each in copies.values()), key=lambda record: record.get("serial", []), default={})
