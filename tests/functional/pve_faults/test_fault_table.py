# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault against each module that writes: what it says, whom it leaves alone, and that another run mends it."""

from __future__ import annotations

import re
import time
import typing as t

import pytest

from tests.functional.pve_faults import cases, document
from tests.functional.pve_faults.cases import CASES, Case
from tests.functional.pve_faults.faults import FAULTS, Expected, Fault
from tests.functional.pve_modules.helpers import Lab, Result

# Each fault with every third of its modules, shifted from fault to fault; the others are for the long run.
PAIRS = [
    pytest.param(case, fault, id=f"{case.name} - {fault.name}", marks=[pytest.mark.long] if (row + column) % 3 else [])
    for row, fault in enumerate(FAULTS)
    for column, case in enumerate(case for case in CASES if fault.applies(case))
]


def test_the_guide_tells_the_same() -> None:
    assert document.PATH.read_text() == document.render(), "run: python -m tests.functional.pve_faults.document"


@pytest.mark.parametrize(("case", "fault"), PAIRS)
def test_fault(lab: Lab, case: Case, fault: Fault) -> None:
    case.prepare(lab)
    before = cases.picture(lab)
    expected = fault.of(case)
    with lab.watch() as seen:
        extra = fault.inject(lab, case) or {}
        started = time.monotonic()
        result = run(lab, case, extra)
        seconds = time.monotonic() - started
    fault.undo(lab)
    lab.sim.faults()

    judge(result, case, expected)
    assert seconds < expected.seconds
    assert cases.picture(lab) == before
    touched = {entry["path"] for entry in seen if entry["method"] != "GET"}
    assert not any(f"/qemu/{stranger}" in path for path in touched for stranger in cases.STRANGERS), touched

    if expected.mends:
        mended = run(lab, case, {})
        assert not mended.failed, mended["msg"]
        assert case.done(lab), cases.ours(lab)
        with lab.only_reads():
            settled = lab.ok(case.module, **(case.settled or case.options))
        assert not settled["changed"]
    assert cases.picture(lab) == before


def run(lab: Lab, case: Case, extra: t.Mapping[str, t.Any]) -> Result:
    return lab.run(case.module, **{**case.options, **extra})


def judge(result: Result, case: Case, expected: Expected) -> None:
    """The module got over it, or failed with all that a user needs."""
    if expected.kind is None:
        assert not result.failed, result["msg"]
        if expected.warns:
            assert expected.warns in str(result["warnings"])
        return
    assert result.failed, result
    assert "Traceback" not in result["msg"]
    for word in expected.words:
        assert word in result["msg"], result["msg"]
    if "failed_vms" in result:
        failed = [entry for entry in result["results"] if entry["error"]]
        if not expected.all_fail:
            assert [entry["name"] for entry in failed] == [cases.NAME], result["msg"]
        errors = [entry["error"] for entry in failed]
    else:
        errors = [result["error"]]
    for error in errors:
        assert error["kind"] == expected.kind, error
        assert error["words"] and error["way_out"], error
    assert re.search(r"Unable to \w+", result["msg"]), result["msg"]
