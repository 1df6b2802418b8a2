# SPDX-License-Identifier: GPL-3.0-or-later
"""The shell that runs the documented commands must not hide a failure or lend the user anything."""

from __future__ import annotations

import io
import os
import sys
from pathlib import Path

import pytest

from tests.blackbox.artifacts import Artifacts
from tests.blackbox.pages import TOP
from tests.blackbox.user import CommandError, User


@pytest.fixture
def user(tmp_path, monkeypatch):
    monkeypatch.setenv("ANSIBLE_CONFIG", str(TOP / "ansible.cfg"))
    monkeypatch.setenv("PROXMOX_HOST", "pve1.example.com")
    artifacts = Artifacts(Path(sys.executable).resolve(), tmp_path, "", tmp_path / "unused.tar.gz")
    with User(artifacts, echo=io.StringIO()) as session:
        yield session


def test_the_user_starts_with_nothing(user):
    names = set(user.query("compgen -e").split())
    assert names - {"PWD", "OLDPWD", "SHLVL"} == {"HOME", "LANG", "PATH", "PIP_FIND_LINKS", "PIP_NO_INDEX"}
    assert user.query("ls -A") == ""
    assert not Path(user.query("pwd")).is_relative_to(TOP)


def test_state_carries_over_until_a_new_shell(user):
    user.run("mkdir project && cd project; export NAME=value")
    assert user.query('echo "$NAME $PWD"') == f"value {user.home}/project"
    user.new_shell()
    assert user.query('echo "$NAME $PWD"') == str(user.home)


@pytest.mark.parametrize("command", ["false", "false; true", "false && true", "true && false", "if then", "exit 3"])
def test_a_failure_is_reported(user, command):
    with pytest.raises(CommandError):
        user.run(command)


def test_a_result_has_the_code_and_both_streams(user):
    result = user.run("echo out; printf err >&2; (exit 3)", check=False)
    assert (result.code, result.output) == (3, "out\nerr")


def test_a_command_that_hangs_is_stopped(user):
    with pytest.raises(CommandError, match="did not finish"):
        user.run("sleep 60", timeout=0.5)


def test_typed_secrets_are_not_shown(user):
    user.run("read -rs PASSWORD; export PASSWORD    # a comment", typed="it's secret")
    assert user.query("printenv PASSWORD") == "it's secret"
    assert "secret" not in user.echo.getvalue()


@pytest.mark.host
def test_root_becomes_an_unprivileged_user_without_changing_the_host(user):
    assert os.geteuid() == 0
    assert user.query("id -un") == "newuser"
    assert user.query("python3 -c 'import os, pwd; print(pwd.getpwuid(os.getuid()).pw_dir)'") == str(user.home)
    assert "newuser" not in Path("/etc/passwd").read_text()
