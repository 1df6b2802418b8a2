# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_agent_distribution: k3s
rke2_agent_version: "{{ k3s_agent_version }}"
rke2_agent_servers: "{{ k3s_agent_servers }}"
rke2_agent_artifact_url: "{{ k3s_agent_artifact_url }}"
rke2_agent_config: "{{ k3s_agent_config }}"
rke2_agent_registries: "{{ k3s_agent_registries }}"
rke2_agent_endpoint: "{{ k3s_agent_endpoint }}"
rke2_agent_node_ip: "{{ k3s_agent_node_ip }}"
rke2_agent_labels: "{{ k3s_agent_labels }}"
