# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault in an otherwise healthy cluster is reported once, with its severity and the right hint."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.document import cluster_status
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.problems import problems_of
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.text import status_text

from tests.unit.status.example import AT, looks

AGENT = "prod-agent1"
FLUX = {"name": "flux", "summary": "", "repository": "https://git.example.com/a.git", "problems": ["no route"]}
METALLB = {"name": "metallb", "summary": "", "repository": "", "problems": ["0 of 1 pods are ready"]}
REPLAY = {"name": AGENT, "used_by": "192.0.2.41", "refused": ["192.0.2.66"]}
INSTALL = {"state": "installing", "stage": "writing", "percent": 40, "why": ""}


def status_with(changes: dict) -> dict:
    """Return the status of a healthy cluster with values replaced. A path starts with a section or with `agent`."""
    document = cluster_status(looks())
    sections = {**document, "agent": next(row for row in document["machines"] if row["name"] == AGENT)}
    for path, value in changes.items():
        *parents, key = path.split(".")
        place = sections if parents else document
        for parent in parents:
            place = place[parent]
        assert key in place, path
        place[key] = value
    document["problems"] = problems_of(document)
    return document


@pytest.mark.parametrize(
    ("changes", "grade", "about", "hint"),
    [
        ({"boot_server.problem": "timeout"}, "attention", "boot server", "setup_control_server"),
        ({"boot_server.replays": [REPLAY]}, "attention", AGENT, "replace"),
        ({"proxmox.uncompared": "403"}, "attention", "hardware", "site"),
        ({"restoring": "prod.tar.age"}, "trouble", "restore", "restore"),
        ({"kubernetes.available": False}, "attention", "Kubernetes", "etcd"),
        ({"kubernetes.available": False, "endpoint.servers": []}, "trouble", "Kubernetes", "prod-server1"),
        ({"endpoint.answers": False, "endpoint.mode": "external"}, "trouble", "end point", "6443"),
        ({"endpoint.answers": False, "endpoint.mode": "servers"}, "trouble", "end point", "slipway-watch-api"),
        ({"agent.install": INSTALL}, "trouble", AGENT, "site"),
        ({"agent.install": {**INSTALL, "state": "failed", "why": "no disk"}}, "trouble", AGENT, "reinstall_host"),
        ({"agent.power": "unknown", "agent.pve_node": "pve2"}, "trouble", AGENT, "pve2"),
        ({"agent.services": {"rke2-agent": "failed"}}, "trouble", AGENT, "journalctl -u rke2-agent"),
        ({"agent.node.ready": False}, "trouble", AGENT, "repair"),
        ({"agent.node.network": False}, "trouble", AGENT, "manifests"),
        ({"agent.node.voter": False}, "trouble", AGENT, "learner"),
        ({"agent.node.unschedulable": True}, "attention", AGENT, f"uncordon {AGENT}"),
        ({"agent.state": "leaving"}, "attention", AGENT, "delete_host"),
        ({"certificates.api": "2026-12-01T00:00:00Z"}, "trouble", "certificates", "runbooks"),
        ({"images": [{"name": "node", "version": "v1.34.1+rke2r1"}]}, "attention", "image node", "bake"),
        ({"addons.installed": [FLUX]}, "trouble", "flux", "slipway_gitops_reset"),
        ({"addons.installed": [METALLB]}, "trouble", "metallb", "site"),
        ({"addons.refusals": ["address in use"]}, "attention", "add-ons", "fail"),
        ({"addons.notes": ["another branch"]}, "attention", "add-ons", "leaves"),
    ],
)
def test_one_fault(changes, grade, about, hint):
    document = status_with(changes)
    (problem,) = document["problems"]
    assert (problem["grade"], problem["about"]) == (grade, about)
    assert hint in problem["fix"]
    assert about in status_text(document)


@pytest.mark.parametrize(("stale", "grades"), [(False, ["attention"]), (True, ["trouble", "attention"])])
def test_a_node_may_be_down_only_while_kured_holds_a_current_lock(stale, grades):
    lock = {"node": AGENT, "since": AT, "stale": stale}
    problems = status_with({"agent.node.ready": False, "locks.reboot": lock})["problems"]
    assert [problem["grade"] for problem in problems] == grades
