# SPDX-License-Identifier: GPL-3.0-or-later
# Check the variables, take the run lock, and learn which hosts the cluster has.
---
- name: Begin
  # This is localhost. Ansible evaluates the keyword in its main process, even if --limit or --tags exclude every task. The
  # lookup checks those options, lifts --limit until restore_limit.yml, and gives localhost the cluster variables of the groups.
  # The filter makes the main process load all our filters, so that the workers inherit them instead of loading them per task.
  hosts: "{{ query('slipway.cluster.run_scope', 'enter', slipway__verb | default('')) | slipway.cluster.natural_sort }}"
  gather_facts: false
  tasks:
    - name: Check the variables, take the run lock, and list the cluster's hosts
      slipway.cluster.run_step:
        name: begin
        verb: "{{ slipway__verb }}"
      register: slipway__run

    - name: Add the machines of the inventory to this run
      ansible.builtin.include_tasks: tasks/apply_plan.yml
      when: slipway__run.telling | length > 0

- name: Look at the machines of the inventory
  hosts: "{{ groups.slipway_inventory | default('!all') }}"
  gather_facts: false
  tasks:
    - name: Look at the machine
      block:
        - name: Look at the machine
          slipway.cluster.machine_info:
            vip: "{{ slipway_looks.vip }}"
            relay: "{{ slipway_looks.relay }}"
          timeout: 60 # a sick disk lets SSH in, and then nothing happens
          ignore_unreachable: true
          register: slipway__look
      rescue:
        - name: Go on without it
          ansible.builtin.meta: noop

- name: Lock the cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the variables against the machines, and take the run lock
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: check_cluster}
      when: slipway__run.telling | length > 0

    - name: Keep the run lock as long as this run lives
      ansible.builtin.include_tasks: tasks/keep_lock.yml
      when: slipway__run.needs_keeper

    - name: Ask the boot server for its hosts
      ansible.builtin.include_tasks: tasks/boot_server.yml
      when: slipway__run.boot_server

    - name: Make sure of what the verb needs
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: prepare}
      when: slipway__run.prepares

    - name: Tell what is worth knowing
      ansible.builtin.debug:
        msg: "{{ slipway__run.notes }}"
      when: slipway__run.notes | length > 0
