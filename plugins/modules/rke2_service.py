#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_service
short_description: Configure and start RKE2 or k3s on a server or an agent
version_added: 1.0.0
description:
  - Keeps a node as the variables of the role C(rke2_server) or C(rke2_agent) say, which it finds by itself. Writes what
    differs, starts or restarts the service if that is due, and waits for it.
  - A service that is not active is left alone until O(cluster) tells what the others know. The roles ask them.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes, slipway.cluster.options.rke2_service]
"""

EXAMPLES = r"""
- name: Keep a server as the variables of the role rke2_server say
  slipway.cluster.rke2_service:
    type: server
"""

RETURN = r"""
active:
  description: Whether the service was active before.
  returned: success
  type: bool
config_differs:
  description: Whether a running service keeps another configuration than the declared one.
  returned: success
  type: bool
data_dir:
  description: RKE2's data directory.
  returned: success
  type: str
dry:
  description: Whether there is nothing to compare, in check mode on a machine without RKE2.
  returned: success
  type: bool
distribution:
  description: Names, paths and ports as M(slipway.cluster.rke2_install_info) tells them.
  returned: success
  type: dict
via:
  description: The first server whose API answers; empty without any, and where nobody was asked.
  returned: success
  type: str
node_password:
  description: Whether an agent has been a node before.
  returned: for an agent
  type: bool
questions:
  description: What has to be known before a server is started.
  returned: for a server that is not active, without O(cluster)
  type: dict
  sample: {fresh: true, data: false, search: []}
note:
  description: What would be done with a machine that has no RKE2 yet.
  returned: in check mode, for a server
  type: str
sha256:
  description: The checksum that M(slipway.cluster.rke2_install_info) tells once the configuration is as declared.
  returned: with O(state=expected)
  type: str
"""

import json

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import service

OPTIONS = {
    "type": option("What the node is.", choices=["server", "agent"], required=True),
    "state": option("V(expected) only returns RV(sha256).", choices=["present", "expected"], default="present"),
    # These two are texts, since Ansible would hide each value in a dictionary wherever it stands, also "true".
    "node": option("The role's variables, which are found by themselves.", "json", default="{}", no_log=True),
    "cluster": option(
        "Result of M(slipway.cluster.rke2_member_info) for a server, of M(slipway.cluster.rke2_member) else.", "dict"
    ),
    "looks": items("Results of M(slipway.cluster.rke2_install_info) on servers that don't answer.", "dict"),
    "tokens": option(
        "The cluster's tokens, as M(ansible.builtin.slurp) returns them in a loop.", "json", default="[]", no_log=True
    ),
}


def keep_service(module: AnsibleModule) -> dict:
    p = module.params
    keep = {"server": service.server, "agent": service.agent}[p["type"]]
    answers = {"cluster": p["cluster"], "looks": p["looks"], "tokens": json.loads(p["tokens"])}
    options = service.read(p["type"], json.loads(p["node"]), **answers)
    return keep(service.Service(options, module.run_command, module.check_mode))


def main() -> None:
    run(keep_service, OPTIONS)


if __name__ == "__main__":
    main()
