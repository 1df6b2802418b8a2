# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Pool
  hosts: "{{ query('slipway.cluster.run_scope', 'enter', slipway__verb | default('')) | slipway.cluster.natural_sort }}" # see begin.yml
  gather_facts: false
  tasks:
    - name: Check the variables
      slipway.cluster.run_step:
        name: check_pool
        releases: "{{ slipway__verb == 'release' }}"
      register: slipway__run

    - name: Ask the boot server
      slipway.cluster.pxe_pool:
        release: "{{ slipway__run.release }}"
        force: "{{ slipway__run.force }}"
      delegate_to: "{{ boot_server }}"
      become: true
      check_mode: "{{ ansible_check_mode or slipway__verb == 'pool' }}"
      changed_when: slipway__verb == 'release'
      register: pool_result

    - name: Report
      ansible.builtin.debug:
        msg: "{{ pool_result.table }}"

    - name: Write the report
      slipway.cluster.run_step:
        name: write_report
        report: {verb: "{{ slipway__verb }}", check_mode: "{{ ansible_check_mode }}", machines: "{{ pool_result.machines }}"}

- name: Restore --limit
  ansible.builtin.import_playbook: restore_limit.yml
