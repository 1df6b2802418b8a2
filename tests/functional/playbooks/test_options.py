# SPDX-License-Identifier: GPL-3.0-or-later
"""--limit, --tags, --skip-tags and --start-at-task, with real ansible-playbook runs and no ansible.cfg."""

from __future__ import annotations

import json

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.plugin_utils.limit import LIMITED_PLAYBOOKS

from tests.functional.playbooks.helpers import (
    assert_refused,
    output,
    unreachable_hosts,
    vm_cluster,
    vm_names,
    write_inventory,
)
from tests.play import TOP, run_play

PLAYBOOKS = sorted(path.stem for path in (TOP / "playbooks").glob("*.yml"))
LOCAL = {"ansible_connection": "local"}


def user_play(name: str, **keywords: object) -> dict:
    """Return a play that prints its name, its host, and the cluster name that localhost has."""
    message = name + " on {{ inventory_hostname }} with {{ hostvars.localhost.slipway_cluster | default('nothing') }}"
    return {"hosts": "web", "gather_facts": False, "tasks": [{"ansible.builtin.debug": {"msg": message}}], **keywords}


def write_wrapper(directory, playbook: str, **keywords: object) -> str:
    ours = {"ansible.builtin.import_playbook": f"slipway.cluster.{playbook}", **keywords}
    plays = [user_play("before", tags=["mine"]), ours, user_play("after", tags=["mine"])]
    (directory / "wrapper.yml").write_text(yaml.safe_dump(plays))
    return "wrapper.yml"


def web_and_vms(pve) -> dict:
    """Return an inventory with two unrelated hosts, and the variables of a VM cluster on a group without hosts."""
    return {
        "web": {"hosts": {"web1": LOCAL, "web2": LOCAL}},
        "k8s": {"vars": vm_cluster(pve), "children": {"rke2_server": {}, "rke2_agent": {}}},
    }


def test_limit_selects_vms_that_are_not_in_the_inventory(pve, tmp_path):
    inventory = write_inventory(tmp_path, {"all": {"vars": vm_cluster(pve)}})
    (tmp_path / "limit.txt").write_text("rke2_agent\n!home-agent1\n")
    result = run_play(tmp_path, inventory, "slipway.cluster.provision", "--limit", "@limit.txt", timeout=600)
    assert vm_names(pve) == ["home-agent2"], output(result)


def test_a_wrapper_keeps_its_limit_and_its_variables(pve, tmp_path):
    inventory = write_inventory(tmp_path, web_and_vms(pve))
    wrapper = write_wrapper(tmp_path, "preflight", tags=["cluster"])
    result = run_play(tmp_path, inventory, wrapper, "--limit", "web1,home-agent2", "--tags", "mine,cluster")
    assert result.returncode == 0, output(result)
    assert "slipway.cluster.site -e slipway_limit=home-agent2" in result.stdout
    assert "before on web1 with nothing" in result.stdout
    assert "after on web1 with nothing" in result.stdout
    assert "web2" not in result.stdout
    assert "DEPRECATION" not in output(result)


def test_a_wrapper_can_deselect_the_import(pve, tmp_path):
    inventory = write_inventory(tmp_path, web_and_vms(pve))
    result = run_play(tmp_path, inventory, write_wrapper(tmp_path, "site"), "--tags", "mine", "--limit", "web2")
    assert result.returncode == 0, output(result)
    assert "after on web2" in result.stdout
    assert "web1" not in result.stdout
    assert "TASK [Check the variables" not in result.stdout


def test_only_a_selected_host_has_to_be_reachable(tmp_path):
    groups = {"all": {"vars": {"slipway_cluster": "home"}}, "rke2_server": unreachable_hosts("pc1", "pc2", "pc3")}
    inventory = write_inventory(tmp_path, groups)
    result = run_play(tmp_path, inventory, "slipway.cluster.preflight", "-l", "pc*:!pc3", slipway_release_check=False)
    assert_refused(result, "pc1: it can't be reached", "pc2: it can't be reached")
    assert "pc3: it can't be reached" not in result.stdout


@pytest.mark.parametrize(
    ("playbook", "options", "phrase"),
    [
        ("backup", ["--limit", "home-server1", "--check"], "-e @vars.json --check slipway.cluster.backup"),
        ("pool", ["-e", "slipway_limit=rack1"], "cannot honor slipway_limit rack1"),
        ("site", ["--limit", "localhost"], "--limit localhost selects no host of the cluster home"),
        ("site", ["--tags", "kubeconfig"], "-i inventory.yml -e @vars.json slipway.cluster.verify"),
        ("setup_proxmox", ["--skip-tags", "always"], "--skip-tags always cannot be honored"),
        ("awx", ["--start-at-task", "Write the report"], "cannot honor --start-at-task"),
        ("verify", [], "verify has nothing to work on"),
    ],
)
def test_a_run_that_would_do_nothing_fails(pve, tmp_path, playbook, options, phrase):
    inventory = write_inventory(tmp_path, {"all": {"vars": vm_cluster(pve)}})
    assert_refused(run_play(tmp_path, inventory, f"slipway.cluster.{playbook}", *options), phrase)
    assert not pve.cluster.vms


def test_limit_selects_among_the_control_servers(tmp_path):
    inventory = write_inventory(tmp_path, {"control_server": unreachable_hosts("boot1", "boot2")})
    result = run_play(tmp_path, inventory, "slipway.cluster.setup_control_server", "--limit", "boot2")
    assert "[boot2]" in result.stdout, output(result)
    assert "boot1" not in result.stdout


@pytest.mark.long
@pytest.mark.parametrize("playbook", PLAYBOOKS)
@pytest.mark.parametrize(
    ("options", "phrase"),
    [
        (["--limit", "nowhere"], "--limit nowhere"),
        (["--limit", "!all"], "--limit '!all'"),
        (["-e", json.dumps({"slipway_limit": ["nowhere"]})], "slipway_limit nowhere"),
        (["--tags", "never"], "has no tags"),
        (["--tags", "always"], "has no tags"),
        (["--skip-tags", "always"], "has no tags"),
        (["--skip-tags", "untagged"], "has no tags"),
        (["--skip-tags", "kured"], "has no tags"),
        (["--start-at-task", "Report"], "--start-at-task"),
    ],
    ids=lambda value: "=".join(value) if isinstance(value, list) else "",
)
def test_every_playbook_refuses(pve, tmp_path, playbook, options, phrase):
    inventory = write_inventory(tmp_path, {"all": {"vars": vm_cluster(pve)}})
    result = run_play(tmp_path, inventory, f"slipway.cluster.{playbook}", *options)
    needs_cluster = playbook in LIMITED_PLAYBOOKS and playbook not in (
        "site",
        "provision",
        "configure",
        "preflight",
        "verify",
    )
    assert_refused(result, "there is no cluster" if needs_cluster and "limit" in phrase else phrase)
