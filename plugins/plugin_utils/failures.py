# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn exceptions in action plugins into task results that a user can act on."""

from __future__ import annotations

import functools
import traceback
from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from jinja2 import UndefinedError

from ..module_utils._common.errors import SlipwayError, system_words
from .run import ModuleFailed, Refusal, Run, read_phases

RunMethod = Callable[..., dict[str, Any]]


def reports_failures(run_method: RunMethod) -> RunMethod:
    """Decorate ActionModule.run so that it returns a failed result for any exception that is not Ansible's own.

    The lock is not released here, because other hosts may still be at work. When the run ends, the lock is released
    and the temporary files are removed; see invocation.py.
    """

    @functools.wraps(run_method)
    def run(action: ActionBase, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        try:
            return run_method(action, tmp, task_vars)
        except (AnsibleError, UndefinedError):
            raise
        except Exception as error:
            return {"failed": True, "msg": failure_message(error, action, task_vars or {})}

    return run


def failure_message(error: Exception, action: ActionBase, task_vars: Mapping[str, Any]) -> str:
    """Return the message for an exception. For an unexpected one, also print the traceback with -vvv."""
    if isinstance(error, OSError):
        return f"{system_words(error)}."
    if isinstance(error, (Refusal, ModuleFailed, SlipwayError)):
        return str(error)
    task = action._task
    place = f"the task '{task.get_name()}'"
    if phase := _current_phase(action, task_vars):
        place = f"the phase {phase}, in {place}"
    # With no_log, the text of the exception may quote a secret.
    cause = type(error).__name__ if task.no_log else f"{type(error).__name__}: {error}"
    message = (
        f"Unexpected error in {place}: {cause}. This is a bug in slipway.cluster."
        " Hint: run the same command with -vvv to see the traceback, and include it in a bug report."
    )
    frames = "".join(traceback.format_tb(error.__traceback__))
    Display().vvv(f"Traceback (most recent call last):\n{frames}{cause}")
    if task.no_log:  # Ansible hides the result
        Display().warning(message)
    return message


def _current_phase(action: ActionBase, task_vars: Mapping[str, Any]) -> str:
    """Return the phase that began last. Empty for a role in the user's playbook, or if the phase cannot be read."""
    try:
        return read_phases(Run(action, task_vars))[-1]["name"]
    except (LookupError, OSError, ValueError):
        return ""
