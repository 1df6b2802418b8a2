# SPDX-License-Identifier: GPL-3.0-or-later
# Agents with `join: boot` get their tokens through the boot server. All tasks run there or on a server, none on the agent.
---
- name: Let agents join by themselves
  hosts: "{{ 'slipway_self_joining:!localhost' }}"
  gather_facts: false
  vars:
    is_waiting: "{{ slipway_is_new and not ticket_before.ticket.used_by }}"
  module_defaults:
    slipway.cluster.pxe_ticket:
      cluster: "{{ slipway_cluster }}"
      name: "{{ inventory_hostname }}"
      each_boot: "{{ slipway_machine.each_boot }}"
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: join by boot}

    - name: Leave its configuration on the boot server
      slipway.cluster.pxe_ticket:
        content: "{{ slipway_join.content if slipway_is_new or slipway_machine.each_boot else {} }}"
      delegate_to: "{{ slipway_join.boot_server }}"
      become: true
      register: ticket_before
      failed_when: false # told below, as nobody would see why
      no_log: true

    - name: Insist on its ticket
      ansible.builtin.fail:
        msg: "{{ slipway_join.boot_server }}: {{ ticket_before.msg }}"
      when: ticket_before.ticket is not defined

    - name: Make the cluster forget an earlier machine of this name
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        state: absent
        address: "{{ slipway_machine.address }}"
        data_dir: "{{ rke2_common_data_dir }}"
        wait_timeout: 300
      delegate_to: "{{ slipway_join.server }}"
      when: is_waiting and slipway_has_node

    - name: Make its token
      slipway.cluster.rke2_token:
        node: "{{ inventory_hostname }}"
        ttl: "{{ slipway_join.ttl }}"
        keep: "{{ ticket_before.ticket.token_id }}"
        data_dir: "{{ rke2_common_data_dir }}"
      delegate_to: "{{ slipway_join.server }}"
      register: made_token
      failed_when: false
      no_log: true
      when: is_waiting or slipway_machine.each_boot

    - name: Insist on a token
      ansible.builtin.fail:
        msg: "{{ slipway_join.server }}: {{ made_token.msg }}"
      when: made_token is not skipped and made_token.token is not defined

    - name: Leave the token there, and wait until a new agent has fetched it
      slipway.cluster.pxe_ticket:
        token: "{{ made_token.token }}"
        ttl: "{{ slipway_join.ttl // 2 }}"
        wait_timeout: "{{ slipway_node_timeout if is_waiting else 0 }}"
      delegate_to: "{{ slipway_join.boot_server }}"
      become: true
      register: ticket_after
      no_log: true
      when: made_token.token | default('') | length > 0

    - name: Insist that it has
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} has not fetched its token within {{ slipway_node_timeout }} s. It has to reach the boot server
          {{ slipway_join.boot_server }} at pxe_server_join_port (TCP 8069); journalctl -u slipway-join on its console tells more. Put
          that right and run this again, or replace the machine with delete_host -e slipway_replace=true.
      when: is_waiting and not ansible_check_mode and not ticket_after.ticket.used_by

    - name: See that its node is Ready, with its labels and taints
      block:
        - name: See that its node is Ready, with its labels and taints
          slipway.cluster.rke2_member:
            node: "{{ inventory_hostname }}"
            data_dir: "{{ rke2_common_data_dir }}"
            required: "{{ slipway_is_new }}"
            wait_for: "{{ ['ready'] if slipway_is_new else [] }}"
            wait_timeout: "{{ slipway_node_timeout }}"
            labels: "{{ rke2_agent_labels }}"
            default_labels: "{{ rke2_agent_default_labels }}"
            taints: "{{ rke2_agent_taints }}"
          delegate_to: "{{ slipway_join.server }}"
      rescue:
        - name: Tell the way out
          ansible.builtin.fail:
            msg: >-
              {{ ansible_failed_result | slipway.cluster.failure_text }} Its token was fetched by
              {{ (ticket_after.ticket | default(ticket_before.ticket)).used_by or 'nobody' }}, and is not handed out again. Look at its
              console, or replace the machine with delete_host -e slipway_replace=true.
