# SPDX-License-Identifier: GPL-3.0-or-later
# Prepared builders get Kubernetes, lose all that makes them unique, and become images.
---
- name: Fill and seal the builders
  hosts: "{{ 'slipway_targets:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: bake}

    - name: Install Kubernetes and its container images
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_common
        rolespec_validate: false

    - name: Set up automatic updates
      ansible.builtin.include_role:
        name: slipway.cluster.auto_reboot
      when: "'slipway_updating' in group_names"

    - name: Install the program by which agents join
      ansible.builtin.copy:
        src: tasks/files/{{ item.src }}
        dest: "{{ item.dest }}"
        owner: root
        group: root
        mode: "0644"
      loop:
        - {src: join.py, dest: /etc/slipway-join.py}
        - {src: slipway-join.service, dest: /etc/systemd/system/slipway-join.service}
      loop_control:
        label: "{{ item.dest }}"

    - name: Take out all that makes it unique
      ansible.builtin.command:
        argv: [sh, -c, "{{ lookup('ansible.builtin.file', 'tasks/files/seal.sh') }}"]
      vars: {ansible_pipelining: true} # nobody could log in to remove the module's file
      changed_when: true

- name: Keep their disks
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Shut them down, and make templates of them
      slipway.cluster.run_step:
        name: keep_disks
      register: slipway__run

    - name: Send disks to the boot server
      ansible.builtin.include_tasks: tasks/netboot.yml
      when: slipway__run.to_install | length > 0

    - name: Note the new images, and delete the old ones
      slipway.cluster.run_step:
        name: end_baking
      register: slipway__run

    - name: Make the boot server forget the builder
      ansible.builtin.include_tasks: tasks/apply_plan.yml
