# SPDX-License-Identifier: GPL-3.0-or-later
# The load balancer that has the virtual address gives it away, while the controller measures how long it doesn't answer.
---
- name: Begin to measure
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: vip failover}

    - name: Ask through the virtual address again and again
      slipway.cluster.vip_probe:
        address: "{{ slipway__run.vip }}"
        control: "{{ slipway__run.folder }}/measuring"
      async: 300
      poll: 0
      register: slipway__probe
      changed_when: false

    - name: Wait for the first answer
      ansible.builtin.wait_for:
        path: "{{ slipway__run.folder }}/measuring"
        timeout: 30
        msg: "{{ slipway__run.vip }} doesn't answer on port 6443, seen from the controller."

- name: Move the virtual address
  hosts: "{{ 'slipway_holders:!localhost' }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Give it away
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: step_down
      when: loadbalancer_holds

    - name: Be ready to take it again
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: step_up
      when: loadbalancer_holds

    - name: See which one has it now
      ansible.builtin.import_role:
        name: slipway.cluster.loadbalancer
        tasks_from: look

- name: End the measurement
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Ask no more
      ansible.builtin.file:
        path: "{{ slipway__run.folder }}/measuring"
        state: absent
      changed_when: false # it belongs to the run

    - name: Read what was measured
      ansible.builtin.async_status:
        jid: "{{ slipway__probe.ansible_job_id }}"
      register: slipway__measured
      until: slipway__measured is finished
      delay: 1
      retries: 30

    - name: Note it for the report
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: note_move}
