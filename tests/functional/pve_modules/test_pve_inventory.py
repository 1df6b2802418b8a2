# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory plugin, loaded as ansible loads it, against the simulator."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
import typing as t
from pathlib import Path

import jinja2
import pytest
import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.inventory.data import InventoryData
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import inventory_loader
from ansible_collections.slipway.cluster.plugins.inventory.proxmox import InventoryModule
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.hosts import ALL, machine_groups

from tests.functional.pve_modules.helpers import ADMIN, SECRET
from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Vm

TOP = Path(__file__).resolve().parents[3]
BIN = Path(sys.executable).parent
NAME = "slipway.cluster.proxmox"
ROLES = {"prod-lb1": "loadbalancer", "prod-server1": "server", "prod-agent1": "agent", "prod-agent2": "spare"}
SLIPWAY_GROUPS = re.compile(r"loadbalancer|rke2_|spare|cluster_|class_|state_")


@pytest.fixture(scope="module", autouse=True)
def options_of_the_plugin():
    """What the plugin loader does for a plugin; it can't find collections that were imported without it."""
    out = run("ansible-doc", "-t", "inventory", "-j", NAME).stdout
    options = json.loads(out)[NAME]["doc"]["options"]
    constants.config.initialize_plugin_configuration_definitions("inventory", NAME, options)


def new_plugin() -> InventoryModule:
    plugin = InventoryModule()
    plugin._load_name = plugin.ansible_name = NAME
    return plugin


def add_vm(lab, vmid: int, name: str | None, tags: str = "", pool: str | None = "prod", **conf: t.Any) -> Vm:
    """A VM as somebody made it: straight into the simulator."""
    node = conf.pop("node", "pve1")
    running = conf.pop("running", True)
    conf = {"cores": 2, "memory": "2048", "net0": f"virtio=BC:24:11:00:00:{vmid % 100:02d},bridge=vmbr0", **conf}
    conf |= {"name": name} if name else {}
    conf |= {"tags": tags} if tags else {}
    vm = Vm(vmid, node, conf, running=running, running_conf=dict(conf))
    lab.sim.cluster.vms[vmid] = vm
    if pool:
        lab.sim.cluster.pools[pool]["vms"].add(vmid)
    lab.sim.cluster.users.pools_changed()
    return vm


def own_tags(vmid: int, role: str, cluster: str = "prod", more: str = "") -> str:
    return f"slipway;cluster.{cluster};role.{role};class.{role}-small;state.ready;vmid.{vmid}" + more


@pytest.fixture
def machines(lab):
    """Four machines of the cluster prod, and its record."""
    for index, (name, role) in enumerate(ROLES.items(), 1):
        fixed = f"ip=192.0.2.{10 + index}/24,gw=192.0.2.1,ip6=2001:db8::{index}/64"
        add_vm(lab, 4000 + index, name, own_tags(4000 + index, role), ipconfig0=fixed, agent="1")
    add_vm(lab, 4000, "prod-record", own_tags(4000, "record"), template=1, running=False)
    return lab


def source(lab, directory: Path, **options: t.Any) -> Path:
    path = directory / "test.slipway.yml"
    options = {"plugin": NAME, **lab.connection(), **options}
    path.write_text(yaml.safe_dump({key: value for key, value in options.items() if value is not None}))
    return path


def parse(path: Path, fresh: bool = False) -> InventoryData:
    data = InventoryData()
    plugin = new_plugin()
    assert plugin.verify_file(str(path))
    plugin.parse(data, DataLoader(), str(path), cache=not fresh)
    if plugin.get_option("cache"):
        plugin.update_cache_if_changed()  # as the inventory manager does
    data.reconcile_inventory()
    return data


@pytest.fixture
def load(machines, tmp_path):
    """Read an inventory source with these options."""
    return lambda fresh=False, **options: parse(source(machines, tmp_path, **options), fresh)


def members(data: InventoryData) -> dict[str, list[str]]:
    return {
        name: sorted(host.name for host in group.get_hosts())
        for name, group in data.groups.items()
        if name not in ("all", "ungrouped")
    }


def everything(data: InventoryData) -> t.Any:
    """Groups with their members and parents, and all variables."""
    parents = {name: sorted(group.name for group in each.parent_groups) for name, each in data.groups.items()}
    variables = {
        name: {key: value for key, value in host.vars.items() if not key.startswith("inventory_")}
        for name, host in data.hosts.items()
    }
    return members(data), parents, json.loads(json.dumps(variables))


def said(capsys) -> str:
    return " ".join(capsys.readouterr().err.split())


# -- groups and variables


def test_groups_and_variables(load, machines):
    with machines.watch() as seen:
        data = load(cluster="prod")
    assert [entry["path"] for entry in seen] == ["/cluster/resources"]
    everybody = sorted(ROLES)
    assert members(data) == {
        "loadbalancer": ["prod-lb1"],
        "rke2_server": ["prod-server1"],
        "rke2_agent": ["prod-agent1"],
        "spare": ["prod-agent2"],
        "cluster_prod": everybody,
        "state_ready": everybody,
        "class_loadbalancer_small": ["prod-lb1"],
        "class_server_small": ["prod-server1"],
        "class_agent_small": ["prod-agent1"],
        "class_spare_small": ["prod-agent2"],
        "pool_prod": everybody,
        "node_pve1": everybody,
        "status_running": everybody,
    }
    variables = data.hosts["prod-server1"].vars
    assert {key: value for key, value in variables.items() if not key.startswith("inventory_")} == {
        "slipway_name": "prod-server1",
        "slipway_vmid": 4002,
        "slipway_node": "pve1",
        "slipway_pool": "prod",
        "slipway_status": "running",
        "slipway_template": False,
        "slipway_owned": True,
        "slipway_connection": "proxmox",
        "slipway_cores": 2,
        "slipway_memory": 2048,
        "slipway_tags": [],
        "slipway_cluster": "prod",
        "slipway_role": "server",
        "slipway_class": "server-small",
        "slipway_state": "ready",
    }


def test_high_availability_and_disks_are_on_the_list_too(load, machines):
    machines.sim.cluster.ha_resources["vm:4001"] = {"sid": "vm:4001", "type": "vm", "state": "started"}
    vm = machines.vm(4001)
    vm.conf |= {"scsi0": "local-lvm:vm-4001-disk-0,size=10G", "boot": "order=scsi0"}
    data = load(group_by=["ha_state"], **ADMIN)
    assert data.hosts["prod-lb1"].vars["slipway_ha_state"] == "started"
    assert data.hosts["prod-lb1"].vars["slipway_disk"] == 10
    assert members(data)["ha_state_started"] == ["prod-lb1"]


def test_the_role_discover_makes_the_same_groups(load):
    data = load(group_by=[])
    for name, role in ROLES.items():
        planned = machine_groups({"role": role, "class": f"{role}-small", "state": "ready"}, "prod")
        assert sorted(planned) == sorted(
            [ALL, *(group.name for group in data.hosts[name].groups if SLIPWAY_GROUPS.match(group.name))]
        )


def test_hosts_that_share_values_still_own_their_variables(load):
    data = load(tags=[], group_by=[])
    one, other = data.hosts["prod-lb1"].vars, data.hosts["prod-agent1"].vars
    one["slipway_tags"].append("x")
    assert other["slipway_tags"] == []


def test_all_clusters_or_one_or_some(load, machines):
    add_vm(machines, 5001, "test-agent1", own_tags(5001, "agent", "test"), pool=None)
    assert members(load(**ADMIN))["cluster_test"] == ["test-agent1"]
    assert "test-agent1" not in load(cluster="prod", **ADMIN).hosts
    assert list(load(cluster=["test"], **ADMIN).hosts) == ["test-agent1"]


def test_foreign_guests_and_templates_only_when_wanted(load, machines):
    add_vm(machines, 100, "legacy", "Web;vmid.7", pool=None)
    add_vm(machines, 9000, "golden", template=1, running=False, pool=None)
    assert sorted(load(**ADMIN).hosts) == sorted(ROLES)
    data = load(include_foreign=True, **ADMIN)
    assert sorted(data.hosts) == sorted([*ROLES, "legacy"])
    assert {"tag_web", "tag_vmid_7", "node_pve1", "status_running"} == {
        group.name for group in data.hosts["legacy"].groups if group.name not in ("all", "ungrouped")
    }
    assert "golden" in load(include_foreign=True, include_templates=True, **ADMIN).hosts
    assert "prod-record" not in load(include_foreign=True, include_templates=True, **ADMIN).hosts


def test_filters(load, machines):
    machines.vm(4003).node = "pve2"
    machines.vm(4004).conf["tags"] += ";retired"
    assert sorted(load(nodes="pve2").hosts) == ["prod-agent1"]
    assert "prod-agent1" not in load(exclude_nodes=["pve2"]).hosts
    assert load(pool="prod").hosts and not load(pools=["other"]).hosts
    assert sorted(load(tags="Retired").hosts) == ["prod-agent2"]
    assert "prod-agent2" not in load(exclude_tags="retired").hosts
    assert sorted(load(include="slipway_role in ['agent', 'server']").hosts) == ["prod-agent1", "prod-server1"]
    assert sorted(load(exclude=["slipway_role == 'agent'", "'lb' in slipway_name"]).hosts) == [
        "prod-agent2",
        "prod-server1",
    ]


def test_a_filter_that_fails(load, capsys):
    assert load(include="nowhere == 1").hosts == {}
    assert "counts as false" in said(capsys)
    with pytest.raises(AnsibleError, match="nowhere == 1"):
        load(include="nowhere == 1", strict=True)


# -- names


def test_copies_are_named_and_left_out(load, machines, capsys):
    vm = machines.vm(4001)
    vm.conf["tags"] = vm.conf["tags"].replace("vmid.4001", "vmid.3001")
    assert "prod-lb1" not in load().hosts
    assert "prod-lb1 (4001)" in said(capsys)
    load(foreign_warning=False)
    assert "prod-lb1" not in said(capsys)
    assert "prod-lb1" in load(include_foreign=True).hosts


def test_two_machines_of_one_name_are_both_listed(load, machines, capsys):
    for vmid in (4001, 4002):
        machines.vm(vmid).conf["name"] = "twin"
    data = load()
    assert {"twin-4001", "twin-4002"} <= set(data.hosts) and len(data.hosts) == 4
    assert "2 guests would be the host twin" in said(capsys)
    assert sorted(load(host_names="name_and_vmid").hosts)[0] == "prod-agent1-4003"
    assert "twin" not in said(capsys)


def test_guests_without_a_name_and_a_dead_node(load, machines, capsys):
    """The real server forgets names and figures of the guests of a node that is down."""
    machines.vm(4001).node = "pve2"
    machines.sim.cluster.nodes["pve2"].offline_since = 0.0
    with machines.watch() as seen:
        data = load()
    assert "vm4001" in data.hosts and len(data.hosts) == 4
    assert "slipway_name" not in data.hosts["vm4001"].vars
    assert data.hosts["vm4001"].vars["slipway_role"] == "loadbalancer"
    assert len(seen) == 1, "a node that is down is not asked"
    assert "no name of VM 4001" in said(capsys)


@pytest.mark.parametrize("silent", [False, True])
def test_what_the_list_does_not_know_yet(load, machines, silent):
    """Of new guests for 10 s, and of all while the statistics daemon of their node hangs."""
    before = everything(load(include_foreign=True))
    node = machines.sim.cluster.nodes["pve1"]
    node.silent_since = 0.0 if silent else time.time() - 10
    add_vm(machines, 4100, "golden", template=1, running=False)
    with machines.watch() as seen:
        data = load(include_foreign=True)
    assert everything(data) == before, "a template is no host"
    assert {entry["path"] for entry in seen} >= {"/cluster/resources", "/nodes/pve1/qemu"} and len(seen) < 5
    assert "golden" in load(include_foreign=True, include_templates=True).hosts


# -- names that are those of groups


def play_hosts(pattern: str, *sources: Path) -> list[str]:
    """Whom ansible-playbook would work on."""
    play = sources[0].parent / "play.yml"
    play.write_text(yaml.safe_dump([{"hosts": pattern, "gather_facts": False, "tasks": []}]))
    options = [word for each in sources for word in ("-i", str(each))]
    out = run("ansible-playbook", "--list-hosts", *options, str(play)).stdout
    return sorted(line.strip() for line in out.partition("hosts (")[2].splitlines()[1:] if line.strip())


def inventory(*sources: Path) -> tuple[dict[str, t.Any], str]:
    """What ansible-inventory tells, and its warnings."""
    done = run("ansible-inventory", "--list", *[word for each in sources for word in ("-i", str(each))])
    return json.loads(done.stdout), " ".join(done.stderr.split())


def plain(value: t.Any) -> t.Any:
    return value["__ansible_unsafe"] if isinstance(value, dict) else value


KEYED = {"keyed_groups": [{"key": "slipway_tags", "prefix": "", "separator": ""}]}
CACHE = {"cache": True, "cache_plugin": "jsonfile", "cache_timeout": 600}


@pytest.mark.parametrize("more", [KEYED, {"groups": {"gitlab": "'gitlab' in slipway_tags"}}], ids=["keyed", "groups"])
def test_a_guest_called_like_a_group(lab, tmp_path, more):
    add_vm(lab, 202, "ci-runner", "gitlab", node="pve2")
    add_vm(lab, 203, "gitlab", "gitlab", ipconfig0="ip=192.0.2.50/24")
    cached = {**CACHE, "cache_connection": str(tmp_path / "cache")}
    path = source(lab, tmp_path, include_foreign=True, addresses="config", **cached, **more)
    for _time in ("asked", "from the cache"):
        found, warnings = inventory(path)
        variables = found["_meta"]["hostvars"]
        assert sorted(variables) == ["ci-runner", "gitlab-203"]
        assert plain(variables["gitlab-203"]["ansible_host"]) == "192.0.2.50"
        assert "ansible_host" not in variables["ci-runner"]
        assert found["node_pve1"]["hosts"] == ["gitlab-203"] and found["node_pve2"]["hosts"] == ["ci-runner"]
        assert sorted(found["gitlab"]["hosts"]) == ["ci-runner", "gitlab-203"]
        assert "gitlab" in warnings.partition("listed with their VMIDs")[2], warnings
    assert play_hosts("gitlab-203", path) == ["gitlab-203"]
    assert play_hosts("gitlab", path) == ["ci-runner", "gitlab-203"]


def test_a_guest_called_like_a_group_of_another_source(lab, tmp_path):
    add_vm(lab, 200, "db")
    static = tmp_path / "static.yml"
    static.write_text(yaml.safe_dump({"db": {"hosts": {"db1": {"ansible_host": "192.0.2.7"}}}}))
    path = source(lab, tmp_path, include_foreign=True)
    found, _warnings = inventory(static, path)
    assert found["_meta"]["hostvars"]["db-200"]["slipway_vmid"] == 200
    assert "slipway_vmid" not in found["_meta"]["hostvars"]["db1"]
    assert play_hosts("db", static, path) == ["db1"]
    # Nobody can foresee a source that comes later; Ansible itself tells of it.
    found, warnings = inventory(path, static)
    assert found["_meta"]["hostvars"]["db"]["slipway_vmid"] == 200
    assert "slipway_vmid" not in found["_meta"]["hostvars"]["db1"]
    assert "both group and host with same name: db" in warnings


@pytest.mark.parametrize("name", ["all", "ungrouped", "localhost", "loadbalancer", "spare"])
def test_a_guest_called_like_what_playbooks_mean_by_it(lab, tmp_path, name):
    """Also where nobody is in that group: then a play on it would take the guest."""
    add_vm(lab, 200, name)
    add_vm(lab, 201, "other")
    path = source(lab, tmp_path, include_foreign=True)
    found, _warnings = inventory(path)
    assert sorted(found["_meta"]["hostvars"]) == sorted([f"{name}-200", "other"])
    assert f"{name}-200" not in play_hosts(name, path) or name in ("all", "ungrouped")


def test_a_guest_called_like_a_group_of_a_later_source_of_ours(lab, tmp_path):
    add_vm(lab, 200, "web", "blue")
    add_vm(lab, 201, "other", "web")
    (tmp_path / "later").mkdir()
    first = source(lab, tmp_path, include_foreign=True, tags=["blue"])
    later = source(lab, tmp_path / "later", include_foreign=True, tags=["web"], groups={"web": "true"})
    found, warnings = inventory(first, later)
    assert found["_meta"]["hostvars"]["web-200"]["slipway_vmid"] == 200 and found["web"]["hosts"] == ["other"]
    assert found["tag_blue"]["hosts"] == ["web-200"] and "both group and host" not in warnings


def test_guests_of_one_name_in_two_sources(lab, tmp_path):
    """Else the second would get the groups of the first, and the first would be gone."""
    add_vm(lab, 200, "web", "blue")
    add_vm(lab, 201, "web", "green", node="pve2")
    paths = []
    for color in ("blue", "green", "blue"):
        folder = tmp_path / str(len(paths))
        folder.mkdir()
        paths.append(source(lab, folder, include_foreign=True, tags=[color]))
    found, warnings = inventory(*paths)
    vmids = {name: each["slipway_vmid"] for name, each in found["_meta"]["hostvars"].items()}
    assert vmids == {"web": 200, "web-201": 201}, "the same guest again is the same host"
    assert found["tag_green"]["hosts"] == ["web-201"] and "web (201)" in warnings


# -- the user's own variables and groups

CONSTRUCTED = [
    {"compose": {"greeting": "'hello ' ~ slipway_name", "broken": "nowhere.x", "path": "'a\\\\b'"}},
    {"groups": {"workers": "slipway_role in ['agent', 'spare']", "odd-name": "true", "late": "greeting is defined"}},
    {"compose": {"half": "slipway_memory // 2"}, "groups": {"small": "half < 2000", "wrong": "nowhere > 1"}},
    {"keyed_groups": [{"key": "slipway_node", "prefix": "node"}, {"key": "slipway_role"}]},
    {"keyed_groups": [{"key": "slipway_role", "separator": ""}], "leading_separator": False},
    {"keyed_groups": [{"key": "slipway_tags", "prefix": "t", "separator": "-"}], "leading_separator": False},
    {"keyed_groups": [{"key": "{'k': slipway_pool | default(''), 'l': ''}", "trailing_separator": False}]},
    {"keyed_groups": [{"key": "slipway_lock | default('')", "prefix": "lock", "default_value": "none"}]},
    {"keyed_groups": [{"key": "['', slipway_role]", "prefix": "x", "default_value": "empty"}]},
    {"keyed_groups": [{"key": "slipway_class", "prefix": "c", "parent_group": "of_{{ slipway_cluster }}"}]},
    {"keyed_groups": [{"key": "slipway_class", "parent_group": "all_classes"}, {"key": "slipway_vmid ~ ''"}]},
    {"keyed_groups": [{"key": "slipway_class.split('-')", "prefix": "back\\slash"}]},
    {"compose": {"where": "lookup('vars', 'slipway_node', default='')"}},
]


@pytest.mark.parametrize("options", CONSTRUCTED, ids=range(len(CONSTRUCTED)))
def test_the_users_own_groups_are_those_of_ansible(load, machines, tmp_path, options):
    """Against Ansible's own plugin, put on top of an inventory without them."""
    machines.vm(4003).conf["tags"] += ";web;zone-1"
    machines.vm(4001).node = "pve2"
    ours = load(**options)
    data = load()
    data.reconcile_inventory()
    path = tmp_path / "constructed.yml"
    path.write_text(yaml.safe_dump({"plugin": "constructed", **options}))
    # Groups and variables of the whole inventory are what that plugin starts from.
    plugin = inventory_loader.get("constructed")
    plugin.parse(data, DataLoader(), str(path), cache=False)
    data.reconcile_inventory()
    assert everything(ours) == everything(data)


@pytest.mark.parametrize(
    "options",
    [
        {"compose": {"broken": "nowhere"}},
        {"groups": {"broken": "nowhere"}},
        {"keyed_groups": [{"key": "nowhere"}]},
        {"keyed_groups": [{"key": "''"}]},
    ],
)
def test_strict(load, options):
    assert len(load(**options).hosts) == 4
    with pytest.raises(AnsibleError):
        load(strict=True, **options)


def test_expressions_are_compiled_once(load, machines, monkeypatch):
    for vmid in range(4100, 4140):
        add_vm(machines, vmid, f"prod-more{vmid}", own_tags(vmid, "agent"))
    compiled = []
    compiler = jinja2.Environment.compile
    monkeypatch.setattr(
        jinja2.Environment, "compile", lambda *args, **kwargs: compiled.append(args) or compiler(*args, **kwargs)
    )
    options = {
        "include": "slipway_cores == 2",
        "compose": {"x": "slipway_name ~ '.example.com'"},
        "groups": {"big": "slipway_memory > 4096"},
        "keyed_groups": [{"key": "slipway_tags"}, {"key": "slipway_node", "parent_group": "{{ slipway_pool }}_nodes"}],
    }
    data = load(**options)
    assert len(data.hosts) == 44 and data.hosts["prod-more4100"].vars["x"] == "prod-more4100.example.com"
    assert len(compiled) <= 6


def test_extra_variables_in_expressions(load, monkeypatch):
    from ansible import context
    from ansible.module_utils.common.collections import ImmutableDict

    monkeypatch.setattr(context, "CLIARGS", ImmutableDict(extra_vars=("wanted=agent",)))
    options = {"include": "slipway_role == wanted", "use_extra_vars": True}
    from ansible.utils.vars import load_extra_vars

    monkeypatch.delattr(load_extra_vars, "extra_vars", raising=False)
    try:
        assert sorted(load(**options).hosts) == ["prod-agent1"]
    finally:
        monkeypatch.delattr(load_extra_vars, "extra_vars", raising=False)


# -- addresses


def interfaces(*addresses: str, mac: str = "bc:24:11:00:00:03") -> list[dict[str, t.Any]]:
    return [
        {"name": "lo", "ip-addresses": [{"ip-address": "127.0.0.1", "ip-address-type": "ipv4", "prefix": 8}]},
        {
            "name": "eth0",
            "hardware-address": mac,
            "ip-addresses": [
                {"ip-address": address, "ip-address-type": "ipv6" if ":" in address else "ipv4", "prefix": 24}
                for address in addresses
            ],
        },
    ]


@pytest.fixture
def agents(machines, monkeypatch):
    """What the guests' agents answer, by VMID; without an answer they are silent."""
    from tests.lab.machines.api import AgentSilent

    answers: dict[int, t.Any] = {}

    def agent(vmid, command, arguments, timeout):
        answer = answers.get(vmid)
        if answer is None:
            raise AgentSilent
        return answer() if callable(answer) else answer

    monkeypatch.setattr(machines.sim.machines, "agent", agent)
    return answers


def test_no_addresses_unless_wanted(load):
    assert "ansible_host" not in load().hosts["prod-lb1"].vars


def test_addresses_from_the_configuration(load, machines):
    with machines.watch() as seen:
        data = load(addresses="config")
    assert len(seen) == 5
    variables = data.hosts["prod-server1"].vars
    assert variables["ansible_host"] == variables["slipway_address"] == "192.0.2.12"
    assert variables["slipway_address6"] == "2001:db8::2"
    assert variables["slipway_addresses"] == ["192.0.2.12", "2001:db8::2"]


def test_the_preferred_network(load, machines):
    machines.vm(4001).conf["ipconfig1"] = "ip=198.51.100.9/24"
    for preference, chosen in (
        (["198.51.100.0/24", "192.0.2.0/24"], "198.51.100.9"),
        (["2001:db8::/32"], "2001:db8::1"),
        (["203.0.113.0/24"], "192.0.2.11"),
    ):
        data = load(addresses="config", address_preference=preference)
        assert data.hosts["prod-lb1"].vars["ansible_host"] == chosen
    assert data.hosts["prod-server1"].vars["ansible_host"] == "192.0.2.12"


def test_the_agent_is_asked_only_where_the_configuration_does_not_settle_it(load, machines, agents, capsys):
    machines.vm(4003).conf["ipconfig0"] = "ip=dhcp,ip6=auto"
    machines.vm(4004).conf.pop("ipconfig0")
    agents[4003] = interfaces("fe80::1", "192.0.2.77", "2001:db8::77")
    with machines.watch() as seen:
        data = load(addresses="agent")
    assert data.hosts["prod-agent1"].vars["slipway_addresses"] == ["192.0.2.77", "2001:db8::77"]
    assert sorted(entry["path"] for entry in seen if "/agent/" in entry["path"]) == [
        "/nodes/pve1/qemu/4003/agent/network-get-interfaces",
        "/nodes/pve1/qemu/4004/agent/network-get-interfaces",
    ]
    assert "ansible_host" not in data.hosts["prod-agent2"].vars
    assert "No address of 1 guests is known, since QEMU guest agent is not running: prod-agent2 (4004)" in said(capsys)


def test_the_agent_is_asked_for_an_address_in_a_preferred_network(load, machines, agents):
    agents[4003] = interfaces("192.0.2.13", "198.51.100.7")
    data = load(addresses="agent", address_preference=["198.51.100.0/24"])
    assert data.hosts["prod-agent1"].vars["ansible_host"] == "198.51.100.7"
    assert data.hosts["prod-lb1"].vars["ansible_host"] == "192.0.2.11", "silent, but its configuration has one"


def test_stopped_guests_and_those_without_an_agent_are_not_waited_for(load, machines, agents):
    machines.vm(4003).conf.pop("ipconfig0")
    machines.vm(4003).running = False
    machines.vm(4004).conf = {
        key: value for key, value in machines.vm(4004).conf.items() if key not in ("ipconfig0", "agent")
    }
    with machines.watch() as seen:
        load(addresses="agent")
    assert not [entry for entry in seen if "/agent/" in entry["path"]]


def test_a_guest_may_answer_anything(load, machines, agents):
    evil = "{{ lookup('ansible.builtin.pipe', 'id') }}"
    machines.vm(4003).conf["ipconfig0"] = "ip=dhcp"
    agents[4003] = [
        *interfaces(evil, f"2001:db8::9%{evil}", "0.0.0.0", "169.254.1.1", "192.0.2.99"),
        {"name": evil, "hardware-address": evil},
    ]
    data = load(addresses="agent", compose={"again": "ansible_host"})
    variables = data.hosts["prod-agent1"].vars
    assert variables["ansible_host"] == variables["again"] == "192.0.2.99"
    assert "{{" not in json.dumps(variables)


def test_the_deadline_holds(load, machines, agents, capsys):
    for vmid in (4001, 4002, 4003):
        machines.vm(vmid).conf["ipconfig0"] = "ip=dhcp"
    agents[4001] = lambda: time.sleep(3)
    agents[4002] = interfaces("192.0.2.12", mac="bc:24:11:00:00:02")
    agents[4003] = lambda: time.sleep(3)
    begun = time.monotonic()
    data = load(addresses="agent", address_timeout=0.7)
    assert time.monotonic() - begun < 2.5
    assert data.hosts["prod-server1"].vars["ansible_host"] == "192.0.2.12"
    assert data.hosts["prod-agent2"].vars["ansible_host"] == "192.0.2.14"
    assert "No address of 2 guests is known, since 0.7 s were not enough" in said(capsys)


def test_lookups_go_on_at_once(load, machines):
    machines.sim.faults({"path_regex": "/config$", "delay": 0.3, "times": -1})
    for vmid in range(4100, 4116):
        add_vm(machines, vmid, f"prod-more{vmid}", own_tags(vmid, "agent"), ipconfig0=f"ip=192.0.2.{vmid - 4000}/24")
    begun = time.monotonic()
    data = load(addresses="config")
    assert all("ansible_host" in host.vars for host in data.hosts.values())
    assert time.monotonic() - begun < 0.3 * 20 / 2


def test_guests_of_a_dead_node_are_not_asked(load, machines, capsys):
    machines.vm(4001).node = "pve2"
    machines.sim.cluster.nodes["pve2"].online = False
    data = load(addresses="config")
    assert len(data.hosts) == 4
    assert "No address of 1 guests is known, since PVE node pve2 is offline" in said(capsys)
    assert data.hosts["prod-agent1"].vars["ansible_host"] == "192.0.2.13"


def test_one_guest_that_may_not_be_read_does_not_spoil_the_others(load, machines, capsys):
    machines.sim.faults(
        {"path_regex": "/4002/config$", "status": 403, "message": "Permission check failed", "times": 1}
    )
    data = load(addresses="config")
    assert "ansible_host" not in data.hosts["prod-server1"].vars
    assert "prod-server1 (4002)" in said(capsys)


def test_a_network_that_is_none(load):
    with pytest.raises(AnsibleError, match=r"192\.0\.2\.0/64"):
        load(addresses="config", address_preference=["192.0.2.0/64"])


# -- cache


@pytest.fixture
def cached(load, tmp_path):
    options = {"cache": True, "cache_plugin": "jsonfile", "cache_connection": str(tmp_path / "cache")}
    return lambda fresh=False, **more: load(fresh, **{**options, "cache_timeout": 600, **more})


def test_the_cache_is_used_and_refreshed(cached, load, machines, tmp_path):
    options = {"addresses": "config", "keyed_groups": [{"key": "slipway_node"}]}
    first = cached(**options)
    with machines.watch() as seen:
        second = cached(**options)
        other_groups = cached(addresses="config", group_by=["node"])
    assert seen == [] and everything(second) == everything(first)
    assert everything(other_groups) == everything(load(addresses="config", group_by=["node"]))
    assert SECRET not in "".join(path.read_text() for path in (tmp_path / "cache").iterdir())
    with machines.watch() as seen:
        cached(fresh=True, **options)
    assert len(seen) == 5
    with machines.watch() as seen:
        cached(cluster="other")
    assert len(seen) == 1, "another question"


def expire(tmp_path: Path, seconds: float) -> None:
    """As if the cache had been written so long ago."""
    for path in (tmp_path / "cache").iterdir():
        kept = json.loads(path.read_text())
        body = kept.get("__payload__")
        inner = json.loads(body) if body else kept
        inner["time"] -= seconds
        path.write_text(json.dumps({**kept, "__payload__": json.dumps(inner)} if body else inner))
        os.utime(path, (time.time() - seconds, time.time() - seconds))


DOWN = {
    "refused": {"api_port": 1},
    "daemon": {"fault": {"status": 595, "times": -1}},
    "proxy": {"fault": {"status": 503, "message": "Service Unavailable", "times": -1}},
    "cut": {"fault": {"drop": True, "times": -1}},
}


@pytest.mark.parametrize("how", DOWN)
def test_an_old_answer_when_the_api_is_down(cached, machines, tmp_path, capsys, how):
    down = dict(DOWN[how])
    fault = down.pop("fault", None)
    first = cached()
    expire(tmp_path, 900)
    if fault:
        machines.sim.faults(fault)
    second = cached(**down)
    assert everything(second) == everything(first)
    words = said(capsys)
    assert "does not answer" in words and re.search(r"\b90\d s old", words)
    machines.sim.faults()
    with machines.watch() as seen:
        cached()
    assert len(seen) == 1, "an old answer does not count as a new one"


def test_no_old_answer_when_it_is_too_old_or_not_wanted_or_to_something_else(cached, tmp_path):
    cached()
    expire(tmp_path, 900)
    for options in ({"cache_stale": 60}, {"cache_stale": 0}, {"cluster": "test"}):
        with pytest.raises(AnsibleError, match="refused"):
            cached(api_port=1, **options)


def test_no_old_answer_when_the_token_is_refused(cached, tmp_path):
    cached()
    expire(tmp_path, 900)
    with pytest.raises(AnsibleError, match="Unable to log in"):
        cached(api_token_secret="00000000-0000-4000-8000-000000000000")


def test_a_damaged_cache_is_no_cache(cached, machines, tmp_path):
    cached()
    for path in (tmp_path / "cache").iterdir():
        path.write_text('{"question": 1')
    with machines.watch() as seen:
        assert len(cached().hosts) == 4
    assert len(seen) == 1


# -- connections


@pytest.fixture(scope="module")
def west():
    with Simulator(scenario="lab", pve="8.4") as sim:
        yield sim


@pytest.fixture
def two(machines, west, monkeypatch):
    """A second Proxmox cluster with two machines, one named like one of the first."""
    west.reset()
    other = type(machines)(west)
    add_vm(other, 4001, "prod-lb1", own_tags(4001, "loadbalancer"))
    add_vm(other, 4011, "west-agent1", own_tags(4011, "agent", "west"))
    monkeypatch.setenv("WEST_SECRET", SECRET)
    return [
        {"name": "east"},
        {
            "name": "west",
            "api_port": west.port,
            "ca_path": str(west.ca_path),
            "api_token_secret": "{{ lookup('env', 'WEST_SECRET') }}",
        },
    ]


def test_several_proxmox_clusters(load, two, capsys):
    data = load(connections=two, group_by=["connection"])
    assert members(data)["connection_west"] == ["prod-lb1-4001-west", "west-agent1"]
    assert len(members(data)["connection_east"]) == 4 and "prod-lb1-4001-east" in data.hosts
    assert data.hosts["west-agent1"].vars["slipway_connection"] == "west"
    assert "prod-lb1" in said(capsys)


def test_one_of_several_is_down(load, cached, two, tmp_path, capsys):
    broken = [two[0], {**two[1], "api_port": 1}]
    with pytest.raises(AnsibleError, match="refused"):
        load(connections=broken)
    first = cached(connections=two)
    expire(tmp_path, 900)
    assert everything(cached(connections=broken)) == everything(first)
    assert "(west) does not answer" in said(capsys)


@pytest.mark.parametrize(
    ("connections", "words"),
    [
        ([{"api_host": "x"}], "each entry is a map with a name"),
        ([{"name": "a-b"}], "each entry is a map with a name"),
        ([{"name": "a", "api_hots": "x"}], "unknown option api_hots"),
        ([{"name": "a"}, {"name": "a"}], "two of the name a"),
    ],
)
def test_connections_that_are_wrong(load, connections, words):
    with pytest.raises(AnsibleError, match=words):
        load(connections=connections)


def test_a_password_of_ones_own_takes_the_place_of_the_token(load, machines):
    own = {"name": "a", "api_user": "root@pam", "api_password": "labroot123"}
    assert len(load(connections=[own]).hosts) == 4
    assert {entry["user"] for entry in machines.log() if entry["path"] == "/cluster/resources"} >= {"root@pam"}


def test_the_next_end_point_takes_over(load):
    assert len(load(api_host="127.0.0.1:1,127.0.0.1").hosts) == 4


def test_secrets_from_the_environment_templates_and_the_vault(load, machines, tmp_path, monkeypatch):
    monkeypatch.setenv("PROXMOX_TOKEN_SECRET", SECRET)
    assert len(load(api_token_secret=None).hosts) == 4
    monkeypatch.delenv("PROXMOX_TOKEN_SECRET")
    monkeypatch.setenv("MY_SECRET", SECRET)
    monkeypatch.setenv("MY_PORT", str(machines.sim.port))
    template = "{{ lookup('env', 'MY_SECRET') }}"
    assert len(load(api_token_secret=template).hosts) == 4
    assert len(load(connections=[{"name": "a", "api_token_secret": template, "api_port": "{{ lookup('env', 'MY_PORT') }}"}]).hosts) == 4  # fmt: skip  # noqa: E501


@pytest.mark.parametrize("nested", [False, True])
def test_secrets_from_the_vault(machines, tmp_path, nested):
    password = tmp_path / "password"
    password.write_text("correct horse\n")
    encrypted = run(
        "ansible-vault", "encrypt_string", "--vault-password-file", str(password), "--name", "api_token_secret", SECRET
    ).stdout
    path = source(machines, tmp_path, api_token_secret=None)
    if nested:
        encrypted = "connections:\n- name: a\n  " + encrypted.replace("\n", "\n  ")
    path.write_text(path.read_text() + encrypted + "\n")
    out = run("ansible-inventory", "-i", str(path), "--vault-password-file", str(password), "--graph")
    assert "prod-server1" in out.stdout


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"api_token_secret": "00000000-0000-4000-8000-000000000000"}, "Unable to log in"),
        ({"ca_path": "/nonexistent"}, "cannot be read"),
        ({"api_port": 1}, "Connection refused"),
        ({"api_user": "slipway"}, "names no realm"),
        ({"group_by": ["colour"]}, "colour"),
    ],
)
def test_errors_are_said_plainly(load, options, words):
    with pytest.raises(AnsibleError, match=words):
        load(**options)


def test_an_option_that_does_not_exist_is_told(load, capsys):
    load(adresses="config", pool="prod")
    assert "has no option adresses." in said(capsys)


def test_the_file_name(tmp_path):
    plugin = new_plugin()
    for name, good in {"x.slipway.yml": True, "proxmox.yaml": True, "slipway.yml": True, "hosts.yml": False}.items():
        (tmp_path / name).write_text("---\n")
        assert plugin.verify_file(str(tmp_path / name)) is good


# -- as people run it


def run(*command: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [str(BIN / command[0]), *command[1:]],
        check=True,
        capture_output=True,
        text=True,
        cwd=TOP,
        env={**os.environ, "ANSIBLE_CONFIG": str(TOP / "ansible.cfg"), **environment},
    )


def test_ansible_inventory_reads_it(machines, tmp_path):
    path = source(machines, tmp_path, api_token_secret=None, addresses="config")
    out = run("ansible-inventory", "-i", str(path), "--list", PROXMOX_TOKEN_SECRET=SECRET)
    found = json.loads(out.stdout)
    assert found["rke2_server"]["hosts"] == ["prod-server1"]
    address = found["_meta"]["hostvars"]["prod-server1"]["ansible_host"]
    # Since 2.19 strings that nobody may template are marked in this form.
    assert address in ("192.0.2.12", {"__ansible_unsafe": "192.0.2.12"})


def test_awx_hands_everything_over_in_the_environment(machines, tmp_path):
    """As an inventory source of AWX: no secret in the project, an export without inventory-wide variables."""
    path = tmp_path / "inventory.proxmox.yml"
    path.write_text(f"plugin: {NAME}\n")
    connection = machines.connection()
    environment = {
        "PROXMOX_HOST": connection["api_host"],
        "PROXMOX_PORT": str(connection["api_port"]),
        "PROXMOX_USER": connection["api_user"],
        "PROXMOX_TOKEN_ID": connection["api_token_id"],
        "PROXMOX_TOKEN_SECRET": SECRET,
        "PROXMOX_CA_PATH": connection["ca_path"],
        "ANSIBLE_INVENTORY_UNPARSED_FAILED": "true",
        "HOME": str(tmp_path),
    }
    out = run("ansible-inventory", "-i", str(path), "--list", "--export", **environment)
    assert json.loads(out.stdout)["rke2_agent"]["hosts"] == ["prod-agent1"]
    # With a certificate of a public CA there is nothing to name, and AWX sets an empty variable.
    public = {**environment, "PROXMOX_CA_PATH": "", "REQUESTS_CA_BUNDLE": connection["ca_path"]}
    out = run("ansible-inventory", "-i", str(path), "--list", **public)
    assert json.loads(out.stdout)["rke2_agent"]["hosts"] == ["prod-agent1"]


# -- the guide

GUIDE = (TOP / "docs" / "inventory.md").read_text()
EXAMPLES = dict(re.findall(r"```yaml\n# (\S+)\n(.*?)```", GUIDE, re.DOTALL))


def test_the_guide_has_examples():
    assert len(EXAMPLES) == 5


@pytest.mark.parametrize("name", EXAMPLES)
def test_examples_of_the_guide(machines, agents, tmp_path, monkeypatch, capsys, name):
    """As they stand, but for where Proxmox is."""
    for secret in ("EAST_SECRET", "WEST_SECRET", "PROXMOX_TOKEN_SECRET"):
        monkeypatch.setenv(secret, SECRET)
    monkeypatch.setenv("HOME", str(tmp_path))
    text = re.sub(r"pve[-\w]*\.example\.com", "127.0.0.1", EXAMPLES[name])
    text = re.sub(r"api_user: .*\napi_token_id: .*", "api_user: slipway@pve\napi_token_id: ci", text)
    path = tmp_path / name
    path.write_text(f"{text}api_port: {machines.sim.port}\nca_path: {machines.sim.ca_path}\n")
    data = parse(path)
    names = {host.vars["slipway_name"] for host in data.hosts.values()}
    assert names == set(ROLES)
    assert "has no option" not in said(capsys)
