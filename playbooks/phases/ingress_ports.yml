# SPDX-License-Identifier: GPL-3.0-or-later
# Before a server restarts, so that a new controller has its values when it comes.
---
- name: Give the controllers their ports
  hosts: "{{ 'slipway_migrating:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: ingress ports}

    - name: Write the manifests
      slipway.cluster.rke2_manifests:
        manifests: "{{ rke2_server_manifests }}"
