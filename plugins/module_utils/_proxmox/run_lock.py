# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster record: JSON in the notes of a diskless template VM, and the run lock kept in it.

Proxmox gives two atomic operations to build on: a POST with a VMID (one of many wins) and a PUT with the digest of what
was read (compare and swap).
"""

from __future__ import annotations

import contextlib
import datetime
import functools
import itertools
import json
import secrets
import time
import typing as t
from dataclasses import dataclass, field, replace

from .._common.errors import Refused, SlipwayError, doing
from .._common.progress import Progress
from .._common.record import (
    EVER,
    KEEPER_LOOKS_EVERY,
    Controller,
    LockHeld,
    NoCluster,
    find_controller,
    is_gone,
    is_here,
    lock_problem,
    lost_lock,
    merge_values,
    new_lock,
    now,
    refusal,
    renewal,
    stamp,
)
from .._common.tags import machine_from, new_tags, rewritten
from .api import tasks
from .api.config import description_of
from .api.errors import (
    AlreadyExists,
    DigestMismatch,
    GatewayError,
    Locked,
    NotFound,
    PermissionDenied,
    Unanswered,
)
from .api.snapshot import Snapshot, Vm, adopt_unfinished, read_snapshot, read_vm
from .vm.creation_marker import marked, unfinished, unmarked
from .vm.vmids import creations, taken_from

if t.TYPE_CHECKING:
    from .api.client import Client

# Proxmox takes 8192 characters of notes.
MAX_NOTES = 8192
TRIES = 20
SILENCES = 4
TASK_SECONDS = 120


class Overtaken(Refused):
    """Somebody else wrote the record at the same moment: look again."""


def how_to_move(machine: t.Mapping[str, t.Any], nodes: t.Mapping[str, bool]) -> str | None:
    """How to go on while the record's PVE node is down; None when it is not."""
    here, live = machine["node"], next((name for name in sorted(nodes) if nodes[name]), None)
    if nodes.get(here, True) or live is None:
        return None
    folders = [f"/etc/pve/nodes/{node}/qemu-server/" for node in (here, live)]
    return (
        f"PVE node {here} is offline, and the record lies there. It has no disk, so it can go on elsewhere: as root on "
        f"{live}, run mv {folders[0]}{machine['vmid']}.conf {folders[1]} and then this again."
    )


def dump(record: t.Mapping[str, t.Any]) -> str:
    text = json.dumps(record, indent=1, sort_keys=True)
    if len(text) > MAX_NOTES:
        raise Refused(
            f"the cluster record would have {len(text)} characters, Proxmox takes {MAX_NOTES}",
            way_out="Store less in values.",
        )
    return text


def load(text: str, what: str) -> dict[str, t.Any]:
    try:
        record = json.loads(unmarked(description_of(text)))
        if not isinstance(record, dict):
            raise ValueError("it is not an object")
    except ValueError as exc:
        raise Refused(
            f"the notes of {what} are no cluster record ({exc})",
            way_out="Somebody edited them: put the JSON back, or delete that VM and the next run makes a new record.",
        ) from exc
    return record


# -- the record on Proxmox


@dataclass
class Request:
    cluster: str
    nodes: t.Sequence[str] = ()
    pool: str | None = None
    vmid_start: int = 100
    values: t.Mapping[str, t.Any] | None = None
    lock: str | None = None  # acquired | renewed | kept | released
    job: str | None = None
    nonce: str | None = None
    ttl: int = 3600
    break_lock: str | None = None
    # Whether there may be neither a record nor a machine of the cluster.
    new_cluster: bool = True


@dataclass
class Result:
    record: dict[str, t.Any] = field(default_factory=dict)
    before: dict[str, t.Any] = field(default_factory=dict)
    vmid: int | None = None
    node: str | None = None
    nonce: str | None = None
    changed: bool = False


class Records:
    def __init__(self, client: Client, cluster: str, *, check: bool = False, here: Controller | None = None) -> None:
        self.client = client
        self.cluster = cluster
        self.check = check
        self.here = here or find_controller()
        self.name = f"{cluster}-record"
        self.progress = Progress("cluster_record")
        self._nonce = secrets.token_hex(8)
        self._silences = 0
        self.snapshot = Snapshot([], set())

    def find(self) -> Vm | None:
        snapshot = self.snapshot = read_snapshot(self.client)
        adopt_unfinished(self.client, snapshot, {self.name})
        found = [machine for machine in snapshot.owned(self.cluster) if machine["role"] == "record"]
        if len(found) > 1:
            listed = ", ".join(f"VM {machine['vmid']} on {machine['node']}" for machine in found)
            raise Refused(
                f"cluster {self.cluster} has {len(found)} records: {listed}",
                way_out="Delete the one that is out of date.",
                action="read the cluster record",
            )
        if not found:
            return None
        action = f"read the record of cluster {self.cluster} (VM {found[0]['vmid']})"
        with doing(action, how_to_move(found[0], snapshot.nodes)):
            return read_vm(self.client, found[0])

    def record_of(self, vm: Vm | None) -> dict[str, t.Any]:
        """Empty when there is none."""
        return load(str(vm.config.get("description") or ""), f"VM {vm.label()}") if vm else {}

    # -- present

    def present(self, request: Request) -> Result:
        # Made once, so that a lock whose confirmation got lost is recognised as ours.
        self._nonce = request.nonce if request.nonce and request.lock == "acquired" else secrets.token_hex(8)
        for number, attempt in enumerate(tasks.attempts(self.client, Overtaken, Locked, times=TRIES)):
            vm = self.find()
            if vm is None and number == 0 and request.lock == "released":
                return Result()
            if vm is None and number == 0 and request.lock == "renewed":
                raise Refused(
                    f"cluster {self.cluster} has no record",
                    way_out="Take the lock first (lock: acquired).",
                    action=f"renew the run lock of cluster {self.cluster}",
                )
            if vm is None and not request.new_cluster and not self.snapshot.owned(self.cluster):
                clusters = {machine["cluster"] for machine in self.snapshot.machines if machine["cluster"]}
                others = f"There are {', '.join(sorted(clusters))}." if clusters else "There is none at all."
                raise NoCluster(
                    f"there is no cluster {self.cluster}: no machine carries its tag",
                    way_out=f"{others} Correct slipway_cluster, or build it with site.",
                )
            # A backup of all VMs may have locked the record. Without a disk that takes seconds.
            with attempt:
                return self._change(request, vm) if vm else self._create(request, self.snapshot.used_vmids)
        raise AssertionError("the last attempt returns or raises")

    def _overtaken(self) -> Overtaken:
        action = f"write the record of cluster {self.cluster}"
        return Overtaken("others kept changing it at the same moment", way_out="Run again.", action=action)

    def _look_again(self, silence: SlipwayError) -> t.NoReturn:
        """Nobody knows whether it was written; but a server that never answers is not asked for ever."""
        self._silences += 1
        if self._silences == SILENCES:
            raise silence
        raise self._overtaken() from silence

    def _run(self, method: str, path: str, params: t.Mapping[str, t.Any], action: str) -> None:
        tasks.run(self.client, method, path, params, action=action, timeout=TASK_SECONDS)

    def _new_lock(self, request: Request, since: str | None = None) -> dict[str, t.Any]:
        return new_lock(self.here, request.job or "", request.ttl, self._nonce, since)

    def _create(self, request: Request, used: set[int]) -> Result:
        """POST a new record, lock included."""
        nodes = self.snapshot.nodes
        node = next((name for name in request.nodes or sorted(nodes) if nodes.get(name)), None)
        action = f"create the record of cluster {self.cluster}" + (f" on {node}" if node else "")
        if node is None:
            raise Refused(
                f"none of the PVE nodes {', '.join(request.nodes or sorted(nodes))} is online",
                way_out="Bring one of them back, or name others.",
                action=action,
            )
        created_by = self.client.connection.identity
        record = {"format": 1, "cluster": self.cluster, "created": stamp(now()), "created_by": created_by}
        record = merge_values(record, request.values or {})
        if request.lock == "acquired":
            record["lock"] = self._new_lock(request)
        with doing(action):
            hidden = taken_from(self.client, request.vmid_start, 1, used)
            # A rival's record is seen only when it is finished: for its number we compete, so that one of us wins.
            used = used | (hidden - creations(self.client, [node], hidden)[0])
        vmid = next(vmid for vmid in itertools.count(request.vmid_start) if vmid not in used)
        result = Result(record, {}, vmid, node, self._nonce if request.lock == "acquired" else None, True)
        if self.check:
            return result
        params = {
            "vmid": vmid,
            "name": self.name,
            "template": True,
            "memory": 16,
            "description": marked(dump(record), new_tags(["role.record"], self.cluster, vmid), vmid),
            "pool": request.pool,
        }
        try:
            self._run("POST", f"/nodes/{node}/qemu", params, action)
        except AlreadyExists:
            self._look_for_rival(node, vmid)
            return self._create(request, used | {vmid})
        except Unanswered as exc:
            self.client.sleep(1.0)
            self._look_again(exc)
        self._set_tags(node, vmid)
        # Whoever sees another record after its own POST takes its own away and starts anew: two runs that both saw
        # nothing can both do that, but they can't both stay.
        if any(
            one["role"] == "record" and one["vmid"] != vmid for one in read_snapshot(self.client).owned(self.cluster)
        ):
            with doing(f"take back the superfluous record VM {vmid}"):
                self._run("DELETE", f"/nodes/{node}/qemu/{vmid}", {"purge": True}, f"delete VM {vmid}")
            raise self._overtaken()
        return result

    def _set_tags(self, node: str, vmid: int) -> None:
        """They can't come with the VM. Who has found it by its notes may have set them meanwhile."""
        for attempt in tasks.attempts(self.client, Overtaken, times=TRIES):
            with doing(f"read the new record of cluster {self.cluster} (VM {vmid})"):
                vm = read_vm(self.client, machine_from({"vmid": vmid, "node": node}))
            with attempt:
                if unfinished(vm.config, vmid):
                    self._change(Request(self.cluster), vm)
                return

    def _look_for_rival(self, node: str, vmid: int) -> None:
        """Somebody has this VMID: a rival's record, which the next look finds, or a VM that we can't see."""
        deadline = time.monotonic() + tasks.APPEARS_WITHIN
        config: dict[str, t.Any] = {"lock": "create"}
        while config.get("lock") == "create" and time.monotonic() < deadline:
            try:
                config = self.client.get(f"/nodes/{node}/qemu/{vmid}/config")
            except (NotFound, PermissionDenied):
                break
            self.client.sleep(0.1)
        if config.get("name") == self.name or self.find() is not None:
            raise self._overtaken()

    def _change(self, request: Request, vm: Vm) -> Result:
        """Compare and swap."""
        vm.refuse_strange(self.cluster, self.name)
        record = self.record_of(vm)
        after = merge_values(record, request.values or {})
        nonce = self._change_lock(request, vm, record.get("lock"), after)
        tags = vm.machine["tags"] if unfinished(vm.config, vm.vmid) else []
        result = Result(after, record, vm.vmid, vm.node, nonce, bool(after != record or tags))
        if self.check or not result.changed:
            return result
        try:
            with doing(f"write the record of cluster {self.cluster} (VM {vm.vmid})"):
                change = {"description": dump(after), "digest": vm.config.get("digest")}
                if tags:
                    change["tags"] = rewritten(vm.config.get("tags"), tags)
                self.client.put(f"{vm.base}/config", change)
        except DigestMismatch:
            raise self._overtaken() from None
        except (Unanswered, GatewayError) as exc:
            with doing(f"read back the record of cluster {self.cluster} (VM {vm.vmid})"):
                written = self.record_of(read_vm(self.client, vm.machine))
            if written != after:
                self._look_again(exc)
        return result

    def _is_renewed(self, vm: Vm, lock: t.Mapping[str, t.Any]) -> bool:
        """Whether a lock that has ended by our clock is alive: watched for longer than its keeper waits."""
        patience = 1.5 * renewal(lock.get("ttl", 300))
        text = f"the run lock of {lock.get('holder')} has ended; watching whether it is renewed all the same"
        self.progress(text, name=self.cluster, seconds=patience)
        deadline = time.monotonic() + patience
        while time.monotonic() < deadline:
            self.client.sleep(patience / 30)
            with doing(f"watch the run lock of cluster {self.cluster}"):
                seen = self.record_of(read_vm(self.client, vm.machine)).get("lock") or {}
            if seen != lock:
                # Of another one's lock, or none, the next look tells.
                return seen.get("nonce") == lock.get("nonce")
        return False

    def _change_lock(
        self, request: Request, vm: Vm, lock: dict[str, t.Any] | None, after: dict[str, t.Any]
    ) -> str | None:
        """The nonce of the lock that this run has then."""
        if request.lock is None:
            return None
        lock = lock or {}
        if request.lock == "acquired":
            problem_at = functools.partial(
                lock_problem, lock, self.here, nonce=self._nonce, break_lock=request.break_lock
            )
            problem, held = problem_at(now()), problem_at(EVER)
            if held and not problem and not self.check and self._is_renewed(vm, lock):
                problem = f"{held}. By the clock here it had ended, but it is renewed: set the clocks right"
            if problem:
                raise refusal(self.cluster, problem, lock)
            after["lock"] = self._new_lock(request, lock["since"] if lock.get("nonce") == self._nonce else None)
            return self._nonce
        ours = lock.get("nonce") == request.nonce
        if request.lock == "released":
            if ours:
                after.pop("lock", None)
            return None
        if not ours:
            raise lost_lock(self.cluster, lock)
        expires = stamp(now() + datetime.timedelta(seconds=request.ttl))
        after["lock"] = {**lock, "expires": expires, "ttl": request.ttl}
        return request.nonce

    # -- kept

    def keep(self, request: Request) -> Result:
        """Renew the run lock for as long as the run that took it lives, then give it back.

        Ends too when somebody else has the lock, or nobody. A server that can't be reached is asked again: as long as
        the run lives, and after it until the lock has ended by itself.
        """
        controller = (self.record_of(self.find()).get("lock") or {}).get("controller") or {}
        if controller and not is_here(controller, self.here):
            raise Refused(
                f"it was taken on {controller.get('host')}, and whether that run lives can't be seen from here",
                action=f"keep the run lock of cluster {self.cluster}",
            )
        answered = due = time.monotonic()
        while True:
            ended = is_gone(controller, self.here)
            if ended or time.monotonic() >= due:
                try:
                    result = self.present(replace(request, lock="released" if ended else "renewed", values=None))
                except (LockHeld, Refused):
                    return Result()
                except SlipwayError:
                    if ended and time.monotonic() - answered > request.ttl:
                        raise
                else:
                    if ended:
                        return result
                    answered = time.monotonic()
                    due = answered + renewal(request.ttl)
            time.sleep(KEEPER_LOOKS_EVERY)

    # -- absent

    def absent(self, request: Request) -> Result:
        deleted = Result()
        for attempt in tasks.attempts(self.client, Unanswered, times=TRIES):
            vm = self.find()
            if vm is None:
                break
            vm.refuse_strange(self.cluster, self.name)
            record = self.record_of(vm)
            lock = record.get("lock") or {}
            held = lock_problem(lock, self.here, now(), nonce=request.nonce, break_lock=request.break_lock)
            if held:
                raise refusal(self.cluster, held, lock)
            deleted = Result({}, record, vm.vmid, vm.node, None, True)
            if self.check:
                break
            with attempt:
                action = f"delete the record of cluster {self.cluster} (VM {vm.vmid})"
                with contextlib.suppress(NotFound):
                    self._run("DELETE", vm.base, {"purge": True}, action)
                break
        return deleted


# -- what the modules return


def keep_record(client: Client, params: t.Mapping[str, t.Any], check: bool) -> dict[str, t.Any]:
    """What cluster_record returns."""
    same = ("cluster", "nodes", "pool", "vmid_start", "values", "lock", "break_lock", "new_cluster")
    lock = {name: params[f"lock_{name}"] for name in ("job", "nonce", "ttl")}
    request = Request(**{name: params[name] for name in same}, **lock)
    records = Records(client, request.cluster, check=check)
    action = records.absent if params["state"] == "absent" else records.present
    result = (records.keep if request.lock == "kept" else action)(request)
    before, after = (
        {key: value for key, value in side.items() if key != "lock"} for side in (result.before, result.record)
    )
    return {
        "changed": result.changed,
        "created": result.changed and not before,
        "values_changed": before != after,
        "record": result.record,
        "vmid": result.vmid,
        "node": result.node,
        "nonce": result.nonce,
        "diff": {"before": result.before, "after": result.record},
    }


def read_record(client: Client, cluster: str) -> dict[str, t.Any]:
    """What cluster_record_info returns."""
    records = Records(client, cluster)
    vm = records.find()
    record = records.record_of(vm)
    return {
        "changed": False,
        "exists": vm is not None,
        "record": record,
        "vmid": vm.vmid if vm else None,
        "node": vm.node if vm else None,
        "locked": lock_problem(record.get("lock"), records.here, now()) is not None,
    }
