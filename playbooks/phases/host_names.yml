# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Ask for the host names
  hosts: "{{ 'slipway_migrating:!localhost' }}"
  gather_facts: false
  # Only one server runs the check. If it is unreachable, the next play would have no responses to compare.
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: host names}

    - name: Wait for the controllers, and ask them for each host name
      slipway.cluster.rke2_ingress_info:
        ports: "{{ slipway_expected.ports }}"
        answers: "{{ slipway_expected.answers }}"
        proxy_protocol: "{{ slipway_looks.proxy_protocol }}"
        wait_timeout: "{{ slipway_node_timeout }}"
      run_once: true
      register: ingress_view

- name: Compare the answers
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Compare the answers with those from before
      slipway.cluster.run_step:
        name: end_migration
      register: slipway__run
