# SPDX-License-Identifier: GPL-3.0-or-later
# What `upgrade` compares with the desired version and configuration.
---
- name: Look at the nodes
  hosts: "{{ 'slipway_targets:!loadbalancer:!spare:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Look at the node
      slipway.cluster.rke2_install_info:
      register: slipway__install

    - name: Work out its desired configuration
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_{{ slipway_machine.role }}
        tasks_from: expected

    - name: Look at the ingress controllers
      slipway.cluster.rke2_ingress_info:
        fetch: "{{ slipway_verb == 'migrate_ingress' }}"
        proxy_protocol: "{{ slipway_looks.proxy_protocol }}"
      register: ingress_view
      when: slipway__members.available | default(false)
