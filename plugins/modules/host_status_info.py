#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_status_info
short_description: Report the health of a host of the cluster
version_added: 1.0.0
description: Reads services, certificates and pending reboots of a host.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.reads, slipway.cluster.options.host_status_info]
"""

EXAMPLES = r"""
- name: Does it want a reboot?
  slipway.cluster.host_status_info:
    vip: 192.0.2.10
  register: machine
  become: true
"""

RETURN = r"""
rke2:
  description: The installed version, and what M(slipway.cluster.rke2_install_info) says of configuration and data.
  returned: success
  type: dict
  sample: {"version": "v1.35.7+rke2r1", "complete": true, "config": {"exists": true}, "etcd_data": true}
services:
  description: State of the units of RKE2, haproxy and keepalived.
  returned: success
  type: dict
  sample: {"rke2-server": {"exists": true, "active": "active"}}
reboot:
  description: Whether there is a reason for a reboot, and the packages, the level or the new kernels that it is.
  returned: success
  type: dict
  sample: {"wanted": true, "reasons": ["linux-image-amd64"]}
certificates:
  description: RKE2's certificates on this machine without its CAs, the first to end first.
  returned: success
  type: list
  sample: [{"name": "serving-kube-apiserver", "ends": "2027-12-17T06:00:00Z"}]
lacking_names:
  description: Those of O(names) that the certificate is not for; none on a machine that has no API server.
  returned: success
  type: list
holds_vip:
  description: Whether it holds the virtual address.
  returned: success
  type: bool
backends:
  description: The servers that its haproxy sends traffic to.
  returned: success
  type: list
  sample: [{"name": "prod-server1", "address": "192.0.2.21"}]
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import machine
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import DATA_DIR

OPTIONS = {
    "data_dir": DATA_DIR,
    "vip": option("The cluster's virtual address, to see whether this machine holds it.", default=""),
    "names": items("Names and addresses that the certificate of a server's API should be for; see RV(lacking_names)."),
}


def describe_host(module: AnsibleModule) -> dict:
    p = module.params
    return machine.look(module.run_command, p["data_dir"], p["vip"], p["names"])


def main() -> None:
    run(describe_host, OPTIONS)


if __name__ == "__main__":
    main()
