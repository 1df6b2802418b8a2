# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Bring the server into the cluster
  ansible.builtin.import_role: {name: slipway.cluster.rke2_server, tasks_from: main}
