# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom the role metal installs and whose power it cuts, with the real boot service and machines that are a script."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._power import wol
from boot_server import TOP, BootServer

from tests.functional.pve_modules.helpers import SECRET, Lab
from tests.lab.pve.server import Simulator

pytestmark = pytest.mark.lab
MACS = {"metal1": "02:00:00:00:00:5A", "metal2": "02:00:00:00:00:5B"}
NOBODY = {"ansible_host": "127.0.0.1", "ansible_port": 1}
ADDRESSES = {"metal1": "127.0.0.2", "metal2": "127.0.0.3"}
BOOT = """
boot() {
    script=$(curl -fsS --interface "$2" "$URL/boot/02-00-00-00-00-$3")
    nonce=$(echo "$script" | sed -n 's|^kernel .*/n/\\(.*\\)/kernel .*|\\1|p')
    [ -n "$nonce" ] || { echo "$1 starts from its disk" >>log; return 0; }
    curl -fsS -d "boot=$$" "$URL/go/$nonce" && echo "$1 installs" >>log
    echo "$nonce" >"$1.nonce"
}
home() { curl -fsS -d "hostname=$1" -d 'pub_key_ed25519=ssh-ed25519 AAAA' "$URL/n/$(cat "$1.nonce")/home"; }
"""
# Both machines are on and try the network again and again. So while one is switched off, both find the boot server.
POWER = """
state=$(cat "$SLIPWAY_MACHINE.power" 2>/dev/null || echo on)
[ "$SLIPWAY_POWER" != status ] || { echo "$state"; exit; }
echo "$SLIPWAY_MACHINE $SLIPWAY_POWER" >>log
echo "$SLIPWAY_POWER" >"$SLIPWAY_MACHINE.power"
boot metal1 127.0.0.2 5a
[ "$SLIPWAY_POWER" = on ] || { boot metal2 127.0.0.3 5b; exit; }
home metal1
home metal2
"""
# The second machine is off, and does as it is told.
OBEYS = """
[ "$SLIPWAY_POWER" != status ] || { cat metal2.power 2>/dev/null || echo off; exit; }
echo "$SLIPWAY_POWER" >metal2.power
boot metal2 127.0.0.3 5b
home metal2
"""


def machine(name: str, **changes: Any) -> dict[str, Any]:
    return {
        "name": name, "mac": MACS[name], "address": ADDRESSES[name], "prefix": 8, "gateway": None, "dns": [],
        "profile": "debian12", "metal": True, "exists": False, "role": "spare", "class": "agent",
        "install_disk": {}, "install_system": {}, "install_arguments": [], **changes,
    }  # fmt: skip


def install(
    server: BootServer,
    machines: list[dict[str, Any]],
    ssh_port: int = 1,
    script: str = POWER,
    switches: dict[str, Any] | None = None,
    verb: str = "site",
    timeout: int = 3600,
    **variables: Any,
) -> tuple[str, str]:
    """What the run said, and what happened to the machines. `switches`: other ones than the script, by name."""
    folder = server.folder
    server.addresses({address: MACS[name] for name, address in ADDRESSES.items()})
    (folder / "power").write_text(f"URL=http://127.0.0.1:{server.port}\ncd {folder}\n{BOOT}{script}")
    command = f"sh {folder}/power"
    power = {"driver": "command", **{f"{name}_command": command for name in ("on", "off", "status")}}
    ssh = {"user": "admin", "public_keys": [], "port": ssh_port}
    run = {
        "bare_metal": {"cluster": "prod", "domain": "", "ssh": ssh}, "to_install": machines, "boot_machines": [],
        "verb": verb,
    }  # fmt: skip
    tasks = TOP / "playbooks/phases/tasks/install_hosts.yml"
    play = {
        "hosts": "localhost", "connection": "local", "gather_facts": False,
        # Connected means that it was on.
        "tasks": [
            {"ansible.builtin.add_host": {"name": "metal1", "groups": "slipway_connected", **NOBODY}},
            {"ansible.builtin.include_tasks": str(tasks)}, {"ansible.builtin.debug": {"var": "netboot_ended"}},
        ],
        "vars_files": [str(TOP / "playbooks/host_vars/localhost.yml")],
        "vars": {
            "slipway__run": run,
            "ansible_python_interpreter": "{{ ansible_playbook_python }}", "ansible_become_method": "su",
            "slipway_ssh": {"password_hash": "$6$salt$hunter2"},
            "slipway_hosts": {name: {"power": (switches or {}).get(name, power)} for name in MACS},
            **variables,
        },
        "module_defaults": {"slipway.cluster.pxe_install": {"config": str(server.config), "timeout": timeout}},
    }  # fmt: skip
    (folder / "play.yml").write_text(yaml.safe_dump([play]))
    done = subprocess.run(
        [str(Path(sys.executable).parent / "ansible-playbook"), str(folder / "play.yml")],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(TOP / "collections"), "ANSIBLE_NOCOLOR": "1"},
        cwd=folder, capture_output=True, text=True, timeout=120, check=False,
    )  # fmt: skip
    log = folder / "log"
    return done.stdout + done.stderr, log.read_text() if log.exists() else ""


def test_power_is_cut_only_while_nothing_may_write(server: BootServer) -> None:
    said, happened = install(server, [machine("metal1"), machine("metal2")])
    assert happened.splitlines() == [
        "metal1 off", "metal1 starts from its disk", "metal2 installs", "metal1 on", "metal1 installs",
    ], said  # fmt: skip
    assert {each["state"] for each in server.run("pxe_entry_info")["entries"]} == {"done"}, said


def test_a_machine_that_answers_and_is_not_known_is_left_alone(server: BootServer) -> None:
    """As after the loss of the boot server, when every member is unknown to the new one."""
    with socket.create_server((ADDRESSES["metal2"], 0)) as ssh:
        said, happened = install(server, [machine("metal2")], ssh.getsockname()[1])
    assert "metal2 is not installed: a machine answers by SSH at 127.0.0.3" in said
    assert happened == "" and server.run("pxe_entry_info")["entries"] == []


def test_a_machine_that_can_not_be_switched_stops_nobody(server: BootServer) -> None:
    silent = {"driver": "redfish", "address": "127.0.0.1", "port": 1, "user": "me", "password": "secret"}
    said, happened = install(
        server, [machine("metal1"), machine("metal2")], script=OBEYS, switches={"metal1": silent}
    )  # fmt: skip
    assert happened.splitlines() == ["metal2 installs"], said
    assert {each["name"]: each["state"] for each in server.run("pxe_entry_info")["entries"]} == {
        "metal1": "local", "metal2": "done",
    }  # fmt: skip
    assert "metal1 was not installed: Unable to switch off metal1: no answer from https://127.0.0.1:1" in said


def test_whoever_does_not_come_is_named_and_those_that_came_are_kept(server: BootServer) -> None:
    said, happened = install(
        server, [machine("metal1"), machine("metal2")], script=OBEYS,
        switches={"metal1": {"driver": "manual"}}, timeout=8,
    )  # fmt: skip
    assert happened.splitlines() == ["metal2 installs"] and "Switch metal1 on now" in said
    assert "metal1 was not installed: its time is up. Last heard of: armed, not seen on the network" in said
    assert server.run("pxe_entry_info")["summary"] == "metal1: armed\nmetal2: done"
    assert "admin:$6$salt$hunter2" in server.entry("02-00-00-00-00-5a")["answers"]["vendor-data"]
    assert "hunter2" not in said


def test_what_can_not_be_restarted_from_inside_is_asked_for(server: BootServer) -> None:
    said, _happened = install(
        server, [machine("metal1", exists=True)], switches={"metal1": {"driver": "wol", "address": "127.0.0.1"}},
        verb="reinstall_host", timeout=3,
    )  # fmt: skip
    assert "Is metal1 on? Then restart it" in said
    assert "metal1 was not installed: its time is up." in said


def test_vms_are_started_through_the_api_from_the_controller(server: BootServer) -> None:
    """Which the boot server can't reach; and one that can't be started is named."""
    tags = "slipway;cluster.prod;role.agent;vmid."
    names = {4000: "metal1", 4001: "metal2"}
    vms = [
        {"vmid": vmid, "node": "pve1", "pool": "prod", "conf": {"name": name, "tags": f"{tags}{vmid}", "memory": "512"}}
        for vmid, name in names.items()
    ]
    with Simulator(scenario={"base": "lab", "vms": vms}, pve="9.2") as pve:
        pve.cluster.vms[4001].conf["lock"] = "backup"
        said, _happened = install(
            server, [machine(name, metal=False, vmid=vmid) for vmid, name in names.items()],
            timeout=3, slipway_proxmox_api=Lab(pve).connection(),
        )  # fmt: skip
        assert [pve.cluster.vms[vmid].running for vmid in names] == [True, False], said
    assert "metal1 was not installed: its time is up" in said and SECRET not in said
    assert "metal2 was not installed: " in said and "lock" in said


def test_magic_packets_are_repeated_until_the_machine_comes(server: BootServer) -> None:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as card:
        card.bind(("127.0.0.1", 0))
        card.settimeout(100)

        def sleep() -> None:
            """The first call's packets are lost."""
            for _each in range(wol.AT_ONCE + 1):
                card.recv(2048)
            subprocess.run(["sh", server.folder / "power"], env={**os.environ, "SLIPWAY_POWER": "on"}, check=True)

        sleeper = threading.Thread(target=sleep)
        sleeper.start()
        power = {"driver": "wol", "address": "127.0.0.1", "port": card.getsockname()[1]}
        said, happened = install(server, [machine("metal2")], script=OBEYS, switches={"metal2": power})
        sleeper.join()
    assert happened.splitlines() == ["metal2 installs"], said
    assert server.run("pxe_entry_info")["summary"] == "metal2: done", said
