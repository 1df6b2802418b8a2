# SPDX-License-Identifier: GPL-3.0-or-later
# Archives of container images from a mirror. A node imports them when it starts, and new ones while it runs. Also on nodes that
# need no other release, since other charts need other images.
---
- name: Make a place for the container images
  ansible.builtin.file:
    path: "{{ __rke2_common_look.host.data_dir }}/agent/images"
    state: directory
    owner: root
    group: root
    mode: "0700"
  when: rke2_common_images | length > 0

- name: Download container images
  slipway.cluster.download:
    url: "{{ item.url }}"
    checksum: "{{ item.checksum }}"
    dest: "{{ __rke2_common_look.host.data_dir }}/agent/images/{{ item.url | basename }}"
    environment: "{{ rke2_common_environment }}"
    validate_certs: "{{ rke2_common_validate_certs }}"
  loop: "{{ rke2_common_images }}"
  loop_control:
    label: "{{ item.url | basename }}"
  register: __rke2_common_download
  until: __rke2_common_download is succeeded or __rke2_common_download.error.kind | default('') == 'not_found'
  retries: 3
  delay: 5
  when: not ansible_check_mode and item.architecture | default(none) in [none, __rke2_common_look.host.arch]
