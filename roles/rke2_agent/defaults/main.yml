# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_agent_distribution: rke2
rke2_agent_artifact_url: ''
rke2_agent_validate_certs: true
rke2_agent_config: {}
rke2_agent_registries: {}
rke2_agent_files: {}
rke2_agent_environment: {}
rke2_agent_endpoint: ''
rke2_agent_node_name: "{{ inventory_hostname }}"
rke2_agent_node_ip: ''
rke2_agent_labels: {}
rke2_agent_default_labels: {}
rke2_agent_taints: []
rke2_agent_restart_on_change: false
rke2_agent_restart: false
rke2_agent_join_timeout: 900
rke2_agent_drain_timeout: 300
rke2_agent_drain_force: false
