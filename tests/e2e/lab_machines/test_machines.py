# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's machines behave as VMs do."""

from __future__ import annotations

import base64
import concurrent.futures
import subprocess
import time
from dataclasses import replace
from pathlib import Path

import pytest
from conftest import Lab, wait

from tests.lab.machines import seed
from tests.lab.machines.api import AgentRefused, AgentSilent, MachineError, MachineSpec, Nic
from tests.lab.machines.seed import WAIT_FOR_CLOUD_INIT

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def one(lab: Lab) -> MachineSpec:
    return lab.up(101, "192.0.2.101")


def agent_read(lab: Lab, vmid: int, path: str) -> str:
    def ask(command: str, **arguments: object) -> object:
        return lab.machines.agent(vmid, command, arguments, 5)

    handle = ask("guest-file-open", path=path, mode="r")
    answer = ask("guest-file-read", handle=handle, count=65536)
    ask("guest-file-close", handle=handle)
    assert isinstance(answer, dict)
    return base64.b64decode(answer["buf-b64"]).decode()


def wait_agent(lab: Lab, vmid: int, seconds: float = 60) -> None:
    def answers() -> bool:
        try:
            return lab.machines.agent(vmid, "guest-ping", None, 2) == {}
        except AgentSilent:
            return False

    wait(answers, seconds, f"the agent of {vmid}")


def test_cloud_init_made_what_its_drive_says(lab: Lab, one: MachineSpec) -> None:
    assert lab.run("192.0.2.101", "hostname") == "m101"
    assert lab.run("192.0.2.101", "sudo -n id -u") == "0"
    assert lab.cloud_init("192.0.2.101") == "status: done"
    assert "192.0.2.101/24" in lab.run("192.0.2.101", "ip -br -4 address show eth0")
    assert lab.run("192.0.2.101", "cat /sys/class/net/eth0/address") == one.nics[0].mac
    assert "default via 192.0.2.1" in lab.run("192.0.2.101", "ip route")
    assert "search example.com" in lab.run("192.0.2.101", "cat /etc/resolv.conf")
    assert lab.run("192.0.2.101", "systemctl is-system-running --wait") == "running"


def test_each_machine_has_its_own_identity(lab: Lab, one: MachineSpec) -> None:
    lab.up(102, "192.0.2.102")
    for command in ("cat /etc/machine-id", "cat /etc/ssh/ssh_host_ed25519_key.pub"):
        assert lab.root(101, command) != lab.root(102, command)
    lab.machines.destroy(102)


def test_agent_reads_files_and_names_addresses(lab: Lab, one: MachineSpec) -> None:
    wait_agent(lab, 101)
    key = agent_read(lab, 101, "/etc/ssh/ssh_host_ed25519_key.pub")
    scanned = lab.inside("ssh-keyscan", "-t", "ed25519", "192.0.2.101").stdout
    assert key.split()[1] in scanned
    interfaces = lab.machines.agent(101, "guest-network-get-interfaces", None, 5)
    assert isinstance(interfaces, list)
    addresses = {a["ip-address"] for i in interfaces for a in i.get("ip-addresses", [])}
    assert "192.0.2.101" in addresses
    with pytest.raises(AgentRefused, match="No such file"):
        agent_read(lab, 101, "/nonexistent")
    with pytest.raises(AgentRefused, match="has not been found"):
        lab.machines.agent(101, "guest-no-such-command", None, 5)


def test_agent_that_refuses_files(lab: Lab) -> None:
    lab.up(103, "192.0.2.103", "debian13-nofileread")
    wait_agent(lab, 103)
    with pytest.raises(AgentRefused, match="disabled"):
        lab.machines.agent(103, "guest-file-open", {"path": "/etc/hostname", "mode": "r"}, 5)
    lab.machines.destroy(103)


def test_agent_installed_later_by_cloud_init(lab: Lab) -> None:
    spec = lab.spec(104, "192.0.2.104", "debian13-noagent")
    lab.machines.start(spec)
    lab.wait_ssh("192.0.2.104")
    lab.run("192.0.2.104", WAIT_FOR_CLOUD_INIT)
    with pytest.raises(AgentSilent):
        lab.machines.agent(104, "guest-ping", None, 1)
    lab.machines.destroy(104)
    more = spec.cloud_init["user-data"] + "package_update: true\npackages: [qemu-guest-agent]\n"
    # A seed CD wins over the cloud-init drive.
    lab.machines.start(replace(spec, seed={**spec.cloud_init, "user-data": more}))
    wait_agent(lab, 104)
    lab.machines.destroy(104)


def test_agent_needs_its_channel(lab: Lab) -> None:
    lab.up(105, "192.0.2.105", agent_enabled=False)
    assert lab.run("192.0.2.105", "systemctl is-active qemu-guest-agent") == "active"
    with pytest.raises(AgentSilent):
        lab.machines.agent(105, "guest-ping", None, 1)
    lab.machines.destroy(105)


def test_guest_reboot_is_a_new_boot_of_the_same_machine(lab: Lab, one: MachineSpec) -> None:
    before, key = lab.boot_id(101), lab.root(101, "cat /etc/ssh/ssh_host_ed25519_key.pub")
    lab.run("192.0.2.101", "sudo sysctl -q -w net.ipv4.ip_forward=1 vm.swappiness=7")
    lab.ssh("192.0.2.101", "sudo systemctl reboot")
    wait(lambda: lab.machines.leader(101) and lab.ssh("192.0.2.101", "true").returncode == 0
         and lab.boot_id(101) != before, 60, "the reboot")  # fmt: skip
    assert lab.machines.running(101)
    assert lab.exits.count(101) == 0
    assert lab.root(101, "cat /etc/ssh/ssh_host_ed25519_key.pub") == key
    # A kernel forgets its settings and its addresses.
    assert lab.root(101, "cat /proc/sys/net/ipv4/ip_forward") == "0"
    assert lab.root(101, "cat /proc/sys/vm/swappiness") == Path("/proc/sys/vm/swappiness").read_text().strip()


def test_power_off_by_the_guest_is_told_and_the_disk_stays(lab: Lab) -> None:
    spec = lab.up(106, "192.0.2.106")
    key = lab.root(106, "echo kept >/root/file; sync; cat /etc/ssh/ssh_host_ed25519_key.pub")
    lab.ssh("192.0.2.106", "sudo systemctl poweroff")
    wait(lambda: lab.exits.count(106) == 1, 60, "the call back")
    assert not lab.machines.running(106)
    lab.machines.start(spec)
    lab.wait_ssh("192.0.2.106")
    assert lab.root(106, "cat /root/file") == "kept"
    assert lab.root(106, "cat /etc/ssh/ssh_host_ed25519_key.pub") == key
    assert lab.machines.shutdown(106, 60)
    assert not lab.machines.running(106)
    # Another instance-id is another machine to cloud-init: it makes new host keys.
    lab.machines.start(replace(spec, cloud_init={**spec.cloud_init, "meta-data": "instance-id: other\n"}))
    lab.wait_ssh("192.0.2.106")
    assert lab.root(106, "cat /etc/ssh/ssh_host_ed25519_key.pub") != key
    assert lab.root(106, "cat /root/file") == "kept"
    lab.machines.destroy(106)
    assert lab.exits.count(106) == 1, "stop, shutdown and destroy are no news"


def test_freeze_and_thaw(lab: Lab, one: MachineSpec) -> None:
    before = lab.boot_id(101)
    wait_agent(lab, 101)
    lab.machines.pause(101)
    assert lab.machines.running(101)
    with pytest.raises(AgentSilent):
        lab.machines.agent(101, "guest-ping", None, 1)
    assert not lab.machines.shutdown(101, 1)
    lab.machines.resume(101)
    # The power button was pressed while its time stood still; it has an effect now.
    wait(lambda: lab.exits.count(101) == 1, 60, "the delayed power-off")
    lab.machines.start(one)
    lab.wait_ssh("192.0.2.101")
    assert lab.boot_id(101) != before


def test_cut_cable_lasts_over_a_reboot(lab: Lab, one: MachineSpec) -> None:
    carrier = "cat /sys/class/net/eth0/carrier"
    lab.machines.set_link(101, 0, False)
    wait(lambda: lab.root(101, carrier) == "0", 5, "loss of the carrier")
    assert lab.ssh("192.0.2.101", "true").returncode != 0
    before = lab.boot_id(101)
    lab.machines.reset(101)
    wait(lambda: lab.machines.leader(101) and lab.boot_id(101) != before, 30, "the reset")
    wait(lambda: lab.root(101, "ip link show eth0 | grep -c NO-CARRIER || :") == "1", 60, "a boot without a cable")
    lab.machines.set_link(101, 0, True)
    lab.wait_ssh("192.0.2.101", 90)
    with pytest.raises(MachineError, match="no NIC in slot 3"):
        lab.machines.set_link(101, 3, True)


def test_power_on_needs_no_last_word_from_the_network(lab: Lab) -> None:
    """A socket that a killed machine leaves with unsent data keeps its namespace, and so its old NICs, for minutes."""
    spec = lab.up(105, "192.0.2.105")
    talk = (
        "import socket, sys, time\n"
        "s = socket.create_connection(('192.0.2.1', 3142)); print('connected', flush=True)\n"
        "sys.stdin.readline(); s.send(b'x'); print('sent', flush=True); time.sleep(600)"
    )
    with subprocess.Popen(
        lab.machines.enter(105, ["python3", "-c", talk]), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as talker:
        assert talker.stdin and talker.stdout
        assert talker.stdout.readline() == "connected\n"
        lab.machines.set_link(105, 0, False)
        talker.stdin.write("\n")
        talker.stdin.flush()
        assert talker.stdout.readline() == "sent\n"
        lab.machines.stop(105)
        talker.kill()
    lab.machines.start(spec)
    lab.wait_ssh("192.0.2.105")
    lab.machines.destroy(105)


def test_vlans_and_bridges_are_apart(lab: Lab) -> None:
    macs = {n: seed.mac_for(f"x{n}") for n in (1, 2, 3)}
    nics = {n: lab.spec(106 + n, f"192.0.2.{106 + n}").nics for n in (1, 2, 3)}
    extra = {1: Nic(1, macs[1], "vmbr1", tag=30), 2: Nic(1, macs[2], "vmbr1", tag=30), 3: Nic(1, macs[3], "vmbr1")}
    for n in (1, 2, 3):
        lab.up(106 + n, f"192.0.2.{106 + n}", nics=(*nics[n], extra[n]))
        lab.root(106 + n, f"ip address add 198.51.100.{n}/24 dev eth1; ip link set eth1 up")
    lab.root(107, "ping -c 1 -W 5 198.51.100.2")
    lab.root(107, "! ping -c 1 -W 1 198.51.100.3")
    for n in (1, 2, 3):
        lab.machines.destroy(106 + n)


def test_clone_of_a_disk(lab: Lab) -> None:
    lab.up(110, "192.0.2.110")
    lab.root(110, "echo original >/root/file; rm /etc/issue; sync")
    assert lab.machines.shutdown(110, 60)
    lab.machines.clone_disk(110, 111)
    with pytest.raises(MachineError, match="has a disk already"):
        lab.machines.clone_disk(110, 111)
    lab.machines.destroy(110)
    lab.machines.start(lab.spec(111, "192.0.2.111", image=None))
    lab.wait_ssh("192.0.2.111")
    assert lab.root(111, "cat /root/file; hostname") == "original\nm111"
    lab.root(111, "! test -e /etc/issue")
    lab.machines.destroy(111)


def test_own_kernel_settings_and_modules(lab: Lab, one: MachineSpec) -> None:
    host = {name: Path("/proc/sys", name).read_text() for name in ("vm/swappiness", "kernel/panic", "fs/file-max")}
    lab.root(101, "sysctl -q -w vm.swappiness=3 kernel.panic=17 fs.file-max=123456 net.ipv4.ip_forward=1")
    assert lab.root(101, "sysctl -n vm.swappiness kernel.panic fs.file-max") == "3\n17\n123456"
    assert {name: Path("/proc/sys", name).read_text() for name in host} == host
    lab.root(101, "modprobe overlay && modprobe br_netfilter")
    lab.root(101, "! modprobe no_such_module")
    lab.root(101, "test -c /dev/kmsg")


INOTIFY = """
import ctypes, errno, os
libc = ctypes.CDLL(None, use_errno=True)
assert libc.inotify_init1(0xffff) == -1 and ctypes.get_errno() == errno.EINVAL
fd = libc.inotify_init1(os.O_CLOEXEC | os.O_NONBLOCK)
assert not os.get_inheritable(fd) and not os.get_blocking(fd)
assert libc.inotify_add_watch(fd, b"/tmp", 0x100) == 1
open("/tmp/inotify-test", "w").close()
assert b"inotify-test" in os.read(fd, 4096)
count = 1
while libc.inotify_init1(0) >= 0:
    count += 1
assert ctypes.get_errno() == errno.EMFILE
print(count)
"""


def test_inotify_instances_are_the_machine_s_own(lab: Lab, one: MachineSpec) -> None:
    limit = int(Path("/proc/sys/fs/inotify/max_user_instances").read_text())
    lab.root(101, f"cat >/root/inotify.py <<'EOF'\n{INOTIFY}\nEOF")
    # Whatever the host's root and the other machines use, only this machine's own few are missing.  By SSH, as what
    # enters from outside is not the machine's.
    assert limit - 20 <= int(lab.run("192.0.2.101", "sudo python3 /root/inotify.py")) < limit


def test_nothing_to_boot_from(lab: Lab) -> None:
    lab.machines.start(lab.spec(112, "192.0.2.112", image=None))
    assert lab.machines.running(112)
    with pytest.raises(AgentSilent):
        lab.machines.agent(112, "guest-ping", None, 1)
    lab.machines.stop(112)
    assert not lab.machines.running(112)
    lab.machines.destroy(112)
    lab.machines.destroy(112)


def test_refusals_say_why(lab: Lab, one: MachineSpec) -> None:
    with pytest.raises(MachineError, match="no base named 'windows'"):
        lab.machines.start(lab.spec(113, "192.0.2.113", image="windows"))
    assert not lab.machines.running(113)
    lab.machines.destroy(113)
    with pytest.raises(MachineError, match="is running already"):
        lab.machines.start(one)
    with pytest.raises(MachineError, match="not running"):
        lab.machines.pause(113)


def test_packages_come_through_the_proxy_and_from_nowhere_else(lab: Lab, one: MachineSpec) -> None:
    lab.run("192.0.2.101", "sudo apt-get -q update && sudo apt-get -qy install jq && jq --version", 180)
    proxy = "curl -s -o /dev/null -w '%{http_code}' --max-time 5 -x http://192.0.2.1:3142"
    assert lab.run("192.0.2.101", f"{proxy} http://example.com/ || :") == "403"
    assert lab.ssh("192.0.2.101", "curl -s --max-time 2 http://203.0.113.1/").returncode != 0


def test_eight_at_once(lab: Lab) -> None:
    specs = [lab.spec(120 + n, f"192.0.2.{120 + n}") for n in range(8)]
    started = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(lab.machines.start, specs))
        powered = time.monotonic() - started
        list(pool.map(lambda n: lab.wait_ssh(f"192.0.2.{120 + n}", 120), range(8)))
        reachable = time.monotonic() - started
        list(pool.map(lambda n: lab.root(120 + n, WAIT_FOR_CLOUD_INIT, 120), range(8)))
        settled = time.monotonic() - started
        memory = sum(_pss(pid) for n in range(8) for pid in _pids(lab, 120 + n))
        print(f"\n8 machines: PID 1 {powered:.1f} s, SSH on all {reachable:.1f} s, cloud-init done {settled:.1f} s,")
        print(f"{memory / 8 / 1024:.0f} MiB PSS each")
        started = time.monotonic()
        list(pool.map(lab.machines.destroy, range(120, 128)))
        print(f"removed in {time.monotonic() - started:.1f} s")
    assert not any(lab.machines.running(120 + n) for n in range(8))


def _pids(lab: Lab, vmid: int) -> list[int]:
    supervisor = lab.machines.supervisor(vmid)
    return [*lab.instance.machine_cgroup(vmid).pids(), *([supervisor.pid] if supervisor else [])]


def _pss(pid: int) -> int:
    try:
        lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return next(int(line.split()[1]) for line in lines if line.startswith("Pss:"))
