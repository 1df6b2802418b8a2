# SPDX-License-Identifier: GPL-3.0-or-later
# The control server is the only machine that has to be there before.
---
control_server:
  hosts:
    control1:
      ansible_host: 192.0.2.5
      ansible_user: root # or one who may use sudo without a password
