# SPDX-License-Identifier: GPL-3.0-or-later
# Create or start the machines of the hosts. Needs only Proxmox VE, and the boot server where hosts boot from the network.
---
- name: Provision
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Begin the phase
      slipway.cluster.run_step: {name: phase, phase: provision}

    # A new VM may get the MAC address of one that was deleted by hand, and would be taken for installed.
    - name: Forget VMs that are gone
      ansible.builtin.include_tasks: tasks/write_boot_entries.yml
      when: slipway__run.boot_entries | length > 0

    - name: Write the tickets of agents that join by themselves
      ansible.builtin.include_tasks: tasks/write_tickets.yml
      vars: {tickets: "{{ slipway__run.due_tickets }}"}
      when: slipway__run.due_tickets | length > 0

    - name: Claim machines of the pool
      ansible.builtin.include_tasks: tasks/claim.yml
      when: slipway__run.may_claim

    - name: Create or start the virtual machines
      ansible.builtin.include_tasks: tasks/step.yml
      vars: {slipway__step: provision}

    - name: Install hosts over the network
      ansible.builtin.include_tasks: tasks/netboot.yml
      when: slipway__run.to_install | length > 0
