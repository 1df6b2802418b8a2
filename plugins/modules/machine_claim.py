#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: machine_claim
short_description: Mark a machine as a host of a cluster, or put its files back as they were
version_added: 1.0.0
description:
  - While a machine has a claim, the roles of this collection keep each file that they replace.
  - V(absent) puts these back, switches off the services that the roles brought, and removes the claim. Packages stay.
  - A k3s that runs there already gets copies of its tokens in the files where the roles look for them.
  - Both are refused on a machine that has another claim.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes, slipway.cluster.options.machine_claim]
"""

EXAMPLES = r"""
- name: Keep other clusters off this machine
  slipway.cluster.machine_claim:
    claim: {cluster: home, id: 0123456789abcdef, name: mini1}
  become: true
"""

RETURN = r"""
changes:
  description: What was changed, or would be in check mode.
  returned: success
  type: list
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import option
from ansible_collections.slipway.cluster.plugins.module_utils._node import claim
from ansible_collections.slipway.cluster.plugins.module_utils._node.settings import Machine

OPTIONS = {
    "claim": option("C(cluster), its C(id), and the host's C(name) in it.", "dict", required=True),
    "state": option("Whether the machine has this claim.", choices=["present", "absent"], default="present"),
}


def change_claim(module: AnsibleModule) -> dict:
    machine = Machine(module.run_command, module.check_mode)
    change = claim.claim_machine if module.params["state"] == "present" else claim.release_machine
    change(machine, module.params["claim"])
    for text in machine.warnings:
        module.warn(text)
    return {"changed": bool(machine.changes), "changes": machine.changes}


def main() -> None:
    run(change_claim, OPTIONS)


if __name__ == "__main__":
    main()
