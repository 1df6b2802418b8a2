# SPDX-License-Identifier: GPL-3.0-or-later
---
galaxy_info:
  min_ansible_version: "2.16"
  license: GPL-3.0-or-later
  author: The slipway founders
  description: Installs k3s servers with embedded etcd, joins them, and takes them out again, dead or alive.
