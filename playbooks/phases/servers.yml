# SPDX-License-Identifier: GPL-3.0-or-later
# New servers join one at a time. Those that are members already have nothing to wait for.
---
- name: Servers that are members
  hosts: "{{ 'rke2_server:&slipway_targets:&slipway_members' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks: &join
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: servers}

    # From one server to three, there are two for a while, and the cluster stops when either is away.
    - name: Keep kured from rebooting a server while another one joins
      slipway.cluster.rke2_reboot_lock:
        required: false
        wait_timeout: 600
      delegate_to: "{{ slipway_kubectl_host }}"
      when: slipway_holds_kured

    - name: Bring the server into the cluster
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_server
        rolespec_validate: false
        tasks_from: join

- name: Join the servers, one at a time
  hosts: "{{ 'rke2_server:&slipway_targets:!slipway_members' }}"
  gather_facts: false
  serial: 1
  tasks: *join

# The end point is new, or has got another name. Nobody is sent there before this; and the servers that have just joined
# serve meanwhile.
- name: Restart the servers whose certificate is not for the end point, one at a time
  hosts: "{{ 'slipway_certificate_outdated:&rke2_server' }}"
  gather_facts: false
  serial: 1
  tasks:
    - name: See that it may go down
      slipway.cluster.rke2_maintenance:
        node: "{{ inventory_hostname }}"
        state: begun
        job: new certificate
        drain: false # its pods go on
        lock_required: false
        lock_ttl: "{{ slipway_reboot_lock_ttl }}"
        wait_timeout: "{{ slipway_node_timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"

    - name: Give the virtual address away
      ansible.builtin.import_tasks: tasks/step_down.yml

    - name: Give its certificate the names of the end point
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_server
        tasks_from: renew_certificate
      vars:
        rke2_server_join_timeout: "{{ slipway_node_timeout }}"

    - name: Be ready to take the virtual address again
      ansible.builtin.import_tasks: tasks/step_up.yml

    - name: See that it is back
      slipway.cluster.rke2_maintenance:
        node: "{{ inventory_hostname }}"
        state: ended
        wait_timeout: "{{ slipway_node_timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"

- name: Note which servers have joined
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Tag the servers that have joined
      ansible.builtin.include_tasks: tasks/joined.yml
      when: slipway__run.has_unproven_servers

- name: Let kured go on
  ansible.builtin.import_playbook: release_kured.yml
