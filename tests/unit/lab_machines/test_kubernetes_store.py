# SPDX-License-Identifier: GPL-3.0-or-later
"""The store of prebuilt Kubernetes binaries."""

from __future__ import annotations

import functools
import gzip
from pathlib import Path

import pytest

from tests.lab.kubernetes import store
from tests.lab.machines.host import LabError


def test_the_path_does_not_depend_on_how_python_compresses(monkeypatch: pytest.MonkeyPatch) -> None:
    path = store.store_path()
    monkeypatch.setattr(gzip, "compress", functools.partial(gzip.compress, compresslevel=1))
    assert store.store_path() == path


def test_a_command_that_fails_is_told_with_its_last_words() -> None:
    with pytest.raises(LabError, match="^sh -c ended with 3: no space left$"):
        store.programs.run(["/bin/sh", "-c", "echo no space left >&2; exit 3"])


def test_a_part_that_was_complete_is_kept_after_a_break(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SLIPWAY_CACHE", str(tmp_path))
    made = []

    def make(name: str, fails: bool, target: Path) -> None:
        made.append(name)
        (target / name).touch()
        if fails:
            raise LabError("the network has gone")

    def recipe(fails: bool) -> dict:
        return {
            "first": store.Part("1", functools.partial(make, "first", False)),
            "second": store.Part("1", functools.partial(make, "second", fails)),
        }

    monkeypatch.setattr(store, "store_path", lambda: tmp_path / "store")
    monkeypatch.setattr(store, "recipe", lambda: recipe(True))
    with pytest.raises(LabError, match="the network has gone"):
        store.build(lambda _line: None)
    monkeypatch.setattr(store, "recipe", lambda: recipe(False))
    found = store.build(lambda _line: None)
    assert made == ["first", "second", "second"]
    assert sorted(path.name for path in found.glob("*/*")) == ["first", "second"]
