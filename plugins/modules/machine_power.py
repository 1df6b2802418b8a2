#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: machine_power
version_added: 1.0.0
short_description: Switch a host on or off, and verify it
description:
  - Switches one machine, metal or virtual, and waits until it is in the wanted state.
  - With O(power.driver=wol) a machine is on when it takes TCP connections at O(address) and O(port). The packet is
    repeated until then.
  - Runs where the switch can be reached, usually the controller. The drivers V(wol), V(ipmi) and V(command) need
    nothing but Python's standard library, so they also run on a relay host (C(delegate_to)) in the machine's network.
author: The slipway founders (@slipway)
extends_documentation_fragment:
  [slipway.cluster.options.machine_power, slipway.cluster.connection, slipway.cluster.attributes.writes]
requirements:
  - for V(redfish) requests >= 2.28
  - for V(ipmi) ipmitool
"""

EXAMPLES = r"""
- name: Wake a machine, from a host in its network
  slipway.cluster.machine_power:
    name: metal1
    mac: 02:00:00:00:00:51
    address: 192.0.2.51
    power:
      driver: wol
      address: 192.0.2.255
  delegate_to: boot.example.com

- name: Install a machine anew
  slipway.cluster.machine_power:
    name: metal2
    state: restarted
    boot: network
    power:
      driver: redfish
      address: metal2-bmc.example.com
      user: operator
      password: "{{ bmc_password }}"
      ca_path: /etc/ssl/bmc-ca.pem
      firmware: uefi

- name: Whatever the host's settings say
  slipway.cluster.machine_power:
    name: metal3
    mac: "{{ slipway_hosts.metal3.mac }}"
    address: "{{ slipway_hosts.metal3.address }}"
    power: "{{ slipway_hosts.metal3.power }}"
    boot: prefer_network
    wait: false
"""

RETURN = r"""
action:
  description: What was done. One of V(unchanged), V(started), V(stopped), V(restarted).
  returned: success
  type: str
  sample: started
machine:
  description:
    - The machine as it is now. C(power) is null when that was not awaited.
    - C(boot) is V(network) when this call made it boot from there.
  returned: success
  type: dict
  sample: {name: metal2, power: "on", boot: network}
"""

from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, option
from ansible_collections.slipway.cluster.plugins.module_utils._power.drivers import PROXMOX, power_spec, switch_from
from ansible_collections.slipway.cluster.plugins.module_utils._power.engine import Engine, Wish
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.module import CONNECTION, make_module, run

OPTIONS = {
    "name": option(
        "The machine's name. O(power.driver=proxmox) finds a VM of O(cluster) by it, O(power.driver=command) hands "
        "it to the commands.",
        required=True,
    ),
    "state": option(
        "V(on) and V(off) do nothing when the machine is in that state already. V(restarted) switches it off and on "
        "again, or just on.",
        choices=["on", "off", "restarted"],
        default="on",
    ),
    "boot": option(
        [
            "What the start that this call causes boots from. Nothing is set when the machine runs already and "
            "O(state=on).",
            "V(network) boots from the network once, or fails when the driver can't choose that.",
            "V(prefer_network) is the same where the driver can choose (V(redfish), V(ipmi), V(proxmox), and "
            "V(command) with O(power.network_command)). Elsewhere, or when the controller refuses, the order in the "
            "machine's firmware decides.",
            "On Proxmox VE the disks come first in the boot order afterwards.",
        ],
        choices=["network", "prefer_network"],
    ),
    "power": option(
        "How the machine is switched. Takes what C(slipway_hosts.NAME.power) takes, just as it is.",
        "dict",
        default={"driver": PROXMOX},
        options=power_spec(),
    ),
    "mac": option("The machine's MAC address, in any usual style. Needed by V(wol) and O(power.vmid)."),
    "address": option("The machine's own address, where V(wol) looks whether it has woken up."),
    "port": option("The TCP port there.", "int", default=22),
    "cluster": option("Name of the cluster that the VM belongs to. VMs without its tags are not touched."),
    "shutdown_timeout": option(
        "Seconds that the operating system gets to shut down. With V(0) it is not asked.", "int", default=60
    ),
    "force": flag("Whether the power is taken away when the operating system has not shut down in time.", True),
    "wait": flag(
        "Whether to wait until the machine is in the wanted state. With V(false) nothing is known about the outcome, "
        "and the power is not taken away after O(shutdown_timeout).",
        True,
    ),
    "wait_timeout": option(
        "Seconds until the machine must be on, or off once its power was taken away.", "int", default=600
    ),
    # Only the driver proxmox needs it.
    "api_host": {**CONNECTION["api_host"], "required": False},
}


def main() -> None:
    module = make_module(OPTIONS)
    options, check = module.params, module.check_mode
    keys = ("name", "state", "boot", "force", "shutdown_timeout", "wait")
    wish = Wish(**{key: options[key] for key in keys}, timeout=options["wait_timeout"])

    def switch(client):
        return Engine(switch_from(options, wish, client, check, module.warn), wish, check, module.warn).run()

    run(module, switch, with_api=options["power"]["driver"] == PROXMOX)


if __name__ == "__main__":
    main()
