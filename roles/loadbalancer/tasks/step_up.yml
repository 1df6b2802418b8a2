# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Start haproxy
  ansible.builtin.systemd_service:
    name: haproxy
    state: started
  when: not loadbalancer_server_data_dir

- name: Start keepalived, and wait until it can take the address over
  ansible.builtin.command:
    argv: [sh, -c, "{{ lookup('ansible.builtin.file', 'restart_keepalived.sh') }}", restart, "{{ loadbalancer_timeout }}", start]
  changed_when: false # it ends what began with step_down
