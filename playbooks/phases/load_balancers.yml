# SPDX-License-Identifier: GPL-3.0-or-later
# The holders of the virtual address. Those that have it learn of new ones first, or a new one would hear nobody and take it.
---
- name: Servers that hold the virtual address until load balancers do
  hosts: "{{ 'slipway_old_holders:&rke2_server' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks: &hold
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: load balancers}

    - name: Load balancer
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        rolespec_validate: false

- name: Load balancers
  hosts: "{{ 'loadbalancer:&slipway_targets' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks: *hold

- name: Servers that hold the virtual address
  hosts: "{{ 'slipway_new_holders:&rke2_server' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks: *hold
