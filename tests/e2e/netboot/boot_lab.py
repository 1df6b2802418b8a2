# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab with a boot server that the collection has set up, and machines in QEMU beside it."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import http.server
import json
import os
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.lab.machines import host
from tests.lab.machines.instance import BRIDGE, GATEWAY, TOP, Instance, cache_dir
from tests.lab.machines.nspawn import NspawnMachines
from tests.lab.machines.seed import WAIT_FOR_CLOUD_INIT
from tests.lab.netboot import image
from tests.lab.netboot.qemu import Machine

ADDRESS = "192.0.2.5"
IMAGES = 8071


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, format: str, *args: object) -> None: ...


class BootLab:
    def __init__(self, name: str) -> None:
        self.instance = Instance(name)
        self.machines: list[Machine] = []
        # What was on the control server before.
        self.bare: list[str] = []
        self.images: http.server.ThreadingHTTPServer | None = None

    def lab(self, *arguments: str, seconds: float = 900) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [str(TOP / "tests/lab/lab"), *arguments],
            env={**os.environ, "SLIPWAY_LAB": self.instance.name, "ANSIBLE_CALLBACK_RESULT_FORMAT": "json"},
            cwd=TOP, capture_output=True, text=True, timeout=seconds,
        )  # fmt: skip

    def up(self) -> None:
        for command in (
            ("up", "--no-k8s", "--no-pve"),
            ("direct", "boot", "--address", ADDRESS),
            # SSH answers before the first boot has written its last file.
            ("ssh", "boot", WAIT_FOR_CLOUD_INIT),
        ):
            done = self.lab(*command)
            assert done.returncode == 0, done.stdout + done.stderr
        packed = image.build()
        self._serve(packed)
        self.variables = {
            "pxe_server_address": ADDRESS,
            "pxe_server_network": "192.0.2.0/24",
            "pxe_server_mode": "server",
            "pxe_server_range": {"first": "192.0.2.100", "last": "192.0.2.199"},
            "pxe_server_gateway": GATEWAY,
            "pxe_server_profiles": {"debian12": self.file(packed)},
        }
        known = self.instance.dir / "boot_known_hosts"
        trust = f"-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={known}"
        (self.instance.dir / "boot_inventory.json").write_text(
            json.dumps(
                {
                    "control_server": {
                        "hosts": {
                            "boot": {
                                "ansible_host": ADDRESS,
                                "ansible_user": "admin",
                                "ansible_ssh_private_key_file": str(self.instance.ssh_key),
                                "ansible_ssh_common_args": trust,
                                "ansible_python_interpreter": "/usr/bin/python3",
                            }
                        }
                    }
                }
            )
        )

    def file(self, path: Path) -> dict[str, str]:
        """One of the tests' cache, as a profile names it."""
        return {
            "url": f"http://{GATEWAY}:{IMAGES}/{path.relative_to(cache_dir())}",
            "checksum": "sha256:" + hashlib.sha256(path.read_bytes()).hexdigest(),
        }

    def _serve(self, packed: Path) -> None:
        """The image's web server, with its socket in the lab's network."""
        handler = functools.partial(Quiet, directory=str(packed.parent))

        def listen() -> None:
            host.enter_netns(self.instance.netns_path)
            self.images = http.server.ThreadingHTTPServer((GATEWAY, IMAGES), handler)

        # A thread has a network namespace of its own once it enters one, and its children share it.
        def serve() -> None:
            listen()
            ready.set()
            assert self.images is not None
            self.images.serve_forever()

        ready = threading.Event()
        threading.Thread(target=serve, daemon=True).start()
        assert ready.wait(10)

    def down(self) -> None:
        for machine in self.machines:
            machine.remove()
        if self.images:
            self.images.shutdown()
            self.images.server_close()
        done = self.lab("down")
        assert done.returncode == 0, done.stdout + done.stderr

    # --- what a user does

    @contextlib.contextmanager
    def other_dhcp(self) -> Iterator[None]:
        """The site's own DHCP server, at the gateway's address."""
        process = subprocess.Popen(
            ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--port=0", f"--interface={BRIDGE}",
             "--user=root", "--bind-interfaces", "--dhcp-range=192.0.2.200,192.0.2.250,1h", "--log-facility=-",
             "--pid-file=",
             f"--dhcp-leasefile={self.instance.dir / 'other.leases'}"],
            stderr=subprocess.DEVNULL, preexec_fn=lambda: host.enter_netns(self.instance.netns_path),
        )  # fmt: skip
        try:
            yield
        finally:
            process.kill()
            process.wait(10)

    def ansible(self, *arguments: str, seconds: float = 900, code: int = 0) -> str:
        done = self.lab("exec", *arguments, "-i", str(self.instance.dir / "boot_inventory.json"), seconds=seconds)
        assert done.returncode == code, done.stdout[-6000:] + done.stderr[-2000:]
        return done.stdout

    def set_up(self, *arguments: str, code: int = 0, **changes: Any) -> str:
        variables = json.dumps({**self.variables, **changes})
        playbook = ("ansible-playbook", "playbooks/setup_control_server.yml", "-e", variables)
        return self.ansible(*playbook, *arguments, code=code)

    def traces(self) -> list[str]:
        """What a boot server may leave on its machine; apt's own lists and logs are no trace of it."""
        look = (
            "dpkg-query -W -f '${Package} ${db:Status-Status}\\n'; cut -d : -f 1 /etc/passwd /etc/group;"
            " sudo find /etc /usr/local /var/lib /srv -xdev -not -path '/var/lib/apt/*' -not -path '/var/lib/dpkg/*'"
            " -not -path '/var/lib/systemd/*'"
        )
        done = self.lab("ssh", "boot", look)
        assert done.returncode == 0, done.stderr
        return sorted(done.stdout.splitlines())

    def module(self, name: str, /, **options: Any) -> dict[str, Any]:
        module = ("-m", f"slipway.cluster.{name}", "-a", json.dumps(options))
        said = self.ansible("ansible", "control_server", "-b", *module)
        return json.loads(said.partition("=>")[2])

    def arm(self, machine: Machine, address: str, profile: str = "debian12", **options: Any) -> None:
        key = self.instance.ssh_key.with_suffix(".pub").read_text().strip()
        result = self.module(
            "pxe_entry", mac=machine.mac, name=machine.name, profile=profile, address=f"{address}/24",
            gateway=GATEWAY, ssh_keys=[key], arguments=[f"console=tty{'AMA' if machine.arm64 else 'S'}0"],
            **options,
        )  # fmt: skip
        assert result["entry"]["state"] == "armed", result

    def entry(self, machine: Machine) -> dict[str, Any]:
        """Read beside the server and without a program, which costs the emulated machines no time."""
        containers = NspawnMachines(self.instance)
        server = next(vmid for vmid in containers.vmids() if containers.config(vmid)["name"] == "boot")
        name = machine.mac.lower().replace(":", "-")
        root = Path(f"/proc/{containers.leader(server)}/root")
        return json.loads((root / f"var/lib/slipway-pxe/entries/{name}.json").read_text())

    def wait(self, machine: Machine, state: str, seconds: float) -> dict[str, Any]:
        deadline = time.monotonic() + seconds
        while True:
            found = self.entry(machine)
            if found["state"] == state:
                return found
            assert found["state"] != "failed", found["why"]
            assert time.monotonic() < deadline, f"{found['state']}, {found['stage']}\n{machine.console[-3000:]}"
            time.sleep(1)

    def machine(self, name: str, mac: str, **options: Any) -> Machine:
        machine = Machine(self.instance, name, mac, **options)
        self.machines.append(machine)
        return machine

    def ssh(self, address: str, keys: dict[str, str], command: str, seconds: float = 60) -> str:
        """Over a connection that is verified with the keys that the machine has called back with."""
        known = self.instance.dir / f"known_hosts_{address}"
        known.write_text("".join(f"{address} {key}\n" for key in keys.values()))
        options = ["-o", f"UserKnownHostsFile={known}", "-o", "StrictHostKeyChecking=yes", "-o", "BatchMode=yes"]
        deadline = time.monotonic() + seconds
        while True:
            done = self.lab(
                "exec", "ssh", "-i", str(self.instance.ssh_key), *options, "-o", "ConnectTimeout=5",
                f"admin@{address}", command,
            )  # fmt: skip
            if done.returncode == 0:
                return done.stdout.strip()
            assert time.monotonic() < deadline, done.stderr
            time.sleep(1)
