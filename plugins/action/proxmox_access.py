# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module. In the role `proxmox_host` it takes what a cluster needs from the variables, and prepares package
repositories and storages as well."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils._cluster.spec.check import spec_errors
from ..module_utils._cluster.spec.normal import normalise
from ..module_utils._common.values import errors_text, plain, problem
from ..module_utils._proxmox.api.privileges import needs_of
from ..plugin_utils import role_options
from ..plugin_utils.failures import reports_failures

LISTS = ("storages", "image_storages", "bridges", "nodes")
SAME = ("state", "user", "regenerate", "download", "node_status", "delete_images", "snapshots")


def _resolved(file: str) -> str | None:
    """A user means the folder that the command was given in."""
    return str(Path(file).expanduser().resolve()) if file else None


class ActionModule(ActionBase):
    @reports_failures
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        self.variables = task_vars
        if "cluster" in self._task.args:
            return {**result, **self._module("proxmox_access")}
        cluster, needs = self._needs()
        options = role_options.role_options(self, task_vars)
        needs.update({name: list(dict.fromkeys([*needs[name], *(options[name] or [])])) for name in LISTS})
        access = {name: options[name] for name in SAME} | {name: needs[name] for name in ("pool", "mappings", *LISTS)}
        access["token_file"] = _resolved(options["token_file"])
        # What can be refused is refused before anything is changed; that is why the token comes first. Its secret is in
        # the file at once, so what fails later loses nothing.
        steps = [("proxmox_access", {**access, "cluster": cluster, "token": options["token"] or None})]
        # A driver may still work with its token where these variables don't name it; so only `absent` takes it.
        volumes = needs["volumes"] or (needs["storages"] if options["state"] == "absent" else [])
        if volumes:
            driver = {name: access[name] for name in ("state", "user", "regenerate", "pool")}
            driver.update(cluster=cluster, token=f"{options['token'] or cluster}-volumes", volumes=volumes)
            steps.append(("proxmox_access", {**driver, "token_file": _resolved(options["storage_token_file"])}))
        if options["state"] == "present":
            steps += self._preparations(options, needs)
        changes: list[str] = []
        diffs: list[Any] = []
        for name, args in steps:
            done = self._module(name, **args)
            if done.get("failed"):
                return {**result, **done}
            changes += done.get("changes", [])
            diffs += done["diff"] if isinstance(done.get("diff"), list) else [done.get("diff") or {}]
            result = {**done, **result, **({"storage_token_file": done.get("token_file")} if "volumes" in args else {})}
        lacks = ", ".join(f"{each['privilege']} on {each['path']}" for each in result.get("missing_privileges") or [])
        if lacks:
            raise AnsibleActionFail(
                f"The token {result['token']} lacks, in spite of what was granted: {lacks}. An entry of somebody else "
                "in the access control lists takes it away; NoAccess is the usual one."
            )
        return {**result, "changes": changes, "changed": bool(changes), "diff": diffs}

    def _module(self, name: str, /, **args: Any) -> dict[str, Any]:
        args = {**self._task.args, **{key: value for key, value in args.items() if value is not None}}
        return self._execute_module(f"slipway.cluster.{name}", module_args=args, task_vars=self.variables)

    def _needs(self) -> tuple[str, dict[str, Any]]:
        """The cluster's name, and what its specification needs of Proxmox VE."""
        names = [name for name in self.variables if re.match("slipway_[^_]", name) and name != "slipway_proxmox_api"]
        given = {name: plain(self._templar.template(self.variables[name])) for name in names}
        # Of the other slipway_ variables nothing is needed here, and they may not be written yet.
        ours = re.compile(r"(slipway_cluster|slipway_proxmox)([.\[]|$)")
        errors = [each for each in spec_errors(given) if ours.match(each["path"])]
        errors += role_options.role_errors(self, self.variables, [])
        needs = needs_of(normalise(given))
        if not needs["pool"]:
            what = "it is missing, and the token gets its rights on the pool of the cluster's machines alone"
            fix = f"name one, such as {given.get('slipway_cluster') or 'prod'}; it is made when it does not exist"
            errors.append(problem("slipway_proxmox.pool", what, fix))
        if errors:
            raise AnsibleActionFail(errors_text(errors))
        storage = normalise(given)["storage"]["proxmox"]["storage"]
        return given["slipway_cluster"], {**needs, "volumes": [storage] if storage else []}

    def _preparations(self, options: dict[str, Any], needs: dict[str, Any]) -> list[tuple[str, dict[str, Any]]]:
        wanted = options["repositories"]
        repositories = {
            "nodes": needs["nodes"],
            "enterprise": wanted == "enterprise",
            "no_subscription": wanted == "no-subscription",
            "ceph": options["ceph"],
        }
        contents = [(name, options["image_content"]) for name in needs["image_storages"]]
        contents += [(name, ["images"]) for name in dict.fromkeys([*needs["storages"], *needs["volumes"]])]
        steps = [("proxmox_storage", {"storage": name, "content": content}) for name, content in contents]
        return steps if wanted == "unchanged" else [("proxmox_repositories", repositories), *steps]
