#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: proxmox_cluster_info
version_added: 1.0.0
short_description: Report the nodes, storages and bridges of a Proxmox cluster
description:
  - Lists PVE nodes with their storages and bridges, pools, images to import and VMIDs in use.
  - Makes only calls that a token with the least privileges may make; it sees what it may use.
author: The slipway founders (@slipway)
extends_documentation_fragment:
  [slipway.cluster.options.proxmox_cluster_info, slipway.cluster.connection, slipway.cluster.attributes.reads]
"""

EXAMPLES = r"""
- name: May this token do what the cluster needs
  slipway.cluster.proxmox_cluster_info:
    needs:
      pool: prod
      storages: [local-lvm]
      image_storages: [local]
      bridges: [vmbr0]
    vmid_range: {start: 4000, count: 8}
  register: proxmox
"""

RETURN = r"""
version:
  description: Version of Proxmox VE.
  returned: success
  type: str
  sample: 9.2.11
nodes:
  description:
    - PVE nodes by name. Sizes are in bytes, and C(null) or missing is what the user may not see.
    - C(memory_guests) is what the guests on it may use together, without templates; C(memory_off) the same of guests
      that are switched off. Machines of a cluster of this collection count as C(memory_guests) also when they are off.
    - C(cpu_types) are those of Proxmox VE's own CPU types that its processors have.
    - C(templates) are its VMs that O(templates) names, each with C(vmid), C(name), C(template) and C(config).
  returned: success
  type: dict
  sample:
    pve1: {online: true, cores: 64, memory: 274877906944, bridges: [vmbr0], storages: {local: {content: [images]}}}
volumes:
  description: Images to import, each with the node that has it.
  returned: success
  type: list
  elements: dict
used_vmids:
  description: VMIDs in use. Those of O(vmids) and O(vmid_range) that the user can't see are in C(hidden_vmids) too.
  returned: success
  type: list
  elements: int
missing_privileges:
  description: Privileges that O(needs) takes and the user, or the token, does not have. With C(|) between, one will do.
  returned: when O(needs) is given
  type: list
  elements: dict
"""

from ansible_collections.slipway.cluster.plugins.module_utils._common.options import items, option
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.cluster_info import gather
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.privileges import NEEDS
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.module import make_module, run

OPTIONS = {
    "templates": items("Names or VMIDs of templates to describe in RV(nodes)."),
    "vmids": items("VMIDs to ask for one by one, since the user may not see their VMs.", "int"),
    "vmid_range": option(
        "Look for free VMIDs from V(start) on, until there are V(count) that are not in RV(used_vmids).",
        "dict",
        options={
            "count": option("How many free ones to find.", "int", required=True),
            "start": option("The lowest VMID of interest.", "int", required=True),
        },
    ),
    "needs": option(
        "What is going to be used, for RV(missing_privileges).",
        "dict",
        options={
            "pool": option("Resource pool of the VMs. Without it, the privileges are needed on all VMs."),
            **NEEDS,
            "options": items(
                "Options of VMs that take more than rights on the VM, such as V(startup), V(args) or V(usb0)."
            ),
        },
    ),
}


def main() -> None:
    module = make_module(OPTIONS)
    run(module, lambda client: gather(client, module.params))


if __name__ == "__main__":
    main()
