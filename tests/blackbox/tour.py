# SPDX-License-Identifier: GPL-3.0-or-later
"""`make try`: follow docs/first_cluster.md on the simulator until the VMs exist, and show each playbook's report."""

from __future__ import annotations

import re
import signal
import sys
import textwrap

from tests.blackbox import artifacts
from tests.blackbox.guides import ProxmoxGuide
from tests.blackbox.loopback import fresh_proxmox
from tests.blackbox.user import CommandError, Result, User
from tests.tools import network_guard

INTRODUCTION = """\
This follows docs/first_cluster.md in a temporary directory, up to the creation of the VMs.

  Real:       the collection, installed from its tarball, and Ansible.
  Simulated:  Proxmox VE with three nodes, the Debian image and the RKE2 release server. The VMs do not boot,
              so Kubernetes is not installed.

The playbooks can reach only this machine's loopback interface."""
CONCLUSION = """
Done. The simulator and the temporary directory are gone; only downloads and the tarball are cached.
Next: `make demo` builds a running cluster, and docs/first_cluster.md does so on your own Proxmox VE."""
INVENTORY_FILE = "prod.slipway.yml"
INVENTORY = "plugin: slipway.cluster.proxmox\ncluster: prod\n"


def announce(text: str) -> None:
    print(f"\n==> {text}", flush=True)


def show_reports(results: list[Result]) -> None:
    """Print each `ansible-playbook` command with its closing report, or all of its output if it has no report."""
    for result in results:
        if result.command.startswith("ansible-playbook"):
            reports = re.findall(r"(?m)^ +msg: \|-?\n((?:(?: +.*)?\n)+)", result.output)
            report = textwrap.dedent(reports[-1] if reports else result.output).strip()
            print(f"\n$ {result.command}\n{textwrap.indent(report, '    ')}", flush=True)


def tour(guide: ProxmoxGuide) -> None:
    """Run and show the steps. The results are in `guide.user.results`. Raises CommandError if a step fails."""
    user = guide.user
    announce("Install Ansible and the collection, and copy examples/ha")
    guide.install()
    guide.declare(keep_ansible_cfg=True)

    announce("Create a pool, a user and an API token on Proxmox VE")
    show_reports(guide.create_token())

    announce("Check the configuration and show the plan")
    show_reports(guide.preflight_and_plan())

    announce("Download the image and create the VMs (the first phase of `site`)")
    show_reports([user.run("ansible-playbook -i inventory.yml slipway.cluster.provision", timeout=300)])

    announce("List the VMs with the dynamic inventory")
    user.write(f"prod/{INVENTORY_FILE}", INVENTORY)
    graph = user.run(f"ansible-inventory -i {INVENTORY_FILE} --graph")
    print(f"\n$ cat {INVENTORY_FILE}\n{textwrap.indent(INVENTORY, '    ')}", end="")
    print(f"$ {graph.command}\n{textwrap.indent(graph.output, '    ')}", end="", flush=True)


def main() -> int:
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        print(INTRODUCTION, flush=True)
        prepared = artifacts.prepare()
        try:
            network_guard.install()
        except OSError as error:
            print(
                f"Cannot keep the playbooks off your network: {error}.\n"
                "Hint: `make try` needs Linux 5.5 or later on x86_64 or aarch64, with seccomp user notifications.",
                file=sys.stderr,
            )
            return 1
        # Ansible imports parts of cryptography that are deprecated, which would print a warning with every command.
        with fresh_proxmox() as servers, User(prepared, environment={"PYTHONWARNINGS": "ignore"}) as user:
            tour(ProxmoxGuide(user, servers.access, servers.substitutions))
    except CommandError as error:
        print(f"\n{error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nInterrupted. The simulator and the temporary directory are gone.", file=sys.stderr)
        return 130
    print(CONCLUSION)
    return 0


if __name__ == "__main__":
    sys.exit(main())
