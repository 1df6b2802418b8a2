# SPDX-License-Identifier: GPL-3.0-or-later
# A page from git, and at /since the time of its first start from a volume; at 192.0.2.230 and as https://web.example.com.
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: web}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      # A local volume binds its pod to one node; let that be no server.
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: DoesNotExist}]
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: docker.io/rancher/mirrored-library-busybox:1.37.0
          command: [sh, -c, "[ -e /data/since ] || date >/data/since; ln -sf /page/index.html /data; httpd -f -p 8080 -h /data"]
          volumeMounts: [{name: page, mountPath: /page}, {name: data, mountPath: /data}]
      volumes:
        - {name: page, configMap: {name: page}}
        - {name: data, persistentVolumeClaim: {claimName: data}}
