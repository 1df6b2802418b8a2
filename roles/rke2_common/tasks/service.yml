# SPDX-License-Identifier: GPL-3.0-or-later
# What the roles rke2_server and rke2_agent have in common. The module takes their variables, and decides.
---
- name: Keep the service as it should be
  slipway.cluster.rke2_service:
    type: "{{ rke2_common_type }}"
    cluster: "{{ rke2_common_cluster | default(omit) }}"
    looks: "{{ rke2_common_looks | default(omit) }}"
    tokens: "{{ rke2_common_tokens | default(omit) }}"
  register: __rke2_common_service

- name: Report whether a running member keeps another configuration
  ansible.builtin.set_fact:
    "rke2_{{ rke2_common_type }}_config_differs": "{{ __rke2_common_service.config_differs }}"
  when: __rke2_common_service.config_differs != lookup('vars', 'rke2_' ~ rke2_common_type ~ '_config_differs', default=false)
