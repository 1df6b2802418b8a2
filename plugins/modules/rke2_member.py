#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_member
short_description: Join, drain or remove a node of an RKE2 cluster
version_added: 1.0.0
description:
  - O(state=present) waits for a node, then gives it its labels and taints.
  - O(state=drained) cordons and drains it. When that fails, the node takes pods again, and the error names the pods and
    PodDisruptionBudgets in the way.
  - O(state=removed_from_etcd) takes a server out of etcd, never against the quorum. Its node stays.
  - O(state=absent) does so too, and deletes the node and its node-password secret. Stop RKE2 on the machine first.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.options.rke2_member, slipway.cluster.attributes.writes]
"""

EXAMPLES = r"""
- name: Empty an agent
  slipway.cluster.rke2_member:
    node: prod-agent2
    state: drained
  delegate_to: prod-server1
"""

RETURN = r"""
member:
  description: The node afterwards, as in M(slipway.cluster.rke2_member_info); null when there is none.
  returned: success
  type: dict
waited:
  description: Seconds spent waiting.
  returned: success
  type: float
note:
  description: Something worth knowing about the way it went.
  returned: when there is something
  type: str
error:
  description: What is lacking, in the way, or answered by the API. With C(kind), and C(words) and C(action) if known.
  returned: failure
  type: dict
  sample: {node: prod-agent2, blockers: [{namespace: default, pod: web-1, reason: "...", budgets: [...]}]}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import DISTRIBUTIONS
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import member, tokens
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import SERVER_OPTIONS, kubectl_of

OPTIONS = {
    **SERVER_OPTIONS,
    "node": option("Name of the node.", required=True),
    "state": option(
        "What the member should be.", choices=["present", "drained", "removed_from_etcd", "absent"], default="present"
    ),
    "unit": option(
        "Unit on this machine whose journal explains a failure, and ends the wait early when there is no hope.",
        choices=[unit for each in DISTRIBUTIONS.values() for unit in each.units.values()],
    ),
    "wait_for": option(
        "V(service) O(unit) is active, V(api) this machine's API server is ready, V(ready) the node is, V(voter) it "
        "has a vote in etcd.",
        "list",
        elements="str",
        choices=["service", "api", "ready", "voter"],
        default=["ready"],
    ),
    "required": flag("Whether a node that isn't registered is waited for. Otherwise RV(member) is null at once.", True),
    "wait_timeout": option("Seconds until the wait, or the removal, has failed.", "int", default=900),
    "wait_sleep": option("Seconds between two looks.", "float", default=2.0),
    "labels": option(
        "Labels of the node. Those that an earlier run set and nobody wants any more are removed.", "dict"
    ),
    "default_labels": option(
        "Labels that the node gets unless somebody else has given it another value. O(labels) comes first.", "dict"
    ),
    "taints": option("Taints in RKE2's notation C(key=value:Effect), treated like O(labels).", "list", elements="str"),
    "drain_timeout": option("Seconds that the drain may take.", "int", default=300),
    "drain_force": flag("Drain although there are pods that nothing will start again elsewhere."),
    "drain_disable_eviction": flag("Delete the pods instead of evicting them. No PodDisruptionBudget is asked then."),
    "etcd_leftovers": flag(
        "With O(state=absent), also remove members of etcd that bear this node's name, or never started at "
        "O(address), though there is no such node."
    ),
    "address": option(
        "The member's address. O(state=absent) refuses to delete a Ready node of this name with another one."
    ),
}


def outcome(before: dict, after: dict, node: object, clock: member.Clock, **more: object) -> dict:
    return {
        "changed": before != after,
        "diff": {"before": before, "after": after},
        "member": node.public() if node else None,
        "waited": round(clock.elapsed, 1),
        **more,
    }


def present(module: AnsibleModule, kubectl: member.Kubectl, clock: member.Clock) -> dict:
    return outcome(*member.present(module.run_command, kubectl, module.params, clock, module.check_mode), clock)


def drained(module: AnsibleModule, kubectl: member.Kubectl, clock: member.Clock) -> dict:
    p = module.params
    node = kubectl.node(p["node"])
    if node is None:
        return outcome({}, {}, None, clock, note=f"{p['node']} is no node of this cluster")
    before = {"unschedulable": node.unschedulable, "empty": not member.needs_drain(kubectl, node)}
    after = {"unschedulable": True, "empty": True}
    if before == after or module.check_mode:
        return outcome(before, after, node, clock)
    options = ["--force"] if p["drain_force"] else []
    options += ["--disable-eviction"] if p["drain_disable_eviction"] else []
    if node.ready and member.empty_node(kubectl, node, options, p["drain_timeout"]):
        return outcome(before, after, kubectl.node(p["node"]), clock)
    # Nobody would end the pods of a dead node; a drain would only wait. They are replaced once the node is deleted.
    if not node.ready and not node.unschedulable:
        kubectl.cordon(node.name)
    note = f"{node.name} is not Ready, so there is nothing to drain: its pods are replaced when it is deleted"
    return outcome({"unschedulable": node.unschedulable}, {"unschedulable": True}, node, clock, note=note)


def removed_from_etcd(module: AnsibleModule, kubectl: member.Kubectl, clock: member.Clock) -> dict:
    name = module.params["node"]
    all_nodes = kubectl.nodes()
    node = next((each for each in all_nodes if each.name == name), None)
    if node is None or not node.in_etcd:
        return outcome({}, {}, node, clock, note=f"{name} is no member of etcd")
    member.refuse_without_quorum(all_nodes, name)
    if not module.check_mode:
        member.leave_etcd(kubectl, name, clock)
    return outcome({"etcd": True}, {"etcd": False}, node, clock)


def absent(module: AnsibleModule, kubectl: member.Kubectl, clock: member.Clock) -> dict:
    p = module.params
    node, secret = member.removal_plan(kubectl, p["node"], p["address"])
    before = {"node": p["node"] if node else None, "node_password": secret}
    after = {"node": None, "node_password": False}
    if before != after and not module.check_mode:
        member.remove(kubectl, node, p["node"], clock)
    if ids := member.patiently(clock, lambda: tokens.list_ids(kubectl, p["node"])):
        before["tokens"], after["tokens"] = ids, []
        tokens.revoke(kubectl, [] if module.check_mode else ids)
    if p["etcd_leftovers"] and not module.check_mode:
        before["etcd_leftovers"], after["etcd_leftovers"] = member.drop_leftovers(kubectl, p["node"], p["address"]), []
    return outcome(before, after, None, clock)


STATES = {"present": present, "drained": drained, "removed_from_etcd": removed_from_etcd, "absent": absent}


def change_member(module: AnsibleModule) -> dict:
    clock = member.Clock(module.params["wait_timeout"], module.params["wait_sleep"])
    return STATES[module.params["state"]](module, kubectl_of(module), clock)


def main() -> None:
    run(change_member, OPTIONS)


if __name__ == "__main__":
    main()
