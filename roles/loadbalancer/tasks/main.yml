# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Configure haproxy and keepalived
  slipway.cluster.host_settings:
  register: loadbalancer_network

# The others go on serving meanwhile.
- name: Restart keepalived, one machine at a time
  ansible.builtin.command:
    argv: [sh, -c, "{{ lookup('ansible.builtin.file', 'restart_keepalived.sh') }}", restart, "{{ loadbalancer_timeout }}"]
  changed_when: true
  throttle: 1
  when: "'restart keepalived' in loadbalancer_network.changes"

- name: Wait for the virtual address to answer
  ansible.builtin.wait_for:
    host: "{{ loadbalancer_vip }}"
    port: "{{ loadbalancer_api_port }}"
    timeout: "{{ loadbalancer_timeout }}"
    sleep: 1
    connect_timeout: 1
    msg: >-
      {{ loadbalancer_vip }} doesn't answer on port {{ loadbalancer_api_port }}, seen from {{ inventory_hostname }}.
      Look at 'journalctl -u keepalived -u haproxy' there, and at the firewall rules for IP protocol 112.
  when: not ansible_check_mode and not loadbalancer_server_data_dir # a server's API may come later
