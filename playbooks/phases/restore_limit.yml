# SPDX-License-Identifier: GPL-3.0-or-later
# The last play of every playbook. It has no hosts: evaluating the keyword does the work. See begin.yml.
---
- name: Restore --limit for later plays
  hosts: "{{ query('slipway.cluster.run_scope', 'leave') }}"
  gather_facts: false
  tasks: []
