# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/faults.md from the table of faults. `python -m tests.functional.pve_faults.document` writes it."""

from __future__ import annotations

from pathlib import Path

from tests.functional.pve_faults.cases import CASES, Case
from tests.functional.pve_faults.faults import FAULTS, Fault

PATH = Path(__file__).resolve().parents[3] / "docs" / "faults.md"

HEAD = """<!-- SPDX-License-Identifier: GPL-3.0-or-later -->
<!-- Made by tests/functional/pve_faults/document.py from the table that the tests keep true. -->
# When Proxmox says no

What the modules do when something goes wrong on the way to Proxmox VE, on it, or beside it. Every line is a test: the
fault strikes the module's main write (or all of its requests), nobody else's VM is touched, and another run without the
fault brings everything to the wanted state; a third one writes nothing. A message names what was being done, the VM,
the server's words and the way out; the result's `error` has them apart, with a `kind` to decide by. `proxmox_vms` has
an `error` for each VM in `results`, and goes on with the others.

## What it means and what to do

| what happens | `kind` of the error | what it means | what to do |
|---|---|---|---|
"""

MATRIX = """
## Module by module

*goes on*: the module gets over it by itself. Otherwise the `kind` of its error. A dash: it can't happen there.

"""


def outcome(case: Case, fault: Fault) -> str:
    if not fault.applies(case):
        return "-"
    expected = fault.of(case)
    return f"`{expected.kind}`" if expected.kind else "goes on"


def render() -> str:
    lines = [HEAD.rstrip("\n")]
    for fault in FAULTS:
        kind = f"`{fault.expected.kind}`" if fault.expected.kind else "none: it goes on"
        lines.append(f"| {fault.name} | {kind} | {fault.means} | {fault.do} |")
    lines.append(MATRIX.rstrip("\n"))
    lines.append("")
    lines.append("| fault | " + " | ".join(f"{case.name} (`{case.module}`)" for case in CASES) + " |")
    lines.append("|---" * (len(CASES) + 1) + "|")
    for fault in FAULTS:
        lines.append(f"| {fault.name} | " + " | ".join(outcome(case, fault) for case in CASES) + " |")
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    PATH.write_text(render())
