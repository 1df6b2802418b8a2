# SPDX-License-Identifier: GPL-3.0-or-later
"""What the collection says of k3s, against k3s's own source."""

from __future__ import annotations

import re

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec import k3s
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_config import KEYS_OF
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import K3S

from tests.lab.rke2 import k3s_source

pytestmark = [pytest.mark.lab, pytest.mark.long]
# RKE2 has taken these from releases of k3s that are newer than that source.
NEWER = {"etcd-snapshot-restrictions", "helm-controller-arg", "write-kubeconfig-name"}


def test_the_keys_are_its_flags():
    ours = {name: (key.kind, key.type) for name, key in KEYS_OF["k3s"].items() if name not in NEWER}
    assert ours == k3s_source.flags()


def test_parts_and_servers_are_those_that_it_names():
    parts = re.search(r'DisableItems = "(.*)"', k3s_source.read("pkg/cli/cmds/stage.go"))[1]
    assert sorted(parts.split(", ")) == list(k3s.PARTS)
    assert re.findall(r"^  name: (.*)", k3s_source.read("manifests/traefik.yaml"), re.M)[::-1] == list(k3s.CHARTS)
    installer = k3s_source.read("install.sh")
    assert K3S.channel_url in installer
    assert K3S.artifact_url.removesuffix("/download") in installer
