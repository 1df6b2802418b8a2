# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Prepare Proxmox VE for a cluster
    description:
      - >-
        Chooses the package repositories of the PVE nodes, lets the storages take images and disks, and makes a resource
        pool, roles with the least privileges, a user and an API token for the cluster. What is granted follows from the
        C(slipway_) variables: the pool, the storages, the bridges and the PVE nodes that they name, and nothing on C(/).
      - >-
        Everything goes through the API, with an administrator's credentials, as V(root@pam) with its password or with a
        token of an administrator that has no privilege separation. They are needed only here. No SSH to the PVE nodes is
        used, and nothing is installed on them.
      - Leaves the variable C(proxmox_host_result), that of M(slipway.cluster.proxmox_access) with all C(changes).
    options:
      slipway_cluster:
        description: The cluster's name.
        type: str
        required: true
      slipway_proxmox:
        description: Where machines are built. A C(pool) is needed.
        type: dict
        required: true
      proxmox_host_state:
        description: >-
          V(absent) takes away pool, roles, user and token, as far as they were made here. Repositories and storages stay
          as they are.
        type: str
        choices: [present, absent]
        default: present
      proxmox_host_repositories:
        description: >-
          Package repositories of the PVE nodes. V(enterprise) answers only nodes with a subscription. V(unchanged) leaves
          them as they are.
        type: str
        choices: [no-subscription, enterprise, unchanged]
        default: no-subscription
      proxmox_host_ceph:
        description: Whether the PVE nodes use Ceph from Proxmox, so that its repositories are chosen in the same way.
        type: bool
        default: false
      proxmox_host_image_content:
        description: Content types that storages for images have to take. What they take already stays.
        type: list
        elements: str
        default: [import, iso]
      proxmox_host_user:
        description: User of the token. It is made without a password; several clusters may share it.
        type: str
        default: slipway@pve
      proxmox_host_token:
        description: Name of the token; empty for the name of the cluster.
        type: str
        default: ""
      proxmox_host_token_file:
        description: >-
          File on the controller for the token's secret and the other options of the connection, mode 0600. With a name
          that ends in C(.yml) or C(.yaml) it holds C(slipway_proxmox_api), otherwise environment variables for a shell.
          May be empty once the token exists.
        type: str
        default: ""
      proxmox_host_storage_token_file:
        description: >-
          With C(slipway_storage.proxmox) a second token is made, which may only make volumes and attach them to the
          pool's VMs. This file gets it, as the variable C(slipway_storage_api). May be empty once the token exists.
        type: str
        default: ""
      proxmox_host_regenerate:
        description: Make the token anew, with a new secret. The old one ends at once.
        type: bool
        default: false
      proxmox_host_storages:
        description: Storages for disks besides those that the C(slipway_) variables name.
        type: list
        elements: str
        default: []
      proxmox_host_image_storages:
        description: Storages for images and seeds besides those that the C(slipway_) variables name.
        type: list
        elements: str
        default: []
      proxmox_host_bridges:
        description: Bridges and VNets besides those that the C(slipway_) variables name.
        type: list
        elements: str
        default: []
      proxmox_host_nodes:
        description: PVE nodes besides those that the C(slipway_) variables name.
        type: list
        elements: str
        default: []
      proxmox_host_download:
        description: Let the token have PVE nodes download images by themselves.
        type: bool
        default: true
      proxmox_host_node_status:
        description: Let the token see how much memory the PVE nodes have left, for placement by memory.
        type: bool
        default: true
      proxmox_host_delete_images:
        description: >-
          Let the token delete what is on the storages for images, also what others have put there. Without it, used
          seeds are overwritten with empty ones.
        type: bool
        default: false
      proxmox_host_snapshots:
        description: Let the token make snapshots of the cluster's machines.
        type: bool
        default: false
  report:
    short_description: Say what was made, and how to go on
    description: Prints what was changed, the certificate's fingerprint and the next command.
    options:
      proxmox_host_state:
        description: As in the entry point C(main).
        type: str
        choices: [present, absent]
        default: present
