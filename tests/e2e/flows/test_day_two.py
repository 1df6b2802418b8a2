# SPDX-License-Identifier: GPL-3.0-or-later
"""The user of `make demo` continues with the installed collection. Each test leaves the cluster as it found it."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

import pytest

from tests.blackbox.guides import ProxmoxGuide, node_states
from tests.blackbox.user import Result
from tests.e2e.flows.test_flows import NAMES, RECORD
from tests.e2e.flows.test_upgrade import ARCHIVE, boots, is_whole, rebooted
from tests.lab import new_user
from tests.lab.cluster import Lab

pytestmark = pytest.mark.lab
NODES = [name for name in NAMES if "-lb" not in name]


@pytest.fixture(scope="module")
def lab() -> Lab:
    return Lab()


@pytest.fixture
def guide(lab: Lab) -> Iterator[ProxmoxGuide]:
    with new_user.continue_demo(lab) as guide:
        yield guide


def run_playbook(guide: ProxmoxGuide, arguments: str) -> Result:
    return guide.user.run(f"ansible-playbook -i inventory.yml slipway.cluster.{arguments}")


def test_the_readme_commands_end_with_ready_nodes(lab: Lab, guide: ProxmoxGuide) -> None:
    last_request = lab.last_request()
    guide.readme_check()
    assert lab.writes(last_request, RECORD) == ([], 0)
    _site, get_nodes = guide.readme_site()
    assert node_states(get_nodes) == dict.fromkeys(NODES, "Ready")


def test_verify_writes_the_kubeconfig(guide: ProxmoxGuide) -> None:
    guide.kubeconfig.unlink()
    run_playbook(guide, "verify")
    get_nodes = guide.user.run("KUBECONFIG=prod.kubeconfig kubectl get nodes")
    assert node_states(get_nodes) == dict.fromkeys(NODES, "Ready")


def test_patch_updates_and_reboots_only_the_host_in_the_limit(lab: Lab, guide: ProxmoxGuide) -> None:
    workers = ["prod-agent1", "prod-agent2"]
    for name in workers:
        lab.on(name, f"sudo sh -c {shlex.quote(ARCHIVE.read_text())}")
    before = boots(lab)
    run_playbook(guide, "patch --limit prod-agent1")
    assert [lab.on(name, "dpkg-query -W -f '${Version}' lab-update") for name in workers] == ["2", "1"]
    assert rebooted(before, boots(lab)) == {"prod-agent1"}
    is_whole(lab)


def test_reboot_takes_the_vip_owner_and_a_server(lab: Lab, guide: ProxmoxGuide) -> None:
    (owner,) = lab.vip_holders(["prod-lb1", "prod-lb2"], "192.0.2.10")
    before = boots(lab)
    run_playbook(guide, f"reboot --limit {owner},prod-server2")
    assert rebooted(before, boots(lab)) == {owner, "prod-server2"}
    is_whole(lab)


def test_migrate_ingress_without_a_stage_only_reports(guide: ProxmoxGuide) -> None:
    """The lab runs ingress controllers only in the `apps` stage, which tests the migration itself."""
    result = run_playbook(guide, "migrate_ingress")
    assert "ingress: no controller of RKE2" in result.output
    assert [host for host, recap in new_user.play_recap(result).items() if recap.changed] == []
