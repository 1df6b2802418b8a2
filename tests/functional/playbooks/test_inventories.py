# SPDX-License-Identifier: GPL-3.0-or-later
"""Inventories as users write them: variables on any group, other group names, or no inventory at all."""

from __future__ import annotations

import json
import re
import shutil

import pytest
import yaml

from tests.functional.playbooks.helpers import assert_refused, output, unreachable_hosts, vm_cluster, write_inventory
from tests.play import TOP, run_play


def test_variables_on_a_parent_group_of_existing_hosts(tmp_path):
    """The layout of k3s-ansible's sample inventory, with a template that refers to another host."""
    variables = {
        "name_of_cluster": "{{ hostvars[groups.k3s_server[0]].inventory_hostname }}-lab",
        "slipway_cluster": "{{ name_of_cluster }}",
        "slipway_distribution": "k3s",
        "slipway_status_page": "page.html",
        "slipway_report_file": "report.json",
    }
    children = {"k3s_server": unreachable_hosts("pc1"), "k3s_agent": unreachable_hosts("pc2")}
    children["k3s_agent"]["hosts"]["pc2"]["ansible_host"] = "127.0.0.2"
    inventory = write_inventory(tmp_path, {"k3s_cluster": {"vars": variables, "children": children}})
    result = run_play(tmp_path, inventory, "slipway.cluster.status")
    assert result.returncode == 0, output(result)
    assert json.loads((tmp_path / "report.json").read_text())["cluster"] == "pc1-lab"
    assert (tmp_path / "page.html").exists()  # a task reads this variable, not a plugin


def test_group_vars_of_a_group_without_hosts(pve, tmp_path):
    variables = vm_cluster(pve, vault_api=vm_cluster(pve)["slipway_proxmox_api"], slipway_proxmox_api="{{ vault_api }}")
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/k8s.yml").write_text(yaml.safe_dump(variables))
    result = run_play(tmp_path, write_inventory(tmp_path, {"k8s": {}}), "slipway.cluster.preflight", "--limit", "all")
    assert result.returncode == 0, output(result)
    assert "home-agent2" in result.stdout


def test_group_vars_that_ansible_ignores_next_to_a_wrapper_playbook(pve, tmp_path):
    for directory in ("inventory/group_vars", "group_vars"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / "inventory/group_vars/all.yml").write_text(yaml.safe_dump(vm_cluster(pve)))
    write_inventory(tmp_path / "inventory", {"all": {}})
    (tmp_path / "group_vars/all.yml").write_text("slipway_kured: {enabled: false}\n")
    (tmp_path / "group_vars/web.yml").write_text("http_port: 80\n")
    (tmp_path / "wrapper.yml").write_text("- import_playbook: slipway.cluster.preflight\n")
    result = run_play(tmp_path, "-i", "inventory/inventory.yml", "wrapper.yml")
    assert result.returncode == 0, output(result)
    assert re.findall(r"does not apply (\S+)", " ".join(result.stderr.split())) == ["group_vars/all.yml"]
    # run_play passes vars.json. Without it, the suggested command could build a different cluster.
    assert "ansible-playbook -i inventory/inventory.yml -e @vars.json slipway.cluster.site" in result.stdout


def test_facts_from_our_inventory_plugin_are_not_cluster_variables(tmp_path):
    """For a VM that the user has created, the plugin sets slipway_node, which is also a cluster variable's name."""
    servers = unreachable_hosts("pc1", "pc2", "pc3")
    for number, variables in enumerate(servers["hosts"].values(), 1):
        variables.update(slipway_vmid=100 + number, slipway_node=f"pve{number}")
    variables = {"slipway_cluster": "home", "slipway_endpoint": {"vip": "127.0.0.10"}}
    inventory = write_inventory(tmp_path, {"rke2_server": {**servers, "vars": variables}})
    result = run_play(tmp_path, inventory, "slipway.cluster.preflight", slipway_release_check=False)
    assert_refused(result, "pc1: it can't be reached")
    assert "slipway_node" not in output(result)


def test_a_disagreement_names_the_hosts_and_no_value(tmp_path):
    groups = {
        "all": {"vars": {"slipway_cluster": "home", "slipway_proxmox_api": {"api_password": "{{ password }}"}}},
        "rke2_server": {**unreachable_hosts("pc1"), "vars": {"password": "first-secret"}},
        "rke2_agent": {**unreachable_hosts("pc2"), "vars": {"password": "second-secret"}},
    }
    result = run_play(tmp_path, write_inventory(tmp_path, groups), "slipway.cluster.preflight", "-vvv")
    assert_refused(result, "slipway_proxmox_api", "one value for pc1; another value for pc2")
    assert "-secret" not in output(result)


@pytest.mark.parametrize(
    ("groups", "phrase"),
    [
        ({"rke2_server": unreachable_hosts("pc1")}, "slipway_cluster is not set"),
        ({"masters": unreachable_hosts("pc1"), "workers": unreachable_hosts("pc2")}, "masters to rke2_server"),
    ],
    ids=["no name", "other groups"],
)
def test_an_inventory_without_a_cluster(tmp_path, groups, phrase):
    assert_refused(run_play(tmp_path, write_inventory(tmp_path, groups), "slipway.cluster.preflight"), phrase)


def test_a_fresh_clone_points_to_the_sample_inventory(tmp_path):
    shutil.copy(TOP / "ansible.cfg", tmp_path)
    assert_refused(run_play(tmp_path, TOP / "site.yml"), f"cp -r {TOP / 'inventory.sample'} inventory")

    shutil.copytree(TOP / "inventory.sample", tmp_path / "inventory")
    result = run_play(tmp_path, TOP / "site.yml", ansible_ssh_executable="false", slipway_release_check=False)
    assert_refused(result, "4 things have to be put right", "server1: it can't be reached")
