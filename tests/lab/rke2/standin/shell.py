# SPDX-License-Identifier: GPL-3.0-or-later
"""What tells the shell of RKE2 from that of k3s. The release's version chooses one."""

from __future__ import annotations

from typing import NamedTuple

from .version import VERSION


class Shell(NamedTuple):
    name: str
    register_port: int
    # Where kube-apiserver itself listens. With another port than 6443, the supervisor stands in front of it there.
    api_port: int
    # The link to the programs that the first start unpacks, below the data directory.
    programs: str
    # etcd, the API server and the kubelet are the service itself: they end with it, and write into its journal.
    embedded: bool
    # Without cluster-init or server, it takes no etcd.
    has_sqlite: bool


SHELLS = {
    "rke2": Shell("rke2", 9345, 6443, "bin", embedded=False, has_sqlite=False),
    "k3s": Shell("k3s", 6443, 6444, "data/current/bin", embedded=True, has_sqlite=True),
}
SHELL = SHELLS["k3s" if "+k3s" in VERSION else "rke2"]
NAME = SHELL.name
