# SPDX-License-Identifier: GPL-3.0-or-later
"""A real machine boots from a seed image: uploaded by API, read by the real cloud-init, taken out afterwards."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import os_images as presets
from ansible_collections.slipway.cluster.plugins.module_utils._common.nocloud import nocloud
from ansible_collections.slipway.cluster.plugins.module_utils._common.tags import machine_from
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import tasks
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.errors import ApiError
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.snapshot import current_status, read_vm
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm import seed
from conftest import Lab, wait

from tests.lab.pve.server import Simulator

pytestmark = pytest.mark.lab

VMID, NAME, ADDRESS = 4001, "prod-agent1", "192.0.2.141"
TAGS = f"slipway;cluster.prod;role.agent;vmid.{VMID}"


@pytest.fixture
def client(lab: Lab) -> Iterator[Client]:
    lab.machines.destroy(VMID)
    with Simulator(scenario="lab", machines=lab.machines) as simulator:
        options = {
            "api_host": "127.0.0.1",
            "api_port": simulator.port,
            "api_user": "slipway@pve",
            "api_token_id": "ci",
            "api_token_secret": "5e1f0000-0000-4000-8000-00000000ab1e",
            "ca_path": simulator.ca_path,
        }
        yield Client(Connection.from_options(options))
        lab.machines.destroy(VMID)


def agent_answers(client: Client) -> bool:
    try:
        client.post(f"/nodes/pve1/qemu/{VMID}/agent/ping")
    except ApiError:
        return False
    return True


def test_an_image_without_the_guest_agent_gets_it_by_its_presets_user_data(lab: Lab, client: Client) -> None:
    nic = {"mac": seed.mac("prod", NAME), "ip": f"{ADDRESS}/24", "gw": "192.0.2.1"}
    key = lab.instance.ssh_key.with_suffix(".pub").read_text().strip()
    # Ubuntu's images have a group of that name.
    user_data = presets.get("debian13").user_data + "bootcmd: [[groupadd, --system, admin]]\n"
    files = nocloud(NAME, "example.com", "admin", [key], [nic], ["192.0.2.1"], user_data=user_data)
    volume = seed.volume(seed.choose_storage(client, "pve1")["storage"], "prod", NAME, files)
    seed.ensure(client, "pve1", volume, files)
    options = {
        "vmid": VMID,
        "name": NAME,
        "pool": "prod",
        "scsi0": "local-lvm:0,import-from=local:import/debian13-noagent.qcow2",
        "ide2": f"{volume},media=cdrom",
        "net0": f"virtio={nic['mac']},bridge=vmbr0",
        "agent": "1",
        "start": True,
    }
    tasks.run(client, "POST", "/nodes/pve1/qemu", options, action=f"make {NAME}", timeout=120)
    client.put(f"/nodes/pve1/qemu/{VMID}/config", {"tags": TAGS})
    vm = read_vm(client, machine_from({"vmid": VMID, "node": "pve1", "name": NAME, "tags": TAGS}))
    assert not agent_answers(client)
    assert seed.retire(client, vm)["action"] == "kept"

    wait(lambda: agent_answers(client), 240, "the guest agent")
    lab.wait_ssh(ADDRESS)
    assert lab.cloud_init(ADDRESS) == "status: done"
    assert lab.run(ADDRESS, "hostname -f") == f"{NAME}.example.com"
    assert lab.run(ADDRESS, "cat /sys/class/net/eth0/address") == nic["mac"]

    result = seed.retire(client, vm)
    assert (result["action"], result["volume"]) == ("blanked", volume)
    assert read_vm(client, vm.machine).config["ide2"] == "none,media=cdrom"
    assert current_status(client, "pve1", VMID)["status"] == "running"

    # The next start is one without a seed; the machine stays what it is.
    host_key = lab.root(VMID, "cat /etc/ssh/ssh_host_ed25519_key.pub")
    for action in ("stop", "start"):
        path = f"/nodes/pve1/qemu/{VMID}/status/{action}"
        tasks.run(client, "POST", path, {}, action=f"{action} {NAME}", timeout=60)
    lab.wait_ssh(ADDRESS)
    assert lab.root(VMID, "cat /etc/ssh/ssh_host_ed25519_key.pub") == host_key
