# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: nginx
  annotations: {{ toJson .Values.controller.ingressClassResource.annotations }}
spec: {controller: k8s.io/ingress-nginx}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: rke2-ingress-nginx}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: rke2-ingress-nginx}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: rke2-ingress-nginx, namespace: kube-system}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: rke2-ingress-nginx-controller}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: rke2-ingress-nginx}
  template:
    metadata:
      labels: {app.kubernetes.io/name: rke2-ingress-nginx}
    spec:
      serviceAccountName: rke2-ingress-nginx
      containers:
        - name: rke2-ingress-nginx-controller
          image: docker.io/library/traefik:v3.7.1
          args:
            - --entrypoints.web.address=:80
            - --entrypoints.websecure.address=:443
            - --entrypoints.websecure.http.tls=true
            - --global.checknewversion=false
            - --providers.kubernetesingressnginx.watchingresswithoutclass=true
            # As nginx does, and Traefik by itself doesn't.
            - --providers.kubernetesingressnginx.allowsnippetannotations=true
          readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}
          ports:
            - {name: http, containerPort: 80, hostPort: {{ .Values.controller.hostPort.ports.http }}}
            - {name: https, containerPort: 443, hostPort: {{ .Values.controller.hostPort.ports.https }}}
