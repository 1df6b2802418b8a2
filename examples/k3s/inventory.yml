# SPDX-License-Identifier: GPL-3.0-or-later
# k3s on four small machines, such as Raspberry Pis or mini PCs. The servers hold the virtual address.
---
all:
  vars:
    ansible_user: admin
    slipway_cluster: home
    slipway_distribution: k3s
    slipway_k3s:
      channel: stable
      server_config: {disable: [traefik]}
    slipway_endpoint: {vip: 192.0.2.10}
  children:
    k3s_server:
      hosts:
        mini1: {ansible_host: 192.0.2.21}
        mini2: {ansible_host: 192.0.2.22}
        mini3: {ansible_host: 192.0.2.23}
    k3s_agent:
      hosts:
        pc4: {ansible_host: 192.0.2.41}
