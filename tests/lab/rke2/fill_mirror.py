# SPDX-License-Identifier: GPL-3.0-or-later
"""Fill the lab's mirror for a release of RKE2. The list of files is the one that the `mirror` playbook uses.

Usage: python -m tests.lab.rke2.fill_mirror URL

This is separate from releases.py because it imports the collection, which needs the tests' Python environment.
"""

from __future__ import annotations

import hashlib
import sys
from pathlib import Path

from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.mirror import mirror_content
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public

from tests.lab.kubernetes import images, store
from tests.lab.machines.host import LabError
from tests.lab.rke2 import releases


def release_files(version: str) -> list[str]:
    """Return the names of the release's files that a mirror must have."""
    content = mirror_content(public(releases.CLUSTER_VARIABLES), version)
    return [file["url"].rpartition("/")[2] for file in content["files"]]


def write_image_archives(version: str) -> None:
    """Write the container images that nodes expect on a mirror besides the release's own, such as that of `verify`.

    The `mirror` playbook copies them from a registry. Here they are the lab's images of the same names.
    """
    for entry in mirror_content(public(releases.CLUSTER_VARIABLES), version)["images"]:
        archive = images.archive({entry["image"]: images.IMAGES[entry["image"]]}, store.store_path())
        path = releases.served() / entry["archive"]
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(archive)
        Path(f"{path}.sha256").write_text(f"{hashlib.sha256(archive).hexdigest()}  {path.name}\n")


def main(url: str) -> None:
    try:
        release = releases.find(url)
        releases.fetch(release, release_files(release.version))
    except LabError as error:
        sys.exit(f"lab: {error}")
    write_image_archives(release.version)


if __name__ == "__main__":
    main(*sys.argv[1:])
