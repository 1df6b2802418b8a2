# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulator seen through proxmoxer: the life of VMs, rights, locks, races, faults."""

from __future__ import annotations

import http.client
import json
import socket
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
from proxmoxer import ProxmoxAPI
from proxmoxer.core import AuthenticationError, ResourceException

from tests.lab.pve import scenarios
from tests.lab.pve.admin import AdminServer
from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Vm
from tests.unit.lab_pve.conftest import Lab

IMPORT = "local-lvm:0,import-from=local:import/debian13.qcow2"


def machine(vmid: int, **more: Any) -> dict[str, Any]:
    return {
        "vmid": vmid,
        "name": f"m{vmid}",
        "pool": "prod",
        "memory": 1024,
        "agent": 1,
        "scsi0": IMPORT,
        "ide2": "local-lvm:cloudinit",
        "net0": "virtio=02:00:00:00:00:01,bridge=vmbr0",
        "ipconfig0": "ip=192.0.2.21/24,gw=192.0.2.1",
        "boot": "order=scsi0",
        **more,
    }


def fastest(call: Callable[[], object], tries: int = 3) -> float:
    """Seconds of work of the best try. Others may be using the processors, so the clock on the wall says little."""
    times = []
    for _ in range(tries):
        began = time.process_time()
        call()
        times.append(time.process_time() - began)
    return min(times)


def text_of(error: pytest.ExceptionInfo[ResourceException]) -> tuple[int, str]:
    return error.value.status_code, error.value.content


def test_starts_fast() -> None:
    with Simulator():
        pass  # the schema is read by now

    def start() -> None:
        Simulator().start().close()

    assert fastest(start) < 0.3


def test_life_of_a_machine_with_least_privileges(lab: Lab) -> None:
    node = lab.token.nodes("pve1")
    vmid = int(lab.token.cluster.nextid.get())
    # Rights on the pool don't count for tags before the VM is in it (Proxmox bug 7864).
    refused = "unable to create VM 100 - 403 Permission check failed (/vms/100, VM.Config.Options)"
    lab.done(node.qemu.post(**machine(vmid, tags="slipway;vmid.100", start=1)), refused)
    lab.done(node.qemu.post(**machine(vmid, start=1)))
    node.qemu(vmid).config.put(tags="slipway;vmid.100")
    config = node.qemu(vmid).config.get()
    assert config["scsi0"] == f"local-lvm:vm-{vmid}-disk-0,size=2G"
    assert config["memory"] == "1024"
    assert len(config["digest"]) == 40
    assert node.qemu(vmid).status.current.get()["status"] == "running"
    addresses = node.qemu(vmid).agent("network-get-interfaces").get()["result"][1]["ip-addresses"]
    assert addresses[0]["ip-address"] == "192.0.2.21"
    key = node.qemu(vmid).agent("file-read").get(file="/etc/ssh/ssh_host_ed25519_key.pub")["content"]
    assert key.startswith("ssh-ed25519 AAAA")
    [resource] = lab.token.cluster.resources.get(type="vm")
    assert (resource["pool"], resource["status"], resource["tags"]) == ("prod", "running", "slipway;vmid.100")
    lab.done(node.qemu(vmid).resize.put(disk="scsi0", size="10G"))
    lab.done(node.qemu(vmid).status.stop.post())
    lab.done(node.qemu(vmid).delete(purge=1))
    assert lab.token.cluster.resources.get(type="vm") == []
    assert lab.sim.cluster.storages["local-lvm"].on("pve1") == {}


def test_outside_the_pool_nothing_goes(lab: Lab) -> None:
    lab.create(200, name="foreign")
    node = lab.token.nodes("pve1")
    for call in (
        lambda: node.qemu(200).config.get(),
        lambda: node.qemu(200).config.put(cores=2),
        lambda: node.qemu(200).delete(),
        lambda: node.qemu.post(vmid=201),
        lambda: lab.token.nodes("pve1").status.post(command="reboot"),
    ):
        with pytest.raises(ResourceException) as error:
            call()
        assert error.value.status_code == 403
    assert node.qemu.get() == []


def test_cloud_init_is_what_the_server_writes(lab: Lab) -> None:
    lab.create(**machine(100, name="web.example.com", ciuser="deb", ciupgrade=0, nameserver="192.0.2.3"))
    dump = lab.admin.nodes("pve1").qemu(100).cloudinit.dump
    user, network = dump.get(type="user"), dump.get(type="network")
    assert user == (
        "#cloud-config\nhostname: web\nmanage_etc_hosts: true\nfqdn: web.example.com\nuser: deb\n"
        "chpasswd:\n  expire: False\nusers:\n  - default\n"
    )
    assert "        netmask: '255.255.255.0'\n        gateway: '192.0.2.1'\n" in network
    assert "      - '192.0.2.3'\n" in network
    before = dump.get(type="meta")
    lab.admin.nodes("pve1").qemu(100).config.put(ciuser="other")
    assert dump.get(type="meta") != before


def test_compare_and_swap_by_digest_has_one_winner(lab: Lab) -> None:
    lab.create(100, name="record")
    config = lab.admin.nodes("pve1").qemu(100).config
    digest = config.get()["digest"]

    def write(number: int) -> bool:
        client = lab.client("admin@pve", "full", scenarios.ADMIN_SECRET)
        try:
            client.nodes("pve1").qemu(100).config.put(description=f"writer {number}", digest=digest)
        except ResourceException as error:
            assert error.content == "checksum mismatch (file change by other user?)"
            return False
        return True

    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(write, range(8))) == 1


def test_creating_one_vmid_at_once_has_one_winner(lab: Lab) -> None:
    def create(node: str) -> bool:
        client = lab.client("admin@pve", "full", scenarios.ADMIN_SECRET)
        try:
            client.nodes(node).qemu.post(vmid=500)
        except ResourceException as error:
            assert "VM 500 already exists on node" in error.content
            return False
        return True

    with ThreadPoolExecutor(6) as pool:
        assert sum(pool.map(create, ["pve1", "pve2", "pve3"] * 2)) == 1


def test_a_held_lock_file_times_out(lab: Lab) -> None:
    lab.create(100)
    cluster = lab.sim.cluster
    cluster.flock_timeout = 0.2
    holding, release = threading.Event(), threading.Event()

    def hold() -> None:
        with cluster.lock, cluster.vm_flock(100), cluster.unlocked():
            holding.set()
            release.wait(10)

    thread = threading.Thread(target=hold)
    thread.start()
    holding.wait(5)
    config = lab.admin.nodes("pve1").qemu(100).config
    with pytest.raises(ResourceException) as error:
        config.put(cores=2)
    assert text_of(error) == (500, "can't lock file '/var/lock/qemu-server/lock-100.conf' - got timeout")
    release.set()
    thread.join()
    config.put(cores=2)


def test_third_linked_clone_at_once_waits_too_long_for_the_storage(lab: Lab) -> None:
    lab.create(100, scsi0="shared:1,format=qcow2", template=1)
    lab.sim.cluster.storages["shared"].lock_seconds = 5
    lab.sim.set_speed(0.1)
    lab.sim.cluster.storage_timeout = 9
    lab.sim.cluster.agent_silence = 0
    tasks = [lab.admin.nodes("pve1").qemu(100).clone.post(newid=number) for number in (101, 102, 103)]
    ends = sorted(lab.sim.cluster.tasks.wait(upid).status for upid in tasks)
    assert ends[0] == ends[1] == "OK"
    assert ends[2] == "clone failed: cfs-lock 'storage-shared' error: got lock request timeout"
    assert len(lab.sim.cluster.vms) == 3


def test_clones_and_templates(lab: Lab) -> None:
    node = lab.admin.nodes("pve1")
    lab.create(**machine(100))
    with pytest.raises(ResourceException) as error:
        node.qemu(100).clone.post(newid=101, full=0)
    assert error.value.content == "Linked clone feature is not supported for 'local-lvm:vm-100-disk-0' (scsi0)"
    lab.done(node.qemu(100).template.post())
    lab.done(node.qemu(100).clone.post(newid=101, name="linked"))
    assert node.qemu(101).config.get()["scsi0"] == "local-lvm:base-100-disk-0/vm-101-disk-0,size=2G"
    lab.done(node.qemu(100).clone.post(newid=102, full=1))
    full = node.qemu(102).config.get()
    assert (full["name"], full["scsi0"]) == ("Copy-of-VM-m100", "local-lvm:vm-102-disk-0,size=2G")
    assert full["net0"] != node.qemu(100).config.get()["net0"]
    lab.done(node.qemu(100).delete(), "base volume 'local-lvm:base-100-disk-0' is still in use by linked cloned")
    lab.done(node.qemu(101).delete())
    lab.done(node.qemu(100).delete())
    assert node.qemu(102).config.get()["smbios1"] == full["smbios1"]


def test_move_and_reassign_a_disk(lab: Lab) -> None:
    node = lab.admin.nodes("pve1")
    lab.create(100, scsi0="local-lvm:1")
    lab.create(101)
    with pytest.raises(ResourceException) as error:
        node.qemu(100).move_disk.post(disk="scsi0", storage="local-lvm")
    assert error.value.content == "you can't move to the same storage with same format"
    lab.done(node.qemu(100).move_disk.post(disk="scsi0", storage="shared", format="qcow2"))
    config = node.qemu(100).config.get()
    assert (config["scsi0"], config["unused0"]) == ("shared:100/vm-100-disk-0.qcow2,size=1G", "local-lvm:vm-100-disk-0")
    task = lab.done(node.qemu(100).move_disk.post(**{"disk": "scsi0", "target-vmid": 101, "target-disk": "virtio0"}))
    assert task.id == "100-scsi0>101-virtio0"
    assert node.qemu(101).config.get()["virtio0"] == "shared:101/vm-101-disk-0.qcow2,size=1G"
    assert "scsi0" not in node.qemu(100).config.get()


def test_migrate(lab: Lab) -> None:
    lab.create(100, scsi0="local-lvm:1")
    lab.done(lab.admin.nodes("pve1").qemu(100).migrate.post(target="pve2"))
    assert lab.admin.nodes("pve2").qemu(100).config.get()["scsi0"].startswith("local-lvm:vm-100-disk-0")
    with pytest.raises(ResourceException) as error:
        lab.admin.nodes("pve1").qemu(100).config.get()
    assert error.value.content == "Configuration file 'nodes/pve1/qemu-server/100.conf' does not exist"


def test_a_card_with_a_larger_mtu_than_its_bridge(lab: Lab) -> None:
    lab.create(**machine(100, net0="virtio,bridge=vmbr0,mtu=9000"))
    refused = "netdev net0: MTU '9000' is bigger than the bridge MTU '1500'"
    lab.done(lab.admin.nodes("pve1").qemu(100).status.start.post(), refused)


def test_a_processor_that_the_node_lacks_keeps_a_machine_from_starting(lab: Lab) -> None:
    node = lab.sim.cluster.nodes["pve1"]
    node.cpu_flags = node.cpu_flags.replace(" avx2", "")
    lab.create(**machine(100, cpu="x86-64-v3"))
    lab.done(lab.admin.nodes("pve1").qemu(100).status.start.post(), "start failed: QEMU exited with code 1")
    lab.admin.nodes("pve1").qemu(100).config.put(cpu="x86-64-v2-AES")
    lab.done(lab.admin.nodes("pve1").qemu(100).status.start.post())


def test_pending_changes_wait_for_a_cold_start(lab: Lab) -> None:
    vm = lab.admin.nodes("pve1").qemu(100)
    lab.create(**machine(100, start=1))
    vm.config.put(memory=2048, name="new")
    assert vm.config.get()["memory"] == "2048"
    assert vm.config.get(current=1)["memory"] == "1024"
    assert vm.config.get(current=1)["name"] == "new"
    assert {"key": "memory", "value": "1024", "pending": "2048"} in vm.pending.get()
    lab.done(vm.status.reboot.post())
    deadline = time.monotonic() + 5
    while vm.status.current.get()["status"] != "running":
        assert time.monotonic() < deadline
        time.sleep(0.05)
    assert vm.config.get(current=1)["memory"] == "2048"


@pytest.mark.parametrize(
    ("pve", "stored"), [("8.4", "Zeta,alpha;beta alpha"), ("9.1", "Zeta,alpha;beta alpha"), ("9.2", "alpha;beta;zeta")]
)
def test_tags_on_create_by_version(pve: str, stored: str) -> None:
    with Simulator(pve=pve) as sim:
        lab = Lab(sim)
        lab.create(100, tags="Zeta,alpha;beta alpha")
        config = lab.admin.nodes("pve1").qemu(100).config
        assert config.get()["tags"] == stored
        config.put(tags="B;a;b")
        assert config.get()["tags"] == "a;b"


def test_agent_absent_or_reluctant(lab: Lab) -> None:
    for vmid, image in ((100, "debian13-noagent"), (101, "debian13-nofileread")):
        source = f"local-lvm:0,import-from=local:import/{image}.qcow2"
        lab.create(**machine(vmid, scsi0=source, start=1))
    with pytest.raises(ResourceException) as error:
        lab.token.nodes("pve1").qemu(100).agent.ping.post()
    assert text_of(error) == (500, "QEMU guest agent is not running")
    lab.token.nodes("pve1").qemu(101).agent.ping.post()
    with pytest.raises(ResourceException) as error:
        lab.token.nodes("pve1").qemu(101).agent("file-read").get(file="/etc/hostname")
    assert text_of(error) == (500, "Agent error: Command guest-file-open has been disabled")


def test_upload_of_a_seed_image_reaches_the_machine(lab: Lab) -> None:
    image = seed_image({"user-data": "#cloud-config\n", "meta-data": "instance-id: seed\n"})
    specs: list[Any] = []
    start = lab.sim.machines.start
    lab.sim.machines.start = lambda spec: (specs.append(spec), start(spec))[1]
    path = f"{lab.sim.url}/api2/json/nodes/pve1/storage/local/upload"
    headers = {"Authorization": f"PVEAPIToken=slipway@pve!ci={scenarios.SLIPWAY_SECRET}"}
    with requests.Session() as session:
        session.trust_env = False
        answer = session.post(
            path,
            headers=headers,
            data={"content": "iso"},
            files={"filename": ("seed.iso", image)},
            verify=lab.sim.ca_path,
        )
    assert answer.status_code == 200, answer.text
    lab.done(answer.json()["data"])
    lab.create(**machine(100, ide2="local:iso/seed.iso,media=cdrom", start=1))
    assert specs[0].seed == {"user-data": "#cloud-config\n", "meta-data": "instance-id: seed\n"}
    assert specs[0].cloud_init == {}
    assert specs[0].image == "debian13"


def seed_image(files: dict[str, str]) -> bytes:
    """A minimal ISO 9660 image with Joliet names."""
    sector = 2048

    def both(number: int) -> bytes:
        return number.to_bytes(4, "little") + number.to_bytes(4, "big")

    def record(name: bytes, extent: int, size: int, flags: int) -> bytes:
        body = both(extent) + both(size) + bytes(7) + bytes([flags, 0, 0]) + bytes(4) + bytes([len(name)]) + name
        body += b"\0" * (len(body) % 2)
        return bytes([len(body) + 2, 0]) + body

    directory, data, extent = b"", b"", 20
    for name, content in files.items():
        raw = content.encode()
        directory += record(name.encode("utf-16-be"), extent, len(raw), 0)
        data += raw.ljust(sector, b"\0")
        extent += 1
    root = (record(b"\0", 19, sector, 2) + record(b"\1", 19, sector, 2) + directory).ljust(sector, b"\0")
    joliet = bytearray(sector)
    joliet[0:7] = b"\x02CD001\x01"
    joliet[40:72] = "cidata".ljust(16).encode("utf-16-be")
    joliet[156:190] = record(b"\0", 19, sector, 2)
    primary = bytearray(sector)
    primary[0:7] = b"\x01CD001\x01"
    end = b"\xffCD001\x01".ljust(sector, b"\0")
    return bytes(16 * sector) + bytes(primary) + bytes(joliet) + end + root + data


def test_login_and_errors() -> None:
    with Simulator("recordings-9.1", "9.1") as sim:
        options: dict[str, Any] = {"port": sim.port, "verify_ssl": sim.ca_path}
        client = ProxmoxAPI(sim.host, user="ci@pve", password="secret12345", **options)
        assert client.version.get()["release"] == "9.1"
        client.pools.post(poolid="p")
        with pytest.raises(AuthenticationError):
            ProxmoxAPI(sim.host, user="ci@pve", password="wrong", **options)
        wrong = ProxmoxAPI(sim.host, user="ci@pve", token_name="full", token_value="0" * 8, **options)
        with pytest.raises(ResourceException) as error:
            wrong.version.get()
        assert text_of(error) == (401, "Authentication failed!")


def test_lost_node_and_quorum(lab: Lab) -> None:
    cluster = lab.sim.cluster
    lab.create(100, node="pve2", name="there")
    cluster.nodes["pve2"].online = False
    with pytest.raises(ResourceException) as error:
        lab.admin.nodes("pve2").qemu.get()
    assert text_of(error) == (595, "No route to host")
    states = {node["node"]: node["status"] for node in lab.admin.nodes.get()}
    assert states == {"pve1": "online", "pve2": "offline", "pve3": "online"}
    [resource] = lab.admin.cluster.resources.get(type="vm")
    assert (resource["status"], resource["name"]) == ("stopped", "there"), "what it last told"
    cluster.nodes["pve2"].offline_since = time.time() - 301
    [resource] = lab.admin.cluster.resources.get(type="vm")
    assert resource["status"] == "unknown" and "name" not in resource
    cluster.quorate = False
    with pytest.raises(ResourceException) as error:
        lab.admin.nodes("pve1").qemu.post(vmid=101)
    assert text_of(error) == (500, "cluster not ready - no quorum?")


def test_faults_to_order(lab: Lab) -> None:
    lab.create(100)
    post = {"method": "POST", "path_regex": "/nodes/pve1/qemu$"}
    lab.sim.faults(
        {"path_regex": "/version", "status": 596},
        {"path_regex": "/cluster/nextid", "delay": 0.2},
        {"path_regex": "/pools", "drop": True},
        {**post, "status": 596, "after": True},
        {**post, "task_error": "disk on fire"},
        {"path_regex": "/qemu/100/config", "lock_timeout": True},
    )
    with pytest.raises(ResourceException) as error:
        lab.admin.version.get()
    assert text_of(error) == (596, "Connection timed out")
    assert lab.admin.version.get()["release"] == "9.2"
    began = time.monotonic()
    lab.admin.cluster.nextid.get()
    assert time.monotonic() - began >= 0.2
    with pytest.raises(requests.exceptions.ConnectionError):
        lab.admin.pools.get()
    with pytest.raises(ResourceException):
        lab.admin.nodes("pve1").qemu.post(vmid=101)
    assert 101 in lab.sim.cluster.vms  # carried out although nobody heard
    lab.done(lab.admin.nodes("pve1").qemu.post(vmid=102), "unable to create VM 102 - disk on fire")
    with pytest.raises(ResourceException) as error:
        lab.admin.nodes("pve1").qemu(100).config.put(cores=2)
    assert "got timeout" in error.value.content


def test_interrupted_clone_leaves_nothing(lab: Lab) -> None:
    lab.create(100, scsi0="local-lvm:50")
    lab.sim.set_speed(1)
    upid = lab.admin.nodes("pve1").qemu(100).clone.post(newid=101)
    time.sleep(0.2)
    assert lab.admin.nodes("pve1").qemu(101).config.get()["lock"] == "clone"
    lab.admin.nodes("pve1").tasks(upid).delete()
    assert "interrupted by signal" in lab.sim.cluster.tasks.wait(upid).status
    assert 101 not in lab.sim.cluster.vms
    assert len(lab.sim.cluster.storages["local-lvm"].on("pve1")) == 1


def test_side_door(lab: Lab, tmp_path: Path) -> None:
    door = AdminServer(tmp_path / "admin", lab.sim).start()

    def ask(method: str, path: str, body: Any = None) -> Any:
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.connect(str(tmp_path / "admin"))
        connection.request(method, path, None if body is None else json.dumps(body))
        answer = connection.getresponse()
        data = json.loads(answer.read())
        connection.close()
        assert answer.status == 200, data
        return data

    try:
        lab.create(**machine(100, start=1))
        [entry] = [entry for entry in ask("GET", "/requests?since=0") if entry["method"] == "POST"]
        assert (entry["user"], entry["path"], entry["status"]) == ("admin@pve!full", "/nodes/pve1/qemu", 200)
        assert ask("GET", "/state")["vms"]["100"]["running"] is True
        ask("POST", "/machines/100/freeze")
        with pytest.raises(ResourceException):
            lab.admin.nodes("pve1").qemu(100).agent.ping.post()
        ask("POST", "/machines/100/thaw")
        lab.admin.nodes("pve1").qemu(100).agent.ping.post()
        ask("POST", "/faults", [{"path_regex": "/version", "status": 500}])
        with pytest.raises(ResourceException):
            lab.admin.version.get()
        ask("DELETE", "/requests")
        assert ask("GET", "/requests") == []
        ask("POST", "/reset")
        assert ask("GET", "/state")["vms"] == {}
        assert not lab.sim.machines.running(100)
    finally:
        door.close()
    assert not (tmp_path / "admin").exists()


def test_ten_thousand_vms_are_listed_quickly(lab: Lab) -> None:
    cluster = lab.sim.cluster
    conf = {
        "memory": "2048",
        "cores": 4,
        "scsi0": "local-lvm:vm-1-disk-0,size=20G",
        "tags": "a;b",
        "boot": "order=scsi0",
    }
    for vmid in range(1000, 11_000):
        cluster.vms[vmid] = Vm(vmid, "pve2", {**conf, "name": f"vm{vmid}"})
    cluster.pools["prod"]["vms"] = set(range(1000, 1500))
    cluster.users.pools_changed()
    assert len(lab.admin.cluster.resources.get(type="vm")) == 10_000
    assert len(lab.token.cluster.resources.get(type="vm")) == 500
    assert fastest(lambda: lab.admin.cluster.resources.get(type="vm")) < 1.5
    assert fastest(lambda: lab.token.cluster.resources.get(type="vm")) < 0.3


def test_lists_lag_behind_like_on_a_real_node() -> None:
    with Simulator(stats_interval=3600) as sim:
        lab = Lab(sim)
        lab.create(100, name="new")
        [entry] = lab.admin.cluster.resources.get(type="vm")
        assert entry == {"id": "qemu/100", "vmid": 100, "node": "pve1", "type": "qemu", "status": "unknown"}
        assert lab.admin.nodes("pve1").qemu(100).status.current.get()["name"] == "new"


def test_a_node_without_statistics(lab: Lab) -> None:
    """PVE::API2Tools: whatever pvestatd hasn't told for 5 minutes is unknown, and everything works."""
    lab.create(100, name="old")
    node = lab.sim.cluster.nodes["pve1"]
    node.silent_since = time.time()
    lab.create(101, name="new")
    lab.admin.nodes("pve1").qemu(100).status.start.post()

    def listed() -> dict[str, Any]:
        return {entry["id"]: entry for entry in lab.admin.cluster.resources.get() if entry.get("node") == "pve1"}

    first = listed()
    assert first["node/pve1"]["status"] == "online" and first["storage/pve1/local"]["status"] == "available"
    assert first["qemu/100"]["status"] == "stopped", "as it was then"
    assert first["qemu/101"] == {"id": "qemu/101", "vmid": 101, "node": "pve1", "type": "qemu", "status": "unknown"}
    node.silent_since = time.time() - 301
    later = listed()
    assert later["node/pve1"] == {"id": "node/pve1", "node": "pve1", "type": "node", "status": "unknown"}
    assert later["qemu/100"] == {"id": "qemu/100", "vmid": 100, "node": "pve1", "type": "qemu", "status": "unknown"}
    assert later["storage/pve1/local"]["status"] == "unknown" and "maxdisk" not in later["storage/pve1/local"]
    assert {each["node"]: each["status"] for each in lab.admin.nodes.get()}["pve1"] == "unknown"
    assert {each["name"]: each["status"] for each in lab.admin.nodes("pve1").qemu.get()} == {
        "old": "running",
        "new": "stopped",
    }
    assert all(entry["active"] for entry in lab.admin.nodes("pve1").storage.get())


def test_a_storage_that_one_node_cannot_mount(lab: Lab) -> None:
    lab.sim.cluster.storages["shared"].down_on.add("pve1")
    states = {entry["id"]: entry["status"] for entry in lab.admin.cluster.resources.get(type="storage")}
    assert (states["storage/pve1/shared"], states["storage/pve2/shared"]) == ("unknown", "available")
    assert [each["active"] for each in lab.admin.nodes("pve1").storage.get(storage="shared")] == [0]
    with pytest.raises(ResourceException) as error:
        lab.admin.nodes("pve1").storage("shared").content.get()
    assert text_of(error) == (500, "storage 'shared' is not online")


def test_scenario_from_a_file(tmp_path: Path) -> None:
    data = {
        "base": "lab",
        "storages": {"fast": {"type": "lvmthin", "content": ["images"]}},
        "vms": [{"vmid": 900, "node": "pve3", "pool": "prod", "conf": {"name": "given"}}],
    }
    path = tmp_path / "scenario.json"
    path.write_text(json.dumps(data))
    with Simulator(path) as sim:
        lab = Lab(sim)
        assert lab.token.nodes("pve3").qemu(900).config.get()["name"] == "given"
        assert {entry["storage"] for entry in lab.admin.storage.get()} == {"local", "local-lvm", "shared", "fast"}


def test_reset_and_guest_poweroff(lab: Lab) -> None:
    lab.create(**machine(100, start=1))
    lab.sim.machines.power_off_inside(100)
    assert lab.admin.nodes("pve1").qemu(100).status.current.get()["status"] == "stopped"
    lab.sim.reset()
    assert lab.admin.cluster.resources.get(type="vm") == []


def test_a_worker_that_dies_hard_leaves_its_lock_and_its_volume(lab: Lab) -> None:
    lab.sim.faults({"method": "POST", "path_regex": "/qemu$", "task_killed": "during"})
    lab.done(lab.token.nodes("pve1").qemu.post(**machine(100)), "unexpected status")
    assert lab.sim.cluster.vms[100].conf == {"lock": "create"}
    volumes = lab.sim.cluster.storages["local-lvm"].on("pve1")
    assert "local-lvm:vm-100-disk-0" in volumes
    with pytest.raises(ResourceException) as error:
        lab.token.nodes("pve1").qemu(100).config.get()
    assert error.value.status_code == 403  # in no pool yet
    vm = lab.admin.nodes("pve1").qemu(100)
    lab.done(vm.delete(), "VM is locked (create)")
    lab.sim.cluster.vms[100].conf.clear()  # qm unlock
    lab.done(vm.delete(purge=1))
    assert "local-lvm:vm-100-disk-0" in volumes
    lab.create(100)
    lab.done(vm.delete(**{"purge": 1, "destroy-unreferenced-disks": 1}))
    assert not volumes


def test_a_clone_joins_its_pool_at_the_end(lab: Lab) -> None:
    lab.create(**machine(100))
    lab.sim.set_speed(0.3)
    upid = lab.token.nodes("pve1").qemu(100).clone.post(newid=101, pool="prod")
    assert [entry["vmid"] for entry in lab.token.cluster.resources.get(type="vm")] == [100]
    lab.done(upid)
    assert [entry["vmid"] for entry in lab.token.cluster.resources.get(type="vm")] == [100, 101]


def test_starts_that_warn(lab: Lab) -> None:
    lab.create(
        100,
        net0="virtio",
        bios="ovmf",
        scsihw="virtio-scsi-pci",
        scsi0="local-lvm:1,iothread=1",
        efidisk0="local-lvm:1,efitype=4m,pre-enrolled-keys=1",
    )
    vm = lab.admin.nodes("pve1").qemu(100)
    assert "ms-cert=2023k" in vm.config.get()["efidisk0"]
    start = vm.status.start
    assert lab.done(start.post(), "WARNINGS: 2").log[-3:] == [
        "WARN: iothread is only valid with virtio disk or virtio-scsi-single controller, ignoring",
        "WARN: Interface 'tap100i0' not attached to any bridge.",
        "TASK WARNINGS: 2",
    ]
    lab.done(vm.status.stop.post())
    conf = lab.sim.cluster.vms[100].conf  # made by an older release
    conf.update(scsihw="virtio-scsi-single", efidisk0=conf["efidisk0"].replace(",ms-cert=2023k", ""))
    del conf["net0"]
    warning = lab.done(start.post(), "WARNINGS: 1").log[-4:]
    assert warning[0].startswith("WARN: EFI disk without 'ms-cert=2023k'") and not warning[1].startswith("WARN")


DEVICES = {
    "usb0": ("host=1234:5678", "mapping=key", "/mapping/usb/key"),
    "hostpci0": ("0000:01:00.0", "mapping=gpu0", "/mapping/pci/gpu0"),
    "virtiofs0": (None, "dirid=media", "/mapping/dir/media"),
    "rng0": (None, "source=/dev/hwrng", "/mapping/hwrng"),
}


@pytest.mark.parametrize("option", DEVICES)
def test_devices_of_the_node(lab: Lab, option: str) -> None:
    real, mapped, path = DEVICES[option]
    lab.create(**machine(100))
    calls = (
        lambda value: lab.token.nodes("pve1").qemu(100).config.put(**{option: value}),
        lambda value: lab.token.nodes("pve1").qemu.post(vmid=101, pool="prod", **{option: value}),
    )
    for call in calls:
        if real:
            with pytest.raises(ResourceException) as error:
                call(real)
            assert text_of(error)[0] == 500 and f"only root can set '{option}' config" in text_of(error)[1]
        with pytest.raises(ResourceException) as error:
            call(mapped)
        assert text_of(error) == (403, f"Permission check failed ({path}, Mapping.Use)")
    for kind, who in (("user", "slipway@pve"), ("token", "slipway@pve!ci")):
        lab.sim.cluster.users.grant(path, kind, who, "PVEMappingUser")
    for call in calls:
        call(mapped)


@pytest.mark.parametrize("option", ["args", "affinity", "hugepages", "arch", "vmgenid", "spice_enhancements"])
def test_what_is_left_to_root(lab: Lab, option: str) -> None:
    value = {"hugepages": "2", "arch": "x86_64", "vmgenid": "1", "affinity": "0"}.get(option, "foldersharing=1")
    root = lab.sim.cluster.users.users["root@pam"]
    root.tokens["all"] = scenarios.Token("0" * 8, False)
    for client in (lab.admin, lab.client("root@pam", "all", "0" * 8)):
        with pytest.raises(ResourceException) as error:
            client.nodes("pve1").qemu.post(vmid=100, **{option: value})
        assert text_of(error) == (500, f"only root can set '{option}' config")


def test_a_hookscript_is_looked_for_first(lab: Lab) -> None:
    lab.create(100)
    with pytest.raises(ResourceException) as error:
        lab.admin.nodes("pve1").qemu(100).config.put(hookscript="local:snippets/none.sh")
    assert error.value.status_code == 400
    assert error.value.errors == {"hookscript": "script 'local:snippets/none.sh' does not exist\n"}
