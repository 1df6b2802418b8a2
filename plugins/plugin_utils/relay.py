# SPDX-License-Identifier: GPL-3.0-or-later
"""A way from the controller's steps to the copy of the cluster record on one server.

Only a task on a host has Ansible's connection to it, with the user's jump host and become password. So that task leaves
a process behind that keeps the connection. The process answers on a socket in the run's folder, renews the run lock
while the run lives, and gives it back however the run ends.
"""

from __future__ import annotations

import base64
import contextlib
import datetime
import hashlib
import json
import os
import re
import shlex
import signal
import socket
import time
from collections.abc import Callable, Mapping
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ..module_utils._common.record import KEEPER_LOOKS_EVERY, find_controller, is_gone, now, stamp
from ..module_utils._node.claim import FOLDER

# Seconds: between renewals, and for a server to answer. SSH gives a frozen one up after 45.
RENEWAL, PATIENCE = 30, 60
# Each runs under flock. Only the holder of the lock writes, so a run that has lost it can't undo the work of the next.
OPERATIONS = {
    "read": ":",
    "take": '[ "$(text lock)" = "$seen" ] && put lock',
    "renew": "holds && touch $name.lock",
    "write": "holds && put record",
    "release": "holds && rm $name.lock",
    "erase": "holds && rm -f $name.record $name.lock",
}
SCRIPT = """umask 077; {values}
text() {{ base64 -w0 $name.$1 2>/dev/null; }}
holds() {{ [ -n "$nonce" ] && grep -qsF "$nonce" $name.lock; }}
put() {{ echo $new | base64 -d >$name.new && sync $name.new && mv $name.new $name.$1 && sync .; }}
[ $operation != take ] || mkdir -p $folder
cd $folder 2>/dev/null || {{ echo "slipway:::0"; exit; }}
exec 9<.; flock 9 || exit
{operation}
echo "slipway:$(text lock):$(text record):$(($(date +%s) - $(stat -c %Y $name.lock 2>/dev/null || echo 0)))"
rmdir $folder 2>/dev/null; :"""
Shell = Callable[[str], Mapping[str, Any]]


def socket_path(folder: str, server: str) -> Path:
    """Names of hosts may be longer than a socket's path."""
    return Path(folder, f"relay.{hashlib.sha256(server.encode()).hexdigest()[:12]}")


def operate(shell: Shell, cluster: str, request: Mapping[str, Any]) -> dict[str, Any]:
    """Do one of OPERATIONS on the server. Returns its lock, record and seen (the lock as it stands there), or error."""
    values = {
        "folder": FOLDER, "name": cluster, "operation": request["operation"], "nonce": request["nonce"],
        "seen": request.get("seen", ""), "new": base64.b64encode(json.dumps(request.get("new")).encode()).decode(),
    }  # fmt: skip
    assigned = " ".join(f"{name}={shlex.quote(value)}" for name, value in values.items())
    try:
        done = shell(SCRIPT.format(values=assigned, operation=OPERATIONS[request["operation"]]))
        shown = re.search(r"^slipway:(\S*):(\S*):(-?\d+)\s*$", done["stdout"], re.MULTILINE)
        if not shown:
            return {"error": (done["stderr"] or done["stdout"]).strip()}
        lock, record = (json.loads(base64.b64decode(text) or "{}") for text in shown.group(1, 2))
    except AnsibleError as error:
        return {"error": str(error)}
    except ValueError as error:
        return {"error": f"{FOLDER}/{cluster}.lock or .record is damaged, remove it there: {error}"}
    if lock:  # by its age on the server's own clock, so that clocks needn't agree
        lock["expires"] = stamp(now() + datetime.timedelta(seconds=lock["ttl"] - int(shown[3])))
    return {"lock": lock, "record": record, "seen": shown[1]}


def ask(folder: str, server: str, request: Mapping[str, Any]) -> dict[str, Any]:
    """Have a server's relay operate; see operate."""
    return _send(socket_path(folder, server), request)


def stop_relays(folder: str) -> None:
    """Make all relays of a run release the lock and exit, while their SSH control sockets still exist."""
    for path in Path(folder).glob("relay.*"):
        _send(path, {"operation": "stop"})


def _send(path: Path, request: Mapping[str, Any]) -> dict[str, Any]:
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(2 * PATIENCE)  # it may be renewing just now
            connection.connect(str(path))
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    except (OSError, ValueError) as error:
        return {"error": f"no answer ({error})"}


def start_relay(shell: Shell, cluster: str, path: Path) -> None:
    """Leave the process behind; it ends with the run, or when the socket is removed."""
    controller = find_controller()
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(path))
        listener.listen()
        child = os.fork()
        if child:
            os.waitpid(child, 0)
            return
        try:
            os.setsid()  # it has to outlive a run that is killed with its process group
            if not os.fork():
                _let_go(listener.fileno())
                _serve(listener, shell, cluster, lambda: path.exists() and not is_gone(asdict(controller), controller))
        finally:
            os._exit(0)


def _let_go(kept: int) -> None:
    """Ansible, and whoever reads its output, would wait for the pipes that this process has inherited."""
    Display().verbosity = 0
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, signal.SIG_DFL)
    nowhere = os.open(os.devnull, os.O_RDWR)
    for number in {int(each.name) for each in Path("/dev/fd").iterdir()} - {kept, nowhere}:
        os.dup2(nowhere, number)


def _serve(listener: socket.socket, shell: Shell, cluster: str, is_running: Callable[[], bool]) -> None:
    nonce, due = "", 0.0
    listener.settimeout(KEEPER_LOOKS_EVERY)
    while is_running():
        with contextlib.suppress(OSError, ValueError), listener.accept()[0] as connection:
            request = json.loads(connection.makefile().readline())
            if request["operation"] == "stop":
                if nonce:
                    operate(shell, cluster, {"operation": "release", "nonce": nonce})
                return
            if request["operation"] == "take":
                nonce, due = request["nonce"], time.monotonic() + RENEWAL
            answer = operate(shell, cluster, request)
            if "error" not in answer and answer["lock"].get("nonce") != nonce:
                nonce = ""
            connection.sendall(json.dumps(answer).encode() + b"\n")
        if nonce and time.monotonic() > due:
            operate(shell, cluster, {"operation": "renew", "nonce": nonce})
            due = time.monotonic() + RENEWAL
    if nonce:
        operate(shell, cluster, {"operation": "release", "nonce": nonce})
