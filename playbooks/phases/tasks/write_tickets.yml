# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Make or remove the tickets of agents that join by themselves
  slipway.cluster.pxe_ticket:
    cluster: "{{ slipway__run.cluster }}"
    name: "{{ item.name }}"
    state: "{{ item.state }}"
    each_boot: "{{ item.each_boot }}"
  delegate_to: "{{ boot_server }}"
  become: true
  loop: "{{ tickets }}"
  register: written_tickets
  failed_when: false # told below, as nobody would see why
  no_log: true

- name: Insist on them
  ansible.builtin.fail:
    msg: "{{ boot_server }}: {{ written_tickets.results | rejectattr('ticket', 'defined') | map(attribute='msg') | first }}"
  when: written_tickets.results | rejectattr('ticket', 'defined') | list | length > 0
