#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops everything of the stand-in on this machine: service, kubelet and "static pods"; data stays.
[ "$(id -u)" -eq 0 ] || exec sudo --preserve-env=RKE2_DATA_DIR "$0" "$@"
set -x
data_dir=${RKE2_DATA_DIR:-/var/lib/rancher/rke2}
pods=/run/rke2-standin/pods

for service in rke2-server rke2-agent; do
    systemctl stop "$service.service" 2>/dev/null || true
done
# One record per process, with the start time: a pid that was given to another program meanwhile is left alone.
python3 - "$pods" <<'PYTHON'
import json, os, pathlib, signal, sys, time

def ticks(pid):
    try:
        text = pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return None
    fields = text.rpartition(")")[2].split()
    return None if fields[0] in ("Z", "X") else fields[19]

for path in pathlib.Path(sys.argv[1]).glob("*.json"):
    record = json.loads(path.read_text())
    if ticks(record["pid"]) == record["ticks"]:
        os.kill(record["pid"], signal.SIGKILL)
        deadline = time.monotonic() + 10
        while ticks(record["pid"]) == record["ticks"] and time.monotonic() < deadline:
            time.sleep(0.05)
    path.unlink()
PYTHON
# Containers outlive the service: what runs in them, their shims, and what was mounted for them.
if [ -e /sys/fs/cgroup/kubepods/cgroup.kill ]; then
    echo 1 >/sys/fs/cgroup/kubepods/cgroup.kill
fi
pkill -KILL -f 'containerd-shim-runc-v2 -namespace k8s.io'
awk '$2 ~ "^(/run/k3s|/run/netns/cni-|/var/lib/kubelet/)" {print $2}' /proc/self/mounts | sort -r | xargs -r umount -l
rm -rf /run/k3s /run/netns/cni-* /var/lib/cni
for table in 'ip kube-proxy' 'ip6 kube-proxy' 'ip flannel-ipv4' 'inet cni_hostport'; do
    nft "delete table $table" 2>/dev/null || true
done
rm -rf "$data_dir"/agent/pod-manifests/*.yaml "$pods" /tmp/hollow-kubelet.*
for link in cni0 flannel.1 flannel-v6.1; do
    ip link delete "$link" 2>/dev/null || true
done
# The kubelet code writes a few chains of its own into the machine's network namespace.
for tables in iptables ip6tables; do
    if command -v "$tables-save" >/dev/null; then
        "$tables-save" | grep -v -E 'KUBE-|CNI-|cali|CILIUM_|flannel' | "$tables-restore"
    fi
done
exit 0
