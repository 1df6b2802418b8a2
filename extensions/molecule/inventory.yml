# SPDX-License-Identifier: GPL-3.0-or-later
# The machines of the scenarios. Scenario "default" starts those in group lab_machines, each without the simulator.
---
all:
  vars:
    lab_checkout: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    lab_state: "{{ lab_checkout }}/build/lab/{{ lookup('ansible.builtin.env', 'SLIPWAY_LAB') }}"
  children:
    lab_machines:
      vars:
        lab_image: debian13
        ansible_user: admin
        ansible_become: true
        ansible_python_interpreter: /usr/bin/python3
        ansible_ssh_private_key_file: "{{ lab_state }}/ssh_key"
        # ssh has to run in the lab's network namespace; files go through the same connection.
        ansible_ssh_executable: "{{ lab_checkout }}/extensions/molecule/lab-ssh"
        ansible_ssh_transfer_method: piped
        ansible_ssh_common_args: >-
          -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR
          -o ControlMaster=auto -o ControlPersist=60s
        ansible_host: "{{ lab_address }}"
      children:
        molecule_lb:
          hosts:
            molecule-lb1: {lab_address: 192.0.2.111}
            molecule-lb2: {lab_address: 192.0.2.112}
        # Prepared as cluster nodes by one scenario, servers behind the load balancers in the other: machines cost memory.
        molecule_node:
          hosts:
            molecule-node1: {lab_address: 192.0.2.121}
            molecule-node2: {lab_address: 192.0.2.122}
        molecule_server:
          hosts:
            molecule-server1: {lab_address: 192.0.2.141}
            molecule-server2: {lab_address: 192.0.2.142}
            molecule-server3: {lab_address: 192.0.2.143}
        molecule_single:
          hosts:
            molecule-single1: {lab_address: 192.0.2.145}
        molecule_agent:
          hosts:
            molecule-agent1: {lab_address: 192.0.2.146}
            molecule-agent2: {lab_address: 192.0.2.147}
