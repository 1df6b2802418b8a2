#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_install_info
short_description: Report the RKE2 or k3s installation of a host
version_added: 1.0.0
description: Reads version, services and configuration of whichever the host has.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.reads, slipway.cluster.options.rke2_install_info]
"""

EXAMPLES = r"""
- name: See what is installed here
  slipway.cluster.rke2_install_info:
  register: host
"""

RETURN = r"""
host:
  description:
    - The machine. C(arch) is null when RKE2 is not released for it, C(cgroup) in a container, C(version) without RKE2.
    - C(complete) tells whether the binary and its units are all in place, C(tokens) only which files there are.
    - C(config.sha256) and C(config.mtime) are about all that RKE2 reads at a start, C(config.beside) included.
    - C(config.in_unit) means that k3s's own installer has left settings in the service's unit.
    - C(etcd_given_up) means that RKE2 moves the data of etcd away at its next start, and joins anew.
  returned: success
  type: dict
  sample:
    distribution: rke2
    data_dir: /var/lib/rancher/rke2
    arch: amd64
    machine: x86_64
    cgroup: 2
    prefix: /usr/local
    binary: /usr/local/bin/rke2
    version: v1.35.7+rke2r1
    complete: true
    uninstall: /usr/local/bin/rke2-uninstall.sh
    services: {rke2-server: {exists: true, enabled: true, active: active, running: true}}
    config: {exists: true, sha256: 0123abcd, mtime: 1750000000.0, beside: [], server: "https://192.0.2.10:9345"}
    manifests: {chart-rke2-canal: 0123abcd}
    etcd_data: true
    etcd_given_up: false
    node_password: true
    tokens: {server: true, agent: true}
distribution:
  description: Names, paths and ports of the host's distribution; on an empty host, of that of O(version).
  returned: success
  type: dict
release:
  description: What has to be done for O(version), and where it comes from. A member C(keeps) its version.
  returned: with O(version)
  type: dict
  sample: {due: false, needed: false, keeps: "", refusal: "", start: false}
lacking_names:
  description: Those of O(names) that the certificate is not for; none on a machine that has no API server.
  returned: success
  type: list
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import DISTRIBUTIONS, distribution_of
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import certificates, host
from ansible_collections.slipway.cluster.plugins.module_utils._node.module import DATA_DIR

OPTIONS = {
    "data_dir": DATA_DIR,
    "names": items("Names and addresses that the certificate of a server's API should be for; see RV(lacking_names)."),
    "version": option("A release that the machine should have; see RV(release)."),
    "upgrade": flag("Whether a member gets another O(version) than it has."),
    "artifact_url": option("Base URL of the releases, if not that of the distribution.", default=""),
}


def describe_installation(module: AnsibleModule) -> dict:
    p = module.params
    found = host.describe(module.run_command, p["data_dir"], distribution_of(p["version"] or ""))
    lacking = certificates.lacking(found["data_dir"], p["names"])
    result = {"host": found, "distribution": DISTRIBUTIONS[found["distribution"]]._asdict(), "lacking_names": lacking}
    if p["version"]:
        result["release"] = host.release(found, p["version"], p["upgrade"], p["artifact_url"])
    return result


def main() -> None:
    run(describe_installation, OPTIONS)


if __name__ == "__main__":
    main()
