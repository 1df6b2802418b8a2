# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: v1
kind: Namespace
metadata: {name: web}
