# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_common_artifact_url: ''
rke2_common_data_dir: ''
rke2_common_validate_certs: true
rke2_common_environment: {}
rke2_common_node_name: "{{ inventory_hostname }}"
rke2_common_is_server: false
rke2_common_address: ''
rke2_common_drain_timeout: 300
rke2_common_drain_force: false
rke2_common_uninstall: true
rke2_common_upgrade: false
rke2_common_images: []
