# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulator agrees with the recordings kept here, and the comparison notices when it does not."""

from __future__ import annotations

import json
import os
import re
from pathlib import Path

import pytest

from tests.lab import replay

FIXTURES = sorted((Path(__file__).parent / "recordings").glob("*.jsonl"))
KNOWN = json.loads((Path(replay.__file__).parent / "replay_differences.json").read_text())
RECORDED = os.environ.get("SLIPWAY_PVE_RECORDINGS")


@pytest.mark.parametrize("path", FIXTURES, ids=lambda path: path.stem)
def test_agrees(path: Path) -> None:
    counts = replay.play(path, replay.part_of(path)[0], None, 1)
    assert counts.differences == []
    assert counts.agree == counts.total > 5


@pytest.mark.parametrize(
    ("key", "value"),
    [("status", 404), ("reason", "something else"), ("body", {"data": None, "message": "no such thing\n"})],
)
def test_a_wrong_answer_is_counted(tmp_path: Path, key: str, value: object) -> None:
    record = {
        "as": "ci@pve",
        "method": "GET",
        "path": "/pools/none",
        "params": None,
        "status": 500,
        "reason": "pool 'none' does not exist",
        "body": {"data": None, "message": "pool 'none' does not exist\n"},
    }
    path = tmp_path / "9.2-99-one.jsonl"
    path.write_text(json.dumps(record) + "\n")
    assert replay.play(path, "9.2", None, 0).agree == 1
    path.write_text(json.dumps({**record, key: value}) + "\n")
    counts = replay.play(path, "9.2", None, 0)
    assert (counts.agree, counts.total) == (0, 1)


def test_exit_status_says_whether_all_agreed(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert replay.main(["--pve", "9.2", str(FIXTURES[-1])]) == 0
    name, _, numbers = capsys.readouterr().out.strip().partition(" ")
    assert name == FIXTURES[-1].name
    agree, total = numbers.split("/")
    assert agree == total


def test_every_release_has_recordings_of_its_own() -> None:
    assert {replay.part_of(path)[0] for path in FIXTURES} == {"8.4", "9.1", "9.2"}


# Full recordings of real servers are not part of the repository. SLIPWAY_PVE_RECORDINGS names their directory.
if RECORDED:

    @pytest.mark.parametrize("path", sorted(Path(RECORDED).glob("*.jsonl")), ids=lambda path: path.stem)
    def test_differences_to_real_servers_are_known(path: Path) -> None:
        counts = replay.play(path, replay.part_of(path)[0], None, 0)
        unknown = [text for text in counts.differences if not any(re.search(item["request"], text) for item in KNOWN)]
        assert unknown == []
        assert counts.agree >= 0.95 * counts.total
