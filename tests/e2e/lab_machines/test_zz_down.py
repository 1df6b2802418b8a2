# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab down` leaves nothing, whatever happened before.  Last, as it takes the lab away and brings it back."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest
from conftest import LAB, NAME, Lab, lab_command, sysctls, traces, wait

from tests.lab.machines.instance import TOP

pytestmark = pytest.mark.lab

HOLDER = """
import sys, time
sys.path.insert(0, sys.argv[1])
from tests.lab.machines.api import MachineSpec, Nic
from tests.lab.machines.nspawn import NspawnMachines
NspawnMachines().start(MachineSpec(130, "m130", "pve1", "debian13", (Nic(0, "bc:24:11:00:01:30", "vmbr0"),)))
print("started", flush=True)
time.sleep(600)
"""


def test_down_after_everything_was_killed(lab: Lab) -> None:
    before = sysctls()
    lab.machines.close()
    lab_command("down")
    assert not any(traces().values()), traces()
    lab_command("up", "--no-k8s", "--no-pve")
    lab_command("direct", "d1", "--address", "192.0.2.131")
    lab_command("direct", "d2", "--address", "192.0.2.132", "--image", "debian13-noagent")
    assert lab_command("ssh", "d1", "hostname").stdout.strip() == "d1"
    lab_command("freeze", "d2")
    assert "frozen" in lab_command("status").stdout

    # The process that started a machine is killed: the machine lives on.
    holder = subprocess.Popen(
        [sys.executable, "-c", HOLDER, str(TOP)], stdout=subprocess.PIPE, text=True,
        env={**os.environ, "SLIPWAY_LAB": NAME},
    )  # fmt: skip
    assert holder.stdout is not None
    assert holder.stdout.readline() == "started\n"
    holder.kill()
    holder.wait(10)
    assert lab.machines.running(130)
    # The process that looks after a machine is killed: the machine goes with it.
    leader, supervisor = lab.machines.leader(130), lab.machines.supervisor(130)
    assert leader is not None
    assert supervisor is not None
    os.kill(supervisor.pid, signal.SIGKILL)
    wait(lambda: not lab.instance.machine_cgroup(130).pids(), 10, "the end of the machine")
    assert not lab.machines.running(130)
    # And the proxy.
    pid = int((lab.instance.dir / "proxy.pid").read_text().split()[0])
    os.kill(pid, signal.SIGKILL)

    lab_command("down")
    assert not any(traces().values()), traces()
    assert sysctls() == before
    lab_command("down")


def test_up_is_idempotent_and_mends(lab: Lab) -> None:
    lab_command("up", "--no-k8s", "--no-pve")
    pid = (lab.instance.dir / "proxy.pid").read_text()
    lab_command("up", "--no-k8s", "--no-pve")
    assert (lab.instance.dir / "proxy.pid").read_text() == pid
    os.kill(int(pid.split()[0]), signal.SIGKILL)
    lab_command("up", "--no-k8s", "--no-pve")
    assert (lab.instance.dir / "proxy.pid").read_text() != pid


def test_two_instances_side_by_side(lab: Lab) -> None:
    other = f"{NAME}-b"
    environment = {**os.environ, "SLIPWAY_LAB": other}

    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([str(LAB), *arguments], env=environment, capture_output=True, text=True, timeout=300)

    try:
        assert run("up", "--no-k8s", "--no-pve").returncode == 0
        assert run("direct", "same", "--address", "192.0.2.140").returncode == 0
        lab_command("direct", "same", "--address", "192.0.2.140")
        keys = {
            lab_command("ssh", "same", "cat", "/etc/machine-id").stdout,
            run("ssh", "same", "cat", "/etc/machine-id").stdout,
        }
        assert len(keys) == 2
    finally:
        assert run("down").returncode == 0
    assert lab_command("ssh", "same", "hostname").stdout.strip() == "same"
    lab_command("direct-rm", "same")


def test_clear_refusals(lab: Lab) -> None:
    result = lab_command("ssh", "nobody", check=False)
    assert (result.returncode, result.stderr) == (1, f"lab: no machine 'nobody' in lab {NAME!r}\n")
    result = subprocess.run(
        [str(LAB), "exec", "true"], env={**os.environ, "SLIPWAY_LAB": "not-up"}, capture_output=True, text=True
    )
    assert result.returncode == 1
    assert "run `tests/lab/lab up`" in result.stderr
    result = subprocess.run(
        [str(LAB), "status"], env={**os.environ, "SLIPWAY_LAB": "../x"}, capture_output=True, text=True
    )
    assert "SLIPWAY_LAB='../x'" in result.stderr
