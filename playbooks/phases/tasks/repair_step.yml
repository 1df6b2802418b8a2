# SPDX-License-Identifier: GPL-3.0-or-later
# One step, and the wait for its effect. What fails here, fails to help; the next step is taken then.
---
- name: Take the step, unless an earlier one has helped
  when: not slipway_is_back
  block:
    - name: Restart Kubernetes
      ansible.builtin.systemd_service:
        name: "{{ slipway_names.unit }}"
        enabled: true
        state: restarted
        no_block: true # the unit has no start timeout; the wait below has a deadline
      ignore_unreachable: true # a machine that has just died is the next step's case
      when: slipway__action == 'restart' and slipway_machine.role != 'loadbalancer'

    # Only the machine itself knows why it doesn't come up.
    - name: Wait until Kubernetes is up
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        unit: "{{ slipway_names.unit }}"
        wait_for: [service]
        wait_timeout: "{{ slipway_step.timeout }}"
      ignore_unreachable: true
      when: slipway__action == 'restart' and slipway_machine.role != 'loadbalancer'

    - name: Switch it off and on
      slipway.cluster.machine_power:
        name: "{{ inventory_hostname }}"
        cluster: "{{ slipway_cluster }}"
        mac: "{{ slipway_machine.mac | default(omit, true) }}"
        power: "{{ slipway_switch }}"
        state: restarted
        shutdown_timeout: "{{ 300 if slipway_step.reached else 0 }}"
        wait_timeout: "{{ slipway_step.timeout }}"
      delegate_to: localhost
      when: slipway__action == 'reboot' and slipway_switch | length > 0

    - name: Give up where nobody can switch it
      ansible.builtin.fail:
        msg: "{{ inventory_hostname }} is silent, and has no power switch (power, slipway_power): somebody has to go there"
      when: slipway__action == 'reboot' and slipway_switch | length == 0 and not slipway_step.reached

    - name: Have it reboot itself
      ansible.builtin.reboot:
        reboot_timeout: "{{ slipway_step.timeout }}"
      ignore_unreachable: true
      when: slipway__action == 'reboot' and slipway_switch | length == 0

    - name: Bring back a load balancer
      when: slipway_machine.role == 'loadbalancer'
      block:
        - name: Learn the SSH host keys of a machine that was silent
          slipway.cluster.run_step:
            name: learn_host_keys
            host: "{{ inventory_hostname }}"
          delegate_to: localhost
          when: slipway__action == 'reboot' and not slipway_step.reached and slipway_switch.driver | default('') == 'proxmox'

        - name: Wait for SSH
          ansible.builtin.wait_for_connection:
            timeout: "{{ slipway_step.timeout }}"

        - name: Start haproxy and keepalived
          ansible.builtin.include_role:
            name: slipway.cluster.loadbalancer
            tasks_from: step_up

    - name: Wait for SSH where nobody else can tell how the node is
      ansible.builtin.wait_for_connection:
        timeout: "{{ slipway_step.timeout }}"
      when: slipway_machine.role != 'loadbalancer' and slipway_kubectl_host == inventory_hostname

    - name: Wait until the node is Ready
      slipway.cluster.rke2_member:
        node: "{{ inventory_hostname }}"
        wait_for: "{{ ['ready', 'voter'] if slipway_machine.role == 'server' else ['ready'] }}"
        wait_timeout: "{{ slipway_step.timeout }}"
      delegate_to: "{{ slipway_kubectl_host }}"
      when: slipway_machine.role != 'loadbalancer'

    - name: Note that it is well again
      ansible.builtin.set_fact:
        slipway_is_back: true
  rescue:
    - name: Note that this did not help
      ansible.builtin.set_fact:
        slipway_tried: "{{ slipway_tried + [slipway__action ~ ': ' ~ (ansible_failed_result | slipway.cluster.failure_text)] }}"
