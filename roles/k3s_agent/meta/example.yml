# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Join the agents
  hosts: k3s_agent
  become: true
  serial: 10
  roles:
    - role: slipway.cluster.k3s_agent
      vars:
        k3s_agent_version: v1.35.7+k3s1
        k3s_agent_servers: [{name: mini1, address: 192.0.2.21}]
