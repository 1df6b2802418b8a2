#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pxe_entry
short_description: Manage the boot server's entry of a host
version_added: 1.0.0
description:
  - Runs on the control server that the role P(slipway.cluster.pxe_server#role) has set up, and writes the entry of one
    machine there.
  - An armed machine gets its installer the next time it boots from the network, once. While it installs, after that
    and when the installation fails, it starts from its disk, however often it boots and however often this task runs.
  - Needs nothing but Python, and the right to write the entries (root).
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes, slipway.cluster.options.pxe_entry]
seealso:
  - module: slipway.cluster.pxe_entry_info
"""

EXAMPLES = r"""
- name: Install this machine when it boots from the network
  slipway.cluster.pxe_entry:
    mac: 02:00:00:00:00:51
    name: metal1
    profile: debian13
    address: 192.0.2.51/24
    gateway: 192.0.2.1
    dns: [192.0.2.1]
    ssh_keys: ["ssh-ed25519 AAAA me"]
    disk: {pick: smallest}

- name: Take in a member whose entry was lost
  slipway.cluster.pxe_entry:
    mac: 02:00:00:00:00:51
    name: metal1
    profile: debian13
    address: 192.0.2.51/24
    state: local
    host_keys: {ed25519: "ssh-ed25519 AAAA"}
    tags: {cluster: prod, class: agent, role: agent, state: joined}

- name: Forget the machine
  slipway.cluster.pxe_entry:
    mac: 02:00:00:00:00:51
    state: absent
"""

RETURN = r"""
entry:
  description: The entry as it is now, as M(slipway.cluster.pxe_entry_info) shows it; empty when there is none.
  returned: success
  type: dict
  sample: {"mac": "02:00:00:00:00:51", "name": "metal1", "state": "armed", "stage": ""}
"""

import time

from ansible_collections.slipway.cluster.plugins.module_utils._common.formats import normalize_mac
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, items, option
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import entry
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.server import Server

OPTIONS = {
    "mac": option("MAC address of the network card that the machine boots from, in any notation.", required=True),
    "state": option(
        [
            "V(armed) lets the machine be installed the next time it boots from the network. An installation that has "
            "begun is left as it is, unless O(again). A machine of another name or cluster is refused.",
            "V(local) takes an installation back that has not begun, and else changes nothing but the tags.",
            "V(absent) removes the entry.",
        ],
        choices=["armed", "local", "absent"],
        default="armed",
    ),
    "again": flag(
        "Install the machine although it has been installed before or has failed. B(Its disk is overwritten.)"
    ),
    "name": option("Host name of the machine. Required for O(state=armed)."),
    "profile": option("Which of the server's profiles to install. Required for O(state=armed)."),
    "domain": option("Its DNS domain."),
    "address": option(
        "Static address with prefix length, such as V(192.0.2.51/24). Without it the machine asks by DHCP."
    ),
    "gateway": option("Default gateway, for a static O(address)."),
    "dns": items("Name servers."),
    "user": option("User to create, with sudo.", default="admin"),
    "ssh_keys": items("Public keys that may log in as O(user).", no_log=False),
    "password_hash": option(
        "Hashed password of O(user), as C(mkpasswd) makes it. Without it there is no login by password.", no_log=True
    ),
    "locale": option("Language of the system.", default="C.UTF-8"),
    "keyboard": option("Keyboard layout, such as V(us) or V(de). Without it the image's own stays."),
    "time_zone": option("Time zone.", default="UTC"),
    "disk": option(
        [
            "Which disk to install to. All conditions must hold, and one disk must be left, or O(disk.pick) chooses.",
            "Removable, USB, virtual and read-only disks are never considered, unless named by O(disk.name).",
        ],
        "dict",
        default={},
        options={
            "name": option("Its name, such as V(sda) or V(nvme0n1)."),
            "serial": option("Its serial number."),
            "wwn": option("Its World Wide Name."),
            "min_size": option("At least this many GiB.", "int"),
            "max_size": option("At most this many GiB.", "int"),
            "pick": option("Which one to take when several are left.", choices=["smallest", "largest"]),
        },
    ),
    "wipe": flag(
        "Install although the disk holds something: a partition table, a file system, a volume of LVM, RAID or Ceph. "
        "Else only an empty disk is taken, or one with an unfinished installation of this server."
    ),
    "system_size": option(
        "Gigabytes (GiB) for the system; the rest of the disk becomes a raw partition for storage. Without it the "
        "system gets the whole disk.",
        "int",
    ),
    "user_data": option("cloud-init user-data for the first boot, of any kind that cloud-init knows."),
    "join": flag("The image is a baked one, and the machine fetches its M(slipway.cluster.pxe_ticket) at first boot."),
    "each_boot": flag("Once it was installed, B(overwrite its disk at each boot) from the network."),
    "capture": option(
        "Install nothing, and keep a copy of the machine's disk as the profile of this name, V(CLUSTER.IMAGE)."
    ),
    "arguments": items("More kernel arguments for the installer."),
    "tags": option(
        [
            "Free data that is kept with the entry, such as the cluster that the machine belongs to.",
            "With O(state=local), an entry keeps what it has when none is given.",
        ],
        "dict",
        default={},
    ),
    "host_keys": option(
        "SSH host keys of the machine by type, for O(state=local). So a machine that was not installed by this "
        "server, or whose entry was lost, gets an entry like that of any other.",
        "dict",
        default={},
        no_log=False,
    ),
    "pool": option(
        "The machine's name in the pool (M(slipway.cluster.pxe_pool)). O(state=absent) then gives it back, and B(all "
        "its disks are wiped) at its next boot from the network."
    ),
    "config": option("The boot server's settings.", "path", default="/etc/slipway-pxe/config.json"),
}


def change_entry(module):
    options = {**module.params, "mac": normalize_mac(module.params["mac"])}
    server, now = Server(options["config"]), time.time()
    name = entry.file_name(options["mac"])
    seen = []

    def change(old):
        seen.append(old)
        return server.wanted(old, options, now)

    after = change(server.entries.read(name)) if module.check_mode else server.entries.change(name, change)
    before, shown = ({} if each is None else entry.public(each, now) for each in (seen[-1], after))
    return {"changed": before != shown, "entry": shown, "diff": {"before": before, "after": shown}}


def main() -> None:
    run(change_entry, OPTIONS, required_if=[("state", "armed", ("name", "profile"))])


if __name__ == "__main__":
    main()
