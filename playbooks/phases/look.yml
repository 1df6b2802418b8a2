# SPDX-License-Identifier: GPL-3.0-or-later
# Look at the hosts once, and plan by that: which version is installed, who joins, whose certificate is outdated.
---
- name: Look at the hosts
  hosts: "{{ 'slipway_connected' }}" # not any_errors_fatal: a host that isn't worked on may be away
  gather_facts: false
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: look}

    # The fact cache may be of an older host with this name.
    - name: Forget old facts
      ansible.builtin.meta: clear_facts

    - name: Wait for SSH
      ansible.builtin.wait_for_connection:
        timeout: 120
      any_errors_fatal: true
      when: slipway_looks.is_booting

    - name: Look for problems that break clusters
      slipway.cluster.host_preflight_info:
        peers: "{{ slipway_looks.preflight.peers }}"
        files: "{{ slipway_looks.preflight.files }}"
        disk: "{{ slipway_looks.preflight.disk }}"
        policy: "{{ slipway_looks.preflight.policy }}"
      register: slipway__look
      ignore_unreachable: true
      when: slipway_looks.preflight | length > 0

    - name: Look at the cluster
      slipway.cluster.rke2_member_info:
        required: false
      register: slipway__members
      ignore_unreachable: true
      when: slipway_machine.role == 'server'

    - name: Look at Kubernetes, and at the server's certificate
      slipway.cluster.rke2_install_info:
        names: "{{ slipway_looks.names }}"
      register: slipway__install
      ignore_unreachable: true
      when: slipway_machine.role in ['server', 'agent']

    - name: Read the configuration that new servers have to match
      ansible.builtin.slurp:
        src: "{{ slipway_names.config }}"
      register: slipway__config
      ignore_unreachable: true
      no_log: true # it may hold secrets
      when: slipway_looks.config and slipway__install.host.config.exists | default(false)

- name: Plan
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Plan
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: plan_convergence}

    - name: Tell the hosts
      ansible.builtin.include_tasks: tasks/apply_plan.yml
