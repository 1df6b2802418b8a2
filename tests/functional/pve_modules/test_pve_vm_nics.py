# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from tests.functional.pve_modules.helpers import machine

PROD = {"cluster": "prod", "vmid_start": 4000}
EMPTY = {"name": "prod-agent1", "node": "pve1", "pool": "prod"}
CARDS = [
    {"bridge": "vmbr0", "vlan": 7, "mtu": 1400, "firewall": True},
    {"bridge": "vmbr1", "model": "e1000", "rate": 12.5, "link_down": True},
    {"bridge": "vmbr0", "queues": 4, "trunks": ["2-4", "9"], "mac": "bc:24:11:00:00:03"},
]


def net(lab, slot):
    return lab.vm(4000).conf.get(f"net{slot}")


def macs(lab):
    return lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"][0]["macs"]


def test_many_cards_in_one_call(lab):
    result = lab.ok("proxmox_vm", **PROD, **EMPTY, nics=CARDS)
    mac = [card["mac"] for card in result["vm"]["config"]["nics"]]
    assert mac[2] == "bc:24:11:00:00:03" and len(set(mac)) == 3
    assert net(lab, 0) == f"virtio={mac[0].upper()},bridge=vmbr0,firewall=1,mtu=1400,tag=7"
    assert net(lab, 1) == f"e1000={mac[1].upper()},bridge=vmbr1,link_down=1,rate=12.5"
    assert net(lab, 2) == "virtio=BC:24:11:00:00:03,bridge=vmbr0,queues=4,trunks=2-4;9"
    assert result["vm"]["config"]["nics"][1]["link_down"] and result["vm"]["config"]["nics"][2]["trunks"] == [
        "2-4",
        "9",
    ]
    with lab.only_reads():
        for same in (CARDS, [{}, {}, {}], [{"vlan": 7}], [{}, {"rate": 12.50}, {"trunks": ["9", "2-4"]}]):
            assert not lab.ok("proxmox_vm", **PROD, **EMPTY, nics=same)["changed"]


@pytest.mark.parametrize(
    ("change", "word"),
    [
        ({"vlan": 8}, "tag=8"),
        ({"bridge": "vmbr1"}, "bridge=vmbr1"),
        ({"firewall": False}, "firewall=0"),
        ({"link_down": True}, "link_down=1"),
        ({"mtu": 9000}, "mtu=9000"),
        ({"queues": 2}, "queues=2"),
        ({"rate": 1.5}, "rate=1.5"),
        ({"trunks": ["5"]}, "trunks=5"),
        ({"model": "e1000"}, "e1000="),
    ],
)
@pytest.mark.parametrize("state", ["present", "started"])
def test_one_thing_changes_and_the_rest_stays(lab, change, word, state):
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=CARDS[:1], state=state)
    before = macs(lab)
    with lab.only_reads():
        assert lab.ok("proxmox_vm", check=True, **PROD, **EMPTY, nics=[change])["diff"]["before"].keys() == {"net0"}
    result = lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[change])
    assert result["pending"] == [] and word in net(lab, 0) and macs(lab) == before
    kept = {"bridge=vmbr0", "firewall=1", "mtu=1400", "tag=7"} - {
        part for part in ("bridge=vmbr0", "firewall=1", "mtu=1400", "tag=7") if part.split("=")[0] == word.split("=")[0]
    }
    assert kept <= set(net(lab, 0).split(","))
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[change])["changed"]


def test_zero_takes_a_setting_away(lab):
    everything = {"bridge": "vmbr0", "vlan": 7, "mtu": 1400, "queues": 4, "rate": 2, "trunks": ["3"]}
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[everything])
    nothing = {"vlan": 0, "mtu": 0, "queues": 0, "rate": 0, "trunks": []}
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[nothing])
    assert net(lab, 0) == f"virtio={macs(lab)[0].upper()},bridge=vmbr0"
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[nothing])["changed"]


def test_a_card_goes(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=CARDS)
    gone = [{}, {"state": "absent"}, {}]
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=gone)
    assert net(lab, 1) is None and net(lab, 2)
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, nics=gone)["changed"]
    result = lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[{}, {"bridge": "vmbr1"}])
    assert result["action"] == "updated" and "bridge=vmbr1" in net(lab, 1)


def test_cards_of_a_vm_that_takes_nothing_while_it_runs(lab):
    lab.ok("proxmox_vm", **PROD, **machine(hotplug=[]))
    wish = machine(nics=[{"bridge": "vmbr1"}])
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **wish)
    result = lab.ok("proxmox_vm", **PROD, **wish)
    assert foretold["pending"] == result["pending"] == ["net0"]


def test_the_case_of_a_mac_means_nothing(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=[{"bridge": "vmbr0", "mac": "BC:24:11:00:00:0A"}])
    with lab.only_reads():
        same = [{"bridge": "vmbr0", "mac": "bc:24:11:00:00:0a"}]
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, nics=same)["changed"]
    other = [{"mac": "bc:24:11:00:00:0b"}]
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=other)
    assert macs(lab) == ["bc:24:11:00:00:0b"]


@pytest.mark.parametrize("said", ["BC-24-11-00-00-0A", "bc24.1100.000a", "bc241100000a", "bc:24:11:00:00:0a"])
def test_a_mac_in_any_notation(lab, said):
    cards = [{"bridge": "vmbr0", "mac": said}]
    lab.ok("proxmox_vm", **PROD, **EMPTY, nics=cards)
    assert macs(lab) == ["bc:24:11:00:00:0a"] and "BC:24:11:00:00:0A" in lab.vm(4000).conf["net0"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, nics=cards)["changed"]


def test_wishes_that_make_no_sense(lab):
    cards = [
        {"vlan": 5000},
        {"mac": "01-00-00-00-00-01"},
        {"queues": 65, "rate": -1.0},
        {"trunks": ["all"]},
        {"state": "absent", "bridge": "vmbr0"},
    ]
    with lab.watch() as seen:
        lab.fails(
            "proxmox_vm",
            "nics[0].vlan: 5000",
            "nics[1].mac: 01-00-00-00-00-01 is a multicast address",
            "nics[2].queues",
            "nics[2].rate",
            "nics[3].trunks",
            "nics[4]: state absent",
            **PROD,
            **EMPTY,
            nics=cards,
        )
    assert seen == []
    lab.fails("proxmox_vm", "nics[0].bridge: a new NIC needs a bridge", **PROD, **EMPTY, nics=[{"vlan": 3}])
    lab.fails("proxmox_vm", "nics: Proxmox knows 32", **PROD, **EMPTY, nics=[{"bridge": "vmbr0"}] * 33)


def test_a_bridge_that_the_token_may_not_use(lab):
    result = lab.fails("proxmox_vm", "SDN.Use", **PROD, **EMPTY, nics=[{"bridge": "vmbr9"}])
    assert result["error"]["kind"] == "permission_denied"
