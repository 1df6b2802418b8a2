# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_agent_distribution: k3s # noqa: var-naming[no-role-prefix]
rke2_agent_version: "{{ k3s_agent_version }}" # noqa: var-naming[no-role-prefix]
rke2_agent_servers: "{{ k3s_agent_servers }}" # noqa: var-naming[no-role-prefix]
rke2_agent_artifact_url: "{{ k3s_agent_artifact_url }}" # noqa: var-naming[no-role-prefix]
rke2_agent_config: "{{ k3s_agent_config }}" # noqa: var-naming[no-role-prefix]
rke2_agent_registries: "{{ k3s_agent_registries }}" # noqa: var-naming[no-role-prefix]
rke2_agent_endpoint: "{{ k3s_agent_endpoint }}" # noqa: var-naming[no-role-prefix]
rke2_agent_node_ip: "{{ k3s_agent_node_ip }}" # noqa: var-naming[no-role-prefix]
rke2_agent_labels: "{{ k3s_agent_labels }}" # noqa: var-naming[no-role-prefix]
