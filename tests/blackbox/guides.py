# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the README and the getting-started guides.

Each step runs the commands that its page shows, returns their results in order, and raises CommandError at the first
one that fails. The commands are never repeated here, so a change to a page changes what the tests run.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from typing import Literal

import yaml

from tests.blackbox import artifacts
from tests.blackbox.pages import EXISTING_HOSTS, FIRST_CLUSTER, README, Block, Page
from tests.blackbox.substitutions import ProxmoxAccess, Substitutions, substitute
from tests.blackbox.user import Result, User
from tests.tools import measure
from tests.tools.links import REPOSITORY

InstallSource = Literal["tarball", "clone", "requirements"]
EXAMPLE_NODE = "pve1.example.com"


class Guide:
    """The installation, which the README and the Proxmox VE guide both describe."""

    install_page: Page = README
    install_heading = "Install"

    def __init__(self, user: User) -> None:
        self.user = user

    def install(self, source: InstallSource = "tarball") -> list[Result]:
        """Install Ansible and the collection. A user who follows several guides needs this only once."""
        return self.install_ansible() + self.install_collection(source)

    def install_ansible(self) -> list[Result]:
        """Create the virtual environment and run the `pip` command. Raises AssertionError for an unexpected version."""
        results = self._run(self.install_page.block(self.install_heading))
        installed = self.user.query("python3 -c 'from ansible.release import __version__; print(__version__)'")
        if installed != self.user.artifacts.core_version:
            raise AssertionError(
                f"pip installed ansible-core {installed} instead of {self.user.artifacts.core_version}.\n"
                "Hint: if the new release needs a newer Python, raise NEWEST_PYTHON in tests/tools/environments.py."
            )
        measure.instrument(self.user.home / "slipway")
        return results

    def install_collection(self, source: InstallSource = "tarball") -> list[Result]:
        """Install the collection, with the home directory as the working directory."""
        self.user.query("cd")
        if source == "tarball":
            tarball = self.user.artifacts.tarball
            self.user.write(tarball.name, tarball.read_bytes())
            return self._run(self.install_page.block("From a tarball"))
        url = self._publish_repository()
        if source == "clone":
            return self._run(self.install_page.block("From a clone"), {f"{REPOSITORY}.git": url})
        requirements = self.install_page.block("From requirements.yml", "yaml").text
        self.user.write("requirements.yml", requirements.replace(f"{REPOSITORY}.git", url))
        return self._run(self.install_page.block("From requirements.yml"))

    def _publish_repository(self) -> str:
        """Create the Git repository that stands in for the project's, and return its URL."""
        repository = self.user.home / "server" / "cluster.git"
        if not repository.exists():
            repository.parent.mkdir()
            artifacts.create_repository(repository)
            self.user.own(repository.parent)
        return repository.as_uri()

    def _open_terminal(self, directory: str) -> None:
        """Start over in a directory below the home directory, with only the virtual environment activated."""
        self.user.new_shell()
        self.user.query(f". ~/slipway/bin/activate && cd ~/{directory}")

    def _run(self, block: Block, replacements: Mapping[str, str] | None = None, secret: str = "") -> list[Result]:
        """Run a block's commands after replacing text in them. `secret` is typed when a command is `read`."""
        results = []
        for command in block.commands:
            for documented, actual in (replacements or {}).items():
                command = command.replace(documented, actual)
            results.append(self.user.run(command, typed=secret if command.startswith("read ") else ""))
        return results


class ProxmoxGuide(Guide):
    """docs/first_cluster.md, and the README's short version of it. The project directory is ~/prod."""

    install_page = FIRST_CLUSTER
    install_heading = "1. Install"

    def __init__(self, user: User, access: ProxmoxAccess, substitutions: Substitutions) -> None:
        super().__init__(user)
        self.access = access
        self.substitutions = substitutions
        self.kubeconfig = user.home / "prod" / "prod.kubeconfig"

    def declare(self, keep_ansible_cfg: bool = False) -> list[Result]:
        """Copy examples/ha, and put the user's SSH key and the substitutions into its variables."""
        results = self._run(FIRST_CLUSTER.block("2. Declare the cluster"))
        if not keep_ansible_cfg:
            self.user.query("rm ansible.cfg")
        variables = yaml.safe_load(self.user.read("prod/group_vars/all.yml"))
        substitute(variables, {"slipway_ssh.public_keys": [self.user.ssh_key()], **self.substitutions})
        self.user.write("prod/group_vars/all.yml", yaml.safe_dump(variables, sort_keys=False))
        return results

    def create_token(self) -> list[Result]:
        """Fetch the CA, run `setup_proxmox`, and load the token."""
        # The simulator has no SSH server, so a local directory stands in for the node's file system.
        self.user.write("pve1/etc/pve/pve-root-ca.pem", self.access.ca_file.read_bytes())
        replacements = {f"scp root@{EXAMPLE_NODE}:": "cp ~/pve1", EXAMPLE_NODE: shlex.quote(self.access.host)}
        results = self._run(FIRST_CLUSTER.block("3. Create an API token"), replacements, self.access.password)
        return results + self.load_token()

    def load_token(self) -> list[Result]:
        """Run the commands that the guide asks for in every new shell."""
        return self._run(FIRST_CLUSTER.block("Load the token"))

    def preflight_and_plan(self) -> list[Result]:
        return self._run(FIRST_CLUSTER.block("4. Check the configuration"))

    def site(self) -> list[Result]:
        """Run `site` and `kubectl get nodes`."""
        return self._run(FIRST_CLUSTER.block("5. Build the cluster"))

    def add_host(self) -> list[Result]:
        """Create the spare prod-agent3."""
        return self._run(FIRST_CLUSTER.block("6. Add a worker"))

    def join_host(self) -> list[Result]:
        """Join prod-agent3 and run `kubectl get nodes`."""
        return self._run(FIRST_CLUSTER.block("Join it to the cluster"))

    def delete_host(self) -> list[Result]:
        """Delete prod-agent3."""
        return self._run(FIRST_CLUSTER.block("7. Remove a worker"))

    def destroy(self) -> list[Result]:
        return self._run(FIRST_CLUSTER.block("8. Destroy the cluster"))

    def readme_check(self) -> list[Result]:
        """In a new shell, pass the token from `create_token` as the README does, and run `site --check`."""
        self._open_terminal("prod")
        secret = self.user.query('(. ./prod.env && echo "$PROXMOX_TOKEN_SECRET")')
        block = README.block("Build a cluster on Proxmox VE")
        return self._run(block, {EXAMPLE_NODE: shlex.quote(self.access.host)}, secret)

    def readme_site(self) -> list[Result]:
        """Run the README's `site` and `kubectl get nodes`, after `readme_check`."""
        return self._run(README.block("Build a cluster on Proxmox VE", index=1))


class ExistingHostsGuide(Guide):
    """The README's inventory, and docs/existing_machines.md. The project directory is ~/DISTRIBUTION.

    Before the first playbook, give the user access to the hosts with `User.ssh_key` and `User.trust_hosts`.

    Attributes:
        hosts: The address of each host in the README's inventory, by name.
    """

    def __init__(self, user: User, substitutions: Substitutions, distribution: Literal["rke2", "k3s"] = "rke2") -> None:
        super().__init__(user)
        self.distribution = distribution
        self.kubeconfig = user.home / distribution / "home.kubeconfig"
        text = README.block("Build a cluster on existing hosts", "yaml").text
        if distribution == "k3s":
            text = apply_diff(text, README.block("Use k3s instead of RKE2", "diff").text)
        self.inventory = yaml.safe_load(text)
        substitute(self.inventory["all"]["vars"], substitutions)
        self.hosts: dict[str, str] = {
            name: variables["ansible_host"]
            for group in self.inventory["all"]["children"].values()
            for name, variables in group["hosts"].items()
        }

    def declare(self) -> None:
        """Save the inventory in an empty directory, and open a new shell there."""
        self.user.write(f"{self.distribution}/inventory.yml", yaml.safe_dump(self.inventory, sort_keys=False))
        self._open_terminal(self.distribution)

    def check(self) -> list[Result]:
        """Run `site --check`."""
        return self._run(EXISTING_HOSTS.block("Build the cluster"))

    def readme_site(self) -> list[Result]:
        """Run the README's `site` and `kubectl get nodes`."""
        return self._run(README.block("Build a cluster on existing hosts"))

    def site(self) -> list[Result]:
        """Run the guide's `site` and `kubectl get nodes`."""
        return self._run(EXISTING_HOSTS.block("Build the cluster", index=1))

    def delete_host(self) -> list[Result]:
        """Delete pc4, and then remove it from the inventory as the guide says."""
        results = self._run(EXISTING_HOSTS.block("Remove a host"))
        del self.inventory["all"]["children"][f"{self.distribution}_agent"]["hosts"]["pc4"]
        self.declare()
        return results

    def destroy(self) -> list[Result]:
        return self._run(EXISTING_HOSTS.block("Destroy the cluster"))


def apply_diff(text: str, diff: str) -> str:
    """Apply a diff without hunk headers, as a reader would. Raises ValueError if it does not fit the text."""
    lines = text.splitlines()
    position = 0
    for change in diff.splitlines():
        sign, line = change[0], change[1:]
        if sign == "+":
            lines.insert(position, line)
        else:
            position = lines.index(line, position)
        if sign == "-":
            del lines[position]
        else:
            position += 1
    return "\n".join(lines) + "\n"


def node_states(result: Result) -> dict[str, str]:
    """Return the STATUS column by node name from the result of `kubectl get nodes`."""
    return dict(re.findall(r"(?m)^(?!NAME\s)([a-z0-9.-]+) +(\S+) ", result.output))
