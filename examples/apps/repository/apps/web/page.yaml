# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: v1
kind: ConfigMap
metadata: {name: page, namespace: web}
data:
  index.html: Hello from git
