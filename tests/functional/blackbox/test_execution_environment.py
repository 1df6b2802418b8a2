# SPDX-License-Identifier: GPL-3.0-or-later
"""The example's execution environment can install the collection. Building the image itself would need a registry."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

from tests.blackbox import artifacts
from tests.blackbox.pages import TOP

BIN = Path(sys.executable).parent


def test_the_build_context_installs_the_collection(tmp_path):
    project = shutil.copytree(TOP / "examples/awx-project", tmp_path / "project")
    shutil.copy(artifacts.build_tarball(), project / "slipway-cluster.tar.gz")
    environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "LANG": "C.UTF-8"}

    subprocess.run([BIN / "ansible-builder", "create"], cwd=project, env=environment, check=True)

    # The image's Galaxy stage runs this command in a copy of _build.
    containerfile = next((project / "context").glob("*file")).read_text()
    assert "COPY _build /build\nWORKDIR /build\n" in containerfile
    install = [BIN / "ansible-galaxy", "collection", "install", "-r", "requirements.yml", "-p", tmp_path / "installed"]
    subprocess.run(install, cwd=project / "context/_build", env=environment, stdin=subprocess.DEVNULL, check=True)
    assert (tmp_path / "installed/ansible_collections/slipway/cluster/playbooks/site.yml").exists()
