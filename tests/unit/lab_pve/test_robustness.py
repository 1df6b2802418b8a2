# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever is sent, the answer is one that a real server could give, and the connection stays usable."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator
from http.client import HTTPSConnection
from typing import Any
from urllib.parse import quote, urlencode

import pytest

from tests.lab.pve.scenarios import ADMIN_SECRET
from tests.lab.pve.schema import load
from tests.lab.pve.server import Simulator
from tests.lab.pve.tls import client_context

REQUESTS = 1500
TOKEN = {"Authorization": f"PVEAPIToken=admin@pve!full={ADMIN_SECRET}"}
STATUSES = {200, 400, 401, 403, 500, 501}  # 401: logins with other passwords
# Names that exist, so that more than the first check is reached.
PLAUSIBLE: dict[str, list[str]] = {
    "node": ["pve1", "pve2", "nope"],
    "vmid": ["100", "101", "999"],
    "storage": ["local", "local-lvm", "shared", "nope"],
    "poolid": ["prod", "a/b"],
    "userid": ["x@pve", "y@pve"],
    "tokenid": ["t1"],
    "disk": ["scsi0", "scsi1"],
    "snapname": ["s1", "current"],
    "iface": ["vmbr0", "vmbr9", "eno1.5"],
    "group": ["web"],
    "name": ["n1", "alias1"],
    "pos": ["0", "1"],
    "zone": ["z1"],
    "vnet": ["vn1"],
    "sid": ["vm:100"],
    "target": ["pve2"],
    "newid": ["103"],
    "volume": ["local:import/debian13.qcow2", "iso/x.iso"],
    "cidr": ["192.0.2.0/24", "alias1"],
    "scsi[n]": ["local-lvm:1", "local-lvm:0,import-from=local:import/debian13.qcow2", "none,media=cdrom"],
    "net[n]": ["virtio,bridge=vmbr0"],
    "delete": ["scsi0", "tags", "net0"],
}
GARBAGE = [
    "",
    "x",
    "-1",
    "0.5",
    "ä",
    "a b",
    "a=b,c=d",
    ",,,",
    "../..",
    "99999999999999999999",
    ";",
    "=",
    "a:b",
    "[]",
    "\n",
]
SLOW = ("/agent", "/status/shutdown", "/status/reboot", "/status/suspend")


def some_value(rnd: random.Random, name: str, prop: dict[str, Any]) -> str:
    if rnd.random() < 0.15:
        return rnd.choice(GARBAGE)
    if name in PLAUSIBLE and rnd.random() < 0.85:
        return rnd.choice(PLAUSIBLE[name])
    if prop.get("enum"):
        return str(rnd.choice(prop["enum"]))
    if prop.get("type") == "boolean":
        return rnd.choice("01")
    if prop.get("type") in ("integer", "number"):
        lowest = int(prop.get("minimum", 0))
        return str(rnd.randint(lowest, max(lowest, min(int(prop.get("maximum", lowest + 5)), lowest + 1000))))
    if isinstance(prop.get("format"), dict):
        chosen = {key: item for key, item in prop["format"].items() if not item.get("optional") or rnd.random() < 0.2}
        return ",".join(f"{key}={some_value(rnd, key, item)}" for key, item in chosen.items())
    return rnd.choice(
        ["test", "a,b", "vm:100", "192.0.2.1", "192.0.2.0/24", "local:iso/x.iso", "pve1", "1G", "ip=dhcp"]
    )


@pytest.fixture(params=["8.4", "9.1", "9.2"])
def sim(request: pytest.FixtureRequest) -> Iterator[Simulator]:
    with Simulator("lab", request.param) as running:
        yield running


class Client:
    """One connection for everything."""

    def __init__(self, sim: Simulator) -> None:
        self.connection = HTTPSConnection(
            sim.host, sim.port, context=client_context(sim.ca_path), timeout=30
        )

    def ask(self, method: str, path: str, params: dict[str, str]) -> tuple[int, Any]:
        url, body, headers = "/api2/json" + quote(path, safe="/:@!"), None, dict(TOKEN)
        if method in ("POST", "PUT"):
            body = urlencode(params)
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        elif params:
            url += "?" + urlencode(params)
        self.connection.request(method, url, body, headers)
        answer = self.connection.getresponse()
        return answer.status, json.loads(answer.read())


def test_no_request_breaks_the_server(sim: Simulator) -> None:
    rnd, schema, client = random.Random(4711), load(sim.pve), Client(sim)
    for vmid in (100, 101):
        options = {"vmid": str(vmid), "scsi0": "local-lvm:1", "net0": "virtio,bridge=vmbr0", "agent": "1"}
        _, body = client.ask("POST", "/nodes/pve1/qemu", options)
        sim.cluster.tasks.wait(body["data"])
    socket = client.connection.sock
    calls = [(method, path) for path in schema for method in schema[path] if not any(part in path for part in SLOW)]
    for _ in range(REQUESTS):
        method, template = rnd.choice(calls)
        properties, path, params = schema[template][method]["parameters"], template, {}
        for name in re.findall(r"\{([^}]+)\}", template):
            path = path.replace("{" + name + "}", some_value(rnd, name, properties.get(name, {})) or "x")
        for name, prop in properties.items():
            wanted = rnd.random() < (0.12 if prop.get("optional") else 0.97)
            if wanted and "{" + name + "}" not in template:
                params[name.replace("[n]", str(rnd.randint(0, 2)))] = some_value(rnd, name, prop)
        status, body = client.ask(method, path, params)
        assert status in STATUSES, (method, path, params, body)
        assert "simulator bug" not in str(body), (method, path, params, body)
        assert set(body) >= {"data"}
        assert not body.get("errors") or status == 400
    assert client.connection.sock is socket
    for task in list(sim.cluster.tasks.all.values()):
        sim.cluster.tasks.wait(task.upid, 10)
        assert "simulator bug" not in str(task.status), task.log


def test_an_unknown_call_says_so(sim: Simulator) -> None:
    status, body = Client(sim).ask("GET", "/nodes/pve1/apt/changelog", {"name": "bash"})
    assert (status, body["message"]) == (501, "Method 'GET /nodes/pve1/apt/changelog' not simulated")


def test_an_index_lists_what_the_schema_has_below(sim: Simulator) -> None:
    _, body = Client(sim).ask("GET", "/nodes/pve1/firewall", {})
    assert {entry["name"] for entry in body["data"]} == {"rules", "options", "log"}
