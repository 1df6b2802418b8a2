# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes that would be lost with their hosts."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node.addon_rules import bound_volumes

from tests.unit.cluster.test_deletion import plan

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
LABELS = {name: {HOST: name, ZONE: zone} for name, zone in {"a1": "pve1", "a2": "pve2"}.items()}


def volume(key, *values, kind="matchExpressions"):
    terms = [{kind: [{"key": key, "operator": "In", "values": list(values)}]}]
    spec = {"capacity": {"storage": "8Gi"}, "claimRef": {"namespace": "shop", "name": "db"}}
    spec.update({"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}} if key else {})
    return {"metadata": {"name": "pvc-1"}, "spec": spec, "status": {"phase": "Bound"}}


@pytest.mark.parametrize(
    ("item", "leaving", "is_lost"),
    [
        (volume(HOST, "a1"), ["a1"], True),
        (volume("metadata.name", "a1", kind="matchFields"), ["a1"], True),
        (volume(HOST, "a1"), ["a2"], False),
        (volume(HOST, "a1", "a2"), ["a1"], False),
        (volume(HOST, "a1", "a2"), ["a1", "a2"], True),
        (volume(HOST, "gone"), ["a1"], False),
        (volume(ZONE, "pve1"), ["a1"], False),
        (volume(""), ["a1", "a2"], False),
    ],
)
def test_only_a_volume_that_no_other_node_can_use_is_lost(item, leaving, is_lost):
    assert bool(bound_volumes([item], LABELS, leaving)) is is_lost


def test_the_refusal_names_claim_size_and_way_out():
    refusal = plan("agent1", volumes=bound_volumes([volume(HOST, "a1")], LABELS, ["a1"]))["refusal"]
    assert "shop/db (8Gi on a1)" in refusal and "slipway_accept_volume_loss" in refusal
