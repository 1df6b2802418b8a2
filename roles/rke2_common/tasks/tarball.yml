# SPDX-License-Identifier: GPL-3.0-or-later
# A release that is an archive with program, units and scripts.
---
- name: Make the prefix
  ansible.builtin.file:
    path: "{{ __rke2_common_look.host.prefix }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  when: __rke2_common_look.host.prefix != '/usr/local'

# Older releases of the module for it leave out a file whose size and time are the same, whatever it holds.
- name: Unpack
  ansible.builtin.command: # noqa: command-instead-of-module
    argv: [tar, --extract, --gzip, --no-same-owner, --no-overwrite-dir,
           --file, "{{ __rke2_common_look.release.file }}", --directory, "{{ __rke2_common_look.host.prefix }}"]
  changed_when: true
  when: not ansible_check_mode

- name: Fit the files to a prefix that systemd does not search
  when:
    - __rke2_common_look.host.prefix != '/usr/local'
    - not ansible_check_mode
  block:
    - name: Name the prefix in units and scripts
      ansible.builtin.replace:
        path: "{{ __rke2_common_look.host.prefix }}/{{ item }}"
        regexp: /usr/local
        replace: "{{ __rke2_common_look.host.prefix }}"
      loop:
        - "lib/systemd/system/{{ __rke2_common_look.distribution.units.server }}.service"
        - "lib/systemd/system/{{ __rke2_common_look.distribution.units.agent }}.service"
        - "bin/{{ __rke2_common_look.distribution.name }}-uninstall.sh"

    - name: Put the units where systemd finds them
      ansible.builtin.copy:
        src: "{{ __rke2_common_look.host.prefix }}/lib/systemd/system/{{ item }}.service"
        dest: "/etc/systemd/system/{{ item }}.service"
        remote_src: true
        owner: root
        group: root
        mode: "0644"
      loop: "{{ __rke2_common_look.distribution.units.values() | list }}"
