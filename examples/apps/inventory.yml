# SPDX-License-Identifier: GPL-3.0-or-later
# Nothing to list: the machines come from group_vars/all.yml and from Proxmox.
---
all:
  hosts: {}
