# SPDX-License-Identifier: GPL-3.0-or-later
# Four machines that exist, and no Proxmox VE: a whole, highly available cluster. The servers hold its virtual address.
---
all:
  vars:
    ansible_user: admin
    slipway_cluster: home
    slipway_endpoint: {vip: 192.0.2.10}
  children:
    rke2_server:
      hosts:
        mini1: {ansible_host: 192.0.2.21}
        mini2: {ansible_host: 192.0.2.22}
        mini3: {ansible_host: 192.0.2.23}
    rke2_agent:
      hosts:
        pc4: {ansible_host: 192.0.2.41}
