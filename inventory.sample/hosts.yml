# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster on machines that already exist. Copy this directory, enter your own hosts, and run the playbook:
#
#   cp -r inventory.sample inventory
#   ansible-playbook -i inventory slipway.cluster.site     # in a clone: ansible-playbook site.yml
#
# To create VMs on Proxmox VE instead, start from examples/small or examples/ha. docs/spec.md lists all variables.
---
all:
  vars:
    slipway_cluster: home
    # An unused address in the servers' network. Remove this line if there is only one server.
    slipway_endpoint: {vip: 192.0.2.10}
    # A user who can log in with SSH and become root.
    ansible_user: admin
  children:
    rke2_server: # 1, 3 or 5 hosts
      hosts:
        server1: {ansible_host: 192.0.2.21}
        server2: {ansible_host: 192.0.2.22}
        server3: {ansible_host: 192.0.2.23}
    rke2_agent:
      hosts:
        agent1: {ansible_host: 192.0.2.41}
