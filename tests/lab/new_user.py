# SPDX-License-Identifier: GPL-3.0-or-later
"""The new user of tests/blackbox, placed in a lab: its network, its SSH key and its download servers."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from tests.blackbox import artifacts
from tests.blackbox.guides import ProxmoxGuide
from tests.blackbox.substitutions import ProxmoxAccess, download_urls
from tests.blackbox.user import Result, User
from tests.lab.cluster import TOP, Lab
from tests.lab.machines.instance import GATEWAY, IMAGES_URL, MIRROR_PORT, PVE_ADDRESSES, Instance
from tests.lab.pve.scenarios import ROOT_PASSWORD

RELEASES_URL = f"http://{GATEWAY}:{MIRROR_PORT}"


class HostRecap(NamedTuple):
    """Task counts from one line of Ansible's PLAY RECAP."""

    ok: int
    changed: int


def create(lab: Lab, log: Path, core: str | None = None) -> User:
    """Return a user whose commands run in the lab's network. The home directory lasts until `lab reset` or `lab down`.

    Args:
        lab: A lab that is up.
        log: The file that receives all commands and their output.
        core: A release of ansible-core, such as "2.16", instead of the newest one.
    """
    instance = Instance(lab.name)
    user = User(artifacts.prepare(core), home=instance.home, path=[lab.kubectl_path().parent], log=log)
    # The lab's key, so that `lab ssh` can log in to the user's machines.
    user.ssh_key(instance.ssh_key)
    user.enter_network(instance.netns_path)
    return user


def proxmox_guide(lab: Lab, user: User) -> ProxmoxGuide:
    """Return docs/first_cluster.md for the lab's simulator."""
    access = ProxmoxAccess(PVE_ADDRESSES[0], lab.folder / "tls/ca.pem", ROOT_PASSWORD)
    return ProxmoxGuide(user, access, download_urls(releases=RELEASES_URL, images=IMAGES_URL))


@contextlib.contextmanager
def continue_demo(lab: Lab) -> Iterator[ProxmoxGuide]:
    """Open a new shell as the user that `make demo` has left, in the project directory and with the token loaded."""
    with create(lab, log=TOP / "build/demo/commands.log") as user:
        guide = proxmox_guide(lab, user)
        user.query("cd ~/prod")
        guide.load_token()
        yield guide


def play_recap(result: Result) -> dict[str, HostRecap]:
    """Return the PLAY RECAP of an `ansible-playbook` command by host. Raises ValueError if it has none."""
    lines = re.findall(r"(?m)^(\S+) +: ok=(\d+) +changed=(\d+) ", result.output)
    if not lines:
        raise ValueError(f"`{result.command}` printed no PLAY RECAP")
    return {host: HostRecap(int(ok), int(changed)) for host, ok, changed in lines}
