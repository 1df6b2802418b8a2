# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Install what is missing
  ansible.builtin.include_tasks: packages.yml
  when: __pxe_server_missing.stdout_lines | length > 0

- name: Make the user of the services
  ansible.builtin.user:
    name: "{{ __pxe_server_plan.user }}"
    system: true
    create_home: false
    home: "{{ __pxe_server_plan.data }}"
    shell: /usr/sbin/nologin

# The entries hold what installers are told, such as a password's hash.
- name: Make the folders
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    owner: "{{ item.owner | default('root') }}"
    group: "{{ item.owner | default('root') }}"
    mode: "{{ item.mode | default('0755') }}"
  loop:
    - {path: "{{ __pxe_server_plan.etc }}"}
    - {path: "{{ __pxe_server_plan.lib }}/_netboot"}
    - {path: "{{ __pxe_server_plan.data }}/files/install/grub"}
    - {path: "{{ __pxe_server_plan.data }}/files/images"}
    - {path: "{{ __pxe_server_plan.data }}/entries", owner: "{{ __pxe_server_plan.user }}", mode: "0700"}
    - {path: "{{ __pxe_server_plan.data }}/entries/tickets", owner: "{{ __pxe_server_plan.user }}", mode: "0700"}
    - {path: "{{ __pxe_server_plan.config.baked }}", owner: "{{ __pxe_server_plan.user }}"}
    - {path: "{{ __pxe_server_plan.armed }}", owner: "{{ __pxe_server_plan.user }}"}
    - {path: "{{ __pxe_server_plan.data }}/dhcp", owner: "{{ __pxe_server_plan.user }}"}
  loop_control:
    label: "{{ item.path }}"

# Machines are given the certificate itself, so it needs no name and no authority.
- name: Make the key and the certificate for tokens
  ansible.builtin.command:
    argv: [/usr/sbin/runuser, --user, "{{ __pxe_server_plan.user }}", --, openssl, req, -x509, -nodes, -days, "36500",
           -newkey, ec, -pkeyopt, "ec_paramgen_curve:P-256", -subj, /CN=slipway boot service,
           -keyout, "{{ __pxe_server_plan.config.join.key }}", -out, "{{ __pxe_server_plan.config.join.certificate }}"]
    creates: "{{ __pxe_server_plan.config.join.certificate }}"

- name: Copy the programs
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ __pxe_server_plan.lib }}/"
    owner: root
    group: root
    mode: "0755"
  loop: [boot_service.py, build_environment, build_loader, grub.cfg, local.cfg, fetch_image.py, installer]
  register: __pxe_server_copied

- name: Copy what the boot service shares with the modules
  ansible.builtin.copy:
    src: "{{ role_path }}/../../plugins/module_utils/_netboot/{{ item }}.py"
    dest: "{{ __pxe_server_plan.lib }}/_netboot/{{ item }}.py"
    owner: root
    group: root
    mode: "0644"
  loop: [baked, boot, entry, fat, network, store, ticket]

# Check mode asks these programs what they would do, which an older release of them can't tell.
- name: Say that the services would be renewed
  ansible.builtin.debug:
    msg: The boot server's programs would be replaced, and its files and services renewed
  when: ansible_check_mode and __pxe_server_copied is changed
  changed_when: true

- name: Fetch and configure
  ansible.builtin.include_tasks: content.yml
  when: not (ansible_check_mode and __pxe_server_copied is changed)
