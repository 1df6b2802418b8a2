# SPDX-License-Identifier: GPL-3.0-or-later
---
__rke2_agent_data_dir: "{{ rke2_agent_config['data-dir'] | default('') }}"
