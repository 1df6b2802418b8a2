# SPDX-License-Identifier: GPL-3.0-or-later
---
controller:
  hostPort:
    ports: {http: 80, https: 443}
  ingressClassResource:
    annotations: {}
