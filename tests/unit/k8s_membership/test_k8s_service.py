# SPDX-License-Identifier: GPL-3.0-or-later
"""What the roles rke2_server and rke2_agent decide by: when RKE2 is configured, started and restarted, and when not."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import RKE2
from ansible_collections.slipway.cluster.plugins.module_utils._node import (
    bootstrap,
    configuration,
    host,
    member,
    service,
)
from hypothesis import given
from hypothesis import strategies as st

TEXT = st.text(
    st.characters(min_codepoint=32, max_codepoint=0x2FF, exclude_characters="\x7f", exclude_categories=["Cc"])
)
VALUES = st.recursive(
    st.none()
    | st.booleans()
    | st.integers()
    | TEXT
    | st.sampled_from(["yes", "No", "1e3", "192.0.2.1", "a: b", "a:", "-"]),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(TEXT, inner, max_size=3),
    max_leaves=8,
)
ETC = "/etc/rancher/rke2"
CONFIG, REGISTRATION = f"{ETC}/config.yaml", f"{ETC}/config.yaml.d/50-slipway.yaml"
SERVERS = [{"name": f"s{number}", "address": f"192.0.2.2{number}"} for number in (1, 2)]


@given(st.dictionaries(TEXT, VALUES, max_size=4))
def test_what_is_written_is_yaml(values: dict) -> None:
    assert (yaml.safe_load(configuration.to_yaml(values)) or {}) == values


def test_people_can_read_it() -> None:
    text = configuration.to_yaml({"server": "https://192.0.2.10:9345", "debug": True, "tls-san": ["api.example.com"]})
    assert text == "debug: true\nserver: https://192.0.2.10:9345\ntls-san:\n- api.example.com\n"


def test_what_a_node_registers_with() -> None:
    config = {"node-label": "rack=a", "node-taint": ["gpu=yes:NoSchedule"], "cni": "canal"}
    labels = {"gpu": True, "node-role.kubernetes.io/worker": "", "example.k8s.io/x": "y", "mykubernetes.io/x": "y"}
    taints = ["gpu=yes:NoSchedule", "b:NoExecute"]
    assert configuration.registration(config, labels, taints, "https://192.0.2.10:9345") == {
        "node-label": ["rack=a", "gpu=True", "mykubernetes.io/x=y"],
        "node-taint": taints,
        "server": "https://192.0.2.10:9345",
    }
    assert configuration.registration({}, {}, [], "") == {}
    assert configuration.register_url("2001:db8::10", RKE2) == "https://[2001:db8::10]:9345"


class Machine:
    """A folder in place of a machine, whose service is as a test says."""

    def __init__(self, root: Path) -> None:
        self.root, self.commands, self.answers = root, [], []
        self.unit = {"exists": True, "enabled": True, "active": "active", "running": True, "since": 2e9}
        self.state = {"prefix": "/usr/local", "etcd_data": True, "etcd_given_up": False, "node_password": True}

    def run(self, command: list[str], **_more: Any) -> tuple[int, str, str]:
        self.commands.append(" ".join(command))
        return 0, "", ""

    def look(self, _run: object, _data_dir: str, _otherwise: object) -> dict[str, Any]:
        beside = [self.root / str(path).lstrip("/") for path in host.list_beside(RKE2)]
        config = host.configuration(self.root / CONFIG.lstrip("/"), beside)
        config["beside"] = [f"/{Path(path).relative_to(self.root)}" for path in config["beside"]]
        texts = host.config_texts(self.root / ETC.lstrip("/"))
        services = dict.fromkeys(RKE2.units.values(), self.unit)
        return {
            **self.state,
            "distribution": "rke2",
            "services": services,
            "config": {**config, "in_unit": False, "server": host.configured_server(texts)},
        }

    def keep(self, kind: str, check: bool = False, **options: Any) -> dict[str, Any]:
        given = service.read(kind, {"node_name": "s1", "servers": SERVERS, **options})
        self.commands.clear()
        found = service.Service(given, self.run, check, self.root, self.look)
        return {"server": service.server, "agent": service.agent}[kind](found)

    def read(self, name: str) -> str:
        return host.read(self.root / name.lstrip("/"))

    def restarts(self) -> list[str]:
        return [command for command in self.commands if command.startswith("systemctl")]


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    found = Machine(tmp_path)
    silent = {"listens": False, "ping": False, "api": False}

    def probe_all(targets: list, **_how: object) -> list:
        return [{**each, **(dict.fromkeys(silent, each["name"] in found.answers))} for each in targets]

    monkeypatch.setattr(host, "probe_all", probe_all)
    monkeypatch.setattr(member, "present", lambda *_all: ({}, {}, None))
    monkeypatch.setattr(service.manifests, "converge", lambda *_all: {"written": [], "removed": []})
    return found


def stopped(machine: Machine, **state: Any) -> None:
    machine.unit = {**machine.unit, "active": "inactive", "running": False, "enabled": False, "since": 0.0}
    machine.state.update(state)


# --- servers ---------------------------------------------------------------------------------------------------------


def test_a_new_cluster_and_again(machine: Machine) -> None:
    stopped(machine, etcd_data=False)
    options = {"config": {"cni": "canal"}, "registries": {"mirrors": {"a": {}}}, "endpoint": "192.0.2.10"}
    asked = machine.keep("server", **options)
    assert not asked["changed"] and asked["questions"]["fresh"] and not machine.commands
    assert [each["name"] for each in asked["questions"]["search"]] == ["s2"]
    assert machine.keep("server", cluster={}, **options)["changed"]
    assert machine.restarts()[-1] == "systemctl --no-block start rke2-server"
    tokens = [machine.read(f"{ETC}/{kind}-token") for kind in ("server", "agent")]
    assert len(set(tokens)) == 2 and all(len(token) == 64 for token in tokens)
    assert "server: https://192.0.2.10:9345" in machine.read(REGISTRATION)
    stopped(machine)
    machine.unit = Machine(machine.root).unit
    again = machine.keep("server", **options)
    assert not again["changed"] and not again["config_differs"] and not machine.commands
    assert (machine.root / ETC.lstrip("/") / "registries.yaml").stat().st_mode & 0o777 == 0o600


def test_a_joiner_gets_the_tokens_of_the_cluster(machine: Machine) -> None:
    stopped(machine, etcd_data=False)
    machine.answers = ["s2"]
    rows = [{"item": kind, "content": base64.b64encode(kind.encode()).decode()} for kind in ("server", "agent")]
    assert machine.keep("server")["via"] == "s2"
    machine.keep("server", cluster={"first_voter": SERVERS[1]}, tokens=rows)
    assert [machine.read(f"{ETC}/{kind}-token") for kind in ("server", "agent")] == ["server", "agent"]
    assert "server: https://192.0.2.22:9345" in machine.read(REGISTRATION)


def test_files_that_are_no_longer_declared_are_removed(machine: Machine) -> None:
    both = {"config": {"cni": "canal"}, "files": {"/srv/old": "a", "/srv/new": "b"}}
    machine.keep("server", restart_on_change=True, **both)
    assert not machine.keep("server", restart_on_change=True, **both)["changed"]
    own = machine.root / "srv/own"
    own.write_text("of the user")
    new = {**both, "files": {"/srv/new": "b"}}
    removal = f"rm --force {machine.root}/srv/old"
    assert machine.keep("server", check=True, restart_on_change=True, **new)["changed"] and not machine.commands
    machine.keep("server", restart_on_change=True, **new)
    assert removal in machine.commands and f"{removal[:-3]}new" not in machine.commands
    (machine.root / "srv/old").unlink()
    assert not machine.keep("server", restart_on_change=True, **new)["changed"] and own.exists()


def test_a_running_server_keeps_its_configuration_until_it_may_restart(machine: Machine) -> None:
    machine.keep("server", config={"cni": "canal"}, restart_on_change=True)
    other = {"config": {"cni": "canal", "debug": True}, "registries": {"mirrors": {"a": {}}}, "files": {"/srv/x": "a"}}
    found = machine.keep("server", **other)
    assert found["config_differs"] and not found["changed"] and not machine.commands
    assert machine.keep("server", check=True, restart_on_change=True, **other)["changed"]
    assert "debug" not in machine.read(CONFIG)
    assert not machine.keep("server", restart_on_change=True, **other)["config_differs"]
    assert machine.restarts() == ["systemctl daemon-reload", "systemctl --no-block restart rke2-server"]
    assert machine.read("/srv/x") == "a" and "debug: true" in machine.read(CONFIG)
    machine.keep("server", restart_on_change=True, **other)
    assert not machine.restarts()
    # A run that was killed after it had written the files, and before the restart.
    machine.unit["since"] = 1.0
    machine.keep("server", restart_on_change=True, **other)
    assert machine.restarts() == ["systemctl daemon-reload", "systemctl --no-block restart rke2-server"]


def test_what_is_no_longer_declared_asks_for_a_restart_once(machine: Machine) -> None:
    machine.keep("server", registries={"mirrors": {"a": {}}}, restart_on_change=True)
    assert machine.keep("server")["config_differs"]
    machine.keep("server", restart_on_change=True)
    assert machine.restarts() and not machine.keep("server")["config_differs"]


@pytest.mark.parametrize("cni", ["canal", "cilium"])
def test_new_names_leave_the_rest_of_the_configuration_as_it_is(machine: Machine, cni: str) -> None:
    """Else the next run would see a difference, and ask for an upgrade."""
    files = {"/srv/x": "a"}
    machine.keep("server", config={"cni": cni}, files=files, tls_sans=["old.example.com"], restart_on_change=True)
    old = machine.read(CONFIG)
    new = {"config": {"cni": "canal"}, "files": files, "tls_sans": ["api.example.com"], "endpoint": "192.0.2.10"}
    for check in (True, False):
        found = machine.keep("server", check=check, names_only=True, **new)
        assert found["changed"] and found["config_differs"] is (cni != "canal")
    assert machine.restarts() == ["systemctl daemon-reload", "systemctl --no-block restart rke2-server"]
    names = '- api.example.com\n- "192.0.2.10"\n'
    assert machine.read(CONFIG) == old.replace("- old.example.com\n", names)
    assert not machine.keep("server", names_only=True, **new)["changed"]


@pytest.mark.parametrize("text", ["tls-san: [a,\n  b]\n", "tls-san:\n  - a\n  - b\n", '"tls-san": a', ""])
def test_names_are_found_however_they_were_written(text: str) -> None:
    found = configuration.with_names(f"# mine\ncni: canal\n{text}", ["c"])
    assert found == "# mine\ncni: canal\ntls-san:\n- c\n"


EMPTY = {"item": {"name": "s2"}, "host": {"etcd_data": False}}
HOLDS = {"item": {"name": "s2"}, "host": {"etcd_data": True}}
SILENT = {"item": {"name": "s2"}, "unreachable": True}
LISTENS = {"name": "s2", "listens": True, "ping": False, "api": False}


@pytest.mark.parametrize(
    ("options", "around", "words"),
    [
        ({"looks": [EMPTY]}, [], ""),
        ({"looks": [HOLDS]}, [], "s2 may hold the data of this cluster"),
        ({"looks": [SILENT]}, [], "s2 may hold the data of this cluster"),
        ({"looks": [{**SILENT, "skipped": True}], "bootstrap": "force"}, [], ""),
        ({"bootstrap": "never"}, [], "may not start a new cluster"),
        ({"was_joined": True}, [], 'all of them being off is not "no cluster"'),
        ({"was_joined": True, "bootstrap": "force"}, [], ""),
        ({}, [LISTENS], "answered by s2"),
        ({"bootstrap": "force"}, [LISTENS], ""),
        ({"bootstrap": "force"}, [{**LISTENS, "ping": True}], "answered by s2"),
    ],
)
def test_who_may_start_a_cluster(options: dict, around: list, words: str) -> None:
    found = bootstrap.refusal(service.read("server", options), around, endpoint_answers=False)
    assert words in found and bool(found) is bool(words)


# --- agents ----------------------------------------------------------------------------------------------------------


def test_an_agent_needs_a_server(machine: Machine) -> None:
    with pytest.raises(member.MemberError, match="no server's API answers"):
        machine.keep("agent")


def test_an_agent_whose_node_is_gone_gets_in_again(machine: Machine) -> None:
    """Its certificate is refused, and with it there RKE2 would not use the token."""
    machine.answers = ["s1", "s2"]
    assert machine.keep("agent", restart_on_change=True)["active"]
    kubelet = machine.root / "var/lib/rancher/rke2/agent/client-kubelet.crt"
    kubelet.parent.mkdir(parents=True)
    kubelet.touch()
    token = [{"item": "agent", "content": base64.b64encode(b"new").decode()}]
    machine.keep("agent", cluster={"member": None}, tokens=token)
    assert machine.commands == [
        "systemctl stop rke2-agent", f"rm --force {kubelet}", "systemctl daemon-reload",
        "systemctl --no-block restart rke2-agent",
    ]  # fmt: skip
    assert machine.read(f"{ETC}/agent-token") == "new"
    assert "server: https://192.0.2.21:9345" in machine.read(REGISTRATION)
