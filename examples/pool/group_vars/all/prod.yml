# SPDX-License-Identifier: GPL-3.0-or-later
# A server on Proxmox VE, and an agent from the pool. First setup_control_server, then site.
---
slipway_cluster: prod
slipway_network: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, dns: [192.0.2.1]}
slipway_proxmox: {nodes: [pve1], storage: local-lvm, image_storage: local, pool: prod, vmid_start: 5000}
slipway_ssh:
  public_keys:
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampleExa admin@example.com
slipway_classes:
  server: {role: server, count: 1, cores: 2, memory: 4096, disk: 32, image: debian13, ip_offset: 61}
  gpu: {role: agent, count: 1, image: debian13, ip_offset: 71, claim: {gpu: a100}}
