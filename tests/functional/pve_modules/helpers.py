# SPDX-License-Identifier: GPL-3.0-or-later
"""The real modules, run in this process against the simulator."""

from __future__ import annotations

import contextlib
import importlib
import io
import json
import threading
import time
import typing as t
from unittest import mock

from ansible.module_utils.basic import AnsibleModule

from tests.lab.pve import ha_manager
from tests.lab.pve.server import Simulator
from tests.play import module_result

try:
    from ansible.module_utils.testing import patch_module_args
except ImportError:  # before ansible-core 2.19

    def patch_module_args(args: dict[str, t.Any]) -> t.ContextManager[t.Any]:
        given = json.dumps({"ANSIBLE_MODULE_ARGS": args}).encode()
        return mock.patch("ansible.module_utils.basic._ANSIBLE_ARGS", given)


MODULES = "ansible_collections.slipway.cluster.plugins.modules."
USER, TOKEN, SECRET = "slipway@pve", "ci", "5e1f0000-0000-4000-8000-00000000ab1e"
ADMIN = {
    "api_user": "admin@pve",
    "api_token_id": "full",
    "api_token_secret": "5e1f0000-0000-4000-8000-00000000ad01",
}
# slipway_images for the example of tests/unit/spec_check, whose image the simulator does not have.
EXAMPLE_IMAGES = {"debian12": {"volume": "local:import/debian13.qcow2"}}
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ3l8i7c0mCkBYmJcFq5h8X0w3m0T7x1c2v3b4n5m6q7 admin@example.com"


def without_signal_handlers_in_threads() -> t.ContextManager[t.Any]:
    """Let a fault run a module in the simulator's thread. Since 2.22, AnsibleModule installs a handler for SIGUSR1."""
    if threading.current_thread() is threading.main_thread():
        return contextlib.nullcontext()
    return mock.patch("signal.signal")


class Result(dict):
    """What the module printed, with whether it failed."""

    @property
    def failed(self) -> bool:
        return bool(self.get("failed"))


class Lab:
    """The simulator, and modules pointed at it."""

    def __init__(self, sim: Simulator) -> None:
        self.sim = sim

    def connection(self) -> dict[str, t.Any]:
        return {
            "api_host": "127.0.0.1",
            "api_port": self.sim.port,
            "api_user": USER,
            "api_token_id": TOKEN,
            "api_token_secret": SECRET,
            "ca_path": str(self.sim.ca_path),
        }

    def run(self, name: str, /, check: bool = False, **options: t.Any) -> Result:
        module = importlib.import_module(MODULES + name)
        arguments = {**self.connection(), "_ansible_check_mode": check, "_ansible_diff": True, **options}
        arguments = {key: value for key, value in arguments.items() if value is not None}
        out = io.StringIO()
        said: list[str] = []
        with (
            patch_module_args(arguments),
            without_signal_handlers_in_threads(),
            mock.patch.object(AnsibleModule, "warn", lambda _self, text, **_kwargs: said.append(text)),
            contextlib.redirect_stdout(out),
            contextlib.suppress(SystemExit),
        ):
            module.main()
        return Result({**module_result(out.getvalue().strip().splitlines()[-1]), "warnings": said})

    def ok(self, name: str, /, check: bool = False, **options: t.Any) -> Result:
        result = self.run(name, check, **options)
        assert not result.failed, result["msg"]
        return result

    def fails(self, name: str, /, *words: str, check: bool = False, **options: t.Any) -> Result:
        result = self.run(name, check, **options)
        assert result.failed, result
        for word in words:
            assert word in result["msg"], result["msg"]
        return result

    def log(self) -> list[dict[str, t.Any]]:
        return [dict(entry) if isinstance(entry, dict) else vars(entry) for entry in self.sim.requests]

    @contextlib.contextmanager
    def watch(self) -> t.Iterator[list[dict[str, t.Any]]]:
        """The requests begun inside. One that only ends there, as a refused login does late, is not ours."""
        seen: list[dict[str, t.Any]] = []
        before, began = len(self.log()), time.time()
        yield seen
        seen.extend(entry for entry in self.log()[before:] if entry["time"] >= began)

    @contextlib.contextmanager
    def only_reads(self) -> t.Iterator[None]:
        with self.watch() as seen:
            yield
        assert [entry for entry in seen if entry["method"] != "GET"] == []
        assert seen, "nothing was asked at all"

    def vm(self, vmid: int) -> t.Any:
        return self.sim.cluster.vms.get(vmid)

    def manage(self, vmid: int, **options: t.Any) -> None:
        """Give a VM to the HA manager, as an administrator does."""
        with self.sim.cluster.lock:
            ha_manager.manage(self.sim.cluster, vmid, **options)


def machine(name: str = "prod-agent1", **changes: t.Any) -> dict[str, t.Any]:
    """Options of a whole machine."""
    return {
        "name": name,
        "node": "pve1",
        "pool": "prod",
        "cores": 2,
        "memory": 2048,
        "storage": "local-lvm",
        "disk": 10,
        "image": "local:import/debian13.qcow2",
        "nics": [{"bridge": "vmbr0", "mac": "bc:24:11:00:00:41"}],
        "cloud_init": {
            "user": "admin",
            "ssh_keys": [KEY],
            "ipconfig": {"ip": "192.0.2.41/24", "gw": "192.0.2.1"},
            "dns": ["192.0.2.1"],
            "upgrade": False,
        },
        "tags": ["role.agent", "class.agent", "state.installing"],
        "state": "started",
        **changes,
    }
