# SPDX-License-Identifier: GPL-3.0-or-later
"""A mirror that has the release but lacks other files."""

from __future__ import annotations

from contextlib import closing

import pytest
import yaml

from tests.functional.playbooks.helpers import assert_refused, vm_cluster, write_inventory
from tests.functional.pve_modules.test_pve_image import Mirror
from tests.play import TOP, run_play


@pytest.fixture
def mirror():
    with closing(Mirror()) as server:
        server.server.RequestHandlerClass.do_HEAD = server.server.RequestHandlerClass.do_GET
        yield server


def test_preflight_names_the_missing_archives(pve, mirror, tmp_path):
    release = "/rancher/rke2/releases/download/v1.35.7%2Brke2r1"
    for prefix in ("", "/github.com"):
        mirror.files[f"{prefix}{release}/sha256sum-amd64.txt"] = f"{'0' * 64}  rke2.linux-amd64.tar.gz\n".encode()
    variables = vm_cluster(
        pve, slipway_mirror=mirror.url, slipway_release_check=True, slipway_rke2={"version": "v1.35.7+rke2r1"}
    )
    result = run_play(tmp_path, write_inventory(tmp_path, {"all": {"vars": variables}}), "slipway.cluster.preflight")
    assert_refused(result, "the mirror lacks", ".amd64.tar.sha256 (404)", "run mirror")


@pytest.mark.parametrize("file", ["fetch.yml", "images.yml"])
def test_a_missing_file_is_requested_once(mirror, tmp_path, file):
    (task,) = [
        task for task in yaml.safe_load((TOP / "roles/rke2_common/tasks" / file).read_text()) if "retries" in task
    ]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    download = {"url": f"{mirror.url}/a.tar", "checksum": f"sha256:{mirror.url}/a.sha256", "file": "a.tar"}
    result = run_play(
        tmp_path,
        "play.yml",
        rke2_common_images=[download],
        rke2_common_environment={},
        rke2_common_validate_certs=True,
        __rke2_common_look={"release": download, "host": {"data_dir": str(tmp_path), "arch": "amd64"}},
    )
    assert_refused(result, "run the playbook mirror")
    assert mirror.asked == ["/a.sha256"]
