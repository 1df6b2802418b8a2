# SPDX-License-Identifier: GPL-3.0-or-later
"""What is checked before anything is changed: the playbook against the simulated Proxmox and a small release server."""

from __future__ import annotations

import http.server
import json
import re
import threading
from pathlib import Path

import pytest

from tests.lab.pve.server import Simulator
from tests.lab.pve.state import Vm
from tests.play import run_play
from tests.unit.spec_check.example import SPEC, changed

RELEASES = ("v1.34.10+rke2r1", "v1.35.7+rke2r1")
SECRET = "5e1f0000-0000-4000-8000-00000000ab1e"
TOP = Path(__file__).resolve().parents[3]


class Releases(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        path = self.path.replace("%2B", "+")
        if path == "/channels/stable":
            self.send_response(302)
            self.send_header("Location", f"/releases/tag/{RELEASES[1].replace('+', '%2B')}")
            self.end_headers()
        elif path in [f"/download/{version}/sha256sum-amd64.txt" for version in RELEASES]:
            body = f"{'0' * 64}  rke2.linux-amd64.tar.gz\n".encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        else:
            self.send_error(404)

    def log_message(self, *args):
        pass


@pytest.fixture(scope="module")
def releases():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Releases)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"http://127.0.0.1:{server.server_address[1]}"
    server.shutdown()
    server.server_close()


@pytest.fixture(scope="module")
def proxmox():
    with Simulator(scenario="lab", pve="9.2") as simulator:
        yield simulator


@pytest.fixture
def run(tmp_path, releases, proxmox):
    (tmp_path / "ansible.cfg").write_text("[defaults]\n", encoding="utf-8")
    mirror = {"artifact_url": f"{releases}/download", "channel_url": f"{releases}/channels"}
    api = {
        "api_host": proxmox.host,
        "api_port": proxmox.port,
        "api_user": "slipway@pve",
        "api_token_id": "ci",
        "api_token_secret": SECRET,
        "ca_path": proxmox.ca_path,
    }

    def play(spec, *arguments, connection=None, verb="preflight"):
        spec = {**spec, "slipway_proxmox_api": {**api, **(connection or {})}}
        spec["slipway_rke2"] = {**mirror, **spec.get("slipway_rke2", {})}
        environment = {"ANSIBLE_LOCALHOST_WARNING": "false", "HOME": str(tmp_path)}
        spec.setdefault("slipway_report_file", str(tmp_path / "report.json"))
        return run_play(tmp_path, TOP / f"playbooks/{verb}.yml", *arguments, env=environment, **spec)

    return play


def recap(result):
    line = re.search(r"^localhost +: (.*)$", result.stdout, re.M).group(1)
    return {key: int(value) for key, value in re.findall(r"(\w+)=(\d+)", line)}


def failures(result):
    """The fatal messages of a run: there must be one, and it holds everything."""
    found = [
        json.loads(text) for text in re.findall(r"^fatal: \[localhost\]: FAILED! => (\{.*\})$", result.stdout, re.M)
    ]
    assert len(found) == 1, result.stdout + result.stderr
    return found[0]["msg"]


def test_everything_is_there(run, proxmox, tmp_path):
    before = len(proxmox.requests)
    result = run(changed(rke2={"channel": "stable", "config": {"cni": "canal"}}), "--check", "--diff")
    assert result.returncode == 0, result.stdout + result.stderr
    assert recap(result)["changed"] == 0
    assert recap(result)["ok"] <= 4
    assert json.loads((tmp_path / "report.json").read_text())["version"] == RELEASES[1]
    assert SECRET not in result.stdout
    assert {request["method"] for request in list(proxmox.requests)[before:]} == {"GET"}


def test_settings_of_a_host_are_shown_without_secrets(run, tmp_path):
    password = "p4ssw0rd"
    registries = {"configs": {"registry.example.com": {"auth": {"username": "robot", "password": password}}}}
    spec = changed(
        rke2={"config": {"cni": "cilium"}, "registries": registries},
        proxy={"url": f"http://robot:{password}@proxy.example.com:3128"},
    )
    result = run(spec, "-e", "slipway_target_hosts=prod-agent1")
    assert result.returncode == 0, result.stdout + result.stderr
    assert "rke2_agent_endpoint: 192.0.2.10" in result.stdout
    assert "cni: cilium" not in result.stdout
    assert password not in result.stdout
    settings = json.loads((tmp_path / "report.json").read_text())["settings"]
    assert list(settings) == ["prod-agent1"]
    assert settings["prod-agent1"]["rke2_agent_version"] == RELEASES[1]
    assert settings["prod-agent1"]["rke2_agent_registries"] == {"configs": "(not shown)"}
    assert password not in json.dumps(settings)


def test_settings_of_an_unknown_host_are_refused(run):
    assert "prod-agent77 is no host of prod: it has " in failures(run(SPEC, "-e", "slipway_target_hosts=prod-agent77"))


def test_an_upgrade_to_a_release_that_is_not_the_newest(run, tmp_path):
    result = run(changed(rke2={"channel": "stable"}, upgrade_to=RELEASES[0]))
    assert result.returncode == 0, result.stdout
    assert json.loads((tmp_path / "report.json").read_text())["version"] == RELEASES[0]


def test_all_errors_in_one_message(run):
    spec = changed(
        classes__server__count=4,
        proxmox={"nodes": ["pve1", "pve9"], "storage": "local-lmv", "pool": "prodd"},
        network__bridge="vmbr7",
        classes__lb__image="debian99",
        rke2={"version": "v1.35.99+rke2r1", "config": {"cnni": "canal"}},
        cluser="x",
    )
    text = failures(run(spec))
    for wanted in (
        "slipway_classes.server.count: 4 servers",
        "slipway_cluser: there is no such variable\n   -> did you mean slipway_cluster?",
        "slipway_proxmox.nodes[1]: there is no PVE node pve9",
        "slipway_proxmox.storage: there is no storage local-lmv on PVE node pve1",
        "slipway_proxmox.pool: there is no pool prodd",
        "slipway_network.bridge: there is no bridge vmbr7 on PVE node pve1",
        "slipway_classes.lb.image: there is no volume local:import/debian99.qcow2 on PVE node pve1",
        "slipway_rke2.config.cnni: RKE2 has no such key",
        "slipway_rke2.version: ",
    ):
        assert wanted in text
    assert re.match(r"\d+ things have to be put right; nothing was changed\.\n1\. ", text)


@pytest.mark.parametrize(
    "connection, path, words",
    [
        ({"api_port": 9}, "slipway_proxmox_api.api_host", "Check api_host and api_port"),
        ({"ca_path": "/etc/ssl/certs/ca-certificates.crt"}, "slipway_proxmox_api.ca_path", "fingerprint"),
        ({"api_token_secret": SECRET.replace("5e1f", "0000")}, "slipway_proxmox_api.api_token_secret", "misspelt"),
    ],
    ids=["unreachable", "certificate", "token"],
)
def test_the_connection(run, connection, path, words):
    text = failures(run({**SPEC, "slipway_limt": "x"}, connection=connection))
    assert path in text
    assert words in text
    assert "slipway_limt: there is no such variable" in text, "other errors are told with it"


@pytest.fixture
def guests(proxmox):
    """VMs by VMID; gone afterwards."""
    yield proxmox.cluster.vms
    proxmox.reset()


def vm(vmid, name, node, tags="", **conf):
    return Vm(vmid, node, {"name": name, "memory": "2048", "tags": tags, **conf})


def test_vmids_of_guests_that_the_token_can_not_see(run, guests):
    guests[4003] = vm(4003, "secret", "pve1")
    guests[4777] = vm(4777, "other", "pve1")
    result = run(changed(hosts={}))
    assert result.returncode == 0, result.stdout + result.stderr
    assert "VMID 4003 is taken by a guest the token can't see: it is left out" in result.stdout
    text = failures(run(changed(hosts={"prod-agent1": {"vmid": 4777}})))
    assert "slipway_hosts.prod-agent1.vmid: VMID 4777 is taken by a guest the token can't see" in text


def test_memory_of_guests_that_the_token_can_not_see(run, proxmox, guests):
    """The token that setup_proxmox makes sees the nodes' figures, and its own pool's VMs only."""
    for vmid in range(200, 204):
        guests[vmid] = vm(vmid, f"db-{vmid}", "pve1", memory="61440")
        guests[vmid].running = True
    agents = {"role": "agent", "count": 2, "memory": 65536, "disk": 200, "image": "debian12", "ip_offset": 41}
    text = failures(run(changed(hosts={}, classes__agent=agents)))
    assert "slipway_proxmox.nodes[0]: PVE node pve1 has 262144 MiB of memory; 247808 are in use" in text
    assert "pve2 has" not in text


def test_a_dead_node_matters_only_to_who_needs_it(run, proxmox, guests):
    spec = changed(
        classes={"server": {"role": "server", "count": 1, "ip_offset": 21}}, endpoint={"mode": "none"}, hosts={}
    )
    proxmox.cluster.nodes["pve3"].online = False
    result = run(spec)
    assert result.returncode == 0, result.stdout + result.stderr
    text = failures(run({**spec, "slipway_hosts": {"prod-server1": {"node": "pve3"}}}))
    assert "slipway_proxmox.nodes[2]: PVE node pve3 is offline" in text


def test_one_more_machine_beside_one_that_nobody_can_name(run, proxmox, guests):
    """Somebody took its tag away, and its PVE node is down."""
    guests[4101] = vm(4101, "prod-agent1", "pve2", "slipway;cluster.prod;role.agent;class.agent;vmid.4101")
    proxmox.cluster.pools["prod"]["vms"].add(4101)
    proxmox.cluster.users.pools_changed()
    proxmox.cluster.nodes["pve2"].online = False
    proxmox.cluster.nodes["pve2"].offline_since = 0.0
    spec = changed(hosts={}, proxmox__nodes=["pve1", "pve3"])
    more = {**spec, "slipway_class": "agent"}
    text = failures(run(more, "--check", verb="add_host"))
    assert "slipway_class: VM 4101 is on PVE node pve2, which is down, so its name is not known\n   -> start" in text
    guests[4101].conf["tags"] += ";name.prod-agent1"
    result = run(more, "--check", verb="add_host")
    assert "prod-agent1: PVE node pve2 is down, so nothing is done there" in result.stdout


def test_missing_privileges_are_named(run, proxmox, guests):
    proxmox.cluster.users.forget(role="SlipwayNodeStatus")
    spec = changed(placement={"strategy": "memory"}, images={"debian12": {"preset": "debian12"}}, hosts={})
    text = failures(run(spec))
    for node in ("pve1", "pve2", "pve3"):
        assert f"on /nodes/{node} the token lacks Sys.Audit" in text
    assert "setup_proxmox" in text
    assert "Sys.AccessNetwork" not in text, "without it images are uploaded"


def test_downloads_are_announced(run, proxmox, guests):
    users = proxmox.cluster.users
    for node in proxmox.cluster.nodes:
        for kind, who in (("user", "slipway@pve"), ("token", "slipway@pve!ci")):
            users.grant(f"/nodes/{node}", kind, who, "Administrator")
    result = run(changed(images={"debian12": {"preset": "debian12"}}, hosts={}, placement={"strategy": "memory"}))
    assert result.returncode == 0, result.stdout + result.stderr
    assert "image debian12 (preset debian12) will be downloaded to local on" in result.stdout
