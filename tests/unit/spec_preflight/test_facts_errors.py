# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E501 -- tables are easier to read with a case a line
from __future__ import annotations

from copy import deepcopy

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec import facts as checks
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.images import image_of, with_presets
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.privileges import (
    Needs,
    missing_for_options,
    needs_of,
)

from tests.unit.spec_check.example import SPEC, changed

NODES = ("pve1", "pve2", "pve3")


def facts_errors(spec, proxmox=None, release=None, machines=None):
    """Of a new cluster, unless there is a plan."""
    plan = plan_machines(spec) if machines is None else machines
    return checks.facts_errors(normalise(spec), proxmox or {}, release or {}, plan)


def facts_notes(spec, proxmox, machines=None, existing=()):
    return checks.facts_notes(normalise(spec), proxmox, machines or plan_machines(spec), existing)


def storage(*content):
    return {"content": list(content), "type": "dir", "shared": False, "active": True}


FACTS = {
    "version": "9.1.7",
    "nodes": {
        name: {
            "online": True,
            "cores": 64,
            "memory": 2**40,
            "storages": {
                "local": storage("iso", "vztmpl", "import"),
                "local-lvm": storage("images", "rootdir"),
                "shared": storage("images", "import"),
            },
            "bridges": ["vmbr0", "vmbr1"],
        }
        for name in NODES
    },
    "pools": ["prod", "test"],
    "volumes": [
        {"node": name, "storage": "local", "volid": f"local:import/{image}.qcow2", "content": "import"}
        for name in NODES
        for image in ("debian12", "debian12-noagent")
    ],
    "used_vmids": [100],
}


def facts(**changes):
    result = deepcopy(FACTS)
    result.update(changes)
    return result


def without(node, kind, name):
    result = deepcopy(FACTS)
    if kind == "volumes":
        result["volumes"] = [v for v in result["volumes"] if (v["node"], v["volid"]) != (node, name)]
    elif kind == "bridges":
        result["nodes"][node]["bridges"].remove(name)
    else:
        del result["nodes"][node][kind][name]
    return result


def offline(node):
    result = deepcopy(FACTS)
    result["nodes"][node] = {"online": False, "storages": {}, "bridges": []}
    return result


def test_processors_that_a_system_or_the_usual_type_does_not_start_on():
    old, older = facts(), facts()
    old["nodes"]["pve1"]["cpu_types"] = ["x86-64-v2", "x86-64-v2-AES"]
    older["nodes"]["pve1"]["cpu_types"] = []
    rocky = changed(images={"r": {"preset": "rocky10"}}, classes__agent__image="r")
    assert facts_errors(SPEC, old) == facts_errors(rocky, FACTS) == []
    (error,) = facts_errors(rocky, old)
    assert error["path"] == "slipway_classes.agent.cpu" and "another image" in error["fix"]
    assert "x86-64-v3, which image r needs, on PVE node pve1" in error["problem"]
    assert {error["fix"] for error in facts_errors(SPEC, older)} == {"use other PVE nodes, or set cpu: host"}
    assert facts_errors(changed(**{f"classes__{name}__cpu": "host" for name in ("lb", "server", "agent")}), older) == []


def test_nothing_wrong():
    assert facts_errors(SPEC, FACTS) == []
    assert facts_errors(SPEC) == []


@pytest.mark.parametrize(
    "spec, known, path, problem, fix",
    [
        (changed(proxmox__nodes=["pve1", "pve2", "pev3"]), FACTS, "slipway_proxmox.nodes[2]", "no PVE node pev3", "did you mean pve3?"),
        (SPEC, offline("pve2"), "slipway_proxmox.nodes[1]", "PVE node pve2 is offline", "take it out of the list"),
        (changed(proxmox__pool="porduction"), FACTS, "slipway_proxmox.pool", "no pool porduction", "prod"),
        (changed(proxmox__storage="local-lmv"), FACTS, "slipway_proxmox.storage", "no storage local-lmv on PVE nodes pve1, pve2 and pve3", "did you mean local-lvm?"),
        (changed(proxmox__storage="local"), FACTS, "slipway_proxmox.storage", "takes no disks", "use one of: local-lvm, shared"),
        (SPEC, without("pve3", "storages", "local-lvm"), "slipway_proxmox.storage", "no storage local-lvm on PVE node pve3", "shared"),
        (changed(classes__agent__storage="fast"), FACTS, "slipway_classes.agent.storage", "no storage fast", "use one of"),
        (changed(hosts={"prod-agent1": {"storage": "fast", "node": "pve2"}}), FACTS,
             "slipway_hosts.prod-agent1.storage", "no storage fast on PVE node pve2", "use one of"),
        (changed(network__bridge="vmbr9"), FACTS, "slipway_network.bridge", "no bridge vmbr9 on PVE nodes pve1, pve2 and pve3", "SDN.Use"),
        (SPEC, without("pve2", "bridges", "vmbr0"), "slipway_network.bridge", "no bridge vmbr0 on PVE node pve2", "did you mean vmbr1?"),
        (changed(classes__lb__image="debian12-noagnet"), FACTS, "slipway_classes.lb.image",
             "no volume local:import/debian12-noagnet.qcow2", "did you mean local:import/debian12-noagent.qcow2?"),
        (changed(classes__server__image="debian12-noagent"), without("pve3", "volumes", "local:import/debian12-noagent.qcow2"), "slipway_classes.server.image",
             "on PVE node pve3", "slipway_images.debian12-noagent.volume"),
        (changed(classes__agent__vm={"sockets": 16}), FACTS, "slipway_classes.agent.cores", "128 cores are asked for", "64 or less"),
        (changed(classes__agent__cores=128), FACTS, "slipway_classes.agent.cores", "128 cores are asked for, and there are 64 on PVE nodes pve1 and pve2", "64 or less"),
    ],
)  # fmt: skip
def test_what_does_not_exist(spec, known, path, problem, fix):
    found = [each for each in facts_errors(spec, known) if each["path"] == path]
    assert [each for each in found if problem in each["problem"] and fix in each["fix"]], found


def test_a_plan_narrows_the_check_to_what_is_new():
    """A PVE node that is away doesn't stop a run that builds nothing there."""
    machines = plan_machines(SPEC)
    for machine in machines:
        machine["exists"] = True
    assert facts_errors(SPEC, offline("pve2"), machines=machines) == []
    machines[1]["exists"] = False
    assert [each["path"] for each in facts_errors(SPEC, offline("pve2"), machines=machines)] == [
        "slipway_proxmox.nodes[1]"
    ]


def test_only_nodes_that_the_plan_needs_have_to_be_there():
    """As the specification alone plans them: with one machine on each, pve3 is for the third server only."""
    lonely = changed(classes__server__count=1)
    assert facts_errors(lonely, offline("pve3")) == []
    assert [each["path"] for each in facts_errors(SPEC, offline("pve3"))] == ["slipway_proxmox.nodes[2]"]


def test_a_vmid_that_the_user_chose_is_taken():
    spec = changed(hosts={"prod-agent1": {"vmid": 4003}, "prod-agent2": {"vmid": 4004}})
    known = facts(used_vmids=[100, 4003, 4004], hidden_vmids=[4003])
    errors = {each["path"]: each["problem"] for each in facts_errors(spec, known)}
    assert errors == {
        "slipway_hosts.prod-agent1.vmid": "VMID 4003 is taken by a guest the token can't see",
        "slipway_hosts.prod-agent2.vmid": "VMID 4004 is taken by another guest",
    }
    assert "VMID 4003 is taken by a guest the token can't see: it is left out" in facts_notes(spec, known)


def test_what_a_token_can_never_do():
    spec = changed(
        classes__agent__vm={"config": {"args": "-device x", "hostpci0": "mapping=gpu0", "usb0": "1234:5678"}}
    )
    needs = Needs.from_options(needs_of(normalise(spec)))
    assert needs.mappings == ("pci/gpu0",) and needs.options == ("args", "usb0")
    lacking = missing_for_options({}, needs)
    errors = [error["problem"] for error in facts_errors(spec, facts(missing_privileges=lacking))]
    assert errors[0].startswith("the token can't set args") and errors[1].startswith("the token can't set usb0")
    assert errors[2] == "on /mapping/pci/gpu0 the token lacks Mapping.Use (to use mapped devices (mapping pci/gpu0))"


@pytest.mark.parametrize(
    ("hidden", "words"),
    [
        ([*range(5002, 5061)], "VMIDs 5002 to 5060 are"),
        ([5002, 5003, 5007], "VMIDs 5002 to 5003, 5007 are"),
        ([*range(4000, 4100, 2)], "VMIDs 4000, 4002, 4004, 4006, others up to 4098 are"),
    ],
)
def test_guests_that_the_token_cannot_see_are_one_note(hidden, words):
    notes = [note for note in facts_notes(SPEC, facts(used_vmids=hidden, hidden_vmids=hidden)) if "can't see" in note]
    assert notes == [f"{words} taken by guests the token can't see: they are left out"]


def test_each_missing_privilege_is_named_once_a_path():
    def lack(path, privilege, purpose):
        return {"path": path, "privilege": privilege, "needed_for": purpose, "way_out": "Run it."}

    lacking = [lack("/storage/local", "X", "upload"), lack("/pool/prod", "A|B", "see"), lack("/pool/prod", "C", "go")]
    assert facts_errors(SPEC, facts(missing_privileges=lacking)) == [
        {"path": "slipway_proxmox_api", "problem": words, "fix": "Run it."}
        for words in (
            "on /storage/local the token lacks X (to upload)",
            "on /pool/prod the token lacks A or B (to see), C (to go)",
        )
    ]
    misspelt = [lack("/pool/prdo", "C", "go")]
    (error,) = facts_errors(changed(proxmox__pool="prdo"), facts(missing_privileges=misspelt))
    assert error["path"] == "slipway_proxmox.pool" and error["fix"].startswith("did you mean prod?")


def test_an_image_known_by_name_is_downloaded_where_it_is_missing():
    gone = without("pve3", "volumes", "local:import/debian12.qcow2")
    assert facts_errors(SPEC, gone) == []
    assert "image debian12 (preset debian12) will be downloaded to local on pve1, pve2, pve3" in facts_notes(SPEC, gone)
    spec = with_presets(SPEC, gone, plan_machines(SPEC))
    assert image_of(spec, "debian12")["preset"] == "debian12"
    assert with_presets(SPEC, FACTS, plan_machines(SPEC)) == normalise(SPEC)
    named = changed(images={"debian12": {"volume": "local:import/mine.qcow2"}})
    assert with_presets(named, gone, plan_machines(named)) == normalise(named)


def with_memory(mib, guests=0, used=0, off=0):
    result = deepcopy(FACTS)
    for node in result["nodes"].values():
        node.update(memory=mib * 2**20, memory_guests=guests * 2**20, memory_used=used * 2**20, memory_off=off * 2**20)
    return result


def test_memory_that_is_not_there():
    """pve1 gets a load balancer (1024), a server (8192) and an agent (16384)."""
    assert facts_errors(changed(hosts={}), with_memory(25600)) == []
    errors = facts_errors(changed(hosts={}), with_memory(25600, guests=100))
    assert [each["path"] for each in errors] == ["slipway_proxmox.nodes[0]", "slipway_proxmox.nodes[1]"]
    assert errors[0]["problem"] == (
        "PVE node pve1 has 25600 MiB of memory; its guests were promised 100, and prod-lb1 (1024), prod-server1 (8192),"
        " prod-agent1 (16384) would take 25600 more: 100 too many"
    )
    assert "slipway_placement.overcommit: true" in errors[0]["fix"]
    allowed = changed(hosts={}, placement__overcommit=True)
    assert facts_errors(allowed, with_memory(25600, guests=100)) == []
    assert [note for note in facts_notes(allowed, with_memory(25600, guests=100)) if "100 too many" in note]


def test_guests_that_the_token_can_not_see_take_memory_too():
    spec = changed(hosts={})
    full = with_memory(25600, used=2048)
    (error, _of_pve2) = facts_errors(spec, full)
    assert error["problem"] == (
        "PVE node pve1 has 25600 MiB of memory; 2048 are in use, the node itself and guests that the token can't see"
        " included, and prod-lb1 (1024), prod-server1 (8192), prod-agent1 (16384) would take 25600 more: 2048 too many"
    )
    assert facts_notes(spec, full) == []
    for node in full["nodes"].values():
        node["storages"]["tank"] = {"content": ["images"], "type": "zfspool"}
    assert facts_errors(spec, full) == []
    assert facts_notes(spec, full)[0].endswith("2048 too many, unless that is ZFS's cache, which makes way for guests")
    full["nodes"]["pve1"]["memory_guests"] = 2**20
    assert len(facts_errors(spec, full)) == 1, "a promise is none of ZFS's"


def test_guests_that_are_off_take_no_memory():
    spec = changed(hosts={})
    assert facts_errors(spec, with_memory(26000, off=500)) == []
    assert "guests that are off on PVE node pve1 were promised 500 MiB, and new machines leave 400" in str(
        facts_notes(spec, with_memory(26000, off=500))
    )
    assert facts_notes(spec, with_memory(26000, off=400)) == []


def test_memory_that_is_not_shown_is_told():
    blind = facts()
    del blind["nodes"]["pve2"]["memory"]
    (note,) = facts_notes(SPEC, blind)
    assert note.startswith("how much memory pve2 has left is not shown to this token")


def test_what_exists_takes_nothing_more():
    plan = [{**machine, "exists": True} for machine in plan_machines(SPEC)]
    assert facts_errors(SPEC, with_memory(1024, guests=30000), machines=plan) == []


def room(kind: str, gib: int, shared: bool = False):
    """All storages for disks are of one type, and have this much left."""
    known = deepcopy(FACTS)
    for node in known["nodes"].values():
        node["storages"]["local-lvm"].update(type=kind, avail=gib * 2**30, shared=shared)
    return known


def test_disks_need_room():
    """Both agents are on one PVE node, with 200 GiB each."""
    spec = changed(hosts={f"prod-agent{i}": {"node": "pve1"} for i in (1, 2)}, classes__lb__nodes=["pve2"])
    spec["slipway_classes"]["server"]["nodes"] = ["pve3"]
    (error,) = facts_errors(spec, room("lvm", 399))
    assert error["path"] == "slipway_proxmox.storage" and "has 399 GiB left" in error["problem"]
    assert "prod-agent1, prod-agent2 may take 400" in error["problem"]
    assert facts_errors(spec, room("lvm", 400)) == facts_errors(spec, room("lvmthin", 1)) == []
    assert [note for note in facts_notes(spec, room("lvmthin", 399)) if "may take 400 as they fill" in note]
    # All share one: 2 x 16, 3 x 64 and 2 x 200.
    assert "the shared storage local-lvm" in facts_errors(spec, room("lvm", 623, shared=True))[0]["problem"]
    assert facts_errors(spec, room("lvm", 624, shared=True)) == []
    spec["slipway_classes"]["agent"]["vm"] = {
        "disks": {"scsi1": {"size": "1T", "storage": "shared"}, "scsi2": {"size": 1}}
    }
    assert "may take 402" in facts_errors(spec, room("lvm", 401))[0]["problem"]


def test_memory_strategy_needs_to_see_memory():
    blind = facts()
    for node in blind["nodes"].values():
        del node["memory"]
    errors = facts_errors(changed(placement__strategy="memory"), blind)
    assert {each["path"] for each in errors} == {"slipway_placement.strategy"}
    assert [each for each in errors if "Sys.Audit on /nodes/pve1" in each["fix"]]
    assert facts_errors(changed(placement__strategy="memory"), {**blind, "missing_privileges": []}) == []


def test_images_that_are_downloaded_need_a_place():
    spec = changed(images={"debian12": {"preset": "debian12"}})
    empty = facts(volumes=[])
    assert facts_errors(spec, empty) == []
    notes = facts_notes(spec, empty)
    assert notes == ["image debian12 (preset debian12) will be downloaded to local on pve1, pve2, pve3"]
    there = [
        {"node": node, "storage": "local", "volid": "local:import/slipway-debian12-0123abcd.qcow2", "content": "import"}
        for node in ("pve1", "pve2")
    ]
    assert facts_notes(spec, facts(volumes=there))[0].endswith("on pve3")
    nowhere = changed(images={"debian12": {"preset": "debian12", "storage": "local-lvm"}})
    error = facts_errors(nowhere, empty)[0]
    assert error["path"] == "slipway_images.debian12.storage"
    assert "takes no images to import" in error["problem"]
    assert "content type Import" in error["fix"]


def test_first_boot_data_needs_a_way_to_the_machine():
    spec = changed(images={"debian12": {"preset": "debian12"}})
    no_iso = facts()
    no_iso["nodes"] = {name: {**node, "storages": dict(node["storages"])} for name, node in FACTS["nodes"].items()}
    no_iso["nodes"]["pve2"]["storages"]["local"] = storage("import")
    error = facts_errors(spec, no_iso)[0]
    assert "no storage takes that as an ISO image on PVE node pve2" in error["problem"]
    assert "content type ISO image" in error["fix"]
    no_iso["nodes"]["pve2"]["storages"]["local"] = storage("import", "iso")
    assert facts_errors(spec, no_iso) == []


def test_a_preset_tells_what_is_not_known_of_it():
    notes = facts_notes(changed(images={"debian12": {"preset": "microos"}}), FACTS)
    assert [note for note in notes if note.startswith("image debian12: Unverified")]


def test_bridges_of_further_cards():
    errors = facts_errors(changed(classes__lb__nics=[{"bridge": "vmbr8"}]), FACTS)
    assert {each["path"] for each in errors} == {"slipway_classes.lb.nics[0].bridge"}


def test_a_machine_without_a_name_is_noted():
    hosts = changed(hosts={"prod-server7": {"node": "pve1"}})
    lost = {"name": None, "vmid": 4004, "node": "pve2", "class": "server", "cluster": "prod", "role": "server"}
    (note,) = facts_notes(SPEC, FACTS, plan_machines(SPEC, existing=[lost]), [lost])
    assert note.startswith("VM 4004 is on PVE node pve2, which is down")
    assert note.endswith("class server gets no new machines")
    (note,) = facts_notes(hosts, FACTS, plan_machines(hosts, existing=[lost]), [lost])
    assert note.endswith("class server gets no new machines, prod-server7 included")


def test_machines_that_are_out_of_reach_are_noted():
    away = {
        "name": "prod-server2",
        "vmid": 4004,
        "node": "pve2",
        "class": "server",
        "role": "server",
        "cluster": "prod",
    }
    away["node_online"] = False
    notes = facts_notes(SPEC, offline("pve2"), plan_machines(SPEC, existing=[away]), [away])
    assert "prod-server2: PVE node pve2 is down, so nothing is done there" in notes


def test_servers_that_share_a_node_without_need_are_noted():
    spec = changed(classes__server__count=0, hosts={f"prod-server{i}": {} for i in (1, 4, 8)})
    (note,) = facts_notes(spec, FACTS)
    assert note.startswith("prod-server1 and prod-server4 share PVE node pve1")
    assert facts_notes(changed(), FACTS) == []
    spec["slipway_placement"] = {"anti_affinity": True}
    assert facts_notes(spec, FACTS) == []


@pytest.mark.parametrize(
    "kind, path",
    [
        ("unreachable", "slipway_proxmox_api.api_host"),
        ("certificate", "slipway_proxmox_api.ca_path"),
        ("auth_failed", "slipway_proxmox_api.api_token_secret"),
        ("permission_denied", "slipway_proxmox_api.api_user"),
        ("something else", "slipway_proxmox_api"),
    ],
)
def test_a_failed_look_is_an_error_too(kind, path):
    answer = {
        "failed": False,
        "msg": "Unable to read the version: words. Way out.",
        "error": {"kind": kind, "words": "words.", "action": "read the version", "way_out": "Way out."},
    }
    (error,) = facts_errors(SPEC, answer)
    assert error == {"path": path, "problem": "Unable to read the version: words", "fix": "Way out."}


def test_a_failed_look_without_structure():
    (error,) = facts_errors(SPEC, {"msg": "missing required arguments: api_host"})
    assert (error["path"], error["problem"]) == ("slipway_proxmox_api", "missing required arguments: api_host")


@pytest.mark.parametrize(
    "spec, words, path",
    [
        (SPEC, "there is no release v1.35.99+rke2r1", "slipway_rke2.version"),
        (changed(rke2={"channel": "v1.99"}), "there is no channel v1.99", "slipway_rke2.channel"),
        (changed(rke2={}, upgrade_to="v1.35.99+rke2r1"), "there is no release v1.35.99+rke2r1", "slipway_upgrade_to"),
        (SPEC, "https://mirror.example.com can't be reached: timed out", "slipway_rke2.artifact_url"),
        (changed(rke2={}), "https://mirror.example.com can't be reached: timed out", "slipway_rke2.channel_url"),
    ],
)
def test_the_release(spec, words, path):
    (error,) = facts_errors(spec, None, {"msg": f"Unable to find the RKE2 release: {words}", "error": {"words": words}})
    assert (error["path"], error["problem"]) == (path, words)
    assert facts_errors(spec, None, {"version": "v1.35.7+rke2r1"}) == []


def test_all_at_once():
    spec = changed(proxmox__pool="x", proxmox__storage="y", network__bridge="z")
    paths = {each["path"] for each in facts_errors(spec, FACTS)}
    assert paths == {"slipway_proxmox.pool", "slipway_proxmox.storage", "slipway_network.bridge"}


def test_a_virtual_address_in_the_way_of_a_class_is_noted():
    (note,) = facts_notes(changed(endpoint__vip="192.0.2.45"), FACTS)
    assert note == "class agent can't have more than 4 machines: the next address is slipway_endpoint.vip, 192.0.2.45"


@pytest.mark.parametrize(
    "changes, words",
    [
        ({"network__dns": ["192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4"]}, "ask the first 3 only"),
        ({"network__dns": ["127.0.0.53"]}, "is each machine itself"),
        ({"network__mtu": 9000}, "see that vmbr0 has 9000"),
        ({"classes__agent__nics": [{"bridge": "vmbr1", "dhcp": True}]}, "DHCP server on vmbr1"),
        ({"rke2__config": {"cluster-domain": "example.com"}}, "pods won't find api.k8s.example.com"),
        ({"domain": "cluster.local"}, "pods won't find cluster.local"),
        (
            {"rke2__config": {"node-external-ip": "203.0.113.7"}},
            "prod-server1, prod-server2, prod-server3 have the same",
        ),
        (
            {
                "classes__lb__image": "own",
                "images": {"own": {"volume": "local:import/noble-server-cloudimg-amd64.qcow2"}},
            },
            "image own: Ubuntu has a group admin",
        ),
        ({"rke2__config": {"disable-cloud-controller": True}}, "nodes take no pods until"),
        ({"classes__lb__vm": {"agent": False}}, "prod-lb1, prod-lb2: the guest agent is off"),
        ({"hosts": {"prod-lb1": {"vm": {"config": {"agent": "0"}}}}}, "prod-lb1: the guest agent is off"),
    ],
)
def test_what_works_otherwise_than_expected(changes, words):
    assert [note for note in facts_notes(changed(**changes), FACTS) if words in note]


def test_an_unset_pool_is_reported_instead_of_privileges_on_all_vms():
    lack = {"path": "/vms", "privilege": "VM.Allocate", "needed_for": "create VMs", "way_out": "grant it"}
    (error,) = facts_errors(changed(proxmox__pool=None), {**FACTS, "missing_privileges": [lack]})
    assert error["path"] == "slipway_proxmox.pool"


def test_an_archive_that_the_mirror_lacks_is_reported_although_the_release_was_found():
    error = {"words": "the mirror lacks http://mirror.example.com/a.tar (404): run mirror again"}
    (found,) = facts_errors(SPEC, None, {"version": "v1.35.7+rke2r1", "failed": True, "error": error})
    assert (found["path"], found["fix"]) == ("slipway_mirror", "run mirror again")
