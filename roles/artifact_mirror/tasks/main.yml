# SPDX-License-Identifier: GPL-3.0-or-later
---
# Nobody's service starts: the distribution's nginx would take port 80. A new machine knows no packages before its lists are
# refreshed, so --check can't ask for them.
- name: Install what it takes
  ansible.builtin.apt:
    lock_timeout: 600
    name: "{{ __artifact_mirror_packages }}"
    install_recommends: false
    update_cache: true
    policy_rc_d: 101
  when: __artifact_mirror_packages | length > 0 and not ansible_check_mode

- name: Make the folder
  ansible.builtin.file:
    path: "{{ artifact_mirror_dir }}"
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Fetch what is missing (this may take a while)
  slipway.cluster.mirror_files:
    path: "{{ artifact_mirror_dir }}"
    files: "{{ artifact_mirror_files }}"
    texts: "{{ artifact_mirror_texts }}"
  register: artifact_mirror_result

- name: Fetch the container images of charts
  ansible.builtin.include_tasks: chart.yml
  loop: "{{ __artifact_mirror_charts }}"
  loop_control:
    loop_var: __artifact_mirror_chart
    label: "{{ __artifact_mirror_chart | basename }}"
  when: not ansible_check_mode

- name: Fetch the container images of add-ons
  ansible.builtin.script:
    cmd: >-
      fetch_images.sh {{ artifact_mirror_dir | quote }} {{ item.archive | quote }}
      {{ item.image | default('') | quote }} {{ item.manifest | default('') | quote }} {{ item.architecture | default('amd64') | quote }}
    creates: "{{ artifact_mirror_dir }}/{{ item.archive }}.sha256"
  loop: "{{ artifact_mirror_images }}"
  loop_control:
    label: "{{ item.archive }}"

- name: Serve the folder
  ansible.builtin.include_tasks: serve.yml
  when: artifact_mirror_port | int > 0
