# SPDX-License-Identifier: GPL-3.0-or-later
"""Provisioning from an image that Proxmox VE has to download first, which is the default."""

from __future__ import annotations

from contextlib import closing

from tests.functional.playbooks.helpers import vm_cluster, vm_names, write_inventory
from tests.functional.pve_modules.test_pve_image import CONTENT, Mirror
from tests.play import run_play


def test_provision_downloads_the_image(pve, tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with closing(Mirror()) as mirror:
        mirror.publish(CONTENT)
        image = {"url": f"{mirror.url}/golden.qcow2", "checksum_url": f"{mirror.url}/SHA256SUMS"}
        inventory = write_inventory(tmp_path, {"all": {"vars": vm_cluster(pve, slipway_images={"debian13": image})}})
        result = run_play(tmp_path, inventory, "slipway.cluster.provision", timeout=600)
    assert "/golden.qcow2" in mirror.asked, result.stdout
    assert vm_names(pve) == ["home-agent1", "home-agent2", "home-server1"], result.stdout
