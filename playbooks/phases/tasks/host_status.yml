# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Work out its desired configuration
  ansible.builtin.include_role:
    name: slipway.cluster.rke2_{{ slipway_machine.role }}
    tasks_from: expected
  when: slipway_machine.role in ['server', 'agent']

- name: Look at the host
  block:
    - name: Look at the host
      slipway.cluster.host_status_info:
        vip: "{{ slipway_looks.vip }}"
        names: "{{ slipway_looks.names }}"
      timeout: 40
      ignore_unreachable: true
      register: slipway__look
  rescue:
    - name: Note why it says nothing
      ansible.builtin.set_fact:
        slipway__look: {msg: "{{ ansible_failed_result | slipway.cluster.failure_text }}"}

- name: Look at the cluster from this server
  when: slipway_machine.role == 'server' and slipway__look.rke2 is defined
  block:
    - name: List the members
      slipway.cluster.rke2_member_info:
        required: false
      timeout: 40
      register: slipway__members

    - name: See which node holds the lock for reboots
      slipway.cluster.rke2_daemonset_info:
        name: kured
        all_nodes: false
      timeout: 40
      register: slipway__kured
      when: slipway__members.available
  rescue:
    - name: Note why the cluster can't be seen from here
      ansible.builtin.set_fact:
        slipway__members: {available: false, reason: "{{ ansible_failed_result | slipway.cluster.failure_text }}"}

- name: Look at the add-ons
  slipway.cluster.rke2_addons:
    addons: "{{ slipway_addons.addons }}"
    secrets: "{{ slipway_addons.secrets }}"
  vars: {ansible_pipelining: true} # else the keys would lie in a file for a moment
  check_mode: true
  changed_when: false
  failed_when: false # that is a finding
  ignore_unreachable: true
  register: addons_result
  when: slipway_machine.role == 'server' and slipway__members.available | default(false)
