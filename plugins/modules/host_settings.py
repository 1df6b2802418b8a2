#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_settings
short_description: Apply a role's settings to the operating system of a host
version_added: 1.0.0
description:
  - The work of the roles P(slipway.cluster.node_prep#role), P(slipway.cluster.package_sources#role),
    P(slipway.cluster.auto_reboot#role) and P(slipway.cluster.loadbalancer#role), whose options it reads by itself.
    It compares the running system as well as its files, and changes what differs.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes, slipway.cluster.options.host_settings]
"""

EXAMPLES = r"""
- name: Prepare the machine
  slipway.cluster.host_settings:
  become: true
"""

RETURN = r"""
changes:
  description: What was changed, or would be in check mode.
  returned: success
  type: list
  sample: ["write /etc/sysctl.d/99-slipway.conf", "set net.ipv4.ip_forward"]
packages:
  description: Packages that have to be installed before the work can go on.
  returned: success
  type: list
package_manager:
  description: The package manager of the host.
  returned: success
  type: str
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import end
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import argument_spec, flag, items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import (
    auto_reboot,
    loadbalancer,
    node_prep,
    package_sources,
)
from ansible_collections.slipway.cluster.plugins.module_utils._node.settings import Machine, PackagesMissing

ROLES = {
    "auto_reboot": auto_reboot.converge,
    "loadbalancer": loadbalancer.converge,
    "node_prep": node_prep.converge,
    "package_sources": package_sources.converge,
}


OPTIONS = {
    "role": option(
        "Name of the role.",
        choices=["auto_reboot", "loadbalancer", "node_prep", "package_sources"],
        default="node_prep",
    ),
    "options": option("The role's options, without its name before them.", "dict", default={}),
    "backends_only": flag("Change the servers behind haproxy and nothing else. For the role C(loadbalancer)."),
    "absent": flag("Switch keepalived and haproxy off, and remove their files. For the role C(loadbalancer)."),
    "installed": flag("Whether the packages that were missing have been installed."),
    "proxy_login": items("User and password for the proxy of packages.", no_log=True),
}


def main() -> None:
    module = AnsibleModule(argument_spec(OPTIONS), supports_check_mode=True)
    os.umask(0o022)  # apt reads its settings as another user
    p = module.params

    def run_command(command: list[str]) -> tuple[int, str, str]:
        try:
            return module.run_command(command, handle_exceptions=False)
        except OSError as error:
            return 127, "", f"{command[0]}: {error.strerror}"

    machine = Machine(run_command, module.check_mode, p["installed"])

    def apply_settings() -> dict:
        missing: list[str] = []
        try:
            ROLES[p["role"]](machine, {**p["options"], "proxy_login": p["proxy_login"]})
        except PackagesMissing as found:
            missing = found.names
        for text in machine.warnings:
            module.warn(text)
        return {"diff": machine.diff, "packages": missing, "package_manager": machine.package_manager}

    end(module, apply_settings, lambda: {"changed": bool(machine.changes), "changes": machine.changes})


if __name__ == "__main__":
    main()
