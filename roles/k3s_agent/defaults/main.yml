# SPDX-License-Identifier: GPL-3.0-or-later
---
k3s_agent_artifact_url: ''
k3s_agent_config: {}
k3s_agent_registries: {}
k3s_agent_endpoint: ''
k3s_agent_node_ip: ''
k3s_agent_labels: {}
