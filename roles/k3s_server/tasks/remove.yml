# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Take the server out of the cluster
  ansible.builtin.import_role: {name: slipway.cluster.rke2_server, tasks_from: remove}
