# SPDX-License-Identifier: GPL-3.0-or-later
"""The same against sushy-tools, the simulator that OpenStack Ironic is tested with; so that our own is no mirror of us.

It takes 1 to 11 seconds for each change and many libraries, so it has an environment of its own and runs only in
`make test-long`.
"""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest

from tests.lab.pve.tls import make_certificates
from tests.tools import conda

PIN = "sushy-tools==2.2.0"
CACHE = Path(os.environ.get("SLIPWAY_CACHE", Path.home() / ".cache/slipway"))
SYSTEM = "27946b59-9e44-4fa7-8e91-f3527a1ef094"


@pytest.fixture(scope="module")
def emulator():
    folder = CACHE / PIN.replace("==", "-")
    program = folder / "bin/sushy-emulator"
    if not program.exists():
        subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True)
        subprocess.run([folder / "bin/pip", "install", "--quiet", PIN], env=conda.download_environment(), check=True)
    return program


@pytest.fixture
def metal(emulator, tmp_path):
    ca_path, server_path, _fingerprint = make_certificates(tmp_path, ["127.0.0.1"])
    hashed = "import bcrypt; print('operator:' + bcrypt.hashpw(b'hush-5e1f', bcrypt.gensalt(4)).decode())"
    users = subprocess.run([emulator.with_name("python"), "-c", hashed], check=True, capture_output=True, text=True)
    (tmp_path / "users").write_text(users.stdout)
    settings = {"SUSHY_EMULATOR_AUTH_FILE": str(tmp_path / "users"), "SUSHY_EMULATOR_STATE_DIR": str(tmp_path)}
    (tmp_path / "settings.py").write_text("".join(f"{name} = {value!r}\n" for name, value in settings.items()))
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    command = [emulator, "--fake", "--config", tmp_path / "settings.py", "-i", "127.0.0.1", "-p", str(port)]
    command += ["--ssl-certificate", server_path, "--ssl-key", server_path]
    with (tmp_path / "log").open("w") as log, subprocess.Popen(command, stdout=log, stderr=log) as simulator:
        try:
            _wait_for(port, simulator, tmp_path / "log")
            power = {"driver": "redfish", "address": "127.0.0.1", "port": port, "ca_path": str(ca_path)}
            yield {"name": "metal1", "power": {**power, "user": "operator", "password": "hush-5e1f"}}
        finally:
            simulator.terminate()


def _wait_for(port, simulator, log):
    deadline = time.monotonic() + 20
    while simulator.poll() is None and time.monotonic() < deadline:
        try:
            socket.create_connection(("127.0.0.1", port), timeout=1).close()
            return
        except OSError:
            time.sleep(0.05)
    raise AssertionError(log.read_text())


@pytest.mark.long
def test_a_machine_of_the_fake_driver(hand, metal):
    metal["wait_timeout"] = 30
    assert hand(check=True, **metal)["diff"] == {"before": {"power": "off"}, "after": {"power": "on"}}
    started = hand(boot="network", **metal)
    assert started["machine"] == {"name": "metal1", "power": "on", "boot": "network"}
    assert "will do so each time" in str(started["warnings"]), "this simulator knows no boot override for one start"
    assert not hand(boot="network", **metal)["changed"]
    metal["power"].update(system=SYSTEM, firmware="uefi")
    assert hand(state="restarted", boot="network", shutdown_timeout=30, **metal)["action"] == "restarted"
    assert hand(state="off", shutdown_timeout=30, **metal)["action"] == "stopped"
    metal["power"]["password"] = "wrong"
    hand.refused("Check power.user", **metal)
