# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look at the machine
  slipway.cluster.rke2_install_info:
    data_dir: "{{ rke2_restore_data_dir }}"
  register: __rke2_restore_look

- name: See which cluster it belongs to
  ansible.builtin.stat:
    path: "{{ __rke2_restore_joined_file }}"
  register: __rke2_restore_joined_ca

- name: See what the restored cluster is
  ansible.builtin.stat:
    path: "{{ rke2_restore_data_dir }}/server/tls/server-ca.crt"
  delegate_to: "{{ rke2_restore_server }}"
  register: __rke2_restore_ca

# Whoever watches the cluster would wait for revisions that the restored etcd reaches in hours only: the pods' network, DNS.
- name: Stop it and its pods where etcd has gone back
  ansible.builtin.include_role:
    name: slipway.cluster.rke2_common
    tasks_from: stop
  vars:
    rke2_common_data_dir: "{{ rke2_restore_data_dir }}"
  when: __rke2_restore_same and rke2_restore_file | length > 0

# It finds the servers anew. The join that follows gives it a token, should its node be unknown now.
- name: Restart an agent of this cluster
  ansible.builtin.systemd_service:
    name: "{{ __rke2_restore_look.distribution.units.agent }}"
    state: restarted
    no_block: true
  when: __rke2_restore_same

- name: Take its identity from an agent of another cluster
  when: __rke2_restore_joined_ca.stat.exists and not __rke2_restore_same
  block:
    - name: Stop it and its pods
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_common
        tasks_from: stop
      vars:
        rke2_common_data_dir: "{{ rke2_restore_data_dir }}"

    - name: List its keys, and where it found its servers
      ansible.builtin.find:
        paths: ["{{ rke2_restore_data_dir }}/agent", "{{ rke2_restore_data_dir }}/agent/etc"]
        patterns: ["*.crt", "*.key", "*.kubeconfig", "*-load-balancer.json"]
      register: __rke2_restore_keys

    # Its certificate goes last: it is what a run that comes after a killed one sees.
    - name: Remove them
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: >-
        {{ ['/etc/rancher/node/password', __rke2_restore_look.distribution.config_dir ~ '/agent-token']
           + (__rke2_restore_keys.files | map(attribute='path') | reject('eq', __rke2_restore_joined_file) | list)
           + [__rke2_restore_joined_file] }}
      loop_control:
        label: "{{ item | basename }}"
