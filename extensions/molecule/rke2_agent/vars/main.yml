# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_server_version: v1.34.0+rke2r1
rke2_server_artifact_url: http://192.0.2.1:8080/rke2/releases/download
rke2_server_node_ip: "{{ ansible_host }}"
rke2_server_peers:
  - {name: molecule-single1, address: 192.0.2.145}
rke2_agent_version: v1.34.0+rke2r1
rke2_agent_artifact_url: http://192.0.2.1:8080/rke2/releases/download
rke2_agent_node_ip: "{{ ansible_host }}"
rke2_agent_servers: "{{ rke2_server_peers }}"
rke2_agent_environment:
  HTTP_PROXY: http://192.0.2.9:3128
  NO_PROXY: 192.0.2.1,192.0.2.0/24
rke2_agent_labels:
  node-role.kubernetes.io/worker: ""
  disk: hdd
rke2_agent_taints: [dedicated=molecule:NoSchedule]
