# SPDX-License-Identifier: GPL-3.0-or-later
# This server was taken out of etcd while it was off, or as a learner that got stuck. etcd never takes such a member back,
# and RKE2 would try for ever. With the mark it moves the data away at its next start and joins as a new member.
---
- name: Stop what is left of it
  ansible.builtin.include_role:
    name: slipway.cluster.rke2_common
    tasks_from: stop
  vars:
    rke2_common_data_dir: "{{ __rke2_common_service.data_dir }}"

- name: Mark the data as given up
  ansible.builtin.copy:
    dest: "{{ __rke2_common_service.data_dir }}/server/db/etcd/tombstone"
    content: ''
    owner: root
    group: root
    mode: "0600"

- name: Look at the machine again
  ansible.builtin.import_role:
    name: slipway.cluster.rke2_common
    tasks_from: service
  vars:
    rke2_common_type: server
