# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Refuse what can't work
  ansible.builtin.assert:
    that: __pxe_server_plan.problems | length == 0
    fail_msg: "{{ inventory_hostname }} can't become the boot server: {{ __pxe_server_plan.problems | join('; ') }}."
    quiet: true

- name: Find which packages are missing
  ansible.builtin.command:
    argv: "{{ ['sh', '-c', 'for each; do [ -e \"${each%=*}\" ] || echo \"${each#*=}\"; done', 'find'] + __pxe_server_plan.programs }}"
  register: __pxe_server_missing
  changed_when: false
  check_mode: false

- name: Find whose the ports are
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - "{{ lookup('ansible.builtin.file', 'ports.sh') }}"
      - ports
      - "{{ __pxe_server_plan.units | join(' ') }}"
      - "{{ __pxe_server_plan.ports }}"
      - "{{ __pxe_server_plan.link }}"
      - "{{ pxe_server_address }}"
  register: __pxe_server_found
  changed_when: false
  check_mode: false

- name: Refuse ports that others use
  ansible.builtin.assert:
    that: __pxe_server_found.stdout_lines | length == 0
    fail_msg: >-
      On {{ inventory_hostname }} other programs use ports that the boot server needs: {{ __pxe_server_found.stdout_lines | join('; ') }}.
      Stop them, use another machine, or choose other ports (pxe_server_files_port, pxe_server_boot_port, pxe_server_join_port).
    quiet: true

- name: Look for a firewall
  ansible.builtin.command:
    argv: [sh, -c, "{{ lookup('ansible.builtin.file', 'firewall.sh') }}", firewall, "{{ __pxe_server_plan.link }}"]
  register: __pxe_server_found
  changed_when: false
  check_mode: false

- name: Say that a firewall may keep machines out
  ansible.builtin.debug:
    msg: >-
      {{ inventory_hostname }} has a firewall ({{ __pxe_server_found.stdout }}). On {{ __pxe_server_plan.link }} it has to let in
      {{ __pxe_server_plan.open }}.
  when: __pxe_server_found.stdout | length > 0

- name: Ask the network who gives out addresses
  slipway.cluster.dhcp_info:
    interface: "{{ __pxe_server_plan.link }}"
  register: __pxe_server_found
  when: pxe_server_mode != 'external'

- name: Refuse to be the second DHCP server
  ansible.builtin.assert:
    that: __pxe_server_found.servers | rejectattr('server', 'eq', pxe_server_address) | list | length == 0
    fail_msg: >-
      {{ __pxe_server_found.servers | map(attribute='server') | reject('eq', pxe_server_address) | join(', ') }} gives out addresses on
      {{ __pxe_server_plan.link }} already, and two DHCP servers would spoil each other's work. Use pxe_server_mode proxy, which gives
      out none.
    quiet: true
  when: pxe_server_mode == 'server'

- name: Say that nobody gives out addresses
  ansible.builtin.debug:
    msg: >-
      No DHCP server has offered an address on {{ __pxe_server_plan.link }}. In mode proxy somebody has to, at least to the machines
      that are to be installed. Without one, use pxe_server_mode server with pxe_server_range.
  when: pxe_server_mode == 'proxy' and __pxe_server_found.servers | length == 0
