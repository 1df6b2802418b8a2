# SPDX-License-Identifier: GPL-3.0-or-later
# Make a machine the boot server for others: a host of the group control_server, or this machine when there is none.
#   -e pxe_server_address=192.0.2.5 -e pxe_server_network=192.0.2.0/24   and what roles/pxe_server/README.md tells
#   -e pxe_server_state=absent                                           take it all away again
---
- name: See what clusters have declared
  # See phases/begin.yml.
  hosts: "{{ query('slipway.cluster.run_scope', 'enter', 'setup_control_server') | slipway.cluster.natural_sort }}"
  gather_facts: false
  tasks:
    - name: See which addresses are taken, and where packages come from
      slipway.cluster.run_step:
        name: plan_boot_server
      register: slipway__run

- name: Set up the control server
  hosts: "{{ 'control_server' if groups['control_server'] | default([]) else 'localhost' }}"
  gather_facts: false
  vars:
    ansible_become: true # also on this machine, where the others get along without
  tasks:
    - name: Set up the boot server
      ansible.builtin.import_role:
        name: slipway.cluster.pxe_server
        rolespec_validate: false # it checks types too, and tells all errors at once
      vars:
        slipway__known: "{{ hostvars['localhost'].slipway__run.boot_plan }}"
        pxe_server_package_archives: "{{ slipway__known.archives }}"
        pxe_server_mirror: "{{ slipway__known.mirror }}"
        pxe_server_static: "{{ slipway__known.addresses }}"

- name: Report
  hosts: localhost
  gather_facts: false
  vars:
    slipway__report:
      verb: setup_control_server
      check_mode: "{{ ansible_check_mode }}"
      server: "{{ slipway__servers[0] }}"
      state: "{{ hostvars[slipway__servers[0]].pxe_server_state | default('present') }}"
  tasks:
    - name: Say what is there and what comes next
      ansible.builtin.debug:
        msg: >-
          {{ 'Check mode: nothing was changed.' if ansible_check_mode
             else slipway__report.server ~ ' is no boot server any more.' if slipway__report.state == 'absent'
             else slipway__report.server ~ ' is a boot server. Next: declare hosts with boot: pxe in slipway_hosts, and run site.' }}

    - name: Write the report
      slipway.cluster.run_step:
        name: write_report
        report: "{{ slipway__report }}"

- name: Restore --limit
  ansible.builtin.import_playbook: phases/restore_limit.yml
