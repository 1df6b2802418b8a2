#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: machine_info
short_description: Report the addresses of a machine, its cluster, and software that is in the way
version_added: 1.0.0
description: The first look of a run at a machine of the inventory. Needs root.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.reads, slipway.cluster.options.machine_info]
"""

EXAMPLES = r"""
- name: Is this machine free?
  slipway.cluster.machine_info:
  become: true
"""

RETURN = r"""
claim:
  description: What M(slipway.cluster.machine_claim) has written; empty for a machine of no cluster.
  returned: success
  type: dict
addresses:
  description: Its global addresses. C(way_out) is true on the card of the default route, C(leased) for one that ends.
  returned: success
  type: list
  sample: [{"address": "192.0.2.21", "prefix": 24, "interface": "eth0", "way_out": true, "leased": false}]
occupants:
  description: Another Kubernetes, or containers, on a machine without a claim.
  returned: success
  type: list
k3s:
  description: >-
    A k3s that is set to run here, else empty. C(settings) are from its files, arguments and environment, without
    secrets; C(authority) is the checksum of its cluster's CA.
  returned: success
  type: dict
  sample: {version: v1.35.7+k3s1, unit: k3s, role: server, settings: {disable: traefik}, has_sqlite: false}
daemons:
  description: Paths of somebody else's configurations of keepalived and haproxy, by daemon.
  returned: success
  type: dict
is_holder:
  description: Whether it is a server that was set up to hold the virtual address.
  returned: success
  type: bool
vip_answers:
  description: Hardware addresses that answer for O(vip). Only a machine without a claim asks.
  returned: success
  type: list
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import option
from ansible_collections.slipway.cluster.plugins.module_utils._node import claim
from ansible_collections.slipway.cluster.plugins.module_utils._node.settings import Machine

OPTIONS = {
    "vip": option("The virtual address, to ask the network whether it is free.", default=""),
    "relay": option("Set by a run, on servers that keep the cluster's record: C(cluster) and C(socket).", "dict"),
}


def describe_machine(module: AnsibleModule) -> dict:
    return claim.describe(Machine(module.run_command), module.params["vip"])


def main() -> None:
    run(describe_machine, OPTIONS)


if __name__ == "__main__":
    main()
