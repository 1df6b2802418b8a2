# SPDX-License-Identifier: GPL-3.0-or-later
# Make the images that slipway_images declares with `bake`: prepared, with Kubernetes and its container images inside.
#   -e slipway_force=true   also those that are baked already, for the packages of today
---
- name: Begin
  ansible.builtin.import_playbook: phases/begin.yml
  vars: {slipway__verb: bake}

- name: Connect to the servers
  ansible.builtin.import_playbook: phases/connect.yml

- name: Learn which version they run
  ansible.builtin.import_playbook: phases/look.yml

- name: Plan
  ansible.builtin.import_playbook: phases/plan.yml

- name: Provision the builders
  ansible.builtin.import_playbook: phases/provision.yml

- name: Connect
  ansible.builtin.import_playbook: phases/connect.yml

- name: Look at them
  ansible.builtin.import_playbook: phases/look.yml

- name: Prepare them
  ansible.builtin.import_playbook: phases/prepare_hosts.yml

- name: Bake
  ansible.builtin.import_playbook: phases/bake.yml

- name: End
  ansible.builtin.import_playbook: phases/end.yml
