# SPDX-License-Identifier: GPL-3.0-or-later
"""The record on the servers: real relays and shells, with a folder for each server's disk."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import Refused
from ansible_collections.slipway.cluster.plugins.module_utils._common.record import LockHeld, NoCluster
from ansible_collections.slipway.cluster.plugins.module_utils._node.claim import FOLDER
from ansible_collections.slipway.cluster.plugins.plugin_utils import relay
from ansible_collections.slipway.cluster.plugins.plugin_utils.stores import ServerStore


def members(names: str) -> dict:
    return {"machines": dict.fromkeys(names, "server joined 192.0.2.21 24")}


class Servers:
    def __init__(self, top: Path) -> None:
        self.top = top
        self.folders: list[tempfile.TemporaryDirectory] = []

    def switch(self, names: str, on: bool) -> None:
        for name in names:
            off = self.top / f"{name}.off"
            off.unlink() if on else off.touch()

    def shell(self, name: str) -> relay.Shell:
        def run(script: str) -> dict:
            if (self.top / f"{name}.off").exists():
                raise AnsibleConnectionFailure("No route to host")
            script = script.replace(FOLDER, str(self.top / name))
            done = subprocess.run(["sh", "-c", script], capture_output=True, text=True, timeout=20)
            return {"stdout": done.stdout, "stderr": done.stderr}

        return run

    def run(self, names: str = "abc", verb: str = "site", check: bool = False, **spec: object) -> ServerStore:
        self.folders.append(tempfile.TemporaryDirectory())
        folder = self.folders[-1].name
        for name in names:
            relay.start_relay(self.shell(name), "home", relay.socket_path(folder, name))
        machines = {name: {"role": "server", "silence": ""} for name in names}
        state = {"verb": verb, "nonce": "", "folder": folder, "relays": list(names), "inventory": machines}
        spec = {"break_lock": None, "restore_without": [], **spec}
        return ServerStore(SimpleNamespace(state=state, spec=spec, cluster="home", is_check=check, changed=False))

    def locked(self, names: str = "abc", **more: object) -> ServerStore:
        store = self.run(names, **more)
        store.acquire(new_cluster=True)
        return store

    def write(self, names: str = "abc", **values: object) -> None:
        store = self.locked(names)
        store.keep(values)
        store.release()

    def locks(self) -> list[str]:
        return sorted(path.parent.name for path in self.top.glob("*/home.lock"))


@pytest.fixture
def servers(tmp_path):
    found = Servers(tmp_path)
    yield found
    for folder in found.folders:
        folder.cleanup()


@pytest.fixture
def three(servers):
    servers.write(**members("abc"))
    return servers


def test_a_new_cluster_needs_all_its_servers_and_a_misspelt_one_gets_no_record(servers):
    with pytest.raises(NoCluster):
        servers.run().acquire(new_cluster=False)
    servers.switch("c", on=False)
    with pytest.raises(Refused, match=r"it takes 3 of 3 servers, and 2 answer \(c: No route to host\)"):
        servers.locked()
    assert list(servers.top.glob("*/")) == []


def test_of_runs_that_begin_at_once_no_two_get_the_lock(three):
    def take(store: ServerStore) -> bool:
        try:
            store.acquire(new_cluster=False)
        except (LockHeld, Refused):
            return False
        return True

    stores = [three.run() for _ in range(4)]
    for _round in range(5):
        with ThreadPoolExecutor() as pool:
            assert sum(pool.map(take, stores)) <= 1
        for store in stores:
            store.release()
    assert take(stores[0])


def test_a_server_without_flock_gives_no_lock(three, tmp_path, monkeypatch):
    """Without flock, two runs could both take the lock."""
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/flock").write_text("#!/bin/sh\necho flock: not found >&2; exit 127\n")
    (tmp_path / "bin/flock").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    with pytest.raises(Refused, match="flock: not found"):
        three.locked()


def test_a_second_run_is_told_of_the_first_and_may_break_its_lock(three):
    first = three.locked(verb="upgrade")
    for check in (False, True):
        with pytest.raises(LockHeld, match=f"for upgrade.*slipway_break_lock={first.state['nonce']}"):
            three.locked(check=check)
    second = three.locked(break_lock=first.state["nonce"])
    with pytest.raises(LockHeld, match="this run has lost it"):
        first.keep({"late": True})
    first.release()
    second.keep({})
    assert "late" not in second.read()["record"]


def test_a_dead_server_is_outvoted_and_learns_later(three):
    three.switch("a", on=False)
    three.write(version="2")
    three.switch("a", on=True)
    three.switch("b", on=False)
    three.write()
    assert json.loads((three.top / "a/home.record").read_text())["version"] == "2"


def test_a_minority_gets_no_lock_unless_a_restore_gives_the_others_up(three):
    three.switch("bc", on=False)
    with pytest.raises(Refused, match="it takes 2 of 3 servers, and 1 answer"):
        three.locked()
    with pytest.raises(Refused, match="b: not in the inventory"):
        three.locked("a")
    three.locked(verb="restore", restore_without=["b", "c"]).keep({"restoring": "a"})


def test_a_lock_that_one_server_has_kept_is_in_nobodys_way(three):
    first = three.locked()
    three.switch("c", on=False)
    first.release()
    three.switch("c", on=True)
    second = three.locked()
    three.switch("a", on=False)
    second.keep({"goes": "on"})


def test_a_run_that_ends_without_a_word_gives_its_lock_back(three):
    three.locked()
    assert three.locks() == ["a", "b", "c"]
    three.folders[-1].cleanup()
    deadline = time.monotonic() + 10
    while three.locks():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def test_the_lock_of_a_dead_controller_ends_by_the_servers_own_clocks(three):
    three.locked()
    for name in "abc":
        os.utime(three.top / name / "home.lock", (time.time() - 301,) * 2)
    three.locked().keep({})


def test_a_living_run_renews_its_lock(three, monkeypatch):
    monkeypatch.setattr(relay, "RENEWAL", 0.1)
    three.locked()
    lock, deadline = three.top / "a/home.lock", time.monotonic() + 10
    os.utime(lock, (0, 0))
    while lock.stat().st_mtime == 0:
        assert time.monotonic() < deadline
        time.sleep(0.05)


def test_three_servers_become_one_and_the_others_keep_nothing(three):
    store = three.locked()
    store.keep(members("a"))
    store.forget(["b", "c"])
    store.keep({"goes": "on"})
    store.release()
    assert [path.name for path in three.top.glob("*/")] == ["a"]
    assert three.locked("a").state["record"]["goes"] == "on"


def test_nothing_is_written_where_nothing_has_changed(three):
    before = [path.stat().st_ino for path in sorted(three.top.glob("*/home.record"))]
    store = three.locked()
    store.keep(members("abc"))
    assert not store.run.changed
    assert [path.stat().st_ino for path in sorted(three.top.glob("*/home.record"))] == before
