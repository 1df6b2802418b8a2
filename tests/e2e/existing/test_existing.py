# SPDX-License-Identifier: GPL-3.0-or-later
"""The life of examples/existing and examples/k3s, in a lab without Proxmox VE.

Each test goes on with what the one before has left.
"""

from __future__ import annotations

import json
import random
import time

import pyrage
import pytest

from tests.e2e.flows.test_flows import SEED, wait_for
from tests.lab.cluster import NEW, LabError
from tests.lab.existing import SERVERS, VIP, Machines
from tests.lab.traffic import Client

pytestmark = pytest.mark.lab
NODES = [*SERVERS, "pc4"]
DICE = random.Random(SEED)
# All that a cluster could leave behind; not what packages bring, and not the mounts that the lab gives each machine.
TRACES = """sudo sh -c '
find /etc/rancher /etc/cni /etc/slipway /opt/cni /usr/local/bin /var/lib/slipway /var/cache/slipway \
     /var/lib/rancher /var/lib/kubelet /etc/keepalived/keepalived.conf
find /etc -name "*slipway*" -o -name "*rke2*" -o -name "*k3s*"
sha256sum /etc/fstab; ip -o address | cut -d" " -f2-7; nft list ruleset | grep -iE "kube|cni|flannel"
findmnt -rn -o TARGET | grep -E "kubelet/|k3s|netns/"; pgrep -l "kube|containerd|etcd|rke2|k3s|keepalived|haproxy"
' 2>/dev/null; true"""

SWITCH = """case $1 in
on) {lab} direct pc4 --address 192.0.2.41 ;;
off) {lab} kill pc4 ;;
status) {lab} status | grep -q 'pc4 .*runs' && echo on || echo off ;;
esac"""


# In CI, test_documented_commands.py covers RKE2 on existing hosts.
@pytest.fixture(scope="module", params=[pytest.param("existing", marks=pytest.mark.long), "k3s"])
def home(request):
    print(f"replay with SLIPWAY_SEED={SEED}")
    machines = Machines(request.param, request.param)
    machines.start_listed()
    machines.before = {name: machines.lab.on(name, TRACES) for name in NODES}
    yield machines
    machines.remove()


def test_all_that_is_wrong_is_told_at_once_and_nothing_is_touched(home):
    keys = home.known_hosts.read_text()
    home.known_hosts.write_text("".join(line for line in keys.splitlines(True) if not line.startswith("192.0.2.23 ")))
    home.lab.on("pc4", "sudo mkdir -p /var/lib/rancher/k3s/agent")
    home.group("server")["pc4"] = {"slipway_lables": {"a": "b"}}
    told = home.run("site", well=False, endpoint={"vip": "192.0.2.1"}).output
    home.known_hosts.write_text(keys)
    home.lab.on("pc4", "sudo rm -r /var/lib/rancher/k3s")
    del home.group("server")["pc4"]
    name = home.distribution
    for words in (
        "mini3: it can't be reached: ", "Host key verification failed", "accept_new",
        "pc4: it holds k3s (/var/lib/rancher/k3s)", f"pc4: it is in the groups {name}_server and {name}_agent",
        "did you mean slipway_labels?", f"{name}_server: 4 servers", "slipway_endpoint.vip: 192.0.2.1 is in use by",
    ):  # fmt: skip
        assert words in told
    assert "mini1 would start a new cluster" in home.run("site", "--check").output
    assert {name: home.lab.on(name, TRACES) for name in NODES} == home.before


def test_a_killed_site_goes_on_and_a_second_one_changes_nothing(home):
    home.group("agent")["pc4"]["slipway_labels"] = {"disk": "ssd"}
    home.kill("site", "Bring it into the cluster", DICE.uniform(0, 10))
    # Its relays give the lock back, so a run from another controller needn't wait.
    wait_for(lambda: not home.lab.on("mini2", "sudo find /var/lib/slipway -name '*.lock'"), 10, "the lock is free")
    assert f"end point: https://{VIP}:6443, held by mini" in home.run("site").output
    assert home.ready() == NODES
    assert home.lab.voters() == 3
    nodes = {each["metadata"]["name"]: each for each in home.lab.kubectl("get", "nodes")["items"]}
    assert nodes["pc4"]["metadata"]["labels"]["disk"] == "ssd"
    assert VIP not in json.dumps([each["status"]["addresses"] for each in nodes.values()])
    home.changes_nothing(NODES)


def test_another_inventory_gets_none_of_the_machines(home):
    told = home.run("site", well=False, cluster="work").output
    assert "mini1: it is the host mini1 of the cluster home" in told
    agent = home.group("agent").pop("pc4")
    home.group("agent")["big"] = agent
    told = home.run("site", well=False).output
    home.group("agent")["pc4"] = home.group("agent").pop("big")
    assert "big: it is the host pc4 of a cluster home, by another inventory" in told
    assert "pc4: home has this agent, and the inventory doesn't" in told


def test_the_address_moves_on_purpose_while_a_second_run_is_refused(home):
    report = home.lab.work / "drill.json"
    drill = home.begin("vip_drill", "PLAY [Connect]", report_file=str(report))
    assert "the run lock is held by" in home.run("reboot", well=False).output
    assert drill.wait(300) == 0
    moves = json.loads(report.read_text())["vip"]["moves"]
    print(moves)
    assert len(moves) == 2
    # A busy machine stretches it.
    assert max(move["outage_ms"] for move in moves) < 3000, moves


def test_the_address_leaves_a_server_whose_api_has_died(home):
    holder = home.holder()
    home.lab.on(holder, "sudo pkill -KILL -x kube-apiserver")
    wait_for(lambda: home.holder() != holder, 5, "another server has the address")
    wait_for(lambda: home.lab.on(holder, "cat /run/slipway-vip/api") == "0\n", 120, "its API is back")


@pytest.mark.long
def test_only_the_majority_has_the_address_when_the_network_splits(home):
    """Its cable stays in, so keepalived alone would go on."""
    holder = home.holder()
    others = "{ 192.0.2.21, 192.0.2.22, 192.0.2.23 }"
    rules = f"chain i {{ type filter hook input priority -9; iifname != lo ip saddr {others} drop; }}"
    home.lab.on(holder, "sudo nft -f -", reads=f"table ip split {{\n{rules}\n}}\n")
    begun = time.monotonic()
    try:
        wait_for(lambda: home.holder() != holder, 40, "the server that is cut off lets go")
        print(f"one holder after {time.monotonic() - begun:.1f} s")
    finally:
        home.lab.on(holder, "sudo nft delete table ip split")
    home.run("verify")


@pytest.mark.long
def test_a_fifth_machine_joins_and_leaves_also_when_that_is_killed(home):
    name, fifth = "pc5.example.com", {"target_hosts": "pc5.example.com"}
    home.start("pc5", "192.0.2.42")
    before = home.lab.on("pc5", TRACES)
    assert "Put the machine into the group" in home.run("add_host", well=False, **fifth).output
    home.group("agent")[name] = {"ansible_host": "192.0.2.42"}
    assert f"{name}: as agent" in home.run("status").output
    home.kill("join_host", "PLAY [Prepare the hosts]", DICE.uniform(0, 20), **fifth)
    home.run("join_host", **fifth)
    assert home.ready() == [*NODES, name]
    home.kill("delete_host", "Empty the node", DICE.uniform(0, 10), confirm=name, **fifth)
    home.delete(name)
    del home.group("agent")[name]
    assert home.ready() == NODES
    assert home.lab.on("pc5", TRACES) == before


@pytest.mark.long
def test_an_upgrade_and_reboots_hand_the_address_over(home):
    home.lab.release = NEW
    with Client(home.lab) as traffic:
        home.kill("upgrade", "Stop keepalived", DICE.uniform(2, 12))
        home.run("upgrade")
        holder = home.holder()
        home.kill("reboot", "Stop keepalived", DICE.uniform(0, 8), limit=holder)
        home.run("reboot", limit=holder)
    print(traffic.result)
    assert traffic.result["lost"] == []
    assert traffic.result["reads"]["longest_gap_ms"] < 15_000
    assert {node["version"] for node in home.lab.nodes()} == {home.lab.version_of(NEW)}
    home.changes_nothing(NODES)


@pytest.mark.long
def test_a_backup_is_restored_also_when_that_is_killed(home):
    identity, key = pyrage.x25519.Identity.generate(), home.lab.work / "key.txt"
    key.write_text(str(identity))
    home.lab.kubectl_text("create", "configmap", "kept")
    wish = {"backup_dir": str(home.lab.work), "backup_recipients": [str(identity.to_public())]}
    home.kill("backup", "PLAY [Back up]", DICE.uniform(0, 3), **wish)
    home.run("backup", **wish)
    home.lab.kubectl_text("delete", "configmap", "kept")
    file = max(home.lab.work.glob("*.age"))
    wish = {"restore_from": str(file), "backup_key_file": str(key), "confirm": "home"}
    home.kill("restore", "PLAY [Restore to one server]", DICE.uniform(0, 15), **wish)
    assert "has begun and not ended" in home.run("site", well=False).output
    home.run("restore", **wish)
    assert home.lab.kubectl("get", "configmap", "kept")
    assert home.ready() == NODES


@pytest.mark.long
def test_published_ports_and_own_front_ends_answer_on_the_address(home):
    home.lab.on("pc4", "sudo systemd-run --collect --unit page python3 -m http.server --directory /etc 8080")
    own = "frontend hello\n bind :8090\n mode http\n http-request return status 200 content-type text/plain string hi"
    told = home.run("site", well=False, loadbalancer={"frontends": own.replace("8090", "22")}).output
    assert "haproxy doesn't listen on port 22" in told
    assert "Address already in use" in told
    home.variables["slipway_loadbalancer"] = {"publish": {"8080": 8080}, "frontends": own}
    home.run("site")
    assert (
        home.lab.inside("curl", "-sSf", "--retry", "5", "--retry-all-errors", f"http://{VIP}:8080/hostname") == "pc4\n"
    )
    assert home.lab.inside("curl", "-sSf", f"http://{VIP}:8090/") == "hi"
    del home.variables["slipway_loadbalancer"]
    home.lab.on("pc4", "sudo systemctl stop page")


@pytest.mark.long
def test_the_address_goes_to_a_load_balancer_and_back(home):
    home.start("lb1", "192.0.2.11")
    home.group("loadbalancer")["lb1"] = {"ansible_host": "192.0.2.11"}
    everybody = [*SERVERS, "lb1"]
    with Client(home.lab) as traffic:
        home.run("site")
        assert home.holder(everybody) == "lb1"
        with pytest.raises(LabError):
            home.lab.on("mini1", "pgrep -x 'keepalived|haproxy'")
        home.changes_nothing([*NODES, "lb1"])
        home.variables["slipway_endpoint"]["mode"] = "servers"
        home.run("site")
        home.delete("lb1")
    print(traffic.result)
    del home.group("loadbalancer")["lb1"]
    assert home.holder(everybody) in SERVERS
    assert traffic.result["lost"] == []
    assert traffic.result["reads"]["longest_gap_ms"] < 5000


@pytest.mark.long
def test_repair_restarts_and_switches_an_agent_and_says_that_a_dead_server_needs_a_person(home):
    home.lab.on("pc4", f"sudo systemctl stop {home.distribution}-agent")
    wait_for(lambda: home.ready() == SERVERS, 90, "pc4 is NotReady")
    home.kill("repair", "PLAY [Bring them back]", DICE.uniform(0, 4), target_hosts="pc4")
    home.run("repair", target_hosts="pc4")
    assert home.ready() == NODES
    lab, power = home.lab.command()[0], home.lab.work / "power"
    power.write_text(SWITCH.format(lab=lab))
    commands = {f"{each}_command": f"sh {power} {each}" for each in ("on", "off", "status")}
    home.group("agent")["pc4"]["slipway_power"] = {"driver": "command", **commands}
    home.lab.call("kill", "pc4")
    wait_for(lambda: home.ready() == SERVERS, 90, "pc4 is NotReady")
    home.run("repair", target_hosts="pc4")
    assert home.ready() == NODES
    home.lab.call("kill", "mini3")
    home.holder(SERVERS[:2])
    wait_for(lambda: "mini3" not in home.ready(), 90, "mini3 is NotReady")
    assert "mini3: can't be reached over SSH" in home.run("status").output
    assert "somebody has to go there" in home.run("repair", well=False, target_hosts="mini3").output


@pytest.mark.long
def test_a_dead_server_is_deleted_cleaned_when_it_is_back_and_joins_again(home):
    assert "mini3 could not be cleaned" in home.delete("mini3").output
    assert home.lab.voters() == 2
    home.start("mini3", "192.0.2.23")
    home.delete("mini3")
    assert home.lab.on("mini3", TRACES) == home.before["mini3"]
    home.run("site")
    assert home.lab.voters() == 3


def test_a_deleted_server_is_left_as_it_was(home):
    holder = home.holder()
    told = home.delete(holder).output
    assert f"remove {holder} from the group {home.distribution}_server in inventory.yml, line " in told
    assert home.lab.on(holder, TRACES) == home.before[holder]
    del home.group("server")[holder]
    assert home.lab.voters() == 2
    assert "home: healthy" in home.run("status").output


@pytest.mark.long
def test_a_member_whose_line_is_gone_leaves_the_cluster_and_its_machine_is_not_touched(home):
    agent = home.group("agent").pop("pc4")
    assert "pc4 is not in the inventory, so it was not cleaned" in home.delete("pc4").output
    assert "pc4" not in home.ready()
    assert home.lab.on("pc4", f"ls /usr/local/bin/{home.distribution}")
    home.group("agent")["pc4"] = agent


def test_destroy_leaves_all_machines_as_they_were(home):
    home.run("destroy", confirm="home")
    assert {name: home.lab.on(name, TRACES) for name in NODES} == home.before
    assert home.run("destroy", confirm="home").changed == 0


@pytest.mark.long
def test_one_server_grows_to_three_that_are_reached_in_other_ways(home):
    """By a jump host, and as a user whose sudo wants a password: the record's copies go the same way."""
    password = "owner-0123456789"
    owner = "useradd -m -G sudo owner && cp -r ~admin/.ssh ~owner && chown -R owner: ~owner && chpasswd"
    home.lab.on("mini2", f"sudo sh -c '{owner}'", reads=f"owner:{password}\n")
    known, key = home.variables["ansible_ssh_common_args"], home.variables["ansible_ssh_private_key_file"]
    jump = f"{known} -o ProxyCommand='ssh {known} -i {key} -W %h:%p admin@192.0.2.41'"
    servers, endpoint = home.group("server"), home.variables.pop("slipway_endpoint")
    home.group("agent").clear()
    servers.clear()
    servers["mini2"] = {"ansible_host": "192.0.2.22", "ansible_user": "owner", "ansible_become_password": password}
    assert password not in home.run("site", "-vvv").output
    assert home.ready() == ["mini2"]
    home.variables["slipway_endpoint"] = endpoint
    servers["mini1"] = {"ansible_host": "192.0.2.21", "ansible_ssh_common_args": jump}
    servers["mini3"] = {"ansible_host": "192.0.2.23"}
    home.run("site")
    assert home.ready() == SERVERS
    assert VIP in home.lab.kubeconfig.read_text()
    home.changes_nothing(SERVERS)


@pytest.mark.long
def test_one_server_goes_on_when_the_majority_is_lost(home):
    for name in ("mini1", "mini3"):
        home.lab.call("kill", name)
    assert "it takes 2 of 3 servers, and 1 answer" in home.run("reboot", well=False).output
    home.run("restore", restore_from="mini2", restore_without=["mini1", "mini3"], confirm="home")
    for name in ("mini1", "mini3"):
        del home.group("server")[name]
    home.run("site")
    assert home.ready() == ["mini2"]
