# SPDX-License-Identifier: GPL-3.0-or-later
# Prove that the cluster is as desired.
---
- name: Choose a server to ask
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: verify}

    - name: Choose a server to ask
      slipway.cluster.run_step:
        name: plan_verification
      register: slipway__run

    - name: Tell it what the cluster should be
      ansible.builtin.include_tasks: tasks/apply_plan.yml

- name: Look at the load balancers
  ansible.builtin.import_playbook: look_at_load_balancers.yml

- name: Look at the cluster
  hosts: "{{ 'slipway_verifier:!localhost' }}"
  gather_facts: false
  tasks:
    - name: Wait until all nodes are as desired
      slipway.cluster.rke2_member_info:
        servers: "{{ slipway_expected.servers }}"
        agents: "{{ slipway_expected.agents }}"
        wait_timeout: 120
      register: slipway__verified

    - name: Try pods, a service, names, a volume and an address
      slipway.cluster.rke2_probe:
        nodes: "{{ slipway_probe.nodes }}"
        image: "{{ slipway_probe.image }}"
        domain: "{{ slipway_probe.domain }}"
        outside_name: "{{ slipway_probe.outside_name }}"
        speaker: "{{ slipway_probe.speaker }}"
        skip: "{{ slipway_probe.skip }}"
        always: "{{ slipway_probe.always }}"
        addons: "{{ slipway_probe.addons }}"
        wait_timeout: "{{ slipway_probe.wait_timeout }}"
      register: probe_result
      failed_when: false # the kubeconfig is what one needs to find out more; the next step ends the run
      when: slipway__verified.problems | length == 0

    - name: Read the kubeconfig
      ansible.builtin.slurp:
        src: "{{ slipway_names.kubeconfig }}"
      register: slipway__kubeconfig
      no_log: true

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Fetch the kubeconfig, and ask the API through the end point
      slipway.cluster.run_step:
        name: verify
      register: slipway__run
