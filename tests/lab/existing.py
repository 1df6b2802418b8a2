# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of machines that exist, as in examples/existing: started by `lab direct`, and listed in an inventory."""

from __future__ import annotations

import json
import os
import signal
import time
from pathlib import Path
from typing import Any

import yaml

from tests.lab.cluster import OLD, TOP, Lab, Run, fresh_folder

VIP = "192.0.2.10"
SERVERS = ["mini1", "mini2", "mini3"]


class Machines:
    """The example's inventory in a folder of its own, where tests edit it as a user would."""

    def __init__(self, folder: str, example: str = "existing") -> None:
        self.lab = Lab(release=OLD)
        self.lab.work = self.lab.example = fresh_folder(TOP / "build/test" / folder)
        self.lab.kubeconfig = self.lab.work / "home.kubeconfig"
        self.known_hosts = self.lab.work / "known_hosts"
        self.known_hosts.touch()
        self.inventory = yaml.safe_load((TOP / f"examples/{example}/inventory.yml").read_text())
        self.variables = self.inventory["all"]["vars"]
        self.distribution = self.lab.distribution = self.variables.get("slipway_distribution", "rke2")
        self.lab.settings = self.variables.pop("slipway_k3s", {})
        self.lab.settings.pop("channel", None)
        self.variables |= {
            "ansible_user": "admin",
            "ansible_ssh_private_key_file": str(self.lab.folder / "ssh_key"),
            "ansible_ssh_common_args": f"-o UserKnownHostsFile={self.known_hosts}",
        }
        self.started: list[str] = []
        self.runs = 0

    def group(self, name: str) -> dict[str, Any]:
        """Its hosts; server and agent stand for the groups of the distribution."""
        name = f"{self.distribution}_{name}" if name in ("server", "agent") else name
        return self.inventory["all"]["children"].setdefault(name, {"hosts": {}})["hosts"]

    def start(self, name: str, address: str) -> None:
        """Switch a machine on, a new one if there is none; its owner has logged in before."""
        self.lab.call("direct", name, "--address", address, quiet=True)
        key = self.lab.on(name, "cat /etc/ssh/ssh_host_ed25519_key.pub")
        self.known_hosts.write_text(f"{self.known_hosts.read_text()}{address} {key}")
        self.started.append(name)

    def start_listed(self) -> None:
        for group in self.inventory["all"]["children"].values():
            for name, variables in group["hosts"].items():
                self.start(name, variables["ansible_host"])

    def remove(self) -> None:
        if self.started:
            self.lab.call("direct-rm", *self.started, quiet=True)

    def arguments(self, verb: str, variables: dict[str, Any]) -> tuple[list[str], Path]:
        self.runs += 1
        (self.lab.example / "inventory.yml").write_text(yaml.safe_dump(self.inventory))
        extra = json.dumps({f"slipway_{name}": value for name, value in variables.items()})
        return [f"playbooks/{verb}.yml", "-e", extra], self.lab.work / f"{self.runs:02}-{verb}.log"

    def run(self, verb: str, *more: str, well: bool = True, **variables: Any) -> Run:
        """Run a verb to its end; its output comes in one line, however Ansible has folded it."""
        arguments, log = self.arguments(verb, variables)
        run = self.lab.play(*arguments, *more, log=log)
        print(f"{run.seconds:5.0f} s  {log.name}: {run.code}, {run.changed if run.stats else '?'} changed")
        assert (run.code == 0) is well, run.output[-6000:]
        run.output = " ".join(run.output.split())
        return run

    def begin(self, verb: str, moment: str, **variables: Any) -> Any:
        """Start a verb, and return its process when its output shows a moment."""
        arguments, log = self.arguments(verb, variables)
        process, _stats = self.lab.start(*arguments, log=log)
        while moment not in log.read_text():
            assert process.poll() is None, log.read_text()[-6000:]
            time.sleep(0.1)
        return process

    def kill(self, verb: str, moment: str, delay: float, **variables: Any) -> None:
        """End a verb without mercy, so many seconds after a moment."""
        process = self.begin(verb, moment, **variables)
        time.sleep(delay)
        os.killpg(process.pid, signal.SIGKILL)
        process.wait(30)
        print(f"{verb} killed {delay:.1f} s after {moment!r}")

    def delete(self, *names: str, **more: Any) -> Run:
        return self.run("delete_host", target_hosts=list(names), confirm=list(names), **more)

    def ready(self) -> list[str]:
        return [node["name"] for node in self.lab.nodes() if node["ready"]]

    def holder(self, names: list[str] = SERVERS) -> str:
        (name,) = self.lab.vip_holders(names, VIP, 20)
        return name

    def changes_nothing(self, names: list[str]) -> None:
        """A second site: no task has changed anything, no service was restarted, the record was not written."""

        def look() -> list[Any]:
            written = "sudo sh -c 'stat -c %n:%z /var/lib/slipway/*'"
            return [self.lab.start_times(names), [self.lab.on(name, written) for name in names]]

        before = look()
        again = self.run("site")
        assert again.changed == 0, again.stats["changed"]
        assert look() == before
