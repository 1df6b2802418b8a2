# SPDX-License-Identifier: GPL-3.0-or-later
# Configure and join the hosts of this run. Needs only SSH. What has to happen one after the other is serial, the rest runs
# on all hosts at once.
---
- name: Look at the hosts, and plan
  ansible.builtin.import_playbook: look.yml

- name: Prepare the hosts
  ansible.builtin.import_playbook: prepare_hosts.yml

- name: Load balancers
  ansible.builtin.import_playbook: load_balancers.yml

- name: Install Kubernetes
  ansible.builtin.import_playbook: install.yml

- name: Servers
  ansible.builtin.import_playbook: servers.yml

- name: Agents
  ansible.builtin.import_playbook: agents.yml

- name: Hand the virtual address over
  ansible.builtin.import_playbook: vip_handover.yml

- name: Add-ons
  ansible.builtin.import_playbook: addons.yml
