# SPDX-License-Identifier: GPL-3.0-or-later
# Work on the hosts of the plan: load balancers and servers one by one, then all agents at once, since they are down anyway. Then
# decide about those that nothing has brought back.
---
- name: Bring them back
  hosts: "{{ 'slipway_steps:!localhost' }}"
  gather_facts: false
  serial: "{{ hostvars['localhost'].slipway__run.batches.repair | default(1) }}"
  module_defaults:
    group/slipway.cluster.proxmox: "{{ slipway_proxmox_api | default({}) }}"
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: repair}

    # A node that kured is rebooting already holds the lock, and keeps it from touching another one just as well.
    - name: Keep kured from rebooting nodes meanwhile
      slipway.cluster.rke2_reboot_lock:
        ttl: "{{ slipway_reboot_lock_ttl }}"
        # While another node has it, kured reboots no other, either. That one may never come back.
        required: false
        wait_timeout: 60
      delegate_to: "{{ slipway_kubectl_host }}"
      run_once: true
      when: slipway_holds_kured

    - name: Bring it back
      ansible.builtin.include_tasks: tasks/repair_host.yml

- name: Forget which hosts were silent
  # A host that takes the place of a dead one may have its name.
  hosts: "{{ 'slipway_steps' }}"
  gather_facts: false
  tasks:
    - name: Forget which hosts were silent
      ansible.builtin.meta: clear_host_errors

- name: Decide about those that stay down
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Put them into quarantine, or choose hosts to replace them
      slipway.cluster.run_step:
        name: plan_outcome
      register: slipway__run

    - name: Note it at their machines
      ansible.builtin.include_tasks: tasks/apply_plan.yml
