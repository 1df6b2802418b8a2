# SPDX-License-Identifier: GPL-3.0-or-later
# Keeps kured from rebooting nodes, from a server that it may be rebooting itself.
---
- name: Keep kured from rebooting nodes
  block:
    - name: Take kured's lock, once its node is back
      slipway.cluster.rke2_reboot_lock:
        ttl: 900 # work on a node takes it for longer; a run that is refused leaves it behind
        required: false
        wait_timeout: "{{ slipway_node_timeout }}"
      ignore_unreachable: true
      register: slipway__lock

    - name: Go on below when kured has rebooted this very server
      ansible.builtin.fail:
        msg: "{{ inventory_hostname }} went down meanwhile; it tries again once it is back"
      when: slipway__lock.unreachable | default(false)
  rescue:
    - name: Refuse to go on when it was no reboot
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result | slipway.cluster.failure_text }}"
      when: slipway__second_try | default(false)

    - name: Wait for SSH
      ansible.builtin.wait_for_connection:
        timeout: "{{ slipway_node_timeout }}"

    - name: Wait for Kubernetes
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        unit: "{{ slipway_names.unit }}"
        wait_for: [service, api]
        wait_timeout: "{{ slipway_node_timeout }}"

    - name: Try again; no server is rebooted twice
      ansible.builtin.include_tasks: hold_kured.yml
      vars:
        slipway__second_try: true
