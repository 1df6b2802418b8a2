# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Join the agents, in batches
  hosts: "{{ 'rke2_agent:&slipway_targets' }}"
  gather_facts: false
  serial: "{{ hostvars['localhost'].slipway__run.batches.join | default(1) }}"
  max_fail_percentage: "{{ hostvars['localhost'].slipway__run.batches.max_fail_percentage | default(0) }}"
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: agents}

    - name: Bring the agent into the cluster
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_agent
        rolespec_validate: false
        tasks_from: join

- name: Let agents join by themselves
  ansible.builtin.import_playbook: join_by_boot.yml

- name: Note which hosts have joined
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Tag the hosts that have joined
      ansible.builtin.include_tasks: tasks/joined.yml
      when: slipway__run.unproven | length > 0
