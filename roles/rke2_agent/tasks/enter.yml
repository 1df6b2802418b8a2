# SPDX-License-Identifier: GPL-3.0-or-later
# Start an agent that is not up, or whose node the cluster doesn't know.
---
# The machine never was a node, so what the cluster knows under its name is left from an earlier life.
- name: Make the cluster forget an earlier installation of this machine
  slipway.cluster.rke2_member:
    node: "{{ rke2_agent_node_name }}"
    state: absent
    address: "{{ rke2_agent_node_ip | split(',') | first | default(omit, true) }}"
    data_dir: "{{ __rke2_common_service.data_dir }}"
    wait_timeout: 300
  delegate_to: "{{ __rke2_common_service.via }}"
  when: not __rke2_common_service.node_password

# It ends by itself. A member is known by its certificate, so it needs none to start again (k3s#6663).
- name: Make a token for this join
  ansible.builtin.command:
    argv: ["{{ __rke2_common_service.distribution.name }}", token, create,
           --ttl, "{{ rke2_agent_join_timeout | int + 300 }}s", --description, "{{ rke2_agent_node_name }}"]
  environment:
    PATH: "{{ __rke2_common_service.distribution.prefixes | join('/bin:') }}/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    KUBECONFIG: "{{ __rke2_common_service.distribution.kubeconfig }}"
  delegate_to: "{{ __rke2_common_service.via }}"
  register: __rke2_agent_token
  changed_when: true
  failed_when: false # told below, as nobody would see why
  no_log: true

- name: Insist on a token
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} can't become an agent, since {{ __rke2_common_service.via }} makes no token for it:
      {{ __rke2_agent_token.stderr_lines | default([__rke2_agent_token.msg | default('')], true) | last }}
  when: __rke2_agent_token is not skipped and __rke2_agent_token.rc | default(1) != 0

- name: Start the agent
  ansible.builtin.import_role:
    name: slipway.cluster.rke2_common
    tasks_from: service
  vars:
    rke2_common_type: agent
    rke2_common_cluster: "{{ __rke2_agent_node }}"
    rke2_common_tokens: "{{ [{'item': 'agent', 'content': __rke2_agent_token.stdout_lines | default([''], true) | last | b64encode}] }}"

- name: Wait until the node is Ready, with its labels and taints
  slipway.cluster.rke2_member:
    node: "{{ rke2_agent_node_name }}"
    data_dir: "{{ __rke2_common_service.data_dir }}"
    wait_timeout: "{{ rke2_agent_join_timeout }}"
    labels: "{{ rke2_agent_labels }}"
    default_labels: "{{ rke2_agent_default_labels }}"
    taints: "{{ rke2_agent_taints }}"
  delegate_to: "{{ __rke2_common_service.via }}"
