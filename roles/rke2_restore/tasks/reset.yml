# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Reset the cluster to this server
  block:
    - name: Reset the cluster to this server
      slipway.cluster.rke2_cluster_reset:
        archive: "{{ __rke2_restore_archive }}"
        data_dir: "{{ rke2_restore_data_dir }}"
        timeout: "{{ rke2_restore_timeout }}"
      when: not (ansible_check_mode and rke2_restore_file | length > 0)
  always:
    - name: Remove the decrypted backup
      ansible.builtin.file:
        path: "{{ __rke2_restore_folder }}"
        state: absent
      changed_when: false # it belongs to the run

- name: Look at the machine
  slipway.cluster.rke2_install_info:
    data_dir: "{{ rke2_restore_data_dir }}"
  register: __rke2_restore_look

- name: Start the server
  ansible.builtin.systemd_service:
    name: "{{ __rke2_restore_look.distribution.units.server }}"
    state: started
    enabled: true
    no_block: true # the unit has no start timeout; the waits below have a deadline and explain

- name: Clear the cluster of the past
  when: not ansible_check_mode
  block:
    - name: Wait for the API server
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        unit: "{{ __rke2_restore_look.distribution.units.server }}"
        data_dir: "{{ rke2_restore_data_dir }}"
        wait_for: [api]
        wait_timeout: "{{ rke2_restore_timeout }}"

    # The server's own node waits for it when this is another machine than the one that was backed up.
    - name: Let machines register under the names that the snapshot knows
      slipway.cluster.rke2_prune_nodes:
        node_passwords: true
        data_dir: "{{ rke2_restore_data_dir }}"

    - name: Wait until the server is a voter
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        unit: "{{ __rke2_restore_look.distribution.units.server }}"
        data_dir: "{{ rke2_restore_data_dir }}"
        wait_for: [service, api, voter]
        wait_timeout: "{{ rke2_restore_timeout }}"

    - name: Delete the nodes of the other servers and of machines that are gone
      slipway.cluster.rke2_prune_nodes:
        keep: "{{ [inventory_hostname] + rke2_restore_keep_nodes }}"
        data_dir: "{{ rke2_restore_data_dir }}"
