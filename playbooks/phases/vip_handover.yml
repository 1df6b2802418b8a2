# SPDX-License-Identifier: GPL-3.0-or-later
# The end point is another one by now, and everybody knows it: the servers give the virtual address up for good.
---
- name: Take the virtual address off the servers
  hosts: "{{ 'slipway_retiring:!localhost' }}"
  gather_facts: false
  serial: 1
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: vip handover}

    - name: Give the virtual address away
      ansible.builtin.import_tasks: tasks/step_down.yml
      when: not ansible_check_mode # the load balancers may not be there yet

    - name: Hold it no more
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: absent

    - name: Note that it has left
      ansible.builtin.set_fact:
        slipway__has_left: retired

- name: Note that the servers hold it no more
  hosts: "{{ 'localhost' if groups.slipway_retiring | default([]) | reject('eq', 'localhost') | list else '!all' }}"
  gather_facts: false
  tasks:
    - name: Note it in the record
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: plan_retirement}

    - name: Tell the load balancers
      ansible.builtin.include_tasks: tasks/apply_plan.yml

- name: Make the load balancers forget the servers' keepalived
  hosts: "{{ 'slipway_old_holders:&loadbalancer' }}"
  gather_facts: false
  tasks:
    - name: Load balancer
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
