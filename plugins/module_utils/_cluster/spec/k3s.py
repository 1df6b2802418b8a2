# SPDX-License-Identifier: GPL-3.0-or-later
"""What k3s takes in config.yaml, and what it brings. RKE2 is built on it, so most is in rke2_keys.py already.

From k3s-io/k3s, pkg/cli/cmds; tests/e2e/k3s/test_k3s_source.py compares the two.
"""

from __future__ import annotations

# Keys that RKE2 doesn't take, in the notation of rke2_keys.py. Since when k3s has them is not known here.
TABLE = """
agent bool 24-37 hidden: disable-apiserver-lb
both bool 24-37: docker prefer-bundled-bin rootless
both string 24-37: flannel-cni-conf flannel-conf flannel-iface image-service-endpoint vpn-auth vpn-auth-file
server bool 24-37: cluster-init kine-tls
server bool 24-37 must-match: disable-helm-controller disable-network-policy flannel-external-ip flannel-ipv6-masq
server int 24-37: advertise-port apiserver-port https-listen-port supervisor-port
server string 24-37: apiserver-bind-address default-local-storage-path
server string 24-37 must-match values=vxlan,host-gw,wireguard-native,none: flannel-backend
server stringSlice 24-37 hidden: kube-cloud-controller-arg kube-controller-arg
"""
# Keys of RKE2 that k3s doesn't take, as a regular expression.
LACKS = (
    r"audit-policy-file|cloud-.*|cni|control-plane-.*|enable-servicelb|.*-extra-(env|mount)|(etcd|kube-.*|runtime)-image"
    r"|ingress-controller|kubelet-path|multi-cluster-cidr|node-name-from-.*|pod-security-.*|prime|profile"
)
INSTEAD = {
    "cni": "set flannel-backend: none and disable-network-policy: true, and bring a network by slipway_k3s.manifests",
    "enable-servicelb": "leave it out: it is on unless the key disable names servicelb",
    "ingress-controller": "leave it out: Traefik comes unless the key disable names traefik",
}
MANAGED = {
    "leave it out: slipway sets it on every server, so that the cluster can grow": "cluster-init",
    "leave it out: load balancers and nodes look for the servers at port 6443":
        "advertise-port apiserver-bind-address apiserver-port https-listen-port supervisor-port",
    "leave it out: pods are stopped and cleaned up as those of root and of k3s's own containerd": "docker rootless",
    "put it into a file of slipway_k3s.files, and name that by vpn-auth-file: config.yaml holds no secret": "vpn-auth",
}  # fmt: skip
# What the key disable takes, and those of them that are charts.
PARTS = ("coredns", "local-storage", "metrics-server", "runtimes", "servicelb", "traefik")
CHARTS = ("traefik", "traefik-crd")
# UDP, between all nodes.
OVERLAY_PORTS = {"vxlan": 8472, "wireguard-native": 51820}
