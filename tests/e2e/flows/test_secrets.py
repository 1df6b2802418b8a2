# SPDX-License-Identifier: GPL-3.0-or-later
"""Every verb, as talkative as it can be, and then a search for everything that the cluster keeps secret."""

from __future__ import annotations

import json

import pytest

from tests.e2e.flows.test_restore import Home
from tests.lab.leaks import CommandLines, held, leaks, leaks_on

pytestmark = [pytest.mark.lab, pytest.mark.long]
AGENT = {"slipway_target_hosts": "home-agent2"}
# The lab's own proxy, which lets everybody in; RKE2 is fetched without it.
PASSWORD = "proxy-0123456789abcdefghij"
PROXY = {"slipway_proxy": {"url": f"http://robot:{PASSWORD}@192.0.2.1:3142", "no_proxy": ["192.0.2.1"]}}
VERBS: dict[str, dict[str, object]] = {
    "site": {},
    "preflight": {"slipway_target_hosts": "home-server1"},
    "plan": {},
    "status": {},
    "verify": {},
    "add_host": AGENT,
    "join_host": AGENT,
    "reboot": {"slipway_limit": ["home-agent2"]},
    "delete_host": {**AGENT, "slipway_confirm": "home-agent2"},
    "patch": {"slipway_limit": ["home-agent1"]},
    "upgrade": {},
}


def test_no_verb_tells_a_secret():
    """On the screen, to Proxmox VE, on a command line, in a journal or in a file that everybody may read."""
    home = Home("examples/small", record=5000)
    home.lab.call("reset", quiet=True)
    output: dict[str, str] = {}
    proxy = home.folder / "proxy.yml"
    proxy.write_text(json.dumps(PROXY))
    arguments = ("-vvv", "--diff", "-e", f"@{proxy}")

    def play(verb: str, **variables: object) -> None:
        output[verb] = home.play(verb, *arguments, log=f"secrets-{verb}", **variables).output

    with CommandLines() as commands:
        for verb, variables in VERBS.items():
            play(verb, **variables)
        output["backup"] = home.backup(*arguments).output
        play("restore", **home.restore_options(home.backups()[0]))
        secrets = {**home.secrets(), **held(home.lab, home.server(), "home-agent1")}
        secrets["the proxy's password"] = PASSWORD
        found = {name: leaks_on(home.lab, name, secrets) for name in (home.server(), "home-agent1")}
        found["Proxmox VE"] = leaks(json.dumps(home.lab.admin("GET", "/state")), secrets)
        assert home.lab.kubeconfig.stat().st_mode & 0o777 == 0o600
        play("destroy", slipway_confirm="home")
    found |= {verb: leaks(text, secrets) for verb, text in output.items()}
    found["command lines"] = commands.leaks(secrets)
    assert {place: names for place, names in found.items() if names} == {}
