# SPDX-License-Identifier: GPL-3.0-or-later
# A highly available cluster: 2 load balancers, 3 servers, 2 agents over 3 Proxmox VE nodes.
# `make demo` runs this file in the lab, with only its SSH key and the download URLs changed.
# The Proxmox API is found through PROXMOX_HOST, PROXMOX_USER, PROXMOX_TOKEN_ID, PROXMOX_TOKEN_SECRET and PROXMOX_CA_PATH.
---
slipway_cluster: prod
slipway_domain: k8s.example.com

slipway_network:
  cidr: 192.0.2.0/24
  gateway: 192.0.2.1
  dns: [192.0.2.1]
  bridge: vmbr0

slipway_endpoint:
  mode: loadbalancer
  vip: 192.0.2.10
  dns: api.k8s.example.com

slipway_proxmox:
  nodes: [pve1, pve2, pve3]
  storage: local-lvm
  image_storage: local
  pool: prod
  vmid_start: 4000

slipway_ssh:
  user: admin
  public_keys:
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampleExa admin@example.com

slipway_classes:
  lb: {role: loadbalancer, count: 2, cores: 1, memory: 1024, disk: 16, image: debian13, ip_offset: 11}
  server: {role: server, count: 3, cores: 4, memory: 8192, disk: 64, image: debian13, ip_offset: 21}
  agent: {role: agent, count: 2, cores: 8, memory: 16384, disk: 200, image: debian13, ip_offset: 41}

slipway_rke2:
  channel: stable
  config:
    cni: canal
