# SPDX-License-Identifier: GPL-3.0-or-later
"""What the Proxmox modules share: options, and a client of the API for their work."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ansible.module_utils.basic import AnsibleModule, env_fallback

from .._common.errors import missing_libraries
from .._common.module import end
from .._common.options import argument_spec, flag, option
from .api import session
from .api.client import Client, Connection, RetryPolicy


def _variable(name: str, description: str | list[str], kind: str = "str", **more: t.Any) -> dict[str, t.Any]:
    """An option that may come from the environment."""
    return option(description, kind, fallback=(env_fallback, [f"PROXMOX_{name}"]), **more)


CONNECTION = {
    "api_host": _variable(
        "HOST",
        "Name or address of a PVE node, or a list of them separated by commas. With several, the next one is tried "
        "when one does not take the connection.",
        required=True,
    ),
    "api_port": _variable("PORT", "Port of the API.", "int", default=8006),
    "api_user": _variable(
        "USER",
        "User with realm, for example V(slipway@pve). May be left out when O(api_token_id) is written as "
        "C(USER@REALM!TOKEN).",
    ),
    "api_password": _variable(
        "PASSWORD", "Password of the user. A token is better, since its rights can be limited.", no_log=True
    ),
    "api_token_id": _variable(
        "TOKEN_ID", "Name of the API token, with or without C(USER@REALM!) before it.", no_log=False
    ),
    "api_token_secret": _variable("TOKEN_SECRET", "Secret of the API token.", no_log=True),
    "validate_certs": _variable(
        "VALIDATE_CERTS",
        "Whether to check the certificate. Rather than switching this off, set O(ca_path) or O(fingerprint).",
        "bool",
        default=True,
    ),
    "ca_path": _variable(
        "CA_PATH",
        "File with the CA certificate that signed the certificate of the API (on a PVE node "
        "C(/etc/pve/pve-root-ca.pem)).",
        "path",
    ),
    "fingerprint": _variable(
        "FINGERPRINT",
        "SHA-256 fingerprint of the certificate of the API. Exactly this certificate is accepted, whoever signed it. "
        "With several hosts in O(api_host) all must show the same certificate; use O(ca_path) there.",
    ),
    "api_timeout": option(
        "Seconds to wait for an answer. Proxmox itself gives up after 30 seconds and says so, so that less than that "
        "hides what happened. A connection must be taken within 5 seconds.",
        "int",
        default=40,
    ),
}
WAIT = {
    "wait": flag(
        "Whether to wait for the end of the last task (start or delete). Tasks that something else builds upon are "
        "always awaited.",
        True,
    ),
    "wait_timeout": option("Seconds that one task may take.", "int", default=600),
}


def make_module(options: t.Mapping[str, t.Any], **kwargs: t.Any) -> AnsibleModule:
    """A module with these options and those of the connection, which it may define otherwise."""
    return AnsibleModule(argument_spec=argument_spec({**CONNECTION, **options}), supports_check_mode=True, **kwargs)


def run(module: AnsibleModule, answer: t.Callable[[t.Any], dict[str, t.Any]], *, with_api: bool = True) -> None:
    """Call `answer` with a client (None without the API), and end the module with its result or its typed error."""
    if with_api and session.IMPORT_ERROR:
        error = missing_libraries("proxmoxer", "requests")
        module.fail_json(msg=str(error), error=error.details(), exception=session.IMPORT_ERROR)
    client: Client | None = None

    def work() -> dict[str, t.Any]:
        nonlocal client
        if with_api:
            connection, retry = Connection.from_options(module.params), RetryPolicy()
            seconds = module.params.get("wait_timeout", 600)
            # Nobody waits longer for a lock than for a task.
            retry = replace(retry, lock_seconds=min(retry.lock_seconds, seconds))
            client = Client(connection, retry=retry, timeout=seconds, warn=module.warn)
        return answer(client)

    def calls() -> dict[str, t.Any]:
        return {"api_calls": {"reads": client.reads if client else 0, "writes": client.writes if client else 0}}

    end(module, work, calls if with_api else dict)
