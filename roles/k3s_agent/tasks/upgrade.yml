# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Change its release or its configuration
  ansible.builtin.import_role: {name: slipway.cluster.rke2_agent, tasks_from: upgrade}
