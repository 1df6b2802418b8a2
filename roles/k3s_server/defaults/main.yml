# SPDX-License-Identifier: GPL-3.0-or-later
---
k3s_server_artifact_url: ''
k3s_server_config: {}
k3s_server_registries: {}
k3s_server_endpoint: ''
k3s_server_node_ip: ''
k3s_server_labels: {}
