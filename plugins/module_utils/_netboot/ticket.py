# SPDX-License-Identifier: GPL-3.0-or-later
"""Tickets: the token and the configuration that an agent with `join: boot` fetches from the boot service. Pure.

A VM from a template proves who it is with the ticket's own nonce, from its seed. A machine that the boot server has
installed does so with the nonce of that installation. Each nonce opens a ticket once.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any

from . import entry

Ticket = dict[str, Any]

# The folder of the tickets, within that of the entries.
FOLDER = "tickets"
PASSWORD_FILE = "/etc/rancher/node/password"
MOST_REFUSALS = 10
# The baked image has the unit that reads this file.
FIRST_BOOT = """\
#!/bin/sh
umask 077
cat >/etc/slipway-join.json <<'END'
{}
END
systemctl start --no-block slipway-join.service
"""
# The boot service would take a pod for its machine, and give it the next installation and the token.
KEEP_AWAY = "ExecStartPre=-ip rule add priority 8 to {} ipproto tcp dport {} prohibit\n"
# An update that asks for a reboot would be lost by that reboot, and come again each day.
UPDATERS = ("apt-daily-upgrade", "slipway-update")
NEVER = "[Unit]\nConditionPathExists=!/\n"


class NotYet(Exception):
    """The controller has not left a token that is still good."""


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def file_name(cluster: str, name: str) -> str:
    """In the form of an entry's, so that a nonce leads to its ticket in the same way."""
    return entry.owner(digest(f"{cluster}/{name}"))


def new(cluster: str, name: str) -> Ticket:
    nonce = entry.new_nonce(file_name(cluster, name).replace("-", ":"))
    empty = {"content": {}, "token": "", "expires": 0, "each_boot": False, "used": "", "used_by": "", "refused": []}
    return {"cluster": cluster, "name": name, "nonce": nonce, **empty}


def first_boot(url: str, certificate: str, nonce: str) -> str:
    """The script by which cloud-init starts the join."""
    return FIRST_BOOT.format(json.dumps({"url": url, "certificate": certificate, "nonce": nonce}))


def fill(ticket: Ticket, content: Mapping[str, Any], each_boot: bool, token: str, expires: float) -> Ticket:
    """With the controller's news; an empty token or content leaves the one that is there. expires: 0 is never."""
    ticket = {**ticket, "each_boot": each_boot, "content": dict(content) or ticket["content"]}
    return _tidy({**ticket, "token": token, "expires": expires} if token else ticket)


def _tidy(ticket: Ticket) -> Ticket:
    """Secrets stay only while a machine may still fetch them."""
    return {**ticket, "content": {}, "token": ""} if ticket["used"] and not ticket["each_boot"] else ticket


def is_spent(ticket: Ticket, nonce: str) -> bool:
    return ticket["used"] == digest(nonce) or (bool(ticket["used"]) and not ticket["each_boot"])


def refuse(ticket: Ticket, address: str) -> Ticket:
    """Note who has come with a nonce that was used before."""
    return {**ticket, "refused": list(dict.fromkeys([*ticket["refused"], address]))[:MOST_REFUSALS]}


def redeem(ticket: Ticket, nonce: str, address: str, now: float, ports: list[str]) -> tuple[Ticket, dict[str, Any]]:
    """(the ticket afterwards, the machine's answer: files by path, and the unit to start).

    ports: where the boot service listens, each as ADDRESS:PORT.
    """
    content, token = ticket["content"], ticket["token"]
    if not content or not token or 0 < ticket["expires"] < now:
        raise NotYet
    files = {**content["files"], content["token_file"]: token}
    if ticket["each_boot"]:
        # Nobody is there to clear the old password at a boot, so it is the same one for as long as the token is.
        files[PASSWORD_FILE] = digest(f"password of {token}")[:32] + "\n"
        rules = "".join(KEEP_AWAY.format(*each.rsplit(":", 1)) for each in ports)
        for unit, text in {content["unit"]: f"[Service]\n{rules}", **dict.fromkeys(UPDATERS, NEVER)}.items():
            files[f"/etc/systemd/system/{unit}.service.d/slipway-each-boot.conf"] = text
    return _tidy({**ticket, "used": digest(nonce), "used_by": address}), {"files": files, "unit": content["unit"]}


def public(ticket: Ticket) -> dict[str, Any]:
    """What may be shown: no nonce, no configuration, and of the token only the id that Kubernetes lists."""
    shown = {key: ticket[key] for key in ("cluster", "name", "each_boot", "used_by", "refused")}
    lasts = ticket["token"] and not ticket["expires"]
    return {**shown, "token_id": ticket["token"].rpartition(":")[2].partition(".")[0] if lasts else ""}
