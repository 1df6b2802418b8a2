# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow docs/first_cluster.md in the lab as an unprivileged user, and check the result of each step.

The demo installs the tarball, prepares a fresh Proxmox VE, builds examples/ha, and adds, joins and deletes a worker.
It leaves the cluster running, and writes its measurements to build/demo/report.json.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from typing import Any

import jsonschema
import yaml

from tests.blackbox.guides import ProxmoxGuide
from tests.blackbox.user import CommandError, Result
from tests.lab import kubernetes, new_user
from tests.lab.cluster import TOP, Lab, LabError, fresh_folder
from tests.lab.machines.instance import Instance
from tests.lab.machines.nspawn import STORE_TARGET

VIP = "192.0.2.10"
RECORD_VMID = 4000
NEW_WORKER = "prod-agent3"
MAX_TASKS_PER_HOST = 60
SCHEMA = TOP / "tests/lab/demo_report.schema.json"
NEXT_STEPS = """
The cluster is still running. Try:
  make lab-shell                        open a shell in the lab's network
  tests/lab/lab status                  list the machines
  tests/lab/lab ssh prod-lb1            log in to one of them
  tests/lab/lab freeze prod-lb1         inject a fault; see also thaw, cut and plug
  tests/lab/lab exec kubectl --kubeconfig {kubeconfig} get nodes
  tests/lab/lab exec ansible-playbook -i examples/ha/inventory.yml -e @{variables} playbooks/status.yml
  make demo-down                        remove everything except the caches
"""


class Demo:
    """The steps of the demo.

    Attributes:
        report: The measurements so far; see demo_report.schema.json.
        problems: The checks that failed.
    """

    def __init__(self, lab: Lab, lab_options: list[str], keep_ansible_cfg: bool) -> None:
        self.lab = lab
        self.lab_options = lab_options
        self.keep_ansible_cfg = keep_ansible_cfg
        self.started = float(os.environ.get("SLIPWAY_SETUP_BEGAN", time.time()))
        self.seconds: dict[str, float] = {"setup": time.time() - self.started}
        self.report: dict[str, Any] = {}
        self.problems: list[str] = []

    def announce(self, text: str) -> None:
        print(f"\n==> {text}", flush=True)

    def expect(self, condition: bool, problem: str) -> None:
        if not condition:
            self.problems.append(problem)
            print(f"    FAILED: {problem}", flush=True)

    def summarize(self, results: list[Result]) -> float:
        """Print commands whose output went only to the log. Returns their total duration in seconds."""
        for result in results:
            duration = f"    ({result.seconds:.0f} s)" if result.seconds >= 1 else ""
            print(f"$ {result.command}{duration}", flush=True)
        return sum(result.seconds for result in results)

    def start_lab(self) -> None:
        self.announce("Start the lab: a private network, download servers, and three fresh Proxmox VE nodes")
        started = time.monotonic()
        self.lab.call("up", *self.lab_options, quiet=True)
        self.lab.call("reset", "--scenario", "fresh")
        self.seconds["lab"] = time.monotonic() - started

    def prepare_proxmox(self, guide: ProxmoxGuide) -> None:
        self.announce("Install Ansible and the collection")
        self.seconds["install"] = self.summarize(guide.install())
        self.announce("Declare the cluster, and create an API token")
        self.summarize(guide.declare(self.keep_ansible_cfg))
        if self.lab_options:
            self.use_release(guide)
        self.seconds["setup_proxmox"] = self.summarize(guide.create_token())
        # `lab up` picks up the new token, so that `lab exec` can use it.
        shutil.copy(guide.user.home / "prod/prod.env", Instance(self.lab.name).token_file)
        self.lab.call("up", *self.lab_options, quiet=True)
        self.announce("Check the configuration")
        self.seconds["plan"] = self.summarize(guide.preflight_and_plan())

    def use_release(self, guide: ProxmoxGuide) -> None:
        """Point the declared cluster at the release that `lab up --releases` has downloaded."""
        name, lab_variables = "prod/group_vars/all.yml", self.lab.variables()
        variables = yaml.safe_load(guide.user.read(name))
        variables |= {key: lab_variables[key] for key in ("slipway_rke2", "slipway_mirror", "slipway_kured")}
        guide.user.write(name, yaml.safe_dump(variables, sort_keys=False))

    def build(self, guide: ProxmoxGuide) -> None:
        self.announce("Build the cluster")
        guide.user.echo = sys.stdout
        self.seconds["site_first"] = guide.site()[0].seconds
        guide.user.echo = None
        self.seconds["first_cluster"] = time.time() - self.started
        shutil.copy(guide.kubeconfig, self.lab.kubeconfig)

        self.announce(f"Check the machines, etcd and the virtual IP {VIP}")
        machines, nodes, voters = self.lab.machines(), self.lab.nodes(), self.lab.voters()
        self.expect(len(machines) == 7, f"expected 7 machines, found {len(machines)}")
        self.expect(len(nodes) == 5, f"expected 5 nodes, found {len(nodes)}")
        self.expect(all(node["ready"] for node in nodes), "not all nodes are Ready")
        self.expect(voters == 3, f"expected 3 etcd voters, found {voters}")
        owners = self.lab.vip_holders([vm["name"] for vm in machines if vm["role"] == "loadbalancer"], VIP)
        self.expect(len(owners) == 1, f"expected one owner of {VIP}, found {owners}")
        url = f"https://{VIP}:6443/readyz"
        status = int(self.lab.inside("curl", "-sk", "-o", "/dev/null", "-w", "%{http_code}", url))
        self.expect(status in (200, 401, 403), f"{url} returned HTTP {status}")
        print(f"    {len(machines)} machines, {len(nodes)} nodes, {voters} etcd voters; VIP on {', '.join(owners)}")
        vip = {"address": VIP, "holder": owners[0] if len(owners) == 1 else None, "api_status": status}
        self.report.update(machines=machines, nodes=nodes, etcd_voters=voters, vip=vip)

    def check_pods(self) -> None:
        self.announce("Deploy a web server, and reach it through a Service and by its DNS name")
        if self.lab_options:
            # The lab has no registry. RKE2 imports the archives in this directory.
            copy = f"sudo cp {STORE_TARGET}/images/images.tar /var/lib/rancher/rke2/agent/images"
            for node in self.report["nodes"]:
                self.lab.on(node["name"], copy)
        self.lab.kubectl_text("apply", "-f", str(kubernetes.WEB))
        self.lab.kubectl_text("rollout", "status", "deployment/web", "--timeout=300s", timeout=330)
        pods = [pod["metadata"]["name"] for pod in self.lab.kubectl("get", "pods", "-l", "app=web")["items"]]
        proxy = "/api/v1/namespaces/default/services/web/proxy/cgi-bin/name"
        by_service = self.lab.kubectl_text("get", "--raw", proxy).strip()
        request = ("wget", "-qO-", "http://web.default/cgi-bin/name")
        by_name = self.lab.kubectl_text("exec", pods[0], "--", *request).strip()
        print(f"    {VIP} -> Service web -> {by_service}; {pods[0]} -> http://web.default -> {by_name}")
        self.expect({by_service, by_name} <= set(pods), f"expected a response from one of {pods}")
        self.lab.kubectl_text("delete", "-f", str(kubernetes.WEB))

    def build_again(self, guide: ProxmoxGuide) -> None:
        self.announce("Run site again, which must change nothing")
        names = [machine["name"] for machine in self.report["machines"]]
        before, last_request = self.lab.start_times(names), self.lab.last_request()
        site, _get_nodes = guide.site()
        self.seconds["site_second"] = self.summarize([site])
        after = self.lab.start_times(names)
        restarted = [name for name in names if before[name] != after[name]]
        writes, lock_writes = self.lab.writes(last_request, RECORD_VMID)
        recap = new_user.play_recap(site)
        changed = sum(host.changed for host in recap.values())
        most_tasks = max(host.ok for host in recap.values())
        print(f"    {changed} changed tasks, {len(writes)} writes to Proxmox VE, {len(restarted)} hosts with restarts")
        self.expect(not changed, f"the second run changed something: {recap}")
        self.expect(not writes, f"the second run wrote to Proxmox VE: {writes}")
        self.expect(not restarted, f"the second run restarted something on {restarted}")
        self.expect(most_tasks <= MAX_TASKS_PER_HOST, f"the second run took too many tasks: {recap}")
        self.report["second_run"] = {
            "changed": changed,
            "pve_writes": len(writes),
            "lock_writes": lock_writes,
            "restarts": len(restarted),
            "tasks_per_host_max": most_tasks,
        }

    def add_join_delete(self, guide: ProxmoxGuide) -> None:
        self.announce(f"Add the worker {NEW_WORKER}, join it, and delete it")
        seconds = self.summarize(guide.add_host())
        spares = [machine["name"] for machine in self.lab.machines() if machine["role"] == "spare"]
        self.expect(spares == [NEW_WORKER], f"expected the spare {NEW_WORKER}, found {spares}")
        seconds += self.summarize(guide.join_host())
        ready = [node["name"] for node in self.lab.nodes() if node["ready"]]
        self.expect(NEW_WORKER in ready, f"{NEW_WORKER} is not among the Ready nodes {ready}")
        seconds += self.summarize(guide.delete_host())
        self.expect(self.lab.nodes() == self.report["nodes"], "the nodes are not the same as before")
        self.expect(self.lab.machines() == self.report["machines"], "the machines are not the same as before")
        self.seconds["add_join_delete"] = seconds

    def run(self) -> dict[str, Any]:
        """Run all steps until one fails, and return the report."""
        try:
            self.start_lab()
            with new_user.create(self.lab, log=self.lab.work / "commands.log") as user:
                guide = new_user.proxmox_guide(self.lab, user)
                self.prepare_proxmox(guide)
                self.build(guide)
                self.check_pods()
                self.build_again(guide)
                self.add_join_delete(guide)
        except (CommandError, LabError, subprocess.SubprocessError) as error:
            self.problems.append(str(error))
        seconds = {name: round(value, 1) for name, value in self.seconds.items()}
        return {"ok": not self.problems, "seconds": seconds, **self.report}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--releases", metavar="URL", nargs="?", const="", help="see `tests/lab/lab up --help`")
    parser.add_argument("--no-ansible-cfg", action="store_true", help="delete the example's ansible.cfg")
    options = parser.parse_args()
    # Handle SIGTERM like Ctrl-C, so that running commands are ended, too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    lab = Lab()
    fresh_folder(lab.work)
    lab_options = [] if options.releases is None else list(filter(None, ["--releases", options.releases]))
    demo = Demo(lab, lab_options, keep_ansible_cfg=not options.no_ansible_cfg)
    try:
        report = demo.run()
    except KeyboardInterrupt:
        print("\nThe demo was interrupted. `make demo` starts over, and `make demo-down` cleans up.", file=sys.stderr)
        return 130
    jsonschema.validate(report, json.loads(SCHEMA.read_text()))
    (lab.work / "report.json").write_text(json.dumps(report, indent=2) + "\n")
    files = f"The output of all commands and the measurements are in {lab.work.relative_to(TOP)}."
    if not report["ok"]:
        print("\nThe demo failed:", *demo.problems, files, sep="\n", file=sys.stderr)
        return 1
    minutes, total = report["seconds"]["first_cluster"] / 60, (time.time() - demo.started) / 60
    print(f"\nThe demo passed. The first cluster was ready after {minutes:.1f} minutes, of {total:.1f} in all.")
    print(files)
    variables = (lab.folder / "vars.yml").relative_to(TOP)
    print(NEXT_STEPS.format(kubeconfig=lab.kubeconfig.relative_to(TOP), variables=variables))
    return 0


if __name__ == "__main__":
    sys.exit(main())
