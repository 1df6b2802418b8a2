# SPDX-License-Identifier: GPL-3.0-or-later
# Give the run lock back, and say what was done and what to type next.
---
- name: End
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Give the run lock back
      slipway.cluster.run_step:
        name: end
      register: slipway__run

    - name: Write the status page
      ansible.builtin.template:
        src: status.html.j2
        dest: "{{ slipway_status_page | expanduser | realpath }}"
        mode: "0644"
      check_mode: false
      changed_when: false # a new one each run
      diff: false
      when: slipway__run.verb == 'status' and slipway_status_page | default('', true) | length > 0

    - name: Report
      ansible.builtin.debug:
        msg: "{{ slipway__run.text | slipway.cluster.message_lines }}"

    - name: End the run in failure
      ansible.builtin.fail:
        msg: "{{ slipway__run.failure }}"
      when: slipway__run.failure | length > 0

- name: Restore --limit
  ansible.builtin.import_playbook: restore_limit.yml
