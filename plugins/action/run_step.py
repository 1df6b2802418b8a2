# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step of a run, decided in Python: see docs/architecture.md."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from jinja2 import UndefinedError

from ..plugin_utils import (
    backup,
    bake,
    begin,
    connect,
    end,
    finish,
    mirror,
    plan,
    pool,
    provision,
    status,
    tags,
    verbs,
    view,
)
from ..plugin_utils.failures import failure_message, reports_failures
from ..plugin_utils.run import Run, note_phase

# Each function that is defined there may be a step, by its own name. It changes the state of the run, which the task
# registers as slipway__run.
STEPS = {
    name: value
    for module in (backup, bake, begin, connect, end, finish, mirror, plan, pool, provision, status, tags, verbs)
    for name, value in vars(module).items()
    if getattr(value, "__module__", "") == module.__name__ and not name.startswith("_")
}
# These leave the state as it is, since many hosts may ask for them; their answers are results of the task.
ASIDE = {"phase": note_phase, "add_host": connect.add_host, "learn_host_keys": connect.learn_host_keys}


def _abort(run: Run) -> None:
    """Release the lock and remove the temporary files. A failure to do so must not hide the original error."""
    try:
        run.close()
    except Exception as error:
        Display().warning(f"The run lock could not be released and will expire: {error}")


class ActionModule(ActionBase):
    BYPASS_HOST_LOOP = True
    _requires_connection = False
    _supports_check_mode = True

    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        options = dict(self._task.args)
        name = options.pop("name")
        run = Run(self, task_vars or {})
        if name in ASIDE:
            result.update(ASIDE[name](run, **options) or {}, changed=False)
            # Up to 2.20, ansible-core acts on the result key add_host. Later releases need the method call instead.
            if "add_host" in result and hasattr(self, "add_host"):
                host = result.pop("add_host")
                self.add_host(host["host_name"], parent_group_names=host["groups"], host_vars=host["host_vars"])
            return result
        run.state.update(announcement="", telling=[], boot_entries=[], failure="")
        try:
            STEPS[name](run, **options)
            if "verb" in run.state:
                run.state.update(view.for_plays(run))
        except (AnsibleError, UndefinedError):
            _abort(run)
            raise
        except Exception as error:
            message = failure_message(error, self, run.vars)
            _abort(run)
            return {**result, "changed": run.changed, "failed": True, "msg": message}
        result.update(run.state, changed=run.changed, failed=False, _ansible_verbose_override=True)
        more = {"begun_phase": run.begun_phase, "diff": run.diffs, "warnings": run.warnings}
        return {**result, **{key: value for key, value in more.items() if value}}
