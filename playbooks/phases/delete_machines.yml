# SPDX-License-Identifier: GPL-3.0-or-later
# Destroy the VMs of hosts that have left the cluster; machines of the inventory are left as they were before it.
---
- name: Plan what becomes of the machines
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Plan what becomes of the machines
      when: &deletes slipway__run.chosen | length > 0 or slipway__run.verb == 'destroy'
      block:
        - name: Begin the phase
          slipway.cluster.run_step: {name: phase, phase: delete machines}

        - name: Insist that the hosts have left
          ansible.builtin.include_tasks: tasks/step.yml
          vars: {slipway__step: plan_cleaning}

        - name: Tell the machines
          ansible.builtin.include_tasks: tasks/apply_plan.yml

- name: Clean the machines of the inventory
  hosts: "{{ groups.slipway_cleaned | default('!all') }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Take Kubernetes off the machine
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_common
        tasks_from: uninstall

    - name: Put its files back as they were
      slipway.cluster.machine_claim:
        claim: "{{ slipway_claim }}"
        state: absent
      register: slipway__cleaned

- name: Delete the machines
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Delete the machines
      ansible.builtin.include_tasks: tasks/delete_machines.yml
      when: *deletes
