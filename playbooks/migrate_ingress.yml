# SPDX-License-Identifier: GPL-3.0-or-later
# From ingress-nginx to Traefik, one stage on or back: set slipway_ingress_migration to beside, then switched, then done, and
# run this for each. Without the variable it only lists the annotations that Traefik ignores.
#   -e slipway_confirm=prod   go on although Traefik ignores annotations, or answers otherwise
---
- name: Begin
  ansible.builtin.import_playbook: phases/begin.yml
  vars: {slipway__verb: migrate_ingress}

- name: Connect
  ansible.builtin.import_playbook: phases/connect.yml

- name: Hold kured
  ansible.builtin.import_playbook: phases/hold_kured.yml

- name: Look at the nodes
  ansible.builtin.import_playbook: phases/look_at_nodes.yml

- name: Plan
  ansible.builtin.import_playbook: phases/plan.yml

- name: Give the controllers their ports
  ansible.builtin.import_playbook: phases/ingress_ports.yml

- name: Restart the servers where another controller comes or goes
  ansible.builtin.import_playbook: phases/upgrade.yml

- name: Let kured go on
  ansible.builtin.import_playbook: phases/release_kured.yml

- name: Ask for the host names
  ansible.builtin.import_playbook: phases/host_names.yml

- name: End
  ansible.builtin.import_playbook: phases/end.yml
