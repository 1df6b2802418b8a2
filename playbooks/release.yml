# SPDX-License-Identifier: GPL-3.0-or-later
# Wipe all disks of machines of slipway_pool, and free them: from quarantine, or before their first use.
#   -e slipway_target_hosts=rack1 -e slipway_confirm=rack1   several: with commas, in both
#   -e slipway_force=true                                    also those of a cluster that is gone
---
- name: Release machines of the pool
  ansible.builtin.import_playbook: phases/pool.yml
  vars: {slipway__verb: release}
