# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.privileges import (
    Needs,
    grants,
    held,
    missing_privileges,
    needs_of,
    parse_version,
)
from hypothesis import given
from hypothesis import strategies as st

NAMES = st.lists(st.sampled_from(["a", "b7", "local", "vmbr0"]), max_size=3, unique=True).map(tuple)
NEEDS = st.builds(
    Needs,
    pool=st.none() | st.just("prod"),
    storages=NAMES,
    image_storages=NAMES,
    bridges=NAMES,
    nodes=NAMES,
    download=st.booleans(),
    node_status=st.booleans(),
    delete_images=st.booleans(),
    snapshots=st.booleans(),
    mappings=st.sampled_from([(), ("pci/gpu0",), ("usb/key", "hwrng")]),
)
VERSIONS = st.sampled_from([(8, 4, 21), (9, 1, 7), (9, 2, 11)])


def granted(needs, version):
    """What GET /access/permissions shows to somebody with exactly these grants."""
    found: dict[str, dict[str, int]] = {}
    for grant in grants(needs, version):
        found.setdefault(grant.path, {}).update({privilege.name: 1 for privilege in grant.role.privileges})
    return found


@given(NEEDS, VERSIONS)
def test_what_is_granted_is_enough(needs, version):
    assert missing_privileges(granted(needs, version), needs, version) == []


@given(NEEDS, VERSIONS, st.data())
def test_each_privilege_is_needed_and_is_named_when_it_lacks(needs, version, data):
    permissions = granted(needs, version)
    path = data.draw(st.sampled_from(sorted(permissions)))
    # Without a pool there is none to see.
    privilege = data.draw(
        st.sampled_from(sorted(set(permissions[path]) - ({"Pool.Audit"} if not needs.pool else set())))
    )
    del permissions[path][privilege]
    (lack, *others) = missing_privileges(permissions, needs, version)
    assert others == []
    assert lack["path"] == path and privilege in lack["privilege"].split("|")
    assert path in lack["way_out"] and privilege in lack["way_out"] and lack["needed_for"]


@given(NEEDS, VERSIONS)
def test_nothing_is_granted_on_everything(needs, version):
    paths = {grant.path for grant in grants(needs, version)}
    assert not paths & {"/", "/storage", "/nodes", "/sdn", "/sdn/zones", "/pool"}
    assert ("/vms" in paths) == (needs.pool is None)


@given(NEEDS, VERSIONS)
def test_who_may_everything_lacks_nothing(needs, version):
    every = {privilege.name: 1 for grant in grants(needs, version) for privilege in grant.role.privileges}
    assert missing_privileges({"/": every}, needs, version) == []


def test_privileges_come_from_above_when_they_propagate():
    permissions = {"/": {"A": 0, "B": 1}, "/storage": {"C": 1, "D": "0"}, "/storage/own": {"E": 0}}
    assert held(permissions, "/storage/other") == {"C"}
    assert held(permissions, "/storage/own") == {"E"}
    assert held(permissions, "/nodes/pve1") == {"B"}
    assert held({}, "/nodes/pve1") == set()


def test_rights_on_all_vms_do_for_a_pool_but_do_not_show_it():
    needs = Needs(pool="prod")
    everywhere = {"/vms": granted(Needs(), (9, 2))["/vms"]}
    assert [(each["path"], each["privilege"]) for each in missing_privileges(everywhere, needs, (9, 2))] == [
        ("/pool/prod", "Pool.Audit")
    ]


def test_without_a_pool_none_need_be_seen():
    permissions = granted(Needs(), (9, 2))
    del permissions["/vms"]["Pool.Audit"]
    assert missing_privileges(permissions, Needs(), (9, 2)) == []


def test_the_order_of_starts_takes_a_right_on_everything_that_no_role_of_ours_has():
    needs = Needs(pool="prod", options=("startup",))
    assert grants(needs, (9, 2)) == grants(Needs(pool="prod"), (9, 2))
    permissions = granted(needs, (9, 2))
    (lack,) = missing_privileges(permissions, needs, (9, 2))
    assert (lack["path"], lack["privilege"]) == ("/", "Sys.Modify") and "startup" in lack["way_out"]
    assert missing_privileges({**permissions, "/": {"Sys.Modify": 0}}, needs, (9, 2)) == []


@pytest.mark.parametrize("vm", [{"startup": {"order": 2}}, {"config": {"startup": "order=2"}}])
def test_a_specification_that_orders_the_starts(vm):
    for each in (
        {"slipway_classes": {"agent": {"role": "agent", "vm": vm}}},
        {"slipway_hosts": {"prod-agent1": {"class": "agent", "vm": vm}}},
    ):
        assert needs_of(normalise({"slipway_cluster": "prod", **each}))["options"] == ["startup"]


def test_a_vnet_may_lie_in_any_zone():
    permissions = {**granted(Needs(), (9, 2)), "/sdn/zones/blue/net1": {"SDN.Use": 1}}
    assert missing_privileges(permissions, Needs(bridges=("net1",)), (9, 2)) == []
    (lack,) = missing_privileges(permissions, Needs(bridges=("net2",)), (9, 2))
    assert lack["path"] == "/sdn/zones/localnetwork/net2"


@pytest.mark.parametrize(("version", "agent"), [((8, 4), "VM.Monitor"), ((9, 0), "VM.GuestAgent.FileRead")])
def test_the_guest_agent_needs_what_the_release_knows(version, agent):
    names = {privilege.name for grant in grants(Needs(pool="p"), version) for privilege in grant.role.privileges}
    assert agent in names
    assert ("VM.Monitor" in names) == (version < (9,))


@pytest.mark.parametrize(
    ("text", "version"), [("9.1.7", (9, 1, 7)), ("8.4-1", (8, 4)), ("9.0~beta1", (9, 0)), ("9.2", (9, 2))]
)
def test_versions(text, version):
    assert parse_version(text) == version


def test_the_needs_of_a_specification():
    spec = {
        "slipway_cluster": "prod",
        "slipway_network": {"bridge": "vmbr1"},
        "slipway_proxmox": {
            "nodes": ["pve2", "pve1"],
            "storage": "fast",
            "image_storage": "images",
            "pool": "prod",
        },
        "slipway_images": {
            "own": {"volume": "nas:import/own.qcow2"},
            "golden": {"template": 9000},
        },
        "slipway_classes": {
            "server": {"role": "server", "storage": "slow", "nodes": ["pve3"]},
            "agent": {"role": "agent", "bridge": {"pve1": "vmbr7"}, "nics": [{"bridge": "vmbr8"}, {"bridge": "vmbr1"}]},
        },
        "slipway_hosts": {"prod-agent9": {"node": "pve4", "storage": {"pve4": "odd", "pve1": "tank"}}},
    }
    assert needs_of(normalise(spec)) == {
        "pool": "prod",
        "storages": ["fast", "slow", "odd", "tank"],
        "image_storages": ["images", "nas"],
        "bridges": ["vmbr1", "vmbr7", "vmbr8"],
        "nodes": ["pve2", "pve1", "pve3", "pve4"],
        "download": False,
        "node_status": False,
        "delete_images": False,
        "snapshots": False,
        "mappings": [],
        "options": [],
    }


def test_placement_by_memory_needs_the_status_of_nodes():
    for spec in (
        {"slipway_placement": {"strategy": "memory"}},
        {"slipway_classes": {"agent": {"role": "agent", "placement": {"strategy": "memory"}}}},
    ):
        assert needs_of(normalise({"slipway_cluster": "prod", **spec}))["node_status"]


def test_the_needs_of_little():
    assert needs_of(normalise({"slipway_cluster": "prod", "slipway_proxmox": {"nodes": ["pve1"]}}))["storages"] == [
        "local-lvm"
    ]
