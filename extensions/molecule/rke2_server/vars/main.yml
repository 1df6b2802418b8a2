# SPDX-License-Identifier: GPL-3.0-or-later
---
rke2_server_version: v1.34.0+rke2r1
rke2_server_artifact_url: http://192.0.2.1:8080/rke2/releases/download
rke2_server_config:
  cni: canal
  node-label: [from=user]
rke2_server_registries:
  configs: {registry.example.com: {auth: {username: robot, password: not-for-logs}}}
rke2_server_files:
  /etc/rancher/rke2/extra/audit.yaml: '{"kind": "Policy", "note": "not-for-logs"}'
rke2_server_manifests:
  molecule: |
    apiVersion: v1
    kind: Namespace
    metadata: {name: molecule}
  chart-rke2-canal: |
    apiVersion: helm.cattle.io/v1
    kind: HelmChartConfig
    metadata: {name: rke2-canal, namespace: kube-system}
    spec: {valuesContent: "{flannel: {iface: eth0}}"}
rke2_server_tls_sans: [api.example.com]
rke2_server_node_ip: "{{ ansible_host }}"
rke2_server_labels:
  disk: ssd
  topology.kubernetes.io/zone: z1
rke2_server_peers: "{{ __peers }}"
__peers:
  - {name: molecule-server1, address: 192.0.2.141}
  - {name: molecule-server2, address: 192.0.2.142}
  - {name: molecule-server3, address: 192.0.2.143}
