# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Make a place for the download
  ansible.builtin.file:
    path: "{{ __rke2_common_look.release.file | dirname }}"
    state: directory
    owner: root
    group: root
    mode: "0700"

- name: Download and verify
  slipway.cluster.download:
    url: "{{ __rke2_common_look.release.url }}"
    checksum: "{{ __rke2_common_look.release.checksum }}"
    dest: "{{ __rke2_common_look.release.file }}"
    environment: "{{ rke2_common_environment }}"
    validate_certs: "{{ rke2_common_validate_certs }}"
  register: __rke2_common_download
  until: __rke2_common_download is succeeded or __rke2_common_download.error.kind | default('') == 'not_found'
  retries: 3
  delay: 5
  when: not ansible_check_mode
