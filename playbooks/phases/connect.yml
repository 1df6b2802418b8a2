# SPDX-License-Identifier: GPL-3.0-or-later
# Make the cluster's hosts hosts of this run, over SSH that is verified from the first packet on.
---
- name: Connect
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: connect}

    - name: Learn the SSH host keys
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: connect}

    - name: Make sure that plays find their groups, also empty ones
      # The controller is no host of the cluster, so plays leave it out. Never by add_host: that makes a second localhost, and
      # `!localhost` no longer leaves out the first.
      ansible.builtin.group_by:
        key: "{{ item }}"
      loop: "{{ slipway__run.groups }}"
      changed_when: false

    - name: Add the hosts to this run
      ansible.builtin.include_tasks: tasks/apply_plan.yml

- name: Take over a k3s that runs
  hosts: "{{ 'slipway_taken_over:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Keep other clusters off the machine
      slipway.cluster.machine_claim:
        claim: "{{ slipway_claim }}"
