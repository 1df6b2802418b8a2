# SPDX-License-Identifier: GPL-3.0-or-later
"""The module awx_objects in this process, against the stand-in for AWX."""

from __future__ import annotations

import contextlib
import copy
import typing as t

from ansible_collections.slipway.cluster.plugins.module_utils._awx.definition import definition

from tests.functional.pve_modules.helpers import Lab, Result
from tests.lab.awx.keys import private_key
from tests.lab.awx.server import TOKEN, Server

KEY = private_key()
SECRET = "5e1f0000-0000-4000-8000-00000000ab1e"
PROJECT = "https://git.example.com/platform/prod.git"
OPTIONS: dict[str, t.Any] = {
    "cluster": "prod",
    "classes": ["lb", "server", "agent"],
    "organization": "Platform",
    "operators": "prod operators",
    "admins": "prod admins",
    "operators_may_ask": False,
    "approval_timeout": "86400",
    "image": "registry.example.com/slipway-ee:1",
    "image_credential": "",
    "project_url": PROJECT,
    "project_branch": "main",
    "project_credential": "",
    "playbook": "slipway.yml",
    "inventory_path": "inventory",
    "proxmox": {"host": "pve1.example.com", "user": "slipway@pve", "token_id": "ci", "port": 8006, "insecure": False},
    "ssh_credential": "",
    "ssh_user": "admin",
    "credentials": [],
    "notification": {},
    "notification_secrets": [],
    "backup_dir": "",
    "schedules": {},
}
SECRETS = {"credential prod Proxmox VE": {"token_secret": SECRET}, "credential prod SSH": {"ssh_key_data": KEY}}
SERVER_TOLD = ("id", "status", "kind", "managed", "namespace", "pending_deletion")


class Awx(Lab):
    """`run` and its friends know the address and the token."""

    def __init__(self, server: Server) -> None:
        self.server = server

    def connection(self) -> dict[str, t.Any]:
        return {"controller_host": self.server.url, "controller_oauthtoken": TOKEN}

    def log(self) -> list[dict[str, t.Any]]:
        return [{"method": method, "path": path} for method, path in self.server.requests]

    def converge(self, check: bool = False, **changes: t.Any) -> Result:
        """The whole cluster, with some options changed."""
        return self.run("awx_objects", check, **self.arguments(**changes))

    def arguments(self, secrets: t.Any = None, renew_secrets: bool = False, **changes: t.Any) -> dict[str, t.Any]:
        return {
            "owner": "prod",
            "objects": definition({**OPTIONS, **changes}),
            "secrets": SECRETS if secrets is None else secrets,
            "renew_secrets": renew_secrets,
        }

    def records(self, path: str) -> dict[str, dict[str, t.Any]]:
        return {each["name"]: each for each in self.server.state.records[path].values()}

    @contextlib.contextmanager
    def no_writes(self) -> t.Iterator[None]:
        before = len(self.server.writes)
        yield
        assert self.server.writes[before:] == []

    def picture(self) -> t.Any:
        """All that there is, with names in place of numbers, so that two servers can be compared."""
        state = self.server.state
        names = {
            key: f"{path} {each.get('name') or each.get('identifier')} {each.get('object', '')}"
            for path, records in state.records.items()
            for key, each in records.items()
        }
        for key, each in state.records["workflow_job_template_nodes"].items():
            names[key] = f"step {each['identifier']} of {names[each['workflow_job_template']]}"
        for key, each in state.records["roles"].items():
            names[key] = f"{each['role_field']} on {names[each['object'][1]]}"
        found: dict[str, t.Any] = {}
        for path, records in state.records.items():
            for key, each in records.items():
                plain = {
                    name: value for name, value in copy.deepcopy(each).items() if name not in (*SERVER_TOLD, "object")
                }
                found[names[key]] = {
                    # A text that was cleared is as good as one that was never set.
                    name: names.get(value, value)
                    if type(value) is int and value > 9
                    else None
                    if value == ""
                    else value
                    for name, value in plain.items()
                } | {"survey": state.surveys.get(key), "secrets": state.secrets.get(key) or {}, "path": path}
        for (_path, key, name), related in state.relations.items():
            if related:
                found[f"{names[key]} {name}"] = sorted(names[each] for each in related)
        return found
