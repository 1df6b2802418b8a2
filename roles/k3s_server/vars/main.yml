# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_server_distribution: k3s
rke2_server_version: "{{ k3s_server_version }}"
rke2_server_peers: "{{ k3s_server_peers }}"
rke2_server_artifact_url: "{{ k3s_server_artifact_url }}"
rke2_server_config: "{{ k3s_server_config }}"
rke2_server_registries: "{{ k3s_server_registries }}"
rke2_server_endpoint: "{{ k3s_server_endpoint }}"
rke2_server_node_ip: "{{ k3s_server_node_ip }}"
rke2_server_labels: "{{ k3s_server_labels }}"
