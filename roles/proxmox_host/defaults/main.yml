# SPDX-License-Identifier: GPL-3.0-or-later
---
proxmox_host_state: present
proxmox_host_repositories: no-subscription
proxmox_host_ceph: false
proxmox_host_image_content: [import, iso]
proxmox_host_user: slipway@pve
proxmox_host_token: ""
proxmox_host_token_file: ""
proxmox_host_storage_token_file: ""
proxmox_host_regenerate: false
proxmox_host_storages: []
proxmox_host_image_storages: []
proxmox_host_bridges: []
proxmox_host_nodes: []
proxmox_host_download: true
proxmox_host_node_status: true
proxmox_host_delete_images: false
proxmox_host_snapshots: false
