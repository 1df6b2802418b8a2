# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write what the boot server notes of hosts, or make it forget them
  slipway.cluster.pxe_entry:
    mac: "{{ item.mac }}"
    name: "{{ item.name }}"
    profile: "{{ item.profile }}"
    address: "{{ item.cidr }}"
    state: "{{ item.entry }}"
    tags: "{{ item.tags }}"
    pool: "{{ item.pool | default(omit, true) }}"
  delegate_to: "{{ boot_server }}"
  become: true
  loop: "{{ slipway__run.boot_entries }}"
  loop_control:
    label: "{{ item.name }}"
