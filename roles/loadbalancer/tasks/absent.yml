# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Switch keepalived and haproxy off, and remove their files
  slipway.cluster.host_settings:
    absent: true
