# SPDX-License-Identifier: GPL-3.0-or-later
# The machines of slipway_pool in one table: free, taken by whom, being wiped, in quarantine. Changes nothing.
---
- name: Look at the pool
  ansible.builtin.import_playbook: phases/pool.yml
  vars: {slipway__verb: pool}
