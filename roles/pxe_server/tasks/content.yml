# SPDX-License-Identifier: GPL-3.0-or-later
# What is served, then who serves it.
---
- name: Make the install environment
  ansible.builtin.command:
    argv: >-
      {{ [__pxe_server_plan.lib ~ '/build_environment', __pxe_server_plan.data ~ '/files/install', item]
         + (['--check'] if ansible_check_mode else []) }}
  loop: "{{ __pxe_server_plan.architectures }}"
  register: __pxe_server_found
  changed_when: "'built' in __pxe_server_found.stdout_lines"
  check_mode: false

# URLs may carry passwords, so they are shown neither here nor to those who list the machine's processes.
- name: Fetch the disk images
  ansible.builtin.command:
    argv: >-
      {{ ['/usr/bin/python3', '-I', '-B', __pxe_server_plan.lib ~ '/fetch_image.py', __pxe_server_plan.data ~ '/files/images',
          item.value.checksum] + (['--check'] if ansible_check_mode else []) }}
    stdin: "{{ [item.value.url, pxe_server_mirror] | join('\n') }}"
  loop: "{{ pxe_server_profiles | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
  register: __pxe_server_fetched
  changed_when: "'\"changed\": true' in __pxe_server_fetched.stdout"
  failed_when: false # the next task says what went wrong, which is hidden here
  no_log: true
  check_mode: false

- name: Refuse to go on without an image
  ansible.builtin.fail:
    msg: >-
      {{ __pxe_server_fetched.results | rejectattr('rc', 'eq', 0) | map(attribute='item.key')
         | zip(__pxe_server_fetched.results | rejectattr('rc', 'eq', 0) | map(attribute='stderr')) | map('join', ': ') | list }}
  when: __pxe_server_fetched.results | rejectattr('rc', 'eq', 0) | list | length > 0

- name: Configure
  ansible.builtin.include_tasks: configure.yml
