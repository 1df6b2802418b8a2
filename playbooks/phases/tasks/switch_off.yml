# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Switch it off unless it answers
  block:
    - name: See whether it answers
      block:
        - name: See whether it answers
          ansible.builtin.ping:
          timeout: 60 # a sick disk lets SSH in, and then nothing happens
          ignore_unreachable: true
          register: slipway__answer
      rescue:
        - name: Note that it hangs
          ansible.builtin.set_fact:
            slipway__answer: {unreachable: true}

    - name: Give up where nothing can switch it off
      ansible.builtin.fail:
        msg: it has no power switch (power, slipway_power).
      when: slipway__answer is unreachable and slipway_switch | length == 0

    - name: Switch it off
      slipway.cluster.machine_power:
        name: "{{ inventory_hostname }}"
        cluster: "{{ slipway_cluster }}"
        mac: "{{ slipway_machine.mac | default(omit, true) }}"
        power: "{{ slipway_switch }}"
        state: "off"
        shutdown_timeout: 0
        wait_timeout: 120
      delegate_to: localhost
      when: slipway__answer is unreachable
  rescue:
    - name: Tell that its pods may run twice
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} is silent and was not switched off: {{ ansible_failed_result | slipway.cluster.failure_text }}
          Switch it off yourself if it still runs, or its pods run twice once they have started elsewhere.
