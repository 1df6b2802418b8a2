# SPDX-License-Identifier: GPL-3.0-or-later
# From nothing to a page: three servers that hold the virtual address, an agent, addresses for services, volumes, and Flux.
# Push the folder `repository` to a git server, and name it below. See docs/applications.md.
---
slipway_cluster: apps

slipway_network:
  cidr: 192.0.2.0/24
  gateway: 192.0.2.1
  dns: [192.0.2.1]

slipway_endpoint:
  vip: 192.0.2.10

slipway_proxmox:
  nodes: [pve1, pve2, pve3]
  pool: prod
  vmid_start: 6000

slipway_ssh:
  user: admin
  public_keys:
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampleExa admin@example.com

slipway_classes:
  server: {role: server, count: 3, cores: 2, memory: 4096, disk: 32, image: debian13, ip_offset: 21}
  agent: {role: agent, count: 1, cores: 4, memory: 8192, disk: 100, image: debian13, ip_offset: 41}

slipway_rke2:
  channel: stable
  config:
    ingress-controller: traefik

slipway_loadbalancer:
  publish: {80: 80, 443: 443}

slipway_services:
  addresses: last/27

slipway_storage:
  local: {path: /var/lib/volumes}

slipway_gitops:
  tool: flux
  source: {url: "https://git.example.com/team/cluster.git", path: apps}
