# SPDX-License-Identifier: GPL-3.0-or-later
# Take hosts out of the cluster. Nothing is touched before etcd's arithmetic allows all of it; each step may be repeated after a
# kill. The groups are those of the plan; dead hosts are in them too, since servers can take them out without their help.
---
- name: Ask the servers whether they may leave
  hosts: "{{ 'rke2_server:&slipway_connected' }}"
  gather_facts: false
  tasks:
    - name: Ask the server
      ansible.builtin.include_tasks: tasks/ask_to_leave.yml
      when: slipway_leaving | length > 0

- name: Plan how they leave
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Plan how they leave
      ansible.builtin.include_tasks: tasks/plan_deletion.yml
      when: slipway__run.chosen | length > 0

- name: Send nothing more to servers that leave
  # One that can't be told doesn't stop the others: its own checks tell it, and the run ends in failure.
  hosts: "{{ 'slipway_forget_servers:!localhost' }}"
  gather_facts: false
  tasks:
    - name: Take them out of the load balancer
      ansible.builtin.include_role:
        name: slipway.cluster.loadbalancer
        tasks_from: backends
      when: slipway_machine.state == 'joined'

# Once a node is deleted, its pods start elsewhere. On a machine that is only cut off they would go on beside these, with the
# same names and volumes.
- name: Switch off machines that are cut off
  hosts: "{{ 'slipway_cut_off:!localhost' }}"
  gather_facts: false
  module_defaults:
    group/slipway.cluster.proxmox: "{{ slipway_proxmox_api | default({}) }}"
  tasks:
    - name: Switch it off unless it answers
      ansible.builtin.include_tasks: tasks/switch_off.yml

- name: Take agents out of the cluster
  hosts: "{{ 'slipway_leaving_agents:!localhost' }}"
  gather_facts: false
  # One that fails ends the run. Not any_errors_fatal, which also ends it for a dead machine that may be dead.
  serial: 1
  tasks:
    - name: Drain, stop and forget it
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_agent
        tasks_from: remove

    - name: Note that it has left
      ansible.builtin.set_fact: &left
        slipway__has_left: true

- name: Take servers out of the cluster
  hosts: "{{ 'slipway_leaving_servers:!localhost' }}"
  gather_facts: false
  serial: 1
  tasks:
    - name: Give the virtual address away
      ansible.builtin.import_tasks: tasks/step_down.yml

    - name: Drain, take out of etcd, stop and forget it
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_server
        tasks_from: remove

    - name: Note that it has left
      ansible.builtin.set_fact: *left

- name: Take load balancers out
  hosts: "{{ 'slipway_leaving_balancers:!localhost' }}"
  gather_facts: false
  serial: 1
  tasks:
    - name: Hand the virtual address over
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: step_down
      vars:
        loadbalancer_retire: true

    - name: Note that it has left
      ansible.builtin.set_fact: *left

- name: Make the other load balancers forget them
  hosts: "{{ 'slipway_forget_balancers:!localhost' }}"
  gather_facts: false
  tasks:
    - name: Load balancer
      ansible.builtin.include_role:
        name: slipway.cluster.loadbalancer
      when: slipway_machine.state == 'joined'

    - name: Give them the reboot windows that they have without those
      ansible.builtin.include_role:
        name: slipway.cluster.auto_reboot
      when: slipway_machine.state == 'joined' and slipway_new_window
