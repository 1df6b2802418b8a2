# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look at the load balancers
  hosts: "{{ 'slipway_holders:!slipway_deleted:!slipway_retiring:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: See which one has the virtual address
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: look

    # They were not asked at the very same moment, so an address that was just moving may have been missed.
    - name: Look again once a move has ended
      ansible.builtin.include_tasks: tasks/look_for_vip.yml
      when: ansible_play_hosts | map('extract', hostvars, 'loadbalancer_holds') | select | length != 1
