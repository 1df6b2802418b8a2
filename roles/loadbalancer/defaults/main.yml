# SPDX-License-Identifier: GPL-3.0-or-later
---
loadbalancer_vip_prefix: 24
loadbalancer_address: ""
loadbalancer_leaving: []
loadbalancer_interface: ""
loadbalancer_router_id: 0
loadbalancer_profile: lan
loadbalancer_api_port: 6443
loadbalancer_supervisor_port: 9345
loadbalancer_stats_port: 8404
loadbalancer_publish: {}
loadbalancer_publish_clients: false
loadbalancer_frontends: ""
loadbalancer_nodes: []
loadbalancer_server_data_dir: ""
loadbalancer_timeout: 30
loadbalancer_retire: false
