#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_probe
short_description: Try pods, a service, DNS, a volume and an address in a cluster
version_added: 1.0.0
description:
  - Runs on a live server. Starts a pod on each node, which asks a service until another node answers, and resolves a
    name inside the cluster and one outside. Writes to a volume of the default class, if there is one.
  - With O(speaker) the controller fetches a page through a service of type LoadBalancer.
  - Removes all of that, and notes in an annotation of each node that it has passed. Reports no change.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.options.rke2_probe, slipway.cluster.attributes.reads]
"""

EXAMPLES = r"""
- name: Try two nodes
  slipway.cluster.rke2_probe:
    nodes: [prod-server1, prod-agent1]
    image: docker.io/library/busybox:1.37.0
    outside_name: www.example.com
"""

RETURN = r"""
passed:
  description: The checks that have passed, in words; empty where nothing was due.
  returned: success
  type: dict
  sample: {pods: pods on 2 nodes, service: a service between them}
notes:
  description: Why a check was left out.
  returned: success
  type: list
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import SERVER_OPTIONS, kubectl_of
from ansible_collections.slipway.cluster.plugins.module_utils._node.probe import WAYS_OUT, Probe

OPTIONS = {
    **SERVER_OPTIONS,
    "nodes": option("Names of the nodes to try.", "list", elements="str", required=True),
    "image": option("An image of busybox.", required=True),
    "domain": option("The cluster's DNS domain.", default="cluster.local"),
    "outside_name": option("A name that pods have to resolve if this server does.", default=""),
    "speaker": option("The add-on that gives services of type LoadBalancer their addresses.", default=""),
    "skip": items("Checks to leave out; V(pods) leaves out all.", choices=list(WAYS_OUT)),
    "always": flag(
        "Try also where all nodes have passed since their boot, in their version, with these O(addons).", True
    ),
    "addons": option("A text that changes with the cluster's add-ons.", default=""),
    "wait_timeout": option("Seconds until all checks have to pass.", "int", default=180),
    "probe": option("For the action plugin, after its fetch: the probe to remove.", default=""),
    "stamps": option("For the action plugin, with O(probe): the nodes' annotations.", "dict", default={}),
}


def try_cluster(module: AnsibleModule) -> dict:
    probe = Probe(kubectl_of(module), module.params)
    if module.check_mode:
        return {"passed": {}, "notes": []}
    if module.params["probe"]:
        probe.end(module.params["stamps"])
        return {}
    return probe.begin()


def main() -> None:
    run(try_cluster, OPTIONS)


if __name__ == "__main__":
    main()
