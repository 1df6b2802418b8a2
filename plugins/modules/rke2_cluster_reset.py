#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_cluster_reset
short_description: Reset etcd to one server, from a backup or its own data
version_added: 1.0.0
description:
  - Runs C(rke2 server --cluster-reset) with a deadline and looks for its confirmation.
  - With O(archive), etcd's data, the tokens and the certificate authorities become those of the backup. RKE2 keeps the
    former data of etcd as C(etcd-old-*). Without, the machine keeps its data and only forgets the other members, which
    is the way out when the majority of the servers is lost.
  - Every server of the cluster has to be stopped before. Check mode checks all that can be checked while they run.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes_unseen, slipway.cluster.options.rke2_cluster_reset]
attributes:
  idempotent:
    support: partial
    details: [Each run resets the cluster again.]
"""

EXAMPLES = r"""
- name: Go on alone with the data that this server has
  slipway.cluster.rke2_cluster_reset:
"""

RETURN = r"""
manifest:
  description: What the backup holds, as M(slipway.cluster.rke2_backup) returns it.
  returned: with O(archive)
  type: dict
confirmation:
  description: RKE2's closing words.
  returned: when it was reset
  type: str
"""

import shutil
import tempfile
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import DISTRIBUTIONS
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import doing
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import option
from ansible_collections.slipway.cluster.plugins.module_utils._node import bundle, host, reset
from ansible_collections.slipway.cluster.plugins.module_utils._node.kubectl import KubeError
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import DATA_DIR

OPTIONS = {
    "archive": option("Archive of M(slipway.cluster.rke2_backup) on this machine.", "path"),
    "state": option(
        "V(absent) removes the archive with the folder that it lies in.", choices=["reset", "absent"], default="reset"
    ),
    "timeout": option("Seconds that the reset may take.", "int", default=900),
    "data_dir": DATA_DIR,
}


def reset_cluster(module: AnsibleModule) -> dict:
    p = module.params
    archive = Path(p["archive"]) if p["archive"] else None
    if p["state"] == "absent":
        there = archive is not None and archive.parent.exists()
        if there and not module.check_mode:
            shutil.rmtree(archive.parent)
        return {"changed": there}
    manifest = None
    if archive:
        with doing(f"restore {archive}"), archive.open("rb") as stream:
            manifest = bundle.check(stream)
    machine = host.describe(module.run_command, p["data_dir"])
    data_dir = Path(machine["data_dir"])
    problems = reset.refusals(machine, Path(DISTRIBUTIONS[machine["distribution"]].config_dir), manifest)
    if problems:
        raise KubeError("restore the cluster on this server", "; ".join(problems))
    result = {"changed": True, **({"manifest": manifest} if manifest else {})}
    if module.check_mode:
        return result
    # Of its own: the module of a run that was killed may still be at work, and cleans up when it ends.
    folder = Path(tempfile.mkdtemp(prefix="slipway-reset.", dir=archive.parent if archive else data_dir))
    try:
        if archive:
            bundle.unpack(archive, folder)
        closing = reset.reset(module.run_command, machine, data_dir, folder, bool(archive), p["timeout"])
    finally:
        shutil.rmtree(folder)
    return {**result, "confirmation": closing}


def main() -> None:
    run(reset_cluster, OPTIONS, required_if=[("state", "absent", ["archive"])])


if __name__ == "__main__":
    main()
