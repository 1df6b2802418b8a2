# SPDX-License-Identifier: GPL-3.0-or-later
"""examples/baked through its life: the real verbs and boot service, the simulated Proxmox VE, real first boots.

Firmware and installer are played by a program; test_installer sends and writes real disks.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.e2e.flows.test_flows import SEED
from tests.e2e.netboot.verbs_lab import BOOT, DATA, JOIN, VerbsLab
from tests.lab.cluster import TOP
from tests.lab.machines.host import wait_for
from tests.lab.rke2.pack import RELEASES

pytestmark = pytest.mark.lab
EXAMPLE = TOP / "examples/baked"
CLASSES = yaml.safe_load((EXAMPLE / "group_vars/all.yml").read_text())["slipway_classes"]
NO_SSH = "#cloud-config\nbootcmd: [[systemctl, mask, --now, --no-block, ssh.service, ssh.socket]]\n"
CLASSES["agent"]["vm"] = {"cloud_init": {"user_data": NO_SSH}}
CLASSES["cattle"]["install_system"] = {"user_data": NO_SSH}
CLASSES["cattle"]["vm"] = {"agent": True}
CLASSES["plain"] = {"role": "agent", "ip_offset": 91}
OLDER, NEWER = RELEASES
NODES = ("prod-server1", "prod-agent1", "prod-cattle1")


class Bakery(VerbsLab):
    def up(self) -> None:
        super().up()
        self.lab.example = EXAMPLE
        (self.lab.folder / "boot_url").write_text(BOOT)
        self.release = {**yaml.safe_load((self.lab.folder / "vars.yml").read_text())["slipway_rke2"], "version": OLDER}

    def prepare(self, verb: str, *arguments: str, **variables: Any):
        # The lab's own slipway_images would hide the example's.
        images = {"debian13": {"volume": "local:import/debian13.qcow2"}, "node": {"bake": "debian13"}}
        return super().prepare(
            verb, *arguments, **{"classes": CLASSES, "images": images, "rke2": self.release, **variables}
        )

    @property
    def vms(self) -> dict[str, dict[str, Any]]:
        found = self.lab.admin("GET", "/state")["vms"].items()
        return {
            vm["conf"]["name"]: {**vm, "vmid": vmid} for vmid, vm in found if "role.record" not in vm["conf"]["tags"]
        }

    def disk(self, name: str) -> Path:
        """All that a machine has written, read from outside."""
        return self.lab.folder / "machines" / str(self.vms[name]["vmid"]) / "disk"

    def node(self, name: str) -> dict[str, Any]:
        return self.lab.kubectl("get", "node", name)

    def tickets(self) -> dict[str, dict[str, Any]]:
        lines = self.lab.on(
            "control1", f"sudo find {DATA}/entries/tickets -type f -exec sh -c 'tr -d \"\\n\" <$0; echo' {{}} \\;"
        )
        return {each["name"]: each for each in map(json.loads, lines.splitlines())}

    def tokens(self) -> list[str]:
        kind = "--field-selector=type=bootstrap.kubernetes.io/token"
        return [each["metadata"]["name"] for each in self.lab.kubectl("get", "secrets", "-A", kind)["items"]]

    def reboot(self, name: str) -> None:
        """Back once the node is Ready in another boot."""
        before = self.node(name)["status"]["nodeInfo"]["bootID"]
        self.lab.call("agent", name, "guest-exec", json.dumps({"path": "systemctl", "arg": ["reboot"]}))
        wait_for(lambda: self.node(name)["status"]["nodeInfo"]["bootID"] != before and self.nodes[name], 240, name, 2)


@pytest.fixture(scope="module")
def bakery() -> Iterator[Bakery]:
    print(f"replay with SLIPWAY_SEED={SEED}")
    found = Bakery(f"test-baking-{os.getpid()}")
    try:
        found.up()
        yield found
    finally:
        if not os.environ.get("KEEP_LAB"):
            found.lab.call("down")


@pytest.mark.long
def test_site_and_check_mode_bake_nothing_and_bake_is_killed(bakery: Bakery) -> None:
    bakery.refused("it is not baked for PVE node pve1 yet -> run bake first", "site")
    assert "for pve1, the boot server" in bakery.good("bake", "--check").output
    assert bakery.vms == {}
    bakery.kill("bake", "TASK [Take out all that makes it unique]")


def test_bake_makes_a_template_and_a_profile(bakery: Bakery) -> None:
    assert "profile prod.node of the boot server" in " ".join(bakery.good("bake").output.split())
    ((name, template),) = bakery.vms.items()
    assert template["conf"]["template"] and bakery.entries == []
    disk = bakery.disk(name)
    assert (disk / "usr/local/bin/rke2").exists() and list(disk.parent.glob("plain/*/rke2/agent/images/*.tar.zst"))
    assert (disk / "usr/sbin/mount.nfs").exists()
    unique = ("etc/ssh/ssh_host_*", "home/*/.ssh/authorized_keys", "var/lib/cloud/instances/*", "var/log/journal/*/*")
    assert [path for pattern in unique for path in disk.glob(pattern) if not path.is_char_device()] == []
    assert (disk / "etc/machine-id").read_text() == ""
    assert bakery.good("bake").changed == 0


@pytest.mark.long
def test_agents_join_without_ssh_and_without_any_source(bakery: Bakery) -> None:
    nowhere = "http://192.0.2.1:9"
    away = {"rke2": {**bakery.release, "artifact_url": nowhere}, "release_check": False, "proxy": {"packages": nowhere}}
    bakery.kill("site", "TASK [Make its token]", **away)
    output = bakery.good("site", **away).output
    assert bakery.nodes == dict.fromkeys(NODES, True)
    assert bakery.node("prod-agent1")["metadata"]["labels"]["node-role.kubernetes.io/worker"] == "true"
    for unique in ("etc/machine-id", "etc/rancher/node/password", "etc/ssh/ssh_host_ed25519_key.pub"):
        assert len({(bakery.disk(name) / unique).read_text() for name in NODES}) == len(NODES)
    assert all((bakery.disk(name) / "etc/systemd/system/ssh.service").is_symlink() for name in NODES[1:])
    assert bakery.good("site", **away).changed == 0
    ticket = bakery.tickets()["prod-agent1"]
    assert (ticket["token"], ticket["content"]) == ("", {}) and ticket["nonce"] not in output


@pytest.mark.long
def test_a_spare_waits_for_join_host(bakery: Bakery) -> None:
    name = "prod-agent2"
    bakery.good("add_host", "--check", target_hosts=name)
    assert name not in bakery.tickets()
    bakery.good("add_host", target_hosts=name)
    assert "state.ready" in bakery.vms[name]["conf"]["tags"]
    assert "site would change nothing" in bakery.good("status").output
    bakery.good("join_host", "--check", target_hosts=name)
    assert name not in bakery.nodes and not bakery.tickets()[name]["token"]
    bakery.good("join_host", target_hosts=name)
    assert bakery.nodes[name] and "state.joined" in bakery.vms[name]["conf"]["tags"]
    assert name not in [host for host, _task in bakery.good("site").stats["changed"]]
    bakery.good("delete_host", target_hosts=name, confirm=name)


@pytest.mark.long
def test_a_second_request_is_refused_and_reported(bakery: Bakery) -> None:
    nonce = bakery.tickets()["prod-agent1"]["nonce"]
    call = f"r.urlopen('{JOIN}', b'nonce={nonce}', context=ssl._create_unverified_context())"
    ask = f'python3 -c "import ssl, urllib.request as r; {call}"'
    assert "409" in bakery.lab.on("prod-server1", f"{ask} 2>&1 || true")
    words = "its token went to 192.0.2.71, and was asked for again by 192.0.2.61: refused"
    assert words in " ".join(bakery.good("status").output.split())
    bakery.good("verify")


@pytest.mark.long
def test_a_reboot_installs_again_and_the_node_stays(bakery: Bakery) -> None:
    name, before = "prod-cattle1", bakery.node("prod-cattle1")["metadata"]
    bakery.lab.call("agent", name, "guest-exec", json.dumps({"path": "touch", "arg": ["/srv/data"]}))
    wait_for((bakery.disk(name) / "srv/data").exists, 10, "the file")
    bakery.reboot(name)
    after = bakery.node(name)["metadata"]
    assert (after["uid"], after["labels"]["data"]) == (before["uid"], "none")
    assert not (bakery.disk(name) / "srv/data").exists()
    # As the packet of a pod, which the boot service would take for the machine's own.
    route = "ip route get 192.0.2.5 from 10.42.9.9 iif eth0 ipproto tcp dport 8068 >/srv/route 2>&1"
    bakery.lab.call("agent", name, "guest-exec", json.dumps({"path": "sh", "arg": ["-c", f"{route}; touch /srv/done"]}))
    wait_for((bakery.disk(name) / "srv/done").exists, 10, "the route")
    assert "Permission denied" in (bakery.disk(name) / "srv/route").read_text()


@pytest.mark.long
def test_a_baked_agent_is_ready_sooner(bakery: Bakery) -> None:
    seconds = {}
    for name in ("prod-plain1", "prod-agent2"):
        bakery.good("site", hosts={name: {}}, limit=name)
        (ready,) = (each for each in bakery.node(name)["status"]["conditions"] if each["type"] == "Ready")
        power_on = (bakery.disk(name).parent / "run.json").stat().st_mtime
        seconds[name] = round(datetime.fromisoformat(ready["lastTransitionTime"]).timestamp() - power_on, 1)
    print(f"from power-on to Ready: {seconds}")
    bakery.good("delete_host", target_hosts="prod-plain1,prod-agent2", confirm="prod-plain1,prod-agent2")
    assert set(bakery.tickets()) == set(NODES[1:])
    assert seconds["prod-agent2"] <= seconds["prod-plain1"] / 2


@pytest.mark.long
def test_repair_replaces_a_dead_agent_from_the_image(bakery: Bakery) -> None:
    name, before = "prod-agent1", bakery.node("prod-agent1")["metadata"]["uid"]
    bakery.lab.call(
        "agent", name, "guest-exec", json.dumps({"path": "systemctl", "arg": ["disable", "--now", "rke2-agent"]})
    )
    wait_for(lambda: not bakery.nodes[name], 120, "its node not being Ready", 2)
    bakery.good("repair", target_hosts=name, replace=True, repair={"step_timeout": "10s"})
    assert bakery.nodes == dict.fromkeys(NODES, True) and bakery.node(name)["metadata"]["uid"] != before


@pytest.mark.long
def test_after_an_upgrade_the_image_is_baked_anew_and_a_reboot_takes_it(bakery: Bakery) -> None:
    bakery.release["version"] = NEWER
    assert "prod-agent1, prod-cattle1: left out" in " ".join(bakery.good("upgrade").output.split())
    assert re.search(r"image node.*is older than the cluster", bakery.good("status").output)
    old = {name for name, vm in bakery.vms.items() if vm["conf"].get("template")}
    bakery.good("bake")
    (new,) = {name for name, vm in bakery.vms.items() if "baked" in name}
    assert {new} != old
    bakery.reboot("prod-cattle1")
    assert bakery.node("prod-cattle1")["status"]["nodeInfo"]["kubeletVersion"] == NEWER


@pytest.mark.long
def test_delete_host_revokes_the_token_and_destroy_leaves_nothing(bakery: Bakery) -> None:
    lasting = "bootstrap-token-" + bakery.tickets()["prod-cattle1"]["token"].rpartition(":")[2][:6]
    assert lasting in bakery.tokens()
    bakery.good("delete_host", target_hosts="prod-cattle1", confirm="prod-cattle1", replace=True)
    assert lasting not in bakery.tokens() and "prod-cattle1" not in bakery.nodes
    bakery.good("destroy", confirm="prod")
    assert (bakery.vms, bakery.entries, bakery.tickets()) == ({}, [], {})
    assert bakery.lab.on("control1", f"sudo ls {DATA}/files/baked") == ""
