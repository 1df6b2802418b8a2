#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Take k3s off this machine, with its configuration, its data and the local volumes. The cluster is not told.
[ "$(id -u)" -eq 0 ] || exec sudo "$0"
bin=$(dirname "$0")

[ ! -x "$bin/k3s-killall.sh" ] || "$bin/k3s-killall.sh"
for unit in k3s k3s-agent; do
    systemctl disable "$unit" 2>/dev/null
    systemctl reset-failed "$unit" 2>/dev/null
    rm -f "/etc/systemd/system/$unit.service" "/etc/systemd/system/$unit.service.env"
done
systemctl daemon-reload
rm -rf --one-file-system /etc/rancher/k3s /etc/rancher/node /var/lib/kubelet \
    /var/log/pods /var/log/containers "${K3S_DATA_DIR:-/var/lib/rancher/k3s}" /etc/fapolicyd/rules.d/80-k3s.rules
# These folders may hold podman's network, too.
find /etc/cni/net.d /opt/cni/bin -maxdepth 1 -regextype posix-extended -regex '.*(calico|cilium|flannel|multus).*' \
    -exec rm -r {} + 2>/dev/null
rmdir /etc/rancher /var/lib/rancher /etc/cni/net.d /etc/cni /opt/cni/bin /opt/cni 2>/dev/null
# Links to it, such as kubectl, are from k3s's own installer.
find "$bin" -maxdepth 1 -lname k3s -delete
rm -f "$bin/k3s" "$bin/k3s-killall.sh" "$bin/k3s-agent-uninstall.sh" "$0"
