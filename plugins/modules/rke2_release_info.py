#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rke2_release_info
short_description: Resolve a version of RKE2 or k3s, or a channel, and check its availability
version_added: 1.0.0
description:
  - Resolves a channel by following its redirect, and reads the release's list of checksums. So a wrong version, a wrong
    channel and an unreachable mirror are told apart before any machine is touched.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.reads, slipway.cluster.options.rke2_release_info]
"""

EXAMPLES = r"""
- name: What is stable today?
  slipway.cluster.rke2_release_info:
    channel: stable
  delegate_to: localhost
"""

RETURN = r"""
version:
  description: The release.
  returned: success
  type: str
minor:
  description: Its Kubernetes minor.
  returned: success
  type: str
channel:
  description: The channel that led to it; null when the version was given.
  returned: success
  type: str
artifacts:
  description: The C(url) and C(sha256) of the file to install, by architecture.
  returned: success
  type: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import RKE2
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import doing
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, items, option
from ansible_collections.slipway.cluster.plugins.module_utils._node import release

OPTIONS = {
    "version": option("Version to look for, such as V(v1.35.7+rke2r1)."),
    "channel": option("Channel to resolve when there is no O(version), such as V(stable), V(latest) or V(v1.35)."),
    "channel_url": option("Base URL of the channel server.", default=RKE2.channel_url),
    "artifact_url": option(
        "Base URL of the releases; the version follows, with its C(+) as C(%2B).", default=RKE2.artifact_url
    ),
    "architectures": option(
        "Architectures that the release must have.",
        "list",
        elements="str",
        choices=["amd64", "arm64"],
        default=["amd64"],
    ),
    "files": items("URLs of more files that have to be there, such as archives of container images on a mirror."),
    "validate_certs": flag("Whether to check the servers' certificates.", True),
    "ca_path": option("File with the CA certificates of a mirror.", "path"),
    "timeout": option("Seconds that one request may take.", "float", default=20.0),
}


def find_release(module: AnsibleModule) -> dict:
    p = module.params
    with doing("find the release"):
        return _find(p)


def _find(p: Mapping[str, Any]) -> dict:
    web = release.connect(p["timeout"], p["validate_certs"], p["ca_path"])
    if p["version"]:
        version = release.check_version(p["version"])
    else:
        version = release.resolve_channel(web, p["channel"], p["channel_url"])
    artifacts = release.find_artifacts(web, version, p["artifact_url"], p["architectures"])
    release.find_files(web, p["files"])
    return {
        "version": version,
        "minor": release.minor_of(version),
        "channel": None if p["version"] else p["channel"],
        "artifacts": artifacts,
    }


def main() -> None:
    run(find_release, OPTIONS, required_one_of=[("version", "channel")])


if __name__ == "__main__":
    main()
