# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that k3s's own installer has made, in a lab without Proxmox VE; and the roles of k3s alone.

Each test goes on with what the one before has left.
"""

from __future__ import annotations

import json
import random
import shlex
from urllib.parse import quote

import pyrage
import pytest
import yaml

from tests.e2e.flows.test_flows import SEED, ended_well, wait_for
from tests.lab.cluster import NEW, OLD
from tests.lab.existing import SERVERS, Machines
from tests.lab.rke2 import k3s_source

pytestmark = [pytest.mark.lab, pytest.mark.long]
NODES = [*SERVERS, "pc4"]
DICE = random.Random(SEED)
TOKEN = "a-token-of-its-owner"
FLAGS = "--disable traefik --disable=metrics-server --tls-san k8s.example.com --cluster-cidr 10.52.0.0/16"
FILES = """sudo sh -c 'find /etc /usr/local /var/lib/slipway -xdev -type f -exec sha256sum {} + 2>/dev/null; true'"""


def install(home: Machines, name: str, arguments: str, **environment: str) -> None:
    wish = home.lab.variables()["slipway_k3s"]
    url = f"{wish['artifact_url']}/{quote(wish['version'])}/k3s"
    home.lab.on(name, f"sudo curl -sSfo /usr/local/bin/k3s {url} && sudo chmod +x /usr/local/bin/k3s")
    variables = {"INSTALL_K3S_SKIP_DOWNLOAD": "true", "K3S_TOKEN": TOKEN, **environment}
    told = " ".join(f"{key}={shlex.quote(value)}" for key, value in variables.items())
    home.lab.on(name, f"sudo {told} sh -s - {arguments}", timeout=300, reads=k3s_source.read("install.sh"))


def files(home: Machines) -> set[tuple[str, str]]:
    return {(name, line) for name in home.started for line in home.lab.on(name, FILES).splitlines()}


@pytest.fixture(scope="module")
def home():
    print(f"replay with SLIPWAY_SEED={SEED}")
    machines = Machines("takeover", "k3s")
    machines.start_listed()
    yield machines
    machines.remove()


def test_what_differs_is_told_and_nothing_is_touched(home):
    install(home, "mini1", f"server {FLAGS}")
    install(home, "pc4", "--kubelet-arg=max-pods=60", K3S_URL="https://192.0.2.21:6443")
    before = files(home)
    home.lab.release = NEW
    told = home.run("site", well=False).output
    home.lab.release = OLD
    for words in (
        f"mini1: it runs k3s {home.lab.version_of(OLD)}", "mini1: it keeps the cluster in SQLite", "cluster-init: true",
        "disable is traefik,metrics-server there, and traefik declared", "cluster-cidr is 10.52.0.0/16 there",
        "its certificate is for k8s.example.com", "pc4: kubelet-arg is max-pods=60 there, and not declared",
    ):  # fmt: skip
        assert words in told
    assert TOKEN not in told
    assert "mini1: it is not ours" in home.run("destroy", well=False, confirm="home").output
    assert files(home) == before


def test_the_first_site_leaves_only_its_marks(home):
    # The way over from SQLite, as the refusal has told it.
    home.lab.on(
        "mini1", "echo 'cluster-init: true' | sudo tee /etc/rancher/k3s/config.yaml; sudo systemctl restart k3s"
    )
    for name in SERVERS[1:]:
        install(home, name, f"server --server https://192.0.2.21:6443 {FLAGS}")
    home.lab.settings = {
        "server_config": {"disable": ["metrics-server", "traefik"], "cluster-cidr": "10.52.0.0/16"},
        "agent_config": {"kubelet-arg": ["max-pods=60"]},
    }
    home.variables["slipway_endpoint"]["tls_sans"] = ["k8s.example.com"]
    before, times = files(home), home.lab.start_times(NODES)
    assert "k3s runs there as declared" in home.run("site", "--check").output
    assert files(home) == before
    home.kill("site", "PLAY [Connect]", DICE.uniform(0, 2))
    # Once all have their marks, another site is the second one.
    if not all(home.lab.on(name, "sudo ls /var/lib/slipway/claim.json; true") for name in NODES):
        home.run("site")
    new = {line.split()[1] for _name, line in files(home) ^ before}
    assert {each for each in new if not each.startswith("/var/lib/slipway/")} == {
        "/etc/rancher/k3s/agent-token", "/etc/rancher/k3s/server-token"
    }  # fmt: skip
    assert home.lab.start_times(NODES) == times
    assert "Run site first" in home.run("upgrade", well=False).output


def test_the_next_site_and_an_upgrade_make_it_a_cluster_like_any_other(home):
    assert TOKEN not in home.run("site", "--diff").output
    assert home.ready() == NODES
    home.changes_nothing(NODES)
    identity = pyrage.x25519.Identity.generate()
    home.run("backup", backup_dir=str(home.lab.work), backup_recipients=[str(identity.to_public())])
    home.kill("upgrade", "Keep the service as it should be", DICE.uniform(0, 10))
    assert TOKEN not in home.run("upgrade", "--diff").output
    for name in NODES:
        assert home.lab.on(name, "sudo grep -rE 'K3S_|disable|kubelet-arg' /etc/systemd/system/k3s*; true") == ""
    pods = home.lab.kubectl("get", "node", "pc4")["status"]["capacity"]["pods"]
    assert (pods, home.ready(), home.lab.voters()) == ("60", NODES, 3)
    assert "home: healthy" in home.run("status").output
    home.changes_nothing(NODES)
    home.delete("mini1")
    home.run("site")
    assert (home.ready(), home.lab.voters()) == (NODES, 3)
    home.run("destroy", confirm="home")
    for name in NODES:
        assert home.lab.on(name, "ls /usr/local/bin; ls /etc/systemd/system | grep k3s; true") == ""
        assert home.lab.on(name, f"sudo grep -rls {TOKEN} /etc /var/lib/slipway; true") == ""


def test_the_roles_work_alone(home):
    wish, book = home.lab.variables()["slipway_k3s"], home.lab.work / "roles.yml"
    servers = [{"name": "mini1", "address": "192.0.2.21"}]
    variables = {f"k3s_{kind}_{key}": wish[key] for kind in ("server", "agent") for key in ("version", "artifact_url")}
    variables |= {"k3s_server_peers": servers, "k3s_agent_servers": servers, "k3s_agent_labels": {"disk": "ssd"}}

    def play(*steps: tuple[str, str, str], **more: object):
        plays = [
            {"hosts": name, "become": True, "gather_facts": False,
             "tasks": [{"import_role": {"name": f"slipway.cluster.{role}", "tasks_from": entry}}]}
            for name, role, entry in steps
        ]  # fmt: skip
        book.write_text(yaml.safe_dump(plays))
        return ended_well(home.lab.play(str(book), "-e", json.dumps({**variables, **more})))

    def nodes() -> str:
        return home.lab.on("mini1", "sudo /var/lib/rancher/k3s/data/current/bin/kubectl get nodes --show-labels"
                                    " --kubeconfig /etc/rancher/k3s/k3s.yaml")  # fmt: skip

    both = (("mini1", "k3s_server", "main"), ("pc4", "k3s_agent", "main"))
    play(*both)
    assert play(*both).changed == 0
    assert "disk=ssd" in nodes()
    play(("mini1", "k3s_server", "upgrade"), k3s_server_version=home.lab.version_of(NEW), rke2_server_restart=True)
    wait_for(lambda: home.lab.version_of(NEW) in nodes(), 30, "the server has the new version")
    play(("pc4", "k3s_agent", "remove"))
    assert "pc4" not in nodes()
