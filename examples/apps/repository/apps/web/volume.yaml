# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: web}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
