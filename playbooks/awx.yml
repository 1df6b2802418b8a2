# SPDX-License-Identifier: GPL-3.0-or-later
# Set up AWX for a cluster: a template with a survey for every verb, approvals for those that destroy. See docs/awx.md.
# Run as an administrator of AWX: CONTROLLER_HOST and CONTROLLER_OAUTH_TOKEN, or the variable awx_api. It needs no machines.
#   -e awx_ssh_key_file=~/.ssh/prod   the first time, also with --check
#   -e awx_state=absent          take away what was made
#   -e awx_renew_secrets=true    after a token or a key has changed
---
- name: Set up AWX
  # See phases/begin.yml.
  hosts: "{{ query('slipway.cluster.run_scope', 'enter', 'awx') | slipway.cluster.natural_sort }}"
  gather_facts: false
  module_defaults:
    slipway.cluster.awx_objects: "{{ awx_api | default({}) }}"
  tasks:
    - name: Set up AWX for the cluster
      ansible.builtin.import_role:
        name: slipway.cluster.awx
        rolespec_validate: false # it checks types too, and tells all errors at once

- name: Report
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Say what was done, and how to go on
      ansible.builtin.import_role:
        name: slipway.cluster.awx
        tasks_from: report

    - name: Write the report
      slipway.cluster.run_step:
        name: write_report
        report: "{{ awx_result | combine({'verb': 'awx', 'check_mode': ansible_check_mode}) }}"

- name: Restore --limit
  ansible.builtin.import_playbook: phases/restore_limit.yml
