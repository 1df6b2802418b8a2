# SPDX-License-Identifier: GPL-3.0-or-later
# The manifest is the sign that kured is ours, so it goes last.
---
- name: Look for what this role has written
  ansible.builtin.stat:
    path: "{{ __kured_manifest }}"
    get_checksum: false
  register: __kured_written

- name: Take kured out of the cluster
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kured_data_dir }}/server/cred/admin.kubeconfig
      - --namespace=kube-system
      - delete
      - --ignore-not-found
      - --timeout={{ kured_wait_timeout }}s
      - helmcharts.helm.cattle.io/kured
      # What RKE2 remembers of the manifest: else the same one would not be applied when it comes back.
      - addons.k3s.cattle.io/{{ __kured_manifest | basename | splitext | first }}
  environment:
    PATH: "{{ kured_data_dir }}/bin:{{ kured_data_dir }}/data/current/bin:/usr/bin:/bin" # of RKE2, and of k3s
  register: __kured_deleted
  changed_when: __kured_deleted.stdout | length > 0
  when: __kured_written.stat.exists

- name: Remove the manifest
  ansible.builtin.file:
    path: "{{ __kured_manifest }}"
    state: absent
  when: __kured_written.stat.exists
