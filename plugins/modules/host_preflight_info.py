#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_preflight_info
short_description: Check a host for problems that break clusters
version_added: 1.0.0
description:
  - Reads settings, measures clock and disk, and tries the ways to other machines, before RKE2 is installed. The
    playbooks judge the answers of all machines together.
  - Nothing has to listen on the other machines. One that refuses a connection has been reached; one behind a firewall
    stays silent.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.reads, slipway.cluster.options.host_preflight_info]
requirements:
  - Linux with systemd; root, for packets of full size.
"""

EXAMPLES = r"""
- name: Can these two become a cluster?
  slipway.cluster.host_preflight_info:
    disk: /var/lib/rancher/rke2/server/db
    peers:
      - {name: prod-server2, address: 192.0.2.22, tcp: [2379, 2380, 6443, 9345, 10250], udp: [8472]}
  become: true
"""

RETURN = r"""
hostname:
  description: Its host name without a domain.
  returned: success
  type: str
machine_id:
  description: What is in C(/etc/machine-id).
  returned: success
  type: str
container:
  description: Whether it is a container.
  returned: success
  type: bool
clock:
  description: Seconds by which its clock is ahead of the controller's, at least and at most.
  returned: success
  type: list
  sample: [-0.21, 0.18]
name_servers:
  description: Whether it has name servers that pods can use too.
  returned: success
  type: bool
cgroup:
  description: Version of its control groups.
  returned: success
  type: int
memory_cgroup:
  description: Whether its kernel has the control group for memory.
  returned: success
  type: bool
machine:
  description: Its architecture, as C(uname -m) tells it.
  returned: success
  type: str
memory:
  description: MiB that its kernel has to give.
  returned: success
  type: int
firewalld:
  description: Whether firewalld runs.
  returned: success
  type: bool
selinux:
  description: V(enforcing), V(permissive) or V(disabled).
  returned: success
  type: str
selinux_policy:
  description: Whether O(policy) is loaded.
  returned: success
  type: bool
udp_ports:
  description: UDP ports that something has there, be it the kernel.
  returned: success
  type: list
missing_files:
  description: Those of O(files) that are not there.
  returned: success
  type: list
write_ms:
  description: Milliseconds within which 99 of 100 small writes were on O(disk); null without one.
  returned: success
  type: float
ways:
  description: >-
    How each peer is reached - the MTU of the card that leads there, the largest packet that C(passes) (0 where pings
    are not answered), TCP ports that are C(blocked) and why, UDP ports that stay C(silent).
  returned: success
  type: list
  sample: [{"name": "prod-server2", "mtu": 1500, "passes": 1500, "blocked": [], "silent": []}]
"""

import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import preflight

OPTIONS = {
    "peers": items(
        "Machines to reach.",
        "dict",
        options={
            "name": option("Name under which the answer is returned.", required=True),
            "address": option("Its address.", required=True),
            "tcp": items("TCP ports that have to be reachable.", "int"),
            "udp": items("UDP ports that have to be reachable, and on which nothing listens yet.", "int"),
        },
    ),
    "policy": option("The distribution's module for SELinux.", default="rke2"),
    "files": items("Files that have to be there.", "path"),
    "disk": option("Folder on whose disk small writes are timed, but not in check mode. It needn't exist.", default=""),
}


def find_problems(module: AnsibleModule) -> dict:
    p = module.params
    began = time.time()
    found = preflight.describe(
        module.run_command, "" if module.check_mode else p["disk"], p["peers"], policy=p["policy"]
    )
    missing = [path for path in p["files"] if not Path(path).exists()]
    # The action plugin makes the difference to the controller's clock of it.
    return {**found, "missing_files": missing, "clock": [began, time.time()]}


def main() -> None:
    run(find_problems, OPTIONS)


if __name__ == "__main__":
    main()
