# SPDX-License-Identifier: GPL-3.0-or-later
"""ipmitool against OpenIPMI's simulated controller, over the real protocol."""

from __future__ import annotations

import shutil
import socket
import subprocess
import time

import pytest

pytestmark = pytest.mark.host

PASSWORD = "hush-5e1f"
# The simulator hands power and boot device to this: a file for each value, and a log of what was set.
CHASSIS = """\
#!/bin/sh
cd {home}
shift
verb=$1; shift
if [ $verb = get ]; then
  for key in "$@"; do echo "$key:$(cat $key)"; done
  exit
fi
while [ $# -gt 0 ]; do
  echo "$1 $2" >> log
  case $1 in
    shutdown) [ -e deaf ] || echo 0 > power;;
    *) echo $2 > $1;;
  esac
  shift 2
done
"""
LAN = """\
name "metal1"
set_working_mc 0x20
startlan 1
  addr 127.0.0.1 {port}
  priv_limit admin
  allowed_auths_operator none md5
  allowed_auths_admin none md5
  guid a123456789abcdefa123456789abcdef
endlan
chassis_control "{home}/chassis 0x20"
user 2 true "operator" "{password}" operator 10 none md5
"""
CONTROLLER = """\
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr
mc_enable 0x20
"""


@pytest.fixture
def home(tmp_path):
    for name, text in {"power": "0", "boot": "default", "log": "", "chassis": CHASSIS.format(home=tmp_path)}.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "chassis").chmod(0o755)
    return tmp_path


@pytest.fixture
def metal(home):
    assert shutil.which("ipmi_sim"), "tests/tools/setup installs it"
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    (home / "lan.conf").write_text(LAN.format(port=port, home=home, password=PASSWORD))
    (home / "commands").write_text(CONTROLLER)
    (home / "state").mkdir()
    command = ["ipmi_sim", "-n", "-c", home / "lan.conf", "-f", home / "commands", "-s", home / "state"]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as simulator:
        try:
            _wait_for(port, simulator)
            power = {
                "driver": "ipmi",
                "address": "127.0.0.1",
                "port": port,
                "user": "operator",
                "password": PASSWORD,
                "cipher_suite": 3,
            }
            yield {"name": "metal1", "power": power, "wait_timeout": 10}
        finally:
            simulator.terminate()


def _wait_for(port, simulator):
    """Its port is taken once it listens."""
    deadline = time.monotonic() + 10
    while simulator.poll() is None and time.monotonic() < deadline:
        try:
            with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
                probe.bind(("127.0.0.1", port))
        except OSError:
            return
        time.sleep(0.02)
    raise AssertionError("the simulator did not start")


def log(home):
    return (home / "log").read_text().splitlines()


def test_the_whole_way(hand, home, metal):
    assert hand(check=True, **metal)["changed"] and log(home) == []
    assert hand(boot="network", **metal)["action"] == "started"
    assert log(home) == ["boot pxe", "power 1"]
    assert not hand(boot="network", **metal)["changed"]
    assert hand(state="off", **metal)["action"] == "stopped"
    assert log(home)[2:] == ["shutdown 1"]


def test_the_power_is_taken_away(hand, home, metal):
    (home / "power").write_text("1")
    (home / "deaf").touch()
    hand.refused("did not shut down within 1 s", state="off", shutdown_timeout=1, force=False, **metal)
    assert hand(state="restarted", shutdown_timeout=1, **metal)["action"] == "restarted"
    assert log(home) == ["shutdown 1", "shutdown 1", "power 0", "power 1"]


def test_a_wrong_password(hand, metal):
    metal["power"]["password"] = "wrong"
    result = hand.refused("Unable to switch on metal1: no session with 127.0.0.1", "Check power.address", **metal)
    assert result["error"]["kind"] == "unreachable"


def test_how_ipmitool_is_called(hand, home, metal, monkeypatch):
    """A shim before the real ipmitool writes down how it is called."""
    real = shutil.which("ipmitool")
    shim = home / "bin" / "ipmitool"
    shim.parent.mkdir()
    shim.write_text(f'#!/bin/sh\ntr "\\0" " " < /proc/$$/cmdline >> {home}/seen\nexec {real} "$@"\n')
    shim.chmod(0o755)
    monkeypatch.setenv("PATH", f"{shim.parent}:/usr/bin:/bin")
    monkeypatch.setenv("IPMITOOL_PASSWORD", "left over from somebody else")
    hand(**metal)
    seen = (home / "seen").read_text()
    assert "chassis power on" in seen and PASSWORD not in seen
    assert "-L OPERATOR" in seen, "many a user has no right to more, which this simulator does not mind"


def test_ipmitool_is_missing(hand, metal, monkeypatch):
    monkeypatch.setenv("PATH", "/nowhere")
    hand.refused("ipmitool can't be run", "Install it", **metal)
