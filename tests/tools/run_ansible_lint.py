# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ansible-lint without checking the syntax of each phase twice.

ansible-lint starts `ansible-playbook --syntax-check` for every playbook, and once more for every imported playbook.
The second check adds a minute and nothing else, because the check of a playbook includes those that it imports.
"""

from unittest import mock

from ansible_compat.runtime import Runtime
from ansiblelint.__main__ import _run_cli_entrypoint

with mock.patch.object(Runtime, "has_playbook", return_value=True):
    _run_cli_entrypoint()
