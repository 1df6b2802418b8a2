# SPDX-License-Identifier: GPL-3.0-or-later
# Take the nodes of the plan through the upgrade, one server after the other and then the agents in batches. What a killed run
# has done is found done.
---
- name: Save etcd before anything is changed
  hosts: "{{ 'slipway_snapshot:!localhost' }}"
  gather_facts: false
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: upgrade}

    - name: Save a snapshot, and keep only the last ones of them
      slipway.cluster.rke2_backup:
        state: snapshot
        name: before-upgrade

- name: Fetch the release on all nodes
  # Servers that get another chart need its images on agents as well.
  hosts: "{{ 'rke2_server:rke2_agent:&slipway_connected' }}"
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Fetch the release
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_common
        tasks_from: download
      when: inventory_hostname in groups['slipway_steps'] or rke2_common_images | default([]) | length > 0

- name: Upgrade the servers, one at a time
  hosts: "{{ 'slipway_steps:&rke2_server' }}"
  gather_facts: false
  serial: 1
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: "upgrade: servers"}

    - name: See that it may go down
      slipway.cluster.rke2_maintenance: &begin
        node: "{{ inventory_hostname }}"
        state: begun
        job: upgrade
        drain: "{{ slipway_drain }}"
        drain_timeout: "{{ slipway_drain_timeout }}"
        drain_force: "{{ slipway_drain_force }}"
        lock_ttl: "{{ slipway_reboot_lock_ttl }}"
        wait_timeout: "{{ slipway_node_timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"
      register: slipway__begun

    - name: Give the virtual address away
      ansible.builtin.import_tasks: tasks/step_down.yml

    - name: Upgrade the server
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_server
        tasks_from: upgrade
      vars:
        rke2_server_restart: "{{ slipway__begun.member.version != rke2_server_version }}"
        rke2_server_join_timeout: "{{ slipway_node_timeout }}"

    - name: Be ready to take the virtual address again
      ansible.builtin.import_tasks: tasks/step_up.yml

    - name: See that it is back in its new version
      slipway.cluster.rke2_maintenance: &end
        node: "{{ inventory_hostname }}"
        state: ended
        version: "{{ slipway_version }}"
        wait_timeout: "{{ slipway_node_timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"

- name: Upgrade the agents, in batches
  hosts: "{{ 'slipway_steps:&rke2_agent' }}"
  gather_facts: false
  serial: "{{ hostvars['localhost'].slipway__run.batches.rolling | default(1) }}"
  max_fail_percentage: 0
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: "upgrade: agents"}

    - name: Empty the node
      slipway.cluster.rke2_maintenance: *begin
      delegate_to: "{{ slipway_kubectl_host }}"
      register: slipway__begun

    - name: Upgrade the agent
      ansible.builtin.import_role:
        name: slipway.cluster.rke2_agent
        tasks_from: upgrade
      vars:
        rke2_agent_restart: "{{ slipway__begun.member.version != rke2_agent_version }}"
        rke2_agent_join_timeout: "{{ slipway_node_timeout }}"

    - name: Let it take pods again once it is back in its new version
      slipway.cluster.rke2_maintenance: *end
      delegate_to: "{{ slipway_kubectl_host }}"

    - name: Go no further when one of them is lost
      ansible.builtin.import_tasks: tasks/lost.yml
