# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's inventory and docs/existing_machines.md, followed by a new user who has installed the tarball."""

from __future__ import annotations

import shutil
from collections.abc import Iterator

import pytest

from tests.blackbox.guides import ExistingHostsGuide, node_states
from tests.blackbox.substitutions import download_urls
from tests.lab import new_user
from tests.lab.cluster import TOP, Lab, fresh_folder

pytestmark = pytest.mark.lab
SERVERS = ["mini1", "mini2", "mini3"]


# test_existing.py runs k3s with the newest ansible-core.
@pytest.fixture(params=[("rke2", None), ("k3s", "2.16")], ids=["rke2-newest-core", "k3s-oldest-core"])
def guide(request: pytest.FixtureRequest) -> Iterator[ExistingHostsGuide]:
    """The guide, with the collection installed, the inventory saved and its four hosts running."""
    lab, (distribution, core) = Lab(), request.param
    log = fresh_folder(TOP / f"build/test/documented-{distribution}") / "commands.log"
    urls = download_urls(releases=new_user.RELEASES_URL, distribution=distribution)
    with new_user.create(lab, log, core) as user:
        guide = ExistingHostsGuide(user, {"ansible_user": "admin", **urls}, distribution)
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


def test_build_shrink_and_destroy_a_cluster(guide: ExistingHostsGuide) -> None:
    lab = Lab()
    binary = f"/usr/local/bin/{guide.distribution}"

    def hosts_with_kubernetes() -> list[str]:
        return [name for name in guide.hosts if lab.on(name, f"find {binary} 2>/dev/null; true")]

    guide.check()
    assert hosts_with_kubernetes() == []

    _site, get_nodes = guide.readme_site()
    assert node_states(get_nodes) == dict.fromkeys([*SERVERS, "pc4"], "Ready")
    assert f"+{guide.distribution}" in get_nodes.output

    guide.delete_host()
    assert hosts_with_kubernetes() == SERVERS

    site, get_nodes = guide.site()
    assert node_states(get_nodes) == dict.fromkeys(SERVERS, "Ready")
    assert [host for host, recap in new_user.play_recap(site).items() if recap.changed] == []

    guide.destroy()
    assert hosts_with_kubernetes() == []
