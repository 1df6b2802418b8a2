# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy a secret file between a machine and the controller, where it lies encrypted (see the module's documentation)."""

from __future__ import annotations

import base64
import hashlib
import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils._common import age as _seal
from ..module_utils._common.options import argument_spec, items, option
from ..plugin_utils.failures import reports_failures

OPTIONS = {
    "direction": option("Which way.", choices=["fetch", "send"], required=True),
    "remote": option(
        "The plain file on the machine. With O(direction=send) its folder has to exist.", "path", required=True
    ),
    "file": option("The encrypted file on the controller.", "path", required=True),
    "recipients": items(
        "Public keys to encrypt for (C(age1...), C(ssh-ed25519 ...), C(ssh-rsa ...)), with O(direction=fetch)."
    ),
    "key_file": option(
        "File on the controller with a private key of age or SSH without a passphrase, with O(direction=send).", "path"
    ),
}
PIECE = 4 << 20


class Pieces:
    """A file of the machine that is copied piece by piece, and what went through."""

    def __init__(self, action: ActionModule, path: str) -> None:
        self.action, self.path = action, shlex.quote(path)
        self.buffer, self.piece, self.size = bytearray(), 0, 0
        self.digest = hashlib.sha256()

    def count(self, data: bytes) -> None:
        self.piece += 1
        self.size += len(data)
        self.digest.update(data)


class Reader(Pieces):
    """The file as a stream."""

    def read(self, count: int = -1) -> bytes:
        if not self.buffer:
            words = f"dd if={self.path} bs={PIECE} skip={self.piece} count=1 status=none | base64 -w 0"
            self.buffer += base64.b64decode(self.action.shell(words))
            self.count(self.buffer)
        end = count if count >= 0 else len(self.buffer)
        data = bytes(self.buffer[:end])
        del self.buffer[:end]
        return data


class Writer(Pieces):
    """A new file, for its owner's eyes only. Pieces have their place, so one may be sent twice."""

    def open(self) -> None:
        self.action.shell(f"umask 077 && rm -f {self.path} && : > {self.path}")

    def write(self, data: bytes) -> None:
        self.buffer += data
        while len(self.buffer) >= PIECE:
            self.send()

    def send(self) -> None:
        data = bytes(self.buffer[:PIECE])
        target = f"of={self.path} bs={PIECE} seek={self.piece} iflag=fullblock conv=notrunc status=none"
        self.action.shell(f"base64 -d | dd {target}", base64.b64encode(data))
        self.count(data)
        del self.buffer[:PIECE]


class ActionModule(ActionBase):
    _supports_check_mode = True
    _requires_connection = True
    TRANSFERS_FILES = False

    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _checked, options = self.validate_argument_spec(
            argument_spec(OPTIONS),
            required_if=[("direction", "fetch", ["recipients"]), ("direction", "send", ["key_file"])],
        )
        result.update(changed=True, file=options["file"])
        work = self.fetch if options["direction"] == "fetch" else self.send
        try:
            with self.silence():
                size = work(options)
        except (_seal.SealError, OSError) as error:
            raise AnsibleActionFail(f"Unable to {options['direction']} {options['file']}: {error}") from error
        return result if size is None else {**result, "size": size}

    def fetch(self, options: dict[str, Any]) -> int | None:
        keys = _seal.recipients(options["recipients"])
        if self._task.check_mode:
            return None
        reader = Reader(self, options["remote"])
        target = Path(options["file"])
        _seal.seal(reader.read, target, keys)
        try:
            self.compare(options["remote"], reader)
        except AnsibleActionFail:
            target.unlink()
            raise
        return reader.size

    def send(self, options: dict[str, Any]) -> int | None:
        keys = _seal.identities(options["key_file"])
        if self._task.check_mode:
            return None
        writer = Writer(self, options["remote"])
        writer.open()
        _seal.unseal(options["file"], writer.write, keys)
        if writer.buffer:
            writer.send()
        self.compare(options["remote"], writer)
        return writer.size

    def compare(self, path: str, copied: Pieces) -> None:
        if self.shell(f"sha256sum {shlex.quote(path)}").split()[0] != copied.digest.hexdigest():
            raise AnsibleActionFail(f"Unable to copy {path}: it changed or was damaged on the way. Run again")

    def shell(self, command: str, data: bytes | None = None) -> str:
        """Run a pipeline on the machine; each of its programs has to succeed, and dd fails loudly."""
        # Without any input, SSH would give it a terminal, and errors would come in the middle of the data.
        done = self._low_level_execute_command(command, in_data=data or b"\n")
        if done["rc"] != 0 or done["stderr"].startswith(("dd:", "base64:")):
            raise AnsibleActionFail(f"Unable to copy: {done['stderr'].strip() or done['rc']}")
        return done["stdout"]

    @contextmanager
    def silence(self) -> Iterator[None]:
        """Connections show what they carry at -vvv unless a task is silent; its result may be shown all the same."""
        context = self._connection._play_context  # a copy of the action's own, and the one that counts
        before, context.no_log = context.no_log, True
        try:
            yield
        finally:
            context.no_log = before
