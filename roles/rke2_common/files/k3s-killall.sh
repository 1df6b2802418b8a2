#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Stop k3s and all its pods, and take their mounts and network away. Data stay.
[ "$(id -u)" -eq 0 ] || exec sudo "$0"

end() {
    children=$(cat /proc/"$1"/task/*/children 2>/dev/null)
    kill -KILL "$1" 2>/dev/null
    for child in $children; do end "$child"; done
}

systemctl stop k3s k3s-agent
# Docker's containers have shims too, with another socket.
grep -lax /run/k3s/containerd/containerd.sock /proc/[0-9]*/cmdline --null-data 2>/dev/null | cut -d/ -f3 | while read -r shim; do
    if grep -q ^containerd-shim "/proc/$shim/comm"; then end "$shim"; fi
done
findmnt --list --noheadings --output TARGET | grep -E '^(/run/k3s/|/run/netns/cni-|/var/lib/kubelet/)' | sort --reverse |
    while IFS= read -r path; do umount --lazy "$path"; done
rm -rf --one-file-system /run/k3s /run/flannel /run/netns/cni-* /var/lib/cni
for link in cni0 flannel.1 flannel-v6.1 flannel-wg flannel-wg-v6 kube-ipvs0; do ip link delete "$link" 2>/dev/null; done
for table in 'ip kube-proxy' 'ip6 kube-proxy' 'ip flannel-ipv4' 'inet cni_hostport'; do nft "delete table $table" 2>/dev/null; done
# k3s brings iptables for machines that have none.
PATH=$PATH:${K3S_DATA_DIR:-/var/lib/rancher/k3s}/data/current/bin/aux
for tool in iptables ip6tables; do
    if command -v "$tool-save" >/dev/null; then "$tool-save" | grep -vE 'KUBE-|CNI-|FLANNEL|flannel' | "$tool-restore"; fi
done
exit 0
