# SPDX-License-Identifier: GPL-3.0-or-later
# Prepare Proxmox VE for a cluster: repositories, storages, a pool, and a token with the least privileges.
# Run once, as an administrator: PROXMOX_USER=root@pam and PROXMOX_PASSWORD, or the variable proxmox_host_admin.
#   -e proxmox_host_token_file=~/.config/slipway/prod.env   where the token's secret goes
#   -e proxmox_host_state=absent                            take away what was made
---
- name: Prepare Proxmox VE
  # See phases/begin.yml.
  hosts: "{{ query('slipway.cluster.run_scope', 'enter', 'setup_proxmox') | slipway.cluster.natural_sort }}"
  gather_facts: false
  vars:
    slipway__credentials: [api_user, api_password, api_token_id, api_token_secret]
  module_defaults:
    # Where the API is comes from the usual place. The credentials don't, since the usual ones are those of the token that is
    # made here; with any of them given, those of the environment count for nothing.
    group/slipway.cluster.proxmox: >-
      {{ slipway_proxmox_api | default({}) | dict2items | rejectattr('key', 'in', slipway__credentials) | items2dict
         | combine(dict(slipway__credentials | product([''])) if proxmox_host_admin | default({}) else {},
                   proxmox_host_admin | default({})) }}
  tasks:
    - name: Prepare Proxmox VE for the cluster
      ansible.builtin.import_role:
        name: slipway.cluster.proxmox_host
        rolespec_validate: false # it checks types too, and tells all errors at once

- name: Report
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Say what was made, and how to go on
      ansible.builtin.import_role:
        name: slipway.cluster.proxmox_host
        tasks_from: report

    - name: Write the report
      slipway.cluster.run_step:
        name: write_report
        report: "{{ proxmox_host_result | combine({'verb': 'setup_proxmox', 'check_mode': ansible_check_mode}) }}"

- name: Restore --limit
  ansible.builtin.import_playbook: phases/restore_limit.yml
