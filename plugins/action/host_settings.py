# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hands the module the options of the role that it is in, and installs the packages that the module misses."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from ansible.plugins.action import ActionBase
from jinja2 import Environment, FileSystemLoader, StrictUndefined

from ..module_utils._cluster import loadbalancer
from ..plugin_utils.failures import reports_failures
from ..plugin_utils.role_options import role_options


def split_login(url: str) -> tuple[str, list[str]]:
    """A URL without its user and password, and these two, if it has any, in clear."""
    parts = urlsplit(url)
    if "@" not in parts.netloc:
        return url, []
    login = [unquote(each or "") for each in (parts.username, parts.password)]
    return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl(), login


def renderer(folder: str) -> Callable[[str, Mapping[str, Any]], str]:
    """Renders the templates of a folder by name, as Ansible would."""
    jinja = Environment(
        loader=FileSystemLoader(folder), trim_blocks=True, keep_trailing_newline=True, undefined=StrictUndefined
    )
    return lambda name, values: jinja.get_template(f"{name}.j2").render(values)


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        self.variables, role = task_vars, task_vars["role_name"]
        options, login = role_options(self, task_vars), []
        if self._task.args.get("absent"):
            options = {"absent": True}
        elif role == "loadbalancer":
            result.update(self._look_around(options))
            if not result.get("failed"):
                render = renderer(f"{task_vars['role_path']}/templates")
                options = loadbalancer.texts(render, options, task_vars["inventory_hostname"], result)
                if "watch" in options:
                    options["watch"]["script"] = Path(task_vars["role_path"], "files/watch_api.py").read_text("utf-8")
        elif options.get("apt_proxy"):
            options["apt_proxy"], login = split_login(options["apt_proxy"])
        if not result.get("failed"):
            result.update(self._converge({"role": role, "options": options, "proxy_login": login}))
        if result.get("failed"):
            result["msg"] = f"{task_vars['inventory_hostname']}: {result.get('msg')}"
        return result

    def _module(self, module: str, /, **args: Any) -> dict[str, Any]:
        return self._execute_module(module_name=module, module_args=args, task_vars=self.variables)

    def _look_around(self, options: dict[str, Any]) -> dict[str, Any]:
        """What vip_info sees, or the reasons against it. For new back ends the network doesn't count."""
        if self._task.args.get("backends_only"):
            return self._module("slipway.cluster.vip_info", address=options["vip"])
        name = self.variables["inventory_hostname"]
        seen = self._module("slipway.cluster.vip_info", **loadbalancer.question(options, name))
        wrong = [] if seen.get("failed") else list(loadbalancer.problems(options, name, seen))
        if wrong:
            seen.update(failed=True, msg=f"It can't become a load balancer: {'; '.join(wrong)}.")
        return seen

    def _converge(self, args: dict[str, Any]) -> dict[str, Any]:
        done = self._module("slipway.cluster.host_settings", **args)
        missing = done.get("packages")
        if not missing or done.get("failed") or self._task.check_mode:
            return done
        installed = self._install(done["package_manager"], missing)
        if installed.get("failed"):
            return installed
        again = self._module("slipway.cluster.host_settings", **args, installed=True)
        changes = [f"install {', '.join(missing)}"] if installed.get("changed") else []
        again["changes"] = [*done["changes"], *changes, *again.get("changes", [])]
        return {**again, "changed": bool(again["changes"]), "diff": [*done["diff"], *again.get("diff", [])]}

    def _install(self, manager: str, names: list[str]) -> dict[str, Any]:
        if manager == "apt":
            options = {"update_cache": True, "install_recommends": False, "lock_timeout": 600}
            return self._module("ansible.builtin.apt", name=names, **options)
        done = self._module("ansible.builtin.dnf", name=names)
        if done.get("failed") and any(name.startswith("kernel-") for name in names):
            done["msg"] = (
                f"{done.get('msg')}. Where nobody has modules for the kernel that runs any more, install all updates "
                "(dnf upgrade), reboot the machine, and run this again."
            )
        return done
