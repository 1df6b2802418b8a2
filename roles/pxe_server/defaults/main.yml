# SPDX-License-Identifier: GPL-3.0-or-later
---
pxe_server_state: present
pxe_server_mode: proxy
pxe_server_range: {}
pxe_server_exclude: []
pxe_server_static: []
pxe_server_gateway: ""
pxe_server_dns: []
pxe_server_leases: []
pxe_server_lease_time: 1h
pxe_server_secure_boot: false
pxe_server_arm64: false
pxe_server_profiles: {}
pxe_server_mirror: ""
pxe_server_package_archives: []
pxe_server_files_port: 8067
pxe_server_boot_port: 8068
pxe_server_join_port: 8069
