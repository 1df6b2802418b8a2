# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster whose add-ons come from the lab's release mirror, a git server beside it, and a visitor of its page."""

from __future__ import annotations

import base64
import contextlib
import json
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import urlsplit

import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import ADDON_URLS

from tests.lab import git_server
from tests.lab.cluster import OLD, TOP, Lab, LabError, Run
from tests.lab.kubernetes import extras
from tests.lab.machines.daemons import Daemon
from tests.lab.machines.instance import GATEWAY, MIRROR_PORT, Instance

GIT_PORT = 9418
GIT = f"http://{GATEWAY}:{GIT_PORT}"
URLS = {name: f"http://{GATEWAY}:{MIRROR_PORT}{urlsplit(url).path}" for name, url in ADDON_URLS.items()}
PAGE, ADDRESS, VIP = "Hello from git", "192.0.2.230", "192.0.2.10"
BY_ADDRESS = (f"http://{ADDRESS}/",)
BY_NAME = ("--insecure", "--resolve", f"web.example.com:443:{VIP}", "https://web.example.com/")
# A git server inside the cluster, as far as pods can tell: the controller doesn't know its name.
INNER = f"""
apiVersion: v1
kind: Service
metadata: {{name: git, namespace: default}}
spec: {{ports: [{{port: 3000}}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {{name: git, namespace: default, labels: {{kubernetes.io/service-name: git}}}}
addressType: IPv4
ports: [{{port: {GIT_PORT}}}]
endpoints: [{{addresses: [{GATEWAY}]}}]
"""
# Prints the longest time without the page, once its standard input ends.
VISITOR = """
import select, subprocess, sys, time
last, gap = time.monotonic(), 0
while not select.select([sys.stdin], [], [], 0.25)[0]:
    if subprocess.run(["curl", "-sf", "-m", "1", *sys.argv[1:]], capture_output=True).returncode == 0:
        gap, last = max(gap, time.monotonic() - last), time.monotonic()
print(max(gap, time.monotonic() - last))
"""


def wait_for(what: str, condition: Callable[[], Any], seconds: float = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"not after {seconds} s: {what}"
        time.sleep(0.5)


class Apps:
    """`variables` go over those of the example in each run."""

    def __init__(self, example: str, controller: str, *built: str) -> None:
        extras.build(*built)
        self.lab = Lab(example=example, release=OLD)
        self.lab.work = TOP / "build/test/apps"
        self.lab.kubeconfig = self.lab.work / "kubeconfig"
        self.example = yaml.safe_load((TOP / example / "group_vars/all.yml").read_text())
        self.name, self.count = self.example["slipway_cluster"], 0
        self.repositories, self.checkout = self.lab.work / "git", self.lab.work / "checkout"
        self.variables: dict[str, Any] = {"slipway_addon_urls": URLS}
        self.rke2: dict[str, Any] = {"config": {"ingress-controller": controller}}
        if "ingress" in built:
            about = {"metadata": {"name": "lab-ingress"}, "data": {"folder": extras.folder_of("ingress")}}
            self.rke2["manifests"] = {"lab-ingress": {"apiVersion": "v1", "kind": "ConfigMap", **about}}
        self.git = Daemon(Instance(self.lab.name), "git")

    def begin(self) -> None:
        """No machine, and the example's repository on the git server."""
        self.lab.call("reset", quiet=True)
        shutil.rmtree(self.lab.work, ignore_errors=True)
        shutil.copytree(TOP / "examples/apps/repository", self.checkout)
        self.push("private.git")
        command = [sys.executable, "-m", "tests.lab.git_server", str(self.repositories), GATEWAY, str(GIT_PORT)]
        self.git.start(command, lambda: bool(self.fetch("--no-fail", "-I", GIT)), 30, in_lab=True)

    def end(self) -> None:
        self.git.stop()
        self.lab.call("reset", quiet=True)

    def push(self, *names: str) -> str:
        return git_server.push(self.checkout, *(self.repositories / name for name in names))

    def serve_by_ssh(self, machine: str, address: str) -> tuple[str, dict[str, str]]:
        """Put the repository on a machine: its URL, and key and known_hosts for it."""
        self.push("ssh.git")
        packed = subprocess.run(["tar", "-czC", self.repositories, "ssh.git"], capture_output=True, check=True).stdout
        install = "command -v git || { sudo apt-get update && sudo apt-get install -y --no-install-recommends git; }"
        self.lab.on(machine, f"base64 -d | tar -xz; {install}", 300, base64.b64encode(packed).decode())
        host_key = self.lab.on(machine, "cut -d' ' -f1,2 /etc/ssh/ssh_host_ed25519_key.pub")
        keys = {"key": Instance(self.lab.name).ssh_key.read_text(), "known_hosts": f"{address} {host_key}"}
        return f"ssh://admin@{address}/home/admin/ssh.git", keys

    def gitops(self, tool: str, **more: Any) -> dict[str, Any]:
        return {"tool": tool, "source": {"url": f"{GIT}/private.git", "path": "apps"}, "key": git_server.TOKEN, **more}

    def arguments(self, **more: Any) -> list[str]:
        rke2 = {**self.lab.variables()["slipway_rke2"], **self.rke2}
        given = {"slipway_rke2": rke2, **self.variables, **{f"slipway_{key}": value for key, value in more.items()}}
        path = self.lab.work / "variables.json"
        path.write_text(json.dumps({**given, "slipway_report_file": str(self.lab.work / "report.json")}))
        return ["-e", f"@{path}"]

    def run(self, verb: str, *arguments: str, says: str = "", **more: Any) -> Run:
        """With `says` it has to fail, in these words."""
        self.count += 1
        log = self.lab.work / f"{self.count:02}-{verb}.log"
        run = self.lab.play(f"playbooks/{verb}.yml", *self.arguments(**more), *arguments, log=log)
        print(f"{run.seconds:5.0f} s  {log.name} {' '.join(arguments)}: ended with {run.code}")
        assert (run.code != 0) is bool(says), run.output[-5000:]
        assert says in " ".join(run.output.split()), run.output[-5000:]
        assert git_server.TOKEN not in run.output
        return run

    def report(self) -> dict[str, Any]:
        return json.loads((self.lab.work / "report.json").read_text())

    def kubectl(self, words: str) -> str:
        return self.lab.kubectl_text(*words.split())

    def apply(self, text: str) -> None:
        (self.lab.work / "objects.yaml").write_text(text)
        self.kubectl(f"apply -f {self.lab.work}/objects.yaml")

    def names(self, kinds: str) -> set[str]:
        found = self.lab.kubectl("get", kinds, "--all-namespaces")["items"]
        return {f"{each['kind']} {each['metadata'].get('namespace', '')}/{each['metadata']['name']}" for each in found}

    def fetch(self, *arguments: str) -> str:
        try:
            return self.lab.inside("curl", "-sf", "-m", "2", *arguments).strip()
        except LabError:
            return ""

    @contextlib.contextmanager
    def visited(self, during: str, most: float) -> Iterator[None]:
        """Ask for the page both ways meanwhile; it may be away for so many seconds at a time."""
        ways = {"service address": BY_ADDRESS, "published port": BY_NAME}
        visitors = {
            way: subprocess.Popen(
                self.lab.command("exec", sys.executable, "-c", VISITOR, *arguments),
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=self.lab.environment(),
            )
            for way, arguments in ways.items()
        }  # fmt: skip
        try:
            yield
            for way, arguments in ways.items():
                wait_for(f"the page by its {way}", lambda words=arguments: self.fetch(*words) == PAGE, most)
        finally:
            gaps = {way: round(float(each.communicate("")[0]), 1) for way, each in visitors.items()}
            print(f"longest outage in seconds, {during}: {gaps}")
        assert max(gaps.values()) <= most
