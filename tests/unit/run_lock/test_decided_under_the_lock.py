# SPDX-License-Identifier: GPL-3.0-or-later
"""What verbs that delete decide by: playbooks against the simulated Proxmox, where others are at work too."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.tags import DECLARED

from tests.functional.pve_modules.helpers import Lab
from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Vm
from tests.play import run_play
from tests.unit.spec_check.example import changed

TOP = Path(__file__).resolve().parents[3]
SECRET = "5e1f0000-0000-4000-8000-00000000ab1e"
# Asked for by everybody who takes the run lock of a cluster that has no record yet.
LOCK = {"method": "POST", "path_regex": r"/qemu$", "after": True}


def machine(simulator: Simulator, name: str, vmid: int, node: str = "pve1", state: str = "joined") -> None:
    role = name.rstrip("0123456789").partition("-")[2]
    tags = f"slipway;cluster.prod;role.{role};class.{role};state.{state};vmid.{vmid}"
    simulator.cluster.vms[vmid] = Vm(vmid, node, {"name": name, "memory": "2048", "tags": tags})
    simulator.cluster.pools["prod"]["vms"].add(vmid)
    simulator.cluster.users.pools_changed()


@pytest.fixture
def simulator():
    with Simulator(scenario="lab", pve="9.2") as found:
        yield found


def play(simulator: Simulator, folder: Path, verb: str, **variables: object) -> tuple[int, str]:
    api = {
        "api_host": simulator.host, "api_port": simulator.port, "api_user": "slipway@pve", "api_token_id": "ci",
        "api_token_secret": SECRET, "ca_path": simulator.ca_path,
    }  # fmt: skip
    variables = {**changed(hosts={}), "slipway_release_check": False, "slipway_proxmox_api": api, **variables}
    env = {"ANSIBLE_CONFIG": str(TOP / "ansible.cfg")}
    playbook = TOP / f"playbooks/{verb}.yml"
    done = run_play(folder, "-i", "localhost,", playbook, timeout=300, env=env, **variables)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def names(simulator: Simulator) -> list[str]:
    return sorted(vm.conf["name"] for vm in simulator.cluster.vms.values())


def test_two_quick_deletes_leave_as_many_as_declared(simulator, tmp_path):
    """Both saw three agents where two must stay; the other run was faster."""
    for number in (1, 2, 3):
        machine(simulator, f"prod-agent{number}", 4100 + number)
    simulator.faults({**LOCK, "meanwhile": lambda sim: sim.cluster.vms.pop(4102)})
    gone = {"slipway_target_hosts": "prod-agent3", "slipway_confirm": "prod-agent3"}
    code, text = play(simulator, tmp_path, "delete_host", **gone)
    assert code != 0, text
    assert "prod-agent3: 2 - 1 = 1 machines of class agent would stay" in text, text
    assert 4103 in simulator.cluster.vms
    assert "prod-record" not in names(simulator), "a run that is refused leaves no record, and so no lock"


def test_destroy_takes_what_another_run_has_just_made(simulator, tmp_path):
    machine(simulator, "prod-agent1", 4101)
    simulator.faults({**LOCK, "meanwhile": lambda sim: machine(sim, "prod-agent2", 4102)})
    code, text = play(simulator, tmp_path, "destroy", slipway_confirm="prod")
    assert code == 0, text
    assert names(simulator) == []


@pytest.mark.parametrize(
    ("verb", "wish"),
    [("destroy", {"slipway_confirm": "prod"}),
     ("delete_host", {"slipway_target_hosts": "prod-agent3", "slipway_confirm": "prod-agent3"}),
     ("site", {"slipway_purge": 1})],
)  # fmt: skip
def test_what_proxmox_would_not_let_go_is_refused_first(simulator, tmp_path, verb, wish):
    """Else its node would have left the cluster by then."""
    for number in (1, 2, 3):
        machine(simulator, f"prod-agent{number}", 4100 + number)
    protected = simulator.cluster.vms[4103].conf
    protected.update(protection="1", tags=f"{protected['tags']};{DECLARED}")
    code, text = play(simulator, tmp_path, verb, **wish)
    assert code != 0 and "prod-agent3 can't be deleted, being protected in Proxmox VE" in text, text
    assert {"prod-agent1", "prod-agent2", "prod-agent3"} <= set(names(simulator))


@pytest.mark.parametrize(("verb", "more"), [("destroy", {}), ("restore", {"slipway_restore_from": "prod-server1"})])
def test_what_is_about_all_machines_takes_no_limit(simulator, tmp_path, verb, more):
    machine(simulator, "prod-server1", 4101)
    machine(simulator, "prod-agent1", 4102)
    code, text = play(simulator, tmp_path, verb, slipway_confirm="prod", slipway_limit="prod-agent1", **more)
    assert code != 0 and "cannot honor slipway_limit" in text, text
    assert names(simulator) == ["prod-agent1", "prod-server1"]


def test_restore_does_not_forget_servers_on_a_dead_node(simulator, tmp_path):
    """They would come back with their old data, as the old cluster."""
    for number, node in enumerate(("pve1", "pve2", "pve3"), 1):
        machine(simulator, f"prod-server{number}", 4100 + number, node)
    simulator.cluster.vms[4101].running = True
    for node in ("pve2", "pve3"):
        simulator.cluster.nodes[node].offline_since = 1.0  # so long that Proxmox has forgotten the names
    here = {**changed()["slipway_proxmox"], "nodes": ["pve1"]}
    wish = {"slipway_confirm": "prod", "slipway_restore_from": "prod-server1", "slipway_proxmox": here}
    code, text = play(simulator, tmp_path, "restore", **wish)
    assert code != 0 and "VM 4102, 4103 can't be stopped, being on a PVE node that is down" in text, text
    given_up = {**wish, "slipway_restore_from": "/nowhere", "slipway_restore_without": ["prod-server2", "prod-server3"]}
    code, text = play(simulator, tmp_path, "restore", **given_up)
    assert code != 0 and "PVE node that is down" not in text and "/nowhere" in text, text


def test_who_is_deleted_is_not_replaced_any_more(simulator, tmp_path):
    """A repair that was killed had planned it; the next one would put another machine in its place."""
    machine(simulator, "prod-agent3", 4103, state="ready")
    planned = {f"prod-agent{old}": {"name": f"prod-agent{new}"} for old, new in ((3, 8), (4, 9))}
    lab = Lab(simulator)
    lab.ok("cluster_record", cluster="prod", pool="prod", values={"replacing": planned})
    gone = {"slipway_target_hosts": "prod-agent3", "slipway_confirm": "prod-agent3", "slipway_replace": True}
    code, text = play(simulator, tmp_path, "delete_host", **gone)
    assert code == 0, text
    left = lab.ok("cluster_record", cluster="prod", pool="prod")["record"]["replacing"]
    assert names(simulator) == ["prod-record"] and left == {"prod-agent4": {"name": "prod-agent9"}}
