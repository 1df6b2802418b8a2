# SPDX-License-Identifier: GPL-3.0-or-later
---
__rke2_server_data_dir: "{{ rke2_server_config['data-dir'] | default('') }}"
