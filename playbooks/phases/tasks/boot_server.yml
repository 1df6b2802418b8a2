# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: List the hosts that boot from the network
  ansible.builtin.import_tasks: list_boot_entries.yml

- name: Plan the cluster's hosts
  slipway.cluster.run_step:
    name: plan_hosts
  register: slipway__run

- name: Ask the pool whether it has machines for new hosts
  when: slipway__run.previewed_claims | length > 0
  block:
    - name: Ask the pool whether it has machines for new hosts
      slipway.cluster.pxe_pool:
        claims: "{{ slipway__run.previewed_claims }}"
      delegate_to: "{{ boot_server }}"
      become: true
      check_mode: true
      changed_when: false
      failed_when: false # the next step says why
      register: pool_result

    - name: Note which they would get
      ansible.builtin.include_tasks: step.yml
      vars: {slipway__step: note_pool_answer}
