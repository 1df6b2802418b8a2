# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Give the virtual address away
  ansible.builtin.include_role:
    name: slipway.cluster.loadbalancer
    tasks_from: step_down
  when: slipway_hands_over | default(false) # a node whose machine is gone was told nothing
