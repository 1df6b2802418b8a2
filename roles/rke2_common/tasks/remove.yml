# SPDX-License-Identifier: GPL-3.0-or-later
# Take this machine's node out of the cluster, and RKE2 off the machine. The machine may be dead: nothing below fails
# because of that. Each step may be repeated after a kill.
---
- name: Refuse to remove the controller
  ansible.builtin.assert:
    that: inventory_hostname != 'localhost'
    fail_msg: "{{ inventory_hostname }} runs this playbook. It is no machine of the cluster, and nothing is removed from it."
    # Remembered, since ansible_host may mean the other machine where a task is delegated.
    success_msg: "{{ rke2_common_address }}"
    quiet: true
  register: __rke2_common_address

- name: Look at the cluster from its servers
  slipway.cluster.rke2_member_info:
    data_dir: "{{ rke2_common_data_dir }}"
    required: false
    leaving: "{{ [rke2_common_node_name] if rke2_common_is_server else [] }}"
  delegate_to: "{{ item.name }}"
  loop: "{{ rke2_common_servers | rejectattr('name', 'equalto', inventory_hostname) }}"
  loop_control:
    label: "{{ item.name }}"
  ignore_unreachable: true
  register: __rke2_common_views

- name: Insist on a server that can remove it
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} can't be taken out of the cluster: none of the servers
      {{ rke2_common_servers | map(attribute='name') | join(', ') }} is up. Bring a server back first.
  when: __rke2_common_removers | length == 0

- name: Refuse a server that is taken for an agent
  ansible.builtin.fail:
    msg: >-
      {{ rke2_common_node_name }} is a server of the cluster ({{ __rke2_common_record.roles | join(', ') }}) and has a vote
      in etcd: take it out with the role rke2_server.
  when:
    - not rke2_common_is_server
    - __rke2_common_record.roles | intersect(['control-plane', 'etcd', 'master']) | length > 0

- name: Prepare etcd for the loss of a server
  when:
    - rke2_common_is_server
    - rke2_common_node_name not in __rke2_common_removers[0].removal.strangers
  block:
    - name: Refuse what would break the quorum
      ansible.builtin.assert:
        that: __rke2_common_removers[0].removal.allowed
        fail_msg: "{{ __rke2_common_removers[0].removal.arithmetic | join('; ') }}."
        quiet: true

    - name: Save a snapshot of etcd
      slipway.cluster.rke2_backup:
        state: snapshot
        name: before-removal
        data_dir: "{{ rke2_common_data_dir }}"
      delegate_to: "{{ __rke2_common_remover }}"

# Held to the end. What a killed run leaves is taken over by the next one, and void after a while.
- name: Keep kured from rebooting other nodes meanwhile
  slipway.cluster.rke2_reboot_lock:
    leaving: ["{{ rke2_common_node_name }}"]
    ttl: "{{ rke2_common_drain_timeout | int + 7200 }}"
    data_dir: "{{ rke2_common_data_dir }}"
  delegate_to: "{{ __rke2_common_remover }}"

- name: Empty the node
  block:
    - name: Empty the node
      slipway.cluster.rke2_member:
        node: "{{ rke2_common_node_name }}"
        state: drained
        data_dir: "{{ rke2_common_data_dir }}"
        drain_timeout: "{{ rke2_common_drain_timeout }}"
        drain_force: "{{ rke2_common_drain_force }}"
        drain_disable_eviction: "{{ rke2_common_drain_force }}"
      delegate_to: "{{ __rke2_common_remover }}"
  rescue:
    - name: Let kured go on, since the node stays
      slipway.cluster.rke2_reboot_lock: &released
        state: released
        data_dir: "{{ rke2_common_data_dir }}"
      delegate_to: "{{ __rke2_common_remover }}"

    - name: Explain how to force the drain
      ansible.builtin.fail:
        msg: >-
          {{ ansible_failed_result | slipway.cluster.failure_text }} Or accept that these pods are lost: with
          -e slipway_accept_pod_loss=true they are deleted without asking their budgets, data in their emptyDir volumes is gone,
          and pods that no controller owns don't come back.

# k3s may end without its etcd, and is started again. It would join anew then, if it knew where.
- name: Make it forget where to join
  ansible.builtin.command:
    argv: [find, /etc/rancher, -name, 50-slipway.yaml, -exec, sed, --in-place, "/^server:/d", "{}", +]
    removes: /etc/rancher
  timeout: 60
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  when: rke2_common_is_server and rke2_common_uninstall and __rke2_common_record.ready | default(false)

- name: Take it out of etcd
  slipway.cluster.rke2_member:
    node: "{{ rke2_common_node_name }}"
    state: removed_from_etcd
    data_dir: "{{ rke2_common_data_dir }}"
    wait_timeout: 300
  delegate_to: "{{ __rke2_common_remover }}"
  when: rke2_common_is_server

- name: Take Kubernetes off the machine
  ansible.builtin.import_tasks: uninstall.yml
  when: rke2_common_uninstall

- name: Delete the node and its password, and see that they are gone
  slipway.cluster.rke2_member:
    node: "{{ rke2_common_node_name }}"
    state: absent
    etcd_leftovers: "{{ rke2_common_is_server }}"
    address: "{{ __rke2_common_address.msg | default(omit, true) }}"
    data_dir: "{{ rke2_common_data_dir }}"
    wait_timeout: 300
  delegate_to: "{{ __rke2_common_remover }}"

- name: Let kured go on
  slipway.cluster.rke2_reboot_lock: *released
  delegate_to: "{{ __rke2_common_remover }}"
