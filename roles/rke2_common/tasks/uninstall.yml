# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look at the machine, which may be dead
  slipway.cluster.rke2_install_info:
    data_dir: "{{ rke2_common_data_dir }}"
  timeout: 60 # a sick disk lets SSH in, and then nothing happens
  ignore_errors: true
  ignore_unreachable: true
  register: __rke2_common_look

- name: Stop every pod and let go of its volumes
  ansible.builtin.include_tasks: stop.yml
  when: &installed __rke2_common_look.host.uninstall | default('') | length > 0

# It ends with an error where the data directory is a mount of its own, which it can empty but not remove. That comes last.
- name: Remove Kubernetes from the machine
  ansible.builtin.shell:
    cmd: "{{ __rke2_common_look.host.uninstall }} || test ! -e {{ __rke2_common_look.host.binary }}"
    removes: "{{ __rke2_common_look.host.uninstall }}"
  environment: "{{ __rke2_common_scripts }}"
  async: "{{ 0 if ansible_check_mode else 600 }}"
  poll: "{{ 0 if ansible_check_mode else 3 }}"
  when: *installed

# The uninstaller knows nothing of these; the machine may get another job.
- name: Remove the environment of its service
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __rke2_common_look.host.config.beside | default([]) }}"
