# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. What RKE2, the kubelet and static pods say when they fail, and the way out of each. Pure (Python >= 3.8)."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True)
class Trouble:
    pattern: str
    problem: str
    fix: str


NEW_TOKEN = (
    "on an agent, run again: it then gets a new token. On a server, compare /etc/rancher/rke2/server-token with "
    "that of a live server; delete the wrong file here, stop the service and run again (the role then reads it "
    "from a live server); after a restore put the token that was saved with the snapshot in place"
)
# An agent whose node is gone is refused by its certificate, and RKE2's second try, with the token, sends no request.
NEW_IDENTITY = (
    "on an agent, run site, which gives it a new token and takes its old certificate away. By hand: write a new token "
    "(rke2 token create, on a server) into /etc/rancher/rke2/agent-token, delete client-kubelet.crt and "
    "client-kubelet.key in /var/lib/rancher/rke2/agent, and restart rke2-agent"
)
MEMORY_CGROUP = (
    "boot it with the kernel arguments cgroup_memory=1 cgroup_enable=memory; a Raspberry Pi takes them at the end of "
    "the one line in /boot/firmware/cmdline.txt"
)
# How often a line must have been seen before waiting longer is pointless. Other troubles can pass by themselves.
FATAL_AFTER = {
    "ca_mismatch": 1, "wrong_token": 3, "node_password": 3, "unknown_node": 3, "duplicate_member": 3,
    "removed_member": 1, "critical_mismatch": 2, "missing_profile": 2, "bad_argument": 3, "bad_file": 3,
    "no_runtime": 3, "etcd_damaged": 2, "kubelet_host": 3, "old_processor": 3, "in_a_container": 3,
    "no_memory_cgroup": 2,
}  # fmt: skip

TROUBLES = {
    "ca_mismatch": Trouble(
        r"token CA hash does not match the Cluster CA certificate hash",
        "this machine was a member of another cluster, or the cluster was created anew: the CA differs",
        "see first which cluster answers at `server:`. If that was begun anew by mistake, this machine may hold the "
        "real data: change nothing here, and see 'Quorum lost' in docs/backup.md. If it is the right one, take this "
        "machine out with delete_host (and -e slipway_replace=true), then run site",
    ),
    "wrong_token": Trouble(
        r"bootstrap data already found and encrypted with different token|token is not valid|invalid token format"
        r"|https?://\S*/(?:cacerts|v1-(?:rke2|k3s)/\S+)[^\n]*: 401 Unauthorized|failed to validate token",
        "the cluster does not accept the token of this machine",
        NEW_TOKEN,
    ),
    # A server that has just started says so of good ones, too.
    "token_refused": Trouble(
        r"failed to retrieve configuration from server: not authorized",
        "the cluster does not accept the token or the certificate of this machine",
        NEW_TOKEN,
    ),
    "node_password": Trouble(
        r"Node password rejected|node-passwd entry|unable to verify password for node",
        "the node password was rejected: the cluster still knows another machine under this name",
        "make sure that no other machine has this name, then with the cluster's kubeconfig: kubectl delete node NAME; "
        "kubectl -n kube-system delete secret NAME.node-password.rke2; delete client-kubelet.crt and "
        "client-kubelet.key in /var/lib/rancher/rke2/agent on this machine, which are void then; and run again",
    ),
    "unknown_node": Trouble(
        r"http: ContentLength=\d+ with Body length 0",
        "the cluster has no node NAME any more, so it refuses this machine's certificate, and RKE2 fails to use its "
        "token instead",
        NEW_IDENTITY,
    ),
    "duplicate_member": Trouble(
        r"duplicate node name found",
        "etcd still has a member of this name from an earlier installation of this machine",
        "remove the old member (with the cluster's kubeconfig: kubectl delete node NAME), then run again",
    ),
    "removed_member": Trouble(
        r"member has been permanently removed|data-dir used by this member must be removed",
        "this member was removed from etcd, its data can't be used any more",
        "stop the service, move /var/lib/rancher/rke2/server/db/etcd away on this machine (not db itself, which has "
        "RKE2's snapshots) and run again",
    ),
    "critical_mismatch": Trouble(
        r"critical configuration value mismatch",
        "a setting that must be equal on all servers differs here (rke2_server_config)",
        "run upgrade first, which gives the servers that run what is declared, one by one; or set back cluster-cidr, "
        "service-cidr and cluster-domain, which can't change, or cluster-dns, egress-selector-mode and disable-*",
    ),
    "missing_profile": Trouble(
        r"missing required: user|profile .* requires|kernel parameter value .* expected",
        "the CIS profile's requirements (user etcd, sysctls) are not met",
        "prepare the machine as the profile asks before RKE2 starts (sysctls of rke2-cis-sysctl.conf, user etcd)",
    ),
    "stuck_learner": Trouble(
        r"too many learner members in cluster|Waiting for other members to finish joining etcd cluster",
        "another server is still joining (etcd takes one learner at a time)",
        "see which server that is: kubectl get nodes, EtcdIsVoter=False; finish or remove it. A learner without "
        "progress is dropped by RKE2 after 5 minutes",
    ),
    "unhealthy_cluster": Trouble(
        r"etcdserver: unhealthy cluster|etcdserver: re-configuration failed due to not enough started members",
        "etcd refuses a new member while one of its members is unhealthy",
        "bring the unhealthy server back, or remove it, before joining another",
    ),
    "unreachable": Trouble(
        r"failed to get CA certs|connection refused.*:9345|:9345\S*: (?:dial tcp|EOF)|no route to host",
        "the server named in `server:` does not answer on port 9345",
        "check that a server is up and that TCP 9345, 6443, 2379 and 2380 are open between the machines",
    ),
    "bad_argument": Trouble(
        r"unknown (?:shorthand )?flag: |failed to parse \S+ flag|invalid argument \".*\" for \""
        r"|unrecognized feature gate|cannot set feature gate|unknown 'kubernetes.io' or 'k8s.io' labels"
        r"|failed to validate kubelet configuration|grace period must be specified for the soft eviction"
        r"|invalid Node Allocatable configuration"
        r"|must match public address family|is invalid: metadata\.(?:labels|taints)",
        "a program of Kubernetes refuses an argument that the configuration gives it",
        "correct it in slipway_rke2 (kubelet-arg, kube-apiserver-arg and the like are lists of name=value, without "
        "dashes and blanks), and run again",
    ),
    "bad_file": Trouble(
        r"unable to read admission control configuration|failed to initialize admission|loading audit policy file"
        r"|failed to load kubelet config file|error (?:opening|while parsing) encryption provider configuration"
        r"|(?:Error: |\"command failed\").*no such file or directory",
        "a program of Kubernetes can't use a file that the configuration names",
        "bring the file to the place that the message names, for static pods below /etc/rancher/rke2, correct what is "
        "in it, and run again",
    ),
    "no_runtime": Trouble(
        r"default runtime \S+ was not found|snapshotter cannot be enabled for",
        "containerd can't work as the RKE2 key default-runtime or snapshotter asks, with what this machine has",
        "install the runtime first (nvidia: its driver and the package nvidia-container-toolkit), or choose another",
    ),
    "port_in_use": Trouble(
        r"bind: address already in use",
        "a port that RKE2 needs is taken by another program, or by what is left of an earlier RKE2",
        "see who has it with `ss -tlnp`, and stop that; rke2-killall.sh ends what RKE2 has left",
    ),
    "foreign_address": Trouble(
        r"bind: cannot assign requested address",
        "RKE2 shall listen on an address that this machine doesn't have",
        "compare node-ip in /etc/rancher/rke2/config.yaml with `ip address`",
    ),
    "disk_full": Trouble(
        r"(?<!inotify_add_watch: )[Nn]o space left on device|[Dd]isk quota exceeded",
        "the disk is full",
        "make room below /var/lib/rancher (see `df -h` and `df -i`), or give the machine a larger disk",
    ),
    "etcd_full": Trouble(
        r"mvcc: database space exceeded|alarm:NOSPACE",
        "etcd's database has reached its quota, and takes no more writes",
        "delete what fills it, compact and defragment it, and disarm the alarm with etcdctl; or raise "
        "quota-backend-bytes in etcd-arg",
    ),
    "etcd_damaged": Trouble(
        r"walpb: crc mismatch|failed to recover v3 backend from snapshot|freepages: failed to get all reachable pages"
        r"|snap: (?:crc mismatch|snapshot file doesn't exist)",
        "etcd's data on this machine is damaged, as after a power cut",
        "take this server out with delete_host (and -e slipway_replace=true), then run site; if it is the only one, "
        "restore a backup",
    ),
    "etcd_stranger": Trouble(
        r"cluster ID mismatch|has already been bootstrapped|member count is unequal",
        "etcd's data on this machine belongs to another cluster than the other members'",
        "take this server out with delete_host (and -e slipway_replace=true), then run site",
    ),
    "kubelet_host": Trouble(
        r"running with swap on is not supported|cgroup v1 support is|not to run on a host using cgroup v1"
        r"|failed to find (?:cpu|cpuset|pids) cgroup|invalid kernel flag: |no default routes found",
        "the machine lacks what the kubelet needs: swap off, control groups of version 2, kernel settings, a default "
        "route",
        "site prepares the machine; a system without control groups of version 2 has to be replaced",
    ),
    "no_memory_cgroup": Trouble(
        r"[Ff]ailed to find memory cgroup",
        "the kernel has no control group for memory, as on a Raspberry Pi",
        MEMORY_CGROUP,
    ),
    "no_images": Trouble(
        r"failed to (?:pull|resolve) (?:and unpack )?image|failed to extract runtime image|failed to get runtime image",
        "container images can't be fetched",
        "see that the machine reaches the registry (slipway_rke2.registries, slipway_proxy), or use slipway_mirror",
    ),
    "registry_unknown": Trouble(
        r"/v2/.*certificate signed by unknown authority",
        "the registry's certificate comes from a CA that this machine doesn't know",
        "name the CA's certificate as tls.ca_file of that registry in slipway_rke2.registries.configs",
    ),
    "proxy_silent": Trouble(
        r"proxyconnect tcp: ",
        "the proxy doesn't answer",
        "see that the machine reaches slipway_proxy.url; what needs no proxy belongs in slipway_proxy.no_proxy",
    ),
    "watches": Trouble(
        r"too many open files|inotify_add_watch: no space left on device",
        "the kernel's limit of files, or of watches on them, is reached",
        "raise fs.inotify.max_user_instances, fs.inotify.max_user_watches or fs.file-max in slipway_node.sysctls",
    ),
    "no_memory": Trouble(
        r"Out of memory: Killed process|Failed with result 'oom-kill'",
        "the machine has too little memory, and the kernel ends programs for that",
        "give its class more memory",
    ),
    "old_processor": Trouble(
        r"CPU does not support x86-64-v\d",
        "the VM's CPU type is older than its programs need",
        "set cpu: host, or x86-64-v3, for its class, and restart the VM",
    ),
    "in_a_container": Trouble(
        r"open /dev/kmsg: (?:no such file|operation not permitted)",
        "the machine is a container, without the rights that the kubelet needs",
        "use a virtual machine",
    ),
    "ended": Trouble(
        r"certificate has expired or is not yet valid.* is after ",
        "a certificate has ended, or this clock is ahead",
        "compare `date -u` on two machines; if it is right, see 'Certificates have ended' in docs/runbooks.md",
    ),
    "clock": Trouble(
        r"certificate has expired or is not yet valid(?!.* is after )",
        "a certificate is not valid at this machine's time",
        "check the clock of this machine and of the servers",
    ),
}


def diagnose(text: str) -> list[tuple[str, int]]:
    """The known troubles in a piece of journal, with how many lines tell of each; the definite ones first."""
    lines = text.splitlines()
    hits = [(key, sum(bool(re.search(each.pattern, line)) for line in lines)) for key, each in TROUBLES.items()]
    return sorted((hit for hit in hits if hit[1]), key=lambda hit: not is_fatal(hit))


def is_fatal(hit: tuple[str, int]) -> bool:
    return hit[0] in FATAL_AFTER and hit[1] >= FATAL_AFTER[hit[0]]


def explain(hits: Iterable[tuple[str, int]], node: str) -> str:
    found = [TROUBLES[key] for key, dummy in hits]
    return "; ".join(f"{each.problem}. Way out: {each.fix}".replace("NAME", node) for each in found)
