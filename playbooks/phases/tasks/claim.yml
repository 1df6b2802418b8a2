# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Refuse addresses that are in use
  slipway.cluster.run_step:
    name: plan_claims
  register: slipway__run

- name: Claim machines of the pool
  slipway.cluster.pxe_pool:
    claims: "{{ slipway__run.claims }}"
  delegate_to: "{{ boot_server }}"
  become: true
  failed_when: false # the next step says why, and gives the run lock back
  register: pool_result

- name: List the hosts that boot from the network
  ansible.builtin.import_tasks: list_boot_entries.yml

- name: Plan the hosts with their machines
  slipway.cluster.run_step:
    name: note_claims
  register: slipway__run
