#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_token
short_description: Make a token with which an agent joins
version_added: 1.0.0
description:
  - Run it on a server of RKE2 or k3s, with C(no_log). The token can't make a server.
  - The node's earlier tokens end, as they do when M(slipway.cluster.rke2_member) removes it. Its password is cleared,
    since the machine that gets the token has another one.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.options.rke2_token, slipway.cluster.attributes.writes]
"""

EXAMPLES = r"""
- name: Make a token for twenty minutes
  slipway.cluster.rke2_token:
    node: prod-agent7
    ttl: 1200
  register: made
  no_log: true
"""

RETURN = r"""
token:
  description: The new token, with the hash of the cluster's CA; empty when none was made.
  returned: success
  type: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import option
from ansible_collections.slipway.cluster.plugins.module_utils._node import tokens
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import SERVER_OPTIONS, kubectl_of

OPTIONS = {
    **SERVER_OPTIONS,
    "node": option("Name of the node that it is for.", required=True),
    "ttl": option("Seconds until it expires; V(0) is never.", "int", required=True),
    "keep": option("The id of a token of this node. While the cluster has it, nothing changes.", default=""),
}


def make_token(module: AnsibleModule) -> dict:
    p, kubectl = module.params, kubectl_of(module)
    is_due = p["keep"] not in tokens.list_ids(kubectl, p["node"])
    token = tokens.replace(kubectl, p["node"], p["ttl"]) if is_due and not module.check_mode else ""
    return {"changed": is_due, "token": token}


def main() -> None:
    run(make_token, OPTIONS)


if __name__ == "__main__":
    main()
