# SPDX-License-Identifier: GPL-3.0-or-later
"""What a machine loses with RKE2, and what not: the commands of the role, in mounts of their own."""

from __future__ import annotations

import subprocess
from pathlib import Path

import jinja2
import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._common.distribution import RKE2

pytestmark = pytest.mark.host

TASKS = Path(__file__).resolve().parents[3] / "roles/rke2_common/tasks"
VOLUME = "/var/lib/kubelet/pods/1/volumes/nfs/my data"
# Older releases delete like this: https://github.com/rancher/rke2/issues/8296
UNINSTALL = "rm -rf /var/lib/kubelet\nrm -f $(dirname $0)/rke2\n"


def script(path: Path, text: str) -> None:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@pytest.fixture
def machine(tmp_path):
    """Runs one of the role's commands after some others, where /var/lib is empty; (exit code, output)."""
    for name in ("rke2", "rke2-killall.sh", "systemctl"):
        script(tmp_path / name, f"echo {name} $* >> {tmp_path}/log")
    script(tmp_path / "rke2-uninstall.sh", UNINSTALL)

    def run(before: str, task: str, after: str = "true") -> tuple[int, str]:
        tasks = [each for name in ("stop", "uninstall") for each in yaml.safe_load((TASKS / f"{name}.yml").read_text())]
        cmd = next(each for each in tasks if each["name"] == task)["ansible.builtin.shell"]
        host = {"uninstall": f"{tmp_path}/rke2-uninstall.sh", "binary": f"{tmp_path}/rke2"}
        environment = jinja2.Environment(autoescape=False)
        environment.filters["dirname"] = lambda path: str(Path(path).parent)
        text = environment.from_string(cmd["cmd"]).render(
            __rke2_common_look={"host": host, "distribution": RKE2._asdict()}
        )
        lines = [
            "set -e", f"PATH={tmp_path}:$PATH", "mount -t tmpfs none /var/lib", f"mkdir -p '{VOLUME}' {tmp_path}/data",
            before, f"set +e\n(\n{text}\n)\ncode=$?", after, "exit $code",
        ]  # fmt: skip
        command = ["unshare", "--mount", "--propagation", "private", "/bin/bash", "-c", "\n".join(lines)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        return done.returncode, done.stdout

    yield run


def test_volumes_are_let_go_before_anything_is_deleted(machine, tmp_path):
    (tmp_path / "data").mkdir()
    (tmp_path / "data/file").touch()
    mounts = f"mount --bind {tmp_path}/data '{VOLUME}'\nmkdir '{VOLUME}/inner'\nmount -t tmpfs none '{VOLUME}/inner'"
    busy = f"{mounts}\nmount --bind {tmp_path}/data '{VOLUME}'\ncd '{VOLUME}'"
    assert machine(busy, "Stop every pod and let go of its volumes", "sh -c 'cd /; rke2-uninstall.sh'") == (0, "")
    assert (tmp_path / "data/file").exists()
    assert (tmp_path / "log").read_text().splitlines() == ["systemctl stop rke2-server rke2-agent", "rke2-killall.sh"]


def test_what_stays_mounted_is_told(machine, tmp_path):
    script(tmp_path / "umount", "exit 1")
    (tmp_path / "rke2-killall.sh").unlink()
    found = machine(f"mount -t tmpfs none '{VOLUME}'", "Stop every pod and let go of its volumes")
    assert found == (0, f"{VOLUME}\n")


@pytest.mark.parametrize("text, code", [(f"{UNINSTALL}exit 1", 0), ("exit 1", 1)], ids=["all gone", "failed"])
def test_a_data_directory_that_is_a_mount_of_its_own_may_stay(machine, tmp_path, text, code):
    """The uninstaller can't remove it, ends with an error and is gone itself."""
    script(tmp_path / "rke2-uninstall.sh", text)
    assert machine("true", "Remove Kubernetes from the machine")[0] == code
