# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's try of a repository, against git's own server."""

from __future__ import annotations

import threading

import pytest
from ansible_collections.slipway.cluster.plugins.plugin_utils.git import find_repository_error

from tests.lab import git_server


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    folder = tmp_path_factory.mktemp("git")
    (folder / "work/apps/web").mkdir(parents=True)
    (folder / "work/apps/web/web.yaml").write_text("{}")
    git_server.push(folder / "work", folder / "private.git")
    server = git_server.make_server(folder, "127.0.0.1", 0)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"http://127.0.0.1:{server.server_address[1]}"
    server.shutdown()


@pytest.mark.parametrize(
    ("changes", "path", "words"),
    [
        ({}, None, ""),
        ({"folder": ""}, None, ""),
        ({"key": ""}, "key", "could not read Username"),
        ({"key": "wrong-token"}, "key", "set a token"),
        ({"name": "private-other.git"}, "source.url", "not found"),
        ({"branch": "master"}, "source.branch", "master"),
        ({"folder": "aps"}, "source.path", "its top has apps"),
        ({"folder": "apps/web", "tool": "argocd"}, "source.path", "has no folders"),
        ({"url": "http://127.0.0.1:1/a.git"}, "source.url", "onnect"),
        ({"url": "ssh://git@127.0.0.1:1/a.git"}, "source.url", "Connection refused"),
    ],
)
def test_each_mistake_names_its_variable(url, tmp_path, changes, path, words):
    given = {
        "key": git_server.TOKEN,
        "name": "private.git",
        "branch": "main",
        "folder": "apps",
        "tool": "flux",
        **changes,
    }
    source = {"url": given.get("url") or f"{url}/{given['name']}", "branch": given["branch"]}
    wish = {"tool": given["tool"], "source": source, "user": git_server.USER, "known_hosts": ""}
    found = find_repository_error(wish, given["key"], given["folder"], tmp_path)
    assert [each["path"] for each in found] == ([f"slipway_gitops.{path}"] if path else [])
    assert words in str(found) and git_server.TOKEN not in str(found)
    assert list(tmp_path.iterdir()) == []
