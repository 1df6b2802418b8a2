# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure which code of plugins/ and which tasks run, in every process that a test starts.

tests/tools/stages creates a data directory for each stage and exports its path as SLIPWAY_COVERAGE. A .pth file in a
Python environment starts recorder.py in each process of that environment, and report.py evaluates the data with
coverage.py. This module needs only the standard library.

The data directory holds:
    recorder.py, callback/, hook.pth    copies of the recorders, readable by every user
    arcs/                               executed line transitions, one file per source file and user ID
    events/                             tasks and playbooks that ran, one file per user ID
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

HERE = Path(__file__).resolve().parent
VARIABLE = "SLIPWAY_COVERAGE"
HOOK_FILE = "slipway_coverage.pth"
MACHINE_DIRECTORY = "/opt/lab-coverage"


def hook(directory_expression: str) -> str:
    """Return the text of a .pth file that starts the recorder if the data directory exists.

    `directory_expression` is Python source for the directory's path. It may evaluate to None.
    """
    return (
        f"import os, importlib.machinery as machinery; data = {directory_expression}; "
        "data and os.access(data + '/recorder.py', os.R_OK) and "
        "exec(machinery.SourceFileLoader('recorder', data + '/recorder.py').get_code('recorder'), {'DATA': data})\n"
    )


# For the environments of the tests themselves, which are used with and without measurement.
ENVIRONMENT_HOOK = hook(f"os.environ.get({VARIABLE!r})")


def prepare(data_directory: Path) -> None:
    """Fill an empty directory so that processes of any user can record into it."""
    data_directory.chmod(0o755)
    for name, mode in (("callback", 0o755), ("arcs", 0o777), ("events", 0o777)):
        (data_directory / name).mkdir()
        (data_directory / name).chmod(mode)
    shutil.copy(HERE / "recorder.py", data_directory)
    shutil.copy(HERE / "task_recorder.py", data_directory / "callback")
    (data_directory / "hook.pth").write_text(hook(repr(MACHINE_DIRECTORY)))
    for name in ("recorder.py", "callback/task_recorder.py", "hook.pth"):
        (data_directory / name).chmod(0o644)


def instrument(venv: Path, data_directory: Path | None = None) -> None:
    """Measure every process of a virtual environment, whatever its user, variables and Ansible configuration.

    The collection may be installed anywhere. `data_directory` comes from prepare() and defaults to that of the running
    stage. Outside of a measured stage, this function does nothing.
    """
    directory = data_directory or os.environ.get(VARIABLE)
    if not directory:
        return
    (site_packages,) = venv.glob("lib/python3*/site-packages")
    (site_packages / HOOK_FILE).write_text(hook(repr(str(directory))))
    (site_packages / HOOK_FILE).chmod(0o644)


def nspawn_options() -> list[str]:
    """Return the options of systemd-nspawn that measure modules on a Debian machine; none outside a measured stage."""
    directory = os.environ.get(VARIABLE)
    if not directory:
        return []
    return [
        f"--bind={directory}:{MACHINE_DIRECTORY}",
        f"--bind-ro={directory}/hook.pth:/usr/lib/python3/dist-packages/{HOOK_FILE}",
    ]
