#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send recorded requests to the simulator and compare its answers with the recorded ones.

    python -m tests.lab.replay --pve 9.1 FILE...        one line per file: FILE agree/total
    python -m tests.lab.replay --pve 9.1 -v FILE...     and every difference

A recording is a file of JSON lines, in the order the requests were made: `{as, method, path, params, status, reason,
body}` for a request, `{task, result, log}` for a task that was waited for. Its name is VERSION-PART-SUBJECT.jsonl;
parts that build on another one are preceded by it, without counting it. What changes from run to run (times, digests,
generated identifiers, statistics) is not compared.

What was done to the recorded nodes by hand shows only in the answers (a node that can't be reached, lost quorum, a
guest that has not booted yet). The same is done to the simulated ones before the request is sent; the answer is left to
the simulator.
"""

from __future__ import annotations

import argparse
import http.client
import json
import re
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

if __package__ in (None, ""):
    sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.lab.pve.server import Simulator  # noqa: E402
from tests.lab.pve.tls import client_context

PREVIOUS = {2: 1, 6: 5, 7: 6, 9: 8}
OVERSIZED = 600_000
UNHURRIED = 1.0
# fmt: off
STATISTICS = frozenset({
    "pid", "pstart", "starttime", "endtime", "uptime", "cpu", "mem", "memhost", "disk", "netin", "netout",
    "diskread", "diskwrite", "maxdisk", "loadavg", "used", "avail", "free", "total", "used_fraction", "digest",
    "ctime", "snaptime", "ticket", "CSRFPreventionToken", "value", "ssl_fingerprint", "running-qemu",
    "running-machine", "nics", "upid", "blockstat", "proxmox-support", "balloon", "ballooninfo", "vmgenid",
    "creation-qemu", "next-run", "kversion", "current-kernel", "cpuinfo", "idle", "wait", "pveversion",
    "memory", "rootfs", "swap", "ksm", "time", "localtime", "repoid", "saved",
})
# fmt: on
NOT_STATISTICS_IN_CONFIG = frozenset({"cpu", "memory", "balloon"})
MAC = re.compile(r"\b(?:[0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}\b")
UUID = re.compile(r"\b[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}\b")
UPID = re.compile(r"UPID:([^:]+):[0-9A-F]{8}:[0-9A-F]{8,9}:[0-9A-F]{8}:([^:]+):([^:]*):([^:]+):")
SHA1 = re.compile(r"\b[0-9a-f]{40}\b")
VOLATILE_TEXT = (
    (re.compile(r"conf\.tmp\.\d+"), "conf.tmp.N"),
    (re.compile(r"pveupload-[0-9a-f]{32}"), "pveupload-X"),
    (re.compile(r"creation-qemu=[\d.]+,ctime=\d+"), "meta"),
    (re.compile(r"QEMU \d[\d.]*"), "QEMU N"),
)


@dataclass
class Counts:
    agree: int = 0
    total: int = 0
    differences: list[str] = field(default_factory=list)


class Client:
    """Plain HTTPS, with a login per user on first need."""

    def __init__(self, sim: Simulator) -> None:
        self.sim = sim
        self.context = client_context(sim.ca_path)
        self.connection: http.client.HTTPSConnection | None = None
        self.tickets: dict[str, tuple[str, str]] = {}

    def raw(self, method: str, path: str, headers: dict[str, str], body: bytes | None) -> tuple[int, str, Any]:
        for attempt in (1, 2):
            if self.connection is None:
                self.connection = http.client.HTTPSConnection(
                    self.sim.host, self.sim.port, context=self.context, timeout=300
                )
            try:
                self.connection.request(method, "/api2/json" + path, body, headers)
                answer = self.connection.getresponse()
                data = answer.read().decode()
                break
            except (OSError, http.client.HTTPException):
                self.connection = None
                if attempt == 2:
                    raise
        try:
            decoded = json.loads(data)
        except ValueError:
            decoded = data
        return answer.status, answer.reason, decoded

    def login(self, user: str) -> tuple[str, str]:
        if user not in self.tickets:
            known = self.sim.cluster.users.users.get(user)
            form = urlencode({"username": user, "password": (known.password if known else "") or ""}).encode()
            kind = {"Content-Type": "application/x-www-form-urlencoded"}
            status, _, body = self.raw("POST", "/access/ticket", kind, form)
            if status != 200:
                return "", ""
            self.tickets[user] = (body["data"]["ticket"], body["data"]["CSRFPreventionToken"])
        return self.tickets[user]

    def headers(self, record: dict[str, Any]) -> dict[str, str]:
        who, reason = record["as"], record["reason"]
        if who is None:
            return {"Cookie": "PVEAuthCookie=PVE:nobody@pve:00000000::x"} if reason == "Authentication failed!" else {}
        if "!" in who:
            user, _, name = who.partition("!")
            known = self.sim.cluster.users.users.get(user)
            token = known.tokens.get(name) if known else None
            wrong = token is None or reason == "Authentication failed!"
            secret = "00000000-0000-4000-8000-000000000000" if wrong or token is None else token.secret
            return {"Authorization": f"PVEAPIToken={who}={secret}"}
        if "@" not in who:
            return {"Authorization": who}
        ticket, csrf = self.login(who)
        headers = {"Cookie": f"PVEAuthCookie={quote(ticket)}"}
        if record["method"] != "GET" and reason != "Permission denied - invalid csrf token":
            headers["CSRFPreventionToken"] = csrf
        return headers

    def send(self, record: dict[str, Any]) -> tuple[int, str, Any]:
        params, method = record["params"], record["method"]
        headers = self.headers(record)
        pathname, _, query = record["path"].partition("?")
        path = quote(pathname, safe="/:@!=,;+") + (f"?{query}" if query else "")
        body = None
        if isinstance(params, str):
            headers["Content-Type"] = "text/xml" if params.startswith("<") else "application/json"
            body = params.encode()
        elif params and method in ("GET", "DELETE"):
            path += "?" + urlencode(params, doseq=True)
        elif params:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
            if record.get("truncated"):
                params = {
                    key: str(value)[0] * OVERSIZED if len(str(value)) == 100 else value for key, value in params.items()
                }
            body = urlencode(params, doseq=True).encode()
        return self.raw(method, path, headers, body)

    def upload(self, user: str, node: str, storage: str, content: str, name: str, data: bytes) -> str:
        mark = "----slipwayreplay"
        parts = [f'--{mark}\r\nContent-Disposition: form-data; name="content"\r\n\r\n{content}\r\n'.encode()]
        parts.append(
            f'--{mark}\r\nContent-Disposition: form-data; name="filename"; filename="{name}"\r\n'
            f"Content-Type: application/octet-stream\r\n\r\n".encode()
            + data
            + f"\r\n--{mark}--\r\n".encode()
        )
        headers = self.headers({"as": user, "reason": "OK", "method": "POST"})
        headers["Content-Type"] = f"multipart/form-data; boundary={mark}"
        _, _, body = self.raw("POST", f"/nodes/{node}/storage/{storage}/upload", headers, b"".join(parts))
        return str(body["data"])


# -- what is compared ----------------------------------------------------------------------------
class Normaliser:
    """Drops what is volatile; MAC addresses and UUIDs stay if a request gave them."""

    def __init__(self) -> None:
        self.given: set[str] = set()

    def learn(self, params: Any) -> None:
        text = json.dumps(params)
        self.given.update(item.lower() for item in MAC.findall(text))
        self.given.update(item.lower() for item in UUID.findall(text))

    def text(self, value: str) -> str:
        for pattern, replacement in VOLATILE_TEXT:
            value = pattern.sub(replacement, value)
        value = UPID.sub(r"UPID:\1:\2:\3:\4", value)
        for pattern, name in ((MAC, "MAC"), (UUID, "UUID")):
            value = pattern.sub(lambda m, name=name: m[0] if m[0].lower() in self.given else name, value)
        return SHA1.sub("SHA1", value)

    def value(self, value: Any, key: str = "", config: bool = False) -> Any:
        if isinstance(value, dict):
            # config entries of /pending look like {key, value, pending, delete}
            if "key" in value and set(value) <= {"key", "value", "pending", "delete"}:
                if value["key"] == "digest":
                    return None
                return {k: self.value(v, value["key"] if k != "key" else "", True) for k, v in value.items()}
            kept = {}
            for name, item in value.items():
                if name.startswith("pressure") or (
                    name in STATISTICS and not (config and name in NOT_STATISTICS_IN_CONFIG)
                ):
                    continue
                kept[name] = self.value(item, name, config)
            return kept
        if isinstance(value, list):
            items = [self.value(item, key, config) for item in value]
            return sorted(
                (item for item in items if item is not None), key=lambda item: json.dumps(item, sort_keys=True)
            )
        if isinstance(value, str):
            if key == "content" and "," in value:
                return ",".join(sorted(value.split(",")))
            return self.text(value)
        if isinstance(value, float) and value == int(value):
            return int(value)
        return value

    def answer(self, status: int, reason: str, body: Any, path: str) -> dict[str, Any]:
        result: dict[str, Any] = {"status": status, "reason": self.text(reason) if status != 200 else ""}
        if isinstance(body, dict):
            config = bool(re.search(r"/qemu/\d+/(config|snapshot/[^/]+/config)$", path.partition("?")[0]))
            result["data"] = self.value(body.get("data"), config=config)
            if body.get("errors"):
                result["errors"] = {key: self.text(str(text)) for key, text in body["errors"].items()}
            if "message" in body:
                result["message"] = self.text(body["message"])
        else:
            result["body"] = self.text(str(body))
        return result


# -- one file ------------------------------------------------------------------------------------
class Replay:
    def __init__(self, sim: Simulator, verbose: int) -> None:
        self.sim = sim
        self.client = Client(sim)
        self.verbose = verbose
        self.normal = Normaliser()
        self.upids: dict[str, str] = {}
        self.pids: dict[int, int] = {}
        self.speed = sim.speed

    def run(self, path: Path) -> Counts:
        counts = Counts()
        records = [json.loads(line) for line in path.read_text().splitlines() if line.strip()]
        for index, record in enumerate(records):
            if "task" in record:
                self._task(record, counts)
            else:
                self._race(records, index)
                self._request(record, records[index + 1 :], counts)
        return counts

    def _race(self, records: list[dict[str, Any]], index: int) -> None:
        """Requests that ran at the same time are recorded by their end: whoever won has to be sent first."""
        first = records[index]
        rivals = [first]
        for record in records[index + 1 :]:
            if record.get("method") != "POST" or record.get("path") != first["path"] or not _same_vmid(record, first):
                break
            rivals.append(record)
        winner = next((record for record in rivals if record["status"] == 200), None)
        if first["method"] == "POST" and first["status"] != 200 and winner is not None and "_answer" not in winner:
            self.normal.learn(winner["params"])
            winner["_answer"] = self.client.send(winner)

    def _pids(self, params: Any) -> Any:
        if isinstance(params, dict) and params.get("pid") in self.pids:
            return {**params, "pid": self.pids[params["pid"]]}
        return params

    def _translate(self, path: str) -> str:
        for recorded, simulated in self.upids.items():
            path = path.replace(recorded, simulated)
        return path

    def _request(self, record: dict[str, Any], following: list[dict[str, Any]], counts: Counts) -> None:
        self.normal.learn(record["params"])
        self._arrange(record, following)
        sent = {**record, "path": self._translate(record["path"]), "params": self._pids(record["params"])}
        if record["method"] == "DELETE" and "/tasks/" in record["path"]:
            time.sleep(0.1)  # it was stopped in the middle of its work
        if record["method"] == "POST" and _at_work(record, following):
            self.sim.set_speed(UNHURRIED)
        status, reason, body = record.pop("_answer", None) or self.client.send(sent)
        self._restore(record)
        if _shows_lock(record):
            self.sim.set_speed(self.speed)
        recorded = record["body"]["data"] if isinstance(record["body"], dict) else None
        data = body.get("data") if isinstance(body, dict) else None
        if (
            isinstance(recorded, str)
            and recorded.startswith("UPID:")
            and isinstance(data, str)
            and data.startswith("UPID:")
        ):
            self.upids[recorded] = data
            awaited = any(item.get("task") == recorded for item in following)
            interrupted = any(
                recorded in str(item.get("path", "")) and item.get("method") == "DELETE" for item in following
            )
            if not awaited and not interrupted:
                self.sim.cluster.tasks.wait(data, 30)
        if isinstance(recorded, dict) and set(recorded) == {"pid"} and isinstance(data, dict) and "pid" in data:
            self.pids[recorded["pid"]] = data["pid"]
        want = self.normal.answer(record["status"], record["reason"], record["body"], record["path"])
        got = self.normal.answer(status, reason, body, record["path"])
        _only_shape(record, want, got)
        label = f"{record['as']} {record['method']} {record['path']} {json.dumps(record['params'])[:200]}"
        self._count(counts, label, want, got)

    def _task(self, record: dict[str, Any], counts: Counts) -> None:
        upid = self.upids.get(record["task"])
        if upid is None and ":imgcopy:" in record["task"]:
            upid = self._upload(record)
        if upid is None:
            self._count(
                counts, f"task {record['task']}", {"exit": record["result"].get("exitstatus")}, {"exit": "no such task"}
            )
            return
        task = self.sim.cluster.tasks.wait(upid, 120)
        want = {"exit": self.normal.text(str(record["result"].get("exitstatus"))), "type": record["result"]["type"]}
        got = {"exit": self.normal.text(str(task.status)), "type": task.type}
        if self.verbose > 1:
            log = [line if isinstance(line, str) else line["t"] for line in record["log"]]
            want["log"], got["log"] = (
                [self.normal.text(line) for line in log],
                [self.normal.text(line) for line in task.log],
            )
        self._count(counts, f"task {task.type} {task.id}", want, got)

    def _count(self, counts: Counts, label: str, want: dict[str, Any], got: dict[str, Any]) -> None:
        counts.total += 1
        if want == got:
            counts.agree += 1
            return
        text = [label]
        for key in sorted(set(want) | set(got)):
            if want.get(key) != got.get(key):
                text += _difference(key, want.get(key), got.get(key))
        counts.differences.append("\n".join(text))

    # -- the recorded surroundings ----------------------------------------------------------------
    def _upload(self, record: dict[str, Any]) -> str | None:
        """Uploads are not recorded as requests; their task's log tells what was sent."""
        lines = [line if isinstance(line, str) else line["t"] for line in record["log"]]
        target = next((line.partition(": ")[2] for line in lines if line.startswith("target file: ")), None)
        node, user = record["task"].split(":")[1], record["task"].split(":")[7]
        if target is None:
            return self.client.upload(user, node, "local", "import", "t.qcow2", b"xx")
        folder, name = target.rsplit("/", 2)[-2:]
        content = {"iso": "iso", "cache": "vztmpl", "import": "import"}[folder]
        return self.client.upload(user, node, "local", content, name, b"xx")

    def _arrange(self, record: dict[str, Any], following: list[dict[str, Any]]) -> None:
        cluster = self.sim.cluster
        match = re.match(r"/nodes/([^/]+)", record["path"])
        node = cluster.nodes.get(match[1]) if match else None
        status, reason = record["status"], record["reason"]
        if node is not None and status == 595 and "route" in reason:
            if node.online:
                node.online = False
                # the link was cut long enough for corosync to notice if later answers say so
                cluster.quorate = len(cluster.nodes) > 2 and cluster.quorate
        elif node is not None and status == 595:
            node.proxy = "refused"
        elif status == 596:
            self.sim.faults(
                {
                    "method": record["method"],
                    "path_regex": re.escape(record["path"]) + "$",
                    "status": 596,
                    "after": True,
                }
            )
        elif node is not None and status == 200:
            node.proxy, node.online = None, True
        if isinstance(record["body"], dict) and isinstance(record["body"].get("data"), list):
            for entry in record["body"]["data"]:
                if (
                    isinstance(entry, dict)
                    and entry.get("type") == "node"
                    and entry.get("node", entry.get("name")) in cluster.nodes
                ):
                    known = cluster.nodes[str(entry.get("node", entry.get("name")))]
                    known.online = bool(entry.get("online", entry.get("status") == "online"))
                if isinstance(entry, dict) and entry.get("type") == "cluster":
                    cluster.quorate = bool(entry["quorate"])
        vmid = re.search(r"/qemu/(\d+)/agent", record["path"])
        if vmid:
            silent = "agent is not running" in reason
            vm = cluster.vms.get(int(vmid[1]))
            if vm is not None and status == 200 or "agent is not running" in reason:
                deadline = time.monotonic() + 5
                while vm is not None and not vm.running and time.monotonic() < deadline:
                    time.sleep(0.05)  # a reboot ends before the VM is up again
            if vm is not None and vm.running:
                (self.sim.machines.freeze if silent else self.sim.machines.thaw)(vm.vmid)

    def _restore(self, record: dict[str, Any]) -> None:
        if record["status"] == 596:
            self.sim.faults()


def _at_work(record: dict[str, Any], following: list[dict[str, Any]]) -> bool:
    """Was something recorded while the task that this request started was still at work?"""
    upid = record["body"].get("data") if isinstance(record["body"], dict) else None
    for item in following:
        if item.get("task") == upid:
            return False
        if _shows_lock(item):
            return isinstance(upid, str) and upid.startswith("UPID:")
    return False


def _shows_lock(record: dict[str, Any]) -> bool:
    body = record.get("body")
    data = body.get("data") if isinstance(body, dict) else None
    return isinstance(data, dict) and set(data) == {"digest", "lock"}


def _same_vmid(one: dict[str, Any], other: dict[str, Any]) -> bool:
    first, second = one.get("params"), other.get("params")
    return (
        isinstance(first, dict) and isinstance(second, dict) and "vmid" in first and first["vmid"] == second.get("vmid")
    )


def _only_shape(record: dict[str, Any], want: dict[str, Any], got: dict[str, Any]) -> None:
    """Two answers whose contents are no matter of the server: what is inside the guest, and lists that lag behind."""
    if (
        re.search(r"/agent/(network-get-interfaces|get-osinfo|info)$", record["path"])
        and want["status"] == got["status"] == 200
    ):
        for side in (want, got):
            result = side["data"]["result"]
            side["data"] = (
                sorted(item["hardware-address"] for item in result) if isinstance(result, list) else sorted(result)
            )
    wanted, given = want.get("data"), got.get("data")
    if isinstance(wanted, dict) and isinstance(given, dict):
        wanted, given = wanted.get("members"), given.get("members")
    if isinstance(wanted, list) and isinstance(given, list):
        fresh = {
            item.get("id")
            for item in wanted
            if isinstance(item, dict) and item.get("status") == "unknown" and "name" not in item
        }
        for items in (wanted, given):
            for position, item in enumerate(items):
                if isinstance(item, dict) and item.get("id") in fresh:
                    items[position] = {key: item[key] for key in ("id", "node", "type", "vmid", "pool") if key in item}
            items.sort(key=lambda item: json.dumps(item, sort_keys=True))


def _difference(key: str, want: Any, got: Any) -> list[str]:
    if isinstance(want, dict) and isinstance(got, dict):
        lines = []
        for name in sorted(set(want) | set(got)):
            if want.get(name, "absent") != got.get(name, "absent"):
                lines += _difference(f"{key}.{name}", want.get(name, "absent"), got.get(name, "absent"))
        return lines
    if isinstance(want, list) and isinstance(got, list):
        only_want = [item for item in want if item not in got]
        only_got = [item for item in got if item not in want]
        return [f"    {key} only recorded:  {json.dumps(item, sort_keys=True)[:600]}" for item in only_want] + [
            f"    {key} only simulated: {json.dumps(item, sort_keys=True)[:600]}" for item in only_got
        ]
    return [f"    {key} recorded:  {json.dumps(want)[:600]}", f"    {key} simulated: {json.dumps(got)[:600]}"]


def part_of(path: Path) -> tuple[str, int]:
    match = re.match(r"(\d+\.\d+)(?:\.\d+)?-(\d+)-", path.name)
    return (match[1], int(match[2])) if match else ("", 0)


def prerequisites(path: Path) -> list[Path]:
    """The recordings that have to be played first."""
    version, part = part_of(path)
    before = PREVIOUS.get(part)
    if before is None:
        return []
    for candidate in sorted(path.parent.glob("*.jsonl")):
        if part_of(candidate) == (version, before):
            return [*prerequisites(candidate), candidate]
    return []


def prepare(sim: Simulator, path: Path) -> None:
    """Files put on the nodes by hand before a part was recorded."""
    from tests.lab.pve.state import Volume

    if part_of(path)[1] != 10:
        return
    node = sim.first_node
    volumes = sim.cluster.storages["local"].on(node)
    for volid, content, fmt, size, used in (
        ("local:import/cloud.qcow2", "import", "qcow2", 700 << 20, 200704),
        ("local:iso/disk.img", "iso", "iso", 300 << 20, 4096),
        ("local:snippets/u.yaml", "snippets", "snippet", 26, 4096),
    ):
        volumes[volid] = Volume(
            volid, content, fmt, size, None, used=used, file_size=196624 if content == "import" else None
        )


def play(path: Path, pve: str, scenario: str | None, verbose: int) -> Counts:
    # a copy must last long enough to be interrupted, everything else is done at once
    slow = any(
        json.loads(line).get("method") == "DELETE" and "/tasks/" in json.loads(line).get("path", "")
        for line in path.read_text().splitlines()
        if line.strip()
    )
    with Simulator(scenario or f"recordings-{pve}", pve, speed=0.05 if slow else 0.0) as sim:
        for before in prerequisites(path):
            prepare(sim, before)
            Replay(sim, 0).run(before)
        prepare(sim, path)
        return Replay(sim, verbose).run(path)


def main(argv: list[str]) -> int:
    parser = argparse.ArgumentParser(
        prog="tests/lab/replay.py", description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--pve", choices=("8.4", "9.1", "9.2"), help="version (default: from the file's name)")
    parser.add_argument("--scenario", help="start state (default: the recordings' one of that version)")
    parser.add_argument(
        "-v", "--verbose", action="count", default=0, help="show differences; twice: compare task logs too"
    )
    parser.add_argument("files", nargs="+", type=Path)
    options = parser.parse_args(argv)
    agree = total = 0
    for path in options.files:
        counts = play(path, options.pve or part_of(path)[0] or "9.2", options.scenario, options.verbose)
        agree, total = agree + counts.agree, total + counts.total
        print(f"{path.name} {counts.agree}/{counts.total}", flush=True)
        if options.verbose:
            for difference in counts.differences:
                print("  - " + difference)
    if len(options.files) > 1:
        print(f"all {agree}/{total} ({100 * agree / max(total, 1):.1f} %)")
    return 0 if agree == total else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
