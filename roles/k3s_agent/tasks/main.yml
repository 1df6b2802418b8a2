# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Bring the agent into the cluster
  ansible.builtin.import_role: {name: slipway.cluster.rke2_agent, tasks_from: main}
