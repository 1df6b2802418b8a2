# SPDX-License-Identifier: GPL-3.0-or-later
"""cloud-init data for machines that are started without the simulator, of the same shape as Proxmox makes it."""

from __future__ import annotations

import hashlib

# Exit code 2 means success with warnings. Debian 13's cloud-init warns about the `user` key that Proxmox VE writes.
WAIT_FOR_CLOUD_INIT = "sh -c 'cloud-init status --wait || [ $? -eq 2 ]'"


def nocloud(name: str, mac: str, address: str, prefix: int, gateway: str, user: str, key: str) -> dict[str, str]:
    user_data = f"""#cloud-config
hostname: {name}
manage_etc_hosts: true
fqdn: {name}
user: {user}
ssh_authorized_keys:
  - {key}
chpasswd:
  expire: False
users:
  - default
package_upgrade: false
"""
    network = f"""version: 1
config:
    - type: physical
      name: eth0
      mac_address: '{mac.lower()}'
      subnets:
      - type: static
        address: '{address}/{prefix}'
        gateway: '{gateway}'
    - type: nameserver
      address:
      - '{gateway}'
      search:
      - 'example.com'
"""
    # As in Proxmox: the same settings are the same instance, so a restart changes nothing in the machine.
    digest = hashlib.sha1((user_data + network).encode(), usedforsecurity=False).hexdigest()
    return {"meta-data": f"instance-id: {digest}\n", "user-data": user_data, "network-config": network}


def mac_for(name: str) -> str:
    """Always the same for a name, from Proxmox's own range."""
    tail = hashlib.sha256(name.encode()).hexdigest()[:6]
    return ":".join(["bc", "24", "11", tail[0:2], tail[2:4], tail[4:6]])
