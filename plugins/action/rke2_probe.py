# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module, and fetches the page of its service from here: a node would answer itself, without the network."""

from __future__ import annotations

import http.client
from typing import Any
from urllib.parse import urlsplit

from ansible.plugins.action import ActionBase

from ..module_utils._node.member import Clock
from ..plugin_utils.failures import reports_failures

SECONDS = 60


def _fetch_page(url: str, nodes: list[str]) -> str:
    """Why none of the probe's pods answers at the URL; empty once one does."""
    clock = Clock(SECONDS, 0.5)
    while True:
        connection = http.client.HTTPConnection(urlsplit(url).netloc, timeout=3)
        try:
            connection.request("GET", "/")
            page = connection.getresponse().read(256).decode(errors="replace").strip()
            why = "" if page in nodes else "somebody else answers there"
        except (OSError, http.client.HTTPException) as error:
            why = str(error) or type(error).__name__
        finally:
            connection.close()
        if not why or not clock.tick():
            return why


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = {**super().run(tmp, task_vars), **self._execute_module(task_vars=task_vars)}
        if not result.get("url"):
            return result
        why = _fetch_page(result["url"], self._task.args["nodes"])
        ending = {**self._task.args, "probe": result["probe"], "stamps": {} if why else result["stamps"]}
        ended = self._execute_module(module_args=ending, task_vars=task_vars)
        if why:
            words = (
                f"A service got the address of {result['url']}, and the controller gets no page there in {SECONDS} s:"
                f" {why}. See that the switch, and Proxmox VE's IP filter, let nodes answer for other addresses than"
                " their own. slipway_verify.skip leaves checks out: address."
            )
            return {**result, "failed": True, "msg": words}
        page = f"a page through {urlsplit(result['url']).hostname}"
        return ended if ended.get("failed") else {**result, "passed": {**result["passed"], "address": page}}
