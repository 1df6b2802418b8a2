# SPDX-License-Identifier: GPL-3.0-or-later
# Reboot the hosts now, one after the other, nodes emptied first. Killed and run again, it goes on with those that have not been
# rebooted yet.
#   --limit rke2_agent               only these
#   -e slipway_only_needed=true      only those that ask for a reboot
#   -e slipway_max_reboots=3         refuse when it would be more hosts
---
- name: Begin
  ansible.builtin.import_playbook: phases/begin.yml
  vars: {slipway__verb: reboot}

- name: Connect
  ansible.builtin.import_playbook: phases/connect.yml

- name: Hold kured
  ansible.builtin.import_playbook: phases/hold_kured.yml

- name: Go through the cluster
  ansible.builtin.import_playbook: phases/rolling.yml

- name: Let kured go on
  ansible.builtin.import_playbook: phases/release_kured.yml

- name: Verify
  ansible.builtin.import_playbook: phases/verify.yml

- name: End
  ansible.builtin.import_playbook: phases/end.yml
