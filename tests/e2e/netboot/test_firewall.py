# SPDX-License-Identifier: GPL-3.0-or-later
"""The boot server's look at its own firewall, at real rules in a network namespace of their own."""

from __future__ import annotations

import subprocess

import pytest

from tests.lab.machines.instance import TOP

pytestmark = pytest.mark.lab
DROPS = "its rules for packets that come in"


@pytest.mark.parametrize(
    ("rules", "found"),
    [
        ("", ""),
        ("policy accept;", ""),
        ("policy drop;", DROPS),
        ("policy drop; tcp dport { 22, 1069 } accept;", DROPS),
        ("policy drop; udp dport { 67, 69 } accept;", ""),
        ('policy drop; iifname "boot0" accept;', ""),
        ('policy drop; iifname "boot01" accept;', DROPS),
    ],
)
def test_what_may_keep_machines_out(rules: str, found: str) -> None:
    chain = f"type filter hook input priority 0; {rules}\n"
    table = f"table inet ours {{\nchain input {{\n{chain}}}\n}}\n" if rules else ""
    script = f"printf '%s' '{table}' | nft -f - && sh {TOP}/roles/pxe_server/files/firewall.sh boot0"
    done = subprocess.run(["unshare", "--net", "sh", "-c", script], capture_output=True, text=True, timeout=30)
    assert (done.returncode, done.stdout.strip(), done.stderr) == (0, found, "")
