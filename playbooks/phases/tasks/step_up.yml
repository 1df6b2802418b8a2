# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Be ready to take the virtual address again
  ansible.builtin.include_role:
    name: slipway.cluster.loadbalancer
    tasks_from: step_up
  when: slipway_hands_over
