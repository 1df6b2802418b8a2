# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's inventory and docs/existing_machines.md, followed by a new user who has installed the tarball."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator
from typing import Literal

import pytest

from tests.blackbox.guides import ExistingHostsGuide, node_states
from tests.blackbox.substitutions import download_urls
from tests.lab import new_user
from tests.lab.cluster import TOP, Lab, fresh_folder

pytestmark = pytest.mark.lab
SERVERS = ["mini1", "mini2", "mini3"]
NODES = [*SERVERS, "pc4"]


@contextlib.contextmanager
def follow_readme(distribution: Literal["rke2", "k3s"], core: str | None = None) -> Iterator[ExistingHostsGuide]:
    """Start the README's four hosts, install the collection and save the inventory.

    `core` selects a release of ansible-core instead of the newest one.
    """
    lab = Lab()
    log = fresh_folder(TOP / f"build/test/documented-{distribution}") / "commands.log"
    urls = download_urls(releases=new_user.RELEASES_URL, distribution=distribution)
    with new_user.create(lab, log, core) as user:
        guide = ExistingHostsGuide(user, urls, distribution)
        try:
            for name, address in guide.hosts.items():
                lab.call("direct", name, "--address", address, quiet=True)
            host_key = "cat /etc/ssh/ssh_host_ed25519_key.pub"
            user.trust_hosts({address: lab.on(name, host_key) for name, address in guide.hosts.items()})
            guide.install()
            guide.declare()
            yield guide
        finally:
            lab.call("direct-rm", *guide.hosts, quiet=True)
            shutil.rmtree(user.home)


def hosts_with_rke2() -> list[str]:
    return [name for name in NODES if Lab().on(name, "find /usr/local/bin -name rke2")]


def test_rke2_is_built_shrunk_and_destroyed_with_the_newest_ansible_core() -> None:
    with follow_readme("rke2") as guide:
        guide.check()
        assert hosts_with_rke2() == []

        _site, get_nodes = guide.readme_site()
        assert node_states(get_nodes) == dict.fromkeys(NODES, "Ready")
        assert hosts_with_rke2() == NODES

        guide.delete_host()
        assert hosts_with_rke2() == SERVERS

        site, get_nodes = guide.site()
        assert node_states(get_nodes) == dict.fromkeys(SERVERS, "Ready")
        assert [host for host, recap in new_user.play_recap(site).items() if recap.changed] == []

        guide.destroy()
        assert hosts_with_rke2() == []


def test_k3s_is_built_with_the_oldest_ansible_core() -> None:
    """test_existing.py runs k3s, including its removal, with the newest ansible-core."""
    with follow_readme("k3s", core="2.16") as guide:
        _site, get_nodes = guide.readme_site()
        assert node_states(get_nodes) == dict.fromkeys(NODES, "Ready")
        assert get_nodes.output.count("+k3s") == len(NODES)
