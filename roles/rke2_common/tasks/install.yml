# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Refuse machines that the release is not for
  ansible.builtin.fail:
    msg: "{{ rke2_common_version }} can't be installed on {{ inventory_hostname }}: {{ __rke2_common_look.release.refusal }}."
  when: __rke2_common_look.release.refusal | length > 0

- name: Report that a member keeps another version (run upgrade to change it)
  ansible.builtin.set_fact:
    rke2_common_version_differs: "{{ __rke2_common_look.release.keeps }}"
  when: __rke2_common_look.release.keeps | length > 0

- name: Fetch container images
  when: __rke2_common_look.release.keeps | length == 0 and rke2_common_images | length > 0
  block:
    - name: Fetch container images
      ansible.builtin.import_tasks: images.yml
  rescue:
    - name: Insist on them for a new release
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result | slipway.cluster.failure_text }}"
      when: __rke2_common_look.release.needed

    # The mirror may only have newer ones than this cluster runs.
    - name: Go on with what the machine has
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} goes on with the container images that it has: {{ ansible_failed_result | slipway.cluster.failure_text }}

- name: Install the release
  when: __rke2_common_look.release.needed
  block:
    - name: Fetch it
      ansible.builtin.import_tasks: fetch.yml

    - name: Put it in place
      ansible.builtin.include_tasks: "{{ __rke2_common_look.distribution.packaging }}.yml"

    # A download brings none, and the program would run outside of its policy.
    - name: Give the files the labels that SELinux has for them
      ansible.builtin.command:
        argv: [restorecon, -i, "{{ __rke2_common_look.host.binary }}", "{{ __rke2_common_look.host.binary }}-killall.sh",
               "{{ __rke2_common_look.host.binary }}-uninstall.sh"]
        removes: /sys/fs/selinux/enforce
      changed_when: true
      when: not ansible_check_mode

    # As RKE2's own installer does, whose uninstaller removes them.
    - name: Let fapolicyd allow what the program unpacks
      ansible.builtin.shell:
        cmd: |
          test -d /etc/fapolicyd/rules.d || exit 0
          for allowed in path={{ __rke2_common_look.host.binary }} \
                         dir=/var/lib/rancher/ dir=/var/lib/kubelet/ dir=/opt/cni/ dir=/run/k3s/; do
              echo "allow perm=any all : $allowed"
          done >/etc/fapolicyd/rules.d/80-{{ __rke2_common_look.distribution.name }}.rules &&
          fagenrules --load && systemctl try-restart fapolicyd
      changed_when: true
      when: not ansible_check_mode

    - name: Make systemd read the units
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: not ansible_check_mode

    - name: Remove the download
      ansible.builtin.file:
        path: "{{ __rke2_common_look.release.file }}"
        state: absent

- name: Start a server that is stopped
  ansible.builtin.systemd_service:
    name: "{{ __rke2_common_look.distribution.units.server }}"
    state: started
    no_block: true
  when: __rke2_common_look.release.start
