# SPDX-License-Identifier: GPL-3.0-or-later
# What every host needs, whatever its job.
---
- name: Prepare the hosts
  hosts: "{{ 'slipway_targets:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: prepare hosts}

    - name: Keep other clusters off the machine
      slipway.cluster.machine_claim:
        claim: "{{ slipway_claim }}"
      when: slipway_claim is defined

    - name: Name the package sources
      ansible.builtin.import_role:
        name: slipway.cluster.package_sources
        rolespec_validate: false

    - name: Prepare the host
      ansible.builtin.import_role:
        name: slipway.cluster.node_prep
        rolespec_validate: false
