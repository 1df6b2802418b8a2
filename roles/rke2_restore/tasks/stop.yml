# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look at the machine
  slipway.cluster.rke2_install_info:
    data_dir: "{{ rke2_restore_data_dir }}"
  register: __rke2_restore_look

- name: Stop the server, and keep it from starting with the machine
  ansible.builtin.systemd_service:
    name: "{{ __rke2_restore_look.distribution.units.server }}"
    state: stopped
    enabled: false
  when: __rke2_restore_look.host.services[__rke2_restore_look.distribution.units.server].exists

# Stopping the service leaves etcd and the API server running.
- name: Stop what it has started
  ansible.builtin.include_role:
    name: slipway.cluster.rke2_common
    tasks_from: stop
  vars:
    rke2_common_data_dir: "{{ rke2_restore_data_dir }}"
