# SPDX-License-Identifier: GPL-3.0-or-later
"""Two clusters share the three machines of examples/pool: the real boot service and the real verbs.

The machines are containers, and a script plays their firmware and installer; test_machines wipes real disks.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlencode

import pytest
import yaml

from tests.e2e.flows.test_flows import SEED
from tests.e2e.netboot.verbs_lab import BOOT, VerbsLab
from tests.lab.cluster import TOP
from tests.lab.machines.host import wait_for

pytestmark = pytest.mark.lab
EXAMPLE = TOP / "examples/pool"
# As variables of the tests, without their prefix.
CI = {name[8:]: value for name, value in yaml.safe_load((EXAMPLE / "ci.yml").read_text()).items()}
VMID = 5900
# As a person would, so that it has none of our tags.
MAKE_VM = (
    'curl -fsS --cacert "$PROXMOX_CA_PATH" -d "$1" https://192.0.2.2:8006/api2/json/nodes/pve1/qemu'
    ' -H "Authorization: PVEAPIToken=$PROXMOX_USER!$PROXMOX_TOKEN_ID=$PROXMOX_TOKEN_SECRET"'
)


class Pool(VerbsLab):
    def up(self) -> None:
        super().up()
        self.lab.example = EXAMPLE
        self.machines = yaml.safe_load((EXAMPLE / "group_vars/all/pool.yml").read_text())["slipway_pool"]
        for number, (name, machine) in enumerate(self.machines.items()):
            self.add(name, f"192.0.2.5{number}")
            self.copy(name, "tests/e2e/netboot", "pool_firmware.sh")
            switch, state = self.lab.folder / f"{name}.sh", self.lab.folder / f"{name}.state"
            boot = f"{TOP}/tests/lab/lab ssh {name} sudo sh pool_firmware.sh {BOOT} >>{self.lab.folder}/{name}.log"
            switch.write_text(
                f"case $1 in status) cat {state};; on) {boot} && echo on >{state};; *) echo off >{state};; esac"
            )
            state.write_text("off\n")
            machine["mac"] = self.lab.on(name, "cat /sys/class/net/eth0/address").strip()
            machine["power"] = {
                "driver": "command",
                **{f"{x}_command": f"sh {switch} {x}" for x in ("on", "off", "status")},
            }

    def prepare(self, verb: str, *arguments: str, **variables: Any):
        return super().prepare(verb, *arguments, pool=self.machines, **variables)

    def table(self) -> dict[str, str]:
        report = self.lab.folder / "pool.json"
        assert self.good("pool", report_file=str(report)).changed == 0
        rows = json.loads(report.read_text())["machines"]
        return {row["name"]: row["detail"] if row["state"] == "taken" else row["state"] for row in rows}


@pytest.fixture(scope="module")
def pool() -> Iterator[Pool]:
    print(f"replay with SLIPWAY_SEED={SEED}")
    found = Pool(f"test-pool-{os.getpid()}")
    try:
        found.up()
        yield found
    finally:
        found.lab.call("down")


def test_a_claimed_machine_is_listed_and_release_wipes_it(pool: Pool) -> None:
    pool.good("add_host", target_hosts="ci-gpu1", **CI)
    assert pool.table() == {"rack1": "ci-gpu1 of ci", "rack2": "free", "rack3": "free"}
    pool.good("release", target_hosts="rack1", confirm="rack1", force=True)
    assert pool.table() == dict.fromkeys(pool.machines, "free")


@pytest.mark.long
def test_site_claims_installs_and_joins_also_when_it_is_killed(pool: Pool) -> None:
    # One that is on may be at work, with its entry lost.
    (pool.lab.folder / "rack1.state").write_text("on\n")
    assert "prod-gpu1 would be rack2 of the pool" in pool.good("site", "--check").output
    (pool.lab.folder / "rack1.state").write_text("off\n")
    assert "prod-gpu1 would be rack1 of the pool" in pool.good("site", "--check").output
    assert "prod-gpu1 would be rack1 of the pool" in pool.good("plan").output
    assert pool.entries == []
    pool.kill("site", "TASK [Refuse addresses that are in use]")
    pool.good("site")
    assert pool.nodes == {"prod-gpu1": True, "prod-server1": True}
    assert pool.lab.kubectl("get", "node", "prod-gpu1")["metadata"]["labels"]["rack"] == "a"
    assert pool.good("site").changed == 0


@pytest.mark.long
def test_a_second_cluster_takes_the_rest_and_a_fourth_claim_is_refused(pool: Pool) -> None:
    pool.good("add_host", target_hosts="ci-gpu1,ci-gpu2", **CI)
    assert pool.table() == {"rack1": "prod-gpu1 of prod", "rack2": "ci-gpu1 of ci", "rack3": "ci-gpu2 of ci"}
    words = "Of 3 in the pool: 3 taken (rack1 as prod-gpu1 of prod, rack2 as ci-gpu1 of ci, rack3 as ci-gpu2 of ci)"
    pool.refused(words, "add_host", **{"class": "gpu"}, **CI)
    pool.refused(words, "preflight", hosts={"prod-gpu2": {}})


@pytest.mark.long
def test_a_machine_that_is_given_back_comes_to_the_other_cluster_wiped(pool: Pool) -> None:
    pool.lab.on("rack1", "sudo touch /srv/data-of-prod")
    wish = {"target_hosts": "prod-gpu1", "confirm": "prod-gpu1", "replace": True}
    pool.kill("delete_host", "TASK [Destroy the VMs, and forget the other machines]", **wish)
    pool.good("delete_host", **wish)
    assert pool.nodes == {"prod-server1": True}
    assert "ci-gpu3 is rack1 of the pool" in pool.good("add_host", **{"class": "gpu"}, **CI).output
    assert pool.lab.on("rack1", "hostname; ls /srv").split() == ["ci-gpu3"]


@pytest.mark.long
def test_release_and_destroy_free_them(pool: Pool) -> None:
    pool.refused("overwrites all disks there", "release", target_hosts="rack2")
    pool.refused("rack2 is ci-gpu1 of ci", "release", target_hosts="rack2", confirm="rack2")
    pool.good("release", target_hosts="rack2", confirm="rack2", force=True)
    assert pool.table()["rack2"] == "free"
    pool.good("destroy", confirm="ci", **CI)
    assert pool.table() == dict.fromkeys(pool.machines, "free")


@pytest.mark.long
def test_a_vm_is_claimed_wiped_and_stays(pool: Pool) -> None:
    mac = "02:00:00:00:00:54"
    (pool.lab.folder / "boot_url").write_text(BOOT)
    made = {"vmid": VMID, "name": "warm1", "pool": "prod", "scsi0": "local-lvm:32", "boot": "order=scsi0;net0"}
    made.update(net0=f"virtio={mac},bridge=vmbr0", memory=2048, cores=2)
    pool.lab.inside("sh", "-c", MAKE_VM, "-", urlencode(made))
    pool.machines = {"warm1": {"mac": mac, "labels": {"gpu": "a100"}, "power": {"driver": "proxmox", "vmid": VMID}}}
    assert "prod-gpu1 is warm1 of the pool" in pool.good("site").output
    assert pool.nodes == {"prod-gpu1": True, "prod-server1": True}
    disk = pool.lab.folder / "machines" / str(VMID) / "disk"
    assert (disk / "etc/rancher/node/password").exists()
    pool.good("delete_host", target_hosts="prod-gpu1", confirm="prod-gpu1", replace=True)
    wait_for(lambda: pool.table() == {"warm1": "free"}, 120, "its wipe")
    assert list(disk.iterdir()) == []
    assert pool.lab.admin("GET", "/state")["vms"][str(VMID)]["conf"]["name"] == "warm1"
