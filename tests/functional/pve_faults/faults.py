# SPDX-License-Identifier: GPL-3.0-or-later
"""What goes wrong, what the modules make of it, and what the reader of docs/faults.md is told."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from tests.functional.pve_faults.cases import NODE, VMID, Case, steal
from tests.functional.pve_modules.helpers import Lab

FOREVER = -1
BUSY = f"can't lock file '/var/lock/qemu-server/lock-{VMID}.conf' - got timeout"
DENIED = f"Permission check failed (/vms/{VMID}, VM.Audit)"
FULL = "lvcreate 'pve/vm-4000-disk-0' error: insufficient free space"
HINT = "thin pool pve/data is nearly full"


@dataclass(frozen=True)
class Expected:
    """`kind` of the error, or none when the module gets over it; words that its message must have."""

    kind: str | None = None
    words: tuple[str, ...] = ()
    # Does another run mend it? Not where a human being has to clean up first.
    mends: bool = True
    # Of a call about many VMs each one fails, not only the one that is struck.
    all_fail: bool = False
    warns: str | None = None
    # Far less than the time-out of the wait, which none of them waits for; the machine may be busy.
    seconds: float = 25.0


PASSES = Expected()
NO_NODE = Expected("refused", (NODE, "offline"))
# Rights that come from the pool end with the VM. Nothing can be done about it by this module: it does not make VMs.
GONE = Expected("permission_denied", ("deleted in the meantime", "run again"), mends=False)


@dataclass(frozen=True)
class Fault:
    name: str
    inject: t.Callable[[Lab, Case], t.Mapping[str, t.Any] | None]
    expected: Expected
    means: str
    do: str
    by_case: t.Mapping[str, Expected] = field(default_factory=dict)
    applies: t.Callable[[Case], bool] = lambda case: True
    undo: t.Callable[[Lab], None] = lambda lab: None

    def of(self, case: Case) -> Expected:
        return self.by_case.get(case.name, self.expected)


def strike(**fault: t.Any) -> t.Callable[[Lab, Case], None]:
    """At the case's main write."""

    def inject(lab: Lab, case: Case) -> None:
        lab.sim.faults({**case.write, "times": FOREVER, **fault})

    return inject


def meanwhile(act: t.Callable[[Lab, Case], None]) -> t.Callable[[Lab, Case], None]:
    """Somebody or something else acts right before the main write arrives."""

    def inject(lab: Lab, case: Case) -> None:
        lab.sim.faults({**case.write, "times": 1, "meanwhile": lambda sim: act(lab, case)})

    return inject


def vanish(lab: Lab, case: Case) -> None:
    lab.sim.cluster.vms.pop(VMID, None)
    for storage in lab.sim.cluster.storages.values():
        for volumes in storage.volumes.values():
            for volid in [volid for volid, volume in volumes.items() if volume.vmid == VMID]:
                del volumes[volid]
    for pool in lab.sim.cluster.pools.values():
        pool["vms"].discard(VMID)
    lab.sim.cluster.users.pools_changed()


def retag(lab: Lab, case: Case) -> None:
    vm = lab.vm(VMID)
    vm.conf["tags"] += ";theirs"
    vm.touch()


def offline(lab: Lab, case: Case | None = None) -> None:
    lab.sim.cluster.nodes[NODE].online = False


def online(lab: Lab) -> None:
    lab.sim.cluster.nodes[NODE].online = True


def silence(lab: Lab, case: Case) -> None:
    lab.sim.cluster.nodes[NODE].silent_since = 0.0


def unsilence(lab: Lab) -> None:
    lab.sim.cluster.nodes[NODE].silent_since = None


def lose_quorum(lab: Lab, case: Case) -> None:
    lab.sim.cluster.quorate = False


def regain_quorum(lab: Lab) -> None:
    lab.sim.cluster.quorate = True


def fill(lab: Lab, case: Case) -> None:
    lab.sim.cluster.storages["local-lvm"].total = 0


def empty(lab: Lab) -> None:
    lab.sim.cluster.storages["local-lvm"].total = 4 << 40


def wrong_secret(lab: Lab, case: Case) -> t.Mapping[str, t.Any]:
    lab.sim.cluster.login_delay = 3.0
    return {"api_token_secret": "00000000-0000-4000-8000-000000000000"}


def usual_delay(lab: Lab) -> None:
    lab.sim.set_speed(lab.sim.speed)


def exists(case: Case) -> bool:
    return not case.creates


AGAIN = "Nothing: the module looks at the state and goes on."

FAULTS: tuple[Fault, ...] = (
    Fault(
        "connection refused",
        lambda lab, case: {"api_port": 1},
        Expected("unreachable", ("Connection refused", "api_host"), all_fail=True),
        "Nothing listens at the address, or a firewall says no. No request was sent.",
        "Check `api_host` and `api_port`; give several hosts, separated by commas, to be led past a node that is down.",
    ),
    Fault(
        "login refused after 3 s",
        wrong_secret,
        Expected("auth_failed", ("log in", "slipway@pve!ci", "PROXMOX_TOKEN_SECRET"), all_fail=True),
        "User, token or secret is wrong, or the token has expired. Proxmox delays this answer by 3 s.",
        "Correct the credentials.",
        undo=usual_delay,
    ),
    Fault(
        "401 in between",
        strike(status=401, message="Authentication failed!"),
        Expected("auth_failed", ("log in", "Authentication failed!", "PROXMOX_TOKEN_SECRET")),
        "The token worked a moment ago: it was deleted, regenerated or has expired during the run.",
        "Give the run a token that lives long enough, then run again.",
    ),
    Fault(
        "403",
        strike(status=403, message=DENIED),
        Expected("permission_denied", (DENIED, "privilege")),
        "User or token lacks a privilege on that path; with privilege separation both need it.",
        "Grant it (`setup_proxmox` grants all that is needed), then run again.",
    ),
    Fault(
        "VM locked",
        strike(status=500, message="VM is locked (backup)"),
        Expected("locked", ("VM is locked (backup)", "Wait until")),
        "A backup, migration or snapshot is at work on the VM. It may last for hours, so it is not awaited.",
        "Wait for its end, then run again. A lock that a crash has left behind: `qm unlock VMID` on its PVE node.",
        applies=exists,
    ),
    Fault(
        "configuration file busy for a moment",
        strike(status=500, message=BUSY, times=2),
        PASSES,
        "Another task of the same VM held the file lock for more than 10 s.",
        "Nothing: the request is repeated for up to 90 s.",
    ),
    Fault(
        "configuration file busy all the time",
        strike(status=500, message=BUSY),
        Expected("lock_timeout", ("got timeout", "run again")),
        "Another task holds the file lock for very long.",
        "Look at the VM's task list, then run again.",
    ),
    Fault(
        "595 once",
        strike(status=595, times=1),
        PASSES,
        "The API proxy got no connection to the node: nothing was done.",
        "Nothing: it is repeated, over the next end point if there is one.",
    ),
    Fault(
        "595 once, write done",
        strike(status=595, times=1, after=True),
        PASSES,
        "As above, although the write was done.",
        AGAIN,
    ),
    Fault(
        "595 all the time",
        strike(status=595),
        Expected("node_unreachable", ("Connection refused", "pvedaemon")),
        "The node is down, or its `pvedaemon` is.",
        "Bring it back, then run again.",
    ),
    *(
        Fault(
            f"{status} once{', write done' if after else ''}",
            strike(status=status, times=1, after=after),
            PASSES,
            f"The node behind the API proxy gave no answer{', but did the work' if after else ''}.",
            AGAIN,
        )
        for status in (596, 599)
        for after in (False, True)
    ),
    Fault(
        "596 all the time",
        strike(status=596),
        Expected("unanswered", ("596", "run again")),
        "The node hangs (often a storage that doesn't answer).",
        "Look after the node; run again.",
    ),
    *(
        Fault(
            f"empty answer{', write done' if after else ''}",
            strike(status=200, message="OK", times=1, after=after),
            PASSES,
            "Something between us and the API cut the answer off.",
            AGAIN,
        )
        for after in (False, True)
    ),
    Fault(
        "task fails",
        strike(task_error="start failed: QEMU exited with code 1", times=1),
        Expected("task_failed", ("QEMU exited with code 1", "run again")),
        "Proxmox took the request, and its task failed. The wait ends at once.",
        "Read the end of the task's log in the message, remove the cause, run again.",
        applies=lambda case: case.task,
    ),
    Fault(
        "task warns",
        strike(task_warning=HINT, times=1),
        Expected(warns=HINT),
        "The task succeeded and has something to say.",
        "Read the warning.",
        applies=lambda case: case.task,
    ),
    *(
        Fault(
            f"task killed {when} its work",
            strike(task_killed=when, times=1),
            Expected("task_failed", ("the task was stopped (unexpected status)", "run again")),
            "Somebody killed the task, or its node restarted.",
            "Run again; what is half done is completed or explained.",
            applies=lambda case: case.task,
        )
        for when in ("before", "after")
    ),
    Fault(
        "node dies during a creation",
        strike(task_killed="during", times=1),
        Expected("task_failed", ("the task was stopped (unexpected status)", "run again")),
        "What stays is a VM without a name that is locked, and its disks.",
        "Run again: the VM gets another number (not with `vmid`), and you are told how to remove what is left.",
        applies=lambda case: case.creates,
    ),
    Fault(
        "VM vanishes",
        meanwhile(vanish),
        Expected(
            "permission_denied", (f"Permission check failed (/vms/{VMID}", "deleted in the meantime", "run again")
        ),
        "Somebody deleted the VM between our look and our write.",
        "Run again: it is made anew if it is wanted.",
        by_case={"absent": PASSES, "state": GONE, "lock": GONE},
        applies=exists,
    ),
    Fault(
        "node goes offline",
        meanwhile(offline),
        Expected("node_unreachable", ("No route to host", "run again")),
        "The PVE node died during the run.",
        "Bring it back, then run again.",
        undo=online,
    ),
    Fault(
        "node is offline",
        lambda lab, case: offline(lab),
        Expected("node_unreachable", ("No route to host", "run again")),
        "The PVE node is down from the start.",
        "Bring it back, or place the VM on another node.",
        by_case={"create": NO_NODE, "create 5": NO_NODE, "record": Expected("refused", (NODE, "is online", "Bring"))},
        undo=online,
    ),
    Fault(
        "node without statistics",
        silence,
        PASSES,
        "The node's statistics daemon hangs, often on dead network storage. Proxmox VE shows grey question marks.",
        "Nothing; to see figures again, `systemctl restart pvestatd` there.",
        undo=unsilence,
    ),
    Fault(
        "no quorum",
        lose_quorum,
        Expected("no_quorum", ("no quorum", "pvecm status"), all_fail=True),
        "Too few nodes of the Proxmox cluster see each other: it reads, but changes nothing.",
        "Bring nodes back until it is quorate, then run again.",
        undo=regain_quorum,
    ),
    Fault(
        "storage full",
        fill,
        Expected("task_failed", ("insufficient free space", "Free space"), all_fail=True),
        "The storage has no room for the disk.",
        "Free space or choose another storage, then run again.",
        applies=lambda case: case.name in ("create", "create 5"),
        undo=empty,
    ),
    Fault(
        "VMID taken",
        meanwhile(lambda lab, case: steal(lab)),
        PASSES,
        "Somebody else made a VM with this number a moment before.",
        "Nothing: the next free number is taken; only a number that you asked for is an error.",
        applies=lambda case: case.creates,
    ),
    Fault(
        "connection breaks, VMID taken",
        lambda lab, case: lab.sim.faults({**case.write, "drop": True, "meanwhile": lambda sim: steal(lab)}),
        PASSES,
        "The request got lost, and somebody else made a VM with this number before it was sent again.",
        "Nothing: as above.",
        applies=lambda case: case.creates,
    ),
    Fault(
        "tags changed by others",
        meanwhile(retag),
        PASSES,
        "Somebody else changed the VM between our look and our write; Proxmox refuses ours by the digest.",
        "Nothing: it is read again, and both changes stay.",
        applies=exists,
    ),
)
