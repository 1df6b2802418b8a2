# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import dataclasses
import datetime
import os

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common import record as r
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import Refused
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox import run_lock

HERE = r.Controller("control1", "boot-1", "pid:[1]", 100, 5000)
NOW = datetime.datetime(2026, 1, 1, 12, 0, 0, tzinfo=datetime.timezone.utc)


def lock(**changes):
    controller = {"host": "other", "boot_id": "boot-2", "pid_ns": "pid:[1]", "pid": 7, "start": 1}
    return {
        "holder": "other",
        "job": "site",
        "since": "2026-01-01T11:00:00Z",
        "expires": "2026-01-01T12:30:00Z",
        "nonce": "abc",
        "controller": controller,
        **changes,
    }


def alive(_controller, _here):
    return False


def dead(_controller, _here):
    return True


def test_a_held_lock_says_who_since_when_and_for_what():
    problem = r.lock_problem(lock(), HERE, NOW, gone=alive)
    assert problem == "the run lock is held by other since 2026-01-01T11:00:00Z for site"
    refusal = r.refusal("prod", problem, lock())
    assert "12:30:00Z" in str(refusal) and "slipway_break_lock=abc" in str(refusal)
    assert refusal.details()["lock"]["job"] == "site"


@pytest.mark.parametrize(
    "case",
    [
        {"lock": None},
        {"lock": {}},
        {"lock": lock(expires="2026-01-01T11:59:59Z")},
        {"lock": lock(expires="nonsense")},
        {"lock": lock(), "nonce": "abc"},
        {"lock": lock(), "break_lock": "abc"},
        {"lock": lock(), "gone": dead},
    ],
)
def test_when_the_lock_can_be_had(case):
    assert r.lock_problem(case.pop("lock"), HERE, NOW, **{"gone": alive, **case}) is None


@pytest.mark.parametrize("case", [{"nonce": "xyz"}, {"break_lock": "xyz"}, {"nonce": ""}, {"break_lock": None}])
def test_a_wrong_nonce_does_not_help(case):
    assert r.lock_problem(lock(), HERE, NOW, gone=alive, **case)
    assert r.lock_problem(lock(nonce=None), HERE, NOW, gone=alive, **case)


class Proc:
    """A made-up /proc."""

    def __init__(self, path):
        self.path = path
        (path / "sys/kernel/random").mkdir(parents=True)
        (path / "sys/kernel/random/boot_id").write_text("boot-1\n")

    def add(self, pid, parent, start, *arguments, state="S"):
        (self.path / str(pid)).mkdir()
        fields = [state, str(parent), *["0"] * 17, str(start), "0"]
        (self.path / str(pid) / "stat").write_text(f"{pid} (a) b) {' '.join(fields)}\n")
        (self.path / str(pid) / "cmdline").write_bytes(b"\0".join(argument.encode() for argument in arguments) + b"\0")


@pytest.fixture
def proc(tmp_path):
    found = Proc(tmp_path)
    found.add(1, 0, 1, "/sbin/init")
    found.add(50, 1, 20, "bash")
    return found


def test_the_run_is_the_topmost_playbook(proc):
    proc.add(100, 50, 30, "/usr/bin/python3", "/opt/venv/bin/ansible-playbook", "site.yml")
    proc.add(101, 100, 40, "/usr/bin/python3", "/opt/venv/bin/ansible-playbook", "site.yml")
    proc.add(102, 101, 50, "/bin/sh", "-c", "python3 module")
    proc.add(103, 102, 60, "python3", "module")
    found = r.find_controller(proc.path, 103)
    assert (found.pid, found.start, found.boot_id) == (100, 30, "boot-1")


def test_an_ad_hoc_command_is_a_run_too(proc):
    proc.add(100, 50, 30, "python3", "/usr/bin/ansible", "localhost", "-m", "x")
    proc.add(101, 100, 40, "python3", "module")
    assert r.find_controller(proc.path, 101).pid == 100


def test_without_ansible_it_is_the_parent(proc):
    proc.add(100, 50, 30, "pytest")
    proc.add(101, 100, 40, "python3", "module")
    assert r.find_controller(proc.path, 101).pid == 100


def test_dead_only_when_certain(proc):
    proc.add(100, 50, 30, "ansible-playbook")
    proc.add(200, 50, 31, "ansible-playbook", state="Z")
    here = r.Controller("control1", "boot-1", "pid:[1]", 300, 1)
    mine = {"host": "control1", "boot_id": "boot-1", "pid_ns": "pid:[1]"}
    assert not r.is_gone({**mine, "pid": 100, "start": 30}, here, proc.path)
    assert r.is_gone({**mine, "pid": 100, "start": 29}, here, proc.path)  # the number was given to another process
    assert r.is_gone({**mine, "pid": 150, "start": 30}, here, proc.path)
    assert r.is_gone({**mine, "pid": 200, "start": 31}, here, proc.path)  # a zombie works no more
    for elsewhere in ({"host": "x"}, {"boot_id": "x"}, {"pid_ns": "x"}):
        assert not r.is_gone({**mine, **elsewhere, "pid": 150, "start": 30}, here, proc.path)
    assert not r.is_gone({}, here, proc.path)
    # /proc may be mounted so that it shows nobody else's processes, not even the first one.
    (proc.path / "1/stat").unlink()
    assert not r.is_gone({**mine, "pid": 150, "start": 30}, here, proc.path)


def test_values_are_merged_and_removed():
    record = {"cluster": "prod", "a": 1, "b": 2}
    assert r.merge_values(record, {"a": 3, "b": None, "c": {"d": 1}}) == {"cluster": "prod", "a": 3, "c": {"d": 1}}
    with pytest.raises(Refused, match="lock belongs to the record"):
        r.merge_values(record, {"lock": {}})


def test_the_record_survives_its_storage():
    record = {"cluster": "prod", "x": "ä\n", "n": [1, {"y": None}]}
    assert run_lock.load(run_lock.dump(record) + "\n", "VM 1") == record
    with pytest.raises(Refused, match="8192"):
        run_lock.dump({"x": "y" * 9000})
    with pytest.raises(Refused, match="no cluster record"):
        run_lock.load("hello", "VM 1")
    with pytest.raises(Refused, match="not an object"):
        run_lock.load("[]", "VM 1")


def test_moments_round_trip():
    assert r.parse_moment(r.stamp(NOW)) == NOW


def test_without_proc_ps_tells_the_same(tmp_path):
    """As on macOS."""
    nowhere = tmp_path / "none"
    here, there = r.read_process(r.Path("/proc"), os.getpid()), r.read_process(nowhere, os.getpid())
    assert there.parent == here.parent and there.arguments[0] == here.arguments[0]
    found = r.find_controller(nowhere)
    mine = dataclasses.asdict(found)
    assert not r.is_gone(mine, found, nowhere)
    assert r.is_gone({**mine, "start": "Thu Jan 1 00:00:00 1970"}, found, nowhere)
    assert r.is_gone({**mine, "pid": 1 << 22}, found, nowhere)


def test_blanks_in_the_path_of_ansible(tmp_path, monkeypatch):
    folder = "/Users/x/My Own Cluster/bin"
    shown = f" 1 S Thu Dec 17 06:00:00 2026 {folder}/python {folder}/ansible-playbook site.yml"
    monkeypatch.setattr(r.subprocess, "run", lambda *_args, **_more: r.subprocess.CompletedProcess([], 0, shown))
    assert r.read_process(tmp_path / "none", 7).arguments == ["ansible-playbook"]
