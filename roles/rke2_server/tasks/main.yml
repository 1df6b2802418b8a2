# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Install the release
  ansible.builtin.import_tasks: install.yml

- name: Bring the server into the cluster
  ansible.builtin.import_tasks: join.yml
