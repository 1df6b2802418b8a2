# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles for servers and agents on this machine, in namespaces of their own, where a folder of scripts is RKE2."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

pytestmark = pytest.mark.host

TOP = Path(__file__).resolve().parents[3]
KUBECTL = TOP / "tests/unit/k8s_membership/fake_kubectl.py"
VERSION = "v1.35.7+rke2r1"
# Units are files in /run/units that hold when they were started; a node is there as soon as its unit is up.
SYSTEMCTL = """#!/usr/bin/python3 -IS
import json, pathlib, sys
units, words = pathlib.Path("/run/units"), [word for word in sys.argv[1:] if word != "--no-block"]
state = pathlib.Path("/var/lib/rancher/rke2/bin/state.json")
if words[0] == "show":
    for name in (word[:-8] for word in words[3:]):
        unit = units / name
        print(f"Id={name}.service\\nLoadState=loaded\\nActiveState={'active' if unit.exists() else 'inactive'}")
        print(f"UnitFileState=enabled\\nActiveEnterTimestampMonotonic={unit.read_text() if unit.exists() else 0}\\n")
    sys.exit()
(units / "log").open("a").write(" ".join(words) + "\\n")
if words[0] in ("start", "restart"):
    (units / words[1]).write_text(str(int(float(open("/proc/uptime").read().split()[0]) * 1e6)))
    cluster = json.loads(state.read_text())
    cluster["nodes"]["localhost"] = json.loads((units / "node.json").read_text())
    state.write_text(json.dumps(cluster))
"""
# Answers as a live server does: its own port with pong, the API with 401.
LISTEN = """
import http.server, ssl, sys, threading
class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path == "/ping" else 401)
        self.end_headers()
        self.wfile.write(b"pong")
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("cert.pem", "key.pem")
for port in (9345, 6443):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Answer)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever).start()
"""
MACHINE = """set -e
ip link set lo up
for folder in /etc/rancher /etc/default /var/lib/rancher /run/units /usr/local; do
  mkdir -p $folder; mount -t tmpfs none $folder
done
mkdir -p /usr/local/bin /usr/local/lib/systemd/system /var/lib/rancher/rke2/bin /etc/rancher/rke2
for unit in server agent; do echo /usr/local/bin/rke2 >/usr/local/lib/systemd/system/rke2-$unit.service; done
install systemctl rke2 /usr/local/bin; install $KUBECTL /var/lib/rancher/rke2/bin/kubectl
cp node.json /run/units; cp state.json /var/lib/rancher/rke2/bin; touch /etc/rancher/rke2/rke2.yaml
export PATH=/usr/local/bin:$PATH
[ $KIND = server ] || { $PYTHON listen.py 2>/dev/null & until ss -tln | grep -q :6443; do sleep 0.1; done; }
"""


@pytest.mark.parametrize(("kind", "at_most"), [("server", 4), ("agent", 5)])
def test_an_unchanged_member_costs_few_tasks(tmp_path: Path, kind: str, at_most: int) -> None:
    conditions = [{"type": "Ready", "status": "True"}, {"type": "EtcdIsVoter", "status": "True"}]
    node = {
        "metadata": {"name": "localhost"},
        "status": {"conditions": conditions, "nodeInfo": {"kubeletVersion": "v1"}},
    }
    servers = [{"name": "localhost", "address": "127.0.0.1"}]
    options = {
        f"rke2_{kind}_version": VERSION, f"rke2_{kind}_labels": {"disk": "ssd"}, f"rke2_{kind}_files": {"/x": "true"},
        f"rke2_{kind}_registries": {"configs": {"a": {"auth": {"password": "hunter2"}, "tls": {"insecure": True}}}},
        "rke2_server_peers": servers, "rke2_agent_servers": servers,
    }  # fmt: skip
    role = {"name": f"slipway.cluster.rke2_{kind}"}
    tasks = [{"ansible.builtin.import_role": {**role, "tasks_from": step}} for step in ("install", "join")]
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "vars": options, "tasks": tasks}
    files = {
        "play.yml": yaml.safe_dump([play]), "systemctl": SYSTEMCTL, "listen.py": LISTEN, "node.json": json.dumps(node),
        "state.json": json.dumps({"nodes": {}}),
        "rke2": f'#!/bin/sh\n[ "$1" = token ] && echo K10a::b.c || echo rke2 version {VERSION}\n',
    }  # fmt: skip
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=a",
         "-keyout", "key.pem", "-out", "cert.pem"], cwd=tmp_path, check=True, capture_output=True,
    )  # fmt: skip
    again = "$PLAYBOOK --diff play.yml; cat /run/units/log; echo ===="
    environment = {
        "KIND": kind, "KUBECTL": str(KUBECTL), "PYTHON": sys.executable, "HOME": str(tmp_path),
        "PATH": "/usr/sbin:/usr/bin",
        "PLAYBOOK": str(Path(sys.executable).parent / "ansible-playbook"), "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_COLLECTIONS_PATH": str(TOP / "collections"),
    }  # fmt: skip
    inside = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c"]
    done = subprocess.run(
        [*inside, f"{MACHINE}\n{again}\n{again}"],
        cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=300, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    first, second = done.stdout.split("====")[:2]
    started = f"daemon-reload\nenable rke2-{kind}\nstart rke2-{kind}\n"
    assert first.endswith(started) and second.endswith(f"\n\n{started}"), done.stdout
    recap = dict(re.findall(r"(\w+)=(\d+)", second))
    assert recap["changed"] == "0" and int(recap["ok"]) <= at_most, second
    assert "hunter2" not in done.stdout
