# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_server_distribution: rke2
rke2_server_artifact_url: ''
rke2_server_validate_certs: true
rke2_server_config: {}
rke2_server_registries: {}
rke2_server_files: {}
rke2_server_environment: {}
rke2_server_manifests: {}
rke2_server_endpoint: ''
rke2_server_tls_sans: []
rke2_server_node_name: "{{ inventory_hostname }}"
rke2_server_node_ip: ''
rke2_server_labels: {}
rke2_server_default_labels: {}
rke2_server_taints: []
rke2_server_bootstrap: auto
rke2_server_was_joined: false
rke2_server_restart_on_change: false
rke2_server_restart: false
rke2_server_join_timeout: 900
rke2_server_drain_timeout: 300
rke2_server_drain_force: false
