# SPDX-License-Identifier: GPL-3.0-or-later
"""What may happen to a machine that boots from the network: armed -> offered -> installing -> done | failed.

Pure functions from an entry (a dictionary, as it lies in its file) and a moment to a new entry. The one promise: an
installer is given to a machine once for each time that somebody armed it, and a disk is touched once. Only an entry
that `erases` a machine of the pool is given out at each boot until that is done, and one that was armed for
`each_boot` arms itself again.
"""

from __future__ import annotations

import hmac
import secrets
import shlex
from collections.abc import Mapping
from typing import Any

Entry = dict[str, Any]

# A machine whose firmware is slow, or that is switched off and on once more, may fetch its boot script again this long.
OFFER_SECONDS = 600
# From the script to the question whether the disk may be touched.
GO_SECONDS = 3600
# From the installer's end until a machine that is installed at each boot has started from its disk for sure.
REST_SECONDS = 900

# Where the install environment lies, by the names under which iPXE asks for it.
ENVIRONMENT = {"kernel": "install/vmlinuz", "initrd": "install/initrd.img"}
# In these the answers are served; afterwards they are gone.
OPEN = ("armed", "offered", "installing")
NEVER_ASKED = "the installer has not asked for the disk within an hour of being offered"


class No(Exception):
    """Not now; the text says why."""


def file_name(mac: str) -> str:
    """AA:BB:CC:00:11:22 -> aa-bb-cc-00-11-22, as iPXE writes it."""
    return mac.lower().replace(":", "-")


def new_nonce(mac: str) -> str:
    """128 random bits, then the machine's address, by which the entry is found."""
    return secrets.token_hex(16) + mac.lower().replace(":", "")


def owner(nonce: str) -> str:
    """The file name of the entry that a nonce belongs to."""
    digits = nonce[-12:]
    return "-".join(digits[i : i + 2] for i in range(0, 12, 2))


def fits(entry: Mapping[str, Any], nonce: str) -> bool:
    return bool(entry.get("nonce")) and hmac.compare_digest(str(entry["nonce"]).encode(), nonce.encode())


def new(mac: str, state: str, now: float, wish: Mapping[str, Any] | None = None) -> Entry:
    return {"mac": mac, "state": state, "since": now, "stage": "", "stages": {}, "why": "", **(wish or {})}


def arm(mac: str, wish: Mapping[str, Any], nonce: str, now: float) -> Entry:
    """Forget what was: the machine gets its installer the next time it boots from the network."""
    return {**new(mac, "armed", now, wish), "nonce": nonce}


def close(entry: Entry, state: str, now: float, why: str = "") -> Entry:
    """The end of an installation: nothing of it is served any more."""
    return {**entry, "state": state, "since": now, "why": why, "answers": {}}


def with_pool(entry: Entry, **news: Any) -> Entry:
    """With news of a machine of the pool; any other stays as it is."""
    return {**entry, "pool": {**entry["pool"], **news}} if entry.get("pool") else entry


def current(entry: Entry, now: float) -> Entry:
    """The entry as time has left it."""
    if entry["state"] == "offered" and now - entry["since"] > GO_SECONDS:
        return close(entry, "failed", entry["since"] + GO_SECONDS, NEVER_ASKED)
    return entry


def due(entry: Entry, now: float) -> bool:
    """Whether the machine gets its installer when it asks now."""
    if entry.get("erases"):
        return entry["state"] in OPEN
    return entry["state"] == "armed" or (entry["state"] == "offered" and now - entry["since"] <= OFFER_SECONDS)


def repeats(entry: Entry, now: float) -> bool:
    """Whether a machine that is installed at each boot is to be armed again, when it asks now.

    Not before it was let at its disk once, which may be somebody's until then; nor when the installer has just sent it
    to its disk, with a new system or with the old one untouched.
    """
    if not entry.get("each_boot") or not entry.get("owns_disk") or due(entry, now):
        return False
    is_written = entry["state"] == "installing" and entry["stage"] == "written"
    is_untouched = entry["state"] == "failed" and "go" not in entry["stages"]
    return not (is_written or is_untouched) or now - max(entry["since"], entry.get("heard", 0)) > REST_SECONDS


def rearm(entry: Entry, profile: Mapping[str, Any], files_url: str, now: float) -> Entry:
    """The same installation with another nonce, over the last one, of the profile's newest disk."""
    old, nonce = entry["nonce"], new_nonce(entry["mac"])
    kept = {name: text.replace(old, nonce) for name, text in entry["each_boot"].items()}
    # The installer takes the last of equal keys.
    news = {**profile, **({"image": f"{files_url}/{profile['image']}"} if profile else {}), "wipe": "own"}
    plan = kept["plan"] + "".join(f"{key}={value}\n" for key, value in news.items())
    return {
        **entry,
        **new(entry["mac"], "armed", now),
        "nonce": nonce,
        "arguments": [argument.replace(old, nonce) for argument in entry["arguments"]],
        "image": profile.get("image", entry["image"]),
        "answers": {**kept, "plan": plan},
        "each_boot": kept,
    }


def for_grub(entry: Entry, now: float) -> str:
    """The kernel's arguments for signed GRUB, over TFTP, where everybody may ask. Empty: start from the disk.

    They hold no nonce; the installer asks for it.
    """
    if not due(entry, now) and not repeats(entry, now):
        return ""
    open_to_all = [argument for argument in entry["arguments"] if not argument.startswith("slipway.nonce=")]
    return f"set arguments={shlex.quote(' '.join(open_to_all))}\n"


def offer(entry: Entry, address: str, now: float) -> Entry:
    """The machine asks for its boot script."""
    entry = current(entry, now)
    if not due(entry, now):
        raise No(f"the entry is {entry['state']}")
    if entry["state"] == "armed":
        return reach({**entry, "state": "offered", "since": now, "address_seen": address}, "script", now)
    return {**entry, "address_seen": address}


def ask(entry: Entry, asks: Mapping[str, float]) -> Entry:
    """What the DHCP server's log adds to an entry: that the machine is awake, though it hasn't come for its script."""
    moment = asks.get(entry["mac"].lower(), 0)
    return reach(entry, "dhcp", moment) if entry["state"] == "armed" and moment >= entry["since"] else entry


def go(entry: Entry, boot: str, now: float) -> Entry:
    """An installer asks whether it may write to the disk: yes for one boot of the machine, no for ever after.

    `boot` names this boot, so that an installer whose answer was lost can ask again; without it one question is all.
    """
    entry = current(entry, now)
    if entry["state"] == "offered" or (entry["state"] == "installing" and entry.get("erases")):
        begun = {"state": "installing", "since": now, "boot": boot, "owns_disk": True}
        return reach({**with_pool(entry, dirty=True), **begun}, "go", now)
    if entry["state"] == "installing" and boot and entry.get("boot") == boot:
        return entry
    raise No(f"the entry is {entry['state']}; an installation is allowed once each time the machine is armed")


def reach(entry: Entry, stage: str, now: float, percent: int | None = None, text: str = "") -> Entry:
    """Note how far the machine is. Stages keep the moment when each was reached first."""
    stages = {**entry["stages"]}
    stages.setdefault(stage, now)
    return {**entry, "stage": stage, "stages": stages, "percent": percent, "text": text, "heard": now}


def progress(entry: Entry, stage: str, now: float, percent: int | None = None, text: str = "") -> Entry:
    entry = current(entry, now)
    if entry["state"] not in OPEN:
        raise No(f"the entry is {entry['state']}")
    return reach(entry, stage, now, percent, text)


def fail(entry: Entry, why: str, now: float) -> Entry:
    entry = current(entry, now)
    if entry["state"] not in OPEN:
        raise No(f"the entry is {entry['state']}")
    return close(entry, "failed", now, why or "the installer gave no reason")


def home(entry: Entry, keys: Mapping[str, str], hostname: str, now: float) -> Entry:
    """The installed system calls back, with its SSH host keys. The same call again changes nothing."""
    entry = current(entry, now)
    if entry["state"] == "done" and entry.get("host_keys") == dict(keys):
        return entry
    if entry["state"] != "installing" or entry.get("erases") or entry.get("captures"):
        raise No(f"the entry is {entry['state']}")
    if not keys:
        raise No("the call-back names no SSH host key")
    done = close(reach(with_pool(entry, failures=0), "done", now), "done", now)
    return {**done, "host_keys": dict(keys), "hostname": hostname}


def wiped(entry: Entry, now: float) -> Entry:
    """All disks of a machine of the pool hold nothing but zeros."""
    if not entry.get("erases") or entry["state"] not in ("installing", "done"):
        raise No(f"the entry is {entry['state']}, and no wipe has begun")
    return close(with_pool(entry, dirty=False), "done", now)


def captured_name(entry: Entry) -> str:
    """The profile that a machine's disk becomes, while the installer may send it."""
    if not entry.get("captures") or entry["state"] != "installing":
        raise No(f"the entry is {entry['state']}, and nobody waits for this disk")
    return entry["captures"]


def want(old: Entry | None, wish: Mapping[str, Any], fresh: Entry, now: float, again: bool) -> Entry:
    """What `state: armed` makes of an entry; `fresh` is the newly armed one.

    A machine that has been given its installation isn't given another one because a playbook runs again. One that is
    still to get it is, also when an earlier offer has ended unused.
    """
    if old is None:
        return fresh
    old = current(old, now)
    used = old["state"] in ("installing", "done", "failed")
    if used and not again:
        # Its tags too: they tell what has become of the machine since.
        return old
    if due(old, now) and old.get("digest") == fresh["digest"]:
        return {**old, "tags": wish["tags"]}
    return fresh


def keep_local(old: Entry | None, mac: str, wish: Mapping[str, Any], now: float) -> Entry:
    """What `state: local` makes of it: no installation is due; what is known of one that has begun stays.

    From then on nobody gets permission to write, so the machine may be switched off.
    """
    if old is None:
        return new(mac, "local", now, {**wish, "answers": {}})
    old = current(old, now)
    if old["state"] in ("armed", "offered"):
        old = close(old, "local", now, "disarmed")
    return {**old, "tags": wish["tags"] or old["tags"], "host_keys": wish["host_keys"] or old.get("host_keys", {})}


def foreign(old: Mapping[str, Any], wish: Mapping[str, Any]) -> str:
    """Whose the machine is, when it is another cluster's or has another name; else nothing.

    Variables that were copied from another cluster name its machines, and would have them overwritten.
    """
    his, ours = (each["tags"].get("cluster") or "" for each in (old, wish))
    if (not his or not ours or his == ours) and (not old["name"] or old["name"] == wish["name"]):
        return ""
    return (old["name"] or "another machine") + (f" of cluster {his}" if his else "")


def public(entry: Entry, now: float) -> Entry:
    """What may be shown: no nonce, no answers."""
    entry = current(entry, now)
    keys = ("mac", "name", "profile", "state", "since", "stage", "stages", "why", "hostname", "address", "address_seen")
    shown = {key: entry.get(key) or "" for key in keys}
    return {
        **shown,
        "stages": entry["stages"],
        "percent": entry.get("percent"),
        "text": entry.get("text", ""),
        "heard": entry.get("heard", entry["since"]),
        "host_keys": entry.get("host_keys", {}),
        "tags": entry.get("tags", {}),
        "files": [*filter(None, [entry["image"]]), *ENVIRONMENT.values()] if entry["state"] in OPEN else [],
    }


def line(shown: Mapping[str, Any]) -> str:
    """How far a machine is, from its public entry, for people."""
    parts = [shown["state"]]
    if shown["state"] == "failed":
        parts.append(shown["why"])
    elif shown["state"] in OPEN and shown["stage"]:
        # In steps, as each new line is one more in somebody's log.
        percent = "" if shown["percent"] is None else f" {shown['percent'] // 20 * 20} %"
        parts.append(f"{shown['stage']}{percent}")
    # The installer's text can contain line breaks, and readers of the summary expect one line per machine.
    status = " ".join(", ".join(parts).split())
    return f"{shown['name'] or shown['mac']}: {status}"
