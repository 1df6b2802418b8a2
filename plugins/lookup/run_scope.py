# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: run_scope
version_added: 1.0.0
short_description: Start or end a playbook of this collection (internal)
description:
  - The playbooks of this collection use this lookup in the C(hosts) keyword of their first and last play. It is not
    meant for other playbooks.
  - At the start it checks C(--limit), C(--tags), C(--skip-tags), C(--start-at-task) and the inventory, and ends the
    process with an error if the playbook cannot honor them. It then lifts C(--limit), which the playbook applies
    itself, and gives localhost the cluster variables on which all hosts agree.
  - At the end it restores C(--limit) and the variables of localhost for the plays that follow.
author:
  - The slipway founders (@slipway)
options:
  _terms:
    description: V(enter) followed by the name of the playbook, or V(leave).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Start the playbook site
  hosts: "{{ query('slipway.cluster.run_scope', 'enter', 'site') }}"
  tasks: []
"""

RETURN = r"""
_raw:
  description: The host pattern of the play.
  type: list
  elements: str
"""

from typing import Any

from ansible import constants as C
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..module_utils._common.errors import SlipwayError
from ..plugin_utils import invocation

# What ansible-playbook returns when a task fails, as for every other error that a playbook reports.
EXIT_CODE = 2


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        if terms[0] == "leave":
            return [invocation.leave()]
        try:
            return [invocation.enter(str(terms[1]), self._templar)]
        except SlipwayError as error:
            # Ansible would bury the message of an exception in an error about the keyword `hosts`.
            message = f"[ERROR]: {error.words}\n{error.way_out}".strip()
            Display().display(message, color=C.COLOR_ERROR, stderr=True)
            raise SystemExit(EXIT_CODE) from error
