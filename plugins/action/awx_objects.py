# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module. In the role `awx` it describes the objects of a cluster first, from the role's options."""

from __future__ import annotations

import os
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils._awx.client import AwxError
from ..module_utils._awx.settings import Settings
from ..module_utils._common.values import errors_text
from ..plugin_utils import role_options
from ..plugin_utils.failures import reports_failures


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        args = dict(self._task.args)
        if "owner" not in args:
            args.update(self._describe(task_vars))
        result.update(self._execute_module(module_args=args, task_vars=task_vars))
        return result

    def _describe(self, variables: dict[str, Any]) -> dict[str, Any]:
        options = role_options.role_options(self, variables)
        gone = options["state"] == "absent"
        needed = ["slipway_cluster", *([] if gone else ["awx_project_url", "awx_image"])]
        errors = role_options.role_errors(self, variables, needed)
        settings = Settings(options, os.environ)
        errors += [] if gone else settings.problems()
        if errors:
            raise AnsibleActionFail(errors_text(errors))
        common = {"owner": options["slipway_cluster"], **{key: options[key] for key in ("state", "renew_secrets")}}
        try:
            return common if gone else {**common, "objects": settings.objects(), "secrets": settings.secrets()}
        except AwxError as error:
            raise AnsibleActionFail(str(error)) from error
