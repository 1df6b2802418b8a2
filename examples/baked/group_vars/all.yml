# SPDX-License-Identifier: GPL-3.0-or-later
# Nodes from a baked image, and agents that join without a login. First setup_control_server, then bake, then site.
---
slipway_cluster: prod
slipway_network: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, dns: [192.0.2.1]}
slipway_proxmox: {nodes: [pve1], storage: local-lvm, image_storage: local, pool: prod, vmid_start: 5000}
slipway_ssh:
  public_keys:
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampleExa admin@example.com
slipway_rke2: {channel: stable}
slipway_node: {storage: [nfs]} # its packages are baked in, too

slipway_images:
  node: {bake: debian13}

slipway_classes:
  server: {role: server, count: 1, ip_offset: 61, image: node}
  # Clones of the template; each fetches its token from the boot server.
  agent: {role: agent, count: 1, ip_offset: 71, image: node, join: boot, labels: {node-role.kubernetes.io/worker: "true"}}
  # The boot server writes the image to their disks at each boot.
  cattle: {role: agent, count: 1, ip_offset: 81, image: node, join: boot, boot: pxe, install: each_boot, labels: {data: none}}

pxe_server_address: 192.0.2.5
pxe_server_network: 192.0.2.0/24
pxe_server_profiles:
  debian13:
    url: https://images.example.com/debian-13-generic-amd64.qcow2
    # Of that very file, from the publisher's list of checksums.
    checksum: "sha512:{{ '0' * 128 }}"
