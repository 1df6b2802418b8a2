# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_server_distribution: k3s # noqa: var-naming[no-role-prefix]
rke2_server_version: "{{ k3s_server_version }}" # noqa: var-naming[no-role-prefix]
rke2_server_peers: "{{ k3s_server_peers }}" # noqa: var-naming[no-role-prefix]
rke2_server_artifact_url: "{{ k3s_server_artifact_url }}" # noqa: var-naming[no-role-prefix]
rke2_server_config: "{{ k3s_server_config }}" # noqa: var-naming[no-role-prefix]
rke2_server_registries: "{{ k3s_server_registries }}" # noqa: var-naming[no-role-prefix]
rke2_server_endpoint: "{{ k3s_server_endpoint }}" # noqa: var-naming[no-role-prefix]
rke2_server_node_ip: "{{ k3s_server_node_ip }}" # noqa: var-naming[no-role-prefix]
rke2_server_labels: "{{ k3s_server_labels }}" # noqa: var-naming[no-role-prefix]
