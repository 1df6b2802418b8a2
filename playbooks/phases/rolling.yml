# SPDX-License-Identifier: GPL-3.0-or-later
# Take the hosts of the plan down and up again: load balancers one by one, each after it has given the virtual address away;
# then the servers one by one; then the agents in batches.
---
- name: Look at updates and reboots
  hosts: "{{ 'slipway_targets:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Look at updates and reboots
      ansible.builtin.import_role:
        name: slipway.cluster.os_update
        tasks_from: look

- name: Plan
  ansible.builtin.import_playbook: plan.yml

- name: Load balancers that a killed run has left aside
  hosts: "{{ 'loadbalancer:&slipway_connected' }}"
  gather_facts: false
  ignore_unreachable: true
  tasks:
    - name: Let them take the virtual address again
      ansible.builtin.systemd_service:
        name: keepalived
        state: started
      when: slipway_machine.state == 'joined'

- name: Load balancers, one at a time
  hosts: "{{ 'slipway_steps:&loadbalancer' }}"
  gather_facts: false
  # One that fails ends the run. Not any_errors_fatal, which also ends it for another one that is dead.
  serial: 1
  module_defaults: &api
    group/slipway.cluster.proxmox: "{{ slipway_proxmox_api | default({}) }}"
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: "rolling: load balancers"}

    # unattended-upgrades has planned it for a window that knows nothing of this run, and plans it again the next day.
    - name: Call off the reboots of the others
      ansible.builtin.command:
        argv: [/sbin/shutdown, --no-wall, -c]
        removes: /run/systemd/shutdown/scheduled
      loop: "{{ groups['loadbalancer'] | intersect(groups['slipway_connected']) | difference([inventory_hostname]) }}"
      delegate_to: "{{ item }}"
      ignore_unreachable: true # one that is dead reboots nothing

    - name: Give the virtual address away
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: step_down

    - name: Update and reboot it
      ansible.builtin.import_role:
        name: slipway.cluster.os_update

    - name: Be ready to take the address again
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: step_up

- name: Nodes
  hosts: "{{ 'slipway_steps:!loadbalancer:!localhost' }}"
  gather_facts: false
  # Servers stand first in the group: one by one, then all others in batches.
  serial: "{{ hostvars['localhost'].slipway__run.batches.steps | default(1) }}"
  max_fail_percentage: 0
  module_defaults: *api
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step:
        name: phase
        phase: "rolling: {{ 'servers' if slipway_machine.role == 'server' else 'agents' }}"

    - name: Empty the node
      slipway.cluster.rke2_maintenance:
        node: "{{ inventory_hostname }}"
        state: begun
        job: "{{ slipway_verb }}"
        drain_timeout: "{{ slipway_drain_timeout }}"
        drain_force: "{{ slipway_drain_force }}"
        lock_ttl: "{{ slipway_reboot_lock_ttl }}"
        wait_timeout: "{{ slipway_node_timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"
      when: slipway_machine.role != 'spare'

    - name: Give the virtual address away
      ansible.builtin.import_tasks: tasks/step_down.yml

    - name: Update and reboot it
      ansible.builtin.import_role:
        name: slipway.cluster.os_update

    - name: Wait for Kubernetes
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        unit: "{{ slipway_names.unit }}"
        wait_for: "{{ ['service', 'api'] if slipway_machine.role == 'server' else ['service'] }}"
        wait_timeout: "{{ slipway_node_timeout }}"
      when: slipway_machine.role != 'spare'

    - name: Be ready to take the virtual address again
      ansible.builtin.import_tasks: tasks/step_up.yml

    - name: Let it take pods again once it is back
      slipway.cluster.rke2_maintenance:
        node: "{{ inventory_hostname }}"
        state: ended
        wait_timeout: "{{ slipway_node_timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"
      when: slipway_machine.role != 'spare'

    - name: Go no further when one of them is lost
      ansible.builtin.import_tasks: tasks/lost.yml

- name: Note that all of them are done
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Forget when it was begun
      slipway.cluster.run_step:
        name: end_rolling
      register: slipway__run
