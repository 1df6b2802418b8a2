# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines of the inventory: their addresses, the plan that has them, and what is refused."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster import inventory
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.host_variables import host_variables
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise, public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_charts import chart_values
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import INVENTORY
from ansible_collections.slipway.cluster.plugins.plugin_utils.inventory import UNSEEN

VIP = "192.0.2.10"
HOME = {"slipway_cluster": "home", "slipway_endpoint": {"vip": VIP}}


def card(cidr: str, way_out: bool = True, **more: object) -> dict:
    address, prefix = cidr.split("/")
    return {"address": address, "prefix": int(prefix), "interface": "eth0", "way_out": way_out, "leased": False, **more}


def claim(name: str, cluster: str = "home", identity: str = "1") -> dict:
    return {"cluster": cluster, "id": identity, "name": name}


class Home:
    def __init__(self, **variables: object) -> None:
        self.variables, self.record = {**HOME, **variables}, {}
        self.listed: dict[str, dict] = {}
        self.looks: dict[str, dict] = {}
        for number in (1, 2, 3):
            self.add(f"mini{number}", "server", f"192.0.2.2{number}")
        self.add("pc4", "agent", "192.0.2.41")

    def add(self, name: str, role: str, address: str) -> None:
        self.listed[name] = {**UNSEEN, "role": role, "roles": [role], "host": address, "address": None}
        self.looks[name] = {**UNSEEN, "addresses": [card(f"{address}/24")]}

    def join(self) -> None:
        self.record = {"id": "1", **inventory.remembering({}, self.machines, dict.fromkeys(self.listed, "joined"))}
        for name, look in self.looks.items():
            look["claim"] = claim(name)

    @property
    def machines(self) -> dict:
        spec = normalise({**self.variables, INVENTORY: self.listed})
        return {n: inventory.with_look(n, each, self.looks[n], self.record, spec) for n, each in self.listed.items()}

    @property
    def given(self) -> dict:
        return {**self.variables, INVENTORY: self.machines}

    def errors(self, verb: str = "site") -> list[str]:
        takes = verb in ("site", "join_host")
        found = inventory.inventory_errors(self.machines, self.record, normalise(self.given), verb, takes)
        return [f"{each['path']}: {each['problem']}" for each in spec_errors(self.given) + found]

    def options(self, name: str, verb: str = "site") -> dict:
        spec = public(self.given)
        hosts = plan_machines(spec, inventory.existing_members(self.machines, self.record, "home", takes=True))
        state = {"hosts": hosts, "record": self.record, "connected": list(self.listed), "was_joined": True}
        return host_variables(next(host for host in hosts if host["name"] == name), spec, {**state, "verb": verb})


def test_patch_asks_the_package_servers_and_reboot_does_not():
    assert [Home().options("pc4", verb)["os_update_refresh"] for verb in ("patch", "reboot")] == [True, False]


def test_a_name_and_a_virtual_address_are_enough():
    home = Home()
    assert home.errors() == []
    options = home.options("mini2")
    assert options["rke2_server_node_ip"] == "192.0.2.22"
    assert [each["name"] for each in options["loadbalancer_peers"]] == ["mini1", "mini2", "mini3"]
    assert "loadbalancer_vip" not in home.options("pc4")
    assert chart_values(normalise(home.given)) == {}


def test_a_machine_with_two_cards_uses_that_of_the_virtual_address_also_for_pods():
    home = Home()
    home.listed["mini1"]["host"] = "198.51.100.21"
    home.looks["mini1"]["addresses"] = [
        card("198.51.100.21/24"),
        card(f"{VIP}/25", False),
        card("192.0.2.21/25", False),
    ]
    options = home.options("mini1")
    assert (options["rke2_server_node_ip"], options["loadbalancer_vip_prefix"]) == ("192.0.2.21", 25)
    assert r"192\.0\.2\." in chart_values(normalise(home.given))["rke2-canal"]["flannel"]["regexIface"]


def test_a_machine_that_is_reached_by_name_uses_its_way_out():
    home = Home()
    home.listed["pc4"]["host"] = "pc4.example.com"
    cards = [card("203.0.113.4/24", False), card("2001:db8::4/64"), card("198.51.100.4/24", leased=True)]
    home.looks["pc4"]["addresses"] = cards
    assert home.options("pc4")["rke2_agent_node_ip"] == "198.51.100.4"
    assert "pc4: the address is leased" in inventory.inventory_notes(home.machines, normalise(home.given))[0]


def test_a_dead_member_keeps_its_address_and_stops_only_site():
    home = Home()
    home.listed["mini3"]["host"] = "mini3.example.com"
    home.join()
    home.looks["mini3"] = {"msg": "Failed to connect to the host via ssh: No route to host"}
    assert home.options("mini1")["loadbalancer_peers"][2] == {"name": "mini3", "address": "192.0.2.23"}
    assert home.errors() == ["mini3: it can't be reached: No route to host"]
    assert home.errors("delete_host") == home.errors("repair") == home.errors("backup") == []


def test_own_variables_are_used_checked_and_keep_their_secrets():
    home = Home()
    power = {"driver": "ipmi", "address": "bmc.example.com", "user": "me", "password": "very-secret"}
    home.listed["pc4"] |= {"labels": {"a": "b"}, "rke2_config": {"debug": True}, "power": power}
    assert home.errors() == []
    assert (home.options("pc4")["rke2_agent_labels"], home.options("pc4")["rke2_agent_config"]) == (
        {"a": "b"},
        {"debug": True},
    )
    assert "very-secret" not in str(public({**home.given, "slipway_power": power}))
    home.listed["pc4"] |= {"rke2_config": {"cni": "calico"}, "power": {"driver": "ipmi"}}
    assert {each.split(":")[1].strip() for each in home.errors()} >= {"slipway_rke2_config.cni", "slipway_power.user"}


def joined(change):
    def spoil(home: Home) -> None:
        home.join()
        change(home)

    return spoil


@pytest.mark.parametrize(
    ("spoil", "words"),
    [
        (lambda home: home.add("pc5", "agent", "192.0.2.41"), "pc4 and pc5 both have the address 192.0.2.41"),
        (lambda home: home.add("mini4", "server", "192.0.2.24"), "rke2_server: 4 servers"),
        (lambda home: home.add("Big_One", "agent", "192.0.2.42"), "Big_One: a node can't have this name"),
        (lambda home: home.add("mini3", "server", "198.51.100.23"), f"{VIP} is not in the network of mini3"),
        (lambda home: home.looks["pc4"].update(vip_answers=["02:00:00:00:00:01"]), "in use by 02:00:00:00:00:01"),
        (lambda home: home.looks["pc4"]["addresses"].append(card(f"{VIP}/24")), f"{VIP} is in use by pc4"),
        (lambda home: home.looks["pc4"].update(occupants=["containers"]), "pc4: it holds containers"),
        (lambda home: home.looks["mini1"].update(daemons={"keepalived": "/k"}), "/k is somebody else's"),
        (lambda home: home.looks["pc4"].update(claim=claim("pc4", "work")), "host pc4 of the cluster work"),
        (lambda home: home.listed["pc4"].update(roles=["server", "agent"]), "in the groups rke2_server and rke2_agent"),
        (lambda home: home.listed["pc4"].update(address="192.0.2.99"), "on eth0, not 192.0.2.99"),
        (lambda home: home.variables.pop("slipway_endpoint"), "no address that outlives a server"),
        (lambda home: home.looks["pc4"].update(claim=claim("pc4")), "of another cluster home, by another inventory"),
        (joined(lambda home: home.looks["pc4"].update(claim=claim("pc4", identity="2"))), "of another cluster home"),
        (joined(lambda home: home.listed.pop("pc4")), "home has this agent, and the inventory doesn't"),
        (joined(lambda home: home.listed["mini3"].update(role="agent")), "has joined as server"),
        (joined(lambda home: home.looks["pc4"].update(addresses=[card("192.0.2.99/24")])), "joined with 192.0.2.41"),
    ],
)
def test_what_is_refused(spoil, words):
    home = Home()
    spoil(home)
    (error,) = home.errors()
    assert words in error


def test_two_servers_may_stay_while_a_third_is_missing():
    home = Home()
    del home.listed["mini3"]
    home.join()
    assert home.errors() == []


def test_a_strangers_haproxy_matters_only_where_ports_are_published():
    home = Home()
    home.looks["mini1"]["daemons"] = {"haproxy": "/h"}
    assert home.errors() == []
    home.variables["slipway_loadbalancer"] = {"publish": {"80": 80}}
    assert len(home.errors()) == 1


def test_declared_hosts_that_the_inventory_lists_as_well_stay_declared():
    spec = normalise({**HOME, "slipway_classes": {"agent": {"role": "agent"}}, "slipway_hosts": {"metal1": {}}})
    groups = {"rke2_agent": ["home-agent1", "metal1", "pc10", "pc4"], "web": ["www"]}
    assert list(inventory.listed_roles(groups, spec)) == ["pc4", "pc10"]


def test_a_member_that_has_lost_its_address_can_be_shown_and_deleted():
    home = Home()
    home.join()
    home.looks["mini3"]["addresses"] = [card("192.0.2.99/24")]
    assert home.errors("status") == home.errors("delete_host") == home.errors("destroy") == []
    assert home.options("mini3")["rke2_server_node_ip"] == "192.0.2.23"


def test_pods_keep_their_card_while_the_machine_with_two_is_dead():
    home = Home()
    home.looks["mini1"]["addresses"] = [card("198.51.100.21/24"), card("192.0.2.21/24", False)]
    home.join()
    alive = chart_values(normalise(home.given))
    home.looks["mini1"] = {"msg": "No route to host"}
    assert chart_values(normalise(home.given)) == alive != {}


def test_all_servers_away_is_not_no_cluster_and_a_machine_that_never_joined_is_not_rebooted():
    home = Home()
    home.record = inventory.remembering({}, home.machines, {"pc4": "ready"})
    assert inventory.existing_members(home.machines, home.record, "home", takes=False) == []
    home.record, home.looks = {}, {name: {"msg": "No route to host"} for name in home.looks}
    found = inventory.existing_members(home.machines, {}, "home", takes=False)
    assert [(each["state"], each["status"]) for each in found] == [("joined", "silent")] * 4
