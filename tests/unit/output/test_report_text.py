# SPDX-License-Identifier: GPL-3.0-or-later
"""The optional sections and notes of the final report."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.report import (
    report_notes,
    report_text,
    size_text,
)

REPORT = {
    "verb": "site", "cluster": "prod", "check_mode": False, "seconds": [], "machines": [], "failed": [], "nodes": [],
    "vip": {"moves": [], "holder": "", "address": "192.0.2.10"}, "notes": [], "kubeconfig": "", "next": [],
    "foreign": [], "api_url": "https://192.0.2.10:6443", "etcd": {"voters": 3, "can_lose": 1},
}  # fmt: skip
NODE = {"name": "a1", "ready": True, "roles": [], "version": "v1.35.7+rke2r1"}
MOVE = {"from": "lb1", "to": "lb2", "outage_ms": 900, "budget_ms": 500}
ADDON = {"name": "metallb", "verb": "install", "text": "addresses", "summary": "", "problems": []}
SELF_JOINING = {"name": "a1", "role": "agent", "joins_itself": True, "state": "joined"}


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        ({"nodes": [NODE]}, "a1 agent Ready v1.35.7+rke2r1 etcd: 3 voters, 1 may fail"),
        ({"nodes": [{**NODE, "network": False}]}, "a1 agent NotReady"),
        ({"vip": {**REPORT["vip"], "moves": [MOVE]}}, "900 ms, and 500 ms"),
        ({"vip": {**REPORT["vip"], "holder": "lb1", "api_status": 401}}, "held by lb1"),
        ({"addons": [ADDON], "check_mode": True}, "metallb: would be installed"),
        ({"tried": ["pods", "DNS"]}, "pods, DNS"),
        ({"kubeconfig": "prod.kubeconfig"}, "kubeconfig: prod.kubeconfig"),
    ],
)
def test_a_section_appears_only_with_its_data(changes, text):
    assert text in " ".join(report_text({**REPORT, **changes}).split())
    assert text not in " ".join(report_text(REPORT).split())


def notes(verb="site", nodes=(), outdated=(), backup=None, age=None, foreign=(), **state) -> list[str]:
    report = {**REPORT, "verb": verb, "foreign": foreign}
    return report_notes(report, {"offline": False, **state}, nodes, outdated, backup or {}, age)


@pytest.mark.parametrize(
    ("facts", "text"),
    [
        ({"backup": {"file": "prod.tar.age", "size": "3145728"}}, "prod.tar.age, 3.0 MiB"),
        ({"age": 0}, "0.0 hours"),
        ({"age": -1}, "no snapshot"),
        ({"nodes": [{**NODE, "network": False}]}, "network"),
        ({"version_note": "run upgrade"}, "run upgrade"),
        ({"outdated": ["s1", "s2"]}, "s1, s2"),
        ({"foreign": ["copy1"]}, "copy1"),
        ({"hosts": [{"name": "a1", "state": "leaving"}]}, "delete_host"),
        ({"offline": True}, "Proxmox API"),
        ({"verb": "upgrade", "hosts": [SELF_JOINING]}, "bake"),
        ({"verb": "restore", "hosts": [SELF_JOINING]}, "Restart"),
    ],
)
def test_each_finding_is_one_note(facts, text):
    (note,) = notes(**facts)
    assert text in note


def test_configure_names_agents_that_need_the_boot_server():
    assert notes("configure", hosts=[{**SELF_JOINING, "state": "ready"}], offline=True)[0].startswith("a1: not joined")


def test_an_ordinary_run_has_no_notes():
    assert notes(nodes=[NODE], hosts=[SELF_JOINING]) == []


@pytest.mark.parametrize(("size", "text"), [(1023, "1023 bytes"), (1024, "1.0 KiB"), (2**41, "2048.0 GiB")])
def test_sizes(size, text):
    assert size_text(size) == text
