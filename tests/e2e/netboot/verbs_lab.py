# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab with the real boot service on a control server, and the real verbs."""

from __future__ import annotations

import json
import os
import random
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

from tests.e2e.flows.test_flows import SEED
from tests.lab.cluster import TOP, Lab, Run
from tests.lab.machines.seed import WAIT_FOR_CLOUD_INIT

DICE = random.Random(SEED)
CONTROL = "192.0.2.5"
BOOT = f"http://{CONTROL}:8068"
JOIN = f"https://{CONTROL}:8069/join"
DATA = "/var/lib/slipway-pxe"
# The lab's machines take the name of the file for that of a base.
SERVICE = {
    "listen": f"{CONTROL}:8068", "boot_url": BOOT, "files_url": f"http://{CONTROL}:8067",
    "entries": f"{DATA}/entries", "baked": f"{DATA}/files/baked",
    "join": {"listen": f"{CONTROL}:8069", "url": JOIN, "certificate": f"{DATA}/join.crt", "key": f"{DATA}/join.key"},
    "profiles": {"debian13": {"image": "debian13", "sha256": "00", "size": 1, "raw_size": 1}},
}  # fmt: skip


class VerbsLab:
    def __init__(self, name: str) -> None:
        self.lab = Lab(name, "examples/bare_metal")
        self.runs = 0

    def up(self) -> None:
        self.lab.call("up")
        self.add("control1", CONTROL)
        self.copy("control1", "plugins/module_utils", "_netboot")
        self.copy("control1", "roles/pxe_server/files", "boot_service.py")
        settings = json.dumps(SERVICE)
        self.lab.on(
            "control1",
            f"sudo mkdir -p /etc/slipway-pxe {DATA}/entries/tickets {DATA}/files/baked;"
            f" sudo openssl req -x509 -nodes -newkey rsa -subj /CN=boot -keyout {DATA}/join.key -out {DATA}/join.crt;"
            f" sudo systemd-run --unit files python3 -m http.server --directory {DATA}/files 8067;"
            f" echo '{settings}' | sudo tee /etc/slipway-pxe/config.json;"
            " sudo systemd-run --unit boot python3 -B $PWD/boot_service.py /etc/slipway-pxe/config.json",
        )

    def add(self, name: str, address: str) -> None:
        """A machine that isn't on Proxmox VE."""
        self.lab.call("direct", name, "--address", address)
        self.lab.on(name, WAIT_FOR_CLOUD_INIT, 300)

    def copy(self, machine: str, folder: str, name: str) -> None:
        packed = subprocess.run(["tar", "-c", "-C", TOP / folder, name], capture_output=True, check=True).stdout
        unpack = self.lab.command("ssh", machine, "tar -x")
        subprocess.run(unpack, input=packed, env=self.lab.environment(), check=True, timeout=60)

    def hosts(self) -> dict[str, Any]:
        """What is declared in slipway_hosts."""
        return {}

    def prepare(self, verb: str, *arguments: str, **variables: Any) -> tuple[list[str], Path]:
        """The playbook with its arguments, and its log."""
        self.runs += 1
        extra = {"hosts": self.hosts(), **variables}
        ssh = {
            "ansible_user": "admin",
            "ansible_ssh_private_key_file": str(self.lab.folder / "ssh_key"),
            "ansible_ssh_common_args": "-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile="
            + str(self.lab.folder / "control_known_hosts"),
        }
        inventory = self.lab.folder / "control.json"
        inventory.write_text(json.dumps({"control_server": {"hosts": {"control1": ssh}}}))
        path = "site.yml" if verb == "site" else f"playbooks/{verb}.yml"
        log = self.lab.folder / f"{self.runs:02}-{verb}.log"
        said = json.dumps({f"slipway_{name}": value for name, value in extra.items()})
        return [path, "-i", str(inventory), "-e", said, *arguments], log

    def run(self, verb: str, *arguments: str, **variables: Any) -> Run:
        command, log = self.prepare(verb, *arguments, **variables)
        run = self.lab.play(*command, log=log)
        print(f"{run.seconds:5.0f} s  {log.name} {' '.join(arguments)}: {run.code}")
        return run

    def kill(self, verb: str, moment: str, **variables: Any) -> None:
        """End a run without mercy, up to three seconds after a moment of its output."""
        command, log = self.prepare(verb, **variables)
        process, _stats = self.lab.start(*command, log=log)
        while moment not in log.read_text():
            assert process.poll() is None, log.read_text()[-6000:]
            time.sleep(0.1)
        time.sleep(DICE.uniform(0, 3))
        os.killpg(process.pid, signal.SIGKILL)
        process.wait(30)

    def good(self, verb: str, *arguments: str, **variables: Any) -> Run:
        run = self.run(verb, *arguments, **variables)
        assert run.code == 0, run.output[-6000:]
        return run

    def refused(self, words: str, verb: str, **variables: Any) -> None:
        run = self.run(verb, **variables)
        assert run.code != 0 and words in " ".join(run.output.split()), run.output[-6000:]

    @property
    def entries(self) -> list[dict[str, Any]]:
        found = self.lab.on("control1", f"sudo find {SERVICE['entries']} -maxdepth 1 -name '*.json' -exec cat {{}} +")
        decoder, entries = json.JSONDecoder(), []
        while found.startswith("{"):
            entry, end = decoder.raw_decode(found)
            entries.append(entry)
            found = found[end:].lstrip()
        return entries

    @property
    def nodes(self) -> dict[str, bool]:
        return {node["name"]: node["ready"] for node in self.lab.nodes()}
