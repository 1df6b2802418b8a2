# SPDX-License-Identifier: GPL-3.0-or-later
"""The file with a token's secret: environment variables or YAML by its name, mode 0600, replaced as a whole."""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import stat
import tempfile
import typing as t
from dataclasses import dataclass
from pathlib import Path

from ..._common.errors import Refused

HEADER = "# Written by slipway.cluster.proxmox_access. It holds the secret of a Proxmox VE API token: keep it private."
VARIABLE, STORAGE_VARIABLE = "slipway_proxmox_api", "slipway_storage_api"
ENVIRONMENT = {
    "api_host": "PROXMOX_HOST",
    "api_port": "PROXMOX_PORT",
    "api_user": "PROXMOX_USER",
    "api_token_id": "PROXMOX_TOKEN_ID",
    "api_token_secret": "PROXMOX_TOKEN_SECRET",
    "validate_certs": "PROXMOX_VALIDATE_CERTS",
    "ca_path": "PROXMOX_CA_PATH",
    "fingerprint": "PROXMOX_FINGERPRINT",
}
Values = t.Mapping[str, t.Any]


def render(values: Values, yaml: bool, variable: str = VARIABLE) -> str:
    """As text. The YAML is JSON's kind of scalars, so that both are read back without a YAML library."""
    if yaml:
        lines = [
            "---",
            f"{variable}:",
            *(f"  {key}: {json.dumps(value, ensure_ascii=False)}" for key, value in values.items()),
        ]
        return "\n".join([HEADER, *lines]) + "\n"
    hint = "# In a shell: set -a; . FILE; set +a"
    lines = [f"{ENVIRONMENT[key]}={shlex.quote(_word(value))}" for key, value in values.items()]
    return "\n".join([HEADER, hint, *lines]) + "\n"


def _word(value: t.Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def parse(text: str, yaml: bool) -> dict[str, str]:
    """The options in a text that render() made."""
    found = {}
    names = {name: key for key, name in ENVIRONMENT.items()}
    for line in text.splitlines():
        key, separator, value = line.strip().partition(": " if yaml else "=")
        with contextlib.suppress(ValueError):
            if separator and yaml and key in ENVIRONMENT:
                found[key] = _word(json.loads(value))
            elif separator and not yaml and key in names:
                found[names[key]] = "".join(shlex.split(value))
    return found


@dataclass(frozen=True)
class AccessFile:
    path: str
    variable: str = VARIABLE

    @property
    def yaml(self) -> bool:
        return self.variable == STORAGE_VARIABLE or self.path.endswith((".yml", ".yaml"))

    def read(self) -> dict[str, str] | None:
        """Its options; None without a file. A file that we did not write is refused, it would be lost."""
        try:
            text = self._target.read_text(encoding="utf-8")
        except FileNotFoundError:
            return None
        except (OSError, UnicodeDecodeError) as exc:
            raise Refused(f"token_file {self.path} can't be read ({exc})", way_out="Name another file.") from exc
        if text.startswith("$ANSIBLE_VAULT"):
            raise Refused(
                f"token_file {self.path} is encrypted",
                way_out="Leave token_file out to keep the token as it is, or name a new file and set regenerate: true.",
            )
        if text.strip() and not text.startswith(HEADER):
            raise Refused(
                f"token_file {self.path} is there and was not written by this module", way_out="Name another file."
            )
        return parse(text, self.yaml)

    def is_current(self, values: Values) -> bool:
        same = self._target.read_text(encoding="utf-8") == render(values, self.yaml, self.variable)
        return same and stat.S_IMODE(self._target.stat().st_mode) == 0o600

    def refuse_unwritable(self) -> None:
        """Before a token is made whose secret could not be kept."""
        folder = self._target.parent
        if not folder.is_dir():
            raise Refused(f"token_file {self.path}: there is no folder {folder}", way_out="Create it first.")
        if not os.access(folder, os.W_OK | os.X_OK):
            raise Refused(f"token_file {self.path}: the folder {folder} is not writable", way_out="Name another file.")

    @property
    def _target(self) -> Path:
        """Where a link leads: the link stays one."""
        return Path(self.path).resolve()

    def write(self, values: Values) -> None:
        """All or nothing, and never readable by others, not for a moment."""
        try:
            with tempfile.NamedTemporaryFile(
                "w", encoding="utf-8", dir=self._target.parent, prefix=".slipway-", delete=False
            ) as file:
                temporary = Path(file.name)
                try:
                    temporary.chmod(0o600)
                    file.write(render(values, self.yaml, self.variable))
                    file.flush()
                    os.fsync(file.fileno())
                    temporary.replace(self._target)
                except BaseException:
                    temporary.unlink()
                    raise
        except OSError as exc:
            raise Refused(
                f"token_file {self.path} can't be written ({exc}), and the secret of a token is shown only once",
                way_out="Name a file that can be written, and set regenerate: true.",
            ) from exc

    def remove(self) -> None:
        self._target.unlink()
