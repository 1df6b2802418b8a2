# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that clusters share: the module pxe_pool and the real boot service."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.pool import find_power, list_claims
from boot_server import MAC, NAME, TOP

from tests.unit.spec_check.example import changed

GPU = {"gpu": "a100"}
KEY = {"pub_key_ed25519": "ssh-ed25519 AAAA"}


def machines(count: int) -> dict:
    return {f"rack{n}": {"mac": f"02:00:00:00:00:5{n}", "labels": GPU} for n in range(1, count + 1)}


def claim(name: str, labels: dict = GPU) -> dict:
    tags = {"cluster": name.partition("-")[0], "class": "gpu", "role": "agent", "state": "installing"}
    return {"name": name, "labels": labels, "profile": "debian12", "address": "192.0.2.71/24", "tags": tags}


def ask(server, *names: str, pool: dict | None = None, **options) -> dict:
    return server.run("pxe_pool", machines=pool or machines(1), claims=list(map(claim, names)), **options)


def boot(server, *last: str) -> str:
    """rack1 boots from the network, may write, and then tells this; returns its plan."""
    if "kernel " not in server.ask(f"/boot/{NAME}")[1]:
        return "disk"
    nonce = server.entry()["nonce"]
    plan = server.ask(f"/n/{nonce}/answer/plan")[1]
    assert server.ask(f"/go/{nonce}", {"boot": str(len(last))})[0] == 200
    for word in last:
        assert server.ask(f"/n/{nonce}/{word}", {**KEY, "text": "bad sector"})[0] == 200
    return plan


def install(server, name: str, last: str = "home") -> None:
    assert ask(server, name)["claimed"] == {name: "rack1"}
    server.arm(name=name, tags=claim(name)["tags"], arguments=["pci=nomsi"])
    boot(server, last)


def give_back(server, **options) -> dict:
    return server.run("pxe_entry", mac=MAC, state="absent", pool="rack1", **options)


def state(server) -> str:
    return ask(server, check=True)["machines"][0]["state"]


def test_ten_claims_at_once_for_five_machines_end_with_five_owners(server, tmp_path):
    code = "from ansible_collections.slipway.cluster.plugins.modules import pxe_pool; input(); pxe_pool.main()"
    processes = []
    for number in range(10):
        options = {"config": str(server.config), "machines": machines(5), "claims": [claim(f"c{number}-gpu1")]}
        (tmp_path / str(number)).write_text(json.dumps({"ANSIBLE_MODULE_ARGS": options}))
        command = [sys.executable, "-c", f"print(flush=True, end=' '); {code}", tmp_path / str(number)]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        processes.append(subprocess.Popen(command, env={"PYTHONPATH": str(TOP / "collections")}, **pipes))
    for each in processes:
        each.stdout.read(1)
    for each in processes:
        print(file=each.stdin, flush=True)
    answers = [json.loads(each.communicate(timeout=120)[0]) for each in processes]
    won = {name: host for each in answers for host, name in each.get("claimed", {}).items()}
    assert sum("claimed" in each for each in answers) == len(won) == 5
    assert {row["name"]: row["detail"].split()[0] for row in ask(server, pool=machines(5))["machines"]} == won
    assert all("5 taken (rack1 as " in each["msg"] for each in answers if "claimed" not in each)


def test_claims_are_granted_all_or_none_and_once(server):
    pool = {**machines(2), "small": {"mac": "02:00:00:00:00:99", "labels": {}}}
    told = ask(server, "a-gpu1", "a-gpu2", "a-gpu3", pool=pool)["msg"]
    assert "a-gpu3. Of 3 in the pool: 2 needed for other new hosts (rack1, rack2), 1 without the label (small)" in told
    assert ask(server, "a-gpu1", pool=pool, check=True)["changed"]
    assert not list(server.entries.glob("*.json"))
    # As after a run that was killed between two entries.
    assert ask(server, "a-gpu1", pool=pool)["claimed"] == {"a-gpu1": "rack1"}
    assert ask(server, "a-gpu1", "a-gpu2", pool=pool)["claimed"] == {"a-gpu2": "rack2"}
    assert not ask(server, "a-gpu1", "a-gpu2", pool=pool)["changed"]
    assert "is a-gpu1 of cluster a" in server.arm(name="b-gpu1", tags={"cluster": "b"})["msg"]


def test_a_claim_with_a_second_choice_makes_way(server):
    pool = machines(2)
    pool["rack1"]["labels"] = {**GPU, "disk": "nvme"}
    claims = [claim("a-gpu1"), claim("a-fast1", {"disk": "nvme"})]
    assert server.run("pxe_pool", machines=pool, claims=claims)["claimed"] == {"a-gpu1": "rack2", "a-fast1": "rack1"}


def test_nobody_gets_a_machine_before_it_is_wiped(server):
    install(server, "a-gpu1")
    assert "is a-gpu1 of cluster a by now" in give_back(server, name="b-gpu1", tags={"cluster": "b"})["msg"]
    assert give_back(server)["changed"]
    assert not give_back(server)["changed"]
    assert "1 whose wipe has not ended (rack1)" in ask(server, "b-gpu1")["msg"]
    assert "of the pool, and wiping" in server.arm()["msg"]
    assert ask(server)["machines"][0]["needs_restart"]
    assert not ask(server, restarted=["rack1"])["machines"][0]["needs_restart"]
    assert "pci=nomsi" in server.ask(f"/boot/{NAME}")[1]
    assert server.ask(f"/n/{server.entry()['nonce']}/wiped", {})[0] == 409
    # Its power is cut while it wipes: the next boot begins again.
    assert (boot(server), state(server)) == ("erase=yes\n", "wiping")
    assert server.ask(f"/n/{server.entry()['nonce']}/home", KEY)[0] == 409
    assert (boot(server, "wiped"), state(server), boot(server)) == ("erase=yes\n", "free", "disk")
    install(server, "b-gpu1")
    assert server.ask(f"/n/{server.entry()['nonce']}/wiped", {})[0] == 409


def test_a_machine_that_nobody_has_written_to_is_not_wiped(server):
    """Its installer has refused the disk, so what is on it is somebody else's."""
    ask(server, "a-gpu1")
    server.arm(name="a-gpu1", tags=claim("a-gpu1")["tags"])
    server.ask(f"/n/{server.entry()['nonce']}/failed", {"text": "/dev/sda is not empty"})
    assert ask(server, "a-gpu1", pool=machines(2))["claimed"] == {"a-gpu1": "rack2"}
    assert (state(server), boot(server)) == ("free", "disk")


def test_two_failures_in_a_row_lead_to_quarantine_and_release_leads_out(server):
    install(server, "a-gpu1", "failed")
    assert "whose wipe has not ended" in ask(server, "a-gpu1")["msg"]
    boot(server, "failed")
    assert "1 in quarantine (rack1)" in ask(server, "a-gpu1")["msg"]
    assert ask(server)["table"][1].split(maxsplit=2) == ["rack1", "gpu=a100", "in quarantine  bad sector"]
    assert boot(server) == "disk"
    ask(server, release=["rack1"])
    boot(server, "wiped")
    install(server, "a-gpu1")
    assert "rack1 is a-gpu1 of a. Give it back there" in ask(server, release=["rack1"])["msg"]
    assert state(server) == "taken"
    assert ask(server, release=["rack1"], force=True)["machines"][0]["state"] == "wiping"


def test_the_variable_says_whether_a_machine_is_wiped_not_its_entry(server):
    install(server, "a-gpu1")
    assert server.run("pxe_entry", mac=MAC, state="absent")["entry"] == {}, "it has left the pool"
    server.run("pxe_entry", mac=MAC, name="a-gpu1", state="local", tags={"cluster": "a"})
    give_back(server)
    assert boot(server) == "erase=yes\n"


def test_another_mac_address_frees_no_machine(server):
    install(server, "a-gpu1")
    moved = {"rack1": {"mac": "02:00:00:00:00:99", "labels": GPU}}
    assert f"rack1 is taken as {MAC}" in ask(server, "b-gpu1", pool=moved)["msg"]
    assert "slipway_force" in ask(server, pool=moved, release=["rack1"])["msg"]
    assert ask(server, pool=moved, release=["rack1"], force=True)["machines"][0]["state"] == "wiping"
    assert [path.stem for path in server.entries.glob("*.json")] == ["02-00-00-00-00-99"]


def test_a_declared_host_is_never_taken(server):
    server.arm()
    assert "1 taken (rack1 as metal1 of no cluster)" in ask(server, "a-gpu1")["msg"]
    assert server.run("pxe_entry", mac=MAC, state="absent")["entry"] == {}


POWER = {"driver": "ipmi", "address": "bmc.example.com", "user": "operator", "password": "hunter2"}
POOL = {"rack1": {"mac": "02-00-00-00-00-51", "labels": {**GPU, "rack": "a"}, "power": POWER}}
CLASS = {"role": "agent", "count": 1, "ip_offset": 71, "image": "debian13", "claim": GPU}


def test_a_class_that_claims_has_hosts_of_metal_with_the_pools_switch_and_labels():
    given = changed(pool=POOL, classes__gpu=CLASS)
    assert spec_errors(given) == []
    assert "hunter2" not in str(public(given))
    assert [each["name"] for each in list_claims(plan_machines(given), public(given))] == ["prod-gpu1"]
    taken = {"name": "prod-gpu1", "class": "gpu", "role": "agent", "metal": True, "mac": MAC, "state": "joined"}
    host = next(each for each in plan_machines(given, [taken]) if each["name"] == "prod-gpu1")
    assert (host["labels"], host["node"], find_power(host, {}, POOL)) == ({**GPU, "rack": "a"}, None, POWER)
    vm = {**taken, "metal": False, "state": "installing"}
    assert list_claims(plan_machines(given, [vm]), public(given)) == []


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"classes__gpu": {**CLASS, "claim": {"gpu": "h100"}}}, "no machine of slipway_pool has these labels"),
        ({"pool__rack2": {"mac": MAC}}, "slipway_pool.rack1 has 02:00:00:00:00:51 as well"),
        ({"pool__rack2": {"labels": GPU}}, "it is missing"),
        ({"pool__rack1__power": {"driver": "ipmi"}}, "the driver ipmi needs it"),
        ({"pool__rack1__power": {"driver": "proxmox"}}, "slipway_pool.rack1.power.vmid"),
        ({"pool__rack1__power": {"driver": "manual", "vmid": 9001}}, "the driver manual does not know it"),
        ({"hosts": {"prod-gpu1": {"mac": "02:00:00:00:00:52"}}}, "its class claims a machine of the pool"),
    ],
)
def test_refused(changes, words):
    pool = json.loads(json.dumps(POOL))
    assert words in str(spec_errors(changed(**{"pool": pool, "classes__gpu": CLASS, **changes})))
