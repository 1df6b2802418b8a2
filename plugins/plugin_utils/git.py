# SPDX-License-Identifier: GPL-3.0-or-later
"""Try a git repository from the controller, with nothing but the key that the cluster is going to have."""

from __future__ import annotations

import base64
import os
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..module_utils._cluster.spec.check_addons import is_ssh
from ..module_utils._common.values import Problem, problem

SECONDS = 120
# git's words -> the key of slipway_gitops to look at, and the way out.
TROUBLES = {
    "Remote branch": ("source.branch", "name a branch that it has"),
    "Host key verification": ("known_hosts", "paste what ssh-keyscan prints for this server"),
    "Permission denied": ("key", "give the repository this key's public half as a deploy key"),
    "could not read Username": ("key", "set a token that may read the repository, and its user"),
    "Authentication failed": ("key", "set a token that may read the repository, and its user"),
}


def _environment(wish: Mapping[str, Any], key: str, folder: Path) -> dict[str, str]:
    """The user's own agent, keys and helpers would open doors that stay shut to the cluster."""
    found = {**os.environ, "LC_ALL": "C", "GIT_TERMINAL_PROMPT": "0", "GIT_ASKPASS": "", "SSH_ASKPASS": ""}
    found.update(GIT_CONFIG_GLOBAL=os.devnull, GIT_CONFIG_NOSYSTEM="1", HOME=str(folder))
    if is_ssh(wish["source"]["url"]):
        for name, text in {"key": key, "known_hosts": wish["known_hosts"]}.items():
            (folder / name).touch(mode=0o600)
            (folder / name).write_text(f"{text}\n", encoding="utf-8")
        options = ["BatchMode=yes", "IdentitiesOnly=yes", "IdentityAgent=none", "StrictHostKeyChecking=yes"]
        options += [f"UserKnownHostsFile={folder}/known_hosts", "GlobalKnownHostsFile=/dev/null", "ConnectTimeout=15"]
        command = ["ssh", "-F", os.devnull, "-i", f"{folder}/key", *(f"-o{each}" for each in options)]
        found["GIT_SSH_COMMAND"] = shlex.join(command)
    elif key:
        header = "Authorization: Basic " + base64.b64encode(f"{wish['user']}:{key}".encode()).decode()
        found.update(GIT_CONFIG_COUNT="1", GIT_CONFIG_KEY_0="http.extraHeader", GIT_CONFIG_VALUE_0=header)
    return found


def find_repository_error(wish: Mapping[str, Any], key: str, path: str, private: Path) -> list[Problem]:
    """What is wrong with the source of slipway_gitops; private is a folder that only this run reads."""
    url, branch = wish["source"]["url"], wish["source"]["branch"]
    if not shutil.which("git"):
        return [problem("slipway_gitops", "the controller has no git to try the repository with", "install it")]
    with tempfile.TemporaryDirectory(dir=private) as folder:
        environment = _environment(wish, key, Path(folder))

        def git(*arguments: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run(  # noqa: S603 - no shell
                ["git", *arguments], cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True,  # noqa: S607
                text=True, timeout=SECONDS, check=False,
            )  # fmt: skip

        try:
            done = git("clone", "-q", "--bare", "--depth=1", "--filter=blob:none", f"--branch={branch}", "--", url, "r")
            said = " ".join(done.stderr.partition("Please make sure")[0].split()).rstrip(".") if done.returncode else ""
        except subprocess.TimeoutExpired:
            said = f"no answer in {SECONDS} s"
        if said:
            usual = ("source.url", "correct it; the controller has to reach it, and so have the pods")
            where, fix = next((each for words, each in TROUBLES.items() if words in said), usual)
            return [problem(f"slipway_gitops.{where}", f"{url}: {said}", fix)]
        inside = git("-C", "r", "ls-tree", "-d", "--name-only", f"HEAD:{path}")
        if inside.returncode:
            there = ", ".join(git("-C", "r", "ls-tree", "-d", "--name-only", "HEAD").stdout.split()) or "no folder"
            return [problem("slipway_gitops.source.path", f"{branch} has no folder {path}", f"its top has {there}")]
        if wish["tool"] == "argocd" and not inside.stdout:
            words = f"{path or 'its top'} has no folders, and Argo CD gets an application for each"
            return [problem("slipway_gitops.source.path", words, "name the folder above the applications")]
    return []
