#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: pxe_install
short_description: Install hosts over the network, and show their progress
version_added: 1.0.0
description:
  - Arms machines, has them switched on, and shows how far each one is. Delegate it to the boot server. Switches and
    Proxmox VE are reached from the controller.
  - A machine that has been installed is left alone, unless O(again). So is a bare-metal host that answers by SSH and
    has no entry on the boot server; that is an error.
  - Power is cut only while nothing may write to the machine's disk. One that can't be switched, fails or takes too long
    is named with the reason in RV(results), and stops no other.
  - Secrets are read from the variables C(slipway_hosts), C(slipway_pool), C(slipway_ssh) and C(slipway_proxmox_api).
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes_unseen, slipway.cluster.options.pxe_install]
attributes:
  check_mode:
    support: partial
    details: [V(finish) is not for check mode.]
"""

EXAMPLES = r"""
- name: Arm the machines
  slipway.cluster.pxe_install:
    stage: begin
    spec: "{{ slipway__run.bare_metal }}"
    machines: "{{ slipway__run.to_install }}"
  delegate_to: "{{ boot_server }}"
"""

RETURN = r"""
begun:
  description: The entries, and whether they are new.
  returned: with O(stage=begin)
  type: list
  sample: [{changed: true, entry: {name: metal1, state: armed}}]
restart:
  description: Machines that this run has reached by SSH, and that nothing else can restart.
  returned: with O(stage=begin)
  type: list
  sample: [{name: metal1, mac: "02:00:00:00:00:51"}]
results:
  description: What became of each machine.
  returned: success
  type: list
  sample: [{name: metal1, action: created, changed: true, error: null}]
"""
