# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import ast
import functools
import socket
import ssl
import subprocess
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import host

UNITS = """Job=0
Id=rke2-server.service
LoadState=loaded
UnitFileState=enabled
ActiveState=active
SubState=running
NRestarts=2
ActiveEnterTimestampMonotonic=90000000

Job=4711
Id=rke2-agent.service
LoadState=not-found
UnitFileState=
ActiveState=inactive
SubState=dead
NRestarts=0
ActiveEnterTimestampMonotonic=0
"""


def test_units() -> None:
    units = host.parse_units(UNITS, now=1000.0, monotonic=100.0)
    assert units["rke2-server"] == {
        "exists": True, "enabled": True, "active": "active", "sub": "running", "restarts": 2, "busy": False,
        "running": True, "since": 990.0,
    }  # fmt: skip
    agent = units["rke2-agent"]
    assert not agent["exists"] and not agent["running"] and agent["busy"] and agent["since"] == 0.0


@pytest.mark.parametrize(
    ("usable", "mount", "installed", "prefix"),
    [
        (True, False, [], "/usr/local"),
        (True, True, [], "/opt/rke2"),
        (False, False, [], "/opt/rke2"),
        (True, True, ["/usr/local"], "/usr/local"),
        (True, False, ["/opt/rke2"], "/opt/rke2"),
    ],
)
def test_prefix(usable: bool, mount: bool, installed: list[str], prefix: str) -> None:
    assert host.choose_prefix(lambda path: usable, lambda path: mount, installed) == prefix


@pytest.mark.parametrize(
    ("text", "version"),
    [
        ("rke2 version v1.35.7+rke2r1 (abcdef)\ngo version go1.25.9\n", "v1.35.7+rke2r1"),
        ("rke2 version v1.36.4-rc2+rke2r1 (abc)", "v1.36.4-rc2+rke2r1"),
        ("v1.35.7", None),
        ("", None),
    ],
)
def test_version_in(text: str, version: str | None) -> None:
    assert host.version_in(text) == version


@pytest.mark.parametrize(("container", "unified", "version"), [(0, True, None), (1, False, 1), (1, True, 2)])
def test_control_groups(tmp_path: Path, monkeypatch, container: int, unified: bool, version: int | None) -> None:
    """In a container they are the host's, and nothing that a reboot could change."""
    if unified:
        (tmp_path / "sys/fs/cgroup").mkdir(parents=True)
        (tmp_path / "sys/fs/cgroup/cgroup.controllers").touch()
    found = host.cgroup_version(tmp_path)
    monkeypatch.setattr(host, "cgroup_version", lambda: found)
    codes = {"systemd-detect-virt": container}
    assert host.describe(lambda words: (codes.get(words[0], 0), "", ""), str(tmp_path))["cgroup"] == version


def test_the_last_server_counts(tmp_path: Path) -> None:
    (tmp_path / "config.yaml").write_text('node-name: a\nserver: "https://192.0.2.21:9345" # first\n')
    (tmp_path / "config.yaml.d").mkdir()
    (tmp_path / "config.yaml.d/90-z.yaml").write_text("server: https://192.0.2.10:9345\n")
    (tmp_path / "config.yaml.d/50-a.yaml").write_text("token-server: no\n# server: no\n  server: no\n")
    (tmp_path / "config.yaml.d/99-other.txt").write_text("server: https://ignored:9345\n")
    assert host.configured_server(host.config_texts(tmp_path)) == "https://192.0.2.10:9345"
    assert host.configured_server(host.config_texts(tmp_path / "nowhere")) == ""


# --- probes against real sockets ---------------------------------------------------------------------------------


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:  # noqa: N802
        status, body = self.server.answers.get(self.path, (404, b""))  # type: ignore[attr-defined]
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args: object) -> None:
        pass


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("tls") / "both.pem"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
         "-subj", "/CN=any", "-keyout", str(path), "-out", str(path) + ".crt"],
        check=True, capture_output=True,
    )  # fmt: skip
    path.write_text(path.read_text() + Path(str(path) + ".crt").read_text())
    return path


@pytest.fixture
def serve(certificate: Path) -> Iterator[object]:
    running = []

    def start(answers: dict[str, tuple[int, bytes]]) -> int:
        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.answers = answers  # type: ignore[attr-defined]
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        # The handshake belongs to the connection's own thread: a probe that only connects must not block the rest.
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        running.append(server)
        return server.server_address[1]

    yield start
    for server in running:
        server.shutdown()
        server.server_close()


@pytest.mark.parametrize(
    ("api", "member"), [((401, b""), True), ((200, b"ok"), True), ((500, b""), False), (None, False)]
)
def test_only_an_api_that_answers_makes_a_member(serve, monkeypatch, api, member: bool) -> None:
    port = serve({"/ping": (200, b"pong")})
    monkeypatch.setattr(host, "API_PORT", serve({"/readyz": api}) if api else free_port())
    assert host.probe("127.0.0.1", 2, port) == {"listens": True, "ping": True, "api": member}


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def test_silence(monkeypatch) -> None:
    assert host.probe("127.0.0.1", 2, free_port()) == {"listens": False, "ping": False, "api": False}


def test_a_listener_without_a_tongue_is_seen_but_no_ping(monkeypatch) -> None:
    """A load balancer without live servers, or a machine that hangs: TCP is accepted, nothing is said."""
    with socket.socket() as mute:
        mute.bind(("127.0.0.1", 0))
        mute.listen()
        ask = functools.partial(host.probe, port=mute.getsockname()[1])
        targets = [{"name": str(i), "address": "127.0.0.1"} for i in range(8)]
        answers = host.probe_all(targets, 0.4, ask)
    assert [a["name"] for a in answers] == [t["name"] for t in targets]
    assert all(a["listens"] and not a["ping"] and not a["api"] for a in answers)


def test_modules_load_with_python_3_8() -> None:
    """There neither collections.abc nor the built-in types can be given types of their own, but in annotations."""
    for path in Path(host.__file__).parent.glob("*.py"):
        tree = ast.parse(path.read_text())
        imports = [node for node in tree.body if isinstance(node, ast.ImportFrom) and node.module == "collections.abc"]
        generic = {alias.name for node in imports for alias in node.names} | {
            "dict",
            "frozenset",
            "list",
            "set",
            "tuple",
        }
        values = [node.value for node in tree.body if isinstance(node, ast.Assign)]
        found = [part for value in values for part in ast.walk(value) if isinstance(part, ast.Subscript)]
        assert not [ast.unparse(part) for part in found if ast.unparse(part.value) in generic], path.name
