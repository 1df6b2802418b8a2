# SPDX-License-Identifier: GPL-3.0-or-later
"""The real boot service as a process on loopback, and the pxe_* modules beside it."""

from __future__ import annotations

import http.client
import importlib
import json
import os
import subprocess
import sys
import urllib.parse
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.module_utils.testing import patch_module_args

from tests.play import module_result

TOP = Path(__file__).resolve().parents[3]
MAC = "02:00:00:00:00:51"
NAME = "02-00-00-00-00-51"
# Those of the role pxe_server.
OPTIONS = {
    **yaml.safe_load((TOP / "roles/pxe_server/defaults/main.yml").read_text()),
    "pxe_server_address": "192.0.2.5", "pxe_server_network": "192.0.2.0/24",
}  # fmt: skip
IMAGE = {"image": "images/debian12.raw.zst", "sha256": "ab" * 32, "size": 1000, "raw_size": 4000}
PROFILES = {"debian12": IMAGE, "microos": {**IMAGE, "raw_size": 5 << 30, "answers": "combustion"}}


class BootServer:
    """`addresses`: whose address is whose, as the DHCP server's lease file says it."""

    def __init__(self, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
        self.folder, self.capsys = folder, capsys
        self.entries = folder / "entries"
        self.entries.mkdir()
        self.grub = folder / "grub"
        self.grub.mkdir()
        self.config = folder / "config.json"
        self.process: subprocess.Popen[str] | None = None
        self.port = 0
        # The service runs from a folder like the one that the role fills.
        (folder / "_netboot").symlink_to(TOP / "plugins/module_utils/_netboot")
        (folder / "boot_service.py").write_bytes((TOP / "roles/pxe_server/files/boot_service.py").read_bytes())
        self.addresses({"127.0.0.1": MAC})
        self.write_config()

    def write_config(self, **changes: Any) -> None:
        config = {
            "listen": f"127.0.0.1:{self.port}", "boot_url": "http://192.0.2.5:8068", "files_url": "http://192.0.2.5:8067",
            "entries": str(self.entries), "grub": str(self.grub),
            "lease_file": str(self.folder / "leases"), "profiles": PROFILES, **changes,
        }  # fmt: skip
        self.config.write_text(json.dumps(config))

    def addresses(self, owners: dict[str, str]) -> None:
        lines = [f"1750000000 {mac.lower()} {address} * *\n" for address, mac in owners.items()]
        (self.folder / "leases").write_text("".join(lines))

    def start(self) -> None:
        self.process = subprocess.Popen(
            [sys.executable, "-I", "-B", str(self.folder / "boot_service.py"), str(self.config)],
            stdout=subprocess.PIPE, text=True, env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1"},
        )  # fmt: skip
        assert self.process.stdout is not None
        said = self.process.stdout.readline()
        assert said.startswith("listening on"), said
        self.port = self.port or self._port()

    def _port(self) -> int:
        """The kernel chose it; the process's own table of sockets knows."""
        assert self.process is not None
        inodes = {str(link.readlink()) for link in Path(f"/proc/{self.process.pid}/fd").iterdir()}
        for line in Path(f"/proc/{self.process.pid}/net/tcp").read_text().splitlines()[1:]:
            row = line.split()
            if row[3] == "0A" and f"socket:[{row[9]}]" in inodes:
                return int(row[1].rpartition(":")[2], 16)
        raise AssertionError("the service listens nowhere")

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait(10)
            assert self.process.stdout is not None
            self.process.stdout.close()
            self.process = None

    def ask(self, path: str, form: dict[str, str] | None = None) -> tuple[int, str]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=10)
        try:
            if form is None:
                connection.request("GET", path)
            else:
                connection.request("POST", path, urllib.parse.urlencode(form))
            answer = connection.getresponse()
            text = answer.read().decode()
            return answer.status, answer.headers.get("Location") or text
        finally:
            connection.close()

    def run(self, module: str, **options: Any) -> dict[str, Any]:
        """A module, in this process; `check=True` is check mode."""
        found = importlib.import_module(f"ansible_collections.slipway.cluster.plugins.modules.{module}")
        check = options.pop("check", False)
        arguments = {"config": str(self.config), "_ansible_check_mode": check, **options}
        with patch_module_args(arguments), pytest.raises(SystemExit):
            found.main()
        return module_result(self.capsys.readouterr().out)

    def arm(self, **options: Any) -> dict[str, Any]:
        return self.run("pxe_entry", **{"mac": MAC, "name": "metal1", "profile": "debian12", **options})

    def entry(self, name: str = NAME) -> dict[str, Any]:
        return json.loads((self.entries / f"{name}.json").read_text())

    def state(self) -> str:
        return self.run("pxe_entry_info")["entries"][0]["state"]

    def later(self, seconds: float, name: str = NAME) -> None:
        """Let time pass for an entry."""
        entry = self.entry(name)
        entry["since"] -= seconds
        (self.entries / f"{name}.json").write_text(json.dumps(entry))
