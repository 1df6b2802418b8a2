# SPDX-License-Identifier: GPL-3.0-or-later
"""Run playbooks as users do, but without what the developer's environment sets for Ansible and Proxmox."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

TOP = Path(__file__).resolve().parent.parent


def module_result(output: str) -> dict[str, Any]:
    """Parse what a module printed, as the controller does."""
    result = json.loads(output)
    # Since ansible-core 2.22, a module lists its secrets here, and the controller removes the list.
    result.pop("_ansible_new_secrets", None)
    return result


def run_play(
    folder: Path,
    *arguments: str | Path,
    timeout: float = 120,
    env: Mapping[str, str] | None = None,
    **variables: object,
) -> subprocess.CompletedProcess[str]:
    """Run ansible-playbook in the folder, with the variables as extra vars, and env on top of the environment."""
    (folder / "vars.json").write_text(json.dumps(variables))
    clean = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PROXMOX_"))}
    ours = {"ANSIBLE_COLLECTIONS_PATH": str(TOP / "collections"), "ANSIBLE_NOCOLOR": "1"}
    return subprocess.run(
        [Path(sys.executable).parent / "ansible-playbook", "-e", "@vars.json", *arguments],
        cwd=folder, env={**clean, **ours, **(env or {})}, capture_output=True, text=True, timeout=timeout, check=False,
    )  # fmt: skip
