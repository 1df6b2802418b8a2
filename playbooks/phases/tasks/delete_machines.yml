# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Destroy the VMs, and forget the other machines
  slipway.cluster.run_step:
    name: delete_machines
  register: slipway__run

# Hosts of bare metal stay as they are: there is nothing to destroy.
- name: Make the boot server forget them
  ansible.builtin.include_tasks: write_boot_entries.yml
  when: slipway__run.boot_entries | length > 0

- name: Remove their tickets
  ansible.builtin.include_tasks: write_tickets.yml
  vars: {tickets: "{{ slipway__run.ended_tickets }}"}
  when: slipway__run.ended_tickets | length > 0

- name: Remove the cluster's baked images from the boot server
  ansible.builtin.command:
    argv: [find, "{{ slipway__run.baked_folder }}", -maxdepth, "1", -name, "{{ slipway__run.cluster }}.*", -delete]
  delegate_to: "{{ boot_server }}"
  become: true
  changed_when: true
  when: slipway__run.baked_folder | length > 0

- name: Restart the machines of the pool that wait for their wipe
  slipway.cluster.pxe_pool:
  delegate_to: "{{ boot_server }}"
  become: true
  when: slipway__run.has_pool
