#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pxe_ticket
short_description: Leave a token on the boot server for an agent that joins by itself
version_added: 1.0.0
description:
  - Runs on the control server. A machine from a baked image asks the boot service for its ticket over TLS, with a nonce
    from its first-boot data, until there is a token in it. The service hands it out once, and notes who asks again.
  - RV(first_boot) and O(content) are secret, so use the task with C(no_log).
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes, slipway.cluster.options.pxe_ticket]
seealso:
  - module: slipway.cluster.rke2_token
"""

EXAMPLES = r"""
- name: Make a ticket for a VM that is about to be made
  slipway.cluster.pxe_ticket:
    cluster: prod
    name: prod-agent7
    state: new
  register: ticket
  no_log: true
"""

RETURN = r"""
ticket:
  description:
    - C(used_by) is the address that has fetched it, C(refused) has those that asked again with the same nonce.
    - C(token_id) names a token that does not expire.
  returned: success
  type: dict
  sample: {"cluster": "prod", "name": "prod-agent7", "used_by": "192.0.2.47", "refused": [], "token_id": ""}
first_boot:
  description: A script for cloud-init with the nonce, and with the URL and the certificate of the boot service.
  returned: unless O(state=absent)
  type: str
"""

import time

from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, option
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import ticket
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.server import Server

OPTIONS = {
    "cluster": option("Name of the cluster.", required=True),
    "name": option("Name of the host.", required=True),
    "state": option(
        "V(new) replaces a ticket that an earlier machine of this name had.",
        choices=["present", "new", "absent"],
        default="present",
    ),
    "content": option(
        "C(files) that the machine writes, text by path; C(token_file), the path of its token; the C(unit) to start.",
        "dict",
        default={},
    ),
    "token": option("The token with which it joins.", no_log=True),
    "ttl": option("Seconds for which O(token) is handed out; V(0) is for ever.", "int", default=0),
    "each_boot": flag(
        "Hand the ticket out once for each installation. Without it the machine's entry, too, stops to install it at "
        "each boot."
    ),
    "wait_timeout": option("Seconds to wait at most until the machine has fetched it.", "int", default=0),
    "config": option("The boot server's settings.", "path", default="/etc/slipway-pxe/config.json"),
}


def change_ticket(module):
    p, server = module.params, Server(module.params["config"])
    name, seen = ticket.file_name(p["cluster"], p["name"]), []
    script = server.join_script() if p["state"] != "absent" else None

    def change(old):
        seen.append(old)
        if p["state"] == "absent":
            return None
        kept = old if old and p["state"] == "present" else ticket.new(p["cluster"], p["name"])
        return ticket.fill(kept, p["content"], p["each_boot"], p["token"] or "", p["ttl"] and time.time() + p["ttl"])

    stopped = not p["each_boot"] and server.stop_reinstalling(p["cluster"], p["name"], module.check_mode)
    after = change(server.tickets.read(name)) if module.check_mode else server.tickets.change(name, change)
    changed = stopped or after != seen[-1]
    deadline = time.monotonic() + (0 if module.check_mode else p["wait_timeout"])
    while after and not after["used"] and time.monotonic() < deadline:
        time.sleep(0.5)
        after = server.tickets.read(name)
    if not after or not script:
        return {"changed": changed, "ticket": {}}
    return {"changed": changed, "ticket": ticket.public(after), "first_boot": script(after["nonce"])}


def main() -> None:
    run(change_ticket, OPTIONS)


if __name__ == "__main__":
    main()
