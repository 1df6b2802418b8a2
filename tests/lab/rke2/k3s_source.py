# SPDX-License-Identifier: GPL-3.0-or-later
"""k3s's own source, as the Go module proxy has it: its installer, and the flags that it declares."""

from __future__ import annotations

import re
import shutil

from tests.lab.kubernetes import programs
from tests.lab.machines.instance import cache_dir
from tests.tools import rke2_keys

MODULE, VERSION = "github.com/k3s-io/k3s", "1.35.1-0.20260211145931-c5b158798933"


def read(path: str) -> str:
    """A file of the source."""
    kept = cache_dir() / f"k3s-{VERSION}"
    if not kept.exists():
        shutil.copytree(programs.fetch(MODULE, VERSION), kept.with_name(".k3s"), dirs_exist_ok=True).rename(kept)
    return (kept / path).read_text()


def flags() -> dict[str, tuple[str, str]]:
    """(server, agent or both; type) by key."""
    texts = {name: read(f"pkg/cli/cmds/{name}.go") for name in ("server", "agent", "root", "log", "config")}
    whole = re.sub(r"^\s*//.*|\s// .*", "", "".join(texts.values()), flags=re.MULTILINE)
    named = {
        each[1]: rke2_keys.literal(whole, each.end()) for each in re.finditer(r"(\w+) += &(?=cli\.\w+Flag)", whole)
    }
    kinds = dict(re.findall(r"(\w+) += &(cli\.\w+Flag)", whole))
    takers: dict[tuple[str, str], list[str]] = {}
    for role, start in (("server", "var ServerFlags = "), ("agent", "Flags: []cli.Flag")):
        body = rke2_keys.literal(whole, whole.index(start))
        shared = [f"{kinds[name]}{{{named[name]}}}" for name in re.findall(r"^\s*(\w+),$", body, re.M) if name in named]
        for flag in rke2_keys.flags("\n".join([body, *shared]), {}):
            takers.setdefault(flag, []).append(role)
    return {name: ("both" if len(set(roles)) > 1 else roles[0], kind) for (name, kind), roles in takers.items()}
