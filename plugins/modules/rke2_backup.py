#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_backup
short_description: Back up the etcd data, tokens and configuration of an RKE2 cluster
version_added: 1.0.0
description:
  - Takes a snapshot on a live server, and packs it with the cluster's tokens, RKE2's configuration and a
    C(manifest.json) into a tar archive. Begins by removing what a run that was killed has left.
  - The archive is as secret as the cluster itself. It lies in a folder that only root can enter, until it has been
    fetched with M(slipway.cluster.encrypted_copy), and is removed with O(state=absent).
  - The snapshot needs nothing but the server's disk, neither the S3 store nor the C(etcd-snapshot-dir) of RKE2's
    configuration.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes_unseen, slipway.cluster.options.rke2_backup]
attributes:
  idempotent:
    support: partial
    details: [Each run makes a new backup.]
"""

EXAMPLES = r"""
- name: Make a backup
  slipway.cluster.rke2_backup:
    cluster: prod
    node: "{{ inventory_hostname }}"
  register: backup
"""

RETURN = r"""
path:
  description: The archive, or the snapshot, on this machine.
  returned: when one was made
  type: str
manifest:
  description: What it holds; nothing of it is secret.
  returned: when one was made
  type: dict
  sample:
    format: 1
    cluster: prod
    node: prod-server1
    created: "2026-01-31T02:00:00Z"
    version: v1.35.7+rke2r1
    settings: {cluster-cidr: 10.42.0.0/16}
    files: {server/token: {sha256: 0123abcd, size: 109}}
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import option
from ansible_collections.slipway.cluster.plugins.module_utils._node import backup, host
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import DATA_DIR

OPTIONS = {
    "state": option(
        "V(snapshot) takes a snapshot that stays here, and no archive.",
        choices=["present", "absent", "snapshot"],
        default="present",
    ),
    "name": option(
        "What the name of the snapshot begins with. As many are kept of each as C(etcd-snapshot-retention) says."
    ),
    "cluster": option("Name of the cluster, which a restore compares."),
    "node": option("Name of this server, for the manifest.", default=""),
    "folder": option(
        "Folder for the archive, which is made and removed; else C(slipway-backup) in O(data_dir).", "path"
    ),
    "data_dir": DATA_DIR,
}


def make_backup(module: AnsibleModule) -> dict:
    p = module.params
    machine = host.describe(module.run_command, p["data_dir"])
    data_dir = machine["data_dir"]
    folder = Path(p["folder"] or f"{data_dir}/slipway-backup")
    if p["state"] == "absent":
        if module.check_mode:
            return {"changed": folder.exists()}
        return {"changed": bool(backup.clean(module.run_command, machine, data_dir, folder))}
    if module.check_mode:
        return {"changed": True}
    if p["state"] == "snapshot":
        snapshot, problem = backup.keep_snapshot(module.run_command, machine["binary"], data_dir, p["name"])
        if problem:
            module.warn(f"Unable to drop old snapshots {p['name']}-*: {problem}")
        return {"changed": True, "path": str(snapshot)}
    about = {"cluster": p["cluster"], "node": p["node"]}
    path, manifest = backup.make(module.run_command, machine, data_dir, folder, about)
    return {"changed": True, "path": str(path), "manifest": manifest}


def main() -> None:
    run(make_backup, OPTIONS, required_if=[("state", "present", ["cluster"]), ("state", "snapshot", ["name"])])


if __name__ == "__main__":
    main()
