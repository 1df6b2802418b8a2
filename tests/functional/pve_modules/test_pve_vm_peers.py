# SPDX-License-Identifier: GPL-3.0-or-later
"""What users of other collections complain about and no other test here covers by its subject."""

from __future__ import annotations

import time

from tests.functional.pve_modules.helpers import ADMIN, machine
from tests.functional.pve_modules.test_pve_vm_clone import make_source, wish

PROD = {"cluster": "prod", "vmid_start": 4000}


def test_a_task_that_ends_with_warnings_has_ended(lab):
    """Others wait for their time-out, since the status is not literally OK."""
    lab.sim.faults({"method": "POST", "path_regex": "/status/start$", "task_warning": "no IPv6", "times": 1})
    started = time.monotonic()
    result = lab.ok("proxmox_vm", **PROD, **machine())
    assert result["vm"]["status"] == "running" and "no IPv6" in str(result["warnings"])
    assert time.monotonic() - started < 10


def test_a_task_that_fails_ends_the_wait(lab):
    lab.sim.faults({"method": "POST", "path_regex": "/qemu$", "task_error": "lvcreate: out of space", "times": 1})
    started = time.monotonic()
    lab.fails("proxmox_vm", "out of space", **PROD, **machine(), wait_timeout=300)
    assert time.monotonic() - started < 10


def test_somebody_elses_vm_of_that_name_is_no_obstacle(lab):
    lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine(vmid=4100, node="pve2", pool=None))
    result = lab.ok("proxmox_vm", **ADMIN, **PROD, **machine())
    assert result["action"] == "created" and result["vm"]["vmid"] == 4000
    make_source(lab)
    stranger = lab.ok("proxmox_vm", cluster="other", **ADMIN, **machine("prod-agent2", vmid=4101, pool=None))
    cloned = lab.ok("proxmox_vm", **ADMIN, **PROD, **wish(name="prod-agent2"))
    assert cloned["vm"]["vmid"] == 4001 and lab.vm(stranger["vm"]["vmid"]) is not None


def test_without_a_number_a_second_run_makes_no_second_vm(lab):
    for _run in range(3):
        lab.ok("proxmox_vm", **PROD, **machine())
    assert list(lab.sim.cluster.vms) == [4000]


def test_a_change_of_a_vm_that_is_not_there_makes_it(lab):
    assert lab.ok("proxmox_vm", **PROD, **machine(cores=4, allow_restart=True))["action"] == "created"
