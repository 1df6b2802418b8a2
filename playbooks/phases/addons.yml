# SPDX-License-Identifier: GPL-3.0-or-later
# What the cluster gets beside its nodes: manifests, the reboot daemon, automatic updates.
---
# Each server applies its own files whenever it starts, so an old one would undo what the others have been told.
- name: Manifests on the servers that are not worked on
  hosts: "{{ 'rke2_server:&slipway_connected:!slipway_targets' }}"
  gather_facts: false
  tasks:
    - name: Write the manifests
      slipway.cluster.rke2_manifests:
        manifests: "{{ rke2_server_manifests }}"
      when: slipway_machine.state == 'joined'

- name: Reboot daemon and add-ons
  hosts: "{{ 'rke2_server:&slipway_connected' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: addons}

    # So that the first one of the rest waits for all.
    - name: Leave out a host that is no server yet
      ansible.builtin.meta: end_host
      when: slipway_machine.state != 'joined' and inventory_hostname not in groups['slipway_targets'] | default([])

    - name: Install kured, or take it away
      ansible.builtin.include_role:
        name: slipway.cluster.kured
        rolespec_validate: false
        tasks_from: "{{ 'main' if slipway_has_kured else 'absent' }}"

    - name: Install the add-ons, or take them away
      slipway.cluster.rke2_addons:
        addons: "{{ slipway_addons.addons }}"
        secrets: "{{ slipway_addons.secrets }}"
        reset: "{{ slipway_addons.reset }}"
        environment: "{{ slipway_addons.environment }}"
      vars: {ansible_pipelining: true} # else the keys would lie in a file for a moment
      run_once: true
      register: addons_result
      when: slipway_addons | length > 0

- name: Automatic updates
  hosts: "{{ 'slipway_updating:!localhost' }}"
  gather_facts: false
  tasks:
    - name: Set up automatic updates
      ansible.builtin.import_role:
        name: slipway.cluster.auto_reboot
