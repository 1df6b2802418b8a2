# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented commands, as far as they go without machines that boot. tests/e2e runs the rest."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

from tests.blackbox import artifacts, tour
from tests.blackbox.guides import Guide, ProxmoxGuide
from tests.blackbox.loopback import fresh_proxmox
from tests.blackbox.pages import TOP
from tests.blackbox.user import User
from tests.lab.pve.images import IMAGE_PATH
from tests.tools.links import RELATIVE

HOSTS = {"prod-lb1", "prod-lb2", "prod-server1", "prod-server2", "prod-server3", "prod-agent1", "prod-agent2"}
COLLECTION = ".ansible/collections/ansible_collections/slipway/cluster"


def test_a_new_user_installs_the_collection_and_creates_vms(capsys):
    """One scenario, because installing Ansible is its most expensive step. Its first part is `make try`."""
    git_directory = Path(shutil.which("git")).parent
    with fresh_proxmox() as servers, User(artifacts.prepare(), path=[git_directory]) as user:
        cluster = servers.simulator.cluster
        guide = ProxmoxGuide(user, servers.access, servers.substitutions)

        tour.tour(guide)

        shown = capsys.readouterr().out
        assert "plan for prod: 7 to create" in shown
        assert "TASK [" not in shown
        assert set(re.findall(r"\|--(prod-\w+)", shown)) == HOSTS
        # Each node has downloaded the preset itself, and Proxmox VE has verified the checksum.
        downloads = [request for request in servers.simulator.requests if request["path"].endswith("/download-url")]
        assert [request["params"]["checksum-algorithm"] for request in downloads] == ["sha512"] * 3
        assert servers.images.downloads.count(IMAGE_PATH) == 3
        vms = {vm.conf["name"]: vm for vm in cluster.vms.values() if vm.conf["name"] in HOSTS}
        assert set(vms) == HOSTS
        assert all(servers.simulator.machines.running(vm.vmid) for vm in vms.values())

        # The README's dry run, on a cluster that has neither VMs nor the image, and without an ansible.cfg.
        servers.simulator.reset()
        user.new_shell()
        user.query("rm -r ~/prod && . ~/slipway/bin/activate")
        guide.declare()
        guide.create_token()
        dry_run = guide.readme_check()[-1]
        assert "will be downloaded" in dry_run.output
        assert servers.simulator.cluster.vms == {}

        secret = user.query('echo "$PROXMOX_TOKEN_SECRET"')
        transcript = "".join(result.command + result.output for result in user.results)
        assert secret not in transcript
        assert servers.access.password not in transcript

        from_tarball = installed_files(user)
        assert broken_links(user.home / COLLECTION) == []
        for source in ("clone", "requirements"):
            shutil.rmtree(user.home / COLLECTION)
            Guide(user).install_collection(source)
            assert installed_files(user) == from_tarball, source


def installed_files(user: User) -> set[str]:
    collection = user.home / COLLECTION
    files = [file for file in collection.rglob("*") if file.is_file() and "__pycache__" not in file.parts]
    return {str(file.relative_to(collection)) for file in files}


def broken_links(collection: Path) -> list[str]:
    return [
        f"{page.relative_to(collection)}: {link[1]}"
        for page in collection.rglob("*.md")
        for link in RELATIVE.finditer(page.read_text())
        if not (page.parent / link[1]).exists()
    ]


def test_make_try_cleans_up_when_it_is_interrupted(tmp_path):
    with subprocess.Popen(
        ["make", "try"],
        cwd=TOP,
        env={**os.environ, "TMPDIR": str(tmp_path)},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
        # A test run in the background ignores SIGINT, and its children would inherit that.
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    ) as make:
        output = ""
        while "==> Install" not in output:
            line = make.stdout.readline()
            assert line, output
            output += line
        assert list(tmp_path.glob("slipway-user-*"))
        os.killpg(make.pid, signal.SIGINT)
        output += make.stdout.read()
    assert "Simulated:" in output
    assert "Interrupted." in output
    assert "Traceback" not in output
    assert list(tmp_path.iterdir()) == []
