# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fill the mirror
  hosts: "{{ 'mirror' if groups['mirror'] | default([]) else 'localhost' }}"
  gather_facts: false
  vars:
    ansible_become: true # also on this machine, where the others get along without
  tasks:
    - name: Copy and serve
      ansible.builtin.import_role:
        name: slipway.cluster.artifact_mirror
      vars:
        slipway__mirror: "{{ hostvars['localhost'].slipway__run.mirror }}"
        artifact_mirror_dir: "{{ slipway__mirror.folder }}"
        artifact_mirror_files: "{{ slipway__mirror.files }}"
        artifact_mirror_texts: "{{ slipway__mirror.texts }}"
        artifact_mirror_images: "{{ slipway__mirror.images }}"
        artifact_mirror_charts: "{{ slipway__mirror.charts }}"
        artifact_mirror_architectures: "{{ slipway__mirror.architectures }}"
