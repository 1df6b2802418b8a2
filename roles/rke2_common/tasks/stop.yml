# SPDX-License-Identifier: GPL-3.0-or-later
# Stop the service with all its pods. The scripts of older releases delete what is in volumes that are still mounted: rke2-killall.sh
# where it can't unmount one, the uninstaller in any case. So they are unmounted before it runs, and again once no pod is left.
---
- name: Look at what is installed
  slipway.cluster.rke2_install_info:
    data_dir: "{{ rke2_common_data_dir }}"
  register: __rke2_common_look

# Removing the network's interfaces takes a while, so Ansible looks again instead of holding one connection.
- name: Stop every pod and let go of its volumes
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      volumes() { findmnt --list --noheadings --output TARGET | sed -n '\,^/var/lib/kubelet/,p' | sort --reverse; }
      release() { volumes | while IFS= read -r path; do umount --lazy "$path"; done; }
      killall={{ __rke2_common_look.host.binary }}-killall.sh
      {
        systemctl stop {{ __rke2_common_look.distribution.units.values() | join(' ') }}
        release
        [ ! -x "$killall" ] || "$killall"
        release
      } >&2
      volumes
    removes: "{{ __rke2_common_look.host.uninstall or __rke2_common_look.host.binary }}"
  environment: "{{ __rke2_common_scripts }}"
  async: "{{ 0 if ansible_check_mode else 600 }}"
  poll: "{{ 0 if ansible_check_mode else 3 }}"
  register: __rke2_common_mounted

- name: Insist that no volume is left
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} can't let go of volumes, and the scripts that stop pods might delete what is in them:
      {{ __rke2_common_mounted.stdout_lines | join(', ') }}. Unmount them there or reboot the machine, and run this again.
  # Where there was nothing to stop, the output says so.
  when: __rke2_common_mounted is changed and __rke2_common_mounted.stdout | default('') | length > 0
