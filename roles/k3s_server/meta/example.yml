# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Join the servers, one at a time
  hosts: k3s_server
  become: true
  serial: 1
  roles:
    - role: slipway.cluster.k3s_server
      vars:
        k3s_server_version: v1.35.7+k3s1
        k3s_server_peers: [{name: mini1, address: 192.0.2.21}]
