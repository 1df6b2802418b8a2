# SPDX-License-Identifier: GPL-3.0-or-later
# Install RKE2 on all nodes at once; nothing that runs is restarted.
---
- name: Install Kubernetes
  # Also a host that is a spare in an inventory from before the run, as AWX has it, and has got a job since.
  hosts: "{{ 'slipway_targets:!loadbalancer:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: install}

    - name: Install Kubernetes
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_{{ slipway_machine.role }}
        rolespec_validate: false
        tasks_from: install
      when: slipway_machine.role != 'spare' and not slipway_installed
