# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. What the modules share that ask a live server (Python >= 3.8)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from .._common.options import option
from .kubectl import Kubectl

DATA_DIR = option("The data directory of RKE2 or k3s, where it is not the usual one.", "path")
SERVER_OPTIONS = {
    "data_dir": DATA_DIR,
    "kubeconfig": option("Another kubeconfig than the administrator's, which each server has.", "path"),
    "kubectl": option("Another C(kubectl) than the distribution's own.", "path"),
}


def kubectl_of(module: AnsibleModule) -> Kubectl:
    p = module.params
    return Kubectl(module.run_command, data_dir=p["data_dir"], kubeconfig=p["kubeconfig"], kubectl=p["kubectl"])
