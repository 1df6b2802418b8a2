#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pxe_entry_info
short_description: List the boot server's entries, and their progress
version_added: 1.0.0
description:
  - Runs on the control server and reads the entries there. They hold no secret.
  - With O(seen) it waits until something has changed since then, so that a play can show an installation as it goes on.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.reads, slipway.cluster.options.pxe_entry_info]
seealso:
  - module: slipway.cluster.pxe_entry
"""

EXAMPLES = r"""
- name: Look at all machines
  slipway.cluster.pxe_entry_info:
  register: boot

- name: Say which are installed
  ansible.builtin.debug:
    msg: "{{ boot.entries | selectattr('state', 'eq', 'done') | map(attribute='name') | join(', ') }}"
"""

RETURN = r"""
entries:
  description:
    - One dictionary for each machine. C(state) is V(armed), V(offered), V(installing), V(done), V(failed) or V(local).
    - C(stage) is the last thing heard of, V(dhcp), V(script), V(kernel), V(initrd), V(started), V(go), V(image),
      V(written) or V(done), and C(percent) how much of it is done, where that is known. V(dhcp), that the machine has
      asked for an address, is told until it gets its boot script, and not in mode V(external) of the boot server.
    - C(why) tells why an installation has failed, C(stages) when each stage was reached first, C(host_keys) with which
      SSH host keys the installed system has called back, C(files) what the boot server still needs for it.
  returned: success
  type: list
  elements: dict
  sample:
    - mac: 02:00:00:00:00:51
      name: metal1
      state: installing
      since: 1750000000.0
      stage: image
      percent: 40
      stages: {"script": 1750000000.0}
      why: ""
      host_keys: {"ed25519": "ssh-ed25519 AAAA"}
      tags: {"cluster": "prod"}
      files: [images/debian13.raw.zst, install/vmlinuz, install/initrd.img]
profiles:
  description: Names of what the boot server can install.
  returned: success
  type: list
  elements: str
  sample: [debian13]
tickets:
  description: Those of agents that join by themselves, as M(slipway.cluster.pxe_ticket) shows them.
  returned: success
  type: list
  elements: dict
summary:
  description: One line for each machine that says how far it is.
  returned: success
  type: str
  sample: "metal1: installing, image 40 %"
"""

import time

from ansible_collections.slipway.cluster.plugins.module_utils._common.formats import normalize_mac
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import option
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import entry, network, ticket
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.server import Server

OPTIONS = {
    "macs": option("Only the entries with these MAC addresses, in any notation.", "list", elements="str"),
    "seen": option(
        "The RV(summary) of an earlier answer. This one comes as soon as it would be another, or after O(timeout)."
    ),
    "timeout": option("Seconds to wait for a change at most.", "int", default=30),
    "config": option("The boot server's settings.", "path", default="/etc/slipway-pxe/config.json"),
}


def who_asks(module, entries):
    """Those of the machines still to come for their script whose firmware has asked for an address."""
    journalctl = module.get_bin_path("journalctl")
    armed = [each["since"] for each in entries if each["state"] == "armed"]
    if not armed or not journalctl:
        return {}
    return network.who_asks(module.run_command([journalctl, *network.DHCP_LOG, "--since", f"@{int(min(armed))}"])[1])


def list_entries(module):
    server = Server(module.params["config"])
    macs = module.params["macs"]
    wanted = None if macs is None else [entry.file_name(normalize_mac(mac)) for mac in macs]
    deadline = time.monotonic() + module.params["timeout"]
    while True:
        now = time.time()
        found = [server.entries.read(name) for name in server.entries.names() if wanted is None or name in wanted]
        found = [each for each in found if each is not None]
        asks = who_asks(module, found)
        entries = [entry.public(entry.ask(each, asks), now) for each in found]
        summary = "\n".join(entry.line(each) for each in entries)
        if summary != module.params["seen"] or time.monotonic() > deadline:
            tickets = [ticket.public(each) for each in map(server.tickets.read, server.tickets.names()) if each]
            answer = {"entries": entries, "profiles": sorted(server.profiles()), "tickets": tickets}
            return {"changed": False, **answer, "summary": summary}
        time.sleep(1)


def main() -> None:
    run(list_entries, OPTIONS)


if __name__ == "__main__":
    main()
