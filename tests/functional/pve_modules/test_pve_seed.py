# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeds on the simulator: uploaded once, attached, read by the machine, gone after its first boot."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import os_images as presets
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import Refused, SlipwayError
from ansible_collections.slipway.cluster.plugins.module_utils._common.nocloud import nocloud
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import tasks
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import seed

from tests.functional.pve_modules.helpers import ADMIN, Lab, machine
from tests.lab.pve.seed import read_seed

FILES = nocloud(
    "prod-agent1",
    "example.com",
    "admin",
    ["ssh-ed25519 AAAA a"],
    [{"mac": seed.mac("prod", "prod-agent1"), "ip": "192.0.2.41/24", "gw": "192.0.2.1"}],
    user_data="#cloud-config\npackages: [qemu-guest-agent]\n",
)
VOLUME = seed.volume("local", "prod", "prod-agent1", FILES)


@pytest.fixture
def client(lab: Lab) -> Client:
    return Client(Connection.from_options(lab.connection()))


def ensure(client: Client, volume: str = VOLUME) -> bool:
    return seed.ensure(client, "pve1", volume, FILES)


def test_uploaded_once(lab: Lab, client: Client) -> None:
    assert ensure(client)
    assert read_seed(lab.sim.cluster.storages["local"].on("pve1")[VOLUME].data) == FILES
    with lab.only_reads():
        assert not ensure(client)


def test_an_upload_that_was_cut_short_is_replaced(lab: Lab, client: Client) -> None:
    ensure(client)
    lab.sim.cluster.storages["local"].on("pve1")[VOLUME].size = 2048
    assert ensure(client)
    assert lab.sim.cluster.storages["local"].on("pve1")[VOLUME].size == len(seed.iso(FILES))


def test_the_servers_words_when_it_refuses(lab: Lab, client: Client) -> None:
    with pytest.raises(SlipwayError, match=r"upload the seed local-lvm:iso.*Datastore.AllocateTemplate"):
        ensure(client, VOLUME.replace("local", "local-lvm"))


# -- after the first boot


@pytest.fixture
def booted(client: Client) -> int:
    """A machine that was made with a seed, switched on, and done with its first boot."""
    ensure(client)
    return make(client)


def make(client: Client, vmid: int = 4001, name: str = "prod-agent1") -> int:
    options = {
        "vmid": vmid,
        "name": name,
        "pool": "prod",
        "scsi0": "local-lvm:0,import-from=local:import/debian13.qcow2",
        "ide2": f"{VOLUME},media=cdrom",
        "net0": f"virtio={seed.mac('prod', 'prod-agent1')},bridge=vmbr0",
        "agent": "1",
        "start": True,
    }
    tasks.run(client, "POST", "/nodes/pve1/qemu", options, action=f"make {name}", timeout=30)
    client.put(f"/nodes/pve1/qemu/{vmid}/config", {"tags": f"slipway;cluster.prod;role.agent;vmid.{vmid}"})
    return vmid


def volumes(lab: Lab) -> list[str]:
    return [volid for volid in lab.sim.cluster.storages["local"].on("pve1") if volid.startswith("local:iso/")]


def test_the_machine_reads_its_seed(lab: Lab, client: Client, booted: int) -> None:
    answer = client.get(f"/nodes/pve1/qemu/{booted}/agent/network-get-interfaces")["result"]
    assert [nic["name"] for nic in answer] == ["lo", "eth0"]
    assert lab.sim.cluster.machines._machines[booted].spec.seed == FILES
    (seen,) = lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"]
    assert seen["config"]["seed"] == VOLUME


def test_a_seed_is_deleted_after_the_first_boot(lab: Lab, booted: int) -> None:
    result = lab.ok("proxmox_seed", cluster="prod", **ADMIN)
    assert result["changed"] and result["kept"] == []
    assert result["seeds"]["prod-agent1"] == {
        "volume": VOLUME,
        "action": "deleted",
        "why": "cloud-init has finished its first boot",
    }
    assert lab.vm(booted).conf["ide2"] == "none,media=cdrom" and lab.vm(booted).running
    assert volumes(lab) == []
    with lab.only_reads():
        assert not lab.ok("proxmox_seed", cluster="prod", **ADMIN)["changed"]


def test_a_token_that_may_not_delete_overwrites_it(lab: Lab, booted: int) -> None:
    assert lab.ok("proxmox_seed", cluster="prod", names=["prod-agent1"])["seeds"]["prod-agent1"]["action"] == "blanked"
    assert read_seed(lab.sim.cluster.storages["local"].on("pve1")[VOLUME].data) == {}
    assert lab.vm(booted).conf["ide2"] == "none,media=cdrom"


def test_a_blanked_seed_is_written_anew_for_a_new_machine(lab: Lab, client: Client, booted: int) -> None:
    lab.ok("proxmox_seed", cluster="prod")
    assert ensure(client)
    assert read_seed(lab.sim.cluster.storages["local"].on("pve1")[VOLUME].data) == FILES


def test_from_a_stopped_machine_the_drive_goes_too(lab: Lab, client: Client, booted: int) -> None:
    tasks.run(client, "POST", f"/nodes/pve1/qemu/{booted}/status/stop", {}, action="stop it", timeout=30)
    assert lab.ok("proxmox_seed", cluster="prod", booted=True, **ADMIN)["changed"]
    assert "ide2" not in lab.vm(booted).conf


def test_check_mode_retires_nothing(lab: Lab, booted: int) -> None:
    with lab.only_reads():
        result = lab.ok("proxmox_seed", check=True, cluster="prod")
    assert result["changed"] and result["diff"]["before"] == {"prod-agent1": VOLUME}
    assert lab.vm(booted).conf["ide2"].startswith(VOLUME)


def test_kept_until_the_first_boot_with_this_seed_is_over(lab: Lab, booted: int) -> None:
    lab.sim.cluster.machines._machines[booted].files.clear()
    with lab.only_reads():
        result = lab.ok("proxmox_seed", cluster="prod")
    assert not result["changed"] and result["kept"] == ["prod-agent1"]
    assert "not finished" in result["seeds"]["prod-agent1"]["why"]


def test_kept_while_the_agent_is_silent_unless_the_caller_knows(lab: Lab, client: Client) -> None:
    ensure(client)
    vmid = make(client)
    lab.sim.machines.freeze(vmid)
    result = lab.ok("proxmox_seed", cluster="prod")
    assert result["kept"] == ["prod-agent1"] and "agent" in result["seeds"]["prod-agent1"]["why"]
    assert lab.ok("proxmox_seed", cluster="prod", booted=True)["changed"]
    assert lab.vm(vmid).conf["ide2"] == "none,media=cdrom"


def test_one_machine_that_fails_does_not_stop_the_others(lab: Lab, client: Client, booted: int) -> None:
    make(client, 4002, "prod-agent2")
    lab.vm(booted).conf["lock"] = "backup"
    result = lab.fails("proxmox_seed", "1 of 2 machines failed", "prod-agent1", "VM is locked (backup)", cluster="prod")
    assert result["seeds"]["prod-agent2"]["action"] == "blanked"


def test_only_machines_of_the_cluster(lab: Lab, booted: int) -> None:
    lab.fails("proxmox_seed", "there is no such machine: prod-agent9", cluster="prod", names=["prod-agent9"])
    with lab.only_reads():
        assert lab.ok("proxmox_seed", cluster="other")["seeds"] == {}


# -- the way


def test_the_first_storage_that_takes_an_iso_is_chosen(client: Client) -> None:
    assert seed.choose_storage(client, "pve1") == {
        "storage": "local",
        "why": "local takes ISO images from this user",
    }
    assert seed.choose_storage(client, "pve1", ["local-lvm", "shared"])["storage"] == "shared"


def test_each_storage_that_is_no_good_is_named_with_its_reason(lab: Lab, client: Client) -> None:
    lab.sim.cluster.storages["local"].content = ("snippets", "images")
    lab.sim.cluster.users.forget(path="/storage/shared", role="SlipwayImage")
    for kind, who in (("user", "slipway@pve"), ("token", "slipway@pve!ci")):
        lab.sim.cluster.users.grant("/storage/shared", kind, who, "SlipwayDisk")
    with pytest.raises(Refused) as caught:
        seed.choose_storage(client, "pve1", ["local", "shared", "nfs"])
    text = str(caught.value)
    assert "local does not have the content type iso" in text
    assert "shared lacks Datastore.AllocateTemplate" in text
    assert "nfs is not on pve1" in text and "setup_proxmox" in text


# -- a machine's whole life with a seed


def test_made_booted_retired_and_again_unchanged(lab: Lab) -> None:
    options = machine(image="local:import/debian13.qcow2")
    options["cloud_init"] = {**options["cloud_init"], "user_data": presets.get("debian13").user_data}
    lab.ok("proxmox_vm", cluster="prod", **options)
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", cluster="prod", **options)["changed"]
    assert lab.ok("proxmox_seed", cluster="prod", **ADMIN)["seeds"]["prod-agent1"]["action"] == "deleted"
    assert volumes(lab) == []
    with lab.only_reads():
        result = lab.ok("proxmox_vm", cluster="prod", **options)
    assert not result["changed"] and result["pending"] == []
    assert lab.ok("proxmox_vm", cluster="prod", name="prod-agent1", state="absent")["changed"]
