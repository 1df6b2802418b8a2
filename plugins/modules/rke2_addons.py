#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_addons
short_description: Install, change and remove the add-ons of a cluster
version_added: 1.0.0
description:
  - For this collection's playbooks, which work out its options from C(slipway_services), C(slipway_storage) and
    C(slipway_gitops).
  - Runs on a live server. Applies the manifests that the add-ons' projects publish, waits for their pods, and removes
    the add-ons that it has installed and that are no longer in O(addons).
  - Refuses before the first write where an object belongs to somebody else, an address is taken, or a driver that is to
    go still has volumes. Check mode downloads nothing, and returns the refusals that it finds.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.options.rke2_addons, slipway.cluster.attributes.writes_unseen]
"""

EXAMPLES = r"""
- name: Remove all add-ons
  slipway.cluster.rke2_addons:
    addons: []
"""

RETURN = r"""
addons:
  description: Each add-on with the work on it (C(verb) is install, change, remove or empty), and its problems.
  returned: success
  type: list
  sample:
    - {name: metallb, verb: "", text: "", summary: addresses 192.0.2.224-192.0.2.254, repository: "", problems: []}
refusals:
  description: In check mode, the reasons for which a real run would change nothing.
  returned: success
  type: list
notes:
  description: Sentences for the report, such as why git stays with its source.
  returned: success
  type: list
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, option
from ansible_collections.slipway.cluster.plugins.module_utils._node.addons import Addons
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import SERVER_OPTIONS, kubectl_of

OPTIONS = {
    **SERVER_OPTIONS,
    "addons": option("The desired add-ons, as C(desired_addons) makes them.", "list", elements="dict", required=True),
    "secrets": option("Data of their Secrets by name, in base64.", "dict", default={}, no_log=True),
    "reset": flag("Write the root object of Argo CD or Flux anew, for the source."),
    "environment": option("Variables about proxies, for the downloads.", "dict", default={}, no_log=True),
    "wait_timeout": option("Seconds until an add-on has to be ready.", "int", default=600),
}


def converge_addons(module: AnsibleModule) -> dict:
    os.environ.update({name: str(value) for name, value in module.params["environment"].items()})
    return Addons(kubectl_of(module), module.params).converge(module.check_mode)


def main() -> None:
    run(converge_addons, OPTIONS)


if __name__ == "__main__":
    main()
