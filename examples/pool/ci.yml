# SPDX-License-Identifier: GPL-3.0-or-later
# A second cluster beside it: add -e @ci.yml to any verb.
---
slipway_cluster: ci
slipway_proxmox: {nodes: [pve1], storage: local-lvm, image_storage: local, pool: prod, vmid_start: 5100}
slipway_classes:
  server: {role: server, count: 1, cores: 2, memory: 4096, disk: 32, image: debian13, ip_offset: 81}
  gpu: {role: agent, count: 0, image: debian13, ip_offset: 91, claim: {gpu: a100}}
