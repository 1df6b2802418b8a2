# SPDX-License-Identifier: GPL-3.0-or-later
"""What `configure` refuses by the file that `provision` has written, without a way to Proxmox VE."""

from __future__ import annotations

import json

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.hosts import inventory_document
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public

from tests.play import run_play
from tests.unit.spec_check.example import REMOVE, changed

GIT = {"tool": "flux", "source": {"url": "http://127.0.0.1:9/apps.git"}}


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"ingress_migration": "beside"}, "the cluster is at no stage"),
        ({"distribution": "k3s", "rke2": REMOVE}, "prod runs RKE2, and can't change that"),
        ({"gitops": GIT}, "slipway_gitops.source"),
    ],
    ids=["stage", "distribution", "git"],
)
@pytest.mark.parametrize("record", [{}, {"rke2_version": "v1.35.7+rke2r1"}], ids=["new", "built"])
def test_refused(tmp_path, changes, words, record):
    state = {"hosts": [], "connected": [], "host_keys": {}, "record": record}
    file = tmp_path / "machines.yml"
    file.write_text(json.dumps(inventory_document(state, public(changed()))))
    given = changed(inventory_file=str(file), release_check=False, **changes)
    done = run_play(tmp_path, "slipway.cluster.configure", "-e", json.dumps(given))
    assert done.returncode != 0
    assert words in done.stdout, done.stdout
