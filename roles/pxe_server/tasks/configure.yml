# SPDX-License-Identifier: GPL-3.0-or-later
---
# A profile's URL may carry a password.
- name: Configure the boot service
  ansible.builtin.copy:
    dest: "{{ __pxe_server_plan.etc }}/config.json"
    content: "{{ __pxe_server_plan.config | to_nice_json(sort_keys=true) }}\n"
    owner: root
    group: "{{ __pxe_server_plan.user }}"
    mode: "0640"
  diff: false

- name: Configure dnsmasq and nginx
  ansible.builtin.template:
    src: "{{ item.name }}.conf.j2"
    dest: "{{ __pxe_server_plan.etc }}/{{ item.name }}.conf"
    owner: root
    group: root
    mode: "0644"
    validate: "{{ item.validate }}"
  loop:
    - {name: dnsmasq, validate: "/usr/sbin/dnsmasq --test --conf-file=%s"}
    - {name: nginx, validate: "/usr/sbin/nginx -t -q -e stderr -g 'pid /tmp/slipway-pxe-test.pid;' -c %s"}
  loop_control:
    label: "{{ item.name }}"

- name: Write the units
  ansible.builtin.template:
    src: unit.j2
    dest: "/etc/systemd/system/{{ item }}.service"
    owner: root
    group: root
    mode: "0644"
  loop: "{{ __pxe_server_plan.units }}"

- name: List the machines that are to be installed
  slipway.cluster.pxe_entry_info:
  register: __pxe_server_machines

- name: Find images that no profile and no machine needs, and files that only signed GRUB reads
  ansible.builtin.find:
    paths: >-
      {{ [__pxe_server_plan.data ~ '/files/images'] + ([] if __pxe_server_plan.config.grub else [__pxe_server_plan.armed]) }}
    file_type: any
    excludes: "{{ __pxe_server_plan.kept }}"
  register: __pxe_server_found

- name: Remove them
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: absent
  loop: "{{ __pxe_server_found.files }}"
  loop_control:
    label: "{{ item.path | basename }}"

# What counts is what runs: a run that was killed between writing and restarting is finished by the next one.
- name: Find services that run with older files
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - "{{ lookup('ansible.builtin.file', 'stale.sh') }}"
      - stale
      - "{{ __pxe_server_plan.units | join(' ') }}"
      - "{{ __pxe_server_plan.etc }}"
      - "{{ __pxe_server_plan.lib }}"
  register: __pxe_server_found
  changed_when: false
  check_mode: false

- name: Start the services, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: true
    state: "{{ 'restarted' if item in __pxe_server_found.stdout_lines else 'started' }}"
    daemon_reload: "{{ __pxe_server_found.stdout_lines | length > 0 }}"
  loop: "{{ __pxe_server_plan.units }}"

- name: Wait for the boot service
  ansible.builtin.uri:
    url: "{{ item }}"
  loop: ["{{ __pxe_server_plan.boot_url }}/healthy", "{{ __pxe_server_plan.files_url }}/install/recipe"]
  retries: 20
  delay: 1
  when: not ansible_check_mode

- name: Wait for DHCP and TFTP
  ansible.builtin.command:
    argv: [sh, -c, "ss -H -l -n -u 'sport = :69' | grep -q . || { journalctl -q -n 5 -o cat -u slipway-pxe-dhcp >&2; exit 1; }"]
  retries: 20
  delay: 1
  changed_when: false

- name: Say what the site's DHCP server has to be told
  ansible.builtin.debug:
    msg:
      - "BIOS (client architecture 0): next server {{ pxe_server_address }}, file undionly.kpxe"
      - "UEFI (7 and 9): next server {{ pxe_server_address }}, file {{ __pxe_server_plan.uefi }}"
      - "UEFI by HTTP (16): vendor class HTTPClient, file {{ __pxe_server_plan.files_url }}/install/snponly.efi"
      - "iPXE itself (user class iPXE, before all others): file {{ __pxe_server_plan.boot_url }}/boot.ipxe"
  when: pxe_server_mode == 'external'
