# SPDX-License-Identifier: GPL-3.0-or-later
# A release that is one program. The installer that would write its units and scripts is not part of it.
---
- name: Write the scripts that stop and remove it
  ansible.builtin.copy:
    src: "{{ __rke2_common_look.distribution.name }}-{{ item }}.sh"
    dest: "{{ __rke2_common_look.host.prefix }}/bin/"
    owner: root
    group: root
    mode: "0755"
  loop: [killall, uninstall]

- name: Put the program in place
  ansible.builtin.copy:
    src: "{{ __rke2_common_look.release.file }}"
    dest: "{{ __rke2_common_look.host.binary }}"
    remote_src: true
    owner: root
    group: root
    mode: "0755"
  when: not ansible_check_mode

- name: Write the units
  ansible.builtin.template:
    src: unit.j2
    dest: /etc/systemd/system/{{ item.value }}.service
    force: false # that of another installer holds settings, until they are in config.yaml
    owner: root
    group: root
    mode: "0644"
  loop: "{{ __rke2_common_look.distribution.units | dict2items }}"
  loop_control:
    label: "{{ item.value }}"
