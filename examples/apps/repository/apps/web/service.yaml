# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: web
  annotations: {metallb.io/loadBalancerIPs: 192.0.2.230}
spec:
  type: LoadBalancer
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
