# SPDX-License-Identifier: GPL-3.0-or-later
# Hosts are armed first and switched on then, so that none boots from the network in vain.
---
- name: Arm the hosts
  slipway.cluster.pxe_install:
    stage: begin
    <<: &install
      spec: "{{ slipway__run.bare_metal }}"
      machines: "{{ slipway__run.to_install }}"
      known: "{{ slipway__run.boot_machines }}"
      again: "{{ slipway__run.verb in ['reinstall_host', 'bake'] }}"
      wipe: "{{ slipway__run.verb == 'reinstall_host' }}"
  delegate_to: "{{ boot_server }}"
  become: true
  register: netboot_begun

# Only a host that is installed again can be on and be known.
- name: Restart hosts from inside
  ansible.builtin.command:
    argv: [sh, -c, "{{ lookup('ansible.builtin.file', 'restart_to_network.sh') }}", restart, "{{ item.mac }}"]
  delegate_to: "{{ item.name }}"
  become: true
  ignore_unreachable: true # it is off, or can only be restarted by hand
  vars:
    ansible_connection: ssh
    ansible_python_interpreter: auto_silent
  loop: "{{ netboot_begun.restart }}"
  loop_control:
    label: "{{ item.name }}"
  register: netboot_restarted
  changed_when: true

- name: Install them
  slipway.cluster.pxe_install:
    stage: finish
    <<: *install
    begun: "{{ netboot_begun.begun }}"
    restarted: "{{ netboot_restarted.results | rejectattr('unreachable', 'defined') | map(attribute='item.name') }}"
  delegate_to: "{{ boot_server }}"
  become: true
  register: netboot_ended
  when: not ansible_check_mode
