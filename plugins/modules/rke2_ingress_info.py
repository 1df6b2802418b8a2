#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_ingress_info
short_description: Look at RKE2's ingress controllers, and ask each for the host names of class nginx
version_added: 1.0.0
description: Runs on a live server. Sends a GET by HTTP and by HTTPS for each rule of class nginx, or of no class.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.options.rke2_ingress_info, slipway.cluster.attributes.reads]
"""

EXAMPLES = r"""
- name: Wait until Traefik alone is there
  slipway.cluster.rke2_ingress_info:
    ports: {traefik: {http: 80, https: 443}}
"""

RETURN = r"""
controllers:
  description: ingress-nginx and traefik, where they are installed. An answer is a status of HTTP, or 0 for none.
  returned: success
  type: dict
  sample:
    traefik: {ports: {http: 80, https: 443}, lacking: "", version: "3.7", answers: {"http://example.com/": 200}}
ingresses:
  description: Their names, URLs, and annotations for ingress-nginx without the prefix.
  returned: success
  type: list
differences:
  description: URLs whose answer at the ports 80 and 443 is not that of O(answers).
  returned: success
  type: list
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import SlipwayError
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import ingress, member
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import SERVER_OPTIONS, kubectl_of

OPTIONS = {
    **SERVER_OPTIONS,
    "fetch": flag("Whether to ask the controllers for the URLs.", True),
    "proxy_protocol": flag("Whether the controllers expect the PROXY protocol."),
    "ports": option("Wait until exactly these controllers are ready, each at its ports by scheme.", "dict", default={}),
    "answers": option("Wait up to a minute for these answers by URL, at the ports 80 and 443.", "dict", default={}),
    "wait_timeout": option("Seconds until the wait for O(ports) has failed.", "int", default=900),
}


def look(module: AnsibleModule) -> dict:
    p, kubectl = module.params, kubectl_of(module)
    clock = member.Clock(p["wait_timeout"])
    while p["ports"]:
        lacking = ingress.find_lacking(member.patiently(clock, lambda: ingress.look(kubectl, False, False)), p["ports"])
        if not lacking:
            break
        if not clock.tick():
            raise SlipwayError(
                f"After {clock.timeout:.0f} s, {'; '.join(lacking)}",
                way_out="See `kubectl -n kube-system get jobs,pods`. Run this again, or go back one stage.",
            )
    clock = member.Clock(60)
    while True:
        view = ingress.look(kubectl, p["fetch"], p["proxy_protocol"])
        differences = ingress.find_differences(p["answers"], ingress.door_answers(view))
        if not differences or not clock.tick():
            return {**view, "differences": differences}


def main() -> None:
    run(look, OPTIONS)


if __name__ == "__main__":
    main()
